"""What a Job's controller would do about an evicted pod."""

from dataclasses import dataclass
from enum import StrEnum


class OnEviction(StrEnum):
    """The worst that a Job's `podFailurePolicy` can make of an eviction."""

    IGNORE = "Ignore"
    COUNT = "Count"
    FAIL = "FailJob"  # or its index, which fails the Job in the end


class JobPhase(StrEnum):
    """Whether Kubernetes' Job controller replaces a lost pod. It does only while the Job is `RUNNING`."""

    RUNNING = "running"
    ENDING = "ending"  # it is suspended or deleted, or its outcome is decided
    DRAINING = "draining"  # it has no `completions`, and a pod has succeeded
    DELEGATED = "delegated"  # by `managedBy`


@dataclass(frozen=True, slots=True, kw_only=True)
class JobState:
    """A Job that has not completed. `wanted` is how many pods it keeps running.

    `checkpoints` is its own annotation. `failed` and `terminating` are its controller's counts; unless it `awaits_exit`
    (`podReplacementPolicy: Failed`), the first includes the second. With `has_peers`, its pods have DNS names by index.
    """

    namespace: str
    name: str
    wanted: int = 1
    phase: JobPhase = JobPhase.RUNNING
    checkpoints: bool = False
    on_eviction: OnEviction = OnEviction.COUNT
    backoff_limit: int = 6
    backoff_limit_per_index: int | None = None
    failed: int = 0
    terminating: int = 0
    awaits_exit: bool = False
    has_deadline: bool = False
    has_peers: bool = False

    def __str__(self) -> str:
        return f"Job {self.namespace}/{self.name}"

"""Types and labels for surges. A surge is a move that starts the replacement before evicting the old pod."""

from dataclasses import dataclass
from enum import StrEnum
from typing import Final

TEMPLATE_HASH: Final = "pod-template-hash"
DETACHED: Final = "bayplan.dev/detached"  # a label, whose value is the template hash that was taken off
DELETION_COST: Final = "controller.kubernetes.io/pod-deletion-cost"
LOWEST_COST: Final = -(2**31)
MOVE: Final = "bayplan.dev/move"
MOVE_DEADLINE: Final = "bayplan.dev/move-deadline"
SURGE: Final = "bayplan.dev/surge"  # an annotation by which a workload opts out


@dataclass(frozen=True, slots=True, kw_only=True)
class Detachment:
    """The metadata that a surge puts on a pod when it detaches the pod from its ReplicaSet.

    `move` is the `namespace/name` of the surge's record. `deadline` is 0 if it is missing from the pod. `controlled`
    means that the workload stands in as the pod's controller, so that a drain accepts it.
    """

    template_hash: str
    move: str = ""
    deadline: float = 0.0
    controlled: bool = False


class SurgePhase(StrEnum):
    """The phase of a surge."""

    RECORDED = "Recorded"
    DETACHED = "Detached"
    LANDED = "Landed"
    EVICTING = "Evicting"
    GIVING_BACK = "GivingBack"
    DONE = "Done"
    UNDONE = "Undone"
    ABANDONED = "Abandoned"  # the old pod ended by itself
    OBSERVED = "Observed"


FINAL_PHASES: Final = frozenset({SurgePhase.DONE, SurgePhase.UNDONE, SurgePhase.ABANDONED, SurgePhase.OBSERVED})


class Cause(StrEnum):
    """Why a surge ended without an eviction."""

    NOT_DETACHED = "not-detached"
    NOT_CREATED = "not-created"
    UNSCHEDULABLE = "unschedulable"
    NOT_READY = "not-ready"
    BAD_NODE = "bad-node"
    LOST_CONSTRAINT = "lost-constraint"
    REFUSED = "refused"
    HALTED = "halted"
    DRAIN = "drain"
    WORKLOAD_CHANGED = "workload-changed"
    POD_ENDED = "pod-ended"
    PLAN_ENDED = "plan-ended"


# The workload cannot start pods, wherever they land.
NOT_STARTING: Final = frozenset({Cause.NOT_CREATED, Cause.NOT_READY})
# Another attempt would probably end the same way.
FAILURES: Final = NOT_STARTING | {Cause.UNSCHEDULABLE, Cause.BAD_NODE, Cause.LOST_CONSTRAINT, Cause.REFUSED}


@dataclass(frozen=True, slots=True, kw_only=True)
class Surge:
    """The surge-specific part of an eviction record. Times are Unix seconds by the API server's clock.

    `generation` is the Deployment's generation when the surge began. `plan` names the plan that drives the move, if
    any. `confined` means that the replacement must go to one of the record's `alternatives`, so that its topology
    spread still holds once the old pod is gone. `message` says what the move is waiting for, or why it ended.

    `replicas` is the workload's size when the surge began, or 0 if that is unknown. `added` counts the replicas that it
    gained, one at a time, while both pods ran. `standby` means that a single replica's replacement runs without a fault
    but has never been Ready. `called_at` is the time of a call to evict the old pod that has no answer, or 0. `stalled`
    means that the pod could not be given back safely, and `postscript` is the end of `message` that says why.
    """

    phase: SurgePhase
    started_at: float = 0.0
    deadline: float = 0.0
    generation: int = 0
    plan: str = ""
    confined: bool = False
    cause: Cause | None = None
    message: str = ""
    replicas: int = 0
    added: int = 0
    standby: bool = False
    called_at: float = 0.0
    stalled: bool = False
    postscript: str = ""

    @property
    def stood_by(self) -> bool:
        """Whether the surge failed as that of a program does which is Ready only while it is the leader."""
        return self.standby and self.cause is Cause.NOT_READY


@dataclass(frozen=True, slots=True, kw_only=True)
class Strategy:
    """The rollout settings of a workload that affect a surge.

    `max_surge` and `max_unavailable` are numbers of pods, with percentages resolved. They are 0 for `Recreate`.
    `plain` is false for a Rollout that selects pods by their hash, or takes its template from another object.
    """

    recreate: bool = False
    max_surge: int = 1
    max_unavailable: int = 0
    paused: bool = False
    min_ready_seconds: float = 0.0
    generation: int = 0
    plain: bool = True


@dataclass(frozen=True, slots=True, kw_only=True)
class Autoscaler:
    """A HorizontalPodAutoscaler. `memory_ratio` is the pods' memory as a share of its target, or 0 without a target."""

    name: str
    max_replicas: int
    memory_ratio: float = 0.0

    def keeps_extra_pod(self, replicas: int, *, extra: int = 1) -> bool:
        """Return whether `extra` more pods would make it add a replica for good.

        It multiplies the ratio by the number of pods, and memory per pod does not fall when there are more. Its
        tolerance is no protection, because a young pod pulls the average out of it.
        """
        return replicas < self.max_replicas and self.memory_ratio * (replicas + extra) > replicas

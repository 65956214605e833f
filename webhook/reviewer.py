"""What the process gives a webhook, and what it needs of one."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, Protocol

from prometheus_client import CollectorRegistry

from policies.model.loading import LoadedPolicy
from sources.kube.api import KubeApi
from sources.kube.informers import ClusterWatch
from sources.runtime import Clock, Health, Task

type Response = dict[str, Any]


class CurrentPolicy(Protocol):
    """A policy that may change while the process runs."""

    @property
    def current(self) -> LoadedPolicy:
        """The active policy."""

    @property
    def trouble(self) -> str | None:
        """Why the newest version of the policy was rejected, or None."""


@dataclass(frozen=True, slots=True, kw_only=True)
class ReviewerDependencies:
    """What a reviewer is built on. `namespace` and `pod_name` are the replica's own."""

    api: KubeApi
    policy: CurrentPolicy
    namespace: str
    pod_name: str
    clock: Clock
    health: Health = field(default_factory=Health)
    registry: CollectorRegistry = field(default_factory=CollectorRegistry)


class Reviewer(Protocol):
    """One webhook, with its caches and background work."""

    watch: ClusterWatch

    @property
    def failed_writes(self) -> int:
        """How many of its writes to the cluster have failed."""

    def review(self, raw: Mapping[str, Any]) -> Response | Callable[[], Response]:
        """Return the `response` to the `request` of an AdmissionReview, without its `uid`.

        All requests share one thread. An answer that needs I/O is returned as a function, which runs in another.
        """

    def tasks(self) -> Mapping[str, Task]:
        """Return what runs beside `watch` until it is told to stop, by the name of its thread."""

    def step(self) -> None:
        """Do once what the tasks would, on a simulated clock."""

    def flush(self) -> None:
        """Finish the writes that must not be lost, as the process ends."""

    def why_unready(self) -> str | None:
        """Return why calls should go to another replica although `watch` is synced, or None."""

    def troubles(self) -> Iterable[str]:
        """Return what else is wrong."""

"""The measured load of nodes and pods that a cycle hands to the planner."""

from collections.abc import Collection, Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass, field, replace
from typing import Final, Protocol

from descheduler.records.store import RecordList
from policies.buoyancy.expected_use import ExpectedUse
from policies.eviction.known_load import KnownLoad
from policies.eviction.placeholders import IDLE_CORES, is_among
from policies.model.loading import LoadedPolicy
from policies.scope import workload_of
from policies.values.cluster import Cluster
from policies.values.pods import Pod
from policies.values.resources import CPU
from policies.values.signals import NodeStanding


class LoadMeter(Protocol):
    """The planner's access to the signals, as of one cycle."""

    @property
    def load(self) -> KnownLoad:
        """What that cycle knew."""
        ...

    def measure(self, pods: Collection[Pod]) -> KnownLoad:
        """Return that load with the use of a few pods, which are queried by name."""
        ...

    def renew(self, cluster: Cluster, record_list: RecordList) -> None:
        """Measure the nodes again and hand the planner a new meter, in place of a cycle that does not come."""
        ...


class LastCycle(Protocol):
    """What the last cycle saw, for a policy that plans on demand."""

    def cluster(self) -> Cluster | None:
        """Return its cluster, or None while there is no such cycle."""
        ...

    def await_decision(self) -> None:
        """Wait while a cycle reads and decides."""
        ...

    def demand(self, loaded: LoadedPolicy) -> AbstractContextManager[bool]:
        """Hand the planner its load for one attempt, and provide whether that was possible."""
        ...


@dataclass(frozen=True, slots=True, kw_only=True)
class LoadMeasurements(ExpectedUse):
    """Node scores, pod usage by resource and UID, and the expected use of each workload.

    Usage is in cores or base units. The load of a node missing from `standings` is unknown. `idle` names the
    workloads that use next to no CPU.
    """

    standings: Mapping[str, NodeStanding] = field(default_factory=dict)
    use: Mapping[str, Mapping[str, float]] = field(default_factory=dict)
    idle: frozenset[str] = frozenset()
    meter: LoadMeter | None = None

    def with_use(self, use: Mapping[str, Mapping[str, float]]) -> LoadMeasurements:
        """Return the measurements with the own use of more pods."""
        merged = {name: {**self.use.get(name, {}), **by_uid} for name, by_uid in use.items()}
        return replace(self, use={**self.use, **merged})

    def is_idle(self, pod: Pod) -> bool:
        """Return whether a pod uses almost no CPU. An unmeasured pod is judged by its workload's usage."""
        cores = self.use.get(CPU, {}).get(pod.uid)
        return is_among(pod, self.idle) if cores is None else cores <= IDLE_CORES

    def load_of(self, node: str, resource: str) -> float | None:
        """Return a node's score, None if it is stale or of unknown age."""
        standing = self.standings.get(node)
        return standing.scores.get(resource) if standing is not None and standing.refusable else None

    def knows_use_of(self, pod: Pod, resource: str) -> bool:
        """Return whether `use_of` goes by a measurement of the pod or its workload, and not by the request alone."""
        if pod.uid in self.use.get(resource, {}):
            return True
        workload = workload_of(pod)
        return (workload, resource) in self.ratios or self.has_history(workload, resource)

    def use_of(self, pod: Pod, resource: str) -> float:
        """Return a pod's measured usage, or else its expected usage."""
        seen = self.use.get(resource, {}).get(pod.uid)
        return self.present(pod, workload_of(pod), resource) if seen is None else seen


NOTHING_MEASURED: Final = LoadMeasurements()

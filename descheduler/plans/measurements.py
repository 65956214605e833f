"""The measured load of nodes and pods that a cycle hands to the planner."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Final

from descheduler.observing import CycleState
from policies.eviction.placeholders import IDLE_CORES, idle_workloads, is_among
from policies.eviction.rules.analysis import SignalAnalysis, pod_scores
from policies.scope import workload_of
from policies.scoring.assumed_load import full_capacity
from policies.scoring.estimating import estimate_use_of
from policies.scoring.expected_use import ExpectedUse
from policies.scoring.resource_scores import Anchors
from policies.values.pods import Pod
from policies.values.resources import CPU
from policies.values.signals import Grid, NodeStanding


@dataclass(frozen=True, slots=True, kw_only=True)
class LoadMeasurements(ExpectedUse):
    """Node scores, pod usage by resource and UID, and the expected use of each workload.

    Usage is in cores or base units. The load of a node missing from `standings` is unknown. `idle` names the
    workloads that use next to no CPU.
    """

    standings: Mapping[str, NodeStanding] = field(default_factory=dict)
    use: Mapping[str, Mapping[str, float]] = field(default_factory=dict)
    idle: frozenset[str] = frozenset()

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


def collect_measurements(
    state: CycleState, *, pods: Mapping[str, Grid], workloads: Mapping[str, Grid]
) -> LoadMeasurements:
    """Collect the node scores of a cycle and the pod and workload usage of each additive resource."""
    if state.analysis is None:
        return NOTHING_MEASURED
    bound, history = state.analysis.bound_pods, state.history_with(workloads)
    expected = estimate_use_of(bound.by_node, history, signals=state.policy.signals, ratios_for=[*bound])
    return LoadMeasurements(
        standings=state.standings,
        use={name: _use(state.analysis, name, grid) for name, grid in pods.items()},
        ratios=expected.ratios,
        replicas=expected.replicas,
        residents=expected.residents,
        idle=idle_workloads(workloads.get(CPU)),
    )


def _use(analysis: SignalAnalysis, resource: str, grid: Grid) -> Mapping[str, float]:
    """Return the usage of each measured pod by UID, converted from a score to the resource's own unit."""
    signal, found = analysis.policy.signals.resources[resource], dict[str, float]()
    anchors = Anchors(signal.zero, signal.full)
    for name, score in pod_scores(analysis, grid, resource=resource).items():
        pod = analysis.bound_pods.by_name[name]
        use = score * full_capacity(analysis.cluster.nodes.get(pod.node or ""), resource, anchors)
        if use >= 0:  # NaN where the node declares none
            found[pod.uid] = use
    return found

"""The measured load of nodes and pods that a cycle hands to the planner."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Final

from descheduler.observing import CycleState
from policies.eviction.placeholders import IDLE_CORES, idle_workloads
from policies.eviction.rules.analysis import SignalAnalysis, pod_scores
from policies.scope import workload_of
from policies.scoring.assumed_load import PodTransition, Ratios, full_capacity, use_ratios
from policies.scoring.resource_scores import Anchors, amount
from policies.values.pods import Pod
from policies.values.resources import CPU, Resources, total
from policies.values.signals import Grid, NodeStanding


@dataclass(frozen=True, slots=True, kw_only=True)
class LoadMeasurements:
    """Node scores, pod usage by resource and UID, and each workload's ratio of usage to requests.

    Usage is in cores or base units. A pod without a measurement or ratio is assumed to use its requests. The load of a
    node missing from `standings` is unknown. `idle` names the workloads that use next to no CPU.
    """

    standings: Mapping[str, NodeStanding] = field(default_factory=dict)
    use: Mapping[str, Mapping[str, float]] = field(default_factory=dict)
    ratios: Ratios = field(default_factory=dict)
    idle: frozenset[str] = frozenset()

    def is_idle(self, pod: Pod) -> bool:
        """Return whether a pod uses almost no CPU. An unmeasured pod is judged by its workload's usage."""
        cores = self.use.get(CPU, {}).get(pod.uid)
        return workload_of(pod) in self.idle if cores is None else cores <= IDLE_CORES

    def use_of(self, pod: Pod, resource: str) -> float:
        """Return a pod's measured usage, or else its expected usage."""
        seen = self.use.get(resource, {}).get(pod.uid)
        if seen is not None:
            return seen
        return amount(pod.requests, resource) * self.ratios.get((workload_of(pod), resource), 1.0)


NOTHING_MEASURED: Final = LoadMeasurements()


def collect_measurements(
    state: CycleState, *, pods: Mapping[str, Grid], workloads: Mapping[str, Grid]
) -> LoadMeasurements:
    """Collect the node scores of a cycle and the pod and workload usage of each additive resource."""
    if state.analysis is None:
        return NOTHING_MEASURED
    return LoadMeasurements(
        standings=state.standings,
        use={name: _use(state.analysis, name, grid) for name, grid in pods.items()},
        ratios=_ratios(state, workloads),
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


def _ratios(state: CycleState, workloads: Mapping[str, Grid]) -> Ratios:
    history = state.history
    resources = {name: replace(readings, workload=workloads.get(name)) for name, readings in history.resources.items()}
    bound = [pod for pod in state.cluster.pods.values() if pod.node is not None and not pod.ended]
    return use_ratios(
        replace(history, resources=resources),
        signals=state.policy.signals,
        requested=_requested(bound),
        turns=[PodTransition(pod.bound_at, pod, workload_of(pod)) for pod in bound if pod.bound_at is not None],
    )


def _requested(pods: list[Pod]) -> Mapping[str, Mapping[str, int]]:
    parts: dict[str, list[Resources]] = {}
    for pod in pods:
        parts.setdefault(workload_of(pod), []).append(pod.requests)
    return {workload: total(requests).amounts for workload, requests in parts.items()}

"""The expected peak load of pods and nodes, which a consolidation must keep below `buoyancy.filterBelow`."""

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

import numpy as np

from descheduler.plans.layout import Amounts, ProblemLayout
from descheduler.plans.measurements import LoadMeasurements
from policies.eviction.context import EvictionContext
from policies.scope import workload_of
from policies.scoring.assumed_load import full_capacity
from policies.scoring.expected_use import ReplicaUse
from policies.scoring.node_scores import rate_node
from policies.scoring.resource_scores import Anchors, amount, per_unit
from policies.values.pods import Pod
from policies.values.signals import Confidence


@dataclass(slots=True, kw_only=True)
class _Peaks:
    """One resource, in cores or base units: each pod's peak by UID, and what measured nodes have left at theirs."""

    resource: str
    pods: dict[str, float] = field(default_factory=dict)
    spare: dict[str, float] = field(default_factory=dict)
    capacity: dict[str, float] = field(default_factory=dict)


def _rises(table: ReplicaUse | None) -> dict[str, float]:
    """Return by how much the highest past use per replica exceeds the present, for each workload with a history."""
    if table is None:
        return {}
    rises = np.where(np.isnan(table.present), np.nan, table.deviations.max(axis=1, initial=0.0)).tolist()
    return {workload: rises[row] for workload, row in table.row.items() if not math.isnan(rises[row])}


class PeakLoad:
    """The load of a cluster if every workload reached its highest use of the last day at once.

    `in_force` is False if only requests count. Otherwise `unmeasured` has the nodes whose load is unknown, and
    `unknown` the UIDs of the pods for which there is neither a measurement nor a request. `congested` nodes refuse
    new pods today.
    """

    def __init__(self, context: EvictionContext, measured: LoadMeasurements, *, enforcing: bool) -> None:
        policy, standings = context.policy, measured.standings
        self._context, self._measured = context, measured
        known = {name for name, one in standings.items() if one.confidence is Confidence.FULL and one.refusable}
        signals = policy.signals.resources
        self.in_force = bool(signals) and (enforcing or any(one.scores for one in standings.values()))
        self.unmeasured = frozenset(context.cluster.nodes.keys() - known if self.in_force else ())
        least = policy.buoyancy.filter_below
        ratings = {name: rate_node(one, filter_below=least) for name, one in standings.items()}
        self.congested = frozenset(name for name, rating in ratings.items() if rating.below is not None)
        self.unknown: set[str] = set()
        self._peaks = [
            self._of_resource(name, Anchors(signal.zero, signal.full))
            for name, signal in signals.items()
            if self.in_force and signal.additive
        ]

    def _of_resource(self, resource: str, anchors: Anchors) -> _Peaks:
        context, peaks = self._context, _Peaks(resource=resource)
        rises = _rises(self._measured.replicas.get(resource))
        for name, node in context.cluster.nodes.items():
            pods, full = context.view.pods_on.get(name, ()), full_capacity(node, resource, anchors)
            if not full > 0:
                continue
            standing = self._measured.standings.get(name)
            score = None if standing is None else standing.scores.get(resource)
            load = None if score is None else score * full
            growth = 0.0
            for pod, now in zip(pods, self._present(pods, resource, load), strict=True):
                rise = rises.get(workload_of(pod))
                peak = max(now, amount(pod.requests, resource)) if rise is None else now + rise
                peaks.pods[pod.uid] = peak
                growth += peak - now
            peaks.capacity[name] = full
            if load is not None:
                total = max(load + growth, sum(peaks.pods[pod.uid] for pod in pods))
                peaks.spare[name] = (1 - context.policy.buoyancy.filter_below) * full - total
        return peaks

    def _present(self, pods: Sequence[Pod], resource: str, load: float | None) -> list[float]:
        """Return the present use of a node's pods. Unmeasured pods share what the others leave of `load`."""
        uses = [self._measured.use_of(pod, resource) if self._is_measured(pod, resource) else None for pod in pods]
        requests = [amount(pod.requests, resource) for pod, use in zip(pods, uses, strict=True) if use is None]
        if load is None or not requests:
            blind = (pod for pod, use in zip(pods, uses, strict=True) if use is None)
            self.unknown.update(pod.uid for pod in blind if not pod.requests[resource])
            return [use or 0.0 for use in uses]
        rest = max(0.0, load - sum(use or 0.0 for use in uses))
        usual = float(np.mean([one for one in requests if one] or [1.0]))
        weights = [one or usual for one in requests]
        shares = iter((rest * np.array(weights) / sum(weights)).tolist())
        return [next(shares) if use is None else use for use in uses]

    def _is_measured(self, pod: Pod, resource: str) -> bool:
        measured = self._measured
        if pod.uid in measured.use.get(resource, ()):
            return True
        workload = workload_of(pod)
        by_ratio = (workload, resource) in measured.ratios and pod.requests[resource] > 0
        return by_ratio or measured.has_history(workload, resource)

    def spare(self, coming: Sequence[Pod]) -> list[Mapping[str, float]]:
        """Return for each resource what the measured nodes have left at their peak, once the pods `coming` run too."""
        found: list[Mapping[str, float]] = []
        for peaks in self._peaks:
            spare = dict(peaks.spare)
            for pod in coming:
                if pod.node in spare:
                    spare[pod.node] -= self._peak(pod, peaks)
            found.append(spare)
        return found

    def _peak(self, pod: Pod, peaks: _Peaks) -> float:
        known = peaks.pods.get(pod.uid)
        if known is not None:
            return known
        return max(self._measured.use_of(pod, peaks.resource), amount(pod.requests, peaks.resource))

    def overloaded(self, coming: Sequence[Pod]) -> set[str]:
        """Return the nodes that would lack headroom at their peak even if no pod were moved to them."""
        return {node for spare in self.spare(coming) for node, left in spare.items() if left < 0}

    def amounts(self, layout: ProblemLayout, coming: Sequence[Pod]) -> Amounts:
        """Return the peaks as extra resources for the solver."""
        names = [node.name for node in layout.rows.nodes]
        uses, capacity, room = [], [], []
        for peaks, spare in zip(self._peaks, self.spare(coming), strict=True):
            scale = per_unit(peaks.resource)
            uses.append([math.ceil(self._peak(pod, peaks) * scale) for pod in layout.pods])
            everything = sum(uses[-1])
            left = {name: max(0, math.floor(spare[name] * scale)) if name in spare else everything for name in names}
            for pod, use in zip(layout.pods, uses[-1], strict=True):
                left[pod.node or ""] += use if pod.node in spare else 0
            room.append([*left.values()])
            capacity.append([max(left[name], math.floor(peaks.capacity.get(name, 0) * scale)) for name in names])
        return Amounts(
            resources=tuple(f"{peaks.resource} at the peak" for peaks in self._peaks),
            requests=tuple(zip(*uses, strict=True)) or ((),) * len(layout.pods),
            allocatable=tuple(zip(*capacity, strict=True)) or ((),) * len(names),
            room=tuple(zip(*room, strict=True)) or ((),) * len(names),
        )

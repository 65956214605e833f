"""The expected peak load of pods and nodes, which a consolidation must keep below `buoyancy.filterBelow`."""

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from statistics import fmean
from typing import Final, NamedTuple

from descheduler.plans.measurements import LoadMeasurements
from descheduler.plans.problem.items import Amounts, ProblemLayout
from policies.buoyancy.assumed_load import full_capacity
from policies.buoyancy.headroom import spare_load
from policies.buoyancy.ranking import rate_node
from policies.buoyancy.saturation import Anchors, amount, per_unit
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import is_fully_measured
from policies.scope import workload_of
from policies.values.pods import Pod

AT_THE_PEAK: Final = " at the peak"  # ends the names of the solver's extra resources


@dataclass(slots=True, kw_only=True)
class _Peaks:
    """One resource, in cores or base units: each pod's peak by UID, and what measured nodes have left at theirs."""

    resource: str
    pods: dict[str, float] = field(default_factory=dict)
    spare: dict[str, float] = field(default_factory=dict)
    capacity: dict[str, float] = field(default_factory=dict)


class _Outlook(NamedTuple):
    """What is known about a workload's pods: their request, their use if measured, and how far above it they peak."""

    request: float
    use: float | None
    rise: float | None

    def peak(self, now: float) -> float:
        return max(now, self.request) if self.rise is None else now + self.rise


class _Outlooks:
    """Looks up one resource's `_Outlook`, once for all pods that have the same controller and requests."""

    def __init__(self, measured: LoadMeasurements, resource: str) -> None:
        self._measured = measured
        self._resource = resource
        self._known: dict[tuple[str, int], _Outlook] = {}

    def of(self, pod: Pod) -> _Outlook:
        key = pod.uid if pod.owner is None else pod.owner.uid, pod.requests[self._resource]
        if key not in self._known:
            measured = self._measured
            resource = self._resource
            workload = workload_of(pod)
            request = amount(pod.requests, resource)
            past = measured.has_history(workload, resource)
            by_ratio = request > 0 and (workload, resource) in measured.ratios
            self._known[key] = _Outlook(
                request=request,
                use=measured.present(pod, workload, resource) if past or by_ratio else None,
                rise=float(measured.deviation(workload, resource).max(initial=0.0)) if past else None,
            )
        return self._known[key]


def _filled_in(uses: Sequence[float | None], expected: Sequence[_Outlook], *, load: float) -> list[float]:
    """Return the use of a node's pods. Unmeasured pods share, by their requests, what the others leave of `load`."""
    requests = [estimate.request for estimate, use in zip(expected, uses, strict=True) if use is None]
    usual = fmean([*filter(None, requests)] or [1.0])  # stands in for a missing request
    weights = [request or usual for request in requests]
    rest = max(0.0, load - sum(filter(None, uses)))
    whole = sum(weights)
    shares = (rest * weight / whole for weight in weights)
    return [next(shares) if use is None else use for use in uses]


def fully_measured(measured: LoadMeasurements) -> set[str]:
    """Return the nodes whose load is known well enough to move pods to them."""
    return {name for name, standing in measured.standings.items() if is_fully_measured(standing)}


class PeakLoad:
    """The load of a cluster if every workload reached its highest use of the last day at once.

    `in_force` is False if only requests count. Otherwise `unmeasured` has the nodes whose load is unknown, and
    `unknown` the UIDs of the pods for which there is neither a measurement nor a request. `overloaded` nodes refuse
    new pods today.
    """

    def __init__(self, context: EvictionContext, measured: LoadMeasurements, *, enforcing: bool) -> None:
        policy = context.policy
        standings = measured.standings
        self._context = context
        self._measured = measured
        known = fully_measured(measured)
        signals = policy.signals.resources
        self.in_force = bool(signals) and (enforcing or any(standing.scores for standing in standings.values()))
        self.unmeasured = frozenset(context.cluster.nodes.keys() - known if self.in_force else ())
        least = policy.buoyancy.filter_below
        ratings = {name: rate_node(standing, filter_below=least) for name, standing in standings.items()}
        self.overloaded = frozenset(name for name, rating in ratings.items() if rating.below is not None)
        self.unknown: set[str] = set()
        self._peaks = [
            self._of_resource(name, Anchors(signal.zero, signal.full))
            for name, signal in signals.items()
            if self.in_force and signal.additive
        ]

    def _of_resource(self, resource: str, anchors: Anchors) -> _Peaks:
        context = self._context
        peaks = _Peaks(resource=resource)
        outlooks = _Outlooks(self._measured, resource)
        own = self._measured.use.get(resource, {})
        for name, node in context.cluster.nodes.items():
            pods = context.view.pods_on.get(name, ())
            full = full_capacity(node, resource, anchors)
            if not full > 0:
                continue
            standing = self._measured.standings.get(name)
            score = None if standing is None else standing.scores.get(resource)
            expected = [*map(outlooks.of, pods)]
            uses = [own.get(pod.uid, estimate.use) for pod, estimate in zip(pods, expected, strict=True)]
            if score is None:
                blind = zip(pods, uses, expected, strict=True)
                self.unknown.update(pod.uid for pod, use, estimate in blind if use is None and not estimate.request)
            present = _filled_in(uses, expected, load=(score or 0.0) * full)
            highest = [estimate.peak(now) for estimate, now in zip(expected, present, strict=True)]
            peaks.pods.update(zip((pod.uid for pod in pods), highest, strict=True))
            peaks.capacity[name] = full
            if score is not None:
                total = sum(highest) + max(0.0, score * full - sum(present))
                peaks.spare[name] = spare_load(0.0, context.policy) * full - total
        return peaks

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

    def overloaded_by(self, coming: Sequence[Pod]) -> set[str]:
        """Return the nodes that would lack headroom at their peak even if no pod were moved to them."""
        return {node for spare in self.spare(coming) for node, left in spare.items() if left < 0}

    def amounts(self, layout: ProblemLayout, coming: Sequence[Pod]) -> Amounts:
        """Return the peaks as extra resources for the solver."""
        names = [node.name for node in layout.rows.nodes]
        uses = []
        capacity = []
        room = []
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
            resources=tuple(peaks.resource + AT_THE_PEAK for peaks in self._peaks),
            requests=tuple(zip(*uses, strict=True)) or ((),) * len(layout.pods),
            allocatable=tuple(zip(*capacity, strict=True)) or ((),) * len(names),
            room=tuple(zip(*room, strict=True)) or ((),) * len(names),
        )

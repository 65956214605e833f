"""Rates nodes for a new pod: by buoyancy, and by the risk of overload and missed objectives.

Everything that does not depend on the pod is computed at each poll, and for one node when a pod comes or goes. A
request then weighs only the nodes that the pod would bring near a limit.
"""

import math
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from itertools import repeat
from typing import Final, NamedTuple, NotRequired, TypedDict

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.assumed_load import LoadEstimator, with_load
from policies.buoyancy.bottleneck import find_bottleneck
from policies.buoyancy.contention import headroom
from policies.buoyancy.expected_overload import (
    NodeLoads,
    exposure,
    marginal_overload,
    present_load,
    risk_model,
    time_over_limit,
)
from policies.buoyancy.expected_use import HISTORY_POINTS, expected_use
from policies.buoyancy.node_layout import NodeLayout
from policies.buoyancy.node_scores import Standings, filter_buoyancy, node_score, node_scores, score_buoyancy
from policies.buoyancy.objective_cost import ServiceCosts
from policies.buoyancy.risk_scores import (
    NEAR_LIMIT,
    UNSAFE_TIME,
    Danger,
    NodeRisks,
    sure_overload,
    time_above,
)
from policies.buoyancy.saturation import Flags, below
from policies.model.buoyancy import Buoyancy
from policies.scope import service_of, workload_of
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY
from policies.values.signals import Confidence, Floats, NodeStanding
from policies.values.tolerances import NO_TOLERANCES, Tolerances

UNRANKED: Final = -1
_SCENARIOS: Final = 1 + HISTORY_POINTS
_UNCONTENDED_SCORE: Final = 2  # a buoyancy above 0.25
_LEAST_SHARE: Final = 0.001  # of a typical node; even an idle pod costs something on a node that is near a limit
_UNKNOWN_SHARE: Final = 0.05  # of a typical node; a pod without history may well use this much
_SURE_SHARE: Final = 0.5  # of its request; only so much of a pod without history counts towards an unsafe node
_CONTENDED_COST: Final = 1.0  # pods on an overloaded node; for contention that is not a sum of pods' usage
_MOST_REMEMBERED: Final = 1000  # pods whose use is remembered
_LARGEST_BURST: Final = 128  # pods; more than a node usually holds, and adding them up would slow every call
_ROUNDING: Final = 1e-5  # of a node


class ExpectedLoad(TypedDict):
    """A node's expected load of one resource: its peak, and the share of time above `limit`. All are shares.

    `tolerated` is the lowest limit among the new pod and the node's services. A new pod avoids a `suspect` node.
    """

    peak: float
    limit: float
    timeOverLimit: float
    tolerated: NotRequired[float]
    suspect: NotRequired[bool]


class _Resource:
    """One ranked resource. `index` is its place in `Standings`, and `columns` are its scenarios in the weights."""

    def __init__(self, name: str, capacity: Floats, *, index: int, columns: slice) -> None:
        self.name = name
        self.index = index
        self.columns = columns
        self.capacity = capacity
        self.share_per_unit: Floats = 1 / capacity
        self.least_use = _LEAST_SHARE * float(capacity[capacity > 0].mean())
        self.unknown_use = self.least_use / _LEAST_SHARE * _UNKNOWN_SHARE
        self.load: Floats = np.full((len(capacity), _SCENARIOS), math.nan)
        self.peak: Floats = np.full(len(capacity), math.nan)
        # The part of the load that may be no shortage. It has a cost, but makes no node unsafe.
        self.doubt: Floats = np.zeros(len(capacity))


class _Excess(NamedTuple):
    """How far each node's peak is over a limit, as a share. It is NaN if the node is not fully measured."""

    over_overload: Floats
    over_nearest_limit: Floats  # the overload limit, or the load that a service tolerates


class RiskRanking:
    """The risk that a new pod runs on each node. One thread may call `update` while others read."""

    def __init__(
        self,
        standings: Standings,
        estimator: LoadEstimator,
        workloads: Sequence[Sequence[str]],
        buoyancy: Buoyancy,
        *,
        tolerances: Tolerances = NO_TOLERANCES,
    ) -> None:
        """Rank the nodes of `standings`. `workloads` lists, for each of them, the workload of each of its pods."""
        count = len(standings.nodes)
        self.row = standings.row
        self.layout = NodeLayout(standings.nodes, estimator.nodes)
        self._standings = standings
        self._estimator = estimator
        self._buoyancy = buoyancy
        self._model = risk_model(buoyancy)
        self.tolerances = tolerances
        self._pods_per_node = sum(map(len, workloads)) / max(count, 1)
        self._resources = self._ranked_resources()
        ranked = {resource.index for resource in self._resources}
        self._others = [index for index in range(len(standings.resources)) if index not in ranked]
        # The extra last row stands for all unknown nodes. The extra last column is each node's `exposure`.
        self._weights = np.zeros((count + 1, len(ranked) * _SCENARIOS + 1), np.float32)
        self._ceilings = np.full(count + 1, UNRANKED, np.int8)
        self._contention_costs = np.zeros(count + 1)
        self._overloaded: Flags = np.zeros(count + 1, np.bool_)
        self._busy_room = np.full(count + 1, -math.inf)  # the cores left below 100%, if the node lacks nothing but CPU
        self._chances = self._model.weights(_SCENARIOS)
        self._sure_overload = sure_overload(self._model, _SCENARIOS)
        self._peak_room = np.zeros((len(ranked), count + 1), np.float32)  # what packing may add, in units of use
        self._use_by_uid: dict[str, tuple[Pod, NDArray[np.float32]]] = {}
        self._cpu = next((resource for resource in self._resources if resource.name == CPU), None)
        self._services: ServiceCosts | None = None
        if tolerances.services:
            self._services = ServiceCosts(tolerances, standings.nodes, model=self._model, scenarios=_SCENARIOS)
        self.bottleneck = find_bottleneck(standings, estimator.mixes, pods_per_node=self._pods_per_node)
        mixed = self.bottleneck.resource if self.bottleneck else None
        self._avoided_if_busy = [index for index in self._others if standings.resources[index] != mixed]
        self._fill(slice(count), standings.loads, workloads)

    @property
    def usable(self) -> bool:
        """Whether any resource can be ranked, which takes an additive resource with a capacity."""
        return bool(self._resources)

    def update(self, node: str, assumed: Sequence[float], workloads: Sequence[str]) -> None:
        """Recompute one node from its assumed load by resource and the workloads of its pods."""
        row = self.row[node]
        self._fill(slice(row, row + 1), np.array(assumed)[:, None], [workloads])

    def rows_of(self, nodes: Collection[str]) -> NDArray[np.intp]:
        """Return the rows to pass to `risks` for some node names."""
        return np.fromiter(map(self.row.get, nodes, repeat(-1)), np.intp, len(nodes))

    def count_overloaded(self, rows: NDArray[np.intp]) -> int:
        return int(np.count_nonzero(self._overloaded.take(rows)))

    def risks(self, pod: Pod, rows: NDArray[np.intp]) -> NodeRisks:
        """Return the risks on each node. One that is not fully measured counts as the median node, or as worse."""
        contention = NodeRisks(
            cost=self._contention_costs.take(rows),
            danger=Danger.PRESENT_OVERLOAD.where(self._overloaded.take(rows)),
        )
        measured = self._ceilings.take(rows) != UNRANKED
        if not measured.any():
            return contention
        if measured.all():
            return contention.plus(self._forecast_risks(pod, rows))

        known = self.risks(pod, rows[measured])
        cost = np.full(len(rows), np.median(known.cost)) + contention.cost
        cost[measured] = known.cost
        danger = np.maximum(contention.danger, np.sort(known.danger)[len(known.danger) // 2])
        danger[measured] = known.danger
        return NodeRisks(cost=cost, danger=danger)

    def _forecast_risks(self, pod: Pod, rows: NDArray[np.intp]) -> NodeRisks:
        """Return the risks of overload and of missed objectives on fully measured nodes."""
        use = self._use(pod)
        workload = workload_of(pod)
        risks = self._overload_risks(workload, use, rows)
        if self.bottleneck:
            overloads = self.bottleneck.load_with(pod, rows) > self._model.limit
            mix_costs = self.mix_costs(pod, rows)
            # No mix is good enough to overload a node for it.
            risks = risks._replace(cost=risks.cost + mix_costs + overloads * (_CONTENDED_COST + mix_costs.max()))
        if self._services is None or self._cpu is None:
            return risks
        cores = use[self._cpu.columns]
        if not self._estimator.has_history(workload, CPU):
            cores = np.maximum(cores, self._cpu.unknown_use)
        for_services = self._services.risks(service_of(pod, self.tolerances), rows, cores)
        if self.bottleneck:  # tolerated loads are of CPU, so they would blame it for what the bottleneck does
            for_services.cost.fill(0.0)
        return risks.plus(for_services)

    def mix_costs(self, pod: Pod, rows: NDArray[np.intp]) -> Floats:
        """Return the part of each fully measured node's cost that comes from the cluster's bottleneck."""
        if self.bottleneck is None or self._cpu is None:
            return np.zeros(len(rows))
        pod_cpu = self._use(pod)[self._cpu.columns][0] * self._cpu.share_per_unit.take(rows)
        return self.bottleneck.costs(pod, rows, pod_cpu=pod_cpu, node_cpu=self._cpu.load[rows, 0])

    def _overload_risks(self, workload: str, use: NDArray[np.float32], rows: NDArray[np.intp]) -> NodeRisks:
        limit = self._model.limit
        cost = np.zeros(len(rows))
        danger = np.zeros(len(rows), np.int8)
        near_limit = np.zeros(len(rows), np.bool_)
        for resource in self._resources:
            pod_use = use[resource.columns]
            highest_loads = resource.peak + pod_use.max() * resource.share_per_unit
            if not (highest_loads > limit - NEAR_LIMIT).any():
                continue
            highest_load = highest_loads.take(rows)
            near_limit |= highest_load > limit - NEAR_LIMIT
            # Only these nodes can pass the limit. Whether they do depends on when the pod and the node peak.
            doubtful = (highest_load > limit).nonzero()[0]
            if len(doubtful):
                risks = self._risks_of_passing_limit(workload, resource, pod_use, rows.take(doubtful))
                cost[doubtful] += risks.cost
                danger[doubtful] = np.maximum(danger.take(doubtful), risks.danger)
        if near_limit.any():
            overload = self._added_overload(use, rows)
            overload *= near_limit
            cost += overload * (max(self._pods_per_node, 1.0) / self._model.penalty)
        return NodeRisks(cost=cost, danger=danger)

    def _risks_of_passing_limit(
        self, workload: str, resource: _Resource, pod_use: NDArray[np.float32], rows: NDArray[np.intp]
    ) -> NodeRisks:
        """Weigh every scenario of one resource on some nodes."""
        pod_load = resource.share_per_unit.take(rows)[:, None] @ pod_use[None]
        load = resource.load.take(rows, axis=0)
        load += pod_load
        # The pod itself suffers for that long. The slope in `_added_overload` would miss it if the pod is large.
        overloaded_time = time_above(load, self._model.limit, self._chances)

        load -= resource.doubt.take(rows)[:, None]
        # Most pods use far less than they request, so a request alone must not cost a workload its spread.
        if not self._estimator.has_history(workload, resource.name):
            load -= (1 - _SURE_SHARE) * pod_load
        # Running out of memory kills pods, so memory gets no benefit of the doubt.
        is_memory = resource.name == MEMORY
        unsafe_time = time_above(load, self._model.limit if is_memory else self._sure_overload, self._chances)
        kind = Danger.OUT_OF_MEMORY if is_memory else Danger.EXPECTED_OVERLOAD
        return NodeRisks(cost=overloaded_time, danger=kind.where(unsafe_time >= UNSAFE_TIME))

    def _added_overload(self, use: NDArray[np.float32], rows: NDArray[np.intp]) -> NDArray[np.float32]:
        weights = self._weights
        are_few = 3 * len(rows) < len(weights)  # copying a row costs more than multiplying it
        added: NDArray[np.float32] = weights.take(rows, axis=0) @ use if are_few else (weights @ use).take(rows)
        return added

    def room_for_burst(
        self, pod: Pod, in_flight: Sequence[Pod], rows: NDArray[np.intp], leading: Flags, trailing: Flags
    ) -> Flags:
        """Return the leading nodes that are the better place for a pod even if all pods in flight have gone there.

        Such a node is not overloaded by them. It also stays further below its limits than any trailing node would with
        the pod alone.
        """
        has_room = np.zeros_like(leading)
        if len(in_flight) <= _LARGEST_BURST:
            with_burst = self._excess([pod, *in_flight], rows.compress(leading))
            elsewhere = self._excess([pod], rows.compress(trailing))
            is_better = with_burst.over_nearest_limit < np.fmin.reduce(elsewhere.over_nearest_limit)
            has_room[leading] = is_better & (with_burst.over_overload <= 0)
        return has_room

    def only_busy(self, pod: Pod, rows: NDArray[np.intp], asked: Flags) -> Flags:
        """Return the asked nodes that are short of nothing but CPU, and stay below 100% of it with a pod.

        Such a node is fully measured, no pod has to move off it, and the pod can meet its objective there.
        """
        found = np.zeros_like(asked)
        if self._cpu is None:
            return found
        rows = rows.compress(asked)
        use = self._use(pod)
        cores = use[self._cpu.columns]
        fits = self._busy_room.take(rows) > cores.max()
        rows = rows.compress(fits)
        is_safe = np.ones(len(rows), np.bool_)
        for resource in self._resources:
            if resource is not self._cpu:
                added = use[resource.columns].max() * resource.share_per_unit.take(rows)
                is_safe &= resource.peak.take(rows) - resource.doubt.take(rows) + added <= self._model.limit
        if self._services is not None:
            is_safe &= self._services.risks(service_of(pod, self.tolerances), rows, cores).danger == Danger.NONE
        found[asked.nonzero()[0][fits]] = is_safe
        return found

    def _excess(self, pods: Sequence[Pod], rows: NDArray[np.intp]) -> _Excess:
        """Return how far some new pods take each node's peak over its limits."""
        use = np.sum([*map(self._use_in_burst, pods)], axis=0)
        over_overload = np.where(self._ceilings.take(rows) == UNRANKED, math.nan, -math.inf)
        over_tolerated = np.full(len(rows), -math.inf)
        for resource in self._resources:
            peak = resource.peak.take(rows) + use[resource.columns].max() * resource.share_per_unit.take(rows)
            over_overload = np.maximum(over_overload, peak - self._model.limit)
            if self._services is not None and resource is self._cpu:
                services = {service_of(pod, self.tolerances) for pod in pods}
                strictest = min(services, key=self.tolerances.own_limit)
                over_tolerated = peak - self._services.limits(strictest, rows)
        return _Excess(over_overload=over_overload, over_nearest_limit=np.maximum(over_overload, over_tolerated))

    def _use_in_burst(self, pod: Pod) -> NDArray[np.float32]:
        """Return a pod's use. Without a request or a history it is unknown, and a burst of such pods is not free."""
        use = self._remembered_use(pod)
        for resource in self._resources:
            if not pod.requests[resource.name] and not self._estimator.has_history(workload_of(pod), resource.name):
                use = use.copy()
                use[resource.columns] = resource.unknown_use
        return use

    def is_tolerated(self, pod: Pod, node: str, *, share: float) -> bool:
        """Return whether a pod and a node's services tolerate its present CPU use with `share` more."""
        if self._services is None:
            return True
        rows = self.rows_of([node])
        present = self._services.load(rows, np.zeros(1, np.float32))[0, 0]
        return bool(present + share <= self._services.limits(service_of(pod, self.tolerances), rows)[0])

    def describe(self, node: str, pod: Pod | None = None) -> Mapping[str, ExpectedLoad]:
        """Return a node's expected load by resource, with a new pod on it if one is given."""
        row = self.row.get(node, -1)
        found = dict[str, ExpectedLoad]()
        if self._ceilings[row] == UNRANKED:
            return found
        for resource in self._resources:
            added = 0.0 if pod is None else self._use(pod)[resource.columns] / resource.capacity[row]
            load = resource.load[row] + added
            over = float(time_over_limit(load, self._model))
            found[resource.name] = ExpectedLoad(peak=float(load.max()), limit=self._model.limit, timeOverLimit=over)
        if self._services is not None and CPU in found:
            workload = "" if pod is None else service_of(pod, self.tolerances)
            rows = self.rows_of([node])
            if math.isfinite(limit := self._services.limits(workload, rows).item()):
                found[CPU]["tolerated"] = limit
            if self._services.shuns(workload, rows).item():
                found[CPU]["suspect"] = True
        return found

    def may_fit_at_peak(self, pod: Pod) -> Flags:
        """Return by row whether a node has room for the least that a pod uses, which `fits_at_peak` requires."""
        use = self._remembered_use(pod)
        fits: Flags = (self._ceilings >= _UNCONTENDED_SCORE) & self._knows_peak(pod)
        for resource, room in zip(self._resources, self._peak_room, strict=True):
            fits &= room >= use[resource.columns].min()
        return fits

    def fits_at_peak(self, pod: Pod, nodes: Sequence[str], coming: Mapping[str, Sequence[Pod]]) -> Flags:
        """Return which nodes stay within the limit in every scenario, with a pod and those that are `coming` to each.

        Services lower the limit. Twice the forecast's error is left free, since packing fills nodes up to that line.
        None fits if the pod's peak is unknown, and no node that is contended in another way or not fully measured.
        """
        rows = self.rows_of(nodes)
        fits: Flags = (self._ceilings.take(rows) >= _UNCONTENDED_SCORE) & self._knows_peak(pod)
        if not fits.any():
            return fits
        use = self._remembered_use(pod)[None].repeat(len(rows), axis=0)
        arrivals = [(at, coming[node]) for at, node in enumerate(nodes) if node in coming]
        for at, pods in arrivals:
            use[at] += sum(map(self._remembered_use, pods))
        for resource in self._resources:
            load = resource.load.take(rows, axis=0) + use[:, resource.columns] / resource.capacity.take(rows)[:, None]
            fits &= load.max(axis=1) <= self._model.limit - 2 * self._model.error
            if self._services is not None and resource is self._cpu:
                name_of = partial(service_of, known=self.tolerances)
                limits = self._services.limits(name_of(pod), rows)
                for at, pods in arrivals:
                    limits[at] = min(limits[at], self.tolerances.node_limit(map(name_of, pods)))
                fits &= load.max(axis=1) <= limits - 2 * self._model.error
                fits &= ~self._services.shuns(name_of(pod), rows)
        return fits

    def _remembered_use(self, pod: Pod) -> NDArray[np.float32]:
        """Remember a pod's use, since every call until it is seen bound counts it again."""
        known = self._use_by_uid.get(pod.uid)
        if known is None or known[0] is not pod:
            if len(self._use_by_uid) >= _MOST_REMEMBERED:
                self._use_by_uid = {}
            known = self._use_by_uid[pod.uid] = pod, self._use(pod)
        return known[1]

    def _knows_peak(self, pod: Pod) -> bool:
        """Return whether a pod's workload has a history, and a request for each resource that has none."""
        workload = workload_of(pod)
        lacking = [
            resource.name for resource in self._resources if not self._estimator.has_history(workload, resource.name)
        ]
        return len(lacking) < len(self._resources) and all(pod.requests[name] for name in lacking)

    def _use(self, pod: Pod) -> NDArray[np.float32]:
        """Return the factor for each column of the weights: the pod's `expected_use` of each resource, and then 1."""
        estimator = self._estimator
        workload = workload_of(pod)
        use = [1.0] * self._weights.shape[1]
        for resource in self._resources:  # for so few numbers, lists are faster than arrays
            now = estimator.present(pod, workload, resource.name)
            least = resource.least_use
            changes = (0.0, *estimator.deviation(workload, resource.name).tolist())
            use[resource.columns] = [then if (then := now + change) > least else least for change in changes]
        return np.array(use, np.float32)

    def _ranked_resources(self) -> list[_Resource]:
        estimator = self._estimator
        found = list[_Resource]()
        for index, name in enumerate(self._standings.resources):
            capacity = estimator.capacities(name) if estimator.signals.resources[name].additive else np.empty(0)
            if (capacity > 0).any():
                columns = slice(len(found) * _SCENARIOS, (len(found) + 1) * _SCENARIOS)
                found.append(_Resource(name, capacity, index=index, columns=columns))
        return found

    def _fill(self, rows: slice, assumed: Floats, workloads: Sequence[Sequence[str]]) -> None:
        standings = self._standings
        newest = self._standings.newest
        scores = with_load(newest.scores[:, rows], assumed)
        certain = with_load(scores, -newest.doubt[:, rows])
        known = standings.full[rows]
        weights = np.zeros((len(workloads), self._weights.shape[1]))
        for place, resource in enumerate(self._resources):
            capacity = resource.capacity[rows]
            pressure = self._estimator.saturation.pressure[resource.index, rows, -1]
            load = present_load(scores[resource.index], pressure, self._buoyancy)
            certain_pressure = np.maximum(0.0, pressure - newest.doubt[resource.index, rows])
            resource.doubt[rows] = load - present_load(certain[resource.index], certain_pressure, self._buoyancy)
            changes = self._estimator.node_deviations(resource.name, workloads)
            if self._services is not None and resource is self._cpu:  # limits are learned without pressure
                use = expected_use((scores[resource.index] - pressure) * capacity, changes)
                self._services.fill(rows, workloads, use=use, capacity=capacity)
            nodes = NodeLoads(use=expected_use(load * capacity, changes), capacity=capacity, model=self._model)
            weights[:, resource.columns] = marginal_overload(nodes)
            resource.load[rows] = nodes.load
            weights[:, -1] += exposure(nodes, pods_per_node=self._pods_per_node)
            peak = nodes.load.max(axis=1)
            resource.peak[rows] = peak
            self._peak_room[place, rows] = (self._model.limit - 2 * self._model.error + _ROUNDING - peak) * capacity
            known = known & (capacity > 0)
        rest = score_buoyancy(headroom(scores[self._others]), newest.slack[rows], newest.include)
        ceilings = node_scores(np.fmin(rest, 1.0)) * (headroom(scores) > 0)
        self._weights[rows] = np.where(known[:, None], weights, 0.0)
        self._ceilings[rows] = np.where(known, ceilings, UNRANKED)
        self._fill_contention(rows, scores, certain, ranked=known)
        if self.bottleneck:
            self.bottleneck.fill(rows, workloads)
        if self._cpu is not None:
            self._fill_busy_room(rows, certain, self._cpu, ranked=known)

    def _fill_busy_room(self, rows: slice, scores: Floats, cpu: _Resource, *, ranked: Flags) -> None:
        """Note the cores that each node has left at its peak. It has none if its load makes pods move off it."""
        newest = self._standings.newest
        rest = filter_buoyancy(headroom(np.delete(scores, cpu.index, axis=0)), newest.slack[rows], newest.include)
        lacks_only_cpu = ranked & ~below(rest, self._buoyancy.filter_below)
        full = 1.0 - self._buoyancy.deschedule_below
        room = (full - cpu.peak[rows] + cpu.doubt[rows]) * cpu.capacity[rows]
        self._busy_room[rows] = np.where(lacks_only_cpu & (scores[cpu.index] < full), room, -math.inf)

    def _fill_contention(self, rows: slice, scores: Floats, certain: Floats, *, ranked: Flags) -> None:
        """Judge what no forecast covers: pressure, missed objectives, and what is known of a partly measured node.

        A node is contended if such a load is near the limit (above 80% by default), or if its pods have no slack left.
        """
        newest = self._standings.newest
        threshold = self._buoyancy.filter_below
        present_headroom = headroom(scores)
        unforecast_headroom = np.where(ranked, headroom(scores[self._avoided_if_busy]), present_headroom)
        contended = below(unforecast_headroom, threshold + NEAR_LIMIT)
        overloaded = below(headroom(certain), threshold)
        contended |= below(present_headroom, threshold) & ~overloaded  # it may be overloaded
        if newest.include != "off":
            contended |= newest.slack[rows] <= 0
        self._contention_costs[rows] = np.where(contended, _CONTENDED_COST, 0.0)
        self._overloaded[rows] = overloaded


@dataclass(frozen=True, slots=True, kw_only=True)
class Ratings:
    """Lookup tables by node name, precomputed so that a request can look up 5,000 nodes within a millisecond.

    `below` holds the buoyancy of the nodes that the filter may reject. `scores` and `capped` hold the scores of fully
    and of partly measured nodes, respectively; a node in neither gets the neutral score. Entries may be updated in
    place, because a decision reads each only once. If `ranking` is set, it scores new pods instead of these tables.
    """

    below: dict[str, float] = field(default_factory=dict)
    scores: dict[str, int] = field(default_factory=dict)
    capped: dict[str, int] = field(default_factory=dict)
    left_out: Mapping[str, str] = field(default_factory=dict)  # nodes that get no rating, with the reason
    ranking: RiskRanking | None = field(default=None, repr=False, compare=False)
    sick: frozenset[str] = frozenset()  # nodes with a condition for which a rule evicts


@dataclass(frozen=True, slots=True)
class Rating:
    """One node's entries in `Ratings`, None where it has none."""

    below: float | None = None
    score: int | None = None
    capped: int | None = None


def rate_node(standing: NodeStanding, *, filter_below: float) -> Rating:
    """Compute a node's score and whether the filter may refuse it.

    A value of unknown age can affect the score, but never causes a refusal.
    """
    buoyancy = standing.filter_buoyancy
    low = buoyancy is not None and standing.refusable and below(buoyancy, filter_below)
    score = None if standing.score_buoyancy is None else node_score(standing.score_buoyancy)
    return Rating(
        below=buoyancy if low else None,
        score=score if standing.confidence is Confidence.FULL else None,
        capped=score if standing.confidence is Confidence.PARTIAL else None,
    )


def rate_all(standings: Standings, *, filter_below: float) -> Ratings:
    """Rate every node, as `rate_node` does for one."""
    low = below(standings.filter_buoyancy, filter_below)
    return Ratings(
        below=dict(zip(_names(standings, low), standings.filter_buoyancy[low].tolist(), strict=True)),
        scores=_scores(standings, standings.known & standings.full),
        capped=_scores(standings, standings.known & ~standings.full),
    )


def _scores(standings: Standings, mask: Flags) -> dict[str, int]:
    return dict(zip(_names(standings, mask), standings.scores[mask].tolist(), strict=True))


def _names(standings: Standings, mask: Flags) -> list[str]:
    return [standings.nodes[at] for at in np.flatnonzero(mask)]

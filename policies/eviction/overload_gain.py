"""Weighs the move of a pod by the expected overload that it removes from both nodes, against the cost of a move."""

import weakref
from collections.abc import Callable, Iterable, Mapping, Sequence, Sized
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any, ClassVar, Final, NamedTuple

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy import expected_overload
from policies.buoyancy.departed_load import split_by_grace
from policies.buoyancy.expected_overload import NodeLoads, RiskModel
from policies.buoyancy.expected_use import expected_use
from policies.buoyancy.saturation import Anchors, per_unit
from policies.eviction.context import EvictionContext
from policies.eviction.objective_effects import MissCosts
from policies.eviction.spreading import rate_move, spread_of
from policies.eviction.verdict.working_nodes import unproven_nodes
from policies.feasibility.occupancy import Mask
from policies.model.policy import move_cost
from policies.model.signals import Signals
from policies.scope import workload_of
from policies.values.cluster import Node
from policies.values.evictions import Candidate, EvictionRecord, Refusal, Victim
from policies.values.formatting import format_share
from policies.values.plans import RELIEF
from policies.values.records import may_count
from policies.values.resources import CPU
from policies.values.signals import Floats

if TYPE_CHECKING:
    from policies.eviction.forecast import ClusterForecast

NOT_WORTH_MOVING: Final = "not-worth-moving"
"""The move would gain too little to be worth a restart.

What to do: No action is needed.
"""
_MOST_COMPARED: Final = 8  # pods of one node that have a destination; later ones relieve it less


class _MeasuredNodes(NamedTuple):
    """What is known of each node before any move."""

    capacity: Floats
    pressure: Floats
    deviation: Floats
    pods: NDArray[np.intp]


def capacities(nodes: Iterable[Node], resource: str, signals: Signals) -> Floats:
    """Return the use at which each node's score is 1. Nodes that declare no capacity are taken to be alike."""
    anchors = Anchors(signals.resources[resource].zero, signals.resources[resource].full)
    declared = np.array([node.allocatable[resource] for node in nodes]) / per_unit(resource) * anchors.span
    return np.where(declared > 0, declared, abs(anchors.span))


@dataclass(frozen=True, slots=True, eq=False)
class OverloadGain:
    """The gain of moves for one additive resource. `pressure` is the part of each node's score that is pressure.

    Arrays by node have the rows of `forecast.occupancy.rows`.
    """

    counts_cures: ClassVar[bool] = False  # towards the price; objectives must not make the relief of nodes dearer
    resource: str
    model: RiskModel
    pressure: Mapping[str, float] = field(default_factory=dict, repr=False)
    otherwise: str = "too little gain for the cost of a move"

    def nodes(self, forecast: ClusterForecast) -> NodeLoads:
        """Return the expected use of all nodes once the chosen and in-flight moves are complete."""
        return forecast.memo(self, lambda: self._nodes(forecast))

    def use(self, candidate: Candidate, forecast: ClusterForecast) -> Floats:
        """Return the expected use of a pod: its own measurement, and the deviations of its workload."""
        capacity = self.nodes(forecast).capacity[forecast.occupancy.rows.row[candidate.node]]
        deviation = forecast.context.expected.deviation(workload_of(candidate.pod), self.resource)
        return expected_use(np.array(candidate.scores[self.resource] * capacity), deviation)

    def price(self, candidate: Candidate, forecast: ClusterForecast) -> float:
        """Return the expected overload that moving this pod must remove."""
        return move_cost(candidate.pod, forecast.context.policy) * self._unit_price(candidate, forecast)

    def at_most(self, candidates: Sequence[Candidate], forecast: ClusterForecast) -> Floats:
        """Return the gain less the price for pods of one node, if they added nothing to their destinations."""
        relief = self._known_relief(candidates, forecast)
        prices = [self.price(candidate, forecast) for candidate in candidates]
        return np.asarray(relief - prices)

    def _known_relief(self, candidates: Sequence[Candidate], forecast: ClusterForecast) -> Floats:
        """Return what a node gains without each of these pods of it."""
        known = forecast.memo((self, expected_overload.relief), dict[tuple[str, float], float])
        keys = [(candidate.pod.uid, candidate.scores[self.resource]) for candidate in candidates]
        if not all(key in known for key in keys):
            uses = np.stack([self.use(candidate, forecast) for candidate in candidates])
            known.update(zip(keys, self._relief(candidates, uses, forecast).tolist(), strict=True))
        return np.array([known[key] for key in keys])

    def _relief(self, candidates: Sequence[Candidate], uses: Floats, forecast: ClusterForecast) -> Floats:
        relief = expected_overload.relief(
            self.nodes(forecast).only(forecast.occupancy.rows.row[candidates[0].node]), 0, uses
        )
        costs = self._miss_costs(forecast)
        return relief if costs is None else relief + costs.relief(candidates, uses)

    def _miss_costs(self, forecast: ClusterForecast) -> MissCosts | None:
        """Return the cost of missed objectives, if it counts."""
        if not (forecast.context.tolerances.services and self.resource == CPU):
            return None
        counts = forecast.context.policy.protects_services
        # The forecast keeps them. A circle would keep its snapshot until the garbage collector runs.
        return (
            forecast.memo((self, MissCosts), lambda: MissCosts(weakref.proxy(forecast), self.nodes(forecast)))
            if counts
            else None
        )

    def by_node(self, candidate: Candidate, forecast: ClusterForecast, among: Mask | None = None) -> Floats:
        """Return the gain less the price for each destination, or at least for those `among` some.

        A node that has as many of the workload's pods as the source costs one more move's price, because the
        reservation of a destination overrides kube-scheduler's spreading.
        """
        crowded = spread_of(candidate, forecast).nodes.surplus > 0
        if among is not None and np.count_nonzero(among) == 1:  # as in a move's last check
            gains = np.where(among, self._gain_on(int(among.argmax()), candidate, forecast), -np.inf)
        else:
            gains = self._gains(candidate, forecast)
        return np.asarray(gains - self.price(candidate, forecast) - crowded * self._unit_price(candidate, forecast))

    def check_worth(self, candidate: Candidate, forecast: ClusterForecast) -> Refusal | None:
        """Refuse a pod whose leaving would not pay wherever it went."""
        if candidate.node not in forecast.occupancy.rows.row or not self.at_most([candidate], forecast)[0] <= 0:
            return None  # the search for destinations reports a node that is not measured
        before, after = self._time_over(candidate, forecast, candidate.node, sign=-1)
        price = self.price(candidate, forecast)
        relief = max(0.0, self.at_most([candidate], forecast)[0] + price)
        return Refusal(
            NOT_WORTH_MOVING,
            f"the move would help too little: {candidate.node} is expected to be above "
            f"{format_share(self.model.limit)} for {before:.0%} of the time, and for {after:.0%} without this pod. "
            f"That is {format_share(relief / price if price else 0.0)} of the gain that a move needs",
        )

    def shortfall(self, candidate: Candidate, forecast: ClusterForecast) -> float | None:
        """Return the share of its node that must leave together with a pod, or None if the pod matters by itself.

        That much takes the node clearly below the limit, now and for most of the time.
        """
        nodes = self.nodes(forecast)
        row = forecast.occupancy.rows.row[candidate.node]
        if expected_overload.matters(nodes, row, self.use(candidate, forecast)):
            return None
        return float(max(nodes.load[row, 0], np.median(nodes.load[row]))) - self.model.limit + self.model.error

    def explain(self, victim: Victim, forecast: ClusterForecast) -> Victim:
        """Return the victim with the deciding numbers in its evidence."""
        candidate = victim.candidate
        rows = forecast.occupancy.rows.row
        if victim.destination is None:
            return victim
        gain = float(self._gains(candidate, forecast)[rows[victim.destination]])
        price = self.price(candidate, forecast)
        source = self._time_over(candidate, forecast, candidate.node, sign=-1)
        destination = self._time_over(candidate, forecast, victim.destination, sign=1)
        candidate = candidate.noting(
            overload_gain=gain,
            overload_price=price,
            time_overloaded=time_overloaded(source, destination),
            lacks_history=not forecast.context.expected.has_history(workload_of(candidate.pod), self.resource),
        )
        return replace(victim, candidate=candidate)

    def _unit_price(self, candidate: Candidate, forecast: ClusterForecast) -> float:
        context = forecast.context
        chosen = (victim.candidate.pod.uid for victim in context.victims if self._raises_price(victim.candidate))
        # The memo keeps the context, so that no other can get its id.
        _, moved = forecast.memo((self, id(context)), lambda: (context, self._recently_moved(context).union(chosen)))
        others = len(moved) - (candidate.pod.uid in moved)
        return expected_overload.move_price(self.model, recent_moves=others, pods=len(context.cluster.pods))

    def _raises_price(self, move: Candidate | EvictionRecord) -> bool:
        weighed = move.overload_gain is not None or move.rule == RELIEF
        return weighed and (self.counts_cures or not move.for_services)

    def _recently_moved(self, context: EvictionContext) -> frozenset[str]:
        """Return the UIDs of the pods whose move within `PRICE_WINDOW` raises the price."""

        def find() -> frozenset[str]:
            recent = context.view.records.after(context.now - expected_overload.PRICE_WINDOW, among=_has_gain)
            return frozenset(
                record.pod_uid for record in recent if self._raises_price(record) and context.counts(record)
            )

        return context.view.memo((type(self).__name__, context.observing, context.hypothetical), find)

    def _time_over(
        self, candidate: Candidate, forecast: ClusterForecast, node: str, *, sign: int
    ) -> tuple[float, float]:
        """Return a node's expected time above the limit before and after the pod comes (1) or goes (-1)."""
        nodes = self.nodes(forecast)
        row = forecast.occupancy.rows.row[node]
        change = sign * self.use(candidate, forecast) / nodes.capacity[row]
        before, after = expected_overload.time_over_limit(
            np.stack([nodes.load[row], nodes.load[row] + change]), self.model
        )
        return float(before), float(after)

    def _gains(self, candidate: Candidate, forecast: ClusterForecast) -> Floats:
        def compute() -> Floats:
            source = forecast.occupancy.rows.row[candidate.node]
            use = self.use(candidate, forecast)
            nodes = self.nodes(forecast)
            costs = self._miss_costs(forecast)
            gains = expected_overload.move_gains(nodes, source, use[None]).ravel()
            if costs is None:
                return gains
            cured = self._known_relief([candidate], forecast) - expected_overload.relief(nodes, source, use)
            return np.where(np.isfinite(gains), gains + cured - costs.added(candidate, use), -np.inf)

        return forecast.memo((self, candidate.pod.uid), compute)

    def _gain_on(self, row: int, candidate: Candidate, forecast: ClusterForecast) -> float:
        """Return one of the `_gains`."""
        source = forecast.occupancy.rows.row[candidate.node]
        use = self.use(candidate, forecast)
        both = self.nodes(forecast).only(source, row)
        costs = self._miss_costs(forecast)
        gain = expected_overload.move_gains(both, 0, use[None]).item(1) if row != source else -np.inf
        if costs is None or not np.isfinite(gain):
            return gain
        cured = self._known_relief([candidate], forecast) - expected_overload.relief(both, 0, use)
        return float(gain + cured.item() - costs.added_on(row, candidate, use))

    def _nodes(self, forecast: ClusterForecast) -> NodeLoads:
        context = forecast.context
        rows = forecast.occupancy.rows
        measured = context.view.memo((self, id(context.expected)), lambda: self._measure(forecast))
        deviation = measured.deviation.copy()
        pods = measured.pods.copy()
        for pod, node, sign in forecast.shifted:
            if (row := rows.row.get(node)) is not None:
                deviation[row] += sign * context.expected.deviation(workload_of(pod), self.resource)
                pods[row] = max(0, pods[row] + sign)
        scores = forecast.scores.get(self.resource, np.full(len(pods), np.nan))
        present = expected_overload.present_load(scores, measured.pressure, context.policy.buoyancy) * measured.capacity
        return NodeLoads(use=expected_use(present, deviation), capacity=measured.capacity, pods=pods, model=self.model)

    def _measure(self, forecast: ClusterForecast) -> _MeasuredNodes:
        context = forecast.context
        rows = forecast.occupancy.rows
        residents = context.expected.residents or context.view.pods_on
        inputs = self, context.expected, residents, context.policy.signals
        return rows.last((type(self).__name__, self.resource), inputs, lambda: self._measure_anew(forecast, residents))

    def _measure_anew(self, forecast: ClusterForecast, residents: Mapping[Any, Sized]) -> _MeasuredNodes:
        context = forecast.context
        nodes = forecast.occupancy.rows.nodes
        return _MeasuredNodes(
            capacity=capacities(nodes, self.resource, context.policy.signals),
            pressure=np.array([self.pressure.get(node.name, 0.0) for node in nodes]),
            deviation=context.expected.resident_deviations(self.resource, [node.name for node in nodes]),
            pods=np.array([len(residents.get(node.name, ())) for node in nodes], np.intp),
        )


def time_overloaded(source: Sequence[float], destination: Sequence[float]) -> dict[str, float]:
    """Return, as evidence, the share of time for which each node is expected to be overloaded before and after."""
    names = ("source.before", "source.after", "destination.before", "destination.after")
    return {name: round(share, 2) for name, share in zip(names, (*source, *destination), strict=True)}


def _has_gain(record: EvictionRecord) -> bool:
    return (record.overload_gain is not None or record.rule == RELIEF) and may_count(record)


def best_first(
    candidates: Sequence[Candidate],
    forecast: ClusterForecast,
    check: Callable[[Candidate], Victim | Refusal],
) -> list[Candidate]:
    """Order a node's candidates so that the first one that passes `check` is the best move.

    Pods that leave soon come first. Other rules' candidates keep their order.
    """
    rows = forecast.occupancy.rows.row
    gain = candidates[0].gain if candidates else None
    if not isinstance(gain, OverloadGain) or candidates[0].node not in rows:
        return [*candidates]
    groups = split_by_grace(candidates, gain.resource, policy=forecast.context.policy)
    return [
        candidate for group in groups if group for candidate in _by_gain(group, gain, forecast=forecast, check=check)
    ]


def _by_gain(
    candidates: Sequence[Candidate],
    gain: OverloadGain,
    *,
    forecast: ClusterForecast,
    check: Callable[[Candidate], Victim | Refusal],
) -> list[Candidate]:
    """Check candidates by falling upper bound, until none of the rest can beat the best so far.

    Those that were refused on the way come first, so that the outcome says why they stay.
    """
    rows = forecast.occupancy.rows.row
    uids = (candidate.pod.uid for candidate in candidates)
    bounds = dict(zip(uids, gain.at_most(candidates, forecast).tolist(), strict=True))
    waiting = sorted(candidates, key=lambda candidate: (-bounds[candidate.pod.uid], candidate.pod.priority))
    refused: list[Candidate] = []
    passed: list[Candidate] = []
    ratings: dict[str, tuple[bool, float]] = {}
    for candidate in waiting:
        bound = bounds[candidate.pod.uid]
        if passed and (bound <= 0 or (True, bound) <= max(ratings.values()) or len(passed) == _MOST_COMPARED):
            break
        answer = check(candidate)
        if isinstance(answer, Victim) and answer.destination is not None:
            row = rows[answer.destination]
            net_gain = float(gain.by_node(candidate, forecast)[row])
            is_proven = not unproven_nodes(forecast)[row]
            ratings[candidate.pod.uid] = rate_move(net_gain, spread_of(candidate, forecast), row, is_proven=is_proven)
            passed.append(candidate)
            continue
        refused.append(candidate)
        if isinstance(answer, Refusal) and answer.check == NOT_WORTH_MOVING:
            return refused  # no pod has passed, and the rest are worth even less
    passed.sort(key=lambda mover: (ratings[mover.pod.uid], -mover.pod.priority), reverse=True)
    return [*refused, *passed, *waiting[len(refused) + len(passed) :]]

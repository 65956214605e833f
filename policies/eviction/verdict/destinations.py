"""Searches for destinations: nodes that can take a candidate's replacement and still have enough headroom.

A move for load must also give a net gain, meaning that the busier of the two nodes ends up less loaded than before.
Capacity that this cycle's victims would free is not counted.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final, overload

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.headroom import BatchMoveScores, lacks_headroom, move_effects
from policies.buoyancy.move_effects import UNCOUNTABLE_MARGIN
from policies.buoyancy.saturation import below
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import ClusterForecast, forecast_cluster
from policies.eviction.overload_gain import OverloadGain
from policies.eviction.rails.history import helped, is_unhelpful
from policies.eviction.spreading import must_keep_spread, spread_of
from policies.eviction.verdict.intents import (
    NO_DESTINATION,
    NO_USEFUL_MOVE,
    OPTIONAL,
    Intent,
    Nodes,
    gain_of,
    intent_of,
)
from policies.eviction.verdict.nodes import closed_nodes, last_resorts
from policies.eviction.verdict.slo_limits import intolerable_nodes
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Counts, Mask, Occupancy
from policies.feasibility.pod_filters import RemainingNodes, run_predicates
from policies.feasibility.preferences import preference_costs
from policies.feasibility.replacement import beside_original
from policies.model.rules.load import BUOYANCY
from policies.scope import sick_nodes
from policies.values.cluster import Node
from policies.values.evictions import Candidate, EvictionRecord, Landing, Refusal
from policies.values.formatting import format_duration, format_headroom, format_share
from policies.values.signals import Floats, NodeStanding

MOVED_IN_VAIN: Final = "moved-in-vain"
MAX_ALTERNATIVES: Final = 20  # destinations kept in a record; if it is full, only nodes created later count as new
MIN_HEADROOM_GAIN: Final = 0.1  # arbitrary: several times the noise in a quiet node's headroom


_MANY: Final = 100
_NAMED: Final = 3  # nodes that a refusal lists by name; the rest are counted


@dataclass(frozen=True, slots=True)
class Destination:
    """A destination node and the headroom it would have after receiving the pod.

    If the filter takes SLO slack into account, `headroom` holds the node's buoyancy. It is NaN for an unmeasured node,
    and such nodes rank last.
    """

    node: str
    headroom: float


class _ManyDestinations(Sequence[Destination]):
    """Makes each destination when it is asked for: of thousands, mostly the first few are."""

    def __init__(self, nodes: Sequence[Node], headroom: Floats, order: NDArray[np.intp]) -> None:
        self._nodes = nodes
        self._headroom = headroom
        self._order = order

    def __len__(self) -> int:
        return len(self._order)

    def __iter__(self) -> Iterator[Destination]:
        return map(self._at, self._order.tolist())

    @overload
    def __getitem__(self, at: int) -> Destination: ...
    @overload
    def __getitem__(self, at: slice) -> tuple[Destination, ...]: ...
    def __getitem__(self, at: int | slice) -> Destination | tuple[Destination, ...]:
        return (
            tuple(map(self._at, self._order[at].tolist())) if isinstance(at, slice) else self._at(self._order.item(at))
        )

    def _at(self, row: int) -> Destination:
        return Destination(self._nodes[row].name, self._headroom.item(row))


@dataclass(frozen=True, slots=True, kw_only=True)
class DestinationSearch:
    """The result of searching for a destination among all nodes except the source.

    `ranked` holds the destinations, most headroom first. `closed` counts, by reason, the nodes that cannot take the
    pod. `useless` counts, by reason, the nodes that could take it but where the move would not help. `afterwards` holds
    the best three of those unhelpful nodes, for the refusal's message. `preempts_up_to` is the placeholders' highest
    priority, and is set only if the pod would have to preempt a placeholder.
    """

    ranked: Sequence[Destination] = ()
    closed: Counter[str]
    useless: Counter[str]
    afterwards: tuple[Destination, ...] = ()
    preempts_up_to: int | None = None

    def refusal(self) -> Refusal | None:
        """Return why there is no destination, or None if one was found."""
        if self.ranked:
            return None
        if self.useless:
            return Refusal(NO_USEFUL_MOVE, self._pointless())
        others = self.closed.total()
        reasons = _counted(self.closed) if others else "there is no other node"
        return Refusal(
            NO_DESTINATION, f"0/{others} other nodes are available: {reasons}; the pod can only stay where it is"
        )

    def _pointless(self) -> str:
        fits = self.useless.total()
        text = (
            f"the pod fits on {fits} of {fits + self.closed.total()} nodes, but moving would not help: "
            f"{_counted(self.useless)}"
        )
        if self.afterwards:
            best = ", ".join(f"{each.node} {format_share(each.headroom)}" for each in self.afterwards)
            text += f"; buoyancy after the move: {best}"
        return f"{text}; not feasible: {_counted(self.closed)}" if self.closed else text


def destinations(
    candidate: Candidate,
    context: EvictionContext,
    *,
    standings: Mapping[str, NodeStanding],
    troubled: Collection[str],
) -> DestinationSearch:
    """Build a new forecast and search it for a single candidate's destinations."""
    return search_destinations(candidate, forecast_cluster(context, standings, troubled))


def search_destinations(
    candidate: Candidate, forecast: ClusterForecast, *, only: str | None = None
) -> DestinationSearch:
    """Search all other nodes for a candidate's destinations. If `only` is given, check just that node.

    If no destination is found, the search is repeated as if the placeholder pods had been preempted.
    """
    found = _search(candidate, forecast, forecast.occupancy, only=only)
    pod = candidate.pod
    if found.ranked or not pod.preempts or not forecast.placeholders:
        return found
    highest = max(each.priority for each in forecast.placeholders)
    if pod.priority <= highest or forecast.context.policy.eviction.destination == "off":
        return found
    return replace(_search(candidate, forecast, forecast.vacated, only=only), preempts_up_to=highest)


def _search(
    candidate: Candidate, forecast: ClusterForecast, occupancy: Occupancy, *, only: str | None
) -> DestinationSearch:
    rows = forecast.occupancy.rows
    among = ~rows.named([candidate.node]) if only is None else rows.named([only]) & ~rows.named([candidate.node])
    replacement = forecast.replacements.of(candidate.pod)
    can_take = run_predicates(replacement, occupancy, among=among)
    if candidate.surge:
        beside = run_predicates(beside_original(replacement), occupancy, among=can_take.open)
        can_take.open = beside.open
        can_take.reasons.update({f"{why} while the old pod runs": count for why, count in beside.reasons.items()})
    useful = RemainingNodes.over(can_take.open)
    intent = intent_of(candidate, forecast.context.policy)
    gains = None if intent.for_load else _keep_gainful(candidate, forecast, useful)
    for rejected in _unsuitable(candidate, intent, forecast):
        useful.close(rejected.rows, rejected.reason)
        if not useful.open.any():
            break
    measured = useful.open & forecast.whole
    headroom = _keep_with_headroom(candidate, intent, forecast, useful)
    if forecast.context.tolerances.services and useful.open.any() and not _may_slow(candidate, intent, forecast):
        for rejected in intolerable_nodes(candidate, intent, forecast):
            useful.close(rejected.rows, rejected.reason)
    if gains is None:  # a gain for load is costly, and so comes last
        gains = _keep_gainful(candidate, forecast, useful)
    costs = _costs(candidate, intent, forecast, headroom, gains) if np.count_nonzero(useful.open) > 1 else ()
    return DestinationSearch(
        ranked=_ranked(useful.open, headroom, forecast, costs=costs),
        closed=can_take.reasons,
        useless=useful.reasons,
        afterwards=_ranked(measured & ~useful.open, headroom, forecast)[:_NAMED],
    )


def _may_slow(candidate: Candidate, intent: Intent, forecast: ClusterForecast) -> bool:
    """Return whether a pod must leave even at the cost of an objective: its node is failing, or out of memory."""
    source = forecast.context.cluster.nodes.get(candidate.node)
    return intent.may_slow_services or bool(source and sick_nodes({source.name: source}, forecast.context.policy))


def _keep_gainful(candidate: Candidate, forecast: ClusterForecast, useful: RemainingNodes) -> Floats:
    """Reject the nodes that the candidate's rule sees no gain in, and return each node's gain."""
    if not useful.open.any():
        return np.zeros(len(useful.open))
    gain = gain_of(candidate)
    gains = np.asarray(gain.by_node(candidate, forecast, useful.open.copy()), np.float64)
    useful.close(~(gains > 0), gain.otherwise)
    return gains


def _unsuitable(candidate: Candidate, intent: Intent, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    everywhere = ~forecast.occupancy.rows.named(())
    source = forecast.standing_of(candidate.node)
    if intent.for_load and source is None:
        yield RejectedNodes("source not fully measured", everywhere)
    if intent.yields_to_relief and source is not None and _awaits_relief(candidate.node, source, forecast):
        yield RejectedNodes("source overloaded, and about to be relieved", everywhere)
    # Congested nodes are rejected later, so that a refusal can say how much headroom they would have.
    yield from closed_nodes(candidate.pod, replace(intent, ignores=intent.ignores | Nodes.CONGESTED), forecast)
    yield from gain_of(candidate).rejects(candidate, forecast)
    if must_keep_spread(candidate, forecast.context.tolerances):
        yield RejectedNodes("that would cost its workload a node or a zone", spread_of(candidate, forecast).shrinks)


def _awaits_relief(node: str, standing: NodeStanding, forecast: ClusterForecast) -> bool:
    """Return whether a node is oversubscribed, but not yet for long enough for a rule for load to act."""
    limit = forecast.context.policy.buoyancy.deschedule_below
    return node not in forecast.troubled and bool(below(1.0 - max(standing.scores.values()), limit))


def _keep_with_headroom(
    candidate: Candidate, intent: Intent, forecast: ClusterForecast, useful: RemainingNodes
) -> Floats:
    """Reject the nodes that lack headroom for the pod, or where a move for load would not help.

    Return each node's headroom with the pod.
    """
    policy = forecast.context.policy
    buoyancy = forecast.context.policy.buoyancy
    if not useful.open.any():
        return np.full(len(useful.open), np.nan)
    keep = buoyancy.filter_below
    headroom = forecast.headroom_with(candidate)
    lacking = lacks_headroom(forecast.scores, forecast.load_of(candidate), policy)
    if intent.may_congest:
        source = forecast.standing_of(candidate.node)
        lacking = lacking & below(
            headroom, min(buoyancy.deschedule_below, 1.0 - max(source.scores.values()) if source else 1.0)
        )
    if buoyancy.include_slack == "filter":
        headroom = np.minimum(headroom, forecast.slack)
        lacking = lacking | below(forecast.slack, keep)
    useful.close(lacking | forecast.congested, f"less than {format_share(keep)} headroom left")
    if intent.for_load and useful.open.any():
        moves = forecast.moves(candidate)
        after = move_effects(moves, keep=keep)
        useful.close(_unseen(moves, candidate, forecast), "waiting for samples after an earlier move")
        useful.close(~after.fits, f"less than {format_share(keep + UNCOUNTABLE_MARGIN)} headroom before the move")
        if policy.eviction.net_gain == "required" and not intent.cures:
            useful.close(~after.gains | _takes_nothing(candidate, moves.contested), "no net gain")
    return headroom


def _costs(
    candidate: Candidate, intent: Intent, forecast: ClusterForecast, headroom: Floats, gains: Floats
) -> Iterator[Floats | Counts | Mask]:
    """Yield what speaks against each node, the weightiest first.

    A reservation overrides kube-scheduler, so it must weigh what kube-scheduler would. An optional move's gain does.
    """
    context = forecast.context
    occupancy = forecast.occupancy
    yield below(headroom, context.policy.buoyancy.filter_below)
    if context.tolerances.services:
        if _may_slow(candidate, intent, forecast):
            yield from (rejected.rows for rejected in intolerable_nodes(candidate, intent, forecast))
        yield occupancy.rows.named(context.tolerances.suspects)
    yield last_resorts(candidate.pod, intent, forecast)
    if intent is not OPTIONAL and intent.reserves and context.is_reserved(candidate.pod):
        yield from preference_costs(forecast.replacements.of(candidate.pod), occupancy.without(forecast.departing))
    elif weighs_spread(candidate, context):
        spread = spread_of(candidate, forecast)
        yield from spread.collapse_costs()
        yield from spread.crowding_costs()
    yield -gains


def weighs_spread(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether a move's destination is chosen by spread before gain. Otherwise kube-scheduler sees to that."""
    reserves = intent_of(candidate, context.policy).reserves and context.is_reserved(candidate.pod)
    return reserves or isinstance(candidate.gain, OverloadGain)


def _takes_nothing(candidate: Candidate, contested: str) -> bool:
    """Return whether a pod proposed to relieve its node uses none of that node's most contended resource.

    This needs its own check: for a resource that cannot be summed across pods, such as pressure, `move_effects`
    compares the source with the destination and ignores the pod's usage.
    """
    score = candidate.pod_scores.get(contested)
    return candidate.rule == BUOYANCY and score is not None and not below(0.0, score)


def _unseen(moves: BatchMoveScores, candidate: Candidate, forecast: ClusterForecast) -> Mask:
    """Return the nodes that must wait for new samples because the effect of an earlier move is unknown.

    The effect cannot be predicted for a resource that is not summable across pods, such as pressure. Each node
    therefore gains or loses at most one pod until new samples arrive.
    """
    rows = forecast.occupancy.rows
    if candidate.node in forecast.giving and moves.contested not in moves.pod:
        return ~rows.named(())
    uncountable = [np.isfinite(scores) for name, scores in moves.destinations.items() if name not in moves.pod]
    return rows.named(forecast.expecting) & np.logical_or.reduce(uncountable) if uncountable else rows.named(())


def _ranked(
    mask: Mask,
    headroom: Floats,
    forecast: ClusterForecast,
    *,
    costs: Iterable[Floats | Counts | Mask] = (),
) -> _ManyDestinations | tuple[Destination, ...]:
    """Return the destinations by their costs, then most headroom first. Ties are broken by node name."""
    rows = np.flatnonzero(mask)
    order = rows[np.lexsort([cost[rows] for cost in reversed([*costs, -headroom])])]
    found = _ManyDestinations(forecast.occupancy.rows.nodes, headroom, order)
    return found if len(found) > _MANY else found[:]


def _counted(reasons: Counter[str]) -> str:
    """Return the reasons with their counts, the most frequent first."""
    return ", ".join(f"{count} {why}" for why, count in sorted(reasons.items(), key=lambda each: (-each[1], each[0])))


def promising_destinations(
    candidate: Candidate, context: EvictionContext, ranked: Sequence[Destination]
) -> Sequence[Destination] | Refusal:
    """Return the destinations that are still worth trying, given earlier moves that did not help.

    A move did not help if the replacement returned to the same node or performed no better. A retry then needs a new
    destination, clearly more headroom, or a change in the pod's requests or controller. If no destination qualifies, a
    refusal is returned.

    An earlier move is ignored once it is older than `eviction.coolDown.max`, as the load will have changed by then. It
    is also ignored if its record does not list the destinations considered; only the cool-down then delays a retry.
    """
    now = context.now
    longest = context.policy.eviction.cool_down.max
    vain = [record for record in _unhelpful_moves(candidate, context) if record.at + longest > now]
    needs_new_destination = context.policy.eviction.destination != "off" and not candidate.is_second_try
    if not vain or not needs_new_destination or _reshaped(candidate, vain[0]):
        return ranked if isinstance(ranked, _ManyDestinations) else tuple(ranked)
    found = tuple(each for each in ranked if _is_new(each, vain, context))
    return found or _in_vain_refusal(vain, left=vain[0].at + longest - now)


def _unhelpful_moves(candidate: Candidate, context: EvictionContext) -> list[EvictionRecord]:
    """Return the earlier moves related to a candidate that did not help, newest first.

    A move is related if it took a pod of the same workload off the candidate's node, or led to the candidate's
    creation. Moves that precede a helpful move are omitted.
    """
    found = {
        record.name: record
        for record in (*_moves_off_node(candidate, context), *_moves_that_created(candidate, context))
    }
    return sorted(found.values(), key=lambda record: record.at, reverse=True)


def _moves_off_node(candidate: Candidate, context: EvictionContext) -> Iterator[EvictionRecord]:
    for record in reversed(context.view.records_of.get(context.ref(candidate), ())):
        if record.node != candidate.node or not record.counts:
            continue
        if helped(record):
            return
        if _was_in_vain(record):
            yield record


def _moves_that_created(candidate: Candidate, context: EvictionContext) -> Iterator[EvictionRecord]:
    seen: set[str] = set()
    uid = candidate.pod.uid
    while (record := context.view.origin_of(uid)) is not None and record.name not in seen and _was_in_vain(record):
        yield record
        seen.add(record.name)
        uid = record.pod_uid


def _was_in_vain(record: EvictionRecord) -> bool:
    """Return whether a move did not help and its record lists the destinations that were considered.

    A move that timed out does not count, because its effect is unknown.
    """
    return bool(record.alternatives) and is_unhelpful(record) and record.verification.landing is not Landing.TIMED_OUT


def _reshaped(candidate: Candidate, last: EvictionRecord) -> bool:
    """Return whether the pod's requests or controller differ from those of the pod evicted last."""
    owner = candidate.pod.owner
    before = last.controller
    another = owner is not None and before is not None and (owner.kind, owner.name) != (before.kind, before.name)
    return another or last.requests != {**candidate.pod.requests.amounts}


def _is_new(destination: Destination, vain: Sequence[EvictionRecord], context: EvictionContext) -> bool:
    if destination.headroom >= _best_headroom(vain) + MIN_HEADROOM_GAIN:
        return True
    if any(destination.node in record.alternatives for record in vain):
        return False
    node = context.cluster.nodes.get(destination.node)
    listed = all(len(record.alternatives) < MAX_ALTERNATIVES for record in vain)
    return listed or (node is not None and node.created_at > vain[0].at)


def _best_headroom(vain: Sequence[EvictionRecord]) -> float:
    return max(record.destination_headroom or 0.0 for record in vain)


def _in_vain_refusal(vain: Sequence[EvictionRecord], *, left: float) -> Refusal:
    last = vain[0]
    known = dict.fromkeys(node for record in vain for node in record.alternatives)
    names = ", ".join([*known][:_NAMED]) + (f" and {len(known) - _NAMED} more" if len(known) > _NAMED else "")
    came = (
        "came back" if last.verification.landing is Landing.RETURNED else f"fared no better on {last.verification.node}"
    )
    return Refusal(
        MOVED_IN_VAIN,
        f"{last.pod} was moved off {last.node} and {came}; not retrying for {format_duration(left)} unless "
        f"a destination other than {names} appears, "
        f"a destination reaches {format_headroom(_best_headroom(vain) + MIN_HEADROOM_GAIN)}, "
        "or the pod's requests change",
    )

"""Searches for destinations: nodes that can take a candidate's replacement and still have enough headroom.

The search starts with all nodes but the pod's own, and narrows them in this order:

1. The replacement must pass kube-scheduler's filters there. Room that this cycle's victims would free is not counted.
2. The node must not be of a kind that this move keeps off (see `intents.py`).
3. The node must keep enough headroom. After a move for load, the busier of the two nodes must also be less loaded.
4. No service may be pushed over the load that it tolerates.

The rule that proposed the move must see a gain on the node too. The nodes that remain are ranked. The others are
counted by the first reason against them, so that a refusal can say why there is no destination.

A set of nodes is a NumPy mask, with one element for each row of `forecast.occupancy.rows`.

The pod's load is its own measurement, or else its workload's use, or else its requests. `withoutDestination` does not
let a repair overload a node: a pod that fits a busy node by its requests would land there, and no autoscaler would act.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final, overload

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.headroom import UNCOUNTABLE_MARGIN, BatchMoveScores, lacks_headroom, move_effects
from policies.buoyancy.saturation import below
from policies.eviction.checks.history import moves_that_led_to
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import ClusterForecast
from policies.eviction.going_back import cores_back_home
from policies.eviction.objective_effects import expected_cpu_use
from policies.eviction.overload_gain import OverloadGain, capacities
from policies.eviction.spreading import must_keep_spread, spread_of
from policies.eviction.verdict.intents import (
    GO_BACK,
    NO_DESTINATION,
    NO_USEFUL_MOVE,
    OPTIONAL,
    Intent,
    Nodes,
    gain_of,
    intent_of,
)
from policies.eviction.verdict.nodes import closed_nodes, last_resorts
from policies.eviction.verdict.objective_limits import intolerable_nodes
from policies.eviction.verdict.working_nodes import unproven_nodes
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Counts, Mask, Occupancy
from policies.feasibility.pod_filters import RemainingNodes, run_predicates
from policies.feasibility.preferences import preference_costs
from policies.feasibility.replacement import beside_original
from policies.model.rules.load import BUOYANCY
from policies.scope import sick_nodes
from policies.values.cluster import Node
from policies.values.evictions import Candidate, Refusal
from policies.values.formatting import format_share
from policies.values.resources import CPU, MEMORY
from policies.values.signals import Floats, NodeStanding

MAX_ALTERNATIVES: Final = 20  # how many destinations a move's record lists
_MANY: Final = 100  # with more destinations than this, they are built on demand
_NAMED: Final = 3  # nodes that a refusal lists by name; the rest are counted
_CLAUSES: Final = ("that ", "with ", "where ", "whose ", "on which ")  # begin the reasons that follow a noun


@dataclass(frozen=True, slots=True)
class Destination:
    """A destination node and the headroom it would have after receiving the pod.

    If the filter counts the objectives' slack, `headroom` holds the node's buoyancy. It is NaN for an unmeasured
    node, and such nodes rank last.
    """

    node: str
    headroom: float


class LazyDestinations(Sequence[Destination]):
    """Builds each destination on demand. A large cluster has thousands, and most callers read only the first few."""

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
        if isinstance(at, slice):
            return tuple(map(self._at, self._order[at].tolist()))
        return self._at(self._order.item(at))

    def _at(self, row: int) -> Destination:
        return Destination(self._nodes[row].name, self._headroom.item(row))


@dataclass(frozen=True, slots=True, kw_only=True)
class DestinationSearch:
    """The result of searching for a destination among all nodes except the source."""

    # The destinations, the best first.
    ranked: Sequence[Destination] = ()
    # How many nodes cannot take the pod, by reason.
    closed: Counter[str]
    # How many nodes could take the pod although the move would not help, by reason.
    useless: Counter[str]
    # The best three of those unhelpful nodes, for the refusal's message.
    afterwards: tuple[Destination, ...] = ()
    # Why the one of them with the most room is ruled out, if no destination is left.
    nearest_miss: str = ""
    # The placeholders' highest priority. It is set only if the pod would have to preempt a placeholder.
    preempts_up_to: int | None = None

    def refusal(self) -> Refusal | None:
        """Return why there is no destination, or None if one was found."""
        if self.ranked:
            return None
        if self.useless:
            return Refusal(NO_USEFUL_MOVE, self._why_no_move_helps())
        others = self.closed.total()
        reasons = _counted(self.closed) if others else "there is no other node"
        return Refusal(
            NO_DESTINATION, f"0/{others} other nodes are available: {reasons}; the pod can only stay where it is"
        )

    def _why_no_move_helps(self) -> str:
        fits = self.useless.total()
        text = (
            f"the pod fits on {fits} of {fits + self.closed.total()} nodes, but moving would not help: "
            f"{_counted(self.useless)}"
        )
        if self.afterwards:
            best = ", ".join(
                f"{destination.node} {format_share(1 - destination.headroom)}" for destination in self.afterwards
            )
            text += f"; load after the move: {best}"
        if self.nearest_miss:
            text = f"{self.nearest_miss}; {text}"
        return f"{text}; not feasible: {_counted(self.closed)}" if self.closed else text


def search_destinations(
    candidate: Candidate, forecast: ClusterForecast, *, only: str | None = None
) -> DestinationSearch:
    """Search all other nodes for a candidate's destinations. If `only` is given, check just that node.

    If no destination is found, the search is repeated as if the placeholder pods had been preempted.
    """
    if candidate.is_correction:
        return _search_on_or_back(candidate, forecast, only=only)
    intent = intent_of(candidate, forecast.context.policy)
    found = _search(candidate, intent, forecast, forecast.occupancy, only=only)
    pod = candidate.pod
    if found.ranked or not pod.preempts or not forecast.placeholders:
        return found
    highest = max(placeholder.priority for placeholder in forecast.placeholders)
    if pod.priority <= highest or forecast.context.policy.eviction.destination == "off":
        return found
    return replace(_search(candidate, intent, forecast, forecast.vacated, only=only), preempts_up_to=highest)


def _search_on_or_back(candidate: Candidate, forecast: ClusterForecast, *, only: str | None) -> DestinationSearch:
    """Search for a pod that a move has left worse off. It tries one other node at most, and then its first one."""
    moves = moves_that_led_to(candidate.pod, forecast.context)
    first = next((move for move in moves if not move.is_correction), None)
    first_node = first.node if first else ""
    is_first_try = not moves or not moves[0].is_correction
    onwards = DestinationSearch(closed=Counter(), useless=Counter())
    if is_first_try and only != first_node:
        intent = intent_of(candidate, forecast.context.policy)
        onwards = _search(candidate, intent, forecast, forecast.occupancy, only=only)
        if onwards.ranked or only is not None:
            return onwards
    back = _search(candidate, GO_BACK, forecast, forecast.occupancy, only=first_node)
    if first and back.ranked and cores_back_home(candidate, first, forecast) <= (candidate.got_cores or 0.0):
        back = DestinationSearch(closed=Counter(), useless=Counter({"that has filled up since the pod left": 1}))
    return back if back.ranked or not is_first_try or only is not None else onwards


def _search(
    candidate: Candidate, intent: Intent, forecast: ClusterForecast, occupancy: Occupancy, *, only: str | None
) -> DestinationSearch:
    feasible = _feasible_nodes(candidate, forecast, occupancy, only=only)
    useful = RemainingNodes(feasible.open)
    # The gain of a move for load is costly to compute, so it comes last, when few nodes are left. Other gains go first.
    gains = None if intent.for_load else _keep_gainful(candidate, forecast, useful)
    _keep_suitable(candidate, intent, forecast, useful)
    suitable_and_measured = useful.open & forecast.whole
    headroom = _keep_with_headroom(candidate, intent, forecast, useful)
    _keep_tolerable(candidate, intent, forecast, useful)
    if intent.for_load and not intent.may_slow_services and useful.open.any():
        _keep_spread_beside_cache(candidate, forecast, useful, others=feasible.open & ~useful.open)
    if gains is None:
        gains = _keep_gainful(candidate, forecast, useful)
    has_choice = np.count_nonzero(useful.open) > 1
    costs = _costs(candidate, intent, forecast, headroom, gains) if has_choice else ()
    return DestinationSearch(
        ranked=_ranked(useful.open, headroom, forecast, costs=costs),
        closed=feasible.reasons,
        useless=useful.reasons,
        afterwards=_ranked(suitable_and_measured & ~useful.open, headroom, forecast)[:_NAMED],
        nearest_miss=_nearest_miss(candidate, forecast, useful),
    )


def _nearest_miss(candidate: Candidate, forecast: ClusterForecast, useful: RemainingNodes) -> str:
    """Say why the feasible node with the most room is ruled out. The reasons against the others matter less."""
    if useful.open.any() or not useful.rejected:
        return ""
    feasible = np.flatnonzero(np.logical_or.reduce([rejected.rows for rejected in useful.rejected]))
    row = feasible[np.nan_to_num(forecast.headroom_with(candidate)[feasible], nan=-np.inf).argmax()]
    reason = next(rejected.reason for rejected in useful.rejected if rejected.rows[row])
    link = "is one" if reason.startswith(_CLAUSES) else "is ruled out:"
    return f"the node with the most room, {forecast.occupancy.rows.nodes[row].name}, {link} {reason}"


def _feasible_nodes(
    candidate: Candidate, forecast: ClusterForecast, occupancy: Occupancy, *, only: str | None
) -> RemainingNodes:
    """Return the other nodes on which the replacement passes kube-scheduler's filters."""
    rows = forecast.occupancy.rows
    among = ~rows.named([candidate.node])
    if only is not None:
        among = among & rows.named([only])
    replacement = forecast.replacements.of(candidate.pod)
    feasible = run_predicates(replacement, occupancy, among=among)
    if candidate.surge:
        # In a surge both pods run at once, so the old pod's anti-affinity, for example, may rule out more nodes.
        beside = run_predicates(beside_original(replacement), occupancy, among=feasible.open)
        feasible.open = beside.open
        feasible.reasons.update({f"{why} while the old pod runs": count for why, count in beside.reasons.items()})
    return feasible


def _keep_suitable(candidate: Candidate, intent: Intent, forecast: ClusterForecast, useful: RemainingNodes) -> None:
    """Reject the nodes that this move keeps off. The remaining checks are skipped once no node is left."""
    for rejected in _unsuitable(candidate, intent, forecast):
        useful.close(rejected.rows, rejected.reason)
        if not useful.open.any():
            break


def _keep_tolerable(candidate: Candidate, intent: Intent, forecast: ClusterForecast, useful: RemainingNodes) -> None:
    """Reject the nodes on which the move would make a service miss its objective."""
    if intent.restores:
        return
    if forecast.context.tolerances.services and useful.open.any() and not _may_slow(candidate, intent, forecast):
        for rejected in intolerable_nodes(candidate, intent, forecast):
            useful.close(rejected.rows, rejected.reason)


def _keep_spread_beside_cache(
    candidate: Candidate, forecast: ClusterForecast, useful: RemainingNodes, *, others: Mask
) -> None:
    """Reject the nodes that cost spread, if one of the `others` would keep it and may be full of nothing but cache."""
    if MEMORY not in forecast.scores:
        return
    policy = forecast.context.policy
    load = forecast.load_of(candidate)
    certain = {**forecast.scores, MEMORY: forecast.scores[MEMORY] - forecast.possible_cache}
    doubtful = others & lacks_headroom(forecast.scores, load, policy) & ~lacks_headroom(certain, load, policy)
    if doubtful.any() and (doubtful & ~(shrinks := spread_of(candidate, forecast).shrinks)).any():
        useful.close(shrinks, "that would cost its workload a node or a zone for what may be page cache")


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
    """Yield the nodes that this move keeps off. A problem with the pod's own node rules out all of them."""
    everywhere = ~forecast.occupancy.rows.named(())
    source = forecast.standing_of(candidate.node)
    if intent.for_load and source is None:
        yield RejectedNodes("source not fully measured", everywhere)
    if intent.yields_to_relief and source is not None and _awaits_relief(candidate.node, source, forecast):
        yield RejectedNodes("source overloaded, and about to be relieved", everywhere)
    # Overloaded nodes are rejected later, so that a refusal can say how much headroom they would have.
    yield from closed_nodes(candidate.pod, replace(intent, ignores=intent.ignores | Nodes.OVERLOADED), forecast)
    yield from gain_of(candidate).rejects(candidate, forecast)
    if not intent.restores and must_keep_spread(candidate, forecast.context.tolerances):
        yield RejectedNodes("that would cost its workload a node or a zone", spread_of(candidate, forecast).shrinks)


def _awaits_relief(node: str, standing: NodeStanding, forecast: ClusterForecast) -> bool:
    """Return whether a node is saturated, but not yet for long enough for a rule for load to act."""
    limit = forecast.context.policy.buoyancy.deschedule_below
    return node not in forecast.recovering and bool(below(1.0 - max(standing.scores.values()), limit))


def _keep_with_headroom(
    candidate: Candidate, intent: Intent, forecast: ClusterForecast, useful: RemainingNodes
) -> Floats:
    """Reject the nodes that lack headroom for the pod, or where a move for load would not help.

    Return each node's headroom with the pod.
    """
    if not useful.open.any():
        return np.full(len(useful.open), np.nan)
    policy = forecast.context.policy
    buoyancy = policy.buoyancy
    minimum = buoyancy.filter_below
    headroom = forecast.headroom_with(candidate)
    if intent.restores:
        scores = {name: column for name, column in forecast.scores.items() if name != CPU}
        useful.close(lacks_headroom(scores, forecast.load_of(candidate), policy), "too busy")
        return headroom
    lacking = lacks_headroom(forecast.scores, forecast.load_of(candidate), policy)
    if intent.may_overload:
        # A repair matters more than spare headroom. A node is rejected only if the pod would make it saturated,
        # and also busier than the node that the pod leaves.
        source = forecast.standing_of(candidate.node)
        source_headroom = 1.0 - max(source.scores.values()) if source else 1.0
        lacking = lacking & below(headroom, min(buoyancy.deschedule_below, source_headroom))
    if buoyancy.include_slack == "filter":
        headroom = np.minimum(headroom, forecast.slack)
        lacking = lacking | below(forecast.slack, minimum)
    useful.close(lacking | forecast.overloaded, f"too busy (threshold {format_share(1 - minimum)})")
    if intent.for_load and useful.open.any():
        _keep_with_net_gain(candidate, intent, forecast, useful)
    return headroom


def _keep_with_net_gain(
    candidate: Candidate, intent: Intent, forecast: ClusterForecast, useful: RemainingNodes
) -> None:
    """Reject the nodes where a move for load would only shift the overload, or where its effect is unknown."""
    policy = forecast.context.policy
    minimum = policy.buoyancy.filter_below
    moves = forecast.moves(candidate)
    effects = move_effects(moves, keep=minimum)
    useful.close(_awaiting_samples(moves, candidate, forecast), "waiting for samples after an earlier move")
    useful.close(~effects.fits, f"already over {format_share(1 - minimum - UNCOUNTABLE_MARGIN)} load")
    if policy.eviction.net_gain == "required" and not intent.cures:
        useful.close(~effects.gains | _takes_nothing(candidate, moves.contested), "no net gain")
        if moves.contested == CPU and candidate.pressure and CPU in candidate.node_scores:
            useful.close(_saturated_like_source(candidate, forecast), "that would be as busy as the pod's node")


def _saturated_like_source(candidate: Candidate, forecast: ClusterForecast) -> Mask:
    """Return the nodes that the pod would take to the CPU usage at which pressure has saturated its own node.

    A destination's pressure cannot be measured beforehand. But with no more CPUs, it rises at least as early.
    """
    rows = forecast.occupancy.rows
    signals = forecast.context.policy.signals
    cpus = rows.last(_saturated_like_source, (signals,), lambda: capacities(rows.nodes, CPU, signals))
    source_use = candidate.node_scores[CPU] - (candidate.pressure or 0.0)
    use = expected_cpu_use(forecast) + forecast.load_of(candidate).get(CPU, 0.0)
    return np.asarray((cpus <= cpus[rows.row[candidate.node]]) & (use >= source_use))


def _costs(
    candidate: Candidate, intent: Intent, forecast: ClusterForecast, headroom: Floats, gains: Floats
) -> Iterator[Floats | Counts | Mask]:
    """Yield what speaks against each node, the weightiest first. A later cost only breaks the ties of earlier ones."""
    context = forecast.context
    occupancy = forecast.occupancy
    yield below(headroom, context.policy.buoyancy.filter_below)
    if context.tolerances.services:
        if _may_slow(candidate, intent, forecast):
            yield from (rejected.rows for rejected in intolerable_nodes(candidate, intent, forecast))
        yield occupancy.rows.named(context.tolerances.suspects)
    yield last_resorts(candidate.pod, intent, forecast)
    if intent is not OPTIONAL and intent.reserves and context.is_reserved(candidate.pod):
        # A reservation takes the choice away from kube-scheduler, so the pod's preferences would be lost unless we
        # weigh them here. The gain of an optional move already includes them.
        yield from preference_costs(forecast.replacements.of(candidate.pod), occupancy.without(forecast.departing))
    elif weighs_spread(candidate, context):
        spread = spread_of(candidate, forecast)
        yield from spread.collapse_costs()
        yield from spread.crowding_costs()
    # An optional move with less than the best gain would only be followed by another.
    unproven = unproven_nodes(forecast)
    yield from (-gains, unproven) if intent is OPTIONAL else (unproven, -gains)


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


def _awaiting_samples(moves: BatchMoveScores, candidate: Candidate, forecast: ClusterForecast) -> Mask:
    """Return the nodes that must wait for new samples because the effect of an earlier move is unknown.

    The effect cannot be predicted for a resource that is not summable across pods, such as pressure. Each node
    therefore gains or loses at most one pod until new samples arrive.
    """
    rows = forecast.occupancy.rows
    if candidate.node in forecast.giving and moves.contested not in moves.pod:
        return ~rows.named(())
    uncountable = [np.isfinite(scores) for name, scores in moves.destinations.items() if name not in moves.pod]
    if not uncountable:
        return rows.named(())
    has_uncountable: Mask = np.logical_or.reduce(uncountable)
    return rows.named(forecast.expecting) & has_uncountable


def _ranked(
    mask: Mask,
    headroom: Floats,
    forecast: ClusterForecast,
    *,
    costs: Iterable[Floats | Counts | Mask] = (),
) -> LazyDestinations | tuple[Destination, ...]:
    """Return the destinations by their costs, then most headroom first. Ties are broken by node name."""
    rows = np.flatnonzero(mask)
    sort_keys = [cost[rows] for cost in reversed([*costs, -headroom])]  # `lexsort` gives the last key the most weight
    order = rows[np.lexsort(sort_keys)]
    found = LazyDestinations(forecast.occupancy.rows.nodes, headroom, order)
    return found if len(found) > _MANY else found[:]


def _counted(reasons: Counter[str]) -> str:
    """Return the reasons with their counts, the most frequent first."""
    ordered = sorted(reasons, key=lambda why: (-reasons[why], why))
    return ", ".join(f"{reasons[why]} {why}" for why in ordered)

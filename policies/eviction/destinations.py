"""Searches for destinations: nodes that can take a candidate's replacement and still have enough headroom.

The move must also give a net gain, meaning that the busier of the two nodes ends up less loaded than before.

The search excludes the source node, nodes that are overloaded or not fully measured, and nodes that the workload was
just evicted from. The rest are ranked by remaining headroom. Capacity that this cycle's victims would free is not
counted. A rule with a gain of its own uses that test instead of the net gain, and may use nodes that are not measured.
An `OverloadGain` is the exception: it comes on top of all tests for load.
"""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Final

import numpy as np

from policies.eviction.context import EvictionContext
from policies.eviction.forecast import ClusterForecast, forecast_cluster
from policies.eviction.gains import ForecastGain
from policies.eviction.overload_gain import OverloadGain
from policies.eviction.rules import buoyancy
from policies.eviction.rules.departures import pod_scores_in
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Mask, Occupancy
from policies.feasibility.pod_filters import RemainingNodes, run_predicates
from policies.feasibility.replacement import beside_original
from policies.feasibility.violations.affinity import nodes_that_break_affinity
from policies.feasibility.violations.spread import nodes_that_break_spread
from policies.model.rules.violations import PodAffinityRule, TopologySpreadRule
from policies.scope import steered_nodes
from policies.scoring.moves import UNCOUNTABLE_MARGIN, BatchMoveScores, move_effects
from policies.scoring.resource_scores import below
from policies.values.evictions import Candidate, PlacementGain, Refusal
from policies.values.formatting import format_share
from policies.values.pods import Pod
from policies.values.signals import Floats, NodeStanding

NO_DESTINATION: Final = "no-destination"
NO_USEFUL_MOVE: Final = "no-useful-move"
_NAMED: Final = 3  # nodes that a refusal lists by name; the rest are counted


@dataclass(frozen=True, slots=True)
class Destination:
    """A destination node and the headroom it would have after receiving the pod.

    If the filter takes SLO slack into account, `headroom` holds the node's buoyancy. It is NaN for an unmeasured node,
    and such nodes rank last.
    """

    node: str
    headroom: float


@dataclass(frozen=True, slots=True, kw_only=True)
class DestinationSearch:
    """The result of searching for a destination among all nodes except the source.

    `ranked` holds the destinations, most headroom first. `closed` counts, by reason, the nodes that cannot take the
    pod. `useless` counts, by reason, the nodes that could take it but where the move would not help. `afterwards` holds
    the best three of those unhelpful nodes, for the refusal's message. `preempts_up_to` is the placeholders' highest
    priority, and is set only if the pod would have to preempt a placeholder.
    """

    ranked: tuple[Destination, ...] = ()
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
    found, pod = _search(candidate, forecast, forecast.occupancy, only=only), candidate.pod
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
    gains = None
    if isinstance(gain := candidate.gain, ForecastGain) and useful.open.any():
        gains = np.asarray(gain.by_node(candidate, forecast, useful.open.copy()), np.float64)
        useful.close(~(gains > 0), gain.otherwise)
    for closure in _unfit(candidate, forecast):
        useful.close(closure.rows, closure.reason)
    for closure in gain.rejects(candidate, forecast) if isinstance(gain, ForecastGain) and useful.open.any() else ():
        useful.close(closure.rows, closure.reason)
        if not useful.open.any():
            break
    measured, headroom = useful.open & forecast.whole, np.full(len(rows.nodes), np.nan)
    if measured.any():
        headroom = _reject_unhelpful(candidate, forecast, useful)
    if isinstance(gain, OverloadGain) and useful.open.any():
        gains = gain.by_node(candidate, forecast)
        useful.close(~(gains > 0), gain.otherwise)
    return DestinationSearch(
        ranked=_ranked(useful.open, headroom, forecast, gains=gains),
        closed=can_take.reasons,
        useless=useful.reasons,
        afterwards=_ranked(measured & ~useful.open, headroom, forecast, most=_NAMED),
    )


def _is_for_load(candidate: Candidate) -> bool:
    """Return whether measured load decides where a candidate may go."""
    return candidate.gain is None or isinstance(candidate.gain, OverloadGain)


def _unfit(candidate: Candidate, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    """Yield the nodes that cannot be destinations regardless of the pod's load."""
    rows, context = forecast.occupancy.rows, forecast.context
    if isinstance(gain := candidate.gain, PlacementGain):
        yield RejectedNodes(gain.otherwise, ~rows.where(lambda node: gain.holds(candidate.pod, node)))
    elif _is_for_load(candidate) and forecast.standing_of(candidate.node) is None:
        yield RejectedNodes("source not fully measured", rows.where(lambda _node: True))
    elif _is_for_load(candidate):
        yield RejectedNodes("not fully measured", ~forecast.whole)
        yield from nodes_that_cause_repairs(candidate.pod, forecast)
    yield RejectedNodes("Ready for less than eviction.minPodAge", forecast.young)
    if context.view.closed:  # the pod may tolerate the taint
        yield RejectedNodes("closed for consolidation", rows.named(context.view.closed))
    yield RejectedNodes("in trouble", rows.named(forecast.troubled))
    records = context.view.records_of.get(context.ref(candidate), ())
    steered = steered_nodes(records, now=context.now, avoid_source=context.policy.steering.avoid_source)
    yield RejectedNodes("with a recent eviction of this workload", rows.named(steered))
    yield RejectedNodes("awaiting a pod of unknown size", rows.named(forecast.unsized))


def nodes_that_cause_repairs(pod: Pod, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    """Yield the nodes where a move would break a constraint that another rule then mends with further moves.

    A pod that follows its partner brings its load along, so the two rules could otherwise take turns for ever.
    """
    enabled = {type(rule) for rule in forecast.context.policy.rules.values() if rule.enabled}
    if PodAffinityRule in enabled:
        yield from nodes_that_break_affinity(pod, forecast.replacements.of(pod), forecast.occupancy)
    if TopologySpreadRule in enabled:
        yield from nodes_that_break_spread(pod, forecast.replacements.of(pod), forecast.occupancy)


def _reject_unhelpful(candidate: Candidate, forecast: ClusterForecast, useful: RemainingNodes) -> Floats:
    """Reject the nodes where the move would not help, and return each node's headroom after adding the pod."""
    policy, moves = forecast.context.policy, forecast.moves(candidate)
    keep = policy.buoyancy.filter_below
    after = move_effects(moves, keep=keep)
    slack_counts = policy.buoyancy.include_slack == "filter"
    headroom = np.minimum(after.headroom, forecast.slack) if slack_counts else after.headroom
    useful.close(below(headroom, keep) & forecast.whole, f"less than {format_share(keep)} headroom left")
    if not _is_for_load(candidate):
        return np.where(forecast.whole, headroom, np.nan)
    useful.close(_unseen(moves, candidate, forecast), "waiting for samples after an earlier move")
    useful.close(~after.fits, f"less than {format_share(keep + UNCOUNTABLE_MARGIN)} headroom before the move")
    if policy.eviction.net_gain == "required":
        useful.close(~after.gains | _takes_nothing(candidate, moves.contested), "no net gain")
    return headroom


def _takes_nothing(candidate: Candidate, contested: str) -> bool:
    """Return whether a pod proposed to relieve its node uses none of that node's most contended resource.

    This needs its own check: for a resource that cannot be summed across pods, such as pressure, `move_effects`
    compares the source with the destination and ignores the pod's usage.
    """
    score = pod_scores_in(candidate.evidence).get(contested)
    return candidate.rule == buoyancy.NAME and score is not None and not below(0.0, score)


def _unseen(moves: BatchMoveScores, candidate: Candidate, forecast: ClusterForecast) -> Mask:
    """Return the nodes that must wait for new samples because the effect of an earlier move is unknown.

    The effect cannot be predicted for a resource that is not summable across pods, such as pressure. Each node
    therefore gains or loses at most one pod until new samples arrive.
    """
    rows = forecast.occupancy.rows
    if candidate.node in forecast.giving and moves.contested not in moves.pod:
        return rows.where(lambda _node: True)
    uncountable = [np.isfinite(scores) for name, scores in moves.destinations.items() if name not in moves.pod]
    return rows.named(forecast.expecting) & np.logical_or.reduce(uncountable) if uncountable else rows.named(())


def _ranked(
    mask: Mask, headroom: Floats, forecast: ClusterForecast, *, most: int | None = None, gains: Floats | None = None
) -> tuple[Destination, ...]:
    """Return the destinations, highest gain first, then most headroom. Ties are broken by node name."""
    rows = np.flatnonzero(mask)
    order = rows[np.argsort(-headroom[rows], kind="stable")]
    if gains is not None:
        order = order[np.argsort(-gains[order], kind="stable")]
    nodes = forecast.occupancy.rows.nodes
    return tuple(Destination(nodes[row].name, float(headroom[row])) for row in order[:most].tolist())


def _counted(reasons: Counter[str]) -> str:
    """Return the reasons with their counts, the most frequent first."""
    return ", ".join(f"{count} {why}" for why, count in sorted(reasons.items(), key=lambda each: (-each[1], each[0])))

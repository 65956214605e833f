"""Searches for destinations: nodes that can take a candidate's replacement and still have enough headroom.

The move must also give a net gain, meaning that the busier of the two nodes ends up less loaded than before.

The search excludes the source node, nodes that are overloaded or not fully measured, and nodes that the workload was
just evicted from. The rest are ranked by remaining headroom. Capacity that this cycle's victims would free is not
counted. A rule with a gain of its own uses that test instead of the net gain, and may use nodes that are not measured.
An `OverloadGain` is the exception: it comes on top of all tests for load.
"""

from collections import Counter
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import compress
from typing import Any, Final, TypeVar, cast

import numpy as np

from policies.eviction.context import EvictionContext
from policies.eviction.gains import ForecastGain
from policies.eviction.overload_gain import OverloadGain
from policies.eviction.placeholders import find_placeholders
from policies.eviction.rails.history import is_in_flight
from policies.eviction.rules import buoyancy
from policies.eviction.rules.departures import pod_scores_in
from policies.feasibility.node_filters import RejectedNodes, ignored_resources
from policies.feasibility.occupancy import Mask, Occupancy
from policies.feasibility.pod_filters import RemainingNodes, run_predicates
from policies.feasibility.replacement import Replacements, beside_original
from policies.feasibility.violations.affinity import nodes_that_break_affinity
from policies.feasibility.violations.spread import nodes_that_break_spread
from policies.model.rules.violations import PodAffinityRule, TopologySpreadRule
from policies.scope import steered_nodes, workload_of
from policies.scoring.assumed_load import full_capacity, with_load
from policies.scoring.moves import UNCOUNTABLE_MARGIN, BatchMoveScores, move_effects
from policies.scoring.node_scores import Standings
from policies.scoring.resource_scores import Anchors, amount, below, capacity
from policies.values.cluster import newly_ready
from policies.values.evictions import Action, Candidate, EvictionRecord, PlacementGain, RecordState, Refusal, Victim
from policies.values.formatting import format_share
from policies.values.pods import Pod
from policies.values.resources import MEMORY
from policies.values.signals import Confidence, Floats, NodeStanding

NO_DESTINATION: Final = "no-destination"
NO_USEFUL_MOVE: Final = "no-useful-move"
_NAMED: Final = 3  # nodes that a refusal lists by name; the rest are counted

_Value = TypeVar("_Value")


@dataclass(kw_only=True)
class ClusterForecast:
    """The expected requests and scores of all nodes once the chosen and in-flight moves are complete.

    This is a mutable working copy for one cycle, built by `forecast_cluster`. `troubled` names the overloaded nodes.
    `unsized` names the nodes that expect a pod of unknown size, and `expecting` the nodes that expect a pod whose load
    is not in their samples yet. `giving` names the nodes that lose a pod in this cycle.

    `shifted` lists the pods that will come to (1) or leave (-1) a node.
    """

    context: EvictionContext
    standings: Mapping[str, NodeStanding]
    troubled: Collection[str]
    occupancy: Occupancy
    unsized: set[str] = field(default_factory=set)
    expecting: set[str] = field(default_factory=set)
    giving: set[str] = field(default_factory=set)
    shifted: list[tuple[Pod, str, int]] = field(default_factory=list)
    _memos: dict[Hashable, Any] = field(default_factory=dict)

    @cached_property
    def replacements(self) -> Replacements:
        """Predicts the pod that would replace an evicted pod. It is that new pod which must fit on a destination."""
        return Replacements(self.context.cluster, self.context.policy.scheduler)

    @cached_property
    def placeholders(self) -> tuple[Pod, ...]:
        """The pods that a replacement may preempt."""
        idle = self.context.idle
        return find_placeholders(self.context, is_idle=lambda pod: workload_of(pod) in idle)

    @cached_property
    def vacated(self) -> Occupancy:
        """The nodes' occupancy with all placeholder pods removed. It is cached until `expect` is next called."""
        return self.occupancy.vacated_by(self.placeholders)

    @cached_property
    def measured(self) -> Mapping[str, NodeStanding]:
        """The scores of the nodes that have a fresh value for every resource, and at least one value of known age."""
        standings = ((name, self.standings[name]) for name in self.occupancy.rows.row if name in self.standings)
        return {name: each for name, each in standings if _counts_as_measured(each)}

    @cached_property
    def whole(self) -> Mask:
        """A boolean mask that selects the fully measured nodes."""
        if isinstance(table := self.standings, Standings):  # its arrays save building an object for each node
            measured = table.full & ~np.isnan(table.filter_buoyancy)
            return self.occupancy.rows.named(compress(table.nodes, measured.tolist()))
        return self.occupancy.rows.named(self.measured)

    @cached_property
    def departing(self) -> frozenset[str]:
        """The UIDs of the pods whose eviction or surge is in flight. While observing, also those already observed."""
        context = self.context
        return frozenset(
            record.pod_uid
            for record in context.records
            if is_in_flight(record, context) or (record.state is RecordState.OBSERVED and context.counts(record))
        )

    def stays(self, pod: Pod) -> bool:
        """Return whether a pod will still be on its node after the moves that are chosen or in flight."""
        return self.occupancy.stays(pod) and pod.detached is None and pod.uid not in self.departing

    def standing_of(self, node: str) -> NodeStanding | None:
        """Return the scores of a measured node, or None for any other node."""
        row = self.occupancy.rows.row.get(node)
        return self.standings[node] if row is not None and self.whole[row] else None

    @cached_property
    def young(self) -> Mask:
        """The mask of the nodes that have been Ready for less than `minPodAge`."""
        return self.occupancy.rows.named(newly_ready(self.context.cluster, self.context.policy.eviction.min_pod_age))

    @cached_property
    def slack(self) -> Floats:
        """The lowest slack among each node's pods; infinity if unknown."""
        slacks = (self.measured[name].slack if name in self.measured else None for name in self.occupancy.rows.row)
        return np.array([np.inf if slack is None else slack for slack in slacks], np.float64)

    @cached_property
    def scores(self) -> Mapping[str, Floats]:
        """The nodes' scores by resource, with NaN for unmeasured nodes. `expect` updates them in place."""
        if isinstance(table := self.standings, Standings) and self.whole.any():
            rows = [table.row.get(name, 0) for name in self.occupancy.rows.row]
            scores = np.where(self.whole, with_load(table.newest.scores, table.loads)[:, rows], np.nan)
            return dict(zip(table.resources, scores, strict=True))
        names = {name for standing in self.measured.values() for name in standing.scores}
        return {name: self._column(name) for name in sorted(names)}

    @cached_property
    def additive(self) -> frozenset[str]:
        """The resources whose usage can be summed across pods."""
        resources = self.context.policy.signals.resources
        return frozenset(name for name, signal in resources.items() if signal.additive)

    def moves(self, candidate: Candidate) -> BatchMoveScores:
        """Return the scores needed to evaluate moving the candidate to each node."""
        row = self.occupancy.rows.row.get(candidate.node)
        source = {} if row is None else {name: float(column[row]) for name, column in self.scores.items()}
        standing = self.standing_of(candidate.node)
        pod = {name: score for name, score in candidate.scores.items() if name in self.additive}
        return BatchMoveScores(
            source={name: score for name, score in source.items() if np.isfinite(score)},
            pod=pod,
            contested="" if standing is None or standing.contested is None else standing.contested,
            destinations=self.scores,
            ratios={name: self._ratios(candidate.node, name) for name in pod},
        )

    def memo(self, key: Hashable, compute: Callable[[], _Value]) -> _Value:
        """Compute a value once for as long as no further victim is expected."""
        if key not in self._memos:
            self._memos[key] = compute()
        return cast("_Value", self._memos[key])

    def expect(self, victim: Victim) -> None:
        """Mark a victim as leaving, shift its load to the destination and reserve its requests there."""
        candidate = victim.candidate
        if victim.destination is None and candidate.action is not Action.MOVE:
            return  # the pod has ended, or its replacement may take its place
        self.__dict__.pop("vacated", None)
        self.occupancy.leave(candidate.pod)
        self.giving.add(candidate.node)
        self._memos.clear()
        self.shifted.append((candidate.pod, candidate.node, -1))
        scores = {name: score for name, score in candidate.scores.items() if name in self.additive}
        # A surging pod keeps its memory until the replacement is Ready.
        self._unload(candidate.node, scores | {MEMORY: 0.0} if candidate.surge else scores)
        if victim.destination is not None and victim.destination in self.occupancy.rows.row:
            self.occupancy.place(self.replacements.of(candidate.pod), victim.destination)
            self.shifted.append((candidate.pod, victim.destination, 1))
            self._load(victim.destination, self._rescaled(scores, source=candidate.node, node=victim.destination))

    def expect_in_flight(self, record: EvictionRecord) -> None:
        """Add to the forecast a move from an earlier cycle whose replacement is not bound yet."""
        node = record.destination
        if node is None or node not in self.occupancy.rows.row:
            return
        pod = representative_pod(record, self.context)
        if pod is None:
            self.unsized.add(node)
            return
        pod = self.replacements.of(pod)
        self.occupancy.place(pod, node)
        self.shifted.append((pod, node, 1))
        scores = {name: score for name, score in pod_scores_in(record.evidence).items() if name in self.additive}
        self._load(node, self._requested(pod, node) | self._rescaled(scores, source=record.node, node=node))

    def _column(self, resource: str) -> Floats:
        scores = (
            self.measured[name].scores.get(resource, np.nan) if name in self.measured else np.nan
            for name in self.occupancy.rows.row
        )
        return np.fromiter(scores, np.float64, count=len(self.occupancy.rows.nodes))

    @cached_property
    def _capacities(self) -> Mapping[str, Floats]:
        nodes = self.occupancy.rows.nodes
        return {name: np.array([capacity(node.allocatable, name) for node in nodes]) for name in self.additive}

    def _ratios(self, source: str, resource: str) -> Floats:
        """Return the source node's capacity divided by each node's capacity, or 1 where either is unknown."""
        node = self.context.cluster.nodes.get(source)
        mine = np.nan if node is None else capacity(node.allocatable, resource)
        ratios = mine / self._capacities[resource]
        return np.where(np.isfinite(ratios), ratios, 1.0)

    def _rescaled(self, scores: Mapping[str, float], *, source: str, node: str) -> dict[str, float]:
        """Return a pod's scores, scaled to the destination's capacity."""
        row = self.occupancy.rows.row[node]
        return {name: score * float(self._ratios(source, name)[row]) for name, score in scores.items()}

    def _requested(self, pod: Pod, node: str) -> dict[str, float]:
        """Return a pod's requests as fractions of a node's capacity, skipping resources whose capacity is unknown."""
        there, signals = self.context.cluster.nodes[node], self.context.policy.signals.resources
        full = {
            name: full_capacity(there, name, Anchors(signals[name].zero, signals[name].full)) for name in self.additive
        }
        return {name: amount(pod.requests, name) / room for name, room in full.items() if room > 0}

    def _load(self, node: str, scores: Mapping[str, float]) -> None:
        self.expecting.add(node)
        for name in scores.keys() & self.scores.keys():
            self.scores[name][self.occupancy.rows.row[node]] += scores[name]

    def _unload(self, node: str, scores: Mapping[str, float]) -> None:
        row = self.occupancy.rows.row.get(node)
        for name in scores.keys() & self.scores.keys() if row is not None else ():
            column = self.scores[name]
            column[row] = np.maximum(0.0, column[row] - scores[name])


def _counts_as_measured(standing: NodeStanding) -> bool:
    return standing.confidence is Confidence.FULL and standing.refusable and bool(standing.scores)


def forecast_cluster(
    context: EvictionContext, standings: Mapping[str, NodeStanding], troubled: Collection[str]
) -> ClusterForecast:
    """Return the forecast for a context, including its moves in flight and its victims."""
    occupancy = Occupancy(context.view, ignored=ignored_resources(context.cluster, context.policy.scheduler))
    forecast = ClusterForecast(context=context, standings=standings, troubled=troubled, occupancy=occupancy)
    for record in awaiting_replacement(context):
        forecast.expect_in_flight(record)
    for victim in context.unrecorded_victims():
        forecast.expect(victim)
    return forecast


def awaiting_replacement(context: EvictionContext) -> Iterable[EvictionRecord]:
    """Yield the in-flight evictions whose replacement is not yet bound to a node in the snapshot."""
    for record in context.records:
        if not is_in_flight(record, context) or record.verification.node is not None:
            continue
        replacement = context.cluster.pods.get(record.verification.replacement_uid or "")
        if replacement is None or replacement.node is None:
            yield record


def representative_pod(record: EvictionRecord, context: EvictionContext) -> Pod | None:
    """Return a pod of the same size as an evicted pod: its replacement, the pod itself, or a sibling."""
    pods = context.cluster.pods
    siblings = context.view.pods_in(record.workload) if record.workload is not None else ()
    known = (pods.get(record.verification.replacement_uid or ""), pods.get(record.pod_uid), *siblings)
    return next((pod for pod in known if pod is not None), None)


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

"""The cluster as it will be once the moves that are chosen or in flight are complete."""

from collections.abc import Callable, Collection, Hashable, Iterable, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, cast

import numpy as np

from policies.buoyancy.assumed_load import with_load
from policies.buoyancy.headroom import BatchMoveScores, headroom_with
from policies.buoyancy.node_scores import Standings
from policies.buoyancy.ranking import rate_node
from policies.buoyancy.saturation import Anchors, capacity
from policies.eviction.checks.history import is_in_flight
from policies.eviction.context import EvictionContext
from policies.eviction.placeholders import find_placeholders, is_among
from policies.eviction.slow_starts import starts_slowly
from policies.feasibility.occupancy import Codes, Mask, Occupancy
from policies.feasibility.replacement import Replacements
from policies.scope import workload_of
from policies.values.cluster import newly_ready
from policies.values.evictions import Action, Candidate, EvictionRecord, Victim
from policies.values.pods import Pod
from policies.values.records import is_observed
from policies.values.resources import MEMORY
from policies.values.signals import Confidence, Floats, NodeStanding


@dataclass(kw_only=True)
class ClusterForecast:
    """The expected requests and scores of all nodes once the chosen and in-flight moves are complete.

    This is a mutable working copy for one cycle, built by `forecast_cluster`. `recovering` is as in the context.
    `unsized` names the nodes that expect a pod of unknown size, and `expecting` the nodes that expect a pod whose load
    is not in their samples yet. `giving` names the nodes that lose a pod in this cycle.

    `shifted` lists the pods that will come to (1) or leave (-1) a node.
    """

    context: EvictionContext
    standings: Mapping[str, NodeStanding]
    recovering: Collection[str]
    occupancy: Occupancy
    unsized: set[str] = field(default_factory=set)
    expecting: set[str] = field(default_factory=set)
    giving: set[str] = field(default_factory=set)
    shifted: list[tuple[Pod, str, int]] = field(default_factory=list)
    _memos: dict[Hashable, Any] = field(default_factory=dict)

    @property
    def replacements(self) -> Replacements:
        """Predicts the pod that would replace an evicted pod."""
        return self.context.replacements

    @cached_property
    def placeholders(self) -> tuple[Pod, ...]:
        """The pods that a replacement may preempt."""
        idle = self.context.idle
        return find_placeholders(self.context, is_idle=lambda pod: is_among(pod, idle))

    @cached_property
    def vacated(self) -> Occupancy:
        """The nodes' occupancy with all placeholder pods removed. It is cached until `expect` is next called."""
        return self.occupancy.vacated_by(self.placeholders)

    @cached_property
    def measured(self) -> Mapping[str, NodeStanding]:
        """The scores of the nodes that are fully measured, with at least one value of known age."""
        standings = ((name, self.standings[name]) for name in self.occupancy.rows.row if name in self.standings)
        return {name: standing for name, standing in standings if is_fully_measured(standing)}

    @cached_property
    def whole(self) -> Mask:
        """A boolean mask that selects the fully measured nodes."""
        if isinstance(table := self.standings, Standings):  # its arrays save building an object for each node
            measured = table.full & ~np.isnan(table.filter_buoyancy)
            return np.append(measured, [False])[self._places(table)]
        return self.occupancy.rows.named(self.measured)

    def _places(self, table: Standings) -> Codes:
        rows = self.occupancy.rows
        return rows.last(Standings, (table.row,), lambda: rows.places_in(table.row))

    @cached_property
    def overloaded(self) -> Mask:
        """The mask of the nodes that the extender refuses to new pods, whether or not they are fully measured."""
        least = self.context.policy.buoyancy.filter_below
        table = self.standings
        if isinstance(table, Standings):
            return self.occupancy.rows.named(table.marked(least))
        ratings = ((name, rate_node(standing, filter_below=least)) for name, standing in table.items())
        return self.occupancy.rows.named(name for name, rating in ratings if rating.below is not None)

    @cached_property
    def departing(self) -> frozenset[str]:
        """The UIDs of the pods whose eviction or surge is in flight. While observing, also those already observed."""
        context = self.context
        observed = filter(context.counts, context.view.records.where(is_observed)) if context.observing else ()
        return frozenset(record.pod_uid for record in (*moves_in_flight(context), *observed))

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
    def cpu_waits(self) -> Floats:
        """Each node's CPU pressure at any usage, or NaN."""
        if isinstance(table := self.standings, Standings):
            waits: Floats = np.append(table.newest.cpu_waits, np.nan)[self._places(table)]
            return waits
        standings = map(table.get, self.occupancy.rows.row)
        return np.array([standing and standing.cpu_waits for standing in standings], np.float64)

    @cached_property
    def possible_cache(self) -> Floats:
        """The part of each node's score for memory that may be page cache."""
        if isinstance(table := self.standings, Standings) and MEMORY in table.resources:
            doubt: Floats = np.append(table.newest.doubt[table.resources.index(MEMORY)], 0.0)[self._places(table)]
            return doubt
        standings = map(table.get, self.occupancy.rows.row)
        return np.array([standing.doubt.get(MEMORY, 0.0) if standing else 0.0 for standing in standings], np.float64)

    @cached_property
    def slack(self) -> Floats:
        """The lowest slack among each node's pods; infinity if unknown."""
        slacks = (self.measured[name].slack if name in self.measured else None for name in self.occupancy.rows.row)
        return np.array([np.inf if slack is None else slack for slack in slacks], np.float64)

    @cached_property
    def scores(self) -> Mapping[str, Floats]:
        """The nodes' scores by resource, with NaN where one is unknown. `expect` updates them in place.

        A node that lacks one resource keeps the others: a move that may go there must still fit by what is known.
        """
        if isinstance(table := self.standings, Standings):
            known = ~np.isnan(np.append(table.filter_buoyancy, np.nan))[self._places(table)]
            if not known.any():
                return {}
            scores = np.where(known, with_load(table.newest.scores, table.loads)[:, self._places(table)], np.nan)
            return dict(zip(table.resources, scores, strict=True))
        standings = map(table.get, self.occupancy.rows.row)
        found = [standing.scores if standing and standing.refusable else {} for standing in standings]
        names = sorted({name for node_scores in found for name in node_scores})
        return {name: np.array([node_scores.get(name, np.nan) for node_scores in found], np.float64) for name in names}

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

    def headroom_with(self, candidate: Candidate) -> Floats:
        """Return each node's headroom with the candidate's load; NaN for a node that is not measured."""
        if not self.scores:
            return np.full(len(self.whole), np.nan)
        return headroom_with(self.scores, self.load_of(candidate))

    def load_of(self, candidate: Candidate) -> dict[str, Floats]:
        """Return what a candidate would add to each node's scores."""
        return self._load_of(candidate.pod, candidate.scores, source=candidate.node)

    def memo[Value](self, key: Hashable, compute: Callable[[], Value]) -> Value:
        """Compute a value once for as long as no further victim is expected."""
        if key not in self._memos:
            self._memos[key] = compute()
        return cast("Value", self._memos[key])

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
            self._load(victim.destination, self._load_of(candidate.pod, scores, source=candidate.node))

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
        self._load(node, self._load_of(pod, record.pod_scores, source=record.node))

    @cached_property
    def _capacities(self) -> Mapping[str, Floats]:
        rows = self.occupancy.rows
        names = self.additive
        return rows.memo(
            (capacity, names),
            lambda: {name: np.array([capacity(node.allocatable, name) for node in rows.nodes]) for name in names},
        )

    def _ratios(self, source: str, resource: str) -> Floats:
        """Return the source node's capacity divided by each node's capacity, or 1 where either is unknown."""
        node = self.context.cluster.nodes.get(source)
        mine = np.nan if node is None else capacity(node.allocatable, resource)
        ratios = mine / self._capacities[resource]
        return np.where(np.isfinite(ratios), ratios, 1.0)

    def _load_of(self, pod: Pod, scores: Mapping[str, float], *, source: str) -> dict[str, Floats]:
        """Return what a pod would add to each node's scores: by its own `scores`, or else by its expected use."""
        return {
            name: scores[name] * self._ratios(source, name)
            if name in scores
            else self.context.expected.present(pod, workload_of(pod), name) * self._per_unit[name]
            for name in self.additive & self.scores.keys()
        }

    @cached_property
    def _per_unit(self) -> Mapping[str, Floats]:
        """The score that one core or byte adds to each node; 0 where the capacity is unknown."""
        signals = self.context.policy.signals.resources
        found = {}
        for name in self.additive:
            full = self._capacities[name] * Anchors(signals[name].zero, signals[name].full).span
            found[name] = np.divide(1.0, full, out=np.zeros(len(full)), where=full > 0)
        return found

    def _load(self, node: str, added: Mapping[str, Floats]) -> None:
        self.expecting.add(node)
        row = self.occupancy.rows.row[node]
        for name, column in added.items():
            self.scores[name][row] += column[row]

    def _unload(self, node: str, scores: Mapping[str, float]) -> None:
        row = self.occupancy.rows.row.get(node)
        if row is None:
            return
        for name in scores.keys() & self.scores.keys():
            column = self.scores[name]
            column[row] = np.maximum(0.0, column[row] - scores[name])


def is_fully_measured(standing: NodeStanding) -> bool:
    """Return whether a node's load is known well enough to move pods to it."""
    return standing.confidence is Confidence.FULL and standing.refusable and bool(standing.scores)


def forecast_cluster(
    context: EvictionContext, standings: Mapping[str, NodeStanding], recovering: Collection[str]
) -> ClusterForecast:
    """Return the forecast for a context, including its moves in flight and its victims."""
    forecast = ClusterForecast(
        context=context, standings=standings, recovering=recovering, occupancy=context.new_occupancy()
    )
    for record in awaiting_replacement(context):
        forecast.expect_in_flight(record)
    for victim in context.unrecorded_victims():
        forecast.expect(victim)
    return forecast


def forecast_of(context: EvictionContext) -> ClusterForecast:
    """Return the forecast under the context's own load."""
    return forecast_cluster(context, context.standings, context.recovering)


def without_moves(context: EvictionContext, occupancy: Occupancy) -> ClusterForecast:
    """Return the nodes as they are, for a solver that counts the moves in flight itself."""
    return ClusterForecast(
        context=context, standings=context.standings, recovering=context.recovering, occupancy=occupancy
    )


def moves_in_flight(context: EvictionContext) -> list[EvictionRecord]:
    """Return the moves whose replacement has not been Ready for long enough yet."""
    since = context.now - context.policy.eviction.landing_timeout
    recent = context.view.records.recent(after=since, besides=_may_take_longer)
    return [record for record in recent if is_in_flight(record, context)]


def _may_take_longer(record: EvictionRecord) -> bool:
    return record.surging or starts_slowly(record)


def awaiting_replacement(context: EvictionContext) -> Iterable[EvictionRecord]:
    """Yield the in-flight evictions whose replacement is not yet bound to a node in the snapshot."""
    for record in moves_in_flight(context):
        if record.verification.node is not None:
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

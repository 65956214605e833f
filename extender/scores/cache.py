"""The cache of node scores: computed at each poll, and updated as pods come and go and as samples expire.

A poll replaces all scores. When a pod is bound or terminates, only its node is scored again. Requests read the cache
without locking.
"""

import math
import threading
from collections.abc import Container, Iterable, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import starmap
from typing import Final

import numpy as np

from extender.caches import CompiledPolicyCache, PodAndNodeCache
from extender.http.codec import Victims, score_line
from extender.http.packed_names import NodeTable
from policies.buoyancy.aging import aged, next_expiry, with_last_known
from policies.buoyancy.assumed_load import LoadEstimator, WorkloadPod, estimate_use
from policies.buoyancy.headroom import lacks_headroom, load_moved_to
from policies.buoyancy.leftovers import doubt_leftovers
from policies.buoyancy.node_scores import (
    NO_SLACKS,
    NodeSlacks,
    Standings,
    score_nodes,
)
from policies.buoyancy.objective_cost import placement_tolerances
from policies.buoyancy.ranking import Ratings, RiskRanking, rate_all, rate_node
from policies.buoyancy.saturation import Measured, compute_saturation
from policies.model.policy import Policy, with_rate_windows
from policies.model.signals import QUERY_FIELDS, Signals
from policies.placement.preempt import PreemptionOption, VictimRelief
from policies.scope import left_out_nodes, nodes_with_series, sick_nodes, workload_of
from policies.values.evictions import EvictionRecord
from policies.values.indexer import set_or_remove
from policies.values.pods import Pod
from policies.values.resources import CPU
from policies.values.signals import NodeStanding, SignalHistory
from policies.values.tolerances import NO_TOLERANCES

_MOST_VICTIMS_KEPT: Final = 16  # on one node; bounds the memory that requests can take


@dataclass(frozen=True, slots=True, kw_only=True)
class Readings:
    """The result of one poll: the newest signal values, and the lowest average slack among each node's pods."""

    history: SignalHistory
    slacks: NodeSlacks = NO_SLACKS


NOTHING_READ = Readings(history=SignalHistory(times=np.zeros(1), step=1.0))


@dataclass(frozen=True, slots=True)
class _Computed:
    """The result of scoring all nodes. `by_name` caches the nodes that were updated or looked up afterwards.

    `options` holds each node's last option for preemption, if all its victims were known.
    """

    standings: Standings
    expected: LoadEstimator
    by_name: dict[str, NodeStanding]
    options: dict[str, PreemptionOption] = field(default_factory=dict)


class NodeScoreCache:
    """The scores of all nodes.

    The `freed` event is set when a node is no longer below `buoyancy.filterBelow`. `lines` holds the scores as
    ready-made JSON entries for prioritize replies, and `table` holds them as arrays for requests with thousands of
    nodes. Nodes that Bayplan ignores (`ratings.left_out`) have no scores, so they are never refused
    for their load. If nodes are ranked by risk, their scores depend on the pod, and `lines` is empty.
    """

    def __init__(
        self, cache: PodAndNodeCache, compiled_policies: CompiledPolicyCache, *, freed: threading.Event
    ) -> None:
        self.ratings = Ratings()
        self.lines: dict[str, str] = {}
        self.table = NodeTable()
        self.readings = NOTHING_READ
        self.coverage = Measured()
        self.tolerances = NO_TOLERANCES  # as last reported; they apply from the next poll
        self._measured: frozenset[str] = frozenset()
        self._cache = cache
        self._compiled_policies = compiled_policies
        self._freed = freed
        self._computed: _Computed | None = None
        self._expiry: tuple[SignalHistory, float] | None = None
        self._renewing = threading.RLock()  # serialises polls and ageing
        self._lock = threading.Lock()  # guards the scores, which pod events also update

    def take(self, readings: Readings, *, now: float) -> None:
        """Apply a poll's readings. Where a value could not be fetched, the previous one is kept until it is stale."""
        with self._renewing:
            stale_after = self._policy(self.readings.history).signals.stale_after
            # A poll that overlaps a reload can bring a resource of the old policy, which no later poll would replace.
            wanted = self._compiled_policies.current.policy.signals.resources
            last = _of_resources(self.readings.history, wanted)
            history = with_last_known(readings.history, last, stale_after=stale_after)
            self.readings = replace(readings, history=history)
            self.age(now=now)

    def age(self, *, now: float) -> None:
        """Recompute all scores from the last poll, for the time `now` and the active policy."""
        with self._renewing:
            history = self.current_history(now=now)
            self.readings = replace(self.readings, history=history)
            self._compute(history, now=now)

    def follow(self, old: Signals, *, now: float) -> None:
        """Recompute after a policy change. What is known of a resource is dropped, unless it is read as before."""
        unchanged = _read_alike(old, self._compiled_policies.current.policy.signals)
        with self._renewing:
            self.readings = replace(self.readings, history=_of_resources(self.readings.history, unchanged))
            self.coverage = replace(self.coverage, ever=self.coverage.ever & unchanged)
            if not unchanged:
                self._measured = frozenset()
            self.age(now=now)

    def expires(self) -> float:
        """Return when (Unix seconds) the next value becomes stale."""
        history = self.readings.history
        known = self._expiry
        if known is None or known[0] is not history:  # a policy change replaces the history too
            known = self._expiry = history, next_expiry(history, stale_after=self._policy(history).signals.stale_after)
        return known[1]

    def turn(self, node: str) -> None:
        """Recompute a node's scores after a pod was bound to it or terminated.

        A "turn" is such an event: one pod arriving on a node or leaving it.
        """
        with self._lock:
            computed = self._computed
            if computed is None or node not in computed.standings.row:
                return
            arrivals_and_departures = self._cache.turns(node)
            assumed = computed.expected.of_node(node, arrivals_and_departures)
            standing = computed.standings.after(node, assumed)
            if (ranking := self.ratings.ranking) is not None:
                ranking.update(node, assumed, *self._cache.workloads_on([node], ranking.tolerances))
            self._rerate(standing)
            computed.by_name[node] = standing

    def standing(self, node: str) -> NodeStanding | None:
        computed = self._computed
        if computed is None:
            return None
        known = computed.by_name.get(node)
        if known is not None or node not in computed.standings.row:
            return known
        # Do not overwrite: a pod event may have stored a newer value meanwhile.
        return computed.by_name.setdefault(node, computed.standings[node])

    def would_overload(self, pod: Pod, node: str, *, records: Iterable[EvictionRecord] = ()) -> bool:
        """Return whether a pod's load would leave a measured node without its headroom, or over a service's limit.

        That is its expected load, or that of a predecessor among its workload's `records` if this was busier.
        """
        computed = self._computed
        standing = self.standing(node)
        if computed is None or standing is None or not standing.refusable:
            return False
        added = computed.expected.shares(pod, workload_of(pod), node)
        nodes = computed.expected.nodes
        for record in records:
            if record.awaits_replacement and node in nodes:
                had = load_moved_to(nodes[node], record, nodes)
                added = {name: max(share, had.get(name, 0.0)) for name, share in added.items()}
        ranking = self.ratings.ranking
        if ranking is not None and not ranking.is_tolerated(pod, node, share=added.get(CPU, 0.0)):
            return True
        return bool(lacks_headroom(standing.scores, added, self._compiled_policies.current.policy))

    def least_buoyant(self, most: int) -> list[NodeStanding]:
        """Return the scores of up to `most` nodes with the lowest known buoyancy."""
        computed = self._computed
        if computed is None:
            return []
        buoyancy = computed.standings.score_buoyancy
        known = [at for at in np.argsort(buoyancy, kind="stable")[:most].tolist() if not math.isnan(buoyancy[at])]
        standings = (self.standing(computed.standings.nodes[at]) for at in known)
        return [standing for standing in standings if standing is not None]

    def option(self, node: str, victims: Victims) -> PreemptionOption:
        """Return a node as a candidate for preemption.

        When many pods preempt, each is offered the same victims on up to 1,000 nodes. So a node's last option is used
        again until the next poll, unless one of its victims has changed.
        """
        residents = self._cache.residents(victims.uids)
        computed = self._computed
        if computed is None or victims.priorities:
            return self._option(node, victims, residents, computed)
        last = computed.options.get(node)
        if last is not None and last.victims == residents and last.violations == victims.violations:
            return last
        option = self._option(node, victims, residents, computed)
        if len(option.victims) == len(residents) <= _MOST_VICTIMS_KEPT and node in computed.standings.row:
            computed.options[node] = option
        return option

    def _option(
        self, node: str, victims: Victims, residents: Sequence[WorkloadPod | None], computed: _Computed | None
    ) -> PreemptionOption:
        known: list[WorkloadPod] = []
        priorities: list[int | None] = []
        for resident in residents:
            priorities.append(None if resident is None else resident.pod.priority)
            if resident is not None:
                known.append(resident)
        if victims.priorities:
            priorities = [*map(victims.priorities.get, victims.uids, priorities, strict=False)]
        look = partial(self._victim_relief, node, known)
        most = 0.0 if computed is None else computed.expected.most(known, node)
        return PreemptionOption(node, priorities, victims.violations, look, partial(float, most), known)

    def _victim_relief(self, node: str, victims: Sequence[WorkloadPod]) -> VictimRelief:
        computed = self._computed
        return VictimRelief(self.standing(node), {} if computed is None else computed.expected.relief(victims, node))

    def current_history(self, *, now: float) -> SignalHistory:
        """Return the last poll's readings, with their ages updated to `now`."""
        history = self.readings.history
        return aged(history, at=now, stale_after=self._policy(history).signals.stale_after)

    def _policy(self, history: SignalHistory) -> Policy:
        """Return the policy in force, with its timing adjusted to the rate windows of these readings."""
        return with_rate_windows(self._compiled_policies.current.policy, history.rate_windows)

    def largest_loads(self) -> dict[str, float]:
        """Return the largest assumed load of any node, by resource.

        Assumed load is the estimated effect of recent pod changes that the measurements do not show yet.
        """
        computed = self._computed
        if computed is None or not computed.standings.nodes:
            return {}
        standings = computed.standings
        most = dict(zip(standings.resources, standings.loads.max(axis=1).tolist(), strict=True))
        for standing in tuple(computed.by_name.values()):
            for resource, load in standing.assumed.items():
                most[resource] = max(most[resource], load)
        return most

    def _compute(self, history: SignalHistory, *, now: float) -> None:
        policy = self._policy(history)
        turns = self._cache.all_turns(now=now)
        use = estimate_use(history, signals=policy.signals, requested=self._cache.requested(), turns=turns)
        # An outage says nothing about which nodes can be measured.
        self._measured = nodes_with_series(history) or self._measured
        with self._lock:
            nodes = dict(self._cache.nodes)
            left_out = left_out_nodes(nodes, policy, measured=self._measured)
            scored = tuple(name for name in nodes if name not in left_out)
            saturation = compute_saturation(history, policy.signals, nodes=scored)
            expected = LoadEstimator(
                saturation=saturation,
                signals=policy.signals,
                nodes=nodes,
                ratios=use.ratios,
                replicas=use.replicas,
                mixes=use.mixes,
            )
            saturation = doubt_leftovers(expected, policy, self._cache.pods_on)
            loads = expected.of_all(self._cache.all_turns(now=now))
            include = policy.included_slack
            standings = score_nodes(saturation, include_slack=include, slacks=self.readings.slacks, loads=loads)
            ratings = rate_all(standings, filter_below=policy.buoyancy.filter_below)
            ranking = self._rank(standings, expected, policy, now=now)
            self._rated(
                replace(ratings, left_out=left_out, sick=sick_nodes(nodes, policy), ranking=ranking), tuple(nodes)
            )
            # Last, so that `/explain` and `/readyz` never show scores that the filter does not use yet.
            self._computed = _Computed(standings, expected, {})
            self.coverage = self.coverage.after(saturation)

    def _rank(self, standings: Standings, expected: LoadEstimator, policy: Policy, *, now: float) -> RiskRanking | None:
        """Rank the nodes by risk, unless the policy scores them by buoyancy."""
        if not policy.ranks_by_risk:
            return None
        tolerances = placement_tolerances(self.tolerances, policy, now=now)
        workloads = self._cache.workloads_on(standings.nodes, tolerances)
        ranking = RiskRanking(standings, expected, workloads, policy.buoyancy, tolerances=tolerances)
        return ranking if ranking.usable else None

    def _rated(self, ratings: Ratings, nodes: tuple[str, ...]) -> None:
        fewer = self.ratings.below.keys() - ratings.below.keys()
        table = self.table if self.table.nodes == nodes else NodeTable(nodes)
        table.rate_all(ratings)
        self.ratings = ratings
        self.table = table
        fixed = ratings.scores if ratings.ranking is None else {}
        self.lines = dict(zip(fixed, starmap(score_line, fixed.items()), strict=True))
        if fewer:
            self._freed.set()

    def _rerate(self, standing: NodeStanding) -> None:
        """Update one node's entries in place. A concurrent request sees either the old value or the new one."""
        node = standing.node
        rating = rate_node(standing, filter_below=self._compiled_policies.current.policy.buoyancy.filter_below)
        was_below = node in self.ratings.below
        set_or_remove(self.ratings.below, node, rating.below)
        set_or_remove(self.ratings.scores, node, rating.score)
        if self.ratings.ranking is None:
            set_or_remove(self.lines, node, None if rating.score is None else score_line(node, rating.score))
        self.table.rate(node, score=rating.score, overloaded=rating.below is not None)
        set_or_remove(self.ratings.capped, node, rating.capped)
        if was_below and rating.below is None:
            self._freed.set()


def _read_alike(old: Signals, new: Signals) -> frozenset[str]:
    """Return the resources that both policies read from the same source, by the same queries."""
    if old.source != new.source:
        return frozenset()
    if new.source == "prometheus" and old.prometheus.url != new.prometheus.url:
        return frozenset()
    in_both = old.resources.keys() & new.resources.keys()
    return frozenset(name for name in in_both if old.queries(name) == new.queries(name))


def _of_resources(history: SignalHistory, resources: Container[str]) -> SignalHistory:
    """Return a history without the values, rate windows and errors of any other resource."""

    def is_kept(query_name: str) -> bool:
        resource, _, field = query_name.rpartition(".")
        return resource in resources or field not in QUERY_FIELDS

    return replace(
        history,
        resources={name: readings for name, readings in history.resources.items() if name in resources},
        rate_windows={name: window for name, window in history.rate_windows.items() if is_kept(name)},
        failures={name: error for name, error in history.failures.items() if is_kept(name)},
    )

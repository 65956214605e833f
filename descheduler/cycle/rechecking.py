"""The last check of a move, right before it starts: on the present cluster, and on signals that are recent enough.

This module chooses what must be read again. The rules and the verdict in `policies` decide.
"""

import math
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace

from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.newest_samples import NewestSamples
from descheduler.cycle.signals import CycleSignals
from descheduler.cycle.state import CycleState, propose
from descheduler.moves import evicting
from descheduler.records.store import RecordList
from policies.buoyancy.saturation import Saturation
from policies.eviction.context import EvictionContext
from policies.eviction.verdict.judging import recheck
from policies.model.loading import LoadedPolicy
from policies.plans.beside_moves import PlanClaims
from policies.rules.registry import Rule, rules_for
from policies.rules.unchanged_load import NO_LONGER_PROPOSED, OLDEST_CONFIRMED, LoadSinceDecision, can_confirm
from policies.values.evictions import Proposal, Refusal, Victim
from policies.values.records import evicted_uid
from sources.runtime import COLLECTOR


@dataclass(frozen=True, slots=True, kw_only=True)
class _Renewal:
    """A second reading of all signals, and when it began and ended (monotonic seconds)."""

    state: CycleState
    began: float
    ended: float

    @property
    def good_for(self) -> float:
        """For how long after its end it needs no confirmation. A slow reading serves longer, as would the next."""
        signals = self.state.policy.signals
        return min(signals.stale_after, max(signals.step, self.ended - self.began))

    def serves(self, victim: Victim) -> bool:
        """Return False for a pod that had a record then: its load counted as gone, so no rule would propose it."""
        return victim.candidate.pod.uid not in self.state.record_list.records.grouped(evicted_uid)


@dataclass(slots=True)
class Recheck:
    """Revalidates each of a cycle's `victims`. `at` (monotonic seconds) is when the cycle started.

    The signals behind the decision serve until they are older than `signals.staleAfter`. After that, the load of the
    moves' nodes is read, which confirms or refuses each move. Where that is not enough to tell, all signals are read
    again, and the victim's rule must still propose it. The newest samples can also call a move off after a wait.

    What is read serves all victims for at least one `signals.step`. That counts from the end of the read: otherwise a
    slow Prometheus would be asked again for every victim.
    """

    deps: CycleDependencies
    signals: CycleSignals
    state: CycleState
    loaded: LoadedPolicy
    victims: Sequence[Victim]
    at: float
    first_renewal_took: float = field(default=0.0, init=False)
    _checked_uids: set[str] = field(default_factory=set, init=False)
    _renewal: _Renewal | None = field(default=None, init=False)
    _newest_samples: NewestSamples | None = field(default=None, init=False)
    _newest_read_at: float = field(default=-math.inf, init=False)
    _present_load: Saturation | None = field(default=None, init=False)
    _present_read_at: float = field(default=-math.inf, init=False)

    def __call__(self, victim: Victim, *, record_list: RecordList, done: tuple[Victim, ...]) -> Victim | Refusal:
        """Return the victim if it may still be evicted, or else the refusal."""
        deps = self.deps
        self._checked_uids.add(victim.candidate.pod.uid)
        if ended := self._check_newest_samples(victim):
            return ended
        if deps.gate.plan and (running := deps.gate.running):  # it may have begun since the decision
            claims = PlanClaims(*running, self.state.context(own_namespace=deps.own_namespace))
            if refusal := claims.check(victim.candidate, victim.destination):
                return refusal
            done = (*done, *claims.steps_before(victim.candidate.rule))
        with COLLECTOR.paused():  # what a check builds would grow old, and cause full collections
            return self._check_on_fresh_cluster(victim, record_list, done)

    def _check_newest_samples(self, victim: Victim) -> Refusal | None:
        """Refuse if the load has ended during a wait for a budget, for earlier victims or for a slow source."""
        if self._is_recent(self.at):
            return None
        if not self._is_recent(self._newest_read_at):
            self._newest_samples = self.signals.newest(self.state, self.loaded, at=self._server_time())
            if self._newest_samples is not None:  # this reads for all of them at once
                self._newest_samples.first_refusal([waiting.candidate for waiting in self._waiting(victim)])
            self._newest_read_at = self.deps.clock.monotonic()
        if self._newest_samples is None:
            return None
        return self._newest_samples.first_refusal([victim.candidate])

    def _check_on_fresh_cluster(
        self, victim: Victim, record_list: RecordList, done: tuple[Victim, ...]
    ) -> Victim | Refusal:
        deps = self.deps
        decided = self.state
        context = deps.contexts.reread(victim, record_list, decided.policy, decided.load, observing=decided.observing)
        if isinstance(context, Refusal):
            return context
        # Take the larger age: the server's clock may have been set back.
        age = max(context.now - decided.cluster.now, self._seconds_since(self.at))
        rules = [rule for rule in rules_for(decided.policy) if rule.name == victim.candidate.rule]
        signals: CycleState | Refusal = decided
        if age > decided.policy.signals.stale_after:
            signals = self._recent_signals(victim, rules, context, record_list=record_list, age=age)
        if isinstance(signals, Refusal):
            return signals
        state = replace(signals, cluster=context.cluster, record_list=record_list)
        is_renewed = signals is not decided
        if is_renewed:
            state = replace(state, controls=context.controls, for_unlisted=decided.for_unlisted)
            context = state.context(own_namespace=deps.own_namespace)
            rules = [rule for rule in rules_for(state.policy) if rule.name == victim.candidate.rule]
        needs_signals = all(rule.needs_signals for rule in rules)
        if is_renewed or not needs_signals:
            proposals = propose(state.only_for(victim.candidate.node), rules, context=context)
            if not _proposes(proposals, victim):
                return _no_longer_proposed(victim, age=age, needs_signals=needs_signals)
        context = self.signals.measure_again(victim.candidate.pod, replace(context, victims=done), self.loaded)
        return recheck(victim, context, state.standings, state.recovering) or evicting.noting_risks(victim, context)

    def _recent_signals(
        self,
        victim: Victim,
        rules: Sequence[Rule],
        context: EvictionContext,
        *,
        record_list: RecordList,
        age: float,
    ) -> CycleState | Refusal:
        """Return the signals that were read last if the move's nodes confirm them, or else read all of them again."""
        known = self.state
        if self._renewal is not None and self._renewal.serves(victim):
            if self._seconds_since(self._renewal.ended) < self._renewal.good_for:
                return self._renewal.state
            known = self._renewal.state
            age = self._seconds_since(self._renewal.began)
        is_confirmable = bool(rules) and can_confirm(rules[0]) and age <= OLDEST_CONFIRMED
        if is_confirmable and known.analysis is not None and (present := self._read_present(victim)) is not None:
            change = LoadSinceDecision(then=known.analysis, present=present, cluster=context.cluster)
            return change.check(victim, rules[0]) or known
        began = self.deps.clock.monotonic()
        renewed = self.signals.evaluate(context.cluster, record_list, self.loaded)
        renewed = self.signals.score_destinations(renewed, self.loaded)
        self._renewal = _Renewal(state=renewed, began=began, ended=self.deps.clock.monotonic())
        self.first_renewal_took = self.first_renewal_took or self._renewal.ended - began
        return renewed

    def _read_present(self, victim: Victim) -> Saturation | None:
        """Return the present scores of a victim's nodes. Those of the victims after it are read with them."""
        known_nodes = () if self._present_load is None else self._present_load.nodes
        is_known = self._is_recent(self._present_read_at) and _nodes_of([victim]).issubset(known_nodes)
        if not is_known:
            nodes = _nodes_of(self._waiting(victim))
            self._present_load = self.signals.present_load(nodes, self.state, self.loaded, at=self._server_time())
            self._present_read_at = self.deps.clock.monotonic()
        return self._present_load

    def _waiting(self, victim: Victim) -> list[Victim]:
        """Return a victim together with those whose turn is still to come."""
        return [victim, *(other for other in self.victims if other.candidate.pod.uid not in self._checked_uids)]

    def _server_time(self) -> float:
        return self.state.cluster.now + self._seconds_since(self.at)

    def _is_recent(self, moment: float) -> bool:
        return self._seconds_since(moment) < self.state.policy.signals.step

    def _seconds_since(self, moment: float) -> float:
        return self.deps.clock.monotonic() - moment


def _nodes_of(victims: Iterable[Victim]) -> set[str]:
    return {node for victim in victims for node in (victim.candidate.node, victim.destination) if node}


def _proposes(proposals: Iterable[Proposal], victim: Victim) -> bool:
    """Return whether the rule that chose the victim still proposes it."""
    chosen = victim.candidate
    offered = (candidate for proposal in proposals if proposal.refusal is None for candidate in proposal.candidates)
    return any((candidate.pod.uid, candidate.rule) == (chosen.pod.uid, chosen.rule) for candidate in offered)


def _no_longer_proposed(victim: Victim, *, age: float, needs_signals: bool) -> Refusal:
    if needs_signals:
        message = f"the eviction was decided {age:.0f} s ago; current signals no longer justify it"
    else:
        message = f"the cluster has changed; {victim.candidate.rule} no longer applies"
    return Refusal(NO_LONGER_PROPOSED, message)

"""Checks a cycle's victim again, right before its eviction."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from typing import Final

from descheduler.cycle.confirming import NewestSamples
from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.state import (
    CycleState,
    propose,
)
from descheduler.ledger.keeper import Ledger
from descheduler.moves import evicting
from policies.eviction.rules.registry import rules_for
from policies.eviction.verdict.judging import recheck
from policies.plans.claimed import PlanClaims
from policies.values.cluster import Cluster
from policies.values.evictions import Proposal, Refusal, Victim
from sources.runtime import COLLECTOR

NO_LONGER_PROPOSED: Final = "no-longer-proposed"


@dataclass(frozen=True, slots=True)
class Recheck:
    """Revalidates a victim against the current cluster and ledger, right before its eviction.

    The signals behind the decision are reused until they are older than `signals.stale_after`. After that, the `again`
    callback rereads them, and the victim's rule must still propose the eviction. A rule that needs no signals is always
    rerun. `at` (monotonic seconds) is when the cycle started. `newest` reads the newest samples, which can call a move
    off after a wait.
    """

    deps: CycleDependencies
    state: CycleState
    again: Callable[[Cluster, Ledger], CycleState]
    at: float
    newest: Callable[[float], NewestSamples | None] | None = None
    _renewed: list[tuple[float, CycleState]] = field(default_factory=list, init=False)

    def __call__(self, victim: Victim, *, ledger: Ledger, done: tuple[Victim, ...]) -> Victim | Refusal:
        """Return the victim if it may still be evicted, or else the refusal."""
        deps, state, candidate = self.deps, self.state, victim.candidate
        waited = deps.clock.monotonic() - self.at  # for a budget, or for earlier victims
        if self.newest and waited >= state.policy.signals.step:
            newest = self.newest(state.cluster.now + waited)
            if newest and (ended := newest.first_refusal([candidate])):
                return ended
        if deps.gate.plan and (running := deps.gate.running):  # it may have begun since the decision
            claims = PlanClaims(*running, state.context(own_namespace=deps.own_namespace))
            if refusal := claims.check(candidate, victim.destination):
                return refusal
            done = (*done, *claims.steps_before(candidate.rule))
        with COLLECTOR.paused():  # what a check builds would grow old, and cause full collections
            return self._on_fresh_state(victim, ledger, done)

    def _on_fresh_state(self, victim: Victim, ledger: Ledger, done: tuple[Victim, ...]) -> Victim | Refusal:
        deps, state = self.deps, self.state
        context = deps.contexts.reread(victim, ledger, state.policy, state.load, observing=state.observing)
        if isinstance(context, Refusal):
            return context
        # Take the larger age: the server's clock may have been set back.
        age = max(context.now - state.cluster.now, deps.clock.monotonic() - self.at)
        now = replace(state, cluster=context.cluster, ledger=ledger)
        if stale := age > state.policy.signals.stale_after:
            now = replace(
                self._renew(victim, context.cluster, ledger), controls=context.controls, for_unlisted=state.for_unlisted
            )
            context = now.context(own_namespace=deps.own_namespace)
        rules = [rule for rule in rules_for(now.policy, deps.rules) if rule.name == victim.candidate.rule]
        measured = all(rule.needs_signals for rule in rules)
        node = victim.candidate.node
        if (stale or not measured) and not _proposes(propose(now.only_for(node), rules, context=context), victim):
            return Refusal(
                NO_LONGER_PROPOSED,
                f"the eviction was decided {age:.0f} s ago; current signals no longer justify it"
                if measured
                else f"the cluster has changed; {victim.candidate.rule} no longer applies",
            )
        context = replace(context, victims=done)
        return recheck(victim, context, now.standings, now.troubled) or evicting.noting_gap(victim, context)

    def _renew(self, victim: Victim, cluster: Cluster, ledger: Ledger) -> CycleState:
        """Read the signals again, at most once in a step."""
        now, uid = self.deps.clock.monotonic(), victim.candidate.pod.uid
        for at, kept in self._renewed:
            # The load of a pod that had a record then is taken to be gone, so its retry would not be proposed.
            if now - at < kept.policy.signals.step and all(one.pod_uid != uid for one in kept.ledger.records):
                return replace(kept, cluster=cluster, ledger=ledger)
        state = self.again(cluster, ledger)
        self._renewed[:] = [(now, state)]
        return state


def _proposes(proposals: Iterable[Proposal], victim: Victim) -> bool:
    """Return whether the rule that chose the victim still proposes it."""
    chosen = victim.candidate
    offered = (candidate for proposal in proposals if proposal.refusal is None for candidate in proposal.candidates)
    return any((candidate.pod.uid, candidate.rule) == (chosen.pod.uid, chosen.rule) for candidate in offered)

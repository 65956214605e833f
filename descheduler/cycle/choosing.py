"""Chooses the moves of a cycle. It reads signals, but changes nothing in the cluster.

1. Each rule of the policy proposes pods.
2. The proposals are served by urgency: of each, the first pod that passes the safety checks is chosen.
3. The newest samples can call a move off, if the load of its node has fallen meanwhile.
"""

from collections.abc import Callable, Iterable, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, replace

from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.misplaced_since import SightingTracker
from descheduler.cycle.newest_samples import NewestSamples
from descheduler.cycle.signals import CycleSignals
from descheduler.cycle.state import (
    CycleState,
    propose,
    propose_for_unlisted,
)
from policies.eviction import choosing
from policies.eviction.checks.workload import wait_of
from policies.eviction.context import EvictionContext
from policies.eviction.observed_namespaces import listed_proposals, unlisted_proposals
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.plans.beside_moves import PlanClaims
from policies.rules.registry import rules_for
from policies.values.evictions import Outcome, Proposal


@dataclass(frozen=True, slots=True)
class Choice:
    """What a cycle has chosen to do."""

    outcomes: tuple[Outcome, ...]  # for each proposal: the chosen pod, if any, and why the others were refused
    # A policy may act in the namespaces that `enforce` lists, and only observe the others. Then these are the
    # proposals for the others, which are yet to be checked, and the context in which the real moves were chosen.
    unlisted_proposals: Sequence[Proposal] = ()
    context: EvictionContext | None = None


class MoveChooser:
    """Turns the state of a cycle into a `Choice`."""

    def __init__(
        self,
        deps: CycleDependencies,
        signals: CycleSignals,
        *,
        timed: Callable[[str], AbstractContextManager[None]],
    ) -> None:
        self._deps = deps
        self._signals = signals
        self._timed = timed
        self._sightings = SightingTracker(deps.reporter, leads=deps.leads)

    def decide(self, state: CycleState, loaded: LoadedPolicy) -> tuple[CycleState, Choice]:
        """Collect and check the rules' proposals. The returned state has node scores if there were candidates."""
        with self._timed("decide"):
            context = state.context(own_namespace=self._deps.own_namespace)
            rules = rules_for(state.policy)
            proposals = propose(state, rules, context=context)
            for_unlisted = propose_for_unlisted(state, rules, context=context)

        # Scoring the destinations takes more queries. Most cycles have no pod to move, and can save them.
        if any(proposal.candidates for proposal in proposals + for_unlisted):
            state = self._signals.score_destinations(state, loaded)

        with self._timed("decide"):
            context = self._context_for_choosing(state, context, proposals + for_unlisted)
            if not state.policy.observes_others:
                return state, self.choose(proposals, state, context, loaded)

            choice = self.choose(listed_proposals(proposals, state.policy), state, context, loaded)
            rule_order = [rule.name for rule in rules]
            unlisted = [*unlisted_proposals(proposals, choice.outcomes, state.policy), *for_unlisted]
            unlisted.sort(key=lambda proposal: rule_order.index(proposal.rule))
            return state, replace(choice, unlisted_proposals=unlisted, context=context)

    def _context_for_choosing(
        self, state: CycleState, earlier: EvictionContext, proposals: tuple[Proposal, ...]
    ) -> EvictionContext:
        """Return a context that has the new node scores, and knows since when each pod has been misplaced."""
        view = earlier.view  # the cluster is the same, so its indexes need not be built again
        context = state.context(own_namespace=self._deps.own_namespace)
        sightings = self._sightings.note(proposals, context) if _has_waits(state.policy) else None
        return replace(context, view=view, sightings=sightings)

    def encode_sightings(self, outcomes: Iterable[Outcome], policy: Policy) -> str:
        """Return since when the waiting pods have been misplaced, for the report to keep until the next cycle."""
        return self._sightings.encode(outcomes) if _has_waits(policy) else ""

    def choose(
        self,
        proposals: Iterable[Proposal],
        state: CycleState,
        context: EvictionContext,
        loaded: LoadedPolicy,
    ) -> Choice:
        """Serve the proposals by urgency."""
        urgency_of = state.policy.urgency_of
        by_urgency = sorted(proposals, key=lambda proposal: urgency_of(proposal.rule))
        by_urgency = self._signals.with_own_use(by_urgency, state, loaded)

        # A running plan has claimed pods and room. Single moves may use only what it leaves.
        claims = self._plan_claims(context) if by_urgency else None
        if claims is not None:
            context = replace(context, beside_plan=claims.usable)

        newest = self._signals.newest(state, loaded, at=state.cluster.now) if by_urgency else None
        outcomes = _choose_single_moves(by_urgency, state, context, newest)
        if claims and not state.for_unlisted:
            self._end_plan_if_in_the_way(claims, outcomes, state)
        return Choice(outcomes)

    def _plan_claims(self, context: EvictionContext) -> PlanClaims | None:
        running = self._deps.gate.running
        return None if running is None else PlanClaims(*running, context)

    def _end_plan_if_in_the_way(self, claims: PlanClaims, outcomes: tuple[Outcome, ...], state: CycleState) -> None:
        """Ask the running plan to end, if it holds up a move that matters more."""
        if held_up := claims.in_the_way_of(outcomes, state.standings, state.recovering):
            self._deps.gate.ask_to_end(claims.plan.name, f"the move of {held_up.pod} by the rule {held_up.rule}")


def _choose_single_moves(
    proposals: Sequence[Proposal], state: CycleState, context: EvictionContext, newest: NewestSamples | None
) -> tuple[Outcome, ...]:
    outcomes = choosing.choose(proposals, context, state.standings, state.recovering)
    # The newest samples may show that a node's load has ended, which calls its move off. That frees a destination and
    # a place in the limits, so the others are chosen again.
    while newest:
        revised_proposals = newest.call_off(proposals, outcomes)
        if not revised_proposals:
            break  # nothing was called off, so the outcomes stand
        proposals = revised_proposals
        outcomes = choosing.choose(proposals, context, state.standings, state.recovering)
    return outcomes


def _has_waits(policy: Policy) -> bool:
    """Return whether some rule moves a pod only after it has been misplaced for a while."""
    return any(wait_of(rule, policy) for rule in policy.rules)

"""Asks the planner for what single moves cannot do: make room for pods that lack a destination."""

import math
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from zlib import crc32

from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.shared_signals import SharedSignals
from descheduler.cycle.signals import CycleSignals
from descheduler.cycle.state import CycleState, collect_measurements, without_destination
from descheduler.plans.pacing import SearchPace
from descheduler.plans.requests import PlanRequest, relief_request
from descheduler.plans.violation_requests import ViolationRequests
from policies.eviction.overload_gain import OverloadGain
from policies.eviction.steering import why_plans_would_miss
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.plans.purposes.base import Exchange, RelieveNodes
from policies.values.evictions import Outcome, Proposal
from policies.values.resources import CPU
from policies.values.signals import Grid


class PlanRequester:
    """Turns a cycle's outcomes into requests. Those for namespaces outside `enforce` have turns of their own."""

    def __init__(self, deps: CycleDependencies, signals: CycleSignals, shared: SharedSignals) -> None:
        self._deps = deps
        self._signals = signals
        self._shared = shared
        self._violations = {
            observed: ViolationRequests(partial(self._ask, observed=observed)) for observed in (False, True)
        }
        self._relief_asked_at = -math.inf
        self._paces = {observed: SearchPace() for observed in (False, True)}

    def serve(self, outcomes: tuple[Outcome, ...], state: CycleState, loaded: LoadedPolicy, *, at: float) -> None:
        """Pass node measurements to the planner, and request a plan for candidates without a destination.

        `at` (monotonic seconds) is when the cycle started; evicting may have taken minutes since.
        """
        policy = state.policy
        observed = state.for_unlisted
        stuck = self._due_for_relief(outcomes, state, loaded, at=at)
        if observed and not (stuck or policy.plan.violations):
            return
        planner_needs_load = bool(policy.keeps_planner_ready or stuck or self._deps.gate.plan)
        if not planner_needs_load and at <= self._relief_asked_at + policy.signals.stale_after:
            return  # a search for relief may be under way, and keeps the load that it was given
        scored_state, workload_use = self._shared.end_cycle(
            replace(state, for_unlisted=False), loaded, at=at, wanted=planner_needs_load, for_solve=bool(stuck)
        )
        if policy.plan.violations:
            self._violations[observed].ask(outcomes, state.context(own_namespace=self._deps.own_namespace), at=at)
        if stuck:
            self._request_relief(stuck, scored_state, workload_use, loaded, at=at, observed=observed)

    def _request_relief(
        self,
        stuck: Sequence[Outcome],
        state: CycleState,
        workload_use: Mapping[str, Grid],
        loaded: LoadedPolicy,
        *,
        at: float,
        observed: bool,
    ) -> None:
        """Ask for a plan that makes room for the pods that lack a destination."""
        pod_use = self._signals.additive_use(state, loaded)
        # Without measurements, the planner would assume that each pod uses what it requests. It could then overload
        # another node, so no plan is asked for.
        if pod_use is None:
            return
        measured = collect_measurements(state, pods=pod_use, workloads=workload_use)
        # A plan has the limits and the price of one rule, and exchanges pods on one node. So the nodes take turns.
        policy = state.policy
        proposal = stuck[_turn_at(at, policy) % len(stuck)].proposal
        alike = (outcome for outcome in stuck if _cause(outcome.proposal, state) == _cause(proposal, state))
        gain = proposal.candidates[0].gain
        purpose = RelieveNodes(proposal.rule, _exchange(proposal), gain if isinstance(gain, OverloadGain) else None)
        request = relief_request([*map(without_destination, alike)], measured, at=at, purpose=purpose)
        self._relief_asked_at = at
        self._ask(request, observed=observed)

    def _due_for_relief(
        self, outcomes: Sequence[Outcome], state: CycleState, loaded: LoadedPolicy, *, at: float
    ) -> list[Outcome]:
        """Return the outcomes whose pods lack a destination. Searches for the same pods grow rarer."""
        policy = state.policy
        if not policy.plan.relief or state.analysis is None:
            return []
        urgent = (outcome for outcome in outcomes if _is_for_overload(outcome.proposal, policy))
        stuck = [*filter(without_destination, urgent)]
        if not stuck or why_plans_would_miss(state.context(own_namespace=self._deps.own_namespace)):
            return []
        if self._paces[state.for_unlisted].policy_hash != loaded.hash:
            self._paces[state.for_unlisted] = SearchPace(loaded.hash)
        pace = self._paces[state.for_unlisted]
        running = self._deps.gate.running
        needs_confirming = running is not None and running[1].expires
        if needs_confirming or not policy.skips_stuck_nodes:
            pace.forget()
            return stuck
        pods = {uid for outcome in stuck for uid in without_destination(outcome)}
        if not pace.is_due(pods, now=at):
            return []
        pace.begin(pods, now=at)
        pace.note_no_move(began=at, now=at, observed=True)  # so that pending pods have a minute for their searches
        return stuck

    def _ask(self, request: PlanRequest, *, observed: bool) -> None:
        self._deps.plan_queue.ask(replace(request, observed=True) if observed else request)


def _turn_at(now: float, policy: Policy) -> int:
    """Return the number of a cycle's turn. It is drawn if stuck nodes skip cycles, or some would never have theirs."""
    steps = int(now // policy.signals.step)
    return crc32(str(steps).encode()) if policy.skips_stuck_nodes else steps


def _is_for_overload(proposal: Proposal, policy: Policy) -> bool:
    return not (policy.serves_every_scheduler(proposal.rule) or policy.urgency_of(proposal.rule).can_wait)


def _cause(proposal: Proposal, state: CycleState) -> tuple[str, str | None]:
    """Return a proposal's rule, and the resource that its node is short of."""
    return proposal.rule, state.analysis.contention.contested_on(proposal.node or "") if state.analysis else None


def _exchange(proposal: Proposal) -> Exchange | None:
    """Return the exchange that a proposal allows. Pods trade places only for a rule that puts a price on moves.

    Only a node that is short of CPU can bear one more pod until the larger one has left.
    """
    if not isinstance(proposal.candidates[0].gain, OverloadGain):
        return None
    overload = proposal.overload
    if proposal.node is None or overload is None or overload.resource != CPU:
        return None
    return Exchange(proposal.node, excess=overload.needed / overload.leverage)

"""One descheduling cycle: observe, verify earlier evictions, propose, check, revalidate and evict, report.

This module sets the order of the steps. Decisions come from `policies`; writes go through the evictor, the ledger
store, the reporter or the event writer.
"""

import math
import random
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, replace
from functools import partial
from typing import Final

from descheduler import evictor
from descheduler.cycle import swapping
from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.enrolment import EnrolmentController
from descheduler.cycle.gates import lift_forgotten_gates
from descheduler.cycle.misplaced_since import SightingTracker
from descheduler.cycle.plan_requests import PlanRequester
from descheduler.cycle.rechecking import Recheck
from descheduler.cycle.scored_nodes import ScoredNodes
from descheduler.cycle.shared_signals import SharedSignals
from descheduler.cycle.signals import CycleSignals, judge
from descheduler.cycle.slo_learning import ToleranceLearner
from descheduler.cycle.slo_pacing import SloSearchPace
from descheduler.cycle.state import (
    CycleState,
    Landed,
    measure_landed,
    propose,
    propose_for_unlisted,
    refuse_whole_nodes,
    stranded_pods,
)
from descheduler.cycle.status import EvictionRight, automatic_stops, record_cycle, status_of
from descheduler.cycle.stuck_nodes import StuckNodes
from descheduler.cycle.surges import CycleSurges
from descheduler.cycle.totals import TotalsCounter
from descheduler.evictor import ApiEvictor, RecordingEvictor, last_check_for
from descheduler.ledger import verifying
from descheduler.ledger.store import Ledger, LedgerUnreadable, deletable_records, is_open, on_one_clock
from descheduler.moves import evicting
from descheduler.moves.evicting import EvictionAttempt, EvictionDependencies, EvictionOptions, ReservationWaiter
from descheduler.reporting import decisions
from descheduler.reporting.decisions import CycleResult
from descheduler.reporting.totals import Count
from policies.buoyancy.saturation import Measured
from policies.consolidation.slo_misses import find_misses
from policies.eviction import choosing
from policies.eviction.context import EvictionContext
from policies.eviction.observed_namespaces import listed_proposals, listed_refusals, unlisted_proposals
from policies.eviction.rails.cluster import READABLE
from policies.eviction.rails.failed_starts import LandingTimes
from policies.eviction.rails.workload import wait_of
from policies.eviction.reservations import reserve_destination
from policies.eviction.steering import why_plans_would_miss
from policies.eviction.swaps import Swap, stuck_proposals
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy, swapping_rules
from policies.plans.beside_moves import PlanClaims
from policies.rules.analysis import overloaded_nodes
from policies.rules.registry import rules_for
from policies.rules.slo.replicas import cpu_use
from policies.scope import uses_enrolment
from policies.values.cluster import Cluster
from policies.values.evictions import EvictionRecord, Outcome, Proposal, Refusal, Scope, Victim
from policies.values.indexer import select
from policies.values.pods import Pod
from policies.values.status import CauseKind, State, Status
from sources.kube.api import ask_server_time
from sources.kube.leases import leases_path
from sources.kube.workloads import ScaleReader
from sources.runtime import COLLECTOR

# After slow reads a single run waits less for its surges, because the CronJob's deadline of 300 s would undo them.
_WAITS_UNTIL: Final = 210.0
_LEAST_WAIT: Final = 10.0
_GATE_POLL_SECONDS: Final = 0.25  # seconds between tries to take the lock


@dataclass(frozen=True, slots=True)
class _Choice:
    """The moves that a cycle has chosen. `left` has the proposals that are only to be observed, in `context`."""

    outcomes: tuple[Outcome, ...]
    swaps: tuple[Swap, ...]
    left: Sequence[Proposal] = ()
    context: EvictionContext | None = None


def _is_gated(pod: Pod) -> bool:
    return pod.gated


def _has_waits(policy: Policy) -> bool:
    return any(wait_of(rule, policy) for rule in policy.rules)


class Cycle:
    """Runs descheduling cycles. Between cycles it keeps only caches, what the report stores, and what it has logged."""

    def __init__(self, deps: CycleDependencies) -> None:
        self.measured = Measured()
        self.scored: ScoredNodes | None = None
        self._deps = deps
        self._scales = ScaleReader(deps.api, deps.clock)
        self.enrolment = EnrolmentController(
            api=deps.api,
            namespace=deps.own_namespace,
            clock=deps.clock,
            leads=lambda: deps.leads() and not deps.stopping(),
            wait=deps.pause,
        )
        self._right = EvictionRight(deps.api, deps.clock)
        self._sightings = SightingTracker(deps.reporter, leads=deps.leads)
        self._decision_log = decisions.DecisionLogger(warm_up=deps.warm_up)
        self._slo_pace = SloSearchPace()
        self._unlisted_slo_pace = SloSearchPace()
        self._stuck: StuckNodes | None = None
        self._tolerances = ToleranceLearner(deps.reporter)
        self._totals = TotalsCounter(deps)
        self._signals = CycleSignals(
            deps.signals,
            rules=deps.rules,
            timed=self._timed,
            pause=deps.pause,
            learn=self._tolerances.add_to,
            last_measured=deps.reporter.read_last_measured,
            server_time=partial(ask_server_time, deps.api, leases_path(deps.own_namespace), clock=deps.clock),
        )
        self.moves = CycleSurges(deps, measure_again=self._signals.measure_again)
        self.shared = SharedSignals(self._signals, deps)
        self._requester = PlanRequester(deps, self._signals, self.shared)
        self._rng = random.Random(deps.seed)  # noqa: S311  # retry jitter, not cryptography

    def run(self, loaded: LoadedPolicy, *, patience: float = math.inf, surge_wait: float = 0.0) -> CycleResult:
        """Run one cycle under this policy and return what it did.

        `patience` caps the seconds spent retrying temporarily refused evictions, so that the next cycle is not held up.
        `surge_wait` is how many seconds a `--once` run waits for its surges to end.
        """
        began = self._deps.clock.monotonic()
        # Everything read here lives until the cycle ends, so garbage collection would free nothing.
        with self._signals.turn(), COLLECTOR.paused():
            self.shared.offered = None  # so that two states are never in memory
            state = self._observe(loaded)
            with self._timed("verify"):
                state, landed = _record_landings(self._deps, state)
                state, judged = _record_benefits(self._deps, state, loaded)
            state, choice = self._decide(state, loaded)
            self.shared.offered = (state, loaded, began) if loaded.policy.plans_on_demand else None
        self.moves.load = state.load
        self.scored = ScoredNodes.of(state, loaded, at=began) if loaded.policy.steers_by_webhook else None
        self.measured = self.measured.after(None if state.analysis is None else state.analysis.saturation)
        passed_over = (*listed_refusals(state.passed_over, choice.context),) if choice.context else state.passed_over
        self._tell_consolidation(state, choice.outcomes + passed_over)
        with self._timed("act"):
            self.moves.end_needless(state.cluster, state.ledger)
            attempts = self._act(choice.outcomes, state, loaded, at=began, patience=patience)
        self.moves.follow(attempt.record for attempt in attempts if attempt.record is not None)
        with self._signals.turn(), self._timed("plans"):
            self._serve_plans(choice, state, loaded, at=began)
        observed, noted = self._observe_unlisted(choice, state, loaded, at=began)
        written = [attempt.record for attempt in attempts + noted if attempt.record is not None]
        if self._stuck is not None:
            self._stuck.note(choice.outcomes + observed, state, swapping=(swap.leaving.node for swap in choice.swaps))
        if surge_wait:
            self.moves.finish(min(surge_wait, max(_LEAST_WAIT, began + _WAITS_UNTIL - self._deps.clock.monotonic())))
        ended = self.moves.take_ended()
        outcomes = choice.outcomes
        if loaded.policy.protects_services:
            outcomes = self._slo_pace.add_to(outcomes, state, loaded)
            observed = self._unlisted_slo_pace.add_to(observed, replace(state, for_unlisted=True), loaded)
        result = CycleResult(
            at=state.cluster.now,
            mode="observe" if state.observing else "enforce",
            policy_hash=loaded.hash,
            leading=self._deps.leads(),
            duration=self._deps.clock.monotonic() - began,
            decisions=decisions.decisions_of(outcomes + state.passed_over + observed, attempts + noted),
            landed=(*landed, *((record, record.verification) for record in ended if record.counts)),
            moves=ended,
            judged=judged,
            troubles=state.troubles,
            top_users=state.top_users,
            status=self._status(state, outcomes + passed_over, acted=bool(attempts)),
        )
        with self._timed("tell"):
            self._report(result, state, outcomes, partial(self._totals.count, state=state, written=(*written, *ended)))
        return result

    # ------------------------------------------------------------------ observe

    def _observe(self, loaded: LoadedPolicy) -> CycleState:
        deps = self._deps
        with self._timed("ledger"):
            # Before anything that may fail: open moves need neither the snapshot nor signals.
            ledger = self.moves.advance(self.settle())
        with self._timed("snapshot"):
            cluster, known = on_one_clock(deps.clusters.snapshot(), ledger)
            taken = deps.clock.monotonic()
            self.moves.sweep(cluster)
            if loaded.policy.steering.gates or select(cluster.pods, _is_gated):
                lift_forgotten_gates(deps.api, cluster, loaded.policy)
            if uses_enrolment(cluster, loaded.policy):
                cluster = self.enrolment.add_to(cluster, loaded.policy)
            cluster = self._scales.add_to(cluster, loaded.policy)
            if loaded.policy.steers_by_webhook:
                deps.controls.probe_webhook(cluster, loaded.policy)
            controls = deps.controls.read(loaded.policy)
        misses = not loaded.policy.protects_services or self._slo_pace.are_due(loaded, cluster.now)
        if self._stuck is None or self._stuck.policy_hash != loaded.hash:
            self._stuck = StuckNodes(loaded.hash) if loaded.policy.skips_stuck_nodes else None
        state = self._signals.evaluate(
            cluster,
            known,
            loaded,
            age=deps.clock.monotonic() - taken,
            misses=misses,
            unlisted_misses=not loaded.policy.observes_others or self._unlisted_slo_pace.are_due(loaded, cluster.now),
            pass_over=lambda seen: self._pass_over(replace(seen, controls=controls)),
        )
        return replace(state, controls=controls, lookups=self.moves.surge_runner)

    def _pass_over(self, state: CycleState) -> CycleState:
        """Settle the overloaded nodes that can give no pod now. A running plan may have to make way for any of them."""
        if state.analysis is None or self._deps.gate.plan or not overloaded_nodes(state.analysis):
            return state
        context = state.context(own_namespace=self._deps.own_namespace)
        state = state.passing_over(refuse_whole_nodes(state, context))
        if self._stuck is None or state.analysis is None:
            return state
        repeated = [*self._stuck.repeated(state.analysis, context)]
        return replace(state.passing_over(repeated), repeated=frozenset(outcome.proposal.node for outcome in repeated))

    def _decide(self, state: CycleState, loaded: LoadedPolicy) -> tuple[CycleState, _Choice]:
        """Collect and check the rules' proposals. The returned state has node scores if there were candidates."""
        with self._timed("decide"):
            context = state.context(own_namespace=self._deps.own_namespace)
            rules = rules_for(state.policy, self._deps.rules)
            proposals = propose(state, rules, context=context)
            apart = propose_for_unlisted(state, rules, context=context)
        if any(proposal.candidates for proposal in proposals + apart):
            state = self._signals.score_destinations(state, loaded)
        with self._timed("decide"):
            view = context.view
            context = state.context(own_namespace=self._deps.own_namespace)
            sightings = self._sightings.note(proposals + apart, context) if _has_waits(state.policy) else None
            context = replace(context, view=view, sightings=sightings)
            if not state.policy.observes_others:
                return state, _Choice(*self._choose(proposals, state, context, loaded))
            outcomes, swaps = self._choose(listed_proposals(proposals, state.policy), state, context, loaded)
            names = [rule.name for rule in rules]
            left = (*unlisted_proposals(proposals, outcomes, state.policy), *apart)
            return state, _Choice(outcomes, swaps, sorted(left, key=lambda proposal: names.index(proposal.rule)), context)

    def _observe_unlisted(
        self, real: _Choice, state: CycleState, loaded: LoadedPolicy, *, at: float
    ) -> tuple[tuple[Outcome, ...], tuple[EvictionAttempt, ...]]:
        """Record what would move outside `enforce`. It comes after the real moves, and gets what they leave."""
        if real.context is None:
            return (), ()
        stuck = () if real.swaps else tuple(outcome for outcome in real.outcomes if outcome.victim is None)
        if not (real.left or stuck_proposals(stuck, state.policy, now=state.cluster.now)):
            return (), ()
        state = replace(state, for_unlisted=True)
        swap = next(iter(real.swaps), None)
        context = swapping.after(real.outcomes, replace(real.context, observing=True), swap)
        with self._timed("unlisted"):
            with self._signals.turn(), COLLECTOR.paused():
                choice = _Choice(*self._choose(real.left, state, context, loaded, stuck))
            attempts = self._act(choice.outcomes, state, loaded, at=at, patience=0.0)
            with self._signals.turn():
                self._serve_plans(choice, state, loaded, at=at)
        return choice.outcomes, attempts

    def _choose(
        self,
        proposals: Iterable[Proposal],
        state: CycleState,
        context: EvictionContext,
        loaded: LoadedPolicy,
        stuck: tuple[Outcome, ...] = (),
    ) -> tuple[tuple[Outcome, ...], tuple[Swap, ...]]:
        """Serve the proposals by urgency. Swaps are for load, so they come before the moves that can wait.

        `stuck` has the outcomes of listed pods, which might find a partner for a swap outside the list.
        """
        urgency = state.policy.urgency_of
        proposals = self._signals.with_own_use(sorted(proposals, key=lambda proposal: urgency(proposal.rule)), state, loaded)
        claims = self._plan_claims(context) if proposals else None
        context = context if claims is None else replace(context, beside_plan=claims.usable)
        newest = self._signals.newest(state, loaded, at=state.cluster.now) if proposals else None
        outcomes = choosing.choose(proposals, context, state.standings, state.troubled)
        while newest and (lasting := newest.call_off(proposals, outcomes)):
            proposals = lasting
            outcomes = choosing.choose(lasting, context, state.standings, state.troubled)
        if (
            claims
            and not state.for_unlisted
            and (first := claims.in_the_way_of(outcomes, state.standings, state.troubled))
        ):
            self._deps.gate.ask_to_end(claims.plan.name, f"the move of {first.pod} by the rule {first.rule}")
        if not swapping_rules(state.policy) or why_plans_would_miss(context):
            return outcomes, ()
        if self._deps.gate.plan and (claims is None or claims.purpose.expires):
            return outcomes, ()  # a swap cannot end this plan, and would be outdated after it
        urgent = tuple(outcome for outcome in outcomes if not urgency(outcome.proposal.rule).can_wait)
        swaps = swapping.search(urgent + stuck, state, context, open_reader=partial(self._deps.signals, loaded))
        if swaps and newest and (lasting := newest.call_off(proposals, urgent, swaps)):
            return self._choose(lasting, state, context, loaded)
        if swaps and (others := [proposal for proposal in proposals if urgency(proposal.rule).can_wait]):
            # A pod that arrived on one of its nodes would outdate the swap.
            taken = state.troubled | {*swaps[0].targets.values()}
            outcomes = urgent + choosing.choose(
                others, swapping.after(urgent, context, swaps[0]), state.standings, taken
            )
        return swapping.mention(swaps, outcomes), swaps

    def _plan_claims(self, context: EvictionContext) -> PlanClaims | None:
        running = self._deps.gate.running
        return None if running is None else PlanClaims(*running, context)

    def settle(self) -> Ledger | LedgerUnreadable:
        """Read the ledger, and record any outcomes that are still missing for this process's eviction attempts."""
        ledger_store = self._deps.ledger_store
        try:
            return ledger_store.settle(
                ledger_store.read_again(), runs=partial(evictor.recorded_pod_runs, self._deps.api)
            )
        except LedgerUnreadable as error:
            return error

    # ------------------------------------------------------------------ re-validate, act

    def _act(
        self, outcomes: tuple[Outcome, ...], state: CycleState, loaded: LoadedPolicy, *, at: float, patience: float
    ) -> tuple[EvictionAttempt, ...]:
        deps = self._deps
        with self._signals.turn():
            victims = self._signals.measure_victims([outcome.victim for outcome in outcomes if outcome.victim], state, loaded)

        def outdated() -> bool:
            return deps.policy().hash != loaded.hash

        def halted(pod: Pod) -> Refusal | None:
            candidate = next(victim.candidate for victim in victims if victim.candidate.pod.uid == pod.uid)
            return deps.controls.check(candidate, state.policy)

        def draft(victim: Victim) -> EvictionRecord:
            record = evicting.draft_record(victim, policy_hash=loaded.hash)
            if not state.policy.steering.reserve_destination:
                return record
            return reserve_destination(record, victim.candidate.pod, state.context(own_namespace=deps.own_namespace))

        waiter = ReservationWaiter(api=deps.api, namespace=deps.own_namespace, clock=deps.clock, pause=deps.pause)
        barred = last_check_for(leads=deps.leads, stopping=deps.stopping, outdated=outdated)
        api_evictor = ApiEvictor(deps.api, barred=barred, halted=halted)
        options = EvictionOptions(
            observing=state.observing,
            evictor=RecordingEvictor(deps.api) if state.observing else api_evictor,
            retry_for=min(state.policy.eviction.retry_for, patience),
            good_for=state.policy.signals.stale_after,
            draft=draft,
            announce=waiter.wait,
            confirm=partial(deps.controls.confirm, policy=state.policy),
            surge_runner=self.moves.surge_runner,
        )
        eviction_deps = EvictionDependencies(
            ledger_store=deps.ledger_store,
            leads=deps.leads,
            stopping=deps.stopping,
            outdated=outdated,
            pause=deps.pause,
            clock=deps.clock,
            rng=self._rng,
            lock=nullcontext if state.for_unlisted else partial(deps.gate.single, wait=self._gate_wait(state)),
        )

        def again(cluster: Cluster, known: Ledger) -> CycleState:
            return self._signals.score_destinations(self._signals.evaluate(cluster, known, loaded), loaded)

        check = Recheck(
            deps,
            state,
            again,
            at=at,
            newest=lambda now: self._signals.newest(state, loaded, at=now),
            present=lambda nodes, now: self._signals.present_load(nodes, state, loaded, at=now),
            victims=victims,
            measure_again=partial(self._signals.measure_again, loaded=loaded),
        )
        revalidate = self._signals.turn()(check)
        options = replace(options, extra_time=lambda: check.first_renewal_took)
        return evicting.evict_victims(victims, options=options, deps=eviction_deps, revalidate=revalidate)

    def _gate_wait(self, state: CycleState) -> Callable[[], bool]:
        """Return the `wait` callback for `EvictionGate.single`. All of a cycle's victims together wait for one step."""
        polls = iter(range(math.ceil(state.policy.signals.step / _GATE_POLL_SECONDS)))
        return lambda: next(polls, None) is not None and not self._deps.pause(_GATE_POLL_SECONDS)

    # ------------------------------------------------------------------ plans

    def _tell_consolidation(self, state: CycleState, outcomes: tuple[Outcome, ...]) -> None:
        """Name the services that hold it up, and the pods that need a closed node."""
        if self._deps.tell_misses is not None:
            seen = state.analysis if state.policy.consolidates and state.policy.learns_tolerances else None
            self._deps.tell_misses(find_misses(seen.cluster, seen.tolerances, cpu_use(seen.saturation)) if seen else ())
        if self._deps.tell_handover is not None:
            urgent = {outcome.proposal.rule for outcome in outcomes if not state.policy.urgency_of(outcome.proposal.rule).can_wait}
            self._deps.tell_handover(state.cluster, stranded_pods(outcomes, state.troubled, urgent))

    def _serve_plans(self, choice: _Choice, state: CycleState, loaded: LoadedPolicy, *, at: float) -> None:
        if state.policy.keeps_planner_ready or choice.swaps or self._deps.gate.plan or self.shared.shares:
            self._requester.serve(choice.outcomes, choice.swaps, state, loaded, at=at)

    # ------------------------------------------------------------------ report

    def _status(self, state: CycleState, outcomes: tuple[Outcome, ...], *, acted: bool) -> Status:
        if acted:  # evicting may have taken minutes, or been halted
            state = replace(state, controls=self._deps.controls.read(state.policy))
        context = state.context(own_namespace=self._deps.own_namespace)
        self._deps.stops.note(automatic_stops(context), at=self._deps.clock.monotonic())
        return status_of(state, context, outcomes, denied=self._right.check(context))

    def report_blind(self, cause: str, *, kind: CauseKind = CauseKind.OTHER) -> None:
        """Report that no cycle could complete, so that the previous state is not shown as current."""
        deps = self._deps
        status = Status({State.BLIND: cause}, {State.BLIND: kind})
        deps.metrics.show_state(status.state)
        self.measured = self.measured.after(None)
        deps.stops.note([Refusal(READABLE, cause, Scope.CLUSTER)], at=deps.clock.monotonic())
        lift_forgotten_gates(deps.api, None, deps.policy().policy)
        if deps.leads():
            deps.reporter.write_status(status)
            self.moves.rescue(cause)

    def _report(self, result: CycleResult, state: CycleState, outcomes: Iterable[Outcome], count: Count) -> None:
        deps = self._deps
        self._decision_log.log(result)
        # Refusals of pods that are only repeated have been told.
        told = {(candidate.pod.uid, candidate.rule) for outcome in state.passed_over for candidate, _ in outcome.refused}
        new = tuple(decision for decision in result.decisions if decision.pod is None or (decision.pod.uid, decision.rule) not in told)
        deps.events.tell(
            [
                *decisions.notices(replace(result, decisions=new), state.cluster),
                *decisions.objective_notices(state.analysis),
            ]
        )
        context = state.context(own_namespace=deps.own_namespace)
        record_cycle(deps.metrics, state, result, context=context)
        if deps.leads():
            sightings = self._sightings.encode(outcomes) if _has_waits(state.policy) else ""
            deps.reporter.write(
                result,
                consolidating=state.policy.plan.consolidation.enabled,
                count=count,
                sightings=sightings,
                tolerances=self._tolerances.annotation if state.policy.learns_tolerances else "",
            )
            deps.metrics.totals.show(deps.reporter.daily, now=result.at)

    @contextmanager
    def _timed(self, step: str) -> Iterator[None]:
        began = self._deps.clock.monotonic()
        yield
        self._deps.metrics.cycle_seconds.labels(step).observe(self._deps.clock.monotonic() - began)


def _record_landings(deps: CycleDependencies, state: CycleState) -> tuple[CycleState, Landed]:
    """Record the outcome of earlier evictions, including those of other processes. Only the leader does this."""
    if not deps.leads():
        return state, ()
    news = verifying.verify(state.ledger.records, state.cluster, LandingTimes.of(state.policy))
    written = [
        (record, seen) for record, seen in (*news, *measure_landed(state)) if deps.ledger_store.land(record, seen)
    ]
    state = state.with_records(tuple(replace(record, verification=seen) for record, seen in written))
    changed = {record.name for record, _ in written}  # their versions are outdated, so deleting them would fail
    deletable = deletable_records(state.ledger.records, state.cluster, state.policy)
    deps.ledger_store.forget(tuple(record for record in deletable if record.name not in changed))
    closed = (pair for pair in written if is_open(pair[0]))
    return state, tuple((record, seen) for record, seen in closed if seen.landing is not record.verification.landing)


def _record_benefits(deps: CycleDependencies, state: CycleState, loaded: LoadedPolicy) -> tuple[CycleState, Landed]:
    """Record how much overload earlier moves have removed. Only the leader does this."""
    if not (state.ledger.records and deps.leads() and deps.ledger_store.stores_benefits):
        return state, ()
    use = dict(state.replacements)
    news = judge(state, partial(deps.signals, loaded), share=use.update)
    state = replace(state, replacements=use)
    written = tuple((record, seen) for record, seen in news if deps.ledger_store.write_benefit(record, seen))
    changed = tuple(replace(record, verification=seen) for record, seen in written)
    return state.with_records(changed) if changed else state, written

"""One planning attempt: check that it may run, solve, observe or execute the plan, and report the result."""

import logging
import math
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from functools import partial
from typing import Final

from descheduler import evictor
from descheduler.ledger.store import Ledger, LedgerUnreadable
from descheduler.plans import outcome
from descheduler.plans.dependencies import PlanDependencies
from descheduler.plans.execution import installation
from descheduler.plans.execution.executor import PlanExecutor
from descheduler.plans.execution.guard import AbortWatcher, BlockingSolveStop, PlanEvictions, PlanGuard
from descheduler.plans.measurements import LastCycle
from descheduler.plans.no_plan import NoPlanReporter
from descheduler.plans.outcome import ExecutionResult, StopReason, aborted
from descheduler.plans.problem.by_purpose import SAME_STATE, ComputedPlan
from descheduler.plans.recovery import UnwrittenResult
from descheduler.plans.requests import PlanRequest, PlanRequestQueue, StopOnRequest
from descheduler.plans.solve.request_solver import (
    BUSY,
    CANCELLED,
    OBSERVED,
    OUTDATED,
    REFUSED,
    RESTING,
    STANDBY,
    UNREADABLE,
    UNWANTED,
    PlannerState,
    PlanningResult,
    PlanSolver,
    RequestSolver,
    good_until,
)
from descheduler.plans.solve.solve_order import first_turn, leaves_unheld_pods
from descheduler.plans.solve.why_not import explain
from descheduler.plans.store import closed
from descheduler.plans.urgent_search import RivalSearch
from descheduler.solver.opening import why_no_solver
from descheduler.solver.solution import Proof
from policies.eviction.halting import find_halt
from policies.eviction.rails.cluster import find_lagging_replica
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.plans.observed import unlisted_in, why_only_observed, without_observed_plans
from policies.plans.purposes.registry import UNHELD_PODS
from policies.values.evictions import SETTLES_AFTER
from policies.values.formatting import format_duration
from policies.values.plans import KEEP_ROOM, RULE, Plan, PlanPhase
from policies.values.pods import Pod
from policies.values.status import State
from sources.kube import api

_LOG: Final = logging.getLogger("descheduler.planning.attempt")

_PLANNER_LOG: Final = logging.getLogger("descheduler.planning.planner")
# Margins within a blocking run's hold. The first lets pods approved just before the hold be bound. The second covers a
# late solver and the plan's installation: a pod admitted before that could go to any node.
_LANDS_WITHIN: Final = 0.25
_IN_FORCE_WITHIN: Final = 0.5
# In a full, changing cluster most solves find nothing, and explaining each costs more than the solves themselves.
_EXPLAIN_BACKOFF: Final = 60.0

_INTERRUPTED: Final = frozenset({BUSY, CANCELLED, STANDBY, UNREADABLE})
_NOTHING: Final = frozenset({str(Proof.NOTHING_BETTER), str(Proof.NOTHING_FOUND)})


@dataclass(slots=True)
class PlanRun:
    """One attempt to compute a plan and to observe or execute it."""

    request_solver: RequestSolver

    @property
    def deps(self) -> PlanDependencies:
        """The planner's dependencies."""
        return self.request_solver.deps

    @property
    def memory(self) -> PlannerState:
        """The state kept for the next attempt."""
        return self.request_solver.memory

    @property
    def request(self) -> PlanRequest:
        """The request being served."""
        return self.request_solver.request

    @property
    def loaded(self) -> LoadedPolicy:
        """The policy that this attempt runs under."""
        return self.request_solver.loaded

    def plain(self) -> PlanningResult:
        """Compute and run a plan without pausing scheduling.

        The plan is repaired if cluster changes invalidate it.
        """
        template = self._template(revision=1, phase=PlanPhase.INSTALLING)
        computed = self.request_solver.first_plan(template)
        if isinstance(computed, PlanningResult):
            return computed
        plan = self.request_solver.plan_of(computed)
        if isinstance(plan, PlanningResult):
            return plan
        return self._observe(plan, computed) if plan.observing else self._install(plan, computed)

    def blocking(self) -> PlanningResult:
        """Compute and run a plan, holding back all pods in scope for up to `block_for` seconds during the solve.

        No pod is held back if there is nothing to solve.
        """
        deps = self.deps
        template = self._template(revision=0, phase=PlanPhase.COMPUTING)
        idle = self.request_solver.idle(template)
        if idle is not None:
            return idle
        installation.await_replica_liveness(deps)
        if not installation.enter_gate(deps, template.name):
            return PlanningResult(outcome=BUSY, detail="a cycle is evicting")
        try:
            return self._holding(template)
        finally:
            deps.gate.leave()

    def _holding(self, template: Plan) -> PlanningResult:
        deps = self.deps
        if not deps.leads():
            return PlanningResult(outcome=STANDBY)
        try:
            empty = deps.store.create(template)
        except api.ApiError as error:
            return self._lost(template, error)
        self.memory.recovery.schedule_scan()  # an exception below would leave the plan open
        try:
            return replace(self._blocked(empty), held_pods=True)
        finally:
            deps.slot.free()

    def _blocked(self, empty: Plan) -> PlanningResult:
        deps = self.deps
        guard = self._guard(empty)
        stop_reason = installation.install(guard)
        if stop_reason is not None:
            return self._dropped(empty, stop_reason)
        deps.pause(_LANDS_WITHIN)
        within = empty.block_for - _LANDS_WITHIN - _IN_FORCE_WITHIN
        computed = self.request_solver.first_plan(
            empty, within=within, stop=BlockingSolveStop(self.request_solver.queue, AbortWatcher(guard))
        )
        stop_reason = guard.check_still_active()
        if stop_reason is not None and not stop_reason.passing:
            return self._dropped(empty, stop_reason)
        if isinstance(computed, PlanningResult):
            self._forget(empty)
            return computed
        plan = self.request_solver.plan_of(computed)
        if isinstance(plan, PlanningResult):
            self._forget(empty)
            return plan
        try:
            filled = deps.store.fill(replace(plan, revision=1, phase=PlanPhase.INSTALLING))
        except api.ApiError as error:
            return self._dropped(empty, StopReason(word="plan", reason=f"the plan could not be written: {error}"))
        return self._carry(filled, computed)

    def _template(self, *, revision: int, phase: PlanPhase) -> Plan:
        deps = self.deps
        section = self.loaded.policy.plan
        at = deps.reader.now()
        purpose = self.request.purpose
        stamp = datetime.fromtimestamp(at, UTC).strftime("%Y%m%d-%H%M%S")
        return Plan(
            name=f"plan-{stamp}-{deps.rng.randrange(16**4):04x}",
            revision=revision,
            phase=phase,
            trigger=self.request.trigger,
            hold=section.hold if purpose.may_hold else "reservations",
            blocking=section.blocking and purpose.may_hold,
            block_for=section.block_for,
            observing=not self.request.is_enforced(self.loaded.policy),
            writer=deps.slot.holder,
            policy_hash=self.loaded.hash,
            started_at=at,
        )

    # ------------------------------------------------------------------ observe or execute

    def _observe(self, found: Plan, computed: ComputedPlan) -> PlanningResult:
        """Record a plan without executing it, by storing it as completed and its evictions as observed."""
        deps = self.deps
        policy = self.loaded.policy
        unlisted = unlisted_in(found, policy)
        if self.request.observed and not unlisted:
            return PlanningResult(outcome=UNWANTED, detail="a real plan can do the same", computed=computed)
        if self.request.is_shown_once(policy) and self.memory.recovery.has_shown(found):
            return PlanningResult(outcome=SAME_STATE, detail="a plan for these pods has been shown", computed=computed)
        plan = closed(found, PlanPhase.COMPLETED, why_only_observed(found, policy), at=deps.reader.now())
        if deps.leads():
            try:
                plan = deps.store.create(plan)
                self.memory.recovery.remember(plan, self.loaded)
                deps.reporter.write_plan(plan, outcome=OBSERVED, keep_no_plan=self.request.observed)
            except api.ApiError as error:
                _LOG.warning("failed to write observed plan %s: %s", plan.name, error)
        seen = deps.reader.snapshot()
        evictions = PlanEvictions(deps, plan, self.loaded, guard=None, purpose=self.request.purpose)
        evictions.measure(seen)
        for step in plan.disruptions:
            if self.request.observed and self.request_solver.queue.waits:
                break
            stop_reason = evictions.evict(step, seen.pods.get(step.uid))
            if stop_reason is not None:
                _LOG.info("observed plan %s: %s", plan.name, stop_reason.reason)
        outcome.log_entries(plan)
        deps.events.tell(outcome.start_events(plan, deps.namespace, unlisted=unlisted))
        deps.metrics.plans.labels(plan.trigger, OBSERVED).inc()
        return PlanningResult(outcome=OBSERVED, plan=plan, computed=computed)

    def _install(self, plan: Plan, computed: ComputedPlan) -> PlanningResult:
        deps = self.deps
        installation.await_replica_liveness(deps)
        if not installation.enter_gate(deps, plan.name):
            return PlanningResult(outcome=BUSY, detail="a cycle is evicting", computed=computed)
        try:
            if not deps.leads():
                return PlanningResult(outcome=STANDBY, computed=computed)
            try:
                created = deps.store.create(plan)
            except api.ApiError as error:
                return replace(self._lost(plan, error), computed=computed)
            return self._carry(created, computed)
        finally:
            deps.gate.leave()

    def _carry(self, plan: Plan, computed: ComputedPlan) -> PlanningResult:
        memory = self.memory
        deps = self.deps
        memory.current = plan
        outcome.log_entries(plan)
        deps.events.tell(outcome.start_events(plan, deps.namespace))
        resting = memory.recovery.resting(self.loaded, deps.reader.now())
        memory.recovery.schedule_scan()  # an exception below would leave the plan open
        first = computed.question
        repair = partial(self.request_solver.repair, first) if first is not None and first.purpose.may_repair else None
        carrier = PlanExecutor(self._guard(plan), self.loaded, resting=resting, repair=repair)
        try:
            carrier.run()
        finally:
            memory.current = None
            memory.finished(carrier.carried, self.loaded)
        carried = carrier.carried
        return PlanningResult(
            outcome=str(carried.end.phase),
            detail=carried.end.reason,
            plan=carried.plan,
            computed=computed,
            for_nothing=carried.for_nothing,
        )

    def _dropped(self, empty: Plan, stop_reason: StopReason) -> PlanningResult:
        """Abort the empty plan that holds pods back during a `plan.blocking` solve."""
        deps = self.deps
        ended = closed(empty, PlanPhase.ABORTED, stop_reason.reason, at=deps.reader.now())
        found = deps.store.close(ended)
        carried = ExecutionResult(
            plan=found or ended,
            end=aborted(stop_reason),
            written=found is not None,
            ours=found is ended or deps.leads(),
        )
        self.memory.finished(carried, self.loaded)
        return PlanningResult(outcome=str(carried.plan.phase), detail=stop_reason.reason, plan=carried.plan)

    def _forget(self, empty: Plan) -> None:
        """Delete the empty plan after a `plan.blocking` solve finds no improvement. It only kept pods waiting."""
        deps = self.deps
        if not deps.store.delete(empty):
            ended = closed(empty, PlanPhase.ABORTED, "nothing better was found", at=deps.reader.now())
            self.memory.recovery.queue_status_write(UnwrittenResult(plan=ended, word="", counted=True))

    def _lost(self, plan: Plan, error: api.ApiError) -> PlanningResult:
        """Handle a failure to create the plan object.

        The object may still appear later, so a final status is queued for it.
        """
        detail = f"the plan could not be created: {error}"
        ended = closed(plan, PlanPhase.ABORTED, detail, at=self.deps.reader.now())
        self.memory.recovery.queue_status_write(UnwrittenResult(plan=ended, word="unconfirmed"), for_=SETTLES_AFTER)
        return PlanningResult(outcome=UNREADABLE, detail=detail)

    def _guard(self, plan: Plan) -> PlanGuard:
        """Return the `PlanGuard` for a plan."""
        purpose = self.request.purpose
        until = (
            good_until(self.request, self.loaded.policy) if purpose.expires and not purpose.indivisible else math.inf
        )
        return PlanGuard(
            self.deps,
            plan,
            self.loaded.hash,
            good_until=until,
            confirmed_until=partial(self._confirmed_until, plan),
            requested_for=purpose,
            find_rival=RivalSearch(self.request_solver).find,
        )

    def _confirmed_until(self, plan: Plan) -> float:
        """Return the time until which newer measurements confirm a plan that uses surges.

        Such a plan may run for longer than its original measurements stay fresh.
        """
        newer = self.request_solver.queue.peek(self.request.trigger)
        if newer is None or not any(entry.surge for entry in plan.entries):
            return -math.inf
        asked = self.request.relief.union(*self.request.otherwise)
        victims = {entry.uid for entry in plan.disruptions if entry.uid in asked}
        return good_until(newer, self.loaded.policy) if victims <= newer.relief.union(*newer.otherwise) else -math.inf


@dataclass(slots=True)
class Planner:
    """Runs planning attempts one at a time and keeps state between them.

    `controllers` serve the requests of their triggers themselves, and submit the moves that they decide on.
    """

    deps: PlanDependencies
    solver: PlanSolver
    controllers: Mapping[str, Callable[[RequestSolver], PlanningResult]] = field(default_factory=dict)
    last_cycle: LastCycle | None = field(default=None, init=False)
    memory: PlannerState = field(init=False)
    _explains_from: float = field(default=-math.inf, init=False)
    _no_plan: NoPlanReporter = field(init=False)

    def __post_init__(self) -> None:
        """Start with empty state."""
        self.memory = PlannerState(self.deps)
        self._no_plan = NoPlanReporter(self.memory)

    def attempt(self, request: PlanRequest, loaded: LoadedPolicy, queue: PlanRequestQueue) -> PlanningResult:
        """Compute a plan, observe or execute it according to the policy, and return the result."""
        result = self._take_turns(request, loaded, queue)
        if request.trigger == KEEP_ROOM and not request.observed:
            self._no_plan.unlisted.ask_about_room(result, loaded, queue, self.deps.clock.monotonic())
        elif request.observed and request.purpose.name == RULE and not queue.is_set():
            self._no_plan.report_unlisted(result, request, loaded)
        return result

    def _take_turns(self, request: PlanRequest, loaded: LoadedPolicy, queue: PlanRequestQueue) -> PlanningResult:
        request = request.serving(first_turn(request.purpose, loaded.policy))
        result = self._take_turn(request, loaded, queue)
        if result.plan or result.outcome in _INTERRUPTED or not leaves_unheld_pods(request.purpose, result.computed):
            return result
        queue.resume()
        second = self._take_turn(queue.with_measurements(request.serving(UNHELD_PODS)), loaded, queue)
        says_more = result.verdict is not None or (request.observed and result.outcome == SAME_STATE)
        return result if second.plan is None and says_more else second

    def _take_turn(self, request: PlanRequest, loaded: LoadedPolicy, queue: PlanRequestQueue) -> PlanningResult:
        result = self._too_late(request, loaded.policy) or self._attempt(request, loaded, queue)
        return self._noted(result if request.observed else self._explained(result, queue), request)

    def _explained(self, result: PlanningResult, queue: PlanRequestQueue) -> PlanningResult:
        """Add an explanation of why pods stay pending if no plan was found.

        A new plan request interrupts the search for the explanation.
        """
        if result.computed is None or result.outcome not in {*_NOTHING, REFUSED}:
            return result
        # The last solve of a state is always explained, because there may be no later one.
        state = result.computed.state
        proven = result.computed.proven
        another_follows = self.memory.solved.after(state, proven=proven).due(state)
        if another_follows and self.deps.clock.monotonic() < self._explains_from:
            return result
        queue.done()  # so that the next request need not wait for this
        stop = StopOnRequest(queue)
        verdict = explain(result.computed, self.solver, stop)
        if not proven and not stop.is_set():
            self._explains_from = self.deps.clock.monotonic() + _EXPLAIN_BACKOFF
        return result if verdict is None else replace(result, detail=str(verdict), verdict=verdict)

    def _attempt(self, request: PlanRequest, loaded: LoadedPolicy, queue: PlanRequestQueue) -> PlanningResult:
        purpose = request.purpose
        observing = not request.is_enforced(loaded.policy)
        # In enforce mode only the leader's cycles measure, so only the leader makes plans, even observed ones.
        if loaded.policy.eviction.mode == "enforce" and not self.ready():
            return PlanningResult(outcome=STANDBY)
        cycle = self.last_cycle if purpose.name == RULE and loaded.policy.plans_on_demand else None
        if cycle is not None and cycle.cluster() is None and not self.deps.leads():
            return PlanningResult(outcome=STANDBY)
        if (halted := self._check_controls(loaded.policy, observing=observing)) is not None:
            return halted
        if (why := self._why_resting(request, observing=observing)) is not None:
            return PlanningResult(outcome=RESTING, detail=why)
        if cycle is None:
            return self._serve(request, loaded, queue)
        return self._serve_on_demand(request, loaded, queue, cycle)

    def _serve_on_demand(
        self, request: PlanRequest, loaded: LoadedPolicy, queue: PlanRequestQueue, cycle: LastCycle
    ) -> PlanningResult:
        deps = self.deps
        if why := why_no_solver(loaded.policy.plan):
            if self.memory.why_none != why and deps.leads():
                _PLANNER_LOG.warning("%s", why)
                deps.reporter.write_no_plan(why, trigger=request.trigger, at=deps.reader.now())
            self.memory.why_none = why
            self._no_plan.unplanned = request.waiting
            return PlanningResult(outcome=REFUSED, detail=why)
        with cycle.demand(loaded) as measured:
            if not measured:
                return PlanningResult(outcome=RESTING, detail="no cycle has measured the nodes yet")
            return self._serve(queue.with_measurements(request), loaded, queue)

    def _serve(self, request: PlanRequest, loaded: LoadedPolicy, queue: PlanRequestQueue) -> PlanningResult:
        purpose = request.purpose
        ledger = self._ledger()
        observing = not request.is_enforced(loaded.policy)
        if isinstance(ledger, LedgerUnreadable):
            return PlanningResult(outcome=UNREADABLE, detail=str(ledger))
        if request.is_shown_once(loaded.policy):
            ledger = replace(ledger, records=ledger.records.replaced_by(without_observed_plans(ledger.records)))
        unhurried = purpose.name == RULE and loaded.policy.paces_plans and not loaded.policy.plan.blocking
        request_solver = RequestSolver(
            deps=self.deps,
            solver=self.solver,
            memory=self.memory,
            request=request,
            loaded=loaded,
            ledger=ledger,
            queue=queue,
            give_way=partial(self._give_way, queue) if unhurried or request.observed else None,
        )
        if (serve := self.controllers.get(request.trigger)) is not None:
            return serve(request_solver)
        attempt = PlanRun(request_solver)
        blocks = loaded.policy.plan.blocking and not observing and purpose.may_hold
        return attempt.blocking() if blocks else attempt.plain()

    def _give_way(self, queue: PlanRequestQueue) -> None:
        """Leave the interpreter to a running cycle, unless a request waits for this search to end."""
        if self.last_cycle is not None and not queue.waits:
            self.last_cycle.await_decision()

    def _why_resting(self, request: PlanRequest, *, observing: bool) -> str | None:
        recovery = self.memory.recovery
        now = self.deps.reader.now()
        purpose = request.purpose
        if not observing and recovery.stopped_by_hand(now):
            return "an operator aborted a plan less than five minutes ago"
        if purpose.background and recovery.failed_lately(now, request.trigger):
            return f"a plan for {purpose.setting} failed less than {format_duration(purpose.rest_after_failure)} ago"
        return None

    def _check_controls(self, policy: Policy, *, observing: bool) -> PlanningResult | None:
        """Return a result that skips planning while the descheduler is halted. Observing makes plans too.

        A plan made then would only hold pods back and abort. So would one that a replica's older list leaves out.
        """
        controls = self.deps.controls.read(policy)
        halt = find_halt(policy, controls)
        if halt is None or halt.state is State.OBSERVING:
            lag = None if observing else find_lagging_replica(policy, controls)
            return None if lag is None else PlanningResult(outcome=RESTING, detail=lag)
        return PlanningResult(outcome=str(halt.state), detail=halt.message)

    def _too_late(self, request: PlanRequest, policy: Policy) -> PlanningResult | None:
        """Reject a queued request whose trigger is now off or whose own measurements are stale."""
        if not request.purpose.is_enabled(policy):
            return PlanningResult(outcome=UNWANTED, detail=f"trigger {request.trigger} has been switched off")
        if request.purpose.expires and self.deps.clock.monotonic() > good_until(request, policy):
            return PlanningResult(outcome=OUTDATED, detail="the measurements of the overloaded nodes are too old")
        return None

    def ready(self) -> bool:
        """Return whether this process is the leader and has closed all abandoned plans."""
        return self.memory.recovery.ready()

    def settle(self) -> bool:
        """Try to determine the outcome of unanswered eviction calls. Return True if none remain."""
        ledger_store = self.deps.ledger_store
        if ledger_store.open_calls:
            self._ledger()
        return not ledger_store.open_calls

    def _ledger(self) -> Ledger | LedgerUnreadable:
        try:
            ledger_store = self.deps.ledger_store
            return ledger_store.settle(ledger_store.read(), runs=partial(evictor.recorded_pod_runs, self.deps.api))
        except LedgerUnreadable as error:
            return error

    def _noted(self, result: PlanningResult, request: PlanRequest) -> PlanningResult:
        if result.computed is not None:
            # A plan that was found but not executed may be retried; an observed plan would be found again forever.
            missed = result.computed.plan is not None and result.outcome not in {OBSERVED, SAME_STATE}
            self.memory.learn(result.computed, again=missed or result.outcome == CANCELLED)
        if result.plan is None:
            self.deps.metrics.skipped.labels(result.outcome).inc()
        words = f": {result.detail}" if result.detail else ""
        told = result.plan is not None or result.verdict is not None
        _PLANNER_LOG.log(logging.INFO if told else logging.DEBUG, "plan attempt: %s%s", result.outcome, words)
        if not (request.purpose.background or request.observed):
            self._no_plan.report(result, request)
        return result

    def expire_no_plan(self, pods: Mapping[str, Pod]) -> None:
        """Clear the reported reason for having no plan once the affected pods are bound or gone."""
        self._no_plan.expire(pods)

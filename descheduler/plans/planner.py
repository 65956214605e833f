"""One planning attempt: check that it may run, solve, observe or execute the plan, and report the result."""

import logging
import math
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from functools import partial
from typing import Final

from descheduler import evictor
from descheduler.ledger import SETTLES_AFTER, Ledger, LedgerUnreadable
from descheduler.plans import installation, outcome
from descheduler.plans.context import PlanDependencies
from descheduler.plans.execution import PlanExecutor
from descheduler.plans.guard import AbortWatcher, BlockingSolveStop, PlanEvictions, PlanGuard
from descheduler.plans.outcome import ExecutionResult, StopReason, aborted
from descheduler.plans.recovery import UnwrittenResult
from descheduler.plans.requests import PlanRequest, PlanRequestQueue, StopOnRequest
from descheduler.plans.solving import (
    BUSY,
    CANCELLED,
    NOTHING_PENDING,
    OBSERVED,
    OUTDATED,
    RESTING,
    STANDBY,
    UNREADABLE,
    UNWANTED,
    ComputedPlan,
    PlannerState,
    PlanningResult,
    PlanSolver,
    RequestSolver,
    good_until,
)
from descheduler.plans.store import closed
from descheduler.plans.why_not import explain, waiting
from descheduler.solver.solution import Proof
from policies.eviction.rails.cluster import PAUSED, POLICY_REJECTED
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.values.plans import KEEP_ROOM, RELIEF, Plan, PlanPhase
from policies.values.pods import Pod
from sources.kube import api

_LOG: Final = logging.getLogger("descheduler.planning.attempt")

_PLANNER_LOG: Final = logging.getLogger("descheduler.planning.planner")
# Margins within a blocking run's hold. The first lets pods approved just before the hold be bound. The second covers a
# late solver and the plan's installation: a pod admitted before that could go to any node.
_LANDS_WITHIN: Final = 0.25
_IN_FORCE_WITHIN: Final = 0.5
# In a full, changing cluster most solves find nothing, and explaining each costs more than the solves themselves.
_EXPLAIN_BACKOFF: Final = 60.0

_NOTHING: Final = frozenset({str(Proof.NOTHING_BETTER), str(Proof.NOTHING_FOUND)})


@dataclass(slots=True)
class PlanRun:
    """One attempt to compute a plan and to observe or execute it."""

    inquiry: RequestSolver

    @property
    def tools(self) -> PlanDependencies:
        """The planner's dependencies."""
        return self.inquiry.tools

    @property
    def memory(self) -> PlannerState:
        """What is remembered for the next attempt."""
        return self.inquiry.memory

    @property
    def asked(self) -> PlanRequest:
        """The request being served."""
        return self.inquiry.asked

    @property
    def loaded(self) -> LoadedPolicy:
        """The policy that it is made under."""
        return self.inquiry.loaded

    def plain(self) -> PlanningResult:
        """Solve while scheduling continues; the plan is repaired if cluster changes have invalidated it."""
        template = self._template(revision=1, phase=PlanPhase.INSTALLING)
        computed = self.inquiry.first_plan(template)
        if isinstance(computed, PlanningResult):
            return computed
        plan = self.inquiry.plan_of(computed)
        if isinstance(plan, PlanningResult):
            return plan
        return self._observe(plan, computed) if plan.observing else self._install(plan, computed)

    def blocking(self) -> PlanningResult:
        """Solve while holding every pod in scope, for at most `block_for`; hold none if there is nothing to solve."""
        tools, template = self.tools, self._template(revision=0, phase=PlanPhase.COMPUTING)
        idle = self.inquiry.idle(template)
        if idle is not None:
            return idle
        installation.await_replica_liveness(tools)
        if not installation.enter_gate(tools, "a blocking run"):
            return PlanningResult(outcome=BUSY, detail="a cycle is evicting")
        try:
            return self._holding(template)
        finally:
            tools.gate.leave()

    def _holding(self, template: Plan) -> PlanningResult:
        tools = self.tools
        if not tools.leads():
            return PlanningResult(outcome=STANDBY)
        try:
            empty = tools.store.create(template)
        except api.ApiError as error:
            return self._lost(template, error)
        self.memory.succession.doubt()  # an exception below would leave the plan open
        try:
            return self._blocked(empty)
        finally:
            tools.slot.free()

    def _blocked(self, empty: Plan) -> PlanningResult:
        tools = self.tools
        guard = self._guard(empty)
        stay = installation.install(guard)
        if stay is not None:
            return self._dropped(empty, stay)
        tools.pause(_LANDS_WITHIN)
        within = empty.block_for - _LANDS_WITHIN - _IN_FORCE_WITHIN
        computed = self.inquiry.first_plan(
            empty, within=within, stop=BlockingSolveStop(self.inquiry.desk, AbortWatcher(guard))
        )
        stay = guard.meant()
        if stay is not None and not stay.passing:
            return self._dropped(empty, stay)
        if isinstance(computed, PlanningResult):
            self._forget(empty)
            return computed
        plan = self.inquiry.plan_of(computed)
        if isinstance(plan, PlanningResult):
            self._forget(empty)
            return plan
        try:
            filled = tools.store.fill(replace(plan, revision=1, phase=PlanPhase.INSTALLING))
        except api.ApiError as error:
            return self._dropped(empty, StopReason(word="plan", reason=f"the plan could not be written: {error}"))
        return self._carry(filled, computed)

    def _template(self, *, revision: int, phase: PlanPhase) -> Plan:
        tools, section = self.tools, self.loaded.policy.plan
        at = tools.sight.now()
        may_hold = self.asked.trigger != KEEP_ROOM  # no pod waits for the sake of kept room
        stamp = datetime.fromtimestamp(at, UTC).strftime("%Y%m%d-%H%M%S")
        return Plan(
            name=f"plan-{stamp}-{tools.rng.randrange(16**4):04x}",
            revision=revision,
            phase=phase,
            trigger=self.asked.trigger,
            hold=section.hold if may_hold else "reservations",
            blocking=section.blocking and may_hold,
            block_for=section.block_for,
            observing=not self.loaded.policy.carries_out_plans,
            writer=tools.slot.holder,
            policy_hash=self.loaded.hash,
            started_at=at,
        )

    # ------------------------------------------------------------------ show, or carry out

    def _observe(self, found: Plan, computed: ComputedPlan) -> PlanningResult:
        """Record what would be done: an already completed plan, and records of observed evictions."""
        tools = self.tools
        plan = closed(found, PlanPhase.COMPLETED, "observed, not carried out", at=tools.sight.now())
        if tools.leads():
            try:
                plan = tools.store.create(plan)
                self.memory.succession.remember(plan, self.loaded)
                tools.reporter.write_plan(plan, outcome=OBSERVED)
            except api.ApiError as error:
                _LOG.warning("the observed plan %s was not written: %s", plan.name, error)
        seen = tools.sight.snapshot()
        evictions = PlanEvictions(tools, plan, self.loaded, guard=None)
        for step in plan.disruptions:
            stay = evictions.evict(step, seen.pods.get(step.uid))
            if stay is not None:
                _LOG.info("observed plan %s: %s", plan.name, stay.reason)
        outcome.log_entries(plan)
        tools.events.tell(outcome.start_events(plan, tools.namespace))
        tools.metrics.plans.labels(plan.trigger, OBSERVED).inc()
        return PlanningResult(outcome=OBSERVED, plan=plan, computed=computed)

    def _install(self, plan: Plan, computed: ComputedPlan) -> PlanningResult:
        tools = self.tools
        installation.await_replica_liveness(tools)
        if not installation.enter_gate(tools, plan.name):
            return PlanningResult(outcome=BUSY, detail="a cycle is evicting", computed=computed)
        try:
            if not tools.leads():
                return PlanningResult(outcome=STANDBY, computed=computed)
            try:
                created = tools.store.create(plan)
            except api.ApiError as error:
                return replace(self._lost(plan, error), computed=computed)
            return self._carry(created, computed)
        finally:
            tools.gate.leave()

    def _carry(self, plan: Plan, computed: ComputedPlan) -> PlanningResult:
        memory, tools = self.memory, self.tools
        memory.current = plan
        outcome.log_entries(plan)
        tools.events.tell(outcome.start_events(plan, tools.namespace))
        resting = memory.succession.resting(self.loaded, tools.sight.now())
        memory.succession.doubt()  # should this break down, the plan may stay open
        # A plan for room needs a quiet cluster, so it is not repaired.
        first = computed.question
        repair = None if first is None or first.for_room else partial(self.inquiry.repair, first)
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

    def _dropped(self, empty: Plan, stay: StopReason) -> PlanningResult:
        """Abort a blocking run's plan before it has entries."""
        tools = self.tools
        ended = closed(empty, PlanPhase.ABORTED, stay.reason, at=tools.sight.now())
        found = tools.store.close(ended)
        carried = ExecutionResult(
            plan=found or ended,
            end=aborted(stay),
            written=found is not None,
            ours=found is ended or tools.leads(),
        )
        self.memory.finished(carried, self.loaded)
        return PlanningResult(outcome=str(carried.plan.phase), detail=stay.reason, plan=carried.plan)

    def _forget(self, empty: Plan) -> None:
        """Delete a plan that held pods for nothing."""
        tools = self.tools
        if not tools.store.delete(empty):
            ended = closed(empty, PlanPhase.ABORTED, "nothing better was found", at=tools.sight.now())
            self.memory.succession.owe(UnwrittenResult(plan=ended, word="", counted=True))

    def _lost(self, plan: Plan, error: api.ApiError) -> PlanningResult:
        """Handle a failed create. The object may still appear, so recovery is given the reason to close it with."""
        detail = f"the plan could not be created: {error}"
        ended = closed(plan, PlanPhase.ABORTED, detail, at=self.tools.sight.now())
        self.memory.succession.owe(UnwrittenResult(plan=ended, word="unconfirmed"), for_=SETTLES_AFTER)
        return PlanningResult(outcome=UNREADABLE, detail=detail)

    def _guard(self, plan: Plan) -> PlanGuard:
        """Return a plan's guard; only a relief plan expires with its measurements."""
        until = good_until(self.asked, self.loaded.policy) if self.asked.trigger == RELIEF else math.inf
        return PlanGuard(self.tools, plan, self.loaded.hash, good_until=until)


@dataclass(slots=True)
class Planner:
    """Runs planning attempts one at a time and keeps state between them."""

    tools: PlanDependencies
    computer: PlanSolver
    memory: PlannerState = field(init=False)
    _explains_from: float = field(default=-math.inf, init=False)
    _unplanned: tuple[Pod, ...] = field(default=(), init=False)

    def __post_init__(self) -> None:
        """Start with empty state."""
        self.memory = PlannerState(self.tools)

    def attempt(self, asked: PlanRequest, loaded: LoadedPolicy, desk: PlanRequestQueue) -> PlanningResult:
        """Compute a plan and carry it out, as the policy says; the result says what came of it."""
        result = self._too_late(asked, loaded.policy) or self._attempt(asked, loaded, desk)
        return self._noted(self._explained(result, desk), asked)

    def _explained(self, result: PlanningResult, desk: PlanRequestQueue) -> PlanningResult:
        """Add why pods stay pending if no plan was found; a new request interrupts the search."""
        if result.computed is None or result.outcome not in _NOTHING:
            return result
        # The last solve of a state is always explained: no other may follow.
        state, proven = result.computed.state, result.computed.proven
        another_follows = self.memory.solved.after(state, proven=proven).due(state)
        if another_follows and self.tools.clock.monotonic() < self._explains_from:
            return result
        desk.done()  # so that the next request need not wait for this
        stop = StopOnRequest(desk)
        verdict = explain(result.computed, self.computer, stop)
        if not proven and not stop.is_set():
            self._explains_from = self.tools.clock.monotonic() + _EXPLAIN_BACKOFF
        return result if verdict is None else replace(result, detail=str(verdict), verdict=verdict)

    def _attempt(self, asked: PlanRequest, loaded: LoadedPolicy, desk: PlanRequestQueue) -> PlanningResult:
        observing = not loaded.policy.carries_out_plans
        # Where evictions are enforced, cycles measure only in the process that leads; plans that are shown follow them.
        if loaded.policy.eviction.mode == "enforce" and not self.ready():
            return PlanningResult(outcome=STANDBY)
        if (halted := self._check_controls(loaded.policy)) is not None:
            return halted
        if not observing and self.memory.succession.stopped_by_hand(self.tools.sight.now()):
            return PlanningResult(outcome=RESTING, detail="a person has ended a plan less than five minutes ago")
        if asked.trigger == KEEP_ROOM and self.memory.succession.room_plan_failed(self.tools.sight.now()):
            return PlanningResult(outcome=RESTING, detail="a plan for room failed less than five minutes ago")
        ledger = self._ledger()
        if isinstance(ledger, LedgerUnreadable):
            return PlanningResult(outcome=UNREADABLE, detail=str(ledger))
        inquiry = RequestSolver(
            tools=self.tools,
            computer=self.computer,
            memory=self.memory,
            asked=asked,
            loaded=loaded,
            ledger=ledger,
            desk=desk,
        )
        attempt = PlanRun(inquiry)
        blocks = loaded.policy.plan.blocking and not observing and asked.trigger != KEEP_ROOM
        return attempt.blocking() if blocks else attempt.plain()

    def _check_controls(self, policy: Policy) -> PlanningResult | None:
        """Make no plan during a pause or under a rejected policy: it would hold pods back, and then abort."""
        controls = self.tools.controls.read(policy)
        if controls.pause is not None:
            return PlanningResult(outcome=PAUSED, detail=str(controls.pause))
        if controls.rejection is not None:
            return PlanningResult(outcome=POLICY_REJECTED, detail=controls.rejection)
        return None

    def _too_late(self, asked: PlanRequest, policy: Policy) -> PlanningResult | None:
        """Reject a queued request whose trigger is now off or whose relief measurements are stale."""
        switches = {RELIEF: policy.plan.relief, KEEP_ROOM: bool(policy.plan.keep_room)}
        if not switches.get(asked.trigger, policy.plan.trigger != "off"):
            return PlanningResult(outcome=UNWANTED, detail=f"{asked.trigger} was asked for, and is switched off now")
        if asked.trigger == RELIEF and self.tools.clock.monotonic() > good_until(asked, policy):
            return PlanningResult(outcome=OUTDATED, detail="the nodes to relieve were measured too long ago")
        return None

    def ready(self) -> bool:
        """Return whether this process leads and has closed what its predecessor, or a failure, left open."""
        return self.memory.succession.ready()

    def settle(self) -> bool:
        """Settle unanswered eviction calls where possible; True once none is open."""
        keeper = self.tools.keeper
        if keeper.open_calls:
            self._ledger()
        return not keeper.open_calls

    def _ledger(self) -> Ledger | LedgerUnreadable:
        try:
            keeper = self.tools.keeper
            return keeper.settle(keeper.read(), runs=partial(evictor.recorded_pod_runs, self.tools.api))
        except LedgerUnreadable as error:
            return error

    def _noted(self, result: PlanningResult, asked: PlanRequest) -> PlanningResult:
        if result.computed is not None:
            # A plan that was found and not carried out may be tried again; an observed one would be found for ever.
            missed = result.computed.plan is not None and result.outcome != OBSERVED
            self.memory.learn(result.computed, again=missed or result.outcome == CANCELLED)
        if result.plan is None:
            self.tools.metrics.skipped.labels(result.outcome).inc()
        words = f": {result.detail}" if result.detail else ""
        told = result.plan is not None or result.verdict is not None
        _PLANNER_LOG.log(logging.INFO if told else logging.DEBUG, "plan attempt: %s%s", result.outcome, words)
        if asked.trigger != KEEP_ROOM:
            self._report_no_plan(result, asked)
        return result

    def _report_no_plan(self, result: PlanningResult, asked: PlanRequest) -> None:
        """Publish why there is no plan, in events and the report; the reason stays until it is outdated."""
        tools = self.tools
        if result.outcome == NOTHING_PENDING:
            self._withdraw_no_plan()
        if result.plan is not None:
            self.memory.why_none = ""
        if result.verdict is None or result.computed is None:
            return
        self.memory.why_none, self._unplanned = result.detail, tuple(waiting(result.computed))
        if tools.leads():
            tools.events.tell(outcome.no_plan_events(self._unplanned, result.detail))
            tools.reporter.write_no_plan(result.detail, trigger=asked.trigger, at=tools.sight.now())

    def expire_no_plan(self, pods: Mapping[str, Pod]) -> None:
        """Withdraw why there is no plan once all its pods are bound or gone; no trigger asks for an attempt then."""
        if not any((now := pods.get(pod.uid)) and now.node == pod.node and not now.ended for pod in self._unplanned):
            self._withdraw_no_plan()

    def _withdraw_no_plan(self) -> None:
        if self.memory.why_none and self.tools.leads():
            self.tools.reporter.withdraw_no_plan()
        self.memory.why_none = ""

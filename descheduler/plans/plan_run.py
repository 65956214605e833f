"""Computes one plan, and then executes it or only records it.

1. `RequestSolver` reads the cluster and fills a plan's template with the solver's answer.
2. A plan that the policy does not enforce is only observed: it is stored as completed, and no pod is evicted.
3. Any other plan enters the gate that it shares with the eviction cycle, and is stored as a PlacementPlan.
4. `PlanExecutor` carries it out.

Under `plan.blocking`, the plan is stored before it is computed. `blocking.py` has that order.

The "gate" (`EvictionGate`) is a lock within this process. It lets the plan and the eviction cycle take turns, so that
the safety checks of each see the evictions of the other. The "slot" (`PlanSlotStore`) is the one object in the cluster
that names the plan in force. The extender's replicas learn from it which plan to follow.
"""

import logging
import math
from collections.abc import Callable
from dataclasses import replace
from datetime import UTC, datetime
from functools import partial
from typing import Final

from descheduler.plans import end_reasons, outcome
from descheduler.plans.execution import installation
from descheduler.plans.execution.executor import PlanExecutor, Repair
from descheduler.plans.execution.guard import PlanEvictions, PlanGuard
from descheduler.plans.problem.by_purpose import SAME_STATE, ComputedPlan
from descheduler.plans.recovery import UnwrittenResult
from descheduler.plans.solve.request_solver import (
    BUSY,
    OBSERVED,
    STANDBY,
    UNREADABLE,
    UNWANTED,
    PlanningResult,
    RequestSolver,
    good_until,
)
from descheduler.plans.store import closed
from descheduler.plans.urgent_search import RivalSearch
from policies.plans.observed import unlisted_in, why_only_observed
from policies.values.evictions import SETTLES_AFTER
from policies.values.plans import Plan, PlanPhase
from sources.kube import api

_LOG: Final = logging.getLogger("descheduler.planning.attempt")


class PlanRun:
    """One attempt to compute a plan and to observe or execute it."""

    def __init__(self, request_solver: RequestSolver) -> None:
        self.request_solver = request_solver
        self.deps = request_solver.deps
        self.memory = request_solver.memory
        self.request = request_solver.request
        self.loaded = request_solver.loaded

    def plain(self) -> PlanningResult:
        """Compute and run a plan without pausing scheduling.

        The plan is repaired if cluster changes invalidate it.
        """
        template = self._new_template(revision=1, phase=PlanPhase.INSTALLING)
        computed = self.request_solver.first_plan(template)
        if isinstance(computed, PlanningResult):
            return computed
        plan = self.request_solver.plan_of(computed)
        if isinstance(plan, PlanningResult):
            return plan
        if plan.observing:
            return self._observe(plan, computed)
        result = self._store_and_run(plan, partial(self._execute, computed=computed))
        return replace(result, computed=computed)

    def _new_template(self, *, revision: int, phase: PlanPhase) -> Plan:
        """Return a plan that has its name and settings, but no moves yet."""
        deps = self.deps
        settings = self.loaded.policy.plan
        now = deps.reader.now()
        purpose = self.request.purpose
        stamp = datetime.fromtimestamp(now, UTC).strftime("%Y%m%d-%H%M%S")
        return Plan(
            name=f"plan-{stamp}-{deps.rng.randrange(16**4):04x}",
            revision=revision,
            phase=phase,
            trigger=self.request.trigger,
            hold=settings.hold if purpose.may_hold else "reservations",
            blocking=settings.blocking and purpose.may_hold,
            block_for=settings.block_for,
            observing=not self.request.is_enforced(self.loaded.policy),
            writer=deps.slot.holder,
            policy_hash=self.loaded.hash,
            started_at=now,
        )

    # ------------------------------------------------------------------ execute

    def _store_and_run(self, plan: Plan, run: Callable[[Plan], PlanningResult]) -> PlanningResult:
        """Enter the gate, create the PlacementPlan, and call `run` with the stored plan."""
        deps = self.deps
        # Every live extender replica will have to acknowledge the plan, so find out first which ones are alive.
        installation.await_replica_liveness(deps)
        if not installation.enter_gate(deps, plan.name):
            return PlanningResult(outcome=BUSY, detail="a cycle is evicting")
        try:
            # Solving and waiting took time, and another process may have become the leader meanwhile.
            if not deps.leads():
                return PlanningResult(outcome=STANDBY)
            try:
                stored = deps.store.create(plan)
            except api.ApiError as error:
                return self._handle_failed_create(plan, error)
            return run(stored)
        finally:
            deps.gate.leave()

    def _execute(self, plan: Plan, computed: ComputedPlan) -> PlanningResult:
        """Announce a stored plan, carry it out, and report how it ended."""
        memory = self.memory
        deps = self.deps
        memory.current = plan
        outcome.log_entries(plan)
        deps.events.tell(outcome.start_events(plan, deps.namespace))
        resting = memory.recovery.resting(self.loaded, deps.reader.now())
        # An exception below would leave the stored plan open. The scan finds such a plan and closes it.
        memory.recovery.schedule_scan()
        repair = self._repair_for(computed)
        executor = PlanExecutor(self._new_guard(plan), self.loaded, resting=resting, repair=repair)
        try:
            executor.run()
        finally:
            memory.current = None
            # `carried` is the result of the execution so far. It is there even if `run` raised an exception.
            execution = executor.carried
            memory.finished(execution, self.loaded)
        # If the cluster changed under the plan before its first eviction, the next attempt may follow sooner.
        outdated_before_evicting = execution.for_nothing
        return PlanningResult(
            outcome=str(execution.end.phase),
            detail=execution.end.reason,
            plan=execution.plan,
            computed=computed,
            for_nothing=outdated_before_evicting,
        )

    def _repair_for(self, computed: ComputedPlan) -> Repair | None:
        """Return the function that solves again if the cluster changes under the plan, where that is allowed."""
        question = computed.question
        if question is None or not question.purpose.may_repair:
            return None
        return partial(self.request_solver.repair, question)

    def _handle_failed_create(self, plan: Plan, error: api.ApiError) -> PlanningResult:
        """Give up on a plan whose object could not be created.

        The API server may have accepted the call all the same. So a final status is queued, in case the object appears.
        """
        detail = f"the plan could not be created: {error}"
        ended = closed(plan, PlanPhase.ABORTED, detail, at=self.deps.reader.now())
        # `word` is the `reason` label under which the metrics count the plan.
        final_status = UnwrittenResult(plan=ended, word=end_reasons.UNCONFIRMED)
        self.memory.recovery.queue_status_write(final_status, for_=SETTLES_AFTER)
        return PlanningResult(outcome=UNREADABLE, detail=detail)

    def _new_guard(self, plan: Plan) -> PlanGuard:
        """Return the guard that tells a running plan when it must stop."""
        purpose = self.request.purpose
        stops_when_stale = purpose.expires and not purpose.is_indivisible(plan)
        fresh_until = good_until(self.request, self.loaded.policy) if stops_when_stale else math.inf
        return PlanGuard(
            self.deps,
            plan,
            self.loaded.hash,
            good_until=fresh_until,
            confirmed_until=partial(self._confirmed_until, plan),
            requested_for=purpose,
            find_rival=RivalSearch(self.request_solver).find,
        )

    def _confirmed_until(self, plan: Plan) -> float:
        """Return the time until which newer measurements confirm a plan that uses surges.

        A surge waits for a new pod, so the plan may outlast its measurements. It may go on if a newer request still
        asks to move the same pods.
        """
        newer_request = self.request_solver.queue.peek(self.request.trigger)
        if newer_request is None or not any(entry.surge for entry in plan.entries):
            return -math.inf
        asked_for = self.request.relief.union(*self.request.otherwise)
        victims = {entry.uid for entry in plan.disruptions if entry.uid in asked_for}
        still_asked_for = newer_request.relief.union(*newer_request.otherwise)
        if victims <= still_asked_for:
            return good_until(newer_request, self.loaded.policy)
        return -math.inf

    # ------------------------------------------------------------------ observe

    def _observe(self, found: Plan, computed: ComputedPlan) -> PlanningResult:
        """Record a plan without executing it, by storing it as completed and its evictions as observed."""
        deps = self.deps
        policy = self.loaded.policy
        unlisted = unlisted_in(found, policy)
        # Such a request asks what could be done outside the list `enforce`. A plan within the list does not show that.
        if self.request.observed and not unlisted:
            return PlanningResult(outcome=UNWANTED, detail="a real plan can do the same", computed=computed)
        if self.request.is_shown_once(policy) and self.memory.recovery.has_shown(found):
            return PlanningResult(outcome=SAME_STATE, detail="a plan for these pods has been shown", computed=computed)

        plan = closed(found, PlanPhase.COMPLETED, why_only_observed(found, policy), at=deps.reader.now())
        if deps.leads():
            plan = self._store_observed_plan(plan)
        self._record_observed_evictions(plan)
        outcome.log_entries(plan)
        deps.events.tell(outcome.start_events(plan, deps.namespace, unlisted=unlisted))
        deps.metrics.plans.labels(plan.trigger, OBSERVED).inc()
        return PlanningResult(outcome=OBSERVED, plan=plan, computed=computed)

    def _store_observed_plan(self, plan: Plan) -> Plan:
        """Return the plan as it was stored, or unchanged if it could not be."""
        deps = self.deps
        try:
            plan = deps.store.create(plan)
            self.memory.recovery.remember(plan, self.loaded)
            deps.reporter.write_plan(plan, outcome=OBSERVED, keep_no_plan=self.request.observed)
        except api.ApiError as error:
            _LOG.warning("failed to write observed plan %s: %s", plan.name, error)
        return plan

    def _record_observed_evictions(self, plan: Plan) -> None:
        """Put each step through the safety checks of a real eviction, and record it as observed."""
        cluster = self.deps.reader.snapshot()
        # Without a guard, `PlanEvictions` only records. It evicts nothing.
        evictions = PlanEvictions(self.deps, plan, self.loaded, guard=None, purpose=self.request.purpose)
        evictions.measure(cluster)
        for step in plan.disruptions:
            if self.request.observed and self.request_solver.queue.waits:
                break  # another request is waiting, and must not be delayed by a plan that is only shown
            stop_reason = evictions.evict(step, cluster.pods.get(step.uid))
            if stop_reason is not None:
                _LOG.info("observed plan %s: %s", plan.name, stop_reason.reason)

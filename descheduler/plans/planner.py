"""Serves the requests for a plan, one attempt at a time.

An attempt has these steps:

1. Check that it may run: the request is not outdated, this process leads, and the descheduler is not halted.
2. Read the eviction records, and hand the request to `PlanRun` in `plan_run.py`. That computes the plan, and
   executes or observes it. Consolidation has a controller of its own, which gets the request instead.
3. If no plan was found, work out why the pods stay pending.
4. Record the result in the metrics, the log and the report.

These steps are one pass of solving, called a "turn". A request for Pending pods may get a second turn, for its
"unreserved" pods. Those are the Pending pods that are scheduled without the extender, so it cannot reserve the room
that a plan frees for them. An example is a pod whose `schedulerName` names a scheduler that does not call the extender.
"""

import logging
import math
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final

from descheduler import evictor
from descheduler.plans.blocking import BlockingRun
from descheduler.plans.dependencies import PlanDependencies
from descheduler.plans.measurements import LastCycle
from descheduler.plans.no_plan import NoPlanReporter
from descheduler.plans.plan_run import PlanRun
from descheduler.plans.problem.by_purpose import SAME_STATE, ComputedPlan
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
from descheduler.plans.solve.solve_order import first_turn, leaves_unreserved_pods
from descheduler.plans.solve.why_not import explain
from descheduler.records.store import RecordList, RecordsUnreadable
from descheduler.solver.opening import why_no_solver
from descheduler.solver.solution import Proof
from policies.eviction.checks.cluster import find_lagging_replica
from policies.eviction.halting import find_halt
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.plans.observed import without_observed_plans
from policies.plans.purposes.registry import UNRESERVED_PODS
from policies.values.formatting import format_duration
from policies.values.plans import KEEP_ROOM, RULE
from policies.values.status import State

_LOG: Final = logging.getLogger("descheduler.planning.planner")

# In a full, changing cluster most solves find nothing. Explaining each of them would cost more than the solves do, so
# explanations are this many seconds apart.
_EXPLAIN_BACKOFF: Final = 60.0

_INTERRUPTED: Final = frozenset({BUSY, CANCELLED, STANDBY, UNREADABLE})
_NO_PLAN_FOUND: Final = frozenset({str(Proof.NOTHING_BETTER), str(Proof.NOTHING_FOUND), REFUSED})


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
    no_plan: NoPlanReporter = field(init=False)

    def __post_init__(self) -> None:
        self.memory = PlannerState(self.deps)
        self.no_plan = NoPlanReporter(self.memory)

    def attempt(self, request: PlanRequest, loaded: LoadedPolicy, queue: PlanRequestQueue) -> PlanningResult:
        """Compute a plan, observe or execute it according to the policy, and return the result."""
        result = self._take_turns(request, loaded, queue)
        self._follow_up_on_unlisted_namespaces(result, request, loaded, queue)
        return result

    def ready(self) -> bool:
        """Return whether this process is the leader and has closed all abandoned plans."""
        return self.memory.recovery.ready()

    def settle(self) -> bool:
        """Try to determine the outcome of unanswered eviction calls. Return True if none remain."""
        record_store = self.deps.record_store
        if record_store.open_calls:
            self._read_records()
        return not record_store.open_calls

    def _take_turns(self, request: PlanRequest, loaded: LoadedPolicy, queue: PlanRequestQueue) -> PlanningResult:
        """Solve for the request. If that gives no plan, solve again for the unreserved pods that it left out."""
        # Under steering by webhook there is no extender. All Pending pods are then unreserved, and get the first turn.
        request = request.serving(first_turn(request.purpose, loaded.policy))
        first = self._take_turn(request, loaded, queue)
        if first.plan or first.outcome in _INTERRUPTED or not leaves_unreserved_pods(request.purpose, first.computed):
            return first

        queue.resume()
        second_request = queue.with_measurements(request.serving(UNRESERVED_PODS))
        second = self._take_turn(second_request, loaded, queue)
        # If neither turn found a plan, the caller gets the result that says why.
        first_says_why = first.verdict is not None or (request.observed and first.outcome == SAME_STATE)
        if second.plan is None and first_says_why:
            return first
        return second

    def _take_turn(self, request: PlanRequest, loaded: LoadedPolicy, queue: PlanRequestQueue) -> PlanningResult:
        result = self._check_and_serve(request, loaded, queue)
        if not (request.observed or request.relief):
            result = self._explain_no_plan(result, queue)
        self._record_result(result, request)
        return result

    def _check_and_serve(self, request: PlanRequest, loaded: LoadedPolicy, queue: PlanRequestQueue) -> PlanningResult:
        policy = loaded.policy
        observing = not request.is_enforced(policy)
        # Each check returns the attempt's result if it must be skipped, and None if it may go on.
        skipped = self._check_still_wanted(request, policy) or self._check_leader(policy)
        if skipped is not None:
            return skipped
        cycle = self._cycle_that_measures_on_demand(request, policy)
        skipped = (
            self._check_can_measure(cycle)
            or self._check_controls(policy, observing=observing)
            or self._check_not_resting(request, observing=observing)
        )
        if skipped is not None:
            return skipped
        opens_solver = cycle is not None or (request.relief and not policy.keeps_planner_ready)
        if opens_solver and (why := why_no_solver(policy.plan)):
            return self._report_missing_solver(why, request)
        if cycle is None:
            return self._serve(request, loaded, queue)
        return self._serve_on_demand(request, loaded, queue, cycle)

    # ------------------------------------------------------------------ may the attempt run?

    def _check_still_wanted(self, request: PlanRequest, policy: Policy) -> PlanningResult | None:
        """Reject a queued request whose trigger is now off or whose own measurements are stale."""
        if not request.purpose.is_enabled(policy):
            return PlanningResult(outcome=UNWANTED, detail=f"trigger {request.trigger} has been switched off")
        if request.purpose.expires and self.deps.clock.monotonic() > good_until(request, policy):
            return PlanningResult(outcome=OUTDATED, detail="the measurements of the overloaded nodes are too old")
        return None

    def _check_leader(self, policy: Policy) -> PlanningResult | None:
        # If the policy acts, only the leader's cycles measure. So only the leader makes plans, even observed ones.
        if policy.acts and not self.ready():
            return PlanningResult(outcome=STANDBY)
        return None

    def _cycle_that_measures_on_demand(self, request: PlanRequest, policy: Policy) -> LastCycle | None:
        """Return the cycle to ask for measurements, if the policy plans for pending pods on demand."""
        if _is_for_pending_pods(request) and policy.plans_on_demand:
            return self.last_cycle
        return None

    def _check_can_measure(self, cycle: LastCycle | None) -> PlanningResult | None:
        """Skip planning on demand in a process that does not lead and has no cycle's view of the cluster."""
        if cycle is not None and cycle.cluster() is None and not self.deps.leads():
            return PlanningResult(outcome=STANDBY)
        return None

    def _check_controls(self, policy: Policy, *, observing: bool) -> PlanningResult | None:
        """Skip planning while the descheduler is halted, because a plan would only hold pods back and then abort.

        Observing is no reason to skip: it makes plans too.
        """
        controls = self.deps.controls.read(policy)
        halt = find_halt(policy, controls)
        if halt is not None and halt.state is not State.OBSERVING:
            return PlanningResult(outcome=str(halt.state), detail=halt.message)
        if observing:
            return None
        # An extender replica may still have an older list `enforce`. A plan that this list leaves out would abort too.
        lagging = find_lagging_replica(policy, controls)
        if lagging is not None:
            return PlanningResult(outcome=RESTING, detail=lagging)
        return None

    def _check_not_resting(self, request: PlanRequest, *, observing: bool) -> PlanningResult | None:
        """Skip planning for a while after an operator aborted a plan, or after a background plan failed."""
        recovery = self.memory.recovery
        now = self.deps.reader.now()
        purpose = request.purpose
        if not observing and recovery.stopped_by_hand(now):
            return PlanningResult(outcome=RESTING, detail="an operator aborted a plan less than five minutes ago")
        if purpose.background and recovery.failed_lately(now, request.trigger):
            rest = format_duration(purpose.rest_after_failure)
            return PlanningResult(outcome=RESTING, detail=f"a plan for {purpose.setting} failed less than {rest} ago")
        return None

    # ------------------------------------------------------------------ serve the request

    def _serve_on_demand(
        self, request: PlanRequest, loaded: LoadedPolicy, queue: PlanRequestQueue, cycle: LastCycle
    ) -> PlanningResult:
        """Get the nodes' measurements from the cycle, and serve the request with them."""
        with cycle.demand(loaded) as measured:
            if not measured:
                return PlanningResult(outcome=RESTING, detail="no cycle has measured the nodes yet")
            return self._serve(queue.with_measurements(request), loaded, queue)

    def _report_missing_solver(self, why: str, request: PlanRequest) -> PlanningResult:
        deps = self.deps
        is_news = self.memory.why_none != why
        if is_news and deps.leads():
            _LOG.warning("%s", why)
            deps.reporter.write_no_plan(why, trigger=request.trigger, at=deps.reader.now())
        self.memory.why_none = why
        self.no_plan.unplanned = request.waiting
        return PlanningResult(outcome=REFUSED, detail=why)

    def _serve(self, request: PlanRequest, loaded: LoadedPolicy, queue: PlanRequestQueue) -> PlanningResult:
        """Hand the request to the controller of its trigger, or else compute and run a plan."""
        record_list = self._read_records()
        if isinstance(record_list, RecordsUnreadable):
            return PlanningResult(outcome=UNREADABLE, detail=str(record_list))
        request_solver = self._new_request_solver(request, loaded, queue, record_list)

        controller = self.controllers.get(request.trigger)
        if controller is not None:
            return controller(request_solver)
        if loaded.policy.plan.blocking and request.is_enforced(loaded.policy) and request.purpose.may_hold:
            return BlockingRun(request_solver).blocking()
        return PlanRun(request_solver).plain()

    def _read_records(self) -> RecordList | RecordsUnreadable:
        """Read the records, and settle the eviction calls that got no answer by looking whether their pods run."""
        try:
            record_store = self.deps.record_store
            pod_still_runs = partial(evictor.recorded_pod_runs, self.deps.api)
            return record_store.settle(record_store.read(), runs=pod_still_runs)
        except RecordsUnreadable as error:
            return error

    def _new_request_solver(
        self, request: PlanRequest, loaded: LoadedPolicy, queue: PlanRequestQueue, record_list: RecordList
    ) -> RequestSolver:
        policy = loaded.policy
        if request.is_shown_once(policy):
            # Earlier observed plans moved no pod, so their records must not count against this plan.
            records = record_list.records.replaced_by(without_observed_plans(record_list.records))
            record_list = replace(record_list, records=records)
        unhurried = _is_for_pending_pods(request) and policy.paces_plans and not policy.plan.blocking
        return RequestSolver(
            deps=self.deps,
            solver=self.solver,
            memory=self.memory,
            request=request,
            loaded=loaded,
            record_list=record_list,
            queue=queue,
            give_way=partial(self._give_way, queue) if unhurried or request.observed else None,
        )

    def _give_way(self, queue: PlanRequestQueue) -> None:
        """Wait while a cycle decides, because both threads share one Python interpreter and would slow each other.

        Do not wait if another request is queued behind this search.
        """
        if self.last_cycle is not None and not queue.waits:
            self.last_cycle.await_decision()

    # ------------------------------------------------------------------ explain and record the result

    def _explain_no_plan(self, result: PlanningResult, queue: PlanRequestQueue) -> PlanningResult:
        """Add an explanation of why pods stay pending if no plan was found.

        A new plan request interrupts the search for the explanation.
        """
        computed = result.computed
        if computed is None or result.outcome not in _NO_PLAN_FOUND:
            return result
        # The same state of the cluster is solved only a few times. Its last solve is explained even during the
        # back-off, or the pods might never get an explanation.
        solved_states = self.memory.solved.after(computed.state, proven=computed.proven)
        another_solve_follows = solved_states.due(computed.state)
        if another_solve_follows and self.deps.clock.monotonic() < self._explains_from:
            return result

        queue.done()  # so that the next request need not wait for the explanation
        stop = StopOnRequest(queue)
        verdict = explain(computed, self.solver, stop)
        if not computed.proven and not stop.is_set():
            self._explains_from = self.deps.clock.monotonic() + _EXPLAIN_BACKOFF
        if verdict is None:
            return result
        return replace(result, detail=str(verdict), verdict=verdict)

    def _record_result(self, result: PlanningResult, request: PlanRequest) -> None:
        """Remember what was solved, and put the result into the metrics, the log and the report."""
        if result.computed is not None:
            self.memory.learn(result.computed, again=_may_solve_again(result.computed, result.outcome))
        if result.plan is None:
            self.deps.metrics.skipped.labels(result.outcome).inc()
        has_news = result.plan is not None or result.verdict is not None
        detail = f": {result.detail}" if result.detail else ""
        _LOG.log(logging.INFO if has_news else logging.DEBUG, "plan attempt: %s%s", result.outcome, detail)
        if not (request.purpose.background or request.observed or request.relief):
            self.no_plan.report(result, request)

    def _follow_up_on_unlisted_namespaces(
        self, result: PlanningResult, request: PlanRequest, loaded: LoadedPolicy, queue: PlanRequestQueue
    ) -> None:
        """Ask what could be done outside the list `enforce`, or report the answer to such a request."""
        if request.trigger == KEEP_ROOM and not request.observed:
            self.no_plan.unlisted.ask_about_room(result, loaded, queue, self.deps.clock.monotonic())
        elif request.observed and _is_for_pending_pods(request):
            solve_was_cancelled = queue.is_set()
            if not solve_was_cancelled:
                self.no_plan.report_unlisted(result, request, loaded)


def _is_for_pending_pods(request: PlanRequest) -> bool:
    """Return whether a request asks for room for Pending pods. `RULE` names that purpose, not a descheduling rule."""
    return request.purpose.name == RULE


def _may_solve_again(computed: ComputedPlan, outcome: str) -> bool:
    """Return whether the same state of the cluster is worth another solve."""
    if outcome == CANCELLED:
        return True
    # A plan that was found may not have been carried out, and is then worth another try. An observed plan changes
    # nothing in the cluster, so it would be found again forever.
    return computed.plan is not None and outcome not in {OBSERVED, SAME_STATE}

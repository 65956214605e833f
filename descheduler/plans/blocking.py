"""Computes a plan while scheduling is paused. This is what `plan.blocking` switches on.

In a busy cluster, new pods can take the room that a plan counts on before the plan is ready. To prevent that:

1. An empty plan is stored and installed. It makes the extender hold back all pods in scope for up to `block_for`.
2. The solver runs, on a cluster in which no pod in scope is being placed.
3. The solution is written into the empty plan, which is then executed like any other. If there is no solution, the
   empty plan is deleted.
"""

from dataclasses import replace
from typing import Final

from descheduler.plans import end_reasons
from descheduler.plans.execution import installation
from descheduler.plans.execution.guard import PlanGuard, SolveStop
from descheduler.plans.outcome import ExecutionResult, StopReason, aborted
from descheduler.plans.plan_run import PlanRun
from descheduler.plans.problem.by_purpose import ComputedPlan
from descheduler.plans.recovery import UnwrittenResult
from descheduler.plans.solve.request_solver import PlanningResult
from descheduler.plans.store import closed
from policies.values.plans import Plan, PlanPhase
from sources.kube import api

# The extender may have approved a pod just before the pause began. The solve waits this long (s) for it to be bound.
_LANDS_WITHIN: Final = 0.25
# The solver may answer late, and the real plan takes time to install. If the pause ended before that, a pod could go
# to any node. So the solve ends this long (s) before the pause does.
_IN_FORCE_WITHIN: Final = 0.5


class BlockingRun(PlanRun):
    """One attempt under `plan.blocking`."""

    def blocking(self) -> PlanningResult:
        """Pause scheduling, solve, and execute the plan. No pod is held back if there is nothing to solve."""
        template = self._new_template(revision=0, phase=PlanPhase.COMPUTING)
        nothing_to_solve = self.request_solver.idle(template)
        if nothing_to_solve is not None:
            return nothing_to_solve
        return self._store_and_run(template, self._run_with_empty_plan)

    def _run_with_empty_plan(self, empty_plan: Plan) -> PlanningResult:
        """Go on with the stored, empty plan. Whatever happens then, the held pods are released at the end."""
        # An exception below would leave the stored plan open. The scan finds such a plan and closes it.
        self.memory.recovery.schedule_scan()
        try:
            result = self._pause_solve_and_execute(empty_plan)
            return replace(result, held_pods=True)
        finally:
            self.deps.slot.free()

    def _pause_solve_and_execute(self, empty_plan: Plan) -> PlanningResult:
        guard = self._new_guard(empty_plan)
        stop_reason = installation.install(guard)
        if stop_reason is not None:
            return self._abort_empty_plan(empty_plan, stop_reason)

        computed = self._solve_during_pause(empty_plan, guard)
        stop_reason = guard.check_still_active()
        if stop_reason is not None and not stop_reason.passing:
            return self._abort_empty_plan(empty_plan, stop_reason)
        if isinstance(computed, PlanningResult):
            self._delete_empty_plan(empty_plan)
            return computed
        plan = self.request_solver.plan_of(computed)
        if isinstance(plan, PlanningResult):
            self._delete_empty_plan(empty_plan)
            return plan

        return self._fill_and_execute(empty_plan, plan, computed)

    def _solve_during_pause(self, empty_plan: Plan, guard: PlanGuard) -> ComputedPlan | PlanningResult:
        self.deps.pause(_LANDS_WITHIN)
        seconds = empty_plan.block_for - _LANDS_WITHIN - _IN_FORCE_WITHIN
        stop = SolveStop(guard, cancelled=self.request_solver.queue)
        return self.request_solver.first_plan(empty_plan, within=seconds, stop=stop)

    def _fill_and_execute(self, empty_plan: Plan, plan: Plan, computed: ComputedPlan) -> PlanningResult:
        """Write the solution into the stored plan, as its first revision, and execute it."""
        try:
            filled = self.deps.store.fill(replace(plan, revision=1, phase=PlanPhase.INSTALLING))
        except api.ApiError as error:
            stop_reason = StopReason(word=end_reasons.PLAN, reason=f"the plan could not be written: {error}")
            return self._abort_empty_plan(empty_plan, stop_reason)
        return self._execute(filled, computed)

    def _abort_empty_plan(self, empty_plan: Plan, stop_reason: StopReason) -> PlanningResult:
        """Close the empty plan as aborted, and report it like any other plan that has ended."""
        deps = self.deps
        ended = closed(empty_plan, PlanPhase.ABORTED, stop_reason.reason, at=deps.reader.now())
        stored = deps.store.close(ended)
        execution = ExecutionResult(
            plan=stored or ended,
            end=aborted(stop_reason),
            written=stored is not None,
            ours=stored is ended or deps.leads(),
        )
        self.memory.finished(execution, self.loaded)
        return PlanningResult(outcome=str(execution.plan.phase), detail=stop_reason.reason, plan=execution.plan)

    def _delete_empty_plan(self, empty_plan: Plan) -> None:
        """Delete the empty plan after a solve that found no improvement. It only kept pods waiting."""
        deps = self.deps
        if deps.store.delete(empty_plan):
            return
        ended = closed(empty_plan, PlanPhase.ABORTED, "nothing better was found", at=deps.reader.now())
        self.memory.recovery.queue_status_write(UnwrittenResult(plan=ended, word="", counted=True))

"""Looks for a more urgent plan while the running one waits. Only one plan can be in force.

Each request for a more urgent plan is solved on trial. The running plan ends only if that gives a plan, so a pod that
fits nowhere does not disturb it. A plan for pending pods also makes way for relief, but only until it has
evicted a pod.
"""

from dataclasses import dataclass, field, replace

from descheduler.plans.execution.guard import PlanGuard, SolveStop
from descheduler.plans.requests import PlanRequest
from descheduler.plans.solve.request_solver import PlanningResult, RequestSolver
from descheduler.plans.solve.solve_order import first_turn, leaves_unreserved_pods
from descheduler.records.store import RecordsUnreadable
from policies.plans.purposes.registry import UNRESERVED_PODS
from policies.values.plans import Plan


@dataclass(slots=True)
class RivalSearch:
    """Solves each urgent request once, on trial. A request that gives no plan must not cost the running plan's work."""

    running: RequestSolver
    _tried: dict[str, PlanRequest] = field(default_factory=dict)

    def find(self, guard: PlanGuard, *, evicted: bool) -> str | None:
        """Return the trigger of a request that has a plan. The request stays queued, and is served next.

        A plan for pending pods makes way for relief only until it has `evicted` a pod for them.
        """
        policy = self.running.loaded.policy
        queue = self.running.queue
        if policy.urgency_of(guard.purpose.name).can_wait:
            queue.admit_pods()
        elif evicted:
            return None
        for request in queue.in_order():
            purpose = request.purpose
            urgent = purpose.rank < guard.purpose.rank and not policy.urgency_of(purpose.name).can_wait
            if urgent and purpose.is_enforced(policy) and self._tried.get(request.trigger) is not request:
                self._tried[request.trigger] = request
                if self._has_plan(queue.with_measurements(request.serving(first_turn(purpose, policy))), guard):
                    return request.trigger
        return None

    def _has_plan(self, request: PlanRequest, guard: PlanGuard) -> bool:
        try:
            trial = replace(self.running, request=request, record_list=guard.deps.record_store.read())
        except RecordsUnreadable:
            return False
        found = trial.first_plan(Plan(name="trial", trigger=request.trigger), stop=SolveStop(guard))
        if isinstance(found, PlanningResult):
            return False
        trial.memory.learn(found, again=found.plan is not None)
        if found.plan is None or not found.plan.disruptions:
            return leaves_unreserved_pods(request.purpose, found) and self._has_plan(
                request.serving(UNRESERVED_PODS), guard
            )
        # The running plan's own replacements are pending for a while, too.
        own = {entry.workload for entry in guard.plan.entries} - {None}
        if request.relief:
            return True
        return any(not entry.disrupts and entry.workload not in own for entry in found.plan.entries)

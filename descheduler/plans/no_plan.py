"""Tells in Events and in the report why waiting pods have no plan, and takes that back."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial

from descheduler.plans import outcome
from descheduler.plans.observed_namespaces import UnlistedFindings
from descheduler.plans.problem.by_purpose import NOTHING_PENDING
from descheduler.plans.requests import PlanRequest
from descheduler.plans.solve.request_solver import PlannerState, PlanningResult
from descheduler.plans.solve.solve_order import has_other_turn
from descheduler.plans.solve.why_not import left_out_among, waiting
from policies.model.loading import LoadedPolicy
from policies.values.evictions import Refusal
from policies.values.pods import Pod


@dataclass(slots=True)
class NoPlanReporter:
    """Keeps `memory.why_none`, which is about the `unplanned` pods."""

    memory: PlannerState
    unplanned: tuple[Pod, ...] = ()
    unlisted: UnlistedFindings = field(default_factory=UnlistedFindings)

    def report(self, result: PlanningResult, request: PlanRequest) -> None:
        """Explain in events and in the report why there is no plan, or clear an outdated explanation."""
        deps = self.memory.deps
        left_out = [*left_out_among(request.waiting, result.computed)] if result.plan is None else []
        if left_out and deps.policy().policy.paces_plans:  # other policies try too often to tell each time
            self._report_left_out(left_out, request, alone=result.outcome == NOTHING_PENDING)
        elif result.outcome == NOTHING_PENDING and not has_other_turn(result.computed):
            self._withdraw()
        if result.plan is not None:
            self.memory.why_none = ""
        if result.verdict is not None and result.computed is not None:
            self._tell([*waiting(result.computed)], result.detail, request, in_event=result.verdict.for_event)

    def report_unlisted(self, result: PlanningResult, request: PlanRequest, loaded: LoadedPolicy) -> None:
        """Tell the listed pods that an observed plan would seat which namespaces it needs."""
        pods = self.unlisted.learn(result, loaded)
        if why := self.unlisted.why_waiting(pods, self.memory.deps.policy()):
            self._tell(pods, why, request, in_event=why)

    def _tell(self, pods: Sequence[Pod], why: str, request: PlanRequest, *, in_event: str) -> None:
        deps = self.memory.deps
        unlisted = partial(self.unlisted.why_waiting, loaded=deps.policy())
        self.memory.why_none = unlisted(pods) or why
        self.unplanned = tuple(pods)
        if deps.leads():
            hints = ((pod, unlisted([pod], reader=pod.namespace)) for pod in pods)
            deps.events.tell(
                event for pod, hint in hints for event in outcome.no_plan_events([pod], hint or in_event, key=hint)
            )
            deps.reporter.write_no_plan(self.memory.why_none, trigger=request.trigger, at=deps.reader.now())

    def _report_left_out(self, pods: Sequence[tuple[Pod, Refusal]], request: PlanRequest, *, alone: bool) -> None:
        """Say why these pods are not planned at all. The report says so too if no other pod waits."""
        deps = self.memory.deps
        why = pods[0][1].message
        if deps.leads():
            deps.events.tell(
                event
                for pod, refusal in pods
                for event in outcome.no_plan_events([pod], refusal.message, key=refusal.check)
            )
            if alone and why != self.memory.why_none:
                deps.reporter.write_no_plan(why, trigger=request.trigger, at=deps.reader.now())
        if alone:
            self.memory.why_none = why
            self.unplanned = tuple(pod for pod, _ in pods)

    def expire(self, pods: Mapping[str, Pod]) -> None:
        """Clear the reported reason for having no plan once the affected pods are bound or gone.

        No planning attempt would clear the reason, because those pods no longer trigger one.
        """
        live = ((pod, now) for pod in self.unplanned if (now := pods.get(pod.uid)) and not now.ended)
        if not any((now.node, now.deferred) == (pod.node, pod.deferred) for pod, now in live):
            self._withdraw()

    def _withdraw(self) -> None:
        if self.memory.why_none and self.memory.deps.leads():
            self.memory.deps.reporter.withdraw_no_plan()
        self.memory.why_none = ""

"""Run a plan: install it, validate it, evict, then wait for the victims to terminate and the planned pods to bind.

The checks come from `policies.plans` and `PlanGuard`. The `installation` module installs the plan, and `evictions`
evicts. Whatever the outcome, the plan is closed and the slot is freed.
"""

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Final, TypeAlias

from descheduler.ledger.store import LedgerUnreadable
from descheduler.plans.execution.evictions import DisruptionRunner, PlanProgressMonitor
from descheduler.plans.execution.guard import AbortWatcher, PlanGuard, RepairStop, retry_transient
from descheduler.plans.execution.installation import install
from descheduler.plans.execution.keeper_jobs import PlanKeepers
from descheduler.plans.execution.nominations import Nominator
from descheduler.plans.outcome import (
    FAILED,
    ExecutionResult,
    PlanEnd,
    PlanStatusWriter,
    StopReason,
    aborted,
    report_repair,
)
from descheduler.solver.solution import Stop
from policies.eviction.context import EvictionContext
from policies.eviction.rails.cluster import READABLE
from policies.eviction.rails.order import WorkloadOnNode
from policies.model.loading import LoadedPolicy
from policies.plans import end_state, validation
from policies.plans.lifecycle import VALIDATED
from policies.values.plans import UNHELD, Plan, PlanPhase
from sources.kube import api
from sources.kube.decode.fields import MalformedObject

POLL: Final = 0.25
APPROVALS_IN_FLIGHT: Final = 1.0
_PHASE_WRITE_TRIES: Final = 4
_PHASE_UNWRITTEN: Final = StopReason(
    word="plan", reason="the plan's status could not be updated, so its evictions would go unreported"
)
_BOUND: Final = "every wanted pod is bound"


Repair: TypeAlias = Callable[[Plan, EvictionContext, Stop], Plan | None]


class PlanExecutor:
    """Executes one plan. The caller must have created the PlacementPlan and entered the gate.

    With `repair`, a plan that fails validation because pods or nodes changed gets up to `plan.repairs` new revisions.
    """

    def __init__(
        self,
        guard: PlanGuard,
        loaded: LoadedPolicy,
        *,
        resting: Mapping[WorkloadOnNode, float] | None = None,
        repair: Repair | None = None,
    ) -> None:
        self._deps = guard.deps
        self._loaded = loaded
        self._resting = resting
        self._repair = repair
        self._begin_revision(guard)

    def _begin_revision(self, guard: PlanGuard) -> None:
        self._guard = guard
        self._outdated_by: EvictionContext | None = None
        self._status = PlanStatusWriter(guard.deps, guard.plan)
        self._watch = PlanProgressMonitor(guard, self._loaded, guard.deps.reader.snapshot)
        self._nominator = Nominator(guard.deps.api, guard.plan)
        self._keepers = PlanKeepers(guard.deps, guard.plan)
        self._end = FAILED

    def run(self) -> ExecutionResult:
        """Execute the plan and return its result. The plan is closed even if an exception interrupts it."""
        try:
            self._run_revision()
            while self._revise():
                self._run_revision()
        finally:
            self._status.close(self._end)
        return self.carried

    def _run_revision(self) -> None:
        with self._deps.reader.following(self._guard.plan) as self._watch.surroundings:
            try:
                self._end = self._stages()
            finally:
                self._keepers.end()
            if self._keepers.why_missing and self._end.phase is not PlanPhase.COMPLETED:
                self._end = replace(self._end, reason=f"{self._end.reason}; {self._keepers.why_missing}")
            if self.carried.for_nothing:  # marked as not validated, so that no cool-down follows
                self._status.unmet(VALIDATED, StopReason(word=self._end.word, reason=self._end.reason))
            if self._end.phase is not PlanPhase.COMPLETED:
                self._nominator.take_back(self._watch.look()[0])

    def _revise(self) -> bool:
        """Store a repaired revision of an outdated plan. Return False if the plan must end instead.

        Nothing has been evicted yet. The new revision must be acknowledged and validated like the first.
        """
        guard = self._guard
        deps = self._deps
        if self._repair is None or self._outdated_by is None or guard.plan.revision > self._loaded.policy.plan.repairs:
            return False
        stop = RepairStop(AbortWatcher(guard))
        plan = self._repair(guard.plan, self._outdated_by, stop)
        stop_reason = stop.reason or retry_transient(deps, lambda: guard.check_process() or guard.check_still_active())
        if stop_reason is not None:
            self._end = aborted(stop_reason)
        if stop_reason is not None or plan is None:
            return False
        try:
            stored = deps.store.fill(plan)
        except (api.ApiError, MalformedObject) as error:
            self._end = aborted(StopReason(word="plan", reason=f"the repaired plan could not be written: {error}"))
            return False
        report_repair(deps, guard.plan, stored, cause=self._end.reason)
        self._begin_revision(replace(guard, plan=stored))
        return True

    @property
    def carried(self) -> ExecutionResult:
        """The result of the execution."""
        status = self._status
        evicted = tuple(step for step in status.plan.disruptions if step.uid in self._watch.evicted_at)
        return ExecutionResult(
            plan=status.plan, end=self._end, evicted=evicted, written=status.written, ours=status.ours
        )

    def _stages(self) -> PlanEnd:
        stages: tuple[Callable[[], PlanEnd | None], ...] = (
            self._install,
            self._validate,
            self._evict,
            self._await_termination,
        )
        for stage in stages:
            end = stage()
            if end is not None:
                return end
        return self._realise()

    def _install(self) -> PlanEnd | None:
        stop_reason = install(self._guard)
        if stop_reason is not None:
            self._status.unmet("Installed", stop_reason)
            return aborted(stop_reason)
        if self._loaded.policy.plan.keeper and self._guard.plan.trigger == UNHELD:
            self._keepers.start(self._deps.reader.snapshot)
        if self._loaded.policy.steers_by_webhook:
            self._status.met("Installed", "Acknowledged", "the steering webhook is alive")
            return None
        self._status.met("Installed", "Acknowledged", "every live extender replica acknowledged the plan")
        self._deps.pause(APPROVALS_IN_FLIGHT)  # for pods that were approved before the replicas knew of the plan
        return None

    def _validate(self) -> PlanEnd | None:
        """Validate the plan against the whole cluster, read after every extender replica has acknowledged it."""
        stop_reason = retry_transient(
            self._deps, lambda: self._guard.check_process() or self._guard.check_still_active() or self._invalid()
        )
        self._watch.since = self._deps.clock.monotonic()
        if stop_reason is not None:
            self._status.unmet(VALIDATED, stop_reason)
            return aborted(stop_reason)
        self._status.met(VALIDATED, "Valid", "the plan is valid for the current cluster")
        self._deps.gate.running = self._guard.plan, self._guard.purpose
        return None

    def _invalid(self) -> StopReason | None:
        try:
            cluster = self._deps.reader.consistent()
            ledger = self._deps.ledger_store.read()
        except (api.ApiError, LedgerUnreadable) as error:
            return StopReason(word="unreadable", reason=f"the cluster could not be read again: {error}", passing=True)
        self._watch.validated = cluster
        deps = self._deps
        policy = self._loaded.policy
        context = deps.context(cluster, ledger, policy, deps.measure_plan(self._guard.plan, cluster), observing=False)
        refusal = validation.validate_plan(
            self._guard.plan, context, resting=self._resting, purpose=self._guard.purpose
        )
        if refusal is None:
            return None
        unread = refusal.rail in {validation.UNREADABLE, READABLE}
        plan = self._guard.plan
        scheduler = policy.scheduler
        if not unread and (
            refusal.rail == validation.DRIFT or end_state.check_end_state(plan, cluster, scheduler=scheduler)
        ):
            self._outdated_by = context
        reason = f"no longer valid: {refusal}"
        return StopReason(word=refusal.rail, reason=reason, passing=unread, overtaken=not unread)

    def _evict(self) -> PlanEnd | None:
        if not self._guard.plan.disruptions:
            return None
        seen = self._status.enter(PlanPhase.EVICTING, tries=_PHASE_WRITE_TRIES)
        stop_reason = DisruptionRunner(self._watch, self._status).take() if seen else _PHASE_UNWRITTEN
        if stop_reason is None:
            return None
        self._status.unmet("Evicted", stop_reason)
        return aborted(stop_reason)

    def _await_termination(self) -> PlanEnd | None:
        """Wait until every victim is gone."""
        while self._watch.evicted_at:
            _, progress = self._watch.look()
            self._status.show(progress)
            left = (*progress.standing, *progress.ending)
            if not left:
                self._status.met("Evicted", "Gone", "every victim is gone")
                break
            end = self._watch.end(progress, f"still terminating: {', '.join(map(str, left))}")
            if end is not None:
                return end
            self._deps.pause(POLL)
        return None

    def _realise(self) -> PlanEnd:
        """Wait until every pod that the plan places is bound."""
        self._status.enter(PlanPhase.REALISING)
        self._watch.since = self._deps.clock.monotonic()
        while True:
            cluster, progress = self._watch.look()
            self._status.show(progress)
            if progress.done and self._watch.failure is not None:
                return aborted(replace(self._watch.failure, reason=f"{self._watch.failure.reason}; the rest is done"))
            if progress.done:
                reason = f"every resize has room, and {_BOUND}" if self._guard.plan.resizes else _BOUND
                self._status.met("Realised", "Bound", reason)
                return PlanEnd(phase=PlanPhase.COMPLETED, reason=reason)
            end = self._watch.end(progress, f"timed out: {progress.missing}")
            if end is not None:
                return end
            if self._loaded.policy.plan.nominate:
                self._nominator.nominate(cluster)
            self._deps.pause(POLL)

"""Carries out one plan, in five stages. The first stage that fails ends the plan.

1. Install: the extender's replicas acknowledge the plan, and from then on reserve room for its pods.
2. Validate: the plan is checked against a fresh read of the cluster.
3. Evict: `evictions.py` evicts or surges the pods, and checks each step again.
4. Wait until the evicted pods are gone.
5. Wait until the planned pods are bound.

If validation fails because the cluster has changed, the plan may be repaired. Its new revision starts at stage 1.
Whatever the outcome, the plan is closed and the slot is freed. `plan_run.py` explains the slot and the gate.
"""

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Final

from descheduler.plans import end_reasons
from descheduler.plans.execution.evictions import DisruptionRunner, PlanProgressMonitor
from descheduler.plans.execution.guard import PlanGuard, SolveStop, retry_transient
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
from descheduler.records.store import RecordsUnreadable
from descheduler.solver.solution import Stop
from policies.eviction.checks.cluster import READABLE
from policies.eviction.checks.order import WorkloadOnNode
from policies.eviction.context import EvictionContext
from policies.model.loading import LoadedPolicy
from policies.plans import end_state, validation
from policies.plans.lifecycle import VALIDATED
from policies.values.cluster import Cluster
from policies.values.evictions import Refusal
from policies.values.plans import UNHELD, Plan, PlanPhase
from sources.kube import api
from sources.kube.decode.fields import MalformedObject

POLL: Final = 0.25
APPROVALS_IN_FLIGHT: Final = 1.0
_PHASE_WRITE_TRIES: Final = 4
_PHASE_UNWRITTEN: Final = StopReason(
    word=end_reasons.PLAN, reason="the plan's status could not be updated, so its evictions would go unreported"
)
_BOUND: Final = "every wanted pod is bound"


type Repair = Callable[[Plan, EvictionContext, Stop], Plan | None]


class PlanExecutor:
    """Executes one plan. The caller must have created the PlacementPlan and entered the gate.

    With `repair`, a plan that fails validation because pods or nodes changed gets up to `plan.repairs` new revisions.
    """

    def __init__(
        self,
        guard: PlanGuard,
        loaded: LoadedPolicy,
        *,
        resting: Mapping[WorkloadOnNode, float],
        repair: Repair | None,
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
        self._monitor = PlanProgressMonitor(guard, self._loaded, guard.deps.reader.snapshot)
        self._nominator = Nominator(guard.deps.api, guard.plan)
        self._keepers = PlanKeepers(guard.deps, guard.plan)
        self._end = FAILED

    def run(self) -> ExecutionResult:
        """Execute the plan and return its result. The plan is closed even if an exception interrupts it."""
        try:
            self._run_revision()
            while self._store_repaired_revision():
                self._run_revision()
        finally:
            self._status.close(self._end)
        return self.carried

    def _run_revision(self) -> None:
        with self._deps.reader.following(self._guard.plan) as surroundings:
            self._monitor.surroundings = surroundings
            try:
                self._end = self._run_stages()
            finally:
                self._keepers.end()
            if self._end.phase is PlanPhase.COMPLETED:
                return
            if self._keepers.why_missing:
                self._end = replace(self._end, reason=f"{self._end.reason}; {self._keepers.why_missing}")
            # A cool-down follows a validated plan that fails. One that disturbed no pod needs none.
            if self.carried.for_nothing:
                self._status.unmet(VALIDATED, StopReason(word=self._end.word, reason=self._end.reason))
            cluster, _ = self._monitor.look()
            self._nominator.take_back(cluster)

    def _run_stages(self) -> PlanEnd:
        # A stage returns the plan's end if it fails, and None if the plan goes on.
        return (
            self._install() or self._validate() or self._evict() or self._await_termination() or self._await_binding()
        )

    def _store_repaired_revision(self) -> bool:
        """Store a repaired revision of an outdated plan. Return False if the plan must end instead.

        Nothing has been evicted yet. The new revision must be acknowledged and validated like the first.
        """
        guard = self._guard
        deps = self._deps
        if self._repair is None or self._outdated_by is None or guard.plan.revision > self._loaded.policy.plan.repairs:
            return False
        stop = SolveStop(guard)
        repaired = self._repair(guard.plan, self._outdated_by, stop)
        # The repair took time. Meanwhile an operator may have aborted the plan, or this process lost the lead.
        stop_reason = stop.reason or retry_transient(deps, self._check_may_continue)
        if stop_reason is not None:
            self._end = aborted(stop_reason)
            return False
        if repaired is None:
            return False
        try:
            stored = deps.store.fill(repaired)
        except (api.ApiError, MalformedObject) as error:
            self._end = aborted(
                StopReason(word=end_reasons.PLAN, reason=f"the repaired plan could not be written: {error}")
            )
            return False
        report_repair(deps, guard.plan, stored, cause=self._end.reason)
        self._begin_revision(replace(guard, plan=stored))
        return True

    def _check_may_continue(self) -> StopReason | None:
        return self._guard.check_process() or self._guard.check_still_active()

    @property
    def carried(self) -> ExecutionResult:
        """The result of the execution so far: how the plan ended, and which pods it evicted."""
        status = self._status
        evicted = tuple(step for step in status.plan.disruptions if step.uid in self._monitor.evicted_at)
        return ExecutionResult(
            plan=status.plan, end=self._end, evicted=evicted, written=status.written, ours=status.ours
        )

    # ------------------------------------------------------------------ the stages

    def _install(self) -> PlanEnd | None:
        """Make the plan known to the extender's replicas, or to the steering webhook."""
        stop_reason = install(self._guard)
        if stop_reason is not None:
            self._status.unmet("Installed", stop_reason)
            return aborted(stop_reason)
        if self._loaded.policy.plan.keeper and self._guard.plan.trigger == UNHELD:
            # No extender reserves the room that this plan frees, so keeper pods hold it.
            self._keepers.start(self._deps.reader.snapshot)
        if self._loaded.policy.steers_by_webhook:
            self._status.met("Installed", "Acknowledged", "the steering webhook is alive")
            return None
        self._status.met("Installed", "Acknowledged", "every live extender replica acknowledged the plan")
        # A replica may have approved a pod just before it saw the plan. Validation must see where that pod is bound.
        self._deps.pause(APPROVALS_IN_FLIGHT)
        return None

    def _validate(self) -> PlanEnd | None:
        """Validate the plan against the whole cluster, read after every extender replica has acknowledged it."""
        stop_reason = retry_transient(self._deps, lambda: self._check_may_continue() or self._check_still_valid())
        self._monitor.since = self._deps.clock.monotonic()
        if stop_reason is not None:
            self._status.unmet(VALIDATED, stop_reason)
            return aborted(stop_reason)
        self._status.met(VALIDATED, "Valid", "the plan is valid for the current cluster")
        self._deps.gate.running = self._guard.plan, self._guard.purpose
        return None

    def _check_still_valid(self) -> StopReason | None:
        try:
            cluster = self._deps.reader.consistent()
            record_list = self._deps.record_store.read()
        except (api.ApiError, RecordsUnreadable) as error:
            return StopReason(word="unreadable", reason=f"the cluster could not be read again: {error}", passing=True)
        self._monitor.validated = cluster
        deps = self._deps
        plan = self._guard.plan
        load = deps.measure_plan(plan, cluster)
        context = deps.context(cluster, record_list, self._loaded.policy, load, observing=False)
        refusal = validation.validate_plan(plan, context, resting=self._resting, purpose=self._guard.purpose)
        if refusal is None:
            return None
        # A refusal for lack of data says nothing about the plan, so the check is tried again.
        unreadable = refusal.check in {validation.UNREADABLE, READABLE}
        if not unreadable and self._is_repairable(refusal, cluster):
            self._outdated_by = context
        reason = f"no longer valid: {refusal}"
        return StopReason(word=refusal.check, reason=reason, passing=unreadable, overtaken=not unreadable)

    def _is_repairable(self, refusal: Refusal, cluster: Cluster) -> bool:
        """Return whether pods or nodes have changed under the plan, so that another solve could fix it."""
        if refusal.check == validation.DRIFT:
            return True
        return bool(end_state.check_end_state(self._guard.plan, cluster, scheduler=self._loaded.policy.scheduler))

    def _evict(self) -> PlanEnd | None:
        """Evict or surge the pods that the plan moves, but only once its status says so."""
        if not self._guard.plan.disruptions:
            return None
        phase_written = self._status.enter(PlanPhase.EVICTING, tries=_PHASE_WRITE_TRIES)
        stop_reason = DisruptionRunner(self._monitor, self._status).take() if phase_written else _PHASE_UNWRITTEN
        if stop_reason is None:
            return None
        self._status.unmet("Evicted", stop_reason)
        return aborted(stop_reason)

    def _await_termination(self) -> PlanEnd | None:
        """Wait until every victim is gone."""
        while self._monitor.evicted_at:
            _, progress = self._monitor.look()
            self._status.show(progress)
            remaining = (*progress.standing, *progress.ending)
            if not remaining:
                self._status.met("Evicted", "Gone", "every pod that had to leave is gone")
                break
            end = self._monitor.end(progress, f"still terminating: {', '.join(map(str, remaining))}")
            if end is not None:
                return end
            self._deps.pause(POLL)
        return None

    def _await_binding(self) -> PlanEnd:
        """Wait until every pod that the plan places is bound."""
        self._status.enter(PlanPhase.REALISING)
        self._monitor.since = self._deps.clock.monotonic()
        while True:
            cluster, progress = self._monitor.look()
            self._status.show(progress)
            if progress.done:
                return self._conclude()
            end = self._monitor.end(progress, f"timed out: {progress.missing}")
            if end is not None:
                return end
            if self._loaded.policy.plan.nominate:
                self._nominator.nominate(cluster)
            self._deps.pause(POLL)

    def _conclude(self) -> PlanEnd:
        """Return the end of a plan that has nothing left to wait for."""
        # If a step failed, the plan has gone on without it. Such a plan did not do all that it promised.
        failure = self._monitor.failure
        if failure is not None:
            return aborted(replace(failure, reason=f"{failure.reason}; the rest is done"))
        reason = f"every resize has room, and {_BOUND}" if self._guard.plan.resizes else _BOUND
        self._status.met("Realised", "Bound", reason)
        return PlanEnd(phase=PlanPhase.COMPLETED, reason=reason)

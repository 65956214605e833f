"""Run a plan through its stages: install, validate, evict, wait for the victims to terminate and the pods to bind.

The checks come from `policies.plans` and the `PlanGuard`; `installation` and `disruptions` do the work of two stages.
Whatever the outcome, the plan is closed and the slot is freed.
"""

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Final, TypeAlias

from descheduler.ledger import LedgerUnreadable
from descheduler.plans.disruptions import DisruptionRunner, PlanProgressMonitor
from descheduler.plans.guard import AbortWatcher, PlanGuard, RepairStop, retry_transient
from descheduler.plans.installation import install
from descheduler.plans.nominations import Nominator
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
from policies.values.cluster import Cluster
from policies.values.evictions import EvictionRecord
from policies.values.plans import Plan, PlanPhase
from sources.kube import api
from sources.kube.decode_fields import MalformedObject

POLL: Final = 0.25
APPROVALS_IN_FLIGHT: Final = 1.0
_PHASE_WRITE_TRIES: Final = 4
_PHASE_UNWRITTEN: Final = StopReason(
    word="plan", reason="the phase could not be written, so nobody would know of the evictions"
)
_BOUND: Final = "every wanted pod is bound"


Repair: TypeAlias = Callable[[Plan, EvictionContext, Stop], Plan | None]


class PlanExecutor:
    """Executes one plan. The caller has created its object and entered the eviction gate.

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
        self._tools = guard.tools
        self._loaded = loaded
        self._resting = resting
        self._repair = repair
        self._begin_revision(guard)

    def _begin_revision(self, guard: PlanGuard) -> None:
        self._guard = guard
        self._outdated_by: EvictionContext | None = None
        self._journal = PlanStatusWriter(guard.tools, guard.plan)
        self._watch = PlanProgressMonitor(guard, self._loaded, guard.tools.sight.snapshot)
        self._nominator = Nominator(guard.tools.api, guard.plan)
        self._end = FAILED

    def run(self) -> ExecutionResult:
        """Carry the plan out and return how it ended; a plan that breaks down in between is closed as well."""
        try:
            self._run_revision()
            while self._revise():
                self._run_revision()
        finally:
            self._journal.close(self._end)
        return self.carried

    def _run_revision(self) -> None:
        with self._tools.sight.following(self._guard.plan) as self._watch.surroundings:
            self._end = self._stages()
            if self.carried.for_nothing:  # marked as not validated, so that no cool-down follows
                self._journal.unmet(VALIDATED, StopReason(word=self._end.word, reason=self._end.reason))
            if self._end.phase is not PlanPhase.COMPLETED:
                self._nominator.take_back(self._watch.look()[0])

    def _revise(self) -> bool:
        """Store a repaired revision of an outdated plan; False if the plan ends instead.

        Nothing was evicted yet, and the revision inherits no trust: it is acknowledged and validated like the first.
        """
        guard, tools = self._guard, self._tools
        if self._repair is None or self._outdated_by is None or guard.plan.revision > self._loaded.policy.plan.repairs:
            return False
        stop = RepairStop(AbortWatcher(guard))
        plan = self._repair(guard.plan, self._outdated_by, stop)
        stay = stop.reason or retry_transient(tools, lambda: guard.going() or guard.meant())
        if stay is not None:
            self._end = aborted(stay)
        if stay is not None or plan is None:
            return False
        try:
            stored = tools.store.fill(plan)
        except (api.ApiError, MalformedObject) as error:
            self._end = aborted(StopReason(word="plan", reason=f"the repaired plan could not be written: {error}"))
            return False
        report_repair(tools, guard.plan, stored, cause=self._end.reason)
        self._begin_revision(replace(guard, plan=stored))
        return True

    @property
    def carried(self) -> ExecutionResult:
        """Return how it ended."""
        journal = self._journal
        evicted = tuple(step for step in journal.plan.disruptions if step.uid in self._watch.evicted_at)
        return ExecutionResult(
            plan=journal.plan, end=self._end, evicted=evicted, written=journal.written, ours=journal.ours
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
        stay = install(self._guard)
        if stay is not None:
            self._journal.unmet("Installed", stay)
            return aborted(stay)
        self._journal.met("Installed", "Acknowledged", "every live replica of the extender shows it")
        self._tools.pause(APPROVALS_IN_FLIGHT)  # for pods that were approved before the replicas knew of the plan
        return None

    def _validate(self) -> PlanEnd | None:
        """Look at the whole cluster as it is now, which is newer than every acknowledgement."""
        stay = retry_transient(self._tools, lambda: self._guard.going() or self._guard.meant() or self._invalid())
        self._watch.since = self._tools.clock.monotonic()
        if stay is not None:
            self._journal.unmet(VALIDATED, stay)
            return aborted(stay)
        self._journal.met(VALIDATED, "Valid", "it holds on the cluster as it is now")
        return None

    def _invalid(self) -> StopReason | None:
        try:
            cluster = self._tools.sight.consistent()
            ledger = self._tools.keeper.read()
        except (api.ApiError, LedgerUnreadable) as error:
            return StopReason(word="unreadable", reason=f"the cluster could not be read again: {error}", passing=True)
        self._watch.validated = cluster
        situation = self._situation(cluster, ledger.records)
        refusal = validation.validate_plan(self._guard.plan, situation, resting=self._resting)
        if refusal is None:
            return None
        unread = refusal.rail in {validation.UNREADABLE, READABLE}
        plan, scheduler = self._guard.plan, situation.policy.scheduler
        if not unread and (
            refusal.rail == validation.DRIFT or end_state.check_end_state(plan, cluster, scheduler=scheduler)
        ):
            self._outdated_by = situation
        reason = f"not valid any more: {refusal}"
        return StopReason(word=refusal.rail, reason=reason, passing=unread, overtaken=not unread)

    def _situation(self, cluster: Cluster, records: tuple[EvictionRecord, ...]) -> EvictionContext:
        return EvictionContext(
            cluster=cluster,
            policy=self._loaded.policy,
            observing=False,
            records=records,
            own_namespace=self._tools.namespace,
            measured=self._tools.measured_nodes(),
        )

    def _evict(self) -> PlanEnd | None:
        if not self._guard.plan.disruptions:
            return None
        seen = self._journal.enter(PlanPhase.EVICTING, tries=_PHASE_WRITE_TRIES)
        stay = DisruptionRunner(self._watch, self._journal).take() if seen else _PHASE_UNWRITTEN
        if stay is None:
            return None
        self._journal.unmet("Evicted", stay)
        return aborted(stay)

    def _await_termination(self) -> PlanEnd | None:
        """Wait until every victim is gone."""
        while self._watch.evicted_at:
            _, progress = self._watch.look()
            self._journal.show(progress)
            left = (*progress.standing, *progress.ending)
            if not left:
                self._journal.met("Evicted", "Gone", "every victim is gone")
                break
            end = self._watch.end(progress, f"still terminating: {', '.join(map(str, left))}")
            if end is not None:
                return end
            self._tools.pause(POLL)
        return None

    def _realise(self) -> PlanEnd:
        """Wait until all wanted pods are bound."""
        self._journal.enter(PlanPhase.REALISING)
        self._watch.since = self._tools.clock.monotonic()
        while True:
            cluster, progress = self._watch.look()
            self._journal.show(progress)
            if progress.done:
                self._journal.met("Realised", "Bound", _BOUND)
                return PlanEnd(phase=PlanPhase.COMPLETED, reason=_BOUND)
            end = self._watch.end(progress, f"not in time: {progress.missing}")
            if end is not None:
                return end
            if self._loaded.policy.plan.nominate:
                self._nominator.nominate(cluster)
            self._tools.pause(POLL)

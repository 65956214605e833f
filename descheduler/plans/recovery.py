"""The leader's housekeeping: it closes abandoned plans, remembers recent plans and deletes old plans.

An abandoned plan is never resumed.
"""

import logging
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Final

from descheduler.plans import end_reasons, outcome
from descheduler.plans.dependencies import PlanDependencies
from descheduler.plans.execution.keeper_jobs import end_abandoned_keepers
from descheduler.plans.store import closed
from policies.eviction.checks.order import WorkloadOnNode
from policies.model.loading import LoadedPolicy
from policies.plans import lifecycle
from policies.plans.observed import repeats_observed
from policies.plans.progress import progress
from policies.plans.purposes.registry import purpose_of
from policies.values.cluster import Cluster
from policies.values.plans import Plan, PlanPhase
from sources.kube import api

_LOG: Final = logging.getLogger("descheduler.planning.succession")
# Arbitrary. A paused predecessor's create call may arrive at any time and leave an abandoned plan.
_RESCAN_SECONDS: Final = 60.0
_PAUSE_AFTER_ABORT: Final = 300.0  # after a manual abort, time for the operator to change the policy


@dataclass(frozen=True, slots=True, kw_only=True)
class UnwrittenResult:
    """A finished plan whose status has not been written yet.

    `word` is its `reason` label in metrics, and `counted` is whether the metrics already include it.
    """

    plan: Plan
    word: str
    counted: bool = False


@dataclass(slots=True)
class PlanRecovery:
    """Tracks the plans of one namespace that this process found or created."""

    deps: PlanDependencies
    _recent: tuple[Plan, ...] = ()
    _settled: bool = False
    _looked_at: float = field(default=float("-inf"))
    _doubtful_until: float = field(default=float("-inf"))
    _owed: dict[str, UnwrittenResult] = field(default_factory=dict)
    _trouble: str = ""

    def ready(self) -> bool:
        """Return whether this process is the leader and has closed all abandoned plans."""
        if not self.deps.leads():
            self._settled = False
            return False
        now = self.deps.clock.monotonic()
        if self._settled and now - self._looked_at < _RESCAN_SECONDS:
            return True
        self._looked_at = now
        closed_all = self._close_open()
        self._settled = closed_all and self.deps.clock.monotonic() >= self._doubtful_until
        if self._settled:
            self._owed.clear()  # these plans were never created
        return closed_all

    def recent(self) -> tuple[Plan, ...]:
        """Return the plans that were last listed, and those that have ended since."""
        return self._recent

    def schedule_scan(self, *, for_: float = 0.0) -> None:
        """Scan for open plans before the next attempt, and before every attempt in the next `for_` seconds."""
        self._settled = False
        self._doubtful_until = max(self._doubtful_until, self.deps.clock.monotonic() + for_)

    def queue_status_write(self, owed: UnwrittenResult, *, for_: float = 0.0) -> None:
        """Remember a final status that could not be written, to write it as soon as possible.

        If the call to create the plan got no answer, `for_` is how many seconds the object may still take to appear.
        """
        self._owed[owed.plan.name] = owed
        self.schedule_scan(for_=for_)

    def resting(self, loaded: LoadedPolicy, now: float) -> Mapping[WorkloadOnNode, float]:
        """Return the workload and node pairs that are cooling down after failed plans."""
        return lifecycle.failed_plan_cool_downs(self._recent, loaded.policy, now=now)

    def stopped_by_hand(self, now: float) -> bool:
        """Return whether an operator aborted a plan recently, including under a previous leader."""
        return any(
            plan.abort is not None
            and plan.phase is PlanPhase.ABORTED
            and abs(now - (plan.finished_at or 0)) < _PAUSE_AFTER_ABORT
            for plan in self._recent
        )

    def failed_lately(self, now: float, trigger: str) -> bool:
        """Return whether a plan with this trigger failed recently, including under a previous leader."""
        return any(
            plan.trigger == trigger
            and plan.phase in {PlanPhase.ABORTED, PlanPhase.TIMED_OUT}
            and abs(now - (plan.finished_at or 0)) < purpose_of(trigger).rest_after_failure
            for plan in self._recent
        )

    def has_shown(self, plan: Plan) -> bool:
        """Return whether recent observed plans place the same pods, including under a previous leader."""
        self.ready()  # a single run has not read them yet
        return repeats_observed(plan, self._recent)

    def remember(self, plan: Plan, loaded: LoadedPolicy) -> None:
        """Keep a finished plan, and delete expired ones."""
        self._recent = (*self._recent, plan)
        old = lifecycle.plans_to_prune(self._recent, loaded.policy, now=self.deps.reader.now())
        gone = {plan.uid for plan in old if self.deps.store.delete(plan)}
        self._recent = tuple(plan for plan in self._recent if plan.uid not in gone)

    def _close_open(self) -> bool:
        """Close every open plan and empty the slot; return False if any of that failed.

        Leadership is checked again after the plans are read, so that a new leader's plan is never closed.
        """
        deps = self.deps
        try:
            left = deps.slot.clear(leads=deps.leads)
            plans = deps.store.all()
            unfinished = [plan for plan in plans if not plan.phase.ended]
            cluster = deps.reader.consistent() if unfinished else None
        except api.ApiError as error:
            if str(error) != self._trouble:
                _LOG.warning("cannot check for unfinished plans, so no new plan is made: %s", error)
            self._trouble = str(error)
            return False
        self._trouble = ""
        if not deps.leads():
            return False
        if left.plan is not None:
            _LOG.info("removed plan %s from the slot; it was held by %s", left.plan, left.holder)
        ends = [self._close(plan, cluster) for plan in unfinished if cluster is not None]
        done = {plan.uid: plan for plan in ends if plan is not None}
        self._recent = tuple(done.get(plan.uid, plan) for plan in plans)
        return len(done) == len(unfinished)

    def _close(self, plan: Plan, cluster: Cluster) -> Plan | None:
        end_abandoned_keepers(self.deps, plan, cluster)
        owed = self._owed.get(plan.name)
        wanted = _taken_over(plan, cluster) if owed is None else _as_owed(plan, owed.plan)
        ended = self.deps.store.close(wanted)
        if ended is not None:
            self._owed.pop(plan.name, None)
        if ended is not wanted:
            return ended
        if owed is None or not owed.counted:
            word = end_reasons.TAKEN_OVER if owed is None else owed.word
            self.deps.metrics.ended(ended, outcome=str(ended.phase), word=word)
        # The event writer skips events that were already written when the plan ended.
        self.deps.events.tell(outcome.end_events(ended, self.deps.namespace))
        return ended


def _taken_over(plan: Plan, cluster: Cluster) -> Plan:
    phase, reason = lifecycle.orphaned_plan_outcome(plan, cluster)
    if phase is PlanPhase.COMPLETED:
        plan = replace(plan, progress=progress(plan, cluster).counts)
    return closed(plan, phase, reason, at=cluster.now)


def _as_owed(plan: Plan, owed: Plan) -> Plan:
    """Return the stored plan, updated with the final status that could not be written earlier."""
    ended = closed(plan, owed.phase, owed.reason, at=owed.finished_at or owed.started_at)
    return replace(ended, progress=owed.progress, conditions=owed.conditions)

"""Tracks the surges that a running plan has started. The `Mover` carries out their steps."""

import math
from collections.abc import Callable
from dataclasses import replace
from typing import Final

from descheduler.ledger.keeper import Ledger, on_one_clock
from descheduler.plans.guard import PlanGuard
from descheduler.plans.outcome import StopReason
from policies.eviction.context import EvictionContext
from policies.eviction.moves import PLAN_ACTIVE, last_refusal, surge_of
from policies.eviction.rails.cluster import READABLE
from policies.values.evictions import Candidate, EvictionRecord, Refusal, Victim
from policies.values.plans import PlanEntry
from policies.values.surges import Cause, SurgePhase
from sources.kube import api

SURGE_FAILED: Final = "surge-failed"
_REPLACED: Final = frozenset({SurgePhase.LANDED, SurgePhase.EVICTING})
_STEP_EVERY: Final = 2.0  # seconds; each step lists the workload's pods


class PlanSurges:
    """Advances a plan's unfinished surges concurrently.

    `evicted` is called with each step whose old pod was evicted.
    """

    def __init__(self, guard: PlanGuard, *, evicted: Callable[[PlanEntry], None]) -> None:
        # Measurements decide whether a move begins, not whether it ends.
        self._guard = replace(guard, good_until=math.inf)
        self._deps = guard.deps
        self._evicted = evicted
        self._mover = guard.deps.mover()
        self._stepped_at = -math.inf
        self.open: dict[PlanEntry, EvictionRecord] = {}
        self.begun = False

    def follow(self, step: PlanEntry, record: EvictionRecord) -> None:
        """Start tracking a step whose pod was just detached."""
        self.open[step] = record
        self.begun = True

    def advance(self) -> StopReason | None:
        """Advance the surges if that is due. Return a stop reason if one has failed or the plan must stop."""
        now = self._deps.clock.monotonic()
        if now - self._stepped_at < _STEP_EVERY:
            return None
        self._stepped_at = now
        if (stop_reason := self._guard.check_process() or self._guard.check_not_halted()) is not None:
            return stop_reason
        for step in list(self.open):
            if (stop_reason := self._guard.check_process() or self._advance(step)) is not None:
                return stop_reason
        return None

    def give_back(self, why: str) -> None:
        """Undo the unfinished surges. If that fails, a later cycle sees that their plan has ended and undoes them."""
        while self.open:
            _, record = self.open.popitem()
            self._mover.give_back(record, Cause.PLAN_ENDED, f"the plan {self._guard.plan.name} has ended: {why}")

    def _advance(self, step: PlanEntry) -> StopReason | None:
        record = self.open[step] = self._mover.advance(
            self.open[step], recheck=self._recheck, records=self.open.values()
        )
        surge = surge_of(record)
        if not record.surging:
            del self.open[step]
        if surge.phase is SurgePhase.DONE:
            self._evicted(step)
        elif not record.surging or surge.phase is SurgePhase.GIVING_BACK:
            return StopReason(word=SURGE_FAILED, reason=f"the surge of {step} ended: {surge.message}")
        return None

    def _recheck(self, candidate: Candidate, ledger: Ledger) -> Refusal | None:
        """Check the plan's rails against fresh state before a surge evicts its pod.

        If the plan must stop, a temporary refusal is returned, and the plan's next poll undoes the surge.
        """
        deps, policy = self._deps, self._deps.policy().policy
        if self._guard.purpose.indivisible and (why := self._why_wait(candidate.pod.uid)) is not None:
            return Refusal(PLAN_ACTIVE, why)
        try:
            fresh = deps.reader.fresh(Victim(candidate=candidate, destination=None))
        except api.ApiError as error:
            return Refusal(READABLE, f"the cluster could not be read again: {error}")
        if (stop_reason := self._guard.check_still_active()) is not None:
            return Refusal(READABLE, stop_reason.reason)
        cluster, ledger = on_one_clock(fresh, ledger)
        context = EvictionContext(
            cluster=cluster,
            policy=policy,
            observing=False,
            records=ledger.records,
            own_namespace=deps.namespace,
            measured=deps.measured_nodes(),
            controls=deps.controls.read(policy),
        )
        return last_refusal(candidate, self._guard.purpose.with_limits(context))

    def _why_wait(self, uid: str) -> str | None:
        """Return why a pod of an indivisible plan must not be evicted yet, or None.

        The whole plan can be undone until its first eviction, so that waits for all replacements. The pods then go in
        the plan's order.
        """
        for step, record in self.open.items():
            if step.uid != uid and surge_of(record).phase not in _REPLACED:
                return f"the replacement of {step} is not Ready yet"
        first = next(iter(self.open))
        return None if first.uid == uid else f"{first} is evicted first"

"""Tracks the surges that a running plan has started. The `SurgeRunner` carries out their steps."""

import math
from collections.abc import Callable, Collection
from dataclasses import replace
from typing import Final

from descheduler.plans.execution.guard import PlanGuard
from descheduler.plans.outcome import StopReason
from descheduler.records.store import RecordList
from policies.eviction.checks.cluster import READABLE
from policies.eviction.checks.work_in_progress import may_be_worker
from policies.eviction.known_load import KnownLoad
from policies.plans.trimming import victim_is_running
from policies.plans.validation import check_awaited_room
from policies.surge.last_check import PLAN_ACTIVE, last_refusal
from policies.surge.transitions import surge_of
from policies.surge.waiting import cause_of_ending
from policies.values.cluster import Cluster
from policies.values.evictions import Candidate, EvictionRecord, Refusal, Victim
from policies.values.plans import PlanEntry
from policies.values.surges import Cause, Surge, SurgePhase

SURGE_FAILED: Final = "surge-failed"
"""A replacement did not start. The steps that did not depend on it were carried out.

What to do: Find out why the named pod did not start.
"""
_REPLACED: Final = frozenset({SurgePhase.LANDED, SurgePhase.EVICTING})
_STEP_EVERY: Final = 2.0  # seconds; each step lists the workload's pods


class PlanSurges:
    """Advances a plan's unfinished surges concurrently.

    `evicted` is called with each step whose old pod was evicted. `failed` is called with each that was undone, and
    returns why the whole plan must stop, if it must.
    """

    def __init__(
        self,
        guard: PlanGuard,
        *,
        evicted: Callable[[PlanEntry], None],
        failed: Callable[[PlanEntry, Surge, StopReason], StopReason | None],
    ) -> None:
        # Measurements decide whether a move begins, not whether it ends.
        self._guard = replace(guard, good_until=math.inf)
        self._deps = guard.deps
        self._evicted = evicted
        self._failed = failed
        self._surge_runner = guard.deps.surge_runner()
        self._stepped_at = -math.inf
        self.open: dict[PlanEntry, EvictionRecord] = {}
        self.begun = False
        self._load: KnownLoad | None = None
        self._cleared: set[str] = set()  # the UIDs of the pods that wait only for those that leave with them

    def follow(self, step: PlanEntry, record: EvictionRecord) -> None:
        """Start tracking a step whose pod was just detached."""
        self.open[step] = record
        self.begun = True

    def advance(self, cluster: Cluster | None = None) -> StopReason | None:
        """Advance the surges if that is due. Return a stop reason if the plan must stop.

        `cluster` has the plan's pods. An exchange's other half is measured before the first half becomes final.
        So is a worker, which may take a task while its replacement starts.
        """
        now = self._deps.clock.monotonic()
        if now - self._stepped_at < _STEP_EVERY:
            return None
        self._stepped_at = now
        if cluster is not None and (self._guard.is_indivisible or self._moves_worker(cluster)):
            self._load = self._deps.measure_plan(self._guard.plan, cluster)
        if (stop_reason := self._guard.check_process() or self._guard.check_not_halted()) is not None:
            return stop_reason
        for step in filter(self.open.__contains__, list(self.open)):  # a failure may end others
            if (stop_reason := self._guard.check_process() or self._advance(step)) is not None:
                return stop_reason
            if step in self.open:
                continue
            # This surge has ended, so the pods that leave the node together with it follow at once.
            for other in self._companions(step.source or ""):
                if other in self.open and (stop_reason := self._advance(other)) is not None:
                    return stop_reason
        return None

    def _moves_worker(self, cluster: Cluster) -> bool:
        pods = (cluster.pods[step.uid] for step in self.open if step.uid in cluster.pods)
        return any(may_be_worker(pod, cluster, self._deps.policy().policy) for pod in pods)

    def give_back(self, why: str, *, keep: Collection[PlanEntry] = ()) -> bool:
        """Undo the unfinished surges except `keep`. Return False if one is left for the cycles after the plan's end."""
        text = f"the plan {self._guard.plan.name} {'goes on without it' if keep else 'has ended'}: {why}"
        undone = True
        for step in [opened for opened in reversed(self.open) if opened not in keep]:
            record = self.open.pop(step)
            cause = cause_of_ending(record, self._deps.policy().policy, now=self._deps.reader.now())
            undone &= not self._surge_runner.give_back(record, cause, text).surging
        return undone

    def _advance(self, step: PlanEntry) -> StopReason | None:
        self._cleared.discard(step.uid)
        record = self.open[step] = self._surge_runner.advance(
            self.open[step], recheck=self._recheck, records=self.open.values(), has_successor=self._has_successor(step)
        )
        surge = surge_of(record)
        if not record.surging:
            del self.open[step]
        if surge.phase is SurgePhase.DONE:
            self._evicted(step)
        elif not record.surging or surge.phase is SurgePhase.GIVING_BACK:
            why = StopReason(word=SURGE_FAILED, reason=f"the surge of {step} ended: {surge.message}")
            return why if record.surging else self._failed(step, surge, why)  # cycles retry an undo after the plan
        return None

    def _has_successor(self, step: PlanEntry) -> bool:
        """Return whether a later step takes another pod of the same workload."""
        alike = [other.uid for other in self._guard.plan.disruptions if other.workload == step.workload]
        return alike[-1:] != [step.uid]

    def spare(self, steps: tuple[PlanEntry, ...]) -> None:
        """Undo the surges that the plan no longer needs."""
        for step in filter(self.open.__contains__, steps):
            self._surge_runner.give_back(self.open.pop(step), Cause.PLAN_ENDED, "no pod needs its room any more")

    def _companions(self, node: str) -> list[PlanEntry]:
        return [step for step in self._guard.purpose.leaving_together(self._guard.plan, node) if step in self.open]

    def _recheck(self, candidate: Candidate, record_list: RecordList) -> Refusal | None:
        """Let a pod go once it has passed its last check, and so have all that must leave with it."""
        others = [step for step in self._companions(candidate.node) if step.uid != candidate.pod.uid]
        if late := next((step for step in others if surge_of(self.open[step]).phase not in _REPLACED), None):
            return Refusal(PLAN_ACTIVE, f"the replacement of {late} is not Ready yet")
        if (refusal := self._check_again(candidate, record_list)) is not None:
            return refusal
        self._cleared.add(candidate.pod.uid)
        held = next((step for step in others if step.uid not in self._cleared), None)
        return None if held is None else Refusal(PLAN_ACTIVE, f"{held} leaves with it, and may not go yet")

    def _check_again(self, candidate: Candidate, record_list: RecordList) -> Refusal | None:
        """Check the plan's safety checks against fresh state before a surge evicts its pod.

        If the plan must stop, a temporary refusal is returned, and the plan's next poll undoes the surge.
        """
        if self._guard.is_indivisible and (why := self._why_wait(candidate.pod.uid)) is not None:
            return Refusal(PLAN_ACTIVE, why)
        plan = self._guard.plan
        purpose = self._guard.purpose
        deps = self._deps
        freed = candidate.node if self._companions(candidate.node) else None  # a destination's pods are read anew
        context = deps.reread(
            Victim(candidate=candidate, destination=freed), record_list, deps.policy().policy, load=self._load
        )
        if isinstance(context, Refusal):
            return context
        if (stop_reason := self._guard.check_still_active()) is not None:
            return Refusal(READABLE, stop_reason.reason)
        context = purpose.with_limits(context)
        target = next((step.target for step in plan.entries if step.uid == candidate.pod.uid), None)
        if any(step.source == target and victim_is_running(step, context.cluster) for step in plan.disruptions):
            context = replace(context, samples=replace(context.samples, overloading={}))  # load is yet to leave it
        if (
            refusal := last_refusal(candidate, context) or purpose.check_room(plan, candidate.node, context)
        ) is not None:
            return refusal
        if self._guard.is_indivisible:  # its other step counts on this surge, whose record `record_list` lacks
            own = (record for record in self.open.values() if record.pod_uid == candidate.pod.uid)
            context = replace(context, records=(*context.records, *own))
        return check_awaited_room(plan, candidate.node, context, purpose)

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

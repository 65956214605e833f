"""How a plan ends, and how it is reported in its status, in events and in the log."""

import logging
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final

from descheduler.plans import end_reasons
from descheduler.plans.dependencies import PlanDependencies
from descheduler.plans.store import closed
from descheduler.reporting import event_reasons
from descheduler.reporting.events import Notice, about_pod
from policies.plans.observed import describe_unlisted
from policies.plans.progress import Progress
from policies.values.plans import Plan, PlanAction, PlanCondition, PlanEntry, PlanPhase, Tie
from policies.values.pods import Pod

_LOG: Final = logging.getLogger("descheduler.planning.journal")

_TELLING_LOG: Final = logging.getLogger("descheduler.planning.telling")

ABORT_REQUESTED: Final = "abort-requested"
"""Somebody ran `bayplan plan abort`, or set `spec.abort`.

What to do: Expect no new plan for five minutes.
"""
OVERTAKEN: Final = "overtaken"
"""The cluster changed under the plan, which is normal after a rollout or the loss of a node.

What to do: If pods that bypass the extender keep taking the reserved capacity, narrow `scope`.
"""

_CLOSE_TRIES: Final = 2  # if all fail, the status is written before the next plan
_AGAIN: Final = 0.5

_REASONS: Final = {
    PlanPhase.COMPLETED: event_reasons.PLAN_COMPLETED,
    PlanPhase.TIMED_OUT: event_reasons.PLAN_TIMED_OUT,
    PlanPhase.ABORTED: event_reasons.PLAN_ABORTED,
}


@dataclass(frozen=True, slots=True, kw_only=True)
class StopReason:
    """The reason why a plan must stop. `word` is a metric label, and `reason` is the message for users.

    `passing` marks a transient cause, such as an unreachable API server. `overtaken` means that pods or nodes changed
    under the plan; nothing failed, and a new plan may succeed.
    """

    word: str
    reason: str
    passing: bool = False
    overtaken: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanEnd:
    """A plan's final phase and the reason for it.

    `word` is a metric label, and is empty for a completed plan. `overtaken` means that changes to pods or nodes
    invalidated the plan.
    """

    phase: PlanPhase
    word: str = ""
    reason: str = ""
    overtaken: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class ExecutionResult:
    """The result of executing a plan: its final state, why it ended and the entries that were evicted.

    `written` is False if the final status is not stored yet. `ours` is False if the next leader closes the plan.
    """

    plan: Plan
    end: PlanEnd
    evicted: tuple[PlanEntry, ...] = ()
    written: bool = True
    ours: bool = True

    @property
    def for_nothing(self) -> bool:
        """Whether cluster changes invalidated the plan before its first eviction."""
        return self.end.overtaken and not self.evicted


FAILED = PlanEnd(
    phase=PlanPhase.ABORTED, word=end_reasons.FAILED, reason="the descheduler failed while executing the plan"
)


def aborted(stop_reason: StopReason) -> PlanEnd:
    return PlanEnd(
        phase=PlanPhase.ABORTED, word=stop_reason.word, reason=stop_reason.reason, overtaken=stop_reason.overtaken
    )


def overtaken(progress: Progress) -> StopReason | None:
    """Return a stop reason if cluster changes have invalidated the plan."""
    return None if progress.abort is None else StopReason(word=OVERTAKEN, reason=progress.abort, overtaken=True)


class PlanStatusWriter:
    """Holds a running plan's phase, progress and conditions, and writes them to its status."""

    def __init__(self, deps: PlanDependencies, plan: Plan) -> None:
        self.plan = plan
        self.written = False
        self.ours = True
        self._deps = deps

    def enter(self, phase: PlanPhase, *, tries: int = 1) -> bool:
        """Set the plan's phase. Return False if the status could not be written."""
        self.plan = replace(self.plan, phase=phase)
        for left in reversed(range(tries)):
            if self._deps.store.write(self.plan):
                return True
            if left:
                self._deps.pause(_AGAIN)
        return False

    def show(self, progress: Progress) -> None:
        """Record how many pods have been placed, moved and evicted."""
        self.plan = replace(self.plan, progress=progress.counts)
        self._deps.store.progress(self.plan)

    def met(self, kind: str, word: str, message: str) -> None:
        """Set a condition to true."""
        self._mark(PlanCondition(kind=kind, met=True, reason=word, message=message, at=self._deps.reader.now()))

    def unmet(self, kind: str, stop_reason: StopReason) -> None:
        at = self._deps.reader.now()
        self._mark(PlanCondition(kind=kind, met=False, reason=stop_reason.word, message=stop_reason.reason, at=at))

    def close(self, end: PlanEnd) -> None:
        """Write the plan's final status and free the slot.

        Either write is enough to make the extender release all reservations.

        Afterwards, `written` says whether the status was stored. `ours` is False if the next leader must report the
        result.
        """
        wanted = closed(self.plan, end.phase, end.reason, at=self._deps.reader.now())
        self.plan = wanted
        found = self._deps.store.close(wanted)
        freed = self._deps.slot.free()
        for _ in range(_CLOSE_TRIES):
            if found is None or not freed:
                self._deps.pause(_AGAIN)
                found = found or self._deps.store.close(wanted)
                freed = freed or self._deps.slot.free()
        self.ours = found is wanted or self._deps.leads()
        self.written = found is not None
        self.plan = wanted if found is None else replace(found, reason=found.reason or wanted.reason)
        _LOG.info("plan %s: %s %s", self.plan.name, self.plan.phase, self.plan.reason)

    def _mark(self, condition: PlanCondition) -> None:
        others = tuple(other for other in self.plan.conditions if other.kind != condition.kind)
        self.plan = replace(self.plan, conditions=(*others, condition))


def log_entries(plan: Plan) -> None:
    """Log what a plan does, or would do, with each pod."""
    for entry in plan.entries:
        would = " (observed)" if plan.observing else ""
        _TELLING_LOG.info(
            "%s%s", _describe_entry(entry, plan), would, extra={"plan": plan.name, "action": entry.action.value}
        )


def start_events(plan: Plan, namespace: str, *, unlisted: Sequence[str] = ()) -> Iterator[Notice]:
    verb = "would " if plan.observing else ""
    grown = f"resize {plan.resizes}, " if plan.resizes else ""
    moves = sum(entry.action is PlanAction.MOVE for entry in plan.entries)
    evicts = sum(entry.action is PlanAction.EVICT for entry in plan.entries)
    words = f"{verb}{grown}place {plan.seats}, move {moves}, evict {evicts} pods (trigger {plan.cause})"
    plan_reason = event_reasons.PLAN_OBSERVED if plan.observing else event_reasons.PLAN_INSTALLED
    pod_reason = event_reasons.WOULD_PLAN if plan.observing else event_reasons.PLANNED
    yield _about_plan(plan, namespace, plan_reason, words + _needs(unlisted, reader=namespace))
    for entry in plan.entries:
        message = _describe_entry(entry, plan, _needs(unlisted, reader=entry.namespace))
        yield _about_pod(entry, plan, pod_reason, message)


def _needs(unlisted: Sequence[str], *, reader: str) -> str:
    return f"; {describe_unlisted(unlisted, reader=reader)}" if unlisted else ""


def report_repair(deps: PlanDependencies, before: Plan, after: Plan, *, cause: str) -> None:
    """Count and log a repair, and write events for the plan and for the pods whose entries changed."""
    words = f"revision {after.revision} replaces the previous one, which is {cause}"
    _LOG.info("plan %s: %s", after.name, words)
    log_entries(after)
    deps.metrics.repairs.inc()
    old = {(entry.uid, entry.target) for entry in before.entries}
    planned = {entry.uid for entry in after.entries}
    news = [(entry, _describe_entry(entry, after)) for entry in after.entries if (entry.uid, entry.target) not in old]
    news += [
        (entry, f"{entry} is no longer in plan {after.name}") for entry in before.entries if entry.uid not in planned
    ]
    notices = [_about_plan(after, deps.namespace, event_reasons.PLAN_REPAIRED, words)]
    notices += [_about_pod(entry, after, event_reasons.PLAN_REPAIRED, text) for entry, text in news]
    deps.events.tell(replace(notice, key=after.version) for notice in notices)


def end_events(plan: Plan, namespace: str, evicted: Iterable[PlanEntry] = ()) -> Iterator[Notice]:
    warns = plan.phase is not PlanPhase.COMPLETED
    words = plan.reason or str(plan.phase)
    yield _about_plan(plan, namespace, _REASONS[plan.phase], words, warns=warns)
    gone = {entry.uid for entry in evicted}
    for entry in plan.entries:
        if warns and not entry.disrupts:
            text = f"plan {plan.name} no longer reserves room on {entry.target}: {words}"
            yield _about_pod(entry, plan, _REASONS[plan.phase], text)
        elif entry.uid in gone:
            yield _about_pod(entry, plan, event_reasons.EVICTED, _describe_entry(entry, plan))


def no_plan_events(pods: Iterable[Pod], why: str, *, key: str = "") -> Iterator[Notice]:
    """Yield a NoPlan event for each pod that no plan could place. One with another `key` does not hold it back."""
    for pod in pods:
        what = "places it" if pod.node is None else "finds another node for it"
        what = what if pod.deferred is None else "makes room for its resize"
        yield about_pod(pod, reason=event_reasons.NO_PLAN, message=f"no plan {what}: {why}", key=key)


def _describe_entry(entry: PlanEntry, plan: Plan, needs: str = "") -> str:
    match entry.action:
        case PlanAction.PLACE:
            what = f"{'gets room for its resize on' if entry.tie is Tie.RESIZE else 'goes to'} {entry.target}"
        case PlanAction.MOVE:
            what = f"moves from {entry.source} to {entry.target}{', replacement first,' if entry.surge else ''}"
        case _:
            what = f"leaves {entry.source}"
    return f"{entry} {what} by plan {plan.name}{needs}. {entry.reason} (policy {plan.policy_hash})"


def _about_plan(plan: Plan, namespace: str, reason: str, message: str, *, warns: bool = False) -> Notice:
    return Notice(
        kind="PlacementPlan",
        namespace=namespace,
        name=plan.name,
        uid=plan.uid,
        reason=reason,
        message=message,
        type="Warning" if warns else "Normal",
    )


def _about_pod(entry: PlanEntry, plan: Plan, reason: str, message: str) -> Notice:
    return Notice(
        kind="Pod",
        namespace=entry.namespace,
        name=entry.pod,
        uid=entry.uid,
        reason=reason,
        message=message,
        key=plan.name,
    )

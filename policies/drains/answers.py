"""The webhook's answer to an eviction, and what it notes for the leader."""

from dataclasses import dataclass, replace
from typing import Final

from policies.drains import eligibility
from policies.drains.deadlines import deadline_of
from policies.drains.holds import why_waiting
from policies.eviction.context import EvictionContext
from policies.eviction.verdict.copies import why_never_evicted
from policies.values.drains import NOTE_EVERY, Drainer, EvictionHold, EvictionRequest, HoldPhase, PassCause
from policies.values.formatting import format_duration
from policies.values.pods import Pod
from policies.values.status import State

_MOST_ATTEMPTS: Final = 3  # or a script that starts a short drain again and again would never get the pod


@dataclass(frozen=True, slots=True)
class Answer:
    """Whether the caller must retry, and why. `reason` is one of a few words. `note` is a hold to write."""

    reason: str
    message: str
    held: bool = False
    note: EvictionHold | None = None


def answer_eviction(request: EvictionRequest, pod: Pod, hold: EvictionHold | None, context: EvictionContext) -> Answer:
    """Answer a request to evict a pod, given the pod's latest hold. A dry run always passes, and notes nothing."""
    answer = _answer(request, pod, hold, context)
    if not request.dry_run:
        return answer
    return Answer("dry-run", f"would be held: {answer.message}" if answer.held else f"would pass: {answer.message}")


def _answer(request: EvictionRequest, pod: Pod, hold: EvictionHold | None, context: EvictionContext) -> Answer:
    if request.opts_out or request.caller.startswith(f"system:serviceaccount:{context.own_namespace}:bayplan-"):
        return Answer("own", "the eviction is Bayplan's own, or opts out")
    if context.cluster.unreadable:
        kind, why = next(iter(context.cluster.unreadable.items()))
        return Answer("blind", f"{kind} could not be read: {why}")
    if pod.detached and pod.ready and (veto := why_never_evicted(pod, context)):
        return Answer("veto", veto, held=True)  # the PDB counts the replacement, and would let the pod go
    halt = eligibility.find_drain_halt(context.policy, context.controls)
    if halt is not None and halt.state is not State.OBSERVING:
        return Answer("halted", halt.message)
    if hold is None or _is_over(hold, context):
        return _answer_first(request, pod, hold, context)
    note = replace(hold, retried_at=context.now) if context.now - hold.last_request_at >= NOTE_EVERY else None
    return replace(_answer_retry(request, pod, hold, context), note=note)


def _is_over(hold: EvictionHold, context: EvictionContext) -> bool:
    """Return whether a request belongs to a new drain. No leader may have been there to end the hold."""
    abandoned = hold.is_silent(context.now) and context.now >= deadline_of(hold, context.policy.drains)
    return hold.ended or abandoned or (hold.observed and not context.observing)


def _answer_first(request: EvictionRequest, pod: Pod, last: EvictionHold | None, context: EvictionContext) -> Answer:
    if why := eligibility.why_not_held(pod, context):
        return Answer("not-held", why)
    if last is not None and (last.observed or last.cause is PassCause.HALTED or last.caller != request.caller):
        last = None
    if last is not None and _never_waits(last, pod, context):
        return Answer("no-retries", f"{request.caller} did not wait for the last replacement")
    hold = EvictionHold(
        pod_uid=pod.uid,
        pod=pod.name,
        namespace=pod.namespace,
        node=pod.node or "",
        workload=context.cluster.workload_of.get(pod.uid),
        caller=request.caller,
        requested_at=context.now,
        attempt=1 if last is None else last.attempt + 1,
        observed=context.observing,
    )
    if context.observing:
        return Answer("observing", "eviction.mode is observe", note=hold)
    return Answer("waiting", "a replacement starts first; retry until it is Ready", held=True, note=hold)


def _never_waits(last: EvictionHold, pod: Pod, context: EvictionContext) -> bool:
    """Return whether a caller would be refused in each of its runs. That costs it nothing if a PDB refuses it too."""
    asked_once = last.drainer is Drainer.UNKNOWN and not last.retried_at
    return (asked_once or last.attempt >= _MOST_ATTEMPTS) and eligibility.is_evictable(pod, context)


def _answer_retry(request: EvictionRequest, pod: Pod, hold: EvictionHold, context: EvictionContext) -> Answer:
    if context.observing:
        return Answer("observing", "eviction.mode is observe")
    # Nothing is known about how long a second caller waits.
    own = hold if request.caller == hold.caller else replace(hold, deadline=0.0)
    left = deadline_of(own, context.policy.drains) - context.now
    if left <= 0:
        return Answer("deadline", "the deadline has passed")
    why = eligibility.why_out_of_scope(pod, context) or eligibility.why_not_serving(pod, context)
    if why or (hold.phase is HoldPhase.PASSING and hold.cause is not PassCause.HALTED):
        return Answer("not-held", why or hold.message)
    if hold.phase is HoldPhase.GIVING_BACK:
        why = "its surge is being undone"  # the replacement is about to go, and its PDB still counts it
    elif pod.detached is None:
        why = hold.message or "a replacement starts first"
    elif (why := why_waiting(hold, pod, context)) is None:
        return Answer("replaced", "the replacement is Ready")
    return Answer("waiting", f"{why}; retry, for at most {format_duration(max(left, 1.0))} more", held=True)

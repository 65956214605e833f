"""The webhook's answer to an eviction, and what it notes for the leader."""

import math
from dataclasses import dataclass, replace
from typing import Final

from policies.drains import add_ons, answer_reasons, callers, eligibility, stranded
from policies.drains.deadlines import deadline_of, end_by_notice, identify_drainer
from policies.drains.holds import hidden_siblings, steady_after, why_waiting
from policies.drains.new_nodes import why_no_node_comes, why_room_stays_short
from policies.drains.notices import is_draining, notice_of, shutdown_time, spare_time
from policies.drains.room import SHORT_OF_ROOM
from policies.drains.surroundings import Surroundings
from policies.eviction.checks.two_copies import why_never_evicted
from policies.eviction.context import EvictionContext
from policies.values.drains import NOTE_EVERY, Drainer, EvictionHold, EvictionRequest, HoldPhase, PassCause
from policies.values.formatting import format_duration
from policies.values.pods import Pod
from policies.values.status import State

_UNDONE_WITHIN: Final = 20.0  # seconds past the deadline; then a drain goes on, even without a leader


@dataclass(frozen=True, slots=True)
class Answer:
    """Whether the caller must retry, and why. `reason` is one of a few words. `note` is a hold to write."""

    reason: str
    message: str
    held: bool = False
    note: EvictionHold | None = None
    quiet: bool = False  # the caller should retry without a word to its user


_UNDO_FIRST: Final = Answer(
    answer_reasons.WAITING, "the workload's other surges are being undone first; retry", held=True
)
_UNKNOWN_CALLER: Final = Answer(answer_reasons.NO_RETRIES, "the caller is not known to retry, so it is not delayed")
_TIMED_OUT: Final = Answer(PassCause.DEADLINE.value, "the deadline has passed")
_NO_TIME: Final = Answer(
    answer_reasons.NOTICE, "the node may be switched off soon, and the pod needs that time to shut down"
)


def answer_eviction(
    request: EvictionRequest,
    pod: Pod,
    hold: EvictionHold | None,
    context: EvictionContext,
    surroundings: Surroundings,
) -> Answer:
    """Answer a request to evict a pod, given the pod's latest hold. A dry run always passes, and notes nothing."""
    answer = _answer(request, pod, hold, context, surroundings)
    if not request.dry_run:
        return answer
    return Answer(
        answer_reasons.DRY_RUN, f"would be held: {answer.message}" if answer.held else f"would pass: {answer.message}"
    )


def _answer(
    request: EvictionRequest, pod: Pod, hold: EvictionHold | None, context: EvictionContext, surroundings: Surroundings
) -> Answer:
    if answer := _answer_without_hold(request, pod, context):
        return answer
    if hold is None or _is_over(hold, context):
        return _find_needless(request, pod, context, surroundings) or _answer_first(
            request, pod, hold, context, surroundings
        )
    note = _note_retry(request, pod, hold, context, surroundings)
    return replace(_answer_retry(request, pod, note or hold, context, surroundings), note=note)


def _answer_without_hold(request: EvictionRequest, pod: Pod, context: EvictionContext) -> Answer | None:
    if request.opts_out or request.caller.startswith(f"system:serviceaccount:{context.own_namespace}:bayplan-"):
        return Answer(answer_reasons.OWN, "the eviction is Bayplan's own, or opts out")
    if context.cluster.unreadable:
        kind, why = next(iter(context.cluster.unreadable.items()))
        return Answer(answer_reasons.BLIND, f"{kind} could not be read: {why}")
    if pod.detached and pod.ready and (veto := why_never_evicted(pod, context)):
        return Answer(answer_reasons.VETO, veto, held=True)  # the PDB counts the replacement, and would let the pod go
    halt = eligibility.find_drain_halt(context.policy, context.controls)
    if halt is not None and halt.state is not State.OBSERVING:
        return Answer(PassCause.HALTED.value, halt.message)
    exempt = callers.why_exempt(request.caller, context.policy.drains)
    return Answer(answer_reasons.EXEMPT, exempt) if exempt else None


def _note_retry(
    request: EvictionRequest, pod: Pod, hold: EvictionHold, context: EvictionContext, surroundings: Surroundings
) -> EvictionHold | None:
    """Return what a retry adds to a hold, whatever the answer. Of several grace periods, the longest counts."""
    noted = pod.grace_seconds if hold.grace_seconds is None else hold.grace_seconds
    asked = pod.grace_seconds if request.grace_seconds is None else request.grace_seconds
    if asked > noted:
        return replace(hold, grace_seconds=int(asked), retried_at=context.now)
    if hold.holding and not hold.stranded and (workload := _find_stranded(pod, None, context, surroundings)):
        return replace(hold, stranded=workload, retried_at=context.now)
    return replace(hold, retried_at=context.now) if context.now - hold.last_request_at >= NOTE_EVERY else None


def _find_stranded(pod: Pod, drainer: Drainer | None, context: EvictionContext, surroundings: Surroundings) -> str:
    """Name a workload for whose sake a pod goes unreplaced. One that its PDB keeps leaves sooner by a surge."""
    return surroundings.find_stranded(drainer) if eligibility.is_evictable(pod, context) else ""


def _identify(request: EvictionRequest, context: EvictionContext, surroundings: Surroundings) -> Drainer:
    node = surroundings.node()
    settings = context.policy.drains
    return (
        identify_drainer(request.caller, node, settings, cordoned_by=surroundings.cordoned_by())
        if node
        else Drainer.UNKNOWN
    )


def _is_over(hold: EvictionHold, context: EvictionContext) -> bool:
    """Return whether a request belongs to a new drain. No leader may have been there to end the hold."""
    abandoned = hold.is_silent(context.now) and context.now >= deadline_of(hold, context.policy.drains)
    return hold.ended or abandoned or (hold.observed and not context.observing)


def _find_needless(
    request: EvictionRequest, pod: Pod, context: EvictionContext, surroundings: Surroundings
) -> Answer | None:
    """Let a pod go if it cannot surge, is not being drained, or can be spared."""
    settings = context.policy.drains
    if why := eligibility.why_not_held(pod, context):
        return Answer(answer_reasons.NOT_HELD, why)
    node = surroundings.node()
    add_on = add_ons.is_add_on(pod, context.policy)
    anywhere = not add_on and callers.is_listed(request.caller, settings.held_callers)
    if node is None or not (is_draining(node) or anywhere):
        return Answer(answer_reasons.NO_DRAIN, f"node {pod.node} is neither cordoned nor marked for removal")
    if add_on and add_ons.is_drainer(pod, request.caller):
        return Answer(answer_reasons.NOT_HELD, "the pod seems to be the drainer's own")
    return _spare(pod, None, context, surroundings)


def _answer_first(
    request: EvictionRequest, pod: Pod, last: EvictionHold | None, context: EvictionContext, surroundings: Surroundings
) -> Answer:
    """Begin a hold. If a PDB refuses the eviction anyway, that costs no caller anything."""
    is_evictable = eligibility.is_evictable(pod, context)
    waits = callers.is_known_to_wait(request, None, surroundings, context.policy.drains)
    if is_evictable and not waits:
        return _UNKNOWN_CALLER
    drainer = _identify(request, context, surroundings)
    hold = EvictionHold(
        pod_uid=pod.uid,
        pod=pod.name,
        namespace=pod.namespace,
        node=pod.node or "",
        workload=context.cluster.workload_of.get(pod.uid),
        caller=request.caller,
        requested_at=context.now,
        grace_seconds=request.grace_seconds,
        release_by=_release_by(request, pod, drainer, surroundings, now=context.now),
        observed=context.observing,
    )
    if is_evictable and (harmful := _find_harm(hold, last, drainer, context, surroundings)):
        return harmful
    if add_ons.preempts_others(pod) and surroundings.is_short_of_room():  # the scheduler would wait for no new node
        return Answer(answer_reasons.NO_ROOM, add_ons.NO_FREE_ROOM)
    why = why_room_stays_short(
        drainer, context.policy.drains, noticed=bool(hold.release_by), is_growing=surroundings.is_growing
    )
    if why and surroundings.is_short_of_room():
        return Answer(answer_reasons.NO_ROOM, f"{SHORT_OF_ROOM}, and {why}")
    answer = _begin(hold, pod, drainer, context, surroundings)
    return replace(_UNKNOWN_CALLER, note=hold) if answer.held and not waits else answer  # the PDB answers it


def _begin(
    hold: EvictionHold, pod: Pod, drainer: Drainer, context: EvictionContext, surroundings: Surroundings
) -> Answer:
    """Note a new hold. Beside a stranded workload, that only tells the pod's owners why it was not held."""
    if workload := _find_stranded(pod, drainer, context, surroundings):
        note = None if context.observing else replace(hold, stranded=workload)
        return Answer(PassCause.STRANDED.value, stranded.describe(workload), note=note)
    if context.observing:
        return Answer(PassCause.OBSERVING.value, eligibility.why_observed(pod.namespace), note=hold)
    return Answer(answer_reasons.WAITING, "a replacement starts first; retry until it is Ready", held=True, note=hold)


def _spare(pod: Pod, hold: EvictionHold | None, context: EvictionContext, surroundings: Surroundings) -> Answer | None:
    """Let a pod go if there is no downtime to prevent. A detached pod's sibling may be its own new replacement."""
    if context.policy.drains.full_capacity or not eligibility.is_evictable(pod, context):
        return None
    held_for = math.inf if hold is None else context.now - hold.requested_at + 1  # conditions have whole seconds
    ready_for = min(steady_after(hold, pod, context), held_for) if pod.detached else 0.0
    sibling = surroundings.rely_on_sibling(ready_for=ready_for)
    return (
        None
        if sibling is None
        else Answer(PassCause.NOT_NEEDED.value, f"{sibling.name} keeps serving on {sibling.node}")
    )


def _release_by(
    request: EvictionRequest, pod: Pod, drainer: Drainer, surroundings: Surroundings, *, now: float
) -> float:
    """Return until when a notice leaves time to refuse a pod, or 0 if none can be running."""
    node = surroundings.node()
    notice = notice_of(node, drainer, request.caller)
    if node is None or not is_draining(node) or math.isinf(notice):
        return 0.0
    # A node that has outlived the notice was closed for another reason.
    began = surroundings.closed_at() if now - surroundings.closed_at() < notice else now
    grace = max(pod.grace_seconds, request.grace_seconds or 0)
    shutdown = shutdown_time(grace, surroundings.neighbours(), node, drainer)
    return min(began, now) + spare_time(node, drainer, request.caller, shutdown=shutdown)


def _find_harm(
    new: EvictionHold, last: EvictionHold | None, drainer: Drainer, context: EvictionContext, surroundings: Surroundings
) -> Answer | None:
    """Let a pod go if its node will not wait, if its drain has waited long enough, or if waiting cannot help."""
    if 0 < new.release_by <= context.now:
        return _NO_TIME
    if last is not None and _has_timed_out(last, context, surroundings):
        return _TIMED_OUT
    # Such a tool may evict one pod after another, and the delays would add up.
    if drainer is Drainer.PATIENT and context.now - surroundings.first_refused_at() >= context.policy.drains.longest:
        return _TIMED_OUT
    return _find_no_room(context.cluster.pods[new.pod_uid], drainer, context, surroundings)


def _has_timed_out(last: EvictionHold, context: EvictionContext, surroundings: Surroundings) -> bool:
    """Return whether a pod has had its time since its node was closed. Starting the drain anew gives it no more."""
    was_in_vain = last.cause is PassCause.DEADLINE or not last.ended
    closed_since = last.last_request_at + NOTE_EVERY >= surroundings.closed_at()
    return was_in_vain and closed_since and not (last.observed or context.observing)


def _find_no_room(pod: Pod, drainer: Drainer, context: EvictionContext, surroundings: Surroundings) -> Answer | None:
    """Let a pod of the last node go. That drain also takes the leader, who would see the replacement stay Pending."""
    settings = context.policy.drains
    if not surroundings.has_open_node() and (
        why := why_no_node_comes(pod, drainer, settings, is_growing=surroundings.is_growing)
    ):
        return Answer(answer_reasons.NO_ROOM, f"no other node takes pods, and {why}")
    return None


def _answer_despite_hold(
    request: EvictionRequest, pod: Pod, hold: EvictionHold, context: EvictionContext, surroundings: Surroundings
) -> Answer | None:
    """Let a request pass if the pod's hold does not apply to it."""
    if context.observing:
        return Answer(PassCause.OBSERVING.value, eligibility.why_observed(pod.namespace))
    if why := eligibility.why_out_of_scope(pod, context) or eligibility.why_not_serving(pod, context):
        return Answer(answer_reasons.NOT_HELD, why)
    if hold.workload and (workload := context.cluster.workloads.get(hold.workload)) and workload.wanted == 0:
        return Answer(answer_reasons.NOT_HELD, f"{workload.ref} is scaled to zero")
    if _stands_in_for_pdb(pod, hold, context):
        return None
    return None if callers.is_known_to_wait(request, hold, surroundings, context.policy.drains) else _UNKNOWN_CALLER


def _stands_in_for_pdb(pod: Pod, hold: EvictionHold, context: EvictionContext) -> bool:
    """Return whether a PDB would refuse a detached pod but for its replacement. Any caller may be refused then.

    A PDB counts the replacement once it is Ready, although it may not be available yet, or be about to go.
    """
    new = context.cluster.pods.get(hold.replacement_uid or "")
    added = int(new is not None and new.ready and not new.terminating)
    budgets = context.view.pdbs_of(pod) if pod.detached else ()
    return any((pdb.disruptions_allowed or 0) <= added for pdb in budgets)


def _answer_retry(
    request: EvictionRequest, pod: Pod, hold: EvictionHold, context: EvictionContext, surroundings: Surroundings
) -> Answer:
    if answer := _answer_despite_hold(request, pod, hold, context, surroundings):
        return answer
    own = hold if request.caller == hold.caller else _as_joined_by(request.caller, hold)
    if context.now >= (by_notice := min(end_by_notice(known_hold, pod, context) for known_hold in (hold, own))):
        return _NO_TIME
    left = min(deadline_of(own, context.policy.drains), by_notice) - context.now
    hidden = hidden_siblings(hold, pod, context)
    if released := _release(hold, left):
        overdue = left <= -_UNDONE_WITHIN and is_draining(context.cluster.nodes[pod.node or ""])
        return _UNDO_FIRST if hidden and not overdue else released
    if (why := _why_held(pod, hold, context)) is None:
        return Answer(answer_reasons.REPLACED, "the replacement is Ready")
    passed = (
        None if hidden or hold.phase is HoldPhase.GIVING_BACK else _give_way(request, pod, hold, context, surroundings)
    )
    message = f"{why}; retry, for at most {format_duration(max(left, 1.0))} more"
    quiet = context.policy.drains.quiet and own.drainer is Drainer.KUBECTL
    return passed or Answer(answer_reasons.WAITING, message, held=True, quiet=quiet)


def _as_joined_by(caller: str, hold: EvictionHold) -> EvictionHold:
    """Return a hold as it applies to a second caller, which gets the shortest deadline."""
    return replace(hold, caller=caller, drainer=Drainer.UNKNOWN, deadline=0.0, release_by=0.0)


def _release(hold: EvictionHold, left: float) -> Answer | None:
    if left <= 0:
        return _TIMED_OUT
    passing = hold.phase is HoldPhase.PASSING and hold.cause is not PassCause.HALTED
    return Answer(answer_reasons.NOT_HELD, hold.message) if passing else None


def _why_held(pod: Pod, hold: EvictionHold, context: EvictionContext) -> str | None:
    if hold.phase is HoldPhase.GIVING_BACK:
        return "its surge is being undone"  # the replacement is about to go, and its PDB still counts it
    if pod.detached:
        return why_waiting(hold, pod, context)
    # The message of a cause may quote an administrator, or name another namespace.
    return hold.message if hold.message and hold.cause is None else "a replacement starts first"


def _give_way(
    request: EvictionRequest, pod: Pod, hold: EvictionHold, context: EvictionContext, surroundings: Surroundings
) -> Answer | None:
    """Let a held pod go if the wait has turned out to be needless, harmful or in vain."""
    if not eligibility.is_evictable(pod, context):
        return None
    if hold.stranded:
        return Answer(PassCause.STRANDED.value, stranded.describe(hold.stranded))
    new = context.cluster.pods.get(hold.replacement_uid or "")
    spared = _spare(pod, hold, context, surroundings)
    if spared or (new and new.node) or surroundings.has_open_node():
        return spared
    return _find_no_room(pod, _identify(request, context, surroundings), context, surroundings)

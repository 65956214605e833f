"""The state machine of a hold: given the hold and its workload, it computes the updated hold.

`descheduler/drains/` stores the result and acts on its phase: in Surging it detaches the pod, and in GivingBack it
returns the pod to its ReplicaSet. In Landed it evicts the pod, because the caller may have gone silent. Only the caller
evicts a pod that has no available replacement.

If a rule or plan has already detached the pod, the hold waits for that replacement, and the move is not undone
meanwhile. A pod that has left makes its hold Evicted while the downtime is measured, and then Done. If the pod
stays, the hold ends as Cancelled. After either, the next eviction starts a new hold.
"""

import math
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final

from policies.drains import eligibility, replacements, stranded
from policies.drains.autoscalers import is_silenced_by_veto, why_counted_twice, why_looping
from policies.drains.callers import is_listed
from policies.drains.deadlines import deadline_of, end_by_notice, end_of_surge, longest_hold, slowdown_of
from policies.drains.new_nodes import why_no_node_comes
from policies.drains.notices import is_draining
from policies.eviction.checks.failed_starts import why_broken
from policies.eviction.checks.two_copies import why_budget_is_short
from policies.eviction.checks.workers import has_probe
from policies.eviction.context import EvictionContext
from policies.eviction.slow_starts import is_on_its_way, last_start, wait_for_new_pod
from policies.surge.rollback_reasons import UNSCHEDULABLE_FOR
from policies.values.cluster import Workload
from policies.values.drains import NOTE_EVERY, Drainer, EvictionHold, HoldPhase, PassCause, mark_of
from policies.values.evictions import EvictionRecord, Verification
from policies.values.formatting import format_duration
from policies.values.messages import WaitCause, prefixed, with_cause
from policies.values.pods import Pod
from policies.values.surges import Cause, Surge, SurgePhase

type _Reason = tuple[PassCause, str]
_MOST_ADDED: Final = 2  # replicas that an autoscaler on memory may add, as for a rule's surge
_REVOCABLE: Final = frozenset({PassCause.HALTED, PassCause.STRANDED})
_STOPS: Final = frozenset({PassCause.OBSERVING, PassCause.CANNOT_SURGE, PassCause.HALTED})
_TRY_AGAIN_AFTER: Final = 10.0
_CLOCKS_DIFFER: Final = 2.0  # seconds; the webhook and the leader each estimate the API server's time
_KEEP_ENDED: Final = 8 * 86_400.0  # seconds; so that a weekly look at `bayplan status` misses none
_MOST_ENDED: Final = 1000


@dataclass(frozen=True, slots=True, kw_only=True)
class HoldState:
    """The inputs needed to advance a hold by one step.

    The context's cluster contains only the workload and what its pods refer to. `others` are the workload's other
    holds. `surges` counts all pods that surge for drains, and `requested` the open holds of the same caller.
    `failure` is why the ReplicaSet cannot create a pod, and `is_growing` tells whether nodes may be added.
    `replaces` names the pod that a rule or a plan has detached, if the hold's pod is its replacement.
    """

    context: EvictionContext
    others: Sequence[EvictionHold] = ()
    surges: int = 0
    requested: int = 1
    failure: str | None = None
    replaces: str | None = None
    is_growing: Callable[[], bool] = lambda: True


def next_step(hold: EvictionHold, state: HoldState) -> EvictionHold:
    """Return an open hold, updated to match the cluster's current state."""
    context = state.context
    pod = context.cluster.pods.get(hold.pod_uid)
    if pod is None or pod.terminating or pod.ended:
        return _after_leaving(hold, state)
    ours = is_detached_for_drain(pod, context.own_namespace)
    if ours and hold.rollback is not None:  # the replacement may be leaving, and the next pod must not take its name
        return hold
    longest = longest_hold(hold.drainer, context.cluster.nodes.get(hold.node), context.policy.drains)
    deadline = min(hold.requested_at + longest, end_by_notice(hold, pod, context))
    hold = replace(hold, deadline=deadline, slowdown=max(hold.slowdown, slowdown_of(state.requested)))
    if pod.detached is not None and hold.started_at:
        hold = replacements.with_replacement(hold, state.others, context)
    is_replaced = _is_replaced(hold, pod, state)
    reason = None if is_replaced else next(_reasons_to_pass(hold, pod, state), None)
    keeps_starting = reason is not None and reason[0] is PassCause.DEADLINE and _is_still_starting(hold, pod, context)
    if _is_abandoned(hold, context, is_under_way=reason is None or keeps_starting):
        cause, message = reason or (None, "the caller has stopped retrying")
        return in_phase(hold, HoldPhase.GIVING_BACK if ours else HoldPhase.CANCELLED, context.now, message, cause)
    if reason is None:
        return _while_held(hold, pod, state)
    # One of them keeps its replacement's head start.
    makes_way = any(sibling.uid < pod.uid for sibling in hidden_siblings(hold, pod, context))
    undone = ours and (makes_way or (_is_undone(hold, reason[0], context.now) and not keeps_starting))
    phase = HoldPhase.GIVING_BACK if undone else HoldPhase.PASSING
    return in_phase(hold, phase, context.now, reason[1], reason[0])


def is_still_wanted(hold: EvictionHold, context: EvictionContext) -> bool:
    """Return whether an eviction stands, even if its caller is silent. Opening the node withdraws it."""
    node = context.cluster.nodes.get(hold.node)
    if node is not None and is_draining(node):
        return True
    return _is_held_anywhere(hold, context)


def _is_held_anywhere(hold: EvictionHold, context: EvictionContext) -> bool:
    return hold.drainer is Drainer.UNKNOWN and is_listed(hold.caller, context.policy.drains.held_callers)


def in_phase(
    hold: EvictionHold, phase: HoldPhase, now: float, message: str, cause: PassCause | None = None
) -> EvictionHold:
    """Return a copy of a hold in a phase, with the time at which it entered that."""
    changed_at = hold.changed_at if phase is hold.phase and hold.changed_at else now
    rollback = hold.rollback if phase is hold.phase else None
    return replace(hold, phase=phase, changed_at=changed_at, message=message, cause=cause, rollback=rollback)


def is_detached_for_drain(pod: Pod, namespace: str) -> bool:
    """Return whether a hold of this installation has detached a pod, rather than a rule or a plan."""
    return pod.detached is not None and pod.detached.move == mark_of(pod.uid, namespace=namespace)


def hidden_siblings(hold: EvictionHold, pod: Pod, context: EvictionContext) -> list[Pod]:
    """Return the other detached pods that one of `heldCallers` might take with one that is not replaced.

    A caller that limits itself for each ReplicaSet, as VPA does, counts them again only once they are given back.
    """
    new = context.cluster.pods.get(hold.replacement_uid or "")
    namespace = context.own_namespace
    if not _is_held_anywhere(hold, context) or not is_detached_for_drain(pod, namespace) or (new and new.ready):
        return []
    one_by_one = any((pdb.disruptions_allowed or 0) <= 1 for pdb in context.view.pdbs_of(pod))
    if one_by_one or math.isfinite(end_by_notice(hold, pod, context)):
        return []
    others = (
        sibling for sibling in context.view.pods_in(hold.workload) if sibling.uid != pod.uid and not sibling.terminating
    )
    return [sibling for sibling in others if is_detached_for_drain(sibling, namespace)]


def steady_after(hold: EvictionHold | None, pod: Pod, context: EvictionContext) -> float:
    """Return for how many seconds another replica must have been Ready before a drained pod may go.

    That is `minReadySeconds`, as in a rollout. Without a probe, Ready does not mean that a pod serves, so it is longer.
    """
    if hold is not None and context.now >= deadline_of(hold, context.policy.drains):
        return 0.0  # the pod goes anyway, if its caller still asks
    ref = context.cluster.workload_of.get(pod.uid)
    workload = context.cluster.workloads.get(ref) if ref else None
    available_after = workload.strategy.min_ready_seconds if workload and workload.strategy else 0.0
    # An autoscaler that counts the old pod adds replicas until it is gone.
    hurried = hold is not None and (hold.release_by or 0 < hold.replicas < ((workload and workload.wanted) or 0))
    if hurried or has_probe(pod, context.cluster, everywhere=True):
        return available_after
    return max(available_after, context.policy.eviction.ready_for)


def find_successors(hold: EvictionHold, pod: Pod, context: EvictionContext) -> list[Pod] | None:
    """Return the available pods on whose account a detached pod may go, or None if it must wait."""
    workload = _workload(hold, context)
    if workload is None:
        return []
    ready_for = steady_after(hold, pod, context)

    def is_steady(sibling: Pod) -> bool:
        ready_since = sibling.ready_since or 0.0
        return sibling.ready and not sibling.terminating and max(0.0, context.now - ready_since) >= ready_for

    new = context.cluster.pods.get(hold.replacement_uid or "")
    if new is not None and is_steady(new):
        return [new]
    # A rollout or a scale-down can make the replacement needless, and no leader may have named it.
    siblings = context.view.pods_in(hold.workload)
    steady = [other for other in siblings if other.detached is None and other is not pod and is_steady(other)]
    return steady if len(steady) >= (workload.wanted or 0) else None


def find_grounds_to_finish(hold: EvictionHold, pod: Pod, context: EvictionContext) -> list[Pod] | None:
    """Return a pod's successors if Bayplan itself may evict it now, or None. Unlike a delay, this fails closed."""
    is_blind = context.controls.unreadable is not None or context.cluster.unreadable or not _workload(hold, context)
    if hold.phase is not HoldPhase.LANDED or is_blind or not is_still_wanted(hold, context):
        return None
    return find_successors(hold, pod, context) if eligibility.is_evictable(pod, context) else None


def why_waiting(hold: EvictionHold, pod: Pod, context: EvictionContext) -> str | None:
    """Return what the eviction of a detached pod waits for, or None if it may go."""
    if find_successors(hold, pod, context) is not None:
        return None
    new = context.cluster.pods.get(hold.replacement_uid or "")
    if new is None or new.terminating:
        return with_cause("its replacement is not Ready", WaitCause.NOT_READY)
    if not new.ready:
        lacks, cause = ("Ready", WaitCause.NOT_READY) if new.node else ("scheduled", WaitCause.NOT_SCHEDULED)
        slow_start = _describe_slow_start(hold, pod, context)
        return with_cause(f"its replacement {new.name} is not {lacks}{slow_start}", cause)
    ready_for = format_duration(steady_after(hold, pod, context))
    return f"its replacement {new.name} has been Ready for less than {ready_for}"


def as_record(hold: EvictionHold) -> EvictionRecord:
    """Return a hold's surge in the form that an undo reads."""
    causes = {PassCause.FAILED: Cause.NOT_READY, PassCause.HALTED: Cause.HALTED}
    cause = causes.get(hold.cause, Cause.DRAIN) if hold.cause else Cause.DRAIN
    return EvictionRecord(
        name=hold.pod_uid,
        pod_uid=hold.pod_uid,
        pod=hold.pod,
        namespace=hold.namespace,
        node=hold.node,
        rule="",
        reason="",
        at=hold.started_at,
        verification=Verification(replacement_uid=hold.replacement_uid),
        surge=Surge(
            phase=SurgePhase.GIVING_BACK,
            started_at=hold.started_at,
            deadline=hold.deadline,
            cause=cause,
            replicas=hold.replicas,
        ),
    )


def expired_holds(holds: Collection[EvictionHold], *, now: float) -> list[EvictionHold]:
    """Return the ended holds that are no longer kept."""
    ended = sorted((hold for hold in holds if hold.ended), key=lambda hold: -hold.changed_at)
    return [hold for rank, hold in enumerate(ended) if rank >= _MOST_ENDED or now - hold.changed_at >= _KEEP_ENDED]


def _workload(hold: EvictionHold, context: EvictionContext) -> Workload | None:
    return None if hold.workload is None else context.cluster.workloads.get(hold.workload)


def _is_abandoned(hold: EvictionHold, context: EvictionContext, *, is_under_way: bool) -> bool:
    """Return whether a hold ends with its pod in place. Silence alone ends no move that is under way."""
    if is_still_wanted(hold, context):
        return hold.is_silent(context.now) and not is_under_way
    return context.now - hold.last_request_at >= hold.retries_within


def _is_replaced(hold: EvictionHold, pod: Pod, state: HoldState) -> bool:
    """Return whether a move can be finished. A replacement that is late, or had failed for a while, will do."""
    context = state.context
    if pod.detached is None or hold.phase is HoldPhase.GIVING_BACK or find_successors(hold, pod, context) is None:
        return False
    if context.now >= end_of_surge(hold, pod, context.policy) + hold.retries_within:  # its eviction keeps failing
        return False
    return not any(cause in _STOPS for cause, _ in _reasons_to_pass(hold, pod, state))


def _reasons_to_pass(hold: EvictionHold, pod: Pod, state: HoldState) -> Iterator[_Reason]:
    context = state.context
    if hold.observed:
        yield PassCause.OBSERVING, _why_only_observed(hold)
    if why := eligibility.why_out_of_scope(pod, context) or eligibility.why_cannot_surge(pod, context):
        yield PassCause.CANNOT_SURGE, why
    if hold.cause is not None and hold.cause not in _REVOCABLE and not _is_tried_again(hold, pod, context):
        yield hold.cause, hold.message
    if (halt := eligibility.find_drain_halt(context.policy, context.controls, hold.namespace)) is not None:
        yield PassCause.HALTED, halt.message
    if context.now >= deadline_of(hold, context.policy.drains):
        noticed = context.now >= end_by_notice(hold, pod, context)
        why = "timed out, to leave the pod its grace period on a spot node" if noticed else "timed out"
        last = hold.message or "no leader started a replacement"
        # Events quote this message, and those causes' own are not for the pod's owners.
        yield PassCause.DEADLINE, why if hold.cause in _REVOCABLE else prefixed(why, last)
    if hold.stranded and eligibility.is_evictable(pod, context):
        yield PassCause.STRANDED, stranded.describe(hold.stranded)
    if pod.detached is not None:
        yield from ((PassCause.FAILED, why) for why in _failures(hold, pod, state))
    elif hold.phase is not HoldPhase.SURGING:
        if why := eligibility.why_not_needed(pod, context, leaving=_leaving(state)):
            yield PassCause.NOT_NEEDED, why
        objections = (
            eligibility.why_budget_is_shared(pod, context),
            eligibility.why_host_path_is_shared(pod, context, closed=hold.drainer is not Drainer.UNKNOWN),
            why_counted_twice(hold, pod, context),
            why_looping(hold, pod, state.others, context),
        )
        yield from ((PassCause.CANNOT_SURGE, why) for why in objections if why)


def _describe_slow_start(hold: EvictionHold, pod: Pod, context: EvictionContext) -> str:
    """Return the end of a message that says why the replacement will probably be late, or nothing."""
    allowed = deadline_of(hold, context.policy.drains) - hold.requested_at
    took = last_start(pod) or 0.0
    if took <= allowed:
        return ""
    return (
        f" (the old pod took {format_duration(took)} to start, and the deadline is {format_duration(round(allowed))})"
    )


def _why_only_observed(hold: EvictionHold) -> str:
    if hold.cause is PassCause.OBSERVING and hold.message:  # the lists may have changed since
        return hold.message
    return f"it would have been held, but {eligibility.why_observed(hold.namespace)}"


def _leaving(state: HoldState) -> set[str]:
    return {other.pod_uid for other in state.others if not other.ended}


def _is_tried_again(hold: EvictionHold, pod: Pod, context: EvictionContext) -> bool:
    """Return whether to see if an obstacle, such as a full quota, has gone. That delays nobody while a PDB refuses."""
    due = hold.changed_at + _TRY_AGAIN_AFTER <= context.now < deadline_of(hold, context.policy.drains)
    refused = hold.cause is PassCause.CANNOT_SURGE and pod.detached is None
    return due and refused and not eligibility.is_evictable(pod, context)


def _failures(hold: EvictionHold, pod: Pod, state: HoldState) -> Iterator[str]:
    """Yield why waiting for the replacement is in vain."""
    context = state.context
    new = context.cluster.pods.get(hold.replacement_uid or "")
    workload = _workload(hold, context)
    if new is None:
        # If a PDB refuses the eviction anyway, keep waiting: the ReplicaSet may yet create the pod.
        if state.failure and eligibility.is_evictable(pod, context):
            yield f"the ReplicaSet cannot create a pod: {state.failure}"
        return
    if why := why_broken(new, context.now):
        yield why
    unfit_for = 0.0 if new.node else context.now - (new.unschedulable_since or context.now)
    if unfit_for >= stranded.FITS_NOWHERE_AFTER and not new.nominated_node and eligibility.is_evictable(pod, context):
        why = why_no_node_comes(new, hold.drainer, context.policy.drains, is_growing=state.is_growing)
        yield from [f"its replacement fits on no node, and {why}"] if why else ()
    stuck = unfit_for >= UNSCHEDULABLE_FOR
    if stuck and len(context.view.ready_in(hold.workload)) > 0 and (why := eligibility.why_in_the_way(pod)):
        yield why
    if stuck and eligibility.needs_own_node(pod) and eligibility.can_be_spared(pod, context, leaving=_leaving(state)):
        yield "other replicas serve, each needs a node of its own, and none is left for the replacement"
    if workload is not None and not new.ready and (workload.wanted or 0) > hold.replicas + _MOST_ADDED:
        autoscaler = context.autoscaler_of(workload.ref)
        if autoscaler is not None and autoscaler.memory_ratio:
            yield f"HorizontalPodAutoscaler {autoscaler.name} keeps adding replicas for the extra pod's memory"


def _is_undone(hold: EvictionHold, cause: PassCause, now: float) -> bool:
    """Return whether a pod whose eviction may pass goes back to its ReplicaSet.

    The caller first gets time for a retry, so that the replacement keeps its head start.
    """
    waited = hold.phase is HoldPhase.PASSING and now - hold.changed_at >= hold.retries_within
    no_retry_comes = waited or is_silenced_by_veto(hold, now)
    return no_retry_comes or cause is PassCause.CANNOT_SURGE or hold.phase is HoldPhase.GIVING_BACK


def _is_still_starting(hold: EvictionHold, pod: Pod, context: EvictionContext) -> bool:
    """Return whether the replacement of a slow pod is worth keeping after the hold's deadline."""
    if hold.phase is HoldPhase.GIVING_BACK or context.now >= end_of_surge(hold, pod, context.policy):
        return False
    new = context.cluster.pods.get(hold.replacement_uid or "")
    if new is None or why_broken(new, context.now):
        return False
    return is_on_its_way(new, now=context.now, timeout=context.policy.eviction.landing_timeout)


def _while_held(hold: EvictionHold, pod: Pod, state: HoldState) -> EvictionHold:
    context = state.context
    if pod.detached is not None:
        why = why_waiting(hold, pod, context)
        phase = HoldPhase.SURGING if why else HoldPhase.LANDED
        return in_phase(hold, phase, context.now, why or "its replacement is Ready")
    if hold.phase is HoldPhase.SURGING and hold.started_at and hold.replacement_uid is None:
        return replacements.with_earlier_pods(hold, context)  # the patch is yet to be made, or to be seen
    workload = _workload(hold, context)
    hold = replace(hold, replacement=None, replacement_uid=None, started_at=0.0)
    if why := next(_reasons_not_to_start(pod, workload, state), None):
        return in_phase(hold, HoldPhase.WAITING, context.now, why)
    hold = replace(hold, started_at=context.now, replicas=(workload.wanted or 0) if workload else 0)
    hold = replacements.with_earlier_pods(hold, context)
    if hold.drainer is Drainer.KARPENTER:
        hold = replace(hold, veto_until=hold.deadline)
    return in_phase(hold, HoldPhase.SURGING, context.now, "its replacement is not Ready")


def _reasons_not_to_start(pod: Pod, workload: Workload | None, state: HoldState) -> Iterator[str]:
    context = state.context
    if context.controls.unreadable is not None:
        yield "leases could not be read"
    yield from (f"{kind} could not be read" for kind in context.cluster.unreadable)
    if workload is None or workload.strategy is None:
        yield "its workload could not be read"
    yield from filter(None, (eligibility.why_not_serving(pod, context), why_budget_is_short(pod, context)))
    if state.replaces is not None:
        yield f"it is the replacement of {state.replaces}, whose move must end first"
    if state.surges >= (most := context.policy.drains.max_surges):
        yield f"it waits for its turn, as drains.maxSurges is {most}"


def _after_leaving(hold: EvictionHold, state: HoldState) -> EvictionHold:
    """Measure for how long the workload has no Ready pod, and then end the hold."""
    context = state.context
    if hold.phase is not HoldPhase.EVICTED:
        # A new leader may see this long after the fact.
        left_at = min(context.now, max(hold.last_request_at, hold.veto_until, hold.changed_at) + NOTE_EVERY)
        cause, message = _cause_of_leaving(hold, context)
        hold = in_phase(hold, HoldPhase.EVICTED, left_at, message, cause)
    ready = [pod for pod in context.view.pods_in(hold.workload) if pod.ready and not pod.terminating]
    workload = _workload(hold, context)
    if ready:
        since = min(context.now, *(pod.ready_since or 0.0 for pod in ready))
        # Replicas that left together share one period of downtime.
        counted = any(other.gap and other.changed_at >= since for other in state.others)
        hold = replace(hold, gap=0.0 if counted else round(max(0.0, since - hold.changed_at), 1))
    elif workload and workload.wanted and context.now - hold.changed_at < _longest_downtime(hold, context):
        return hold
    return in_phase(hold, HoldPhase.DONE, context.now, hold.message, hold.cause)


def _longest_downtime(hold: EvictionHold, context: EvictionContext) -> float:
    """Return for how many seconds to wait for a Ready pod, so that the downtime can be reported."""
    timeout = context.policy.eviction.landing_timeout
    pods = context.view.pods_in(hold.workload)
    return max((wait_for_new_pod(pod, pods, now=context.now, timeout=timeout) for pod in pods), default=timeout)


def _cause_of_leaving(hold: EvictionHold, context: EvictionContext) -> tuple[PassCause | None, str]:
    if hold.observed:
        return PassCause.OBSERVING, _why_only_observed(hold)
    new = context.cluster.pods.get(hold.replacement_uid or "")
    workload = _workload(hold, context)
    whole = workload is not None and len(context.view.ready_in(workload.ref)) >= (workload.wanted or 0)
    if (new is not None and new.ready) or (whole and hold.phase in {HoldPhase.SURGING, HoldPhase.LANDED}):
        return None, "its replacement was Ready first"
    if hold.cause is not None:
        return hold.cause, hold.message
    if (halt := eligibility.find_drain_halt(context.policy, context.controls, hold.namespace)) is not None:
        return PassCause.HALTED, halt.message
    if context.now + _CLOCKS_DIFFER >= deadline_of(hold, context.policy.drains):
        return PassCause.DEADLINE, f"timed out: {hold.message or 'no leader started a replacement'}"
    return _cause_of_going_early(hold, context)


def _cause_of_going_early(hold: EvictionHold, context: EvictionContext) -> _Reason:
    if hold.stranded:
        return PassCause.STRANDED, stranded.describe(hold.stranded)
    nodes = context.cluster.nodes
    pods = context.view.pods_in(hold.workload)
    serving = (
        eligibility.keeps_serving(pod, nodes.get(pod.node or ""), ready_for=0.0, now=context.now) for pod in pods
    )
    if not context.policy.drains.full_capacity and any(serving):
        return PassCause.NOT_NEEDED, "other replicas serve"
    return PassCause.FAILED, "the pod went early: it was unready or deleted, or the webhook did not hold it"

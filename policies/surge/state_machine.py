"""The state machine of a surge: given the surge's EvictionRecord and the cluster, it returns the updated record.

phase       what is true                            what is awaited                     next phase
----------  --------------------------------------  ----------------------------------  ------------------------
Recorded    The record is stored.                   The patch that detaches the pod.    Detached
Detached    The old pod serves, but its ReplicaSet  A replacement that stays Ready.     Landed
            no longer counts it.
Landed      The replacement is steadily Ready.      The last safety checks.             Evicting, or Detached
Evicting    The Eviction API may have been called.  Its answer, or the old pod's end.   Done, Landed or Detached
GivingBack  The surge is being rolled back.         The replacement's eviction, and     Undone
                                                    the patch that re-attaches the pod.
Done        Bayplan has evicted the old pod.
Undone      The old pod is back in its ReplicaSet.
Abandoned   The old pod ended by itself, or the rollback removed it instead of the replacement.

The first four phases can also go to GivingBack. If the old pod disappears, Evicting goes to Done, and every other open
phase to Abandoned. A rollback that a pause began, and that is stuck, goes on to Landed once Bayplan is resumed.

To *give back* the old pod is to roll the surge back: its replacement is evicted, and the old pod is re-attached.

This module touches no pod. `descheduler/moves/surge/runner.py` stores the record, and acts on its phase: in Landed and
Evicting it evicts the old pod, and in GivingBack it rolls back. It also sets the phases that follow from those calls.
"""

from dataclasses import dataclass, replace

from policies.eviction.context import EvictionContext
from policies.surge import last_check, replacement, rollback_reasons, waiting
from policies.surge.state import Move, MoveState, Reason
from policies.surge.transitions import candidate_of, ended, giving_back, in_phase, surge_of
from policies.values.evictions import EvictionRecord, Landing, Refusal
from policies.values.pods import Pod
from policies.values.surges import Cause, SurgePhase


@dataclass(frozen=True, slots=True, kw_only=True)
class _Progress:
    """How far a surge has come. Without a `fault` and with nothing `awaited`, the old pod is no longer needed."""

    record: EvictionRecord  # it notes what was seen of the replacement
    new: Pod | None = None
    fault: Reason | None = None  # why the surge must be rolled back at once
    awaited: Reason | None = None


def next_step(record: EvictionRecord, state: MoveState) -> EvictionRecord:
    """Return the record of an open surge, updated to match the cluster's current state.

    The old pod may be evicted only if the resulting phase is Landed or Evicting.
    """
    context = state.context
    if context.cluster.unreadable:
        return _while_cluster_is_unreadable(record, context)
    old = context.cluster.pods.get(record.pod_uid)
    if old is None or old.ended or old.terminating:
        return _once_old_pod_is_gone(record, context)
    match surge_of(record).phase:
        case SurgePhase.RECORDED:
            return _while_recorded(record, old, state)
        case SurgePhase.EVICTING:
            return _while_evicting(record, old, state)
        case SurgePhase.GIVING_BACK:
            return _while_giving_back(record, old, state)
        case _:
            return _while_detached_or_landed(record, old, state)


def after_refusal(record: EvictionRecord, refusal: Refusal, state: MoveState) -> EvictionRecord:
    """Return the record after the old pod's eviction was refused: try again later, or else roll back."""
    context = state.context
    if drain := rollback_reasons.find_blocked_drain(record, context):
        return _roll_back(record, drain)
    if last_check.is_temporary(refusal, record, state) and context.now < waiting.gives_up_at(record, context):
        return in_phase(record, surge_of(record).phase, message=f"waiting for {refusal}")
    return giving_back(record, Cause.REFUSED, f"the eviction was refused by {refusal}")


# ------------------------------------------------------------------ in any phase


def _while_cluster_is_unreadable(record: EvictionRecord, context: EvictionContext) -> EvictionRecord:
    """Evict nothing, and take no pod for gone. Roll back if Bayplan is stopped, or at the deadline."""
    surge = surge_of(record)
    if surge.phase is SurgePhase.GIVING_BACK:
        return record
    if stop := rollback_reasons.find_stop(context):
        return _roll_back(record, stop)
    if context.now >= surge.deadline:
        kind, why = next(iter(context.cluster.unreadable.items()))
        return giving_back(record, Cause.HALTED, f"{kind} could not be read: {why}")
    if surge.phase is SurgePhase.LANDED:  # which would allow the eviction
        return in_phase(record, SurgePhase.DETACHED)
    return in_phase(record, surge.phase)  # even Evicting, since the call may have succeeded


def _once_old_pod_is_gone(record: EvictionRecord, context: EvictionContext) -> EvictionRecord:
    """End the surge. It counts as an eviction only if Bayplan had asked for one."""
    if surge_of(record).phase is SurgePhase.EVICTING:
        return _once_evicted(record, context)
    record = giving_back(record, Cause.POD_ENDED, "the pod ended or was deleted")
    return ended(record, SurgePhase.ABANDONED, now=context.now)


def _once_evicted(record: EvictionRecord, context: EvictionContext) -> EvictionRecord:
    """Nobody has looked at the replacement since the call, as after a crash. That time does not count as Ready."""
    called_at = surge_of(record).called_at or context.now
    ready_for = context.policy.eviction.ready_for + (context.now - called_at)
    done = ended(record, SurgePhase.DONE, now=context.now, ready_for=ready_for)
    if done.verification.landing is Landing.PENDING:
        # Later cycles verify the replacement from this time on, so they also see what failed meanwhile.
        return replace(done, at=called_at)
    return done


# ------------------------------------------------------------------ by phase


def _while_recorded(record: EvictionRecord, old: Pod, state: MoveState) -> EvictionRecord:
    """The runner detaches the pod right after it has stored the record. So this phase is seen only after a failure."""
    if old.detached is None:
        # HALTED counts against the rate limits, because the patch of a leader that froze may still detach the pod.
        return giving_back(record, Cause.HALTED, "the surge was interrupted before the pod was detached")
    return _while_detached_or_landed(record, old, state)


def _while_detached_or_landed(record: EvictionRecord, old: Pod, state: MoveState) -> EvictionRecord:
    """Wait for the replacement. Landed must be earned anew in each step, since the replacement may fail again."""
    progress = _check_progress(record, old, state)
    if progress.fault:
        return _roll_back(progress.record, progress.fault)
    if progress.awaited:
        return _wait_or_give_up(progress, progress.awaited, old, state)
    return _let_old_pod_go(progress.record, old, SurgePhase.LANDED)


def _while_evicting(record: EvictionRecord, old: Pod, state: MoveState) -> EvictionRecord:
    """The old pod is still there after a call without an answer. Call again, if the replacement is still Ready."""
    progress = _check_progress(record, old, state)
    if progress.fault:
        return _roll_back(progress.record, progress.fault)
    if progress.awaited and old.ready:
        # An eviction may still be under way. Re-attaching changes the pod, so that eviction fails its precondition.
        return _roll_back(progress.record, progress.awaited)
    if progress.awaited:
        return _wait_or_give_up(progress, progress.awaited, old, state)
    return _let_old_pod_go(progress.record, old, SurgePhase.EVICTING)


def _while_giving_back(record: EvictionRecord, old: Pod, state: MoveState) -> EvictionRecord:
    """Leave the record to the rollback, unless Bayplan was paused or resumed meanwhile."""
    surge = surge_of(record)
    if surge.cause is Cause.POD_ENDED and (stop := rollback_reasons.find_stop(state.context)):
        # Change the cause: under POD_ENDED the rollback evicts the old pod, which a stop forbids.
        return _roll_back(record, stop)
    is_stuck = old.detached is not None and surge.stalled and surge.rollback is None
    if is_stuck and surge.cause is Cause.HALTED:
        return _resume_if_replaced(record, old, state)
    return record


# ------------------------------------------------------------------ the steps that the phases share


def _check_progress(record: EvictionRecord, old: Pod, state: MoveState) -> _Progress:
    """Find the replacement, then look for a reason to roll back, and then for a reason to wait."""
    context = state.context
    if old.detached is None:
        return _Progress(record=record, fault=Reason(Cause.HALTED, "the pod's surge metadata was removed"))
    workload = context.workload(candidate_of(record, old))
    if workload is None or old.uid not in context.cluster.workload_of:
        deleted = Reason(Cause.WORKLOAD_CHANGED, f"{record.workload} or its ReplicaSet was deleted")
        return _Progress(record=record, fault=deleted)

    move = Move(old=old, new=replacement.find(record, old, context), workload=workload)
    fault = rollback_reasons.find_fault(record, move, state)  # first, as it compares with the last step's notes
    record = replacement.note(record, move, context)
    if fault:
        return _Progress(record=record, fault=fault)

    awaited = waiting.find_awaited(surge_of(record), move, state)
    if awaited is None and move.new is None:  # the workload was scaled down, and needs no replacement
        record = replacement.forget(record)
    return _Progress(record=record, new=move.new, awaited=awaited)


def _wait_or_give_up(progress: _Progress, awaited: Reason, old: Pod, state: MoveState) -> EvictionRecord:
    """Stay in Detached, unless waiting is in vain or the time is up."""
    record = progress.record
    # Keep waiting if the old pod is unready: its ReplicaSet would keep it, and delete the starting replacement.
    if old.ready and (reason := rollback_reasons.find_reason_not_to_wait(record, progress.new, state)):
        return _roll_back(record, reason)
    deadline = waiting.gives_up_at(record, state.context)
    if state.context.now < deadline:
        return in_phase(record, SurgePhase.DETACHED, message=awaited.message)
    record = in_phase(record, surge_of(record).phase, deadline=deadline)  # the rollback goes by it too
    return giving_back(record, awaited.cause, f"timed out: {awaited.message}")


def _let_old_pod_go(record: EvictionRecord, old: Pod, phase: SurgePhase) -> EvictionRecord:
    """Return the record in a phase that allows the old pod's eviction."""
    if not old.ready:
        # Under this cause, the rollback removes the unready pod, and the replacement stays.
        return giving_back(record, Cause.POD_ENDED, "the replacement is Ready, but the old pod is no longer Ready")
    return in_phase(record, phase, message="")


def _resume_if_replaced(record: EvictionRecord, old: Pod, state: MoveState) -> EvictionRecord:
    """Finish a move after all, if its stop has been lifted and its replacement is Ready."""
    resumed = in_phase(record, SurgePhase.DETACHED, cause=None, stalled=False)
    resumed = _while_detached_or_landed(resumed, old, state)
    in_time = state.context.now < surge_of(record).deadline  # after that, it has no place in the rate limits
    if surge_of(resumed).phase is SurgePhase.LANDED and in_time:
        return resumed
    if surge_of(resumed).cause is Cause.POD_ENDED:  # only the replacement is Ready
        return resumed
    return record


def _roll_back(record: EvictionRecord, reason: Reason) -> EvictionRecord:
    return giving_back(record, reason.cause, reason.message)

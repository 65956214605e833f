"""Says what the eviction of a surge's old pod waits for, and for how long."""

from dataclasses import replace

from policies.eviction.checks.no_probe import ready_wait
from policies.eviction.checks.two_copies import why_unavailable
from policies.eviction.context import EvictionContext
from policies.eviction.slow_starts import extra_wait, is_on_its_way
from policies.model.policy import Policy
from policies.surge.short_wait import SHORT_WAIT
from policies.surge.state import Move, MoveState, Reason
from policies.surge.transitions import surge_of
from policies.values.cluster import Workload
from policies.values.evictions import EvictionRecord
from policies.values.surges import Cause, Surge


def find_awaited(surge: Surge, move: Move, state: MoveState) -> Reason | None:
    """Return what the surge waits for, with the cause to record if it times out. None means that the old pod may go."""
    context = state.context
    new = move.new
    shortage = _why_short_of_pods(surge, move.workload, context)
    if new is None:
        was_scaled_down = (move.workload.wanted or 0) < surge.replicas
        if was_scaled_down and shortage is None:
            return None
        return Reason(Cause.NOT_CREATED, "the ReplicaSet has not created a replacement")
    if new.node is None:
        return Reason(Cause.UNSCHEDULABLE, f"{new.name} is not scheduled")
    if not new.ready or new.ready_since is None:
        remark = ", though it runs without a fault" if surge.standby else ""
        return Reason(Cause.NOT_READY, f"{new.name} is not Ready{remark}")

    ready_for = max(0.0, context.now - new.ready_since)
    wait = SHORT_WAIT if state.waits_briefly else ready_wait(new, move.workload, context)
    if ready_for < wait and not _is_hurried(surge, move.workload, context):
        return Reason(Cause.NOT_READY, f"{new.name} has been Ready for less than {wait:.0f} s")
    return None if shortage is None else Reason(Cause.REFUSED, shortage)


def _why_short_of_pods(surge: Surge, workload: Workload, context: EvictionContext) -> str | None:
    """Return why the workload has too few available pods without the old one, or None."""
    wanted = workload.wanted or 0
    # Replicas that were added since the start need not be awaited: they would not be Ready without the move either.
    needed = min(wanted, surge.replicas or wanted)
    return why_unavailable(replace(workload, wanted=needed), context.view)


def _is_hurried(surge: Surge, workload: Workload, context: EvictionContext) -> bool:
    """Skip the wait if enough replicas are Ready, as an autoscaler adds more for as long as the old pod exists."""
    if not surge.added:
        return False
    floor = max(2, context.policy.eviction.min_ready_replicas)
    return (workload.wanted or 0) > floor and len(context.view.ready_in(workload.ref)) >= floor


def gives_up_at(record: EvictionRecord, context: EvictionContext) -> float:
    """Return a surge's deadline, less the time for a slow start that its replacement does not use."""
    surge = surge_of(record)
    timeout = context.policy.eviction.landing_timeout
    slow_start = extra_wait(record.start_seconds, timeout)
    if not slow_start:
        return surge.deadline
    new = context.cluster.pods.get(record.verification.replacement_uid or "")
    if new is None or not is_on_its_way(new, now=context.now, timeout=timeout):
        return surge.deadline - slow_start
    if new.ready and new.ready_since is not None:
        took = max(0.0, new.ready_since - surge.started_at)
        return surge.deadline - max(0.0, slow_start - took)
    return surge.deadline


def cause_of_ending(record: EvictionRecord, policy: Policy, *, now: float) -> Cause:
    """Return the cause to record for a surge that ends with its plan. An overdue replacement counts as a failure."""
    seen = record.verification
    wait = policy.eviction.landing_timeout
    if seen.node is not None:
        wait += extra_wait(record.start_seconds, wait)
    if seen.ready_at is not None or now - surge_of(record).started_at < wait:
        return Cause.PLAN_ENDED
    if seen.replacement_uid is None:
        return Cause.NOT_CREATED
    return Cause.UNSCHEDULABLE if seen.node is None else Cause.NOT_READY

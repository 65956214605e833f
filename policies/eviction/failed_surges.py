"""Finds a workload's failed surges in the ledger.

A failed surge causes no downtime, but the next one would probably fail too, so the workload gets a cool-down.
"""

from dataclasses import dataclass

from policies.eviction.context import EvictionContext
from policies.eviction.rails.history import cool_down_seconds
from policies.values.cluster import WorkloadRef
from policies.values.evictions import EvictionRecord
from policies.values.surges import FAILURES, NOT_STARTING, Surge


@dataclass(frozen=True, slots=True, kw_only=True)
class Rest:
    """The cool-down after a failed surge, with the surge's record, its failure message and the seconds left."""

    record: EvictionRecord
    message: str
    left: float


def find_rest(ref: WorkloadRef | None, context: EvictionContext) -> Rest | None:
    """Return the cool-down that a workload is in after failed surges, if any."""
    failed = _failed_in_a_row(ref, context)
    if not failed:
        return None
    record, surge = failed[-1]
    left = record.at + cool_down_seconds(context.policy.eviction.cool_down, times=len(failed)) - context.now
    return Rest(record=record, message=surge.message, left=left) if left > 0 else None


def find_unstarted(ref: WorkloadRef | None, context: EvictionContext) -> EvictionRecord | None:
    """Return a workload's last surge whose replacement did not start.

    Return None if there is no such surge, or if a newer pod of the workload has since become Ready and stayed Ready.
    """
    unstarted = [(record, surge) for record, surge in _failed_in_a_row(ref, context) if surge.cause in NOT_STARTING]
    if not unstarted:
        return None
    record, surge = unstarted[-1]
    ready_before = context.now - context.policy.eviction.ready_for
    ready = (context.cluster.pods[uid] for uid in context.view.ready_in(ref))
    recovered = any(pod.created_at >= surge.started_at and (pod.ready_since or 0.0) <= ready_before for pod in ready)
    return None if recovered else record


def recently_unstarted(context: EvictionContext) -> dict[WorkloadRef, float]:
    """Return the workloads that are in cool-down because a surge's replacement did not start.

    Each workload maps to the time at which that surge began.
    """
    failed = {
        record.workload: record.surge.started_at
        for record in context.view.ledger
        if record.workload and record.surge and record.surge.cause in NOT_STARTING
    }
    return {ref: at for ref, at in failed.items() if find_rest(ref, context) and find_unstarted(ref, context)}


def _failed_in_a_row(ref: WorkloadRef | None, context: EvictionContext) -> list[tuple[EvictionRecord, Surge]]:
    """Return a workload's failed surges since its last eviction, oldest first."""
    failed: list[tuple[EvictionRecord, Surge]] = []
    for record in context.view.workload_records(ref):
        if record.surge is not None and record.surge.cause in FAILURES:
            failed.append((record, record.surge))
        elif record.counts and not record.surging:
            failed.clear()
    return failed

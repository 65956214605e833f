"""Puts a surge's EvictionRecord into a phase. Each function returns a copy, and none decides which phase is due."""

from dataclasses import replace
from typing import Any, Final

from policies.eviction.checks.no_probe import ready_wait
from policies.eviction.context import EvictionContext
from policies.eviction.slow_starts import extra_wait, time_to_start
from policies.feasibility.replacement import Replacements
from policies.values.evictions import Candidate, EvictionRecord, Landing, RecordState
from policies.values.pods import Pod
from policies.values.surges import Cause, Surge, SurgePhase

_STILL_DETACHED: Final = "; the pod stays detached: "


def surge_of(record: EvictionRecord) -> Surge:
    assert record.surge is not None  # noqa: S101  # narrows the type
    return record.surge


def candidate_of(record: EvictionRecord, pod: Pod) -> Candidate:
    return Candidate(
        pod=pod,
        node=record.node,
        rule=record.rule,
        reason=record.reason,
        workload=record.workload,
        action=record.action,
        replacement=record.verification.replacement_uid,
    )


def begin(candidate: Candidate, context: EvictionContext, *, plan: str = "") -> Surge:
    """Return the initial surge state for a candidate's eviction record."""
    workload = context.workload(candidate)
    eviction = context.policy.eviction
    strategy = None if workload is None else workload.strategy
    steady_after = max(ready_wait(candidate.pod, workload, context), strategy.min_ready_seconds if strategy else 0.0)
    start_seconds = time_to_start(candidate.pod, context.siblings(candidate))
    slow_start = extra_wait(start_seconds, eviction.landing_timeout)
    replacement = Replacements(context.cluster, context.policy.scheduler).of(candidate.pod)
    return Surge(
        phase=SurgePhase.OBSERVED if context.observing else SurgePhase.RECORDED,
        started_at=context.now,
        deadline=context.now + eviction.landing_timeout + slow_start + steady_after,
        generation=strategy.generation if strategy else 0,
        plan=plan,
        confined=bool(replacement.constraints.spread),
        replicas=(workload.wanted or 0) if workload else 0,
    )


def in_phase(record: EvictionRecord, phase: SurgePhase, **changes: Any) -> EvictionRecord:  # noqa: ANN401  # of Surge
    surge = replace(surge_of(record), phase=phase, **changes)
    if phase is not surge_of(record).phase:
        surge = replace(surge, rollback=None)
    if not surge.message.endswith(surge.postscript):  # the message is a new one
        surge = replace(surge, postscript="")
    return replace(record, surge=surge)


def giving_back(record: EvictionRecord, cause: Cause, message: str) -> EvictionRecord:
    """Return a copy of a record in the GivingBack phase, in which the pod is returned to its ReplicaSet."""
    return in_phase(record, SurgePhase.GIVING_BACK, cause=cause, message=message)


def after_undoing(record: EvictionRecord, *, obstacle: str, evicted: str) -> EvictionRecord:
    """Return a copy of a record that says why its pod is still detached, or which replacement was evicted for it."""
    message = surge_of(record).message.removesuffix(surge_of(record).postscript)
    message += f"; the replacement {evicted} was evicted" if evicted else ""
    postscript = _STILL_DETACHED + obstacle if obstacle else ""
    record = in_phase(record, SurgePhase.GIVING_BACK, rollback=None)
    return in_phase(
        record, SurgePhase.GIVING_BACK, message=message + postscript, stalled=bool(obstacle), postscript=postscript
    )


def ended(record: EvictionRecord, phase: SurgePhase, *, now: float, ready_for: float = 0.0) -> EvictionRecord:
    """Return a copy of a record in a final phase. Only the Done phase counts as an eviction.

    The landing stays Pending if the replacement has not been Ready for `ready_for` seconds. Later cycles verify it.
    """
    record = replace(record, at=now, ended_at=now)
    if phase is not SurgePhase.DONE:
        return replace(in_phase(record, phase), state=RecordState.REFUSED)
    seen = record.verification
    if seen.replacement_uid is None:
        seen = replace(seen, landing=Landing.SCALED_DOWN)
    elif seen.ready_at is None or max(0.0, now - seen.ready_at) >= ready_for:
        seen = replace(seen, landing=Landing.MOVED)
    return replace(in_phase(record, phase, cause=None, message=""), state=RecordState.ACCEPTED, verification=seen)

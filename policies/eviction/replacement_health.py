"""Detect evictions whose replacement pod failed to start.

Detection depends only on the ledger and the pods, so it survives restarts and does not expire.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from policies.model.policy import Policy
from policies.values import cluster
from policies.values.cluster import WorkloadRef
from policies.values.evictions import UNREADY, EvictionRecord, Landing, RecordState
from policies.values.index import ClusterIndex
from policies.values.pods import Pod

# API servers' clocks differ and timestamps are whole seconds, so a replacement may look older than its record.
CLOCKS_APART: Final = 2.0
# Seconds that a pod must stay Ready once it has lost its readiness: a crash loop is Ready between crashes. Arbitrary.
_READY_FOR_AFTER_RELAPSE: Final = 300.0


@dataclass(frozen=True, slots=True, kw_only=True)
class LandingTimes:
    """How long a replacement must stay Ready, and how long to wait for it after the eviction, in seconds."""

    ready_for: float
    timeout: float

    @staticmethod
    def of(policy: Policy) -> "LandingTimes":
        """Read both durations from a policy."""
        return LandingTimes(ready_for=policy.eviction.ready_for, timeout=policy.eviction.landing_timeout)


def can_judge(record: EvictionRecord, view: ClusterIndex) -> bool:
    """Return whether the pods and controllers needed to evaluate a record could be listed.

    Without those lists, a broken workload would look as if it had been deleted.
    """
    lists = (cluster.LISTS_OF.get(ref.kind) for ref in (record.workload, record.controller) if ref is not None)
    return not any(kind in view.cluster.unreadable for kind in (cluster.PODS, *lists))


def never_ready(record: EvictionRecord) -> bool:
    """Return whether no replacement has become Ready since the eviction, whether or not the wait has timed out."""
    seen = record.verification
    if seen.ready_at is not None or not _took_a_working_pod(record):
        return False
    # A landing is Returned as soon as the replacement is bound, before it starts.
    returned = seen.landing is Landing.RETURNED and seen.replacement_uid is not None
    return returned or seen.landing in {Landing.PENDING, Landing.TIMED_OUT}


def _took_a_working_pod(record: EvictionRecord) -> bool:
    """Return whether a failing replacement would be news. It is not if the evicted pod was already failing."""
    return record.counts and record.workload is not None and UNREADY not in record.evidence


def is_overdue(record: EvictionRecord, now: float, times: LandingTimes) -> bool:
    """Return whether the wait for a record's replacement is over."""
    return now - record.at >= times.timeout or record.verification.landing is Landing.TIMED_OUT


def has_failed(record: EvictionRecord, view: ClusterIndex, times: LandingTimes) -> bool:
    """Return whether an eviction removed a pod and no new pod of its workload has become steadily Ready."""
    seen, now = record.verification, view.cluster.now
    if not _took_a_working_pod(record) or seen.landing is Landing.SCALED_DOWN:
        return False
    if not (is_overdue(record, now, times) or seen.landing is Landing.MOVED) or _victim_runs(record, view):
        return False
    lacking = _lacks_a_pod(record, view) if never_ready(record) else _has_relapsed(record, view, times)
    return lacking and recovered_at(record, view, times) is None


def recovered_at(record: EvictionRecord, view: ClusterIndex, times: LandingTimes) -> float | None:
    """Return when a pod created after the eviction became steadily Ready; None if there is no such pod."""
    steady = [pod for pod in _new_pods(record, view, times) if _is_steady(pod, record, view.cluster.now, times)]
    return min((pod.ready_since or 0.0 for pod in steady), default=None)


def _victim_runs(record: EvictionRecord, view: ClusterIndex) -> bool:
    victim = view.cluster.pods.get(record.pod_uid)
    return victim is not None and not victim.ended and not victim.terminating


def _lacks_a_pod(record: EvictionRecord, view: ClusterIndex) -> bool:
    """Return whether the workload still exists and the eviction removed one of its pods."""
    pods = _pods_of(record.workload, view)
    workload = None if record.workload is None else view.cluster.workloads.get(record.workload)
    wanted = 0 if workload is None else workload.wanted or 0
    if record.state is not RecordState.ACCEPTED and record.verification.replacement_uid is None:
        # The pod may have outlived the attempt, and been scaled away later.
        return len(pods) < wanted or not all(pod.ready for pod in pods if _is_new(pod, record))
    return bool(pods) or wanted > 0


def _has_relapsed(record: EvictionRecord, view: ClusterIndex, times: LandingTimes) -> bool:
    """Return whether the replacement, or a later pod that has had time to start, is not steadily Ready."""
    now, uid = view.cluster.now, record.verification.replacement_uid
    replacement = view.cluster.pods.get(uid or "")
    if replacement is not None and not replacement.ended and not replacement.terminating:
        return not _is_steady(replacement, record, now, times)
    due = (pod for pod in _pods_of(record.workload, view) if now - pod.created_at >= times.timeout)
    return any(_is_new(pod, record) and not _is_steady(pod, record, now, times) for pod in due)


def _new_pods(record: EvictionRecord, view: ClusterIndex, times: LandingTimes) -> list[Pod]:
    """Return the workload's pods created since an eviction, excluding replacements for concurrent evictions."""
    along = (other for other in view.workload_records(record.workload) if other.at < record.at + times.timeout)
    taken = {other.verification.replacement_uid for other in along} - {record.verification.replacement_uid}
    return [pod for pod in _pods_of(record.workload, view) if _is_new(pod, record) and pod.uid not in taken]


def _pods_of(ref: WorkloadRef | None, view: ClusterIndex) -> Sequence[Pod]:
    return view.memo((_pods_of, ref), lambda: [pod for pod in view.pods_in(ref) if not pod.terminating])


def _is_new(pod: Pod, record: EvictionRecord) -> bool:
    return pod.created_at >= record.at - CLOCKS_APART or pod.uid == record.verification.replacement_uid


def _is_steady(pod: Pod, record: EvictionRecord, now: float, times: LandingTimes) -> bool:
    if not pod.ready or pod.ready_since is None:
        return False
    first = record.verification.ready_at
    relapsed = first is not None and pod.created_at <= first < pod.ready_since - times.ready_for
    return now - pod.ready_since >= max(times.ready_for, _READY_FOR_AFTER_RELAPSE if relapsed else 0.0)

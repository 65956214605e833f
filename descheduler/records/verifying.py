"""Verification of earlier evictions: where each replacement landed, whether it is ready, whether the move helped.

The functions are pure. They return updated `Verification` values, which the calling cycle writes to the records.
"""

from collections.abc import Iterable, Mapping
from dataclasses import replace

from policies.buoyancy.departed_load import has_left
from policies.eviction.benefit import OBSERVE_FOR, SOURCE_HEADROOM, beneficiary
from policies.eviction.checks.failed_starts import LandingTimes, never_ready, recovered_at, why_broken
from policies.eviction.slow_starts import wait_for
from policies.values import cluster
from policies.values.cluster import PODS, Cluster, WorkloadRef
from policies.values.evictions import CLOCKS_APART, EvictionRecord, Landing, Verification
from policies.values.index import ClusterIndex
from policies.values.pods import Phase, Pod
from policies.values.records import as_records
from policies.values.workload_kinds import traits_of


def verify(
    records: Iterable[EvictionRecord], cluster: Cluster, patience: LandingTimes
) -> tuple[tuple[EvictionRecord, Verification], ...]:
    """Check what became of each evicted pod and its replacement.

    Return a pair of the record and its new `Verification` for each eviction where something changed.
    """
    if PODS in cluster.unreadable:
        return ()
    view = ClusterIndex(cluster, as_records(records))
    search = _ReplacementFinder(view)
    found = []
    for record in view.records.where(_has_more_to_show):
        seen = record.verification
        if record.awaits_replacement:
            seen = _verify_record(record, search, patience)
        elif never_ready(record) and (ready_at := recovered_at(record, view, patience)) is not None:
            # Recorded, because the pod that shows the recovery may be scaled away.
            seen = replace(seen, ready_at=ready_at)
        if record.has_long_grace and seen.left_at is None and _left_early(record, cluster):
            seen = replace(seen, left_at=cluster.now)
        if seen is not record.verification and seen != record.verification:
            found.append((record, seen))
    return tuple(found)


def _has_more_to_show(record: EvictionRecord) -> bool:
    """Return whether the cluster can still tell something new about an eviction. A surge is followed elsewhere."""
    awaits_exit = record.has_long_grace and record.verification.left_at is None
    return not record.surging and (record.awaits_replacement or never_ready(record) or awaits_exit)


def _left_early(record: EvictionRecord, cluster: Cluster) -> bool:
    return cluster.now < record.gone_by and record.counts and has_left(record, cluster)


def _verify_record(record: EvictionRecord, search: _ReplacementFinder, patience: LandingTimes) -> Verification:
    cluster = search.cluster
    late = cluster.now - record.at >= patience.timeout
    pending = replace(record.verification, landing=Landing.TIMED_OUT, ready_at=None) if late else record.verification
    old = cluster.pods.get(record.pod_uid)
    if old is not None and not old.ended and not old.terminating:
        return pending
    pod = search.replacement(record)
    if pod is None:
        gone = replace(record.verification, landing=Landing.SCALED_DOWN)
        return gone if search.needs_none(record) else pending
    if cluster.now - record.at < wait_for(pod, record.start_seconds, now=cluster.now, timeout=patience.timeout):
        pending = record.verification
    seen = replace(pending, replacement=pod.name, replacement_uid=pod.uid, node=pod.node)
    if why_broken(pod, cluster.now):
        seen = replace(seen, landing=Landing.TIMED_OUT, ready_at=None)
    return _judge(seen, pod, record, cluster.now - patience.ready_for)


def _judge(seen: Verification, pod: Pod, record: EvictionRecord, ready_before: float) -> Verification:
    ready_at = pod.ready_since if pod.ready else None
    if pod.node == record.node:
        return replace(seen, landing=Landing.RETURNED, ready_at=ready_at)
    if pod.node is not None and ready_at is not None and ready_at <= ready_before:
        return replace(seen, landing=Landing.MOVED, ready_at=ready_at)
    return seen if seen.landing is Landing.TIMED_OUT else replace(seen, ready_at=ready_at)


def unmeasured(records: Iterable[EvictionRecord], *, now: float, settled_after: float) -> tuple[EvictionRecord, ...]:
    """Return the records of completed moves whose effect can now be measured for the first time.

    `settled_after` is how many seconds a replacement must have been ready, and the old pod gone, before the samples
    reflect only the new placement.
    """
    due = []
    for record in as_records(records).where(_lacks_a_measurement):
        seen = record.verification
        if seen.ready_at is None or (seen.after and not _awaits_slack(record, now=now - settled_after)):
            continue
        old_pod_left_at = record.effective_at if record.surge or record.has_long_grace else 0.0
        if now - max(seen.ready_at, old_pod_left_at) >= settled_after:
            due.append(record)
    return tuple(due)


def _lacks_a_measurement(record: EvictionRecord) -> bool:
    seen = record.verification
    has_landed = seen.landing in {Landing.MOVED, Landing.RETURNED}
    return has_landed and bool(seen.before) and (not seen.after or _lacks_slack(record))


def _lacks_slack(record: EvictionRecord) -> bool:
    return "slack" not in record.verification.after and bool(record.for_services)


def _awaits_slack(record: EvictionRecord, *, now: float) -> bool:
    """Return whether a service that a move was for may yet be measured: a new pod needs enough requests first."""
    return now - record.at < OBSERVE_FOR and _lacks_slack(record)


def measure(
    records: Iterable[EvictionRecord], *, headroom: Mapping[str, float], slack: Mapping[str, float]
) -> tuple[tuple[EvictionRecord, Verification], ...]:
    """Return each record with its verification, updated with the headroom and slack measured after the move.

    `headroom` is by node, and `slack` by pod UID. Only values that are known now and were also recorded before the move
    are included. The headroom is that of the busier of the two nodes, so the source's own is added for messages.
    """
    found = []
    for record in records:
        seen = record.verification
        figures = {"headroom": _lower_headroom(record, headroom), "slack": slack.get(beneficiary(record))}
        after = {name: figure for name, figure in figures.items() if figure is not None and name in seen.before}
        if after.keys() - seen.after.keys():
            if "headroom" in after:
                after[SOURCE_HEADROOM] = headroom[record.node]
            found.append((record, replace(seen, after={**seen.after, **after})))
    return tuple(found)


def _lower_headroom(record: EvictionRecord, headroom: Mapping[str, float]) -> float | None:
    """Moving the overload elsewhere is no gain, so the lower headroom of the two nodes counts."""
    nodes = {record.node, record.verification.node or record.node}
    return min(headroom[node] for node in nodes) if nodes <= headroom.keys() else None


class _ReplacementFinder:
    """Matches evicted pods to their replacements. No pod is matched to more than one eviction."""

    def __init__(self, view: ClusterIndex) -> None:
        self.cluster = view.cluster
        self._view = view
        self._claimed: set[str] = set()

    def _staying_pods(self, owner: WorkloadRef | None) -> list[Pod]:
        pods = () if owner is None else self._view.pods_in(owner)
        return [pod for pod in pods if not pod.terminating]

    def _is_taken(self, pod: Pod) -> bool:
        """Return whether a pod is another eviction's replacement, or was evicted itself."""
        was_evicted = any(record.counts for record in self._view.pod_records(pod.uid))
        return was_evicted or pod.uid in self._claimed or self._view.origin_of(pod.uid) is not None

    def replacement(self, record: EvictionRecord) -> Pod | None:
        """Return the pod that took the victim's place, None while there is none."""
        uid = record.verification.replacement_uid
        known = None if uid is None else self.cluster.pods.get(uid)
        if known is not None and not known.ended:
            return known
        fits = [pod for pod in self._staying_pods(_owner(record)) if self._fits(pod, record)]
        best = min(fits, key=lambda pod: _order(pod, record), default=None)
        if best is not None:
            self._claimed.add(best.uid)
        return best

    def _fits(self, pod: Pod, record: EvictionRecord) -> bool:
        if pod.created_at < record.at - CLOCKS_APART or self._is_taken(pod):
            return False
        if record.controller is not None and traits_of(record.controller).finishes:  # not a CronJob's next Job
            return pod.owner is not None and pod.owner.name == record.controller.name
        return pod.name == record.pod or not traits_of(record.controller).ordered

    def needs_none(self, record: EvictionRecord) -> bool:
        """Return whether no replacement is expected, because the workload has enough pods or was deleted."""
        if record.controller is not None and traits_of(record.controller).finishes:
            return self._has_finished(record, record.controller)
        owner = _owner(record)
        below = None if record.controller is None else record.controller.kind
        if owner is None or cluster.list_of(owner.kind, below) in self.cluster.unreadable:
            return False
        workload = self.cluster.workloads.get(owner)
        living = len(self._staying_pods(owner))
        if workload is None:
            # An owner read through its scale subresource is found via its pods, so it may exist without any.
            return living == 0 and (below or owner.kind) in cluster.BUILT_IN
        return workload.wanted is not None and living >= workload.wanted

    def _has_finished(self, record: EvictionRecord, job: WorkloadRef) -> bool:
        """Return whether a Job wants no more pods, or the replacement has already done its work."""
        if cluster.JOBS not in self.cluster.unreadable and not cluster.wanted_by_job(job, self.cluster):
            return True
        own = (pod for pod in self.cluster.pods.values() if pod.namespace == job.namespace)
        known = record.verification.replacement_uid
        return any(pod.phase is Phase.SUCCEEDED and (pod.uid == known or self._fits(pod, record)) for pod in own)


def _order(pod: Pod, record: EvictionRecord) -> tuple[bool, bool, bool, float, str]:
    """Rank possible replacements, best first.

    A pod with the evicted pod's name (as in a StatefulSet) comes first, then a pod on the reserved destination, then
    the oldest pod created since the eviction.
    """
    elsewhere = record.reserved_for is not None and pod.node != record.destination
    earlier = pod.created_at < int(record.at)  # a pod's time is cut to the second
    return pod.name != record.pod, elsewhere, earlier, pod.created_at, pod.name


def _owner(record: EvictionRecord) -> WorkloadRef | None:
    return record.workload or record.controller

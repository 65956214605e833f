"""Rails that stop evictions once replacements have failed to start."""

from collections.abc import Collection
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.failed_surges import find_unstarted, recently_unstarted
from policies.eviction.replacement_health import LandingTimes, has_failed, is_overdue, never_ready
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Candidate, EvictionRecord, Refusal, Scope

FAILED_REPLACEMENT: Final = "failed-replacement"


def check_failed_replacement(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """After a replacement fails, no more of the workload's pods are evicted until it has a new Ready pod.

    A replacement fails if it is not Ready within `eviction.landingTimeout`, or later becomes unready. The new pod must
    stay Ready for `eviction.readyFor` (5 minutes if it lost readiness before). Waiting, restarting Bayplan or scaling
    down does not lift this.

    A failed surge leaves the old pod running, so it blocks only plain evictions.
    """
    ref, view = context.ref(candidate), context.view
    if not (records := view.workload_records(ref)):
        return None
    times = LandingTimes.of(context.policy)

    def find() -> EvictionRecord | None:
        return next((one for one in reversed(records) if has_failed(one, view, times)), None)

    record = view.memo((FAILED_REPLACEMENT, ref, times), find)
    if record is None and not candidate.surge:
        record = find_unstarted(ref, context)
    if record is None:
        return None
    what = "did not become Ready" if record.verification.ready_at is None else "did not stay Ready"
    message = f"the replacement of {record.pod} {what}; waiting for a new pod of {ref} to be Ready"
    return Refusal(FAILED_REPLACEMENT, message, Scope.WORKLOAD)


PODS_NOT_STARTING: Final = "pods-not-starting"
_NAMED: Final = 5
# Pods of these kinds start all the time, mostly from images that the nodes have cached.
_NO_EVIDENCE: Final = frozenset({"DaemonSet", "Job", "CronJob", "Node"})


def check_pods_not_starting(_candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """No pod is evicted after replacements failed to start in more than `eviction.maxFailedWorkloads` workloads.

    The cause is probably shared, such as a registry or webhook. Evictions resume when those workloads recover or are
    deleted, or when more workloads have new Ready pods than new stuck pods (ignoring Job, DaemonSet and bare
    pods). In a quiet cluster, restart any healthy Deployment.
    A surge whose replacement did not start counts while its workload is in cool-down.
    """
    most, times = context.policy.eviction.max_failed_workloads, LandingTimes.of(context.policy)
    return context.view.memo((PODS_NOT_STARTING, most, times), lambda: _cluster_stop(context, most, times))


def _cluster_stop(context: EvictionContext, most: int, times: LandingTimes) -> Refusal | None:
    evicted_at = recently_unstarted(context)
    for record in overdue_records(context):
        if record.workload and has_failed(record, context.view, times) and _is_short(record.workload, context):
            evicted_at[record.workload] = max(record.at, evicted_at.get(record.workload, record.at))
    if len(evicted_at) <= most:
        return None
    # If other pods have started since a failure, it is specific to its workload. Only later failures count.
    newest_first = sorted(evicted_at, key=lambda ref: (-evicted_at[ref], ref))
    if _pods_start(context, since=evicted_at[newest_first[most]] + times.timeout, besides=evicted_at):
        return None
    names = ", ".join(map(str, newest_first[:_NAMED]))
    more = f" and {len(newest_first) - _NAMED} more" if len(newest_first) > _NAMED else ""
    message = (
        f"replacements did not start in {names}{more} (eviction.maxFailedWorkloads is {most}); "
        "waiting for new pods to become Ready"
    )
    return Refusal(PODS_NOT_STARTING, message, Scope.CLUSTER)


def overdue_records(context: EvictionContext) -> list[EvictionRecord]:
    """Return the records whose replacement did not become Ready in time."""
    times = LandingTimes.of(context.policy)
    return [record for record in context.records if never_ready(record) and is_overdue(record, context.now, times)]


def _is_short(ref: WorkloadRef, context: EvictionContext) -> bool:
    """Return whether a workload has fewer Ready pods than it wants."""
    workload = context.cluster.workloads.get(ref)
    wanted = len(context.view.pods_in(ref)) if workload is None or workload.wanted is None else workload.wanted
    return len(context.view.ready_in(ref)) < wanted


def _pods_start(context: EvictionContext, *, since: float, besides: Collection[WorkloadRef]) -> bool:
    """Return whether the workloads with new Ready pods outnumber the workloads with new stuck pods.

    A pod is new if it was created at or after `since`.
    """
    eviction, now = context.policy.eviction, context.now
    started, stuck = set[WorkloadRef](), set[WorkloadRef]()
    for pod in context.cluster.pods.values():
        if pod.created_at < since or pod.bound_at is None or pod.ended or pod.terminating:
            continue
        ref = context.cluster.workload_of.get(pod.uid)
        if ref is None or ref.kind in _NO_EVIDENCE or ref in besides:
            continue
        if pod.ready_since is not None and now - pod.ready_since >= eviction.ready_for:
            started.add(ref)
        elif not pod.ready and now - pod.bound_at >= eviction.landing_timeout:
            stuck.add(ref)
    return len(started) > len(stuck)

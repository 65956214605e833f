"""Finds replacements and surges that failed, and the checks that stop evictions after them.

Detection depends only on the records and the pods, so it survives restarts. A failed surge causes no downtime, but the
next one would probably fail too, so its workload gets a cool-down.

Detection takes time: two minutes for a registry outage, and `eviction.landingTimeout` for pods that run but stay
unready. Until then, further workloads can each lose a pod, within the rate limits. A single replica's unready
replacement may only be waiting for leadership, so it stops no urgent move.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Final

from policies.eviction.checks.failure_scope import FailureScope, find_outages
from policies.eviction.checks.history import cool_down_seconds
from policies.eviction.checks.surge_history import is_known_standby, why_constraint_is_at_risk
from policies.eviction.context import EvictionContext
from policies.eviction.slow_starts import wait_for, wait_for_replacement
from policies.model.policy import Policy
from policies.values import cluster
from policies.values.cluster import Cluster, WorkloadRef
from policies.values.evictions import CLOCKS_APART, Candidate, EvictionRecord, Landing, RecordState, Refusal, Scope
from policies.values.formatting import first_and_count
from policies.values.index import ClusterIndex
from policies.values.pods import Pod
from policies.values.surges import FAILURES, NOT_STARTING, Surge

# Seconds that a pod must stay Ready once it has lost its readiness: a crash loop is Ready between crashes. Arbitrary.
_READY_FOR_AFTER_RELAPSE: Final = 300.0
# Seconds after binding; arbitrary: by then the kubelet has retried four times.
BROKEN_FOR: Final = 120.0
_BROKEN_STATES: Final = frozenset(
    {"ErrImagePull", "ImagePullBackOff", "InvalidImageName", "CreateContainerConfigError", "CrashLoopBackOff"}
)
_CRASHES: Final = 3  # restarts; the kubelet may show a container in a crash loop as terminated instead of waiting


@dataclass(frozen=True, slots=True, kw_only=True)
class LandingTimes:
    """How long a replacement must stay Ready, and how long to wait for it after the eviction, in seconds."""

    ready_for: float
    timeout: float

    @staticmethod
    def of(policy: Policy) -> LandingTimes:
        return LandingTimes(ready_for=policy.eviction.ready_for, timeout=policy.eviction.landing_timeout)


def can_judge(record: EvictionRecord, view: ClusterIndex) -> bool:
    """Return whether the pods and controllers needed to evaluate a record could be listed.

    Without those lists, a broken workload would look as if it had been deleted.
    """
    lists = (cluster.LISTS_OF.get(ref.kind) for ref in (record.workload, record.controller) if ref is not None)
    return not any(kind in view.cluster.unreadable for kind in (cluster.PODS, *lists))


def why_broken(pod: Pod, now: float) -> str | None:
    """Return why a replacement need not be awaited any longer, or None."""
    if pod.ready or pod.health is None or pod.bound_at is None or now - pod.bound_at < BROKEN_FOR:
        return None
    for container in pod.health.of({"main", "init"}):
        if container.state in _BROKEN_STATES:
            return f"{pod.name} is in {container.state}"
        if container.exit_code and container.restarts >= _CRASHES:
            return f"{pod.name} has crashed {container.restarts + 1} times"
    return None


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
    return record.counts and record.workload is not None and not record.was_unready


def is_overdue(record: EvictionRecord, now: float, times: LandingTimes, snapshot: Cluster) -> bool:
    """Return whether the wait for a record's replacement is over."""
    wait = wait_for_replacement(record, snapshot, times.timeout)
    return now - record.at >= wait or record.verification.landing is Landing.TIMED_OUT


def has_failed(record: EvictionRecord, view: ClusterIndex, times: LandingTimes) -> bool:
    """Return whether an eviction removed a pod and no new pod of its workload has become steadily Ready."""
    seen = record.verification
    now = view.cluster.now
    if not _took_a_working_pod(record) or seen.landing is Landing.SCALED_DOWN:
        return False
    wait_is_over = is_overdue(record, now, times, view.cluster) or seen.landing is Landing.MOVED
    if not wait_is_over or _victim_runs(record, view):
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
    now = view.cluster.now
    uid = record.verification.replacement_uid
    replacement = view.cluster.pods.get(uid or "")
    if replacement is not None and not replacement.ended and not replacement.terminating:
        return not _is_steady(replacement, record, now, times)
    due = (
        pod
        for pod in _pods_of(record.workload, view)
        if now - pod.created_at >= wait_for(pod, record.start_seconds, now=now, timeout=times.timeout)
    )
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


FAILED_REPLACEMENT: Final = "failed-replacement"


def check_failed_replacement(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """An earlier replacement in this workload did not become Ready in time, or became unready again.

    Only a new Ready pod ends this block. Waiting, scaling down or restarting Bayplan does not.

    What to do: Find out why the workload's new pods fail.

    A replacement has `eviction.landingTimeout`, or longer for a slow start. The new pod must stay Ready for
    `eviction.readyFor` (5 minutes if it lost readiness before).

    A failed surge leaves the old pod running, so it blocks only plain evictions.
    """
    ref = context.ref(candidate)
    view = context.view
    if not (records := view.workload_records(ref)):
        return None
    times = LandingTimes.of(context.policy)

    def find() -> EvictionRecord | None:
        return next((record for record in reversed(records) if has_failed(record, view, times)), None)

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


def check_pods_not_starting(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Replacements failed to start in more than `eviction.maxFailedWorkloads` workloads.

    Bayplan stops evicting in their namespace. It stops everywhere if a second namespace is affected, or if most new
    pods elsewhere are stuck too.

    What to do: Find out why the named workloads' new pods are not Ready. Evictions resume when they recover, or when
    most new pods start again. In a quiet cluster, restart a healthy Deployment to show that pods start.

    A failure in several namespaces probably has a shared cause, such as a registry or webhook.

    Evictions resume when those workloads recover or are deleted, or when more workloads in the stopped namespace or
    cluster have new Ready pods than new stuck pods (ignoring Job, DaemonSet and bare pods). If it is quiet, restart any
    healthy Deployment there. A namespace whose stuck pods alone would keep the cluster stopped stays stopped by itself.

    A surge whose replacement did not start counts as a failure while its workload is in cool-down. After that, repairs
    and optional moves may only surge until pods start again. The failed surge of a single replica that seems to be
    Ready only as the leader only restricts them in that way, for an hour.
    """
    refusal = _stop_of(candidate.pod.namespace, _outages(recently_unstarted, context), context)
    if refusal or candidate.surge or candidate.pod.detached or not context.urgency(candidate).can_wait:
        return refusal
    refusal = _stop_of(candidate.pod.namespace, _outages(_still_unstarted, context), context)
    return refusal and replace(refusal, scope=Scope.POD)  # other pods may surge


def stopped_namespaces(context: EvictionContext) -> dict[str, Refusal]:
    """Return the namespaces that `pods-not-starting` stops one by one, each with its refusal."""
    stopped = _outages(recently_unstarted, context).namespaces
    return {name: _refusal(stopped[name], context, namespace=name) for name in sorted(stopped)}


def _outages(
    unstarted: Callable[[EvictionContext], dict[WorkloadRef, float]], context: EvictionContext
) -> FailureScope:
    most = context.policy.eviction.max_failed_workloads
    times = LandingTimes.of(context.policy)

    def find() -> FailureScope:
        failed_at = unstarted(context)
        for record in overdue_records(context):
            if record.workload and has_failed(record, context.view, times) and _is_short(record.workload, context):
                failed_at[record.workload] = max(record.at, failed_at.get(record.workload, record.at))
        return find_outages(failed_at, context) if len(failed_at) > most else FailureScope()

    return context.view.memo((unstarted, most, times), find)


def _stop_of(namespace: str, failure_scope: FailureScope, context: EvictionContext) -> Refusal | None:
    """Return the stop that holds in a namespace. Without a name, return the one that holds for every pod in scope."""
    if failure_scope.cluster:
        return _refusal(failure_scope.cluster, context)
    if failure_scope.leaves_nothing:
        namespace = namespace or min(failure_scope.namespaces)
    if namespace not in failure_scope.namespaces:
        return None
    refusal = _refusal(failure_scope.namespaces[namespace], context, namespace=namespace)
    return replace(refusal, scope=Scope.CLUSTER) if failure_scope.leaves_nothing else refusal


def _refusal(failed: Sequence[WorkloadRef], context: EvictionContext, *, namespace: str = "") -> Refusal:
    names = first_and_count(failed, most=_NAMED)
    most = context.policy.eviction.max_failed_workloads
    who = f"namespace {namespace} is" if namespace else "all namespaces are"
    message = (
        f"replacements did not start in {names} (eviction.maxFailedWorkloads is {most}); "
        f"{who} waiting for new pods to become Ready"
    )
    return Refusal(PODS_NOT_STARTING, message, Scope.NAMESPACE if namespace else Scope.CLUSTER)


def may_stop_cluster(context: EvictionContext) -> bool:
    """Return whether the records alone name enough workloads for `pods-not-starting` to need all pods."""
    surged = context.view.records.where(_is_unstarted_surge)
    suspects = {record.workload for record in (*overdue_records(context), *surged)}
    return len(suspects) > context.policy.eviction.max_failed_workloads


def _is_unstarted_surge(record: EvictionRecord) -> bool:
    return record.surge is not None and record.surge.cause in NOT_STARTING


def overdue_records(context: EvictionContext) -> list[EvictionRecord]:
    """Return the records whose replacement did not become Ready in time."""
    times = LandingTimes.of(context.policy)
    unready = context.view.records.where(never_ready)
    return [record for record in unready if is_overdue(record, context.now, times, context.cluster)]


def _is_short(ref: WorkloadRef, context: EvictionContext) -> bool:
    """Return whether a workload has fewer Ready pods than it wants."""
    workload = context.cluster.workloads.get(ref)
    wanted = len(context.view.pods_in(ref)) if workload is None or workload.wanted is None else workload.wanted
    return len(context.view.ready_in(ref)) < wanted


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
    # Surges that ran at the same time count as one failure.
    times = 1 + sum(later.started_at >= earlier.at for (earlier, _), (_, later) in pairwise(failed))
    left = record.at + cool_down_seconds(context.policy.eviction.cool_down, times=times) - context.now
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

    Each workload maps to the time at which that surge began. A replacement that only stood by is no sign of an outage.
    """
    rests = ((ref, at, find_rest(ref, context)) for ref, at in _unstarted(context).items())
    return {ref: at for ref, at, rest in rests if rest and not (rest.record.surge and rest.record.surge.stood_by)}


def _still_unstarted(context: EvictionContext) -> dict[WorkloadRef, float]:
    failed = ((context.cluster.workloads.get(ref), at) for ref, at in _unstarted(context).items())
    return {
        workload.ref: at
        for workload, at in failed
        if workload is not None and not is_known_standby(workload, context.view)
    }


def _unstarted(context: EvictionContext) -> dict[WorkloadRef, float]:
    failed = {
        record.workload: record.surge.started_at
        for record in context.view.records.where(_is_unstarted_surge)
        if record.workload and record.surge
    }
    return {ref: at for ref, at in failed.items() if find_unstarted(ref, context)}


def _failed_in_a_row(ref: WorkloadRef | None, context: EvictionContext) -> list[tuple[EvictionRecord, Surge]]:
    """Return a workload's failed surges since its last eviction, oldest first."""
    failed: list[tuple[EvictionRecord, Surge]] = []
    for record in context.view.workload_records(ref):
        if record.surge is not None and record.surge.cause in FAILURES:
            failed.append((record, record.surge))
        elif record.counts and not record.surging:
            failed.clear()
    return failed


FAILED_SURGE: Final = "failed-surge"


def check_failed_surge(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The workload's last move was rolled back, so Bayplan waits before it tries again.

    What to do: Read the workload's Event `SurgeUndone`, and fix the cause.

    The wait is `eviction.coolDown`, and grows with each failure in a row.

    If the replacement lacked a hard constraint of its predecessor, pods that have one from admission are neither
    evicted outright nor moved by plans. A rule's next surges wait an hour, a day and then a week. A rollout or a surge
    that succeeds ends that.
    """
    if context.view.records and (
        why := why_constraint_is_at_risk(candidate.pod, context.view, surging=candidate.surge)
    ):
        return Refusal(FAILED_SURGE, why)
    rest = find_rest(context.ref(candidate), context)
    if rest is None:
        return None
    message = f"the surge of {rest.record.pod} was undone: {rest.message}; in cool-down for another {rest.left:.0f} s"
    return Refusal(FAILED_SURGE, message, Scope.WORKLOAD)

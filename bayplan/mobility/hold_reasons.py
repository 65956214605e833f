"""Puts one refusal into words that fit all pods that it holds. Whether a remedy is enough is not decided here."""

from typing import Final

from policies.eviction.checks.checkpoints import keeps_checkpoints, why_job_stays
from policies.eviction.checks.evicts_first import EVICTS_FIRST
from policies.eviction.checks.no_probe import find_sign
from policies.eviction.checks.order import CHECK_NAMED
from policies.eviction.checks.pod import JOB, SCOPE
from policies.eviction.checks.stateful import find_second_writer, is_single
from policies.eviction.checks.storage import LOCAL_STORAGE
from policies.eviction.checks.surge import is_single_worker, runs_alone
from policies.eviction.checks.two_copies import pod_objections
from policies.eviction.checks.workload import READY_FLOOR, REVISION, ROLLOUT, TEMPLATE
from policies.eviction.context import EvictionContext
from policies.rules.registry import typical_candidate
from policies.scope import opts_out
from policies.values.cluster import Workload
from policies.values.enrolment import ENROLL
from policies.values.evictions import ObstacleKind, Refusal, SurgeObstacle
from policies.values.pods import CHECKPOINTS, SAFE_VOLUMES, Pod, is_stateful
from policies.values.surges import SURGE

UNSERVED: Final = Refusal(SCOPE, "its scheduler would not call the extender")
ON_FARGATE: Final = Refusal(SCOPE, "on Fargate, its node is made for it alone")
_UNMOVED: Final = {
    UNSERVED: ("another scheduler", "pass --layout webhook, which serves any"),
    ON_FARGATE: ("running on Fargate", None),
}
FEW_REPLICAS: Final = "few replicas that cannot surge"
_ALONE: Final = "running alone by design", None
WRITER: Final = "one replica with a writable volume", f'if two copies may share it, annotate with {SURGE}: "true"'
_NO_PROBE: Final = "few replicas and no readiness probe", "add one, or set eviction.surge.withoutProbe: true"
_SECOND_COPY: Final = f'annotate those that may run twice with {SURGE}: "true"'
SINGLE_WORKER: Final = "being single workers", _SECOND_COPY
_NO_PROBE_WITH_STATE: Final = "no readiness probe and a sign of state", f"add a probe, or {_SECOND_COPY}"
_VOLUMES: Final = "local volumes", f"if the content may be lost, name the volumes in the annotation {SAFE_VOLUMES}"
_HOST_PATHS: Final = "host paths", None
_PROTECTS: Final = {
    ROLLOUT: "a controller whose state is not known",
    REVISION: "a revision that a restart might change",
    TEMPLATE: "a template that fixes their node or scheduler",
}


def describe_hold(refusal: Refusal, pod: Pod, context: EvictionContext) -> tuple[str, str | None]:  # noqa: PLR0911  # one for each check
    """Return why a check holds a pod, and what would lift it. A pod with few replicas is held if it cannot surge."""
    check = refusal.check
    if refusal is UNSERVED or refusal is ON_FARGATE:
        return _UNMOVED[refusal]
    if check == READY_FLOOR:
        return _describe_few_replicas(refusal.no_surge, pod, context)
    if check == LOCAL_STORAGE and pod.data_store:
        return "a data store's local volumes", None
    if check == LOCAL_STORAGE:  # a path in the policy would apply to all pods
        has_host_path = any(volume.host_path for volume in pod.node_volumes)
        return _HOST_PATHS if has_host_path and not context.policy.eviction.evict_pods_with_host_paths else _VOLUMES
    if check == SCOPE and context.scope.only_scheduler_differs(pod):
        return _describe_unsteered(pod, context)
    if check == JOB and context.policy.plan.wait_for_jobs:
        return _describe_job(pod, context)
    known = CHECK_NAMED[check]
    remedy = known.remedy.format(section=context.section).replace("`", "")
    if check == EVICTS_FIRST and _has_few_replicas(pod, context):  # the same cause as for `ready-floor`
        return _describe_few_replicas(refusal.no_surge, pod, context)[0], remedy
    return known.protects or _PROTECTS.get(check, f"the safety check {check}"), remedy or None


def _has_few_replicas(pod: Pod, context: EvictionContext) -> bool:
    workload = context.workload(typical_candidate(pod, context))
    return workload is not None and (workload.wanted or 0) <= context.policy.eviction.min_ready_replicas


def must_share_volume(obstacle: SurgeObstacle | None, pod: Pod, workload: Workload, context: EvictionContext) -> bool:
    """Return whether the way to a surge is to let two copies write to one volume."""
    writer = find_second_writer(pod, workload, context.cluster)
    if obstacle is None or writer is None or pod.data_store:
        return False
    # These are reported first, but a probe alone would free nothing, and the annotation allows a second writer too.
    if obstacle.kind is ObstacleKind.NO_PROBE or is_single_worker(typical_candidate(pod, context), context):
        return not any(pod_objections(pod, context))
    return obstacle.message == writer


def _describe_job(pod: Pod, context: EvictionContext) -> tuple[str, str | None]:
    if context.policy.steers_by_webhook:
        return "running Jobs", None
    if not keeps_checkpoints(pod, context.cluster):
        return (
            "running Jobs",
            f'to let them move for waiting pods, annotate those that resume with {CHECKPOINTS}: "true"',
        )
    if why_job_stays(pod, context):
        return "annotated Jobs that cannot move yet", "ask bayplan explain what to change"
    return "Jobs that move only for a waiting pod", None


def _describe_unsteered(pod: Pod, context: EvictionContext) -> tuple[str, str | None]:
    if opts_out(pod, context.cluster):
        return f"the label {ENROLL}=false", None
    if context.policy.steers_by_webhook:
        return "another scheduler", "add it to scope.schedulerNames"
    return "another scheduler", f"set schedulerName: {context.policy.scope.scheduler_names[0]}"


def _describe_few_replicas(
    obstacle: SurgeObstacle | None, pod: Pod, context: EvictionContext
) -> tuple[str, str | None]:
    """Advise more replicas only for a program without state that already runs several."""
    cluster = context.cluster
    workload = cluster.workloads.get(cluster.workload_of[pod.uid])
    if workload is None:
        return FEW_REPLICAS, None
    if runs_alone(pod, workload, cluster):
        return WRITER if must_share_volume(obstacle, pod, workload, context) else _ALONE
    if is_single_worker(typical_candidate(pod, context), context):
        return SINGLE_WORKER
    if obstacle is not None and obstacle.kind is ObstacleKind.NO_PROBE:
        return _NO_PROBE_WITH_STATE if find_sign(pod, workload, context) else _NO_PROBE
    if is_single(workload) or is_stateful(pod) or pod.data_store or pod.claims or pod.disks:
        return FEW_REPLICAS, None
    return FEW_REPLICAS, f"run {context.policy.eviction.min_ready_replicas + 1} or more replicas"

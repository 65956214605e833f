"""Tells a server from a worker by the cluster's structure. See docs/setup/which-pods-move.md.

A server answers requests, which its replacement can take over. A worker finds its own work. So a move may cost it a
task, and a second copy may do each task twice.
"""

from policies.eviction.checks.stateful import is_single, opts_in
from policies.eviction.context import EvictionContext
from policies.values.cluster import SERVICES, Cluster, Workload
from policies.values.messages import with_advice
from policies.values.pods import Pod
from policies.values.services import selecting
from policies.values.state_signs import RUNS_ONCE
from policies.values.surges import SURGE
from policies.values.work_signs import WORDS_WITHOUT_PROBE, WORK_WORDS


def why_no_service(pod: Pod, cluster: Cluster) -> str | None:
    """Return None if a Service selects a pod. In a file without Services, a readiness probe stands in for one."""
    has_service = has_probe(pod, cluster) if cluster.services is None else bool(selecting(pod, cluster.services))
    if has_service:
        return None
    if SERVICES in cluster.unreadable:
        return "it is not known whether a Service selects it"
    return "it has no probe and no Services were saved" if cluster.services is None else "no Service selects it"


def why_no_server(pod: Pod, cluster: Cluster) -> str | None:
    """Say why the Services do not show that a pod answers requests, or return None if they do."""
    if not (services := selecting(pod, cluster.services or {})):
        return why_no_service(pod, cluster)
    return "its Services expose only metrics" if all(service.only_metrics for service in services) else None


def has_probe(pod: Pod, cluster: Cluster, *, everywhere: bool = False) -> bool:
    """Return whether a pod's template has a readiness probe or gate.

    With `everywhere`, every container that may serve requests must be covered.
    """
    template = cluster.templates.get(pod.owner.uid) if pod.owner else None
    return template is not None and template.probed and not (everywhere and template.may_serve_unprobed)


def why_service_loses_pod(pod: Pod, context: EvictionContext) -> str | None:
    """Name a Service that selects a pod, but would not select its replacement."""
    cluster = context.cluster
    template = cluster.templates.get(pod.owner.uid) if pod.owner else None
    if not (context.policy.eviction.only_safe_moves and template and template.labels and cluster.services):
        return None
    for service in selecting(pod, cluster.services):
        for key, value in service.selector:
            if template.labels.get(key) != value:
                return f"Service {service} selects it by the label {key}, which its replacement would not start with"
    return None


def why_worker_runs_alone(pod: Pod, workload: Workload, context: EvictionContext) -> str | None:
    """Return a message if a single replica might do its work twice in a surge."""
    if not context.policy.eviction.only_safe_moves or not is_single(workload) or opts_in(SURGE, pod, workload):
        return None
    why = why_no_service(pod, context.cluster) or _find_word(pod, context.cluster)
    if why is None:
        return None
    advice = f'if two copies may run, annotate it {SURGE}: "true"'
    return with_advice(f"{why}, so a second copy might do its work twice", advice)


def _find_word(pod: Pod, cluster: Cluster) -> str | None:
    """A worker may have a Service for its metrics, so its name can still give it away."""
    if pod.state_sign in RUNS_ONCE:
        return f'it has "{pod.state_sign}" in its name or image'
    if pod.work_sign in WORK_WORDS and not (pod.work_sign in WORDS_WITHOUT_PROBE and has_probe(pod, cluster)):
        return f'it has "{pod.work_sign}" in its name, image or command'
    return None

"""Decides which of the pods that Bayplan never evicts may be left to the autoscaler's drain of a closed node.

An answer of `plan solve --consolidate` may list both nodes of a zone's two replicas. Once one of those nodes is closed,
the other stays.
"""

from collections.abc import Collection, Iterator
from typing import Final, NamedTuple

from policies.eviction.checks import order
from policies.eviction.checks import pod as pod_checks
from policies.eviction.checks.surge import runs_alone
from policies.eviction.context import EvictionContext
from policies.feasibility.preferences import ZONE, preferences_of
from policies.model.enforcing import barring_setting
from policies.values.cluster import Node, WorkloadRef, is_closed
from policies.values.formatting import format_duration, format_share
from policies.values.handover import NODE_POOL, OWN_LABEL
from policies.values.pods import SAFE_TO_EVICT, SAFE_VOLUMES, Pod, volume_names
from policies.values.resources import CPU, MEMORY

# These safety checks limit what Bayplan itself evicts. They do not say that a move would harm the pod.
IGNORED_BY_DRAINS: Final = frozenset({pod_checks.CRITICAL, pod_checks.PROTECTED, pod_checks.SCOPE, order.MAX_GRACE})
NOT_DRAINED: Final = "not-drained"
"""Under `lastPods: leave`, the autoscaler would not drain this pod, or the drain would cause downtime.

What to do: Usually the workload needs a second replica and a PDB.
"""
DEFAULT_THRESHOLD: Final = 0.5  # Cluster Autoscaler's default --scale-down-utilization-threshold
LONGEST_GRACE: Final = 600.0  # its default --max-graceful-termination-sec


class DrainObstacle(NamedTuple):
    """Why a pod cannot be left to a drain, and what would change that, if anything can be advised."""

    message: str
    remedy: str | None


def is_bayplan(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a pod is one of Bayplan's own, whose restart no workload notices."""
    return pod.namespace == context.own_namespace and OWN_LABEL in pod.labels.items()


def is_only_observed(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a pod's namespace could be in `enforce`, but is not. No node is then closed to have it drained."""
    policy = context.policy
    namespace = pod.namespace
    if context.observing or namespace == context.own_namespace:
        return False
    return not policy.acts_in(namespace) and barring_setting(policy, namespace) is None


def find_drain_obstacles(pod: Pod, context: EvictionContext) -> Iterator[DrainObstacle]:
    """Yield why a drain might harm a pod's workload, or stop at the pod."""
    ref = context.cluster.workload_of.get(pod.uid)
    if is_only_observed(pod, context):
        yield DrainObstacle(context.policy.why_observing(pod.namespace), f"add {pod.namespace} to the list enforce")
    if not is_bayplan(pod, context):
        yield from _find_downtime(pod, ref, context)
        if context.policy.plan.consolidation.keep_zones and _may_lose_zone(pod, ref, context):
            remedy = f"give {ref} a topology spread over {ZONE}"
            yield DrainObstacle(f"a drain might leave {ref} in fewer zones (plan.consolidation.keepZones)", remedy)
    if _is_karpenters(context.cluster.nodes[pod.node or ""]):
        return
    if pod.grace_seconds > LONGEST_GRACE:
        yield DrainObstacle(f"Cluster Autoscaler cuts grace periods to {format_duration(LONGEST_GRACE)}", None)
    if volumes := _volumes_on_disk(pod):
        yield DrainObstacle(
            f"Cluster Autoscaler drains no pod with local volumes ({volumes})", release_volumes(pod, ref)
        )


def release_volumes(pod: Pod, ref: WorkloadRef | None) -> str | None:
    """Say how to let one workload's emptyDirs go, for Bayplan and Cluster Autoscaler alike, if they may be scratch."""
    names = sorted(volume.name for volume in pod.node_volumes if not volume.host_path)
    if pod.data_store or not names or {*pod.local_storage} - {*names}:
        return None
    return f'if the data may be lost, annotate the pod template of {ref} with {SAFE_VOLUMES}: "{",".join(names)}"'


def _find_downtime(pod: Pod, ref: WorkloadRef | None, context: EvictionContext) -> Iterator[DrainObstacle]:
    """Rely only on a PDB: a held drain passes at its deadline, or if the webhook fails."""
    workload = None if ref is None else context.cluster.workloads.get(ref)
    pdbs = context.view.pdbs_of(pod)
    if workload is None or (workload.wanted or 0) <= 1:
        scales = workload and workload.strategy and not (pod.claims or runs_alone(pod, workload, context.cluster))
        zoned = context.policy.plan.consolidation.keep_zones and ZONE in context.cluster.nodes[pod.node or ""].labels
        spread = f" with a topology spread over {ZONE}" if zoned else ""
        remedy = f"run two replicas of {ref}{spread}, if it supports that and there is room" if scales else None
        yield DrainObstacle(f"a drain would take down the only replica of {ref}", remedy)
    elif any(pdb.healthy - pdb.desired_healthy >= (workload.wanted or 0) for pdb in pdbs):
        yield DrainObstacle(f"the PDB of {ref} lets drains take all replicas", None)
    if not pdbs:
        yield DrainObstacle(
            f"no PDB keeps drains from taking all replicas of {ref}", f"give {ref} a PDB with maxUnavailable: 1"
        )


def _may_lose_zone(pod: Pod, ref: WorkloadRef | None, context: EvictionContext) -> bool:
    """Return whether one of a workload's zones depends on a pod's node, and kube-scheduler is not told to mind."""
    soft = preferences_of(pod)
    hard = pod.constraints
    nodes = context.cluster.nodes
    apart = (*hard.anti_affinity, *(term for weight, term in soft.pods if weight < 0))
    spread_keys = {constraint.topology_key for constraint in (*hard.spread, *soft.spread)}
    anti_affinity_keys = {term.topology_key for term in apart}
    if ZONE in spread_keys or ZONE in anti_affinity_keys:
        return False
    names = {sibling.node for sibling in context.view.pods_in(ref) if sibling.node and sibling.node != pod.node}
    others = [nodes[name] for name in names if name in nodes]
    zone = nodes[pod.node or ""].labels.get(ZONE)
    covered = any(other.labels.get(ZONE) == zone and not is_closed(other) for other in others)
    return not covered and any(other.labels.get(ZONE) != zone for other in others)


def why_too_full_to_drain(node: Node, remaining: Collection[Pod]) -> str | None:
    """Return why Cluster Autoscaler would not drain a node with these pods on it, or None."""
    if _is_karpenters(node):
        return None
    for name in (CPU, MEMORY):
        if (share := sum(pod.requests[name] for pod in remaining) / max(node.allocatable[name], 1)) > DEFAULT_THRESHOLD:
            most = f"Cluster Autoscaler drains up to {format_share(DEFAULT_THRESHOLD)}"
            return f"the last pods request {format_share(share)} of the node's {name}; {most}"
    return None


def _is_karpenters(node: Node) -> bool:
    return NODE_POOL in node.labels


def _volumes_on_disk(pod: Pod) -> str:
    """List a pod's volumes on the node's disk, unless it is annotated to let all of them go."""
    names = sorted(volume.name for volume in pod.node_volumes if not volume.memory)
    safe = pod.annotations.get(SAFE_TO_EVICT) == "true" or {*names} <= {
        *volume_names(pod.annotations.get(SAFE_VOLUMES, ""))
    }
    return "" if safe else ",".join(names)

"""Finds a workload that a drain strands: it is down until the node returns, and every hold there puts that off.

A new node may take longer to come than the old one to return, so none is waited for.

Holds can be dropped for nothing: if `--pod-selector` skips the workload, if an upgrade or a taint retires the node, or
while the workload's last pod is terminating.
"""

from collections.abc import Iterable
from typing import Final

from policies.drains import eligibility
from policies.eviction.checks.failed_starts import why_broken
from policies.eviction.context import EvictionContext
from policies.feasibility.node_filters import matches_node_affinity, tolerated
from policies.values.cluster import Node, Taint, Workload
from policies.values.pods import Pod
from policies.values.workload_kinds import traits_of

FITS_NOWHERE_AFTER: Final = 3.0  # seconds; before kubectl's first retry
_CORDON: Final = (Taint("node.kubernetes.io/unschedulable", "", "NoSchedule"),)


def describe(workload: str) -> str:
    """Return why a pod is not held beside a stranded workload."""
    return f"{workload} fits on no other node, and may be down until the drain ends"


def is_replica(pod: Pod) -> bool:
    """Return whether a pod is there to serve, and would be replaced elsewhere. A placeholder is there to wait."""
    kind = traits_of(pod.owner)
    return not (pod.owner is None or pod.static or pod.ended or kind.per_node or kind.finishes or pod.pauses)


def is_sure_to_be_replaced(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a new pod will follow this one. An unknown controller may run tasks, as a CI system does."""
    kind = traits_of(pod.owner)
    workload = _workload_of(pod, context)
    return kind.ordered or (kind.replaces_at_once and workload is not None and bool(workload.wanted))


def has_place(pod: Pod, now: float) -> bool:
    """Return whether a pod serves, or is on its way to that."""
    return bool(pod.node or pod.nominated_node) and not (pod.terminating or pod.ended or why_broken(pod, now))


def is_stranded(replicas: Iterable[Pod], now: float) -> bool:
    """Return whether none of a workload's pods has a place, and the scheduler finds none."""
    refused = False
    for replica in replicas:
        if has_place(replica, now):
            return False
        waits = not (replica.node or replica.gated or replica.terminating)
        refused |= waits and now - (replica.unschedulable_since or now) >= FITS_NOWHERE_AFTER
    return refused


def may_return(pod: Pod, node: Node) -> bool:
    """Return whether a replacement could use the drained node. Its taints may end with the drain, so none counts."""
    return matches_node_affinity(pod.constraints, node)


def needs_free_room(pod: Pod, *, lowest_priority: int) -> bool:
    """Return whether a pod's replacement can neither preempt another pod, nor start on the cordoned node."""
    return not (pod.preempts and pod.priority > lowest_priority) and not tolerated(_CORDON, pod.constraints.tolerations)


def blocks_drain(pod: Pod, context: EvictionContext, replicas: Iterable[Pod] = ()) -> bool:
    """Return whether a pod's PDB needs all of its replicas. While the drain waits for that, no hold delays it.

    `replicas` are counted if the context lacks the workload, as the webhook's does for a StatefulSet.
    """
    if not is_replica(pod) or not pod.ready or pod.terminating or eligibility.is_evictable(pod, context):
        return False
    workload = _workload_of(pod, context)
    wanted = (workload.wanted or 0) if workload else sum(not replica.ended for replica in replicas)
    return any(0 < pdb.healthy <= wanted <= pdb.desired_healthy for pdb in context.view.pdbs_of(pod))


def _workload_of(pod: Pod, context: EvictionContext) -> Workload | None:
    ref = context.cluster.workload_of.get(pod.uid)
    return context.cluster.workloads.get(ref) if ref else None

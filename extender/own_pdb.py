"""Keeps the extender's own PDB from making a drain hang.

The PDB keeps the last Ready replica until another has started. It lets an unready one go.
"""

from typing import Final

from extender.caches import PodAndNodeCache
from policies.feasibility.node_filters import matches_node_affinity, tolerated
from policies.values.cluster import why_unusable
from policies.values.pods import Pod
from policies.values.workload_kinds import traits_of

_COMPONENT: Final = "app.kubernetes.io/component"  # what the PDB selects by


def is_kept_in_vain(cache: PodAndNodeCache, *, namespace: str, name: str) -> bool:
    """Return whether a replica's node is being drained, while another replica fits on no node."""
    stuck = {
        pod.labels.get(_COMPONENT)
        for pod in cache.pending()
        if pod.namespace == namespace and pod.unschedulable_since is not None and pod.nominated_node is None
        if pod.owner is not None and not traits_of(pod.owner).per_node  # a DaemonSet has no PDB
    } & {"scheduler", "extender"}
    if not stuck:  # nearly always, which spares a search of all pods
        return False
    own = next((pod for pod in cache.pods() if pod.name == name and pod.namespace == namespace), None)
    if own is None or own.labels.get(_COMPONENT) not in stuck:
        return False
    node = cache.nodes.get(own.node or "")
    return node is not None and why_unusable(node) is not None and not _serves_other_pools(own, cache)


def _serves_other_pools(own: Pod, cache: PodAndNodeCache) -> bool:
    """Return whether a scheduler that is pinned to the drained pool is still needed to place pods elsewhere."""
    usable = (node for node in list(cache.nodes.values()) if why_unusable(node) is None and tolerated(node.taints, ()))
    return own.labels[_COMPONENT] == "scheduler" and not all(
        matches_node_affinity(own.constraints, node) for node in usable
    )

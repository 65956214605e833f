"""Keeps the extender's own PDB from making a drain hang.

The PDB keeps the last Ready replica until another has started. It lets an unready one go.
"""

from typing import Final

from extender.state import PodAndNodeCache
from policies.values.cluster import why_unusable

_COMPONENT: Final = "app.kubernetes.io/component"  # what the PDB selects by


def is_kept_in_vain(cache: PodAndNodeCache, *, namespace: str, name: str) -> bool:
    """Return whether a replica's node is being drained, while another replica fits on no node."""
    stuck = {
        pod.labels.get(_COMPONENT)
        for pod in cache.pending()
        if pod.namespace == namespace and pod.unschedulable_since is not None and pod.nominated_node is None
        if pod.owner is not None and pod.owner.kind == "ReplicaSet"  # a DaemonSet has no PDB
    } & {"scheduler", "extender"}
    if not stuck:  # nearly always, which spares a search of all pods
        return False
    own = next((pod for pod in cache.pods() if pod.name == name and pod.namespace == namespace), None)
    if own is None or own.labels.get(_COMPONENT) not in stuck:
        return False
    node = cache.nodes.get(own.node or "")
    return node is not None and why_unusable(node) is not None

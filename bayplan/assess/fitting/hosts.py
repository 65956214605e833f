"""Finds the nodes on which kube-scheduler runs, so that the extender's DaemonSet can select them."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Final

from policies.values.cluster import Cluster

CONTROL_PLANE_LABEL: Final = "node-role.kubernetes.io/control-plane"
_ROLE_LABELS: Final = frozenset(
    {
        CONTROL_PLANE_LABEL,
        "node-role.kubernetes.io/master",
        "node-role.kubernetes.io/controlplane",  # RKE
        "node.kubernetes.io/microk8s-controlplane",
    }
)


@dataclass(frozen=True, slots=True, kw_only=True)
class Hosts:
    """The nodes with a kube-scheduler. The `unlabelled` ones lack CONTROL_PLANE_LABEL."""

    names: Sequence[str] = ()
    unlabelled: Sequence[str] = ()


def find_hosts(cluster: Cluster, with_static_pod: Collection[str]) -> Hosts:
    """Go by kube-scheduler's static pods. Where it is no pod, go by the nodes' roles."""
    by_role = [name for name, node in cluster.nodes.items() if not _ROLE_LABELS.isdisjoint(node.labels)]
    names = sorted(cluster.nodes.keys() & with_static_pod or by_role)
    unlabelled = [name for name in names if CONTROL_PLANE_LABEL not in cluster.nodes[name].labels]
    return Hosts(names=names, unlabelled=unlabelled)

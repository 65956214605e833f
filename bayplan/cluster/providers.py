"""Recognises who runs a cluster's control plane, and says which versions of Kubernetes Bayplan supports."""

from typing import Final

from policies.values.cluster import Cluster, Node

_IN_VERSION: Final = {"-eks-": "EKS", "-gke.": "GKE"}
_NODE_LABELS: Final = {
    "eks.amazonaws.com/": "EKS",
    "cloud.google.com/gke-": "GKE",
    "kubernetes.azure.com/": "AKS",
    "doks.digitalocean.com/": "DigitalOcean",
    "lke.linode.com/": "LKE",
}
_ADD_NODES_FIRST: Final = frozenset({"GKE", "AKS", "DigitalOcean"})
_POOLS_THAT_ADD_FIRST: Final = frozenset({"eks.amazonaws.com/nodegroup", "karpenter.sh/nodepool"})  # also Auto Mode
SUPPORTED: Final = range(32, 38)  # minor versions
ENROLS_FROM: Final = 36


def find_provider(cluster: Cluster, server_version: str) -> str | None:
    """Name the service that manages the control plane. EKS Anywhere has EKS' version, but shows its scheduler."""
    keys = {key for node in cluster.nodes.values() for key in node.labels}
    names = [name for mark, name in _IN_VERSION.items() if mark in server_version]
    names += [name for prefix, name in _NODE_LABELS.items() if any(key.startswith(prefix) for key in keys)]
    return names[0] if names and not runs_own_scheduler(cluster) else None


def is_replaced_first(node: Node, provider: str | None) -> bool:
    """Return whether an upgrade, by default, adds a node before it drains this one. EKS does so only for its own."""
    return provider in _ADD_NODES_FIRST or not _POOLS_THAT_ADD_FIRST.isdisjoint(node.labels)


def runs_own_scheduler(cluster: Cluster) -> bool:
    """Return whether kube-scheduler is a static pod."""
    static = (pod for pod in cluster.pods.values() if pod.static and pod.namespace == "kube-system")
    return any(pod.name.startswith("kube-scheduler-") for pod in static)

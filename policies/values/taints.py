"""Well-known taints that are no reason to move a pod."""

from collections.abc import Collection
from typing import Final

from policies.values.cluster import REMOVAL_TAINTS, Taint

DRAIN_TAINTS: Final = REMOVAL_TAINTS | {
    "DeletionCandidateOfClusterAutoscaler",
    "cloud.google.com/impending-node-termination",
    "node.cloudprovider.kubernetes.io/shutdown",
    "node.kubernetes.io/not-ready",
    "node.kubernetes.io/unreachable",
    "node.kubernetes.io/unschedulable",
}
# The part of a key before the slash.
DRAIN_PREFIXES: Final = frozenset(
    {
        "aws-node-termination-handler",
        "ignore-taint.cluster-autoscaler.kubernetes.io",
        "karpenter.sh",
        "startup-taint.cluster-autoscaler.kubernetes.io",
        "status-taint.cluster-autoscaler.kubernetes.io",
    }
)
TEMPORARY_PREFIXES: Final = frozenset(
    {"node.cloudprovider.kubernetes.io", "node.cluster.x-k8s.io", "node.kubernetes.io", "readiness.k8s.io"}
)
TEMPORARY_NAMES: Final = frozenset({"agent-not-ready", "not-ready"})  # as CNI and CSI agents set them


def belongs_to_drain(key: str) -> bool:
    """Return whether a taint is set by a drain or an autoscaler, which then decides what happens to the node's pods."""
    return key in DRAIN_TAINTS or key.rpartition("/")[0] in DRAIN_PREFIXES


def is_temporary(key: str) -> bool:
    """Return whether a taint only holds back new pods for a while, as during disk pressure or an agent's start."""
    prefix, _, name = key.rpartition("/")
    return prefix in TEMPORARY_PREFIXES or name in TEMPORARY_NAMES


def is_selected(taint: Taint, *, included: Collection[str], excluded: Collection[str]) -> bool:
    """Return whether a rule's lists of `key` or `key=value` select a taint. They never select a drain's."""
    names = {taint.key, f"{taint.key}={taint.value}"}
    if belongs_to_drain(taint.key) or not names.isdisjoint(excluded):
        return False
    return not included or not names.isdisjoint(included)

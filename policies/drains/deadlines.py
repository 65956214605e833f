"""Tells who drains a node, and how long that drainer can wait.

An admission review names only the user, and a cloud may use one name for several drainers. So the node is asked too.
"""

from fnmatch import fnmatchcase
from typing import Final

from policies.model.drains import Drains
from policies.values.cluster import Node
from policies.values.drains import Drainer, EvictionHold

_AUTOSCALER_TAINT: Final = "ToBeDeletedByClusterAutoscaler"
_KARPENTER_TAINTS: Final = frozenset({"karpenter.sh/disrupted", "karpenter.sh/disruption"})
_NOTICE_TAINTS: Final = frozenset(
    {"aws-node-termination-handler/spot-itn", "cloud.google.com/impending-node-termination"}
)
# Karpenter leaves no sign of a notice, so every drain of such a node may be one.
_SPOT_LABELS: Final = {
    "karpenter.sh/capacity-type": "spot",
    "eks.amazonaws.com/capacityType": "SPOT",
    "cloud.google.com/gke-spot": "true",
    "cloud.google.com/gke-preemptible": "true",
    "kubernetes.azure.com/scalesetpriority": "spot",
}
VANISHING_SIGNS: Final = frozenset({*_NOTICE_TAINTS, *_SPOT_LABELS, *_SPOT_LABELS.values()})  # masking keeps them
_PATIENT: Final = frozenset({Drainer.KUBECTL, Drainer.KARPENTER, Drainer.PATIENT})
_PODS_PER_ROUND: Final = 100  # kubectl sends five requests a second
_MOST_SLOWDOWN: Final = 5


def identify_drainer(caller: str, node: Node, settings: Drains, *, cordoned_by: str) -> Drainer:
    """Return who drains a node. `cordoned_by` is the field manager of its `spec.unschedulable`."""
    taints = {taint.key for taint in node.taints}
    if _AUTOSCALER_TAINT in taints:
        return Drainer.CLUSTER_AUTOSCALER
    if taints & _KARPENTER_TAINTS:
        return Drainer.KARPENTER
    if any(fnmatchcase(caller, pattern) for pattern in settings.patient_callers):
        return Drainer.PATIENT
    by_hand = cordoned_by.startswith("kubectl") and not caller.startswith("system:serviceaccount:")
    return Drainer.KUBECTL if by_hand else Drainer.UNKNOWN


def longest_hold(drainer: Drainer, node: Node | None, settings: Drains) -> float:
    """Return for how many seconds an eviction from a node may be held."""
    patient = drainer in _PATIENT and node is not None and not _may_vanish(node)
    return settings.longest if patient else settings.deadline


def deadline_of(hold: EvictionHold, settings: Drains) -> float:
    """Return when a hold ends. Until a leader has told who drains, it has the shortest deadline."""
    return min(hold.deadline or hold.requested_at + settings.deadline, hold.requested_at + settings.longest)


def slowdown_of(pods: int) -> int:
    """Return how many times longer than usual a caller may be silent about each of so many pods."""
    return min(1 + pods // _PODS_PER_ROUND, _MOST_SLOWDOWN)


def _may_vanish(node: Node) -> bool:
    noticed = any(taint.key in _NOTICE_TAINTS for taint in node.taints)
    return noticed or any(node.labels.get(key) == value for key, value in _SPOT_LABELS.items())

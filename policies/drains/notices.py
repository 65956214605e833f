"""Tells whether a node is being drained, and how long a spot node's notice lets a pod wait."""

import math
from collections.abc import Iterable
from typing import Final

from policies.feasibility.node_filters import tolerated
from policies.scope import SYSTEM_CRITICAL
from policies.values.cluster import REMOVAL_TAINTS, Node
from policies.values.drains import Drainer
from policies.values.pods import Pod
from policies.values.workload_kinds import traits_of

_LONG = 120.0  # seconds of notice on AWS
_SHORT = 30.0  # seconds of notice on Azure and Google Cloud
_HANDLER_TAINTS: Final = "aws-node-termination-handler/"
_NOTICE_TAINTS: Final = {
    "aws-node-termination-handler/spot-itn": _LONG,
    "cloud.google.com/impending-node-termination": _SHORT,
    "remediator.kubernetes.azure.com/unschedulable": _SHORT,
}
# Karpenter and most handlers leave no sign of a notice, so every drain of such a node may be one.
_SPOT_LABELS: Final = {
    "karpenter.sh/capacity-type": "spot",
    "eks.amazonaws.com/capacityType": "SPOT",
    "cloud.google.com/gke-spot": "true",
    "cloud.google.com/gke-preemptible": "true",
    "cloud.google.com/gke-provisioning": "spot",
    "kubernetes.azure.com/scalesetpriority": "spot",
    "kubernetes.azure.com/priority": "spot",
    "node.kubernetes.io/lifecycle": "spot",
    "node-role.kubernetes.io/spot-worker": "true",
    "cluster.x-k8s.io/interruptible": "",
    "machine.openshift.io/interruptible-instance": "",
}
_SHORT_CLOUDS: Final = ("azure.com/", "cloud.google.com/", "gke.io/", "k8s.gcp/")  # in the keys of a node's labels
VANISHING_SIGNS: Final = frozenset({*_NOTICE_TAINTS, *_SPOT_LABELS, *_SPOT_LABELS.values()} - {""})  # kept by masking
CLOSING_TAINTS: Final = frozenset({*REMOVAL_TAINTS, *_NOTICE_TAINTS, "node.kubernetes.io/unschedulable"})
_AUTOSCALER_TAINT: Final = "ToBeDeletedByClusterAutoscaler"
_KARPENTER_TAINTS: Final = frozenset({"karpenter.sh/disrupted", "karpenter.sh/disruption"})
_HEARD_AFTER: Final = 5.0  # seconds from a notice to the cordon
_RETRY: Final = 10.0
_SLOW_RETRY: Final = 60.0
_SHORTEST_HOLD: Final = 20.0  # seconds; arbitrary: hardly a replacement would be Ready sooner


def is_draining(node: Node) -> bool:
    """Return whether a node is cordoned or marked for removal."""
    # `why_unusable` in values/cluster.py looks similar, but asks whether a move may use the node. A node that is only
    # not Ready is unusable, although nobody drains it. The taints of a spot notice count only here.
    for taint in node.taints:  # a generator is slower, and a prioritize call asks about each sibling's node
        if taint.key in CLOSING_TAINTS or taint.key.startswith(_HANDLER_TAINTS):
            return True
    return node.cordoned or node.terminating


def find_autoscaler(node: Node) -> Drainer | None:
    taints = {taint.key for taint in node.taints}
    if _AUTOSCALER_TAINT in taints:
        return Drainer.CLUSTER_AUTOSCALER
    return Drainer.KARPENTER if taints & _KARPENTER_TAINTS else None


def is_doomed(node: Node, caller: str = "") -> bool:
    """Return whether a node is being taken away, so that the end of its drain brings no room."""
    marked = (taint.key in REMOVAL_TAINTS or taint.key in _NOTICE_TAINTS for taint in node.taints)
    return node.terminating or is_handler(caller) or any(marked)


def notice_of(node: Node | None, drainer: Drainer, caller: str = "") -> float:
    """Return how many seconds after the start of its drain a node may be switched off, or infinity."""
    if node is None:
        return math.inf
    notices = [_NOTICE_TAINTS[taint.key] for taint in node.taints if taint.key in _NOTICE_TAINTS]
    spot = any(node.labels.get(key) == value for key, value in _SPOT_LABELS.items())
    if is_handler(caller) or (spot and drainer is not Drainer.CLUSTER_AUTOSCALER):  # which answers no notice
        notices.append(_SHORT if any(cloud in key for key in node.labels for cloud in _SHORT_CLOUDS) else _LONG)
    return min(notices, default=math.inf)


def spare_time(node: Node | None, drainer: Drainer, caller: str = "", *, shutdown: float) -> float:
    """Return for how many seconds of a drain evictions may be refused, if the pods need `shutdown` seconds then."""
    notice = notice_of(node, drainer, caller)
    if node is None or math.isinf(notice):
        return math.inf
    handled = is_handler(caller) or any(taint.key.startswith(_HANDLER_TAINTS) for taint in node.taints)
    if drainer is Drainer.UNKNOWN and not handled:
        return 0.0  # how soon it asks again is not known
    spare = notice - _HEARD_AFTER - shutdown - (_SLOW_RETRY if drainer is Drainer.PATIENT else _RETRY)
    return spare if spare >= _SHORTEST_HOLD else 0.0


def shutdown_time(grace: float, neighbours: Iterable[Pod], node: Node, drainer: Drainer) -> float:
    """Return the seconds that a pod needs to stop, together with the pods that the drainer evicts only after it."""
    if drainer is Drainer.KUBECTL:
        return grace
    running = [
        neighbour for neighbour in neighbours if not (neighbour.terminating or neighbour.ended or neighbour.static)
    ]
    if drainer is not Drainer.KARPENTER:
        return max([grace, *(pod.grace_seconds for pod in running if not traits_of(pod.owner).per_node)])
    # Karpenter evicts daemons and critical pods in later turns, each once the last has ended.
    turns = {(False, False): grace}
    removal = tuple(taint for taint in node.taints if taint.key in REMOVAL_TAINTS)
    for pod in running:
        turn = pod.priority_class in SYSTEM_CRITICAL, traits_of(pod.owner).per_node
        if any(turn) and not tolerated(removal, pod.constraints.tolerations):
            turns[turn] = max(turns.get(turn, 0.0), pod.grace_seconds)
    return sum(turns.values())


def is_handler(caller: str) -> bool:
    """Return whether a caller drains nodes that have got a termination notice."""
    return "termination-handler" in caller

"""Keeps track of how full the nodes are that new pods may be packed on, one change at a time."""

from collections import Counter, defaultdict
from collections.abc import Iterable
from typing import Final

from policies.consolidation.nodes import may_attract_pods
from policies.feasibility.preferences import ZONE
from policies.model.policy import Policy
from policies.placement.packing import FullestFirst, Packing
from policies.values.cluster import Node
from policies.values.node_sizes import accelerators_in, count_accelerators
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY, Resources

_RESOURCES: Final = (CPU, MEMORY)


class RequestedShares:
    """The requests on each node under one policy. One thread may change it while others call `packing`."""

    def __init__(self, policy: Policy, nodes: Iterable[Node], pods: Iterable[Pod]) -> None:
        self._policy = policy
        self._ordinary: dict[str, float] = {}
        self._accelerated: dict[str, float] = {}
        self._open: dict[str, tuple[Resources, dict[str, float]]] = {}  # allocatable, and one of the two above
        self._zones: dict[str, str] = {}
        self._pods: dict[str, Pod] = {}
        self._requests: Counter[tuple[str, str]] = Counter()  # by node and resource
        self._replicas: dict[str, dict[str, int]] = {}  # by controller and node
        self._orders: dict[bool, FullestFirst] = {}  # by whether the nodes have accelerators
        for pod in pods:
            self.set_pod(pod.uid, pod)
        for node in nodes:
            self.set_node(node.name, node)

    def set_node(self, name: str, node: Node | None) -> None:
        """Record a new or changed node, or a deleted one if `node` is None."""
        for table in (self._open, self._ordinary, self._accelerated, self._zones):
            table.pop(name, None)
        if node is not None and ZONE in node.labels:
            self._zones[name] = node.labels[ZONE]
        if node is not None and may_attract_pods(node, self._policy):
            self._open[name] = node.allocatable, self._accelerated if count_accelerators(node) else self._ordinary
        self._update_share(name)

    def set_pod(self, uid: str, pod: Pod | None) -> None:
        """Record a new or changed pod, or a deleted one if `pod` is None. Pods that are leaving do not count."""
        old = self._pods.pop(uid, None)
        if pod is not None and pod.node is not None and not (pod.ended or pod.terminating or pod.detached):
            self._pods[uid] = pod
            self._count(pod, 1)
        if old is not None:
            self._count(old, -1)

    def packing(self, pod: Pod, *, coming: Iterable[tuple[Pod, str]] = ()) -> Packing:
        """Return what is needed to pack a pod. `coming` are the pods that are about to be bound, with their nodes."""
        replicas = self._replicas.get(_controller(pod), {}).copy()
        by_node = defaultdict(list)
        for other, node in coming:
            by_node[node].append(other)
            if _controller(other) == _controller(pod):
                replicas[node] = replicas.get(node, 0) + 1
        accelerated = bool(accelerators_in(pod.requests))
        requested = self._accelerated if accelerated else self._ordinary
        order = self._orders.setdefault(accelerated, FullestFirst())
        return Packing(requested=requested, zones=self._zones, replicas=replicas, coming=by_node, order=order)

    def _count(self, pod: Pod, step: int) -> None:
        node = pod.node or ""
        replicas = self._replicas.setdefault(_controller(pod), {})
        for name in _RESOURCES:
            self._requests[node, name] += step * pod.requests[name]
            if not self._requests[node, name]:
                del self._requests[node, name]
        if count := replicas.get(node, 0) + step:
            replicas[node] = count
        else:
            del replicas[node]
        if not replicas:
            del self._replicas[_controller(pod)]
        self._update_share(node)

    def _update_share(self, node: str) -> None:
        if node in self._open:
            allocatable, shares = self._open[node]
            shares[node] = max(self._requests[node, name] / max(allocatable[name], 1) for name in _RESOURCES)
        self._orders = {}


def _controller(pod: Pod) -> str:
    """Tell revisions apart: the old pods of a rollout are about to go, and say nothing about the new ones' spread."""
    return pod.uid if pod.owner is None else pod.owner.uid

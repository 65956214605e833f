"""Keeps track of the nodes that are pinned by pods that can never move, one change at a time."""

from collections.abc import Iterable
from typing import Final, NamedTuple

from policies.consolidation.immovable import ImmovablePods
from policies.consolidation.nodes import may_attract_pods, why_never_emptied
from policies.eviction.checks.pod import JOB
from policies.feasibility.preferences import ZONE
from policies.model.policy import Policy
from policies.placement.immovable_pods import Gathering
from policies.scope import workload_of
from policies.values.cluster import Node
from policies.values.indexer import set_or_remove
from policies.values.node_sizes import count_accelerators
from policies.values.pods import Pod

_PROTECTED_WEIGHT: Final = 1000  # more than the pods of any node


class _Pin(NamedTuple):
    node: str
    workload: str
    weight: int


class PinnedNodes:
    """The pinned nodes under one policy. One thread may change it while others call `gathering`.

    `weights` has the pinned nodes that such pods may be sent to, each with its number of pinning pods. Those of Jobs
    count as 0, because they end.
    """

    def __init__(self, policy: Policy, own_namespace: str, nodes: Iterable[Node], pods: Iterable[Pod]) -> None:
        self.policy = policy
        self.weights: dict[str, int] = {}
        self._immovable = ImmovablePods(policy, own_namespace)
        self._zones: dict[str, str] = {}
        self._own_weight: dict[str, int] = {}  # of the nodes that may receive such pods
        self._pins: dict[str, _Pin] = {}
        self._pins_on: dict[str, dict[str, int]] = {}
        self._replicas: dict[str, dict[str, int]] = {}
        for node in nodes:
            self.set_node(node.name, node)
        for pod in pods:
            self.set_pod(pod.uid, pod)

    def set_node(self, name: str, node: Node | None) -> None:
        """Record a new or changed node, or a deleted one if `node` is None."""
        set_or_remove(self._zones, name, None if node is None else node.labels.get(ZONE))
        set_or_remove(self._own_weight, name, None if node is None else self._weight_of(node))
        self._weigh(name)

    def set_pod(self, uid: str, pod: Pod | None) -> None:
        """Record a new or changed pod, or a deleted one if `pod` is None."""
        old = self._pins.get(uid)
        new = None if pod is None else self._pin_of(pod)
        if old == new:
            return
        set_or_remove(self._pins, uid, new)
        for pin, step in ((old, -1), (new, 1)):
            if pin is not None:
                _set_within(self._pins_on, pin.node, uid, pin.weight if step > 0 else None)
                count = self._replicas.get(pin.workload, {}).get(pin.node, 0) + step
                _set_within(self._replicas, pin.workload, pin.node, count or None)
                self._weigh(pin.node)

    def gathering(self, pod: Pod, *, expected_on: Iterable[str] = ()) -> Gathering | None:
        """Return what is needed to place a pod, or None if it may be able to move.

        `expected_on` has a node for each of its replicas that is about to be bound.
        """
        if (check := self._immovable.check_of(pod)) is None:
            return None
        replicas = self._replicas.get(workload_of(pod), {}).copy()
        for node in expected_on:
            replicas[node] = replicas.get(node, 0) + 1
        measured = self.policy.signals.source != "none" and bool(self.policy.signals.resources)
        return Gathering(check=check, pinned=self.weights, zones=self._zones, replicas=replicas, measured=measured)

    def _pin_of(self, pod: Pod) -> _Pin | None:
        if pod.node is None or pod.terminating or (check := self._immovable.check_of(pod)) is None:
            return None
        return _Pin(pod.node, workload_of(pod), int(check != JOB))

    def _weight_of(self, node: Node) -> int | None:
        """Return how much a node is pinned without any pod, or None if no pod may be sent there."""
        if not may_attract_pods(node, self.policy) or count_accelerators(node):  # too dear to pin for longer
            return None
        return 0 if why_never_emptied(node, self.policy) is None else _PROTECTED_WEIGHT

    def _weigh(self, node: str) -> None:
        own = self._own_weight.get(node)
        pins = self._pins_on.get(node, {})
        set_or_remove(self.weights, node, own + sum(pins.values()) if own is not None and (own or pins) else None)


def _set_within(tables: dict[str, dict[str, int]], outer: str, key: str, value: int | None) -> None:
    entries = tables.setdefault(outer, {})
    set_or_remove(entries, key, value)
    if not entries:
        del tables[outer]

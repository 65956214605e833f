"""Tells where a new pod's siblings are, and how many were placed too recently for the watch to show it.

In a burst, kube-scheduler asks about the next pod before the last one is bound.
"""

import threading
from collections import Counter, OrderedDict
from typing import Final, NamedTuple, TypeAlias

from extender.replicas import ReplicaTracker
from policies.placement.siblings import Siblings, sibling_nodes
from policies.values.pods import Owner, Pod

_BOUND_WITHIN: Final = 10.0  # seconds; after that, the pod's scheduling attempt has failed
_Controller: TypeAlias = tuple[str, Owner]  # with its namespace


class _Placement(NamedTuple):
    controller: _Controller
    at: float


class SiblingTracker:
    """The pods that have passed the filter, but are not yet seen bound. Times are monotonic. Thread-safe."""

    def __init__(self, replicas: ReplicaTracker) -> None:
        self._replicas = replicas
        self._lock = threading.Lock()
        self._unseen = OrderedDict[str, _Placement]()  # by UID, oldest first
        self._unseen_counts = Counter[_Controller]()

    def passed_filter(self, pod: Pod, *, now: float) -> None:
        """Note that kube-scheduler is about to choose a node for a pod."""
        if pod.owner is None:
            return
        controller = (pod.namespace, pod.owner)
        with self._lock:
            self._expire(now)
            self._drop(pod.uid)
            self._unseen[pod.uid] = _Placement(controller, now)
            self._unseen_counts[controller] += 1

    def forget(self, uid: str) -> None:
        """Drop a pod that is bound or gone. Call this after updating the replicas, so that it always counts."""
        if uid in self._unseen:
            with self._lock:
                self._drop(uid)

    def siblings_of(self, pod: Pod, *, now: float) -> Siblings:
        """Return the other pods of a pod's controller."""
        if pod.owner is None:
            return Siblings()
        with self._lock:
            self._expire(now)
            unseen = self._unseen_counts[pod.namespace, pod.owner]
            if pod.uid in self._unseen:
                unseen -= 1
        return Siblings(nodes=sibling_nodes(pod, self._replicas.bound_replicas(pod)), unseen=max(unseen, 0))

    def _expire(self, now: float) -> None:
        while self._unseen:
            uid, oldest = next(iter(self._unseen.items()))
            if now < oldest.at + _BOUND_WITHIN:
                return
            self._drop(uid)

    def _drop(self, uid: str) -> None:
        placement = self._unseen.pop(uid, None)
        if placement is None:
            return
        self._unseen_counts[placement.controller] -= 1
        if not self._unseen_counts[placement.controller]:
            del self._unseen_counts[placement.controller]

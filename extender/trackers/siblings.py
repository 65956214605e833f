"""Tells where a new pod's siblings are, and how many were placed too recently for the watch to show it.

In a burst, kube-scheduler asks about the next pod before the last one is bound.
"""

import threading
from collections import Counter, OrderedDict
from collections.abc import Callable
from typing import Final, NamedTuple

from extender.trackers.replicas import ReplicaTracker
from policies.placement.siblings import Siblings, siblings_among
from policies.values.pods import Owner, Pod

_BOUND_WITHIN: Final = 10.0  # seconds; after that, the pod's scheduling attempt has failed
_LONGEST_WAIT: Final = 0.05  # seconds; a tenth of the time that kube-scheduler gives a call
type _Controller = tuple[str, Owner | None]  # with its namespace


class _Placement(NamedTuple):
    pod: Pod
    controller: _Controller
    at: float


class SiblingTracker:
    """The pods that have passed the filter, but are not yet seen bound. Times are monotonic. Thread-safe.

    Where no thread runs the watches, as in the simulator, set `read_watches` to a function that does.
    """

    def __init__(self, replicas: ReplicaTracker) -> None:
        self._replicas = replicas
        self.read_watches: Callable[[], object] | None = None
        self._lock = threading.Condition()
        self._unseen = OrderedDict[str, _Placement]()  # by UID, oldest first
        self._unseen_counts = Counter[_Controller]()

    def passed_filter(self, pod: Pod, *, now: float) -> None:
        """Note that kube-scheduler is about to choose a node for a pod."""
        controller = (pod.namespace, pod.owner)
        with self._lock:
            self._expire(now)
            self._drop(pod.uid)
            self._unseen[pod.uid] = _Placement(pod, controller, now)
            self._unseen_counts[controller] += 1

    def forget(self, uid: str) -> None:
        """Drop a pod that is bound or gone. Call this after updating the replicas, so that it always counts."""
        if uid in self._unseen:
            with self._lock:
                self._drop(uid)
                self._lock.notify_all()

    def siblings_of(self, pod: Pod, *, now: float) -> Siblings:
        with self._lock:
            self._expire(now)
            unseen = self._count_unseen(pod)
            in_flight = tuple(placement.pod for uid, placement in self._unseen.items() if uid != pod.uid)
        return siblings_among(pod, self._replicas.bound_replicas(pod))._replace(unseen=unseen, in_flight=in_flight)

    def siblings_after_wait(self, pod: Pod, *, now: float) -> Siblings:
        """Do as `siblings_of`, but let a controller's first few pods wait a moment to learn where the others went.

        Otherwise they could end in one zone. The caller must hold no lock that the watches need.
        """
        siblings = self.siblings_of(pod, now=now)
        if not siblings.are_worth_waiting_for:
            return siblings
        if self.read_watches is not None:
            self.read_watches()
        else:
            with self._lock:
                self._lock.wait_for(lambda: not self._count_unseen(pod), _LONGEST_WAIT)
        return self.siblings_of(pod, now=now)

    def _count_unseen(self, pod: Pod) -> int:
        if pod.owner is None:
            return 0
        controller = (pod.namespace, pod.owner)
        own = self._unseen.get(pod.uid)
        counts_itself = own is not None and own.controller == controller
        return self._unseen_counts[controller] - counts_itself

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

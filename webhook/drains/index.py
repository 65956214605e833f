"""Indexes what the webhook watches by node."""

import operator
import threading
from collections import Counter, deque
from collections.abc import Callable, Iterator
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from typing import Final

from policies.drains.notices import is_draining
from policies.drains.room import demand_of
from policies.drains.stranded import is_replica
from policies.values.cluster import NODES, PODS, Node
from policies.values.drains import HOLDS, EvictionHold
from policies.values.pods import Pod
from sources.kube.informers import ObjectChange
from sources.kube.workload_index import workload_name

_WATCHES_DIFFER: Final = 2.0  # seconds by which an eviction may show before its node's cordon
_SAME_DRAIN: Final = 900.0  # seconds; arbitrary: a node may stay cordoned for weeks
_MOST_JUST_LEFT: Final = 250  # the pods of a very large node


@dataclass(slots=True)
class _Closure:
    """A node's current drain: when the watch first showed it, and what its requests have found out."""

    at: float
    seen_open: bool  # otherwise it may have been closed long before this replica started
    cordoned_by: str | None = None
    left: deque[tuple[float, Pod]] = field(default_factory=lambda: deque(maxlen=_MOST_JUST_LEFT))


class DrainIndex:
    """The changes of a watch must be passed to `heard`. Any thread may read. Pods and holds are given as UIDs."""

    def __init__(self, now: Callable[[], float]) -> None:
        self.closures: dict[str, _Closure] = {}
        self.openings = 0  # how often a node has begun to take pods
        self._now = now
        self._priorities: Counter[int] = Counter()
        self._just_left: deque[tuple[float, Pod]] = deque(maxlen=_MOST_JUST_LEFT)
        self._used: dict[str, tuple[int, ...]] = {}
        self._lock = threading.Lock()
        self._groups: dict[tuple[str, ...], dict[str, None]] = {}

    def heard(self, change: ObjectChange) -> None:
        """Take a change of the watch."""
        if change.kind == NODES:
            self._heard_node((change.after or change.before).name, change.before, change.after)
        elif change.kind == PODS:
            before, after = (set(_groups_of_pod(pod)) for pod in (change.before, change.after))
            self._move((change.after or change.before).uid, before, after)
            self._count(change.before, change.after)
            self._note_leaving(change.before, change.after)
        elif change.kind == HOLDS:
            uid = (change.after or change.before).pod_uid
            self._move(uid, set(_groups_of(change.before)), set(_groups_of(change.after)))

    def pods_on(self, node: str) -> list[str]:
        return self._members(PODS, node)

    def pods_of_owner(self, pod: Pod) -> list[str]:
        """Return the replicas with a pod's controller, if the index of workloads does not have them."""
        return self._members("owner", pod.owner.uid) if pod.owner else []

    def pods_that_left(self, node: str) -> list[Pod]:
        """Return the Ready replicas that have left a node in its current drain, in order and as they were then."""
        closure = self.closures.get(node)
        since = self._now() - _SAME_DRAIN
        with self._lock:
            return [] if closure is None else [pod for at, pod in closure.left if at > since]

    def lowest_priority(self) -> int:
        """Return the lowest priority of any pod that keeps room."""
        return min((priority for priority, count in dict(self._priorities).items() if count), default=0)

    def used_on(self, node: str) -> tuple[int, ...]:
        """Return the sum of `demand_of` over a node's pods."""
        return self._used.get(node, (0, 0, 0))

    def holds_on(self, node: str) -> list[str]:
        return self._members(HOLDS, node)

    def has_open_node(self) -> bool:
        """Return whether any node is Ready and not being drained."""
        return (NODES,) in self._groups

    def holding(self) -> list[str]:
        """Return the holds whose eviction depends on a replacement."""
        return self._members("holding")

    def _members(self, *group: str) -> list[str]:
        with self._lock:
            return list(self._groups.get(group, ()))

    def _move(self, uid: str, before: AbstractSet[tuple[str, ...]], after: AbstractSet[tuple[str, ...]]) -> None:
        with self._lock:
            for group in before - after:
                self._groups.get(group, {}).pop(uid, None)
                if not self._groups.get(group):
                    self._groups.pop(group, None)
            for group in after - before:
                self._groups.setdefault(group, {})[uid] = None

    def _count(self, before: Pod | None, after: Pod | None) -> None:
        for pod, apply in ((before, operator.sub), (after, operator.add)):
            if pod is not None and pod.node:
                self._priorities[pod.priority] = apply(self._priorities[pod.priority], any(demand_of(pod)))
                used = self._used[pod.node] = tuple(map(apply, self.used_on(pod.node), demand_of(pod), strict=False))
                if not any(used):
                    del self._used[pod.node]

    def _note_leaving(self, before: Pod | None, after: Pod | None) -> None:
        if before is None or not before.node or before.terminating or not (after is None or after.terminating):
            return
        if before.ready and is_replica(before):
            with self._lock:  # the nodes' watch has a thread of its own
                closure = self.closures.get(before.node)
                (self._just_left if closure is None else closure.left).append((self._now(), before))

    def _close(self, node: str, *, seen_open: bool) -> None:
        closure = _Closure(self._now(), seen_open=seen_open)
        since = closure.at - _WATCHES_DIFFER
        with self._lock:
            closure.left += ((at, pod) for at, pod in self._just_left if pod.node == node and at > since)
            self.closures[node] = closure

    def _heard_node(self, name: str, before: Node | None, after: Node | None) -> None:
        if after is None or not is_draining(after):
            self.closures.pop(name, None)
        elif name not in self.closures:
            self._close(name, seen_open=before is not None)
        was, now = ({(NODES,)} if node and node.ready and not is_draining(node) else set() for node in (before, after))
        self._move(name, was, now)
        self.openings += bool(now - was)


def _groups_of_pod(pod: Pod | None) -> Iterator[tuple[str, ...]]:
    if pod is not None and pod.node:
        yield PODS, pod.node
    if pod is not None and pod.owner and not workload_name(pod) and is_replica(pod):
        yield "owner", pod.owner.uid


def _groups_of(hold: EvictionHold | None) -> Iterator[tuple[str, ...]]:
    if hold is None or hold.observed:
        return
    yield HOLDS, hold.node
    if hold.holding:
        yield ("holding",)

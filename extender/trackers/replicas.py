"""Tracks the replicas of each workload, to tell which pending pod stands between it and an outage."""

import threading
from collections import OrderedDict
from collections.abc import Container
from typing import Final, NamedTuple

from extender.caches import PodAndNodeCache
from policies.drains.notices import is_draining
from policies.placement.preempt import averts_outage
from policies.values.pods import Pod
from policies.values.workload_kinds import kind_by_hash, traits_of

_REMEMBERED_FOR: Final = 900.0  # seconds; arbitrary
_SEEN_WITHIN: Final = 10.0  # seconds until the watch shows a new pod, or its binding
type _Workload = tuple[str, str, str]


class _FirstReplacement(NamedTuple):
    uid: str
    at: float
    preempts: bool


class ReplicaTracker:
    """The bound pods of each workload, and the one pod that is on its way to replace the last of them. Thread-safe."""

    def __init__(self, cache: PodAndNodeCache) -> None:
        self._cache = cache
        self._lock = threading.Lock()
        self._bound: dict[_Workload, dict[str, None]] = {}  # UIDs; a set takes twice the memory
        self._vacated_at = OrderedDict[_Workload, float]()  # oldest first
        self._first: dict[_Workload, _FirstReplacement] = {}

    def pod_changed(self, before: Pod | None, after: Pod | None, *, now: float) -> None:
        """Apply a change that the pod cache already has."""
        if before and after and _facts(before) == _facts(after):
            return
        with self._lock:
            if before is not None and (workload := _group_of(before)):
                self._leave(workload, before.uid, now)
            if after is not None and _is_bound(after) and (workload := _group_of(after)):
                self._bound.setdefault(workload, {})[after.uid] = None

    def replaces_last(self, pod: Pod, *, evicted: Container[str] = (), now: float) -> bool:
        """Return whether a workload that has lately run needs this pod to serve, and no sibling is on its way."""
        if (workload := _workload_of(pod)) is None:
            return False
        since = now - _REMEMBERED_FOR
        with self._lock:
            first = self._first.get(workload)
            bound = self._bound.get(workload, ())
            if first is not None and first.uid != pod.uid and self._is_on_its_way(first, now):
                return False
            if not bound and self._vacated_at.get(workload, since) <= since:
                return False
            replicas = filter(None, map(self._cache.pod, bound))
            return averts_outage(pod, replicas, self._cache.nodes, evicted=evicted, now=now)

    def bound_replicas(self, pod: Pod) -> list[Pod]:
        """Return the bound pods of a pod's workload or Job, of all revisions, except those on draining nodes."""
        if (workload := _group_of(pod)) is None:
            return []
        with self._lock:
            residents = self._cache.residents(self._bound.get(workload, ()))
        replicas = []
        for resident in filter(None, residents):
            node = self._cache.nodes.get(resident.pod.node or "")
            if node is None or not is_draining(node):
                replicas.append(resident.pod)
        return replicas

    def found_place(self, pod: Pod, *, preempts: bool, now: float) -> None:
        """Note that such a pod has a node, or preempts for one. The watch would show that after its siblings ask."""
        if workload := _workload_of(pod):
            with self._lock:
                # Passing the filter again neither renews the pod's turn nor shortens it.
                if not preempts and workload in self._first and self._first[workload].uid == pod.uid:
                    return
                self._first = {key: first for key, first in self._first.items() if self._is_on_its_way(first, now)}
                self._first[workload] = _FirstReplacement(pod.uid, now, preempts)

    def _is_on_its_way(self, first: _FirstReplacement, now: float) -> bool:
        awaits_victims = first.preempts and self._cache.waits(first.uid)
        return now < first.at + (_REMEMBERED_FOR if awaits_victims else _SEEN_WITHIN)

    def _leave(self, workload: _Workload, uid: str, now: float) -> None:
        if workload in self._first and self._first[workload].uid == uid:
            del self._first[workload]
        if uid not in (bound := self._bound.get(workload, {})):
            return
        del bound[uid]
        if not bound:
            del self._bound[workload]
            self._vacated_at[workload] = now
            self._vacated_at.move_to_end(workload)
            while next(iter(self._vacated_at.values())) <= now - _REMEMBERED_FOR:
                self._vacated_at.popitem(last=False)


def _is_bound(pod: Pod) -> bool:
    return pod.node is not None and not pod.ended


def _facts(pod: Pod) -> tuple[object, ...]:
    """Return what decides a pod's place in the index. Most changes leave it alone."""
    return _is_bound(pod), pod.owner, pod.labels


def _group_of(pod: Pod) -> _Workload | None:
    """Return the key under which a pod is indexed. A DaemonSet's pods have no choice of node, so they are left out."""
    if pod.owner is None or traits_of(pod.owner).per_node:
        return None
    return _workload_of(pod) or (pod.namespace, pod.owner.kind, pod.owner.name)


def _workload_of(pod: Pod) -> _Workload | None:
    """Return a key that all revisions of a workload share, or None for a pod that may be a task."""
    kind = traits_of(pod.owner)
    if pod.owner is None or not (kind.replaces_at_once or kind.ordered):
        return None
    name = kind_by_hash(pod.labels).name_from(pod.owner.name, pod.labels) or pod.owner.name
    return pod.namespace, pod.owner.kind, name

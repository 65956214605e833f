"""Keeps the index that finds the nodes which a pod prefers, in a cluster large enough for kube-scheduler to sample."""

import threading
from collections import deque
from collections.abc import Collection, Iterable
from dataclasses import replace

from extender.caches import PodAndNodeCache
from policies.feasibility.scheduler_scores import SAMPLE_SIZE
from policies.placement.filter import PlacementView
from policies.placement.node_columns import NodeColumns
from policies.placement.preferred_nodes import preferred_node, usable_nodes
from policies.values.pods import Pod


class PreferenceTracker:
    """Chooses nodes for pods, each of which counts on its node from then on. Thread-safe.

    `step` builds the index outside the request path. Changes are queued meanwhile, and later applied at once.
    """

    def __init__(self, cache: PodAndNodeCache) -> None:
        self._cache = cache
        self._columns: NodeColumns | None = None
        self._tracking = False
        self._pods: deque[str] = deque()
        self._nodes: deque[str] = deque()
        self._lock = threading.Lock()

    def pod_changed(self, uid: str) -> None:
        """Note a pod event; call this after updating the pod cache."""
        if self._tracking and not self._cache.waits(uid):
            self.release(uid)

    def node_changed(self, name: str) -> None:
        """Note a node event; call this after updating the node cache."""
        if self._tracking:
            self._nodes.append(name)
            self._apply_changes()

    def release(self, uid: str) -> None:
        """Count a pod only where it is bound."""
        if self._tracking:
            self._pods.append(uid)
            self._apply_changes()

    def step(self, *, wanted: bool) -> None:
        """Build the index, or drop it."""
        cache = self._cache
        self._tracking = wanted and len(cache.nodes) > SAMPLE_SIZE  # set before the cache is read, to miss no event
        if self._tracking and self._columns is not None and not self._columns.is_full:
            return
        with self._lock:
            self._columns = None
        if self._tracking:
            columns = NodeColumns(cache.nodes.copy(), cache.pods())
            usable_nodes(columns)  # the slowest column, for which no request should wait
            self._columns = columns
            self._apply_changes()

    def _apply_changes(self) -> None:
        with self._lock:
            if (columns := self._columns) is None:
                return
            while self._nodes:
                name = self._nodes.popleft()
                columns.set_node(name, self._cache.nodes.get(name))
            while self._pods:
                uid = self._pods.popleft()
                columns.set_pod(uid, self._cache.pod(uid))

    def choose(self, pod: Pod, sample: Collection[str], view: PlacementView, *, skip: Iterable[str]) -> str | None:
        """Return the node that a pod should try in place of the sample, if any."""
        with self._lock:
            if (columns := self._columns) is None:
                return None
            if (node := preferred_node(pod, sample, view, columns, skip=skip)) is not None:
                columns.set_pod(pod.uid, replace(pod, node=node))
            return node

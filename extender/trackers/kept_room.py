"""Tracks the capacity reserved by `plan.keepRoom`, outside the request path."""

from collections import deque
from collections.abc import Callable, Mapping
from typing import Final

from extender.caches import CompiledPolicyCache, PodAndNodeCache
from policies.eviction.kept_room import KeptRoom, RoomIndex, scheduler_node_terms

_NO_ROOM: Final = KeptRoom()


class RoomTracker:
    """Tracks the capacity that `plan.keepRoom` reserves on each node.

    Watches queue the changed pods and nodes, and `step` applies the changes. Requests read `kept` without a lock.
    """

    def __init__(
        self,
        cache: PodAndNodeCache,
        compiled_policies: CompiledPolicyCache,
        *,
        left_out: Callable[[], Mapping[str, str]] = dict,
    ) -> None:
        self.kept = _NO_ROOM
        self._cache = cache
        self._compiled_policies = compiled_policies
        self._left_out = left_out
        self._without: Mapping[str, str] = {}  # the nodes that the index leaves out
        self._index: RoomIndex | None = None
        self._tracking = False
        self._pods: deque[str] = deque()
        self._nodes: deque[str] = deque()

    def pod_changed(self, uid: str) -> None:
        """Note a pod event; call this after updating the pod cache."""
        if self._tracking:
            self._pods.append(uid)

    def node_changed(self, name: str) -> None:
        """Note a node event; call this after updating the node cache."""
        if self._tracking:
            self._nodes.append(name)

    def step(self, *, synced: bool) -> None:
        """Update the reserved capacity in `kept`. Nothing is reserved until the pod and node caches are synced."""
        policy = self._compiled_policies.current.policy
        cache = self._cache
        entries = policy.plan.keep_room
        placeholder_room = policy.eviction.placeholder_room
        self._tracking = synced and bool(entries)  # set before the cache is read, so that no event is missed
        if not self._tracking:
            self._index = None
            self.kept = _NO_ROOM
            return
        if (left_out := self._left_out()) is not self._without:
            self._nodes.extend(left_out.keys() ^ self._without.keys())
            self._without = left_out
        index = self._index
        terms = scheduler_node_terms(policy)
        if index is None or (index.entries, index.placeholder_room, index.node_terms) != (
            entries,
            placeholder_room,
            terms,
        ):
            nodes = (node for name, node in cache.nodes.copy().items() if name not in left_out)
            pods = cache.pods() + cache.pending()
            index = self._index = RoomIndex(entries, nodes, pods, placeholder_room=placeholder_room, node_terms=terms)
        elif not self._pods and not self._nodes:
            return
        for _ in range(len(self._pods)):
            uid = self._pods.popleft()
            index.set_pod(uid, cache.pod(uid) or cache.waiter(uid))
        for _ in range(len(self._nodes)):
            name = self._nodes.popleft()
            index.set_node(name, None if name in left_out else cache.nodes.get(name))
        self.kept = index.kept()

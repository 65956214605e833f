"""Tracks the nodes that consolidation wants new pods on, outside the request path, and only while it is enforced."""

from collections import deque
from typing import Final, NamedTuple

from extender.caches import CompiledPolicyCache, PodAndNodeCache
from policies.placement.immovable_pods import Gathering
from policies.placement.packing import Packing
from policies.placement.pinned_nodes import PinnedNodes
from policies.placement.requested_shares import RequestedShares
from policies.scope import workload_of
from policies.values.pods import Pod

_BOUND_WITHIN: Final = 10.0  # seconds; after that, the pod's scheduling attempt has failed


class _Choice(NamedTuple):
    pod: Pod
    node: str
    at: float


class PinTracker:
    """Tracks which nodes are pinned by pods that can never move and, for packing, how full each node is.

    Watches queue the changed pods and nodes, and `step` applies the changes. Requests read without a lock.
    kube-scheduler asks about a workload's next pod before the last one is seen bound, so the tracker also remembers
    which node was chosen for each.
    """

    def __init__(self, cache: PodAndNodeCache, compiled_policies: CompiledPolicyCache) -> None:
        self.index: PinnedNodes | None = None
        self._shares: RequestedShares | None = None
        self._cache = cache
        self._compiled_policies = compiled_policies
        self._tracking = False
        self._pods: deque[str] = deque()
        self._nodes: deque[str] = deque()
        self._choices: dict[str, _Choice] = {}

    def pod_changed(self, uid: str) -> None:
        """Note a pod event; call this after updating the pod cache."""
        if self._tracking:
            self._pods.append(uid)

    def node_changed(self, name: str) -> None:
        """Note a node event; call this after updating the node cache."""
        if self._tracking:
            self._nodes.append(name)

    def step(self, *, synced: bool, now: float) -> None:
        """Apply the queued changes. No node counts as pinned until the caches are synced. `now` is monotonic."""
        compiled = self._compiled_policies.current
        cache = self._cache
        self._tracking = synced and compiled.policy.consolidates  # set before the cache is read, to miss no event
        if not self._tracking:
            self.index = self._shares = None
            return
        if self.index is None or self.index.policy is not compiled.policy:
            nodes = cache.nodes.copy().values()
            self.index = PinnedNodes(compiled.policy, compiled.scope.own_namespace, nodes, cache.pods())
            self._shares = RequestedShares(compiled.policy, nodes, cache.pods()) if compiled.policy.packs else None
        self._apply_changes((self.index,) if self._shares is None else (self.index, self._shares))
        for uid, choice in self._choices.copy().items():
            if now > choice.at + _BOUND_WITHIN:
                self._choices.pop(uid, None)

    def _apply_changes(self, indexes: tuple[PinnedNodes | RequestedShares, ...]) -> None:
        for _ in range(len(self._nodes)):
            name = self._nodes.popleft()
            for index in indexes:
                index.set_node(name, self._cache.nodes.get(name))
        for _ in range(len(self._pods)):
            uid = self._pods.popleft()
            pod = self._cache.pod(uid)
            for index in indexes:
                index.set_pod(uid, pod)
            if pod is not None:
                self._choices.pop(uid, None)

    def gathering(self, pod: Pod) -> Gathering | None:
        """Return what is needed to place a pod that can never move, and None for any other pod."""
        if (index := self.index) is None:
            return None
        # The choices are read first, because `step` drops one only after the index has counted its pod.
        workload = workload_of(pod)
        choices = self._choices.copy().items()
        expected_on = (choice.node for uid, choice in choices if workload_of(choice.pod) == workload and uid != pod.uid)
        return index.gathering(pod, expected_on=expected_on)

    def packing(self, pod: Pod) -> Packing | None:
        """Return what is needed to pack a pod, or None if no pod is packed."""
        if (shares := self._shares) is None:
            return None
        coming = [(choice.pod, choice.node) for uid, choice in self._choices.copy().items() if uid != pod.uid]
        return shares.packing(pod, coming=coming)

    def chose(self, pod: Pod, node: str, *, now: float) -> None:
        """Remember that a pod is about to be bound to a node."""
        self._choices[pod.uid] = _Choice(pod, node, now)

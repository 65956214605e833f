"""Tracks the nodes that consolidation cannot empty, outside the request path, and only while it is enforced."""

from collections import deque
from typing import TYPE_CHECKING, Final, NamedTuple

from extender.state import CompiledPolicyCache, PodAndNodeCache
from policies.placement.gathering import Gathering
from policies.scope import workload_of
from policies.values.pods import Pod

if TYPE_CHECKING:
    from policies.placement.pinned_nodes import PinnedNodes

_BOUND_WITHIN: Final = 10.0  # seconds; after that, the pod's scheduling attempt has failed


class _Choice(NamedTuple):
    workload: str
    node: str
    at: float


class PinTracker:
    """Tracks which nodes are pinned by pods that can never move.

    Watches queue the changed pods and nodes, and `step` applies the changes. Requests read without a lock.
    kube-scheduler asks about a workload's next pod before the last one is seen bound, so the tracker also remembers
    which node was chosen for each.
    """

    def __init__(self, cache: PodAndNodeCache, compiled_policies: CompiledPolicyCache) -> None:
        self.index: PinnedNodes | None = None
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
        compiled, cache = self._compiled_policies.current, self._cache
        self._tracking = synced and compiled.policy.consolidates  # set before the cache is read, to miss no event
        if not self._tracking:
            self.index = None
            return
        if self.index is None or self.index.policy is not compiled.policy:
            from policies.placement.pinned_nodes import PinnedNodes  # noqa: PLC0415  # it imports every rail

            nodes = cache.nodes.copy().values()
            self.index = PinnedNodes(compiled.policy, compiled.scope.own_namespace, nodes, cache.pods())
        for _ in range(len(self._nodes)):
            name = self._nodes.popleft()
            self.index.set_node(name, cache.nodes.get(name))
        for _ in range(len(self._pods)):
            uid = self._pods.popleft()
            self.index.set_pod(uid, pod := cache.pod(uid))
            if pod is not None:
                self._choices.pop(uid, None)
        for uid, choice in self._choices.copy().items():
            if now > choice.at + _BOUND_WITHIN:
                self._choices.pop(uid, None)

    def gathering(self, pod: Pod) -> Gathering | None:
        """Return what is needed to place a pod that can never move, and None for any other pod."""
        if (index := self.index) is None:
            return None
        # The choices are read first, because `step` drops one only after the index has counted its pod.
        workload, choices = workload_of(pod), self._choices.copy().items()
        expected_on = [one.node for uid, one in choices if one.workload == workload and uid != pod.uid]
        return index.gathering(pod, expected_on=expected_on)

    def chose(self, pod: Pod, node: str, *, now: float) -> None:
        """Remember that a pod is about to be bound to a node."""
        self._choices[pod.uid] = _Choice(workload_of(pod), node, now)

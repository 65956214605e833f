"""Finds the spare room that `plan.keepRoom` asks for.

A *place* is room for one pod of a `keepRoom` entry on one node. Places are derived from pods and nodes and never
stored, so the descheduler and every replica of the extender find the same ones.

Places are counted by requests, and ignore DRA devices, pod affinity, volumes and measured load. Entries do not share
places. A pod that fits nowhere else takes one, so kept room never leaves a pod Pending. Other plans, and pods outside
`enforce`, may take one even if there is room elsewhere.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from policies.eviction.context import EvictionContext
from policies.eviction.placeholders import looks_like_placeholder
from policies.feasibility.node_filters import tolerated
from policies.model.plan import KeepRoom
from policies.model.policy import Policy
from policies.values.cluster import Node, why_unusable
from policies.values.pods import Constraints, Pod, Toleration
from policies.values.resources import PODS, NodeSelectorTerm, Resources, is_extended, total


class Placeholder(Pod):
    """A pod that room is kept for. It exists only in memory."""

    __slots__ = ()

    def __str__(self) -> str:
        return f"a pod of {self.name}"


def scheduler_node_terms(policy: Policy) -> tuple[NodeSelectorTerm, ...] | None:
    """Return the combined `addedAffinity` terms of the schedulers in scope, or None if one of them has none."""
    stated = {profile.scheduler_name: profile.node_terms for profile in policy.scheduler.profiles}
    terms_of_schedulers = [stated.get(name) for name in policy.scope.scheduler_names]
    return None if None in terms_of_schedulers else tuple(term for terms in terms_of_schedulers for term in terms or ())


def placeholder(entry: KeepRoom, node_terms: tuple[NodeSelectorTerm, ...] | None) -> Placeholder:
    """Build the pod for a `keepRoom` entry, with the tolerations that ExtendedResourceToleration would add."""
    tolerations = [
        Toleration(toleration.key, toleration.operator, toleration.value, toleration.effect)
        for toleration in entry.tolerations
    ]
    tolerations += [Toleration(name, "Exists", effect="NoSchedule") for name in entry.requests if is_extended(name)]
    return Placeholder(
        namespace="",
        name=entry.size,
        uid="",
        requests=Resources({**entry.amounts, PODS: 1}),
        constraints=Constraints(
            node_selector=tuple(entry.node_selector.items()),
            tolerations=tuple(tolerations),
            added_node_terms=node_terms,
        ),
    )


def suits(node: Node, pod: Pod) -> bool:
    """Return whether a placeholder could run on a node if the node were empty."""
    terms = pod.constraints.added_node_terms
    return (
        _times(pod.requests, node.allocatable) > 0
        and all(node.labels.get(key) == value for key, value in pod.constraints.node_selector)
        and (terms is None or any(term.matches(node.labels, node.name) for term in terms))
        and why_unusable(node) is None
        and tolerated(node.taints, pod.constraints.tolerations)
    )


def _times(requests: Resources, free: Resources) -> int:
    return max(0, min(free[name] // amount for name, amount in requests.amounts.items()))


@dataclass(frozen=True, slots=True, kw_only=True)
class KeptRoom:
    """The room that is currently kept for the entries of `plan.keepRoom`.

    `places` lists each entry's nodes, once for every pod that fits. For each of those nodes, `largest` is the largest
    pod size kept and `spare` is the remaining free capacity.
    """

    entries: tuple[KeepRoom, ...] = ()
    places: tuple[tuple[str, ...], ...] = ()
    largest: Mapping[str, Resources] = field(default_factory=dict)
    spare: Mapping[str, Resources] = field(default_factory=dict)
    placeholder_room: bool = True
    node_terms: tuple[NodeSelectorTerm, ...] | None = None

    @property
    def counts(self) -> tuple[int, ...]:
        """The number of pods that fit for each `keepRoom` entry.

        Tuples can be compared directly (greater is better), because earlier entries are more important.
        """
        return tuple(map(len, self.places))

    @property
    def complete(self) -> bool:
        """Whether there is enough room for every `keepRoom` entry."""
        return self.counts == tuple(entry.count for entry in self.entries)

    def closed_to(self, pod: Pod) -> list[str]:
        """Return the nodes where a pod would use room kept for a larger pod, most important entry first."""
        if self.placeholder_room and looks_like_placeholder(pod):
            return []
        wanted = pod.requests
        return [
            node
            for node, size in self.largest.items()
            if any(wanted[name] > self.spare[node][name] for name in size.amounts) and size.lacking(wanted)
        ]


class RoomIndex:
    """Tracks which nodes have room for each `keepRoom` entry, recomputing only changed nodes. Not thread-safe.

    Nominated pods count as bound. Terminating pods count as gone: their room is kept before it is free, and no pod is
    moved for room that is about to appear. With `placeholder_room`, pods that look like placeholders count as gone too.
    Such pods are recognised by their spec alone, because the extender has nothing else. This is safe, since counting
    room evicts no pod.
    """

    def __init__(
        self,
        entries: Sequence[KeepRoom],
        nodes: Iterable[Node],
        pods: Iterable[Pod],
        *,
        placeholder_room: bool = True,
        node_terms: tuple[NodeSelectorTerm, ...] | None = None,
    ) -> None:
        self.entries = tuple(entries)
        self.placeholder_room = placeholder_room
        self.node_terms = node_terms
        self._placeholders = [placeholder(entry, node_terms) for entry in entries]
        self._nodes = {node.name: node for node in nodes}
        self._changed = set(self._nodes)
        self._requests: dict[str, dict[str, Resources]] = {}  # by node and UID
        self._node_of: dict[str, str] = {}
        self._fitting: list[dict[str, Resources]] = [{} for _ in entries]  # what is free on nodes with a place
        for pod in pods:
            self.set_pod(pod.uid, pod)

    def set_pod(self, uid: str, pod: Pod | None) -> None:
        """Record a pod's state; None if it was deleted."""
        if (before := self._node_of.pop(uid, None)) is not None:
            del self._requests[before][uid]
            if not self._requests[before]:
                del self._requests[before]
            self._changed.add(before)
        if pod is None or pod.ended or pod.terminating or (self.placeholder_room and looks_like_placeholder(pod)):
            return
        if node := pod.node or pod.nominated_node:
            self._node_of[uid] = node
            self._requests.setdefault(node, {})[uid] = pod.requests
            self._changed.add(node)

    def set_node(self, name: str, node: Node | None) -> None:
        """Record a node's state; None if it was deleted."""
        if node is None:
            self._nodes.pop(name, None)
        else:
            self._nodes[name] = node
        self._changed.add(name)

    def kept(self) -> KeptRoom:
        """Assign room to each `keepRoom` entry in order, using the first nodes by name that still have capacity."""
        while self._changed:
            self._refresh(self._changed.pop())
        places = []
        largest = dict[str, Resources]()
        spare = dict[str, Resources]()
        for entry, pod, fitting in zip(self.entries, self._placeholders, self._fitting, strict=True):
            found: list[str] = []
            for node in sorted(fitting):
                while len(found) < entry.count and _times(pod.requests, free := spare.get(node, fitting[node])):
                    found.append(node)
                    spare[node] = free - pod.requests
                    largest[node] = pod.requests.largest_with(largest.get(node, pod.requests))
            places.append(tuple(found))
        return KeptRoom(
            entries=self.entries,
            places=tuple(places),
            largest=largest,
            spare=spare,
            placeholder_room=self.placeholder_room,
            node_terms=self.node_terms,
        )

    def _refresh(self, name: str) -> None:
        node = self._nodes.get(name)
        for pod, fitting in zip(self._placeholders, self._fitting, strict=True):
            fitting.pop(name, None)
            if node is not None and suits(node, pod):
                free = node.allocatable - total(self._requests.get(name, {}).values())
                if _times(pod.requests, free):
                    fitting[name] = free


def kept_room(context: EvictionContext, pods: Iterable[Pod] | None = None) -> KeptRoom:
    """Return the room that the cluster keeps for `plan.keepRoom`.

    If `pods` is given, it is used in place of the cluster's own pods.
    """
    cluster = context.cluster
    counted = cluster.pods.values() if pods is None else pods
    nodes = (node for name, node in cluster.nodes.items() if name not in context.view.left_out)
    policy = context.policy
    return RoomIndex(
        policy.plan.keep_room,
        nodes,
        counted,
        placeholder_room=policy.eviction.placeholder_room,
        node_terms=scheduler_node_terms(policy),
    ).kept()

"""What an answer to an eviction may ask beyond the pod's own workload."""

from collections.abc import Iterable

from policies.drains.eligibility import keeps_serving
from policies.eviction.context import EvictionContext
from policies.values.cluster import Node
from policies.values.drains import Drainer
from policies.values.pods import Pod


class Surroundings:
    """Answers from a context alone. The webhook's subclass knows the whole cluster, and reads what may have changed."""

    def __init__(self, pod: Pod, context: EvictionContext) -> None:
        self._pod = pod
        self._context = context

    def node(self) -> Node | None:
        """Return the pod's node, with any cordon that was set before the request."""
        return self._context.cluster.nodes.get(self._pod.node or "")

    def cordoned_by(self) -> str:
        """Return the field manager of the node's cordon, or ""."""
        return ""

    def closed_at(self) -> float:
        """Return when the node was cordoned or marked for removal."""
        return self._context.now

    def has_open_node(self) -> bool:
        """Return whether any node may take pods."""
        return True

    def is_growing(self) -> bool:
        """Return whether the cluster may get more nodes."""
        return True

    def is_short_of_room(self) -> bool:
        """Return whether the pod competes with other drained pods for the room on the other nodes."""
        return False

    def find_stranded(self, _drainer: Drainer | None = None, /) -> str:
        """Name another workload that is down until the drain ends or, given its drainer, will be. Or return ""."""
        return ""

    def neighbours(self) -> Iterable[Pod]:
        """Return the other pods of the node."""
        on_node = self._context.view.pods_on.get(self._pod.node or "", ())
        return [neighbour for neighbour in on_node if neighbour is not self._pod]

    def rely_on_sibling(self, *, ready_for: float) -> Pod | None:
        """Return a replica that keeps serving. If there is one, no other answer may count on the pod itself."""
        cluster = self._context.cluster
        for sibling in self._context.view.pods_in(cluster.workload_of.get(self._pod.uid)):
            node = cluster.nodes.get(sibling.node or "")
            if sibling is not self._pod and keeps_serving(sibling, node, ready_for=ready_for, now=cluster.now):
                return sibling
        return None

    def first_refused_at(self) -> float:
        """Return when the caller was first refused in the node's current drain, or now."""
        return self._context.now

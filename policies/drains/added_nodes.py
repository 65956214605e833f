"""The empty node that an upgrade may add before it drains one of the same kind."""

from dataclasses import replace
from functools import cached_property

from policies.feasibility.occupancy import Mask, Occupancy
from policies.values.cluster import Node
from policies.values.index import ClusterIndex
from policies.values.taints import belongs_to_drain, is_temporary


class AddedNodes:
    """A cluster in which each node has an empty successor. Only the drained node's own counts as a destination."""

    def __init__(self, today: Occupancy) -> None:
        self._today = today

    @cached_property
    def occupancy(self) -> Occupancy:
        """The present nodes and all successors."""
        cluster = self._today.cluster
        nodes = {_successor_name(name): _successor(node) for name, node in cluster.nodes.items()}
        drivers = {_successor_name(name): csi_node for name, csi_node in cluster.csi_nodes.items()}
        grown = replace(cluster, nodes={**cluster.nodes, **nodes}, csi_nodes={**cluster.csi_nodes, **drivers})
        return Occupancy(ClusterIndex(grown, ()), ignored=self._today.ignored)

    def successor_of(self, node: str) -> Mask:
        return self.occupancy.rows.named([_successor_name(node)])


def _successor_name(name: str) -> str:
    return f"{name}+"  # no real node can have this name


def _successor(node: Node) -> Node:
    """Change every label that names the node, since local volumes are bound by such labels."""
    name = _successor_name(node.name)
    own = {node.name, node.labels.get("kubernetes.io/hostname")}
    labels = {key: name if value in own else value for key, value in node.labels.items()}
    taints = tuple(taint for taint in node.taints if not (belongs_to_drain(taint.key) or is_temporary(taint.key)))
    return replace(node, name=name, labels=labels, taints=taints, cordoned=False, ready=True, terminating=False)

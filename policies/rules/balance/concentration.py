"""Finds the controllers that have all or nearly all of their pods on one node, or in one zone.

Every cycle asks, so only the controllers whose pods have come or gone are looked at again.

A large scale-down can leave such a pile, because a ReplicaSet empties its fullest nodes first.
"""

from collections import Counter
from collections.abc import Collection, Mapping
from typing import Final, NamedTuple

from policies.feasibility.preferences import ZONE
from policies.rules.balance.replica_counts import count_heaps
from policies.values.cluster import Cluster, Node
from policies.values.indexer import changed_keys, derive

# Both are beyond what kube-scheduler's own spreading leaves, such as two of three pods on a node.
_MOST_ON_NODE: Final = 0.75
_MOST_IN_ZONE: Final = 0.9


class _Found(NamedTuple):
    """The last answer, and what it was computed from."""

    nodes_of: Mapping[str, Mapping[str, int]]
    zones: Mapping[str, str]
    concentrated: Mapping[str, str]


def is_on_one_node(pods_by_node: Collection[int]) -> bool:
    """Return whether one node has all or nearly all of several pods."""
    total = sum(pods_by_node)
    return total > 1 and max(pods_by_node) >= _MOST_ON_NODE * total


def is_in_one_zone(pods_by_zone: Collection[int]) -> bool:
    """Return whether one zone has all or nearly all of several pods."""
    total = sum(pods_by_zone)
    return total > 1 and max(pods_by_zone) >= _MOST_IN_ZONE * total


def concentrated_controllers(cluster: Cluster) -> Mapping[str, str]:
    """Return the node with the most pods of each such controller, by the controller's UID."""
    counts = count_heaps(cluster)
    zones = derive(cluster.nodes, _zones_if_several)
    last: _Found | None = counts.notes.get(_Found)
    if last is None or last.zones != zones:
        last = _Found({}, zones, {})
    concentrated = {uid: node for uid, node in last.concentrated.items() if uid in counts.nodes_of}
    for uid in changed_keys(counts.nodes_of, last.nodes_of):
        pods_by_node = counts.nodes_of[uid]
        if _is_concentrated(pods_by_node, zones):
            concentrated[uid] = max(sorted(pods_by_node), key=pods_by_node.__getitem__)
        else:
            concentrated.pop(uid, None)
    counts.notes[_Found] = _Found(counts.nodes_of, zones, concentrated)
    return concentrated


def _is_concentrated(pods_by_node: Mapping[str, int], zones: Mapping[str, str]) -> bool:
    if is_on_one_node(pods_by_node.values()):
        return True
    if len(pods_by_node) == 1 or not pods_by_node.keys() <= zones.keys():
        return False
    pods_by_zone = Counter[str]()
    for node, pods in pods_by_node.items():
        pods_by_zone[zones[node]] += pods
    return is_in_one_zone(pods_by_zone.values())


def _zones_if_several(nodes: Mapping[str, Node]) -> Mapping[str, str]:
    """Return the zone of each node that has one. In a cluster of a single zone, no node has one that matters."""
    zones = {node.name: node.labels[ZONE] for node in nodes.values() if ZONE in node.labels}
    return zones if len(set(zones.values())) > 1 else {}

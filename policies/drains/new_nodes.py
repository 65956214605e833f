"""Tells whether a replacement that fits on no node may still get a new one."""

from collections.abc import Callable, Iterable
from typing import Final

from policies.model.drains import Drains
from policies.values.cluster import Node, Workload
from policies.values.drains import Drainer
from policies.values.node_groups import AUTOSCALERS, is_in_node_group
from policies.values.pods import Pod

_NODE_NAMES: Final = frozenset({"kubernetes.io/hostname", "metadata.name"})
_JOINS_WITHIN: Final = 300.0  # seconds; arbitrary


def may_grow(nodes: Iterable[Node], workloads: Iterable[Workload], *, now: float) -> bool:
    """Return whether a cluster shows a sign of an autoscaler, or has a node that is just joining."""
    scaled = (name in workload.ref.name for workload in workloads if workload.wanted for name in AUTOSCALERS)
    return any(is_in_node_group(node) or _is_joining(node, now) for node in nodes) or any(scaled)


def why_no_node_comes(pod: Pod, drainer: Drainer, settings: Drains, *, is_growing: Callable[[], bool]) -> str | None:
    """Return why no node will be added for a pod's replacement, or None. `is_growing` asks `may_grow`."""
    if _names_its_nodes(pod):
        return "it may only run on the nodes that it names"
    return _why_size_is_fixed(drainer, settings, is_growing=is_growing)


def why_room_stays_short(
    drainer: Drainer, settings: Drains, *, noticed: bool, is_growing: Callable[[], bool]
) -> str | None:
    """Return why no node will be added before a drain's holds end, or None."""
    brief = noticed or drainer in {Drainer.UNKNOWN, Drainer.CLUSTER_AUTOSCALER}
    if brief and not settings.wait_for_nodes:
        return "this drain cannot wait for a new node"
    return _why_size_is_fixed(drainer, settings, is_growing=is_growing)


def _why_size_is_fixed(drainer: Drainer, settings: Drains, *, is_growing: Callable[[], bool]) -> str | None:
    if settings.wait_for_nodes is not None:
        return None if settings.wait_for_nodes else "drains.waitForNodes is false"
    if drainer not in {Drainer.UNKNOWN, Drainer.KUBECTL} or is_growing():
        return None
    return "no node autoscaler was found; if one runs, set drains.waitForNodes: true"


def _is_joining(node: Node, now: float) -> bool:
    starting = not node.ready or any(taint.key.endswith(("not-ready", "uninitialized")) for taint in node.taints)
    return starting and now - node.created_at < _JOINS_WITHIN


def _names_its_nodes(pod: Pod) -> bool:
    def has_name(labels: Iterable[tuple[str, str]]) -> bool:
        return any(key in _NODE_NAMES for key, _ in labels)

    terms = pod.constraints.node_terms
    return has_name(pod.constraints.node_selector) or (
        terms is not None and all(has_name(term.listed()) for term in terms)
    )

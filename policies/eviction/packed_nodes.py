"""Tells the other rules which nodes consolidation packs, so that they do not fill them again."""

from policies.eviction.context import EvictionContext
from policies.values.pods import Pod, belongs_to_node


def packed_nodes(context: EvictionContext) -> frozenset[str]:
    """Return the nodes that consolidation covers if its mode is `enforce`: those it selects and no rule evens out."""
    policy = context.policy
    if policy.plan.consolidation.mode != "enforce":
        return frozenset()

    def find() -> frozenset[str]:
        packs = policy.plan.consolidation.node_selector.compiled()
        evens = [selector.compiled() for selector in policy.evening_out.values()]
        selected = (node for node in context.cluster.nodes.values() if packs.matches(node.labels))
        return frozenset(node.name for node in selected if not any(selector.matches(node.labels) for selector in evens))

    return context.view.memo(packed_nodes, find)


def empty_packed_nodes(context: EvictionContext) -> frozenset[str]:
    """Return the packed nodes that run nothing but their own pods, and so are left for the autoscaler to remove."""
    packed = packed_nodes(context)
    pods_on = context.view.pods_on

    def find() -> frozenset[str]:
        return frozenset(name for name in packed if all(map(_needs_no_node, pods_on.get(name, ()))))

    return context.view.memo(empty_packed_nodes, find) if packed else packed


def _needs_no_node(pod: Pod) -> bool:
    return pod.terminating or belongs_to_node(pod)

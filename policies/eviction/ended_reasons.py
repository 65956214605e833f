"""Tells whether the reason why a pod had to leave a node has ended, so that the bans from that move can end too.

A quiet node proves nothing, because load comes back. So the reason ends only when the pods behind it have left.
Any later pod on the node may be their successor, and a finished one may be a job that recurs.
A move that blamed the node itself, or that was not for load, keeps its bans for their whole time.
"""

from typing import Final

from policies.eviction.context import EvictionContext
from policies.values.evictions import EvictionRecord
from policies.values.pods import belongs_to_node

_CROWDED: Final = 0.25  # of a node; arbitrary: more than its daemons use


def has_reason_ended(move: EvictionRecord, context: EvictionContext) -> bool:
    """Return whether the service that a pod made way for, or else every workload, has left its node."""
    if move.sufferers:
        return has_service_left(move, context)
    blames_node = move.is_correction or (bool(move.for_services) and move.tolerated_use is None)
    # Without a measurement of the pod, all of the load may have been its own.
    others = (load - move.pod_scores.get(resource, load) for resource, load in move.node_scores.items())
    if blames_node or max(others, default=0.0) < _CROWDED:
        return False
    return move.node not in _used_nodes(context)


def has_service_left(move: EvictionRecord, context: EvictionContext) -> bool:
    """Return whether a pod made way for a service's replica that is gone. What they tolerate protects the others."""
    residents = (pod for pod in context.view.pods_on.get(move.node, ()) if not pod.terminating)
    return bool(move.sufferers) and not any(pod.uid in move.sufferers for pod in residents)


def _used_nodes(context: EvictionContext) -> set[str | None]:
    """Return the nodes that have a workload's pod, running or finished."""
    pods = context.cluster.pods.values()
    return context.view.memo(
        _used_nodes, lambda: {pod.node for pod in pods if not (pod.terminating or belongs_to_node(pod))}
    )

"""The nodes that an evening does not fill, because something wants them empty or may empty them again.

Cluster Autoscaler's candidates are known by their taint, which it does not set with `--max-bulk-soft-taint-count=0`.
Nor can Bayplan see that a scheduler packs (`MostAllocated`), so it may spread a packed Deployment once in 48 hours.
"""

from collections.abc import Iterator, Mapping
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.packed_nodes import packed_nodes
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Occupancy
from policies.rules.balance.skew import ReplicaSkew
from policies.values.cluster import Node
from policies.values.evictions import EvictionRecord
from policies.values.handover import DELETION_CANDIDATE, NODE_POOL
from policies.values.indexer import derive
from policies.values.node_groups import is_in_node_group
from policies.values.node_sizes import count_accelerators
from policies.values.pods import DO_NOT_DISRUPT, Pod
from policies.values.records import may_count
from policies.values.surges import Cause

# Cluster Autoscaler removes no node for 10 minutes after it has added one, and need not mark any meanwhile.
_AFTER_SCALE_UP: Final = 900.0
_REST: Final = 3600.0  # seconds; arbitrary: longer than an upgrade's pause between two nodes
_REST_AFTER_LOSS: Final = 6 * _REST  # arbitrary: a node that keeps failing is filled four times a day at most


def nodes_kept_empty(pod: Pod, context: EvictionContext, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Yield the nodes that take none of a workload's pods, however few they have."""
    rows = occupancy.rows
    view = context.view
    yield from view.memo(
        (_for_all, id(context.policy), context.observing),
        lambda: [RejectedNodes(why, rows.named(names)) for why, names in _for_all(context).items()],
    )
    accelerated = rows.memo(count_accelerators, lambda: rows.where(count_accelerators))
    if not accelerated[occupancy.row_of(pod)]:
        yield RejectedNodes("whose accelerators the pod does not need", accelerated)
    own = [record for record in view.workload_records(context.cluster.workload_of.get(pod.uid)) if record.evens_out]
    left = (record.node for record in own if record.counts and context.now < record.at + _REST)
    yield RejectedNodes("that the workload was evened off within the hour", rows.named(left))
    lost = (record.verification.node or "" for record in own if _was_lost(record, pod, context))
    yield RejectedNodes("that lost the pods of an earlier evening", rows.named(lost))


def nodes_passed_over_again(skew: ReplicaSkew, source: str, context: EvictionContext) -> Iterator[RejectedNodes]:
    """Yield the nodes that the scheduler left out although an earlier evening had spread the workload.

    A rollout or a scale-down has then piled it up again, as under a scheduler that packs, and would do so once more.
    """
    if not skew.is_concentrated:
        return
    records = context.view.workload_records(skew.workload.ref)
    spread = (record.verification.replacement_uid for record in records if record.evens_out and record.counts)
    if any(uid is not None and uid not in context.cluster.pods for uid in spread):
        yield RejectedNodes(
            "that the scheduler has passed over again since an evening", ~skew.away_while_piling(source)
        )


def _for_all(context: EvictionContext) -> Mapping[str, frozenset[str]]:
    nodes = context.cluster.nodes
    rules = context.policy.rules
    grouped, grown_at = derive(nodes, _in_groups)
    by_rule = context.view.records_by_rule
    planned = (record for rule in by_rule if rule not in rules for record in by_rule[rule] if record.counts)
    lately = context.view.records.after(context.now - _REST, among=may_count)
    failed = (
        record for record in lately if record.evens_out and record.surge and record.surge.cause is Cause.NOT_READY
    )
    return {
        "that consolidation packs": packed_nodes(context),
        "that an autoscaler may want to remove": derive(nodes, _removable),
        "of node groups that have just grown": grouped if context.now < grown_at + _AFTER_SCALE_UP else frozenset(),
        "that an earlier move made room on": frozenset(record.node for record in planned),
        "where a replacement did not start": frozenset(record.verification.node or "" for record in failed),
    }


def _removable(nodes: Mapping[str, Node]) -> frozenset[str]:
    """Return Cluster Autoscaler's candidates, and Karpenter's nodes: it marks one only as it removes it."""
    return frozenset(
        node.name
        for node in nodes.values()
        if (NODE_POOL in node.labels and node.annotations.get(DO_NOT_DISRUPT) != "true")
        or any(taint.key == DELETION_CANDIDATE for taint in node.taints)
    )


def _in_groups(nodes: Mapping[str, Node]) -> tuple[frozenset[str], float]:
    """Return the nodes that an autoscaler may manage, and when the newest of them was created."""
    grouped = [*filter(is_in_node_group, nodes.values())]
    return frozenset(node.name for node in grouped), max((node.created_at for node in grouped), default=0.0)


def _was_lost(record: EvictionRecord, pod: Pod, context: EvictionContext) -> bool:
    """Return whether the replacement of a recent move is gone, other than by a rollout."""
    uid = record.verification.replacement_uid
    controller = record.controller
    if uid is None or not record.counts or record.surging or context.now >= record.at + _REST_AFTER_LOSS:
        return False
    return uid not in context.cluster.pods and bool(controller and pod.owner and controller.name == pod.owner.name)

"""What earlier moves mean for an optional move: one that evens out requests, or meets a soft constraint better.

They count for as long as their records are kept, which is twice `eviction.coolDown.max` or longer.

* A node that was relieved of load, or cleared for kept room, takes no pod, and the pod that left it stays where it is.
* A pod does not return to a node that it left in an optional move, or for required pod affinity, anti-affinity or
  spread.
* After a bad landing, the workload moves again only for a new destination or a new ReplicaSet.
"""

from collections.abc import Collection, Iterator

from policies.eviction.checks.history import moves_that_led_to
from policies.eviction.context import EvictionContext
from policies.eviction.packed_nodes import packed_nodes
from policies.eviction.verdict.destinations import MAX_ALTERNATIVES
from policies.model.rules.catalog import RULE_TYPES
from policies.model.rules.violations import PodAffinityRule, PodAntiAffinityRule, TopologySpreadRule
from policies.values.evictions import Candidate, EvictionRecord
from policies.values.plans import CONSOLIDATION, KEEP_ROOM, RELIEF


def landed_badly(record: EvictionRecord, node: str | None) -> bool:
    """Return whether the replacement of an optional move is on a node where it gains nothing.

    A record lists only the best destinations. If its list is full, any node but the source may be a good one.
    """
    if not record.is_optional or node is None or node in record.alternatives:
        return False
    return node == record.node or len(record.alternatives) < MAX_ALTERNATIVES


def ruled_out_by_history(candidate: Candidate, context: EvictionContext) -> Iterator[tuple[str, Collection[str]]]:
    """Yield each reason in the records not to send a pod to some nodes, with the names of those nodes."""
    view = context.view
    relieved = view.memo(
        (_made_room, context.observing), lambda: {record.node for record in view.records if _made_room(record, context)}
    )
    yield "relieved by an earlier move", relieved
    if packed := packed_nodes(context):
        emptied = view.memo((_consolidated, context.observing), lambda: _consolidated(context) & packed)
        yield "that consolidation took pods off", emptied
    earlier = moves_that_led_to(candidate.pod, context)
    if any(_made_room(record, context) for record in earlier):
        yield "that would undo the move that brought the pod here", context.cluster.nodes
    yield "that the pod was moved off before", {record.node for record in earlier if _bars_return(record, context)}
    for record in view.workload_records(context.ref(candidate)):
        if landed_badly(record, record.verification.node) and _has_same_controller(candidate, record):
            yield f"that the replacement of {record.pod} did not reach", _considered(record, context)


def _consolidated(context: EvictionContext) -> set[str]:
    return {record.node for record in context.view.records if record.rule == CONSOLIDATION and context.counts(record)}


def _made_room(record: EvictionRecord, context: EvictionContext) -> bool:
    """Return whether a move took a pod off its node because of measured load, or to keep room there."""
    settings = context.policy.rules.get(record.rule) or RULE_TYPES.get(record.rule)
    return context.counts(record) and (record.rule in {RELIEF, KEEP_ROOM} or bool(settings and settings.needs_steering))


def _bars_return(record: EvictionRecord, context: EvictionContext) -> bool:
    """Return whether a pod may not go back. It may if its node was at fault, as with a taint, and has since changed."""
    between_pods = PodAntiAffinityRule | PodAffinityRule | TopologySpreadRule
    return record.is_optional or isinstance(context.policy.rules.get(record.rule), between_pods)


def _has_same_controller(candidate: Candidate, record: EvictionRecord) -> bool:
    owner = candidate.pod.owner
    return owner is None or record.controller is None or owner.name == record.controller.name


def _considered(record: EvictionRecord, context: EvictionContext) -> Collection[str]:
    """Return the nodes that were destinations for a move. If its list is full, any node that existed may have been."""
    if len(record.alternatives) < MAX_ALTERNATIVES:
        return record.alternatives
    return [node.name for node in context.cluster.nodes.values() if node.created_at <= record.at]

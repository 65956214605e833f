"""Says why a surge must be rolled back before its deadline. Each function returns the first reason that applies."""

from typing import Final

from policies.eviction.checks.failed_starts import why_broken
from policies.eviction.checks.lost_constraints import find_lost_constraint
from policies.eviction.checks.pod import check_vetoes
from policies.eviction.checks.two_copies import strategy_objections, why_not_covered, why_opted_out
from policies.eviction.checks.versions import runs_other_version
from policies.eviction.context import EvictionContext
from policies.eviction.halting import find_halt
from policies.eviction.optional_history import landed_badly
from policies.eviction.verdict.nodes import nodes_left_lately
from policies.model.policy import Policy
from policies.scope import sick_nodes
from policies.surge.state import Move, MoveState, Reason
from policies.surge.transitions import candidate_of, surge_of
from policies.values.cluster import why_unusable
from policies.values.evictions import Action, EvictionRecord, Urgency
from policies.values.pods import Pod
from policies.values.surges import Cause
from policies.values.workload_kinds import traits_of

# Seconds; arbitrary: long enough for a hold of the extender, too short for an autoscaler to add a node for nothing.
UNSCHEDULABLE_FOR: Final = 30.0


def find_fault(record: EvictionRecord, move: Move, state: MoveState) -> Reason | None:
    """Return why a surge must be rolled back even if its replacement is Ready."""
    context = state.context
    return (
        find_stop(context)
        or _find_disabled_setting(record, move, state)
        or _find_workload_change(record, move, context)
        or _find_opt_out(record, move, context)
        or _find_difference(move, context.policy)
        or _find_bad_node(record, move.new, state)
    )


def find_reason_not_to_wait(record: EvictionRecord, new: Pod | None, state: MoveState) -> Reason | None:
    """Return why waiting for the replacement would be harmful or in vain."""
    return find_blocked_drain(record, state.context) or _find_failed_start(new, state) or _find_growth(record, new)


def find_stop(context: EvictionContext) -> Reason | None:
    """Return why all surges must stop, such as a pause."""
    if (halt := find_halt(context.policy, context.controls)) is not None:
        return Reason(Cause.HALTED, halt.message)
    if context.observing:
        return Reason(Cause.HALTED, "its namespace is no longer in enforce")
    if not context.policy.eviction.surge.enabled:
        return Reason(Cause.HALTED, "eviction.surge.enabled is false")
    return None


def _find_disabled_setting(record: EvictionRecord, move: Move, state: MoveState) -> Reason | None:
    context = state.context
    if state.rules is not None and record.rule not in state.rules:
        return Reason(Cause.HALTED, f"the rule {record.rule} is switched off")
    if not context.policy.eviction.surge.covers(traits_of(move.workload.ref)):
        return Reason(Cause.HALTED, why_not_covered(candidate_of(record, move.old), context))
    return None


def _find_workload_change(record: EvictionRecord, move: Move, context: EvictionContext) -> Reason | None:
    """An edit of the workload matters only if it is a rollout, leaves no replica, or forbids a second copy."""
    workload = move.workload
    strategy = workload.strategy
    if strategy is not None and strategy.generation == surge_of(record).generation:
        return None
    if not workload.wanted:
        return Reason(Cause.WORKLOAD_CHANGED, f"{workload.ref} was scaled to zero")
    owner = move.old.owner
    # Only a ReplicaSet that has replicas has a template.
    is_only_revision = owner is not None and context.cluster.templates.keys() == {owner.uid}
    if strategy is None or not is_only_revision:
        return Reason(Cause.WORKLOAD_CHANGED, f"{workload.ref} was rolled out")
    return next((Reason(Cause.WORKLOAD_CHANGED, why) for why in strategy_objections(workload, strategy)), None)


def _find_opt_out(record: EvictionRecord, move: Move, context: EvictionContext) -> Reason | None:
    if (veto := check_vetoes(candidate_of(record, move.old), context)) is not None:
        return Reason(Cause.HALTED, veto.message)
    if (why := why_opted_out(move.old, move.workload)) is not None:
        return Reason(Cause.HALTED, why)
    return None


def _find_difference(move: Move, policy: Policy) -> Reason | None:
    """The replacement must be a true copy of the old pod."""
    if move.new is None:
        return None
    if (lost := find_lost_constraint(move.old, move.new)) is not None:
        return Reason(Cause.LOST_CONSTRAINT, f"the replacement lacks the {lost} of its predecessor")
    if policy.eviction.only_safe_moves and runs_other_version(move.old, move.new):
        return Reason(Cause.OTHER_VERSION, f"{move.new.name} runs other image digests than its predecessor")
    return None


def _find_bad_node(record: EvictionRecord, new: Pod | None, state: MoveState) -> Reason | None:
    node = None if new is None else new.node or new.nominated_node
    if node is None:
        return None
    if node == record.node and record.action is Action.MOVE:
        return Reason(Cause.BAD_NODE, f"the replacement was scheduled on the same node, {node}")
    why = (
        _why_out_of_service(node, state.context)
        or _why_no_help(record, node, state)
        or _why_off_course(record, node, state.context)
    )
    return None if why is None else Reason(Cause.BAD_NODE, f"the replacement was scheduled on {node}, {why}")


def _why_out_of_service(name: str, context: EvictionContext) -> str | None:
    node = context.cluster.nodes.get(name)
    if node is None:
        return "which is gone"
    if sick_nodes({name: node}, context.policy):
        return "which is in a condition that a rule evicts for"
    why = why_unusable(node)
    return f"which is {why}" if why else None


def _why_no_help(record: EvictionRecord, node: str, state: MoveState) -> str | None:
    if landed_badly(record, node):
        return "where it gains nothing"
    if _missed_checked_nodes(record, node, state.context.policy):
        return "which is none of the checked nodes"
    # Only on arrival: later, the replacement's own start-up may be what loads the node.
    has_just_arrived = node != record.verification.node
    if has_just_arrived and node in state.recovering and node not in record.alternatives:
        return "which is overloaded"
    return None


def _missed_checked_nodes(record: EvictionRecord, node: str, policy: Policy) -> bool:
    """Return whether the scheduler has overruled the webhook, or has placed a move for load without the extender."""
    if record.reserved_for is None or node == record.destination or node in record.alternatives:
        return False
    for_load = policy.urgency_of(record.rule) is Urgency.LOAD and not surge_of(record).plan
    return policy.steers_by_webhook or (for_load and policy.eviction.only_safe_moves)


def _why_off_course(record: EvictionRecord, node: str, context: EvictionContext) -> str | None:
    """Return why a replacement must not stay on a node that was not chosen for it, or None if it may."""
    if record.action is not Action.MOVE or node == record.destination or node in record.alternatives:
        return None
    if node in nodes_left_lately(context.cluster.pods[record.pod_uid], context):
        return "which the pod was moved off within the hour"
    if not surge_of(record).plan or record.destination is None:
        return None
    # A plan has checked no other node. But the replacements of one wave may take each other's nodes.
    wave = (other for other in context.records if other.surging and other.controller == record.controller)
    return None if any(other.destination == node for other in wave) else f"but the plan chose {record.destination}"


def find_blocked_drain(record: EvictionRecord, context: EvictionContext) -> Reason | None:
    """Return a reason if the old pod's node is being drained. A detached pod without a controller would block that."""
    old = context.cluster.pods.get(record.pod_uid)
    if old and old.detached and old.detached.controlled:
        return None
    why = context.view.unusable.get(record.node)
    return None if why is None else Reason(Cause.DRAIN, f"node {record.node} is {why}")


def _find_failed_start(new: Pod | None, state: MoveState) -> Reason | None:
    """Return why the replacement cannot be expected to start before the deadline."""
    now = state.context.now
    if new is None:
        if state.failure is None:
            return None
        return Reason(Cause.NOT_CREATED, f"the ReplicaSet cannot create a pod: {state.failure}")
    if (why := why_broken(new, now)) is not None:
        return Reason(Cause.NOT_READY, why)
    stuck_since = None if new.node or new.nominated_node else new.unschedulable_since
    if stuck_since is not None and now - stuck_since >= UNSCHEDULABLE_FOR:
        return Reason(Cause.UNSCHEDULABLE, f"{new.name} is not scheduled: {new.unscheduled}")
    return None


def _find_growth(record: EvictionRecord, new: Pod | None) -> Reason | None:
    """Return a reason if each added replica seems to make an autoscaler add the next."""
    if surge_of(record).added <= 1 or (new is not None and new.ready):
        return None
    return Reason(Cause.WORKLOAD_CHANGED, f"{record.workload} keeps growing, as if an autoscaler counted the extra pod")

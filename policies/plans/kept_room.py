"""Decides when pods may be moved to make the spare room that `plan.keepRoom` asks for.

Such a plan moves no Job and no bare pod. It also leaves a workload's pods for a day on a node to which Bayplan has
moved one of them.
"""

from collections.abc import Container, Iterable
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.kept_room import KeptRoom, placeholder, suits
from policies.feasibility.preferences import nodes_that_could_help
from policies.model.fields import duration_text
from policies.model.plan import DAY
from policies.plans.unreserved import scope_of_waiting
from policies.values.cluster import WorkloadRef
from policies.values.formatting import format_duration
from policies.values.plans import KEEP_ROOM
from policies.values.pods import Pod

# Long enough for the pod to get its own plan first, but finite, so that a pod that fits nowhere cannot block forever.
_PENDING_FIRST_FOR: Final = 600.0


def newly_unschedulable(
    context: EvictionContext, *, besides: Container[WorkloadRef | None] = (), near: Iterable[str]
) -> Pod | None:
    """Return a pod in scope that became unschedulable in the last ten minutes, except from workloads in `besides`.

    The pod must be able to use one of the nodes in `near`.
    """
    scope = scope_of_waiting(context)
    cluster = context.cluster
    occupancy = context.new_occupancy()
    nodes = occupancy.rows.named(near)
    for pod in cluster.pods.values():
        if pod.node is not None or pod.ended or pod.terminating or pod.unschedulable_since is None:
            continue
        recent = context.now - pod.unschedulable_since < _PENDING_FIRST_FOR
        served = context.policy.plan.serves(pod.priority) and scope.exemption(pod) is None
        counts = recent and served and cluster.workload_of.get(pod.uid) not in besides
        if counts and nodes_that_could_help(pod, occupancy)[nodes].any():
            return pod
    return None


def why_not_quiet(context: EvictionContext, room: KeptRoom) -> str | None:
    """Return why a `keepRoom` plan must wait, or None if it may start.

    Only the nodes that could provide the missing room count. It waits while a newly unschedulable pod could use one,
    and for `plan.room.quietFor` after a pod was bound to one.
    """
    quiet_for = context.policy.plan.room.quiet_for
    cluster = context.cluster
    short = [
        placeholder(entry, room.node_terms)
        for entry, count in zip(room.entries, room.counts, strict=True)
        if count < entry.count
    ]
    suitable = {name for name, node in cluster.nodes.items() if any(suits(node, placeholder) for placeholder in short)}
    suitable -= context.view.left_out.keys()
    if (waiting := newly_unschedulable(context, near=suitable)) is not None:
        return f"{waiting} is pending and takes precedence"
    for pod in cluster.pods.values():
        age = max(0.0, context.now - (pod.bound_at or pod.created_at))
        if age < quiet_for and pod.node in suitable:
            ago = format_duration(age)
            return f"{pod} was bound to {pod.node} {ago} ago, plan.room.quietFor is {duration_text(quiet_for)}"
    return None


def moves_left(context: EvictionContext) -> int:
    """Return how many pods the next `keepRoom` plan may move within the limits of `plan.room`."""
    limits = context.policy.plan.room
    recent = context.view.records.after(context.now - DAY)
    used = sum(record.rule == KEEP_ROOM and context.counts(record) for record in recent)
    return max(0, min(limits.max_moves, limits.max_moves_per_day - used))


def moved_lately(pod: Pod, context: EvictionContext) -> bool:
    """Return whether any rule or plan moved a pod of this workload to this pod's node in the last day."""
    records = context.view.records_of.get(context.cluster.workload_of.get(pod.uid), ())
    return any(
        record.counts and record.at > context.now - DAY and pod.node == (record.verification.node or record.destination)
        for record in records
    )

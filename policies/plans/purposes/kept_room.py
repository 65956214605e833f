"""The purpose of plans that free the room of `plan.keepRoom`, and the checks of their gain."""

from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.kept_room import kept_room
from policies.eviction.verdict import intents
from policies.model.plan import DAY
from policies.model.policy import Policy
from policies.plans.end_state import end_state
from policies.plans.kept_room import moved_lately, moves_left, newly_unschedulable
from policies.plans.purposes.base import PlanPurpose
from policies.plans.trimming import victim_is_running
from policies.values.evictions import Refusal, Scope
from policies.values.formatting import format_count
from policies.values.plans import KEEP_ROOM, Plan, PlanAction
from policies.values.pods import Pod

PENDING_FIRST: Final = "pending-first"
"""A plan for `plan.keepRoom` made way for a Pending pod.

What to do: No action is needed.
"""
ROOM_GAIN: Final = "room-gain"
"""The moves would no longer add capacity for `plan.keepRoom`.

What to do: No action is needed.
"""
ROOM_LIMITS: Final = "room-limits"
"""The moves that `plan.room` allows are used up.

What to do: Raise its limits if you cannot wait.
"""
_LONGEST_PERIOD: Final = 60.0  # seconds; arbitrary: minimum ages and windows expire without any event


class KeepRoomFree(PlanPurpose):
    """Frees room for pods that do not exist yet. It needs a quiet cluster, so its plans are not repaired."""

    name = KEEP_ROOM
    intent = intents.KEEP_ROOM
    rank = 3
    background = True
    overtaken_by = frozenset({PENDING_FIRST, ROOM_GAIN})
    looks_back = DAY
    setting = "plan.keepRoom"
    switch_off = "plan.room.maxMoves: 0"

    def is_enabled(self, policy: Policy) -> bool:
        return bool(policy.plan.keep_room)

    def period(self, policy: Policy) -> float:
        return max(policy.plan.interval, min(_LONGEST_PERIOD, policy.plan.room.quiet_for))

    def check_solution(self, plan: Plan, context: EvictionContext) -> Refusal | None:
        return check_room_gain(plan, context)

    def check_plan(self, plan: Plan, context: EvictionContext) -> Refusal | None:
        """Also refuse a plan that exceeds `plan.room`."""
        if len(plan.entries) > (left := moves_left(context)):
            moves = format_count(len(plan.entries), "move")
            return Refusal(ROOM_LIMITS, f"the plan has {moves}, but plan.room currently allows {left}", Scope.CLUSTER)
        for entry in plan.entries:
            if entry.action is not PlanAction.MOVE:
                return Refusal(ROOM_LIMITS, f"a keepRoom plan may only move pods, but would {entry.action} {entry}")
            if moved_lately(context.cluster.pods[entry.uid], context):
                return Refusal(ROOM_LIMITS, f"a pod of {entry.workload} was moved to {entry.source} in the last day")
        return self.check_step(plan, context)

    def check_step(self, plan: Plan, context: EvictionContext) -> Refusal | None:
        """Refuse the remaining moves if they add no room, or delay a pending pod."""
        evicted = {entry.workload for entry in plan.entries if not victim_is_running(entry, context.cluster)}
        nodes = [name for entry in plan.entries for name in (entry.source, entry.target) if name]
        return check_room_gain(plan, context, waiting=newly_unschedulable(context, besides=evicted, near=nodes))


def check_room_gain(plan: Plan, context: EvictionContext, *, waiting: Pod | None = None) -> Refusal | None:
    """Refuse a `keepRoom` plan's remaining moves if they add no room, or if a `waiting` pod takes precedence.

    The moves always continue while an evicted pod waits for a node that they clear: it may no longer fit elsewhere.
    """
    cluster = context.cluster
    outstanding = [entry for entry in plan.entries if victim_is_running(entry, cluster)]
    state = end_state(plan, cluster)
    names = set(map(str, outstanding))
    replacements = [pod for pod in state.coming if str(pod) not in names]
    if {pod.node for pod in replacements} & {entry.source for entry in outstanding}:
        return None
    if waiting is not None:
        return Refusal(PENDING_FIRST, f"{waiting} is pending and takes precedence over plan.keepRoom", Scope.CLUSTER)
    stopped = kept_room(context, (*cluster.pods.values(), *replacements))
    if kept_room(context, state.cluster.pods.values()).counts > stopped.counts:
        return None
    return Refusal(ROOM_GAIN, "the moves would not free any of the room that plan.keepRoom needs", Scope.CLUSTER)

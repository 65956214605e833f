"""Which pending pods get a plan although nothing holds their room, because no extender sees them."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Final

import numpy as np

from policies.eviction.checks.order import FAILED_PLAN, WorkloadOnNode
from policies.eviction.context import EvictionContext
from policies.eviction.steering import why_plans_would_miss
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.pod_filters import run_predicates
from policies.model.document import path_text
from policies.model.enforcing import barring_setting
from policies.model.policy import Policy
from policies.plans.node_bound_pods import tie_of, why_tie_is_ignored
from policies.scope import PodScope
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Refusal
from policies.values.formatting import format_duration
from policies.values.plans import UNHELD
from policies.values.pods import DEFAULT_SCHEDULER, Pod
from policies.values.workload_kinds import traits_of

OTHER_TURN: Final = "other-turn"
"""The pod gets a separate plan, because only some Pending pods go through the extender.

What to do: Wait.
"""
_HAS_ROOM: Final = "has-room"
"""The Pending pod fits on a node without any move.

What to do: Wait.
"""
_STUCK_AFTER: Final = 60.0  # seconds after the grace period; arbitrary


def scope_of_waiting(context: EvictionContext) -> PodScope:
    """Return the scope for pods that wait. They have their scheduler already, whatever enrolment would do."""
    return PodScope.under(context.policy, context.own_namespace, observing=context.observing)


def is_unreserved(pod: Pod, policy: Policy, scope: PodScope) -> bool:
    """Return whether a pending pod is placed without the extender, and so are the pods that may take its room."""
    # kube-scheduler itself holds the room of a resize.
    return policy.steers_by_webhook or (pod.deferred is None and scope.exemption(pod) is not None)


def why_out_of_reach(pod: Pod, policy: Policy, scope: PodScope) -> str | None:
    """Return why no plan is made for a pending pod, going by the scope and the pod's scheduler."""
    if (why := why_tie_is_ignored(pod, policy)) or tie_of(pod, policy):
        return why or (None if pod.node else _why_unknown_scheduler(pod, policy))
    if barred := barring_setting(policy, pod.namespace):
        return f"{pod.namespace} {barred[1]} {path_text(barred[0])}"
    if policy.plan.makes_room:
        return scope.explained(pod, any_scheduler=True) or _why_unknown_scheduler(pod, policy)
    if policy.steers_by_webhook:
        return "no extender would reserve its room, and plan.trigger is off"
    return scope.explained(pod)


def _why_unknown_scheduler(pod: Pod, policy: Policy) -> str | None:
    """Say so if a pod's scheduler may not be kube-scheduler. Another may keep it waiting for a quota or a gang."""
    profiles = (profile.scheduler_name for profile in policy.scheduler.profiles)
    if pod.scheduler_name in {DEFAULT_SCHEDULER, *policy.scope.scheduler_names, *profiles}:
        return None
    return f"the rules of its scheduler {pod.scheduler_name} are unknown: scheduler.profiles does not name it"


def back_off_key(workload: WorkloadRef | None, uid: str) -> WorkloadOnNode:
    """Return the key among the cool-downs of failed plans under which a pending pod rests, with its replicas."""
    return workload, "" if workload else uid


def left_out_of_turn(
    pending: Iterable[Pod], context: EvictionContext, resting: Mapping[WorkloadOnNode, float]
) -> Iterator[tuple[str, Refusal]]:
    """Yield by UID why pods that plans serve are not in this one. Reserved and unreserved pods share no plan."""
    policy = context.policy
    scope = scope_of_waiting(context)
    soon = _without_terminating(context) if context.unreserved else None
    for pod in pending:
        if is_unreserved(pod, policy, scope) != context.unreserved:
            holder = "the extender" if context.unreserved else "no extender"
            yield pod.uid, Refusal(OTHER_TURN, f"{pod}: is planned separately, as {holder} reserves its room")
        elif soon and (why := _has_room(pod, soon) or _rests(pod, context, resting) or _cannot_surge(pod, context)):
            yield pod.uid, why


def _without_terminating(context: EvictionContext) -> Occupancy:
    """Leave out the pods that end no later than the victims of another plan might, unless they are stuck."""
    now = context.now
    plan = context.policy.plan
    latest = now + max(plan.max_grace, plan.wait_for_slow_pods)
    ending = (pod for pod in context.cluster.pods.values() if pod.terminating and not pod.ended)
    due = (pod for pod in ending if now - _STUCK_AFTER <= (pod.grace_ends_at or now) <= latest)
    return context.new_occupancy().vacated_by(due)


def _has_room(pod: Pod, occupancy: Occupancy) -> Refusal | None:
    """Leave a pod to its scheduler if it fits as it is. If it waits all the same, moves would not help either."""
    if pod.node is not None or traits_of(pod.owner).per_node:
        return None  # a tied pod is judged by its own node alone
    nodes = occupancy.rows.nodes
    fits = run_predicates(pod, occupancy, among=np.ones(len(nodes), np.bool_)).open
    if not fits.any():
        return None
    node = nodes[fits.argmax()].name
    return Refusal(_HAS_ROOM, f"{pod}: needs no move to fit on {node}, not counting pods that are ending")


def _rests(pod: Pod, context: EvictionContext, resting: Mapping[WorkloadOnNode, float]) -> Refusal | None:
    keys = (back_off_key(workload, pod.uid) for workload in (context.cluster.workload_of.get(pod.uid), None))
    left = max(resting.get(key, context.now) for key in keys) - context.now
    if left <= 0:
        return None
    return Refusal(FAILED_PLAN, f"{pod}: a plan for it failed: in cool-down for another {format_duration(left)}")


def _cannot_surge(pod: Pod, context: EvictionContext) -> Refusal | None:
    why = why_plans_would_miss(context)
    if not context.policy.eviction.surge.enabled:
        why = "without the extender, a replacement must start before a pod moves, but eviction.surge.enabled is false"
    return None if why is None else Refusal(UNHELD, f"{pod}: {why}")

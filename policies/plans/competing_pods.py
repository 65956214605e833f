"""Finds the waiting pods that kube-scheduler would give a plan's room to, if nothing holds it."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from policies.eviction.context import EvictionContext
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.pod_filters import why_infeasible
from policies.plans.keepers import keepers_for
from policies.plans.unreserved import is_unreserved, scope_of_waiting
from policies.scope import is_unbound
from policies.values.evictions import Refusal, Scope
from policies.values.indexer import select
from policies.values.plans import Plan
from policies.values.pods import Pod
from policies.values.resources import Resources, has_devices, total

RIVAL: Final = "plan-rival"
"""Another Pending pod would take the freed capacity.

What to do: Set `plan.keeper`, or give your pod a higher priority.
"""


@dataclass(frozen=True, slots=True, kw_only=True)
class Contest:
    """A planned pod, and the rival that would be bound to its node before it and leave too little."""

    pod: Pod
    rival: Pod
    node: str

    @property
    def refusal(self) -> Refusal:
        """The reason to move nothing for the pod."""
        why = f"another waiting pod would take the room on {self.node} first: {self.rival}"
        return Refusal(RIVAL, f"{self.pod}: {why}", Scope.NODE)


def queue_order(pod: Pod) -> tuple[int, float, str]:
    """Return the key by which kube-scheduler tries pods that one event wakes: by priority, then the oldest."""
    return -pod.priority, pod.created_at, str(pod)


def are_alike(one: Pod, other: Pod) -> bool:
    return one is other or (one.owner is not None and (one.owner, one.requests) == (other.owner, other.requests))


def find_contests(plan: Plan, context: EvictionContext, *, before_keepers: bool = False) -> Iterator[Contest]:
    """Yield a contest for each node that a plan would free for another pod than the one it is meant for.

    With `before_keepers`, the keepers that the plan will get count. Later, only those in the cluster do.
    """
    pods = context.cluster.pods
    policy = context.policy
    scope = scope_of_waiting(context)
    occupancy = context.new_occupancy()
    waiting = sorted(filter(_is_queued, select(pods, is_unbound)), key=queue_order)
    keepers = [*keepers_for(plan, context.cluster)] if before_keepers and policy.plan.keeper else []
    for node in sorted({step.source or "" for step in plan.disruptions} & occupancy.rows.row.keys()):
        here = {entry.uid for entry in plan.entries if entry.target == node}
        placed = [pod for pod in waiting if pod.uid in here]
        victims = [pod for step in plan.disruptions if step.source == node and (pod := pods.get(step.uid))]
        victims = [pod for pod in victims if not pod.ended]
        if not (placed and victims):
            continue
        last = placed[-1]
        preempts = last.preempts and not has_devices(last.requests)
        rivals = [
            pod
            for pod in waiting
            if pod.priority > last.priority or is_unreserved(pod, policy, scope)
            if pod.priority >= last.priority or not preempts
            if not any(are_alike(pod, other) for other in placed)
            if not any(keeper.node == node and keeper.repels(pod) for keeper in keepers)
        ]
        if rival := rivals and _first_in_the_way(rivals, placed=placed, victims=victims, occupancy=occupancy):
            yield Contest(pod=last, rival=rival, node=node)


def _is_queued(pod: Pod) -> bool:
    return pod.unschedulable_since is not None and not (pod.ended or pod.terminating or pod.gated or pod.nominated_node)


def _first_in_the_way(
    rivals: Sequence[Pod], *, placed: Sequence[Pod], victims: Sequence[Pod], occupancy: Occupancy
) -> Pod | None:
    """Return the rival with which the room runs short.

    Victims never end in the same instant. So a rival comes first if it is ahead in the queue, or fits beside the last.
    """
    node = victims[0].node or ""
    ignored = occupancy.ignored
    freed = occupancy.vacated_by(victims).without([pod.uid for pod in victims])
    names = {name for pod in (*rivals, *placed) for name in pod.requests.amounts}
    room = Resources({name: int(freed.free(name)[freed.rows.row[node]]) for name in names})
    needed = total(pod.requests for pod in placed).without(ignored)
    longest = max(pod.grace_seconds for pod in victims)
    for rival in rivals:
        asks = rival.requests.without(ignored)
        early = not any(asks.lacking(room - pod.requests) for pod in victims if pod.grace_seconds == longest)
        if rival.groups or asks.lacking(room) or not (early or queue_order(rival) < queue_order(placed[-1])):
            continue
        # A pod that fits already waits for something else.
        if why_infeasible(rival, node, freed) is None and why_infeasible(rival, node, occupancy) is not None:
            room -= asks
            if needed.lacking(room):
                return rival
    return None

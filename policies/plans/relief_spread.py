"""Keeps a relief plan from piling up the replicas of the workloads that it moves."""

from collections.abc import Container
from typing import Final

from policies.eviction.context import EvictionContext
from policies.feasibility.occupancy import Mask, Occupancy
from policies.feasibility.preferences import replica_spread
from policies.plans.purposes.base import PlanPurpose, RelieveNodes
from policies.plans.spread_losses import settled_occupancy
from policies.values.evictions import Refusal, Scope
from policies.values.plans import Plan
from policies.values.pods import Pod

RELIEF_SPREAD: Final = "relief-spread"
"""A plan for an overloaded node would put a workload's replicas closer together.

What to do: Add nodes if the overload lasts.
"""


def nodes_that_pile_up(pod: Pod, occupancy: Occupancy, *, must_leave: bool) -> Mask:
    """Return the nodes that have more of a pod's siblings than its own node.

    A pod that only makes way has no reason to give up a zone either.
    """
    spread = replica_spread(pod, occupancy)
    crowded = spread.nodes.surplus > 0
    return crowded if must_leave else crowded | spread.zones.shrinks


def check_relief_spread(
    plan: Plan, context: EvictionContext, purpose: PlanPurpose, *, leaving: Container[str]
) -> Refusal | None:
    """Refuse if a move piles replicas up after the earlier ones. `leaving` has the UIDs of the pods that must leave."""
    if not isinstance(purpose, RelieveNodes):
        return None
    occupancy = settled_occupancy(context)
    for step in plan.disruptions:
        if step.target is None:
            continue
        pod = context.cluster.pods[step.uid]
        if nodes_that_pile_up(pod, occupancy, must_leave=pod.uid in leaving)[occupancy.rows.row[step.target]]:
            message = f"moving {pod} to {step.target} would put its workload's replicas closer together"
            return Refusal(RELIEF_SPREAD, message, Scope.WORKLOAD)
        occupancy.leave(pod)
        occupancy.place(pod, step.target)
    return None

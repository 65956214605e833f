"""The limits that apply to the moves of a consolidation."""

from dataclasses import replace

from policies.eviction.checks.order import under_plan
from policies.eviction.context import EvictionContext


def under_consolidation(context: EvictionContext) -> EvictionContext:
    """Return the context of a plan in which `plan.consolidation.limits` replace `plan.eviction.limits`.

    When enforcing, a workload keeps a Ready replica whatever `plan.eviction` says: no saving is worth an outage.
    """
    plan = context.policy.plan
    floor = max(1 if context.policy.consolidates else 0, plan.eviction.min_ready_replicas)
    changes = {"limits": plan.consolidation.limits, "min_ready_replicas": floor}
    plan = plan.model_copy(update={"eviction": plan.eviction.model_copy(update=changes)})
    return under_plan(replace(context, policy=context.policy.model_copy(update={"plan": plan})))

"""The limits that apply to the moves of a consolidation."""

from dataclasses import replace

from policies.eviction.context import EvictionContext
from policies.eviction.rails.order import under_plan


def under_consolidation(context: EvictionContext) -> EvictionContext:
    """Return the context of a plan in which `plan.consolidation.limits` replace `plan.eviction.limits`."""
    plan = context.policy.plan
    plan = plan.model_copy(update={"eviction": plan.eviction.model_copy(update={"limits": plan.consolidation.limits})})
    return under_plan(replace(context, policy=context.policy.model_copy(update={"plan": plan})))

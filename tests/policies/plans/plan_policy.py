"""Makes a policy that enforces plans."""

from typing import Any

from policies.model.plan import Plan, PlanEviction
from policies.model.policy import Policy
from tests.policies.situations import make_policy


def make_plan_policy(*, eviction: dict[str, Any] | None = None, **plan: Any) -> Policy:
    """Return an enforcing policy; fields of `plan` by name, those of `plan.eviction` as `eviction`."""
    changes = {"plan": Plan(eviction=PlanEviction(**(eviction or {})), **plan)}
    return make_policy().model_copy(update=changes)

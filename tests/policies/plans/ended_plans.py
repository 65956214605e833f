"""Plans that have ended, and a policy with a cool-down for them."""

from typing import Any

from policies.model.eviction import CoolDown
from policies.values.plans import Plan, PlanCondition, PlanPhase
from tests.builders import NOW
from tests.policies.plans.plan_builders import the_papers_plan
from tests.policies.plans.plan_policy import make_plan_policy

POLICY = make_plan_policy(eviction={"cool_down": CoolDown(initial=100.0, factor=2.0, max=300.0)})
VALID = PlanCondition(kind="Validated", met=True)


def ended(phase: PlanPhase = PlanPhase.ABORTED, *, ago: float = 0.0, number: int = 1, **changes: Any) -> Plan:
    """Return the paper's plan as it ended so many seconds ago, after it had been validated."""
    defaults: dict[str, Any] = {"phase": phase, "finished_at": NOW - ago, "conditions": (VALID,)}
    return the_papers_plan(name=f"plan-{number}", **(defaults | changes))

"""The order in which pending pods are planned: first those whose room the extender holds, then the others."""

from descheduler.plans.problem.by_purpose import ComputedPlan
from policies.model.policy import Policy
from policies.plans.purposes.base import PlanPurpose
from policies.plans.purposes.registry import PENDING_PODS, UNRESERVED_PODS
from policies.plans.unreserved import OTHER_TURN


def first_turn(purpose: PlanPurpose, policy: Policy) -> PlanPurpose:
    """Return the purpose with which a request is solved first."""
    return UNRESERVED_PODS if purpose is PENDING_PODS and policy.steers_by_webhook else purpose


def leaves_unreserved_pods(purpose: PlanPurpose, computed: ComputedPlan | None) -> bool:
    """Return whether a solve for this purpose has left pods to a solve for `UNRESERVED_PODS`."""
    return purpose is PENDING_PODS and has_other_turn(computed)


def has_other_turn(computed: ComputedPlan | None) -> bool:
    """Return whether pods wait that a solve has left out because they are planned separately."""
    built = None if computed is None else computed.built
    return built is not None and any(why.check == OTHER_TURN for why in built.left_out.values())

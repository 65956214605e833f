"""Turns moves that are already decided, such as those that empty a node, into a plan. No solver is involved."""

from dataclasses import replace

from descheduler.plans.problem.by_purpose import ComputedPlan, SolveInput
from descheduler.plans.solve.from_solution import PLAN_SIZE, count_pods, entry_for
from policies.eviction.checks.surge import NO_SURGE
from policies.feasibility.node_filters import ignored_resources
from policies.feasibility.replacement import Replacements
from policies.plans.purposes.consolidation import EmptyNodes
from policies.plans.reservations import kind_of
from policies.plans.spread_losses import noting_spread_losses
from policies.plans.surges import order_surges
from policies.plans.validation import validate_plan
from policies.values.evictions import Refusal, Scope
from policies.values.plans import Plan
from sources.kube.custom_resources import oversize


def plan_given_moves(purpose: EmptyNodes, question: SolveInput, template: Plan) -> ComputedPlan:
    """Fill `template` with the moves, in the order that lets most of them surge, and validate the plan."""
    answer = _plan(purpose, question, template)
    if isinstance(answer, Refusal):
        return ComputedPlan(why_none=answer.check, refusal=answer, question=question)
    return ComputedPlan(plan=answer, state=" ".join(purpose.targets), question=question)


def _plan(purpose: EmptyNodes, question: SolveInput, template: Plan) -> Plan | Refusal:
    cluster = question.context.cluster
    scheduler = question.context.policy.scheduler
    replacements = Replacements(cluster, scheduler)
    arrivals = [(replacements.of(cluster.pods[uid]), target) for uid, target in purpose.targets.items()]
    steps = [entry_for(pod, target, cluster, "") for pod, target in arrivals]
    explained = [replace(step, reason=purpose.reason_for(step)) for step in steps]
    entries = noting_spread_losses(explained, question.context)
    quotas, headcounts = count_pods(cluster, arrivals, filter(None, (kind_of(pod) for pod, _ in arrivals)))
    ignored = ignored_resources(cluster, scheduler)
    plan = replace(template, entries=entries, quotas=quotas, headcounts=headcounts, ignored_resources=ignored)
    if (too_large := oversize(plan, question.context.own_namespace)) is not None:
        return Refusal(PLAN_SIZE, f"the plan is too large for one object: {too_large}", Scope.CLUSTER)
    plan, stuck = order_surges(plan, purpose.with_limits(question.context), surge_only=purpose.surge_only)
    if stuck:
        return Refusal(NO_SURGE, f"{stuck[0]} can only be moved by a surge, but {stuck[0].target} has no room for it")
    return validate_plan(plan, question.context, resting=question.resting, purpose=purpose) or plan

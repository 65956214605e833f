"""Turns moves that are already decided, such as those of a swap, into a plan. No solver is involved."""

from collections.abc import Mapping
from dataclasses import replace

from descheduler.plans.from_solution import to_plan
from descheduler.plans.layout import PodPartition, ProblemLayout
from descheduler.plans.posing import ComputedPlan, GivenMoves, SolveInput
from descheduler.plans.problem import BuiltProblem
from descheduler.solver.problem import Item, Problem, Site
from descheduler.solver.solution import Proof, Solution
from policies.eviction.context import EvictionContext
from policies.eviction.rails.surge import NO_SURGE
from policies.plans.surges import order_surges
from policies.plans.validation import validate_plan
from policies.values.evictions import Refusal
from policies.values.plans import Plan


def plan_given_moves(moves: GivenMoves, question: SolveInput, template: Plan) -> ComputedPlan:
    """Fill `template` with the moves, in the order that lets most of them surge, and validate the plan."""
    answer = _plan(moves, question, template)
    if isinstance(answer, Refusal):
        return ComputedPlan(why_none=answer.rail, refusal=answer, question=question)
    return ComputedPlan(plan=answer, state=" ".join(moves.targets), question=question)


def _plan(moves: GivenMoves, question: SolveInput, template: Plan) -> Plan | Refusal:
    purpose, pods = question.purpose, question.context.cluster.pods
    context = purpose.with_limits(question.context)
    built = _describe(moves.targets, context)
    assignment = tuple(built.nodes.index(node) for node in moves.targets.values())
    plan = to_plan(built, Solution(assignment=assignment, proof=Proof.IMPROVED_PROVEN, solver=""), template)
    if isinstance(plan, Refusal):
        return plan
    entries = tuple(replace(step, reason=purpose.candidate(step, pods[step.uid]).reason) for step in plan.entries)
    plan, stuck = order_surges(replace(plan, entries=entries), context, surge_only=moves.surge_only)
    if stuck:
        return Refusal(NO_SURGE, f"{stuck[0]} can only be moved by a surge, but {stuck[0].target} has no room for it")
    return validate_plan(plan, question.context, resting=question.resting, purpose=purpose) or plan


def _describe(targets: Mapping[str, str], context: EvictionContext) -> BuiltProblem:
    """Return the pods and their nodes as a problem without resources or constraints, which is enough for `to_plan`."""
    layout = ProblemLayout.of(context, PodPartition(movable=tuple(context.cluster.pods[uid] for uid in targets)))
    nodes = tuple(sorted({*targets.values(), *(pod.node or "" for pod in layout.pods)}))
    problem = Problem(
        resources=(),
        sites=tuple(Site(name=name, room=(), allocatable=()) for name in nodes),
        items=tuple(
            Item(key=pod.uid, requests=(), tier=0, eligible=0, node=nodes.index(pod.node or "")) for pod in layout.pods
        ),
        eligibility=(tuple(range(len(nodes))),),
        tiers=1,
    )
    return BuiltProblem(
        context=context,
        problem=problem,
        pods=layout.pods,
        nodes=nodes,
        priorities=(0,),
        ignored_resources=layout.occupancy.ignored,
        arriving=layout.arriving,
    )

"""Solves a placement problem again for what one problem cannot express, and keeps the better answer."""

from collections.abc import Callable
from dataclasses import replace
from typing import Final

from descheduler.plans.problem.builder import BuiltProblem
from descheduler.plans.problem.without_headroom import closed_to_moves
from descheduler.plans.solve.lower_priority import Solved
from descheduler.solver.problem import Budget
from descheduler.solver.solution import Proof
from policies.eviction.checks.max_in_flight import is_paced_plan
from policies.eviction.slow_starts import extra_wait, last_start
from policies.model.plan import USUAL_GRACE
from policies.values.evictions import Refusal
from policies.values.plans import Plan
from policies.values.pods import Pod

type _Solve = Callable[[BuiltProblem], Solved]

_MOST_SOLVES: Final = 3
_SLOW: Final = 2 * USUAL_GRACE


def solve_in_stages(built: BuiltProblem, solve: _Solve) -> Solved:
    """Prefer a plan that keeps every node's headroom and waits for no slow pod, unless another places more."""
    first = _admitting(built, solve)
    _, _, plan = first
    if isinstance(plan, Refusal) or not is_paced_plan(built.context):
        return first
    timeout = built.context.policy.eviction.landing_timeout
    moved = {step.uid for step in plan.disruptions}
    if not any(_is_slow(pod, timeout) for pod in built.pods if pod.uid in moved):
        return first
    slow = tuple(at for at, pod in enumerate(built.pods) if pod.node and _is_slow(pod, timeout))
    budgets = (*built.problem.budgets, Budget(name="pods that are slow to end or to start", members=slow, allowed=0))
    quick = _admitting(replace(built, problem=replace(built.problem, budgets=budgets)), solve)
    return quick if _placed(quick) >= _placed(first) else first


def _is_slow(pod: Pod, timeout: float) -> bool:
    return pod.grace_seconds > _SLOW or extra_wait(last_start(pod), timeout) > 0


def _admitting(built: BuiltProblem, solve: _Solve) -> Solved:
    first = solve(built)
    _, first_solution, first_answer = first
    exceptions = built.headroom_exceptions
    if exceptions is None:
        return first
    admitted = exceptions.kept_out(built.problem, first_solution.assignment)
    if not admitted:
        return first
    problem = exceptions.admitting(built.problem, admitted)
    for _round in range(_MOST_SOLVES):
        second = solve(replace(built, problem=problem))
        second_built, second_solution, _ = second
        if _placed(second) <= _placed(first):
            unsure = (first_solution.proof, second_solution.proof) == (Proof.NOTHING_BETTER, Proof.NOTHING_FOUND)
            return second if unsure or (second_built.contested and not _has_entries(first_answer)) else first
        if not (sites := exceptions.overfilled(built.problem, second_solution.assignment, admitted)):
            return second
        problem = closed_to_moves(problem, sites)
    return first


def _has_entries(answer: Plan | Refusal) -> bool:
    return isinstance(answer, Plan) and bool(answer.entries)


def _placed(solved: Solved) -> list[int]:
    """Count the pods that have a node, by tier."""
    built, solution, answer = solved
    counts = [0] * built.problem.tiers
    for item, site in zip(built.problem.items, solution.assignment, strict=True):
        counts[item.tier] += (site if isinstance(answer, Plan) else item.node) is not None
    return counts

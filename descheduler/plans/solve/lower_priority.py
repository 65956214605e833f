"""Among equally good plans, finds one that moves less important pods. Solvers weigh only how many pods move.

The problem is solved again with a budget for the more important pods, and the answer is kept unless it is worse.
"""

from collections.abc import Callable
from dataclasses import replace
from typing import Final

from descheduler.plans.problem.builder import BuiltProblem
from descheduler.solver.problem import Budget
from descheduler.solver.solution import Solution, disturbed, smaller
from policies.values.evictions import Refusal
from policies.values.plans import Plan
from policies.values.workload_kinds import traits_of

type Solved = tuple[BuiltProblem, Solution, Plan | Refusal]
_MOST_SOLVES: Final = 8  # arbitrary


def with_lower_priorities(first: Solved, solve: Callable[[BuiltProblem], Solved | None]) -> Solved:
    """Spare pods, the highest priority first. `solve` returns None once the time is up.

    At equal priority a Job's pod is spared, since it would lose the work since its last checkpoint.
    """
    built, best, plan = first
    if isinstance(plan, Refusal) or not plan.disruptions:
        return first
    items = built.problem.items
    budgets = built.problem.budgets
    left = _MOST_SOLVES
    ranks: dict[tuple[int, bool], list[int]] = {}
    for at, (pod, item) in enumerate(zip(built.pods, items, strict=True)):
        if item.node is not None and not item.must_leave:
            ranks.setdefault((pod.priority, traits_of(pod.owner).finishes), []).append(at)
    for rank in sorted(ranks, reverse=True)[:-1]:
        budget = Budget(name=f"pods of rank {rank}", members=tuple(ranks[rank]), allowed=0)
        while (moved := sum(disturbed(items[at], best.assignment[at]) for at in budget.members)) and left:
            left -= 1
            problem = replace(built.problem, budgets=(*budgets, replace(budget, allowed=moved - 1)))
            if (found := solve(replace(built, problem=problem))) is None:
                return built, best, plan
            _, solution, other = found
            if isinstance(other, Refusal) or smaller(best.vector, solution.vector):
                break
            best = replace(best, assignment=solution.assignment, vector=solution.vector)
            plan = other
        budgets = (*budgets, replace(budget, allowed=moved))
    return built, best, plan

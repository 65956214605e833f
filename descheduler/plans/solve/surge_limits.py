"""Narrows a problem whose solution would evict a pod outright, although that pod may move only by surging.

A surge needs room on the destination before the old pod leaves. A problem describes only end states and cannot express
this, so each solution is checked afterwards. If the check fails, the problem is narrowed by adding budgets and removing
eligible nodes, which every solver supports.
"""

from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from typing import Final

import numpy as np

from descheduler.plans.problem.builder import BuiltProblem
from descheduler.plans.problem.eviction_budgets import OutrightBudgets
from descheduler.solver.problem import Budget
from policies.plans.failures import without_steps
from policies.plans.surges import can_surge
from policies.values.plans import Plan, PlanEntry

type _Narrowing = Callable[[BuiltProblem, Sequence[PlanEntry]], BuiltProblem]
_UNRESERVED_RETRIES: Final = 4  # arbitrary


def _to_free_nodes(built: BuiltProblem, stuck: Sequence[PlanEntry]) -> BuiltProblem:
    """Restrict the pods that must surge to nodes that have room now, so that no two wait for each other.

    A pod that must leave its node may still follow them. Pods that cannot surge at all are kept in place.
    """
    problem = built.problem
    free = np.array([site.room for site in problem.sites], np.int64)
    for item in problem.items:
        if item.node is not None:
            free[item.node] -= item.requests
    sets = {sites: number for number, sites in reversed(list(enumerate(problem.eligibility)))}
    eligibility = list(problem.eligibility)
    known = dict[tuple[int, tuple[int, ...]], int]()

    def narrowed(eligible: int, requests: tuple[int, ...]) -> int:
        if (eligible, requests) not in known:
            fits = np.flatnonzero((np.maximum(free, 0) >= requests).all(axis=1)).tolist()
            sites = tuple(sorted(set(problem.eligibility[eligible]).intersection(fits)))
            if sites not in sets:
                sets[sites] = len(eligibility)
                eligibility.append(sites)
            known[eligible, requests] = sets[sites]
        return known[eligible, requests]

    items = tuple(
        replace(item, eligible=narrowed(item.eligible, item.requests))
        if item.key in built.surge_only and not item.must_leave
        else item
        for item in problem.items
    )
    built = replace(built, problem=replace(problem, items=items, eligibility=tuple(eligibility)))
    nowhere = {item.key for item in items if item.key in built.surge_only and not eligibility[item.eligible]}
    return _pin(built, nowhere | {step.uid for step in stuck if not can_surge(step, built.context)})


def _pin_stuck(built: BuiltProblem, stuck: Sequence[PlanEntry]) -> BuiltProblem:
    """Keep the stuck pods in place. One that must leave gets another try, unless it is stuck alone."""
    uids = {step.uid for step in stuck}
    return _pin(built, uids - {item.key for item in built.problem.items if item.must_leave} or uids)


def _pin_all(built: BuiltProblem, _stuck: Sequence[PlanEntry]) -> BuiltProblem:
    return _pin(built, built.surge_only)


def _pin(built: BuiltProblem, uids: Collection[str]) -> BuiltProblem:
    problem = built.problem
    members = tuple(at for at, item in enumerate(problem.items) if item.key in uids)
    budgets = (Budget(name="pods that cannot surge", members=members, allowed=0),) if members else ()
    return replace(built, problem=replace(problem, budgets=problem.budgets + budgets))


def within_outright_budgets(built: BuiltProblem, plan: Plan) -> BuiltProblem | None:
    """Return a narrower problem if a plan evicts too many pods outright. The second time, none is left that could."""
    problem = built.problem
    outright = built.outright
    if not (broken := outright.broken_by(plan, problem, built.context)):
        return None
    more = (*outright.in_all, *outright.at_once) if outright.broken_before else broken
    left = OutrightBudgets() if outright.broken_before else replace(outright, broken_before=True)
    return replace(built, problem=replace(problem, budgets=problem.budgets + more), outright=left)


# Applied in turn, each after a solution with stuck steps. The last leaves none possible.
NARROWINGS: Final[tuple[_Narrowing, ...]] = (
    _to_free_nodes,
    _pin_stuck,
    _pin_all,
)


def first_problem(built: BuiltProblem) -> tuple[BuiltProblem, list[_Narrowing]]:
    """Return the problem to solve first, and its narrowings. If all pods must surge, the last leaves no plan."""
    if built.context.unreserved:
        return _to_free_nodes(built, ()), [*[_pin_stuck] * _UNRESERVED_RETRIES, _pin_all]
    return built, list(NARROWINGS if built.surge_only else ())


def without_stuck_parts(built: BuiltProblem, plan: Plan, stuck: Sequence[PlanEntry]) -> BuiltProblem | None:
    """Narrow an unreserved problem to the moves that work, if they seat any pod. The other pods get the next plan."""
    working = {step.uid for step in without_steps(plan, stuck, evicted=()).disruptions}
    return _pin(built, built.surge_only - working) if working and built.context.unreserved else None

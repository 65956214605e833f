"""Builds a `ConstraintTracker` for each constraint of a problem."""

from collections.abc import Iterable

from descheduler.solver.arrays import ProblemArrays
from descheduler.solver.constraints.affinity import AffinityTracker
from descheduler.solver.constraints.affinity_order import independent_matches
from descheduler.solver.constraints.anti_affinity import AntiAffinityTracker
from descheduler.solver.constraints.budgets import BudgetTracker
from descheduler.solver.constraints.common import ConstraintTracker
from descheduler.solver.constraints.domains import DomainNodes, IdentityMemo, ports_as_anti_affinity
from descheduler.solver.constraints.spread import MinimumDomains, SpreadTracker
from descheduler.solver.problem import Problem


def build_trackers(problem: Problem, tables: ProblemArrays) -> dict[int, list[ConstraintTracker]]:
    """Return the `ConstraintTracker` objects that involve each pod, omitting budgets that no plan could exceed."""
    of: dict[int, list[ConstraintTracker]] = {}
    regions = IdentityMemo(DomainNodes)
    over = IdentityMemo(MinimumDomains.of)

    def tie(members: Iterable[int], made: ConstraintTracker) -> None:
        for member in set(members):
            of.setdefault(member, []).append(made)

    for budget in problem.budgets:
        if budget.allowed < sum(tables.home[member] >= 0 for member in budget.members):
            tie(budget.members, BudgetTracker(tables, budget.members, budget.allowed))
    for anti_affinity in (*ports_as_anti_affinity(problem), *problem.separations):
        made = AntiAffinityTracker(anti_affinity, tables, regions.of(anti_affinity.domains))
        tie((*anti_affinity.carriers, *anti_affinity.others), made)
    for affinity, settled in zip(problem.attractions, independent_matches(problem.attractions), strict=True):
        near = AffinityTracker(affinity, tables, regions.of(affinity.domains), settled)
        tie((*affinity.carriers, *affinity.matching), near)
    for spread in problem.spreads:
        even = SpreadTracker(spread, tables, regions.of(spread.domains), over.of(spread.least_over))
        tie((*spread.carriers, *spread.counted), even)
    return of

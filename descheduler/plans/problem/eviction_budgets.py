"""The budgets of a paced plan that only its outright evictions use up.

A solver does not know which moves will surge. So pods that can surge are first left out of these budgets, and are put
back if a solution evicts too many of them outright after all.
"""

from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace

from descheduler.solver.problem import Budget, Problem
from policies.eviction.context import EvictionContext
from policies.plans.surges import TargetRoom
from policies.values.plans import Plan


@dataclass(frozen=True, slots=True, kw_only=True)
class OutrightBudgets:
    """`in_all` has floors and shared PDBs. `at_once` may be exceeded in turn, if no replacement waits for room."""

    in_all: tuple[Budget, ...] = ()
    at_once: tuple[Budget, ...] = ()
    broken_before: bool = False

    def broken_by(self, plan: Plan, problem: Problem, context: EvictionContext) -> tuple[Budget, ...]:
        """Return the budgets that a plan's outright evictions exceed."""
        plain = {step.uid for step in plan.disruptions if not step.surge}
        if len(plain) <= 1:  # the safety checks have passed each pod alone
            return ()
        in_turn = _exceeded(self.at_once, plain, problem)
        waiting = _without_room(plan, context) if in_turn else set()
        stuck = (budget for budget in in_turn if _count(budget, waiting, problem))
        return (*_exceeded(self.in_all, plain, problem), *stuck)


def _exceeded(budgets: Iterable[Budget], uids: Collection[str], problem: Problem) -> list[Budget]:
    return [budget for budget in budgets if _count(budget, uids, problem) > budget.allowed]


def _count(budget: Budget, uids: Collection[str], problem: Problem) -> int:
    return sum(problem.items[at].key in uids for at in budget.members)


def _without_room(plan: Plan, context: EvictionContext) -> set[str]:
    """Return the UIDs of the pods whose replacements wait for a later step, or for ever."""
    room = TargetRoom(plan, context)
    found = set[str]()
    for step in plan.disruptions:
        if step.target is None or room.why_not_free(step) is not None:
            found.add(step.uid)
        room.take(step)
    return found


def without_members(budget: Budget, items: Collection[int]) -> Budget:
    """Return a budget that does not count these items."""
    return replace(budget, members=tuple(at for at in budget.members if at not in items)) if items else budget

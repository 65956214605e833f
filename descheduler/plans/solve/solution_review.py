"""Turns a solution into a plan, or narrows the problem if the solution breaks a rule that the solver does not know.

The rules are checked in this order, and the first one that is broken narrows the problem:

1. No service moves to a node that becomes too busy for its objective.
2. A pod that may only move by a surge has room for its replacement before it is evicted.
3. No room is freed that another waiting pod would take first.
4. The moves that cannot surge stay within the budgets for plain evictions.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from descheduler.plans.problem.builder import BuiltProblem
from descheduler.plans.solve.competing_pods import without_contests
from descheduler.plans.solve.from_solution import to_plan
from descheduler.plans.solve.surge_limits import first_problem, within_outright_budgets, without_stuck_parts
from descheduler.solver.solution import Solution, Stop
from policies.eviction.checks.surge import NO_SURGE
from policies.plans.competing_pods import Contest, find_contests
from policies.plans.surges import order_surges
from policies.values.evictions import Refusal
from policies.values.plans import Plan, PlanEntry

_MOST_CONTESTED: Final = 8  # solutions in a row whose room a rival would take; arbitrary


class SolutionReview:
    """Reviews the successive solutions of one problem. The first solve is of `first_problem`."""

    def __init__(self, built: BuiltProblem, template: Plan, stop: Stop) -> None:
        self.first_problem, self._surge_narrowings = first_problem(built)
        self._template = template
        self._stop = stop
        self._contested_solutions = 0

    def may_narrow(self, built: BuiltProblem) -> bool:
        """Return whether time should be kept for another solve after that of this problem."""
        limits = built.limits
        limits_may_fall = limits and limits.brought and not limits.final
        return bool(self._surge_narrowings or built.outright.at_once or limits_may_fall)

    def review(self, built: BuiltProblem, solution: Solution) -> Plan | Refusal | BuiltProblem:
        """Return the plan, or why there can be none, or a narrower problem to solve next."""
        if built.limits and (lower_limits := built.limits.after(built.problem, solution.assignment)):
            return replace(built, limits=lower_limits)

        plan = to_plan(built, solution, self._template)
        if isinstance(plan, Refusal):
            return plan
        plan, stuck_steps = order_surges(plan, built.context, surge_only=built.surge_only)
        # Another pod can take the freed room only if no extender reserves it.
        contests = list(find_contests(plan, built.context, before_keepers=True)) if built.context.unreserved else []

        if stuck_steps:
            return self._avoid_stuck_steps(built, plan, stuck_steps)
        if contests:
            return self._avoid_contests(built, contests)
        return within_outright_budgets(built, plan) or plan

    def _avoid_stuck_steps(
        self, built: BuiltProblem, plan: Plan, stuck_steps: Sequence[PlanEntry]
    ) -> BuiltProblem | Refusal:
        """Narrow the problem after a solution in which a pod that must surge cannot."""
        if not self._surge_narrowings or self._stop.is_set():
            message = f"{stuck_steps[0]} can only be moved by a surge, but the solution requires evicting it first"
            return Refusal(NO_SURGE, message)
        narrow = self._surge_narrowings.pop(0)
        return without_stuck_parts(built, plan, stuck_steps) or narrow(built, stuck_steps)

    def _avoid_contests(self, built: BuiltProblem, contests: list[Contest]) -> BuiltProblem | Refusal:
        """Narrow the problem after a solution that frees room for the wrong pod."""
        self._contested_solutions += 1
        if self._contested_solutions > _MOST_CONTESTED or self._stop.is_set():
            return contests[0].refusal
        return without_contests(built, contests)

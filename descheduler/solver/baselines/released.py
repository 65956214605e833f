"""Baseline B2: the paper's Algorithm 8, as its authors released it.

The algorithm's errors are kept on purpose: the second phase prefers an eviction to a move, a timeout in any tier
discards the whole plan, at least one pending pod must be placed, and hints name placed pods only. It ignores budgets,
so the checker rejects an answer that exceeds one.

Time is split as in the released plugin: 0.40 of the limit for placing and 0.30 for moves, both divided among the tiers.
Building the model is not counted.
"""

import time
from typing import Final

from ortools.sat.python import cp_model

from descheduler.solver.baselines.phases import BaselineRun, TimeBudget, invalid_solution, total_solve_time
from descheduler.solver.baselines.search_space import SearchSpace
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Assignment, Options, Solution, Stop, doing_nothing

_FOR_PLACING: Final = 0.40
_FOR_MOVES: Final = 0.30


class ReleasedSolver:
    """A baseline solver that runs the paper's Algorithm 8 as its authors released it."""

    name = "released"

    def solve(self, problem: Problem, options: Options, stop: Stop) -> Solution:
        """Return the algorithm's plan, or the empty plan if any phase found no solution in time."""
        invalid = invalid_solution(problem, options, solver=self.name)
        if invalid is not None:
            return invalid
        run = _Run(problem, options, stop)
        assignment = run.through_the_tiers()
        proven = run.counts[cp_model.OPTIMAL.name] == 2 * problem.tiers > 0
        return run.conclude(assignment or doing_nothing(problem), solver=self.name, proven=proven)


class _Model:
    """A model with one boolean per pod and node, built from OR-Tools' Python expressions."""

    def __init__(self, problem: Problem, ground: SearchSpace) -> None:
        self.cp = cp_model.CpModel()
        self.x = [
            {node: self.cp.new_bool_var(f"x_{index}_{node}") for node in nodes}
            for index, nodes in enumerate(ground.reach)
        ]
        for places in self.x:
            self.cp.add_at_most_one(places.values())
        for node, rooms in enumerate(ground.rooms):
            here = [(places[node], item) for places, item in zip(self.x, problem.items, strict=True) if node in places]
            for resource, room in enumerate(rooms):
                self.cp.add(sum(x * item.requests[resource] for x, item in here) <= room)
        pending = [
            x for places, home in zip(self.x, ground.homes, strict=True) if home is None for x in places.values()
        ]
        if any(home is None for home in ground.homes):
            self.cp.add(sum(pending) >= 1)
        self._hint({(index, home) for index, home in enumerate(ground.homes) if home is not None})

    def _hint(self, placed: set[tuple[int, int]]) -> None:
        self.cp.clear_hints()  # type: ignore[no-untyped-call]  # OR-Tools left this one untyped
        for index, node in sorted(placed):
            self.cp.add_hint(self.x[index][node], 1)

    def learn(self, assignment: Assignment) -> None:
        """Use the last solution as the hint. Like the released code, this hints only placed pods."""
        self._hint({(index, node) for index, node in enumerate(assignment) if node is not None})


class _Run(BaselineRun):
    """One run of the released algorithm over all priority tiers."""

    def __init__(self, problem: Problem, options: Options, stop: Stop) -> None:
        super().__init__(problem, options, stop)
        self.model = _Model(problem, self.ground)
        self.build = time.monotonic() - self.began
        self.spare_time = TimeBudget((1 - _FOR_PLACING - _FOR_MOVES) * total_solve_time(options))

    def through_the_tiers(self) -> Assignment | None:
        """Run every phase and return the last solution, or None as soon as a phase finds no solution."""
        plan: Assignment | None = None
        for tier in range(self.problem.tiers):
            for minimise in (False, True):
                plan = self._phase(tier, minimise=minimise)
                if plan is None:
                    return None
        return plan

    def _phase(self, tier: int, *, minimise: bool) -> Assignment | None:
        cp = self.model.cp
        metric = self._disturbance(tier) if minimise else self._placed(tier)
        (cp.minimize if minimise else cp.maximize)(metric)
        share = (_FOR_MOVES if minimise else _FOR_PLACING) * total_solve_time(self.options) / self.problem.tiers
        found = self.solve_phase(cp, share, self.spare_time, symmetry=True)
        if not found.solved:
            return None
        if found.optimal:
            cp.add(metric == found.value)
        else:
            cp.add(metric <= found.value if minimise else metric >= found.value)
        plan = found.assignment(self.model.x)
        self.model.learn(plan)
        self.note(plan)
        return plan

    def _placed(self, tier: int) -> cp_model.LinearExprT:
        """Return the number of placed pods in this tier and all higher ones."""
        return sum(
            x
            for places, item in zip(self.model.x, self.problem.items, strict=True)
            if item.tier <= tier
            for x in places.values()
        )

    def _disturbance(self, tier: int) -> cp_model.LinearExprT:
        """Return the paper's disruption metric: -1 for each pod that stays, 0 if it is evicted, 1 if it moves."""
        return sum(
            sum(places.values()) - 2 * places[home]
            for places, item, home in zip(self.model.x, self.problem.items, self.ground.homes, strict=True)
            if item.tier <= tier and home is not None
        )

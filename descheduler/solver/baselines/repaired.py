"""Algorithm 8 of the paper with its errors fixed (B3), to separate Bayplan's gains from mere bug fixes.

For each tier it maximises placed pods, then minimises disruptions; a failed phase leaves the plan unchanged. The first
pass evicts no pod of a lower tier, and no pod at all unless `evict_for_count` is set. A second pass may preempt lower
tiers, and is used only if it completes.
"""

import time
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Final

from ortools.sat.python import cp_model

from descheduler.solver import solution
from descheduler.solver.baselines.phases import BaselineRun, TimeBudget, invalid_solution, total_solve_time
from descheduler.solver.baselines.search_space import SearchSpace
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Assignment, Options, Solution, Stop, doing_nothing

_LEAST: Final = cp_model.INT_MIN
_MOST: Final = cp_model.INT_MAX

_ALPHA: Final = 0.8  # share of the time divided among the tiers; any phase may use the rest (arbitrary)
_ANY_PRICE: Final = 10**6


@dataclass(frozen=True, slots=True)
class Metric:
    """A weighted sum of booleans; the same boolean may appear more than once."""

    terms: tuple[tuple[cp_model.IntVar, int], ...]
    constant: int = 0

    def minus(self, other: Metric, *, times: int) -> Metric:
        taken = tuple((x, -times * weight) for x, weight in other.terms)
        return Metric(self.terms + taken, self.constant - times * other.constant)

    def expression(self) -> cp_model.LinearExprT:
        """Return the sum as a CP-SAT expression, for use in a constraint or an objective."""
        variables = [x for x, _ in self.terms]
        weights = [weight for _, weight in self.terms]
        return cp_model.LinearExpr.weighted_sum(variables, weights) + self.constant


class PodModel:
    """A CP-SAT model with a boolean for each pod and candidate node, and one for leaving each pod unplaced.

    A constraint is either permanent or lasts for one *turn*, which is the optimisation of one tier.
    """

    def __init__(self, problem: Problem, ground: SearchSpace) -> None:
        self.cp = cp_model.CpModel()
        self._problem = problem
        self._ground = ground
        self.x = [{node: self.cp.new_bool_var("") for node in nodes} for nodes in ground.reach]
        self._out = [self.cp.new_bool_var("") for _ in problem.items]
        self._turns: list[cp_model.IntVar] = []
        self._seated: list[int] = []
        for places, out in zip(self.x, self._out, strict=True):
            self.cp.add_exactly_one(*places.values(), out)
        self._capacity()
        self._budgets()

    def _capacity(self) -> None:
        here: list[list[int]] = [[] for _ in self._ground.rooms]
        for index, nodes in enumerate(self._ground.reach):
            for node in nodes:
                here[node].append(index)
        for node, rooms in enumerate(self._ground.rooms):
            variables = [self.x[index][node] for index in here[node]]
            for resource, room in enumerate(rooms):
                amounts = [self._problem.items[index].requests[resource] for index in here[node]]
                if sum(amounts) > room:
                    row = cp_model.LinearExpr.weighted_sum(variables, amounts)
                    self.cp.add_linear_constraint(row, _LEAST, room)

    def _budgets(self) -> None:
        limits = [(set(budget.members), budget.allowed) for budget in self._problem.budgets]
        if self._problem.max_disruptions is not None:
            limits.append((set(range(len(self.x))), self._problem.max_disruptions))
        for members, allowed in limits:
            calm = tuple(self._calm(members))
            self.cp.add_linear_constraint(Metric(calm, len(calm)).expression(), _LEAST, max(0, allowed))

    def _calm(self, members: Iterable[int]) -> Iterator[tuple[cp_model.IntVar, int]]:
        """Yield the "not disrupted" literal, with coefficient -1, of each of these pods that could be disrupted."""
        for index in sorted(members):
            home = self._ground.homes[index]
            if home is not None:
                yield self.x[index][home], -1
            elif self._problem.items[index].must_leave:
                yield self._out[index], -1

    def running(self, index: int) -> bool:
        """Whether a pod is running and may stay on its node; false for a relief victim."""
        return self._ground.homes[index] is not None

    def placed(self, tier: int) -> Metric:
        """Return the number of placed pods in this tier and all higher ones."""
        outs = [self._out[index] for index, item in enumerate(self._problem.items) if item.tier <= tier]
        return Metric(tuple((out, -1) for out in outs), len(outs))

    def kept(self, tier: int) -> Metric:
        """Return a metric that scores 2 for each running pod that stays and 1 for each that moves.

        It covers this tier and all higher ones.
        """
        terms = []
        running = [index for index, item in enumerate(self._problem.items) if item.tier <= tier and self.running(index)]
        for index in running:
            home = self._ground.homes[index]
            if home is not None:
                terms += [(self._out[index], -1), (self.x[index][home], 1)]
        return Metric(tuple(terms), len(running))

    def lost(self, tiers: Iterable[int]) -> Metric:
        wanted = set(tiers)
        return Metric(
            tuple(
                (self._out[index], 1)
                for index, item in enumerate(self._problem.items)
                if item.tier in wanted and self.running(index)
            )
        )

    def gained(self, tier: int) -> Metric:
        """Return the number of newly placed pods in this tier and all higher ones."""
        outs = [
            self._out[index]
            for index, item in enumerate(self._problem.items)
            if item.tier <= tier and not self.running(index)
        ]
        return Metric(tuple((out, -1) for out in outs), len(outs))

    def seat(self, indices: Iterable[int]) -> None:
        """Forbid evicting these running pods while the current tier is being optimised."""
        for index in indices:
            self._bound_out(index, 0)
            self._seated.append(index)

    def cap(self, metric: Metric, most: int) -> None:
        """Require `metric <= most` while the current tier is being optimised."""
        turn = self.cp.new_int_var(1, 1, "")
        self.cp.add_linear_constraint(metric.expression(), _LEAST, most).only_enforce_if(turn)
        self._turns.append(turn)

    def floor(self, metric: Metric, least: int) -> None:
        self.cp.add_linear_constraint(metric.expression(), least, _MOST)

    def end_turn(self) -> None:
        """Drop the constraints that applied only while the current tier was being optimised."""
        for index in self._seated:
            self._bound_out(index, 1)
        self._seated.clear()
        for turn in self._turns:
            domain = self.cp.proto.variables[turn.index].domain
            domain[0] = 0
            domain[1] = 0
        self._turns.clear()

    def _bound_out(self, index: int, most: int) -> None:
        self.cp.proto.variables[self._out[index].index].domain[1] = most

    def hint(self, plan: Assignment) -> None:
        """Give CP-SAT a plan as its starting solution, with a hint for every variable."""
        self.cp.clear_hints()  # type: ignore[no-untyped-call]  # OR-Tools left this one untyped
        for x, value in self._values(plan):
            self.cp.add_hint(x, value)

    def _values(self, plan: Assignment) -> Iterator[tuple[cp_model.IntVar, int]]:
        for places, out, chosen in zip(self.x, self._out, plan, strict=True):
            yield out, int(chosen is None)
            for node, x in places.items():
                yield x, int(node == chosen)

    def value(self, metric: Metric, plan: Assignment) -> int:
        values = {x.index: value for x, value in self._values(plan)}
        return metric.constant + sum(weight * values[x.index] for x, weight in metric.terms)


class RepairedSolver:
    """A baseline solver that runs the paper's Algorithm 8 with its errors fixed."""

    name = "repaired"

    def solve(self, problem: Problem, options: Options, stop: Stop) -> Solution:
        """Solve without preemption, then with it if that could help, and return the better plan."""
        invalid = invalid_solution(problem, options, solver=self.name)
        if invalid is not None:
            return invalid
        run = _Run(problem, options, stop)
        plan = run.both_passes()
        return run.conclude(plan, solver=self.name, proven=run.proven)


class _Run(BaselineRun):
    """One run through the tiers, with a second pass if preemption could help."""

    def __init__(self, problem: Problem, options: Options, stop: Stop) -> None:
        super().__init__(problem, options, stop)
        self.proven = True

    def both_passes(self) -> Assignment:
        """Return the second pass's plan if that pass completed and is better, otherwise the first pass's plan."""
        first, _ = self._pass(doing_nothing(self.problem), preempting=False)
        if not self._could_preempt(first):
            return first
        second, complete = self._pass(first, preempting=True)
        accepted = complete and solution.better(self.problem, second, first, self.options)
        return second if accepted else first

    def _left(self) -> float:
        """Return the remaining time, in wall-clock or deterministic seconds."""
        used = time.monotonic() - self.began if self.options.deterministic is None else self.spent
        return max(0.0, total_solve_time(self.options) - used)

    def _could_preempt(self, plan: Assignment) -> bool:
        """Whether an unplaced pod has a higher priority than some running pod."""
        counted = solution.tally(self.problem, plan)
        short = next((tier for tier in range(self.problem.tiers) if counted.unplaced[tier]), self.problem.tiers)
        homes = zip(self.problem.items, self.ground.homes, strict=True)
        return any(item.tier > short for item, home in homes if home is not None)

    def _pass(self, plan: Assignment, *, preempting: bool) -> tuple[Assignment, bool]:
        """Optimise tier by tier, starting from `plan`.

        Return the resulting plan and whether every phase found a solution.
        """
        began = time.monotonic()
        model = PodModel(self.problem, self.ground)
        self.build += time.monotonic() - began
        left = self._left()
        share = _ALPHA * left / max(1, 2 * self.problem.tiers)
        spare_time = TimeBudget((1 - _ALPHA) * left)
        complete = True
        for tier in range(self.problem.tiers):
            self._rows_of_turn(model, tier, plan, preempting=preempting)
            for metric in (model.placed(tier), model.kept(tier)):
                model.floor(metric, model.value(metric, plan))
                found = self._phase(model, metric, plan, share, spare_time)
                complete = complete and found is not None
                plan = found or plan
                model.floor(metric, model.value(metric, plan))
            model.end_turn()
        return plan, complete

    def _rows_of_turn(self, model: PodModel, tier: int, plan: Assignment, *, preempting: bool) -> None:
        tiers = range(self.problem.tiers)
        if preempting:
            price = _ANY_PRICE if self.options.price is None else self.options.price
            model.cap(model.lost(tiers[tier + 1 :]).minus(model.gained(tier), times=price), 0)
            if not self.options.evict_for_count:
                for settled in tiers[: tier + 1]:
                    metric = model.lost([settled])
                    model.cap(metric, model.value(metric, plan))
            return
        first = tier + 1 if self.options.evict_for_count else 0
        model.seat(
            index for index, item in enumerate(self.problem.items) if item.tier >= first and model.running(index)
        )

    def _phase(
        self, model: PodModel, metric: Metric, plan: Assignment, share: float, spare_time: TimeBudget
    ) -> Assignment | None:
        model.hint(plan)
        model.cp.maximize(metric.expression())
        found = self.solve_phase(model.cp, share, spare_time, symmetry=False)
        self.proven = self.proven and found.optimal
        if not found.solved:
            return None
        reached = found.assignment(model.x)
        self.note(reached)
        return reached

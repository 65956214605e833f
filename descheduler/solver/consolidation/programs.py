"""Solves the knapsack and other small models with OR-Tools, at a fixed effort that does not depend on the machine."""

import math
from typing import Final

import numpy as np
from ortools.linear_solver import linear_solver_pb2, pywraplp

from descheduler.solver.arrays import Bools, Reals, distinct_rows
from descheduler.solver.clock import SolveClock
from descheduler.solver.consolidation.bounds import Choice, Knapsack
from descheduler.solver.cpsat.variables import LEAST, MOST, ModelBuilder, Sum, Values
from descheduler.solver.search import CpSatRunner, CpSatSettings, Status

_EFFORT: Final = 0.1  # deterministic seconds for one model
_ROUNDING: Final = 1e-6
_MAX_WHOLE: Final = 400  # candidates up to which the knapsack is solved in whole nodes
_FINE: Final = 10**6  # units in a row for that


def solve_linear(values: Reals, uses: Reals, limits: Reals) -> tuple[Reals, Reals]:
    """Solve a linear program with GLOP (see `LinearSolver`). Equal columns become one variable."""
    kind, first = distinct_rows(np.vstack([uses, values]).T)
    request = linear_solver_pb2.MPModelRequest(solver_type=linear_solver_pb2.MPModelRequest.GLOP_LINEAR_PROGRAMMING)
    request.model.maximize = True
    counts = np.bincount(kind)
    for value, count in zip(values[first].tolist(), counts.tolist(), strict=True):
        request.model.variable.add(lower_bound=0, upper_bound=count, objective_coefficient=value)
    for row, limit in zip(uses[:, first], limits.tolist(), strict=True):
        used = row.nonzero()[0]
        request.model.constraint.add(var_index=used.tolist(), coefficient=row[used].tolist(), upper_bound=limit)
    response = linear_solver_pb2.MPSolutionResponse()
    pywraplp.Solver.SolveWithProto(request, response)
    if response.status != linear_solver_pb2.MPSOLVER_OPTIMAL or len(response.dual_value) != len(limits):
        return np.zeros(len(limits)), np.zeros(len(values))
    return np.array(response.dual_value).clip(0), (np.array(response.variable_value) / counts)[kind]


class SmallSolver:
    """Minimises a sum over a model. It gives up early if the solve's time runs out."""

    def __init__(self, clock: SolveClock, seed: int) -> None:
        self._clock = clock
        self._settings = CpSatSettings(limit=_EFFORT, workers=1, seed=seed, deterministic=True)

    def is_set(self) -> bool:
        return self._clock.over()

    def __call__(self, builder: ModelBuilder, objective: Sum) -> tuple[Values | None, int]:
        """Return the best solution found, if any, and a lower bound on the objective."""
        builder.minimise(objective)
        runner = CpSatRunner(self)
        with runner.watched():
            result = runner.solve(builder.model, self._settings)
        self._clock.charge(result.effort)
        if result.values is None:
            return None, MOST if result.status is Status.INFEASIBLE else LEAST
        return result.values, math.ceil(result.bound - _ROUNDING)

    def choose(self, knapsack: Knapsack, allowed: Bools, required: Bools) -> Choice | None:
        """Solve the knapsack in whole nodes, or return None if too many are `allowed` or no choice is found."""
        free = np.flatnonzero(knapsack.possible & allowed & ~required)
        if len(free) > _MAX_WHOLE:
            return None
        builder = ModelBuilder()
        limits = knapsack.limits - knapsack.uses @ required
        variables = list(builder.variables([1] * len(free)))
        for uses, limit in zip(knapsack.uses * _FINE, limits * _FINE, strict=True):
            builder.at_most(Sum(variables, np.floor(uses[free]).astype(np.int64).tolist()), math.floor(limit))
        loss = Sum(variables, (-knapsack.weights[free]).tolist(), -int(knapsack.weights @ required))
        heaviest, least_loss = self(builder, loss)
        if heaviest is None:
            return None
        builder.at_most(loss, loss.value(heaviest))
        cheapest, least_cost = self(
            builder, Sum(variables, knapsack.costs[free].tolist(), int(knapsack.costs @ required))
        )
        chosen = required.copy()
        chosen[free] = cheapest or heaviest
        return Choice(chosen, -loss.value(heaviest), -least_loss, least_cost)

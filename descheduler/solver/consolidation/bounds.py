"""Bounds from totals: emptying a node uses up room, margin and budgets, wherever its pods go.

This makes the choice of nodes a knapsack problem. Its linear relaxation also says which nodes to try first.
"""

import math
from collections.abc import Iterator
from typing import Final, NamedTuple

import numpy as np
from ortools.linear_solver import linear_solver_pb2, pywraplp

from descheduler.solver.arrays import Bools, Ints
from descheduler.solver.consolidation.cluster import Cluster, Reals, distinct_rows
from descheduler.solver.consolidation.small_models import SmallSolver
from descheduler.solver.cpsat.variables import ModelBuilder, Sum

_POOLS: Final = 12  # sets of eligible nodes that get rows of their own, the most requested first
_BUDGETS: Final = 50  # budgets that get a row, the tightest first
_MAX_WHOLE: Final = 400  # candidates up to which the knapsack is solved in whole nodes
_FINE: Final = 10**6  # units in a row for that
_SLACK: Final = 1e-9  # relative allowance for rounding errors, always in favour of a weaker bound

_Row = tuple[Reals, float]


class Relaxation(NamedTuple):
    """An upper bound on a knapsack's value, and for each candidate the share taken and its gain at the dual prices."""

    bound: float
    taken: Reals
    gain: Reals


class Choice(NamedTuple):
    """A choice of candidates. No choice weighs more than `most`, and none of this `weight` costs under `least`."""

    chosen: Bools
    weight: int
    most: int
    least: int


class Knapsack:
    """Linear limits that every plan obeys: `uses @ emptied <= limits`, with a column for each candidate.

    The first `rooms` rows are about room on nodes, and the others about margins, budgets and the number of nodes.
    """

    def __init__(self, cluster: Cluster) -> None:
        self._cluster, self._candidates = cluster, cluster.candidates
        rooms, others = self._binding(_room_rows(cluster)), self._binding(_limit_rows(cluster))
        self.rooms, rows = len(rooms), rooms + others
        self.uses: Reals = np.array([uses for uses, _ in rows]).reshape(len(rows), len(self._candidates))
        self.limits: Reals = np.array([limit for _, limit in rows])
        self.possible: Bools = self.fitting(np.zeros(len(self._candidates), dtype=np.bool_))

    def _binding(self, rows: Iterator[_Row]) -> list[_Row]:
        """Return the rows that a choice of candidates could exceed, scaled so that no node uses more than 1."""
        found = ((uses[self._candidates], limit) for uses, limit in rows)
        return [
            (uses / most, limit / most + _SLACK)
            for uses, limit in found
            if uses[uses > 0].sum() > limit and (most := np.abs(uses).max())
        ]

    def fitting(self, chosen: Bools) -> Bools:
        """Return a mask of the candidates that could be emptied in addition to the chosen ones."""
        left = self.limits - self.uses @ chosen - np.minimum(self.uses, 0) @ ~chosen
        fits: Bools = (self.uses <= left[:, None]).all(axis=0) & ~chosen
        return fits

    def most(self, weights: Ints, required: Bools) -> tuple[int, Relaxation]:
        """Return a bound on the weight of the plans that empty the `required` candidates."""
        unit = max(1, int(np.gcd.reduce(weights, initial=0)))
        relaxed = self._relax(weights / unit, self.uses, self.limits, required)
        return unit * math.floor(relaxed.bound), relaxed

    def cheapest(self, weight: int, required: Bools) -> tuple[int, Relaxation]:
        """Return a lower bound on the cost of the plans that empty `weight` or more, and the `required` candidates."""
        weights = self._cluster.weight[self._candidates]
        most = weights.max(initial=1)
        uses, limits = np.vstack([self.uses, -weights / most]), np.append(self.limits, -weight / most)
        relaxed = self._relax(-self._cluster.cost[self._candidates].astype(np.float64), uses, limits, required)
        return max(0, math.ceil(-relaxed.bound)), relaxed

    def choose(self, allowed: Bools, required: Bools, solve: SmallSolver) -> Choice | None:
        """Choose whole candidates among those `allowed`, or return None if there are too many or no choice is found."""
        free = np.flatnonzero(self.possible & allowed & ~required)
        if len(free) > _MAX_WHOLE:
            return None
        weights, costs = (each[self._candidates] for each in (self._cluster.weight, self._cluster.cost))
        builder = ModelBuilder()
        variables = list(builder.variables([1] * len(free)))
        for uses, limit in zip(self.uses * _FINE, (self.limits - self.uses @ required) * _FINE, strict=True):
            builder.at_most(Sum(variables, np.floor(uses[free]).astype(np.int64).tolist()), math.floor(limit))
        loss = Sum(variables, (-weights[free]).tolist(), -int(weights @ required))
        heaviest, least_loss = solve(builder, loss)
        if heaviest is None:
            return None
        builder.at_most(loss, loss.value(heaviest))
        cheapest, least_cost = solve(builder, Sum(variables, costs[free].tolist(), int(costs @ required)))
        chosen = required.copy()
        chosen[free] = cheapest or heaviest
        return Choice(chosen, -loss.value(heaviest), -least_loss, least_cost)

    def _relax(self, values: Reals, uses: Reals, limits: Reals, required: Bools) -> Relaxation:
        """Solve the linear program. The bound follows from its prices alone, so it holds whatever their accuracy."""
        free = np.flatnonzero(self.possible & ~required)
        limits = limits - uses @ required
        kind, first = distinct_rows(np.vstack([uses, values])[:, free].T)
        request = linear_solver_pb2.MPModelRequest(solver_type=linear_solver_pb2.MPModelRequest.GLOP_LINEAR_PROGRAMMING)
        request.model.maximize = True
        counts = np.bincount(kind)
        for value, count in zip(values[free[first]].tolist(), counts.tolist(), strict=True):
            request.model.variable.add(lower_bound=0, upper_bound=count, objective_coefficient=value)
        for row, limit in zip(uses[:, free[first]], limits.tolist(), strict=True):
            used = row.nonzero()[0]
            request.model.constraint.add(var_index=used.tolist(), coefficient=row[used].tolist(), upper_bound=limit)
        response = linear_solver_pb2.MPSolutionResponse()
        pywraplp.Solver.SolveWithProto(request, response)
        prices, taken = np.zeros(len(limits)), required.astype(np.float64)
        if response.status == linear_solver_pb2.MPSOLVER_OPTIMAL and len(response.dual_value) == len(limits):
            prices = np.maximum(response.dual_value, 0)
            taken[free] = (np.array(response.variable_value) / counts)[kind]
        gain = values - prices @ uses
        terms = np.array([values @ required, prices @ limits, np.maximum(gain[free], 0).sum()])
        return Relaxation(float(terms.sum() + _SLACK * (1 + np.abs(terms).sum())), taken, gain)


def _room_rows(cluster: Cluster) -> Iterator[_Row]:
    """Yield a row for each resource and pool of nodes: the pods that can go nowhere else must fit into the pool."""
    if not cluster.tables.exact:
        return
    mask_of = cluster.tables.mask_of
    wanted = np.argsort(-np.bincount(mask_of, cluster.bulk[:-1], len(cluster.masks)), kind="stable")[:_POOLS]
    pools = {pool.tobytes(): pool for pool in (cluster.receiving, *cluster.masks[wanted])}
    for pool in pools.values():
        confined = cluster.load(~cluster.can_leave(pool))
        for room, load in zip(cluster.room, confined, strict=True):
            yield np.where(pool, room, load), float((room - load)[pool].sum())


def _limit_rows(cluster: Cluster) -> Iterator[_Row]:
    origin = cluster.tables.origin
    for margin in cluster.margins:
        escaping = cluster.can_leave(margin.inside) & margin.inside[origin]
        relief = min(np.array(margin.request, dtype=np.float64)[escaping].sum(), margin.outside)
        yield np.array(margin.room, dtype=np.float64), margin.spare + relief
    if cluster.consolidation.max_nodes is not None:
        yield np.ones(cluster.nodes), cluster.consolidation.max_nodes
    budgets = sorted(zip(cluster.allowed, cluster.members, strict=True), key=lambda each: each[0] - len(each[1]))
    for allowed, members in budgets[:_BUDGETS]:
        yield np.bincount(origin[members], minlength=cluster.nodes).astype(np.float64), allowed

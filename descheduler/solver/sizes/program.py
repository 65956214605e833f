"""The optimisation problem over patterns: its linear relaxation (GLOP) and its integer form (CP-SAT).

It maximises the value of the placed pods minus the weight of the moved pods. Every constraint is an upper limit. The
pods of a size must fit into the room that the patterns offer for that size. A node group uses at most one pattern per
node. Disruptions stay within each budget and the plan's limit, and each tier has a maximum number of pods to place.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Final, Literal, NamedTuple

import numpy as np
from ortools.linear_solver import linear_solver_pb2, pywraplp

from descheduler.solver.arrays import Ints, Reals
from descheduler.solver.clock import SolveClock
from descheduler.solver.cpsat.variables import ModelBuilder, Sum
from descheduler.solver.sizes.patterns import Pattern, SizedCluster, SlotPrices

MOVE_COST: Final = 2
"""The cost of one unit of weight. It is even, so that an odd pod value breaks ties in favour of placing the pod."""

_RowKey = tuple[Literal["size", "group", "budget", "plan", "tier"], int]
_PIVOTS: Final = 300  # simplex pivots between checks for cancellation
_SECONDS_PER_COLUMN: Final = 4e-6  # deterministic time charged for an LP solve
_USED: Final = 1e-6


class _ProgramColumn(NamedTuple):
    """An LP variable. It counts the nodes that use `pattern` or, if `pattern` is None, the placed pods of a class."""

    pattern: Pattern | None
    gain: int
    most: int
    rows: Mapping[_RowKey, int]


class PatternProgram:
    """The restricted master problem, which chooses among the patterns found so far.

    For each tier, `worth` is the value of a placed pod and `wanted` is the maximum number of pods to place.

    After `relax`, `value` is the LP's optimum and `placed` its number of pods of the last tier.
    """

    def __init__(self, cluster: SizedCluster, *, worth: Sequence[int], wanted: Sequence[int]) -> None:
        self._cluster = cluster
        self._tier = len(wanted) - 1
        self._lp = pywraplp.Solver.CreateSolver("GLOP")
        # Without presolve GLOP continues from its last basis.
        self._lp.SetSolverSpecificParametersAsString(f"use_preprocessing:false max_number_of_iterations:{_PIVOTS}")
        self._lp.Objective().SetMaximization()
        self._limits = {
            "size": [0] * len(cluster.requests),
            "group": [len(nodes) for nodes in cluster.groups],
            "budget": cluster.limits.allowed.tolist(),
            "plan": [cluster.limits.total],
            "tier": list(wanted),
        }
        self._rows: dict[_RowKey, pywraplp.Constraint] = {}
        self._columns: list[_ProgramColumn] = []
        self._known: set[Pattern] = set()
        self._amounts: Reals = np.zeros(0)
        self._losses: Reals = np.zeros(0)
        self.value = self.placed = 0.0
        _, first, count = np.unique(cluster.classes.of[cluster.pending], return_index=True, return_counts=True)
        self._demands = cluster.pending[first]
        for pod, pods in zip(self._demands.tolist(), count.tolist(), strict=True):
            tier = int(cluster.tables.tier[pod])
            self._add(_ProgramColumn(None, worth[tier], pods, Counter([("tier", tier), *self._rows_of(pod)])))

    def _rows_of(self, pod: int) -> list[_RowKey]:
        """Return the keys of the LP constraints that a pod counts towards when it goes to a new node."""
        rows: list[_RowKey] = [("size", int(self._cluster.size_of[pod]))]
        if self._cluster.tables.home[pod] >= 0:
            rows.append(("plan", 0))
            rows.extend(("budget", budget) for budget in self._cluster.limits.of[pod].tolist() if budget)
        return rows

    def add(self, pattern: Pattern) -> bool:
        """Add a pattern; return whether it is new."""
        if pattern in self._known:
            return False
        cluster = self._cluster
        pods = cluster.runner[list(pattern.leaving)]
        rows = Counter(row for pod in pods.tolist() for row in self._rows_of(pod))
        rows["group", pattern.group] = 1
        for size, count in pattern.slots:
            rows["size", size] -= count
        self._known.add(pattern)
        weight = int(cluster.tables.weight[pods].sum())
        self._add(_ProgramColumn(pattern, -MOVE_COST * weight, len(cluster.groups[pattern.group]), rows))
        return True

    def _add(self, column: _ProgramColumn) -> None:
        # A bound on a pattern's variable would take over the dual of its group's row.
        variable = self._lp.NumVar(0, column.most if column.pattern is None else self._lp.infinity(), "")
        self._lp.Objective().SetCoefficient(variable, column.gain)
        for key, coefficient in column.rows.items():
            if key not in self._rows:
                self._rows[key] = self._lp.Constraint(-self._lp.infinity(), self._limits[key[0]][key[1]])
            self._rows[key].SetCoefficient(variable, coefficient)
        self._columns.append(column)

    def want(self, pods: int) -> None:
        """Limit the number of placed pods in the last tier."""
        self._limits["tier"][self._tier] = pods
        if ("tier", self._tier) in self._rows:
            self._rows["tier", self._tier].SetUb(pods)

    def relax(self, clock: SolveClock, until: float) -> SlotPrices | None:
        """Solve the LP and return its prices, or None if time runs out or GLOP fails."""
        while clock.used() < until and not clock.over():
            clock.charge(len(self._columns) * _SECONDS_PER_COLUMN)
            if self._lp.Solve() == pywraplp.Solver.OPTIMAL:
                return self._read()
            if self._lp.iterations() < _PIVOTS:
                break
        return None

    def _read(self) -> SlotPrices:
        cluster = self._cluster
        response = linear_solver_pb2.MPSolutionResponse()
        self._lp.FillSolutionResponseProto(response)
        self._amounts = np.array(response.variable_value)
        self._losses = -np.array(response.reduced_cost)
        self.value = response.objective_value
        self.placed = float(self._amounts[: len(self._demands)][cluster.tables.tier[self._demands] == self._tier].sum())
        dual = {name: np.zeros(len(limits)) for name, limits in self._limits.items()}
        for (name, index), price in zip(self._rows, response.dual_value, strict=True):
            dual[name][index] = max(price, 0.0)
        pods = cluster.runner
        limited = dual["plan"][0] + dual["budget"][cluster.limits.of[pods]].sum(axis=1)
        departure = MOVE_COST * cluster.tables.weight[pods] + dual["size"][cluster.size_of[pods]] + limited
        return SlotPrices(slot=dual["size"], departure=departure, node=dual["group"])

    def integer(self, random: np.random.Generator, *, free: int, least: int) -> tuple[ModelBuilder, Ints]:
        """Return a CP-SAT model for a gain of at least `least`, and the column of each of its variables.

        The model only decides the node groups whose LP solution is fractional, plus `free` other groups chosen at
        random. All remaining groups keep their LP values.
        """
        group = np.array([-1 if column.pattern is None else column.pattern.group for column in self._columns])
        group = group[: len(self._amounts)]
        whole = np.floor(self._amounts + _USED).astype(np.int64)
        # A pattern whose reduced cost exceeds the gap is in no solution that gains enough.
        possible = self._losses <= self.value - least + _USED
        others = np.flatnonzero(possible & (self._amounts < _USED))
        others = group[others[np.argsort(self._losses[others] + MOVE_COST * random.random(len(others)))]]
        drawn = list(dict.fromkeys(others.tolist()))[:free]
        decided = np.isin(group, [-1, *drawn, *group[self._amounts - whole > _USED]])
        columns = np.flatnonzero((decided & possible) | (whole > 0))
        builder = ModelBuilder()
        loss = Sum()
        rows: dict[_RowKey, Sum] = {}
        for at in columns.tolist():
            column = self._columns[at]
            fixed = int(whole[at])
            variable = builder.variable(column.most) if decided[at] else builder.variable(fixed, least=fixed)
            loss.add(variable, -column.gain)
            for key, coefficient in column.rows.items():
                rows.setdefault(key, Sum()).add(variable, coefficient)
        for (name, index), row in rows.items():
            builder.at_most(row, self._limits[name][index])
        builder.at_most(loss, -least)
        builder.minimise(loss)
        return builder, columns

    def decode(self, columns: Ints, values: Sequence[int]) -> list[Pattern]:
        """Return the patterns of an integer solution, one for each node that changes."""
        chosen = [self._columns[at] for at in np.repeat(columns, values).tolist()]
        return [column.pattern for column in chosen if column.pattern is not None]

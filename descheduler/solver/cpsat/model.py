"""Assembles a subproblem's variables, constraints and objective terms into a CP-SAT model."""

from collections.abc import Sequence

import numpy as np

from descheduler.solver.arrays import Ints
from descheduler.solver.constraints.affinity import add_affinity
from descheduler.solver.constraints.anti_affinity import add_anti_affinity, add_host_ports
from descheduler.solver.constraints.budgets import add_budgets
from descheduler.solver.constraints.capacity import add_capacity, add_usage
from descheduler.solver.constraints.spread import add_spreads
from descheduler.solver.cpsat.variables import MOST, ModelBuilder, Subproblem, Sum, Values, add_variables


class Model:
    """A subproblem's model, reusable across solves: `aim` replaces the previous limits and objective."""

    def __init__(self, frame: Subproblem, *, evict_for_count: bool, exact: bool = False) -> None:
        self.builder = ModelBuilder()
        self.layout = add_variables(self.builder, frame)
        self._fates()
        add_capacity(self.builder, self.layout, exact=exact)
        for add in (add_budgets, add_host_ports, add_anti_affinity, add_affinity, add_spreads):
            add(self.builder, self.layout)
        self.unplaced = self._unplaced()
        self.evicted = self._evicted()
        self.weights = self._weights()
        if evict_for_count:
            add_usage(self.builder, self.layout, unplaced=self.unplaced, evicted=self.evicted)
        self._rows: dict[tuple[tuple[int, ...], tuple[int, ...]], int] = {}

    def aim(self, limits: Sequence[tuple[Sum, int]], objective: Sum, where: Ints) -> None:
        """Set the upper limits, the objective to minimise and the starting plan."""
        for row in self._rows.values():
            self.builder.limit(row, MOST)
        for total, most in limits:
            key = (tuple(total.variables), tuple(total.coefficients))
            if key in self._rows:
                self.builder.limit(self._rows[key], most - total.constant)
            else:
                self._rows[key] = self.builder.at_most(total, most)
        self.builder.minimise(objective)
        self.builder.hint(self.values(where))

    def values(self, where: Ints) -> Values:
        return self.layout.values(where, self.builder)

    def plan(self, values: Values) -> Ints:
        """Decode variable values into a plan."""
        return self.layout.plan(values)

    def _fates(self) -> None:
        """Require each pod to be either on exactly one node or unplaced."""
        layout = self.layout
        frame = self.layout.frame
        start = np.searchsorted(frame.kind, np.arange(len(frame.kinds) + 1))
        for kind, (count, out) in enumerate(zip(frame.count.tolist(), layout.out, strict=True)):
            pods = [*layout.put[start[kind] : start[kind + 1]], out]
            if count == 1:
                self.builder.one_of(pods)
            else:
                self.builder.row(pods, [1] * len(pods), least=count, most=count)

    def _unplaced(self) -> list[Sum]:
        frame = self.layout.frame
        tables = frame.prepared.tables
        beyond = np.bincount(tables.tier[(frame.where < 0) & ~frame.free], minlength=tables.tiers)
        totals = [Sum(constant=int(count)) for count in beyond]
        for tier, out in zip(tables.tier[frame.sample].tolist(), self.layout.out, strict=True):
            totals[tier].add(out)
        return totals

    def _evicted(self) -> list[Sum]:
        frame = self.layout.frame
        tables = frame.prepared.tables
        # Evicted pods are always part of the subproblem, so unplaced pods outside it are pending ones.
        totals = [Sum() for _ in range(tables.tiers)]
        for tier, evict in zip(tables.tier[frame.sample].tolist(), self.layout.evict, strict=True):
            if evict >= 0:
                totals[tier].add(evict)
        return totals

    def _weights(self) -> list[Sum]:
        """Return the weight of the disrupted pods by tier."""
        frame = self.layout.frame
        tables = frame.prepared.tables
        fixed = tables.running & ~frame.free & (frame.where == tables.origin)
        rest = tables.running & ~fixed
        totals = [Sum(constant=int(tables.weight[rest & (tables.tier == tier)].sum())) for tier in range(tables.tiers)]
        tier = tables.tier[frame.sample].tolist()
        weight = tables.weight[frame.sample].tolist()
        for kind, stay in zip(frame.kind.tolist(), self.layout.stay, strict=True):
            if stay >= 0:
                totals[tier[kind]].add(stay, -weight[kind])
        return totals

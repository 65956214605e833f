"""Disruption budgets: a limit on how many pods of a set leave their node."""

from collections.abc import Iterable

import numpy as np

from descheduler.solver.arrays import NOWHERE, Ints, ProblemArrays
from descheduler.solver.constraints.domains import EVERYWHERE, Nodes
from descheduler.solver.cpsat.variables import ModelBuilder, ModelVariables, Sum


class BudgetTracker:
    """Tracks a disruption budget by counting the pods it covers that have left their node.

    A relief victim counts once it is placed elsewhere, and a negative budget counts as zero. Like every
    `ConstraintTracker`, it starts with all pods unplaced, so running pods count as disrupted until the caller puts them
    on their nodes.
    """

    __slots__ = ("_home", "_left", "_tables")

    def __init__(self, tables: ProblemArrays, members: Iterable[int], allowed: int) -> None:
        self._home = tables.home
        self._tables = tables
        self._left: int = max(allowed, 0) - sum(self._home[member] >= 0 for member in set(members))

    def change(self, pod: int, old: int, new: int) -> None:
        """Charge the budget if the move disrupts the pod, and refund it if the pod returns."""
        home = self._home[pod]
        self._left += (0 <= home != old) - (0 <= home != new)

    def blocked(self, pod: int) -> Nodes | None:
        """Block every node for a relief victim if the budget is exhausted, since its move is a disruption too.

        The caller has already taken the pod off its node, which charged the budget.
        """
        return EVERYWHERE if self._left < 0 and self._tables.left[pod] > NOWHERE else None

    def holds(self) -> bool:
        """Whether the budget is not exceeded."""
        return self._left >= 0


def add_budgets(builder: ModelBuilder, layout: ModelVariables) -> None:
    """Add a CP-SAT constraint for every disruption budget that a plan could exceed."""
    frame = layout.frame
    prepared = frame.prepared
    movable = prepared.tables.running | prepared.tables.leaving
    for budget in frame.concerned(prepared.concerns.budgets):
        members = np.array(sorted(set(budget.members)), dtype=np.int64)
        if budget.allowed < int(movable[members].sum()):
            builder.at_most(disruptions(layout, members), max(0, budget.allowed))
    limit = prepared.problem.max_disruptions
    if limit is not None and limit < int(movable.sum()):
        builder.at_most(disruptions(layout, np.arange(len(movable))), max(0, limit))


def disruptions(layout: ModelVariables, members: Ints) -> Sum:
    """Return how many of these pods leave their node; a relief victim counts only if it is placed."""
    frame = layout.frame
    tables = frame.prepared.tables
    fixed = members[~frame.free[members]]
    moved = (frame.where[fixed] >= 0) & tables.leaving[fixed]
    stays = int((tables.running[fixed] & (frame.where[fixed] == tables.origin[fixed])).sum())
    total = Sum(constant=int(tables.running[members].sum()) - stays + int(moved.sum()))
    kinds = np.isin(frame.kinds, frame.prepared.classes.of[members])
    victims = tables.leaving[frame.sample]
    for cell in np.flatnonzero(kinds[frame.kind]).tolist():
        if victims[frame.kind[cell]]:
            total.add(layout.put[cell])
        elif layout.stay[cell] >= 0:
            total.add(layout.stay[cell], -1)
    return total

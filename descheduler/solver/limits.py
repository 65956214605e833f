"""Disruption limits as arrays, and the bound that they put on the number of pods that any plan places."""

from typing import Final

import numpy as np

from descheduler.solver.arrays import Bools, Ints, ProblemArrays
from descheduler.solver.problem import Problem

# Lagrange multipliers of the plan's limit, in placed pods per `_UNIT` disruptions. Each one gives a valid bound.
_UNIT: Final = 120
_MULTIPLIERS: Final = (0, 10, 15, 20, 24, 30, 40, 60, 80, 120, 180, 240, 360, 480, 960)


class DisruptionLimits:
    """The disruption budgets that a plan could exceed, as arrays.

    `of[pod]` lists a pod's budgets as indices into `allowed`. It is padded with index 0, a budget that is never
    exhausted.

    `movable` marks the running pods whose budgets all allow a disruption. No plan disrupts more than `total` pods, or
    more than `by_node` on a node. `binding` says whether `total` is less than the number of pods that have a node.
    """

    def __init__(self, problem: Problem, tables: ProblemArrays) -> None:
        home = np.maximum(tables.origin, tables.left)
        self.allowed, self.of = _budgets(problem, tables)
        self.movable: Bools = tables.running & (self.allowed[self.of] > 0).all(axis=1)
        # Charging each pod to its tightest budget alone is a relaxation in which the budgets add up.
        charged = self.of[home >= 0, 0]
        width = len(self.allowed)
        self.total = int(np.minimum(np.bincount(charged, minlength=width), self.allowed).sum())
        if problem.max_disruptions is not None:
            self.total = min(self.total, max(0, problem.max_disruptions))
        self.binding = self.total < len(charged)
        pairs, pods = np.unique(home[home >= 0] * width + charged, return_counts=True)
        by_node = np.zeros(len(tables.room), dtype=np.int64)
        np.add.at(by_node, pairs // width, np.minimum(pods, self.allowed[pairs % width]))
        self.by_node: Ints = np.minimum(by_node, self.total)


def _budgets(problem: Problem, tables: ProblemArrays) -> tuple[Ints, Ints]:
    """Return the disruptions that each budget allows, and each pod's budgets with the tightest first.

    Budgets that no plan could exceed are left out.
    """
    budgets = [
        (max(0, budget.allowed), {pod for pod in budget.members if tables.home[pod] >= 0}) for budget in problem.budgets
    ]
    binding = [(allowed, members) for allowed, members in budgets if allowed < len(members)]
    binding.sort(key=lambda budget: budget[0] / len(budget[1]))
    pods = np.array([pod for _, members in binding for pod in members], dtype=np.int64)
    numbers = np.repeat(np.arange(len(binding)) + 1, np.array([len(members) for _, members in binding], dtype=np.int64))
    column = rank_within(pods, numbers)
    of = np.zeros((len(problem.items), column.max(initial=0) + 1), dtype=np.int64)
    of[pods, column] = numbers
    return np.array([len(problem.items), *(allowed for allowed, _ in binding)], dtype=np.int64), of


def rank_within(group: Ints, key: Ints) -> Ints:
    """Return each entry's rank within its group, ordered by `key`."""
    order = np.lexsort((key, group))
    rank = np.empty_like(order)
    rank[order] = np.arange(len(order)) - np.searchsorted(group[order], group[order])
    return rank


def least_within_limits(tables: ProblemArrays, limits: DisruptionLimits, lost: Bools) -> tuple[int, ...]:
    """Return lower bounds on the unplaced pods that follow from the disruption limits.

    They are cumulative by tier, like those of `least_unplaced`, and also hold for plans with evictions.

    A node that loses k pods gains at most the room of its k largest pods. At best, it then fills up with the smallest
    pending pods. The plan's disruption limit is shared out among the nodes by Lagrangian relaxation.
    """
    least = np.zeros(tables.tiers, dtype=np.int64)
    if limits.binding:
        free = _free_after_departures(tables, limits)
        for tier in np.unique(tables.tier[~tables.running]):
            pending = ~tables.running & (tables.tier <= tier)
            least[tier] = max(0, int(pending.sum()) - _most_placed(tables, pending & ~lost, free, limits.total))
    return tuple(np.maximum.accumulate(least).tolist())


def _free_after_departures(tables: ProblemArrays, limits: DisruptionLimits) -> Ints:
    """Return an upper bound on the free room, indexed by resource, number of departures and node."""
    free = np.zeros((tables.room.shape[1], limits.by_node.max(initial=0) + 1, len(tables.room)), dtype=np.int64)
    nodes = tables.origin[limits.movable]
    for resource, asked in enumerate(tables.requests.T):
        free[resource, 0] = tables.room[:, resource]
        np.subtract.at(free[resource, 0], tables.origin[tables.running], asked[tables.running])
        rank = rank_within(nodes, -asked[limits.movable])
        goes = rank < limits.by_node[nodes]
        free[resource, rank[goes] + 1, nodes[goes]] = asked[limits.movable][goes]
    return free.cumsum(axis=1)


def _most_placed(tables: ProblemArrays, pending: Bools, free: Ints, limit: int) -> int:
    eligible = tables.masks[np.unique(tables.mask_of[pending])].any(axis=0)
    fit = np.full(free.shape[1:], pending.sum()) * eligible
    for room, asked in zip(free, tables.requests[pending].T, strict=True):
        fit = np.minimum(fit, np.searchsorted(np.sort(asked).cumsum(), room, side="right"))
    departures = np.arange(len(fit))[:, None]
    multipliers = (*_MULTIPLIERS, _UNIT * int(pending.sum()))
    bounds = (
        multiplier * limit + int((_UNIT * fit - multiplier * departures).max(axis=0).sum())
        for multiplier in multipliers
    )
    return min(bounds) // _UNIT

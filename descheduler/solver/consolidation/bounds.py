"""Bounds from totals: emptying a node uses up room, margin and budgets, wherever its pods go.

This makes the choice of nodes a knapsack problem. Its linear relaxation also says which nodes to try first.
"""

import math
from collections.abc import Callable, Iterator
from typing import Final, NamedTuple

import numpy as np

from descheduler.solver.arrays import Bools, Ints, Reals
from descheduler.solver.consolidation.cluster import Cluster
from descheduler.solver.constraints.domains import IdentityMemo
from descheduler.solver.problem import Domains

_POOLS: Final = 12  # sets of eligible nodes that get rows of their own, the most requested first
_BUDGETS: Final = 50  # budgets that get a row, the tightest first
_GROUPS: Final = 30  # groups of pods that need a node each and get a row, the tightest first
_HALVINGS: Final = 50
_SLACK: Final = 1e-9  # relative allowance for rounding errors, always in favour of a weaker bound

_Row = tuple[Reals, float]
LinearSolver = Callable[[Reals, Reals, Reals], tuple[Reals, Reals]]
"""Maximises `values @ x` with `uses @ x <= limits` and x from 0 to 1; returns the rows' prices and x."""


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

    The first `rooms` rows are about room on nodes, and the others about margins, budgets and numbers of nodes.
    """

    def __init__(self, cluster: Cluster, solve: LinearSolver) -> None:
        self._solve = solve
        self._candidates = cluster.candidates
        self.weights = cluster.weight[self._candidates]
        self.costs = cluster.cost[self._candidates]
        rooms = self._binding(_room_rows(cluster))
        others = self._binding(_limit_rows(cluster))
        self.rooms = len(rooms)
        rows = rooms + others
        self.uses: Reals = np.array([uses for uses, _ in rows]).reshape(len(rows), len(self._candidates))
        self.limits: Reals = np.array([limit for _, limit in rows])
        self._gains = np.minimum(self.uses, 0)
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
        left = self.limits - self.uses @ chosen - self._gains @ ~chosen
        fits: Bools = (self.uses <= left[:, None]).all(axis=0) & ~chosen
        return fits

    def most(self, weights: Ints, required: Bools) -> int:
        """Return a bound on the weight of the plans that empty the `required` candidates."""
        unit = max(1, int(np.gcd.reduce(weights, initial=0)))
        relaxed = self._relax(weights / unit, self.uses, self.limits, required)
        return unit * math.floor(relaxed.bound)

    def cheapest(self, weight: int, required: Bools) -> tuple[int, Relaxation]:
        """Return a lower bound on the cost of the plans that empty `weight` or more, and the `required` candidates."""
        most = self.weights.max(initial=1)
        uses = np.vstack([self.uses, -self.weights / most])
        limits = np.append(self.limits, -weight / most)
        relaxed = self._relax(-self.costs.astype(np.float64), uses, limits, required)
        return max(0, math.ceil(-relaxed.bound)), relaxed

    def _relax(self, values: Reals, uses: Reals, limits: Reals, required: Bools) -> Relaxation:
        """Solve the linear program. The bound follows from its prices alone, so it holds whatever their accuracy."""
        free = np.flatnonzero(self.possible & ~required)
        limits = limits - uses @ required
        taken = required.astype(np.float64)
        prices, taken[free] = self._solve(values[free], uses[:, free], limits)
        gain = values - prices @ uses
        terms = np.array([values @ required, prices @ limits, np.maximum(gain[free], 0).sum()])
        return Relaxation(float(terms.sum() + _SLACK * (1 + np.abs(terms).sum())), taken, gain)


def solve_by_tightest_row(values: Reals, uses: Reals, limits: Reals) -> tuple[Reals, Reals]:
    """Solve a linear program as if it had only the row that bounds it most. This needs no OR-Tools."""
    low = np.zeros(len(limits))
    high = np.full(len(limits), 1e3 * np.abs(values).max(initial=1))
    for _ in range(_HALVINGS):
        price = (low + high) / 2
        exceeded = (uses * (values > price[:, None] * uses)).sum(axis=1) > limits
        low = np.where(exceeded, price, low)
        high = np.where(exceeded, high, price)
    bounds = high * limits + np.maximum(values - high[:, None] * uses, 0).sum(axis=1)
    prices = high * (np.arange(len(limits)) == (bounds.argmin() if len(limits) else 0))
    return prices, (values > prices @ uses).astype(np.float64)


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
    yield from _apart_rows(cluster)
    budgets = sorted(zip(cluster.allowed, cluster.members, strict=True), key=lambda budget: budget[0] - len(budget[1]))
    for allowed, members in budgets[:_BUDGETS]:
        yield np.bincount(origin[members], minlength=cluster.nodes).astype(np.float64), allowed


def _apart_rows(cluster: Cluster) -> Iterator[_Row]:
    """Yield a row for groups of pods that must not share a node: each that moves needs a node that has none of them."""
    problem = cluster.problem
    tables = cluster.tables
    groups = [port.members for port in problem.exclusives]
    labelled = IdentityMemo[Domains, bool](lambda domains: min(domains) >= 0)
    groups += [
        term.carriers for term in problem.separations if term.carriers == term.others and labelled.of(term.domains)
    ]
    eligible = cluster.masks.sum(axis=1)[tables.mask_of].tolist()
    for group in sorted(filter(None, groups), key=lambda group: eligible[group[0]] - len(group))[:_GROUPS]:
        pods = np.unique(group)
        present = np.bincount(tables.origin[pods], minlength=cluster.nodes)
        vacant = cluster.masks[np.unique(tables.mask_of[pods])].any(axis=0) & (present == 0)
        yield (present + vacant).astype(np.float64), float(vacant.sum())

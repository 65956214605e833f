"""Chooses a pattern for each node by linear programming, so that every pod that leaves its node has a slot.

The program sees what no single node shows, such as that a pod is too large for any room that could be made for it.
It ignores the constraints between pods, so its answer is only a proposal, which `follow` carries out as far as it can.
"""

import math
from collections import Counter, defaultdict
from collections.abc import Callable
from typing import Final

import numpy as np
from ortools.linear_solver import linear_solver_pb2, pywraplp

from descheduler.solver.arrays import NOWHERE, Reals
from descheduler.solver.clock import SolveClock
from descheduler.solver.consolidation.bounds import Knapsack
from descheduler.solver.consolidation.patterns import Pattern, Sizes
from descheduler.solver.consolidation.placing import Placer

_WORTH: Final = 30  # of the lightest node, in multiples of the cost of emptying an average node
_CLOSED: Final = 5  # of a closed node, in multiples of the heaviest node's worth
_WORK: Final = 25_000  # in placements
# Each phase adds patterns until it has used this share of the work.
_FOR_WEIGHT = 0.6
_FOR_MOVES = 0.8
_FOR_ROUNDING = 0.9
_ROUNDS: Final = 40  # of new patterns
_STALLED: Final = 3  # rounds without progress that end them
_NEW: Final = 400  # patterns in a round
_DIVES: Final = 30
_PIVOTS: Final = 500  # between checks for cancellation
_WHOLE: Final = 1e-4


class PatternProgram:
    """The linear program. Its rows are the sizes, the groups of nodes, the knapsack's limits and the total weight."""

    def __init__(self, sizes: Sizes, knapsack: Knapsack, placer: Placer, most_weight: int, clock: SolveClock) -> None:
        self._clock = clock
        self._began = (placer.work, min(clock.used(), clock.limit - 1e-3))
        self._sizes = sizes
        self._cluster = sizes.cluster
        self._placer = placer
        cluster = sizes.cluster
        self._lp = pywraplp.Solver.CreateSolver("GLOP")
        # Without presolve GLOP continues from its last basis.
        self._lp.SetSolverSpecificParametersAsString(f"use_preprocessing:false max_number_of_iterations:{_PIVOTS}")
        self._lp.Objective().SetMaximization()
        self._size_of = sizes.size_of.tolist()
        self._costs = cluster.tables.weight.tolist()
        self._unit = int(cluster.weight[cluster.candidates].min())
        self._worth = _WORTH * (1 + float(cluster.cost.mean()))
        self._first_group = sizes.requests.shape[1]
        self._first_limit = self._first_group + len(sizes.groups)
        limits = [
            *[0] * self._first_group,
            *map(len, sizes.groups),
            *knapsack.limits[knapsack.rooms :].tolist(),
            most_weight / self._unit,
        ]
        self._rows = [self._lp.Constraint(-self._lp.infinity(), limit) for limit in limits]
        self._columns: dict[Pattern, pywraplp.Variable] = {}
        self._amounts: Reals = np.zeros(0)
        self._value = 0.0
        position = {node: at for at, node in enumerate(cluster.candidates.tolist()) if knapsack.possible[at]}
        for group, nodes in enumerate(sizes.groups):
            if (at := position.get(node := nodes[0])) is not None:
                weight = cluster.weight[node] / self._unit
                uses = dict(enumerate([*knapsack.uses[knapsack.rooms :, at].tolist(), weight], self._first_limit))
                weight += _CLOSED * cluster.closed[node] * cluster.weight.max() / self._unit
                self._add(Pattern(group, tuple(range(len(sizes.pods[node]))), emptied=True), self._worth * weight, uses)
        self._weights = np.array([cluster.weight[sizes.groups[pattern.group][0]] for pattern in self._columns])

    @property
    def weight(self) -> float:
        """Return the weight of the nodes that the last solution empties."""
        return float(self._weights @ self._amounts[: len(self._weights)])

    def solve(self) -> list[Pattern] | None:
        """Return a pattern for each node that changes, or None if the program found no solution in time."""
        sizes = self._sizes
        cluster = self._cluster
        bulk = cluster.price @ sizes.requests
        slot = self._worth * bulk / (cluster.price @ cluster.room).mean()
        for prices in (slot / self._worth, slot):
            self._extend(prices, np.zeros(len(sizes.groups)), len(sizes.groups))
        if not len(self._weights) or not self._generate(_ROUNDS, _FOR_WEIGHT):
            return None
        step = int(np.gcd.reduce(self._weights))
        self._rows[-1].SetUb(step * math.floor(self.weight / step + _WHOLE) / self._unit)
        if self._generate(_ROUNDS, _FOR_MOVES):
            self._dive()
        counts = np.floor(self._amounts + _WHOLE).astype(np.int64).tolist()
        return [pattern for pattern, count in zip(self._columns, counts, strict=False) for _ in range(count)]

    def _dive(self) -> None:
        """Round the solution, a few patterns at a time, and let the others adapt."""
        for dive in range(_DIVES):
            amounts = self._amounts
            value = self._value
            variables = list(self._columns.values())
            whole = np.floor(amounts + _WHOLE)
            parts = amounts - whole
            if not (fractional := int((parts > _WHOLE).sum())) or self._used() > 1:
                return
            best = np.argsort(-parts, kind="stable")[: 1 + fractional // (2 * (_DIVES - dive))].tolist()
            before = [variables[at].lb() for at in best]
            for at in best:
                variables[at].SetLb(whole[at] + 1)
            if not self._generate(2, _FOR_ROUNDING) or self._value < value - self._worth / 100:
                for at, least in zip(best, before, strict=True):
                    variables[at].SetLb(least)
                variables[best[0]].SetUb(whole[best[0]])
                if not self._generate(2, _FOR_ROUNDING):
                    return

    def _used(self) -> float:
        """Return the share of this stage's work or time that is used. It may take half of the time that was left."""
        work, seconds = self._began
        return max(
            (self._placer.work - work) / _WORK, 2 * (self._clock.used() - seconds) / (self._clock.limit - seconds)
        )

    def _generate(self, rounds: int, until: float) -> bool:
        """Solve the program, adding patterns that pay until that share is used. Return whether it is solved."""
        stalled = 0
        for turn in range(rounds):
            before = self._value
            if (prices := self._relax()) is None:
                return bool(turn)
            stalled = stalled + 1 if abs(self._value - before) < 0.05 + 1e-5 * self._value else 0
            slot = prices[: self._first_group]
            node = prices[self._first_group : self._first_limit]
            if stalled >= _STALLED or turn == rounds - 1 or self._used() > until or not self._extend(slot, node, _NEW):
                break
        return True

    def _relax(self) -> Reals | None:
        """Solve the program as it is and return its prices, or None if it has no solution or time runs out."""
        while not self._placer.is_over():
            status = self._lp.Solve()
            self._placer.work += 10 + len(self._columns) // 40 + self._lp.iterations() * len(self._rows) // 300
            if status == pywraplp.Solver.OPTIMAL:
                response = linear_solver_pb2.MPSolutionResponse()
                self._lp.FillSolutionResponseProto(response)
                self._amounts = np.array(response.variable_value)
                self._value = response.objective_value
                return np.array(response.dual_value).clip(0)
            if self._lp.iterations() < _PIVOTS:
                break
        return None

    def _extend(self, slot: Reals, node: Reals, count: int) -> bool:
        """Add the patterns that pay at these prices, and return whether there were any."""
        self._placer.work += self._sizes.work
        new = [
            pattern
            for pattern in self._sizes.best_patterns(slot, node, count, self._placer.random)
            if pattern not in self._columns
        ]
        for pattern in new:
            self._add(pattern, 0, {})
        return bool(new)

    def _add(self, pattern: Pattern, worth: float, rows: dict[int, float]) -> None:
        self._placer.work += 1
        pods = self._sizes.pods[self._sizes.groups[pattern.group][0]]
        rows[self._first_group + pattern.group] = 1
        for size, count in pattern.slots:
            rows[size] = -count
        for at in pattern.leaving:
            size = self._size_of[pods[at]]
            rows[size] = rows.get(size, 0) + 1
            worth -= self._costs[pods[at]]
        variable = self._columns[pattern] = self._lp.NumVar(0, self._lp.infinity(), "")
        self._lp.Objective().SetCoefficient(variable, worth)
        for row, coefficient in rows.items():
            self._rows[row].SetCoefficient(variable, coefficient)


def follow(patterns: list[Pattern], sizes: Sizes, placer: Placer, may_empty: Callable[[int], bool]) -> None:
    """Replace the placer's plan by these patterns. Pods that cannot take a slot are placed like any others."""
    packing = placer.packing
    cluster = placer.cluster
    packing.adopt((), {})
    unused = [iter(nodes) for nodes in sizes.groups]
    waiting: dict[int, list[int]] = defaultdict(list)
    slots: dict[int, Counter[int]] = defaultdict(Counter)
    for pattern in patterns:
        node = next(unused[pattern.group])
        pods = [sizes.pods[node][at] for at in pattern.leaving]
        if pattern.emptied and may_empty(node):
            packing.empty(node)
        elif pattern.emptied or cluster.exceeded_budget(pods, packing.allowed):
            continue
        for pod in pods:
            packing.move(pod, NOWHERE)
            waiting[int(sizes.size_of[pod])].append(pod)
        for size, count in pattern.slots:
            slots[size][node] = count
    rest = []
    for size in sorted(waiting, key=lambda size: -cluster.bulk[waiting[size][0]]):
        # Pods that make room go first, to the nodes that have room already, so that no moves wait for each other.
        nodes = np.array(sorted(slots[size], key=lambda node: packing.departures[node]), dtype=np.int64)
        counts = np.array([slots[size][node] for node in nodes.tolist()], dtype=np.int64)
        for pod in sorted(waiting[size], key=lambda pod: (not packing.stays[cluster.home[pod]], -cluster.bulk[pod])):
            placer.work += 1
            fits = (
                (counts > 0)
                & packing.destinations(pod)[nodes]
                & (packing.free[:, nodes] >= cluster.requests[:, pod, None]).all(axis=0)
            )
            if fits.any() and not placer.is_over():
                counts[fits.argmax()] -= 1
                packing.move(pod, int(nodes[fits.argmax()]))
            else:
                rest.append(pod)
    placer.place_or_give_up(rest, 200 + len(rest))

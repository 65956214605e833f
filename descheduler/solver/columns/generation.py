"""The master LP, the column generation loop, and the integer selection of one column per node.

Budgets and inter-pod constraints are ignored. Bounds and infeasibility therefore hold for the full problem, but a plan
found here may violate those constraints. A *kind* is a class of interchangeable pods.
"""

import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

import numpy as np
from ortools.linear_solver import pywraplp

from descheduler.solver.arrays import NOWHERE, Ints, Reals
from descheduler.solver.columns.pricing import (
    Knapsacks,
    PricedColumns,
    PricingEffort,
    PricingProblem,
    build_knapsacks,
    multipliers,
    price_columns,
)
from descheduler.solver.cpsat.variables import MOST, ModelBuilder, Subproblem, Sum, Values
from descheduler.solver.search import IncumbentSearch, Status

_SMALL: Final = 1e-7
_RUNNING: Final = 1.0  # initial cost of a running pod's artificial variable, per unit of pod weight
_PENDING: Final = 3.0  # the same for a pending pod
_RAISE: Final = 2.5  # factor on that cost while the LP optimum still uses the variable

_SMOOTH: Final = 0.4  # dual smoothing: weight of the prices that gave the best bound
_EACH: Final = 4  # columns added per node and round
_TOLERANCE: Final = 1e-6
_ERROR: Final = 1e-12  # relative floating-point error, which matters for huge weights
_MET: Final = 1e-4  # gap between LP cost and bound that counts as closed
# Cheap pricing suffices while the duals are unstable; a tight bound needs more effort.
_EFFORTS: Final = (PricingEffort(30, 0.25), PricingEffort(150, 0.7), PricingEffort(1_000), PricingEffort(4_000))
_AGAIN: Final = 1  # highest effort level to resume at after raising the artificial costs

_ROUND_COST: Final = 0.02  # deterministic time charged for a generation round
_CHOICES: Final = 20_000  # most columns in a selection model, which then takes 0.5 s to build
_GUESSED: Final = 6_000  # columns in a heuristic selection; CP-SAT found plans with these that it missed with 20,000
_GUESS: Final = 0.5  # share of the remaining time for a heuristic selection
_KEPT: Final = 128_000  # most partial columns at once; a step then takes 50 ms
_ROUNDING_MARGIN: Final = 1e-5  # allowance for floating-point error in sums


@dataclass(frozen=True, slots=True, kw_only=True)
class UnplacedAllowance:
    """The number of pods that each tier may leave `unplaced`.

    `tier` and `pending` give the tier and the number of pending pods of each pod class.
    """

    tier: Ints
    pending: Ints
    unplaced: Sequence[int]


@dataclass(frozen=True, slots=True, kw_only=True)
class MasterSolution:
    """An optimal solution of the master LP.

    `prices` holds the dual value of each pod class, and `nodes` the dual value of each node. `missing` holds the values
    of the artificial variables.
    """

    cost: float
    prices: Reals
    nodes: Reals
    missing: Reals

    @property
    def whole(self) -> bool:
        """Whether all artificial variables are zero."""
        return bool(self.missing.sum() < _SMALL)


class MasterProblem:
    """The restricted master LP: cover all pods with known columns at least cost.

    Artificial variables cap the duals while few columns are known.
    """

    def __init__(self, loads: Knapsacks, allowance: UnplacedAllowance) -> None:
        self._loads = loads
        self._solver = pywraplp.Solver.CreateSolver("GLOP")
        self._objective = self._solver.Objective()
        self._objective.SetMinimization()
        infinity = self._solver.infinity()
        self._cover = [self._solver.Constraint(int(size), infinity) for size in loads.size]
        self._one = [self._solver.Constraint(1, 1) for _ in range(loads.nodes)]
        self._limit = np.where(allowance.pending > 0, _PENDING, _RUNNING) * loads.weight
        self._artificial = [self._variable(limit, {kind: 1.0}) for kind, limit in enumerate(self._limit.tolist())]
        self._leave_out(allowance)
        self._contents: list[list[Ints]] = [[] for _ in range(loads.nodes)]
        self._known: set[tuple[int, bytes]] = set()

    def add(self, node: int, counts: Ints) -> bool:
        """Add a column for a node; return whether it is new."""
        key = (node, counts.tobytes())
        if key in self._known:
            return False
        self._known.add(key)
        self._contents[node].append(counts.copy())
        held = {int(kind): float(counts[kind]) for kind in np.flatnonzero(counts)}
        self._one[node].SetCoefficient(self._variable(float(self._loads.disturbed(node, counts)), held), 1.0)
        return True

    def solve(self) -> MasterSolution | None:
        """Solve the LP; return None on numerical failure."""
        if self._solver.Solve() != pywraplp.Solver.OPTIMAL:
            return None
        return MasterSolution(
            cost=self._objective.Value(),
            prices=np.maximum(np.array([row.dual_value() for row in self._cover]), 0.0),
            nodes=np.array([row.dual_value() for row in self._one]),
            missing=np.array([variable.solution_value() for variable in self._artificial]),
        )

    def raise_limits(self, mix: MasterSolution) -> None:
        """Raise the cost of the artificial variables that the solution uses."""
        for kind in np.flatnonzero(mix.missing > _SMALL).tolist():
            self._limit[kind] *= _RAISE
            self._objective.SetCoefficient(self._artificial[kind], float(self._limit[kind]))

    def worth(self, prices: Reals) -> Reals:
        """Return the value of each node's best known column at these prices."""
        loads = self._loads
        best = np.empty(loads.nodes)
        for node, known in enumerate(self._contents):
            counts = np.array(known)
            best[node] = (counts @ prices + np.minimum(counts, loads.own[node]) @ loads.weight).max()
        return best

    def _variable(self, cost: float, covers: Mapping[int, float]) -> pywraplp.Variable:
        """Add an LP variable with this cost. `covers` maps pod classes to its coefficients in their rows."""
        variable = self._solver.NumVar(0.0, self._solver.infinity(), "")
        self._objective.SetCoefficient(variable, float(cost))
        for kind, count in covers.items():
            self._cover[kind].SetCoefficient(variable, count)
        return variable

    def _leave_out(self, allowance: UnplacedAllowance) -> None:
        """Let the LP leave as many pending pods unplaced in each tier as the allowance permits."""
        for tier, unplaced in enumerate(allowance.unplaced):
            row = self._solver.Constraint(-self._solver.infinity(), unplaced)
            for kind in np.flatnonzero((allowance.tier == tier) & (allowance.pending > 0)).tolist():
                left_out = self._variable(0.0, {kind: 1.0})
                left_out.SetUb(float(allowance.pending[kind]))
                row.SetCoefficient(left_out, 1.0)


@dataclass(frozen=True, slots=True, kw_only=True)
class LagrangianBound:
    """A lower bound on the cost of any plan that leaves no more pods unplaced than allowed.

    `prices` and `worth` are the pod prices and resource multipliers that gave the bound. `tops` is an upper bound on
    the value of any column, by node.
    """

    cost: float
    prices: Reals
    worth: Reals
    tops: Reals


class ColumnGenerator:
    """Alternates between the master LP and pricing until the bound meets the LP's cost."""

    def __init__(self, loads: Knapsacks, allowance: UnplacedAllowance) -> None:
        self._loads = loads
        self._allowance = allowance
        self.master = MasterProblem(loads, allowance)
        self._worth = np.zeros_like(loads.left)
        self._saved = (loads.own @ loads.weight).astype(np.float64)
        self._level = 0
        self.best: LagrangianBound | None = None

    def run(self, *, enough: Callable[[], bool], over: Callable[[], bool]) -> None:
        """Generate columns until the lower bound converges.

        `enough` and `over` are called before each round, and either can stop the loop by returning True.
        """
        while not enough() and not over():
            mix = self.master.solve()
            if mix is None:
                return
            added = any(self._round(prices, mix, over=over) for prices in (self._smoothed(mix), mix.prices))
            met = self.best is not None and mix.cost - self.best.cost < _MET
            if (met or not added) and not self._harder(mix, met=met):
                return

    def _harder(self, mix: MasterSolution, *, met: bool) -> bool:
        """Raise the pricing effort or the artificial costs; return whether to continue."""
        if not met and self._level < (len(_EFFORTS) - 1 if mix.whole else _AGAIN):
            self._level += 1
            return True
        self.master.raise_limits(mix)
        self._level = min(self._level, _AGAIN)
        return not mix.whole

    def _smoothed(self, mix: MasterSolution) -> Reals:
        if self.best is None:
            return mix.prices
        return np.asarray(_SMOOTH * self.best.prices + (1 - _SMOOTH) * mix.prices)

    def _round(self, prices: Reals, mix: MasterSolution, *, over: Callable[[], bool]) -> bool:
        """Price all nodes; return whether a column with negative reduced cost was added."""
        values = self._loads.values(prices)
        self._worth = multipliers(self._loads, values, self._worth)
        asked = PricingProblem(values=values, worth=self._worth, floor=self.master.worth(prices))
        found = price_columns(self._loads, asked, _EFFORTS[self._level], over=over)
        cost = self._cost(prices, found.bound)
        if self.best is None or cost > self.best.cost:
            self.best = LagrangianBound(cost=cost, prices=prices, worth=self._worth, tops=found.bound)
        return self._add(found, mix)

    def _cost(self, prices: Reals, tops: Reals) -> float:
        """Return the Lagrangian bound: the total price of all pods minus each node's best net value."""
        allowance = self._allowance
        loads = self._loads
        paid = float(prices @ loads.size)
        best = float((self._saved - tops).sum())
        cost = paid + best - _ERROR * (paid + float(np.abs(tops).sum()))
        for tier, unplaced in enumerate(allowance.unplaced):
            kinds = np.flatnonzero(allowance.tier == tier)
            highest = np.sort(np.repeat(prices[kinds], allowance.pending[kinds]))[::-1]
            cost -= float(highest[:unplaced].sum())
        return cost

    def _add(self, found: PricedColumns, mix: MasterSolution) -> bool:
        reduced = self._loads.disturbed(found.node, found.counts) - found.counts @ mix.prices - mix.nodes[found.node]
        taken = np.zeros(self._loads.nodes, dtype=np.int64)
        for at in np.lexsort((reduced, found.node)).tolist():
            node = int(found.node[at])
            if reduced[at] < -_TOLERANCE and taken[node] < _EACH:
                taken[node] += self.master.add(node, found.counts[at])
        return bool(taken.any())


class ColumnSelection:
    """A `Formulation` that selects one column per node with the fewest disruptions."""

    def __init__(self, frame: Subproblem, loads: Knapsacks, allowance: UnplacedAllowance, found: PricedColumns) -> None:
        self.builder = ModelBuilder()
        self._frame = frame
        self._loads = loads
        self._found = found
        self._chosen = list(self.builder.variables([1] * len(found.node)))
        for node in range(loads.nodes):
            self.builder.one_of([self._chosen[at] for at in np.flatnonzero(found.node == node)])
        self._cover(allowance)
        cost = loads.disturbed(found.node, found.counts)
        some = np.flatnonzero(cost)
        self.cost = Sum([self._chosen[at] for at in some], cost[some].tolist())

    def aim(self, limits: Sequence[tuple[Sum, int]], objective: Sum, _where: Ints) -> None:
        """Set the limits and the objective. No hint is given, as the model may lack the best plan's columns."""
        for total, most in limits:
            self.builder.at_most(total, most)
        self.builder.minimise(objective)

    def plan(self, values: Values) -> Ints:
        """Decode the selection into a plan; pods within a class are assigned arbitrarily."""
        loads = self._loads
        frame = self._frame
        counts = np.zeros_like(loads.own)
        chosen = np.flatnonzero(np.array([values[variable] for variable in self._chosen]))
        counts[self._found.node[chosen]] = self._found.counts[chosen]
        where = np.full(len(frame.where), NOWHERE, dtype=np.int64)
        for kind, class_ in enumerate(frame.kinds.tolist()):
            nodes = np.repeat(frame.sites, _without_surplus(counts[:, kind], loads.own[:, kind], int(loads.size[kind])))
            where[frame.prepared.classes.members(class_)[: len(nodes)]] = nodes
        return where

    def _cover(self, allowance: UnplacedAllowance) -> None:
        """Require every pod to be placed, except for as many pending pods as `UnplacedAllowance` permits."""
        counts = self._found.counts
        spare = [unplaced > 0 for unplaced in allowance.unplaced]
        out = [Sum() for _ in spare]
        for kind, (size, tier) in enumerate(zip(self._loads.size.tolist(), allowance.tier.tolist(), strict=True)):
            at = np.flatnonzero(counts[:, kind])
            variables = [self._chosen[column] for column in at]
            coefficients = counts[at, kind].tolist()
            if spare[tier] and allowance.pending[kind]:
                left_out = self.builder.variable(int(allowance.pending[kind]))
                out[tier].add(left_out)
                variables = [*variables, left_out]
                coefficients = [*coefficients, 1]
            self.builder.row(variables, coefficients, least=size, most=MOST)
        for total, unplaced in zip(out, allowance.unplaced, strict=True):
            self.builder.at_most(total, unplaced)


def _without_surplus(counts: Ints, own: Ints, size: int) -> Ints:
    """Reduce a class's pod counts by node until they add up to at most `size`.

    Arriving pods are removed before pods that stay on their node.
    """
    left = _fewer(counts, np.maximum(counts - own, 0), int(counts.sum()) - size)
    return _fewer(left, left, int(left.sum()) - size)


def _fewer(counts: Ints, spare: Ints, surplus: int) -> Ints:
    """Subtract `surplus` from `counts` in order, taking at most `spare` from each entry."""
    before = np.cumsum(spare) - spare
    return np.asarray(counts - np.clip(surplus - before, 0, spare))


class GapCloser:
    """Closes the gap between the best plan's disruptions and their lower bound.

    It raises the bound and searches for a plan with fewer disruptions, but does not try to place more pods.
    """

    def __init__(self, search: IncumbentSearch, frame: Subproblem) -> None:
        self._search = search
        self._frame = frame
        self._until = 0.0
        tables = frame.prepared.tables
        classes = frame.prepared.classes
        self._loads = build_knapsacks(frame)
        self._allowance = UnplacedAllowance(
            tier=tables.tier[frame.sample],
            pending=(classes.size - classes.run)[frame.kinds],
            unplaced=search.score.unplaced,
        )
        self._generator = ColumnGenerator(self._loads, self._allowance)
        self._least = 0

    @property
    def bound(self) -> int:
        """The lower bound on weighted disruptions for plans that place as many pods as the best one so far."""
        best = self._generator.best
        return max(self._least, 0 if best is None else math.ceil(best.cost - _ROUNDING_MARGIN))

    @property
    def proven(self) -> bool:
        """Whether the incumbent meets the bound, which proves it optimal."""
        return self._search.score.weight <= self.bound

    def generate(self, until: float) -> None:
        """Raise the bound until it converges, the incumbent is proven optimal or the time `until` is reached."""
        self._until = until
        for where in (self._frame.prepared.tables.origin, self._search.where):
            self._know(where)
        self._generator.run(enough=self._enough, over=self._over)

    def choose(self, until: float) -> None:
        """Search for a plan whose cost equals the lower bound, raising the bound by one whenever none exists.

        Each search needs few columns, because the reduced costs of a plan's columns add up to no more than the plan's
        cost minus the bound.
        """
        self._until = until
        best = self._generator.best
        for cost in range(self.bound, self._search.score.weight):
            if best is None or self._over() or not self._none_for(cost, best):
                return
            self._least = cost + 1

    def _none_for(self, cost: int, best: LagrangianBound) -> bool:
        """Search for a plan that costs at most `cost`, and return True if it is proven that none exists."""
        loads = self._loads
        floor = best.tops - (cost - best.cost + _ROUNDING_MARGIN)
        asked = PricingProblem(values=loads.values(best.prices), worth=best.worth, floor=floor)
        found = price_columns(loads, asked, PricingEffort(_KEPT // loads.nodes), over=self._over)
        complete = bool(found.complete.all())
        if complete and len(np.unique(found.node)) < loads.nodes:
            return True  # a node has no column, so no plan is this close to the bound
        if not complete or len(found.node) > _CHOICES:
            self._guess(found, best)
            return False
        return self._choice(found, cost, most=self._left()) is Status.INFEASIBLE

    def _guess(self, found: PricedColumns, best: LagrangianBound) -> None:
        """Search the columns of least reduced cost for any better plan. Failure proves nothing."""
        lack = best.tops[found.node] - found.value
        nearest = found.some(np.argsort(lack, kind="stable")[:_GUESSED])
        self._choice(nearest, self._search.score.weight - 1, most=self._left() * _GUESS)

    def _choice(self, found: PricedColumns, cost: int, *, most: float) -> Status:
        """Use CP-SAT to select one column per node, at a total cost of at most `cost`."""
        choice = ColumnSelection(self._frame, self._loads, self._allowance, found)
        return self._search.attempt(choice, [(choice.cost, cost)], choice.cost, most=most, alone=True).status

    def _left(self) -> float:
        return self._until - self._search.clock.used()

    def _know(self, where: Ints) -> None:
        """Seed the master LP with a plan's columns."""
        counts = np.zeros_like(self._loads.own)
        position = np.full(len(self._frame.prepared.classes), -1)
        position[self._frame.kinds] = np.arange(len(self._frame.kinds))
        placed = where >= 0
        np.add.at(counts, (where[placed], position[self._frame.prepared.classes.of[placed]]), 1)
        for node in range(self._loads.nodes):
            self._generator.master.add(node, counts[node])

    def _enough(self) -> bool:
        self._search.clock.charge(_ROUND_COST)
        return self.proven

    def _over(self) -> bool:
        clock = self._search.clock
        return clock.over() or clock.used() >= self._until

"""The parts of a CP-SAT model: a proto builder, the subproblem to decide, and its variables.

A subproblem lets the solver place some pods on some nodes. All other pods stay where the starting plan has them.
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from typing import Final

import numpy as np
from ortools.sat.python import cp_model

from descheduler.solver.arrays import NOWHERE, Bools, Ints, PodClasses, ProblemArrays
from descheduler.solver.constraints.affinity_order import independent_matches
from descheduler.solver.problem import Problem

Values = list[int]
Derive = Callable[[Values], int]
LEAST: Final = -(2**60)
MOST: Final = 2**60

_PLENTY: Final = 2**40


class ByMember[Constraint]:
    """Constraints of one type, indexed by the pods that they involve.

    The index saves time because a subproblem of a dozen nodes needs only about a hundred of a large cluster's thousands
    of constraints.
    """

    def __init__(self, constraints: Iterable[Constraint], members: Callable[[Constraint], Sequence[int]]) -> None:
        self._constraints = tuple(constraints)
        self._of: dict[int, list[int]] = {}
        for number, constraint in enumerate(self._constraints):
            for pod in set(members(constraint)):
                self._of.setdefault(pod, []).append(number)

    def of(self, pods: Iterable[int]) -> list[Constraint]:
        """Return the constraints that have any of these pods as a member, in their original order."""
        numbers = {number for pod in pods for number in self._of.get(pod, ())}
        return [self._constraints[number] for number in sorted(numbers)]


class ConstraintIndex:
    """A problem's constraints, indexed by the pods that they involve.

    Host ports used by only one pod are omitted. Each affinity term is paired with its result of `independent_matches`.
    """

    def __init__(self, problem: Problem) -> None:
        shared = (port for port in problem.exclusives if len(set(port.members)) > 1)
        near = zip(problem.attractions, independent_matches(problem.attractions), strict=True)
        self.budgets = ByMember(problem.budgets, lambda budget: budget.members)
        self.exclusives = ByMember(shared, lambda port: port.members)
        self.separations = ByMember(problem.separations, lambda apart: (*apart.carriers, *apart.others))
        self.attractions = ByMember(near, lambda pair: (*pair[0].carriers, *pair[0].matching))
        self.spreads = ByMember(problem.spreads, lambda even: (*even.carriers, *even.counted))


@dataclass(slots=True)
class Sum:
    """A sum of variables with coefficients, and a constant."""

    variables: list[int] = field(default_factory=list)
    coefficients: list[int] = field(default_factory=list)
    constant: int = 0

    def add(self, variable: int, coefficient: int = 1) -> None:
        self.variables.append(variable)
        self.coefficients.append(coefficient)

    def extend(self, variables: Iterable[int], coefficient: int = 1) -> None:
        for variable in variables:
            self.add(variable, coefficient)

    def plus(self, other: Sum, factor: int = 1) -> Sum:
        return Sum(
            [*self.variables, *other.variables],
            [*self.coefficients, *(factor * coefficient for coefficient in other.coefficients)],
            self.constant + factor * other.constant,
        )

    def value(self, values: Sequence[int]) -> int:
        terms = zip(self.variables, self.coefficients, strict=True)
        return self.constant + sum(coefficient * values[variable] for variable, coefficient in terms)


def sum_of(sums: Iterable[Sum]) -> Sum:
    result = Sum()
    for addend in sums:
        result = result.plus(addend)
    return result


class ModelBuilder:
    """Writes a CP-SAT proto directly, and records how to derive auxiliary variables' values for hints.

    OR-Tools' Python expressions cost ten times as much.
    """

    def __init__(self) -> None:
        self.model = cp_model.CpModel()
        self._proto = self.model.proto
        self._variables = self._proto.variables
        self._constraints = self._proto.constraints
        self.derived: list[tuple[int, Derive]] = []
        self.size = 0

    def variable(self, most: int, *, least: int = 0, derive: Derive | None = None) -> int:
        """Add an integer variable and return its index.

        `derive` computes the variable's value for a hint from the values of earlier variables.
        """
        self._variables.add().domain.extend([least, most])
        if derive is not None:
            self.derived.append((self.size, derive))
        self.size += 1
        return self.size - 1

    def variables(self, most: Iterable[int]) -> range:
        """Add one variable for each upper bound in `most`, with a lower bound of 0."""
        first = self.size
        add = self._variables.add
        for upper in most:
            add().domain.extend([0, upper])
            self.size += 1
        return range(first, self.size)

    def at_most(self, total: Sum, most: int) -> int:
        """Add `total <= most` and return the row's number."""
        return self.row(total.variables, total.coefficients, least=LEAST, most=most - total.constant)

    def row(self, variables: Sequence[int], coefficients: Sequence[int], *, least: int, most: int) -> int:
        """Add a linear row and return its number."""
        linear = self._constraints.add().linear
        linear.vars.extend(variables)
        linear.coeffs.extend(coefficients)
        linear.domain.extend([least, most])
        return len(self._constraints) - 1

    def any_of(self, literals: Sequence[int]) -> None:
        """Require at least one of the booleans to be true."""
        self._constraints.add().bool_or.literals.extend(literals)

    def at_least_if(self, literal: int, total: Sum, least: int) -> None:
        """Add `total >= least` if the literal is true. The bound is clamped, as it may exceed 64 bits."""
        constraint = self._constraints.add()
        constraint.enforcement_literal.append(literal)
        constraint.linear.vars.extend(total.variables)
        constraint.linear.coeffs.extend(total.coefficients)
        constraint.linear.domain.extend([min(max(least - total.constant, LEAST), MOST), MOST])

    def one_of(self, literals: Sequence[int]) -> None:
        self._constraints.add().exactly_one.literals.extend(literals)

    def limit(self, row: int, most: int) -> None:
        domain = self._constraints[row].linear.domain
        domain.clear()
        domain.extend([LEAST, most])

    def minimise(self, total: Sum) -> None:
        self._proto.clear_objective()
        objective = self._proto.objective
        objective.vars.extend(total.variables)
        objective.coeffs.extend(total.coefficients)
        objective.offset = float(total.constant)
        objective.scaling_factor = 1.0

    def hint(self, values: Values) -> None:
        """Give CP-SAT a starting solution. It needs a value for every variable, as a partial hint cannot be used."""
        self._proto.clear_solution_hint()
        hint = self._proto.solution_hint
        hint.vars.extend(range(len(values)))
        hint.values.extend(values)


class PreparedProblem:
    """A problem with its arrays, classes and constraints, and how many pods of each class run on each node now."""

    def __init__(self, problem: Problem, tables: ProblemArrays, classes: PodClasses) -> None:
        self.problem = problem
        self.tables = tables
        self.classes = classes
        self.concerns = ConstraintIndex(problem)
        running = tables.running
        self._keys, self._counts = np.unique(classes.keys(tables, tables.origin)[running], return_counts=True)

    def present(self, keys: Ints) -> Ints:
        """Return the number of running pods for each (class, node) key."""
        return _counts_of(keys, self._keys, self._counts)


def _counts_of(wanted: Ints, keys: Ints, counts: Ints) -> Ints:
    """Look up counts by their sorted `keys`. A key that is missing counts 0."""
    if not len(keys):
        return np.zeros_like(wanted)
    at = np.minimum(np.searchsorted(keys, wanted), len(keys) - 1)
    return np.where(keys[at] == wanted, counts[at], 0)


@dataclass(frozen=True, slots=True, kw_only=True)
class Subproblem:
    """The part of a problem that one model decides, starting from the plan `where`.

    A cell pairs a class (`kind`, an index into `kinds`) with a node (`site`, an index into `sites`). For each cell,
    `most` is the number of pods that fit and `present` the number running there now. `pods` lists the pods that the
    model may place, `free` is their mask and `count` is their number by class.
    """

    prepared: PreparedProblem
    where: Ints
    pods: Ints
    sites: Ints
    kinds: Ints
    count: Ints
    kind: Ints
    site: Ints
    most: Ints
    present: Ints
    free: Bools

    @property
    def sample(self) -> Ints:
        """One pod of each class in the subproblem."""
        return self.prepared.classes.sample[self.kinds]

    @property
    def nodes(self) -> Ints:
        """Each cell's node, as an index into the problem's nodes."""
        return self.sites[self.site]

    def concerned[Constraint](self, constraints: ByMember[Constraint]) -> list[Constraint]:
        """Return the constraints that involve a pod of this subproblem. No other constraint can be affected."""
        return constraints.of(self.pods.tolist())

    def variables(self) -> int:
        """Estimate the number of variables in this subproblem's model."""
        return int(len(self.kind) + ((self.present > 0) & (self.present < self.most)).sum() + 2 * len(self.kinds))


def full_subproblem(prepared: PreparedProblem, where: Ints) -> Subproblem:
    return build_subproblem(
        prepared, where, pods=np.ones(len(where), dtype=np.bool_), sites=np.arange(len(prepared.tables.room))
    )


def subproblem_around(prepared: PreparedProblem, where: Ints, sites: Ints, waiting: Ints) -> Subproblem:
    """Return the subproblem of some nodes, the pods planned on them and the `waiting` pods."""
    chosen = np.zeros(len(prepared.tables.room) + 1, dtype=np.bool_)
    chosen[sites] = True
    pods = chosen[where]  # the last entry is for `NOWHERE`
    pods[waiting] = True
    return build_subproblem(prepared, where, pods=pods, sites=np.sort(sites))


def build_subproblem(prepared: PreparedProblem, where: Ints, *, pods: Bools, sites: Ints) -> Subproblem:
    """Return the subproblem in which these pods may be placed on these nodes."""
    tables = prepared.tables
    classes = prepared.classes
    index = np.flatnonzero(pods)
    kinds, count = np.unique(classes.of[index], return_counts=True)
    samples = classes.sample[kinds]
    present = prepared.present(kinds[:, None] * len(tables.room) + sites[None, :])
    fits = np.full(present.shape, _PLENTY, dtype=np.int64)
    for resource in range(tables.requests.shape[1]):
        asked = tables.requests[samples, resource]
        some = asked > 0
        fits[some] = np.minimum(fits[some], tables.room[sites, resource][None, :] // asked[some][:, None])
    allowed = np.where(tables.masks[tables.mask_of[samples]][:, sites], fits, np.minimum(present, fits))
    most = np.minimum(allowed, count[:, None])
    kind, site = np.nonzero(most > 0)
    return Subproblem(
        prepared=prepared,
        where=where,
        pods=index,
        sites=sites,
        kinds=kinds.astype(np.int64),
        count=count.astype(np.int64),
        kind=kind.astype(np.int64),
        site=site.astype(np.int64),
        most=most[kind, site],
        present=present[kind, site],
        free=pods,
    )


@dataclass(frozen=True, slots=True, kw_only=True)
class ModelVariables:
    """The indices of a subproblem's CP-SAT variables.

    `put` and `stay` count the placed and the staying pods in each cell (a pod class on a node). `out` and `evict` count
    the unplaced and the evicted pods of each class.

    `stay` equals `put` if no pod can arrive in the cell, and is -1 if none runs there. `evict` equals `out` if all pods
    of the class are running, and is -1 if none is.
    """

    frame: Subproblem
    put: list[int]
    stay: list[int]
    out: list[int]
    evict: list[int]
    spare: list[int]

    def arrival(self, cell: int) -> Sum:
        """Return the number of pods that arrive in a cell (a pod class on a node), as a sum of variables."""
        put = self.put[cell]
        stay = self.stay[cell]
        if stay == put:
            return Sum()
        return Sum([put], [1]) if stay < 0 else Sum([put, stay], [1, -1])

    def values(self, where: Ints, builder: ModelBuilder) -> Values:
        """Return every variable's value for a plan that matches the starting plan outside the subproblem."""
        values = [0] * builder.size
        counts = self.counts(where)
        for cell, count in enumerate(counts.tolist()):
            values[self.put[cell]] = count
            if self.stay[cell] >= 0:
                values[self.stay[cell]] = min(count, int(self.frame.present[cell]))
        inside = np.bincount(self.frame.kind, weights=counts, minlength=len(self.out)).astype(np.int64)
        for kind, (out, evict) in enumerate(zip(self.out, self.evict, strict=True)):
            values[out] = int(self.frame.count[kind] - inside[kind])
            if evict >= 0:
                values[evict] = values[out] if evict == out else max(0, values[out] - self.spare[kind])
        for variable, derive in builder.derived:
            values[variable] = derive(values)
        return values

    def plan(self, values: Values) -> Ints:
        """Decode variable values into a plan; pods within a class are assigned arbitrarily."""
        frame = self.frame
        where = frame.where.copy()
        kinds = frame.prepared.classes.of[frame.pods]
        order = frame.pods[np.argsort(kinds, kind="stable")]
        start = np.concatenate([[0], np.cumsum(frame.count)])
        where[order] = NOWHERE
        counts = np.array([values[variable] for variable in self.put], dtype=np.int64)
        nodes = np.repeat(frame.nodes, counts)
        inside = np.bincount(frame.kind, weights=counts, minlength=len(self.out)).astype(np.int64)
        # Cells and free pods are both ordered by kind, so each kind's first pods fill its cells in order.
        first = np.repeat(start[:-1], inside)
        within = np.arange(len(nodes)) - np.repeat(np.cumsum(inside) - inside, inside)
        where[order[first + within]] = nodes
        return where

    def counts(self, where: Ints) -> Ints:
        """Return the number of pods that a plan puts in each cell (a pod class on a node)."""
        frame = self.frame
        classes = frame.prepared.classes
        tables = frame.prepared.tables
        placed = frame.pods[where[frame.pods] >= 0]
        keys, counts = np.unique(classes.keys(tables, where)[placed], return_counts=True)
        wanted = frame.kinds[frame.kind] * len(tables.room) + frame.nodes
        return _counts_of(wanted, keys, counts)


def add_variables(builder: ModelBuilder, frame: Subproblem) -> ModelVariables:
    classes = frame.prepared.classes
    most = frame.most.tolist()
    present = frame.present.tolist()
    put = list(builder.variables(most))
    stay = [
        -1 if not here else (variable if upper <= here else builder.variable(here))
        for variable, upper, here in zip(put, most, present, strict=True)
    ]
    for here, there in zip(stay, put, strict=True):
        if here not in {-1, there}:
            builder.row([here, there], [1, -1], least=LEAST, most=0)
    out = list(builder.variables(frame.count.tolist()))
    missing = classes.of[(frame.where < 0) & ~frame.free]
    beyond = np.bincount(missing, minlength=len(classes))[frame.kinds]
    # Unplaced pods count as pending first, so evicted = max(0, unplaced - pending).
    spare = (classes.size - classes.run)[frame.kinds] - beyond
    running = classes.run[frame.kinds]
    evict = [-1] * len(out)
    for kind, (able, free) in enumerate(zip(running.tolist(), spare.tolist(), strict=True)):
        if able and not free:
            evict[kind] = out[kind]
        elif able:
            evict[kind] = builder.variable(max(0, int(frame.count[kind]) - free))
            builder.row([out[kind], evict[kind]], [1, -1], least=LEAST, most=free)
    return ModelVariables(frame=frame, put=put, stay=stay, out=out, evict=evict, spare=spare.tolist())

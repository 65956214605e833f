"""A problem as NumPy arrays, with classes of interchangeable pods, lower bounds and plan scores.

A plan is an array `where` holding each pod's node. docs/design/plans.md explains the classes and the scores.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Final

import numpy as np
import numpy.typing as npt

from descheduler.solver.problem import Problem
from descheduler.solver.solution import Options

type Ints = npt.NDArray[np.int64]
type Bools = npt.NDArray[np.bool_]
type Reals = npt.NDArray[np.float64]
NOWHERE: Final = -1
_MAX_EXACT_AMOUNT: Final = 2**46  # 70 TB: sums over 100,000 pods fit into 64 bits


@dataclass(frozen=True, slots=True, kw_only=True)
class ProblemArrays:
    """A placement problem as NumPy arrays.

    `requests` has a row for each pod and `room` a row for each node. `masks[mask_of[pod]]` marks a pod's eligible
    nodes.

    `running` pods are on a node and may stay there; `leaving` pods are relief victims that must move. `origin` is a
    running pod's node. `left` is the node where a victim remains until the plan places it elsewhere. Both are `NOWHERE`
    for other pods. `home` combines the two in a list, which is faster in Python loops and is shared by all
    `ConstraintTracker` objects.

    `closed` nodes accept no new pods and are left out of the masks. If `exact` is false, amounts were rounded, so
    optimality cannot be proven.
    """

    requests: Ints
    room: Ints
    scale: Reals
    tier: Ints
    weight: Ints
    origin: Ints
    left: Ints
    home: Sequence[int]
    running: Bools
    leaving: Bools
    keep_first: Reals
    mask_of: Ints
    masks: Bools
    closed: Bools
    tiers: int
    exact: bool


def tabulate(problem: Problem) -> ProblemArrays:
    """Convert a problem to arrays. An overcommitted node is closed, and its room is raised to its current usage."""
    items = problem.items
    sites = problem.sites
    requests, room, exact = _amounts(problem)
    node = np.array([NOWHERE if item.node is None else item.node for item in items], dtype=np.int64)
    leaving = np.array([item.must_leave for item in items], dtype=np.bool_) & (node >= 0)
    np.subtract.at(room, node[leaving], requests[leaving])  # a relief victim's capacity is not freed
    origin = np.where(leaving, NOWHERE, node)
    use = np.zeros_like(room)
    np.add.at(use, origin[origin >= 0], requests[origin >= 0])
    closed = np.array([not site.accepts for site in sites], dtype=np.bool_) | (use > room).any(axis=1)
    masks, mask_of = _masks(problem, closed)
    relaxed = np.maximum(np.maximum(room, use), 0)
    left = np.where(leaving, node, NOWHERE)
    return ProblemArrays(
        requests=requests,
        room=relaxed,
        scale=1.0 / np.maximum(relaxed.max(axis=0, initial=1), 1),
        tier=np.array([item.tier for item in items], dtype=np.int64),
        weight=np.array([item.weight for item in items], dtype=np.int64),
        origin=origin,
        left=left,
        home=np.maximum(origin, left).tolist(),
        running=origin >= 0,
        leaving=left >= 0,
        keep_first=np.array([item.keep_first for item in items], dtype=np.float64),
        mask_of=mask_of,
        masks=masks,
        closed=closed,
        tiers=problem.tiers,
        exact=exact,
    )


def covers(have: Ints, asked: Ints) -> Bools:
    """Return a mask of the rows of `have` that are at least `asked` in every resource.

    The loop is over the columns, because there are far fewer of them than rows.
    """
    enough = np.ones(len(have), dtype=np.bool_)
    for resource, amount in enumerate(asked.T):
        enough &= have[:, resource] >= amount
    return enough


def fit_matrix(left: Ints, right: Ints) -> Bools:
    """Return a matrix of which rows of `left` fit into which rows of `right` in every resource."""
    enough: Bools = np.ones((len(left), len(right)), dtype=np.bool_)
    for resource in range(left.shape[1]):
        enough &= left[:, resource][:, None] <= right[:, resource][None, :]
    return enough


def distinct_rows(rows: npt.NDArray[Any]) -> tuple[Ints, Ints]:
    """Return a number for each row, shared by equal rows, and the first row of each number.

    This is ten times faster than `np.unique` along an axis.
    """
    order = np.lexsort(rows.T)
    starts = np.ones(len(rows), dtype=np.bool_)
    starts[1:] = (rows[order[1:]] != rows[order[:-1]]).any(axis=1)
    number = np.empty(len(rows), dtype=np.int64)
    number[order] = starts.cumsum() - 1
    return number, order[starts]


def free_room(tables: ProblemArrays, where: Ints) -> Ints:
    """Return the room that a plan leaves on each node."""
    free = tables.room.copy()
    placed = where >= 0
    np.subtract.at(free, where[placed], tables.requests[placed])
    return free


def shares(amounts: Ints, scale: Reals) -> Reals:
    """Return each row's size: the sum of its amounts, each as a fraction of the largest node's room."""
    total = np.zeros(len(amounts))
    for resource, factor in enumerate(scale.tolist()):
        total += amounts[:, resource] * factor
    return total


def _amounts(problem: Problem) -> tuple[Ints, Ints, bool]:
    """Return requests and room in units whose sums fit into 64 bits, and whether they are exact.

    Amounts stay exact up to 2^46. Larger nodes get a coarser unit, with requests rounded up and room rounded down.
    """
    width = len(problem.resources)
    requests = np.array([item.requests for item in problem.items], dtype=np.int64).reshape(-1, width)
    # Negative room is clipped to -1, and oversized requests to the largest room plus one, which fits nowhere either.
    # Room is capped at 2^62 so that adding one cannot overflow.
    room = np.clip(np.array([site.room for site in problem.sites], dtype=np.int64).reshape(-1, width), -1, 2**62)
    most = room.max(axis=0, initial=0)
    unit = most // _MAX_EXACT_AMOUNT + 1
    requests = -(-np.minimum(requests, most + 1) // unit)
    return requests, room // unit, bool((unit == 1).all())


def _masks(problem: Problem, closed: Bools) -> tuple[Bools, Ints]:
    """Return the distinct eligible-node masks and each pod's mask index. A victim's mask excludes its own node."""
    known: dict[tuple[int, int], int] = {}
    rows: list[Bools] = []
    same: dict[bytes, int] = {}
    mask_of = np.empty(len(problem.items), dtype=np.int64)
    for index, item in enumerate(problem.items):
        refused = item.node if item.must_leave and item.node is not None else NOWHERE
        key = (item.eligible, refused)
        if key not in known:
            row = np.zeros(len(problem.sites), dtype=np.bool_)
            row[list(problem.eligibility[item.eligible])] = True
            row &= ~closed
            if refused >= 0:
                row[refused] = False
            known[key] = same.setdefault(row.tobytes(), len(rows))
            if known[key] == len(rows):
                rows.append(row)
        mask_of[index] = known[key]
    return np.array(rows, dtype=np.bool_).reshape(len(rows), len(problem.sites)), mask_of


@dataclass(frozen=True, slots=True, kw_only=True)
class PodClasses:
    """Classes of interchangeable pods.

    Models only count the pods of each class; `assign_within_classes` picks the individual pods afterwards.

    `of[pod]` is a pod's class. For each class, `sample` is one of its pods, `size` its number of pods and `run` its
    number of running pods. `order` lists the pods class by class, and `start` is each class's offset in that list.
    """

    of: Ints
    sample: Ints
    size: Ints
    run: Ints
    order: Ints
    start: Ints

    def __len__(self) -> int:
        return len(self.sample)

    def keys(self, tables: ProblemArrays, where: Ints) -> Ints:
        """Encode each pod's class and node as one integer, for counting. Only meaningful for placed pods."""
        return self.of * len(tables.room) + where

    def members(self, which: int) -> Ints:
        return self.order[self.start[which] : self.start[which + 1]]


def classify(problem: Problem, tables: ProblemArrays) -> PodClasses:
    """Group the pods into classes of interchangeable pods.

    Pods in a class have the same requests, tier, eligible nodes and weight, and the same roles in the constraints that
    could restrict a plan. Relief victims must also be leaving the same node.
    """
    keys = np.column_stack(
        [tables.requests, tables.tier, tables.mask_of, tables.weight, tables.left, _bound_by(problem, tables)]
    )
    _, sample, of, size = np.unique(keys, axis=0, return_index=True, return_inverse=True, return_counts=True)
    of = of.reshape(-1).astype(np.int64)
    return PodClasses(
        of=of,
        sample=sample.astype(np.int64),
        size=size.astype(np.int64),
        run=np.bincount(of[tables.running], minlength=len(sample)).astype(np.int64),
        order=np.argsort(of, kind="stable").astype(np.int64),
        start=np.concatenate([[0], np.cumsum(size)]).astype(np.int64),
    )


def _bound_by(problem: Problem, tables: ProblemArrays) -> Ints:
    """Return an ID for each pod. Pods share an ID if they are in the same sets of `binding_member_sets`."""
    sets: list[list[int]] = [[] for _ in problem.items]
    for number, members in enumerate(binding_member_sets(problem, tables)):
        for member in members:
            sets[member].append(number)
    numbers: dict[tuple[int, ...], int] = {}
    return np.array([numbers.setdefault(tuple(held), len(numbers)) for held in sets], dtype=np.int64)


def binding_member_sets(problem: Problem, tables: ProblemArrays) -> Iterator[Sequence[int]]:
    """Yield the sets of pods named by constraints that could restrict a plan.

    A constraint with two roles, such as declaring a term and matching it, yields one set for each role.
    """
    disruptable: Bools = tables.running | tables.leaving
    for budget in problem.budgets:
        if budget.allowed < sum(bool(disruptable[member]) for member in budget.members):
            yield budget.members
    yield from (exclusive.members for exclusive in problem.exclusives if len(exclusive.members) > 1)
    for anti_affinity in problem.separations:
        yield anti_affinity.carriers
        yield anti_affinity.others
    for affinity in problem.attractions:
        yield affinity.carriers
        yield affinity.matching
    for spread in problem.spreads:
        yield spread.carriers
        yield spread.counted


def hopeless(tables: ProblemArrays) -> Bools:
    """Return a mask of the pods that fit on no eligible node, even if all movable pods were removed."""
    lost = np.zeros(len(tables.requests), dtype=np.bool_)
    pending = np.flatnonzero(~tables.running)
    keys = np.column_stack([tables.mask_of, tables.requests])[pending]
    distinct, of = np.unique(keys, axis=0, return_inverse=True)
    fits = [bool((tables.room[tables.masks[row[0]]] >= row[1:]).all(axis=1).any()) for row in distinct]
    lost[pending] = ~np.array(fits, dtype=np.bool_)[of.reshape(-1)]
    return lost


def least_unplaced(tables: ProblemArrays, lost: Bools) -> tuple[int, ...]:
    """Return a lower bound on the number of unplaced pods for each tier, counting all higher tiers too.

    The bound follows from resource totals alone. `lost` is the result of `hopeless`.
    """
    total = tables.room.sum(axis=0)
    return tuple(_least(tables, tables.tier <= tier, lost, total) for tier in range(tables.tiers))


def least_without_eviction(tables: ProblemArrays, lost: Bools) -> tuple[int, ...]:
    """Return the bounds of `least_unplaced` for plans that evict no pod."""
    total = tables.room.sum(axis=0) - tables.requests[tables.running].sum(axis=0)
    pending = ~tables.running
    return tuple(_least(tables, pending & (tables.tier <= tier), lost, total) for tier in range(tables.tiers))


def _least(tables: ProblemArrays, wanted: Bools, lost: Bools, total: Ints) -> int:
    requests = tables.requests[wanted & ~lost]
    fitting = [_smallest_first(requests[:, resource], int(room)) for resource, room in enumerate(total)]
    return int((wanted & lost).sum()) + len(requests) - min(fitting, default=len(requests))


def _smallest_first(amounts: Ints, room: int) -> int:
    return int(np.searchsorted(np.cumsum(np.sort(amounts)), room, side="right"))


def assign_within_classes(tables: ProblemArrays, classes: PodClasses, where: Ints) -> Ints:
    """Permute pods within their classes so that as many as possible stay on their node.

    Counts per class and node are unchanged, and disruptions can only decrease.
    """
    settled = where.copy()
    off = tables.running & (where != tables.origin)
    for which in np.unique(classes.of[off]):
        members = classes.members(int(which))
        if len(members) > 1:
            settled[members] = _assign_class(tables, members, where[members])
    return settled


def _assign_class(tables: ProblemArrays, members: Ints, places: Ints) -> Ints:
    """Assign the nodes planned for a class to its individual pods.

    Pods that already run on a planned node come first, then the other running pods, then the pending pods.
    """
    # The sort is stable, so ties follow the problem's order and runs are reproducible.
    ranked = np.lexsort((-tables.keep_first[members], ~tables.running[members]))
    left = Counter(places[places >= 0].tolist())
    origins = tables.origin[members].tolist()
    settled = np.full(len(members), NOWHERE, dtype=np.int64)
    waiting: list[int] = []
    for position in ranked.tolist():
        home = origins[position]
        if home >= 0 and left[home] > 0:
            left[home] -= 1
            settled[position] = home
        else:
            waiting.append(position)
    rest = [place for place, count in sorted(left.items()) for _ in range(count)]
    for position, place in zip(waiting, rest, strict=False):
        settled[position] = place
    return settled


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanScore:
    """A plan's unplaced pods, evicted pods and disrupted weight by tier, and its total number of disruptions."""

    unplaced: tuple[int, ...]
    evicted: tuple[int, ...]
    weights: tuple[int, ...]
    disruptions: int

    @property
    def weight(self) -> int:
        """The weighted disruptions of all tiers."""
        return sum(self.weights)


def score(tables: ProblemArrays, where: Ints) -> PlanScore:
    """Score a plan given as an array. This is a faster equivalent of `solution.tally`."""
    disturbed = tables.running & (where != tables.origin)
    unplaced = where < 0
    return PlanScore(
        unplaced=_by_tier(tables, unplaced),
        evicted=_by_tier(tables, disturbed & unplaced),
        weights=tuple(
            int(total)
            for total in np.bincount(
                tables.tier[disturbed], weights=tables.weight[disturbed].astype(np.float64), minlength=tables.tiers
            )
        ),
        disruptions=int(disturbed.sum() + (tables.leaving & ~unplaced).sum()),
    )


def _by_tier(tables: ProblemArrays, chosen: Bools) -> tuple[int, ...]:
    return tuple(np.bincount(tables.tier[chosen], minlength=tables.tiers).tolist())


def ordering(options: Options) -> Callable[[PlanScore], tuple[int, ...]]:
    """Return the key function that turns a score into the objective vector for these options."""
    frozen = options.order == "frozen"

    def key(counted: PlanScore) -> tuple[int, ...]:
        parts: list[int] = []
        for tier, unplaced in enumerate(counted.unplaced):
            parts += [unplaced] if options.evict_for_count else [counted.evicted[tier], unplaced]
            parts += [counted.weights[tier]] if frozen else []
        return tuple(parts if frozen else [*parts, counted.weight])

    return key

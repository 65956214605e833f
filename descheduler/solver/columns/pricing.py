"""The pricing step: finds each node's best columns by solving all knapsacks at once, item by item.

An item is one pod from a class of interchangeable pods (a *kind*). The item's reduced value is its value minus the
Lagrangian price of its resources. A knapsack's upper bound takes every item with a positive reduced value; a column's
*loss* is how far it falls below that bound, by choosing other items or leaving room unused. A partial column is pruned
once its loss is too large for it to reach the required value.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Final

import numpy as np

from descheduler.solver.arrays import Bools, Ints, Reals
from descheduler.solver.cpsat.variables import Subproblem

_MULTIPLIER_ROUNDS: Final = 6  # passes of coordinate descent; more gain little

_ROUNDING_MARGIN: Final = 1e-7  # allowance for floating-point error


@dataclass(frozen=True, slots=True, kw_only=True)
class Knapsacks:
    """One knapsack per node. Its items are the first, second, ... pod of each class (`kind`) on that node.

    Each class has `size` pods of the same `weight`. `own[node, kind]` of them run on a node now, and at most
    `most[node, kind]` fit there. Each item has a `kind` and nodes on which it is `allowed`. `saved[node, item]` is the
    disruption avoided if the item keeps a running pod in place.

    `sizes` (by item) and `room` (by node) are exact integers for the resources that could run out. `share` and `left`
    are the same amounts multiplied by `scale`, which makes them fractions of the largest node.
    """

    size: Ints
    weight: Ints
    own: Ints
    most: Ints
    sizes: Ints
    room: Ints
    share: Reals
    left: Reals
    scale: Reals
    kind: Ints
    allowed: Bools
    saved: Reals

    @property
    def nodes(self) -> int:
        return len(self.room)

    def values(self, prices: Reals) -> Reals:
        """Return each item's value on each node, given the price of a pod of each class."""
        return prices[self.kind][None, :] + self.saved

    def disturbed(self, node: int | Ints, counts: Ints) -> Ints:
        """Return the total weight of the running pods that a column removes from its node. Also accepts arrays."""
        own = self.own[node]
        return np.asarray((own - np.minimum(own, counts)) @ self.weight)


def build_knapsacks(frame: Subproblem) -> Knapsacks:
    tables = frame.prepared.tables
    shape = (len(frame.sites), len(frame.kinds))
    own = np.zeros(shape, dtype=np.int64)
    most = np.zeros(shape, dtype=np.int64)
    own[frame.site, frame.kind] = frame.present
    most[frame.site, frame.kind] = frame.most
    sizes = tables.requests[frame.sample]
    room = tables.room[frame.sites]
    binding = (most @ sizes > room).any(axis=0)
    sizes = sizes[:, binding]
    room = room[:, binding]
    copies = most.max(axis=0, initial=0)
    kind = np.repeat(np.arange(shape[1]), copies)
    copy = np.arange(len(kind)) - np.repeat(np.cumsum(copies) - copies, copies)
    weight = tables.weight[frame.sample]
    scale = tables.scale[binding]
    return Knapsacks(
        size=frame.count,
        weight=weight,
        own=own,
        most=most,
        sizes=sizes[kind],
        room=room,
        share=sizes[kind] * scale,
        left=room * scale,
        scale=scale,
        kind=kind,
        allowed=copy[None, :] < most[:, kind],
        saved=np.where(copy[None, :] < own[:, kind], weight[kind][None, :], 0).astype(np.float64),
    )


def multipliers(loads: Knapsacks, values: Reals, start: Reals) -> Reals:
    """Return Lagrange multipliers, by node and resource, that nearly minimise the knapsack bound.

    The bound is valid for any multipliers, so they need not be optimal.
    """
    found = start.copy()
    for _ in range(_MULTIPLIER_ROUNDS):
        for resource in range(found.shape[1]):
            found[:, resource] = _best_multiplier(loads, values, found, resource)
    return found


def _best_multiplier(loads: Knapsacks, values: Reals, found: Reals, resource: int) -> Reals:
    """Return the best multiplier for one resource while the other multipliers stay fixed.

    This is the value per unit of the first item that no longer fits, when items are taken in order of that value.
    """
    others = found.copy()
    others[:, resource] = 0.0
    worth = values - others @ loads.share.T
    share = loads.share[:, resource]
    with np.errstate(divide="ignore", invalid="ignore"):
        worth_per_share = np.where(loads.allowed & (worth > 0), worth / share, -np.inf)
    worth_per_share[:, share <= 0] = -np.inf
    order = np.argsort(-worth_per_share, axis=1, kind="stable")
    sorted_worth = np.take_along_axis(worth_per_share, order, axis=1)
    taken = np.cumsum(np.where(sorted_worth > -np.inf, share[order], 0.0), axis=1)
    over = taken > loads.left[:, resource][:, None]
    first = over.argmax(axis=1)
    critical = sorted_worth[np.arange(len(first)), first]
    return np.where(over.any(axis=1), np.maximum(critical, 0.0), 0.0)


@dataclass(frozen=True, slots=True, kw_only=True)
class UndecidedItems:
    """The knapsack items that are left to branch on, by node and step.

    Pod classes with the largest absolute reduced value come first. `forced` items are always taken.

    To break symmetry, identical items are taken in order; `first` marks the first undecided item of each class.
    `rest[node, step, resource]` is the total share of the items at that step and all later steps.
    """

    forced: Bools
    item: Ints
    is_open: Bools
    first: Bools
    reduced: Reals
    rest: Reals

    @property
    def steps(self) -> int:
        """The largest number of undecided items on any node."""
        return int(self.item.shape[1])


def undecided_items(loads: Knapsacks, reduced: Reals, gap: Reals) -> UndecidedItems:
    """Return the knapsack items to branch on: those whose reduced value is within `gap` of zero.

    Every other item is either always taken or never taken.
    """
    free = np.abs(reduced) <= gap[:, None]
    decisive = np.zeros_like(loads.most, dtype=np.float64)
    at, items = np.nonzero(free)
    np.maximum.at(decisive, (at, loads.kind[items]), np.abs(reduced[at, items]))
    # Items are ordered by kind, so a stable sort keeps equal pods together and in order.
    rank = np.where(free, -decisive[:, loads.kind] - 1e-9 * loads.kind, np.inf)
    count = free.sum(axis=1)
    item = np.argsort(rank, axis=1, kind="stable")[:, : int(count.max(initial=0))].astype(np.int64)
    is_open = np.arange(item.shape[1])[None, :] < count[:, None]
    kind = loads.kind[item]
    first = np.ones(item.shape, dtype=np.bool_)
    first[:, 1:] = kind[:, 1:] != kind[:, :-1]
    share = np.where(is_open[:, :, None], loads.share[item], 0.0)
    rest = np.zeros((loads.nodes, item.shape[1] + 1, loads.share.shape[1]))
    rest[:, :-1] = share[:, ::-1].cumsum(axis=1)[:, ::-1]
    return UndecidedItems(
        forced=reduced > gap[:, None],
        item=item,
        is_open=is_open,
        first=first,
        reduced=np.where(is_open, np.take_along_axis(reduced, item, axis=1), 0.0),
        rest=rest,
    )


@dataclass(frozen=True, slots=True)
class PricingEffort:
    """Limits on the search for columns.

    `each` is the beam width per node. Columns that fall more than `narrow` below the upper bound are not explored.
    """

    each: int
    narrow: float = np.inf


@dataclass(frozen=True, slots=True, kw_only=True)
class PricedColumns:
    """The columns found by pricing, each with its `node`, its `value` and its pod `counts` by class.

    For each node, `bound` is an upper bound on the value of any column, and `complete` says whether every column of the
    requested minimum value was found.
    """

    node: Ints
    value: Reals
    counts: Ints
    bound: Reals
    complete: Bools

    def some(self, which: Ints) -> PricedColumns:
        """Return a subset of the columns, with no node marked complete."""
        return replace(
            self,
            node=self.node[which],
            value=self.value[which],
            counts=self.counts[which],
            complete=np.zeros_like(self.complete),
        )


@dataclass(frozen=True, slots=True, kw_only=True)
class PricingProblem:
    """The input of pricing, which looks for the columns of each node that are worth at least its `floor`.

    `values` is indexed by node and item. `worth` holds the multipliers for the bound, by node and resource.
    """

    values: Reals
    worth: Reals
    floor: Reals


def price_columns(
    loads: Knapsacks, asked: PricingProblem, effort: PricingEffort, *, over: Callable[[], bool]
) -> PricedColumns:
    """Return the most valuable columns of every node.

    If `over` interrupts the search, the result has no columns and a weaker bound.
    """
    values = asked.values
    worth = asked.worth
    floor = asked.floor
    reduced = np.where(loads.allowed, values - worth @ loads.share.T, -np.inf)
    bound = (worth * loads.left).sum(axis=1) + np.where(reduced > 0, reduced, 0.0).sum(axis=1)
    wanted = np.maximum(bound - floor, 0.0) + _ROUNDING_MARGIN
    gap = np.minimum(wanted, effort.narrow)
    built = _PartialColumns(loads, undecided_items(loads, reduced, gap), worth, gap, effort.each)
    built.go(over)
    cut = np.minimum(built.cut, np.where(gap < wanted, gap, np.inf))
    counts, value = built.contents(values)
    best = floor.copy()
    np.maximum.at(best, built.node, value)
    return PricedColumns(
        node=built.node,
        value=value,
        counts=counts,
        bound=np.minimum(bound, np.maximum(best, bound - cut)) + _ROUNDING_MARGIN,
        complete=np.isinf(cut),
    )


class _PartialColumns:
    """The partial columns of all nodes.

    `_record` holds the items that branching chose for each column, as a chain of parent links.
    """

    def __init__(
        self, loads: Knapsacks, items: UndecidedItems, worth: Reals, gap: Reals, columns_per_node: int
    ) -> None:
        self._loads = loads
        self._items = items
        self._worth = worth
        self._gap = gap
        self._columns_per_node = columns_per_node
        self.cut = np.full(loads.nodes, np.inf)
        used = items.forced.astype(np.int64) @ loads.sizes
        self.node: Ints = np.flatnonzero((used <= loads.room).all(axis=1))
        self._room: Ints = (loads.room - used)[self.node]
        self._loss = np.zeros(len(self.node))
        self._record = np.full(len(self.node), -1)
        self._taken = np.ones(len(self.node), dtype=np.bool_)
        self._parents: list[Ints] = []
        self._chosen: list[Ints] = []
        self._records = 0

    def go(self, over: Callable[[], bool]) -> None:
        """Branch on every undecided item."""
        for step in range(self._items.steps):
            if over():
                self.cut[:] = 0.0
                self._keep(np.zeros(0, dtype=np.int64))
                return
            self._decide(step)
            if len(self.node) > self._columns_per_node * self._loads.nodes:
                self._drop()

    def _decide(self, step: int) -> None:
        """Branch every partial column on its node's next item."""
        node = self.node
        items = self._items
        item = items.item[:, step]
        is_open = items.is_open[:, step]
        reduced = items.reduced[:, step]
        size = self._loads.sizes[item][node]
        gap = self._gap[node]
        room = self._room - size
        lost = self._loss + np.maximum(-reduced, 0.0)[node]
        may = is_open[node] & (self._taken | items.first[:, step][node]) & (lost <= gap)
        chosen = np.flatnonzero(may & (room >= 0).all(axis=1))
        kept = self._loss + np.maximum(reduced, 0.0)[node]
        left = np.flatnonzero(kept <= gap)
        self._parents.append(self._record[chosen])
        self._chosen.append(item[node[chosen]])
        record = np.arange(self._records, self._records + len(chosen))
        self._records += len(chosen)
        self.node = np.concatenate([node[left], node[chosen]])
        self._room = np.concatenate([self._room[left], room[chosen]])
        self._loss = np.concatenate([kept[left], lost[chosen]])
        self._record = np.concatenate([self._record[left], record])
        closed = ~is_open[node[left]]
        self._taken = np.concatenate([closed & self._taken[left], np.ones(len(chosen), dtype=np.bool_)])
        self._waste(step + 1)

    def _waste(self, step: int) -> None:
        """Prune partial columns that are bound to leave too much capacity unused, whatever items are added."""
        rest = self._items.rest[:, step]
        if (rest >= self._loads.left).all():
            return
        node = self.node
        unused = np.maximum(self._room * self._loads.scale - rest[node], 0.0)
        loss = self._loss + (unused * self._worth[node]).sum(axis=1)
        self._keep(np.flatnonzero(loss <= self._gap[node]))

    def _drop(self) -> None:
        """Keep only the partial columns with the smallest losses, up to the beam width on each node."""
        order = np.lexsort((self._loss, self.node))
        node = self.node[order]
        late = np.arange(len(order)) - np.searchsorted(node, node) >= self._columns_per_node
        over = order[late]
        np.minimum.at(self.cut, self.node[over], self._loss[over])
        self._keep(order[~late])

    def _keep(self, which: Ints) -> None:
        self.node = self.node[which]
        self._room = self._room[which]
        self._loss = self._loss[which]
        self._record = self._record[which]
        self._taken = self._taken[which]

    def contents(self, values: Reals) -> tuple[Ints, Reals]:
        """Return each column's value and its number of pods of each class."""
        loads = self._loads
        forced = self._items.forced
        always = np.zeros_like(loads.most)
        np.add.at(always, (np.nonzero(forced)[0], loads.kind[np.nonzero(forced)[1]]), 1)
        counts = always[self.node]
        value = np.where(forced, values, 0.0).sum(axis=1)[self.node]
        parents = _joined(self._parents)
        chosen = _joined(self._chosen)
        record = self._record
        row = np.arange(len(self.node))
        while len(row):
            going = record >= 0
            record = record[going]
            row = row[going]
            item = chosen[record]
            counts[row, loads.kind[item]] += 1
            value[row] += values[self.node[row], item]
            record = parents[record]
        return counts, value


def _joined(parts: list[Ints]) -> Ints:
    return np.concatenate([*parts, np.zeros(0, dtype=np.int64)]).astype(np.int64)

"""Patterns of the size-based model, and the search for the most valuable ones at given prices.

A size is a request vector with a set of eligible nodes. A pattern says which pods leave a node and how many pods of
each size fit there afterwards. The room for one such pod is a *slot*. Patterns respect capacity, eligibility and
budgets, but no inter-pod constraint.
"""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final, NamedTuple

import numpy as np
import numpy.typing as npt

from descheduler.solver.arrays import NOWHERE, Bools, Ints, Reals, covers, distinct_rows, free_room, shares
from descheduler.solver.clock import SolveClock
from descheduler.solver.limits import DisruptionLimits, rank_within
from descheduler.solver.search import IncumbentSearch

_MAX_SIZES: Final = 128  # pods of rarer sizes are left unchanged
_MIN_PODS_PER_SIZE: Final = 4  # with fewer pods per size, slots are rarely useful to pods from other nodes
_MAX_DEPARTURES: Final = 8  # most pods that leave one node
_SETS: Final = 12_000  # departure sets kept of each length
_EXTENSIONS: Final = 40_000  # departure sets examined of each length, which bounds the delay of a cancellation
_TARGETS: Final = 8  # pending sizes by which departure sets are ranked
_ORDERS: Final = 6  # greedy fillings tried in a pricing round
_NEW_PATTERNS: Final = 150  # per pricing round
_EPSILON: Final = 1e-6
_SECONDS_PER_ROW: Final = 3e-8  # deterministic time charged for an array operation


class Pattern(NamedTuple):
    """A change to one node of `group`, in which some pods leave to make room for others.

    One pod of each class in `leaving` departs. `slots` lists the resulting room as (pod size, count) pairs.
    """

    group: int
    leaving: tuple[int, ...]
    slots: tuple[tuple[int, int], ...]


@dataclass(frozen=True, slots=True, kw_only=True)
class SlotPrices:
    """The LP's duals: a slot's value by size, a departure's cost by class, and a node's value by group."""

    slot: Reals
    departure: Reals
    node: Reals


class SizedCluster:
    """The cluster grouped by pod size, for placing the `pending` pods.

    `size_of` is each pod's size, -1 if the model leaves it out. `requests`, `eligible` and `supply` (the most slots
    that can be used) are by size. `groups` lists interchangeable nodes, and `residents` each node's movable pods. Nodes
    with the same `admission` value accept the same pod sizes. `runner` is a running pod of each class that has one.
    """

    def __init__(self, search: IncumbentSearch, limits: DisruptionLimits, *, pending: Bools, movable: Bools) -> None:
        tables = self.tables = search.prepared.tables
        self.classes = search.prepared.classes
        self.limits = limits
        of, sample = distinct_rows(np.column_stack([tables.requests, tables.mask_of]))
        pods = np.bincount(of[pending | movable], minlength=len(sample))
        needed = np.bincount(of[pending | (movable & (search.where != tables.origin))], minlength=len(sample)) > 0
        kept = np.lexsort((-pods, ~needed))[: min(_MAX_SIZES, np.count_nonzero(pods))]
        self.repetitive = bool(pods[kept].sum() >= max(_MIN_PODS_PER_SIZE * len(kept), pods.sum() / 2))
        number = np.full(len(sample), NOWHERE)
        number[kept] = np.arange(len(kept))
        self.size_of: Ints = number[of]
        self.requests: Ints = tables.requests[sample[kept]]
        self.eligible: Bools = tables.masks[tables.mask_of[sample[kept]]]
        self.pending: Ints = np.flatnonzero(pending & (self.size_of >= 0))
        self.supply: Ints = np.minimum(pods, np.bincount(of[pending], minlength=len(sample)) + limits.total)[kept]
        self.free = free_room(tables, tables.origin)
        self.admission = distinct_rows(np.packbits(self.eligible, axis=0).T.astype(np.int64))[0]
        self.residents = self._residents(np.flatnonzero(movable & (self.size_of >= 0)))
        self.groups = self._groups()
        self.runner: Ints = self.classes.sample.copy()
        self.runner[self.classes.of[tables.running]] = np.flatnonzero(tables.running)

    def _residents(self, pods: Ints) -> list[list[int]]:
        """List each node's pods class by class, the largest first."""
        tables = self.tables
        pods = pods[np.lexsort((self.classes.of[pods], -shares(tables.requests[pods], tables.scale)))]
        found: list[list[int]] = [[] for _ in self.free]
        for pod in pods.tolist():
            found[tables.home[pod]].append(pod)
        return found

    def _groups(self) -> list[list[int]]:
        groups: dict[tuple[int, ...], list[int]] = {}
        class_of = self.classes.of.tolist()
        for node, room in enumerate(np.column_stack([self.admission, self.free]).tolist()):
            groups.setdefault((*room, *(class_of[pod] for pod in self.residents[node])), []).append(node)
        return list(groups.values())

    def patterns_of(self, where: Ints) -> Iterator[Pattern]:
        """Return a pattern for each node that a plan changes, unless the node loses a pod that is not modelled."""
        changed = np.flatnonzero(where != self.tables.origin)
        leaving: dict[int, set[int]] = {}
        slots: dict[int, Counter[int]] = {}
        for pod in changed.tolist():
            leaving.setdefault(int(self.tables.origin[pod]), set()).add(pod)
            if self.size_of[pod] >= 0:
                slots.setdefault(int(where[pod]), Counter())[int(self.size_of[pod])] += 1
        return (
            Pattern(
                group,
                tuple(sorted(int(self.classes.of[pod]) for pod in leaving.get(node, ()))),
                tuple(sorted(slots[node].items())),
            )
            for group, nodes in enumerate(self.groups)
            for node in nodes
            if node in slots and leaving.get(node, set()).issubset(self.residents[node])
        )


class _DepartureSets(NamedTuple):
    """Sets of pods that could leave a node together, one set per row and all of the same length.

    Each row has the node's `group`, the positions of the `members` and the room that is `free` afterwards.
    """

    group: Ints
    members: Ints
    free: Ints

    def take(self, rows: Ints | Bools) -> _DepartureSets:
        return _DepartureSets(self.group[rows], self.members[rows], self.free[rows])


class PatternPricer:
    """Finds patterns that improve the LP at its current prices.

    The sets of pods that could leave a node are enumerated once. In each round, the room they free is filled greedily.

    Sets that leave the same free room share one greedy packing. Neither the enumeration nor the packing is exhaustive,
    so the LP's value is not a proven bound.
    """

    def __init__(self, cluster: SizedCluster, clock: SolveClock, random: np.random.Generator) -> None:
        self._cluster = cluster
        self._clock = clock
        self._random = random
        nodes = np.array([group[0] for group in cluster.groups])
        self._pods = np.array([pod for node in nodes for pod in cluster.residents[node]], dtype=np.int64)
        self._start = np.cumsum([0, *(len(cluster.residents[node]) for node in nodes)])
        self._class = cluster.classes.of[self._pods]
        levels = [_DepartureSets(np.arange(len(nodes)), np.zeros((len(nodes), 0), np.int64), cluster.free[nodes])]
        while len(levels) <= min(_MAX_DEPARTURES, cluster.limits.total) and not clock.over():
            levels.append(self._best(self._within_budgets(self._extended(levels[-1]))))
        if clock.over():
            del levels[1:]
        self._leaving = [self._class[level.members] for level in levels]
        self._offsets = np.cumsum([0, *(len(level.group) for level in levels)])
        self._group = np.concatenate([level.group for level in levels])
        free = np.concatenate([level.free for level in levels])
        node = nodes[self._group]
        self._room_of, first = distinct_rows(np.column_stack([free, cluster.admission[node]]))
        self._rooms = np.asfortranarray(free[first])
        self._node = node[first]
        self._fitting: dict[int, Ints] = {}
        clock.charge(len(free) * 40 * _SECONDS_PER_ROW)

    def _extended(self, sets: _DepartureSets) -> _DepartureSets:
        """Return the sets formed by adding one more pod of the same node to a set of departing pods.

        Pods are added in a fixed order, so no set is listed twice.
        """
        first = sets.members[:, -1] + 1 if sets.members.shape[1] else self._start[sets.group]
        count = self._start[sets.group + 1] - first
        count[count.cumsum() > _EXTENSIONS] = 0
        row = np.repeat(np.arange(len(count)), count)
        step = np.arange(len(row)) - (count.cumsum() - count)[row]
        added = first[row] + step
        new = (step == 0) | (self._class[added] != self._class[added - 1])
        sets = sets.take(row[new])
        added = added[new]
        freed = self._cluster.tables.requests[self._pods[added]]
        return _DepartureSets(sets.group, np.column_stack([sets.members, added]), sets.free + freed)

    def _within_budgets(self, sets: _DepartureSets) -> _DepartureSets:
        limits = self._cluster.limits
        budgets = limits.of[self._pods[sets.members]]
        within = np.ones(len(budgets), dtype=np.bool_)
        for budget in budgets[:, -1].T:
            within &= (budget == 0) | ((budgets == budget[:, None, None]).sum(axis=(1, 2)) <= limits.allowed[budget])
        return sets.take(within)

    def _best(self, sets: _DepartureSets) -> _DepartureSets:
        """Keep the best sets of departing pods for each node group.

        The best sets come closest to making room for a pending pod, while leaving the least room free.
        """
        cluster = self._cluster
        scale = self._cluster.tables.scale
        sizes, pods = np.unique(cluster.size_of[cluster.pending], return_counts=True)
        targets = cluster.requests[sizes[np.argsort(-pods, kind="stable")[:_TARGETS]]]
        missing = np.min([shares(np.maximum(asked - sets.free, 0), scale) for asked in targets], axis=0)
        key = ((4 * missing + shares(sets.free, scale)) / _EPSILON).astype(np.int64)
        return sets.take(np.argsort(rank_within(sets.group, key), kind="stable")[:_SETS])

    def patterns(self, prices: SlotPrices, *, slack: float = 0.0) -> Iterator[Pattern]:
        """Yield patterns that improve the LP, at most one for each node group.

        With `slack`, the patterns are chosen at random and include patterns that miss improving the LP by less than
        `slack`.
        """
        worth, slots = self._fill(prices.slot)
        cost = np.concatenate([prices.departure[leaving].sum(axis=1) for leaving in self._leaving])
        gain = worth[self._room_of] - cost - prices.node[self._group] + slack
        self._clock.charge(len(gain) * 3 * _SECONDS_PER_ROW)
        rows = np.flatnonzero(gain > _EPSILON)
        key = gain[rows] * self._random.random(len(rows)) if slack else gain[rows]
        rows = rows[np.argsort(-key, kind="stable")]
        best = np.sort(np.unique(self._group[rows], return_index=True)[1])
        for row in rows[best[:_NEW_PATTERNS]].tolist():
            level = int(np.searchsorted(self._offsets, row, side="right")) - 1
            leaving = self._leaving[level][row - self._offsets[level]].tolist()
            offered = tuple(pair for pair in enumerate(slots[self._room_of[row]].tolist()) if pair[1])
            yield Pattern(int(self._group[row]), tuple(sorted(leaving)), offered)

    def _fill(self, price: Reals) -> tuple[Reals, npt.NDArray[np.int32]]:
        """For each free capacity, return the value and the slots of the best of several greedy packings."""
        volume = shares(self._cluster.requests, self._cluster.tables.scale) + _EPSILON
        best = np.full(len(self._rooms), -1.0)
        slots = np.zeros((len(self._rooms), len(price)), dtype=np.int32)
        for turn in range(_ORDERS):
            # Noise breaks ties, which gives the integer program varied packings. It shrinks in later turns.
            noise = np.exp(self._random.normal(0, 0.5 ** (2 * (turn // 2) + 1), len(price)))
            key = (price + _EPSILON) * noise / (volume if turn % 2 else 1)
            steps = list(self._greedy(np.argsort(-key, kind="stable")))
            worth = np.zeros(len(best))
            for size, rooms, count in steps:
                worth[rooms] += price[size] * count
            better = worth > best + _EPSILON
            best[better] = worth[better]
            slots[better] = 0
            for size, rooms, count in steps:
                slots[rooms[better[rooms]], size] = count[better[rooms]]
            if self._clock.over():
                break
        self._clock.charge(_ORDERS * sum(len(rooms) + 1000 for rooms in self._fitting.values()) * _SECONDS_PER_ROW)
        return best, slots

    def _greedy(self, order: Ints) -> Iterator[tuple[int, Ints, Ints]]:
        """Yield each pod size in order, with the free capacities it still fits into and how many pods fit in each."""
        cluster = self._cluster
        free = self._rooms.T.copy()
        for size in order.tolist():
            if self._clock.over():
                return
            asked = cluster.requests[size]
            if size not in self._fitting:
                self._fitting[size] = np.flatnonzero(cluster.eligible[size, self._node] & covers(self._rooms, asked))
            rooms = self._fitting[size]
            resources = np.flatnonzero(asked).tolist()
            for resource in resources:
                rooms = rooms[free[resource][rooms] >= asked[resource]]
            count = np.full(len(rooms), cluster.supply[size])
            for resource in resources:
                count = np.minimum(count, free[resource][rooms] // asked[resource])
            for resource in resources:
                free[resource][rooms] -= count * asked[resource]
            yield size, rooms, count

"""What can become of a node, in terms of pod sizes, and the search for the outcomes that pay best at given prices.

A *pattern* says that a node is emptied, or which few pods leave it and how many slots of each size it then offers.
"""

import itertools
from collections import Counter
from functools import cache
from typing import Final, NamedTuple

import numpy as np

from descheduler.solver.arrays import Bools, Ints, Reals, distinct_rows
from descheduler.solver.consolidation.cluster import Cluster, usable_amounts

_EXACT_SIZES: Final = 64  # the most sizes that are kept apart
_MERGED_SIZES: Final = 40  # the most sizes after merging
_MANY_PODS: Final = 15  # on a node; if their sizes differ too, they fill the gaps without patterns
_CHOICES: Final = 25_000  # sets of pods that may leave, over all groups of nodes
_KINDS: Final = 7  # kinds of pods on a node among which those that leave are chosen
_MOST_LEAVING: Final = 3
_GAIN: Final = 1e-3  # in moves


class Pattern(NamedTuple):
    """The nodes of `group` lose the pods at the positions `leaving` of their lists, and offer `slots` by size."""

    group: int
    leaving: tuple[int, ...]
    slots: tuple[tuple[int, int], ...] = ()
    emptied: bool = False


class Sizes:
    """A cluster by pod size and by group of interchangeable nodes.

    If there are too many sizes, similar ones are merged and take their mean. `pods[node]` lists a node's pods in an
    order that is the same throughout its group.
    """

    def __init__(self, cluster: Cluster, size_of: Ints) -> None:
        self.cluster = cluster
        self.size_of = size_of
        count = np.bincount(size_of)
        self.requests: Reals = np.array([np.bincount(size_of, row[:-1]) / count for row in cluster.requests])
        mask_of = np.zeros(len(count), dtype=np.int64)
        mask_of[size_of] = cluster.tables.mask_of
        self._eligible: Bools = cluster.masks[mask_of]
        bulk = (cluster.price @ self.requests)[size_of]
        may_leave = cluster.movable[:-1] & (cluster.most_departures[cluster.tables.origin] > 0)
        pinned = (~may_leave).tolist()
        weights = cluster.tables.weight.tolist()
        # Sorted by their kind, a node's pods begin with the largest that can move.
        kinds = list(zip(pinned, (-bulk).tolist(), size_of.tolist(), weights, strict=True))
        self.pods = [sorted(pods, key=kinds.__getitem__) for pods in cluster.residents]
        self._area = distinct_rows(np.packbits(self._eligible, axis=0).T)[0]
        margins = np.array([margin.room for margin in cluster.margins], dtype=np.float64)
        rooms = usable_amounts(cluster.room, cluster.requests)
        candidate = np.isin(range(cluster.nodes), cluster.candidates)
        alike = distinct_rows(np.vstack([rooms, self._area, candidate, cluster.weight, cluster.closed, *margins]).T)[0]
        groups: dict[object, list[int]] = {}
        for node, pods in enumerate(self.pods):
            groups.setdefault((alike[node], *(kinds[pod] for pod in pods)), []).append(node)
        self.groups = list(groups.values())
        self._list_choices([tuple(kinds[pod] for pod in self.pods[nodes[0]]) for nodes in self.groups])

    @staticmethod
    def of(cluster: Cluster) -> Sizes | None:
        """Return the cluster by sizes, or None if patterns do not suit it."""
        size_of = cluster.size_of
        samples = cluster.samples
        # A request counts by its root, so that large pods are told apart more finely than small ones.
        roots = np.sqrt(cluster.price[:, None] * cluster.requests[:, samples])
        most = _EXACT_SIZES
        for steps in (32, 24, 16, 12, 8, 6, 4, 3, 2, 0):
            if size_of.max(initial=0) < most:
                return Sizes(cluster, size_of)
            if not steps or len(size_of) > _MANY_PODS * cluster.nodes:
                break
            rows = np.vstack([np.ceil(roots / roots.max() * steps), cluster.tables.mask_of[samples]])
            size_of = distinct_rows(rows.T)[0][cluster.size_of]
            most = _MERGED_SIZES
        return None

    def _list_choices(self, groups: list[tuple[tuple[bool, float, int, int], ...]]) -> None:
        """List the sets of pods that may leave each group's nodes, and the distinct rooms that they leave free."""
        cluster = self.cluster
        most = min(_MOST_LEAVING, cluster.consolidation.max_departures)
        runs = [tuple(min(most, count) for kind, count in Counter(kinds).items() if not kind[0]) for kinds in groups]
        starts = [[0, *itertools.accumulate(Counter(kinds).values())] for kinds in groups]
        for kinds in range(_KINDS, -1, -1):
            if sum(len(_subsets(run[:kinds], most)) for run in runs) <= _CHOICES:
                break
        positions = [
            np.where(subsets[..., 0] < 0, -1, np.array(start)[subsets[..., 0]] + subsets[..., 1])
            for run, start in zip(runs, starts, strict=True)
            for subsets in (_subsets(run[:kinds], most),)
        ]
        self._positions = np.concatenate(positions)
        self._group = np.repeat(np.arange(len(groups)), [len(group_positions) for group_positions in positions])
        self._leaving = np.concatenate(
            [
                np.array([*self.pods[nodes[0]], -1])[group_positions]
                for nodes, group_positions in zip(self.groups, positions, strict=True)
            ]
        )
        node = np.array([nodes[0] for nodes in self.groups])[self._group]
        free = usable_amounts(cluster.free[:, node] + cluster.requests[:, self._leaving].sum(axis=2), cluster.requests)
        self._room_of, first = distinct_rows(np.vstack([free, self._area[node]]).T)
        self._rooms = free[:, first]
        self._open = self._eligible[:, node[first]]
        for rooms, requests in zip(self._rooms, self.requests, strict=True):
            self._open &= rooms >= requests[:, None]

    @property
    def work(self) -> int:
        """Return the effort of `best_patterns`, in placements."""
        return 3 * len(self._open) + self._open.size // 2_000 + len(self._group) // 500

    def best_patterns(self, slot: Reals, node: Reals, count: int, random: np.random.Generator) -> list[Pattern]:
        """Return up to `count` patterns that gain most, given the price of a slot by size and of a node by group."""
        # Rooms are filled greedily in three orders, each of which sets a slot's price against another measure of size.
        scale = self.cluster.price * random.uniform(0.2, 1, len(self.requests))
        bulk = scale @ self.requests + 1e-9
        worth, slots = self._fill(slot, np.argsort(-slot / bulk**0.99))
        for key in (slot / (self.requests * scale[:, None] + 1e-9).max(axis=0), slot / bulk ** random.uniform(0, 1)):
            other, others = self._fill(slot, np.argsort(-key * random.uniform(0.95, 1, len(key))))
            better = other > worth
            slots[:, better] = others[:, better]
            worth = np.maximum(worth, other)
        departure = np.append(slot[self.size_of] + self.cluster.tables.weight, 0)
        gain = worth[self._room_of] - departure[self._leaving].sum(axis=1) - node[self._group]
        paying = np.flatnonzero(gain > _GAIN)
        paying = paying[np.argsort(-gain[paying], kind="stable")]
        best = paying[np.sort(np.unique(self._group[paying], return_index=True)[1])][:count]
        return [
            Pattern(
                group,
                tuple(at for at in leaving if at >= 0),
                tuple((size, pods) for size, pods in enumerate(offered) if pods),
            )
            for group, leaving, offered in zip(
                self._group[best].tolist(),
                self._positions[best].tolist(),
                slots[:, self._room_of[best]].T.tolist(),
                strict=True,
            )
        ]

    def _fill(self, slot: Reals, order: Ints) -> tuple[Reals, Ints]:
        """Fill each room with the sizes in this order. Return each room's worth, and its slots by size."""
        left = self._rooms.copy()
        slots = np.zeros(self._open.shape, dtype=np.int64)
        worth = np.zeros(left.shape[1])
        for size in order[slot[order] > _GAIN].tolist():
            request = self.requests[:, size, None]
            if request.any() and len(rooms := (self._open[size] & (left >= request).all(axis=0)).nonzero()[0]):
                asked = request[:, 0] > 0
                pods = np.floor((left[:, rooms][asked] / request[asked]).min(axis=0))
                left[:, rooms] -= request * pods
                slots[size, rooms] = pods
                worth[rooms] += slot[size] * pods
        return worth, slots


@cache
def _subsets(counts: tuple[int, ...], most: int) -> Ints:
    """Return the ways to take up to `most` pods from kinds with these counts, as rows of (kind, number) or (-1, 0)."""
    found = [
        [(kind, kinds[:at].count(kind)) for at, kind in enumerate(kinds)] + [(-1, 0)] * (_MOST_LEAVING - taken)
        for taken in range(most + 1)
        for kinds in itertools.combinations_with_replacement(range(len(counts)), taken)
        if all(kinds.count(kind) <= counts[kind] for kind in kinds)
    ]
    return np.array(found, dtype=np.int64)

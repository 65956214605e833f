"""Local search over the choice of nodes: empty one more, exchange one for others, or undo a move that made room."""

from collections.abc import Callable
from typing import Final

import numpy as np

from descheduler.solver.arrays import Bools, Ints
from descheduler.solver.consolidation.bounds import Knapsack
from descheduler.solver.consolidation.placing import Placer

_BATCH: Final = 4_000  # pods that are placed together; if time runs out, only the last batch is lost
_FAILURES: Final = 40  # nodes in a row that cannot be emptied before a pass ends
_FILL_DISPLACEMENTS: Final = 100  # for a batch
_FEW: Final = 6  # displacements in a quick attempt to empty a node
_DOUBLINGS: Final = 6  # of those, at most, in a hard attempt
_IN_EXCHANGE: Final = 3  # nodes tried in place of one that is kept


class NodeSearch:
    """Changes a plan by whole nodes. `ranking` lists the candidates, by their position, in the order to try them."""

    def __init__(self, placer: Placer, knapsack: Knapsack) -> None:
        self._placer = placer
        self._knapsack = knapsack
        self._packing = placer.packing
        self._cluster = placer.cluster
        self._random = placer.random
        self._candidates = self._cluster.candidates
        self.ranking: Ints = np.arange(len(self._candidates))
        self._failures = np.zeros(len(self._candidates))

    @property
    def chosen(self) -> Bools:
        return ~self._packing.stays[self._candidates]

    def fill(self) -> Bools:
        """Empty the first candidates that the totals allow, and return a mask of those that were tried.

        The pods of many nodes are placed together, largest first. Constraints may be left broken.
        """
        knapsack = self._knapsack
        tried = np.zeros(len(self._candidates), dtype=np.bool_)
        left = knapsack.limits - knapsack.uses @ self.chosen
        for at in self._open().tolist():
            if (knapsack.uses[:, at] <= left).all():
                left = left - knapsack.uses[:, at]
                tried[at] = True
        planned = self._candidates[self.ranking[tried[self.ranking]]].tolist()
        self._placer.avoided[planned] = True
        waiting: list[int] = []
        for node in planned:
            if self.may_empty(node) and not self._placer.is_over():
                waiting += self._packing.empty(node)
            if len(waiting) >= _BATCH or node == planned[-1]:
                self._placer.place_or_give_up(waiting, min(len(waiting) // 4, _FILL_DISPLACEMENTS))
                self._packing.commit()
                waiting = []
        self._placer.avoided[:] = False
        self._failures += tried & ~self.chosen
        return tried

    def add_each(self) -> None:
        """Try to empty each further candidate once, until many in a row have failed."""
        failures = 0
        fitting = self._knapsack.fitting(self.chosen)
        hopeless = np.zeros(len(self._candidates), dtype=np.bool_)
        for at in self._open().tolist():
            if failures >= _FAILURES or self._placer.is_over():
                return
            if not fitting[at] or hopeless[at]:
                continue
            if self.add(at, _FEW):
                failures = 0
                fitting = self._knapsack.fitting(self.chosen)
                self._packing.commit()
            else:
                failures += 1
                hopeless |= self._no_easier(at)

    def _no_easier(self, at: int) -> Bools:
        """Return the candidates with a pod like this one's largest or larger, if that fits into no free room."""
        cluster = self._cluster
        packing = self._packing
        like = np.zeros(self._cluster.nodes, dtype=np.bool_)
        for pod in sorted(cluster.residents[self._candidates[at]], key=cluster.bulk.__getitem__)[-1:]:
            request = cluster.requests[:, pod, None]
            mask = cluster.tables.mask_of[pod]
            if not (cluster.masks[mask] & packing.stays & (packing.free >= request).all(axis=0)).any():
                larger = (cluster.requests[:, :-1] >= request).all(axis=0) & (cluster.tables.mask_of == mask)
                like[cluster.tables.origin[larger]] = True
        return like[self._candidates]

    def add(self, at: int, displacements: int) -> bool:
        """Empty one more candidate if that is possible with so many displacements."""
        packing = self._packing
        node = int(self._candidates[at])
        self._placer.work += 1
        mark = packing.mark()
        if self.may_empty(node) and self._placer.place_all(packing.empty(node), displacements) and packing.holds(mark):
            return True
        packing.undo(mark)
        self._failures[at] += 1
        return False

    def grow(self) -> None:
        """Try hard to empty one more node."""
        if len(options := self._open()):
            self.add(self._pick(options), int(_FEW * 2 ** self._random.uniform(0, _DOUBLINGS)))

    def exchange(self) -> None:
        """Keep one emptied node and try to empty others instead."""
        if len(emptied := self.ranking[self.chosen[self.ranking]]):
            self._unless_worse(lambda: self._exchange(int(emptied[-1 - self._early(len(emptied))])))

    def trim(self) -> None:
        """Return a pod that made room to its node, and find other places for the pods that had that room."""
        if pods := self._packing.making_room():
            self._trim(pods[int(self._random.integers(len(pods)))], _FEW)

    def trim_all(self) -> None:
        """Return the pods that made room to their nodes where nothing has to be displaced for that."""
        for pod in self._packing.making_room():
            if pod in self._packing.away and not self._placer.is_over():
                self._trim(pod, 0)

    def _trim(self, pod: int, displacements: int) -> None:
        self._unless_worse(lambda: self._placer.place_all(self._placer.send_home(pod), displacements))

    def _exchange(self, kept: int) -> bool:
        packing = self._packing
        node = int(self._candidates[kept])
        before = packing.score
        packing.keep(node)
        if not all(packing.ties.allow(pod, node, node) for pod in self._cluster.residents[node]):
            return False
        for _ in range(_IN_EXCHANGE):
            options = self._open()
            options = options[options != kept]
            if not len(options) or packing.score > before:
                break
            self.add(self._pick(options), _FEW)
        return True

    def _unless_worse(self, change: Callable[[], bool]) -> None:
        packing = self._packing
        self._placer.work += 2
        mark = packing.mark()
        before = packing.score
        if not (change() and packing.score >= before and packing.holds(mark)):
            packing.undo(mark)
        packing.commit()

    def _open(self) -> Ints:
        """Return the candidates that the totals still allow, in the order to try them."""
        return self.ranking[self._knapsack.fitting(self.chosen)[self.ranking]]

    def _pick(self, options: Ints) -> int:
        """Return one of the first options, passing over those that have often failed."""
        lateness = (np.arange(len(options)) + 3) * (1 + self._failures[options])
        return int(options[np.argmin(lateness * self._random.uniform(0.2, 1, len(options)))])

    def _early(self, count: int) -> int:
        """Return a random position below `count`, most often an early one."""
        return int(count * self._random.random() ** 3)

    def may_empty(self, node: int) -> bool:
        """Whether the budgets and every `minDomains` allow emptying one more node."""
        packing = self._packing
        home = self._cluster.home
        leaving = [pod for pod in packing.pods_on(node) if home[pod] == node]
        return not self._cluster.exceeded_budget(leaving, packing.allowed) and not any(
            area.depends_on(node) for area in packing.ties.areas
        )

"""Puts a plan's moves into an order in which each finds its destination free and breaks no constraint."""

from collections import defaultdict
from collections.abc import Iterator
from typing import Final, NamedTuple

import numpy as np

from descheduler.solver.consolidation.packing import Packing, Score
from descheduler.solver.consolidation.placing import Placer
from descheduler.solver.consolidation.problem import Move

_LONGEST_CHAIN: Final = 100  # of moves that make room for each other; a longer one is made in several passes
_PARTNERS: Final = 20  # pods on either side with which a pod that cannot move tries to exchange destinations


class OrderedPlan(NamedTuple):
    """A valid plan: the emptied nodes, cheapest first, and the moves in order."""

    nodes: tuple[int, ...] = ()
    moves: tuple[Move, ...] = ()
    score: Score = Score(0, 0, 0)


def put_in_order(placer: Placer) -> OrderedPlan:
    """Return the placer's plan with its moves in order, after giving up the moves that no order was found for."""
    packing = placer.packing
    while True:
        _keep_needed_nodes(packing)
        replay = _Replay(packing)
        if not (wrong := replay.run() or list(_breaking_rules(packing))):
            packing.commit()
            return OrderedPlan(tuple(replay.nodes), tuple(replay.moves), packing.score)
        # Each round leaves fewer emptied nodes or fewer pods that make room, so the loop ends.
        waiting = [other for pod in wrong if pod in packing.away for other in placer.send_home(pod)]
        placer.place_or_give_up(waiting, 0)


def _keep_needed_nodes(packing: Packing) -> None:
    """Keep the least valuable nodes while a margin or a `minDomains` needs them."""
    margins = packing.cluster.margins
    for node in reversed(_cheapest_first(packing)):
        short = any(spare < 0 < margin.room[node] for margin, spare in zip(margins, packing.spare, strict=True))
        if short or any(area.lacks(node) for area in packing.ties.areas):
            packing.keep(node)


def _breaking_rules(packing: Packing) -> Iterator[int]:
    """Yield moved pods to give up because the finished plan breaks a constraint or a margin."""
    for tie in packing.ties.all:
        if (moved := packing.away.keys() & tie.pods) and not tie.holds():
            yield max(moved, key=lambda pod: (not packing.stays[packing.cluster.home[pod]], pod))
    if min(packing.spare, default=0) < 0:
        yield next(reversed(packing.away))


def _cheapest_first(packing: Packing) -> list[int]:
    """Return the emptied nodes: closed ones first, then by the cost of their moves over their weight.

    The moves that make room on a node are shared among the pods that arrive there.
    """
    cluster = packing.cluster
    nodes = np.flatnonzero(~packing.stays)
    pods = np.fromiter(packing.away, dtype=np.int64)
    places = np.array([packing.where[pod] for pod in packing.away], dtype=np.int64)
    shares = packing.departures[places] / np.bincount(places, minlength=cluster.nodes)[places]
    cost = (cluster.cost + np.bincount(cluster.tables.origin[pods], shares, cluster.nodes))[nodes]
    weight = cluster.weight[nodes]
    ordered: list[int] = nodes[np.lexsort((-weight, cost / weight, ~cluster.closed[nodes]))].tolist()
    return ordered


class _Replay:
    """Carries out a plan's moves from the start, node by node. A move that cannot be made yet is tried again later."""

    def __init__(self, packing: Packing) -> None:
        self._packing = packing
        self._cluster = packing.cluster
        self.nodes = _cheapest_first(packing)
        self.moves: list[Move] = []
        self._left = dict(packing.away)
        self._leaving: dict[int, list[int]] = defaultdict(list)
        for pod in self._left:
            self._leaving[self._cluster.home[pod]].append(pod)
        # On a node that gives up no pods, there is room at every step if there is in the end.
        self._free = {node: self._cluster.free[:, node].copy() for node in self._leaving if packing.stays[node]}

    def run(self) -> list[int]:
        """Make all moves that can be made, and return the pods of the others."""
        packing = self._packing
        home = self._cluster.home
        for pod in self._left:
            packing.ties.change(pod, packing.where[pod], home[pod])
        for node in self.nodes:
            pods = self._leaving[node]
            while len(left := [pod for pod in pods if not self._move(pod, node, ())]) < len(pods):
                pods = left
        while self._left and (self._move_the_rest() or self._exchange_destinations()):
            pass
        for pod in self._left:
            packing.ties.change(pod, home[pod], packing.where[pod])
        return list(self._left)

    def _move_the_rest(self) -> bool:
        before = len(self._left)
        home = self._cluster.home
        for pod in list(self._left):
            if self.nodes:
                self._move(pod, self.nodes[-1] if self._packing.stays[home[pod]] else home[pod], ())
        return len(self._left) < before

    def _move(self, pod: int, serves: int, path: tuple[int, ...]) -> bool:
        """Make a move if it is possible, after those that free its room. `path` are the nodes that wait for it."""
        if pod not in self._left:
            return True
        packing = self._packing
        home = self._cluster.home[pod]
        node = self._packing.where[pod]
        leaving = iter(self._leaving.get(node, ()) if node not in path and len(path) < _LONGEST_CHAIN else ())
        while not self._is_possible(pod, node):
            if (other := next(leaving, None)) is None:
                return False
            self._move(other, serves, (*path, home))
        if node in self._free:
            self._free[node] -= self._cluster.requests[:, pod]
        if home in self._free:
            self._free[home] += self._cluster.requests[:, pod]
        packing.ties.change(pod, home, node)
        del self._left[pod]
        self.moves.append(Move(pod, node, serves))
        return True

    def _is_possible(self, pod: int, node: int) -> bool:
        fits = node not in self._free or bool((self._free[node] >= self._cluster.requests[:, pod]).all())
        return fits and self._packing.ties.allow(pod, self._cluster.home[pod], node)

    def _exchange_destinations(self) -> bool:
        """Let pods of one size exchange destinations where that allows a move, as when replicas would trade zones."""
        packing = self._packing
        home = self._cluster.home
        before = len(self._left)
        by_size: dict[int, list[int]] = defaultdict(list)
        for pod in self._left:
            by_size[int(self._cluster.size_of[pod])].append(pod)
        for pods in by_size.values():
            for at, pod in enumerate(pods):
                for other in pods[max(0, at - _PARTNERS) : at + _PARTNERS]:
                    if pod in self._left and other in self._left and self._can_exchange(pod, other):
                        self._exchange(pod, other)
                        self._move(pod, self.nodes[-1] if packing.stays[home[pod]] else home[pod], ())
        return len(self._left) < before

    def _can_exchange(self, pod: int, other: int) -> bool:
        packing = self._packing
        home = self._cluster.home
        node = self._packing.where[other]
        return (
            bool(self.nodes)
            and home[pod] != node
            and home[other] != packing.where[pod]
            and self._is_possible(pod, node)
        )

    def _exchange(self, pod: int, other: int) -> None:
        packing = self._packing
        home = self._cluster.home
        for mover, old, new in (
            (pod, packing.where[pod], packing.where[other]),
            (other, packing.where[other], packing.where[pod]),
        ):
            packing.ties.change(mover, home[mover], old)
            packing.move(mover, new)
            packing.ties.change(mover, new, home[mover])

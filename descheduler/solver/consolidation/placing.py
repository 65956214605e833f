"""Finds nodes for waiting pods, largest first. A pod that fits nowhere displaces others, which then wait in turn.

This is an ejection pool: a pod that keeps failing to fit becomes dearer to displace, which leads out of cycles.
"""

import heapq
import itertools
from collections.abc import Iterable
from typing import Final

import numpy as np

from descheduler.solver.arrays import NOWHERE, Bools, Ints, Reals
from descheduler.solver.clock import SolveClock
from descheduler.solver.consolidation.cluster import covers
from descheduler.solver.consolidation.packing import Packing

_BEST_FIT: Final = 0.2  # how much a tight fit counts against keeping a node's resources in proportion
_MOVE: Final = 0.2  # what one more move costs, in average pods displaced
_NODES: Final = 64  # among which the one to displace pods from is chosen
_SAMPLED: Final = 8  # pods of each such node
_BASE: Final = 0.01  # what displacing even the smallest pod costs, in average pods
_STEP: Final = 0.2  # by how much of its size a pod becomes dearer to displace whenever it does not fit
_DISPLACED: Final = 4  # most pods that one pod displaces
_SUBSETS: Final = np.array(
    [row for row in itertools.product((0.0, 1.0), repeat=_SAMPLED) if 0 < sum(row) <= _DISPLACED]
).T
_COMPARED: Final = 300  # most nodes with room among which a pod's node is chosen
_PLENTY: Final = 1e6  # pods, as far as a resource is concerned that a node does not have
_WORK_PER_SECOND: Final = 12_000  # placements
_DISPLACING: Final = 8  # the work of displacing, in placements
_POLL: Final = 100  # work between looks at the clock


class Placer:
    """Places the waiting pods of a plan. Nodes in `avoided` receive pods only if no other has room.

    `work` counts the effort in a way that does not depend on the machine, so that runs are repeatable. It stops
    early enough to leave `seconds_per_move` for each move of the plan.
    """

    def __init__(self, packing: Packing, clock: SolveClock, random: np.random.Generator) -> None:
        self.packing = packing
        self.cluster = packing.cluster
        self.random = random
        self.avoided: Bools = np.zeros(self.cluster.nodes, dtype=np.bool_)
        self.work = self._charged = 0
        self.seconds_per_move = 0.0
        self._clock = clock
        self._over = False
        self._failures: Reals = np.ones(len(self.cluster.bulk))
        self._origin: Ints = np.append(self.cluster.tables.origin, NOWHERE)
        self._move_cost: Reals = _MOVE * np.append(self.cluster.tables.weight, 0)
        self._per_pod: Reals = 1 / self.cluster.mean_request[:, None]
        self._absent: Reals = np.where(self.cluster.room > 0, 0.0, _PLENTY)
        self._bulk = self.cluster.bulk.tolist()

    def is_over(self) -> bool:
        """Whether the time is up or the solve was cancelled."""
        if self.work - self._charged >= _POLL:
            self._clock.charge((self.work - self._charged) / _WORK_PER_SECOND)
            self._charged = self.work
            self._over = self._clock.left() <= self.seconds_per_move * len(self.packing.away)
        return self._over

    def place_all(self, pods: Iterable[int], displacements: int) -> bool:
        """Place these waiting pods, displacing others at most so many times. On failure, some are left waiting."""
        queue = self._queue(pods)
        self._failures[:] = 1
        while queue:
            _, pod = heapq.heappop(queue)
            if not self._place(pod):
                displacements -= 1
                if displacements < 0 or not self._displace_for(pod, queue):
                    return False
        return True

    def place_or_give_up(self, pods: Iterable[int], displacements: int) -> None:
        """Place these waiting pods. If one finds no node, keep the node that it is from."""
        queue = self._queue(pods)
        self._failures[:-1] = np.where(self.cluster.closed[self._origin[:-1]], _PLENTY, 1)  # closed nodes come first
        while queue:
            _, pod = heapq.heappop(queue)
            if self.packing.where[pod] >= 0 or self._place(pod):
                continue
            displacements -= 1
            if displacements < 0 or not self._displace_for(pod, queue):
                for other in self.send_home(pod):
                    heapq.heappush(queue, (-self._bulk[other], other))

    def send_home(self, pod: int) -> list[int]:
        """Return a pod to its node, which then stays. Return the pods that had arrived there and must now wait."""
        packing = self.packing
        home = self.cluster.home[pod]
        if not packing.stays[home]:
            packing.keep(home)
            self.avoided[home] = False
            return []
        packing.move(pod, home)
        arrivals = [other for other in packing.pods_on(home) if self.cluster.home[other] != home]
        arrivals.sort(key=self._bulk.__getitem__)
        waiting = []
        while packing.free[:, home].min() < 0:
            enough = (other for other in arrivals if (packing.free[:, home] >= -self.cluster.requests[:, other]).all())
            waiting.append(next(enough, arrivals[-1]))
            arrivals.remove(waiting[-1])
            packing.move(waiting[-1], NOWHERE)
        return waiting

    def _queue(self, pods: Iterable[int]) -> list[tuple[float, int]]:
        return sorted((-self._bulk[pod], pod) for pod in pods)

    def _place(self, pod: int) -> bool:
        """Put a waiting pod into free room, on its own node if that stays."""
        self.work += 1
        packing = self.packing
        home = self.cluster.home[pod]
        request = self.cluster.requests[:, pod, None]
        if self.is_over():
            return False
        fits = covers(packing.free, request[:, 0])
        if packing.stays[home] and fits[home] and packing.ties.allow(pod, home, home):
            packing.move(pod, home)
            return True
        fits &= packing.destinations(pod)
        nodes = self._preferred(pod, fits).nonzero()[0]
        if len(nodes) > _COMPARED:
            nodes = nodes[self.work % (step := len(nodes) // _COMPARED + 1) :: step]
        if len(nodes) > 1:
            # A node is worth the number of average pods that it can still take.
            before = packing.free.take(nodes, axis=1) * self._per_pod + self._absent.take(nodes, axis=1)
            after = (before - request * self._per_pod).min(axis=0)
            loss = before.min(axis=0) - after + _BEST_FIT * np.sqrt(np.abs(after))
            nodes = nodes[loss.argmin() :]
        if len(nodes):
            packing.move(pod, int(nodes[0]))
        return bool(len(nodes))

    def _preferred(self, pod: int, nodes: Bools) -> Bools:
        """Narrow a pod's nodes, as long as any remain: outside a margin that is short, not avoided, and in its zone.

        A move within a topology domain changes no count, so it can be made in any order.
        """
        for margin, spare in zip(self.cluster.margins, self.packing.spare, strict=True):
            if spare < 0 and margin.partial and (outside := nodes > margin.inside).any():
                nodes = outside
        if (wanted := nodes > self.avoided).any():
            nodes = wanted
        for tie in self.packing.ties.of.get(pod, ()):
            if (domain := tie.beside(self.cluster.home[pod])) is not None and (near := nodes[domain]).any():
                nodes = np.zeros_like(nodes)
                nodes[domain] = near
        return nodes

    def _displace_for(self, pod: int, queue: list[tuple[float, int]]) -> bool:
        """Put a waiting pod where it displaces the least, and add the displaced pods to the queue."""
        self.work += _DISPLACING
        packing = self.packing
        cluster = self.cluster
        if self.is_over():
            return False
        self._failures[pod] += _STEP
        nodes = self._nearly_fitting(pod)
        costs, choices = self._cheapest_displacements(pod, nodes)
        for at in np.argsort(costs)[:_DISPLACED].tolist():
            node = int(nodes[at])
            displaced = [other for other in choices[at].tolist() if other >= 0]
            leaving = [other for other in displaced if cluster.home[other] == node]
            if np.isfinite(costs[at]) and not cluster.exceeded_budget(leaving, packing.allowed):
                for other in displaced:
                    packing.move(other, NOWHERE)
                    heapq.heappush(queue, (-self._bulk[other], other))
                packing.move(pod, node)
                return True
        return False

    def _nearly_fitting(self, pod: int) -> Ints:
        """Return a random sample of a pod's destinations that favours those with the least room missing."""
        packing = self.packing
        home = self.cluster.home[pod]
        request = self.cluster.requests[:, pod, None]
        allowed = packing.destinations(pod) & (self.cluster.room >= request).all(axis=0)
        allowed[home] = packing.stays[home] and packing.ties.allow(pod, home, home)
        nodes = allowed.nonzero()[0]
        if len(nodes) <= _NODES:
            return nodes
        missing = self.cluster.price @ np.maximum(request - packing.free.take(nodes, axis=1), 0)
        nearest: Ints = nodes[np.argpartition(missing * self.random.random(len(nodes)), _NODES)[:_NODES]]
        return nearest

    def _cheapest_displacements(self, pod: int, nodes: Ints) -> tuple[Reals, Ints]:
        """Return for each node the cost of making room for a pod, which may be infinite, and the pods to displace."""
        packing = self.packing
        cluster = self.cluster
        rows = np.arange(len(nodes))[:, None]
        departures = cluster.most_departures[nodes] - packing.departures[nodes] + (nodes == cluster.home[pod])
        pods = packing.slots[nodes]
        usable = cluster.movable[pods] & ((self._origin[pods] != nodes[:, None]) | (departures > 0)[:, None])
        likeness = np.minimum(cluster.bulk[pods] / (cluster.bulk[pod] + _BASE), 1) + self.random.random(pods.shape)
        pods = np.where(usable, pods, NOWHERE)[rows, np.argsort(-likeness * usable, axis=1)[:, :_SAMPLED]]
        subsets = _SUBSETS[: pods.shape[1]]
        resident = self._origin[pods] == nodes[:, None]
        prices = (cluster.bulk[pods] + _BASE) * self._failures[pods] * self.random.uniform(0.9, 1.1, pods.shape)
        costs = (prices + resident * self._move_cost[pods]) @ subsets
        possible = resident @ subsets <= departures[:, None]
        for requests, free in zip(cluster.requests, packing.free, strict=True):
            possible &= requests[pods] @ subsets >= (requests[pod] - free[nodes])[:, None]
        costs = np.where(possible, costs, np.inf)
        best = costs.argmin(axis=1)
        return costs[rows[:, 0], best], np.where(subsets.T[best], pods, NOWHERE)

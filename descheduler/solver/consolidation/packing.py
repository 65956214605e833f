"""The search's mutable plan: which nodes are emptied and where each pod is, with an undo log."""

from collections.abc import Iterable, Mapping
from typing import Final, NamedTuple

import numpy as np

from descheduler.solver.arrays import NOWHERE, Bools, Ints, Reals, distinct_rows
from descheduler.solver.consolidation.cluster import Cluster
from descheduler.solver.consolidation.ties import PodConstraints

_NODE: Final = -1  # in the undo log, in place of a pod


class Score(NamedTuple):
    """How good a plan is; larger is better. `saving` is the weight of the moved pods, negated."""

    closed: int
    weight: int
    saving: int


class Packing:
    """A plan under construction. Each pod is on a node with room for it, or `NOWHERE` while it waits for one.

    Constraints count a waiting pod on its original node, because it runs there until it moves. `slots` has a row of
    pods for each node, padded with `NOWHERE`. `away` are the pods that have left their node, in the order in which they
    found another. `spare` is what remains of each margin, and `allowed` of each budget.
    """

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.ties = PodConstraints(cluster.problem, cluster.home)
        self.where = list(cluster.home)
        self.free: Reals = cluster.free.copy()
        self.stays: Bools = np.ones(cluster.nodes, dtype=np.bool_)
        self.departures: Ints = np.zeros(cluster.nodes, dtype=np.int64)
        self.away: dict[int, None] = {}
        self.allowed = list(cluster.allowed)
        self.spare = [margin.spare for margin in cluster.margins]
        self.emptied = self.cost = self._closed = self._weight = 0
        self._count = [len(pods) for pods in cluster.residents]
        self.slots: Ints = np.full((cluster.nodes, max(self._count, default=0) + 1), NOWHERE)
        self._slot = [0] * len(self.where)
        for node, pods in enumerate(cluster.residents):
            self.slots[node, : len(pods)] = pods
            for slot, pod in enumerate(pods):
                self._slot[pod] = slot
        self._weights = cluster.tables.weight.tolist()
        inside = [np.zeros(cluster.nodes, dtype=np.bool_), *(margin.inside for margin in cluster.margins)]
        self._pools = distinct_rows(np.array(inside).T)[0].tolist()  # equal for nodes that count in the same margins
        self._log: list[tuple[int, int]] = []

    @property
    def score(self) -> Score:
        return Score(self._closed, self._weight, -self.cost)

    def pods_on(self, node: int) -> list[int]:
        pods: list[int] = self.slots[node, : self._count[node]].tolist()
        return pods

    def making_room(self) -> list[int]:
        """Return the pods that leave a node that stays."""
        nodes = np.flatnonzero(self.stays & (self.departures > 0)).tolist()
        return [pod for node in nodes for pod in self.cluster.residents[node] if pod in self.away]

    def mark(self) -> int:
        """Return a checkpoint for `undo`."""
        return len(self._log)

    def commit(self) -> None:
        """Forget all checkpoints."""
        self._log.clear()

    def undo(self, mark: int) -> None:
        """Undo every change since the checkpoint `mark`."""
        while len(self._log) > mark:
            pod, node = self._log.pop()
            if pod == _NODE:
                self._toggle(node)
            else:
                self._put(pod, node)

    def move(self, pod: int, node: int) -> None:
        self._log.append((pod, self.where[pod]))
        self._put(pod, node)

    def empty(self, node: int) -> list[int]:
        """Choose a node for removal, and return the pods that were on it and now wait."""
        pods = self.pods_on(node)
        for pod in pods:
            self.move(pod, NOWHERE)
        self._log.append((_NODE, node))
        self._toggle(node)
        return pods

    def keep(self, node: int) -> None:
        """Keep a node that was chosen for removal, with all its pods."""
        self._log.append((_NODE, node))
        self._toggle(node)
        for pod in self.cluster.residents[node]:
            self.move(pod, node)

    def adopt(self, nodes: Iterable[int], places: Mapping[int, int]) -> None:
        """Switch to the plan that empties these nodes, and has these pods in these places and the others at home."""
        for node in set(np.flatnonzero(~self.stays).tolist()).symmetric_difference(nodes):
            self._toggle(node)
        for pod in [*self.away, *places]:
            if (node := places.get(pod, self.cluster.home[pod])) != self.where[pod]:
                self._put(pod, node)
        self.commit()

    def destinations(self, pod: int) -> Bools:
        """Return a mask of the other nodes that a waiting pod may go to, if they have room."""
        cluster = self.cluster
        home = self.cluster.home[pod]
        nodes: Bools = cluster.masks[cluster.tables.mask_of[pod]] & self.stays
        nodes[home] = False
        for tie in self.ties.of.get(pod, ()):
            tie.narrow(pod, home, nodes)
        for margin, spare in zip(cluster.margins, self.spare, strict=True):
            if margin.partial and spare < margin.request[pod] and not margin.inside[home]:
                nodes &= ~margin.inside
        if self.stays[home]:
            nodes[self._waiting_for(home)] = False
        return nodes

    def holds(self, mark: int) -> bool:
        """Whether the margins hold, and the constraints of the pods moved since `mark`. No pod may be waiting."""
        ties = {tie for pod, _ in self._log[mark:] for tie in self.ties.of.get(pod, ())}
        return min(self.spare, default=0) >= 0 and all(tie.holds() for tie in ties)

    def _waiting_for(self, node: int) -> list[int]:
        """Return the nodes that stay and whose pods need room on `node`, directly or through other such nodes.

        A pod from `node` must not go to any of them, or the moves would wait for each other in a circle.
        """
        home = self.cluster.home
        found = {node}
        queue = [node]
        for current in queue:
            for pod in self.pods_on(current):
                if (source := home[pod]) not in found and self.stays[source]:
                    found.add(source)
                    queue.append(source)
        return queue

    def _toggle(self, node: int) -> None:
        cluster = self.cluster
        by = 1 if self.stays[node] else -1
        self.stays[node] = by < 0
        self.emptied += by
        self._closed += by * bool(cluster.closed[node])
        self._weight += by * int(cluster.weight[node])
        for at, margin in enumerate(cluster.margins):
            self.spare[at] -= by * margin.room[node]
        for area in self.ties.areas:
            area.count_node(node, -by)

    def _put(self, pod: int, new: int) -> None:
        cluster = self.cluster
        old = self.where[pod]
        home = self.cluster.home[pod]
        self.where[pod] = new
        if old >= 0:
            self._take_off(pod, old)
        if new >= 0:
            self._put_on(pod, new)
        self.away.pop(pod, None)
        if new != home:
            self.away[pod] = None
        if leaves := (old == home) - (new == home):
            self.departures[home] += leaves
            self.cost += leaves * self._weights[pod]
            for budget in cluster.budgets_of.get(pod, ()):
                self.allowed[budget] -= leaves
        old = home if old < 0 else old
        new = home if new < 0 else new
        if old != new:
            self.ties.change(pod, old, new)
            if self._pools[old] != self._pools[new]:
                for at, margin in enumerate(cluster.margins):
                    if margin.inside[old] != margin.inside[new]:
                        self.spare[at] += margin.request[pod] if margin.inside[old] else -margin.request[pod]

    def _take_off(self, pod: int, node: int) -> None:
        self.free[:, node] += self.cluster.requests[:, pod]
        last = self._count[node] = self._count[node] - 1
        other = self.slots[node, self._slot[pod]] = self.slots[node, last]
        self._slot[other] = self._slot[pod]
        self.slots[node, last] = NOWHERE

    def _put_on(self, pod: int, node: int) -> None:
        self.free[:, node] -= self.cluster.requests[:, pod]
        slot = self._slot[pod] = self._count[node]
        if slot == self.slots.shape[1]:
            self.slots = np.pad(self.slots, ((0, 0), (0, slot // 4 + 1)), constant_values=NOWHERE)
        self.slots[node, slot] = pod
        self._count[node] += 1

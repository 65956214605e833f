"""Models of how Cluster Autoscaler and Karpenter remove nodes, restated from their sources. Neither buys a node here.

Both predict by first fit whether a node's pods fit elsewhere. The scheduler then places them, largest first, on the
emptiest node or, if it packs, on the fullest. Where that would strand a pod, the prediction is taken instead.
"""

from typing import Final, Literal, NamedTuple

import numpy as np

from descheduler.solver.arrays import Ints
from descheduler.solver.problem import Problem

Scheduler = Literal["spreading", "packing"]

_THRESHOLD: Final = 0.5  # Cluster Autoscaler's --scale-down-utilization-threshold
_PREFIX: Final = 100  # nodes that Karpenter considers together


class Removal(NamedTuple):
    """How many nodes were removed, and how many moves that took. A pod may move more than once."""

    nodes: int
    moves: int


class _Cluster:
    """Nodes and pods by their CPU alone, which can only favour the autoscalers."""

    def __init__(self, problem: Problem, scheduler: Scheduler) -> None:
        self._scheduler = scheduler
        self.capacity = np.array([site.room[0] for site in problem.sites], np.int64)
        self.free = self.capacity.copy()
        self.pods: dict[int, list[int]] = {node: [] for node in range(len(problem.sites))}
        for item in problem.items:
            self.pods[item.node or 0].append(item.requests[0])
            self.free[item.node] -= item.requests[0]
        self.removal = Removal(0, 0)

    def can_remove(self, nodes: list[int]) -> bool:
        """Whether the pods of these nodes fit on the others by first fit."""
        return self._place(nodes, None) is not None

    def remove(self, nodes: list[int]) -> None:
        """Remove nodes for which `can_remove` holds."""
        places = self._place(nodes, self._scheduler) or self._place(nodes, None) or []
        for node in nodes:
            del self.pods[node]
            self.free[node] = -1
        for pod, node in places:
            self.pods[node].append(pod)
            self.free[node] -= pod
        self.removal = Removal(self.removal.nodes + len(nodes), self.removal.moves + len(places))

    def _place(self, nodes: list[int], scheduler: Scheduler | None) -> list[tuple[int, int]] | None:
        free, places = self.free.copy(), []
        free[nodes] = -1
        for pod in sorted((pod for node in nodes for pod in self.pods[node]), reverse=True):
            fitting: Ints = np.flatnonzero(free >= pod)
            if not len(fitting):
                return None
            cores = free[fitting]
            node = int(
                fitting[0 if scheduler is None else cores.argmax() if scheduler == "spreading" else cores.argmin()]
            )
            free[node] -= pod
            places.append((pod, node))
        return places


def cluster_autoscaler(problem: Problem) -> Removal:
    """Go once through the nodes, emptiest first, and remove each that is at most half requested, if its pods fit."""
    cluster = _Cluster(problem, "spreading")
    for node in np.argsort(-cluster.free / cluster.capacity, kind="stable").tolist():
        if cluster.free[node] >= (1 - _THRESHOLD) * cluster.capacity[node] and cluster.can_remove([node]):
            cluster.remove([node])
    return cluster.removal


def karpenter(problem: Problem, scheduler: Scheduler) -> Removal:
    """Remove the longest prefix of the nodes with the fewest pods, or else the first single one, while there is any."""
    cluster = _Cluster(problem, scheduler)
    while True:
        order = sorted(cluster.pods, key=lambda node: len(cluster.pods[node]))
        nodes = _longest_prefix(cluster, order) or next(([node] for node in order if cluster.can_remove([node])), [])
        if not nodes:
            return cluster.removal
        cluster.remove(nodes)


def _longest_prefix(cluster: _Cluster, order: list[int]) -> list[int]:
    low, high, found = 2, min(_PREFIX, len(order)), 0
    while low <= high:
        middle = (low + high) // 2
        if cluster.can_remove(order[:middle]):
            found, low = middle, middle + 1
        else:
            high = middle - 1
    return order[:found]

"""Draws clusters with one overloaded node that only moves between several nodes can cure.

The search that accepts a cluster knows nothing of the solver. It tries every sequence of a few moves.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from typing import Final

import numpy as np

from evaluation.recorded.clusters import CORES, NAMESPACES
from evaluation.recorded.traces import STEP
from policies.values.signals import Floats
from simulator.estimate.history import ClusterHistory, Indices

NODES: Final = 5
REQUESTED: Final = 0.9
_PODS_PER_NODE: Final = 6
_OVERLOAD: Final = (1.05, 1.2)  # the demand of the first node
_OTHER_LOADS: Final = (0.45, 0.85)
_PROTECTED: Final = 0.2
_CURED: Final = 0.97 * CORES  # of the first node; a little below 100%, so that noise does not decide
_FULLEST: Final = 0.88 * CORES  # of a node that takes a pod; likewise below 90%
_MOST_MOVES: Final = 3
_PAST_SLOTS: Final = 4


@dataclass(frozen=True, slots=True, kw_only=True)
class _Pods:
    """The pods of a cluster, each of which is a Deployment. Requests and use are in cores."""

    node: Indices
    requests: Floats
    use: Floats
    movable: Indices

    def is_cured(self, places: Indices) -> bool:
        """Return whether the overload has ended, and every node that took a pod has room for it."""
        load = np.bincount(places, self.use, NODES)
        taking = np.setdiff1d(places[places != self.node], [0])
        return bool(load[0] <= _CURED and (load[taking] <= _FULLEST).all() and (self._free(places) >= 0).all())

    def surges_cure(self, places: Indices, pods: Indices, *, moves: int) -> bool:
        """Return whether at most so many of these pods can cure it, if each new pod must fit while the old one runs."""
        if self.is_cured(places):
            return True
        return moves > 0 and any(
            self.surges_cure(after, pods[pods != pod], moves=moves - 1) for pod, after in self._surges(places, pods)
        )

    def exchange_cures(self) -> bool:
        """Return whether two pods can cure it by trading places, if both may be evicted first."""
        for leaving in self.movable[self.node[self.movable] == 0]:
            for coming in self.movable[self.node[self.movable] != 0]:
                places = self.node.copy()
                places[[leaving, coming]] = places[[coming, leaving]]
                if self.is_cured(places):
                    return True
        return False

    def _surges(self, places: Indices, pods: Indices) -> Iterator[tuple[int, Indices]]:
        for at, node in np.argwhere(self.requests[pods, None] <= self._free(places)):
            if places[pods[at]] != node:
                after = places.copy()
                after[pods[at]] = node
                yield pods[at], after

    def _free(self, places: Indices) -> Floats:
        return CORES - np.bincount(places, self.requests, NODES)


@cache
def draw_stuck(seed: int, *, room_to_surge: bool, slots: int) -> ClusterHistory:
    """Draw until moves off the first node cannot cure it, but other moves can. The load never changes.

    With `room_to_surge`, three surges are enough. Without, they are not, but two pods could trade places.
    """
    random = np.random.default_rng([seed, room_to_surge])
    while True:
        pods = _draw_pods(random)
        on_first_node = pods.movable[pods.node[pods.movable] == 0]
        if pods.surges_cure(pods.node, on_first_node, moves=_MOST_MOVES):
            continue
        if not (room_to_surge or pods.exchange_cures()):
            continue
        if pods.surges_cure(pods.node, pods.movable, moves=_MOST_MOVES) == room_to_surge:
            return _as_history(pods, slots=slots)


def _draw_pods(random: np.random.Generator) -> _Pods:
    free = random.dirichlet(np.full(NODES, 2.0)) * (1 - REQUESTED) * NODES
    loads = np.array([random.uniform(*_OVERLOAD), *random.uniform(*_OTHER_LOADS, NODES - 1)])
    sizes = random.lognormal(0, 0.7, (NODES, _PODS_PER_NODE))
    use = sizes * random.lognormal(0, 0.7, sizes.shape)
    return _Pods(
        node=np.repeat(np.arange(NODES), _PODS_PER_NODE),
        requests=np.floor(1000 * _shared_out(sizes, 1 - free)) / 1000,
        use=_shared_out(use, loads),
        movable=np.flatnonzero(random.random(sizes.size) >= _PROTECTED),
    )


def _shared_out(weights: Floats, shares: Floats) -> Floats:
    """Divide a share of each node's cores among its pods."""
    cores: Floats = weights * (CORES * shares / weights.sum(axis=1))[:, None]
    return cores.ravel()


def _as_history(pods: _Pods, *, slots: int) -> ClusterHistory:
    numbers = np.arange(len(pods.node))
    return ClusterHistory(
        allocatable=np.full((NODES, 1), float(CORES)),
        requests=pods.requests[:, None],
        demand=np.tile(pods.use, (_PAST_SLOTS + slots, 1)),
        node=pods.node,
        workload=numbers,
        movable=np.isin(numbers, pods.movable),
        start=_PAST_SLOTS,
        step=STEP,
        namespace=numbers % NAMESPACES,
    )

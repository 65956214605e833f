"""The state of the fast model while it runs: where the pods are, and what was measured.

A strategy acts at the start of a slot and sees only what was measured in earlier slots.
"""

from dataclasses import dataclass
from typing import Final

import numpy as np

from policies.buoyancy.saturation import TOLERANCE, Flags
from policies.values.signals import Floats
from simulator.estimate.history import ClusterHistory, Indices, fill_gaps

NOWHERE: Final = -1


@dataclass(frozen=True, slots=True, kw_only=True)
class Move:
    """One eviction. `checked` is the node that the rule had in mind."""

    slot: int
    pod: int
    source: int
    destination: int
    checked: int = NOWHERE


class Strategy:
    """A way of moving pods. This base class moves nothing, like a cluster without Bayplan."""

    def act(self, cluster: ModelCluster) -> None:
        """Read the newest measurements and move pods, once per slot."""

    def pod_moved(self, cluster: ModelCluster, pod: int, destination: int) -> None:
        """Take note that a pod is about to leave `cluster.node[pod]`."""


class ModelCluster:
    """The cluster during one run.

    `use` holds each pod's cores in the last slot, and `load` each node's used share, including the moves since.
    `workload_use` (cores per replica) and `node_load` have a row for each slot before `now`. Use never exceeds a node's
    capacity, so a full node hides how much its pods lack. `demand` and `node_demand` hold the truth, which no real rule
    knows.
    """

    def __init__(self, history: ClusterHistory, strategy: Strategy, *, seed: int = 0) -> None:
        self.history = history
        self.strategy = strategy
        self.random = np.random.default_rng(seed)
        self.now = history.start
        self.cores = history.cores
        slots = len(history.demand)
        nodes = len(self.cores)
        # A pod that was never measured is assumed to use its request, and stays where it is.
        self.demand = fill_gaps(history.demand, history.requests[:, 0])
        self.movable = history.movable & np.isfinite(history.demand).any(axis=0)
        self._background = np.zeros((slots, nodes)) if history.background is None else fill_gaps(history.background, 0)
        self.node = history.node.copy()
        self.replicas = np.bincount(history.workload)
        self.created = np.full(len(self.node), -np.inf)  # by pod, the slot in which it was last replaced
        self.times_moved = np.zeros(len(self.node), np.intp)  # since the pod's last rollout
        self.free = history.allocatable.astype(np.float64)
        np.subtract.at(self.free, self.node, history.requests)
        self.siblings = np.zeros((history.workloads, nodes), np.int32)
        np.add.at(self.siblings, (history.workload, self.node), 1)
        self.moves: list[Move] = []
        self.places = np.zeros((slots, len(self.node)), np.int32)
        self.node_demand, self.node_load = np.zeros((2, slots, nodes))
        self.workload_use = np.zeros((slots, history.workloads))
        self.workload_use[: self.now] = [self._per_replica(use) for use in self.demand[: self.now]]
        self.use = self.demand[self.now - 1]
        self.load = np.minimum(self._demand_by_node(self.now - 1), 1.0)
        self.node_load[: self.now] = self.load  # where the pods were earlier is not known

    def run(self) -> None:
        for self.now in range(self.now, len(self.demand)):  # noqa: B020  # the attribute is the clock
            self.begin_slot()
            self._measure()

    def begin_slot(self) -> None:
        self.strategy.act(self)

    def pods_on(self, node: int) -> Indices:
        return np.flatnonzero(self.node == node)

    def fits(self, pods: int | Indices) -> Flags:
        """Return by node whether kube-scheduler's filters admit a pod. For several pods, return one row each."""
        history = self.history
        room: Flags = np.asarray((history.requests[pods][..., None, :] <= self.free + TOLERANCE).all(axis=-1))
        return room if history.allowed is None else room & history.allowed[history.workload[pods]]

    def sum_by_node(self, rows: Floats) -> Floats:
        width = rows.shape[1]
        cells = (self.node[:, None] * width + np.arange(width)).ravel()
        return np.asarray(np.bincount(cells, rows.ravel(), len(self.cores) * width), np.float64).reshape(-1, width)

    def evict(self, pod: int, destination: int, *, checked: int) -> None:
        """Replace a pod, and record the move."""
        source = int(self.node[pod])
        self.replace(pod, destination)
        self.moves.append(Move(slot=self.now, pod=pod, source=source, destination=int(self.node[pod]), checked=checked))

    def replace(self, pod: int, destination: int) -> None:
        """Start a pod anew. If no node has room, it takes its predecessor's place."""
        self.created[pod] = self.now
        self.times_moved[pod] += 1
        if destination == NOWHERE:
            return
        self.strategy.pod_moved(self, pod, destination)
        for node, sign in ((self.node[pod], -1), (destination, 1)):
            self.free[node] -= sign * self.history.requests[pod]
            self.load[node] += sign * self.use[pod] / self.cores[node]
            self.siblings[self.history.workload[pod], node] += sign
        self.node[pod] = destination

    def _demand_by_node(self, slot: int) -> Floats:
        cores = np.bincount(self.node, self.demand[slot], len(self.cores)) + self._background[slot]
        shares: Floats = cores / self.cores
        return shares

    def _per_replica(self, use: Floats) -> Floats:
        return np.bincount(self.history.workload, use) / np.maximum(self.replicas, 1)

    def _measure(self) -> None:
        now = self.now
        self.places[now] = self.node
        self.node_demand[now] = self._demand_by_node(now)
        self.use = self.demand[now] / np.maximum(self.node_demand[now], 1.0)[self.node]
        self.workload_use[now] = self._per_replica(self.use)
        self.node_load[now] = np.minimum(self.node_demand[now], 1.0)
        self.load = self.node_load[now].copy()

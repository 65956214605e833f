"""The checks that the fast model applies: eviction limits, a moved pod's cool-down, pod age and the replica floor.

All other safety checks depend on the pod alone, so the caller folds them into `ClusterHistory.movable`.
"""

import math

import numpy as np

from policies.buoyancy.saturation import Flags
from policies.eviction.checks.history import cool_down_seconds
from policies.model.eviction import Eviction, Limit
from simulator.estimate.cluster import ModelCluster, Move
from simulator.estimate.history import Indices


class ModelChecks:
    """Decides which pods a policy's `eviction` section lets go, given the moves so far."""

    def __init__(self, cluster: ModelCluster, eviction: Eviction) -> None:
        self._cluster = cluster
        self._eviction = eviction
        history = cluster.history
        namespaces = history.workload if history.namespace is None else history.namespace[history.workload]
        self._groups = {"workload": history.workload, "namespace": namespaces, "cluster": np.zeros_like(namespaces)}
        spare = cluster.replicas[history.workload] > eviction.min_ready_replicas
        self._movable = cluster.movable & (spare | eviction.surge.enabled)

    def evictable(self, pods: Indices) -> Indices:
        """Return those of the pods that may be evicted now."""
        allowed = self._movable[pods] & np.array([self._rested(pod) for pod in pods.tolist()], np.bool_)
        for limit in self._eviction.limits:
            allowed &= self._within(limit, pods)
        return pods[allowed]

    def moves_within(self, seconds: float) -> list[Move]:
        """Return the moves of the last `seconds`, rounded up to whole slots."""
        cluster = self._cluster
        first = cluster.now - math.ceil(seconds / cluster.history.step)
        count = len(cluster.moves)
        while count and cluster.moves[count - 1].slot > first:
            count -= 1
        return cluster.moves[count:]

    def _within(self, limit: Limit, pods: Indices) -> Flags:
        moves = self.moves_within(limit.window)
        if limit.scope == "node":
            groups = self._cluster.node[pods]
            used = np.array([move.source for move in moves], np.intp)
        else:
            groups = self._groups[limit.scope][pods]
            used = self._groups[limit.scope][[move.pod for move in moves]]
        allowed = limit.for_size(len(self._cluster.node)).max if limit.scope == "cluster" else limit.max
        within: Flags = (groups[:, None] == used).sum(axis=1) < allowed
        return within

    def _rested(self, pod: int) -> bool:
        """Return whether a pod is past its cool-down, which grows with each move in a row."""
        cluster = self._cluster
        times = int(cluster.times_moved[pod])
        rest = cool_down_seconds(self._eviction.cool_down, times=times) if times else 0.0
        age = (cluster.now - cluster.created[pod]) * cluster.history.step
        return bool(age > 0 and age >= max(rest, self._eviction.min_pod_age))

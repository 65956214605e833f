"""Other tools restated for the fast model, and a rule that knows the future.

Each follows its project's description. None has Bayplan's safety checks, and all leave protected workloads alone.
"""

from dataclasses import dataclass
from typing import Final

import numpy as np

from evaluation.recorded.placing import PlacingStrategy, RiskStrategy, least_allocated
from policies.buoyancy.saturation import Flags
from policies.values.signals import Floats
from simulator.estimate.cluster import ModelCluster
from simulator.estimate.history import Indices

_TAINT_POINTS: Final = 300  # kube-scheduler's TaintToleration
_KOORDINATOR_ESTIMATE: Final = 0.85  # of a new pod's request
_KOORDINATOR_PER_NODE: Final = 2
_TRIMARAN_SLOTS: Final = 3  # 15 minutes
_TRIMARAN_ESTIMATE: Final = 1.5
_AHEAD: Final = (96 * np.linspace(0, 1, 48) ** 2).astype(np.intp)  # eight hours, the nearer slots more densely


def _movable_on(cluster: ModelCluster, node: int) -> Indices:
    pods = cluster.pods_on(node)
    return pods[cluster.movable[pods]]


def _fullest_first(load: Floats, *, above: float) -> list[int]:
    return [node for node in np.argsort(-load, kind="stable").tolist() if load[node] > above]


@dataclass(frozen=True, kw_only=True)
class LowNodeUtilization(PlacingStrategy):
    """The plugin of kubernetes-sigs/descheduler, by measured use and with `nodeFit`.

    It evicts any pods from nodes above `high` while those below `low` have room. With `deviation` both thresholds are
    distances from the mean. With `taints`, a PreferNoSchedule taint keeps new pods off the nodes above `high`.
    """

    low: float
    high: float
    deviation: bool = False
    taints: bool = False

    def act(self, cluster: ModelCluster) -> None:
        """Evict pods in random order, and leave their placement to kube-scheduler."""
        load, (low, high) = cluster.load.copy(), self._thresholds(cluster)
        room = ((high - load) * cluster.cores)[load <= low].sum()
        for node in _fullest_first(load, above=high):
            for pod in cluster.random.permutation(_movable_on(cluster, node)).tolist():
                if load[node] <= high or room <= 0:
                    break
                fits = cluster.fits(pod)
                if fits.sum() > fits[node]:
                    load[node] -= cluster.use[pod] / cluster.cores[node]
                    room -= cluster.use[pod]
                    self.evict(cluster, pod, steer=False)

    def score(self, cluster: ModelCluster, pod: int, feasible: Flags) -> Floats:  # noqa: ARG002  # as the base class
        """Add the points of nodes without the taint."""
        untainted = cluster.load <= self._thresholds(cluster)[1]
        return least_allocated(cluster, pod) + _TAINT_POINTS * self.taints * untainted

    def _thresholds(self, cluster: ModelCluster) -> tuple[float, float]:
        mean = float(cluster.load.mean())
        return (mean - self.low, mean + self.high) if self.deviation else (self.low, self.high)


@dataclass(frozen=True, kw_only=True)
class Koordinator(PlacingStrategy):
    """Koordinator's pair: the score of LoadAwareScheduling, and the descheduler's LowNodeLoad."""

    low: float
    high: float

    def act(self, cluster: ModelCluster) -> None:
        """Evict the smallest pod that suffices from each node above `high`, if a node below `low` could take it."""
        cool = cluster.load < self.low
        for node in _fullest_first(cluster.load, above=self.high) if cool.any() else ():
            for _ in range(_KOORDINATOR_PER_NODE):
                pods, excess = _movable_on(cluster, node), (cluster.load[node] - self.high) * cluster.cores[node]
                stays_cool = cluster.load + cluster.use[pods, None] / cluster.cores <= self.high
                pods = pods[(cluster.fits(pods) & cool & stays_cool).any(axis=1)]
                if excess <= 0 or not len(pods):
                    break
                use = cluster.use[pods]
                at = np.where(use >= excess, use, np.inf).argmin() if use.max() >= excess else use.argmax()
                self.evict(cluster, int(pods[at]))

    def score(self, cluster: ModelCluster, pod: int, feasible: Flags) -> Floats:  # noqa: ARG002  # as the base class
        """Add the percentage of each node that would remain unused."""
        after = cluster.load + _KOORDINATOR_ESTIMATE * cluster.history.requests[pod, 0] / cluster.cores
        return np.asarray(least_allocated(cluster, pod) + np.floor(100 * np.maximum(1 - after, 0)))


@dataclass(frozen=True, kw_only=True)
class TargetLoadPacking(PlacingStrategy):
    """Trimaran's score that fills nodes up to `target` and then spreads. It replaces LeastAllocated."""

    target: float

    def score(self, cluster: ModelCluster, pod: int, feasible: Flags) -> Floats:  # noqa: ARG002  # as the base class
        """Return points that rise up to the target, and fall beyond it."""
        recent, target = cluster.node_load[cluster.now - _TRIMARAN_SLOTS : cluster.now], self.target
        after = recent.mean(axis=0) + cluster.load - recent[-1]
        after += _TRIMARAN_ESTIMATE * cluster.history.requests[pod, 0] / cluster.cores
        over, under = target * np.maximum(1 - after, 0) / (1 - target), (1 - target) * after / target + target
        return np.asarray(np.round(100 * np.where(after > target, over, under)))


class LoadVariationRiskBalancing(PlacingStrategy):
    """Trimaran's score by the mean and standard deviation of load. It replaces LeastAllocated."""

    def score(self, cluster: ModelCluster, pod: int, feasible: Flags) -> Floats:  # noqa: ARG002  # as the base class
        """Return more points for a lower mean plus standard deviation."""
        recent = cluster.node_load[cluster.now - _TRIMARAN_SLOTS : cluster.now]
        mean = np.minimum(recent.mean(axis=0) + cluster.history.requests[pod, 0] / cluster.cores, 1)
        points: Floats = np.round(100 - 50 * (mean + recent.std(axis=0)))
        return points


class Clairvoyant(RiskStrategy):
    """Bayplan's rule, knowing the next eight hours and acting ahead. It is greedy, so it proves no bound."""

    def sources(self, cluster: ModelCluster) -> Flags:
        """Return the nodes that will be overloaded if their pods stay."""
        coming: Flags = self._nodes(cluster).load.max(axis=1) > self.model.limit
        return coming

    def forecast(self, cluster: ModelCluster) -> tuple[Floats, Floats]:
        """Return the true demand of the coming hours."""
        pods = np.ascontiguousarray(cluster.demand[np.minimum(cluster.now + _AHEAD, len(cluster.demand) - 1)].T)
        return pods, cluster.sum_by_node(pods)

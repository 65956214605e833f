"""Adds new pods to the fast model: how kube-scheduler and the extender place them, and the rollouts that make them."""

from typing import Final

import numpy as np

from policies.buoyancy import expected_overload
from policies.buoyancy.node_scores import EXTENDER_POINTS, node_scores
from policies.buoyancy.risk_scores import (
    NEAR_LIMIT,
    UNSAFE_TIME,
    Danger,
    NodeRisks,
    Spread,
    scores_by_risk,
    sure_overload,
    time_above,
)
from policies.buoyancy.saturation import Flags, below
from policies.placement.filter import most_refusals
from policies.placement.sampling import draw_sample
from policies.values.signals import Floats
from simulator.estimate.buoyancy import LoadStrategy
from simulator.estimate.cluster import NOWHERE, ModelCluster, Strategy
from simulator.estimate.history import Indices
from simulator.estimate.overload import OverloadStrategy

_BEST: Final = 100  # the highest score of a kube-scheduler plugin
_SPREAD_WEIGHT: Final = 2
_HOST_SKEW: Final = 3  # of kube-scheduler's default spread constraint


class PlacingStrategy(Strategy):
    """A way of placing and moving pods. This base class is the stock kube-scheduler, which moves nothing."""

    def filter(self, cluster: ModelCluster, pod: int, feasible: Flags) -> Flags:  # noqa: ARG002  # for subclasses
        """Return the feasible nodes that may take a new pod; at least one must remain."""
        return feasible

    def score(self, cluster: ModelCluster, pod: int, feasible: Flags) -> Floats:  # noqa: ARG002  # for subclasses
        """Return each node's points for a new pod, in kube-scheduler's units and without those for spreading."""
        return least_allocated(cluster, pod)

    def schedule(self, cluster: ModelCluster, pod: int, *, avoid: int = NOWHERE) -> int:
        """Return kube-scheduler's node for a new copy of a pod, or NOWHERE. `avoid` is taken only as a last resort."""
        feasible = cluster.fits(pod)
        if not feasible.any():
            return NOWHERE
        feasible = self.filter(cluster, pod, feasible)
        if avoid != NOWHERE and feasible.sum() > feasible[avoid]:
            feasible[avoid] = False
        siblings = cluster.siblings[cluster.history.workload[pod]]
        points = self.score(cluster, pod, feasible) + spread_points(siblings, feasible)
        return int(np.where(feasible, points + cluster.random.random(len(points)), -np.inf).argmax())

    def evict(self, cluster: ModelCluster, pod: int, *, checked: int = NOWHERE, steer: bool = True) -> None:
        """Replace a pod where kube-scheduler puts it.

        With `steer`, the replacement avoids the old node. The old pod holds its requests until the new one is placed.
        """
        source = int(cluster.node[pod])
        siblings = cluster.siblings[cluster.history.workload[pod]]
        siblings[source] -= 1
        destination = self.schedule(cluster, pod, avoid=source if steer else NOWHERE)
        siblings[source] += 1
        cluster.evict(pod, destination, checked=checked)


class ExtenderStrategy(LoadStrategy, PlacingStrategy):
    """Bayplan's extender alone: it refuses the nodes with the least headroom, and prefers those with the most."""

    _next_sample = 0

    def filter(self, cluster: ModelCluster, pod: int, feasible: Flags) -> Flags:  # noqa: ARG002  # as the base class
        """Refuse the nodes below `buoyancy.filterBelow`, worst first, but never the last one."""
        if self.policy.samples_nodes:
            examined, self._next_sample = draw_sample(feasible, self._next_sample)
            feasible &= examined
        buoyancy = self.policy.buoyancy
        headroom = 1.0 - self.cpu_scores(cluster.load)
        low = np.flatnonzero(feasible & below(headroom, buoyancy.filter_below))
        count = int(feasible.sum())
        most = min(most_refusals(count, share=buoyancy.max_refused_nodes), count - 1)
        feasible[low[np.argsort(headroom[low], kind="stable")[:most]]] = False
        return feasible

    def score(self, cluster: ModelCluster, pod: int, feasible: Flags) -> Floats:  # noqa: ARG002  # as the base class
        """Add the extender's points for headroom."""
        return least_allocated(cluster, pod) + EXTENDER_POINTS * node_scores(1.0 - self.cpu_scores(cluster.load))


class RiskStrategy(OverloadStrategy, ExtenderStrategy):
    """The rule that lowers expected overload, with an extender that keeps new pods off the nodes at risk."""

    def score(self, cluster: ModelCluster, pod: int, feasible: Flags) -> Floats:
        """Add the extender's points, which only nodes at risk lose."""
        candidates = np.flatnonzero(feasible)
        siblings = cluster.siblings[cluster.history.workload[pod], candidates]
        scores = scores_by_risk(
            self.risks(cluster, pod, candidates),
            lambda: Spread.over_nodes(siblings.astype(np.intp)),
            filtered_out=bool(self._overloaded(cluster).any()),
        )
        points = least_allocated(cluster, pod)
        points[candidates] += EXTENDER_POINTS * scores.astype(np.intp)
        return points

    def risks(self, cluster: ModelCluster, pod: int, candidates: Indices) -> NodeRisks:
        """Return what a new pod risks on each candidate node, as the extender's `RiskRanking` does."""
        nodes = self._nodes(cluster)
        use = self._use(cluster)[0][pod]
        pods_per_node = len(cluster.node) / len(cluster.cores)
        added = expected_overload.marginal_overload(nodes) @ use + expected_overload.exposure(
            nodes, pods_per_node=pods_per_node
        )
        highest_load = nodes.load.max(axis=1) + use.max() / nodes.capacity
        near_limit = highest_load > self.model.limit - NEAR_LIMIT
        load = nodes.load + use / nodes.capacity[:, None]
        chances = self.model.weights(len(use))
        overloaded_time = time_above(load, self.model.limit, chances)
        unsafe_time = time_above(load, sure_overload(self.model, len(use)), chances)
        cost = overloaded_time + near_limit * added * pods_per_node / self.model.penalty
        danger = np.maximum(
            Danger.EXPECTED_OVERLOAD.where(unsafe_time >= UNSAFE_TIME),
            Danger.PRESENT_OVERLOAD.where(self._overloaded(cluster)),
        )
        return NodeRisks(cost=cost[candidates], danger=danger[candidates])

    def _overloaded(self, cluster: ModelCluster) -> Flags:
        return below(1.0 - self.cpu_scores(cluster.load), self.policy.buoyancy.filter_below)


class RollingCluster(ModelCluster):
    """A cluster that also plays its history's rollouts."""

    strategy: PlacingStrategy

    def begin_slot(self) -> None:
        """Let the strategy act, and then roll out the workloads that are due."""
        super().begin_slot()
        for workload in self.history.rollouts.get(self.now, ()):
            self._roll_out(workload)

    def _roll_out(self, workload: int) -> None:
        """Replace a workload's pods one by one. As in a Deployment, a new pod is spread only from other new pods."""
        self.siblings[workload] = 0
        pods = np.flatnonzero(self.history.workload == workload).tolist()
        for pod in pods:
            destination = self.strategy.schedule(self, pod)
            self.siblings[workload, self.node[pod]] += 1
            self.replace(pod, destination)
        self.times_moved[pods] = 0


def least_allocated(cluster: ModelCluster, pod: int) -> Floats:
    """Return kube-scheduler's default score: the percentage of each node's CPU that would remain unrequested."""
    return np.asarray(np.floor(_BEST * (cluster.free[:, 0] - cluster.history.requests[pod, 0]) / cluster.cores))


def spread_points(siblings: Indices, feasible: Flags) -> Floats:
    """Return the points of kube-scheduler's default spread over hosts, given the workload's pods on each node."""
    near = np.round(siblings * np.log(feasible.sum() + 2) + _HOST_SKEW - 1)
    least = near[feasible].min()
    most = near[feasible].max()
    points: Floats = _SPREAD_WEIGHT * (_BEST * (most + least - near) // most)
    return points

"""The paper's rule `buoyancy` in the fast model, which is the baseline of the shipped rule."""

import numpy as np

from evaluation.recorded.placing import ExtenderStrategy
from simulator.estimate.checks import ModelChecks
from simulator.estimate.cluster import ModelCluster


class BuoyancyStrategy(ExtenderStrategy):
    """The extender, and the rule `buoyancy`: the largest pod that has a destination leaves each saturated node."""

    _checks: ModelChecks | None = None

    def act(self, cluster: ModelCluster) -> None:
        """Evict at most one pod from each saturated node, the fullest first."""
        self._checks = self._checks or ModelChecks(cluster, self.policy.eviction)
        nodes = np.flatnonzero(self.saturated(cluster))
        for node in nodes[np.argsort(-cluster.load[nodes], kind="stable")].tolist():
            pods = self._checks.evictable(cluster.pods_on(node))
            for pod in pods[np.argsort(-cluster.use[pods], kind="stable")].tolist():
                if cluster.use[pod] > 0 and (destination := self._destination(cluster, pod)) is not None:
                    self.evict(cluster, pod, checked=destination, steer=self.policy.steering.avoid_source > 0)
                    break

    def _destination(self, cluster: ModelCluster, pod: int) -> int | None:
        """Return the node that would have the most headroom with the pod, or None if no node would have enough."""
        suitable = self.destinations(cluster, pod)
        return (
            int(np.where(suitable, self.effects(cluster, pod).headroom, -np.inf).argmax()) if suitable.any() else None
        )

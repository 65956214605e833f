"""The rule that lowers expected overload, in the fast model and for CPU alone."""

import numpy as np

from policies.buoyancy import expected_overload
from policies.buoyancy.expected_overload import NodeLoads, RiskModel
from policies.buoyancy.expected_use import deviations, expected_use, history_times
from policies.buoyancy.saturation import Flags
from policies.model.policy import Policy
from policies.values.signals import Floats
from simulator.estimate.buoyancy import LoadStrategy
from simulator.estimate.checks import ModelChecks
from simulator.estimate.cluster import ModelCluster
from simulator.estimate.history import Indices


class OverloadStrategy(LoadStrategy):
    """Moves the pods that lower the expected overload most."""

    def __init__(self, policy: Policy, model: RiskModel | None = None) -> None:
        super().__init__(policy)
        self.model = model or RiskModel()
        self._checks: ModelChecks | None = None
        self._expected: tuple[Floats, Floats] | None = None  # of pods and of nodes, computed when first needed

    def act(self, cluster: ModelCluster) -> None:
        """Give each saturated node one move if any pays, the busiest node first."""
        checks = self._checks = self._checks or ModelChecks(cluster, self.policy.eviction)
        self._expected = None
        sources = np.flatnonzero(self.sources(cluster))
        if not len(sources) or expected_overload.is_cluster_overloaded(self._nodes(cluster)):
            return
        for source in sources[np.argsort(-cluster.load[sources], kind="stable")].tolist():
            recent = len(checks.moves_within(expected_overload.PRICE_WINDOW))
            price = expected_overload.move_price(self.model, recent_moves=recent, pods=len(cluster.node))
            pods = self._worth_moving(cluster, source, price=price)
            self._move(cluster, source, checks.evictable(pods), price=price)

    def sources(self, cluster: ModelCluster) -> Flags:
        """Return the nodes that may give pods: those that are saturated now."""
        return self.saturated(cluster)

    def forecast(self, cluster: ModelCluster) -> tuple[Floats, Floats]:
        """Return the expected use of every pod and of every node, in cores."""
        history = cluster.history
        step = cluster.history.step
        # A slot's mean is known at its end.
        slots = np.round(history_times(cluster.now * step) / step).astype(np.intp) - 1
        past = np.where(slots[:, None] >= 0, cluster.workload_use[np.clip(slots, 0, cluster.now - 1)], np.nan)
        deviation = deviations(cluster.workload_use[cluster.now - 1], past.T)[history.workload]
        nodes = expected_use(cluster.load * cluster.cores, cluster.sum_by_node(deviation))
        return expected_use(cluster.use, deviation), nodes

    def pod_moved(self, cluster: ModelCluster, pod: int, destination: int) -> None:
        """Move the pod's expected use along with it."""
        if self._expected is not None:
            pods, nodes = self._expected
            nodes[cluster.node[pod]] -= pods[pod]
            nodes[destination] += pods[pod]

    def _use(self, cluster: ModelCluster) -> tuple[Floats, Floats]:
        self._expected = self._expected or self.forecast(cluster)
        return self._expected

    def _nodes(self, cluster: ModelCluster) -> NodeLoads:
        pods = np.bincount(cluster.node, minlength=len(cluster.cores))
        return NodeLoads(use=self._use(cluster)[1], capacity=cluster.cores, pods=pods, model=self.model)

    def _worth_moving(self, cluster: ModelCluster, source: int, *, price: float) -> Indices:
        """Return the pods whose leaving alone would relieve their node by more than the price, the best first."""
        pods = cluster.pods_on(source)
        nodes = self._nodes(cluster)
        use = self._use(cluster)[0][pods]
        relief = np.where(
            expected_overload.matters(nodes, source, use), expected_overload.relief(nodes, source, use), 0.0
        )
        return pods[np.argsort(-relief, kind="stable")[: np.count_nonzero(relief > price)]]

    def _move(self, cluster: ModelCluster, source: int, pods: Indices, *, price: float) -> None:
        if not len(pods):
            return
        gains = expected_overload.move_gains(self._nodes(cluster), source, self._use(cluster)[0][pods])
        replicas = cluster.siblings[cluster.history.workload[pods]]
        crowded = replicas >= replicas[:, [source]]
        allowed = np.stack([self.destinations(cluster, pod) for pod in pods.tolist()])
        prices = np.where(crowded, 2 * price, price)
        # Spread comes before load, so a pod joins a sibling only if no other destination is worth the move.
        apart = allowed & (gains > prices) & (replicas == 0)
        allowed = np.where(apart.any(axis=1, keepdims=True), apart, allowed)
        choice = expected_overload.best_choice(gains, prices=prices, allowed=allowed)
        if choice is not None:
            cluster.evict(int(pods[choice.pod]), choice.target, checked=choice.target)

"""Expected overload of nodes for one additive resource, and how moves and new pods change it.

Use is given as rows of scenarios (see `expected_use`) in the resource's own unit, such as cores. Overload, gains and
prices are shares of a node. These functions know nothing of safety checks or feasibility: callers pass what is allowed.
"""

import math
from dataclasses import dataclass
from functools import cached_property
from typing import Final, NamedTuple

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.saturation import Flags
from policies.model.buoyancy import Buoyancy
from policies.model.rules.expected_overload import DEFAULT_PRICE
from policies.values.signals import Floats

PRICE_WINDOW: Final = 86400.0  # seconds for which a move makes later ones dearer
_FEWEST_PODS: Final = 100  # in a smaller cluster, the first few moves would price out all others
_FEWEST_PODS_FOR_STEADY_RISE: Final = 300  # the same for a rise that begins with the first move
SMALL_SHARE: Final = 0.1  # of a node; the pods that wait on a full node easily take up this much
_NOTABLE_FALL: Final = 0.2  # of a node's time above the limit; arbitrary
_SERVICE_WEIGHT: Final = 5.0  # pods on an overloaded node that count as much as one that misses its objective
_DEEPEST_MISS: Final = 0.3  # of a node above a service's limit; beyond that, it is no worse off


@dataclass(frozen=True, slots=True, kw_only=True)
class RiskModel:
    """The constants that turn use into overload, and overload into a decision.

    Use above `limit` is overload, and being above it at all adds `penalty`. `error` is the scale of the forecast's
    error, so a node just below the limit carries some risk too. The present counts for `present` of all scenarios. A
    move must remove `price` of expected overload, and twice that after `doubling` moves per pod within `PRICE_WINDOW`.
    That rise is slow at first. In addition, every `steady_rise` moves per pod add `price` once more.
    """

    limit: float = 0.9
    penalty: float = 1.2
    error: float = 0.03
    present: float = 0.1
    price: float = DEFAULT_PRICE
    doubling: float = 0.05
    steady_rise: float = math.inf

    def weights(self, scenarios: int) -> Floats:
        """Return the probability of each scenario. The first one is the present."""
        weights = np.full(scenarios, (1.0 - self.present) / max(scenarios - 1, 1))
        weights[0] = self.present if scenarios > 1 else 1.0
        return weights


def risk_model(buoyancy: Buoyancy) -> RiskModel:
    """Return the model for a policy: overload begins where a node stops taking new pods."""
    return RiskModel(limit=1.0 - buoyancy.filter_below)


def present_load(scores: Floats, pressure: Floats, buoyancy: Buoyancy) -> Floats:
    """Return the load that stands for nodes' resource scores, of which `pressure` is a part.

    Pressure does not move with a pod, so it is left out. But a node that is saturated because of it counts as
    being at the limit, or bursts that averages hide would never be worth a move.
    """
    limit = 1.0 - buoyancy.filter_below
    saturated = 1.0 - buoyancy.deschedule_below
    return np.maximum(np.maximum(scores - pressure, 0.0), limit + np.minimum(scores - saturated, 0.0))


def _logistic(x: Floats) -> Floats:
    return 0.5 + 0.5 * np.tanh(0.5 * x)


def time_over_limit(load: Floats, model: RiskModel) -> Floats:
    """Return the expected share of time above the limit, over the scenarios on the last axis."""
    share: Floats = _logistic(2.0 * (load - model.limit) / model.error) @ model.weights(load.shape[-1])
    return share


def expected_overload(load: Floats, model: RiskModel, *, crowding: Floats | float = 1.0) -> Floats:
    """Return the expected load above the limit, plus the penalty for the time spent there. Load is a share of the node.

    The first term is `error * ln(1 + exp((load - limit) / error))`, a smooth `max(0, load - limit)`. On its own it
    would even out an overload until every node is just over the limit. The penalty prevents that, and is multiplied by
    the node's `crowding`, because more pods suffer on a fuller node.
    """
    over = (load - model.limit) / model.error
    excess = model.error * (np.maximum(over, 0.0) + np.log1p(np.exp(-np.abs(over)))) @ model.weights(load.shape[-1])
    return np.asarray(excess + model.penalty * crowding * time_over_limit(load, model))


def expected_misses(load: Floats, limits: Floats | float, model: RiskModel) -> Floats:
    """Return for each row of scenarios how many pods on an overloaded node a pod with that limit counts as.

    That is mainly its share of time above the limit. A part grows with the excess, or no small step would ever pay.
    """
    over = load - np.asarray(limits)[..., None]
    missing = _logistic(2.0 * over / model.error) + np.clip(over, 0.0, _DEEPEST_MISS)
    return np.asarray(_SERVICE_WEIGHT * missing @ model.weights(load.shape[-1]))


@dataclass(frozen=True, kw_only=True, eq=False)
class NodeLoads:
    """The expected use of one resource on some nodes. Build a new one after a pod has moved.

    `use` has a row of scenarios per node, and `capacity` is each node's capacity in the same unit. The row of an
    unmeasured node is NaN, and no pod is ever sent there. `pods` is the number of pods on each node, if known.
    """

    use: Floats
    capacity: Floats
    pods: NDArray[np.intp] | None = None
    model: RiskModel = RiskModel()

    @cached_property
    def load(self) -> Floats:
        """The expected use as a share of each node."""
        return self.use / self.capacity[:, None]

    @cached_property
    def crowding(self) -> Floats:
        """Each node's number of pods, relative to the average node's."""
        if self.pods is None or not self.pods.any():
            return np.ones(len(self.capacity))
        return np.asarray(self.pods / self.pods.mean())

    @cached_property
    def overload(self) -> Floats:
        """The expected overload of each node."""
        return expected_overload(self.load, self.model, crowding=self.crowding)

    def only(self, *rows: int) -> NodeLoads:
        """Return some of the nodes, which stay as crowded as they are among all."""
        some = NodeLoads(use=self.use[[*rows]], capacity=self.capacity[[*rows]], model=self.model)
        some.__dict__["crowding"] = self.crowding[[*rows]]
        return some


def move_price(model: RiskModel, *, recent_moves: float, pods: int) -> float:
    """Return the expected overload that moving a pod of cost 1 must remove, given the moves within `PRICE_WINDOW`."""
    late_rise = (recent_moves / (max(pods, _FEWEST_PODS) * model.doubling)) ** 2
    steady_rise = recent_moves / (max(pods, _FEWEST_PODS_FOR_STEADY_RISE) * model.steady_rise)
    return model.price * (1.0 + steady_rise + late_rise)


def is_cluster_overloaded(nodes: NodeLoads) -> bool:
    """Return whether the measured nodes would be over the limit now even if their use were spread evenly."""
    known = np.isfinite(nodes.load[:, 0])
    return bool(nodes.use[known, 0].sum() > nodes.model.limit * nodes.capacity[known].sum())


def relief(nodes: NodeLoads, source: int, use: Floats) -> Floats:
    """Return how far the expected overload of the node `source` falls without each row of `use`."""
    after = nodes.load[source] - use / nodes.capacity[source]
    return np.asarray(nodes.overload[source] - expected_overload(after, nodes.model, crowding=nodes.crowding[source]))


def matters(nodes: NodeLoads, source: int, use: Floats) -> Flags:
    """Return for each row of `use` whether the node `source` would be noticeably better off without it.

    Any pod lowers the expected load above the limit by its own size, which can pay the price of a move. A small one
    must also shorten the time above the limit.
    """
    load = nodes.load[source]
    share = use / nodes.capacity[source]
    shorter = time_over_limit(load - share, nodes.model) <= (1.0 - _NOTABLE_FALL) * time_over_limit(load, nodes.model)
    return np.asarray(shorter | (share[..., 0] >= SMALL_SHARE))


def added_overload(nodes: NodeLoads, use: Floats) -> Floats:
    """Return how far each node's expected overload rises with a pod: one value per node for each row of `use`."""
    after = nodes.load + use[..., None, :] / nodes.capacity[:, None]
    return expected_overload(after, nodes.model, crowding=nodes.crowding) - nodes.overload


def move_gains(nodes: NodeLoads, source: int, use: Floats) -> Floats:
    """Return the fall in expected overload on both nodes, for each pod of `source` (rows) and destination (columns).

    The gain is minus infinity for the source itself, for unmeasured nodes, and for nodes that the pod would take over
    the limit right now: a move must not pass the overload on.
    """
    gains = relief(nodes, source, use)[:, None] - added_overload(nodes, use)
    stays_within_limit = nodes.load[:, 0] + use[:, :1] / nodes.capacity <= nodes.model.limit
    stays_within_limit[:, source] = False
    return np.where(stays_within_limit & np.isfinite(gains), gains, -np.inf)


class Choice(NamedTuple):
    """The best entry of a table of gains: the pod's row, the destination's column, and the gain."""

    pod: int
    target: int
    gain: float


def best_choice(gains: Floats, *, prices: Floats | float, allowed: Flags | bool = True) -> Choice | None:
    """Return the allowed move whose gain exceeds its price by the most, or None if none pays.

    `prices` and `allowed` broadcast against `gains`. A price is `move_price` times the cost of the pods that move.
    """
    net = np.where(allowed, gains - prices, -np.inf)
    if not net.size or not net.max() > 0:
        return None
    pod, target = np.unravel_index(net.argmax(), net.shape)
    return Choice(int(pod), int(target), float(gains[pod, target]))


def marginal_overload(nodes: NodeLoads) -> Floats:
    """Return the overload that one more unit of use adds, by node and scenario, weighted by the scenario's probability.

    Its product with a pod's expected use estimates what the pod adds to each node. That is cheap enough for every
    scheduling request. The error is doubled to allow for the size of the pod.
    """
    model = nodes.model
    slope = _logistic((nodes.load - model.limit) / (2.0 * model.error))
    return slope * model.weights(slope.shape[-1]) / nodes.capacity[:, None]


def exposure(nodes: NodeLoads, *, pods_per_node: float) -> Floats:
    """Return the penalty that one more pod on each node adds just by being there while the node is over the limit."""
    return nodes.model.penalty / max(pods_per_node, 1.0) * time_over_limit(nodes.load, nodes.model)

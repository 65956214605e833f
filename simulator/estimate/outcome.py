"""Runs the fast model, and measures how much overload remained."""

from dataclasses import dataclass

import numpy as np

from policies.buoyancy.saturation import TOLERANCE
from policies.values.gains import HOT
from policies.values.signals import Floats
from simulator.estimate.cluster import ModelCluster, Move, Strategy
from simulator.estimate.history import ClusterHistory


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Estimate:
    """The result of one run. Shares are from 0 to 1, and a node is overloaded while its demand is above 90%.

    Attributes:
        excess: the share of all demand that was above 90% of its node.
        unavoidable_excess: `excess` if load could be spread perfectly evenly. Only more capacity removes it.
        moves: every eviction.
        node_demand: slot x node, demand as a share of the node's CPU, for the slots that were played.
    """

    excess: float
    unavoidable_excess: float
    moves: tuple[Move, ...]
    node_demand: Floats


def estimate(history: ClusterHistory, strategy: Strategy) -> Estimate:
    """Play a history with a new strategy object."""
    cluster = ModelCluster(history, strategy)
    cluster.run()
    return estimate_of(cluster)


def estimate_of(cluster: ModelCluster) -> Estimate:
    demand = cluster.node_demand[cluster.history.start :]
    cores = demand @ cluster.cores
    total = max(float(cores.sum()), TOLERANCE)
    return Estimate(
        excess=float((above_limit(demand) @ cluster.cores).sum() / total),
        unavoidable_excess=float(np.maximum(cores - HOT * cluster.cores.sum(), 0).sum() / total),
        moves=tuple(cluster.moves),
        node_demand=demand,
    )


def above_limit(demand: Floats) -> Floats:
    """Return how far each share of demand is above 90%."""
    return np.maximum(demand - HOT, 0.0)

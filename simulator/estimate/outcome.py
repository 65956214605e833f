"""Runs the fast model, and measures how much overload remained and what it cost."""

from dataclasses import dataclass
from typing import Final

import numpy as np

from policies.buoyancy.saturation import TOLERANCE
from policies.values.gains import HOT
from policies.values.signals import Floats
from simulator.estimate.cluster import NOWHERE, ModelCluster, Move, Strategy
from simulator.estimate.history import ClusterHistory

DAY: Final = 86400.0
_JUDGED_FOR: Final = 6 * 3600.0  # seconds after a move in which it may prove useful


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Estimate:
    """The result of one run. Shares are from 0 to 1, and a node is overloaded while its demand is above 90%.

    Attributes:
        hot_pod_time: the share of all pod time that was spent on overloaded nodes. Crowding the large pods on a few
            nodes lowers it too, so read it together with `excess`.
        excess: the share of all demand that was above 90% of its node.
        unavoidable_excess: `excess` if load could be spread perfectly evenly. Only more capacity removes it.
        moves: every eviction.
        moves_per_pod_day: evictions per pod and day.
        in_vain: the share of moves without which their two nodes would have had no more excess in the next six hours.
        landed: the share of replacements that landed on the node that was checked, or None if none was checked.
        node_demand: slot x node, demand as a share of the node's CPU, for the slots that were played.
    """

    hot_pod_time: float
    excess: float
    unavoidable_excess: float
    moves: tuple[Move, ...]
    moves_per_pod_day: float
    in_vain: float | None
    landed: float | None
    node_demand: Floats


def estimate(history: ClusterHistory, strategy: Strategy, *, seed: int = 0) -> Estimate:
    """Play a history with a new strategy object. The seed breaks kube-scheduler's ties."""
    cluster = ModelCluster(history, strategy, seed=seed)
    cluster.run()
    demand = cluster.node_demand[history.start :]
    places = cluster.places[history.start :]
    moves = cluster.moves
    cores = demand @ cluster.cores
    total = max(float(cores.sum()), TOLERANCE)
    landed = [move.destination == move.checked for move in moves if move.checked != NOWHERE]
    return Estimate(
        hot_pod_time=float(np.take_along_axis(demand > HOT, places, axis=1).mean()),
        excess=float((_above(demand) @ cluster.cores).sum() / total),
        unavoidable_excess=float(np.maximum(cores - HOT * cluster.cores.sum(), 0).sum() / total),
        moves=tuple(moves),
        moves_per_pod_day=len(moves) / places.size * DAY / history.step,
        in_vain=float(np.mean([_was_in_vain(move, cluster) for move in moves])) if moves else None,
        landed=float(np.mean(landed)) if landed else None,
        node_demand=demand,
    )


def _above(demand: Floats) -> Floats:
    return np.maximum(demand - HOT, 0.0)


def _was_in_vain(move: Move, cluster: ModelCluster) -> bool:
    """Return whether the two nodes would have had no more excess, had only this move been left out."""
    span = slice(move.slot, move.slot + round(_JUDGED_FOR / cluster.history.step))
    moved = cluster.demand[span, move.pod] * np.cumprod(cluster.places[span, move.pod] == move.destination)
    nodes = [move.source, move.destination]
    cores = cluster.cores[nodes]
    actual = cluster.node_demand[span, nodes]
    undone = actual + moved[:, None] * [1, -1] / cores
    return move.source == move.destination or bool(((_above(undone) - _above(actual)) @ cores).sum() <= TOLERANCE)

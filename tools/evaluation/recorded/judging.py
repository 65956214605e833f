"""Runs the fast model, and measures what the pods bore and what the moves were worth."""

from dataclasses import dataclass
from typing import Final

import numpy as np

from evaluation.recorded.placing import PlacingStrategy, RollingCluster
from policies.buoyancy.saturation import TOLERANCE
from policies.values.gains import HOT
from simulator.estimate.cluster import NOWHERE, ModelCluster, Move
from simulator.estimate.history import ClusterHistory
from simulator.estimate.outcome import Estimate, above_limit, estimate_of

DAY: Final = 86400.0
_JUDGED_FOR: Final = 6 * 3600.0  # seconds after a move in which it may prove useful


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Judgement(Estimate):
    """An estimate with the figures by which strategies are compared.

    Attributes:
        hot_pod_time: the share of all pod time that was spent on overloaded nodes. Crowding the large pods on a few
            nodes lowers it too, so read it together with `excess`.
        moves_per_pod_day: evictions per pod and day.
        in_vain: the share of moves without which their two nodes would have had no more excess in the next six hours.
        landed: the share of replacements that landed on the node that was checked, or None if none was checked.
    """

    hot_pod_time: float
    moves_per_pod_day: float
    in_vain: float | None
    landed: float | None


def judge(history: ClusterHistory, strategy: PlacingStrategy, *, seed: int = 0) -> Judgement:
    """Play a history with a new strategy object. The seed breaks kube-scheduler's ties."""
    cluster = RollingCluster(history, strategy, seed=seed)
    cluster.run()
    found = estimate_of(cluster)
    places = cluster.places[history.start :]
    moves = found.moves
    landed = [move.destination == move.checked for move in moves if move.checked != NOWHERE]
    return Judgement(
        excess=found.excess,
        unavoidable_excess=found.unavoidable_excess,
        moves=moves,
        node_demand=found.node_demand,
        hot_pod_time=float(np.take_along_axis(found.node_demand > HOT, places, axis=1).mean()),
        moves_per_pod_day=len(moves) / places.size * DAY / history.step,
        in_vain=float(np.mean([_was_in_vain(move, cluster) for move in moves])) if moves else None,
        landed=float(np.mean(landed)) if landed else None,
    )


def _was_in_vain(move: Move, cluster: ModelCluster) -> bool:
    """Return whether the two nodes would have had no more excess, had only this move been left out."""
    span = slice(move.slot, move.slot + round(_JUDGED_FOR / cluster.history.step))
    moved = cluster.demand[span, move.pod] * np.cumprod(cluster.places[span, move.pod] == move.destination)
    nodes = [move.source, move.destination]
    cores = cluster.cores[nodes]
    actual = cluster.node_demand[span, nodes]
    undone = actual + moved[:, None] * [1, -1] / cores
    saved = (above_limit(undone) - above_limit(actual)) @ cores
    return move.source == move.destination or bool(saved.sum() <= TOLERANCE)

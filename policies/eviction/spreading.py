"""Keeps a workload's replicas apart in single moves, and says so if a move could not.

The record's sentence about lost spread concerns the chosen destination. A held drain has none, because kube-scheduler
chooses the node, so its record never has the sentence.
"""

from dataclasses import replace
from typing import TYPE_CHECKING, Final

from policies.buoyancy.latency_curve import observed_limit
from policies.feasibility.preferences import replica_spread
from policies.feasibility.replica_spread import ReplicaSpread
from policies.scope import service_of
from policies.values.evictions import Candidate, Victim
from policies.values.lost_spread import LostSpread
from policies.values.resources import CPU
from policies.values.tolerances import MARGIN, Tolerances

if TYPE_CHECKING:
    from policies.eviction.forecast import ClusterForecast

# Arbitrary: a move that keeps the spread, or goes to a node that is known to work, wins while it gains this share.
_ABOUT_AS_GOOD: Final = 0.5


def spread_of(candidate: Candidate, forecast: ClusterForecast) -> ReplicaSpread:
    """Return where a candidate's siblings will be once the moves that are chosen or in flight are complete."""

    def count() -> ReplicaSpread:
        return replica_spread(candidate.pod, forecast.occupancy.without(forecast.departing))

    return forecast.memo((ReplicaSpread, candidate.pod.uid), count)


def must_keep_spread(candidate: Candidate, known: Tolerances) -> bool:
    """Return whether a pod moves for an objective that does not justify the loss of a node or a zone.

    The test is the extender's. With a laxer one, moves would pile up again what each rollout has spread.
    """
    if candidate.sufferers:
        # The objective is a neighbour's, so the node is no risk for this pod.
        return True
    if not candidate.for_services:
        return False
    if candidate.tolerated_use is None or candidate.node in known.suspects:
        # The node is slow at any load, so only leaving it can help.
        return False
    use = candidate.node_scores.get(CPU, 0.0) - (candidate.pressure or 0.0)
    # The use is a single sample. Without the margin, noise would sooner or later take it over the limit.
    return use <= observed_limit(known.services.get(service_of(candidate.pod, known))) + MARGIN


def rate_move(net_gain: float, spread: ReplicaSpread, row: int, *, is_proven: bool) -> tuple[bool, float]:
    """Return a key by which to compare the moves that pay, the best highest. `row` is the destination's.

    A move that leaves a workload on one node or in one zone comes after all others, whatever it gains.
    """
    weight = (_ABOUT_AS_GOOD if spread.worsens[row] else 1.0) * (1.0 if is_proven else _ABOUT_AS_GOOD)
    return not spread.collapses[row], weight * net_gain


def noting_lost_spread(victim: Victim, forecast: ClusterForecast) -> Victim:
    """Return the victim, whose reason says so if its move leaves the workload on fewer nodes or in fewer zones."""
    candidate = victim.candidate
    workload = forecast.context.ref(candidate)
    if workload is None or victim.destination is None:
        return victim
    spread = spread_of(candidate, forecast)
    row = forecast.occupancy.rows.row[victim.destination]
    lost = LostSpread(
        workload=workload,
        nodes_before=spread.nodes.covered + int(spread.nodes.shrinks[row]),
        nodes_after=spread.nodes.covered,
        zones_before=spread.zones.covered + int(spread.zones.shrinks[row]),
        zones_after=spread.zones.covered,
    )
    if not lost.is_loss:
        return victim
    return replace(victim, candidate=replace(candidate, reason=f"{candidate.reason}; {lost}"))

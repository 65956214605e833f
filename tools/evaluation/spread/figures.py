"""Measures how well a run's workloads are placed at its end, and what its nodes have cost."""

from collections import Counter
from collections.abc import Mapping, Sequence
from enum import StrEnum
from statistics import fmean

from evaluation.spread.scenes import Scene, meets_preference, zone_of


class Figure(StrEnum):
    """A result of a run, for which less is better. The shares are means over the workloads with several replicas."""

    NODE_SHARE = "% of a workload on its fullest node"
    ZONE_SHARE = "% of a workload in its fullest zone"
    ON_ONE_NODE = "workloads wholly on one node"
    IN_ONE_ZONE = "workloads wholly in one zone"
    PREFERENCES_MISSED = "pods off their preferred nodes"
    PENDING = "Pending pods"
    NODE_HOURS = "node-hours"
    OVERLOADED_MINUTES = "node-minutes above 90% CPU"


Figures = Mapping[Figure, float]


def measure(
    scene: Scene,
    nodes_by_workload: Mapping[str, Sequence[str]],
    *,
    pending: int,
    node_hours: float,
    overloaded_minutes: float = 0.0,
) -> Figures:
    """Return a run's figures, given the node of each workload's pods."""
    node_shares = []
    zone_shares = []
    preferences_missed = 0
    for workload in scene.workloads:
        nodes = nodes_by_workload.get(workload.name, ())
        preferences_missed += sum(meets_preference(workload, node) is False for node in nodes)
        if workload.replicas > 1 and nodes:
            node_shares.append(_largest_share(nodes))
            zone_shares.append(_largest_share([zone_of(node) for node in nodes]))
    return {
        Figure.NODE_SHARE: 100 * fmean(node_shares),
        Figure.ZONE_SHARE: 100 * fmean(zone_shares),
        Figure.ON_ONE_NODE: node_shares.count(1),
        Figure.IN_ONE_ZONE: zone_shares.count(1),
        Figure.PREFERENCES_MISSED: preferences_missed,
        Figure.PENDING: pending,
        Figure.NODE_HOURS: node_hours,
        Figure.OVERLOADED_MINUTES: overloaded_minutes,
    }


def _largest_share(places: Sequence[str]) -> float:
    return max(Counter(places).values()) / len(places)

"""Says why each node that may be emptied stays, given the plan for the others."""

from typing import Final

import numpy as np

from descheduler.solver.consolidation.cluster import covers
from descheduler.solver.consolidation.packing import Packing
from descheduler.solver.consolidation.problem import Obstacle, ObstacleKind
from descheduler.solver.consolidation.ties import PodConstraint

_LOOKED_AT: Final = 5_000  # pods whose destinations are looked up; beyond that, only the largest pod of each node


def find_obstacles(packing: Packing) -> dict[int, Obstacle]:
    """Return an obstacle for each node that has a weight and is not emptied."""
    cluster = packing.cluster
    nodes = cluster.candidates[packing.stays[cluster.candidates]].tolist()
    pods = max(1, _LOOKED_AT // max(1, len(nodes)))
    return cluster.obstacles | {node: _limit(packing, node) or _hardest_pod(packing, node, pods) for node in nodes}


def _limit(packing: Packing, node: int) -> Obstacle | None:
    cluster = packing.cluster
    if cluster.consolidation.max_nodes is not None and packing.emptied >= cluster.consolidation.max_nodes:
        return Obstacle(ObstacleKind.MAX_NODES)
    for margin, spare in zip(cluster.margins, packing.spare, strict=True):
        if margin.room[node] > spare:
            return Obstacle(ObstacleKind.MARGIN, name=margin.name)
    for area in packing.ties.areas:
        if area.depends_on(node):
            return Obstacle(ObstacleKind.CONSTRAINT, name=area.name)
    return cluster.exceeded_budget([pod for pod in cluster.residents[node] if pod not in packing.away], packing.allowed)


def _hardest_pod(packing: Packing, node: int, count: int) -> Obstacle:
    """Return the largest of a node's own pods that has nowhere to go, looking at `count` of them."""
    cluster = packing.cluster
    pods = sorted(
        (pod for pod in cluster.residents[node] if pod not in packing.away), key=lambda pod: -cluster.bulk[pod]
    )
    for pod in pods[:count]:
        nodes = cluster.masks[cluster.tables.mask_of[pod]] & packing.stays
        nodes &= covers(packing.free, cluster.requests[:, pod])
        nodes[node] = False
        if not nodes.any():
            return Obstacle(ObstacleKind.NO_ROOM, pod)
        for tie in packing.ties.of.get(pod, ()):
            tie.narrow(pod, node, nodes)
            if not nodes.any() or _is_needed(tie, pod, node, int(np.argmax(nodes))):
                return Obstacle(ObstacleKind.CONSTRAINT, pod, tie.name)
    return Obstacle(ObstacleKind.NO_ROOM)


def _is_needed(tie: PodConstraint, pod: int, node: int, other: int) -> bool:
    """Whether the plan could not end with this pod on the `other` node, as when it is another pod's only match."""
    tie.change(pod, node, other)
    holds = tie.holds()
    tie.change(pod, other, node)
    return not holds

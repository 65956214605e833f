"""Tells whether the pods of a drain compete for room. A hold would then change which workload is left without."""

from collections.abc import Callable, Iterable
from typing import Final

import numpy as np

from policies.drains.notices import is_draining
from policies.feasibility.node_filters import matches_node_affinity, tolerated
from policies.feasibility.occupancy import Mask
from policies.values.cluster import Node
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY
from policies.values.workload_kinds import traits_of

SHORT_OF_ROOM: Final = "the other nodes have room for only some of the drained pods"


def demand_of(pod: Pod) -> tuple[int, int, int]:
    """Return the CPU, the memory and the pod slot that a pod keeps."""
    return (0, 0, 0) if pod.terminating or pod.ended else (pod.requests[CPU], pod.requests[MEMORY], 1)


class OpenRoom:
    """What the open nodes have left. `used_on` returns the sum of `demand_of` over a node's pods."""

    def __init__(self, nodes: Iterable[Node], used_on: Callable[[str], tuple[int, ...]]) -> None:
        self._nodes = [one for one in nodes if one.ready and not is_draining(one)]
        self._names = np.array([one.name for one in self._nodes], dtype=str)
        sizes = [[one.allocatable[kind] for kind in (CPU, MEMORY, "pods")] for one in self._nodes]
        used = [used_on(one.name) for one in self._nodes]
        self._free = (np.array(sizes, dtype=float) - np.array(used, dtype=float)).reshape(-1, 3).T.copy()
        self._allowed: dict[object, Mask] = {}

    def is_short(self, pods: Iterable[Pod]) -> bool:
        """Return whether pods of several workloads each fit, but not together. It packs by best fit, decreasing."""
        moving = sorted(filter(_gets_replacement, pods), key=demand_of, reverse=True)
        moving.sort(key=lambda one: np.count_nonzero(self._allowed_for(one)))  # those with the least choice first
        others = ~np.isin(self._names, [*{one.node or "" for one in moving}])
        left, owners, short = self._free.copy(), set(), False
        for pod in moving:
            demand, allowed = np.array(demand_of(pod), dtype=float)[:, None], self._allowed_for(pod) & others
            if (fits := allowed & (left >= demand).all(axis=0)).any():
                left[:, np.where(fits, left[0], np.inf).argmin()] -= demand[:, 0]
            elif (allowed & (self._free >= demand).all(axis=0)).any():
                short = True
            else:
                continue  # it takes nobody's room
            owners.add(pod.owner)
        return short and len(owners) > 1

    def _allowed_for(self, pod: Pod) -> Mask:
        wants = pod.constraints
        key = wants.node_selector, wants.node_terms, wants.tolerations
        if key not in self._allowed:
            found = [
                matches_node_affinity(wants, one) and tolerated(one.taints, wants.tolerations) for one in self._nodes
            ]
            self._allowed[key] = np.array(found, dtype=bool)
        return self._allowed[key]


def _gets_replacement(pod: Pod) -> bool:
    stays = pod.static or pod.owner is None or traits_of(pod.owner).per_node
    return not (stays or pod.terminating or pod.ended or pod.detached)

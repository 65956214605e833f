"""Tells whether the pods of a drain compete for room. A hold would then change which workload is left without."""

from collections.abc import Callable, Iterable
from functools import partial
from typing import Final

import numpy as np
from numpy.typing import NDArray

from policies.drains.add_ons import preempts_others
from policies.drains.notices import is_draining
from policies.feasibility.node_filters import matches_node_affinity, tolerated
from policies.feasibility.occupancy import Mask
from policies.values.cluster import Node
from policies.values.handover import TOLERATES_CLOSED
from policies.values.pods import Pod, belongs_to_node
from policies.values.resources import CPU, MEMORY

SHORT_OF_ROOM: Final = "the other nodes have room for only some of the drained pods"


def demand_of(pod: Pod) -> tuple[int, int, int]:
    """Return the CPU, the memory and the pod slot that a pod keeps."""
    return (0, 0, 0) if pod.terminating or pod.ended else (pod.requests[CPU], pod.requests[MEMORY], 1)


class OpenRoom:
    """What the open nodes have left. `used_on` returns the sum of `demand_of` over a node's pods.

    A node that Bayplan has closed counts as open, because Bayplan opens it for a Pending pod.
    """

    def __init__(self, nodes: Iterable[Node], used_on: Callable[[str], tuple[int, ...]]) -> None:
        self._nodes = [node for node in nodes if node.ready and not is_draining(node)]
        self._names = np.array([node.name for node in self._nodes], dtype=str)
        sizes = [[node.allocatable[kind] for kind in (CPU, MEMORY, "pods")] for node in self._nodes]
        self._sizes = np.array(sizes, dtype=float)
        self._used_on = used_on
        self._masks: dict[object, Mask] = {}
        self.recount()

    def recount(self) -> None:
        """Ask anew what the nodes' pods use."""
        used = np.array([self._used_on(node.name) for node in self._nodes], dtype=float)
        self._free = (self._sizes - used).reshape(-1, 3).T.copy()

    def find_rivals(self, pods: Iterable[Pod], *, may_go: Callable[[Pod], bool]) -> set[str]:
        """Return the UIDs of pods of several workloads that each fit, but not together.

        It packs by best fit, decreasing. If PDBs let none go, nobody loses its room, and only a surge ends the drain.
        A system-critical pod that may find no room is always among them: its rivals are the pods that it would preempt.
        """
        moving, others = self._line_up(filter(_gets_replacement, pods))
        left = self._free.copy()
        fits = partial(self._fits, among=others)
        place = partial(self._place, room=left, among=others)
        unplaced = [pod for pod in moving if not place(pod)]
        pushing = {pod.uid for pod in moving if unplaced and preempts_others(pod) and not fits(pod, left).any()}
        if not any(fits(pod, self._free).any() for pod in unplaced):
            return pushing
        takers = [pod for pod in moving if fits(pod, self._free).any()]
        if len({taker.owner for taker in takers}) == 1 or not any(map(may_go, takers)):
            return pushing
        # What fits twice also fits if it comes last.
        return pushing | {pod.uid for pod in reversed(moving) if not place(pod)}

    def find_unplaced(self, pods: Iterable[Pod]) -> list[Pod]:
        """Pack pods likewise, and return those that are left over."""
        (moving, others) = self._line_up(pods)
        left = self._free.copy()
        return [pod for pod in moving if not self._place(pod, left, among=others)]

    def _line_up(self, pods: Iterable[Pod]) -> tuple[list[Pod], Mask]:
        """Return pods in the order of packing, and the nodes that none of them leaves."""
        moving = sorted(pods, key=demand_of, reverse=True)
        moving.sort(key=lambda pod: np.count_nonzero(self._allowed_for(pod)))  # those with the least choice first
        return moving, ~np.isin(self._names, [*{pod.node or "" for pod in moving}])

    def _fits(self, pod: Pod, room: NDArray[np.float64], *, among: Mask) -> Mask:
        cpu, memory, slots = demand_of(pod)
        roomy: Mask = (room[0] >= cpu) & (room[1] >= memory) & (room[2] >= slots)
        return self._allowed_for(pod) & among & roomy

    def _place(self, pod: Pod, room: NDArray[np.float64], *, among: Mask) -> bool:
        if not (nodes := self._fits(pod, room, among=among)).any():
            return False
        room[:, np.where(nodes, room[0], np.inf).argmin()] -= demand_of(pod)
        return True

    def _allowed_for(self, pod: Pod) -> Mask:
        wants = pod.constraints
        chosen = self._mask((wants.node_selector, wants.node_terms), lambda node: matches_node_affinity(wants, node))
        tolerations = (*wants.tolerations, TOLERATES_CLOSED)
        return chosen & self._mask(tolerations, lambda node: not node.taints or tolerated(node.taints, tolerations))

    def _mask(self, key: object, admits: Callable[[Node], bool]) -> Mask:
        if key not in self._masks:
            self._masks[key] = np.array([admits(node) for node in self._nodes], dtype=bool)
        return self._masks[key]


def _gets_replacement(pod: Pod) -> bool:
    stays = pod.owner is None or belongs_to_node(pod)
    return not (stays or pod.terminating or pod.ended or pod.detached)

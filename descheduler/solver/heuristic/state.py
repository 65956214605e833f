"""The heuristic's mutable plan, with each node's free room, the `ConstraintTracker` objects and an undo log."""

from collections.abc import Callable, Hashable, Mapping, Sequence
from typing import NamedTuple

import numpy as np

from descheduler.solver.arrays import NOWHERE, Bools, Ints, ProblemArrays, covers, free_room, shares
from descheduler.solver.constraints.common import ConstraintTracker


class DrainStep(NamedTuple):
    """One step in draining a node: the pod `leaver` moves to `node`, and the pod `comer` takes its place.

    `comer` may be `NOWHERE`. `cost` is the disrupted weight that the step adds.
    """

    leaver: int
    comer: int
    node: int
    cost: int


class WorkingPlan:
    """A mutable plan that tracks each pod's node and each node's free room.

    A relief victim's capacity is never freed, even if it moves.
    """

    def __init__(
        self,
        tables: ProblemArrays,
        ties: Mapping[int, list[ConstraintTracker]],
        limit: int | None,
        *,
        over: Callable[[], bool] = lambda: False,
    ) -> None:
        self.tables = tables
        self.over = over  # whether the solve has ended; long searches on this plan poll it
        self.where: Ints = tables.origin.copy()
        self.free = free_room(tables, self.where)
        self.size = (tables.requests * tables.scale).sum(axis=1)
        self.by_size: Ints = np.argsort(self.size, kind="stable")
        # Requests with a row for each resource; the last column, which `NOWHERE` selects, is zero.
        self.by_resource: Ints = np.pad(tables.requests, ((0, 1), (0, 0))).T.copy()
        self._ties = ties
        self._limit = limit
        self._home = tables.home
        self._left = tables.left.tolist()
        self._disruptions = 0
        self._undo_log: list[tuple[int, int]] = []
        self.drain_steps: dict[Hashable, list[DrainStep]] = {}  # a cache, see `draining`
        for pod, tied in ties.items():
            for tie in tied:
                tie.change(pod, NOWHERE, self._home[pod])

    @property
    def tied(self) -> bool:
        """Whether any pod is subject to an inter-pod constraint or to a budget that a plan could exceed."""
        return bool(self._ties)

    def affordable(self, price: int) -> int:
        """Return `price`, capped at what remains of the plan's disruption limit."""
        if self._limit is None:
            return price
        return min(price, max(0, self._limit - self._disruptions) * int(self.tables.weight.max(initial=0)))

    def mark(self) -> int:
        """Return a checkpoint for `undo`."""
        return len(self._undo_log)

    def changed(self, mark: int) -> list[tuple[int, int]]:
        """Return each pod moved since the checkpoint `mark`, with its current node."""
        pods = dict.fromkeys(pod for pod, _ in self._undo_log[mark:])
        return [(pod, int(self.where[pod])) for pod in pods]

    def undo(self, mark: int) -> None:
        """Undo every change since the checkpoint `mark`."""
        while len(self._undo_log) > mark:
            pod, place = self._undo_log.pop()
            self._put(pod, place)

    def move(self, pod: int, place: int) -> None:
        self._undo_log.append((pod, int(self.where[pod])))
        self._put(pod, place)

    def holds(self, mark: int) -> bool:
        """Whether the plan respects its disruption limit and the constraints of the pods moved since `mark`."""
        if self._limit is not None and self._disruptions > self._limit:
            return False
        changed = {pod for pod, _ in self._undo_log[mark:] if pod in self._ties}
        return all(tie.holds() for pod in changed for tie in self._ties[pod])

    def keep_if_valid(self, mark: int) -> bool:
        """Undo every change since the checkpoint `mark` unless the plan `holds`. Return whether it does."""
        if self.holds(mark):
            return True
        self.undo(mark)
        return False

    def adopt(self, where: Ints) -> None:
        """Switch to another plan, updating only the pods that differ, and clear the undo log."""
        for pod in np.flatnonzero(where != self.where).tolist():
            self._put(pod, NOWHERE)
        for pod in np.flatnonzero(where != self.where).tolist():
            self._put(pod, int(where[pod]))
        self._undo_log.clear()

    def open_to(self, pod: int) -> Bools:
        """Return a mask of the nodes where an unplaced pod fits and that no constraint forbids."""
        tables = self.tables
        home = int(tables.origin[pod])
        mask = tables.masks[tables.mask_of[pod]]
        if home >= 0 and not mask[home]:
            mask = mask.copy()
            mask[home] = True
        fits: Bools = mask & covers(self.free, tables.requests[pod])
        return fits & ~self.blocked(pod) if pod in self._ties else fits

    def move_if_open(self, pod: int, node: int) -> bool:
        """Put an unplaced pod on a node that is open to it, and return whether it is."""
        if not self.open_to(pod)[node]:
            return False
        self.move(pod, node)
        return True

    def eligible(self, pod: int) -> Bools:
        """Return a mask of the nodes that an unplaced pod may go to once there is room."""
        nodes: Bools = self.tables.masks[self.tables.mask_of[pod]] & ~self.blocked(pod)
        return nodes

    def nearest(self, pod: int, among: Bools) -> Ints:
        """Return the nodes of a mask, starting with those where a pod comes closest to fitting."""
        nodes = np.flatnonzero(among)
        missing = np.maximum(self.tables.requests[pod] - self.free[nodes], 0) * self.tables.scale
        closest: Ints = nodes[np.argsort(missing.sum(axis=1), kind="stable")]
        return closest

    def blocked(self, pod: int) -> Bools:
        """Return the nodes that constraints forbid to an unplaced pod; its original node is never forbidden."""
        blocked = np.zeros(len(self.free), dtype=np.bool_)
        for tie in self._ties.get(pod, ()):
            stands = self._stand(pod, NOWHERE)
            tie.change(pod, stands, NOWHERE)
            found = tie.blocked(pod)
            tie.change(pod, NOWHERE, stands)
            if found is not None:
                blocked[found] = True
        if self.tables.origin[pod] >= 0:
            blocked[self.tables.origin[pod]] = False
        return blocked

    def _best(self, pod: int, but: int) -> int:
        """Return the fullest node on which an unplaced pod fits, or `NOWHERE`. The node `but` is excluded."""
        fits = self.open_to(pod)
        if but >= 0:
            fits[but] = False
        found = np.flatnonzero(fits)
        if not len(found):
            return NOWHERE
        left = shares(self.free, self.tables.scale)[found]
        return int(found[left.argmin()])

    def settle(self, pod: int, but: int = NOWHERE) -> bool:
        """Place an unplaced pod on the fullest node where it fits, and return whether that succeeded.

        The node `but` is excluded. On failure the plan is unchanged.
        """
        if (place := self._best(pod, but)) < 0:
            return False
        mark = self.mark()
        self.move(pod, place)
        return self.keep_if_valid(mark)

    def settle_alike(self, pods: Sequence[int]) -> int:
        """Place pods of one class in bulk and return how many were placed.

        They are taken in order and go to the nodes that `settle` would choose.

        Nothing is placed if any of the pods already has a node or is subject to a constraint or budget, because such
        pods need individual checks.
        """
        if any(self._home[pod] >= 0 or pod in self._ties for pod in pods):
            return 0
        asked = self.tables.requests[pods[0]]
        nodes = np.flatnonzero(self.open_to(pods[0]))
        nodes = nodes[np.argsort(shares(self.free[nodes], self.tables.scale), kind="stable")][: len(pods)]
        fit = (self.free[nodes][:, asked > 0] // asked[asked > 0]).min(axis=1, initial=len(pods))
        places = np.repeat(nodes, np.diff(np.minimum(fit.cumsum(), len(pods)), prepend=0)).tolist()
        for pod, node in zip(pods, places, strict=False):
            self.move(pod, node)
        return len(places)

    def send_home(self, pod: int) -> bool:
        """Return a moved pod to its original node; change nothing if it does not fit there."""
        mark = self.mark()
        home = int(self.tables.origin[pod])
        self.move(pod, NOWHERE)
        if self.move_if_open(pod, home) and self.holds(mark):
            return True
        self.undo(mark)
        return False

    def _stand(self, pod: int, place: int) -> int:
        return self._left[pod] if place < 0 else place

    def _put(self, pod: int, place: int) -> None:
        old = int(self.where[pod])
        request = self.tables.requests[pod]
        if old >= 0:
            self.free[old] += request
        if place >= 0:
            self.free[place] -= request
        self.where[pod] = place
        home = self._home[pod]
        before = self._stand(pod, old)
        after = self._stand(pod, place)
        self._disruptions += (0 <= home != after) - (0 <= home != before)
        for tie in self._ties.get(pod, ()):
            tie.change(pod, before, after)

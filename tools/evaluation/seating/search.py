"""Finds the fewest safe moves that seat a waiting pod. It must import nothing of Bayplan, and knows no limit of it."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import combinations
from typing import NamedTuple


class Size(NamedTuple):
    """What a pod requests or a node offers."""

    milli_cpu: int
    mib: int
    gpus: int = 0

    def holds(self, other: Size) -> bool:
        """Return whether there is at least as much of everything."""
        return self.milli_cpu >= other.milli_cpu and self.mib >= other.mib and self.gpus >= other.gpus

    def less(self, others: Iterable[Size]) -> Size:
        """Return what these leave of it, which may be negative."""
        return Size(*(own - sum(taken) for own, *taken in zip(self, *others, strict=True)))


@dataclass(frozen=True, slots=True, kw_only=True)
class App:
    """A workload with one pod on each entry of `nodes`. Times are in seconds."""

    size: Size
    nodes: tuple[int, ...] = ()
    stateful: bool = False
    probed: bool = True
    vetoed: bool = False
    pdb: bool = False  # with maxUnavailable: 1
    grace: int = 30
    start: int = 10

    @property
    def surges(self) -> bool:
        """Whether a replacement can be shown to serve before the old pod goes."""
        return self.probed and not self.stateful


@dataclass(frozen=True, slots=True, kw_only=True)
class Case:
    """So many equal nodes with their workloads, and the pod that waits."""

    node: Size
    count: int
    apps: tuple[App, ...] = ()
    waiting: Size

    def on(self, node: int) -> list[App]:
        """Return the workload of each pod on a node."""
        return [app for app in self.apps for at in app.nodes if at == node]

    def free(self) -> list[Size]:
        """Return what no pod requests, by node."""
        return [self.node.less(app.size for app in self.on(node)) for node in range(self.count)]


def fewest_moves(case: Case) -> int | None:
    """Return how many pods must go from one node straight to free room on others, or None if no such moves do.

    A move is safe if its pod has no veto, and can surge or has a sibling.
    """

    def is_safe(app: App) -> bool:
        return not app.vetoed and (app.surges or len(app.nodes) > 1)

    free = case.free()
    movable = [sorted((app.size for app in case.on(at) if is_safe(app)), reverse=True) for at in range(case.count)]
    for count in range(max(map(len, movable)) + 1):
        for node, sizes in enumerate(movable):
            enough = (one for one in set(combinations(sizes, count)) if free[node].holds(case.waiting.less(one)))
            if any(_fit(leaving, [*free[:node], *free[node + 1 :]]) for leaving in enough):
                return count
    return None


def _fit(pods: Sequence[Size], free: Sequence[Size]) -> bool:
    if not pods:
        return True
    if not all(any(room.holds(pod) for room in free) for pod in pods):
        return False
    distinct = {room: at for at, room in enumerate(free) if room.holds(pods[0])}
    return any(_fit(pods[1:], [*free[:at], room.less(pods[:1]), *free[at + 1 :]]) for room, at in distinct.items())

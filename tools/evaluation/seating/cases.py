"""Draws clusters in which a pod fits nowhere, but safe moves would seat it. It must import nothing of Bayplan."""

from collections import defaultdict
from collections.abc import Callable, Sequence
from dataclasses import replace
from random import Random
from typing import Final

from evaluation.seating.search import App, Case, Size, fewest_moves

_NODE: Final = Size(8000, 32 * 1024)
_NODES, _GPU_NODES = 12, 16
_GPUS: Final = 8
_STARTS: Final = (5, 10, 20, 40)
_TRIES: Final = 1000


def mixed(dice: Random) -> Case:
    """Return workloads of one to six replicas, some of which are hard to move."""

    def one_in(count: int) -> bool:
        return not dice.randrange(count)

    def draw(empty: Case) -> Case:
        filling, share = _Filling(empty, dice), dice.uniform(0.7, 0.82)
        while filling.requested() < share:
            app = App(
                size=_size(dice, (0.25, 0.5, 1, 1, 1.5, 2)),
                stateful=one_in(7),
                probed=not one_in(7),
                vetoed=one_in(10),
                pdb=one_in(3),
                grace=dice.choice((120, 300)) if one_in(7) else 30,
                start=dice.choice(_STARTS),
            )
            key = object()
            for _ in range(dice.choice((1, 1, 2, 2, 3, 4, 6))):
                if filling.requested() < share:
                    filling.add(key, app)
        return filling.case()

    return _seatable(draw, _made_up(dice))


def large(dice: Random) -> Case:
    """Return five Deployments that fill the cluster."""

    def draw(empty: Case) -> Case:
        filling, share = _Filling(empty, dice), dice.uniform(0.7, 0.82)
        apps = [
            App(
                size=_size(dice, (0.5, 1, 1, 1.5)),
                pdb=not dice.randrange(3),
                grace=dice.choice((30, 30, 30, 30, 120)),
                start=dice.choice(_STARTS),
            )
            for _ in range(5)
        ]
        while filling.requested() < share:
            filling.add(*dice.choice([*enumerate(apps)]))
        return filling.case()

    return _seatable(draw, _made_up(dice))


def from_trace(dice: Random, *, nodes: Sequence[Size], pods: Sequence[Size], by_size: bool) -> Case:
    """Return a trace's nodes of eight GPUs with its pods of one, while one of four or eight waits.

    Each pod is a Deployment of its own, or `by_size` a replica of all that are like it.
    """
    waiting, small = (
        dice.choice([one for one in pods if one.gpus >= _GPUS // 2]),
        [one for one in pods if one.gpus == 1],
    )
    node = dice.choice([one for one in nodes if one.gpus == _GPUS and one.holds(waiting)])

    def draw(empty: Case) -> Case:
        filling = _Filling(empty, dice)
        for at, size in enumerate(dice.choices(small, k=round(dice.uniform(0.3, 0.9) * _GPUS * _GPU_NODES))):
            filling.add(size if by_size else at, App(size=size, start=dice.choice(_STARTS)))
        return filling.case()

    return _seatable(draw, Case(node=node, count=_GPU_NODES, waiting=waiting))


def _made_up(dice: Random) -> Case:
    return Case(node=_NODE, count=_NODES, waiting=_size(dice, (3, 4, 5, 6, 7.5)))


def _size(dice: Random, cores: Sequence[float]) -> Size:
    chosen = dice.choice(cores)
    return Size(round(1000 * chosen), round(1024 * chosen * dice.choice((1, 2, 4))))


def _seatable(draw: Callable[[Case], Case], empty: Case) -> Case:
    """Draw the workloads again but never the waiting pod, lest only the easy sizes remain."""
    for _ in range(_TRIES):
        if fewest_moves(case := draw(empty)):
            return case
    raise ValueError(f"expected a cluster in which moves seat {empty.waiting}, got none in {_TRIES} draws")


class _Filling:
    """Places pods roughly as kube-scheduler does: on empty nodes, and apart from their siblings."""

    def __init__(self, empty: Case, dice: Random) -> None:
        self._empty, self._dice, self._free = empty, dice, empty.free()
        self._apps: dict[object, App] = {}
        self._homes: dict[object, list[int]] = defaultdict(list)

    def requested(self) -> float:
        return 1 - sum(one.milli_cpu for one in self._free) / (self._empty.count * self._empty.node.milli_cpu)

    def add(self, key: object, app: App) -> None:
        """Add a pod to the workload `key`, if it fits."""

        def score(node: int) -> float:
            emptiness = self._free[node].milli_cpu / self._empty.node.milli_cpu
            return emptiness - 0.2 * self._homes[key].count(node) + self._dice.uniform(0, 0.2)

        if fitting := [node for node, room in enumerate(self._free) if room.holds(app.size)]:
            best = max(fitting, key=score)
            self._apps.setdefault(key, app)
            self._homes[key].append(best)
            self._free[best] = self._free[best].less([app.size])

    def case(self) -> Case:
        apps = (replace(app, nodes=tuple(self._homes[key])) for key, app in self._apps.items())
        return replace(self._empty, apps=tuple(apps))

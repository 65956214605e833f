"""A seeded cluster in which one pod in twenty is misplaced, and a count of misplaced pods that uses no shipped code."""

import random
import zlib
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Final

PODS_PER_NODE: Final = 10
NAMESPACES: Final = tuple(f"team-{number}" for number in range(40))
_ZONES: Final = 3
# Most Deployments are small.
_REPLICAS: Final = {1: 40, 2: 25, 3: 20, 6: 10, 12: 5}


class Constraint(StrEnum):
    """The hard constraint of a workload. None tolerates the taint."""

    NONE = "none"
    SSD = "node affinity"
    APART = "anti-affinity"
    ZONES = "spread over zones"
    ZONES_AND_NODES = "spread over zones and nodes"


_SPREAD: Final = (Constraint.ZONES, Constraint.ZONES_AND_NODES)
# By the fewest replicas for which the constraint makes sense.
_WEIGHTS: Final = {
    1: {Constraint.NONE: 5, Constraint.SSD: 2},
    2: {Constraint.APART: 3},
    3: {Constraint.ZONES: 2, Constraint.ZONES_AND_NODES: 2},
}
# Misplaced pods per 200 nodes; the rest of the 100 are on tainted nodes.
_FAULTS: Final = {Constraint.SSD: 25, Constraint.APART: 20, Constraint.ZONES: 15, Constraint.ZONES_AND_NODES: 15}


@dataclass(slots=True)
class Workload:
    """A Deployment, and the number of the node of each of its pods."""

    name: str
    constraint: Constraint
    nodes: list[int] = field(default_factory=list)

    @property
    def namespace(self) -> str:
        """Its namespace, one of `NAMESPACES`."""
        return NAMESPACES[zlib.crc32(self.name.encode()) % len(NAMESPACES)]

    @property
    def is_spread(self) -> bool:
        """Whether it has a spread constraint."""
        return self.constraint in _SPREAD


def zone_of(node: int) -> int:
    """Return the number of a node's zone."""
    return node % _ZONES


def has_ssd(node: int) -> bool:
    """Return whether a node has the label that node affinity requires; half of them do."""
    return node % 2 == 0


def is_tainted(node: int) -> bool:
    """Return whether a node has a NoSchedule taint; one in fifty does."""
    return node % 50 == 0


def moves_needed(workload: Workload, nodes: Sequence[int]) -> int:
    """Return how many of a workload's pods must at least move or be placed, if those that are bound are on `nodes`."""
    allowed = [
        node for node in nodes if not is_tainted(node) and (workload.constraint != Constraint.SSD or has_ssd(node))
    ]
    if workload.constraint in {Constraint.APART, Constraint.ZONES_AND_NODES}:  # there are more nodes than replicas
        allowed = list(set(allowed))
    staying, wanted = len(allowed), len(workload.nodes)
    if workload.is_spread:
        each, larger = divmod(wanted, _ZONES)
        counts = sorted(Counter(map(zone_of, allowed)).values(), reverse=True)
        staying = sum(min(count, each + (rank < larger)) for rank, count in enumerate(counts))
    return max(0, wanted - staying)


def draw_layout(nodes: int, *, seed: int) -> list[Workload]:
    """Return the workloads of a cluster in which exactly one pod for every two nodes must move."""
    chance = random.Random(seed)  # noqa: S311  # a seeded benchmark
    workloads, load = list(_draw_workloads(nodes * PODS_PER_NODE, chance)), Counter[int]()
    for workload, replicas in workloads:
        first_zone = chance.randrange(_ZONES)
        for replica in range(replicas):
            fitting = [node for node in range(nodes) if _fits(workload, node, zone=(first_zone + replica) % _ZONES)]
            workload.nodes.append(min(fitting, key=lambda node: (load[node], chance.random())))
            load[workload.nodes[-1]] += 1
    placed = [workload for workload, _ in workloads]
    wanted = {constraint: count * nodes // 200 for constraint, count in _FAULTS.items()}
    for constraint, count in wanted.items():
        _misplace([one for one in placed if one.constraint is constraint], count, range(nodes), chance)
    _misplace(placed, nodes // 2 - sum(wanted.values()), [*filter(is_tainted, range(nodes))], chance)
    return placed


def _draw_workloads(pods: int, chance: random.Random) -> Iterator[tuple[Workload, int]]:
    while pods:
        replicas = min(pods, chance.choices([*_REPLICAS], [*_REPLICAS.values()])[0])
        weights = {one: weight for least, some in _WEIGHTS.items() if replicas >= least for one, weight in some.items()}
        yield Workload(f"service-{pods}", chance.choices([*weights], [*weights.values()])[0]), replicas
        pods -= replicas


def _fits(workload: Workload, node: int, *, zone: int) -> bool:
    if is_tainted(node) or (workload.is_spread and zone_of(node) != zone):
        return False
    return has_ssd(node) if workload.constraint is Constraint.SSD else node not in workload.nodes


def _misplace(workloads: Sequence[Workload], count: int, targets: Sequence[int], chance: random.Random) -> None:
    """Put random pods on random targets, and keep each change that makes one more move necessary."""
    to_tainted = all(map(is_tainted, targets))
    while count:
        (workload,) = chance.choices(workloads, [len(one.nodes) for one in workloads])
        nodes = [*workload.nodes]
        target = nodes[chance.randrange(len(nodes))] = chance.choice(targets)
        if is_tainted(target) == to_tainted and moves_needed(workload, nodes) > moves_needed(workload, workload.nodes):
            workload.nodes, count = nodes, count - 1

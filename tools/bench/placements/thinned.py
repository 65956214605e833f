"""Clusters with nodes to spare, as consolidation problems: recorded ones, and generated ones with constraints."""

import random
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from fractions import Fraction
from typing import Final

import numpy as np
import orjson

from bench.placements import datasets, generated
from descheduler.solver.consolidation.problem import ConsolidationProblem, Margin
from descheduler.solver.problem import Budget, Item, PodAntiAffinity, Problem, Site, Spread

SMALL_FILE, LARGE_FILE = "bytedance_vm_snapshots.json", "reset_vm_pm_id_clear_big2.json"

_GIB: Final = 2**30
_SHAPES: Final = ((8_000, 32 * _GIB, 110), (16_000, 64 * _GIB, 110), (32_000, 64 * _GIB, 110))
_DAEMONSETS: Final = (400, _GIB, 4)
_ZONES: Final = 3
_PODS_PER_NODE: Final = 30
_PINNED: Final = 0.2  # of the nodes
_APART, _SPREAD, _POOLED, _PROTECTED = 0.3, 0.3, 0.1, 0.01  # of the workloads
_SAMPLED: Final = 20  # nodes that the scheduler compares for a pod


def bytedance(file: str, *, gone: float = 0.0, seed: int = 1) -> ConsolidationProblem:
    """Return the clusters of a ByteDance file as one, without a random share of the VMs and without empty hosts.

    Raises:
        Missing: the file is not here.
    """
    sites: list[Site] = []
    items: list[Item] = []
    for cluster in map(datasets.parse_bytedance, orjson.loads(datasets.file(file).read_bytes())["cluster_list"]):
        items += (
            Item(key=f"{len(sites)}-{name}", requests=requests, tier=0, eligible=0, node=len(sites) + host)
            for name, (requests, host) in cluster.machines.items()
        )
        sites += (
            Site(name=f"{len(sites)}-{name}", room=room, allocatable=room) for name, room in cluster.hosts.items()
        )
    chance = random.Random(seed)  # noqa: S311 - a seeded sample
    return _in_use(datasets.BYTEDANCE_RESOURCES, sites, [item for item in items if chance.random() >= gone])


def openb(*, demand: float, seed: int) -> ConsolidationProblem:
    """Return the openb cluster once the default scheduler has placed pods for a share of its GPUs.

    Raises:
        Missing: one of its files is not here.
    """
    problem = datasets.openb_problem(datasets.load_openb(whole=True), demand=demand, seed=seed)
    items = [replace(item, tier=0) for item in problem.items if item.node is not None]
    return _in_use(problem.resources, problem.sites, items)


def large_pods(nodes: int, *, gone: float, seed: int) -> ConsolidationProblem:
    """Return a crowded cluster of pods of 5 to 50% of a node, hardly two alike, without a random share of them."""
    problem = generated.snapshot(generated.SnapshotShape(nodes=nodes, tiers=1), seed)
    chance = random.Random(seed)  # noqa: S311 - a seeded sample
    items = [item for item in problem.items if item.node is not None and chance.random() >= gone]
    return _in_use(problem.resources, problem.sites, items)


def _in_use(resources: tuple[str, ...], sites: Sequence[Site], items: Sequence[Item]) -> ConsolidationProblem:
    """Return the problem of the nodes that have pods, all of which may be emptied."""
    number = {node: at for at, node in enumerate(sorted({item.node or 0 for item in items}))}
    problem = Problem(
        resources=resources,
        sites=tuple(sites[node] for node in number),
        items=tuple(replace(item, node=number[item.node or 0]) for item in items),
        eligibility=(tuple(number.values()),),
        tiers=1,
    )
    return ConsolidationProblem(problem=problem, weights=dict.fromkeys(number.values(), 1))


def ordinary(nodes: int, *, seed: int, margin: Fraction = Fraction(1, 10)) -> ConsolidationProblem:
    """Return a cluster of three node types in three zones, with DaemonSets and 30 pods a node.

    Each workload has its own requests. Some have anti-affinity, a zone spread, a node selector or a budget that allows
    no move. A fifth of the nodes is pinned.
    """
    chance = np.random.default_rng([nodes, seed])
    shapes = [_SHAPES[shape] for shape in chance.integers(len(_SHAPES), size=nodes)]
    rooms = np.array(shapes, np.int64) - np.array(_DAEMONSETS, np.int64)
    cluster = _Workloads(chance, rooms.copy())
    pods = _PODS_PER_NODE * nodes
    for _ in range(pods):  # a small cluster may be full before it has so many
        if missing := pods - len(cluster.items):
            cluster.add(min(int(chance.pareto(1.2) * 3) + 1, nodes // 4 + 1, 200, missing))
    problem = Problem(
        resources=("cpu", "memory", "pods"),
        sites=tuple(
            Site(name=f"n{node}", room=tuple(room), allocatable=shape)
            for node, (room, shape) in enumerate(zip(rooms.tolist(), shapes, strict=True))
        ),
        items=tuple(cluster.items),
        eligibility=cluster.eligibility,
        tiers=1,
        budgets=tuple(cluster.budgets),
        separations=tuple(cluster.separations),
        spreads=tuple(cluster.spreads),
    )
    return ConsolidationProblem(
        problem=problem,
        weights={node: 1 for node in range(nodes) if chance.random() >= _PINNED},
        margins=tuple(Margin(resource=resource, share=margin, sites=cluster.hosts) for resource in problem.primary),
    )


@dataclass
class _Workloads:
    """Draws workloads, and places each pod on the emptiest of a sample of the nodes that its constraints allow."""

    chance: np.random.Generator
    free: np.ndarray[tuple[int, ...], np.dtype[np.int64]]
    items: list[Item] = field(default_factory=list)
    budgets: list[Budget] = field(default_factory=list)
    separations: list[PodAntiAffinity] = field(default_factory=list)
    spreads: list[Spread] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.hosts = tuple(range(len(self.free)))
        self.eligibility = (self.hosts, tuple(node for node in self.hosts if node % 4 == 0))
        self._zones = tuple(node % _ZONES for node in self.hosts)
        self._room = self.free.copy()

    def add(self, replicas: int) -> None:
        """Add a workload, with as many of its replicas as find a node."""
        chance, first = self.chance, len(self.items)
        cpu = min(int(chance.lognormal(5.3, 1.0)) + 10, 4_000)
        requests = (cpu, int(cpu * chance.lognormal(0.7, 0.6)) * 2**20, 1)
        apart, spread, pooled, protected = chance.random(4) < (_APART, _SPREAD, _POOLED, _PROTECTED / replicas)
        taken: set[int] = set()
        zone = int(chance.integers(_ZONES))
        for sample in chance.integers(len(self.eligibility[int(pooled)]), size=(replicas, _SAMPLED)) * (
            4 if pooled else 1
        ):
            left = ((self.free[sample] - requests) / self._room[sample]).min(axis=1)
            for node in sample[np.argsort(-left)][: (left >= 0).sum()].tolist():
                if not (apart and node in taken) and not (
                    spread and node % _ZONES != (zone + len(self.items)) % _ZONES
                ):
                    taken.add(node)
                    self.free[node] -= requests
                    self.items.append(
                        Item(key=f"p{len(self.items)}", requests=requests, tier=0, eligible=int(pooled), node=node)
                    )
                    break
        pods, name = tuple(range(first, len(self.items))), f"workload {first}"
        if protected:
            self.budgets.append(Budget(name=name, members=pods, allowed=0))
        if apart and len(pods) > 1:
            self.separations.append(PodAntiAffinity(name=name, carriers=pods, others=pods, domains=self.hosts))
        if spread and len(pods) > 1:
            zones = tuple(range(_ZONES))
            self.spreads.append(
                Spread(name=name, carriers=pods, counted=pods, domains=self._zones, least_over=zones, max_skew=1)
            )

"""Draws a cluster and its troubles from a seed. A scene is the same without and with Bayplan."""

import random
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import Final

from evaluation.spread.scenes import NODE_CORES, Event, EventKind, Scene, Workload, node_name

_MINUTES: Final = 30
_EVENT_SECONDS: Final = (120, 900)  # before and after the first move
_NEIGHBOURS_PER_NODE: Final = 4
_SERVICES: Final = 6
_SOURCES: Final = (("prometheus", True), ("prometheus", False), ("metrics-server", False))


class Trouble(StrEnum):
    """Something that makes a node look busier or healthier than it is."""

    CACHE = "page cache"
    STEAL = "stolen CPU"
    LIMITS = "own limits"
    JOBS = "greedy Jobs"
    NO_STARTS = "no pod starts"


@dataclass(frozen=True, slots=True, kw_only=True)
class GreedyJob:
    """A Job whose pod wants every core of its node. It exists from the second `begins` until `ends`."""

    workload: Workload
    begins: int
    ends: int


@dataclass(frozen=True, slots=True, kw_only=True)
class TroubledScene:
    """An ordinary scene, and what is wrong in it.

    Attributes:
        cached: by workload, the share of its node's memory that is in use once its page cache has grown.
        stolen: by node, the share of the CPU that the hypervisor keeps.
        capped: by workload, the cores that it wants. Its limit is its `usage`, which is less.
        bursting: by workload, the share of time for which its limit stops it, although its mean use is far below.
        broken: the nodes that start no pod.
        is_long_broken: whether even their first pods have never started.
    """

    ordinary: Scene
    troubles: tuple[Trouble, ...]
    layout: str
    has_pod_pressure: bool
    is_overloaded: bool
    cached: Mapping[str, float] = field(default_factory=dict)
    stolen: Mapping[str, float] = field(default_factory=dict)
    steal_is_usage: bool = True
    capped: Mapping[str, float] = field(default_factory=dict)
    bursting: Mapping[str, float] = field(default_factory=dict)
    jobs: tuple[GreedyJob, ...] = ()
    broken: frozenset[str] = frozenset()
    is_long_broken: bool = False

    def __str__(self) -> str:
        traits = [
            f"{self.ordinary.nodes} nodes",
            self.layout,
            self.ordinary.source + (" with pod pressure" if self.has_pod_pressure else ""),
            "overload" if self.is_overloaded else "no overload",
            *self.troubles,
        ]
        return ", ".join(traits)


def draw_scene(seed: int) -> TroubledScene:
    """Return the scene of a seed. Any 30 seeds in a row have each trouble with each layout and source."""
    rng = random.Random(seed)  # noqa: S311  # reproducible scenes
    kinds = [*Trouble]
    troubles = tuple(dict.fromkeys([kinds[seed % len(kinds)], *rng.sample(kinds, rng.randrange(2))]))
    source, has_pod_pressure = _SOURCES[seed % len(_SOURCES)]
    nodes = [node_name(number) for number in range(1, rng.randint(3, 8) + 1)]
    is_overloaded = rng.choice((True, True, False))

    loads = {node: rng.uniform(0.2, 0.55) for node in nodes}
    if is_overloaded:
        loads[nodes[0]] = rng.uniform(1.05, 1.3)
    services = [*_draw_services(rng)]
    ordinary = Scene(
        seed=seed,
        nodes=len(nodes),
        peak=sum(loads.values()) / len(nodes),
        workloads=(*_draw_neighbours(rng, loads), *services),
        events=tuple(_draw_events(rng, services)),
        minutes=_MINUTES,
        source=source,
    )
    scene = TroubledScene(
        ordinary=ordinary,
        troubles=troubles,
        layout=("extender", "webhook")[seed % 2],
        has_pod_pressure=has_pod_pressure,
        is_overloaded=is_overloaded,
    )
    for trouble in troubles:
        scene = _with_trouble(scene, trouble, rng, nodes=nodes[1:])
    return scene


def _draw_neighbours(rng: random.Random, loads: Mapping[str, float]) -> Iterator[Workload]:
    """Yield the single replicas that give each node its load, whatever their requests say."""
    for node, load in loads.items():
        requested_cores = NODE_CORES * rng.uniform(0.3, 0.45)
        weights = [rng.uniform(0.5, 1.5) for _ in range(_NEIGHBOURS_PER_NODE)]
        for index, weight in enumerate(weights):
            yield Workload(
                name=f"{node}-neighbour{index}",
                replicas=1,
                request=round(requested_cores / _NEIGHBOURS_PER_NODE, 2),
                usage=load * NODE_CORES * weight / sum(weights),
                first_node=node,
            )


def _draw_services(rng: random.Random) -> Iterator[Workload]:
    for index in range(_SERVICES):
        request = rng.choice((0.25, 0.5))
        usage = request * rng.uniform(0.4, 1.2)
        yield Workload(name=f"service{index}", replicas=rng.choice((2, 2, 3)), request=request, usage=usage)


def _draw_events(rng: random.Random, services: Sequence[Workload]) -> Iterator[Event]:
    growing, *rolled_out = rng.sample(services, rng.randint(2, len(services)))
    second = rng.randrange(*_EVENT_SECONDS)
    yield Event(second=second, kind=EventKind.SCALE_UP, workload=growing.name, replicas=2 * growing.replicas)
    for service in rolled_out:
        yield Event(second=rng.randrange(*_EVENT_SECONDS), kind=EventKind.ROLL_OUT, workload=service.name)


def _with_trouble(scene: TroubledScene, trouble: Trouble, rng: random.Random, *, nodes: Sequence[str]) -> TroubledScene:
    """Add a trouble to some of these nodes. Jobs go wherever the scheduler puts them."""
    # The busiest neighbour of each of several nodes.
    workloads = sorted(scene.ordinary.workloads, key=lambda workload: workload.usage)
    busiest = {workload.first_node: workload for workload in workloads}
    some = [busiest[node] for node in rng.sample(nodes, rng.randint(len(nodes) // 2, len(nodes)))]
    match trouble:
        case Trouble.CACHE:
            return replace(scene, cached={workload.name: rng.uniform(0.9, 0.95) for workload in some})
        case Trouble.STEAL:
            stolen = {rng.choice(nodes): rng.uniform(0.5, 0.8)}
            # The kubelet, and so metrics-server, counts stolen time as idle.
            is_usage = scene.ordinary.source == "prometheus" and rng.choice((True, False))
            return replace(scene, stolen=stolen, steal_is_usage=is_usage)
        case Trouble.LIMITS:
            capped = {workload.name: workload.usage * rng.uniform(1.3, 2.0) for workload in some[1::2]}
            bursting = {workload.name: rng.uniform(0.3, 0.7) for workload in some[::2]}
            return replace(scene, capped=capped, bursting=bursting)
        case Trouble.JOBS:
            jobs = tuple(_draw_job(rng, f"job{index}") for index in range(rng.randint(1, 2)))
            ordinary = replace(scene.ordinary, workloads=(*scene.ordinary.workloads, *(job.workload for job in jobs)))
            return replace(scene, ordinary=ordinary, jobs=jobs)
        case Trouble.NO_STARTS:
            return replace(scene, broken=frozenset({rng.choice(nodes)}), is_long_broken=rng.choice((True, False)))


def _draw_job(rng: random.Random, name: str) -> GreedyJob:
    request = rng.choice((0.0, 0.1))
    begins = rng.randrange(30, 300)
    workload = Workload(name=name, replicas=1, request=request, usage=request, is_new=True)
    return GreedyJob(workload=workload, begins=begins, ends=begins + 60 * rng.choice((6, 12, _MINUTES)))

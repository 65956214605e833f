"""Draws a scene from a seed."""

import math
import random
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from evaluation.spread.scenes import NODE_CORES, Constraint, Event, EventKind, Scene, Workload, node_name

TRAFFIC_FACTOR: Final = 2.5  # how far the traffic of the workload with the HPA rises

# Sizes and peaks take turns. The two lengths share no factor, so 35 seeds in a row cover every combination.
_SIZES: Final = (99, 3, 10, 3, 10)  # one more node joins, and kube-scheduler scores no more than 100
_PEAKS: Final = (0.8, 0.2, 0.5, 0.65, 0.35, 0.8, 0.5)
_SERVICES: Final = {3: 8, 10: 12, 99: 24}  # by the number of nodes, as are the next two
_REPLICAS: Final = {3: (2, 2, 3), 10: (2, 2, 3, 3, 6), 99: (2, 2, 3, 3, 6, 12)}
_REQUESTS: Final = {3: (0.25, 0.5), 10: (0.25, 0.5, 1.0), 99: (0.25, 0.5, 1.0, 2.0)}
_NEW_SERVICES: Final = 2
_SCALE_UPS: Final = 2
_NEIGHBOURS_PER_NODE: Final = 4
_SMALLEST_SHARE: Final = 0.9  # of its nodes, which the autoscaler leaves a cluster
_FIRST_EVENT: Final = 120  # seconds; by then, the services have read the load
_LAST_EVENT: Final = 600
_MINUTES: Final = 18  # leaves time for `minPodAge` to pass after the last event, and for a move after that


def draw_scene(seed: int) -> Scene:
    """Return the scene of a seed."""
    rng = random.Random(seed)  # noqa: S311  # reproducible scenes
    nodes = _SIZES[seed % len(_SIZES)]
    peak = _PEAKS[seed % len(_PEAKS)]
    constraint = rng.choice([*Constraint])
    most_allocated = rng.choice((True, False, False))
    # Packing saves nothing unless an autoscaler removes the nodes that it leaves empty.
    has_autoscaler = most_allocated or rng.choice((True, False, False))
    min_nodes = math.ceil(_SMALLEST_SHARE * nodes) if has_autoscaler else None
    is_plain = rng.choice((False, False, False, True))
    source = "prometheus" if is_plain else rng.choice(("prometheus", "prometheus", "metrics-server"))
    has_objectives = not is_plain and rng.choice((True, False))

    services = [*_draw_services(rng, nodes=nodes, constraint=constraint, has_objectives=has_objectives)]
    events = sorted(_draw_events(rng, services), key=lambda event: event.second)
    neighbours = [*_draw_neighbours(rng, nodes=nodes)]
    cores_at_peak = peak * NODE_CORES * (min_nodes or nodes)
    return Scene(
        seed=seed,
        nodes=nodes,
        peak=peak,
        workloads=_scale_usage([*neighbours, *services], events, cores=cores_at_peak),
        events=tuple(events),
        minutes=_MINUTES,
        constraint=constraint,
        most_allocated=most_allocated,
        min_nodes=min_nodes,
        has_drain_webhook=has_autoscaler,
        hours_before_peak=rng.choice((0, 0, 6)),
        source=source,
    )


def _draw_services(
    rng: random.Random, *, nodes: int, constraint: Constraint, has_objectives: bool
) -> Iterator[Workload]:
    """Yield the workloads with several replicas. The first has an HPA, and the last ones are new."""
    count = _SERVICES[nodes]
    for index in range(count):
        request = rng.choice(_REQUESTS[nodes])
        # A taint applies to every pod. Other constraints are set by two of three owners.
        is_constrained = constraint is Constraint.TAINT or rng.choice((True, True, False))
        yield Workload(
            name=f"service{index}",
            replicas=rng.choice(_REPLICAS[nodes]),
            request=request,
            usage=request * rng.uniform(0.4, 1.0),
            constraint=constraint if is_constrained else Constraint.NONE,
            has_objective=has_objectives and index % 3 == 1,
            has_hpa=index == 0,
            is_new=index >= count - _NEW_SERVICES,
        )


def _draw_neighbours(rng: random.Random, *, nodes: int) -> Iterator[Workload]:
    """Yield the single replicas that make some nodes busier than others, whatever their requests say."""
    for number in range(1, nodes + 1):
        requested_cores = NODE_CORES * rng.uniform(0.3, 0.55)
        used_cores = NODE_CORES * rng.uniform(0.3, 0.55)
        for index in range(_NEIGHBOURS_PER_NODE):
            yield Workload(
                name=f"neighbour{number}x{index}",
                replicas=1,
                request=round(requested_cores / _NEIGHBOURS_PER_NODE, 2),
                usage=used_cores / _NEIGHBOURS_PER_NODE * rng.uniform(0.7, 1.3),
                first_node=node_name(number),
            )


def _draw_events(rng: random.Random, services: Sequence[Workload]) -> Iterator[Event]:
    def any_second() -> int:
        return rng.randrange(_FIRST_EVENT, _LAST_EVENT)

    # These come early, so that most rollouts find an empty node, and the HPA has time to scale down again.
    yield Event(second=_FIRST_EVENT + rng.randrange(120), kind=EventKind.NODE_JOINS)
    traffic_rises_at = _FIRST_EVENT + rng.randrange(120)
    yield Event(second=traffic_rises_at, kind=EventKind.TRAFFIC_RISES)
    yield Event(second=traffic_rises_at + 240, kind=EventKind.TRAFFIC_FALLS)

    for service in services:
        kind = EventKind.CREATE if service.is_new else EventKind.ROLL_OUT
        yield Event(second=any_second(), kind=kind, workload=service.name)

    scaled_by_hand = [service for service in services if not service.is_new and not service.has_hpa]
    for service in rng.sample(scaled_by_hand, _SCALE_UPS):
        yield Event(second=any_second(), kind=EventKind.SCALE_UP, workload=service.name, replicas=2 * service.replicas)


def _scale_usage(workloads: Sequence[Workload], events: Sequence[Event], *, cores: float) -> tuple[Workload, ...]:
    """Scale every workload's usage, so that together they use `cores` when each is at its largest."""
    scaled_up = {event.workload: event.replicas for event in events if event.kind is EventKind.SCALE_UP}
    drawn_cores = 0.0
    for workload in workloads:
        replicas = scaled_up.get(workload.name, workload.replicas)
        traffic = TRAFFIC_FACTOR if workload.has_hpa else 1.0
        drawn_cores += workload.usage * replicas * traffic
    return tuple(replace(workload, usage=workload.usage * cores / drawn_cores) for workload in workloads)

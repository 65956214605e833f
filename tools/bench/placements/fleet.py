"""A fast model of a cluster that turns random workloads and moments of traces into placement problems."""

from bisect import insort
from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from operator import le
from typing import Final

import numpy as np
from numpy.typing import NDArray

from descheduler.solver.problem import Item, Problem, Site
from simulator.traces.generator import NODE, FleetWorkload, Shape, trace

RESOURCES: Final = ("cpu", "memory")


@dataclass(slots=True, eq=False)
class FleetPod:
    """A pod of a workload; `node` None while it is pending, `number` in order of creation."""

    number: int
    workload: FleetWorkload
    node: int | None = None


@dataclass(slots=True)
class Fleet:
    """Nodes and pods under a LeastAllocated scheduler without preemption, vectorised for thousands of nodes.

    Pending pods queue by tier, then by age.
    """

    capacity: NDArray[np.int64]
    free: NDArray[np.int64] = field(init=False)
    pods: dict[int, FleetPod] = field(default_factory=dict)
    pending: list[FleetPod] = field(default_factory=list)
    made: int = 0

    def __post_init__(self) -> None:
        self.free = self.capacity.copy()

    @staticmethod
    def of(count: int, shape: tuple[int, ...]) -> Fleet:
        """Return `count` empty nodes of one shape."""
        return Fleet(np.tile(np.array(shape, np.int64), (count, 1)))

    def add(self, workload: FleetWorkload) -> list[FleetPod]:
        """Create a workload's pods; those that fit nowhere wait."""
        pods = [FleetPod(self.made + at, workload) for at in range(workload.replicas)]
        self.made += len(pods)
        for pod in pods:
            self.pods[pod.number] = pod
            if not self.place(pod):
                insort(self.pending, pod, key=_turn)
        return pods

    def remove(self, pods: Iterable[FleetPod]) -> None:
        """Delete pods and retry the pending ones."""
        touched: set[int] = set()
        for pod in pods:
            del self.pods[pod.number]
            if pod.node is None:
                self.pending.remove(pod)
            else:
                self.free[pod.node] += pod.workload.requests
                touched.add(pod.node)
        self._retry(sorted(touched))

    def place(self, pod: FleetPod, *, among: list[int] | None = None) -> bool:
        """Put a pod on the fitting node that is left with most free; the first of equals."""
        nodes = slice(None) if among is None else among
        left = self.free[nodes] - np.array(pod.workload.requests, np.int64)
        fits = (left >= 0).all(axis=1)
        if not fits.any():
            return False
        capacity = self.capacity[nodes].clip(min=1)
        shares = np.divide(left, capacity).sum(axis=1)
        best = int(np.argmax(np.where(fits, shares, -np.inf)))
        pod.node = best if among is None else among[best]
        self.free[pod.node] -= pod.workload.requests
        return True

    def demand(self) -> float:
        """Return the larger of CPU and memory asked for by all pods, over the capacity."""
        asked = (self.capacity - self.free).sum(axis=0) + self._waiting()
        return float((asked / self.capacity.sum(axis=0)).max())

    def _waiting(self) -> NDArray[np.int64]:
        sizes = [pod.workload.requests for pod in self.pending]
        return np.array(sizes, np.int64).sum(axis=0) if sizes else np.zeros(self.capacity.shape[1], np.int64)

    def _retry(self, touched: list[int]) -> None:
        room: dict[int, list[int]] = {node: self.free[node].tolist() for node in touched}
        placed: list[FleetPod] = []
        for pod in self.pending:
            fitting = [node for node, free in room.items() if all(map(le, pod.workload.requests, free, strict=False))]
            if fitting and self.place(pod, among=fitting) and pod.node is not None:
                room[pod.node] = self.free[pod.node].tolist()
                placed.append(pod)
        for pod in placed:
            self.pending.remove(pod)


def _turn(pod: FleetPod) -> tuple[int, int]:
    return pod.workload.tier, pod.number


def problem_of(fleet: Fleet, *, tiers: int, resources: tuple[str, ...] = RESOURCES) -> Problem:
    """Return the placement problem at this moment; running pods come first, each in order of creation."""
    sites = tuple(
        Site(name=f"n{at}", room=tuple(shape), allocatable=tuple(shape))
        for at, shape in enumerate(fleet.capacity.tolist())
    )
    ordered = sorted(fleet.pods.values(), key=lambda pod: (pod.node is None, pod.number))
    return Problem(
        resources=resources,
        sites=sites,
        items=tuple(item_of(pod) for pod in ordered),
        eligibility=(tuple(range(len(sites))),),
        tiers=tiers,
    )


def item_of(pod: FleetPod) -> Item:
    """Return a pod as an item that may go anywhere; older ones keep their place first."""
    workload = pod.workload
    return Item(
        key=f"{workload.name}-{pod.number}",
        requests=workload.requests,
        tier=workload.tier,
        eligible=0,
        node=pod.node,
        owner=workload.name,
        keep_first=-float(pod.number),
    )


def named(problem: Problem, **changes: object) -> Problem:
    """Return the problem with fields changed."""
    return replace(problem, **changes)  # type: ignore[arg-type]  # the caller names fields of Problem


def snapshot(shape: Shape, seed: int) -> Problem:
    """Replay a trace under the default scheduler; return the first moment of its second half with enough pending pods.

    Where so many never wait at once, it is the moment with most.
    """
    fleet, there = Fleet.of(shape.nodes, NODE), dict[int, list[FleetPod]]()
    stays = trace(shape, seed)
    events = sorted(
        [(stay.comes, 1, at) for at, stay in enumerate(stays)] + [(stay.goes, 0, at) for at, stay in enumerate(stays)]
    )
    fullest: tuple[int, Problem] | None = None
    for moment, comes, at in events:
        if moment >= shape.lasts:
            break
        if comes:
            there[at] = fleet.add(stays[at].workload)
        else:
            fleet.remove(there.pop(at))
        waiting = len(fleet.pending)
        if moment >= shape.lasts / 2 and waiting > (fullest[0] if fullest else 0):
            fullest = waiting, problem_of(fleet, tiers=shape.tiers)
            if waiting >= max(2, shape.nodes // 10):
                break
    return fullest[1] if fullest else problem_of(fleet, tiers=shape.tiers)

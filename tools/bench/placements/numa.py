"""The rescheduling benchmark of VMR2L: virtual machines on hosts with two NUMA nodes, and the fragment rate.

This module loads, generates and judges states. It imports no solver code, so that its verdict is independent.
"""

import json
import random
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Final

LARGE_VM_CORES: Final = 16
_PUBLISHED_RATE: Final = 0.555  # of the published test set, before any migration
_FREE_CORES: Final = range(2150, 2451)  # inferred from the published curve: 10 migrations lower the rate by 0.07
_MAX_REJECTED: Final = 50  # arrivals that fit nowhere before a cluster counts as full

NumaNode = tuple[str, int]
"""A host's name and the NUMA node's index on it."""


@dataclass(frozen=True, slots=True)
class VirtualMachine:
    """A VM that takes `cores` and `memory` (MiB) on each of its one or two NUMA `nodes`."""

    cores: int
    memory: int
    nodes: tuple[NumaNode, ...]


class NumaCluster:
    """VMs by name, and the cores and memory of each NUMA node: its `capacity` and what is `free`."""

    def __init__(self, capacity: Mapping[NumaNode, tuple[int, int]], machines: Mapping[str, VirtualMachine]) -> None:
        self.capacity, self.free = capacity, dict(capacity)
        self.hosts = list(dict.fromkeys(host for host, _ in capacity))
        self.machines: dict[str, VirtualMachine] = {}
        for name, machine in machines.items():
            self.add(name, machine)

    def add(self, name: str, machine: VirtualMachine) -> None:
        """Start a VM, whether it fits or not."""
        self.machines[name] = machine
        self._release(machine, -1)

    def remove(self, name: str) -> None:
        """Stop a VM."""
        self._release(self.machines.pop(name), 1)

    def _release(self, machine: VirtualMachine, sign: int) -> None:
        for node in machine.nodes:
            cores, memory = self.free[node]
            self.free[node] = cores + sign * machine.cores, memory + sign * machine.memory

    @property
    def free_cores(self) -> int:
        """The free cores of all NUMA nodes."""
        return sum(cores for cores, _ in self.free.values())

    @property
    def places(self) -> int:
        """How many more 16-core VMs fit. As published, memory does not count."""
        return sum(cores // LARGE_VM_CORES for cores, _ in self.free.values())

    @property
    def fragment_rate(self) -> float:
        """The share of free cores that 16-core VMs cannot use."""
        return 1 - LARGE_VM_CORES * self.places / self.free_cores


def load(path: Path) -> NumaCluster:
    """Read all clusters of a ByteDance file as one, as the published environment does."""
    capacity, machines = {}, {}
    for cluster in json.loads(path.read_bytes())["cluster_list"]:
        for host in cluster["host_info"]:
            for numa in host["numa"]:
                capacity[host["node_id"], numa["node"]] = int(numa["total_cpu"]), int(numa["memory_huge_total_mb"])
        for one in cluster["vm_instance"]:
            ((cores, memory),) = {(int(part["cpu"]), int(part["mem_mb"])) for part in one["numa"]}
            nodes = tuple(sorted((one["host_id"], part["node"]) for part in one["numa"]))
            machines[one["instance_id"]] = VirtualMachine(cores, memory, nodes)
    return NumaCluster(capacity, machines)


def like_published(recorded: NumaCluster, seed: int) -> NumaCluster:
    """Return a state with the fragment rate and free cores of the published test set, by departures and arrivals."""
    for percent in range(20, 2, -1):
        state = _churned(recorded, random.Random(seed), percent / 100)  # noqa: S311  # no secret
        if state.free_cores in _FREE_CORES:
            return state
    raise ValueError(f"seed {seed} gives no state with {_FREE_CORES[0]} to {_FREE_CORES[-1]} free cores")


def _churned(recorded: NumaCluster, chance: random.Random, share: float) -> NumaCluster:
    """Replace a share of the VMs by best fit, then stop VMs at random until the published rate is reached."""
    state, pool = NumaCluster(recorded.capacity, recorded.machines), list(recorded.machines.values())
    for name in chance.sample(sorted(state.machines), int(share * len(pool))):
        state.remove(name)
    arrived = rejected = 0
    while len(state.machines) < len(pool) and rejected < _MAX_REJECTED:
        like = chance.choice(pool)
        if fitting := _fitting(state, like):
            best = min(fitting, key=lambda nodes: (sum(state.free[node][0] for node in nodes), chance.random()))
            state.add(f"new_{arrived}", VirtualMachine(like.cores, like.memory, best))
            arrived += 1
        else:
            rejected += 1
    while state.fragment_rate > _PUBLISHED_RATE:
        state.remove(chance.choice(sorted(state.machines)))
    return state


def _fitting(state: NumaCluster, machine: VirtualMachine) -> list[tuple[NumaNode, ...]]:
    roomy = dict.fromkeys(
        node for node, (cores, memory) in state.free.items() if cores >= machine.cores and memory >= machine.memory
    )
    if len(machine.nodes) == 1:
        return [(node,) for node in roomy]
    return [((host, 0), (host, 1)) for host in state.hosts if (host, 0) in roomy and (host, 1) in roomy]


def migrations(before: NumaCluster, after: NumaCluster) -> int:
    """Count the VMs that changed their host or NUMA node."""
    return sum(after.machines.get(name) != machine for name, machine in before.machines.items())


def faults(before: NumaCluster, after: NumaCluster, *, limit: int) -> Iterator[str]:
    """Yield each rule of the benchmark that the state after all migrations breaks."""
    for node, free in after.free.items():
        if min(free) < 0:
            yield f"NUMA node {node} is overfilled"
    for name, old in before.machines.items():
        new = after.machines.get(name)
        if new is None or (new.cores, new.memory, len(set(new.nodes))) != (old.cores, old.memory, len(old.nodes)):
            yield f"{name} is lost or resized"
        elif len({host for host, _ in new.nodes}) > 1:
            yield f"{name} is split over two hosts"
    if (moved := migrations(before, after)) > limit:
        yield f"expected at most {limit} migrations, got {moved}"

"""Placement problems built from two public data sets, both Apache-2.0.

ByteDance's has three clusters of virtual machines, Alibaba's openb one GPU cluster. Their files (`SOURCES`) are read
from the folder named by BAYPLAN_DATA; benchmarks whose files are missing are reported as skipped.
"""

import csv
import os
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

import numpy as np
import orjson
from numpy.typing import NDArray

from descheduler.solver.problem import Item, Problem, Site

VARIABLE: Final = "BAYPLAN_DATA"
_BYTEDANCE: Final = "https://github.com/bytedance/DRL-based-VM-Rescheduling/blob/a1232df1/data"
_OPENB: Final = "https://github.com/hkust-adsl/kubernetes-scheduler-simulator/blob/8f3d6417/data/csv"
SOURCES: Final = {
    "bytedance_vm_snapshots.json": f"{_BYTEDANCE}/reset_vm_pm_id_clear2.json",
    "reset_vm_pm_id_clear_big2.json": f"{_BYTEDANCE}/reset_vm_pm_id_clear_big2.json",
    "openb_nodes.csv": f"{_OPENB}/openb_node_list_all_node.csv",
    "openb_pods.csv": f"{_OPENB}/openb_pod_list_default.csv",
}

BYTEDANCE_RESOURCES: Final = ("cpu", "memory")
BYTEDANCE_SMALL: Final = 43
BYTEDANCE_LARGE: Final = 236
_CORE: Final = 1000
_MIB: Final = 2**20
MachineAmounts = tuple[int, int]

OPENB_RESOURCES: Final = ("cpu", "memory", "nvidia.com/gpu")
GPU: Final = 2
_TIERS: Final = {"LS": 0, "Guaranteed": 0, "Burstable": 1, "BE": 2}
Amounts = tuple[int, int, int]

WHOLE_GPU: Final = 1000
_MAX_PACKING_STEPS: Final = 20_000


class Missing(Exception):  # noqa: N818  # it says what the data set is
    """A data file is missing; the message says where to get it."""


def file(name: str) -> Path:
    """Return the path of a data file.

    Raises:
        Missing: BAYPLAN_DATA is not set, or its folder lacks the file.
    """
    folder = os.environ.get(VARIABLE)
    if not folder:
        raise Missing(f"{VARIABLE} is not set: set it to a folder that has {name} (download {SOURCES[name]})")
    path = Path(folder) / name
    if not path.is_file():
        raise Missing(f"{name} not found in {folder} ({VARIABLE}): download {SOURCES[name]} and save it as {path}")
    return path


@dataclass(frozen=True, slots=True, kw_only=True)
class BytedanceCluster:
    """A recorded ByteDance cluster: the capacity of each host, and the requests and host of each VM."""

    hosts: Mapping[str, MachineAmounts]
    machines: Mapping[str, tuple[MachineAmounts, int]]


def load_bytedance(hosts: int) -> BytedanceCluster:
    """Read one of the clusters by its number of hosts.

    Raises:
        Missing: its file is not here.
    """
    clusters = orjson.loads(file("bytedance_vm_snapshots.json").read_bytes())["cluster_list"]
    return parse_bytedance(next(one for one in clusters if len(one["host_info"]) == hosts))


def parse_bytedance(cluster: Mapping[str, Any]) -> BytedanceCluster:
    """Parse a ByteDance cluster, keeping the order of the file.

    A VM requests the sum over its NUMA entries. A host's capacity is what is used plus what is free.
    """
    rank = {host["node_id"]: at for at, host in enumerate(cluster["host_info"])}
    machines = {
        one["instance_id"]: (_machine_amounts(one["numa"], cpu="cpu", memory="mem_mb"), rank[one["host_id"]])
        for one in cluster["vm_instance"]
    }
    used = np.zeros((len(rank), 2), np.int64)
    for amounts, host in machines.values():
        used[host] += amounts
    free = [_machine_amounts(one["numa"], cpu="free_cpu", memory="memory_huge_free_mb") for one in cluster["host_info"]]
    capacity = (used + np.array(free, np.int64)).tolist()
    return BytedanceCluster(hosts={name: tuple(capacity[at]) for name, at in rank.items()}, machines=machines)


def bytedance_problem(recorded: BytedanceCluster, *, demand: float, seed: int) -> Problem:
    """Return a ByteDance cluster filled with random copies of its own VMs until CPU or memory reaches `demand`.

    Each arrival goes to the emptiest host that fits, or stays pending. There is one tier, and every host is eligible.
    """
    chance = np.random.default_rng(seed)
    capacity = np.array([*recorded.hosts.values()], np.int64)
    free = capacity.copy()
    pool = [amounts for amounts, _ in recorded.machines.values()]
    for amounts, host in recorded.machines.values():
        free[host] -= amounts
    asked = np.array(pool, np.int64).sum(axis=0)
    total = capacity.sum(axis=0)
    items = [_item(name, amounts, host) for name, (amounts, host) in recorded.machines.items()]
    while (asked / total).max() < demand:
        amounts = pool[int(chance.integers(len(pool)))]
        asked += amounts
        place = _emptiest(free, capacity, amounts)
        if place is not None:
            free[place] -= amounts
        items.append(_item(f"arrival_{len(items) - len(pool)}", amounts, place))
    sites = tuple(Site(name=name, room=amounts, allocatable=amounts) for name, amounts in recorded.hosts.items())
    return Problem(
        resources=BYTEDANCE_RESOURCES, sites=sites, items=tuple(items), eligibility=(tuple(range(len(sites))),), tiers=1
    )


def _emptiest(free: np.ndarray[Any, Any], capacity: np.ndarray[Any, Any], amounts: MachineAmounts) -> int | None:
    """Return the fitting host with the largest summed free share once the machine is there; the first of equals."""
    left = free - np.array(amounts, np.int64)
    fits = (left >= 0).all(axis=1)
    if not fits.any():
        return None
    return int(np.argmax(np.where(fits, (left / capacity).sum(axis=1), -np.inf)))


def _item(name: str, amounts: MachineAmounts, host: int | None) -> Item:
    return Item(key=name, requests=amounts, tier=0, eligible=0, node=host)


def _machine_amounts(entries: Sequence[Mapping[str, Any]], *, cpu: str, memory: str) -> MachineAmounts:
    cores, mebibytes = sum(one[cpu] for one in entries), sum(one[memory] for one in entries)
    return round(cores * _CORE), round(mebibytes * _MIB)


@dataclass(frozen=True, slots=True, kw_only=True)
class OpenbCluster:
    """Nodes with their amounts (GPUs in thousandths), pods with their amounts and tier, by name."""

    nodes: Mapping[str, Amounts]
    pods: Mapping[str, tuple[Amounts, int]]


def load_openb(*, whole: bool) -> OpenbCluster:
    """Read the openb cluster.

    With `whole`, fractional GPU requests are rounded up. Otherwise they are thousandths that the problem sums by node.
    That is a relaxation, since a fraction must fit on one device (see `fits_gpu_devices`).

    Raises:
        Missing: one of its files is not here.
    """
    nodes = {row["sn"]: _amounts(row, gpus=int(row["gpu"]) * WHOLE_GPU) for row in _rows("openb_nodes.csv")}
    pods = {
        row["name"]: (_amounts(row, gpus=_gpus(row, whole=whole)), _TIERS[row["qos"]])
        for row in _rows("openb_pods.csv")
    }
    return OpenbCluster(nodes=nodes, pods=pods)


def openb_problem(cluster: OpenbCluster, *, demand: float, seed: int) -> Problem:
    """Return the openb cluster after pods arrive in random order, until they request `demand` of all GPUs or run out.

    Each goes to the emptiest node that fits, as with the default scheduler, or stays pending.
    """
    names = [*cluster.pods]
    order = np.random.default_rng(seed).permutation(len(names)).tolist()
    stock = _Stock(np.array([*cluster.nodes.values()], np.int64))
    target = demand * sum(amounts[GPU] for amounts in cluster.nodes.values())
    items: list[Item] = []
    asked = 0
    for at in order:
        amounts, tier = cluster.pods[names[at]]
        if asked + amounts[GPU] > target:
            break
        asked += amounts[GPU]
        items.append(
            Item(key=names[at], requests=amounts, tier=tier, eligible=0, node=stock.place(amounts), owner=str(amounts))
        )
    sites = tuple(Site(name=name, room=amounts, allocatable=amounts) for name, amounts in cluster.nodes.items())
    eligibility = (tuple(range(len(sites))),)
    return Problem(resources=OPENB_RESOURCES, sites=sites, items=tuple(items), eligibility=eligibility, tiers=3)


class _Stock:
    """What is free, by node and by device."""

    def __init__(self, capacity: NDArray[np.int64]) -> None:
        self._capacity = np.maximum(capacity, 1)
        self._free = capacity.copy()
        self._devices: list[list[int]] = [[WHOLE_GPU] * (gpus // WHOLE_GPU) for gpus in capacity[:, GPU].tolist()]
        self._largest = np.where(capacity[:, GPU] > 0, WHOLE_GPU, 0)
        self._whole = capacity[:, GPU] // WHOLE_GPU

    def place(self, amounts: Amounts) -> int | None:
        """Put a pod on the fitting node with the largest free share of CPU and memory after it."""
        left = self._free - np.array(amounts, np.int64)
        fits = (left >= 0).all(axis=1)
        if 0 < amounts[GPU] < WHOLE_GPU:
            fits &= self._largest >= amounts[GPU]
        else:
            fits &= self._whole >= amounts[GPU] // WHOLE_GPU
        if not fits.any():
            return None
        shares = (left[:, :GPU] / self._capacity[:, :GPU]).sum(axis=1)
        node = int(np.argmax(np.where(fits, shares, -np.inf)))
        self._free[node] = left[node]
        self._take(node, amounts[GPU])
        return node

    def _take(self, node: int, wanted: int) -> None:
        devices = self._devices[node]
        for _ in range(wanted // WHOLE_GPU):
            devices.remove(WHOLE_GPU)
            devices.append(0)
        if part := wanted % WHOLE_GPU:
            rest = min(rest for rest in devices if rest >= part)
            devices[devices.index(rest)] = rest - part
        self._largest[node] = max(devices, default=0)
        self._whole[node] = devices.count(WHOLE_GPU)


def _gpus(row: Mapping[str, str], *, whole: bool) -> int:
    return int(row["num_gpu"]) * (WHOLE_GPU if whole else int(row["gpu_milli"]))


def _amounts(row: Mapping[str, str], *, gpus: int) -> Amounts:
    return int(row["cpu_milli"]), int(row["memory_mib"]) * _MIB, gpus


def _rows(name: str) -> Iterator[dict[str, Any]]:
    with file(name).open(encoding="utf-8", newline="") as lines:
        yield from csv.DictReader(lines)


def fits_gpu_devices(parts: Sequence[int], *, devices: int) -> bool | None:
    """Return whether GPU requests fit on a node's devices, or None if the search hit its step limit.

    A request, in thousandths, is a number of whole devices or a fraction of one. The optimiser sees only their sum.
    """
    whole = sum(-(-part // WHOLE_GPU) for part in parts if part >= WHOLE_GPU)
    shares = sorted((part for part in parts if 0 < part < WHOLE_GPU), reverse=True)
    left = devices - whole
    if left < 0 or sum(shares) > left * WHOLE_GPU:
        return False
    search = _Search(shares, [WHOLE_GPU] * left)
    found = search.fits(0)
    return None if not found and search.steps > _MAX_PACKING_STEPS else found


class _Search:
    """Backtracking bin packing: largest request first, trying only one of the devices with equal free capacity."""

    def __init__(self, shares: Sequence[int], rests: list[int]) -> None:
        self.steps = 0
        self._shares = shares
        self._rests = rests

    def fits(self, at: int) -> bool:
        """Return whether the parts from this one on fit into what is left."""
        if at == len(self._shares):
            return True
        self.steps += 1
        share, tried = self._shares[at], set[int]()
        for device, rest in enumerate(self._rests):
            if rest < share or rest in tried or self.steps > _MAX_PACKING_STEPS:
                continue
            tried.add(rest)
            self._rests[device] -= share
            if self.fits(at + 1):
                return True
            self._rests[device] += share
        return False

"""The running pods of a simulated cluster, and their samples as arrays.

Pods change far less often than they are scraped, so everything that depends only on the pods is computed once.
"""

import math
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property, lru_cache
from sys import intern

import numpy as np
from numpy.typing import NDArray

from policies.values.resources import milli
from policies.values.signals import Floats
from simulator.kube.objects import Raw


@dataclass(frozen=True, slots=True)
class RunningPod:
    """A running pod: its `namespace/name`, workload and node, and the cores that it requests and may use."""

    name: str
    app: str
    node: str
    cpu_request: float = 0.0
    cpu_limit: float = math.inf

    @property
    def short_name(self) -> str:
        """The name without the namespace."""
        return self.name.rpartition("/")[2]


def running(pods: Iterable[Raw]) -> list[RunningPod]:
    """Return the pods in phase Running, in the order given."""
    return [pod for pod in map(_if_running, pods) if pod is not None]


def _if_running(raw: Raw) -> RunningPod | None:
    if (raw.get("status") or {}).get("phase") != "Running":
        return None
    meta = raw["metadata"]
    name = intern(f"{meta['namespace']}/{meta['name']}")  # one copy for all scrapes
    sizes = [container.get("resources") or {} for container in raw["spec"].get("containers") or ()]
    requests = [_cores((size.get("requests") or {}).get("cpu", 0)) for size in sizes]
    limits = [_cores((size.get("limits") or {}).get("cpu", 0)) or math.inf for size in sizes]
    app = (meta.get("labels") or {}).get("app", "")
    return RunningPod(name, app, raw["spec"]["nodeName"], sum(requests), sum(limits) or math.inf)


@lru_cache
def _cores(quantity: str | float) -> float:
    return milli(quantity) / 1000


class RunningPods:
    """Does what `running` does for the API server's own objects, but reads only those that have changed."""

    def __init__(self) -> None:
        self._known: dict[str, RunningPod | None] = {}  # by resource version

    def of(self, pods: Iterable[Raw]) -> list[RunningPod]:
        before = self._known
        self._known = {
            version: before[version] if version in before else _if_running(raw)
            for raw in pods
            for version in (raw["metadata"]["resourceVersion"],)
        }
        return [pod for pod in self._known.values() if pod is not None]


class Samples(Mapping[str, float]):
    """One metric's samples by the name of the measured object."""

    def __init__(self, names: list[str], samples: Floats) -> None:
        self.names = names
        self.samples = samples

    @cached_property
    def _by_name(self) -> dict[str, float]:
        return dict(zip(self.names, self.samples.tolist(), strict=True))

    def __getitem__(self, name: str) -> float:
        return self._by_name[name]

    def __iter__(self) -> Iterator[str]:
        return iter(self.names)

    def __len__(self) -> int:
        return len(self.names)


class ScrapeTargets:
    """The nodes that are scraped and the pods that run on them, grouped by node and by workload."""

    def __init__(self, nodes: list[str], pods: Iterable[RunningPod]) -> None:
        rows = {name: at for at, name in enumerate(nodes)}
        self.nodes = nodes
        self.pods = [pod for pod in pods if pod.node in rows]
        self.names = [pod.name for pod in self.pods]
        self.places = {pod.name: pod.node for pod in self.pods}
        self.limits = np.array([pod.cpu_limit for pod in self.pods], np.float64)
        self._node_of = np.array([rows[pod.node] for pod in self.pods], np.intp)
        workloads: dict[str, int] = {}
        keys = (f"{pod.name.partition('/')[0]}/{pod.app or 'unlabelled'}" for pod in self.pods)
        self._workload_of = np.array([workloads.setdefault(key, len(workloads)) for key in keys], np.intp)
        self._workloads = [*workloads]
        self._replicas = np.bincount(self._workload_of)
        self.neighbours: list[list[tuple[str, str]]] = [[] for _ in nodes]  # each node's (pod, app) pairs
        for pod, row in zip(self.pods, self._node_of.tolist(), strict=True):
            self.neighbours[row].append((pod.name, pod.app))
        # For each pod, its position among the pairs of all nodes.
        self.positions: list[int] = np.argsort(np.argsort(self._node_of, kind="stable")).tolist()

    def by_node(self, values: Floats) -> Floats:
        """Return the sum of the pods' values on each node."""
        return _sums(self._node_of, values, len(self.nodes))

    def largest_by_node(self, values: Floats) -> Floats:
        """Return the largest of the pods' values on each node, and 0 for an empty node."""
        largest = np.zeros(len(self.nodes))
        np.maximum.at(largest, self._node_of, values)
        return largest

    def pods_of(self, row: int) -> NDArray[np.intp]:
        """Return where the pods of one node are in `pods`."""
        return np.flatnonzero(self._node_of == row)

    def by_pod(self, values: Floats) -> Floats:
        """Return for each pod the value of its node."""
        return values[self._node_of]

    def by_workload(self, resource: str, use: Samples) -> dict[str, Samples]:
        """Return a resource's `workload` and `history` samples: the pods' sum and mean, keyed `namespace/app`."""
        sums = _sums(self._workload_of, use.samples, len(self._workloads))
        means = Samples(self._workloads, sums / self._replicas)
        return {f"{resource}.workload": Samples(self._workloads, sums), f"{resource}.history": means}


def _sums(groups: NDArray[np.intp], values: Floats, count: int) -> Floats:
    return np.bincount(groups, values, count).astype(np.float64)

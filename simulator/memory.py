"""The working sets of simulated pods, and what the kubelet and the kernel do when a node runs out of memory."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache, partial
from typing import Final

import numpy as np

from policies.model.signals import ResourceSignal
from policies.values.resources import MEMORY, whole
from simulator.controllers.standard import set_ready
from simulator.kube.objects import Raw
from simulator.kube.server import ApiServer
from simulator.kube.store import Key, key_of
from simulator.kube.writes import PODS, Writer, with_condition
from simulator.samples import RunningPod, Samples, ScrapeTargets, running

WORKING_SET: Final = "working-set"  # the prefix of the simulated metrics
_HARD_THRESHOLD: Final = 100 * 2**20  # the kubelet's default for memory.available; allocatable excludes it
_MONITOR_EVERY: Final = 10.0  # the kubelet's evictionMonitoringPeriod
_RESTART_AFTER: Final = 10.0  # the kubelet's first back-off
_AT_START: Final = 0.1  # of its size, a pod's working set when it starts

_bytes: Final = lru_cache(whole)


@dataclass(frozen=True, slots=True, kw_only=True)
class MemoryProfile:
    """The working set of a workload's pods in bytes, and how many seconds a new pod takes to grow to it.

    `cache` is active page cache besides. It counts in the working set, but the kernel frees it before a pod is lost.
    """

    size: float = 0.0
    warm_up: float = 0.0
    cache: float = 0.0


_NO_MEMORY: Final = MemoryProfile()


@dataclass(frozen=True, slots=True, kw_only=True)
class MemoryGrowth:
    """Further memory from `since` on: `size` bytes, reached in `over` seconds, and a `leak` in bytes per second.

    A restart frees what has leaked, but not `size`.
    """

    since: float
    size: float = 0.0
    over: float = 0.0
    leak: float = 0.0


@dataclass(slots=True, kw_only=True)
class MemoryModel:
    """Every pod's working set over time. `profiles` is keyed by app, and `growth` by `namespace/name`.

    `system` is what each node's daemons use beyond the memory that is reserved for them, in bytes.
    """

    profiles: Mapping[str, MemoryProfile] = field(default_factory=dict)
    growth: dict[str, Sequence[MemoryGrowth]] = field(default_factory=dict)
    system: float = 0.0
    started: dict[str, float] = field(default_factory=dict)

    def of(self, pod: RunningPod, now: float) -> float:
        """Return a pod's memory in bytes, without cache. A pod counts as started when it is first measured."""
        started = self.started.setdefault(pod.name, now)
        usual = self.profiles.get(pod.app, _NO_MEMORY)
        growths = self.growth.get(pod.name, ())
        size = usual.size + sum(growth.size * _progress(now - growth.since, growth.over) for growth in growths)
        leaked = sum(growth.leak * (now - max(started, growth.since)) for growth in growths)
        return size * (_AT_START + (1 - _AT_START) * _progress(now - started, usual.warm_up)) + leaked

    def samples(self, targets: ScrapeTargets, nodes: Iterable[Raw], now: float) -> dict[str, Samples]:
        """Return one scrape's samples by metric. They have no noise, since the working set is a gauge."""
        sizes, cached = np.zeros((2, len(targets.pods)))
        if self.profiles or self.growth:
            sizes = np.array([self.of(pod, now) for pod in targets.pods], np.float64)
            cached = np.array([self.profiles.get(pod.app, _NO_MEMORY).cache for pod in targets.pods], np.float64)
        allocatable = {raw["metadata"]["name"]: _allocatable(raw) for raw in nodes}
        used = targets.by_node(sizes)
        free = np.array([allocatable[name] for name in targets.nodes], np.float64) - used - self.system
        cache = np.minimum(targets.by_node(cached), np.maximum(free, 0.0))
        return {
            f"{WORKING_SET}.pod": Samples(targets.names, sizes + cached),
            f"{WORKING_SET}.node": Samples(targets.nodes, used + cache),
            f"{WORKING_SET}.available": Samples(targets.nodes, free - cache),
            f"{WORKING_SET}.cache": Samples(targets.nodes, cache),
        }


def is_working_set(name: str, signal: ResourceSignal) -> bool:
    """Return whether a policy's resource is the working set in bytes. Memory pressure is not simulated."""
    return name == MEMORY and signal.node_per == "allocatable"


def _progress(seconds: float, whole_time: float) -> float:
    return min(1.0, seconds / whole_time) if whole_time else 1.0


def _allocatable(node: Raw) -> int:
    return _bytes(((node.get("status") or {}).get("allocatable") or {}).get("memory", 0))


def _eviction_rank(candidate: tuple[Raw, float]) -> tuple[bool, int, float]:
    """Order pods as the kubelet does: those above their request first, then by priority, then by the excess."""
    pod, above_request = candidate
    return above_request <= 0, pod["spec"].get("priority", 0), -above_request


def _requested(pod: Raw) -> int:
    requests = ((container.get("resources") or {}).get("requests") or {} for container in pod["spec"]["containers"])
    return sum(_bytes(quantities.get("memory", 0)) for quantities in requests)


class MemoryEnforcer:
    """Frees memory on full nodes every ten seconds, and lists the pods that were `evicted` or `killed` for it.

    The kubelet evicts one pod when less than its hard threshold is available. If use passes that margin between two of
    its checks, the kernel kills a container first, which then restarts in place.
    """

    def __init__(self, server: ApiServer, model: MemoryModel) -> None:
        self._server = server
        self._model = model
        self.evicted: list[str] = []
        self.killed: list[str] = []
        self._check()

    def _check(self) -> None:
        server = self._server
        model = self._model
        now = self._server.clock.now()
        by_node: dict[str, list[tuple[Raw, float]]] = defaultdict(list)
        for raw in server.peek("pods"):
            for pod in running([raw]):
                by_node[pod.node].append((raw, model.of(pod, now)))
        with server.writing() as writer:
            for node in [*server.peek("nodes")]:
                name = node["metadata"]["name"]
                if name not in writer.lost_nodes and (pods := by_node.get(name)):
                    self._enforce(pods, _allocatable(node) - model.system, writer)
        server.clock.call_after(_MONITOR_EVERY, self._check)

    def _enforce(self, pods: list[tuple[Raw, float]], room: float, writer: Writer) -> None:
        missing = sum(size for _, size in pods) - room
        above_request = [(pod, size - _requested(pod)) for pod, size in pods] if missing > 0 else []
        if missing > _HARD_THRESHOLD:
            # The kubelet lowers a container's OOM score by its request, and ignores its priority.
            victim, _ = max(above_request, key=lambda candidate: candidate[1])
            self._kill(victim, writer)
        elif missing > 0:
            victim, _ = min(above_request, key=_eviction_rank)
            self._evict(victim, writer)

    def _evict(self, pod: Raw, writer: Writer) -> None:
        self.evicted.append("/".join(key_of(pod)))
        status = with_condition(pod["status"], "Ready", "False", at=writer.clock.now())
        writer.store.replace(PODS, pod | {"status": status | {"phase": "Failed", "reason": "Evicted"}})

    def _kill(self, pod: Raw, writer: Writer) -> None:
        key = key_of(pod)
        name = "/".join(key_of(pod))
        self.killed.append(name)
        self._model.started[name] = writer.clock.now()
        container = {"name": pod["spec"]["containers"][0]["name"], "restartCount": self.killed.count(name)}
        writer.store.replace(PODS, pod | {"status": pod["status"] | {"containerStatuses": [container]}})
        set_ready(key, writer, ready=False)
        writer.later(_RESTART_AFTER, partial(_restart, key, writer))


def _restart(key: Key, writer: Writer) -> None:
    pod = writer.store.get(PODS, key)
    if pod is not None and pod["status"]["phase"] == "Running":
        set_ready(key, writer, ready=True)

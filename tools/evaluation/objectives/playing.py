"""Gives the pods of a recorded cluster their world's latencies, and counts the true misses and the spread."""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from statistics import fmean
from typing import Final, NamedTuple

import numpy as np

from evaluation.objectives.world import World
from evaluation.peer.program import PeerSettings
from evaluation.recorded import services
from policies.model.policy import Policy
from policies.values.pods import LATENCY
from policies.values.signals import Floats
from simulator.controllers.replicas import is_active
from simulator.kube.store import StoreChange, key_of
from simulator.kube.writes import PODS, Writer, is_ready
from simulator.loads import Machine, Profile

_OBJECTIVE: Final = 0.25  # seconds
_NOISE: Final = 0.15  # sigma of log(measured / true latency), drawn for each pod and slot
_COLD, _COLD_SECONDS = 1.3, 300.0  # a new pod is this much slower for so long


class _Server(NamedTuple):
    workload: int
    node: int
    warm_at: float


class _LatentDemand(services.RecordedDemand):
    """Recorded demand with latencies. Only if `declares` do the services state their objectives and export them."""

    def __init__(self, world: World, *, declares: bool, seed: int) -> None:
        super().__init__()
        self._world, self._exports = world, (world.declared & declares).tolist()
        self._random = np.random.default_rng([seed, 2])
        self._servers: dict[str, _Server] = {}  # the pods that get requests
        self._errors: dict[str, tuple[int, float]] = {}  # by pod: a slot, and the error of its measurements
        self._samples: Counter[tuple[bool, str]] = Counter()
        self._replicas = np.bincount(world.history.workload).tolist()
        self._node_shares: list[float] = []

    def annotations(self, workload: int) -> Mapping[str, str]:
        return {LATENCY: f"p99 <= {1000 * _OBJECTIVE:.0f}ms"} if self._exports[workload] else {}

    def has_service(self, workload: int) -> bool:
        return workload not in self._world.workers

    def react(self, change: StoreChange, writer: Writer) -> None:
        pod = change.now
        if change.kind is not PODS or not (app := (pod["metadata"].get("labels") or {}).get("app")):
            return
        name = "/".join(key_of(pod))
        if change.type != "DELETED" and is_active(pod) and is_ready(pod):
            server = _Server(int(app[1:]), int(pod["spec"]["nodeName"][1:]), writer.clock.now() + _COLD_SECONDS)
            self._servers.setdefault(name, server)
        else:
            self._servers.pop(name, None)

    def together(self, pods: Sequence[tuple[str, str]], machine: Machine, moment: float) -> list[Profile]:
        found = super().together(pods, machine, moment)
        demand = sum(self.profiles.get(app, self.idle).cores for _, app in pods) / machine.cores
        for at, (name, _) in enumerate(pods):
            if (server := self._servers.get(name)) and self._exports[server.workload]:
                measured = self._latency(server, demand=demand, now=moment) * self._error(name)
                found[at] = replace(found[at], latency=_OBJECTIVE * measured)
        return found

    def sample(self, demand: Floats, now: float) -> None:
        nodes, declared, idle = demand.tolist(), self._world.declared.tolist(), self._world.idle[self.slot].tolist()
        for server in self._servers.values():
            group = declared[server.workload]
            self._samples[group, "all"] += 1
            self._samples[group, "missed"] += self._latency(server, demand=nodes[server.node], now=now) > 1
            self._samples[group, "floor"] += idle[server.workload] > 1
        self._sample_spread()

    def _sample_spread(self) -> None:
        """Note what share of its Ready pods a workload with replicas has on its fullest node, on average."""
        nodes_of = defaultdict[int, Counter[int]](Counter)
        for server in self._servers.values():
            if self._replicas[server.workload] > 1:
                nodes_of[server.workload][server.node] += 1
        if nodes_of:
            self._node_shares.append(fmean(max(pods.values()) / pods.total() for pods in nodes_of.values()))

    def node_share(self) -> float | None:
        return 100 * fmean(self._node_shares) if self._node_shares else None

    def percent(self, what: str, *, declared: bool) -> float:
        return 100 * self._samples[declared, what] / self._samples[declared, "all"]

    def _latency(self, server: _Server, *, demand: float, now: float) -> float:
        latency = self._world.latency(server.workload, slot=self.slot, node=server.node, demand=demand)
        return latency * _COLD if now < server.warm_at else latency

    def _error(self, pod: str) -> float:
        if pod not in self._errors or self._errors[pod][0] != self.slot:
            self._errors[pod] = self.slot, self._random.lognormal(0, _NOISE)
        return self._errors[pod][1]


def play(world: World, policy: Policy | PeerSettings | None, *, declares: bool, seed: int) -> dict[str, float | None]:
    """Return the percentages of pod time in which objectives are missed, and the figures of any recorded load."""
    loads = _LatentDemand(world, declares=declares, seed=seed)
    figures = services.play(world.history, policy, seed=seed, loads=loads)
    return {
        "missed": loads.percent("missed", declared=True),
        "floor": loads.percent("floor", declared=True),
        "others_missed": loads.percent("missed", declared=False),
        "node_share": loads.node_share(),
        **figures,
    }

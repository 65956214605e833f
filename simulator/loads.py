"""A model of pod demand over time, and of the resulting node contention and service latency.

The pods of a node share its CPUs, last-level cache and memory bandwidth. CPU demand may exceed capacity, a crowded
cache misses more often, and latency rises with contention.
"""

import math
import zlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Final

import numpy as np

from policies.values.signals import Floats
from simulator.curves import slowdown

CPU: Final = "cpu"
CACHE: Final = "llc"
IO: Final = "io"
BANDWIDTH: Final = "memory-bandwidth"
# Exponent for tail latency; mean latency grows as 1 / (1 - contention).
_TAIL: Final = 1.5
# Cap on contention in the queueing formula, to keep latency finite under overload.
_BUSIEST: Final = 0.97
# Tasks begin to wait for a CPU before all are busy.
_WAITING_FROM: Final = 0.85
_WAITING_SLOPE: Final = 2.0
# The miss ratio of a program with the cache to itself, and the increase that a full cache causes.
_MISSES: Final = 0.1
_CROWDED: Final = 0.5
_SWAY: Final = 0.04


@dataclass(frozen=True, slots=True, kw_only=True)
class Profile:
    """The demand of one pod: cores, MB of cache, and memory bandwidth in bytes per second.

    `latency` is the p99 latency on an idle node in seconds, None for a pod that serves no requests. `sways` is the
    relative amplitude with which demand oscillates. `curve` names the measured curve that the latency follows.
    """

    cores: float
    cache: float = 1.0
    bandwidth: float = 5e8
    latency: float | None = None
    sways: float = _SWAY
    curve: str | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Machine:
    """A node's capacity, in the units of `Profile`."""

    cores: float = 16.0
    cache: float = 40.0
    bandwidth: float = 80e9


@dataclass(frozen=True, slots=True)
class NodeDemand:
    """Demand on a node as fractions of its capacity; above 1 it is saturated."""

    cpu: float = 0.0
    cache: float = 0.0
    bandwidth: float = 0.0

    @property
    def pressure(self) -> float:
        """Share of time in which some task waits for a CPU (PSI `some`)."""
        return min(1.0, max(0.0, _WAITING_SLOPE * (self.cpu - _WAITING_FROM)))

    def latency(self, idle: float, curve: str | None = None) -> float:
        """Return the latency of a service that takes `idle` seconds on an idle node.

        Without a measured `curve`, latency rises steeply as the node nears saturation.
        """
        worst = max(self.cpu, self.cache, self.bandwidth)
        if curve is not None:
            return idle * slowdown(curve, worst)
        return float(idle / (1.0 - min(_BUSIEST, worst)) ** _TAIL)


@dataclass
class DemandModel:
    """The demand of every pod over time: the profile of its workload, a per-pod oscillation, and load spikes.

    `surges` maps a pod's `namespace/name` to the extra demand of its load spike.
    """

    profiles: Mapping[str, Profile] = field(default_factory=dict)
    surges: dict[str, Profile] = field(default_factory=dict)
    idle: Profile = Profile(cores=0.0, cache=0.0, bandwidth=0.0)

    def of(self, pod: str, app: str, moment: float) -> Profile:
        usual = self.profiles.get(app, self.idle)
        more = self.surges.get(pod, self.idle)
        factor = demand_oscillation(pod, moment, share=usual.sways)
        return Profile(
            cores=usual.cores * factor + more.cores,
            cache=usual.cache * factor + more.cache,
            bandwidth=usual.bandwidth * factor + more.bandwidth,
            latency=usual.latency,
            curve=usual.curve,
        )

    def together(self, pods: Sequence[tuple[str, str]], machine: Machine, moment: float) -> list[Profile]:
        """Return each pod's demand and latency, assuming that all the given (pod, app) pairs run on one node."""
        demands = [self.of(pod, app, moment) for pod, app in pods]
        if all(demand.latency is None for demand in demands):
            return demands
        node = contention(demands, machine)
        return [
            demand if demand.latency is None else replace(demand, latency=node.latency(demand.latency, demand.curve))
            for demand in demands
        ]


def cpu_pressure(demand: Floats) -> Floats:
    """Return `NodeDemand.pressure` for many nodes, given their CPU demand as a share of capacity."""
    return np.minimum(1.0, np.maximum(0.0, _WAITING_SLOPE * (demand - _WAITING_FROM)))


def cache_misses(demand: Floats) -> Floats:
    """Return the fraction of memory loads that miss the cache, given each demand as a share of the cache."""
    return _MISSES + _CROWDED * demand**2


def demand_oscillation(pod: str, moment: float, *, share: float = _SWAY) -> float:
    """Return the sinusoidal factor applied to a pod's demand. Its period and phase depend on the pod's name."""
    period, phase = _period_and_phase(pod)
    return 1.0 + share * math.sin(2 * math.pi * (moment / period + phase))


@lru_cache(maxsize=20_000)
def _period_and_phase(pod: str) -> tuple[float, float]:
    seed = zlib.crc32(pod.encode())
    return 120.0 + seed % 240, seed / 1000 % 1


def contention(demands: list[Profile], machine: Machine) -> NodeDemand:
    return NodeDemand(
        cpu=sum(demand.cores for demand in demands) / machine.cores,
        cache=sum(demand.cache for demand in demands) / machine.cache,
        bandwidth=sum(demand.bandwidth for demand in demands) / machine.bandwidth,
    )

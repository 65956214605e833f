"""Five latency-critical services, their sizing, their load patterns, and how they slow each other down.

The sizing rule is the paper's. All constants are ours and are assumptions, not measurements. They were fixed before any
policy was run and must not be tuned to an outcome.
"""

import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from typing import Final

from simulator.loads import DemandModel, Machine, Profile

MACHINE: Final = Machine(cores=16.0, cache=40.0, bandwidth=80e9)
_LOAD_OF_KNEE, _OBJECTIVE_OF_KNEE = 0.8, 1.5
_SIZING_LOADS: Final = tuple(percent / 100 for percent in range(5, 96))
_P99: Final = math.log(100)  # of an exponential distribution, in means
_STEEPNESS: Final = 3  # interference is slight on a half-used resource
# Above this utilization an open-loop queue no longer drains; the excess piles up for one scrape interval.
_SATURATED, _BACKLOG_SECONDS = 0.98, 15.0
_SWING: Final = 0.25  # peaks reach the knee, so a pod that is alone on a node always meets its objective
_BURST: Final = 0.1  # of a period

PATTERNS: Final[Mapping[str, Callable[[float], float]]] = {
    "constant": lambda _: 0.0,
    "sine": lambda phase: math.sin(2 * math.pi * phase),
    "ramp": lambda phase: 2 * phase - 1,
    "square": lambda phase: math.copysign(1.0, 0.5 - phase),
    "bursts": lambda phase: 1.0 if phase < _BURST else -_BURST / (1 - _BURST),
}
"""Shapes of load over one period, between -1 and 1 with mean 0."""
PERIODS: Final = (120.0, 600.0)


@dataclass(frozen=True, slots=True)
class ServiceType:
    """A service whose pods request `cores` and run as many threads.

    `seconds` is the mean service time, `cache` the working set in MB, `bandwidth` bytes per second of a busy core.
    `sensitivity` is the share by which service time grows when the node's CPU, cache or bandwidth is fully used.
    """

    name: str
    cores: int
    seconds: float
    cache: float
    bandwidth: float
    sensitivity: tuple[float, float, float]

    def latency(self, load: float, slowdown: float) -> float:
        """Return the p99 in seconds of an M/M/c queue (Sakasegawa's approximation); `load` is a share of `cores`."""
        busy = min(load * slowdown, _SATURATED)
        waiting = math.pow(busy, math.sqrt(2 * (self.cores + 1)) - 1) / (self.cores * (1 - busy))
        return _P99 * self.seconds * slowdown * (1 + waiting) + (load * slowdown - busy) * _BACKLOG_SECONDS


# A node filled by requests with the average mix is near its bandwidth limit, and the cache is its least contended
# resource, as on the paper's node.
SERVICES: Final = (
    ServiceType("moses", 3, 0.002, 5.0, 12e9, (0.10, 0.10, 0.30)),
    ServiceType("img-dnn", 4, 0.001, 5.0, 9e9, (0.20, 0.10, 0.20)),
    ServiceType("xapian", 2, 0.001, 4.0, 5e9, (0.15, 0.15, 0.20)),
    ServiceType("nginx", 2, 0.0002, 4.0, 1e9, (0.15, 0.25, 0.10)),
    ServiceType("memcached", 1, 0.00005, 4.0, 2e9, (0.10, 0.30, 0.10)),
)


def slowdowns(pods: Sequence[tuple[ServiceType, float]], machine: Machine = MACHINE) -> list[float]:
    """Return the factor on the service time of each (service, load) on one node: 1 + sum of sensitivity * use ** 3."""
    cpu = (sum(one.cores * load for one, load in pods) / machine.cores) ** _STEEPNESS
    llc = (sum(one.cache for one, _ in pods) / machine.cache) ** _STEEPNESS
    bus = (sum(one.bandwidth * one.cores * load for one, load in pods) / machine.bandwidth) ** _STEEPNESS
    return [1 + one.sensitivity[0] * cpu + one.sensitivity[1] * llc + one.sensitivity[2] * bus for one, _ in pods]


@dataclass(frozen=True, slots=True, kw_only=True)
class ServiceSizing:
    """The load at the knee and the nominal load, as shares of the requested cores, and the objective in seconds."""

    knee: float
    load: float
    objective: float


@cache
def sizing(service: ServiceType) -> ServiceSizing:
    """Size a service alone on a node. The knee is where its latency curve lies farthest below its chord."""
    curve = {load: service.latency(load, *slowdowns([(service, load)])) for load in _SIZING_LOADS}
    first, last = _SIZING_LOADS[0], _SIZING_LOADS[-1]
    slope = (curve[last] - curve[first]) / (last - first)
    knee = max(curve, key=lambda load: slope * load - curve[load])
    return ServiceSizing(knee=knee, load=_LOAD_OF_KNEE * knee, objective=_OBJECTIVE_OF_KNEE * curve[knee])


@dataclass(frozen=True, slots=True, kw_only=True)
class LoadedService:
    """A service under a load pattern, which all its replicas share."""

    service: ServiceType
    pattern: str
    period: float
    phase: float

    @staticmethod
    def draw(uniform: Callable[[], float]) -> LoadedService:
        """Choose service, pattern, period and phase with equal probabilities."""
        return LoadedService(
            service=SERVICES[int(uniform() * len(SERVICES))],
            pattern=[*PATTERNS][int(uniform() * len(PATTERNS))],
            period=PERIODS[0] + uniform() * (PERIODS[1] - PERIODS[0]),
            phase=uniform(),
        )

    def load(self, moment: float) -> float:
        """Return a replica's load as a share of its cores."""
        shape = PATTERNS[self.pattern]((moment / self.period + self.phase) % 1)
        return sizing(self.service).load * (1 + _SWING * shape)


@dataclass
class InterferenceModel(DemandModel):
    """The demand of workloads by name. Latency is a multiple of the objective, so one entry of `slos` serves all."""

    workloads: dict[str, LoadedService] = field(default_factory=dict)

    def together(self, pods: Sequence[tuple[str, str]], machine: Machine, moment: float) -> list[Profile]:
        """Return the demand and latency of the pods of one node; a slowed pod needs more CPU for the same load."""
        loads = [(self.workloads[app].service, self.workloads[app].load(moment)) for _, app in pods]
        return [
            Profile(
                cores=service.cores * load * slowdown,
                cache=service.cache,
                bandwidth=service.bandwidth * service.cores * load,
                latency=service.latency(load, slowdown) / sizing(service).objective,
            )
            for (service, load), slowdown in zip(loads, slowdowns(loads, machine), strict=True)
        ]

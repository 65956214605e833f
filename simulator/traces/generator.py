"""Generates the workload traces of "A Kubernetes Scheduler Plugin for Cluster-Wide Placement Optimisation".

Distributions and seeds are the paper's: requests, times between arrivals and lifetimes are Pareto-distributed, and
replicas and priorities are geometric. A node has 1,000 millicores and 1 GiB.
Lifetimes are calibrated so that total requests average 90 % of capacity over the trace.
"""

import math
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final

import numpy as np
from numpy.typing import NDArray

SEEDS: Final = (
    1420052706459400740,
    2219457405427907235,
    3848061858430934892,
    4528391889290670831,
    5809399052914872227,
)
_USAGE: Final = 0.9
_WITHIN: Final = 0.01
_SHORTEST_GAP: Final = 1e-4
_LIVES: Final = (2.0, 86_400.0)
_LONGEST_LIVES: Final = 12.0  # the calibration searches within this factor of the first guess
_BISECTIONS: Final = 40
_EXPONENT_BISECTIONS = 200
_WIDEST = 300.0  # limit on |exponent| * log(high / low), against float overflow

NODE: Final = (1000, 2**30)
REPLICAS: Final = (1, 2, 3)
_RATIO: Final = 0.8


@dataclass(frozen=True, slots=True)
class Pareto:
    """A truncated Pareto distribution, with density proportional to `x^(-exponent-1)` between `low` and `high`."""

    low: float
    high: float
    exponent: float

    def __post_init__(self) -> None:
        if not 0 < self.low < self.high:
            raise ValueError(f"expected bounds with 0 < low < high, got {self.low:g} and {self.high:g}")

    def at(self, share: NDArray[np.float64] | float) -> NDArray[np.float64]:
        """Return the quantile for a probability `share`."""
        a = self.exponent
        width = math.log(self.high / self.low)
        shares = np.asarray(share, np.float64)
        if math.isclose(a, 0.0, abs_tol=1e-12):
            return np.asarray(self.low * np.exp(width * shares))
        # The inverse CDF, in a form that is numerically stable near an exponent of 0.
        with np.errstate(divide="ignore"):  # the quantile at 1 may be infinite before clipping
            drawn = self.low * np.exp(-np.log1p(shares * np.expm1(-a * width)) / a)
        return np.asarray(np.clip(drawn, self.low, self.high))

    def draw(self, chance: np.random.Generator, count: int) -> NDArray[np.float64]:
        return self.at(chance.random(count))

    @property
    def mean(self) -> float:
        return self._moment(1.0) / self._moment(0.0)

    def length_biased(self) -> Pareto:
        """Return this distribution weighted by length.

        It describes the lifetimes of the workloads running at a given moment, where long lifetimes are more common.
        """
        return Pareto(self.low, self.high, self.exponent - 1)

    def _moment(self, power: float) -> float:
        """Return the integral of `x^power · x^(-exponent-1)`, computed in units of `low` to avoid overflow."""
        at = power - self.exponent
        ratio = self.high / self.low
        integral = math.log(ratio) if math.isclose(at, 0.0, abs_tol=1e-12) else (ratio**at - 1) / at
        return float(self.low**power * integral)


def pareto_with_mean(low: float, high: float, mean: float) -> Pareto:
    """Return the truncated Pareto distribution with the given bounds and mean.

    Raises:
        ValueError: no supported exponent gives this mean.
    """
    most = _WIDEST / math.log(high / low)
    least = -most  # the mean decreases as the exponent grows
    if not Pareto(low, high, most).mean <= mean <= Pareto(low, high, least).mean:
        raise ValueError(f"expected a mean between {low:g} and {high:g} and not close to either, got {mean:g}")
    for _ in range(_EXPONENT_BISECTIONS):
        middle = (least + most) / 2
        least, most = (middle, most) if Pareto(low, high, middle).mean > mean else (least, middle)
    return Pareto(low, high, (least + most) / 2)


REQUEST: Final = Pareto(0.05, 0.5, 1.057142)  # as a share of a node; the mean is 0.125


@dataclass(frozen=True, slots=True, kw_only=True)
class FleetWorkload:
    """A set of identical replicas with the same priority."""

    name: str
    requests: tuple[int, int]
    tier: int
    replicas: int


def geometric(count: int) -> list[float]:
    """Return the probabilities of a truncated geometric distribution."""
    weights = [_RATIO**at for at in range(count)]
    return [weight / sum(weights) for weight in weights]


class WorkloadGenerator:
    """Draws random workloads one at a time. The highest priority tier is the rarest."""

    def __init__(self, chance: np.random.Generator, *, tiers: int) -> None:
        self._chance = chance
        self._tiers = geometric(tiers)[::-1]
        self._replicas = geometric(len(REPLICAS))
        self._count = 0

    def draw(self) -> FleetWorkload:
        cpu, memory = REQUEST.draw(self._chance, 2).tolist()
        self._count += 1
        return FleetWorkload(
            name=f"w{self._count}",
            requests=(round(cpu * NODE[0]), round(memory * NODE[1])),
            tier=self._pick(self._tiers),
            replicas=REPLICAS[self._pick(self._replicas)],
        )

    def _pick(self, probabilities: Sequence[float]) -> int:
        return int(self._chance.choice(len(probabilities), p=probabilities))


@dataclass(frozen=True, slots=True, kw_only=True)
class Shape:
    """The parameters of a trace.

    `gap` is the mean time between arrivals and `lasts` is the trace's duration, both in seconds.
    """

    nodes: int = 32
    tiers: int = 4
    gap: float = 8.0
    lasts: float = 7_200.0

    @property
    def mean_life(self) -> float:
        """Return the mean lifetime that gives the target usage, by Little's law."""
        replicas = sum(count * share for count, share in zip(REPLICAS, geometric(len(REPLICAS)), strict=True))
        return _USAGE * self.nodes / REQUEST.mean / replicas * self.gap


@dataclass(frozen=True, slots=True, kw_only=True)
class WorkloadLifetime:
    """A workload with its arrival and departure times; `comes` is 0 if it is present at the start."""

    workload: FleetWorkload
    comes: float
    goes: float


@dataclass(frozen=True, slots=True)
class _Draws:
    """The uniform random numbers behind a trace.

    They are kept so that changing the mean lifetime rescales the same trace instead of drawing a new one.
    """

    gaps: Sequence[float]
    lives: Sequence[float]
    first_lives: Sequence[float]
    ages: Sequence[float]
    workloads: Sequence[FleetWorkload]
    first: Sequence[FleetWorkload] = field(default=())


def trace(shape: Shape, seed: int) -> tuple[WorkloadLifetime, ...]:
    """Return the workloads of a trace in order of arrival. Their average demand is within 1% of the target."""
    draws = _drawn(shape, seed)
    least = shape.mean_life / _LONGEST_LIVES
    most = shape.mean_life * _LONGEST_LIVES
    for _ in range(_BISECTIONS):
        mean = (least * most) ** 0.5
        stays = _stays(shape, draws, pareto_with_mean(*_LIVES, mean))
        demand = average_demand(stays, shape)
        if abs(demand - _USAGE) <= _WITHIN * _USAGE:
            return stays
        least, most = (mean, most) if demand < _USAGE else (least, mean)
    raise RuntimeError(f"{shape}, seed {seed}: no mean lifetime gives an average demand within 1% of {_USAGE:.0%}")


def average_demand(stays: Sequence[WorkloadLifetime], shape: Shape) -> float:
    """Return the requested share of the cluster's CPU or memory, whichever is larger, averaged over time."""
    moments = sorted({0.0, shape.lasts, *(at for stay in stays for at in (stay.comes, stay.goes) if at < shape.lasts)})
    at = {moment: index for index, moment in enumerate(moments)}
    changes = np.zeros((len(moments), 2))
    for stay in stays:
        asked = np.array(stay.workload.requests) * stay.workload.replicas
        changes[at[stay.comes]] += asked
        if stay.goes < shape.lasts:
            changes[at[stay.goes]] -= asked
    shares = changes.cumsum(axis=0)[:-1] / (np.array(NODE) * shape.nodes)
    return float((shares.max(axis=1) * np.diff(moments)).sum() / shape.lasts)


def _drawn(shape: Shape, seed: int) -> _Draws:
    chance = np.random.default_rng(seed)
    drawer = WorkloadGenerator(chance, tiers=shape.tiers)
    count = int(3 * shape.lasts / shape.gap) + 100
    first: list[FleetWorkload] = []
    asked = np.zeros(2)
    capacity = np.array(NODE) * shape.nodes
    while (asked / capacity).max() < _USAGE:
        first.append(drawer.draw())
        asked += np.array(first[-1].requests) * first[-1].replicas
    return _Draws(
        gaps=chance.random(count).tolist(),
        lives=chance.random(count).tolist(),
        first_lives=chance.random(len(first)).tolist(),
        ages=chance.random(len(first)).tolist(),
        workloads=[drawer.draw() for _ in range(count)],
        first=first,
    )


def _stays(shape: Shape, draws: _Draws, lives: Pareto) -> tuple[WorkloadLifetime, ...]:
    """Build the trace, taking workload lifetimes from the given distribution.

    To start in steady state, the initial workloads get length-biased lifetimes and a uniformly random age.
    """
    lasting = lives.length_biased().at(np.array(draws.first_lives))
    left = lasting * np.array(draws.ages)
    present = [
        WorkloadLifetime(workload=workload, comes=0.0, goes=goes)
        for workload, goes in zip(draws.first, left.tolist(), strict=True)
    ]
    gaps = pareto_with_mean(_SHORTEST_GAP, 16 * shape.gap, shape.gap).at(np.array(draws.gaps))
    arrivals = gaps.cumsum()
    ends = gaps.cumsum() + lives.at(np.array(draws.lives))
    coming = zip(draws.workloads, arrivals.tolist(), ends.tolist(), strict=True)
    return (
        *present,
        *(
            WorkloadLifetime(workload=workload, comes=at, goes=goes)
            for workload, at, goes in coming
            if at < shape.lasts
        ),
    )

"""Draws a cluster whose pods have a latency. CPU use is recorded and the curves are measured; the rest is made up.

Nothing here depends on where pods run, so every arm of an experiment meets the same world.
"""

from dataclasses import dataclass, replace
from typing import Final

import numpy as np
from numpy.typing import NDArray

from evaluation.recorded.clusters import NAMESPACES, ClusterKind, build_cluster
from evaluation.recorded.services import stretch
from evaluation.recorded.traces import SLOTS_PER_DAY, UsageTrace
from policies.values.signals import Floats
from simulator.curves import slowdown
from simulator.estimate.history import ClusterHistory

_KIND: Final = ClusterKind(nodes=16)
_HOUR: Final = SLOTS_PER_DAY // 24
_FIRST_HOURS: Final = (0, 6, 12)  # by seed, so that three runs of 12 hours cover the day
_DECLARED: Final = 0.3
_WORKERS: Final = 1 / 3
_SPLIT: Final = 0.3  # share of workloads that become a single replica, a pair and the rest
_STEPS: Final = 200  # of a node's demand, per whole node
_DEMANDS: Final = np.arange(2 * _STEPS + 1) / _STEPS
_LOW_REQUEST: Final = 2.0  # use over request, at about which the curves with low requests were measured
_SENSITIVITY_SIGMA: Final = 0.3
_SET_BETWEEN: Final = (0.5, 0.9)  # the demand of the node on which a team measured its service, to choose an objective
_MARGIN, _MARGIN_SIGMA = 0.5, 0.6
_OWN_QUEUE, _FULLEST_QUEUE = 0.3, 0.7  # how busy a pod's own queue is at its p95 load, and at most
_LEAST_CORES: Final = 0.16  # of that p95; an almost idle pod has no queue


@dataclass(frozen=True, slots=True, kw_only=True)
class _Trouble:
    """Latency is multiplied by `factor` for `share` of the time, in spells of `hours` on average."""

    factor: float
    share: float
    hours: float

    def draw(self, random: np.random.Generator, *, slots: int, count: int) -> Floats:
        ending = 1 / (self.hours * _HOUR)
        beginning = ending * self.share / (1 - self.share)
        affected = [random.random(count) < self.share]
        for dice in random.random((slots - 1, count)):
            affected.append(np.where(affected[-1], dice >= ending, dice < beginning))
        return np.where(affected, self.factor, 1.0)


_BAD_RELEASE: Final = _Trouble(factor=2.5, share=0.02, hours=1)
_SLOW_NODE: Final = _Trouble(factor=2.0, share=0.01, hours=6)


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class World:
    """A cluster's history, and latencies as multiples of each workload's objective: above 1, a pod misses it.

    Attributes:
        history: the pods and their CPU use.
        declared: by workload, whether it states its objective. The others suffer alike, but unseen.
        idle: slot x workload latency on an idle node.
        slowdowns: workload x demand factor by which a node's load slows it down.
        faults: slot x node factor by which a node is slow at any load.
        workers: the workloads that no Service selects.
    """

    history: ClusterHistory
    declared: NDArray[np.bool_]
    idle: Floats
    slowdowns: Floats
    faults: Floats
    workers: frozenset[int] = frozenset()

    def latency(self, workload: int, *, slot: int, node: int, demand: float) -> float:
        """Return a pod's latency on a node with this demand, which is a share of its CPU."""
        step = min(round(demand * _STEPS), len(_DEMANDS) - 1)
        return float(self.idle[slot, workload] * self.slowdowns[workload, step] * self.faults[slot, node])


def draw_world(trace: UsageTrace, *, seed: int, hours: float, kind: ClusterKind = _KIND) -> World:
    """Draw a world. With fewer hours, it is the beginning of the same one."""
    random = np.random.default_rng([seed, 1])
    history = _with_singles(_one_day(build_cluster(trace, kind, seed=seed), kind), kind, random)
    slots, count, pods = len(history.demand), history.workloads, np.unique(history.workload, return_index=True)[1]
    use = history.demand[:, pods]
    slowdowns = _draw_slowdowns(use.mean(axis=0) / history.requests[pods, 0], random)
    busy = np.minimum(_OWN_QUEUE * use / np.maximum(np.quantile(use, 0.95, axis=0), _LEAST_CORES), _FULLEST_QUEUE)
    margins = 1 + _MARGIN * random.lognormal(0, _MARGIN_SIGMA, count)
    set_at = (_STEPS * random.uniform(*_SET_BETWEEN, count)).astype(np.intp)
    objectives = margins * slowdowns[np.arange(count), set_at] / (1 - _OWN_QUEUE)
    start = history.start + _FIRST_HOURS[seed % len(_FIRST_HOURS)] * _HOUR
    return World(
        history=stretch(history, start=start, slots=max(1, round(hours * _HOUR))),
        declared=random.permutation(count) < round(_DECLARED * count),
        idle=_BAD_RELEASE.draw(random, slots=slots, count=count) / (1 - busy) / objectives,
        slowdowns=slowdowns,
        faults=_SLOW_NODE.draw(random, slots=slots, count=kind.nodes),
    )


def with_workers(world: World, *, seed: int) -> World:
    """Make workers of a third of the workloads, all without an objective. Their CPU use stays as recorded."""
    random, count = np.random.default_rng([seed, 3]), round(_WORKERS * world.history.workloads)
    return replace(world, workers=frozenset(random.permutation(np.flatnonzero(~world.declared))[:count].tolist()))


def _one_day(history: ClusterHistory, kind: ClusterKind) -> ClusterHistory:
    """Return the history with one day to play, scaled so that this day has the kind's peak."""
    demand = history.demand[: history.start + SLOTS_PER_DAY]
    peak = np.quantile(demand[history.start :].sum(axis=1), 0.99) / history.cores.sum()
    return replace(history, demand=demand * kind.peak / peak)


def _with_singles(history: ClusterHistory, kind: ClusterKind, random: np.random.Generator) -> ClusterHistory:
    """Split some workloads, since a service with one or two replicas has no siblings to be compared with."""
    sizes = ((1, 2, size - 3) if random.random() < _SPLIT else (size,) for size in np.bincount(history.workload))
    replicas = [int(size) for parts in sizes for size in parts if size]
    numbers = np.arange(len(replicas))
    rolls = random.random((len(history.demand), len(replicas))) < kind.rollouts / SLOTS_PER_DAY
    rollouts = {slot: numbers[row].tolist() for slot, row in enumerate(rolls) if row.any()}
    return replace(history, workload=np.repeat(numbers, replicas), namespace=numbers % NAMESPACES, rollouts=rollouts)


def _draw_slowdowns(use_over_request: Floats, random: np.random.Generator) -> Floats:
    """Give each workload one server's curve, between that with honest and that with low requests."""
    count = len(use_over_request)
    servers = random.integers(2, size=count)
    honest, low = (
        np.log([[slowdown(name + requests, demand) for demand in _DEMANDS] for name in ("nginx", "redis")])[servers]
        for requests in ("", "-low-requests")
    )
    share = np.log(np.clip(use_over_request, 1, _LOW_REQUEST))[:, None] / np.log(_LOW_REQUEST)
    found: Floats = np.exp(random.lognormal(0, _SENSITIVITY_SIGMA, (count, 1)) * (honest + share * (low - honest)))
    return found

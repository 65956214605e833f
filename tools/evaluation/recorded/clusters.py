"""Turns a trace into a cluster. Only the curves of use are recorded; everything else here is made up.

A workload is one series, and each replica follows it with a fixed factor. Half of the days are the past.
"""

from dataclasses import dataclass
from typing import Final

import numpy as np

from evaluation.recorded.placing import spread_points
from evaluation.recorded.traces import SLOTS_PER_DAY, STEP, UsageTrace
from policies.buoyancy.saturation import TOLERANCE
from policies.values.signals import Floats
from simulator.estimate.history import ClusterHistory, Indices, fill_gaps

CORES: Final = 16
NAMESPACES: Final = 8
_MOST_DAYS: Final = 4
_MOST_MISSING: Final = 0.02  # of a series' samples
_LARGEST_VM: Final = 8000  # millicores
_LARGEST_REQUEST: Final = CORES / 4
_LARGE_REQUEST: Final = CORES / 10
_REPLICA_SIGMA: Final = 0.1
# Shares of Deployments with 1 to 6 replicas. As in popular Helm charts, 7% have three or more.
ORDINARY_REPLICAS: Final = (0.75, 0.18, 0.04, 0.01, 0.01, 0.01)


@dataclass(frozen=True, slots=True, kw_only=True)
class ClusterKind:
    """A kind of cluster, of which a seed draws one.

    Attributes:
        nodes: the number of nodes, all alike.
        peak: the whole cluster's demand at its p99 over time, as a share of its CPU.
        mean: if set, the mean demand instead.
        requested: the share of the cluster's CPU that is requested.
        misjudged: sigma of log(request / p90 of past use). By default recorded requests are used, and otherwise 1.
        ordinary: whether most workloads have one replica, instead of 3 to 6.
        pods_per_node: the mean number of pods on a node.
        rollouts: per workload and day.
        protected: the share of workloads that nobody may evict.
    """

    nodes: int = 50
    peak: float = 0.8
    mean: float | None = None
    requested: float = 0.8
    misjudged: float | None = None
    ordinary: bool = False
    pods_per_node: int = 20
    rollouts: float = 0.5
    protected: float = 0.2


KINDS: Final = {
    "50 nodes": ClusterKind(),
    "20 nodes": ClusterKind(nodes=20),
    "peak 88%": ClusterKind(peak=0.88),
    "mean 70%": ClusterKind(mean=0.7),
    "ordinary replicas": ClusterKind(ordinary=True),
    "right requests": ClusterKind(misjudged=0.0),
    "16 nodes": ClusterKind(nodes=16),
    "16 nodes, ordinary replicas": ClusterKind(nodes=16, ordinary=True),
    "200 nodes": ClusterKind(nodes=200),
}


def build_cluster(trace: UsageTrace, kind: ClusterKind, *, seed: int) -> ClusterHistory:
    """Draw a cluster that the stock kube-scheduler has filled."""
    random = np.random.default_rng(seed)
    days = min(_MOST_DAYS, trace.use.shape[1] // SLOTS_PER_DAY)
    start = days // 2 * SLOTS_PER_DAY
    replicas = _draw_replicas(kind, random)
    workload = np.repeat(np.arange(len(replicas)), replicas)
    curves, recorded = draw_series(trace, random, count=len(replicas), days=days)
    requests = _scale_requests(_draw_requests(curves[:start], recorded, kind, random)[workload], kind)
    demand = curves[:, workload] * random.lognormal(0, _REPLICA_SIGMA, len(workload))
    shares = demand[start:].sum(axis=1) / (kind.nodes * CORES)
    demand *= kind.peak / np.quantile(shares, 0.99) if kind.mean is None else kind.mean / shares.mean()
    movable = random.random(len(replicas)) >= kind.protected
    rolls = random.random((len(demand), len(replicas))) < kind.rollouts / SLOTS_PER_DAY
    return ClusterHistory(
        allocatable=np.full((kind.nodes, 1), float(CORES)),
        requests=requests[:, None],
        demand=np.ascontiguousarray(demand),
        node=_fill(requests, workload, nodes=kind.nodes, random=random),
        workload=workload,
        movable=movable[workload],
        start=start,
        step=STEP,
        namespace=np.arange(len(replicas)) % NAMESPACES,
        rollouts={slot: np.flatnonzero(rolls[slot]).tolist() for slot in np.flatnonzero(rolls.any(axis=1)).tolist()},
    )


def _draw_replicas(kind: ClusterKind, random: np.random.Generator) -> Indices:
    pods = kind.nodes * kind.pods_per_node
    if not kind.ordinary:
        return random.integers(3, 7, round(pods / 4.5))
    counts = np.arange(1, len(ORDINARY_REPLICAS) + 1)
    return random.choice(counts, round(pods / float(counts @ ORDINARY_REPLICAS)), p=ORDINARY_REPLICAS)


def draw_series(trace: UsageTrace, random: np.random.Generator, *, count: int, days: int) -> tuple[Floats, Floats]:
    """Return slot x workload use, and the recorded requests. If the series run out, other days of them are used."""
    stretches = [
        trace.use[:, first : first + days * SLOTS_PER_DAY]
        for first in range(0, (trace.use.shape[1] // SLOTS_PER_DAY - days) * SLOTS_PER_DAY + 1, SLOTS_PER_DAY)
    ]
    usable = [(np.isnan(one).mean(axis=1) < _MOST_MISSING) & (trace.request <= _LARGEST_VM) for one in stretches]
    if days < 2 or not np.any(usable):  # noqa: PLR2004  # one day of past, one to play
        raise ValueError("expected a trace with a series that covers two days, got none")
    curves: list[Floats] = []
    requests: list[Floats] = []
    while sum(map(len, requests)) < count:
        at = random.integers(len(stretches))
        rows = random.permutation(np.flatnonzero(usable[at]))
        curves.append(stretches[at][rows])
        requests.append(trace.request[rows])
    return fill_gaps(np.concatenate(curves)[:count].T, 0.0), np.concatenate(requests)[:count]


def _draw_requests(past: Floats, recorded: Floats, kind: ClusterKind, random: np.random.Generator) -> Floats:
    """Return each workload's request: as recorded, or the p90 of its past use as its owner misjudges it."""
    error = random.standard_normal(len(recorded))
    if kind.misjudged is None and recorded.any():
        return recorded
    usual = np.quantile(past, 0.9, axis=0)
    wanted: Floats = np.maximum(usual, usual.mean() / 20) * np.exp(
        (1.0 if kind.misjudged is None else kind.misjudged) * error
    )
    return wanted


def _scale_requests(requests: Floats, kind: ClusterKind) -> Floats:
    """Scale the requests to their share of the cluster, in whole millicores and none above a quarter of a node."""
    for _ in range(20):
        requests = np.minimum(requests * kind.requested * kind.nodes * CORES / requests.sum(), _LARGEST_REQUEST)
    return np.maximum(requests.round(3), 0.001)


def _fill(requests: Floats, workload: Indices, *, nodes: int, random: np.random.Generator) -> Indices:
    """Place the pods as kube-scheduler does, the large ones first so that they fit."""
    node, free = np.zeros(len(requests), np.intp), np.full(nodes, float(CORES))
    siblings = np.zeros((workload.max() + 1, nodes), np.intp)
    for pod in np.argsort(requests < _LARGE_REQUEST, kind="stable"):
        feasible = free >= min(requests[pod] - TOLERANCE, free.max())
        points = np.floor(100 * (free - requests[pod]) / CORES) + spread_points(siblings[workload[pod]], feasible)
        node[pod] = np.where(feasible, points + random.random(nodes), -np.inf).argmax()
        free[node[pod]] -= requests[pod]
        siblings[workload[pod], node[pod]] += 1
    return node

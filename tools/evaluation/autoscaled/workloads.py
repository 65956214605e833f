"""Turns a trace into the workloads of an ordinary cluster. Only the curves of use are recorded; the rest is made up.

Half of the pods belong to services with a HorizontalPodAutoscaler, which follow the series with the clearest daily
rhythm. The other workloads follow any series, and most of them have one replica.
"""

from dataclasses import dataclass
from typing import Final

import numpy as np

from evaluation.recorded.clusters import ORDINARY_REPLICAS, draw_series
from evaluation.recorded.traces import SLOTS_PER_DAY, UsageTrace
from policies.values.signals import Floats

TARGET: Final = 0.7  # of the request; what the HorizontalPodAutoscalers aim at
LIMIT: Final = 3.0  # times the request; no pod uses more
_REQUEST_MEDIAN, _REQUEST_SIGMA = 0.5, 0.8  # cores
_REQUEST_RANGE: Final = (0.05, 4.0)
_MISJUDGED_SIGMA: Final = 0.7
_BUSY: Final = 0.95  # the quantile of its use for which a workload is sized
_BUSY_REPLICAS: Final = (4, 12)
_RHYTHMIC: Final = 0.25  # the share of the series that services may follow
_PROTECTED, _WITH_BUDGET = 0.03, 0.5
_ROLLOUTS_PER_DAY: Final = 0.5


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class RecordedWorkload:
    """A Deployment. `demand` is the cores that all its pods together want, in each slot of the trace.

    With `max_replicas`, it is autoscaled between 2 and that many. `rollouts` are the slots in which one begins.
    """

    name: str
    request: float
    replicas: int
    demand: Floats
    max_replicas: int | None = None
    protected: bool = False
    has_budget: bool = False
    rollouts: frozenset[int] = frozenset()


def draw_workloads(trace: UsageTrace, *, pods: int, days: int, use: float, seed: int) -> list[RecordedWorkload]:
    """Draw workloads that together have about so many pods when they are busy.

    `use` is the share of its request that a typical workload without an autoscaler then uses.
    """
    random = np.random.default_rng(seed)
    curves = draw_series(trace, random, count=pods, days=days)[0].T
    busy = np.quantile(curves, _BUSY, axis=1, keepdims=True)
    curves = curves[busy[:, 0] > 0] / busy[busy[:, 0] > 0]
    rhythmic = curves[np.argsort(-_daily_share(curves, days), kind="stable")[: max(1, round(_RHYTHMIC * len(curves)))]]
    workloads: list[RecordedWorkload] = []
    count = 0
    while count < pods:
        scaled = count < pods / 2
        if scaled:
            replicas = int(random.integers(*_BUSY_REPLICAS, endpoint=True))
            curve = TARGET * rhythmic[random.choice(len(rhythmic))]
        else:
            replicas = 1 + int(random.choice(len(ORDINARY_REPLICAS), p=ORDINARY_REPLICAS))
            curve = use * curves[random.choice(len(curves))] * random.lognormal(0, _MISJUDGED_SIGMA)
        request = round(float(np.clip(_REQUEST_MEDIAN * random.lognormal(0, _REQUEST_SIGMA), *_REQUEST_RANGE)), 2)
        rolls = random.random(len(curve)) < _ROLLOUTS_PER_DAY / SLOTS_PER_DAY
        workload = RecordedWorkload(
            name=f"w{len(workloads)}",
            request=request,
            replicas=max(2, round(replicas * min(1.0, curve[0] / TARGET))) if scaled else replicas,
            demand=curve * request * replicas,
            max_replicas=2 * replicas if scaled else None,
            protected=not scaled and random.random() < _PROTECTED,
            has_budget=replicas > 1 and random.random() < _WITH_BUDGET,
            rollouts=frozenset(np.flatnonzero(rolls).tolist()),
        )
        workloads.append(workload)
        count += replicas
    return workloads


def _daily_share(curves: Floats, days: int) -> Floats:
    """Return the share of each curve's variance that a sine with a period of one day explains."""
    power = np.abs(np.fft.rfft(curves, axis=1)[:, 1:]) ** 2
    shares: Floats = (power[:, days - 1] / np.maximum(power.sum(axis=1), 1e-12)).round(6)
    return shares

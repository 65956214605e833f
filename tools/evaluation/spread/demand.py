"""The true CPU usage and latency of a scene's pods. Bayplan sees only noisy samples of them."""

import math
from dataclasses import dataclass, field
from typing import Final

from evaluation.spread.scenes import Workload
from simulator.loads import DemandModel, NodeDemand, Profile, demand_oscillation

DAY: Final = 86_400
OBJECTIVE_SECONDS: Final = 0.25  # a service meets it until its node is 77% busy
_IDLE_LATENCY_SECONDS: Final = 0.05
_LATENCY_CURVE: Final = "nginx"
_NIGHT_SHARE: Final = 0.6  # of the peak's usage


def latency_at(load: float) -> float:
    """Return the p99 in seconds of a service with an objective, on a node with this share of its CPU in use."""
    return NodeDemand(cpu=load).latency(_IDLE_LATENCY_SECONDS, _LATENCY_CURVE)


@dataclass(kw_only=True)
class DailyDemand(DemandModel):
    """Every workload follows the same daily curve, which is highest at `peak_at` (Unix seconds).

    `peak_usage` holds the cores that one pod of each workload uses then. Under an HPA, it changes during the run.
    """

    workloads: dict[str, Workload]
    peak_at: float
    peak_usage: dict[str, float] = field(init=False)

    def __post_init__(self) -> None:
        """Begin with the usage that the scene gives."""
        self.peak_usage = {name: workload.usage for name, workload in self.workloads.items()}

    def share_of_peak(self, moment: float) -> float:
        """Return the usage at a moment, as a share of the peak's."""
        height = (1 + math.cos(2 * math.pi * (moment - self.peak_at) / DAY)) / 2
        return _NIGHT_SHARE + (1 - _NIGHT_SHARE) * height

    def of(self, pod: str, app: str, moment: float) -> Profile:
        """Return a pod's demand at a moment."""
        workload = self.workloads.get(app)
        if workload is None:  # Bayplan's own pod
            return self.idle
        cores = self.peak_usage[app] * self.share_of_peak(moment) * demand_oscillation(pod, moment)
        latency = _IDLE_LATENCY_SECONDS if workload.has_objective else None
        return Profile(cores=cores, cache=0, bandwidth=0, latency=latency, curve=_LATENCY_CURVE)

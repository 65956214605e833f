"""How the kernel shares a simulated node's CPU among its pods, and what the exporters then show.

A full node shares its CPUs by the pods' requests, so usage ends at 100% and does not show how much is lacking.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final

import numpy as np

from policies.values.signals import Floats
from simulator.loads import cpu_pressure
from simulator.samples import RunningPod, ScrapeTargets

_LOWEST_WEIGHT: Final = 0.002  # cores; the kubelet gives a pod without a request two shares
_IDLE_WAITS: Final = 0.03  # real servers' own pressure was about this much over the idle share of their node
_LONGEST_QUEUEING: Final = 0.25  # share of time; a pod that waits longer than this also gets less than it wants


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class SharedCpu:
    """One moment on all nodes, without noise. The arrays have the order of the `ScrapeTargets`.

    Attributes:
        got: the cores that each pod gets.
        waits: each pod's pressure.
        demand: what each node's pods want, as a share of what it delivers.
        shown: the usage that each node reports when it is full.
        pressure: each node's pressure.
    """

    got: Floats
    waits: Floats
    demand: Floats
    shown: Floats
    pressure: Floats


@dataclass(slots=True, kw_only=True)
class CpuModel:
    """What keeps pods from a CPU, besides each other.

    Attributes:
        stolen: by node, the share of its CPU that the hypervisor keeps, as from a burstable node without credits.
        steal_is_usage: whether stolen time counts as usage, as with node_exporter. The kubelet counts it as idle.
        throttled: by app, the share of time for which a pod's own limit stops it in bursts.
    """

    stolen: dict[str, float] = field(default_factory=dict)
    steal_is_usage: bool = True
    throttled: dict[str, float] = field(default_factory=dict)

    def share(self, targets: ScrapeTargets, wants: Floats, *, cores: float) -> SharedCpu:
        """Share out nodes of so many `cores`, given the cores that each pod wants."""
        kept = 1.0 - np.array([self.stolen.get(node, 0.0) for node in targets.nodes], np.float64)
        delivered = cores * kept
        allowed = np.minimum(wants, targets.limits)
        demand = targets.by_node(allowed) / delivered
        got = allowed.copy()
        for row in np.flatnonzero(demand > 1.0).tolist():
            here = targets.pods_of(row)
            got[here] = _share_out(delivered.item(row), allowed[here], [targets.pods[at] for at in here.tolist()])

        stopped = 1.0 - _fraction(allowed, wants)
        if self.throttled:
            stopped = np.maximum(stopped, [self.throttled.get(pod.app, 0.0) for pod in targets.pods])
        queueing = np.minimum(_LONGEST_QUEUEING, _IDLE_WAITS / np.maximum(1.0 - demand, _IDLE_WAITS))
        starved = 1.0 - _fraction(got, wants)
        pressure = cpu_pressure(demand)
        return SharedCpu(
            got=got,
            waits=np.maximum(np.maximum(stopped, starved), targets.by_pod(queueing)),
            demand=demand,
            shown=np.ones(len(kept)) if self.steal_is_usage else kept,
            # The kernel counts throttled time as pressure.
            pressure=pressure + (1.0 - pressure) * targets.largest_by_node(stopped),
        )


def _share_out(room: float, wants: Floats, pods: Sequence[RunningPod]) -> Floats:
    """Return what each pod gets of `room` cores: what it wants, or its share by weight of what the others leave."""
    weights = np.array([max(pod.cpu_request, _LOWEST_WEIGHT) for pod in pods])
    got = np.zeros(len(pods))
    weight_left = weights.sum()
    for at in np.argsort(wants / weights, kind="stable").tolist():
        got[at] = min(wants[at], room * weights[at] / weight_left)
        room -= got[at]
        weight_left -= weights[at]
    return got


def _fraction(part: Floats, whole: Floats) -> Floats:
    fractions: Floats = np.divide(part, whole, out=np.ones(len(whole)), where=whole > 0)
    return fractions

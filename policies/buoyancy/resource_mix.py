"""Tells heavy pods from light ones, for a resource that no pod can request, such as memory bandwidth.

A pod's *surplus* is what it uses beyond the cluster's average for its cores, as a share of a node. A light pod has a
negative one. `bottleneck.py` places new pods by it.
"""

import math
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from statistics import fmean
from typing import Final, NamedTuple

from policies.model.signals import Signals
from policies.values.grouping import grouped
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY, PODS

type Size = tuple[int, int]  # a pod's requests of CPU and memory
type Requested = Mapping[str, Mapping[str, int]]  # the total requests of each workload's pods, by resource


class Appetite(NamedTuple):
    """What one pod uses, and its surplus. Both are shares of a node."""

    share: float
    surplus: float


_NO_CLUE: Final = Appetite(share=0.0, surplus=0.0)  # it prefers no node


@dataclass(frozen=True, slots=True, kw_only=True)
class ResourceMix:
    """The appetite of one replica of each workload (`namespace/name`), and the mean of each size of pod.

    `measured` has the use per replica, in the resource's own unit, of the workloads that are no guess.
    """

    measured: Mapping[str, float]
    by_workload: dict[str, Appetite]
    by_size: Mapping[Size, Appetite]

    def of_new_pod(self, pod: Pod, workload: str) -> Appetite:
        """Return a pod's appetite, and remember it for when the pod is bound."""
        size = _size(pod.requests.amounts, replicas=1)
        return self.by_workload.setdefault(workload, self.by_size.get(size, _NO_CLUE))

    def surplus_of(self, workloads: Iterable[str]) -> float:
        """Return a node's surplus, given the workload of each of its pods."""
        return sum(self.by_workload.get(name, _NO_CLUE).surplus for name in workloads)


def find_mixes(
    signals: Signals, requested: Requested, use_per_replica: Callable[[str], Mapping[str, float]]
) -> dict[str, ResourceMix]:
    """Return the mix of each resource that adds up, but that no pod requests, if any workload is measured.

    `use_per_replica` returns what one replica of each workload uses of a resource; NaN or nothing if that is unknown.
    """
    mixes = {}
    for name, signal in signals.resources.items():
        if name in (CPU, MEMORY) or not (signal.additive and signal.workload and signal.pod_per == "one"):
            continue
        if any(name in amounts for amounts in requested.values()):
            continue
        if mix := _mix(use_per_replica(name), use_per_replica(CPU), requested, span=signal.full - signal.zero):
            mixes[name] = mix
    return mixes


def _mix(
    use: Mapping[str, float], cores: Mapping[str, float], requested: Requested, *, span: float
) -> ResourceMix | None:
    replicas = {name: amounts[PODS] for name, amounts in requested.items() if amounts.get(PODS)}
    measured = {
        name: use[name] for name in replicas if math.isfinite(use.get(name, math.nan) + cores.get(name, math.nan))
    }
    all_cores = math.fsum(replicas[name] * cores[name] for name in measured)
    if all_cores <= 0:
        return None
    per_core = math.fsum(replicas[name] * used for name, used in measured.items()) / all_cores
    appetites = {name: Appetite(used / span, (used - per_core * cores[name]) / span) for name, used in measured.items()}

    # A workload that is not measured yet is taken to be like those that request the same.
    sizes = {name: _size(requested[name], replicas=count) for name, count in replicas.items()}
    alike = grouped((sizes[name], appetite) for name, appetite in appetites.items())
    by_size = {size: _mean(found) for size, found in alike.items() if any(size)}
    guessed = {name: by_size[size] for name, size in sizes.items() if size in by_size}
    return ResourceMix(measured=measured, by_workload=guessed | appetites, by_size=by_size)


def _mean(appetites: Sequence[Appetite]) -> Appetite:
    shares, surpluses = zip(*appetites, strict=True)
    return Appetite(fmean(shares), fmean(surpluses))


def _size(amounts: Mapping[str, int], *, replicas: int) -> Size:
    return amounts.get(CPU, 0) // replicas, amounts.get(MEMORY, 0) // replicas

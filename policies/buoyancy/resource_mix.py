"""Tells heavy pods from light ones, for a resource that no pod can request, such as memory bandwidth.

A pod's *surplus* is what it uses beyond the cluster's average for its cores, as a share of a node. A light pod has a
negative one. `bottleneck.py` places new pods by it.
"""

import math
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from statistics import fmean

from policies.model.signals import Signals
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY, PODS

type Size = tuple[int, int]  # a pod's requests of CPU and memory
type Requested = Mapping[str, Mapping[str, int]]  # the total requests of each workload's pods, by resource


@dataclass(frozen=True, slots=True, kw_only=True)
class ResourceMix:
    """The surplus of one replica of each workload (`namespace/name`), and the mean of each size of pod."""

    by_workload: dict[str, float]
    by_size: Mapping[Size, float]

    def of_new_pod(self, pod: Pod, workload: str) -> float:
        """Return a pod's surplus, and remember it for when the pod is bound. Without any clue, it is an average pod."""
        size = _size(pod.requests.amounts, replicas=1)
        return self.by_workload.setdefault(workload, self.by_size.get(size, 0.0))

    def of_node(self, workloads: Iterable[str]) -> float:
        """Return a node's surplus, given the workload of each of its pods."""
        return sum(self.by_workload.get(name, 0.0) for name in workloads)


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
        if not any(name in amounts for amounts in requested.values()):
            shares = {workload: use / (signal.full - signal.zero) for workload, use in use_per_replica(name).items()}
            if mix := _mix(shares, use_per_replica(CPU), requested):
                mixes[name] = mix
    return mixes


def _mix(shares: Mapping[str, float], cores: Mapping[str, float], requested: Requested) -> ResourceMix | None:
    replicas = {name: amounts[PODS] for name, amounts in requested.items() if amounts.get(PODS)}
    measured = [name for name in replicas if math.isfinite(shares.get(name, math.nan) + cores.get(name, math.nan))]
    all_cores = math.fsum(replicas[name] * cores[name] for name in measured)
    if all_cores <= 0:
        return None
    per_core = math.fsum(replicas[name] * shares[name] for name in measured) / all_cores
    surplus = {name: shares[name] - per_core * cores[name] for name in measured}

    # A workload that is not measured yet is taken to be like those that request the same.
    sizes = {name: _size(requested[name], replicas=count) for name, count in replicas.items()}
    alike = defaultdict[Size, list[float]](list)
    for name in measured:
        alike[sizes[name]].append(surplus[name])
    by_size = {size: fmean(found) for size, found in alike.items() if any(size)}
    guessed = {name: by_size[size] for name, size in sizes.items() if size in by_size}
    return ResourceMix(by_workload=guessed | surplus, by_size=by_size)


def _size(amounts: Mapping[str, int], *, replicas: int) -> Size:
    return amounts.get(CPU, 0) // replicas, amounts.get(MEMORY, 0) // replicas

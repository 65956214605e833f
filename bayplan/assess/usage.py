"""Use against requests, for each workload and each node."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from statistics import fmean
from typing import Final

import numpy as np

from bayplan.gathering.overload import Workloads
from policies.values.cluster import WorkloadRef
from policies.values.index import ClusterIndex
from policies.values.pods import Pod
from policies.values.resources import CPU
from policies.values.signals import Floats
from sources.signals.past_use import RESOURCES, NodeUse, UseSource, capacity, in_base_units

_MOST_SAMPLES: Final = 500_000  # pods times moments, for each resource
_FEWEST_MOMENTS = 12
_MOST_MOMENTS = 168


@dataclass(frozen=True, slots=True, kw_only=True)
class Usage:
    """What one pod of a workload requests, uses on average and used at most, in cores or bytes. None is unknown."""

    request: float
    mean: float | None = None
    peak: float | None = None

    @staticmethod
    def of(pods: Sequence[Pod], resource: str, samples: Sequence[float]) -> Usage:
        """Sum up the requests of a workload's pods, and the samples of their use."""
        request = fmean([in_base_units(resource, pod.requests[resource]) for pod in pods])
        return Usage(request=request, mean=fmean(samples) if samples else None, peak=max(samples, default=None))


def sample_workloads(
    source: UseSource, use: NodeUse, workloads: Workloads, *, resource: str, pods: int
) -> dict[WorkloadRef, list[float]]:
    """Return samples of single pods' use by workload, those of pods that are gone included.

    Raises:
        QueryError: the pods' use cannot be read.
    """
    found: dict[WorkloadRef, list[float]] = defaultdict(list)
    for pod_use in source.of_pods(resource, _moments(use, pods)):
        if (example := workloads.example_of(pod_use.pod)) is not None:
            found[workloads.ref_of(example)] += pod_use.values[np.isfinite(pod_use.values)].tolist()
    return found


def _moments(use: NodeUse, pods: int) -> Floats:
    """Return moments that are spread evenly over the measured time, and end with the present."""
    measured = use.times[int(np.isfinite(use.shares[CPU]).any(axis=1).argmax()) :]
    count = min(len(measured), max(_FEWEST_MOMENTS, min(_MOST_MOMENTS, _MOST_SAMPLES // max(1, pods))))
    step = float(measured[-1] - measured[0]) // max(1, count - 1)
    return float(measured[-1]) - step * np.arange(count - 1, -1, -1.0)


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class NodeRequests:
    """Each node's allocatable cores or bytes, and the share of them that pods request. NaN is unknown."""

    allocatable: Floats
    shares: Floats


def sum_requests(view: ClusterIndex, nodes: Sequence[str], *, has_all_pods: bool) -> Mapping[str, NodeRequests]:
    found = {}
    for resource in RESOURCES:
        allocatable = np.array([capacity(view.cluster.nodes[node], resource) for node in nodes])
        requested = [in_base_units(resource, view.requested_on.get(node, {}).get(resource, 0)) for node in nodes]
        shares = np.array(requested) / allocatable if has_all_pods else np.full(len(nodes), np.nan)
        found[resource] = NodeRequests(allocatable=allocatable, shares=shares)
    return found

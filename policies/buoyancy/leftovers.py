"""Finds the CPU usage that would give way to a new pod, and adds it to a node's doubt (see `saturation.py`).

A Job may fill a node on which every service still gets what it wants. Placement does not read each pod's usage. So it
takes the usage that the services' workloads do not explain for the Job's.
"""

import math
from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import replace
from typing import Final

import numpy as np

from policies.buoyancy.assumed_load import LoadEstimator, WorkloadPod, full_capacity
from policies.buoyancy.expected_overload import SMALL_SHARE
from policies.buoyancy.saturation import Anchors, Saturation, amount, estimated_pressure
from policies.model.policy import Policy
from policies.values.grouping import group_by
from policies.values.resources import CPU
from policies.values.workload_kinds import traits_of

_BUSY: Final = 0.7  # below this score, a node hardly ever costs a workload its spread


def doubt_leftovers(
    estimator: LoadEstimator, policy: Policy, pods_on: Callable[[Collection[str]], Iterable[WorkloadPod]]
) -> Saturation:
    """Return the estimator's saturation with that doubt. `pods_on` lists the pods of some nodes."""
    saturation = estimator.saturation
    if not policy.ranks_by_risk or CPU not in saturation.resources or not policy.signals.resources[CPU].additive:
        return saturation
    layer = saturation.resources.index(CPU)
    scores = saturation.scores[layer, :, -1]
    busy = {saturation.nodes[row] for row in np.flatnonzero(scores > _BUSY)}
    by_node = group_by(pods_on(busy) if busy else (), lambda resident: resident.pod.node or "")

    signal = policy.signals.resources[CPU]
    doubt = saturation.doubt.copy()
    for node, pods in by_node.items():
        row = saturation.row[node]
        cores = full_capacity(estimator.nodes.get(node), CPU, Anchors(signal.zero, signal.full))
        use = scores[row] - saturation.pressure[layer, row, -1]
        if (taken := _taken(pods, estimator, used=use * cores) / cores) >= SMALL_SHARE:
            firm = use - taken
            doubt[layer, row] = max(doubt[layer, row], scores[row] - firm - estimated_pressure(firm))
    return replace(saturation, doubt=doubt)


def _taken(pods: Sequence[WorkloadPod], estimator: LoadEstimator, *, used: float) -> float:
    """Return how many of a node's `used` cores its Jobs may have beyond their requests."""
    jobs = [pod for pod, _ in pods if traits_of(pod.owner).finishes]
    if not jobs:
        return 0.0
    services = (estimator.present(pod, name, CPU) for pod, name in pods if not traits_of(pod.owner).finishes)
    allowed = sum(amount(pod.limits, CPU) or math.inf for pod in jobs)
    return min(allowed, used - sum(services)) - sum(amount(pod.requests, CPU) for pod in jobs)

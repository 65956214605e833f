"""Finds the CPU usage that would give way to a new pod, and adds it to a node's doubt (see `saturation.py`).

A Job, or a pod without a CPU request, may fill a node on which every service still gets what it wants. Placement does
not read each pod's usage. So it takes what the other pods' workloads do not explain for the share of such a pod.
"""

import math
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import replace
from typing import Final

import numpy as np

from policies.buoyancy.assumed_load import LoadEstimator, WorkloadPod, full_capacity
from policies.buoyancy.cpu_waits import takes_leftovers
from policies.buoyancy.expected_overload import SMALL_SHARE
from policies.buoyancy.saturation import Anchors, Saturation, amount, estimated_pressure
from policies.model.policy import Policy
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
    by_node = defaultdict[str, list[WorkloadPod]](list)
    for resident in pods_on(busy) if busy else ():
        by_node[resident.pod.node or ""].append(resident)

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
    """Return how many of a node's `used` cores may be leftovers. The node's own agents take none."""
    takers = {own.pod.uid for own in pods if takes_leftovers(own.pod) and not traits_of(own.pod.owner).per_node}
    if not takers:
        return 0.0
    most = 0.0
    for pod, workload in pods:
        if pod.uid in takers:
            request = amount(pod.requests, CPU)
            is_steady = estimator.has_history(workload, CPU) and not traits_of(pod.owner).finishes
            ceiling = estimator.present(pod, workload, CPU) if is_steady else amount(pod.limits, CPU) or math.inf
            most += max(0.0, ceiling - request)
            used -= request
        else:
            used -= estimator.present(pod, workload, CPU)
    return min(most, used)

"""Finds the pods that use most of a hot node, for the DeschedulerReport and for the command line."""

import math
from collections.abc import Iterable, Mapping
from typing import Any, Final

import numpy as np

from policies.model.policy import Policy
from policies.scoring.resource_scores import Saturation, above, amount
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY

MOST_NODES: Final = 5
MOST_USERS: Final = 3


def hottest_nodes(saturation: Saturation, policy: Policy) -> dict[str, str]:
    """Return the few most loaded nodes that take no new pods, the hottest first, each with its busiest resource."""
    scores = np.nan_to_num(saturation.scores[:, :, -1])
    highest = scores.max(axis=0, initial=0.0)
    rows = np.flatnonzero(above(highest, 1 - policy.buoyancy.filter_below)).tolist()
    rows.sort(key=lambda row: (-highest[row], saturation.nodes[row]))
    return {saturation.nodes[row]: saturation.resources[scores[:, row].argmax()] for row in rows[:MOST_NODES]}


def top_users(pods: Iterable[Pod], use: Mapping[str, float], resource: str, *, shares: bool) -> list[dict[str, Any]]:
    """Return the pods that use most of a resource, with their usage and requests in cores or base units.

    `use` is keyed by pod UID. With `shares`, it holds shares of the node, which cannot be compared with requests.
    """
    measured = [pod for pod in pods if math.isfinite(use.get(pod.uid, math.nan))]  # JSON has no infinity
    measured.sort(key=lambda pod: (-use[pod.uid], str(pod)))
    return [
        {"pod": str(pod), "resource": resource}
        | ({"share": use[pod.uid]} if shares else {"use": use[pod.uid], "requests": amount(pod.requests, resource)})
        for pod in measured[:MOST_USERS]
    ]


def in_shares(policy: Policy, resource: str) -> bool:
    """Return whether pods' usage of a resource is measured as a share of the node instead of in cores or bytes."""
    if policy.signals.source == "prometheus":
        return policy.signals.resources[resource].pod_per != "allocatable"
    return resource not in {CPU, MEMORY}

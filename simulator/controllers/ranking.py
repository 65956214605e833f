"""The order in which a ReplicaSet deletes its surplus pods, as in `ActivePodsWithRanks` of kube-controller-manager."""

import math
from collections import Counter
from collections.abc import Iterable
from functools import cmp_to_key
from typing import Final

from simulator.kube.objects import Raw, seconds

_COST: Final = "controller.kubernetes.io/pod-deletion-cost"
_PHASES: Final = {"Unknown": 1, "Running": 2}


def ready_since(pod: Raw) -> float | None:
    """Return when a pod last became Ready, or None if it is not Ready."""
    for condition in (pod.get("status") or {}).get("conditions") or ():
        if condition["type"] == "Ready" and condition["status"] == "True":
            return seconds(at) if (at := condition.get("lastTransitionTime")) else 0.0
    return None


def in_deletion_order(pods: Iterable[Raw], *, related: Iterable[Raw], now: float) -> list[Raw]:
    """Sort pods in the order in which a ReplicaSet would delete them.

    `related` holds the active pods of all revisions of the workload. It is used to prefer pods that share a node.
    """
    per_node = Counter(pod["spec"].get("nodeName") for pod in related)

    def rank(pod: Raw) -> tuple[bool, int, bool, int, int]:
        node = pod["spec"].get("nodeName")
        phase = (pod.get("status") or {}).get("phase", "")
        cost = int((pod["metadata"].get("annotations") or {}).get(_COST, 0))
        return bool(node), _PHASES.get(phase, 0), ready_since(pod) is not None, cost, -per_node[node]

    def by_age(first: Raw, second: Raw, times: list[float]) -> int:
        """Compare two pods by age on a log2 scale, younger first. Ties are broken by UID."""
        if times[0] == times[1]:
            return 0
        left, right = (int(math.log2((now - at) * 1e9)) if at < now else -1 for at in times)
        return left - right or (-1 if first["metadata"]["uid"] < second["metadata"]["uid"] else 1)

    def compare(first: Raw, second: Raw) -> int:
        if rank(first) != rank(second):
            return -1 if rank(first) < rank(second) else 1
        both = first, second
        return (
            by_age(first, second, [ready_since(pod) or 0.0 for pod in both])
            or _restarts(second) - _restarts(first)
            or by_age(first, second, [seconds(pod["metadata"]["creationTimestamp"]) for pod in both])
        )

    return sorted(pods, key=cmp_to_key(compare))


def _restarts(pod: Raw) -> int:
    containers = (pod.get("status") or {}).get("containerStatuses") or ()
    return max((int(container.get("restartCount", 0)) for container in containers), default=0)

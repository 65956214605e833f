"""Computes the sizes of a Deployment's ReplicaSets after the next step of a rollout.

Unlike kube-controller-manager, it does not scale revisions proportionally during a rollout.
"""

import math
from collections.abc import Sequence

from simulator.kube.objects import Raw


def size_of(workload: Raw) -> int:
    return int(workload["spec"].get("replicas", 1))


def count_of(workload: Raw, name: str) -> int:
    """Return a replica count from a workload's status, or 0 if the field is omitted."""
    return int((workload.get("status") or {}).get(name, 0))


def recreates(deployment: Raw) -> bool:
    """Whether all old pods must be gone before the first new one is created."""
    return (deployment["spec"].get("strategy") or {}).get("type") == "Recreate"


def grown_size(deployment: Raw, current: int, old: Sequence[Raw]) -> int:
    """Return the next size of the newest ReplicaSet, which now has `current` replicas."""
    wanted = size_of(deployment)
    room = wanted + _limits(deployment)[0] - sum(map(size_of, old))
    return min(wanted, max(current, room))


def shrunk_sizes(deployment: Raw, new: Raw, old: Sequence[Raw]) -> list[int]:
    """Return the next sizes of the old ReplicaSets, which must be given oldest first.

    Unavailable replicas are removed first.
    """
    sizes = [*map(size_of, old)]
    available = [min(count_of(replica_set, "availableReplicas"), size_of(replica_set)) for replica_set in old]
    spare = count_of(new, "availableReplicas") - (size_of(deployment) - _limits(deployment)[1])
    for floors, excess in ((available, spare + sum(sizes)), ([0] * len(old), spare + sum(available))):
        left = max(excess, 0)
        for index, floor in enumerate(floors):
            step = min(left, sizes[index] - floor)
            sizes[index] -= step
            left -= step
    return sizes


def _limits(deployment: Raw) -> tuple[int, int]:
    """Return `maxSurge` and `maxUnavailable` as pod counts. If both round to 0, one pod may be unavailable."""
    given = (deployment["spec"].get("strategy") or {}).get("rollingUpdate") or {}
    wanted = size_of(deployment)
    surge = math.ceil(_in_pods(given.get("maxSurge", "25%"), wanted))
    unavailable = math.floor(_in_pods(given.get("maxUnavailable", "25%"), wanted))
    return surge, min(unavailable if surge or unavailable else 1, wanted)


def _in_pods(value: int | str, whole: int) -> float:
    return value if isinstance(value, int) else int(value.rstrip("%")) * whole / 100

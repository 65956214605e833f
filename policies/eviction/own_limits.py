"""Trouble that a pod's own limits cause, which it would have on any node."""

from typing import Final

from policies.values.formatting import format_quantity
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY

OWN_LIMIT: Final = "own-limit"
_REACHED_AT: Final = 0.9  # of the limit; the rates of a pod that is always throttled scatter this much


def is_throttled(pod: Pod, cores: float) -> bool:
    """Return whether a pod that uses so many cores is held at its CPU limit. Throttled bursts are not seen."""
    return 0 < _REACHED_AT * pod.limits[CPU] <= cores * 1000


def describe_throttling(pod: Pod) -> str:
    """Say that a pod is throttled."""
    return f"{pod} is throttled at its own CPU limit of {format_quantity(CPU, pod.limits[CPU])}"


def limit_troubles(pod: Pod, cores: float | None) -> list[str]:
    """Say how a pod's limits hold it back. `cores` is its use, if that is known."""
    found = []
    if cores is None and pod.limits[CPU]:
        limit = format_quantity(CPU, pod.limits[CPU])
        found.append(f"its use is not known; if that reaches its own CPU limit of {limit}, it is throttled on any node")
    elif cores is not None and is_throttled(pod, cores):
        found.append(f"{describe_throttling(pod)}, as it would be on any node; raise the limit")
    if pod.limits[MEMORY] and pod.health is not None and any(one.out_of_memory for one in pod.health.containers):
        limit = format_quantity(MEMORY, pod.limits[MEMORY])
        found.append(f"it was killed for lack of memory, and would have its own memory limit of {limit} on any node")
    return found

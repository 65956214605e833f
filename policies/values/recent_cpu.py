"""What a pod's CPU usage in the last minutes says about whether it is working."""

from collections.abc import Mapping
from dataclasses import dataclass
from itertools import pairwise
from typing import Final

from policies.values.resources import CPU

IDLE_FOR: Final = 300.0
"""For how many seconds a worker must have been idle. A build pauses for a minute or two while it downloads."""
_LONGEST_GAP: Final = 120.0  # seconds between samples; metrics-server may have only one a minute, and lose one


@dataclass(frozen=True, slots=True, kw_only=True)
class RecentCpu:
    """The most cores that a pod has used within `IDLE_FOR`. `is_complete` is False if samples are missing."""

    peak: float
    is_complete: bool = True
    is_assumed: bool = False  # one reading stands for all that time


def summarise_cpu(cores_by_time: Mapping[float, float], *, now: float) -> RecentCpu | None:
    """Summarise a pod's samples, whose times are Unix seconds. Return None if none is recent."""
    since = now - IDLE_FOR
    times = sorted(time for time in cores_by_time if time >= since)
    if not times:
        return None
    is_complete = all(later - earlier <= _LONGEST_GAP for earlier, later in pairwise((since, *times, now)))
    return RecentCpu(peak=max(cores_by_time[time] for time in times), is_complete=is_complete)


def assume_steady(use: Mapping[str, Mapping[str, float]]) -> dict[str, RecentCpu]:
    """Let one reading, by resource and pod UID, stand for the last minutes. Nothing may act on the result."""
    return {uid: RecentCpu(peak=cores, is_assumed=True) for uid, cores in use.get(CPU, {}).items()}

"""Tells whether a service's samples show that a busy node slows it down.

Latency is noisy, so a slower sample on a busier node proves little. The rise must be larger than noise can make it.

The samples may be of different replicas, so a primary that is slow by its role can be mistaken for a victim of its
node.
"""

import math
from collections.abc import Iterator, Sequence
from functools import lru_cache
from typing import Final

from policies.values.tolerances import LEAST_WEIGHT, SIMILAR_USE, CurvePoint

_SAMPLES_PER_DRAW: Final = 5.0  # noise lasts for minutes, so this many samples in a row count as one
_FIRST_RISE: Final = math.log(2.0)  # noise of 15% gives this between single samples once in 2,000 comparisons
_LEAST_RISE: Final = math.log(1.5)  # replicas can differ by less for good, for example by their shards
_LIKELY: Final = 0.6  # of the rise that rules out noise
_LEAST_DISTANCE: Final = 0.08  # of a node, between the quiet samples and the busy ones
_NEAR_OBJECTIVE: Final = math.log(0.9)
_MUCH_QUIETER: Final = 0.25  # of a node; from 65% on, that halves a typical server's latency
_IDLE: Final = 0.1  # of a node; none is much quieter
_FAR_APART: Final = 0.15  # of a node
_ALIKE: Final = math.log(1.25)


def is_load_shown(curve: Sequence[CurvePoint], *, up_to: float = math.inf) -> bool:
    """Return whether a service meets its objective on quiet nodes, and is clearly slower on busy ones.

    Samples from nodes busier than `up_to` are left out: a miss at 90% CPU does not explain one at 55%.
    """
    return _evidence(curve, up_to) >= 1


def is_load_likely(curve: Sequence[CurvePoint], *, up_to: float = math.inf) -> bool:
    """Return whether the samples point that way, although noise may still be the cause."""
    return _evidence(curve, up_to) >= _LIKELY


def much_quieter_than(use: float) -> float | None:
    """Return the use up to which a node is worth a trial for a pod that misses at this one; None if none can be."""
    quieter = round(min(use, 1.0) - _MUCH_QUIETER, 3)
    return quieter if quieter >= _IDLE else None


def is_no_node_quiet_enough(curve: Sequence[CurvePoint]) -> bool:
    """Return whether a service has only missed: on a nearly idle node too, or alike on busy and quiet ones."""
    points = [point for point in curve if point.weight >= LEAST_WEIGHT]
    if not points or any(point.log_ratio <= 0 for point in points):
        return False
    quietest = points[0]
    busiest = points[-1]
    is_alike = busiest.use - quietest.use >= _FAR_APART and busiest.log_ratio - quietest.log_ratio < _ALIKE
    return is_alike or much_quieter_than(quietest.use) is None


def _evidence(curve: Sequence[CurvePoint], up_to: float) -> float:
    """Return the clearest rise of latency with load, as a share of the rise that rules out noise."""
    return _clearest_rise(tuple(point for point in curve if point.use <= up_to + SIMILAR_USE))


@lru_cache(maxsize=4096)
def _clearest_rise(points: tuple[CurvePoint, ...]) -> float:
    """Compare each group of the quietest samples with each group of the busiest."""
    quiet_groups = [group for group in _running_means(points) if group.log_ratio <= 0]
    busy_groups = [group for group in _running_means(points[::-1]) if group.log_ratio > _NEAR_OBJECTIVE]
    shares = (
        (busy.log_ratio - quiet.log_ratio) / _needed_rise(quiet, busy)
        for quiet in quiet_groups
        for busy in busy_groups
        if busy.use - quiet.use >= _LEAST_DISTANCE
    )
    return max(shares, default=0.0)


def _running_means(points: Sequence[CurvePoint]) -> Iterator[CurvePoint]:
    """Yield the mean of the first point, of the first two, and so on. Less than half a sample is no evidence."""
    weight = 0.0
    use_sum = 0.0
    latency_sum = 0.0
    for point in points:
        weight += point.weight
        use_sum += point.use * point.weight
        latency_sum += point.log_ratio * point.weight
        if weight >= LEAST_WEIGHT:
            yield CurvePoint(use_sum / weight, latency_sum / weight, weight)


def _needed_rise(quiet: CurvePoint, busy: CurvePoint) -> float:
    """Return the rise that rules out noise. It falls from a factor of 2 to 1.5 as both groups get more samples."""
    draws = max(1.0, min(quiet.weight, busy.weight) / _SAMPLES_PER_DRAW)
    return max(_LEAST_RISE, _FIRST_RISE / math.sqrt(draws))

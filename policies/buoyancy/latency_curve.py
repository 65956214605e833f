"""A service's latency as a rising function of its node's CPU use, fitted to its replicas' samples.

Latency is `ln(measured / objective)`. Use is stretched to `-ln(1 - use)`, over which a queue's delay is a straight
line. docs/design/load.md explains the method.

A service that is far within its objective at 25% use starts with a limit of 70%. A service that misses alike on busy
and quiet nodes has no limit, and moves nothing. One that is about at its objective everywhere tolerates the busiest
node that it was seen on.
"""

import math
from collections.abc import Iterable, Sequence
from itertools import pairwise
from typing import Final

import numpy as np

from policies.values.load_evidence import is_load_likely, is_load_shown
from policies.values.signals import Floats
from policies.values.tolerances import LEAST_WEIGHT, SHARED_UP_TO, CurvePoint, Service

_STEP: Final = 0.05  # of use; the samples within one step are averaged
_MOST_WEIGHT: Final = 30.0  # of one step, so that it follows a change
_FORGOTTEN: Final = 0.05
_HALF_LIFE: Final = 12 * 3600.0  # seconds; yesterday's peak is still known today
_LAST_MISS_HALF_LIFE: Final = 7 * 86400.0
_USUAL_SLOPE: Final = 1.5  # measured for nginx with honest CPU requests
_STEEPEST: Final = 3.0  # measured for nginx with far too low CPU requests
_WIDE: Final = 0.15  # of use; samples this far apart show a slope
_FLAT: Final = 0.25  # a slope; from 30 to 70% of use, latency grows by a quarter
_FULL: Final = 0.97
_QUIETEST: Final = 0.2  # no limit is extrapolated to below it
# These multiples of the objective bound what one sample can say.
_FASTEST: Final = 0.25
_SLOWEST: Final = 20.0


def log_ratio(slack: float) -> float:
    """Return a slack as a point's latency."""
    return math.log(min(_SLOWEST, max(_FASTEST, 1.0 - slack)))


def log_ratios(slacks: Floats) -> Floats:
    return np.asarray(np.log(np.clip(1.0 - slacks, _FASTEST, _SLOWEST)))


def faded(curve: Sequence[CurvePoint], seconds: float) -> tuple[CurvePoint, ...]:
    """Return the points with the weight that is left after some time.

    A cured service stays off busy nodes, and gives no more samples there. So its last one counts for a week, if the
    curve shows that load has caused the miss.
    """
    is_shown = is_load_shown(curve)
    left = 0.5 ** (seconds / _HALF_LIFE)
    points = []
    for point in curve:
        weight = point.weight * left
        if is_shown and point.log_ratio > 0 and point.weight >= LEAST_WEIGHT:
            weight = max(weight, min(1.0, point.weight) * 0.5 ** (seconds / _LAST_MISS_HALF_LIFE))
        if weight > _FORGOTTEN:
            points.append(point._replace(weight=weight))
    return tuple(points)


def with_samples(curve: Iterable[CurvePoint], samples: Iterable[CurvePoint]) -> tuple[CurvePoint, ...]:
    """Return the points after more samples, one for each step of use and in its order."""
    steps: dict[int, CurvePoint] = {}
    for point in (*curve, *samples):
        step = int(min(point.use, _FULL) / _STEP)
        steps[step] = _pooled(steps[step], point) if step in steps else point
    return tuple(CurvePoint(use, ratio, min(weight, _MOST_WEIGHT)) for use, ratio, weight in sorted(steps.values()))


def tolerated_use(curve: Iterable[CurvePoint]) -> float | None:
    """Return the use at which the service begins to miss; None if the samples give no plausible one."""
    if not (points := _rising(curve)):
        return None
    first = points[0]
    last = points[-1]
    is_wide = last.use - first.use >= _WIDE
    if last.log_ratio <= 0:
        guess = _crossing(last, _slope_beyond(points))
    elif first.log_ratio > 0:
        guess = _crossing(first, min(_STEEPEST, _slope(first, last)) if is_wide else _USUAL_SLOPE)
    elif is_wide and _slope(first, last) < _FLAT:
        # The service is about at its objective on any node, so noise alone would choose the crossing.
        return round(min(last.use, _FULL), 3)
    else:
        well, missing = next(pair for pair in pairwise(points) if pair[1].log_ratio > 0)
        return max(_QUIETEST, _crossing(well, _slope(well, missing)))
    return guess if guess >= _QUIETEST else None


def observed_limit(service: Service | None) -> float:
    """Return the CPU usage of a node above which a service may give up its spread; infinity if there is none.

    The service must have met its objective on quieter nodes and clearly missed it on busier ones. Until then
    its limit is a guess. A node that is half idle is no reason either.
    """
    if service is None or service.tolerates is None:
        return math.inf
    # A very large report leaves the samples out, so a limit without any is taken as it is.
    points = _rising(service.curve)
    if points and not (points[-1].log_ratio > 0 and is_load_likely(service.curve)):
        return math.inf
    return max(service.tolerates, SHARED_UP_TO)


def expected_latency(curve: Iterable[CurvePoint], use: float, *, reach: float) -> float:
    """Return the latency at a use; infinity if that is more than `reach` above all samples."""
    points = _rising(curve)
    if not points or use > points[-1].use + reach:
        return math.inf
    uses = [_stretched(point.use) for point in points]
    within = float(np.interp(_stretched(use), uses, [point.log_ratio for point in points]))
    return within + _slope_beyond(points) * max(0.0, _stretched(use) - uses[-1])


def _slope_beyond(points: Sequence[CurvePoint]) -> float:
    """Return the slope to expect above all samples. A flat curve proves nothing, since its knee may be near."""
    lower = [point for point in points if points[-1].use - point.use >= _WIDE]
    return min(_STEEPEST, max(_USUAL_SLOPE, _slope(lower[-1], points[-1]))) if lower else _USUAL_SLOPE


def _rising(curve: Iterable[CurvePoint]) -> Sequence[CurvePoint]:
    """Return the centred isotonic regression: neighbours in the wrong order become one point, and the ends are flat."""
    if not (points := [point for point in curve if point.weight >= LEAST_WEIGHT]):
        return ()
    pools: list[CurvePoint] = []
    for point in points:
        pools.append(point)
        while len(pools) > 1 and pools[-2].log_ratio > pools[-1].log_ratio:
            pools[-2:] = [_pooled(*pools[-2:])]
    return [pools[0]._replace(use=points[0].use), *pools, pools[-1]._replace(use=points[-1].use)]


def _pooled(point: CurvePoint, other: CurvePoint) -> CurvePoint:
    weight = point.weight + other.weight
    share = other.weight / weight
    use = point.use + share * (other.use - point.use)
    log_ratio = point.log_ratio + share * (other.log_ratio - point.log_ratio)
    return CurvePoint(use, log_ratio, weight)


def _stretched(use: float) -> float:
    return -math.log(1.0 - min(use, _FULL))


def _slope(low: CurvePoint, high: CurvePoint) -> float:
    return (high.log_ratio - low.log_ratio) / max(1e-6, _stretched(high.use) - _stretched(low.use))


def _crossing(point: CurvePoint, slope: float) -> float:
    """Return the use at which a line through a point meets the objective, or 0 if no use is low enough."""
    stretched = _stretched(point.use) - point.log_ratio / slope if slope > 0 else 0.0
    return round(1.0 - math.exp(-max(0.0, stretched)), 3)

"""Keeps of a percentile only what the histogram's buckets prove.

Prometheus knows in which bucket a percentile lies, and guesses the place within it. With bounds at 100 and 250 ms, a
p99 of 171 ms may be read as 241. So an objective of 200 ms is then neither met nor missed.
"""

import math
from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterable, Mapping
from contextlib import suppress
from functools import lru_cache
from statistics import NormalDist
from typing import Final, NamedTuple

import numpy as np

from policies.model.objectives import LatencyObjective
from policies.values.signals import Floats

# The finite bounds of a pod's buckets in seconds, in rising order.
type Bounds = tuple[float, ...]
# The simulator's percentiles are exact, so its answers name no bucket. A real Prometheus is asked only for series
# that have the label `le`.
EXACT: Final[Bounds] = ()

_DIGITS: Final = 9  # of a second, as in an objective
_JUST_BEYOND: Final = 1.01
_USUAL_SPREAD: Final = 0.65  # of ln(duration); the p99 is then 4.5 times the median
_WIDEST: Final = 2.5  # times its lower bound; the widest of the usual buckets, such as 100 to 250 ms


class _ProvenValues(NamedTuple):
    """Percentiles in seconds, with NaN where the buckets prove nothing. `undecided` says why a newest one is NaN."""

    values: Floats
    undecided: str = ""


def common_bounds(counts: Mapping[str, float], shared: Iterable[str], *, unit: float) -> Bounds | None:
    """Return the bounds that all series of a pod have, or None if there are none. `counts` are by the label `le`.

    The series are added up, so a bound that only some of them have lacks the others' requests. All have the `shared`.
    """
    return EXACT if "" in counts else _common_bounds((*counts.items(), *((text, math.inf) for text in shared)), unit)


@lru_cache(maxsize=256)
def _common_bounds(counts: tuple[tuple[str, float], ...], unit: float) -> Bounds | None:
    series_by_bound = defaultdict[float, float](float)
    for text, count in counts:
        with suppress(ValueError):  # Prometheus ignores such a bucket too
            series_by_bound[round(float(text) * unit, _DIGITS)] += count  # `1` and `1.0` are one bound
    all_series = series_by_bound[math.inf]
    common = [bound for bound, count in series_by_bound.items() if math.isfinite(bound) and count >= all_series]
    return tuple(sorted(common)) if common and all_series else None


def native_bounds(ends: Iterable[float], *, unit: float) -> Bounds:
    """Return the bounds of a native histogram. Those between empty buckets are unknown, and no proof needs them."""
    return tuple(sorted({0.0, *(round(end * unit, _DIGITS) for end in ends if 0 < end < math.inf)}))


def is_well_within(estimates: Floats, bounds: Bounds, objective: LatencyObjective) -> bool:
    """Return whether a native histogram meets the objective, even if its buckets have changed since `bounds`.

    Its buckets appear as they fill, and merge when there are too many. The usual ones end within twice their start.
    """
    return not (estimates >= bounds[bisect_right(bounds, objective.at_most / 2) - 1]).any()


def proven_values(estimates: Floats, bounds: Bounds, objective: LatencyObjective) -> _ProvenValues:
    """Judge Prometheus' estimates for pods with the same bounds. Each row is a pod, and each column a moment.

    A value is kept if its bucket ends within the objective, or begins at the objective or above it.
    """
    edges = np.array([0.0, *bounds, math.inf])
    rounded = np.round(estimates, _DIGITS)
    # Prometheus returns the last bound for any percentile beyond it.
    is_beyond = rounded >= bounds[-1]
    bucket = np.where(is_beyond, len(bounds), np.searchsorted(bounds, rounded))
    lower = edges[bucket]
    upper = edges[bucket + 1]
    likely = _likely_values(estimates, lower, upper, percentile=objective.percentile)
    # Any guess in a wide bucket may be far off: between 250 ms and 10 s, it may be 9.9 s where 260 ms is true.
    missed = np.where(is_beyond, lower * _JUST_BEYOND, np.minimum(likely, lower * _WIDEST))
    values = np.where(upper <= objective.at_most, np.minimum(likely, upper), missed)
    is_undecided = (lower < objective.at_most) & (objective.at_most < upper) & np.isfinite(estimates)
    values[is_undecided | np.isnan(estimates)] = np.nan
    rows = np.flatnonzero(is_undecided[:, -1])
    if not len(rows):
        return _ProvenValues(values)
    return _ProvenValues(values, _why_undecided(objective, lower.item(rows[0], -1), upper.item(rows[0], -1)))


def _likely_values(estimates: Floats, lower: Floats, upper: Floats, *, percentile: float) -> Floats:
    """Correct Prometheus' estimates, which assume that requests are spread evenly over their bucket.

    Slow requests are rare, so most lie near the lower bound. Between 250 and 500 ms, a p99 of 300 is read as about 400,
    which makes noise look like a large miss. Here the share of slower requests falls with a power of their duration.
    """
    normal = NormalDist()
    power = normal.pdf(normal.inv_cdf(percentile / 100)) / (1 - percentile / 100) / _USUAL_SPREAD
    place_in_bucket = np.clip((estimates - lower) / (upper - lower), 0.0, 1.0)
    share_in_bucket = 1 - (lower / upper) ** power  # of the requests that are slower than its lower bound
    share_slower = np.maximum(1 - place_in_bucket * share_in_bucket, np.finfo(float).tiny)
    return np.where(lower > 0, lower * share_slower ** (-1 / power), estimates)


def _why_undecided(objective: LatencyObjective, lower: float, upper: float) -> str:
    percentile = f"p{objective.percentile:g}"
    add_bound = f"add a bound at {_milliseconds(objective.at_most)} ms to the histogram"
    if math.isinf(upper):
        return f"its histogram ends at {_milliseconds(lower)} ms, and {percentile} is beyond that: {add_bound}"
    choices = " or ".join(f"{_milliseconds(bound)}ms" for bound in (lower, upper) if bound)
    return (
        f"{percentile} is in the bucket from {_milliseconds(lower)} to {_milliseconds(upper)} ms, which does not show "
        f"whether it is within {_milliseconds(objective.at_most)} ms: "
        f"choose {choices} as the objective, or {add_bound} "
        "(if it is exponential, raise its resolution)"
    )


def _milliseconds(seconds: float) -> str:
    """Keep every digit, so that the user can copy one of Micrometer's bounds, such as 246.065832."""
    return f"{seconds * 1000:.12g}"

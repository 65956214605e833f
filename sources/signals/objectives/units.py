"""Tells the unit of a histogram whose name has none, as in Mimir and VictoriaMetrics by default.

Libraries send the same name in seconds and in milliseconds. A wrong guess would be off by a factor of 1,000.
"""

from statistics import median
from typing import Final

import numpy as np

from policies.values.signals import Floats
from sources.signals.objectives.buckets import Bounds

_SECOND: Final = 1.0
_MILLISECOND: Final = 1e-3
# These are numbers as the histogram has them. The median bound of the usual buckets is about 0.3, or about 300.
_MOST_IN_SECONDS: Final = 2  # of the median bound
_SURELY_MILLISECONDS: Final = (10, 10_000)  # of the median bound
_LEAST_IN_MILLISECONDS: Final = 0.01  # of any bound
_FIRST_DEFAULT_BOUND: Final = 5  # OpenTelemetry's default buckets are for milliseconds, whatever is recorded in them


def in_true_unit(estimates: Floats, bounds: Bounds, *, assumed: float, native: bool) -> tuple[Floats, Bounds]:
    """Correct percentiles and bounds that were converted to seconds from the `assumed` unit; NaN if it is unclear.

    Classic bounds are fixed, so they tell the unit. A native histogram has only its filled buckets, which move with
    the service's speed. So they can confirm the assumed unit, but never replace it.
    """
    unit = _unit_of([bound / assumed for bound in bounds if bound > 0], assumed=assumed)
    if unit is None or (native and unit != assumed):
        return np.full_like(estimates, np.nan), bounds
    stored = estimates / assumed
    if native and unit == _SECOND:
        stored[stored > _FIRST_DEFAULT_BOUND] = np.nan  # this may be the slow tail of a service that counts in ms
    elif unit == _SECOND:
        stored[estimates >= max(bounds)] = np.nan  # milliseconds would all land beyond the last bound, and look slow
    if (assumed, unit) == (_SECOND, _MILLISECOND):
        stored[stored <= _FIRST_DEFAULT_BOUND] = np.nan  # seconds would all land in the first bucket, and look fast
    return stored * unit, tuple(round(bound / assumed * unit, 9) for bound in bounds)


def _unit_of(bounds: list[float], *, assumed: float) -> float | None:
    if not bounds:
        return None
    typical = median(bounds)
    if typical <= _MOST_IN_SECONDS:
        return _SECOND if assumed == _SECOND or bounds[0] < _LEAST_IN_MILLISECONDS else None
    least, most = _SURELY_MILLISECONDS
    return _MILLISECOND if typical <= most and (assumed == _MILLISECOND or typical >= least) else None

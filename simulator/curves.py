"""How much slower real servers answer as their node fills. docs/measurements/methods.md has the measurement."""

import math
from typing import Final

import numpy as np

# The p99 in milliseconds by the pods' use of a node with one CPU, in percent. Where Redis' p99 fell from one point to
# the next, both have their geometric mean.
CURVES: Final = {
    "nginx": {11: 8.3, 29: 12.1, 45: 15.0, 68: 24.6, 77: 41.8, 83: 119.6, 93: 345.0},
    "redis": {11: 5.9, 29: 7.3, 45: 8.7, 68: 13.2, 77: 13.2, 83: 26.4, 93: 26.4},
    "nginx-low-requests": {11: 8.6, 29: 22.2, 46: 40.4, 66: 135.8, 75: 304.0, 85: 2551.2, 92: 5468.6},
    "redis-low-requests": {11: 6.0, 29: 14.9, 47: 29.4, 66: 55.1, 75: 59.8, 85: 130.2, 91: 438.4},
}
# Not measured: beyond the last point, latency doubles with each such step of demand, up to a time-out.
_DOUBLES_EVERY: Final = 5.0
_MOST_DOUBLINGS: Final = 6.0


def slowdown(curve: str, demand: float) -> float:
    """Return a server's p99 on a node with this demand, as a multiple of that on a quiet node."""
    uses = [*CURVES[curve]]
    logs = [*map(math.log2, CURVES[curve].values())]
    beyond = min(max(0.0, 100 * demand - uses[-1]) / _DOUBLES_EVERY, _MOST_DOUBLINGS)
    return math.exp2(float(np.interp(100 * demand, uses, logs)) - logs[0] + beyond)

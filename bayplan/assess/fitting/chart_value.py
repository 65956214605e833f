"""A value of the chart that a cluster needs."""

from typing import NamedTuple


class ChartValue(NamedTuple):
    """The value at the end of a `path` of keys. Its `reason` becomes a comment in the values file."""

    path: tuple[str, ...]
    value: object
    reason: str

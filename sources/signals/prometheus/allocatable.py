"""Converts node queries in cores or bytes to shares of each node's allocatable amount, which Prometheus may lack."""

from collections.abc import Mapping
from dataclasses import replace

import numpy as np

from policies.buoyancy.saturation import capacity
from policies.values.cluster import Node
from policies.values.signals import Freshness, Grid
from sources.signals.grids import rows_of


def share_of_allocatable(used: Grid, available: Grid | None, nodes: Mapping[str, Node], *, resource: str) -> Grid:
    """Return `max(used, allocatable - available) / allocatable` for each node. It is unknown if any term is."""
    if not used.objects:
        return used
    sizes = (capacity(nodes[name].allocatable, resource) if name in nodes else np.nan for name in used.objects)
    allocatable = np.fromiter(sizes, np.float64, len(used.objects))[:, None]
    values = used.values
    if available is not None:
        values = np.maximum(values, allocatable - rows_of(used.objects, available.row, available.values))
    values = values / allocatable
    states = np.where((used.states == Freshness.FRESH) & np.isnan(values), np.uint8(Freshness.MISSING), used.states)
    return replace(used, values=values, states=states)

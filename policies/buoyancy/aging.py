"""How readings age between two polls.

Polls may fail for minutes. The last readings then stay in use until they are older than `stale_after`. After that they
count as unknown, so that no node is refused for a load that may have ended.
"""

import math
from dataclasses import replace
from typing import Final

import numpy as np

from policies.buoyancy.saturation import TOLERANCE
from policies.values.signals import Freshness, Grid, ResourceReadings, SignalHistory

# A query is named like `cpu.node`. The reader keeps the history that it has, and a missing cache only adds doubt.
_DISPENSABLE: Final = (".history", ".cache")


def aged(history: SignalHistory, *, at: float, stale_after: float) -> SignalHistory:
    """Return the readings of one evaluation as of a later time (Unix seconds), with expired values marked stale.

    A value of unknown age counts as at least as old as the poll that read it.
    """
    elapsed = at - float(history.times[-1])
    if elapsed <= 0:
        return history
    resources = {
        name: replace(
            readings,
            node=_older(readings.node, elapsed, stale_after),
            pressure=readings.pressure and _older(readings.pressure, elapsed, stale_after),
            cache=readings.cache and _older(readings.cache, elapsed, stale_after),
            workload=readings.workload and _older(readings.workload, elapsed, stale_after),
        )
        for name, readings in history.resources.items()
    }
    return replace(history, times=history.times + elapsed, resources=resources)


def with_last_known(latest: SignalHistory, last: SignalHistory, *, stale_after: float) -> SignalHistory:
    """Fill in the resources whose queries failed with their last values, as long as those are fresh."""
    before = aged(last, at=float(latest.times[-1]), stale_after=stale_after).resources
    failed = {query.partition(".")[0] for query in latest.failures if not query.endswith(_DISPENSABLE)}
    lacking = failed | (before.keys() - latest.resources.keys())
    fallbacks = {name: _fallback(name, latest, before[name]) for name in lacking & before.keys()}
    if not fallbacks:
        return latest
    windows = latest.rate_windows or last.rate_windows
    return replace(latest, resources={**latest.resources, **fallbacks}, rate_windows=windows)


def _fallback(name: str, latest: SignalHistory, before: ResourceReadings) -> ResourceReadings:
    """Return the readings to use for a resource whose queries failed.

    If only the workload query failed, only the workload values come from the previous readings.
    """
    current = latest.resources.get(name)
    failed = {
        query for query in latest.failures if query.partition(".")[0] == name and not query.endswith(_DISPENSABLE)
    }
    if current is None or failed != {f"{name}.workload"}:
        return before
    return replace(current, workload=before.workload, history=before.history)


def next_expiry(history: SignalHistory, *, stale_after: float) -> float:
    """Return when (Unix seconds) the first fresh node value becomes stale, infinity where there is none."""
    oldest = -math.inf
    for readings in history.resources.values():
        for grid in (readings.node, readings.pressure):
            if grid is not None and (fresh := grid.states == Freshness.FRESH).any():
                ages = np.nan_to_num((grid.ages - grid.carried)[fresh])
                oldest = max(oldest, float(ages.max()))
    if math.isinf(oldest):
        return math.inf
    return float(history.times[-1]) + max(0.0, stale_after - oldest)


def _older(grid: Grid, elapsed: float, stale_after: float) -> Grid:
    """Return a grid as it is `elapsed` seconds later."""
    ages = grid.ages + elapsed
    least_ages = np.where(np.isnan(ages), elapsed + grid.carried, ages)
    expired = (grid.states == Freshness.FRESH) & (least_ages - grid.carried > stale_after + TOLERANCE)
    states = np.where(expired, np.uint8(Freshness.STALE), grid.states)
    values = np.where(expired, np.nan, grid.values)
    return replace(grid, values=values, states=states, ages=least_ages)

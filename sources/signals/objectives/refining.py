"""Lets a finer histogram of the same requests decide what a coarse one cannot.

FastAPI's instrumentator publishes both. So does a service with classic and native buckets. They are never added up.
"""

import math
from bisect import bisect_left, bisect_right
from dataclasses import replace

import numpy as np

from policies.model.objectives import LatencyObjective
from policies.objectives.latency_objectives import WorkloadObjective
from policies.values.signals import Floats
from sources.signals.grids import Flags
from sources.signals.objectives.buckets import Bounds
from sources.signals.objectives.latency_readings import RANGE, VALUE, Reading, latency_of


def unproven(reading: Reading) -> Flags:
    """Return where a pod had enough requests, but has no value."""
    cells = np.empty((0, 0, 3)) if reading.cells is None else reading.cells
    return np.asarray(np.isnan(cells[..., VALUE]) & np.isfinite(cells[..., RANGE]))


def refined(coarse: Reading, fine: Reading, workload: WorkloadObjective) -> Reading:
    """Fill in what the coarse buckets leave undecided. A finer value counts only if it lies in the same bucket."""
    if coarse.cells is None or fine.cells is None:
        return coarse
    cells = coarse.cells.copy()
    bounds = dict(coarse.bounds)
    for row, (pod, gaps) in enumerate(zip(workload.pods, unproven(coarse), strict=True)):
        if pod in bounds:
            filled = gaps & _is_in_undecided_bucket(fine.cells[row, :, VALUE], bounds[pod], latency_of(workload))
            cells[row, filled] = fine.cells[row, filled]
            if filled[-1]:
                bounds[pod] = fine.bounds[pod]
    reading = replace(coarse, cells=cells, bounds=bounds)
    return reading if unproven(reading)[:, -1].any() else replace(reading, undecided="")


def _is_in_undecided_bucket(values: Floats, bounds: Bounds, objective: LatencyObjective) -> Flags:
    """Return whether each value lies in the bucket that has the objective inside it."""
    edges = (0.0, *bounds, math.inf)
    lower = edges[bisect_right(edges, objective.at_most) - 1]
    return (lower < values) & (values <= edges[bisect_left(edges, objective.at_most)])

"""Draws an episode from a trace in which one of two nodes is overloaded while the cluster has room."""

from typing import Final

import numpy as np

from evaluation.experiments import ResultsError
from evaluation.recorded.traces import UsageTrace
from policies.values.signals import Floats

NEIGHBOURS: Final = 10
SLOTS: Final = 20
_PEAK: Final = 1.2  # cores of all neighbours together, of two; the servers and the control plane need the rest
_LARGEST: Final = 0.45  # cores; a larger pod would overload any node
_HOT: Final = 0.85
_TRIES: Final = 1_000_000


def draw_episode(trace: UsageTrace, seed: int) -> Floats:
    """Return the cores of each neighbour in each slot. The even ones begin on one node, and the odd ones on the other.

    Series and time are drawn at random, until one node's neighbours use `_HOT` cores for at least half of the slots.
    That node alternates with the seed, because Redis is always on the first.
    """
    chance, (series, slots) = np.random.default_rng(seed), trace.use.shape
    for _ in range(_TRIES):
        start = chance.integers(slots - SLOTS)
        use = trace.use[chance.choice(series, NEIGHBOURS, replace=False), start : start + SLOTS]
        if not (peak := use.sum(axis=0).max()) > 0:  # also if samples are missing
            continue
        cores: Floats = use * _PEAK / peak
        hot = (cores[seed % 2 :: 2].sum(axis=0) >= _HOT).mean()
        if cores.max() <= _LARGEST and hot >= 1 / 2:
            return cores
    raise ResultsError(f"expected the trace to have an episode of overload, found none in {_TRIES:,} draws")

"""Made-up recordings of load that peaks once a day."""

import numpy as np

from evaluation.recorded.clusters import CORES
from evaluation.recorded.traces import UsageTrace
from simulator.estimate.history import ClusterHistory


def waves():
    """Return two days of series that each peak once a day, at a different hour."""
    random = np.random.default_rng(0)
    use = random.uniform(50, 300, (30, 1)) * (1.5 + np.sin(2 * np.pi * (np.arange(576) / 288 + random.random((30, 1)))))
    use[0, 300:303] = np.nan
    return UsageTrace(use=use, request=np.zeros(30))


def hot_node(slots):
    """Return three workloads with a replica on each of three nodes, and an empty node. n0 also runs a protected pod."""
    return ClusterHistory(
        allocatable=np.full((4, 1), float(CORES)),
        requests=np.ones((10, 1)),
        demand=np.tile([4.0] * 3 + [1.0] * 6 + [10.0], (slots + 3, 1)),
        node=np.array([0, 1, 2] * 3 + [0]),
        workload=np.repeat([0, 1, 2, 3], [3, 3, 3, 1]),
        movable=np.arange(10) < 9,
        start=3,
    )

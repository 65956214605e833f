"""Tells whether a pod that misses its objective waits for a CPU that its neighbours have.

The kernel reports that wait as the pod's own pressure, and kubelets export it from Kubernetes 1.34 on.
"""

import math
from typing import Final

import numpy as np

from policies.model.objectives import MOST_PRESSURE
from policies.rules.analysis import SignalAnalysis, lasting_misses
from policies.rules.load.throttling import most_throttled_share, newest_cores, newest_pressure
from policies.values.pods import Pod, lowest_cpu_limit

_LEAST_PRESSURE: Final = 0.05  # share of time; real servers had 3% on an idle node


def limited_misses(seen: SignalAnalysis) -> set[str]:
    """Return the pods whose throttling is worth a query: they miss an objective and have a CPU limit."""
    return {str(pod) for pod in lasting_misses(seen) if lowest_cpu_limit(pod)}


def cpu_wait(seen: SignalAnalysis, pod: Pod) -> float | None:
    """Return the share of time for which a pod waits for its neighbours, or None if that is not known.

    The kernel counts throttled time as pressure too. So a long wait that the pod's own limit may explain is not known.
    """
    pressure = newest_pressure(seen, pod)
    if pressure is None or not _is_long(seen, pod, pressure):
        return pressure
    counted = seen.pod_pressure.throttled.get(str(pod), math.nan)
    beyond_limit = pressure - float(np.fmin(counted, most_throttled_share(seen, pod)))
    return beyond_limit if _is_long(seen, pod, beyond_limit) else None


def waits_for_cpu(seen: SignalAnalysis, pod: Pod) -> bool:
    """Return whether a pod is known to wait for long enough to be slowed down."""
    wait = cpu_wait(seen, pod)
    return wait is not None and _is_long(seen, pod, wait)


def _is_long(seen: SignalAnalysis, pod: Pod, wait: float) -> bool:
    """A pod with few requests seldom waits, so it is also slowed down if it waits for longer than it runs."""
    cores = newest_cores(seen, pod)
    return wait >= MOST_PRESSURE or (not math.isnan(cores) and wait >= max(_LEAST_PRESSURE, cores))

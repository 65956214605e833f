"""Trouble that a pod's own limits cause, which it would have on any node.

The kernel counts throttled time as pressure, which stays in the debounce after the pod has calmed down. So the rules
judge a pod by its recent use as well as by its newest.
"""

from typing import Final

import numpy as np

from policies.eviction.rules.analysis import SignalAnalysis
from policies.scoring.assumed_load import full_capacity
from policies.scoring.resource_scores import Anchors
from policies.values.formatting import format_quantity
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY

OWN_LIMIT: Final = "own-limit"
# Of the limit. On a busy node, a pod that is always throttled loses some periods to its neighbours: 87% was measured.
_REACHED_AT: Final = 0.75


def throttling(analysis: SignalAnalysis, pod: Pod) -> str | None:
    """Say that a pod is throttled, was during the debounce, or may be. Return None if nothing suggests it."""
    if not pod.limits[CPU] or CPU not in analysis.pod_scores:
        return None
    signal, score = analysis.policy.signals.resources[CPU], analysis.pod_scores[CPU].get(str(pod))
    if signal.pod_per != "allocatable":  # the use is not in cores
        return None
    cores = full_capacity(analysis.cluster.nodes.get(pod.node or ""), CPU, Anchors(signal.zero, signal.full))
    if score is not None and _reaches_limit(pod, score * cores):
        return _describe(pod, "is throttled")
    if (past := analysis.past_cpu) is not None and (row := past.use.row.get(str(pod))) is not None:
        recent = past.use.values[row, past.times >= analysis.cluster.now - analysis.policy.debounce]
        if _reaches_limit(pod, float(np.nanmax(recent, initial=0.0))):
            return _describe(pod, "was recently throttled")
    # A pod that is not Ready may have no series for a long time, as while its image is pulled.
    is_unknown = past is None or (score is None and pod.ready)
    return _describe(pod, "is not measured and may be throttled") if is_unknown else None


def limit_troubles(pod: Pod, cores: float | None) -> list[str]:
    """Say how a pod's limits hold it back. `cores` is its use, if that is known."""
    found = []
    if cores is None and pod.limits[CPU]:
        limit = format_quantity(CPU, pod.limits[CPU])
        found.append(f"its use is not known; if that reaches its own CPU limit of {limit}, it is throttled on any node")
    elif cores is not None and _reaches_limit(pod, cores):
        found.append(f"{_describe(pod, 'is throttled')}, as it would be on any node; raise the limit")
    if pod.limits[MEMORY] and pod.health is not None and any(one.out_of_memory for one in pod.health.containers):
        limit = format_quantity(MEMORY, pod.limits[MEMORY])
        found.append(f"it was killed for lack of memory, and would have its own memory limit of {limit} on any node")
    return found


def _reaches_limit(pod: Pod, cores: float) -> bool:
    """Return whether a pod that uses so many cores is held at its CPU limit. Throttled bursts are not seen."""
    return 0 < _REACHED_AT * pod.limits[CPU] <= cores * 1000


def _describe(pod: Pod, state: str) -> str:
    return f"{pod} {state} at its own CPU limit of {format_quantity(CPU, pod.limits[CPU])}"

"""Trouble that a pod's own limits cause, which it would have on any node.

The kernel counts throttled time as pressure, which stays in the debounce after the pod has calmed down. So the rules
judge a pod by its recent use as well as by its newest.
"""

import math
from typing import Final

import numpy as np

from policies.eviction.rules.analysis import SignalAnalysis, buoyancy_trigger
from policies.scoring.assumed_load import full_capacity
from policies.scoring.resource_scores import Anchors, below
from policies.values.formatting import format_quantity, format_share
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY

OWN_LIMIT: Final = "own-limit"
_REACHED_AT: Final = 0.9  # of the limit; the rates of a pod that is always throttled scatter this much
_NEAR_AT: Final = 0.75  # on a busy node, such a pod also loses periods to its neighbours; 80% was measured
_LIMIT_PER_THREAD: Final = 100  # millicores; threads are not measured, so allow for ten times the limit


def describe_throttling(analysis: SignalAnalysis, pod: Pod) -> str | None:
    """Say that a pod is at its CPU limit, or was during the debounce; None if it was not measured there."""
    newest, peak = _cores(analysis, pod)
    return _describe_use(pod, newest, peak) if _reaches(pod, peak, _REACHED_AT) else None


def explain_pressure(analysis: SignalAnalysis, node: str) -> str | None:
    """Say whose CPU limit may be why a node seems overloaded, and what to do; None if limits explain too little."""
    if not _measures_cores(analysis):
        return None
    suspects = [one for pod in analysis.bound_pods.on(node) if pod.limits[CPU] and (one := _suspect(analysis, pod))]
    if not suspects or _stays_overloaded(analysis, node, stalled=sum(cpus for cpus, _ in suspects)):
        return None
    return max(suspects)[1]


def _suspect(analysis: SignalAnalysis, pod: Pod) -> tuple[float, str] | None:
    """Return on how many CPUs a pod's limit may keep it waiting, and why; None if it is not throttled."""
    cpus, (newest, peak) = max(1.0, pod.limits[CPU] / _LIMIT_PER_THREAD), _cores(analysis, pod)
    if _reaches(pod, peak, _NEAR_AT):
        periods = min(1.0, peak * 1000 / pod.limits[CPU])  # it is throttled only in those that use up its quota
        words = f"{_describe_use(pod, newest, peak)}, which the kernel reports as pressure; raise the limit"
        return cpus * periods, words
    unknown = describe_unknown_use(analysis, pod)
    return None if unknown is None else (cpus, unknown)


def _stays_overloaded(analysis: SignalAnalysis, node: str, *, stalled: float) -> bool:
    """Return whether a node is overloaded without the waits on `stalled` CPUs, now and on average over the debounce.

    The kernel's pressure is a mean over the CPUs, weighted by their busy time: one CPU adds at most 1 / busy cores.
    """
    saturation, signal = analysis.contention.saturation, analysis.policy.signals.resources[CPU]
    anchors, trigger = Anchors(signal.zero, signal.full), buoyancy_trigger(analysis.policy, step=saturation.step)
    at = saturation.resources.index(CPU), saturation.row[node]
    scores, pressure = saturation.scores[at][-trigger.needed :], saturation.pressure[at][-trigger.needed :]
    busy = (scores - pressure) * full_capacity(analysis.cluster.nodes.get(node), CPU, anchors)
    left = scores - np.minimum(pressure, stalled / np.fmax(busy, stalled) / anchors.span)
    return below(1.0 - float(np.fmin(left[-1], np.nanmean(left))), trigger.below)


def describe_unknown_use(analysis: SignalAnalysis, pod: Pod) -> str | None:
    """Say that a pod's throttling cannot be ruled out because samples are missing, and what to do; otherwise None."""
    if not pod.limits[CPU] or not _measures_cores(analysis):
        return None
    # A pod that is not Ready may have no series for a long time, as while its image is pulled.
    if analysis.past_cpu is None or (pod.ready and math.isnan(_cores(analysis, pod)[0])):
        unknown = "recent use could not be read" if analysis.past_cpu is None else "use is not measured"
        return f"{pod} may be throttled at {_own_limit(pod)}, but its {unknown}; run bayplan doctor"
    return None


def limit_troubles(pod: Pod, cores: float | None) -> list[str]:
    """Say how a pod's limits hold it back. `cores` is its use, if that is known."""
    found = []
    if cores is None and pod.limits[CPU]:
        found.append(f"its use is not known; if that reaches {_own_limit(pod)}, it is throttled on any node")
    elif cores is not None and _reaches(pod, cores, _REACHED_AT):
        found.append(f"{_describe_use(pod, cores, cores)}, as it would be on any node; raise the limit")
    elif cores is not None and _reaches(pod, cores, _NEAR_AT):
        found.append(_describe_use(pod, cores, cores))
    if pod.limits[MEMORY] and pod.health is not None and any(one.out_of_memory for one in pod.health.containers):
        limit = format_quantity(MEMORY, pod.limits[MEMORY])
        found.append(f"it was killed for lack of memory, and would have its own memory limit of {limit} on any node")
    return found


def _measures_cores(analysis: SignalAnalysis) -> bool:
    return CPU in analysis.pod_scores and analysis.policy.signals.resources[CPU].pod_per == "allocatable"


def _cores(analysis: SignalAnalysis, pod: Pod) -> tuple[float, float]:
    """Return a pod's newest use, and its highest during the debounce. What is not known is NaN."""
    if not _measures_cores(analysis):
        return math.nan, math.nan
    signal, past = analysis.policy.signals.resources[CPU], analysis.past_cpu
    capacity = full_capacity(analysis.cluster.nodes.get(pod.node or ""), CPU, Anchors(signal.zero, signal.full))
    newest = analysis.pod_scores[CPU].get(str(pod), math.nan) * capacity
    if past is None or (row := past.use.row.get(str(pod))) is None:
        return newest, newest
    recent = past.use.values[row, past.times >= analysis.cluster.now - analysis.policy.debounce]
    return newest, float(np.fmax.reduce(recent, initial=newest))


def _reaches(pod: Pod, cores: float, share: float) -> bool:
    """Return whether so many cores are a share of a pod's CPU limit, or more. Throttled bursts are not seen."""
    return 0 < share * pod.limits[CPU] <= cores * 1000


def _describe_use(pod: Pod, newest: float, peak: float) -> str:
    if _reaches(pod, peak, _REACHED_AT):
        return f"{pod} {'is' if _reaches(pod, newest, _REACHED_AT) else 'was recently'} throttled at {_own_limit(pod)}"
    return f"{pod} has used {format_share(peak * 1000 / pod.limits[CPU])} of {_own_limit(pod)} and may be throttled"


def _own_limit(pod: Pod) -> str:
    return f"its own CPU limit of {format_quantity(CPU, pod.limits[CPU])}"

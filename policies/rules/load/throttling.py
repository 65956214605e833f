"""Throttling and other trouble that a pod's own limits cause, which it would have on any node.

The kernel counts throttled time as pressure, which stays in the debounce after the pod has calmed down. So the rules
judge a pod by its recent use as well as by its newest.

Each pod with a CPU limit explains as much of its node's pressure as it has itself, however little it uses: it may be
throttled in bursts. Pressure that a pod without a limit feels always counts.

The pods' own pressure is missing before Kubernetes 1.34, in recordings, and if `cpu.pod` reads a recording rule. A pod
is then taken to be throttled for as long as its usage allows, which is its share of its limit. That can hide real
contention on a node below 90% use.

If a throttled pod's limit is raised in place, or a small one is deleted, its pressure counts for one more rate window.
"""

import math
from collections.abc import Collection
from typing import Final

import numpy as np

from policies.buoyancy.assumed_load import full_capacity
from policies.buoyancy.cpu_waits import AT_LIMIT
from policies.buoyancy.saturation import Anchors, below
from policies.rules.analysis import SignalAnalysis, buoyancy_trigger, lasting_misses
from policies.values.formatting import format_quantity, format_share
from policies.values.pods import Pod, lowest_cpu_limit
from policies.values.resources import CPU, MEMORY
from policies.values.signals import Floats, Traces

OWN_LIMIT: Final = "own-limit"
"""A pod is, or may be, throttled at its own CPU limit, which a move would not change.

What to do: Raise the named pod's CPU limit.
"""
NEAR_LIMIT: Final = 0.75  # on a busy node, such a pod also loses periods to its neighbours; 80% was measured


def describe_throttling(analysis: SignalAnalysis, pod: Pod) -> str | None:
    """Say that a pod is at its CPU limit, or was during the debounce; None if it was not measured there."""
    newest, peak = _cores(analysis, pod)
    return _describe_use(pod, newest, peak) if _reaches(pod, peak, AT_LIMIT) else None


def pods_to_check_for_pressure(analysis: SignalAnalysis) -> list[Pod]:
    """Return the pods whose own pressure matters: those that miss an objective, and all on nodes short of CPU."""
    if not measures_cores(analysis) or analysis.policy.signals.resources[CPU].pressure is None:
        return []
    contention = analysis.contention
    nodes = (node for node in contention.saturated if contention.contested_on(node) == CPU)
    crowded = (pod for node in nodes if node not in analysis.passed_over for pod in analysis.bound_pods.on(node))
    return [*crowded, *lasting_misses(analysis)]


def pressure_of(analysis: SignalAnalysis, pod: Pod) -> float | None:
    """Return a pod's mean pressure during the debounce, or None if that is not known."""
    recent = _recent(analysis, analysis.pod_pressure, pod)
    return float(np.nanmean(recent)) if _own_pressure(analysis, pod) else None


def newest_pressure(analysis: SignalAnalysis, pod: Pod) -> float | None:
    """Return a pod's pressure in the last rate window, or None if that is not known."""
    return _recent(analysis, analysis.pod_pressure, pod).item(-1) if _own_pressure(analysis, pod) else None


def newest_cores(analysis: SignalAnalysis, pod: Pod) -> float:
    """Return the cores that a pod uses, or NaN if that is not known."""
    return _cores(analysis, pod)[0]


def explain_pressure(analysis: SignalAnalysis, node: str) -> str | None:
    """Say whose CPU limit may be why a node seems saturated, and what to do; None if limits explain too little."""
    suspects = [pod for pod in analysis.bound_pods.on(node) if lowest_cpu_limit(pod)]
    if not suspects or _stays_saturated(analysis, node, suspects):
        return None
    pod = max(suspects, key=lambda pod: (_throttled_share(analysis, pod), str(pod)))
    if (unknown := describe_unknown_use(analysis, pod)) is not None and not _own_pressure(analysis, pod):
        return unknown
    newest, peak = _cores(analysis, pod)
    if _reaches(pod, peak, NEAR_LIMIT):
        use = _describe_use(pod, newest, peak)
        remedy = "raise the limit"
    else:
        use = f"{pod} may be throttled in bursts at a CPU limit of {format_quantity(CPU, lowest_cpu_limit(pod))}"
        remedy = "if it is, raise the limit"
    return f"{use}, which the kernel reports as pressure; {remedy}"


def _stays_saturated(analysis: SignalAnalysis, node: str, suspects: Collection[Pod]) -> bool:
    """Return whether a node is saturated without the suspects' waits, now and on average over the debounce.

    The kernel's pressure is a mean over the CPUs, weighted by their busy time. So one CPU adds about 1 / busy cores,
    and a pod, however many threads it has, no more than its own pressure.
    """
    saturation = analysis.contention.saturation
    anchors = cpu_anchors(analysis)
    trigger = buoyancy_trigger(analysis.policy, step=saturation.step)
    at = saturation.resources.index(CPU), saturation.row[node]
    scores = saturation.scores[at][-trigger.needed :]
    pressure = saturation.pressure[at][-trigger.needed :]
    use = scores - pressure
    busy = np.fmax(1.0, use * full_cores(analysis, node))

    explained = sum(_throttled_share(analysis, pod) for pod in suspects)
    unlimited = (pod for pod in analysis.bound_pods.on(node) if not lowest_cpu_limit(pod))
    felt = sum(_contended_cpus(analysis, pod) for pod in unlimited) / busy
    left = use + np.minimum(pressure, np.maximum(pressure - explained / anchors.span, felt / anchors.span))
    return below(1.0 - float(np.fmin(left[-1], np.nanmean(left))), trigger.below)


def _own_pressure(analysis: SignalAnalysis, pod: Pod) -> float:
    """Return a pod's highest pressure during the debounce. 0 means unknown, which is also how a kubelet may say it."""
    recent = _recent(analysis, analysis.pod_pressure, pod)
    return float(np.nanmax(recent)) if len(recent) and np.isfinite(recent[-1]) else 0.0


def _throttled_share(analysis: SignalAnalysis, pod: Pod) -> float:
    """Return the share of time for which a pod's limit may have stopped it: its pressure, if that is known."""
    return _own_pressure(analysis, pod) or most_throttled_share(analysis, pod)


def most_throttled_share(analysis: SignalAnalysis, pod: Pod) -> float:
    """Return the longest share of time for which a pod's limit may have stopped it.

    It has used its whole quota in each period in which it was throttled, so its usage bounds that share.
    """
    if not lowest_cpu_limit(pod):
        return 0.0
    if describe_unknown_use(analysis, pod):
        return 1.0
    return min(1.0, float(np.nan_to_num(_cores(analysis, pod)[1])) * 1000 / lowest_cpu_limit(pod))


def _contended_cpus(analysis: SignalAnalysis, pod: Pod) -> float:
    """Return on how many CPUs a pod is known to wait: its pressure holds for at least as many as it uses."""
    recent = np.nan_to_num(_recent(analysis, analysis.pod_pressure, pod))
    lasting = min(1.0, float(recent[-1]), float(recent.mean())) if len(recent) else 0.0
    return float(np.fmax(0.0, lasting * _cores(analysis, pod)[0]))


def describe_unknown_use(analysis: SignalAnalysis, pod: Pod) -> str | None:
    """Say that a pod's throttling cannot be ruled out because samples are missing, and what to do; otherwise None."""
    if not lowest_cpu_limit(pod) or not measures_cores(analysis):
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
    elif cores is not None and _reaches(pod, cores, AT_LIMIT):
        found.append(f"{_describe_use(pod, cores, cores)}, as it would be on any node; raise the limit")
    elif cores is not None and _reaches(pod, cores, NEAR_LIMIT):
        found.append(_describe_use(pod, cores, cores))
    containers = () if pod.health is None else pod.health.containers
    if pod.limits[MEMORY] and any(container.out_of_memory for container in containers):
        limit = format_quantity(MEMORY, pod.limits[MEMORY])
        found.append(f"it was killed for lack of memory, and would have its own memory limit of {limit} on any node")
    return found


def measures_cores(analysis: SignalAnalysis) -> bool:
    """Return whether the pods' usage of CPU has been read, and is in cores."""
    return CPU in analysis.pod_scores and analysis.policy.signals.resources[CPU].pod_per == "allocatable"


def cpu_anchors(analysis: SignalAnalysis) -> Anchors:
    """Return the shares of a node's CPU at which its score is 0 and 1."""
    signal = analysis.policy.signals.resources[CPU]
    return Anchors(signal.zero, signal.full)


def full_cores(analysis: SignalAnalysis, node: str) -> float:
    """Return the cores that a score of 1 stands for on a node."""
    return full_capacity(analysis.cluster.nodes.get(node), CPU, cpu_anchors(analysis))


def _cores(analysis: SignalAnalysis, pod: Pod) -> tuple[float, float]:
    """Return a pod's newest use, and its highest during the debounce. What is not known is NaN."""
    if not measures_cores(analysis):
        return math.nan, math.nan
    newest = analysis.pod_scores[CPU].get(str(pod), math.nan) * full_cores(analysis, pod.node or "")
    return newest, float(np.fmax.reduce(_recent(analysis, analysis.past_cpu, pod), initial=newest))


def _recent(analysis: SignalAnalysis, past: Traces | None, pod: Pod) -> Floats:
    if past is None or (row := past.use.row.get(str(pod))) is None:
        return np.empty(0)
    return np.asarray(past.use.values[row, past.times >= analysis.cluster.now - analysis.policy.debounce])


def _reaches(pod: Pod, cores: float, share: float) -> bool:
    """Return whether so many cores are a share of a pod's CPU limit, or more. Throttled bursts are not seen."""
    return 0 < share * pod.limits[CPU] <= cores * 1000


def _describe_use(pod: Pod, newest: float, peak: float) -> str:
    if _reaches(pod, peak, AT_LIMIT):
        return f"{pod} {'is' if _reaches(pod, newest, AT_LIMIT) else 'was recently'} throttled at {_own_limit(pod)}"
    return f"{pod} has used {format_share(peak * 1000 / pod.limits[CPU])} of {_own_limit(pod)} and may be throttled"


def _own_limit(pod: Pod) -> str:
    return f"its own CPU limit of {format_quantity(CPU, pod.limits[CPU] or lowest_cpu_limit(pod))}"

"""Puts a node's load and a pod's usage into words, for the reasons of moves. No decision may depend on these texts."""

from typing import Final

from policies.buoyancy.saturation import capacity
from policies.rules.analysis import SignalAnalysis
from policies.values.formatting import format_duration, format_number, format_quantity, format_resource, format_share
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY

# Pressure can overload a node whose CPU is still partly idle. Nobody would call such a node full.
_FULL_FROM: Final = 0.9
_FEWEST_CORES: Final = 0.01


def describe_load(analysis: SignalAnalysis, node: str, resource: str) -> str:
    """Return a sentence such as "node-1's CPU is at 150% (90% usage + 60% pressure)"."""
    score = analysis.contention.scores_on(node)[resource]
    signal = analysis.policy.signals.resources[resource]
    subject = f"{node}'s {format_resource(resource)}"
    if signal.node_per == "allocatable" and not signal.zero:
        # Users compare this message with `kubectl top`, so it gives the share that they see there instead of the score.
        return f"{subject} is {format_share(score * signal.full)} full"
    pressure, _ = analysis.contention.pressure_on(node, resource)
    if not round(pressure, 2) > 0:
        return f"{subject} is at {format_share(score)}"
    kind = "pressure, estimated from usage" if node in analysis.saturation.by_use else "pressure"
    parts = f"{format_share(score - pressure)} usage + {format_share(pressure)} {kind}"
    return f"{subject} is at {format_share(score)} ({parts})"


def describe_lasting_overload(analysis: SignalAnalysis, node: str, resource: str) -> str:
    """Return a sentence such as "node-1's CPU was full for 3 min"."""
    settings = analysis.policy.buoyancy
    pressure, _ = analysis.contention.pressure_on(node, resource)
    usage = analysis.contention.scores_on(node)[resource] - pressure
    is_full = resource == CPU and settings.deschedule_below <= 0 and usage >= _FULL_FROM
    state = "full" if is_full else "overloaded"
    sentence = f"{node}'s {format_resource(resource)} was {state} for {format_duration(settings.deschedule_after)}"
    if node in analysis.saturation.by_use and round(pressure, 2) > 0:
        return f"{sentence} (its pressure is estimated from usage)"
    return sentence


def describe_usage(analysis: SignalAnalysis, pod: Pod, resource: str) -> str:
    """Return what follows a measured pod's name, such as "uses 0.44 cores and requests 0.05"."""
    score = analysis.pod_scores[resource][str(pod)]
    signal = analysis.policy.signals.resources[resource]
    if signal.pod_per != "allocatable" or resource not in {CPU, MEMORY}:
        # Only the score is known. It may be a share of the node, or the pod's own pressure.
        return f"has a load of {format_share(score)} on {format_resource(resource)}"
    allocatable = capacity(analysis.cluster.nodes[pod.node or ""].allocatable, resource)
    usage = score * allocatable * (signal.full - signal.zero)
    request = pod.requests[resource]
    if resource == CPU:
        used = _format_cores(usage)
        requested = format_number(request / 1000)
    else:
        used = format_quantity(resource, round(usage))
        requested = format_quantity(resource, request)
    return f"uses {used} and requests {requested if request else 'none'}"


def _format_cores(cores: float) -> str:
    if cores < _FEWEST_CORES:
        return f"under {_FEWEST_CORES} cores"
    number = format_number(round(cores, 2))
    return "1 core" if number == "1" else f"{number} cores"

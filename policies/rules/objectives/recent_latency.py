"""Reads from the last minutes of a pod that misses its objective whether it warms up, and how long it has missed.

A JVM can be Ready long before it is fast. Its miss then ends by itself, and says nothing about its node.
"""

import math
from collections.abc import Sequence
from enum import Enum, auto
from typing import Final

import numpy as np

from policies.buoyancy.latency_curve import log_ratios
from policies.objectives.evaluation import Objective
from policies.rules.analysis import SignalAnalysis
from policies.values.pods import Pod
from policies.values.resources import CPU

_LONGEST_WARM_UP: Final = 1800.0  # seconds
_ENOUGH_HISTORY: Final = 540.0  # seconds; nearly all of the shortest that a policy asks for
_PARTS: Final = 3  # of the history, whose medians are compared
_FASTER: Final = math.log(1.1)
_SLOWER_AGAIN: Final = math.log(1.25)
_WELL_WITHIN: Final = math.log(0.75)  # of the objective
_STEADY_FOR: Final = 600.0  # seconds; about twice as long as noise lasts
_GAPS_ALLOWED: Final = 0.2  # of that time
_OUTLIERS: Final = 0.1  # of its samples
_RATE_SPANS: Final = 0.75  # of its window, which holds four scrapes


class WarmUp(Enum):
    """Whether a pod is still warming up."""

    OVER = auto()
    # The pod is young, and has never met its objective. Only what is known about its service can tell why.
    POSSIBLE = auto()
    UNDER_WAY = auto()


class RecentLatency:
    """A pod's usable samples, oldest first. Latency is `ln(measured / objective)`, so above 0 is a miss.

    With the kubelets or metrics-server, the history begins only when the process starts.
    """

    def __init__(self, objective: Objective, index: int) -> None:
        self.times, slacks = objective.slack_history(index)
        self.latencies = log_ratios(slacks - objective.slo.evict_below)
        self.history_begins: float = objective.samples.times.item(0)

    def is_falling(self) -> bool:
        """Return whether the pod has become faster, and has not become slower again."""
        if len(self.latencies) < _PARTS:
            return False
        early, middle, late = (float(np.median(part)) for part in np.array_split(self.latencies, _PARTS))
        # Latency that swings with load falls too, but it has been well within the objective in between.
        has_been_well = self.latencies.min() < _WELL_WITHIN
        return late < early - _FASTER and late < middle + _SLOWER_AGAIN and not has_been_well

    def steady_latency(self) -> float:
        """Return the latency that the pod has stayed above for ten minutes; minus infinity if that is not known."""
        if not len(self.times):
            return -math.inf
        recent = self.times >= self.times[-1] - _STEADY_FOR
        covered = self.times[-1] - self.times[recent][0]
        if covered < (1 - _GAPS_ALLOWED) * _STEADY_FOR:
            return -math.inf
        rising = np.sort(self.latencies[recent])
        return float(rising[int(_OUTLIERS * len(rising))])


def settled_misses(seen: SignalAnalysis) -> set[str]:
    """Return the UIDs of the pods with a lasting miss that is older than the samples behind their node's CPU use.

    That use is a rate. Before then, it is lower than the load that makes the pod miss.
    """
    span = _RATE_SPANS * seen.policy.signals.resources[CPU].rate_window
    found = set[str]()
    for objective in seen.objectives:
        for index in np.flatnonzero(objective.verdicts.trouble & objective.verdicts.breaching).tolist():
            recent = RecentLatency(objective, index)
            ages = recent.times[-1] - recent.times[recent.latencies > 0]
            if ((span <= ages) & (ages <= 2 * span + objective.slo.window)).any():
                found.update(pod.uid for pod in objective.subjects[index].pods)
    return found


def pods_getting_faster(seen: SignalAnalysis, objective: Objective) -> set[str]:
    """Return the UIDs of the pods that miss an objective and are old enough to move, but are still warming up."""
    youngest = seen.cluster.now - seen.policy.eviction.min_pod_age
    found = set[str]()
    for index in np.flatnonzero(objective.verdicts.breaching).tolist():
        pods = objective.subjects[index].pods
        is_young = seen.cluster.now - _newest_ready_since(pods) < _LONGEST_WARM_UP
        if is_young and judge_warm_up(seen, pods, RecentLatency(objective, index)) is WarmUp.UNDER_WAY:
            found.update(pod.uid for pod in pods if (pod.ready_since or math.inf) <= youngest)
    return found


def _newest_ready_since(pods: Sequence[Pod]) -> float:
    return max((pod.ready_since for pod in pods if pod.ready_since is not None), default=-math.inf)


def judge_warm_up(seen: SignalAnalysis, pods: Sequence[Pod], recent: RecentLatency | None) -> WarmUp:
    """Return whether the pods behind one series are warming up. `recent` is given if the series misses.

    Every pod warms up for `eviction.minPodAge`. After that, its own samples decide.
    """
    least_time = min(seen.policy.eviction.min_pod_age, _LONGEST_WARM_UP)
    ready_since = _newest_ready_since(pods)
    age = seen.cluster.now - ready_since
    if not least_time or age >= _LONGEST_WARM_UP:
        return WarmUp.OVER
    if age < least_time:
        return WarmUp.UNDER_WAY
    if recent is None:
        return WarmUp.OVER

    # A pod also gets faster when its neighbour has been moved.
    last_move = max(seen.evictions.last_by_node.get(pod.node or "", -math.inf) for pod in pods)
    if last_move < ready_since and recent.is_falling():
        return WarmUp.UNDER_WAY
    # A short history may only have missed the time in which the pod was well.
    is_long_enough = recent.history_begins <= max(ready_since, seen.cluster.now - _ENOUGH_HISTORY)
    has_always_missed = is_long_enough and bool((recent.latencies > 0).all())
    return WarmUp.POSSIBLE if has_always_missed else WarmUp.OVER

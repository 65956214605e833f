"""Measures the recent CPU usage of the pods that may be workers.

This module decides nothing. `policies/eviction/checks/work_in_progress.py` says which pods those are,
and when one is idle.
"""

import math
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import replace

from policies.buoyancy.assumed_load import full_capacity
from policies.buoyancy.saturation import Anchors
from policies.eviction.checks.work_in_progress import is_busy
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.values.cluster import Node
from policies.values.pods import Pod
from policies.values.recent_cpu import IDLE_FOR, RecentCpu, summarise_cpu
from policies.values.resources import CPU
from policies.values.signals import Traces
from sources.signals.reader import Inventory, SignalReader, TraceScope


class WorkMeter:
    """Remembers the samples that it has read, so that a pod's past is queried once, and only if it looks idle.

    That also gives a past to a source that keeps none. The caller must keep other threads off the reader.
    """

    def __init__(self, open_reader: Callable[[LoadedPolicy, Inventory], SignalReader]) -> None:
        self._open_reader = open_reader
        self._cores: dict[str, dict[float, float]] = {}  # by pod UID and Unix time

    def measure(
        self, workers: Collection[Pod], nodes: Mapping[str, Node], loaded: LoadedPolicy, *, now: float
    ) -> dict[str, RecentCpu]:
        """Return the recent usage by UID. A pod without a fresh sample is left out."""
        policy = loaded.policy
        if not workers or not policy.signals.measures_pod_cpu:
            return {}
        self._forget_old_samples(now)

        if unread := [pod for pod in workers if now not in self._cores.get(pod.uid, ())]:
            present = self._open_reader(loaded, _inventory_of(unread, nodes)).pods(CPU, now)
            for pod in unread:
                # A value of unknown age may be from before the pod began its work.
                if present.verified and (value := present.newest(str(pod))) is not None:
                    self._note(pod, {now: _in_cores(value, nodes.get(pod.node or ""), policy)})
        measured = [pod for pod in workers if now in self._cores.get(pod.uid, ())]

        if undecided := [pod for pod in measured if self._needs_past(pod, now)]:
            scope = TraceScope(nodes=(), pods={*map(str, undecided)})
            reader = self._open_reader(loaded, replace(_inventory_of(undecided, nodes), traces=scope))
            past = reader.traces(CPU, now, span=IDLE_FOR) or Traces()
            for pod in undecided:
                self._note(pod, dict(cores_in(past, pod, nodes, policy)))
        return {pod.uid: recent for pod in measured if (recent := summarise_cpu(self._cores[pod.uid], now=now))}

    def _needs_past(self, pod: Pod, now: float) -> bool:
        recent = summarise_cpu(self._cores[pod.uid], now=now)
        return recent is not None and not recent.is_complete and not is_busy(pod, recent)

    def _note(self, pod: Pod, cores_by_time: Mapping[float, float]) -> None:
        usable = {time: cores for time, cores in cores_by_time.items() if math.isfinite(cores)}
        self._cores[pod.uid] = usable | self._cores.get(pod.uid, {})

    def _forget_old_samples(self, now: float) -> None:
        for uid, samples in [*self._cores.items()]:
            # The clock may also have been set back.
            self._cores[uid] = {time: cores for time, cores in samples.items() if abs(now - time) <= IDLE_FOR}
            if not self._cores[uid]:
                del self._cores[uid]


def cores_in(past: Traces, pod: Pod, nodes: Mapping[str, Node], policy: Policy) -> Iterator[tuple[float, float]]:
    """Yield the time and the cores of each sample that the traces have of a pod."""
    if (row := past.use.row.get(str(pod))) is None:
        return
    for time, value in zip(past.times.tolist(), past.use.values[row].tolist(), strict=True):
        if math.isfinite(cores := _in_cores(value, nodes.get(pod.node or ""), policy)):
            yield time, cores


def _in_cores(value: float, node: Node | None, policy: Policy) -> float:
    """Convert a value of the query `cpu.pod`, which a policy may also write as a share of the node."""
    signal = policy.signals.resources[CPU]
    if signal.pod_per == "allocatable":
        return value
    anchors = Anchors(signal.zero, signal.full)
    return (value - signal.zero) / anchors.span * full_capacity(node, CPU, anchors)


def _inventory_of(pods: Collection[Pod], nodes: Mapping[str, Node]) -> Inventory:
    # If these few pods have no series, they stay. That is no failure of the source.
    return Inventory(nodes=nodes, pods={*map(str, pods)}, only_new_pods=True)

"""Decodes a kubelet's `/stats/summary` (k8s.io/kubelet/pkg/apis/stats/v1alpha1) into one table."""

import math
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Final

import msgspec
import numpy as np

from policies.values.signals import Floats

# The columns of `Summary.counters` and `Summary.averages`. Rates of them are in cores or shares of time.
CPU_USAGE, CPU_PRESSURE, IO_PRESSURE = range(3)
# The first two rows are not pods. Their names cannot be those of pods, which contain a slash.
MACHINE: Final = "machine"
ALL_PODS: Final = "pods"
_NANO: Final = 1e9
_MICRO: Final = 1e6  # the API's comment says nanoseconds, but the kubelet passes on the kernel's microseconds


class _Stalls(msgspec.Struct):
    total: float = math.nan
    avg60: float = math.nan


class _Psi(msgspec.Struct):
    some: _Stalls = msgspec.field(default_factory=_Stalls)


class _Stats(msgspec.Struct, rename="camel"):
    """The fields of CPUStats, MemoryStats and IOStats that are read."""

    time: datetime | None = None
    usage_nano_cores: float = math.nan
    usage_core_nano_seconds: float = math.nan
    working_set_bytes: float = math.nan
    available_bytes: float = math.nan
    rss_bytes: float = math.nan
    psi: _Psi = msgspec.field(default_factory=_Psi)


class _Cgroup(msgspec.Struct, rename="camel", kw_only=True):
    name: str = ""
    start_time: datetime | None = None
    cpu: _Stats = msgspec.field(default_factory=_Stats)
    memory: _Stats = msgspec.field(default_factory=_Stats)
    io: _Stats = msgspec.field(default_factory=_Stats)


class _PodRef(msgspec.Struct):
    namespace: str
    name: str
    uid: str = ""


class _Pod(_Cgroup, kw_only=True):
    pod_ref: _PodRef


class _Node(_Cgroup, kw_only=True):
    node_name: str
    system_containers: list[_Cgroup] | None = None


class _Document(msgspec.Struct):
    node: _Node
    pods: list[_Pod] | None = None


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Summary:
    """One answer of a kubelet, with a row for the machine, one for all its pods together, and one for each pod.

    Times are Unix seconds by the node's clock. `counters` are cumulative seconds, and `averages` are the kubelet's own
    recent rates of the same figures. `working_sets` and `available_memory` are bytes. What is not reported is NaN.
    `page_cache` is the pods' working set without their anonymous memory, so it includes shared memory and tmpfs.
    """

    node: str
    names: tuple[str, ...]
    uids: tuple[str, ...]
    times: Floats
    started: Floats
    counters: Floats
    averages: Floats
    working_sets: Floats
    available_memory: float
    page_cache: float = math.nan

    @property
    def at(self) -> float:
        """When the machine was sampled."""
        return float(self.times[0])


def decode_summary(raw: Mapping[str, Any]) -> Summary:
    """Return the table of a summary.

    Raises:
        ValueError: the summary is malformed, or has no sample of the node's CPU.
    """
    try:
        document = msgspec.convert(raw, _Document)
    except msgspec.ValidationError as problem:
        raise ValueError(f"malformed summary: {problem}") from problem
    node = document.node
    if node.cpu.time is None:
        raise ValueError("the summary has no sample of the node's CPU")
    together = next((cgroup for cgroup in node.system_containers or () if cgroup.name == ALL_PODS), _Cgroup())
    # A recreated pod may be listed beside its predecessor; the newer one is kept.
    measured = (pod for pod in document.pods or () if pod.cpu.time is not None)
    by_age = sorted(measured, key=lambda pod: pod.start_time.timestamp() if pod.start_time else 0.0)
    pods = {f"{pod.pod_ref.namespace}/{pod.pod_ref.name}": pod for pod in by_age}
    names = sorted(pods)
    table = np.array([_row(cgroup) for cgroup in (node, together, *map(pods.__getitem__, names))])
    counters = table[:, 3:6]
    averages = table[:, 6:]
    if not node.cpu.psi.some.total > 0:  # a kernel without PSI is reported as one in which no task has ever waited
        counters[:, CPU_PRESSURE:] = averages[:, CPU_PRESSURE:] = np.nan
    return Summary(
        node=node.node_name,
        names=(MACHINE, ALL_PODS, *names),
        uids=(MACHINE, ALL_PODS, *(pods[name].pod_ref.uid or name for name in names)),
        times=table[:, 0],
        started=table[:, 1],
        working_sets=table[:, 2],
        counters=counters,
        averages=averages,
        available_memory=node.memory.available_bytes,
        page_cache=together.memory.working_set_bytes - _reported(together.memory.rss_bytes),
    )


def _row(group: _Cgroup) -> tuple[float, ...]:
    cpu = group.cpu
    waiting = group.cpu.psi.some
    io = group.io.psi.some
    used = _reported(cpu.usage_core_nano_seconds) / _NANO
    return (
        _seconds(cpu.time),
        _seconds(group.start_time),
        _reported(group.memory.working_set_bytes),
        *(used, waiting.total / _MICRO, io.total / _MICRO),
        *(_reported(cpu.usage_nano_cores) / _NANO, waiting.avg60 / 100, io.avg60 / 100),
    )


def _reported(value: float) -> float:
    """Return NaN for 0, which the kubelet writes when it has no figure."""
    return value if value > 0 else math.nan


def _seconds(moment: datetime | None) -> float:
    return math.nan if moment is None else moment.timestamp()

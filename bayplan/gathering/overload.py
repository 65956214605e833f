"""Which nodes were overloaded, for how long, and which workloads caused it."""

import re
from collections import defaultdict
from dataclasses import dataclass
from statistics import fmean
from typing import Final

import numpy as np

from policies.model.workload_names import measured_name_of_pod
from policies.values.cluster import Cluster, WorkloadRef
from policies.values.gains import HOT
from policies.values.pods import Pod
from policies.values.signals import Floats
from policies.values.workload_kinds import CRON_JOB, JOB
from sources.signals.past_use import NodeUse, UseSource, in_base_units

_MOMENTS: Final = 3  # of a node's overload, at which its causes are looked up
_CAUSES: Final = 3
_SHORTEST: Final = 600.0  # seconds of overload in all; less is a spike, for which no gain is estimated
_GENERATED: Final = "[bcdfghjklmnpqrstvwxz2456789]"
_SCHEDULED_AT: Final = r"-\d{8}"  # a CronJob names each Job after its minute since 1970
_POD_SUFFIX: Final = re.compile(rf"(-{_GENERATED}{{6,10}}|{_SCHEDULED_AT})?-({_GENERATED}{{5}}|\d+)$")


@dataclass(frozen=True, slots=True, kw_only=True)
class Cause:
    """What a workload's pods on one node used and requested together, in cores or bytes.

    `requests` is None if the workload no longer exists.
    """

    workload: str
    use: float
    requests: float | None


@dataclass(frozen=True, slots=True, kw_only=True)
class Overload:
    """A node whose use of one resource was above 90%. `seconds` is None if only the present is known."""

    node: str
    resource: str
    seconds: float | None
    peak: float
    causes: tuple[Cause, ...] = ()


class Workloads:
    """Finds the workload of a pod that may be gone by now, and a living pod that stands for it."""

    def __init__(self, cluster: Cluster) -> None:
        self._pods = {str(pod): pod for pod in cluster.pods.values()}
        self._workload_of = cluster.workload_of
        owned = ((name, pod) for name, pod in self._pods.items() if pod.uid in cluster.workload_of)
        self._names = {name: f"{pod.namespace}/{self.ref_of(pod).name}" for name, pod in owned}
        self._examples = {workload: self._pods[name] for name, workload in self._names.items()}

    def name_of(self, pod: str) -> str:
        """Return `namespace/name` of a pod's workload. For a pod that is gone, it is read from the pod's name."""
        if pod in self._pods:
            return self._names.get(pod, pod)
        name, suffixes = _POD_SUFFIX.subn("", pod)
        return name if suffixes else measured_name_of_pod(pod)  # a long name is cut before its suffix

    def ref_of(self, pod: Pod) -> WorkloadRef:
        """Return what people take for a pod's workload: a CronJob's runs are one, as are a static pod's copies."""
        if pod.static or pod.owner is None:
            return WorkloadRef("Pod", pod.namespace, pod.name.removesuffix(f"-{pod.node}" if pod.static else ""))
        ref = self._workload_of.get(pod.uid) or WorkloadRef(pod.owner.kind, pod.namespace, pod.owner.name)
        name = re.sub(f"{_SCHEDULED_AT}$", "", ref.name) if ref.kind == JOB.name else ref.name
        return ref if name == ref.name else WorkloadRef(CRON_JOB.name, ref.namespace, name)

    def example_of(self, pod: str) -> Pod | None:
        """Return the pod itself, or else another pod of its workload."""
        return self._pods.get(pod) or self._examples.get(self.name_of(pod))


def find_overloads(use: NodeUse) -> list[Overload]:
    """Return the overloaded nodes, the longest overload first, without their causes."""
    found = []
    for resource, shares in use.shares.items():
        counts = (shares > HOT).sum(axis=0)
        for column in np.flatnonzero(counts).tolist():
            seconds = float(counts[column] * use.step) if use.step else None
            if seconds is None or seconds >= _SHORTEST:
                peak = float(np.nanmax(shares[:, column]))
                found.append(Overload(node=use.nodes[column], resource=resource, seconds=seconds, peak=peak))
    return sorted(found, key=lambda overload: (-(overload.seconds or 0), -overload.peak, overload.node))


def nodes_ever_overloaded(use: NodeUse) -> set[str]:
    """Return the nodes with any sample above 90%, however briefly."""
    columns = (np.flatnonzero((shares > HOT).any(axis=0)).tolist() for shares in use.shares.values())
    return {use.nodes[column] for of_resource in columns for column in of_resource}


def find_causes(overload: Overload, use: NodeUse, source: UseSource, workloads: Workloads) -> tuple[Cause, ...]:
    """Return the workloads that used most of a node while it was overloaded.

    Raises:
        QueryError: the pods' use cannot be read.
    """
    resource = overload.resource
    used: dict[str, dict[float, float]] = defaultdict(lambda: defaultdict(float))  # by workload and moment
    requested: dict[str, dict[float, float]] = defaultdict(lambda: defaultdict(float))
    if resource not in use.shares:  # an installation also finds nodes overloaded by other resources
        return ()
    times = use.times[use.shares[resource][:, use.nodes.index(overload.node)] > HOT] if use.step else use.times
    for moment in _moments(times):
        for pod_use in source.of_pods(resource, np.array([moment]), node=overload.node):
            if pod_use.values[0] > 0:
                name = workloads.name_of(pod_use.pod)
                example = workloads.example_of(pod_use.pod)
                used[name][moment] += pod_use.values[0]
                if example is not None:
                    requested[name][moment] += in_base_units(resource, example.requests[resource])
    return tuple(
        Cause(
            workload=name,
            use=fmean(used[name].values()),
            requests=fmean(requested[name].values()) if requested[name] else None,
        )
        for name in sorted(used, key=lambda name: (-sum(used[name].values()), name))[:_CAUSES]
    )


def _moments(times: Floats) -> list[float]:
    """Return a few of some times, spread evenly among them."""
    return sorted({float(times[(2 * part + 1) * len(times) // (2 * _MOMENTS)]) for part in range(_MOMENTS)})

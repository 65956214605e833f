"""Pods' CPU time and pressure, and their CPU weights where the kubelets cannot set them."""

import math
import os
from pathlib import Path

from controlplane.nodes import machine
from controlplane.nodes.cluster import RealCluster
from controlplane.nodes.namespaced import NamespacedNode
from controlplane.objects import Object
from controlplane.processes import ProgramError

_VERSION_1 = Path("/sys/fs/cgroup/cpu")
_SHARES_PER_CORE = 1024
_MOST_SHARES = 262_144
_NICE_STEP = 1.25  # the ratio of the weights of two neighbouring nice values (sched(7))
_MILLICORES_AT_NICE_0 = 4  # so that the lowest nice value, -20, stands for about 350


def node_of(cluster: RealCluster, pod: Object) -> NamespacedNode:
    """Return the node of a bound pod."""
    node = cluster.nodes[pod["spec"]["nodeName"]]
    if not isinstance(node, NamespacedNode):
        raise ProgramError(f"expected a node on this machine's kernel, got {node.name}")
    return node


def pod_cgroup(cluster: RealCluster, pod: Object) -> Path:
    """Return the cgroup v2 of a running pod."""
    return next(node_of(cluster, pod).cgroup.glob(f"kubepods/**/pod{pod['metadata']['uid']}"))


def used_seconds(group: Path) -> float:
    """Return the CPU time of a cgroup."""
    return int(dict(line.split() for line in (group / "cpu.stat").read_text().splitlines())["usage_usec"]) / 1e6


def waited_seconds(group: Path) -> float:
    """Return for how long some task of a cgroup has waited for a CPU."""
    return int((group / "cpu.pressure").read_text().splitlines()[0].rpartition("total=")[2]) / 1e6


class PodWeights:
    """Weighs a cluster's pods by their CPU requests, if their kubelets cannot.

    Without a CPU controller in cgroup v1, nice values stand in for the weights. They apply to each thread.
    """

    def __init__(self, cluster: RealCluster) -> None:
        self._cluster = cluster
        self._is_needed = not machine.enforces_limits()
        self._group = _own_group(cluster) if (_VERSION_1 / "cpu.shares").exists() else None

    def apply(self, pod: Object, millicores: int | None = None) -> None:
        """Give a running pod its weight: by default that of its requests, which must be in millicores."""
        if not self._is_needed or (self._group and (self._group / pod["metadata"]["uid"]).exists()):
            return
        requests = (one["resources"]["requests"]["cpu"] for one in pod["spec"]["containers"])
        millicores = millicores or sum(int(request.removesuffix("m")) for request in requests)
        containers = pod_cgroup(self._cluster, pod)
        if self._group is None:
            nice = round(math.log(_MILLICORES_AT_NICE_0 / millicores, _NICE_STEP))
            for thread in _members(containers, "cgroup.threads"):
                os.setpriority(os.PRIO_PROCESS, int(thread), nice)
            return
        group = self._group / pod["metadata"]["uid"]
        group.mkdir()
        (group / "cpu.shares").write_text(str(millicores * _SHARES_PER_CORE // 1000))
        for process in _members(containers, "cgroup.procs"):
            (group / "cgroup.procs").write_text(process)


def _members(pod: Path, kind: str) -> list[str]:
    return [member for file in pod.glob(f"*/{kind}") for member in file.read_text().split()]


def _own_group(cluster: RealCluster) -> Path:
    group = cluster.plane.run.cgroup(_VERSION_1)
    (group / "cpu.shares").write_text(str(_MOST_SHARES))  # the machine's other work would not be on a node
    return group

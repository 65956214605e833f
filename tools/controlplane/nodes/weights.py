"""Pods' CPU time and pressure, and their CPU weights on a machine whose CPU controller belongs to cgroup v1."""

from pathlib import Path

from controlplane.nodes import machine
from controlplane.nodes.cluster import RealCluster
from controlplane.nodes.namespaced import NamespacedNode
from controlplane.objects import Object
from controlplane.processes import ProgramError

_VERSION_1 = Path("/sys/fs/cgroup/cpu")
_SHARES_PER_CORE = 1024
_MOST_SHARES = 262_144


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
    """Weighs a cluster's pods by their CPU requests, if their kubelets cannot."""

    def __init__(self, cluster: RealCluster) -> None:
        self._cluster, self._group = cluster, None if machine.enforces_limits() else _own_group(cluster)

    def apply(self, pod: Object, millicores: int | None = None) -> None:
        """Give a running pod its weight, unless it has it. By default that of its requests, which are in millicores."""
        if self._group is None or (group := self._group / pod["metadata"]["uid"]).exists():
            return
        requests = (one["resources"]["requests"]["cpu"] for one in pod["spec"]["containers"])
        millicores = millicores or sum(int(request.removesuffix("m")) for request in requests)
        group.mkdir()
        (group / "cpu.shares").write_text(str(millicores * _SHARES_PER_CORE // 1000))
        for members in pod_cgroup(self._cluster, pod).glob("*/cgroup.procs"):
            for process in members.read_text().split():
                (group / "cgroup.procs").write_text(process)


def _own_group(cluster: RealCluster) -> Path:
    if not (_VERSION_1 / "cpu.shares").exists():
        raise ProgramError(f"expected a CPU controller in cgroup v2 or in {_VERSION_1}, found none")
    group = cluster.plane.run.cgroup(_VERSION_1)
    (group / "cpu.shares").write_text(str(_MOST_SHARES))  # the machine's other work would not be on a node
    return group

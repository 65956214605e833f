"""A real node on this machine's kernel: namespaces, a root folder and a cgroup of its own, and kube-proxy."""

import os
import shutil
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path
from resource import RLIMIT_NOFILE, getrlimit

from controlplane.cluster import ControlPlane
from controlplane.exporter import memory_gauges
from controlplane.nodes import images, machine, software
from controlplane.nodes.node import BRIDGE, RealNode
from controlplane.objects import Object
from controlplane.waiting import http_ok

_ROOT = Path(__file__).with_name("root")
_PATH = "/opt/bin:/opt/kubernetes:/opt/runtime/bin:/usr/sbin:/usr/bin:/sbin:/bin"


@dataclass(frozen=True, slots=True, kw_only=True)
class NamespacedShape:
    """A node's share of the machine.

    `cores` is its allocatable CPU, against which its use is measured. With `pinned`, all its pods run on one CPU, so
    that they compete with each other even on an idle machine; the nodes take the CPUs in turn.
    """

    cores: float = 1.0
    pinned: bool = False
    kubelet_flags: tuple[str, ...] = ()


class NamespacedNode(RealNode):
    """A node whose processes are this machine's. With its `init`, the kernel ends them all."""

    def __init__(self, number: int, plane: ControlPlane, *, shape: NamespacedShape, cgroups: Path) -> None:
        super().__init__(number, plane)
        self.shape = shape
        self.cgroup = cgroups / self.name
        cpus = sorted(os.sched_getaffinity(0))
        self.cpus = [cpus[(number - 1) % len(cpus)]] if shape.pinned else cpus

    def boot(self, *, peers: Iterable[RealNode]) -> None:
        """Make its namespaces, connect it to the bridge and start containerd."""
        shutil.copytree(_ROOT, self.root)
        self._configure(peers)
        self.write("/etc/kubernetes/kube-proxy.conf", self._kubeconfig("system:kube-proxy"))
        system, programs = self.cgroup / "system", software.current()
        system.mkdir(parents=True)
        unshare = ["unshare", *machine.NAMESPACES, "--propagation=private", "--pid", "--fork", "--kill-child"]
        init = [str(self.root / "init"), self.name, str(programs.kubernetes.folder), str(programs.runtime)]
        self._start("init", _in_cgroup(self.cgroup, [*unshare, *init]), (self.root / "booted").exists).wait_ready()
        for process in (self.cgroup / "cgroup.procs").read_text().split():
            (system / "cgroup.procs").write_text(process)
        machine.delegate_controllers(self.cgroup)
        holder = self.programs["init"].pid
        machine.execute(f"ip link add {self.name} up master {BRIDGE} type veth peer name eth0 netns {holder}".split())
        self._route_pods()
        self.execute("ip", "-batch", "/etc/network")
        socket = Path(f"/proc/{holder}/root/run/containerd/containerd.sock")
        self._start("containerd", self.command("containerd"), socket.exists)

    def join(self) -> None:
        """Start the kubelet and kube-proxy, without waiting for them."""
        kubelet = self.command(*self._kubelet_command(self.shape.kubelet_flags))
        self._start("kubelet", kubelet, http_ok(f"http://{self.address}:10248/healthz"))
        proxy = self.command(
            "kube-proxy",
            "--kubeconfig=/etc/kubernetes/kube-proxy.conf",
            "--proxy-mode=iptables",
            "--cluster-cidr=10.88.0.0/16",
            "--conntrack-max-per-core=0",  # the size of that table belongs to the whole machine
            "--oom-score-adj=0",
        )
        self._start("kube-proxy", proxy, http_ok(f"http://{self.address}:10256/healthz"))

    def command(self, *arguments: str) -> list[str]:
        """Return the command line that runs a program on the node, with none of our environment."""
        holder = self.programs["init"].pid
        enter = ["nsenter", f"--target={holder}", *machine.NAMESPACES, f"--pid=/proc/{holder}/ns/pid_for_children"]
        variables = [
            f"PATH={_PATH}",
            f"POD_CPUS={','.join(map(str, self.cpus))}",
            f"ENFORCE_LIMITS={'yes' if machine.enforces_limits() else ''}",
        ]
        return _in_cgroup(self.cgroup / "system", [*enter, "env", "-i", *variables, *arguments])

    def execute(self, *arguments: str) -> str:
        """Run a program on the node and return its output. The node has the machine's /usr, read-only."""
        return machine.execute(self.command(*arguments))

    def import_image(self, archive: Path, name: str) -> None:
        """Import an OCI archive under the name that pods use for it."""
        copy = self.root / "image.tar"
        shutil.copyfile(archive, copy)
        self.execute("ctr", "-n=k8s.io", "images", "import", f"--index-name={images.qualified(name)}", "/image.tar")
        copy.unlink()

    def _kubelet_settings(self) -> Object:
        reserved = max(0, (os.cpu_count() or 1) - self.shape.cores)
        return {
            # Its port can be reached only from the cluster's own network namespaces.
            "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
            "authorization": {"mode": "AlwaysAllow"},
            "systemReserved": {"cpu": f"{reserved * 1000:.0f}m"},
            "enforceNodeAllocatable": ["pods" if machine.enforces_limits() else "none"],
            # Disk and swap are the machine's: however full it is, pods and imported images stay.
            "evictionHard": {"memory.available": "50Mi"},
            "imageGCHighThresholdPercent": 100,
            "failSwapOn": False,
            "maxOpenFiles": getrlimit(RLIMIT_NOFILE)[1],
            "oomScoreAdj": 0,
        }


class NodeUsage:
    """The kernel's CPU time and pressure of a node's pods, under node_exporter's names.

    node_exporter itself would show the whole machine on every node, since they share its kernel.
    """

    def __init__(self, node: NamespacedNode) -> None:
        self._node = node
        self._pods = node.cgroup / "kubepods"
        self._idle = 0.0
        self._unused = self._read_unused()

    def exposition(self) -> str:
        """Return the current values in Prometheus' text format."""
        before, self._unused = self._unused, self._read_unused()
        self._idle += max(0, self._unused - before)  # pods can use more than the node's share
        label = f'node="{self._node.name}"'
        lines = [f'node_cpu_seconds_total{{{label},cpu="0",mode="idle"}} {self._idle}\n']
        for resource in ("cpu", "memory", "io"):
            some = (self._pods / f"{resource}.pressure").read_text().splitlines()[0]
            seconds = int(some.rpartition("total=")[2]) / 1e6
            lines.append(f"node_pressure_{resource}_waiting_seconds_total{{{label}}} {seconds}\n")
        lines += (f"{metric}{{{label}}} {value}\n" for metric, value in memory_gauges(0.0).items())
        return "".join(lines)

    def _read_unused(self) -> float:
        counters = dict(line.split() for line in (self._pods / "cpu.stat").read_text().splitlines())
        return time.monotonic() - int(counters["usage_usec"]) / 1e6 / self._node.shape.cores


def _in_cgroup(group: Path, command: Sequence[str]) -> list[str]:
    return ["sh", "-c", 'echo $$ >"$0" && exec "$@"', str(group / "cgroup.procs"), *command]

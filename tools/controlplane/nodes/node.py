"""One real node: namespaces, a root folder and a cgroup of its own, with containerd, a kubelet and kube-proxy."""

import json
import os
import resource
import shutil
import uuid
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

from controlplane import configs
from controlplane.cluster import ControlPlane
from controlplane.nodes import images, machine
from controlplane.nodes.software import NodeSoftware
from controlplane.objects import Object
from controlplane.processes import Command, Program
from controlplane.programs import kubernetes
from controlplane.waiting import http_ok

# The control plane's address on the bridge between the nodes.
GATEWAY = "10.77.0.1"
BRIDGE = "nodes"
_ROOT = Path(__file__).with_name("root")
_PATH = "/opt/bin:/opt/kubernetes:/opt/runtime/bin:/usr/sbin:/usr/bin:/sbin:/bin"


@dataclass(frozen=True, slots=True, kw_only=True)
class RealNodeShape:
    """A node's share of the machine.

    `cores` is its allocatable CPU, against which its use is measured. With `pinned`, all its pods run on one CPU, so
    that they compete with each other even on an idle machine; the nodes take the CPUs in turn.
    """

    cores: float = 1.0
    pinned: bool = False
    kubelet_flags: tuple[str, ...] = ()


class RealNode:
    """A node of a `RealCluster`. `root` is its root folder as the machine sees it, without the node's mounts."""

    def __init__(self, number: int, plane: ControlPlane, *, shape: RealNodeShape, cgroups: Path) -> None:
        self.name = f"node-{number}"
        self.address = f"10.77.0.{10 + number}"
        self.pod_cidr = f"10.88.{number}.0/24"
        self.shape = shape
        self.root = plane.run.folder / self.name
        self.cgroup = cgroups / self.name
        self.programs: dict[str, Program] = {}
        cpus = sorted(os.sched_getaffinity(0))
        self.cpus = [cpus[(number - 1) % len(cpus)]] if shape.pinned else cpus
        self._plane = plane

    def boot(self, software: NodeSoftware, *, peers: Iterable["RealNode"]) -> None:
        """Make its namespaces, connect it to the bridge and start containerd."""
        shutil.copytree(_ROOT, self.root)
        self._configure()
        system = self.cgroup / "system"
        system.mkdir(parents=True)
        unshare = ["unshare", *machine.NAMESPACES, "--propagation=private", "--pid", "--fork", "--kill-child"]
        init = [str(self.root / "init"), self.name, str(software.kubernetes.folder), str(software.runtime)]
        self._start("init", _in_cgroup(self.cgroup, [*unshare, *init]), (self.root / "booted").exists).wait_ready()
        for process in (self.cgroup / "cgroup.procs").read_text().split():
            (system / "cgroup.procs").write_text(process)
        machine.delegate_controllers(self.cgroup)
        self._connect(peers)
        socket = Path(f"/proc/{self.programs['init'].pid}/root/run/containerd/containerd.sock")
        self._start("containerd", self.command("containerd"), socket.exists)

    def join(self) -> None:
        """Start the kubelet and kube-proxy, without waiting for them."""
        kubelet = self.command(
            "kubelet",
            "--config=/etc/kubernetes/kubelet.json",
            "--kubeconfig=/etc/kubernetes/kubelet.conf",
            f"--node-ip={self.address}",
            *self.shape.kubelet_flags,
        )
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

    def write(self, path: str, text: str) -> None:
        """Write a file of the node, such as a static pod in /etc/kubernetes/manifests."""
        file = self.root / path.lstrip("/")
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)

    def import_image(self, archive: Path, name: str) -> None:
        """Import an OCI archive under the name that pods use for it."""
        self.programs["containerd"].wait_ready()
        copy = self.root / "image.tar"
        shutil.copyfile(archive, copy)
        self.execute("ctr", "-n=k8s.io", "images", "import", f"--index-name={images.qualified(name)}", "/image.tar")
        copy.unlink()

    def _start(self, name: str, arguments: Sequence[str], ready: Callable[[], bool]) -> Program:
        command = Command(name=f"{self.name}-{name}", arguments=arguments, ready=ready, within=180)
        program = self._plane.run.program(command)
        # The control plane kills its programs on exit; with `init` the kernel ends all processes of the node.
        self.programs[name] = self._plane.programs[command.name] = program
        program.start()
        return program

    def _connect(self, peers: Iterable["RealNode"]) -> None:
        holder = self.programs["init"].pid
        machine.execute(f"ip link add {self.name} up master {BRIDGE} type veth peer name eth0 netns {holder}".split())
        machine.execute(f"ip route add {self.pod_cidr} via {self.address}".split())
        steps = [
            "link set lo up",
            "link set eth0 up",
            f"address add {self.address}/24 dev eth0",
            f"route add default via {GATEWAY}",
            *(f"route add {peer.pod_cidr} via {peer.address}" for peer in peers if peer is not self),
        ]
        self.write("/etc/network", "\n".join([*steps, ""]))
        self.execute("ip", "-batch", "/etc/network")

    def _configure(self) -> None:
        addresses = {"type": "host-local", "subnet": self.pod_cidr, "routes": [{"dst": "0.0.0.0/0"}]}
        bridge = {"type": "bridge", "isGateway": True, "hairpinMode": True, "ipam": addresses}
        files = {
            "passwd": "root:x:0:0::/:/bin/sh\n",
            "hosts": f"127.0.0.1 localhost\n{self.address} {self.name}\n",
            "resolv.conf": "",
            "machine-id": uuid.uuid4().hex,
            "cni/net.d/pods.conflist": json.dumps({"cniVersion": "0.4.0", "name": "pods", "plugins": [bridge]}),
            "containerd/certs.d/registry.invalid/hosts.toml": f'[host."http://{GATEWAY}:{images.REGISTRY_PORT}"]\n',
            "kubernetes/pki/ca.crt": kubernetes.ca_file(self._plane.run).read_text(),
            "kubernetes/kubelet.json": json.dumps(self._kubelet_configuration()),
            "kubernetes/kubelet.conf": self._kubeconfig(f"system:node:{self.name}"),
            "kubernetes/kube-proxy.conf": self._kubeconfig("system:kube-proxy"),
        }
        for name, text in files.items():
            self.write(f"/etc/{name}", text)

    def _kubeconfig(self, user: str) -> str:
        token = next(one.token for one in self._plane.options.users if one.name == user)
        return configs.kubeconfig(server=from_pods(self._plane.server), ca_file="pki/ca.crt", token=token)

    def _kubelet_configuration(self) -> Object:
        reserved = max(0, (os.cpu_count() or 1) - self.shape.cores)
        return {
            "apiVersion": "kubelet.config.k8s.io/v1beta1",
            "kind": "KubeletConfiguration",
            # Its port can be reached only from the cluster's own network namespaces.
            "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
            "authorization": {"mode": "AlwaysAllow"},
            "healthzBindAddress": self.address,
            "staticPodPath": "/etc/kubernetes/manifests",
            "systemReserved": {"cpu": f"{reserved * 1000:.0f}m"},
            "enforceNodeAllocatable": ["pods" if machine.enforces_limits() else "none"],
            # Disk and swap are the machine's: however full it is, pods and imported images stay.
            "evictionHard": {"memory.available": "50Mi"},
            "imageGCHighThresholdPercent": 100,
            "failSwapOn": False,
            "maxOpenFiles": resource.getrlimit(resource.RLIMIT_NOFILE)[1],
            "oomScoreAdj": 0,
        }


def from_pods(url: str) -> str:
    """Return the URL by which nodes and pods reach a server on the cluster's loopback."""
    return url.replace("127.0.0.1", GATEWAY)


def _in_cgroup(group: Path, command: Sequence[str]) -> list[str]:
    return ["sh", "-c", 'echo $$ >"$0" && exec "$@"', str(group / "cgroup.procs"), *command]

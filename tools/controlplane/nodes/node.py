"""What every real node has: an address on the bridge, a root folder, and the settings of its kubelet and network."""

import json
import uuid
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path

from controlplane import configs
from controlplane.cluster import ControlPlane
from controlplane.nodes import images, machine
from controlplane.objects import Object
from controlplane.processes import Command, Program
from controlplane.programs import kubernetes

# The control plane's address on the bridge between the nodes.
GATEWAY = "10.77.0.1"
BRIDGE = "nodes"
_START_TIMEOUT = 300


class RealNode(ABC):
    """A node of a `RealCluster`. `root` is its root folder as the machine sees it, without the node's mounts."""

    def __init__(self, number: int, plane: ControlPlane) -> None:
        self.name = f"node-{number}"
        self.address = f"10.77.0.{10 + number}"
        self.pod_cidr = f"10.88.{number}.0/24"
        self.root = plane.run.folder / self.name
        self.programs: dict[str, Program] = {}
        self._plane = plane

    @abstractmethod
    def boot(self, *, peers: Iterable[RealNode]) -> None:
        """Connect it to the bridge and start containerd."""

    @abstractmethod
    def join(self) -> None:
        """Start the kubelet, without waiting for it."""

    @abstractmethod
    def execute(self, *arguments: str) -> str:
        """Run a program on the node and return its output."""

    @abstractmethod
    def import_image(self, archive: Path, name: str) -> None:
        """Import an OCI archive under the name that pods use for it."""

    @abstractmethod
    def _kubelet_settings(self) -> Object:
        """Return the fields of its KubeletConfiguration that depend on the kind of node."""

    def wait_running(self) -> None:
        """Wait until the programs that were started answer."""
        for program in self.programs.values():
            program.wait_ready()

    def write(self, path: str, text: str) -> None:
        """Write a file into its root folder, such as a static pod in /etc/kubernetes/manifests."""
        file = self.root / path.lstrip("/")
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)

    def _start(self, name: str, arguments: Sequence[str], ready: Callable[[], bool]) -> Program:
        command = Command(name=f"{self.name}-{name}", arguments=arguments, ready=ready, within=_START_TIMEOUT)
        program = self._plane.run.program(command)
        self.programs[name] = self._plane.programs[command.name] = program  # the control plane kills them on exit
        program.start()
        return program

    def _kubelet_command(self, flags: Sequence[str]) -> list[str]:
        files = (
            "--config=/etc/kubernetes/kubelet.json",
            "--kubeconfig=/etc/kubernetes/kubelet.conf",
            "--client-ca-file=/etc/kubernetes/pki/clients.crt",
        )
        return ["kubelet", *files, f"--node-ip={self.address}", *flags]

    def _route_pods(self) -> None:
        machine.execute(f"ip route add {self.pod_cidr} via {self.address}".split())

    def _configure(self, peers: Iterable[RealNode]) -> None:
        """Write its /etc. The file `network` has a command of `ip` in each line."""
        addresses = {"type": "host-local", "subnet": self.pod_cidr, "routes": [{"dst": "0.0.0.0/0"}]}
        bridge = {"type": "bridge", "isGateway": True, "hairpinMode": True, "ipam": addresses}
        network = [
            "link set lo up",
            "link set eth0 up",
            f"address add {self.address}/24 dev eth0",
            f"route add default via {GATEWAY}",
            *(f"route add {peer.pod_cidr} via {peer.address}" for peer in peers if peer is not self),
        ]
        kubelet = {
            "apiVersion": "kubelet.config.k8s.io/v1beta1",
            "kind": "KubeletConfiguration",
            "healthzBindAddress": self.address,
            "staticPodPath": "/etc/kubernetes/manifests",
        }
        files = {
            "passwd": "root:x:0:0::/:/bin/sh\n",
            "hosts": f"127.0.0.1 localhost\n{self.address} {self.name}\n",
            "resolv.conf": "",
            "machine-id": uuid.uuid4().hex,
            "network": "\n".join([*network, ""]),
            "cni/net.d/pods.conflist": json.dumps({"cniVersion": "0.4.0", "name": "pods", "plugins": [bridge]}),
            "containerd/certs.d/registry.invalid/hosts.toml": f'[host."http://{GATEWAY}:{images.REGISTRY_PORT}"]\n',
            "kubernetes/pki/ca.crt": kubernetes.ca_file(self._plane.run).read_text(),
            "kubernetes/pki/clients.crt": kubernetes.kubelet_client_certificate(self._plane.run).read_text(),
            "kubernetes/kubelet.json": json.dumps(kubelet | self._kubelet_settings()),
            "kubernetes/kubelet.conf": self._kubeconfig(f"system:node:{self.name}"),
        }
        for name, text in files.items():
            self.write(f"/etc/{name}", text)

    def _kubeconfig(self, user: str) -> str:
        token = next(one.token for one in self._plane.options.users if one.name == user)
        return configs.kubeconfig(server=from_pods(self._plane.server), ca_file="pki/ca.crt", token=token)


def from_pods(url: str) -> str:
    """Return the URL by which nodes and pods reach a server on the cluster's loopback."""
    return url.replace("127.0.0.1", GATEWAY)

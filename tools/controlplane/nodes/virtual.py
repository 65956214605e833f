"""A real node with a kernel of its own: Debian's, under QEMU without hardware support.

Its kubelet is set up as kubeadm does it, except that it has a certificate for its address. It has no kube-proxy.
"""

import re
import shlex
import shutil
import socket
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from controlplane.cluster import ControlPlane
from controlplane.nodes import images, machine, software
from controlplane.nodes.node import BRIDGE, RealNode
from controlplane.objects import Object
from controlplane.processes import ProgramError
from controlplane.programs.prometheus import find_installed

_ROOT = Path(__file__).with_name("guest")
_SHELL_PORT = 2222  # like the kubelet's, it can be reached only from the cluster's own network namespaces
_COMMAND_TIMEOUT = 120
_RUNTIME = {
    "usr/bin": ("bin/containerd", "bin/containerd-shim-runc-v2", "bin/ctr", "sbin/runc"),
    "opt/cni/bin": ("lib/cni/bridge", "lib/cni/host-local", "lib/cni/loopback"),
}
_CERTIFICATE, _KEY = "/etc/kubernetes/pki/kubelet.crt", "/etc/kubernetes/pki/kubelet.key"


@dataclass(frozen=True, slots=True, kw_only=True)
class VirtualShape:
    """A virtual machine's size."""

    cpus: int = 1
    memory_mib: int = 2048
    kubelet_flags: tuple[str, ...] = ()


class VirtualNode(RealNode):
    """A virtual machine, whose disk is made from `root` when it boots. Its services log to its /var/log."""

    def __init__(self, number: int, plane: ControlPlane, *, shape: VirtualShape) -> None:
        super().__init__(number, plane)
        self.shape = shape
        self.exporter_address = f"{self.address}:9100"
        self.certificate = self.root / _CERTIFICATE.lstrip("/")
        self._mac_address = f"02:00:00:00:01:{number:02x}"

    def boot(self, *, peers: Iterable[RealNode]) -> None:
        """Make its disk, connect it to the bridge and switch it on."""
        system, disk = software.current().guest, self.root.with_suffix(".disk")
        if not system.exists():
            raise ProgramError("the kernel of virtual nodes is not fetched: run `make build-virtual-nodes`")
        self._install(system)
        self._configure(peers)
        self._make_certificate()
        self.write("/etc/hostname", self.name)
        self.write("/etc/kubernetes/kubelet.command", shlex.join(self._kubelet_command(self.shape.kubelet_flags)))
        machine.execute(["mke2fs", "-q", "-t", "ext4", "-E", "lazy_itable_init=0", "-d", self.root, disk, "16G"])
        machine.execute(f"ip tuntap add {self.name} mode tap".split())
        machine.execute(f"ip link set {self.name} up master {BRIDGE}".split())
        self._route_pods()
        (kernel,) = system.glob("boot/vmlinuz-*")
        self._start("qemu", self._qemu(kernel, disk), self._has_booted)

    def join(self) -> None:
        """Start the kubelet, now and after every boot, without waiting for it."""
        self.execute("sh", "-c", "touch /etc/kubernetes/joined; sync")

    def execute(self, *arguments: str) -> str:
        """Run a program on the node and return its output. The node has BusyBox."""
        return self._execute(shlex.join(arguments))

    def import_image(self, archive: Path, name: str) -> None:
        """Import an OCI archive under the name that pods use for it."""
        command = f"ctr -n=k8s.io images import --index-name={images.qualified(name)} /image.tar"
        data = archive.read_bytes()
        self._execute(f"head -c {len(data)} >/image.tar && {command} && rm /image.tar", given=data)

    def power_off(self) -> None:
        """Pull the plug: nothing is shut down, and no connection is closed."""
        self.programs["qemu"].kill()

    def power_on(self) -> None:
        """Boot again from the same disk."""
        self.programs["qemu"].start()
        self.wait_running()

    def _kubelet_settings(self) -> Object:
        return {
            "tlsCertFile": _CERTIFICATE,
            "tlsPrivateKeyFile": _KEY,
            "makeIPTablesUtilChains": False,
            "kubeletCgroups": "/system/kubelet",
        }

    def _install(self, system: Path) -> None:
        """Fill its root folder with programs, their libraries and the kernel's modules."""
        programs = software.current()
        shutil.copytree(_ROOT, self.root)
        shutil.copytree(system / "lib/modules", self.root / "lib/modules")
        files = {folder: [programs.runtime / "usr" / name for name in names] for folder, names in _RUNTIME.items()}
        files["usr/bin"].append(Path(find_installed("prometheus-node-exporter")))
        for library in _libraries(files["usr/bin"]):
            files.setdefault(str(library.parent).lstrip("/"), []).append(library)
        files["bin"] = [system / "bin/busybox", programs.kubernetes.folder / "kubelet"]  # both are static
        for folder, sources in files.items():
            (self.root / folder).mkdir(parents=True, exist_ok=True)
            for source in sources:
                shutil.copy(source, self.root / folder)
        (self.root / "dev").mkdir()
        (release,) = (self.root / "lib/modules").iterdir()
        machine.execute([system / "bin/busybox", "depmod", "-b", self.root, release.name])

    def _make_certificate(self) -> None:
        key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
        names = f"-subj /CN={self.name} -addext subjectAltName=IP:{self.address}"
        files = ["-out", str(self.certificate), "-keyout", str(self.root / _KEY.lstrip("/"))]
        machine.execute([*f"openssl req -x509 {key} {names}".split(), *files])

    def _qemu(self, kernel: Path, disk: Path) -> list[str]:
        # Newer processors have wide vectors and five levels of page tables, which are slow to emulate.
        hardware = f"-accel tcg -cpu Westmere -smp {self.shape.cpus} -m {self.shape.memory_mib}"
        settings = "root=/dev/nvme0n1 rw rootwait init=/init console=ttyS0 quiet mitigations=off tsc=reliable"
        return [
            *f"qemu-system-x86_64 {hardware} -nodefaults -display none -serial stdio -no-reboot".split(),
            *("-kernel", str(kernel), "-append", settings),
            *("-drive", f"file={disk},format=raw,if=none,id=disk,cache=unsafe", "-device", "nvme,drive=disk,serial=1"),
            *("-netdev", f"tap,id=net,ifname={self.name},script=no,downscript=no"),
            *("-device", f"virtio-net-pci,netdev=net,mac={self._mac_address},romfile="),
        ]

    def _has_booted(self) -> bool:
        try:
            self.execute("test", "-S", "/run/containerd/containerd.sock")
        except OSError, ProgramError:
            return False
        return True

    def _execute(self, line: str, *, given: bytes = b"") -> str:
        with socket.create_connection((self.address, _SHELL_PORT), timeout=_COMMAND_TIMEOUT) as connection:
            connection.sendall(f"{line}\n".encode() + given)
            with connection.makefile(errors="replace") as answer:
                output, _, status = answer.read().rpartition("status ")
        if status.strip() != "0":
            raise ProgramError(f"`{line}` on {self.name} exited with status {status.strip()}: {output.strip()}")
        return output


def _libraries(programs: Iterable[Path]) -> set[Path]:
    listed = "".join(machine.execute(["ldd", program]) for program in programs)
    return set(map(Path, re.findall(r"(/\S+) \(0x", listed)))

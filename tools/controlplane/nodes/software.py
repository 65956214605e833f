"""The cached programs of real nodes: kubelet, kube-proxy, Debian's container runtime and kernel, and the workload."""

import re
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from controlplane import build
from controlplane.nodes.machine import execute
from controlplane.processes import ProgramError

KUBERNETES = build.BuildTarget(
    title="kubelet and kube-proxy",
    modules=Path(__file__).with_name("binaries"),
    programs=(build.Source(name="kubelet", seconds=160), build.Source(name="kube-proxy", seconds=30)),
)
WORKLOAD = build.BuildTarget(
    title="the test workload",
    modules=Path(__file__).with_name("workload"),
    programs=(build.Source(name="workload", seconds=5),),
    reports_version=False,
)
# Unpacked, not installed: installing would start a containerd on the machine, or replace Docker's.
RUNTIME_PACKAGES = ("containerd", "runc", "containernetworking-plugins")
# It has the drivers for NVMe and ext4 built in, so it boots without an initial RAM disk.
_KERNEL_PACKAGE = "linux-image-cloud-amd64"


@dataclass(frozen=True, slots=True, kw_only=True)
class NodeSoftware:
    """Where the programs are; `runtime` and `guest` hold unpacked Debian packages."""

    kubernetes: build.Binaries
    workload: build.Binaries
    runtime: Path
    guest: Path

    @property
    def complete(self) -> bool:
        """Whether everything is there, except for what only virtual nodes need."""
        return self.kubernetes.complete and self.workload.complete and self.runtime.exists()


def current() -> NodeSoftware:
    """Return where the programs of this checkout belong, built or not."""
    return NodeSoftware(
        kubernetes=build.current(target=KUBERNETES),
        workload=build.current(target=WORKLOAD),
        runtime=build.cache_root() / f"runtime-{build.build_key({}, RUNTIME_PACKAGES)}",
        guest=build.cache_root() / f"guest-{build.build_key({}, [_KERNEL_PACKAGE])}",
    )


def ensure(say: build.Say = print) -> NodeSoftware:
    """Return the programs, building and fetching those that are not in the cache."""
    wanted = current()
    for target in (KUBERNETES, WORKLOAD):
        build.ensure(say, target=target)
    if not wanted.runtime.exists():
        say(f"unpacking Debian's {', '.join(RUNTIME_PACKAGES)} into {wanted.runtime}")
        _unpack(lambda: RUNTIME_PACKAGES, into=wanted.runtime)
    return wanted


def ensure_guest(say: build.Say = print) -> None:
    """Fetch what virtual nodes need besides, unless it is in the cache."""
    if not (folder := current().guest).exists():
        say(f"unpacking Debian's kernel and BusyBox into {folder}")
        _unpack(lambda: ["busybox-static", *_dependencies(_KERNEL_PACKAGE)], into=folder)


def ensure_packages(packages: Sequence[str]) -> Path:
    """Return a folder with these packages of Debian and the libraries that they name, fetching them if need be."""

    def with_libraries() -> list[str]:
        needed = (name for package in packages for name in _dependencies(package))
        return [*packages, *{name for name in needed if name.startswith("lib") and name != "libc6"}]

    folder = build.cache_root() / f"packages-{build.build_key({}, packages)}"
    if not folder.exists():
        _unpack(with_libraries, into=folder)
    return folder


def _dependencies(package: str) -> list[str]:
    return re.findall(r"Depends: (\S+)", execute(["apt-cache", "depends", package]))


def _unpack(packages: Callable[[], Sequence[str]], *, into: Path) -> None:
    with tempfile.TemporaryDirectory(prefix=".unpacking-", dir=into.parent) as name:
        folder = Path(name)
        try:
            execute(["apt-get", "download", *packages()], cwd=folder)
        except ProgramError:  # the package lists are missing or out of date
            execute(["apt-get", "update"])
            execute(["apt-get", "download", *packages()], cwd=folder)
        for package in folder.glob("*.deb"):
            execute(["dpkg-deb", "--extract", package, folder / "root"])
        if not into.exists():
            (folder / "root").rename(into)

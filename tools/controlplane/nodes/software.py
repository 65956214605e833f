"""The cached programs of real nodes: kubelet and kube-proxy, Debian's container runtime, and the test workload."""

import tempfile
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


@dataclass(frozen=True, slots=True, kw_only=True)
class NodeSoftware:
    """Where the programs are; `runtime` holds the unpacked Debian packages."""

    kubernetes: build.Binaries
    workload: build.Binaries
    runtime: Path

    @property
    def complete(self) -> bool:
        """Whether everything is there."""
        return self.kubernetes.complete and self.workload.complete and self.runtime.exists()


def current() -> NodeSoftware:
    """Return where the programs of this checkout belong, built or not."""
    return NodeSoftware(
        kubernetes=build.current(target=KUBERNETES),
        workload=build.current(target=WORKLOAD),
        runtime=build.cache_root() / f"runtime-{build.build_key({}, RUNTIME_PACKAGES)}",
    )


def ensure(say: build.Say = print) -> NodeSoftware:
    """Return the programs, building and fetching those that are not in the cache."""
    wanted = current()
    for target in (KUBERNETES, WORKLOAD):
        build.ensure(say, target=target)
    if not wanted.runtime.exists():
        say(f"unpacking Debian's {', '.join(RUNTIME_PACKAGES)} into {wanted.runtime}")
        _unpack_runtime(wanted.runtime)
    return wanted


def _unpack_runtime(into: Path) -> None:
    with tempfile.TemporaryDirectory(prefix=".unpacking-", dir=into.parent) as name:
        folder, download = Path(name), ["apt-get", "download", *RUNTIME_PACKAGES]
        try:
            execute(download, cwd=folder)
        except ProgramError:  # the package lists are missing or out of date
            execute(["apt-get", "update"])
            execute(download, cwd=folder)
        for package in folder.glob("*.deb"):
            execute(["dpkg-deb", "--extract", package, folder / "root"])
        if not into.exists():
            (folder / "root").rename(into)

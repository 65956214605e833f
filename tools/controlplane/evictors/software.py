"""Builds VPA's updater and admission controller, and kubernetes-sigs/descheduler, from their Go modules.

Their dependencies have the control plane's versions (`binaries/go.mod`), so that Go compiles them only once.
"""

import shutil
import tempfile
from pathlib import Path
from typing import Final

from controlplane import build

_VPA: Final = "k8s.io/autoscaler/vertical-pod-autoscaler"
_DESCHEDULER: Final = "sigs.k8s.io/descheduler"
_RELEASES: Final = {
    _VPA: ("v1.8.1", "h1:Pe8bV1wozN4gOKO1rleiIY5alIyAXN+DnXDbXQcL4fI="),
    _DESCHEDULER: ("v0.36.0", "h1:fBemfJD1RhmbsdH94lKwGMOwQcbsrw67A5IK2c2fANA="),
}
_PROGRAMS: Final = {
    build.Source(name="vpa-updater", seconds=30): f"{_VPA}/pkg/updater",
    build.Source(name="vpa-admission-controller", seconds=10): f"{_VPA}/pkg/admission-controller",
    build.Source(name="sigs-descheduler", seconds=80): f"{_DESCHEDULER}/cmd/descheduler",
}
_MANIFESTS: Final = {
    "vpa-crds.yaml": f"{_VPA}/deploy/vpa-v1-crd-gen.yaml",
    "vpa-rbac.yaml": f"{_VPA}/deploy/vpa-rbac.yaml",
    "descheduler-rbac.yaml": f"{_DESCHEDULER}/kubernetes/base/rbac.yaml",
}
_DEPENDENCIES: Final = Path(__file__).with_name("binaries")


def current() -> Path:
    """Return the folder where the programs and their manifests belong, built or not."""
    return build.cache_root() / f"evictors-{build.build_key(build.read_inputs(_DEPENDENCIES), [repr(_RELEASES)])}"


def ensure(say: build.Say = print) -> Path:
    """Return the folder of the programs, building them first if they are not in the cache."""
    folder = current()
    folder.parent.mkdir(parents=True, exist_ok=True)
    with build.only_builder(folder.with_suffix(".lock"), say):
        if not folder.exists():
            minutes = sum(program.seconds for program in _PROGRAMS) // 60
            say(f"building {' and '.join(_RELEASES)} (first run only; about {minutes} min on 2 cores)")
            needed = build.go_needed((_DEPENDENCIES / "go.mod").read_text())
            _build(folder, go=build.find_go(needed, cache=folder.parent, say=say))
    return folder


def _build(folder: Path, *, go: Path) -> None:
    with tempfile.TemporaryDirectory(prefix=".building-", dir=folder.parent) as name:
        work, built = Path(name), Path(name, "built")
        _copy_releases(work, go=go)
        shutil.copytree(_DEPENDENCIES, work, dirs_exist_ok=True)
        for program, package in _PROGRAMS.items():
            build.run_go(build.build_command(program, go=go, flags="-s -w", into=built, package=package), work)
        for manifest, source in _MANIFESTS.items():
            shutil.copyfile(work / source, built / manifest)
        built.rename(folder)


def _copy_releases(into: Path, *, go: Path) -> None:
    """Copy each release, as a module that has no requirements of its own."""
    for module, (version, checksum) in _RELEASES.items():
        release = build.download_module(f"{module}@{version}", checksum=checksum, go=go, cwd=str(into))
        shutil.copytree(release, into / module, copy_function=shutil.copyfile)
        (into / module / "go.mod").write_text(f"module {module}\n\ngo 1.27.0\n")
    # The only change to their code: it has no flag for the address on which it serves reviews.
    listening = into / _VPA / "pkg/admission-controller/main.go"
    listening.write_text(listening.read_text().replace('":%d"', '"127.0.0.1:%d"'))

"""The control plane of each supported Kubernetes version: from conda-forge where it has one, else from Go modules.

All share one etcd and KWOK, which are built without the newest Kubernetes if that is not there yet.

Each version lacks what all later ones lack, and also this:

* 1.36 does not refuse nodes without a CSI driver.
* 1.35 has no enrolment, no declared node features, and another score for balance than the simulator.
* 1.33 and 1.32 have no pressure from the kubelet.

Older kubelets are stand-ins. Real nodes, the demo and the benchmarks always run 1.37. `KUBERNETES=1.38` builds a
release candidate, which is not among the tested versions.
"""

import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Final

from controlplane import build

NEWEST: Final = "1.37"  # that of binaries/go.mod
_PACKAGED: Final = {"1.32": "1.32.3", "1.33": "1.33.4", "1.34": "1.34.3"}
_COMPILED: Final = {
    "1.35": ("1.35.12", "h1:RqJR5q/RFgbdPf5P1vPrueTz62vWds4OeB8QUmbKcLY="),
    "1.36": ("1.36.8", "h1:qDZI4QYc3t2Uzh7VvNDrTanpG2lw+P6MwpWVZMU8WaA="),
    "1.38": ("1.38.0-rc.0", "h1:dkdj2Tci8RNcmuLRchlWv/6uMDQHeYfmmiw4as5Kg+M="),
}
_UNTESTED: Final = ("1.38",)  # can be chosen, but is not promised to users
KNOWN: Final = tuple(sorted((*_PACKAGED, *_COMPILED, NEWEST)))
VERSIONS: Final = tuple(one for one in KNOWN if one not in _UNTESTED)
_SHARED: Final = build.BuildTarget(
    title="etcd and KWOK",
    modules=build.MODULES,
    programs=tuple(one for one in build.PROGRAMS if one.name in {"etcd", "kwok"}),
)
_OWN: Final = tuple(one.name for one in build.PROGRAMS if one not in _SHARED.programs)
_MODULE: Final = "k8s.io/kubernetes"
_QUICK: Final = "-gcflags=all=-l -dwarf=false"  # compiles sooner, and no benchmark runs on these


def chosen() -> str:
    """Return the version that the variable KUBERNETES names, or else the newest.

    Raises:
        BuildError: there is no such control plane.
    """
    version = os.environ.get("KUBERNETES") or NEWEST
    if version not in KNOWN:
        raise build.BuildError(f"KUBERNETES: expected one of {', '.join(KNOWN)}, got {version!r}")
    return version


def current(version: str) -> build.Binaries:
    """Return where a version's programs belong, built or not."""
    newest = build.current()
    if version == NEWEST:
        return newest
    return build.Binaries(Path(f"{newest.folder}-{_PACKAGED.get(version) or _COMPILED[version][0]}"))


def ensure(version: str, say: build.Say = print) -> build.Binaries:
    """Return a version's programs, fetching or building them first if they are not in the cache."""
    if version == NEWEST:
        return build.ensure(say)
    newest, wanted = build.current(), current(version)
    if wanted.complete:
        return wanted
    shared = newest if newest.complete else build.ensure(say, target=_SHARED)
    with build.only_builder(Path(f"{wanted.folder}.lock"), say):
        if not wanted.complete:
            with tempfile.TemporaryDirectory(prefix=".building-", dir=wanted.folder.parent) as name:
                programs = (_fetch if version in _PACKAGED else _compile)(version, Path(name), say)
                for one in _SHARED.programs:  # no symbolic links, since containers mount only this folder
                    (programs / one.name).hardlink_to(shared.path(one.name))
                shutil.rmtree(wanted.folder, ignore_errors=True)
                programs.rename(wanted.folder)
    return wanted


def _fetch(version: str, work: Path, say: build.Say) -> Path:
    micromamba = shutil.which("micromamba")
    if micromamba is None:
        raise build.BuildError(f"Kubernetes {version} comes from conda-forge: expected micromamba on PATH")
    packages = [f"kubernetes-{part}={_PACKAGED[version]}" for part in ("server", "client")]
    say(f"fetching {' and '.join(packages)} from conda-forge (first run only)")
    options = ["-q", "-y", "-p", str(work / "env"), "--override-channels", "-c", "conda-forge"]
    done = subprocess.run([micromamba, "create", *options, *packages], capture_output=True, text=True, check=False)
    if done.returncode:
        raise build.BuildError(f"cannot fetch Kubernetes {version}: {done.stderr.strip()[-1000:]}")
    (work / "bin").mkdir()
    for name in _OWN:
        (work / "env/bin" / name).rename(work / "bin" / name)
    return work / "bin"


def _importing_module(go_mod: str, release: str) -> str:
    """Turn the go.mod of a Kubernetes release into one that requires it, with the published staging modules."""
    text = go_mod.replace(f"module {_MODULE}", "module bayplan.dev/controlplane")
    text = re.sub(r"=> \./staging/src/(\S+)", rf"=> \1 v0{release.removeprefix('1')}", text)
    return f"{text}\nrequire (\n\t{_MODULE} v{release}\n)\n"


def _compile(version: str, work: Path, say: build.Say) -> Path:
    release, checksum = _COMPILED[version]
    say(f"building Kubernetes {release} (first run only; about 5 min on 2 cores)")
    needed = build.go_needed((build.MODULES / "go.mod").read_text())
    go = build.find_go(needed, cache=work.parent, say=say)
    source = build.download_module(f"{_MODULE}@v{release}", checksum=checksum, go=go, cwd=str(work))
    go_mod = _importing_module((source / "go.mod").read_text(), release)
    (work / "go.mod").write_text(go_mod)
    shutil.copyfile(source / "go.sum", work / "go.sum")  # Go's checksum database covers the staging modules
    flags = ["-mod=mod", "-trimpath", "-buildvcs=false", _QUICK, "-ldflags", build.link_flags(go_mod)]
    build.run_go([str(go), "build", *flags, "-o", "bin/", *(f"{_MODULE}/cmd/{name}" for name in _OWN)], work)
    return work / "bin"

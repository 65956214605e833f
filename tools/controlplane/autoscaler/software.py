"""Builds Cluster Autoscaler from its Go module, without three features that are off by default.

Capacity buffers, capacity quotas and provisioning requests need the types of their custom resources, from a second
module that not every Go proxy serves. They are cut out of a copy of the release. The other dependencies have the
control plane's versions (`binaries/go.mod`), so that Go compiles them only once.
"""

import re
import shutil
import tempfile
from pathlib import Path
from typing import Final

from controlplane import build

MODULE: Final = "sigs.k8s.io/cluster-autoscaler"
VERSION: Final = "v0.0.0-k8s.v1.37.0"
_SUM: Final = "h1:uXPTbh+F+eE4JGrZBffY3mLfM6O4a6EPO89ZC2u4MoQ="
_DEPENDENCIES: Final = Path(__file__).with_name("binaries")
_PROGRAM: Final = build.Source(name="cluster-autoscaler", seconds=240)

_FEATURES: Final = r"(ProvisioningRequest|Capacitybuffer\w+|CapacityQuotas)Enabled"
_FEATURE_BLOCKS: Final = rf"^(\t+)if \w+\.{_FEATURES} \{{\n(.*\n)*?\1\}}\n"
_UNUSED_IMPORTS: Final = (
    'k8s.io/autoscaler/|capacitybuffer|capacityquota|provreq|/scheme"|core/utils"|utils/kubernetes"'
)
# By file: regular expressions, and what takes their place.
_CUTS: Final = {
    "kwok/main.go": {r"^.*cqv1beta1.*\n": ""},
    "pkg/builder/autoscaler.go": {
        _FEATURE_BLOCKS: "",
        r"^func .* WithProvisioningRequestClient\(.*\n(.*\n)*?\}\n": "",
        r"^\t(prClient |var (capacitybuffer|fakePods|provisioningRequest)).*\n": "",
        r"provisioningRequestInjector": "nil",
        rf'^\t(\w+ )?"[^"]*({_UNUSED_IMPORTS}).*\n': "",
    },
    "pkg/builder/autoscaler_factory.go": {_FEATURE_BLOCKS: "", r'^.*/capacityquota"\n': ""},
    "pkg/capacitybuffer/fakepods/registry.go": {r'^.*"k8s.io/autoscaler/.*\n': "", r"v1beta1\.CapacityBuffer": "any"},
    "pkg/core/scaledown/actuation/drain.go": {
        r'^.*/capacitybuffer"\n': "",
        r"capacitybufferpodlister\.IsFakeCapacityBuffersPod\(podInfo\.Pod\)": "false",
    },
}
_REMOVED_FILES: Final = ("pkg/builder/clients.go",)


def current() -> Path:
    """Return where this checkout's program belongs, built or not."""
    inputs = build.read_inputs(_DEPENDENCIES)
    return build.cache_root() / f"cluster-autoscaler-{build.build_key(inputs, [_SUM, repr(_CUTS)])}"


def ensure(say: build.Say = print) -> Path:
    """Return the program, building it first if it is not in the cache."""
    binary = current()
    binary.parent.mkdir(parents=True, exist_ok=True)
    with build.only_builder(binary.parent / "build.lock", say):
        if not binary.exists():
            say(f"building {MODULE} {VERSION} (first run only; about {_PROGRAM.seconds // 60} min on 2 cores)")
            needed = build.go_needed((_DEPENDENCIES / "go.mod").read_text())
            _build(binary, go=build.find_go(needed, cache=binary.parent, say=say))
    return binary


def _build(binary: Path, *, go: Path) -> None:
    with tempfile.TemporaryDirectory(prefix=".building-", dir=binary.parent) as name:
        folder = Path(name)
        _copy_release(build.download_module(f"{MODULE}@{VERSION}", checksum=_SUM, go=go, cwd=name), folder / "release")
        shutil.copytree(_DEPENDENCIES, folder, dirs_exist_ok=True)
        build.run_go(build.build_command(_PROGRAM, go=go, flags="-s -w", into=folder, package=f"{MODULE}/kwok"), folder)
        (folder / _PROGRAM.name).rename(binary)


def _copy_release(release: Path, into: Path) -> None:
    """Copy the release's Go files without the three features, as a module that has no requirements of its own."""
    for source in (*release.glob("kwok/*.go"), *release.glob("pkg/**/*.go")):
        name = source.relative_to(release).as_posix()
        if name in _REMOVED_FILES or name.endswith("_test.go"):
            continue
        text = source.read_text()
        for pattern, replacement in _CUTS.get(name, {}).items():
            text = re.sub(pattern, replacement, text, flags=re.MULTILINE)
        (into / name).parent.mkdir(parents=True, exist_ok=True)
        (into / name).write_text(text)
    (into / "go.mod").write_text(f"module {MODULE}\n\ngo 1.27.0\n")

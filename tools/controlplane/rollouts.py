"""The real controller of Argo Rollouts. `python -m controlplane.rollouts` builds it from its Go module."""

import functools
import shutil
import sys
import tempfile
from pathlib import Path
from typing import Final

from controlplane import build, objects
from controlplane.cluster import ControlPlane
from controlplane.objects import Object, PodShape
from controlplane.processes import Command, Program
from controlplane.waiting import http_ok

RELEASE: Final = "github.com/argoproj/argo-rollouts@v1.10.0"
_SUM: Final = "h1:1/DTeu/eGzJzcz8FxMBFzr0jlNQia/lnctkw83AUph0="
_GO: Final = (1, 26, 1)
_PROGRAM: Final = build.Source(name="rollouts-controller", seconds=300)
_RESOURCES: Final = ("rollouts", "experiments", "analysisruns", "analysistemplates", "clusteranalysistemplates")


def current() -> Path:
    """Return the folder where the controller and its CRDs belong, built or not."""
    return build.cache_root() / f"argo-rollouts-{build.build_key({}, [_SUM])}"


def ensure(say: build.Say = print) -> Path:
    """Return the folder of the controller, building it first if it is not in the cache."""
    folder = current()
    folder.parent.mkdir(parents=True, exist_ok=True)
    with build.only_builder(folder.with_suffix(".lock"), say):
        if not folder.exists():
            say(f"building {RELEASE} (first run only; about {_PROGRAM.seconds // 60} min on 2 cores)")
            _build(folder, go=build.find_go(_GO, cache=folder.parent, say=say))
    return folder


def _build(folder: Path, *, go: Path) -> None:
    with tempfile.TemporaryDirectory(prefix=".building-", dir=folder.parent) as name:
        source, built = Path(name, "source"), Path(name, "built")
        release = build.download_module(RELEASE, checksum=_SUM, go=go, cwd=name)
        shutil.copytree(release, source, copy_function=shutil.copyfile)
        # The only change: it has no flag for the address on which it serves health and metrics.
        listening = source / "controller/controller.go"
        listening.write_text(listening.read_text().replace('"0.0.0.0:%d"', '"127.0.0.1:%d"'))
        build.run_go(build.build_command(_PROGRAM, go=go, flags="-s -w", into=built), source)
        definitions = sorted(source.glob("manifests/crds/*-crd.yaml"))
        (built / "crds.yaml").write_text("\n---\n".join(path.read_text() for path in definitions))
        built.rename(folder)


def install_definitions(plane: ControlPlane) -> None:
    """Create the controller's CRDs, and wait until they are served."""
    plane.kubectl("apply", "--server-side", "-f", str(current() / "crds.yaml"))
    plane.wait_established(*(f"{resource}.argoproj.io" for resource in _RESOURCES))


def controller(plane: ControlPlane) -> Program:
    """Return the controller, for all namespaces."""
    health = plane.run.port("rollouts-health")
    arguments = [
        str(current() / _PROGRAM.name),
        f"--kubeconfig={plane.admin_kubeconfig}",
        "--leader-elect=false",
        f"--healthzPort={health}",
        f"--metricsPort={plane.run.port('rollouts-metrics')}",
    ]
    environment = {"AWS_EC2_METADATA_DISABLED": "true"}  # it links the AWS SDK
    ready = http_ok(f"http://127.0.0.1:{health}/healthz")
    return plane.run.program(Command(name=_PROGRAM.name, arguments=arguments, environment=environment, ready=ready))


def rollout(name: str, replicas: int, shape: PodShape | None = None) -> Object:
    """Return a Rollout with the plain canary strategy, whose pods are labelled `app: <name>`."""
    made = objects.deployment(name, replicas, shape)
    spec = made["spec"] | {"strategy": {"canary": {}}}
    return made | {"apiVersion": "argoproj.io/v1alpha1", "kind": "Rollout", "spec": spec}


if __name__ == "__main__":
    try:
        print(f"rollouts: {ensure(functools.partial(print, flush=True))}")
    except (build.BuildError, build.ToolchainError) as error:
        sys.exit(f"rollouts: {error}")

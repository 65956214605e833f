"""Builds and runs kubernetes-sigs/descheduler, the peer that benchmarks compare Bayplan's descheduler with.

The release comes through the Go module proxy, is checked against its pinned hash, and is built with its own go.sum.

A single run must not have `--dry-run`, with which it begins before its copy of the cluster is filled.
"""

import fcntl
import tempfile
from pathlib import Path
from typing import Final

from controlplane import build
from controlplane.api import Api
from controlplane.processes import RunSandbox

MODULE: Final = "sigs.k8s.io/descheduler"
VERSION: Final = "v0.36.0"
_SUM: Final = "h1:fBemfJD1RhmbsdH94lKwGMOwQcbsrw67A5IK2c2fANA="
_GO: Final = (1, 26, 0)
_PROGRAM: Final = build.Source(name="descheduler", seconds=240)
# Bayplan's rules for hard constraints, and the peer's policy that does the same.
VIOLATION_RULES: Final = ("nodeTaints", "nodeAffinity", "podAntiAffinity", "topologySpread")
VIOLATIONS_POLICY: Final = """\
apiVersion: descheduler/v1alpha2
kind: DeschedulerPolicy
profiles:
- name: repair
  pluginConfig:
  - {name: DefaultEvictor, args: {nodeFit: true}}
  - {name: RemovePodsViolatingNodeTaints}
  - {name: RemovePodsViolatingNodeAffinity, args: {nodeAffinityType: [requiredDuringSchedulingIgnoredDuringExecution]}}
  - {name: RemovePodsViolatingInterPodAntiAffinity}
  - {name: RemovePodsViolatingTopologySpreadConstraint}
  plugins:
    deschedule:
      enabled: [RemovePodsViolatingNodeTaints, RemovePodsViolatingNodeAffinity, RemovePodsViolatingInterPodAntiAffinity]
    balance:
      enabled: [RemovePodsViolatingTopologySpreadConstraint]
"""


class PeerUnavailableError(RuntimeError):
    """The peer could not be fetched or built; the message says why."""


def ensure_peer(say: build.Say = print, *, cache: Path | None = None) -> Path:
    """Return the peer's binary, building it first if it is not in the cache.

    Raises:
        PeerUnavailableError: there is no Go, the module cannot be fetched, or it does not build.
    """
    root = cache or build.cache_root()
    binary = root / f"descheduler-{VERSION}"
    if binary.exists():
        return binary
    root.mkdir(parents=True, exist_ok=True)
    say(f"building {MODULE} {VERSION} into {root} (first run only; about {_PROGRAM.seconds // 60} min on 2 cores)")
    with (root / "descheduler.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        try:
            if not binary.exists():
                _build(binary, go=build.find_go(_GO, cache=root, say=say))
        except (build.ToolchainError, build.BuildError) as error:
            raise PeerUnavailableError(str(error)) from error
    return binary


def command(binary: Path, run: RunSandbox, *, policy: str, kubeconfig: Path) -> list[str]:
    """Write a policy, and return the command line for one cycle with it. The peer listens on the port named `peer`."""
    return [
        str(binary),
        f"--client-connection-kubeconfig={kubeconfig}",
        f"--policy-config-file={run.write('peer.yaml', policy)}",
        f"--cert-dir={run.subfolder('peer-certificates')}",
        "--bind-address=127.0.0.1",
        f"--secure-port={run.port('peer')}",
    ]


def make_evictions_dry(api: Api) -> None:
    """Let the API server treat every eviction as a dry run, so that the peer can enforce on a cluster that stays."""
    group, name = "/apis/admissionregistration.k8s.io/v1", "dry-evictions"
    evictions = {"apiGroups": [""], "apiVersions": ["*"], "operations": ["CREATE"], "resources": ["pods/eviction"]}
    patch = '[JSONPatch{op: "add", path: "/deleteOptions", value: {"dryRun": ["All"]}}]'
    spec = {
        "matchConstraints": {"resourceRules": [evictions]},
        "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": patch}}],
        "reinvocationPolicy": "Never",
    }
    api.create(f"{group}/mutatingadmissionpolicies", {"metadata": {"name": name}, "spec": spec})
    api.create(f"{group}/mutatingadmissionpolicybindings", {"metadata": {"name": name}, "spec": {"policyName": name}})


def _build(binary: Path, *, go: Path) -> None:
    with tempfile.TemporaryDirectory(prefix=".building-", dir=binary.parent) as folder:
        flags = f"-s -w -X {MODULE}/pkg/version.version={VERSION}"
        arguments = build.build_command(_PROGRAM, go=go, flags=flags, into=Path(folder))
        build.run_go(arguments, build.download_module(f"{MODULE}@{VERSION}", checksum=_SUM, go=go, cwd=folder))
        Path(folder, _PROGRAM.name).rename(binary)

"""Starts a Bayplan service or a single descheduler cycle as a process, and reads its admin endpoints."""

import json
import sys
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from types import TracebackType
from typing import Any, Final, Literal, Self
from urllib.parse import urlsplit

import requests
import yaml
from prometheus_client.parser import text_string_to_metric_families
from prometheus_client.samples import Sample

from controlplane import waiting
from controlplane.cluster import ControlPlane
from controlplane.processes import Command, Program, RunSandbox
from launching.cluster_objects import OWN

# The `bayplan` executable of the current virtual environment.
BAYPLAN: Final = str(Path(sys.executable).with_name("bayplan"))
# Bypass any proxy for loopback. Some programs read only one of the two spellings.
DIRECT: Final[Mapping[str, str]] = {"NO_PROXY": "127.0.0.1,localhost", "no_proxy": "127.0.0.1,localhost"}
Kind = Literal["extender", "descheduler", "webhook", "steering"]
# A policy as YAML text or as a mapping.
Policy = str | Mapping[str, Any]

_HTTP_TIMEOUT = 10.0

_CYCLE_TIMEOUT: Final = 100.0
_DAY: Final = 86_400
_LOG_TAIL_CHARS: Final = 4_000
_COMMANDS: Final = {
    "extender": ("extender", "run"),
    "descheduler": ("descheduler", "run"),
    "webhook": ("webhook", "serve"),
    "steering": ("webhook", "steer"),
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Launch:
    """How to start one service; `name` identifies its log, files and ports.

    `pod_name` defaults to `name`. `options` are extra flags, `launcher` replaces the `bayplan` executable, and
    `environment` is added to the inherited one. `within` is the readiness timeout and `grace` the time between SIGTERM
    and SIGKILL, both in seconds. Without a `kubeconfig`, the launcher must provide a ServiceAccount (see `as_in_pod`).
    """

    run: RunSandbox
    kind: Kind
    name: str
    policy: Policy
    kubeconfig: Path | None
    pod_name: str = ""
    options: tuple[str, ...] = ()
    launcher: tuple[str, ...] = (BAYPLAN,)
    environment: Mapping[str, str] = field(default_factory=dict)
    within: float = 60.0
    grace: float = 10.0

    @property
    def url(self) -> str:
        """The extender's `urlPrefix` for a KubeSchedulerConfiguration."""
        return f"http://127.0.0.1:{self.run.port(self.name)}/v1"

    @property
    def admin(self) -> str:
        """The base URL of the probes, `/metrics` and `/explain`."""
        return f"http://127.0.0.1:{self._admin_port}"

    @property
    def variables(self) -> dict[str, str]:
        """The environment variables added to the inherited ones."""
        return {**DIRECT, **self.environment}

    def program(self) -> Program:
        """Write the policy and return the process, not yet started, with `/readyz` as its probe."""
        command = Command(
            name=self.name,
            arguments=self.arguments(*self._listening()),
            environment=self.variables,
            ready=waiting.http_ok(f"{self.admin}/readyz"),
            within=self.within,
        )
        return self.run.program(command)

    def once(self, output: Path) -> Program:
        """Return a single cycle of a descheduler, not started yet; it prints its decisions as JSON and ends."""
        arguments = self.arguments("--once", "--output=json")
        command = Command(name=self.name, arguments=arguments, environment=self.variables, output=output)
        return self.run.program(command)

    def arguments(self, *options: str) -> list[str]:
        """Write the policy and return the command line, including these extra flags."""
        return [
            *self.launcher,
            *_COMMANDS[self.kind],
            *([f"--kubeconfig={self.kubeconfig}"] if self.kubeconfig else []),
            f"--policy={self.write(self.policy)}",
            f"--pod-name={self.pod_name or self.name}",
            *options,
            *self.options,
        ]

    def write(self, policy: Policy) -> Path:
        """Replace the policy file atomically, as a ConfigMap update does, and return its path."""
        text = policy if isinstance(policy, str) else yaml.safe_dump(dict(policy), sort_keys=False)
        written = self.run.write(f"{self.name}-policy.new", text)
        return written.replace(self.run.folder / f"{self.name}-policy.yaml")

    def _listening(self) -> list[str]:
        if self.kind != "descheduler":
            return [f"--port={self.run.port(self.name)}", f"--admin-port={self._admin_port}"]
        return [f"--port={self._admin_port}"]

    @property
    def _admin_port(self) -> int:
        return self.run.port(f"{self.name}-admin")


def as_in_pod(plane: ControlPlane, account: str) -> tuple[str, ...]:
    """Return a launcher whose process finds one of Bayplan's ServiceAccounts where a pod would. It needs root."""
    token = plane.run.write(f"{account}.token", plane.service_account_token(OWN, account, seconds=_DAY))
    return *with_service_account(token, ca=Path(plane.admin.ca_file), server=plane.server), BAYPLAN


def with_service_account(token: Path, *, ca: Path, server: str) -> tuple[str, ...]:
    """Return what precedes a command so that it alone finds these files where a pod would. It needs root."""
    folder, (host, _, port) = "/run/secrets/kubernetes.io/serviceaccount", urlsplit(server).netloc.partition(":")
    steps = (
        "mount -t tmpfs tmpfs /run",
        f"install -D {token} {folder}/token",
        f"install {ca} {folder}/ca.crt",
        f'exec env KUBERNETES_SERVICE_HOST={host} KUBERNETES_SERVICE_PORT={port} HOME=/run "$0" "$@"',
    )
    return "unshare", "--mount", "sh", "-ec", "; ".join(steps)


class AdminClient:
    """A client for a service's admin endpoints, at a URL such as `http://127.0.0.1:8889`. Close it after use."""

    def __init__(self, admin: str) -> None:
        self.admin = admin
        self._session = requests.Session()
        self._session.trust_env = False

    def close(self) -> None:
        """Close the connection."""
        self._session.close()

    def readyz(self) -> dict[str, Any]:
        """Return the body of `/readyz`, whatever the status."""
        return self._json("/readyz")

    def explain(self, pod: str) -> dict[str, Any]:
        """Return what an extender would answer for a pod (`namespace/name`), whatever the status."""
        return self._json("/explain", pod=pod)

    def nodes(self, pod: str) -> dict[str, dict[str, Any]]:
        """Return what an extender would answer for a pod, by node; empty where it cannot say."""
        return {entry["node"]: entry for entry in self.explain(pod).get("nodes", ())}

    def metric(self, name: str, **labels: str) -> float:
        """Return the sum of the samples of this name that have these labels; 0 if there is none."""
        return sum(value for found, value in self.samples(name) if labels.items() <= found.items())

    def samples(self, name: str) -> list[tuple[dict[str, str], float]]:
        """Return labels and value of every sample of this name."""
        return [(one.labels, one.value) for one in self.scrape() if one.name == name]

    def scrape(self) -> list[Sample]:
        """Return every sample.

        Raises:
            requests.RequestException: the request failed.
        """
        answer = self._session.get(f"{self.admin}/metrics", timeout=_HTTP_TIMEOUT)
        answer.raise_for_status()
        return [one for family in text_string_to_metric_families(answer.text) for one in family.samples]

    def _json(self, path: str, **query: str) -> dict[str, Any]:
        answer: dict[str, Any] = self._session.get(self.admin + path, params=query, timeout=_HTTP_TIMEOUT).json()
        return answer


class ServiceProcess(AdminClient):
    """A service process as a context manager, ready on entry and stopped on exit; `program` controls it."""

    def __init__(self, launch: Launch) -> None:
        super().__init__(launch.admin)
        self.launch = launch
        self.program = launch.program()

    def __enter__(self) -> Self:
        self.program.__enter__()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.close()
        self.program.stop(self.launch.grace)

    @property
    def name(self) -> str:
        """Return the name of its log and, unless another was given, of its pod."""
        return self.launch.name

    @property
    def url(self) -> str:
        """Return the extender's `urlPrefix`."""
        return self.launch.url

    def use(self, policy: Policy) -> None:
        """Replace the policy of the running service."""
        self.launch.write(policy)


class CycleFailedError(RuntimeError):
    """A single cycle ended with an error; the text has its exit code and the end of its log."""


@dataclass(frozen=True, slots=True, kw_only=True)
class CompletedCycle:
    """The result of `descheduler run --once`: exit code, JSON output (empty if there was none) and log."""

    name: str
    code: int
    printed: dict[str, Any]
    log: str

    def checked(self) -> CompletedCycle:
        """Return this result if the cycle exited with 0.

        Raises:
            CycleFailedError: it did not.
        """
        if self.code:
            raise CycleFailedError(f"{self.name} exited with status {self.code}:\n{self.log[-_LOG_TAIL_CHARS:]}")
        return self


def run_single_cycle(launch: Launch, *, patience: float = _CYCLE_TIMEOUT) -> CompletedCycle:
    """Run one descheduler cycle, with a timeout of `patience` seconds.

    Raises:
        subprocess.TimeoutExpired: it took longer than it may, and was ended.
    """
    output = launch.run.folder / f"{launch.name}.json"
    with launch.once(output) as program:
        code = program.wait_ended(patience)
        log = program.log.read_text(errors="replace")
    text = output.read_text()
    return CompletedCycle(name=launch.name, code=code, printed=json.loads(text) if text else {}, log=log)

"""Builds and launches the processes of a benchmark, and reads their metrics."""

import math
import shutil
import sys
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, Final

import orjson
import yaml

from bench.metering import MIB, CommandRun, MeteredService, run_command
from bench.pairs.side import Side
from controlplane import build, waiting
from controlplane.processes import Command, Program, RunSandbox
from launching.services import DIRECT, AdminClient, Kind, Launch

GO_MODULE: Final = Path(__file__).with_name("go")
_PROGRAMS: Final = ("calls", "echo")

_GUNICORN: Final = Path(sys.executable).with_name("gunicorn")
AS_IN_IMAGES: Final = {"MALLOC_ARENA_MAX": "2"}
_READY_TIMEOUT: Final = 420.0  # two extenders list 150,000 pods on one core

_Key = tuple[str, frozenset[tuple[str, str]]]
_BOUND: Final = "le"


@dataclass(frozen=True, slots=True)
class GoPrograms:
    """The folder with the two Go binaries."""

    folder: Path

    @property
    def calls(self) -> str:
        """The path of the client that times webhook calls."""
        return str(self.folder / "calls")

    @property
    def echo(self) -> str:
        """The path of the echo server."""
        return str(self.folder / "echo")


def ensure_go_programs(cache: Path | None = None) -> GoPrograms:
    """Return the programs, building them first where they are not in the cache."""
    root = cache or build.cache_root()
    inputs = build.read_inputs(GO_MODULE)
    wanted = root / f"bench-{build.build_key(inputs, _PROGRAMS)}"
    if not wanted.exists():
        root.mkdir(parents=True, exist_ok=True)
        _build(wanted, go=build.find_go(build.go_needed(inputs["go.mod"].decode()), cache=root, say=print))
    return GoPrograms(wanted)


def _build(wanted: Path, *, go: Path) -> None:
    unfinished = Path(tempfile.mkdtemp(prefix=".bench-", dir=wanted.parent))
    try:
        for name in _PROGRAMS:
            command = [str(go), "build", "-trimpath", "-buildvcs=false", "-o", str(unfinished / name), f"./cmd/{name}"]
            build.run_go(command, GO_MODULE)
        if not wanted.exists():  # a concurrent build gives the same binaries
            unfinished.rename(wanted)
    finally:
        shutil.rmtree(unfinished, ignore_errors=True)


@dataclass(frozen=True, slots=True)
class BenchEnvironment:
    """Creates a benchmark's processes from a sandbox, the Go binaries, a random seed and the version under test."""

    run: RunSandbox
    go: GoPrograms
    seed: int
    side: Side = field(default_factory=Side)

    def url(self, name: str) -> str:
        """Return where the program of this name listens."""
        return f"http://127.0.0.1:{self.run.port(name)}"

    def program(self, name: str, arguments: Sequence[str | Path], *, ready: str) -> Program:
        """Return a program, not yet started, whose readiness probe is the HTTP path `ready`."""
        command = Command(
            name=name,
            arguments=[*map(str, arguments)],
            environment={**DIRECT, **AS_IN_IMAGES},
            ready=waiting.http_ok(self.url(name) + ready),
            within=_READY_TIMEOUT,
        )
        return self.run.program(command)

    def module(self, name: str, *arguments: str, ready: str) -> Program:
        """Return a stub server from `bench.loads`."""
        port = str(self.run.port(name))
        return self.program(
            name,
            [self.side.stand_in_python, "-P", "-m", f"bench.loads.{name}", "--port", port, *arguments],
            ready=ready,
        )

    def prometheus(self, plan: dict[str, Any]) -> Program:
        """Return the stub Prometheus."""
        file = self.run.folder / "plan.json"
        file.write_bytes(orjson.dumps(plan))
        return self.module("prometheus", "--plan", str(file), ready="/thinking")

    def go_echo(self) -> Program:
        """Return the Go echo."""
        return self.program("go", [self.go.echo, "--port", str(self.run.port("go"))], ready="/healthz")

    def flask_echo(self) -> Program:
        """Return the Flask echo, served as the extender is: one worker, four threads, connections kept."""
        options = ["--worker-class=gthread", "--workers=1", "--threads=4", "--keep-alive=120", "--log-level=warning"]
        bind = f"--bind=127.0.0.1:{self.run.port('flask')}"
        return self.program("flask", [_GUNICORN, *options, bind, "bench.echoing:create_app()"], ready="/healthz")

    def extender(self, policy: str, kubeconfig: Path, *options: str, name: str = "bayplan") -> MeteredService:
        """Return the extender; `url(name)` is where kube-scheduler calls it."""
        label = "extender" if name == "bayplan" else f"{name} extender"
        return self.service(self._launch("extender", policy, kubeconfig, *options, name=name), label=label)

    def descheduler(self, policy: str, kubeconfig: Path, *, interval: str) -> MeteredService:
        """Return the descheduler as a loop."""
        launch = self._launch("descheduler", policy, kubeconfig, f"--interval={interval}", name="descheduler")
        return self.service(launch, label="descheduler")

    def webhook(self, policy: str, kubeconfig: Path, *options: str, kind: Kind = "webhook") -> MeteredService:
        """Return a replica of an admission webhook."""
        return self.service(self._launch(kind, policy, kubeconfig, *options, name="webhook"), label="webhook")

    def service(self, launch: Launch, *, label: str) -> MeteredService:
        """Return a service of the version under test. A pair shows its costs under `label`."""
        launch = replace(launch, launcher=self.side.launcher, within=_READY_TIMEOUT)
        return MeteredService(launch, self.side, label=label)

    def command(self, *arguments: str, label: str) -> CommandRun:
        """Run a `bayplan` command of the version under test. A pair shows its costs under `label`."""
        self.side.meet(label)
        run = run_command([*self.side.launcher, *arguments], environment={**DIRECT, **AS_IN_IMAGES})
        self.side.report(f"{label}, s", run.processor)
        self.side.report(f"{label}, peak memory, MiB", run.peak_bytes / MIB)
        return run

    def single_run(self, policy: str, kubeconfig: Path, *, label: str) -> CommandRun:
        """Run the descheduler once, as the CronJob does. It prints its decisions as JSON."""
        options = f"--policy={self.run.write('once.yaml', policy)}", f"--kubeconfig={kubeconfig}"
        return self.command("descheduler", "run", "--once", "--output=json", "--log-level=error", *options, label=label)

    def _launch(self, kind: Kind, policy: str, kubeconfig: Path, *options: str, name: str) -> Launch:
        return Launch(
            run=self.run,
            kind=kind,
            name=name,
            policy=policy,
            kubeconfig=kubeconfig,
            options=options,
            environment=AS_IN_IMAGES,
        )

    def plain_kubeconfig(self, server: str) -> Path:
        """Write a kubeconfig for a server without TLS and credentials."""
        content = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "bench", "cluster": {"server": server}}],
            "users": [{"name": "bench", "user": {}}],
            "contexts": [{"name": "bench", "context": {"cluster": "bench", "user": "bench"}}],
            "current-context": "bench",
        }
        return self.run.write("bench.kubeconfig", yaml.safe_dump(content))


@dataclass(frozen=True, slots=True)
class Histogram:
    """Cumulative counts by upper bound."""

    counts: Mapping[float, float]

    def share_within(self, bound: float) -> float:
        """Return the share of observations up to a bound, which must be one of the histogram's; NaN without any."""
        total = self.counts[math.inf]
        return self.counts[bound] / total if total else math.nan

    def median(self) -> float:
        """Return the median, as if observations lay evenly within their bucket."""
        half, below, low = self.counts[math.inf] / 2, 0.0, 0.0
        for bound, count in sorted(self.counts.items()):
            if count >= half > below:
                return low + (bound - low) * (half - below) / (count - below)
            below, low = count, bound
        return math.nan

    def all_within(self) -> float:
        """Return the least bound that nothing exceeded."""
        return min(bound for bound, count in self.counts.items() if count == self.counts[math.inf])


@dataclass(frozen=True, slots=True)
class MetricsSnapshot:
    """Samples by name and labels."""

    samples: Mapping[_Key, float]

    def since(self, earlier: MetricsSnapshot) -> MetricsSnapshot:
        """Return by how much each sample grew."""
        return MetricsSnapshot({key: value - earlier.samples.get(key, 0.0) for key, value in self.samples.items()})

    def value(self, name: str, **labels: str) -> float:
        """Return one sample, 0 if there is none."""
        return self.samples.get((name, frozenset(labels.items())), 0.0)

    def by(self, label: str, name: str) -> dict[str, float]:
        """Return the samples of a name that have nothing but this label, by its value."""
        return {dict(labels)[label]: value for (found, labels), value in self.samples.items() if found == name}

    def histogram(self, name: str, **labels: str) -> Histogram:
        """Return one histogram."""
        wanted = labels.items()
        counts: dict[float, float] = {}
        for (found, pairs), value in self.samples.items():
            given = dict(pairs)
            if found == f"{name}_bucket" and wanted <= given.items():
                counts[float(given[_BOUND])] = value
        return Histogram(counts)


def scrape(pages: AdminClient) -> MetricsSnapshot:
    """Read the metrics of a service."""
    return MetricsSnapshot({(one.name, frozenset(one.labels.items())): one.value for one in pages.scrape()})

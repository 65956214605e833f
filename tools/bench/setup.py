"""Builds and launches the processes of a benchmark, and reads their memory use (Linux only) and metrics."""

import math
import os
import re
import shutil
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Final

import orjson
import yaml

from controlplane import build, waiting
from controlplane.processes import Command, Program, RunSandbox
from launching.services import BAYPLAN, DIRECT, AdminClient, Kind, Launch, ServiceProcess

GO_MODULE: Final = Path(__file__).with_name("go")
_PROGRAMS: Final = ("calls", "echo")

_GUNICORN: Final = Path(sys.executable).with_name("gunicorn")
AS_IN_IMAGES: Final = {"MALLOC_ARENA_MAX": "2"}
_READY_TIMEOUT: Final = 180.0

_PSS: Final = re.compile(r"^Pss:\s+(\d+) kB", re.MULTILINE)
_PEAK: Final = re.compile(r"^VmHWM:\s+(\d+) kB", re.MULTILINE)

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
    """Creates a benchmark's processes from a sandbox, the Go binaries and a random seed."""

    run: RunSandbox
    go: GoPrograms
    seed: int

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
            name, [sys.executable, "-P", "-m", f"bench.loads.{name}", "--port", port, *arguments], ready=ready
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

    def extender(self, policy: str, kubeconfig: Path, *options: str, name: str = "bayplan") -> ServiceProcess:
        """Return the extender; `url(name)` is where kube-scheduler calls it."""
        return ServiceProcess(self._launch("extender", policy, kubeconfig, *options, name=name))

    def descheduler(self, policy: str, kubeconfig: Path, *, interval: str, command: str = BAYPLAN) -> ServiceProcess:
        """Return the descheduler as a loop."""
        launch = self._launch("descheduler", policy, kubeconfig, f"--interval={interval}", name="descheduler")
        return ServiceProcess(replace(launch, launcher=(command,)))

    def webhook(self, policy: str, kubeconfig: Path, *options: str, kind: Kind = "webhook") -> ServiceProcess:
        """Return a replica of an admission webhook."""
        return ServiceProcess(self._launch(kind, policy, kubeconfig, *options, name="webhook"))

    def _launch(self, kind: Kind, policy: str, kubeconfig: Path, *options: str, name: str) -> Launch:
        return Launch(
            run=self.run,
            kind=kind,
            name=name,
            policy=policy,
            kubeconfig=kubeconfig,
            options=options,
            environment=AS_IN_IMAGES,
            within=_READY_TIMEOUT,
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


def process_tree(pid: int) -> Iterator[int]:
    """Yield the PIDs of a process and all its descendants."""
    yield pid
    for task in Path(f"/proc/{pid}/task").iterdir():
        try:
            children = (task / "children").read_text().split()
        except (FileNotFoundError, ProcessLookupError):
            continue  # the thread has ended
        for child in children:
            yield from process_tree(int(child))


def tree_resident_bytes(pid: int) -> int:
    """Return the resident bytes of a process with its children; pages that they share count once."""
    return sum(_kilobytes(_PSS, Path(f"/proc/{one}/smaps_rollup")) for one in process_tree(pid)) * 1024


def tree_peak_bytes(pid: int) -> int:
    """Return the sum of the peak resident bytes in a process tree, an upper bound on its joint peak."""
    return sum(_kilobytes(_PEAK, Path(f"/proc/{one}/status")) for one in process_tree(pid)) * 1024


def processor_time(pid: int) -> float:
    """Return the processor seconds that a process has used so far."""
    user, system = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def _kilobytes(pattern: re.Pattern[str], file: Path) -> int:
    found = pattern.search(file.read_text())
    return 0 if found is None else int(found[1])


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

    def since(self, earlier: "MetricsSnapshot") -> "MetricsSnapshot":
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

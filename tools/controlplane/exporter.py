"""A Prometheus exporter for synthetic or recorded metrics, which can be changed at run time.

`GET /metrics` serves all targets in one text and `GET /metrics/<target>` serves one; `PUT` and `DELETE` on the latter
change it.
"""

import argparse
import math
import threading
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import TracebackType
from typing import Self

# Counters start high because rate() limits its extrapolation for a counter near zero.
COUNTER_START = 10_000.0
Labels = Mapping[str, str]
_Key = tuple[str, tuple[tuple[str, str], ...]]

# An exposition, or a function that returns one for the scrape time (Unix seconds).
Source = str | Callable[[float], str]
_PREFIX = "/metrics"
_MAX_BODY = 64 * 2**20


@dataclass(frozen=True, slots=True)
class _Line:
    """A value that is `base` at `since` (Unix seconds) and grows by `rate` a second; a gauge has rate 0."""

    base: float
    rate: float
    since: float
    kind: str

    def at(self, moment: float) -> float:
        return self.base + self.rate * max(0.0, moment - self.since)

    def before(self, moment: float) -> float:
        """Return the value extrapolated back to an earlier time."""
        return self.base + self.rate * (moment - self.since)


class SyntheticSeries:
    """Synthetic gauges and counters by name and labels. A counter stays continuous when its rate changes.

    A series is first exposed with `past` seconds of backfill, one sample a second, so that range queries work at once.
    With `stamped`, samples carry timestamps: rates are then exact however late a scrape is, but Prometheus does not
    mark such a series stale when it ends.
    """

    def __init__(self, clock: Callable[[], float] = time.time, *, past: int = 0, stamped: bool = False) -> None:
        self._clock = clock
        self._past = past
        self._stamped = stamped
        self._series: dict[_Key, _Line] = {}
        self._exposed: set[_Key] = set()
        self._lock = threading.Lock()

    def gauge(self, name: str, value: float, labels: Labels) -> None:
        """Set a gauge; NaN and infinities are exposed as such."""
        self._set(name, labels, _Line(value, 0.0, self._clock(), "gauge"))

    def counter(self, name: str, rate: float, labels: Labels) -> None:
        """Let a counter grow at `rate` a second from now on; a new one starts at `START`."""
        now = self._clock()
        with self._lock:
            before = self._series.get(_key(name, labels))
            base = COUNTER_START if before is None else before.at(now)
            self._series[_key(name, labels)] = _Line(base, rate, now, "counter")

    def drop(self, name: str | None = None, **labels: str) -> None:
        """Remove every series of this name (None: any) that has all these labels."""
        with self._lock:
            doomed = [key for key in self._series if name in (None, key[0]) and labels.items() <= dict(key[1]).items()]
            for key in doomed:
                del self._series[key]

    def exposition(self, moment: float) -> str:
        """Return all series as they stand at a moment, in the text format, grouped by name."""
        with self._lock:
            series = sorted(self._series.items())
            known = frozenset(self._exposed)
            self._exposed |= self._series.keys()
        lines: list[str] = []
        previous = None
        for (name, labels), line in series:
            if name != previous:
                lines.append(f"# TYPE {name} {line.kind}")
                previous = name
            past = () if (name, labels) in known else [moment - back for back in range(self._past, 0, -1)]
            exposed = f"{name}{_braces(labels)}"
            lines += [f"{exposed} {_number(line.before(at))} {int(at * 1000)}" for at in past]
            lines.append(f"{exposed} {_number(line.at(moment))}" + (f" {int(moment * 1000)}" if self._stamped else ""))
        return "".join(line + "\n" for line in lines)

    def _set(self, name: str, labels: Labels, line: _Line) -> None:
        with self._lock:
            self._series[_key(name, labels)] = line


def _key(name: str, labels: Labels) -> _Key:
    return name, tuple(sorted(labels.items()))


def _braces(labels: tuple[tuple[str, str], ...]) -> str:
    pairs = ",".join(f'{name}="{_escape(value)}"' for name, value in labels)
    return f"{{{pairs}}}" if pairs else ""


def _escape(text: str) -> str:
    return text.replace("\\", r"\\").replace('"', r"\"").replace("\n", r"\n")


def _number(value: float) -> str:
    if math.isnan(value):
        return "NaN"
    if math.isinf(value):
        return "+Inf" if value > 0 else "-Inf"
    return repr(value)


_MACHINE_MEMORY = 2.0**40


@dataclass(frozen=True, slots=True, kw_only=True)
class NodeUse:
    """A node, in shares of time: `cpu` is use, the pressures are PSI `some`, `waiting` is run-queue seconds per CPU."""

    cpus: int = 8
    cpu: float = 0.2
    memory: float = 0.0  # the working set in bytes
    waiting: float = 0.0
    cpu_pressure: float = 0.0
    memory_pressure: float = 0.0
    io_pressure: float = 0.0


@dataclass(frozen=True, slots=True, kw_only=True)
class PodUse:
    """A pod: `cpu` in cores, pressures as shares of time, `bandwidth` in bytes a second, cache events a second.

    What only a cAdvisor of its own measures (bandwidth, cache events) is left out while it is None.
    """

    cpu: float = 0.1
    memory: float = 0.0  # the working set in bytes
    cpu_pressure: float = 0.0
    memory_pressure: float = 0.0
    io_pressure: float = 0.0
    bandwidth: float | None = None
    llc_loads: float | None = None
    llc_misses: float | None = None


@dataclass(frozen=True, slots=True)
class PodLocation:
    """A pod and the node it runs on."""

    namespace: str
    pod: str
    node: str


class SyntheticNodeMetrics:
    """Sets node and pod metrics under the names and labels of node_exporter, the kubelet and cAdvisor.

    Values stay until they are set again or silenced.
    """

    def __init__(self, figures: SyntheticSeries, *, exporter_port: int = 9100) -> None:
        self.figures = figures
        self._port = exporter_port

    def node(self, name: str, use: NodeUse) -> None:
        """Set the node_exporter metrics of a node."""
        labels = {"instance": f"{name}:{self._port}", "job": "node-exporter"}
        for cpu in range(use.cpus):
            of_cpu = labels | {"cpu": str(cpu)}
            for mode, share in (("idle", 1.0 - use.cpu), ("user", use.cpu), ("iowait", 0.0), ("system", 0.0)):
                self.figures.counter("node_cpu_seconds_total", share, of_cpu | {"mode": mode})
            self.figures.counter("node_schedstat_running_seconds_total", use.cpu, of_cpu)
            self.figures.counter("node_schedstat_waiting_seconds_total", use.waiting, of_cpu)
        for metric, value in memory_gauges(use.memory).items():
            self.figures.gauge(metric, value, labels)
        kubelet = {"node": name, "job": "kubelet"}
        self.figures.gauge("machine_memory_bytes", _MACHINE_MEMORY, kubelet)
        self.figures.gauge("container_memory_working_set_bytes", use.memory, kubelet | {"id": "/kubepods"})
        self.figures.gauge("container_memory_total_active_file_bytes", 0.0, kubelet | {"id": "/kubepods"})
        for resource, share in _pressures(use):
            self.figures.counter(f"node_pressure_{resource}_waiting_seconds_total", share, labels)

    def pod(self, place: PodLocation, use: PodUse) -> None:
        """Set the cAdvisor metrics of a pod, both the kubelet's and those of a standalone cAdvisor."""
        group, container = self._rows(place)
        for labels in (group, container):
            self.figures.counter("container_cpu_usage_seconds_total", use.cpu, labels | {"cpu": "total"})
            self.figures.gauge("container_memory_working_set_bytes", use.memory, labels)
            for resource, share in _pressures(use):
                self.figures.counter(f"container_pressure_{resource}_waiting_seconds_total", share, labels)
        if use.bandwidth is not None:
            # Cumulative, though cAdvisor declares a gauge.
            self.figures.counter("container_memory_bandwidth_bytes", use.bandwidth, container | {"node_id": "0"})
        for event, rate in (("LLC-loads", use.llc_loads), ("LLC-load-misses", use.llc_misses)):
            if rate is not None:
                self.figures.counter("container_perf_events_total", rate, container | {"cpu": "0", "event": event})

    def indicator(self, name: str, value: float, *, namespace: str, pod: str) -> None:
        """Set a service level indicator that the pod itself exposes, such as its p99 latency in seconds."""
        self.figures.gauge(name, value, {"namespace": namespace, "pod": pod})

    def silence_node(self, name: str) -> None:
        """Remove every series of a node, including cAdvisor's."""
        self.figures.drop(instance=f"{name}:{self._port}")
        self.figures.drop(node=name)

    def silence_pod(self, namespace: str, pod: str) -> None:
        """Remove every series of a pod."""
        self.figures.drop(namespace=namespace, pod=pod)

    @staticmethod
    def _rows(place: PodLocation) -> tuple[dict[str, str], dict[str, str]]:
        # cAdvisor gives a row for the pod's own cgroup (container="") beside one for each container.
        common = {"namespace": place.namespace, "pod": place.pod, "node": place.node, "job": "kubelet"}
        path = f"/kubepods/{place.namespace}/{place.pod}"
        group = common | {"container": "", "id": path, "image": "", "name": ""}
        container = {"container": "main", "id": f"{path}/main", "image": "registry.invalid/main", "name": "main"}
        return group, common | container


def memory_gauges(used: float) -> dict[str, float]:
    """Return node_exporter's memory metrics for a large machine with a working set of `used` bytes."""
    values = {"MemTotal": _MACHINE_MEMORY, "Active": used, "Inactive_anon": 0.0, "Unevictable": 0.0}
    return {f"node_memory_{name}_bytes": value for name, value in values.items()}


def _pressures(use: NodeUse | PodUse) -> tuple[tuple[str, float], ...]:
    return ("cpu", use.cpu_pressure), ("memory", use.memory_pressure), ("io", use.io_pressure)


class Exporter:
    """A loopback HTTP server with one exposition a target; a context manager."""

    def __init__(self, port: int = 0) -> None:
        self._sources: dict[str, Source] = {}
        self._lock = threading.Lock()
        self._server = _Server(("127.0.0.1", port), _Handler)
        self._server.exporter = self
        self._thread = threading.Thread(target=self._server.serve_forever, args=(0.05,), name="exporter")

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._server.shutdown()
        self._server.server_close()
        self._thread.join()

    @property
    def address(self) -> str:
        """Host and port, as a scrape configuration wants them."""
        return f"127.0.0.1:{self._server.server_address[1]}"

    def put(self, target: str, source: Source) -> None:
        """Set what a target exposes."""
        with self._lock:
            self._sources[target] = source

    def remove(self, target: str) -> None:
        """Remove a target: its path answers 404, and its series leave `/metrics`."""
        with self._lock:
            self._sources.pop(target, None)

    def text(self, target: str | None = None) -> str | None:
        """Return what one target exposes now, or all of them together; None for an unknown one."""
        with self._lock:
            chosen = list(self._sources.values()) if target is None else [self._sources.get(target)]
        if None in chosen:
            return None
        at = time.time()
        parts = [source if isinstance(source, str) else source(at) for source in chosen if source is not None]
        return "".join(part if part.endswith("\n") or not part else part + "\n" for part in parts)


class _Server(ThreadingHTTPServer):
    daemon_threads = True
    exporter: Exporter


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: _Server

    def do_GET(self) -> None:
        known = self.path == _PREFIX or self._target() is not None
        text = self.server.exporter.text(self._target()) if known else None
        if text is None:
            self._answer(HTTPStatus.NOT_FOUND, f"nothing is exposed at {self.path}\n")
        else:
            self._answer(HTTPStatus.OK, text)

    def do_PUT(self) -> None:
        target, size = self._target(), int(self.headers.get("Content-Length", "0"))
        if target is None or not 0 <= size <= _MAX_BODY:
            self.close_connection = True
            self._answer(HTTPStatus.BAD_REQUEST, f"expected PUT {_PREFIX}/<target> with at most {_MAX_BODY} bytes\n")
            return
        self.server.exporter.put(target, self.rfile.read(size).decode())
        self._answer(HTTPStatus.OK, "")

    def do_DELETE(self) -> None:
        target = self._target()
        if target is not None:
            self.server.exporter.remove(target)
        self._answer(HTTPStatus.OK, "")

    def log_message(self, format: str, *args: object) -> None:  # noqa: A002 - the name is the base class's
        """Suppress the access log, which would grow by a line a second."""

    def _target(self) -> str | None:
        return self.path.removeprefix(_PREFIX + "/") if self.path.startswith(_PREFIX + "/") else None

    def _answer(self, status: HTTPStatus, text: str) -> None:
        body = text.encode()
        self.send_response(status)
        self.send_header("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def main() -> None:
    """Serve until interrupted."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, default=0)
    with Exporter(parser.parse_args().port) as exporter:
        print(f"http://{exporter.address}{_PREFIX}", flush=True)
        threading.Event().wait()


if __name__ == "__main__":
    main()

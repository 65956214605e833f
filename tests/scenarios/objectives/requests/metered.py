"""Counts the requests of a simulated cluster's pods in a real Prometheus, in the cluster's virtual time.

Bayplan's queries for latency go to that server with their text unchanged. The load of nodes and pods stays simulated.
"""

import math
import struct
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass, field, replace

import numpy as np
import pytest

from bench.loads.remote_write import encode_labels, encode_samples, receiving_prometheus, write_encoded
from controlplane.processes import RunSandbox
from policies.model.signals import Prometheus
from simulator.cluster import SimulatedCluster
from simulator.prometheus import SimulatedPrometheus
from simulator.samples import RunningPod, running
from sources.prometheus.client import PrometheusSource
from sources.prometheus.responses import Series
from sources.signals.objectives.latency_queries import title_of
from tests.scenarios.objectives.requests.exporters import Exporter, Kind, Labels

_EARLIER = 60_000_000  # seconds; virtual time may be in the future, from which Prometheus 3 takes no samples
_P99_IN_DEVIATIONS = 2.326  # of a normal distribution
(_STALE,) = struct.unpack("<d", struct.pack("<Q", 0x7FF0000000000002))  # the NaN with which Prometheus ends a series


@dataclass(frozen=True)
class Requests:
    """Requests of one kind to one pod. They arrive at random, and their durations are log-normal.

    `p99` is in seconds. `spread` is the standard deviation of the durations' logarithm: with 0.5, the median is a
    third of the p99. `labels` are added to the exporter's, or replace them.
    """

    exporter: Exporter
    per_second: float
    p99: float
    kind: Kind = Kind.USER
    spread: float = 0.5
    labels: Labels = field(default_factory=dict)


Traffic = Callable[[RunningPod, float], Iterable[Requests]]
"""Returns the requests of a Ready pod, given the p99 that the simulator finds for it on its node."""


def probes_and_streams(exporter: Exporter) -> list[Requests]:
    """Return slow requests that say nothing about the users' latency, as far as the exporter's labels tell them."""
    candidates = [
        Requests(exporter, per_second=0.2, p99=0.8, kind=Kind.PROBE),
        Requests(exporter, per_second=0.1, p99=0.9, kind=Kind.SCRAPE),
        Requests(exporter, per_second=0.3, p99=200, kind=Kind.WEBSOCKET),
        Requests(exporter, per_second=0.1, p99=200, kind=Kind.EVENT_STREAM),
    ]
    like_users = exporter.labels[Kind.USER]
    return [requests for requests in candidates if exporter.labels.get(requests.kind, like_users) != like_users]


class _Histogram:
    """The counters of one set of labels."""

    def __init__(self, exporter: Exporter, labels: Labels) -> None:
        bounds = [*map(exporter.bound_format.format, exporter.bounds), "+Inf"]
        buckets = [{"__name__": f"{exporter.metric}_bucket", "le": bound} for bound in bounds]
        names = [*buckets, {"__name__": f"{exporter.metric}_count"}]
        self._series = [encode_labels({**labels, **name}) for name in names]
        self._bounds = np.array([*exporter.bounds, math.inf]) * exporter.unit
        self._counts = np.zeros(len(self._bounds))

    def observe(self, durations: np.ndarray) -> None:
        self._counts += np.searchsorted(np.sort(durations), self._bounds, side="right")

    def samples(self) -> Iterator[tuple[bytes, float]]:
        counts = self._counts.tolist()
        return zip(self._series, [*counts, counts[-1]], strict=True)


class Meter:
    """Scrapes the Ready pods whose profile has a latency.

    `p99` has each such pod's true p99 at the last scrape, by `namespace/name`. `worst_p99` has each app's highest.
    """

    def __init__(self, cluster: SimulatedCluster, url: str, traffic: Traffic, *, interval: float, seed: int) -> None:
        self.url = url
        self.p99: dict[str, float] = {}
        self.worst_p99: dict[str, float] = defaultdict(float)
        self._cluster = cluster
        self._traffic = traffic
        self._interval = interval
        self._random = np.random.default_rng(seed)
        self._histograms: dict[tuple[str, frozenset], _Histogram] = {}
        self._stopped = False
        self._scrape()

    def stop(self) -> None:
        """Scrape no more, although the clock may go on."""
        self._stopped = True

    def _scrape(self) -> None:
        if self._stopped:
            return
        self._cluster.clock.call_after(self._interval, self._scrape)
        self.p99 = {}
        scraped = {}
        for pod, p99 in self._serving_pods():
            self.p99[pod.name] = p99
            self.worst_p99[pod.app] = max(self.worst_p99[pod.app], p99)
            for requests in self._traffic(pod, p99):
                labels = _labels_of(pod, requests)
                key = (requests.exporter.metric, frozenset(labels.items()))
                if key not in scraped:
                    scraped[key] = self._histograms.get(key) or _Histogram(requests.exporter, labels)
                scraped[key].observe(self._draw(requests))
        ended = [histogram for key, histogram in self._histograms.items() if key not in scraped]
        self._histograms = scraped
        self._write(ended)

    def _serving_pods(self) -> Iterator[tuple[RunningPod, float]]:
        manifests = list(self._cluster.server.peek("pods"))
        ready = set(running(filter(_is_ready, manifests)))
        pods = running(manifests)
        demands = self._cluster.scraper.demands(pods, self._cluster.clock.now())
        for pod, demand in zip(pods, demands, strict=True):
            if pod in ready and demand.latency is not None:
                yield pod, demand.latency

    def _draw(self, requests: Requests) -> np.ndarray:
        """Return the duration of each request since the last scrape."""
        count = self._random.poisson(requests.per_second * self._interval)
        deviations = self._random.standard_normal(count) - _P99_IN_DEVIATIONS
        return requests.p99 * np.exp(requests.spread * deviations)

    def _write(self, ended: list[_Histogram]) -> None:
        now = self._cluster.clock.now()
        samples = [sample for histogram in self._histograms.values() for sample in histogram.samples()]
        samples += [(series, _STALE) for histogram in ended for series, _ in histogram.samples()]
        # Most buckets hold the same count as their neighbours, so each count is encoded once.
        encoded = {value: encode_samples([(now - _EARLIER, value)]) for value in {value for _, value in samples}}
        if samples:
            write_encoded(self.url, (series + encoded[value] for series, value in samples))


def _is_ready(pod: dict) -> bool:
    conditions = pod.get("status", {}).get("conditions", ())
    return any(condition["type"] == "Ready" and condition["status"] == "True" for condition in conditions)


def _labels_of(pod: RunningPod, requests: Requests) -> dict[str, str]:
    exporter = requests.exporter
    target = {"job": pod.app, "instance": f"{pod.short_name}:9090"}
    pod_labels = dict(zip(exporter.pod_labels, pod.name.split("/"), strict=True))
    return {**target, **exporter.labels[requests.kind], **pod_labels, **requests.labels}


def _asks_for_latency(query: str) -> bool:
    """The queries for `sensitive` have titles too, but CPU pressure is simulated."""
    title = title_of(query)
    return title is not None and not title.startswith("cpu.")


def _in_virtual_time(query: str, answer: Iterable[Series]) -> list[Series]:
    later = _EARLIER if title_of(query).endswith(" times") else 0  # these values are times too
    return [
        series._replace(times=np.add(series.times, _EARLIER), values=np.add(series.values, later)) for series in answer
    ]


@contextmanager
def metered(cluster: SimulatedCluster, traffic: Traffic, *, interval: float = 60, seed: int = 1) -> Iterator[Meter]:
    """Start a Prometheus on a free loopback port. Within the block, it answers the cluster's queries for latency."""
    simulated_instant = SimulatedPrometheus.instant
    simulated_range = SimulatedPrometheus.range
    with (
        RunSandbox() as sandbox,
        receiving_prometheus(sandbox) as server,
        closing(PrometheusSource(Prometheus.model_validate({"url": server.url, "timeout": "30s"}))) as real,
        pytest.MonkeyPatch.context() as patch,
    ):

        def instant(simulated, query, at):
            if not _asks_for_latency(query):
                return simulated_instant(simulated, query, at)
            return _in_virtual_time(query, real.instant(query, at - _EARLIER))

        def over_span(simulated, query, span):
            if not _asks_for_latency(query):
                return simulated_range(simulated, query, span)
            earlier = replace(span, start=span.start - _EARLIER, end=span.end - _EARLIER)
            return _in_virtual_time(query, real.range(query, earlier))

        patch.setattr(SimulatedPrometheus, "instant", instant)
        patch.setattr(SimulatedPrometheus, "range", over_span)
        meter = Meter(cluster, server.url, traffic, interval=interval, seed=seed)
        try:
            yield meter
        finally:
            meter.stop()

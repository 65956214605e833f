"""A real Prometheus into which a test writes histograms, and Bayplan's reader for them.

The tests of a module share the server. A label, which the policy's selector matches, keeps their series apart.
"""

import math
import re
import shutil
import subprocess
from bisect import bisect_left
from contextlib import closing
from dataclasses import replace
from functools import cache

import numpy as np
import promql_parser
import pytest

from bench.loads.remote_write import encode_native, encode_samples, receiving_prometheus, write
from controlplane.processes import RunSandbox
from policies.model.objectives import parse_objective
from policies.objectives.latency_objectives import WorkloadObjective
from simulator.prometheus import SequentialQueries
from sources.prometheus.responses import QueryRefused
from sources.signals.objectives.latency import LatencyReader
from sources.signals.objectives.latency_queries import title_of
from sources.signals.objectives.latency_readings import VALUE
from sources.signals.prometheus.reader import PrometheusReader
from sources.signals.reader import Inventory
from tests.backfilled import Undated
from tests.builders import make_pod
from tests.latency_objectives import LINE, policy_with

NOW = 1_740_000_000.0  # in the past, since Prometheus 3 refuses samples from the future
OTEL = "http_server_request_duration_seconds"
ISTIO = "istio_request_duration_milliseconds"
BOUNDS = (0.1, 0.25, 0.5, 10)
FAST = 0.05
SLOW = 0.4
_DOT = "_DOT_"
_QUOTED_LABEL = re.compile(r'(?<![=~])"(\w+(\.\w+)+)"(?=[=!,)])')
_SCRAPES = NOW + np.arange(-600, 121, 15) - 3


@cache
def is_prometheus_3():
    """Return whether the Prometheus on PATH has labels with dots and native histograms with custom buckets."""
    if not (program := shutil.which("prometheus")):
        return False
    said = subprocess.run([program, "--version"], capture_output=True, text=True, check=True)
    return "version 2." not in said.stdout + said.stderr


def scraped(pod, namespace="shop"):
    """Return the labels that the Prometheus Operator gives a pod's series."""
    return {"namespace": namespace, "pod": pod, "job": "pods", "instance": f"{pod}:9090"}


def resource(pod, namespace="shop"):
    """Return the resource attributes that name a pod."""
    return {"k8s_namespace_name": namespace, "k8s_pod_name": pod}


class _RecordingSource(Undated):
    """Notes each query's title. It refuses those that hold the text `refused`.

    With `takes_dotted_labels`, Prometheus 2 imitates version 3: a quoted label is stored under a name without dots.
    """

    def __init__(self, settings):
        super().__init__(settings)
        self.titles = []
        self.refused = None
        self.takes_dotted_labels = False
        self.lowers_case = False  # as Azure may

    def stored_name(self, label):
        return label if is_prometheus_3() else label.replace(".", _DOT)

    def instant(self, query, at):
        return self._returned(super().instant(self._checked(query), at))

    def range(self, query, span):
        return self._returned(super().range(self._checked(query), span))

    def _checked(self, query):
        self.titles.append(title_of(query))
        if self.refused and self.refused in query:
            raise QueryRefused(400, "not supported")
        if not self.takes_dotted_labels:
            return query
        promql_parser.parse(query)
        return query if is_prometheus_3() else _QUOTED_LABEL.sub(lambda found: found[1].replace(".", _DOT), query)

    def _returned(self, answer):
        case = str.lower if self.lowers_case else str
        return [
            series._replace(labels={label.replace(_DOT, "."): case(value) for label, value in series.labels.items()})
            for series in answer
        ]


def _scrapes(since=-math.inf, until=math.inf):
    return [at for at in _SCRAPES.tolist() if since <= at - NOW <= until]


class Store:
    """The series of one test. Times are seconds from `NOW`."""

    def __init__(self, url, case):
        self._url = url
        self._case = case
        self.source = _RecordingSource(self._policy().signals.prometheus)
        self.use_histograms()

    def _policy(self, **settings):
        prometheus = {"url": self._url, "selector": f'case="{self._case}"', "timeout": "30s"}
        return policy_with(signals={"prometheus": prometheus}, **settings)

    def use_histograms(self, **histograms):
        """Start a new reader, whose policy has these histograms."""
        policy = self._policy(objectives={"histograms": histograms})
        self._reader = LatencyReader(policy, self.source, SequentialQueries())

    def pod_pressure(self, *, limited):
        """Return the pods' CPU pressure, as the preset reads it."""
        policy = self._policy(preset="recommended-v2")
        reader = PrometheusReader(policy, self.source, Inventory, asker=SequentialQueries())
        return reader.pod_pressure(NOW, span=0.0, limited=limited)

    def series(self, metric, labels, *, per_second=0.0, **span):
        """Write a counter."""
        moments = _scrapes(**span)
        samples = encode_samples((at, 1 + per_second * (at - moments[0])) for at in moments)
        self._write(metric, labels, samples)

    def native(self, metric, labels, takes, *, schema=3, bounds=(), per_second=20, **span):
        """Write such requests to a native histogram. It is exponential, unless it has `bounds`."""
        moments = _scrapes(**span)
        bucket = bisect_left(bounds, takes) if bounds else math.ceil(math.log2(takes) * 2**schema)
        shape = {"schema": -53 if bounds else schema, "first": bucket, "bounds": bounds}
        samples = (encode_native(at, [1 + per_second * (at - moments[0])], **shape) for at in moments)
        self._write(metric, labels, b"".join(samples))

    def _write(self, metric, labels, samples):
        stored = {self.source.stored_name(label): value for label, value in labels.items()}
        write(self._url, [({"__name__": metric, "case": self._case, **stored}, samples)])

    def histogram(self, metric, labels, takes, *, bounds=BOUNDS, per_second=20, spelling="{:.12g}", **span):
        """Write requests that all take the same time, in the unit of the bounds."""
        for bound in (*bounds, math.inf):
            bucket = labels | {"le": "+Inf" if math.isinf(bound) else spelling.format(bound)}
            self.series(f"{metric}_bucket", bucket, per_second=per_second * (takes <= bound), **span)

    def read(self, *pods, line=LINE, workload="web", later=0, **pod_fields):
        """Return the reading of a workload in the namespace `shop`."""
        made = [make_pod(name, namespace="shop", uid=name, owner=None, labels={}) for name in pods or ["web-0"]]
        by_name = {str(pod): replace(pod, **{"created_at": NOW - 3600} | pod_fields) for pod in made}
        workload_objectives = {f"shop/{workload}": WorkloadObjective(by_name, parse_objective(line))}
        self.source.titles.clear()
        return self._reader.read(workload_objectives, np.array([NOW + later - 15, NOW + later]), whole=True)[
            f"shop/{workload}"
        ]


def verdicts(reading, objective=0.25):
    """Return `met`, `missed` or None for each pod."""
    if reading.cells is None:
        return []
    newest = reading.cells[:, -1, VALUE].tolist()
    return [None if math.isnan(value) else "missed" if value > objective else "met" for value in newest]


@pytest.fixture(scope="module")
def prometheus_url():
    flags = [] if is_prometheus_3() else ["--enable-feature=native-histograms"]
    with RunSandbox() as sandbox, receiving_prometheus(sandbox, "prometheus", *flags) as server:
        yield server.url


@pytest.fixture
def store(prometheus_url, request):
    made = Store(prometheus_url, request.node.name.encode().hex())
    with closing(made.source):
        yield made

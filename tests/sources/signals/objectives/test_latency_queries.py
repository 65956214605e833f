"""What a real Prometheus makes of the queries for objectives in one line. Each pod is one case."""

import math
from contextlib import closing

import pytest

from policies.rules.analysis import analyse_signals
from sources.signals.prometheus.reader import PrometheusReader
from tests.backfilled import Undated, prometheus_with
from tests.builders import NOW, make_resources
from tests.latency_objectives import LINE, annotated, inventory_for, policy_with

pytestmark = [pytest.mark.promtool, pytest.mark.slow]
PAST = 1200
ISTIO = "istio_request_duration_milliseconds", 'reporter="destination",', 1000
LINKERD = "response_latency_ms", 'direction="inbound",', 1000
OTEL = "http_server_request_duration_seconds", "", 1
MICROMETER = "http_server_requests_seconds", "", 1
USUAL = 'namespace="default",pod="POD"'
RESOURCE = 'k8s_namespace_name="default",k8s_pod_name="POD"'


def series(metric, labels, value, *, every=15, until=PAST, cluster="ours"):
    text = f'{metric}{{{labels},cluster="{cluster}"}}'
    return [f"{text} {value(at)} {NOW - PAST + at - 3}" for at in range(0, until + 1, every)]


def histogram(kind=ISTIO, labels=USUAL, *, rate=20, slow=None, bounds=(0.1, 0.25, 0.5, 10), **scrapes):
    """Return requests of 50 ms, and of 400 ms. `slow` counts those by time; by default all are slow."""
    name, own, scale = kind
    fast = (lambda at: rate * at - slow(at)) if slow else lambda _: 0
    return [
        line
        for bound in (*bounds, math.inf)
        for line in series(
            f"{name}_bucket",
            f'{own}{labels},le="{"+Inf" if bound == math.inf else bound * scale}"',
            fast if bound < 0.4 else lambda at: rate * at,
            **scrapes,
        )
    ]


def healthy(*kind, **more):
    return histogram(*kind, slow=lambda _: 0, **more)


def cgroup(waits, *, periods=None, cores=0.2, **scrapes):
    rates = {"pressure_cpu_waiting_seconds": waits, "cpu_cfs_throttled_periods": periods, "cpu_usage_seconds": cores}
    each = ((name, float(rate)) for name, rate in rates.items() if rate is not None)
    return [line for name, rate in each for line in series(f"container_{name}_total", USUAL, rate.__mul__, **scrapes)]


def twice(**more):
    return [line for job in "ab" for line in histogram(ISTIO, f'{USUAL},job="{job}"', **more)]


# The series, and then the value, its range and whether the miss lasts; or why there is no value.
MISSES, MEETS = (0.482, 60, True), (0.099, 60, False)
CASES = {
    "istio": (histogram(), MISSES),
    "linkerd": (histogram(LINKERD), MISSES),
    "micrometer": (histogram(MICROMETER), MISSES),
    "beyla": (histogram(OTEL, f'{RESOURCE},namespace="beyla",pod="beyla-x"'), MISSES),
    "pushed": (histogram(OTEL, RESOURCE, every=60), (0.482, 150, True)),
    "target-info": (
        histogram(OTEL, 'job="j",instance="i"')
        + series("target_info", f'job="j",instance="i",{RESOURCE}', lambda _: 1),
        MISSES,
    ),
    "older-conventions": (histogram(("http_server_duration_milliseconds", "", 1000), RESOURCE), MISSES),
    "micrometer-otlp": (
        histogram(("http_server_requests_milliseconds", "", 1000), 'job="m",instance="i"')
        + series("target_info", f'job="m",instance="i",{RESOURCE}', lambda _: 1),
        MISSES,
    ),
    "beyla-grpc": (histogram(("rpc_server_duration_seconds", "", 1), RESOURCE), MISSES),
    "only-infinity": (histogram(MICROMETER, bounds=()), "has no buckets but +Inf"),
    "named": (histogram(("rpc_time", "", 1e6)), MISSES),
    "pod-name": (histogram(ISTIO, 'namespace="default",pod_name="POD"'), MISSES),
    "prefixed": (histogram(ISTIO, 'kubernetes_namespace="default",kubernetes_pod_name="POD"'), MISSES),
    "exported": (histogram(ISTIO, 'exported_namespace="default",exported_pod="POD",pod="collector"'), MISSES),
    "every-30s": (histogram(every=30), MISSES),
    "every-2m": (histogram(every=120), (0.482, 150, True)),
    "one-a-second": (histogram(rate=1), (0.482, 300, True)),
    "for-two-minutes": (histogram(slow=lambda at: 20 * max(0, at - PAST + 120)), MISSES),
    "burst": (histogram(slow=lambda at: 90 * (at >= PAST - 30)), (0.396, 60, False)),
    "quiet-burst": (histogram(rate=1, slow=lambda at: 10 * (at >= PAST - 240)), (0.328, 300, False)),
    "two-slow-requests": (histogram(rate=5.6, slow=lambda at: 2 * (at // 60)), (0.0998, 60, False)),
    "two-sources": (healthy() + histogram(MICROMETER), MEETS),
    "idle-mesh": (histogram(rate=0) + healthy(MICROMETER), MEETS),
    "as-client": (healthy() + histogram((ISTIO[0], 'reporter="source",', 1000)), MEETS),
    "admin-port": (healthy(LINKERD) + histogram(LINKERD, f'{USUAL},target_port="4191"'), MEETS),
    "actuator": (healthy(MICROMETER) + histogram(MICROMETER, f'{USUAL},uri="/actuator/health"'), MEETS),
    "other-cluster": (healthy() + histogram(cluster="theirs"), MEETS),
    "ends-at-objective": (histogram(bounds=(0.1, 0.25)), (0.2525, 60, True)),
    "ends-early": (histogram(bounds=(0.1,)), "its histogram ends at 100 ms"),
    "rare": (histogram(rate=0.5), "too few requests: p99 needs 250"),
    "scraped-twice": (twice(rate=0.5), "too few requests"),
    "stale": (histogram(until=PAST - 75), "no fresh samples"),
    "absent": ([], "no latency histogram"),
    "sensitive": (cgroup(0.3, periods=0, cores=0.9), (0.3, 60, True)),
    "sensitive-every-1m": (cgroup(0.3, every=60), (0.3, 150, True)),
    "sensitive-well": (cgroup(0.04, periods=5), (0.04, 60, False)),
    "sensitive-throttled": (cgroup(0.3, periods=4), "own CPU limit"),
    "sensitive-at-limit": (cgroup(0.3, cores=0.9), "own CPU limit"),
    "sensitive-no-psi": (cgroup(0), "a kernel with PSI"),
    "sensitive-allow-list": (cgroup(None), "add that metric to the scraper's allow-list"),
    "sensitive-not-scraped": ([], "scrape the kubelets"),
}


@pytest.fixture(scope="module")
def address(tmp_path_factory):
    folder = tmp_path_factory.mktemp("prometheus")
    lines = (line.replace("POD", pod) for pod, (some, _) in CASES.items() for line in some)
    with prometheus_with(lines, folder) as at:
        yield at


@pytest.fixture(scope="module")
def measured(address):
    policy = policy_with(
        signals={"prometheus": {"url": address, "selector": 'cluster="ours"', "timeout": "30s"}},
        objectives={"histograms": {"rpc": {"metric": "rpc_time", "unit": "us"}}},
    ).without_load()
    lines = {pod: "sensitive" if pod.startswith("sensitive") else LINE for pod in CASES}
    cluster = annotated(lines, limits=make_resources(cpu=1000))
    inventory = inventory_for(cluster, policy)
    with closing(PrometheusReader(policy, Undated(policy.signals.prometheus), lambda: inventory)) as reader:
        history = reader.history(NOW, span=policy.history_span)
    found = dict(history.unmeasured)
    for one in analyse_signals(cluster, history, records=(), policy=policy).objectives:
        grid, lasting = history.slos[one.slo.name], {*map(str, one.lasting())}
        for pod, row in grid.row.items():
            found.setdefault(pod, (grid.newest(pod), history.slo_ranges[one.slo.name][row, -1], pod in lasting))
    return found


@pytest.mark.parametrize("pod", CASES)
def test_what_is_measured(pod, measured):
    found, expected = measured[f"default/{pod}"], CASES[pod][1]

    assert expected in found if isinstance(expected, str) else found == pytest.approx(expected, abs=0.001)

"""What the buckets of a real Prometheus prove, and how it is worded."""

import math
from dataclasses import replace
from statistics import NormalDist

import numpy as np
import pytest

from policies.model.objectives import parse_objective
from policies.objectives.latency_objectives import find_objectives
from policies.rules.analysis import analyse_signals
from policies.rules.objectives.declared import declared_objectives
from policies.values.signals import SignalHistory
from sources.signals.objectives.buckets import proven_values
from sources.signals.objectives.latency_readings import VALUE, with_readings
from tests.builders import NOW
from tests.latency_objectives import LINE, annotated, policy_with
from tests.scenarios.objectives.requests.exporters import MICROMETER
from tests.sources.signals.stored_histograms import FAST, OTEL, SLOW, scraped, verdicts

pytestmark = [pytest.mark.promtool, pytest.mark.slow]
LIKE_LINKERD = (0.1, 0.2, 0.3, 0.4, 0.5)


@pytest.mark.parametrize(
    ("bounds", "takes", "expected"),
    [
        (LIKE_LINKERD, 0.19, "met"),
        (LIKE_LINKERD, 0.21, None),
        (LIKE_LINKERD, 0.29, None),
        (LIKE_LINKERD, 0.31, "missed"),
        ((0.1, 0.25, 0.5), 0.249, "met"),
        ((0.1, 0.25, 0.5), 0.251, "missed"),
        ((0, 5, 10), 0.01, None),
        (MICROMETER.bounds, 0.24, "met"),
        (MICROMETER.bounds, 0.247, None),
        (MICROMETER.bounds, 0.27, "missed"),
    ],
)
def test_only_a_bucket_on_one_side_of_the_objective_decides(store, bounds, takes, expected):
    store.histogram(OTEL, scraped("web-0"), takes, bounds=bounds)

    assert verdicts(store.read()) == [expected]


def test_an_estimate_within_the_objective_is_no_proof_either(store):
    store.histogram(OTEL, scraped("web-0"), FAST, bounds=LIKE_LINKERD, per_second=98.9)
    store.histogram(OTEL, scraped("web-0") | {"http_route": "/slow"}, 0.29, bounds=LIKE_LINKERD, per_second=1.1)

    assert verdicts(store.read()) == [None]


def test_a_bound_that_the_message_offers_decides(store):
    store.histogram(OTEL, scraped("web-0"), 0.247, bounds=MICROMETER.bounds)

    assert "choose 246.065832ms or 268.435456ms as the objective, or add a bound at 250 ms" in store.read().lack
    assert verdicts(store.read(line="p99 <= 246.065832ms"), 0.246065832) == ["missed"]
    assert verdicts(store.read(line="p99 <= 268.435456ms"), 0.268435456) == ["met"]


def test_a_miss_in_a_wide_bucket_is_not_exaggerated(store):
    store.histogram(OTEL, scraped("web-0"), 0.26, bounds=(0.25, 60))

    assert store.read().cells[0, -1, VALUE] == 0.625


@pytest.mark.parametrize("spread", [0.4, 0.65, 1.0])
@pytest.mark.parametrize("p99", [0.12, 0.171, 0.275, 0.3, 0.4])
def test_the_place_within_a_bucket_is_closer_to_the_truth_than_prometheus_estimate(p99, spread):
    bounds = (0.1, 0.25, 0.5, 1)
    logs = NormalDist(math.log(p99) - 2.326 * spread, spread)
    by_prometheus = np.interp(0.99, [logs.cdf(math.log(bound)) for bound in bounds], bounds)

    (value,) = proven_values(np.array([[by_prometheus]]), bounds, parse_objective(LINE)).values[0]

    assert value == pytest.approx(p99, rel=0.2)
    assert abs(value - p99) < abs(by_prometheus - p99)


def test_two_spellings_of_a_bound_are_one_bound(store):
    for replica, spelling in {"a": "{:g}", "b": "{:.1f}"}.items():
        labels = scraped("web-0") | {"prometheus_replica": replica}
        store.histogram(OTEL, labels, 0.7, bounds=(0.5, 1, 2), spelling=spelling)
        store.histogram(
            OTEL, labels | {"http_route": "/slow"}, 1.5, bounds=(0.5, 1, 2), spelling=spelling, per_second=1
        )

    assert verdicts(store.read(line="p99 <= 1s"), 1) == ["missed"]


def test_a_bound_that_some_routes_lack_proves_nothing(store):
    store.histogram(OTEL, scraped("web-0") | {"http_route": "/a"}, 0.15, bounds=(0.1, 0.25, 0.5))
    store.histogram(OTEL, scraped("web-0") | {"http_route": "/b"}, 0.15, bounds=(0.1, 0.5))

    assert verdicts(store.read()) == [None]


def test_each_pod_of_a_rollout_is_judged_by_its_own_buckets_at_once(store):
    store.histogram(OTEL, scraped("web-0"), 0.26, bounds=(0.1, 0.25, 0.5))
    store.histogram(OTEL, scraped("web-1"), 0.15, bounds=(0.1, 0.5))
    store.histogram(OTEL, scraped("web-2"), 0.15, bounds=(0.2, 0.5))
    store.read("web-0")

    assert verdicts(store.read("web-0", "web-1", "web-2", later=15)) == ["missed", None, "met"]
    assert store.source.titles.count("opentelemetry bounds") == 1
    store.read("web-0", "web-1", "web-2", later=30)
    assert store.source.titles == ["opentelemetry times", "opentelemetry p99"]


def analysed(reading):
    """Return the analysis of a reading whose first pod is the bare pod `shop/web-0`."""
    policy = policy_with()
    cluster = annotated({"web-0": LINE}, namespace="shop")
    history = SignalHistory(times=np.array([NOW - 15, NOW]), step=15)
    history = with_readings(history, find_objectives(cluster, policy), {"shop/web-0": reading})
    return analyse_signals(cluster, history, records=(), policy=policy)


@pytest.mark.parametrize(
    ("takes", "words"),
    [(FAST, "at most 100"), (SLOW, "between 250 and 500"), (3, "between 500 and 10,000"), (60, "over 10,000")],
)
def test_a_percentile_is_stated_as_its_bucket(store, takes, words):
    store.histogram(OTEL, scraped("web-0"), takes)

    (objective,) = analysed(store.read()).objectives

    (pod,) = objective.subjects[0].pods
    assert objective.describe(objective.verdicts.average[0], pod) == f"p99 {words} ms against 250"


def test_a_service_says_that_some_replicas_are_undecided(store):
    store.histogram(OTEL, scraped("web-0"), FAST, bounds=LIKE_LINKERD)
    store.histogram(OTEL, scraped("web-1"), 0.21, bounds=LIKE_LINKERD)
    reading = store.read("web-0", "web-1")
    reading = replace(reading, cells=reading.cells[:1])

    seen = analysed(reading)

    assert not seen.unmeasured
    problem = declared_objectives(seen)["shop/web-0"].problem
    assert problem.startswith("some replicas are not measured: p99 is in the bucket from 200 to 300 ms")


@pytest.mark.parametrize(
    ("users", "probes", "expected"),
    [(0.4, FAST, "missed"), (0.2, FAST, "met"), (FAST, 1.2, "met"), (0.2, 1.2, None)],
)
def test_fastapis_fine_histogram_decides_within_a_bucket_of_the_coarse_one(store, users, probes, expected):
    fine = "http_request_duration_highr_seconds"
    for handler, takes in {"/orders": users, "/health": probes}.items():
        labels = scraped("web-0") | {"handler": handler}
        store.histogram("http_request_duration_seconds", labels, takes, bounds=(0.1, 0.5, 1))
        store.histogram(fine, scraped("web-0") | {"worker": handler}, takes, bounds=(0.1, 0.25, 0.5, 1, 1.5))

    reading = store.read()

    assert (verdicts(reading), bool(reading.undecided)) == ([expected], expected is None)


def test_fastapis_fine_histogram_does_not_measure_a_service_by_its_probes(store):
    store.histogram("http_request_duration_seconds", scraped("web-0") | {"handler": "/health"}, SLOW)
    store.histogram("http_request_duration_highr_seconds", scraped("web-0"), SLOW)

    assert "too few requests" in store.read().lack

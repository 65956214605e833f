"""Native histograms in a real Prometheus. Those with custom buckets need version 3 on PATH."""

import pytest

from tests.sources.signals.stored_histograms import (
    BOUNDS,
    FAST,
    ISTIO,
    OTEL,
    SLOW,
    is_prometheus_3,
    resource,
    scraped,
    verdicts,
)

pytestmark = [pytest.mark.promtool, pytest.mark.slow]
WEB = scraped("web-0")
KINDS = {"exponential": {}} | ({"custom": {"bounds": BOUNDS}} if is_prometheus_3() else {})
each_kind = pytest.mark.parametrize("kind", KINDS.values(), ids=KINDS)


@each_kind
def test_each_pod_is_judged_without_its_probes(store, kind):
    store.native(OTEL, WEB, FAST, **kind)
    store.native(OTEL, WEB | {"http_route": "/healthz"}, 3, **kind)
    store.native(OTEL, scraped("web-1"), SLOW, **kind)
    store.native(OTEL, scraped("web-2"), 60, **kind)

    assert verdicts(store.read("web-0", "web-1", "web-2", "web-3")) == ["met", "missed", "missed", None]


@each_kind
@pytest.mark.parametrize(
    ("how", "said"),
    [({"per_second": 0.5}, "too few requests"), ({"per_second": 0}, "too few requests"), ({"until": -75}, "no fresh")],
)
def test_too_few_or_stale_requests_prove_nothing(store, kind, how, said):
    store.native(OTEL, WEB, SLOW, **kind, **how)

    reading = store.read()

    assert verdicts(reading) == [None]
    assert said in reading.lack


@each_kind
def test_a_quiet_pod_is_measured_over_a_longer_range(store, kind):
    store.native(OTEL, WEB, SLOW, per_second=1, **kind)

    assert verdicts(store.read()) == ["missed"]


@each_kind
@pytest.mark.parametrize("takes", [0.195, 0.205])
def test_an_objective_inside_a_bucket_is_neither_met_nor_missed(store, kind, takes):
    store.native(OTEL, WEB, takes, **kind)

    reading = store.read(line="p99 <= 200ms")

    assert verdicts(reading) == [None]
    assert "does not show whether it is within 200 ms" in reading.lack


@each_kind
def test_a_bucket_that_fills_after_the_search_is_seen_at_once(store, kind):
    store.native(OTEL, WEB, FAST, **kind)
    store.native(OTEL, WEB | {"http_route": "/new"}, SLOW, since=10, **kind)

    assert [verdicts(store.read(later=later)) for later in (0, 60)] == [["met"], ["missed"]]


def test_buckets_that_merge_after_the_search_prove_no_miss(store):
    for takes in (0.14, 0.19, 0.2, 0.22, 0.24):
        store.native(OTEL, WEB | {"http_route": f"/{takes}"}, takes, per_second=20 if takes == 0.14 else 0.001)
    store.native(OTEL, WEB | {"http_route": "/coarse"}, 0.14, schema=0, since=10)

    assert [verdicts(store.read(line="p99 <= 200ms", later=later), 0.2) for later in (0, 60)] == [["met"], [None]]


@each_kind
def test_the_buckets_of_a_fast_service_are_not_read_again(store, kind):
    store.native(OTEL, WEB, FAST, **kind)
    store.read()

    assert verdicts(store.read(later=15)) == ["met"]
    assert store.source.titles == ["opentelemetry+native times", "opentelemetry+native p99"]


@each_kind
def test_both_kinds_and_two_scrapers_do_not_add_up_to_enough_requests(store, kind):
    store.histogram(OTEL, WEB, SLOW, per_second=0.5)
    for job in "ab":
        store.native(OTEL, WEB | {"job": job}, SLOW, per_second=0.5, **kind)

    assert "too few requests" in store.read().lack


def test_a_native_histogram_decides_only_what_its_classic_twin_cannot(store):
    store.histogram(OTEL, WEB, SLOW, bounds=(0.1, 0.5))
    store.native(OTEL, WEB, SLOW)

    assert verdicts(store.read()) == ["missed"]
    assert verdicts(store.read(line="p99 <= 500ms"), 0.5) == ["met"]
    assert store.source.titles == ["opentelemetry times", "opentelemetry p99"]


def test_only_served_requests_count_in_the_histograms_own_unit(store):
    store.native(ISTIO, WEB | {"reporter": "destination"}, 50)
    store.native(ISTIO, WEB | {"reporter": "source"}, 400)

    assert verdicts(store.read()) == ["met"]


def test_a_store_without_native_histograms_is_sent_no_function_for_them(store):
    store.source.refused = "histogram_count"
    store.histogram(OTEL, WEB, SLOW, per_second=0.5)
    store.series(OTEL, WEB | {"quantile": "0.99"})
    store.series("http_request_duration_seconds", WEB)

    assert "too few requests" in store.read().lack


def test_an_unknown_native_histogram_is_named_and_can_be_added(store):
    store.native("shop_request_duration_seconds", WEB, SLOW)
    assert "{metric: shop_request_duration_seconds}" in store.read().lack

    store.use_histograms(own={"metric": "shop_request_duration_seconds"})

    assert verdicts(store.read()) == ["missed"]


@each_kind
def test_target_info_may_name_the_pod(store, kind):
    pushed = {"job": "shop/web", "instance": "a"}
    store.native(OTEL, pushed, SLOW, **kind)
    store.series("target_info", pushed | resource("web-0"))

    # Prometheus 2.42 cannot join a native histogram to another series.
    assert verdicts(store.read()) == (["missed"] if is_prometheus_3() else [])

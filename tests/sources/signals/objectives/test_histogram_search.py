"""Which histograms are found in a real Prometheus, and what is said where none can be read."""

import re

import promql_parser
import pytest
import yaml

from sources.signals.objectives.latency_queries import DOTTED_RESOURCE_LABELS, PodPatterns, histograms
from tests.latency_objectives import policy_with
from tests.sources.signals.stored_histograms import FAST, ISTIO, OTEL, SLOW, resource, scraped, verdicts

pytestmark = [pytest.mark.promtool, pytest.mark.slow]
PUSHED = {"job": "shop/web", "instance": "a"}
K8S_MONITORING = {"pod": "web-0", "instance": "shop-web-0", "destination_workload_namespace": "shop"}


@pytest.mark.parametrize(
    ("metric", "scale"),
    [
        ("http_request_duration_seconds", 1),
        ("http_request_duration_ms", 1000),
        ("flask_http_request_duration_seconds", 1),
        ("axum_http_requests_duration_seconds", 1),
        ("grpc_server_handling_seconds", 1),
        ("rpc_server_call_duration_seconds", 1),
        ("http_server_request_duration", 1),
        ("http.server.request.duration_seconds", 1),
        ("http.server.duration", 1000),
    ],
)
def test_a_common_name_is_found_with_its_unit(store, metric, scale):
    store.histogram(metric, scraped("web-0"), SLOW * scale, bounds=(0.25 * scale, 0.5 * scale))

    reading = store.read()

    assert (reading.histogram, reading.bounds) == (f"{metric}_bucket", {"shop/web-0": (0.25, 0.5)})
    assert verdicts(reading) == ["missed"]


def test_a_newer_name_is_found_through_target_info(store):
    store.histogram("rpc_server_call_duration_seconds", PUSHED, SLOW)
    store.series("target_info", PUSHED | resource("web-0"))

    assert verdicts(store.read()) == ["missed"]


def test_istio_needs_no_namespace_label(store):
    store.histogram(ISTIO, K8S_MONITORING | {"reporter": "destination"}, 400, bounds=(250, 500))

    assert verdicts(store.read()) == ["missed"]


def test_a_policy_may_name_a_histogram_with_dots(store):
    store.use_histograms(own={"metric": "shop.checkout.duration", "unit": "s"})
    store.histogram("shop.checkout.duration", scraped("web-0"), SLOW)

    assert verdicts(store.read()) == ["missed"]


@pytest.mark.parametrize("promoted", [True, False], ids=["promoted", "target_info"])
def test_names_and_labels_with_dots_are_read_without_probes(store, promoted):
    store.source.takes_dotted_labels = True
    attributes = {"k8s.namespace.name": "shop", "k8s.pod.name": "web-0"}
    labels = PUSHED | attributes if promoted else PUSHED
    store.series("target_info", PUSHED | attributes)
    store.histogram("http.server.request.duration_seconds", labels | {"http.route": "/orders"}, FAST)
    store.histogram("http.server.request.duration_seconds", labels | {"http.route": "/healthz"}, SLOW)

    assert verdicts(store.read()) == ["met"]


def test_a_policys_histogram_with_dots_is_read_without_probes(store):
    store.source.takes_dotted_labels = True
    store.use_histograms(own={"metric": "shop.checkout.duration", "unit": "s"})
    store.histogram("shop.checkout.duration", scraped("web-0") | {"http.route": "/orders"}, FAST)
    store.histogram("shop.checkout.duration", scraped("web-0") | {"http.route": "/healthz"}, SLOW)

    assert verdicts(store.read()) == ["met"]


def test_a_native_histogram_with_dots_is_read(store):
    store.source.takes_dotted_labels = True
    store.native("http.server.request.duration_seconds", {"k8s.namespace.name": "shop", "k8s.pod.name": "web-0"}, SLOW)

    assert verdicts(store.read()) == ["missed"]


def test_a_name_is_found_in_whichever_case_the_store_returns_it(store):
    store.use_histograms(own={"metric": "Shop_seconds"})
    store.histogram("Shop_seconds", scraped("web-0"), SLOW)
    store.source.lowers_case = True

    assert verdicts(store.read()) == ["missed"]


def test_queries_for_dotted_labels_are_valid_and_fit_any_store():
    policy = policy_with(objectives={"histograms": {"own": {"metric": "shop.checkout_seconds"}}})
    pods = PodPatterns('"shop"', '"(web).*"')
    dotted = [metric for metric in histograms(policy, dotted=True) if metric.labels == DOTTED_RESOURCE_LABELS]

    assert {metric.joined for metric in dotted} == {True, False}
    for metric in dotted:
        for query in (metric.buckets(pods), metric.sampled_at(pods), metric.quantile(99, pods, ranges=[300])):
            promql_parser.parse(query)
            assert len(query) < 10_000  # VictoriaMetrics takes 16,384 characters, with the pods' names


@pytest.mark.parametrize(
    ("names", "labels", "said"),
    [
        ([f"{ISTIO}_count", f"{ISTIO}_sum"], K8S_MONITORING, "_bucket (Grafana's k8s-monitoring drops it by default)"),
        (["http_server_requests_seconds_count"], scraped("web-0"), "in Spring Boot, set management.metrics"),
        (["http_server_requests_seconds_count"], scraped("web-0"), "in Quarkus, add a MeterFilter"),
        (["http_server_requests_seconds", "http_server_requests_seconds_count"], scraped("web-0"), "in Quarkus"),
        (["http_request_duration_seconds", "http_request_duration_seconds_count"], scraped("web-0"), "is a summary"),
        (
            ["shop_request_latency_seconds_count"],
            scraped("web-0"),
            "shop_request_latency_seconds_count, but no buckets",
        ),
        ([OTEL], scraped("web-0"), "has neither _bucket series nor"),
        ([OTEL], PUSHED, "has neither _bucket series nor"),
        (["scrape_duration_seconds", "go_gc_duration_seconds_count"], scraped("web-0"), "has no latency histogram"),
    ],
)
def test_a_histogram_without_buckets_is_named_with_the_cause(store, names, labels, said):
    store.series("target_info", PUSHED | resource("web-0"))
    for name in names:
        store.series(name, labels)

    assert said in store.read().lack


def test_a_gateway_is_told_that_only_served_requests_count(store):
    store.histogram(ISTIO, scraped("web-0") | {"reporter": "source"}, 400, bounds=(250, 500))

    assert 'has no buckets with reporter="destination"' in store.read().lack


@pytest.mark.parametrize("labels", [scraped("web-0"), PUSHED], ids=["scraped", "pushed"])
@pytest.mark.parametrize("metric", ["shop_request_seconds", "shop_request_time"])
def test_an_unknown_histogram_is_named_with_a_line_that_works(store, labels, metric):
    store.series("target_info", PUSHED | resource("web-0"))
    unrelated = ("go_gc_pauses_seconds", "http_client_request_duration_seconds", "response_size_bytes")
    for name in (metric, "db_query_seconds", *unrelated):
        store.histogram(name, labels, SLOW)

    lack = store.read().lack

    assert f"histograms measure: {metric} and db_query_seconds;" in lack
    store.use_histograms(**yaml.safe_load(re.search("`(.*)`", lack)[1])["objectives"]["histograms"])
    assert verdicts(store.read()) == ["missed"]


def test_a_workload_without_a_histogram_costs_two_queries_a_minute(store):
    asked = []
    for later in (0, 15, 60):
        store.read(later=later)
        asked.append(len(store.source.titles))

    assert asked == [2, 0, 2]


def test_a_store_that_cannot_list_names_is_asked_for_the_common_ones(store):
    store.source.refused = "__name__=~"
    store.histogram("http_request_duration_seconds", scraped("web-0"), SLOW)

    assert verdicts(store.read()) == ["missed"]
    assert "has failed to list their others" in store.read("api-0", workload="api").lack

"""Which requests count, by each source's own labels."""

import re

import pytest

from sources.signals.objectives.real_requests import probe_routes, probe_views, unless_matched
from tests.sources.signals.stored_histograms import FAST, OTEL, SLOW, scraped, verdicts

real_prometheus = pytest.mark.promtool, pytest.mark.slow
ROUTES = probe_routes("route")["route"]
NOT_USERS = """
    /health /healthz /health/ health /Health /_health /health/ready /health/live /api/health /api/v1/health/live
    /readyz /livez/ping /shop/healthz /internal/healthcheck /health-check /-/ready /-/healthy /q/health/started /ping
    /up /status /alive /metrics /q/metrics /actuator/health/** /shop/actuator/prometheus ^healthz$ /sse /events/stream
    /socket.io/ /grpc.health.v1.Health/Check /readiness_check /liveness-probe /health/db /health/{check} /health/*
    /shop/health /shop/health/readiness /_ah/health /heartbeat /__lbheartbeat__ /isAlive /hc /ht/
    /healthcheck/ready /manage/health
"""
USERS = """
    / /healthcare /orders/status /api/status /patients/{id}/health /health/records /cars/{id}/health-check /livestream
    /api/live /api/v1/metrics /metrics/{id} /streams /events /ws /shipping /upload /already /orders/ready /actuators
    /health/{id} /devices/{id}/heartbeat /sessions/heartbeat /mental-health /health/allergies
"""


@pytest.mark.parametrize("route", [*NOT_USERS.split(), "GET /healthz"])
def test_a_probe_a_scrape_or_a_stream_is_left_out(route):
    assert re.fullmatch(ROUTES, route)


@pytest.mark.parametrize("route", [*USERS.split(), ""])
def test_a_route_that_only_contains_such_a_word_counts(route):
    assert not re.fullmatch(ROUTES, route)


@pytest.mark.parametrize(
    ("view", "is_probe"),
    [
        *((view, True) for view in ("shop.views.healthz", "core:health", "readiness", "shop.views.ping", "metrics")),
        *((view, True) for view in ("shop.views.HealthCheckView", "health_check:home", "Health")),
        *((view, False) for view in ("orders:status", "healthcare.views.index", "mental_health", "shipping", "")),
    ],
)
def test_the_last_part_of_a_views_name_tells_a_probe(view, is_probe):
    assert bool(re.fullmatch(probe_views("view")["view"], view)) == is_probe


def test_only_the_labels_that_a_user_matches_lose_their_filter():
    left_out = probe_routes("path", "http.route", "uri", "url")

    assert [*unless_matched(left_out, """path = "/status", http_route!~'a', job="uri='x'" """)] == ["uri", "url"]


def marked(*cases):
    return [pytest.param(*case, marks=real_prometheus) for case in cases]


@pytest.mark.parametrize(
    ("metric", "common", "left_out"),
    marked(
        ("istio_request_duration_milliseconds", {"reporter": "destination"}, {"response_code": "101"}),
        ("response_latency_ms", {"direction": "inbound"}, {"route_name": "probe"}),
        ("response_latency_ms", {"direction": "inbound"}, {"status_code": "101"}),
        (OTEL, {}, {"http_route": "/internal/healthcheck"}),
        (OTEL, {}, {"url_path": "/readyz"}),
        (OTEL, {}, {"http_response_status_code": "101"}),
        ("http_server_duration_milliseconds", {}, {"http_target": "/health"}),
        ("http_server_requests_seconds", {}, {"uri": "/q/health/ready"}),
        ("http_request_duration_seconds", {"endpoint": "metrics"}, {"exported_endpoint": "/healthz"}),
        ("http_request_duration_seconds", {}, {"handler": "/metrics"}),
        ("http_request_duration_seconds", {"handler": "/patients/{id}/health"}, {"handler": "HealthHandler"}),
        ("flask_http_request_duration_seconds", {"endpoint": "health"}, {"exported_endpoint": "main.healthz"}),
        ("django_http_requests_latency_seconds_by_view_method", {}, {"view": "shop.views.healthz"}),
        ("rails_request_duration_seconds", {}, {"controller": "api/v1/health"}),
        ("rails_request_duration_seconds", {}, {"controller": "checks/health"}),
        ("django_http_requests_latency_seconds_by_view_method", {}, {"view": "prometheus-django-metrics"}),
        ("rpc_server_duration_seconds", {}, {"rpc_method": "/grpc.health.v1.Health/Watch"}),
        ("rpc_server_call_duration_seconds", {}, {"rpc_method": "grpc.health.v1.Health/Check"}),
        ("rpc_server_duration_milliseconds", {}, {"rpc_service": "grpc.health.v1.Health"}),
        ("grpc_server_handling_seconds", {"grpc_type": "unary"}, {"grpc_type": "server_stream"}),
        ("grpc_server_processing_duration_seconds", {}, {"methodType": "BIDI_STREAMING"}),
    ),
)
def test_slow_requests_that_are_not_users_cause_no_miss(store, metric, common, left_out):
    labels = scraped("web-0") | common
    store.histogram(metric, labels, FAST, bounds=(0.1, 1000))
    store.histogram(metric, labels | left_out, 5000, bounds=(0.1, 1000))

    assert verdicts(store.read()) == ["met"]


@pytest.mark.promtool
@pytest.mark.slow
def test_probes_do_not_make_up_for_too_few_requests(store):
    store.histogram(OTEL, scraped("web-0") | {"http_route": "/orders"}, SLOW, per_second=0.1)
    store.histogram(OTEL, scraped("web-0") | {"http_route": "/healthz"}, FAST)

    assert "too few requests" in store.read().lack


@pytest.mark.promtool
@pytest.mark.slow
def test_a_service_that_only_streams_is_told_how_to_count_its_requests(store):
    store.histogram(OTEL, scraped("web-0") | {"http_route": "/v1/stream"}, FAST)
    advice = store.read().lack
    assert "probes and streams, such as /health and /stream, are left out" in advice

    store.use_histograms(own={"metric": OTEL, "matchers": advice.rpartition("such as ")[2]})

    assert verdicts(store.read()) == ["met"]


@pytest.mark.parametrize(
    ("matchers", "expected"),
    marked(("", "met"), ('method="GET"', "met"), ('path="/status"', "missed"), ('path!=""', "missed")),
)
def test_a_users_matchers_decide_about_the_labels_that_they_name(store, matchers, expected):
    store.use_histograms(own={"metric": "shop_seconds", "matchers": matchers})
    store.histogram("shop_seconds", scraped("web-0") | {"method": "GET", "path": "/orders"}, FAST)
    store.histogram("shop_seconds", scraped("web-0") | {"method": "GET", "path": "/status"}, SLOW)

    assert verdicts(store.read()) == [expected]

"""The unit of a histogram whose name has none."""

import re

import pytest
import yaml

from tests.sources.signals.stored_histograms import scraped, verdicts

pytestmark = [pytest.mark.promtool, pytest.mark.slow]
NEW = "http_server_request_duration"
OLD = "http_server_duration"
SECONDS = (0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10)
MILLISECONDS = (0, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000)


@pytest.mark.parametrize(
    "metric", [NEW, OLD, "http_server_requests", "rpc_server_duration", "rpc.server.call.duration"]
)
@pytest.mark.parametrize(("bounds", "scale"), [(SECONDS, 1), (MILLISECONDS, 1000)], ids=["s", "ms"])
def test_the_bounds_tell_the_unit(store, metric, bounds, scale):
    store.histogram(metric, scraped("web-0"), 0.04 * scale, bounds=bounds)
    store.histogram(metric, scraped("web-1"), 0.4 * scale, bounds=bounds)

    reading = store.read("web-0", "web-1")

    assert verdicts(reading) == ["met", "missed"]
    assert reading.bounds["shop/web-0"][-1] == 10


def test_a_very_slow_service_keeps_the_unit_of_its_bounds(store):
    store.histogram(NEW, scraped("web-0"), 7, bounds=SECONDS)

    assert verdicts(store.read(line="p99 <= 5s"), objective=5) == ["missed"]


@pytest.mark.parametrize(
    ("metric", "takes", "expected"), [(NEW, 0.04, "met"), (NEW, 0.4, "missed"), (OLD, 40, "met"), (OLD, 400, "missed")]
)
def test_the_filled_buckets_of_a_native_histogram_confirm_the_usual_unit(store, metric, takes, expected):
    store.native(metric, scraped("web-0"), takes)

    assert verdicts(store.read()) == [expected]


@pytest.mark.parametrize(
    ("metric", "takes"),
    [
        pytest.param(NEW, [28], id="28 s or 28 ms"),
        pytest.param(NEW, [0.5, 1, 40], id="a tail of 40 s or 40 ms"),
        pytest.param(OLD, [0.004], id="4 ms or 4 us"),
    ],
)
def test_filled_buckets_never_replace_the_usual_unit(store, metric, takes):
    for route, duration in enumerate(takes):
        store.native(metric, scraped("web-0") | {"http_route": f"/{route}"}, duration)

    reading = store.read()

    assert verdicts(reading) == [None]
    assert "tell its unit: add" in reading.lack


@pytest.mark.parametrize(
    ("metric", "bounds", "takes"),
    [
        pytest.param(NEW, SECONDS, 40, id="ms in buckets for s"),
        pytest.param(NEW, MILLISECONDS, 0.4, id="s in buckets for ms"),
        pytest.param(NEW, (1, 2, 5, 10, 30), 3, id="either"),
        pytest.param(OLD, (0.1, 0.25, 0.5), 0.4, id="not as usual"),
        pytest.param(NEW, (1e5, 2.5e5, 5e5), 4e5, id="us"),
    ],
)
def test_an_unclear_unit_is_asked_for_with_a_line_that_works(store, metric, bounds, takes):
    store.histogram(metric, scraped("web-0"), takes, bounds=bounds)

    reading = store.read(line="p99 <= 10s")

    assert verdicts(reading) == [None]
    store.use_histograms(
        **yaml.safe_load(re.search("tell its unit: add `(.*)`", reading.lack)[1])["objectives"]["histograms"]
    )
    assert store.read(line="p99 <= 10s").undecided or store.read(line="p99 <= 10s").measured


@pytest.mark.parametrize(("metric", "takes"), [(f"{NEW}_milliseconds", 400), (f"{OLD}_seconds", 0.4)])
def test_a_name_may_end_in_the_other_unit(store, metric, takes):
    store.histogram(metric, scraped("web-0"), takes, bounds=(takes * 0.625, takes * 2))

    assert store.read().bounds == {"shop/web-0": (0.25, 0.8)}

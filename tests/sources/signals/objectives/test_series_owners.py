"""Whose requests a series holds, asked of a real Prometheus."""

import pytest

from tests.sources.signals.stored_histograms import FAST, ISTIO, NOW, OTEL, SLOW, resource, scraped, verdicts

pytestmark = [pytest.mark.promtool, pytest.mark.slow]
COLLECTOR = scraped("collector-0") | {"instance": "10.0.0.9:8889"}
HONOURED = pytest.mark.parametrize("honoured", [True, False], ids=["honor_labels", "exported"])


def relayed(service, instance, *, honoured, through=COLLECTOR):
    """Return the labels of a series that a collector has received by OTLP."""
    own = {"job": f"shop/{service}"} | ({"instance": instance} if instance else {})
    return through | {name if honoured else f"exported_{name}": value for name, value in own.items()}


def send(store, labels, takes, attributes, **span):
    store.histogram(OTEL, labels, takes, **span)
    store.series("target_info", labels | attributes, **span)


@HONOURED
def test_pods_behind_one_collector_are_measured_by_their_own_requests(store, honoured):
    send(store, relayed("web", "a", honoured=honoured), FAST, resource("web-0"))
    send(store, relayed("web", "b", honoured=honoured), SLOW, resource("web-1"))
    send(store, relayed("reports", "c", honoured=honoured), SLOW, resource("reports-0"))

    assert verdicts(store.read("web-0", "web-1")) == ["met", "missed"]


@HONOURED
@pytest.mark.parametrize("other", [resource("reports-0"), resource("web-0", "team"), {"host_name": "vm"}])
def test_an_instance_that_any_other_pod_shares_disables_the_objective(store, honoured, other):
    labels = relayed("unknown_service", "1", honoured=honoured)
    send(store, labels, SLOW, resource("web-0"))
    store.series("target_info", labels | other)

    reading = store.read()

    assert verdicts(reading) == [None]
    assert "the same job and instance: give each pod its own resource attribute service.instance.id" in reading.lack


@HONOURED
def test_replicas_without_an_instance_are_not_taken_for_the_one_that_the_collector_names(store, honoured):
    send(store, relayed("web", None, honoured=honoured), SLOW, resource("web-0"))

    reading = store.read("web-0", "web-1")

    assert verdicts(reading) == [None, None]
    assert "without an instance" in reading.lack


def test_replicas_without_an_instance_are_measured_if_each_has_its_own_collector(store):
    send(store, relayed("web", None, honoured=False), FAST, resource("web-0"))
    send(store, relayed("web", None, honoured=False, through=scraped("collector-1")), SLOW, resource("web-1"))

    assert verdicts(store.read("web-0", "web-1")) == ["met", "missed"]


def test_a_reused_address_counts_once_the_earlier_pod_is_out_of_every_range(store):
    labels = {"job": "web", "instance": "10.0.0.1:8080"}
    store.histogram(OTEL, labels, SLOW)
    store.series("target_info", labels | resource("earlier-0"), until=-270)
    store.series("target_info", labels | resource("web-0"), since=-270)

    assert verdicts(store.read()) == [None]
    assert verdicts(store.read(later=105)) == ["missed"]


def test_a_new_pod_does_not_inherit_the_requests_of_its_namesake(store):
    store.histogram(OTEL, scraped("web-0") | {"instance": "10.0.0.1:80"}, SLOW, until=-35)
    store.histogram(OTEL, scraped("web-0") | {"instance": "10.0.0.2:80"}, FAST, since=-20, per_second=1)
    store.histogram(OTEL, scraped("web-0") | {"http_route": "/"}, FAST, since=-20)

    reading = store.read(created_at=NOW - 30)

    assert verdicts(reading) == [None]
    assert "an earlier pod with the same name" in reading.lack
    assert verdicts(store.read(created_at=NOW - 30, later=45)) == ["met"]


@HONOURED
@pytest.mark.parametrize("attributes", [resource("web-0"), {"host_name": "web-0"}], ids=["named", "unnamed"])
def test_a_collector_is_not_measured_by_the_services_behind_it(store, honoured, attributes):
    send(store, relayed("web", "a", honoured=honoured), SLOW, attributes)

    reading = store.read("collector-0", workload="collector")

    assert verdicts(reading) == [None]
    assert "hold the requests of others" in reading.lack


@pytest.mark.parametrize(
    "origins",
    [
        [resource("web-0")],
        [{"exported_namespace": "shop", "exported_pod": "web-0"}],
        [{"exported_pod": "web-0"}],
        [{"pod_name": "web-0"}],
        [{"exported_job": "web"}],
        [{"job": "shop/web", "instance": "a"}, {"job": "shop/web", "instance": "b"}],
        [{"exported_job": "web", "exported_instance": address} for address in ("10.0.0.1:80", "10.0.0.2:80")],
    ],
)
def test_a_collector_is_known_by_its_series_alone(store, origins):
    for origin in origins:
        store.histogram(OTEL, COLLECTOR | origin, SLOW)

    assert verdicts(store.read("collector-0", workload="collector")) == [None]


@HONOURED
@pytest.mark.parametrize(
    ("service", "instance", "attributes", "pod_labels"),
    [
        ("web", "a", {}, {}),
        ("storefront", "a", resource("web-0"), {}),
        ("storefront", "shop.web-0.main", {}, {}),
        ("storefront", None, {}, {"app.kubernetes.io/name": "storefront"}),
        ("storefront", None, {}, {"sidecar.opentelemetry.io/injected": "shop.sidecar"}),
    ],
)
def test_a_collector_that_is_a_sidecar_measures_its_own_pod(store, honoured, service, instance, attributes, pod_labels):
    send(store, relayed(service, instance, honoured=honoured, through=scraped("web-0")), SLOW, attributes)

    assert verdicts(store.read(labels=pod_labels)) == ["missed"]


def test_a_sidecar_that_also_serves_another_pod_counts_only_its_own_requests(store):
    send(store, relayed("web", "a", honoured=False, through=scraped("web-0")), FAST, resource("web-0"))
    send(store, relayed("reports", "b", honoured=False, through=scraped("web-0")), SLOW, resource("reports-0"))

    assert verdicts(store.read()) == ["met"]


@pytest.mark.parametrize(
    "more",
    [
        {"exported_pod": "web-0"},
        {"exported_namespace": "a-label-of-the-application"},
        {"exported_job": "pods", "exported_instance": "10.0.0.1:80"},
        {"instance": "node-1"},
    ],
)
def test_labels_that_name_no_other_pod_do_no_harm(store, more):
    store.histogram(OTEL, scraped("web-0") | more, SLOW)
    store.series("target_info", scraped("web-0") | more | {"service_name": "storefront"})

    assert verdicts(store.read()) == ["missed"]


@pytest.mark.parametrize(("served", "expected"), [("web", ["missed"]), ("unknown", ["missed"]), ("reports", [None])])
def test_a_proxy_is_not_measured_by_the_workloads_behind_it(store, served, expected):
    labels = scraped("web-0") | {"reporter": "destination", "destination_workload": served}
    store.histogram(ISTIO, labels, 400, bounds=(250, 500))

    assert verdicts(store.read()) == expected


def test_another_pods_histogram_of_the_same_name_is_not_the_services(store):
    store.histogram("http_request_duration_seconds", scraped("web-proxy-0") | {"service": "web"}, SLOW)

    assert "Prometheus has no latency histogram" in store.read().lack


@pytest.mark.parametrize("label", ["cluster", "k8s_cluster_name"])
def test_a_namesake_in_another_cluster_leaves_only_that_replica_unmeasured(store, label):
    store.histogram(OTEL, scraped("web-0") | {label: "ours"}, FAST)
    store.histogram(OTEL, scraped("web-0") | {label: "theirs"}, SLOW)
    store.histogram(OTEL, scraped("web-1") | {label: "ours"}, FAST)

    reading = store.read("web-0", "web-1")

    assert verdicts(reading) == [None, "met"]
    assert f"match the label {label} in signals.prometheus.selector" in reading.doubt


def test_a_namesake_is_noticed_where_only_target_info_names_the_cluster(store):
    send(store, {"job": "web", "instance": "a"}, FAST, resource("web-0") | {"k8s_cluster_name": "ours"})
    send(store, {"job": "web", "instance": "b"}, SLOW, resource("web-0") | {"k8s_cluster_name": "theirs"})

    reading = store.read()

    assert verdicts(reading) == [None]
    assert "match the label k8s_cluster_name" in reading.lack


@pytest.mark.parametrize("label", ["service_name", "service.name"])
def test_a_scraped_service_is_no_collector_in_either_spelling(store, label):
    send(store, scraped("web-0"), SLOW, {label: "storefront"})

    assert verdicts(store.read()) == ["missed"]

"""An annotation protects a service, from Istio's histogram in the real Prometheus to the Events."""

import pytest

from controlplane import configs
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.exporter import Exporter, NodeUse, PodLocation, PodUse, SyntheticNodeMetrics, SyntheticSeries
from controlplane.objects import PodShape
from controlplane.programs.prometheus import PrometheusProcess, scrape
from controlplane.waiting import wait_until
from policies.values.pods import LATENCY, NO_EVICT
from tests.e2e.components import component
from tests.e2e.hosting.backdating import API_SERVER_FLAGS, back_date
from tests.e2e.scenes import node_of

CORES = {"web": 1.5, "search": 4.0, "typo": 0.1}
# Requests a second up to each bound in milliseconds, which puts p99 at 400.
SLOW_BUCKETS = {"100": 25, "250": 48.75, "500": 50, "+Inf": 50}
FAST_BUCKETS = dict.fromkeys(SLOW_BUCKETS, 50)


@pytest.fixture
def plane(binaries):
    """A control plane whose pods can be made older, since latency from before a pod was Ready does not count."""
    options = ControlPlaneOptions(scheduler=configs.without_extender(), apiserver_flags=API_SERVER_FLAGS)
    with ControlPlane(binaries, options) as started:
        yield started


@pytest.fixture
def prometheus(plane, exporter):
    with PrometheusProcess(plane.run, [scrape("figures", exporter.address)], interval="3s") as started:
        yield started


@pytest.fixture
def exporter():
    with Exporter() as started:
        yield started


def lay_out(scene, series):
    """Put all pods on a node at 70% CPU. Return their names by app, and an idle node.

    A second replica of `web` is fast on that node, which shows that load slows the first one down.
    """
    figures = SyntheticNodeMetrics(series)
    (busy,) = scene.nodes(1)
    pods = {}
    for app, cores in CORES.items():
        (pod,) = scene.server(app, 1, PodShape(cpu="1", annotations={NO_EVICT: "true"} if app == "web" else {}))
        pods[app] = pod["metadata"]["name"]
        back_date(scene.plane, "Pod", pod, by=600)
        figures.pod(PodLocation(scene.namespace, pods[app], busy), PodUse(cpu=cores))
    count_requests(scene, series, pods["web"], SLOW_BUCKETS)

    (idle,) = scene.nodes(1)
    scene.api.patch(f"/apis/apps/v1/namespaces/{scene.namespace}/deployments/web", {"spec": {"replicas": 2}})
    (sibling,) = [pod for pod in scene.wait_ready("web", 2) if node_of(pod) == idle]
    back_date(scene.plane, "Pod", sibling, by=600)
    figures.pod(PodLocation(scene.namespace, sibling["metadata"]["name"], idle), PodUse(cpu=0.2))
    count_requests(scene, series, sibling["metadata"]["name"], FAST_BUCKETS)

    figures.node(busy, NodeUse(cpus=1, cpu=0.7))
    figures.node(idle, NodeUse(cpus=1, cpu=0.05))
    return pods, idle


def count_requests(scene, series, pod, buckets):
    labels = {"namespace": scene.namespace, "pod": pod, "reporter": "destination"}
    for bound, rate in buckets.items():
        series.counter("istio_request_duration_milliseconds_bucket", rate, labels | {"le": bound})


def policy(scene, prometheus):
    return {
        "preset": "recommended-v2",
        "enforce": [scene.namespace],
        "scope": {
            "namespaces": {"include": [scene.namespace], "exclude": []},
            "schedulerNames": ["default-scheduler"],
            "enrolment": False,
        },
        "signals": {"prometheus": {"url": prometheus.url, "timeout": "20s"}, "step": "3s"},
        "steering": {"requireExtender": False},
        "eviction": {"minPodAge": "0s", "readyFor": "1s"},
    }


def test_the_neighbour_of_a_slow_service_moves_despite_another_bad_annotation(scene, services, prometheus, exporter):
    series = SyntheticSeries(past=150, stamped=True)  # two windows of latency
    pods, idle = lay_out(scene, series)
    exporter.put("annotated", series.exposition)
    for app, line in {"web": "p99 <= 250ms", "typo": "p99 <= 250"}.items():
        path = f"/apis/apps/v1/namespaces/{scene.namespace}/deployments/{app}"
        scene.api.patch(path, {"metadata": {"annotations": {LATENCY: line}}})
    wait_until(lambda: prometheus.query(f'{{namespace="{scene.namespace}",le="+Inf"}}'), "the histogram to be scraped")

    with component(scene.plane, "surge"), services.descheduler(policy(scene, prometheus)) as service:
        wait_until(lambda: scene.events("Evicted"), "a move", timeout=60, interval=1, seen=service.program.tail)
        ignored = wait_until(lambda: scene.events("ObjectiveIgnored"), "the Event of the bad annotation")

    assert scene.evicted() == [pods["search"]]
    assert [*map(node_of, scene.wait_ready("search", 1))] == [idle]
    told = scene.events("SurgeStarted")[0]["message"]
    assert f"{pods['web']} has p99 between 250 and 500 ms against 250" in told
    assert "Its neighbour" in told
    assert {one["involvedObject"]["name"] for one in ignored} == {"typo"}
    assert "expected a latency in ms or s" in ignored[0]["message"]

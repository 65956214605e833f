"""One replica behind a Service, under steady requests: what its clients notice of a surge, and of a plain eviction."""

from dataclasses import replace

from controlplane.exporter import Exporter, SyntheticNodeMetrics, SyntheticSeries
from controlplane.programs.prometheus import scrape
from launching.cluster_objects import RECORDS
from tests.e2e.components import component
from tests.e2e.scenes import node_of
from tests.e2e.surging import surge_policy
from tests.nodes.sites import wait, watched
from tests.nodes.workloads import PRE_STOP, answers, steady_requests

MOVES = 10


def only_pod(site, *, other_than=None):
    """Wait until `web` has one pod, which is Ready, and its predecessor is gone."""
    gone = other_than and other_than["metadata"]["uid"]
    wait(
        lambda: gone not in [pod["metadata"]["uid"] for pod in site.scene.pods("web")],
        "the pod to go",
        seen=site.services.report,
    )
    return site.scene.wait_ready("web", 1)[0]


def forget_move(site):
    """Delete the record of a finished move, which would keep the pod off its former node for an hour."""
    records = site.services.records
    wait(lambda: [one["status"].get("landing") for one in records()] == ["Moved"], "the landing", seen=records)
    site.scene.api.delete(RECORDS)


def test_single_replica_moves_ten_times_without_a_failed_request(start_cluster, record_property):
    cluster, figures = start_cluster(2, scheduler=None), SyntheticSeries()
    with (
        Exporter() as exporter,
        watched(cluster, record_property, interval="3s", jobs=[scrape("figures", exporter.address)]) as site,
        component(cluster.plane, "surge"),
    ):
        exporter.put("figures", figures.exposition)
        placing = site.plans.placing
        placing.figures = SyntheticNodeMetrics(figures)
        site.plans.rules = replace(site.plans.rules, workload=MOVES, node=MOVES, outsiders=frozenset({"admin"}))
        site.deploy("web", ["node-1"], "-ready-after=3s", lifecycle=PRE_STOP, terminationGracePeriodSeconds=30)
        spec = {"selector": {"app": "web"}, "ports": [{"port": 8080}]}
        service = site.scene.create({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web"}, "spec": spec})
        address, pod = service["spec"]["clusterIP"], only_pod(site)
        wait(lambda: answers(address, timeout=1), "the Service to answer")
        # One workload is moved back and forth, which the default limits exist to prevent.
        limits = [{"scope": "workload", "max": MOVES, "window": "10m"}]
        policy = surge_policy(placing, limits=limits, coolDown={"initial": "1s", "max": "1s"})
        policy["steering"] = {"avoidSource": "10s"}
        site.start_extender(policy)

        with site.descheduler(policy), steady_requests(address) as surged:
            for _ in range(MOVES):
                figures.gauge("pod_cpu_use", 0.3, {"namespace": site.scene.namespace, "pod": pod["metadata"]["name"]})
                for node in cluster.nodes:
                    placing.measure(node, cpu=1.1 if node == node_of(pod) else 0.2)
                pod, source = only_pod(site, other_than=pod), node_of(pod)
                assert node_of(pod) != source
                forget_move(site)
        placing.measure(source, cpu=0.2)
        with steady_requests(address) as evicted:
            for _ in range(MOVES):
                assert site.scene.evict(pod["metadata"]["name"], uid=pod["metadata"]["uid"]) == 201
                pod = only_pod(site, other_than=pod)
                wait(lambda: answers(address, timeout=1), "the Service to answer")

        for name, results in (("surges", surged), ("plain evictions", evicted)):
            record_property(name, f"{results.count(False)} of {len(results)} requests failed")
        assert [surge.end for surge in site.plans.judge().surges] == ["evicted"] * MOVES
        assert surged.count(False) == 0
        assert evicted.count(False) > 0

"""A move for a preference, made in a simulated cluster."""

from contextlib import closing

import pytest

from simulator.cluster import SimulatedCluster, deployment, node
from simulator.kube.objects import merged
from simulator.services import SimulatedDescheduler, policy_file
from tests.scenarios.shop import Shop

POLICY = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
signals: {source: none}
rules: {preferredNodeAffinity: {}}
enforce: ["*"]
eviction:
  minPodAge: 0s
  limits: []
  coolDown: {initial: 10s}
  surge: {enabled: true, withoutProbe: true}
"""
ON_SSD = {"weight": 10, "preference": {"matchExpressions": [{"key": "ssd", "operator": "Exists"}]}}
PREFERS_SSD = {"affinity": {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [ON_SSD]}}}


@pytest.fixture
def cluster():
    with closing(SimulatedCluster()) as cluster:
        server = cluster.server
        server.put(node("n1"), node("n2"), merged(node("n3"), {"metadata": {"labels": {"ssd": ""}}}))
        server.put(deployment("web", namespace="shop", replicas=1, cores=1, spec=PREFERS_SSD))
        server.bind(server.all("pods", "shop")[0]["metadata"]["name"], "n1", "shop")
        cluster.run(5)
        cluster.descheduler = SimulatedDescheduler(server, cluster.scraper, policy_file(POLICY))
        yield cluster


def places(cluster):
    return [pod["spec"].get("nodeName") for pod in cluster.server.all("pods", "shop")]


def test_single_replica_surges_to_the_node_that_it_prefers(cluster):
    cluster.run(150)

    assert places(cluster) == ["n3"]
    assert len(cluster.server.all("evictionrecords")) == 1


@pytest.mark.slow
def test_surge_that_lands_badly_is_given_back_and_not_repeated(cluster):
    server = cluster.server
    cluster.kube_scheduler.step = lambda: 0  # the test binds in its place, as a scheduler with other scores would
    cluster.run(20)
    (pending,) = (pod for pod in server.all("pods", "shop") if not pod["spec"].get("nodeName"))

    server.bind(pending["metadata"]["name"], "n2", "shop")
    cluster.run(240)

    (record,) = server.all("evictionrecords")
    assert "the replacement was scheduled on n2, where it gains nothing" in str(record["status"])
    assert places(cluster) == ["n1"]
    evicted = [call.path.split("/")[-2] for call in server.calls.of("create", "pods/eviction")]
    assert set(evicted) == {pending["metadata"]["name"]}


@pytest.mark.slow
def test_pod_that_uses_far_more_than_it_requests_is_not_sent_to_a_node_that_it_would_overload():
    with Shop(nodes=2) as shop:
        shop.deploy("web", "n1", "n1", "n1", uses=2.0)
        shop.deploy("other", "n2", uses=6.0)
        shop.install(rules={"duplicates": {}})

        shop.run(225)

        assert not shop.evicted()
        assert "1 too busy (threshold 90%)" in shop.refusals["no-useful-move"]

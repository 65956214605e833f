"""Under `recommended-v2`, `db` can run elsewhere only by preempting a pod on an overloaded node."""

from dataclasses import replace

import pytest

from policies.values.pods import NO_EVICT
from simulator.cluster import node
from simulator.drains import SimulatedDrain
from simulator.kube.objects import kind_named
from simulator.kube.writes import is_ready
from tests.scenarios.shop import Shop

pytestmark = pytest.mark.slow
POLICY = """
preset: recommended-v2
scope: {schedulerNames: [default-scheduler], enrolment: false}
signals: {resources: {memory: null, io: null}}
enforce: ["*"]
"""
HIGH = {"priorityClassName": "high"}


@pytest.fixture
def shop():
    with Shop(nodes=2) as shop:
        high = {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "high"}, "value": 9}
        shop.server.put(high)
        shop.deploy("hog", "n2", uses=7.6, requests=4, annotations={NO_EVICT: "true"}, spec=HIGH)
        shop.deploy("batch", "n2", "n2", uses=0.05, requests=2, spec={"terminationGracePeriodSeconds": 1})
        shop.deploy("db", "n1", uses=0.1, requests=2, spec=HIGH)
        shop.run(320)
        shop.cluster.install(POLICY)
        shop.run(20)
        yield shop


def patch(shop, plural, key, spec):
    with shop.server.writing() as writer:
        writer.patch(kind_named(plural), key, {"spec": spec})


def serves_on(shop):
    return [pod["spec"]["nodeName"] for pod in shop.pods("db") if is_ready(pod)]


def test_a_drained_pod_is_replaced_without_a_gap(shop):
    SimulatedDrain(server=shop.server, node="n1")
    for _ in range(50):
        shop.run(1)
        assert serves_on(shop)
    assert serves_on(shop) == ["n2"]


@pytest.mark.parametrize("grace", [0, 30])
def test_the_replacement_of_the_last_replica_preempts_at_once(shop, grace):
    patch(shop, "nodes", ("", "n1"), {"taints": [{"key": "retired", "effect": "NoSchedule"}]})
    path = f"/api/v1/namespaces/shop/pods/{shop.pods('db')[0]['metadata']['name']}"
    shop.server.connect("admin").request("DELETE", path, body={"gracePeriodSeconds": grace})
    shop.run(25)
    assert serves_on(shop) == ["n2"]


def test_a_further_replica_still_waits(shop):
    patch(shop, "nodes", ("", "n1"), {"taints": [{"key": "retired", "effect": "NoSchedule"}]})
    patch(shop, "deployments", ("shop", "db"), {"replicas": 2})
    shop.run(25)
    assert (shop.places("db"), shop.places("batch")) == ({"n1": 1, None: 1}, {"n2": 2})


def veto_a_second_replica(shop):
    patch(shop, "nodes", ("", "n1"), {"taints": [{"key": "retired", "effect": "NoSchedule"}]})
    patch(shop, "deployments", ("shop", "db"), {"replicas": 2})
    shop.run(10)
    assert shop.places("db") == {"n1": 1, None: 1}


def test_a_vetoed_pod_is_woken_when_the_overload_ends(shop):
    veto_a_second_replica(shop)

    shop.use["hog"] = replace(shop.use["hog"], cores=2)
    shop.run(60)  # the samples take most of that to show it

    assert shop.places("db") == {"n1": 1, "n2": 1}


def test_a_vetoed_pod_is_woken_when_it_becomes_the_last_hope_of_its_workload(shop):
    veto_a_second_replica(shop)

    patch(shop, "nodes", ("", "n1"), {"unschedulable": True})
    shop.run(10)

    assert shop.places("db") == {"n1": 1, "n2": 1}


def test_a_vetoed_pod_is_woken_when_max_hold_ends(shop):
    shop.cluster.install(POLICY + "buoyancy: {maxHold: 30s}")
    shop.run(20)
    veto_a_second_replica(shop)

    shop.run(30)

    assert shop.places("db") == {"n1": 1, "n2": 1}


def test_only_one_of_several_replacements_preempts(shop):
    patch(shop, "nodes", ("", "n1"), {"unschedulable": True})
    patch(shop, "deployments", ("shop", "db"), {"replicas": 3})
    shop.run(40)
    assert (shop.places("db"), shop.places("batch")) == ({"n1": 1, "n2": 1, None: 1}, {"n2": 1, None: 1})


def test_none_preempts_if_a_sibling_has_just_found_room(shop):
    shop.server.put(node("n3", cores=3, gigabytes=32))
    shop.run(5)
    patch(shop, "nodes", ("", "n1"), {"unschedulable": True})
    patch(shop, "deployments", ("shop", "db"), {"replicas": 3})
    shop.run(40)
    assert (shop.places("db"), shop.places("batch")) == ({"n1": 1, "n3": 1, None: 1}, {"n2": 2})


def test_the_pod_of_a_stuck_rollout_does_not_stand_in_for_the_last_replica(shop):
    shop.server.put(node("n3", cores=3, gigabytes=32))
    (container,) = shop.pods("db")[0]["spec"]["containers"]
    never_ready = container | {"readinessProbe": {"tcpSocket": {"port": 80}, "initialDelaySeconds": 99999}}
    patch(shop, "nodes", ("", "n1"), {"unschedulable": True})
    patch(shop, "deployments", ("shop", "db"), {"template": {"spec": {"containers": [never_ready]}}})
    shop.run(70)
    assert (shop.places("db"), serves_on(shop)) == ({"n1": 1, "n3": 1}, ["n1"])

    SimulatedDrain(server=shop.server, node="n1")
    for _ in range(16):
        shop.run(5)
        assert serves_on(shop)
    assert serves_on(shop) == ["n2"]

"""Faults of the simulated cluster, and what the shipped services do under each."""

from contextlib import closing

import pytest
import yaml

from simulator.cluster import SimulatedCluster, node
from simulator.kube.objects import merged
from simulator.kube.writes import is_ready
from simulator.loads import DemandModel, Profile
from sources.kube.api import ApiError
from tests.simulator.enforcing import policy, server


@pytest.fixture
def cluster():
    """Three nodes with two web pods each; a pod that cannot move saturates n0. Bayplan has not run yet."""
    loads = DemandModel(profiles={"web": Profile(cores=3.0), "hog": Profile(cores=12.0)})
    with closing(SimulatedCluster(loads=loads)) as cluster:
        cluster.server.put(*(node(f"n{at}") for at in range(3)))
        deploy(cluster, "web", 6)
        deploy(cluster, "hog", 1, nodeSelector={"kubernetes.io/hostname": "n0"})
        cluster.run(900)
        # A reserved destination would leave new pods one node, for which kube-scheduler asks for no scores.
        changes = {"plan": {"trigger": "off"}, "steering": {"reserveDestination": False}}
        cluster.install(yaml.safe_dump(merged(yaml.safe_load(policy()), changes)))
        yield cluster


def deploy(cluster, app, replicas, **spec):
    cluster.server.put(*server(app, replicas=replicas, cores=0.5, spec=spec))


def pods(cluster, app):
    return [pod for pod in cluster.server.all("pods", "shop") if pod["metadata"]["labels"]["app"] == app]


def nodes(cluster, app):
    return sorted(pod["spec"]["nodeName"] for pod in pods(cluster, app) if "nodeName" in pod["spec"])


def test_without_a_fault_the_saturated_node_loses_a_pod_and_gets_no_new_one(cluster):
    deploy(cluster, "new", 6)
    cluster.run(90)
    assert nodes(cluster, "web").count("n0") == 1
    assert set(nodes(cluster, "new")) == {"n1", "n2"}


@pytest.mark.slow
@pytest.mark.parametrize("calls", [{}, {"path": "*/eviction"}, {"user": "descheduler"}], ids=str)
def test_under_429_nothing_is_evicted_and_scheduling_goes_on(cluster, calls):
    cluster.throttle(90, **calls)
    deploy(cluster, "new", 3)
    cluster.run(89)
    assert (nodes(cluster, "web").count("n0"), len(nodes(cluster, "new"))) == (2, 3)
    cluster.run(150)
    assert nodes(cluster, "web").count("n0") == 1


@pytest.mark.slow
def test_overlapping_throttles_end_separately(cluster):
    cluster.run(2)
    cluster.throttle(5)
    cluster.throttle(10)
    cluster.run(7)
    with pytest.raises(ApiError, match="429"):
        cluster.server.request("GET", "/api/v1/nodes")
    cluster.run(4)
    assert cluster.server.request("GET", "/api/v1/nodes").status == 200


@pytest.mark.slow
@pytest.mark.parametrize(("latency", "bound", "obeyed"), [(0.05, 12, True), (0.4, 3, True), (3.0, 2, False)])
def test_a_slow_extender_slows_scheduling_and_is_ignored_beyond_the_timeout(cluster, latency, bound, obeyed):
    cluster.slow_extender(latency)
    deploy(cluster, "new", 12)
    cluster.run(1.9)
    assert len(nodes(cluster, "new")) == bound  # two calls a pod
    cluster.run(11)
    assert len(nodes(cluster, "new")) == 12
    assert ("n0" not in nodes(cluster, "new")) is obeyed


@pytest.mark.slow
def test_a_dead_extender_delays_no_pod_and_a_restarted_one_is_obeyed(cluster):
    cluster.run(1)
    cluster.kill_extender()
    cluster.server.calls.clear()
    deploy(cluster, "new", 6)
    cluster.step()
    assert set(nodes(cluster, "new")) == {"n0", "n1", "n2"}
    cluster.run(10)
    assert cluster.server.calls.of(user="extender-0") == []

    cluster.restart_extender()
    deploy(cluster, "later", 6)
    cluster.run(1)
    assert set(nodes(cluster, "later")) == {"n1", "n2"}
    assert cluster.server.calls.of("patch", "pods", user="extender-0"), "it wakes pods that the dead one refused"


@pytest.mark.slow
@pytest.mark.expects_blind("Ready nodes have fresh signals", "is overloaded, but was not measured throughout the last")
def test_a_node_without_scrapes_loses_no_pod_until_they_are_back(cluster):
    cluster.lose_scrapes("n0", 210)
    cluster.clock.advance(120)  # the services start once the last sample is stale
    cluster.run(90)
    assert cluster.server.calls.of("create", "pods/eviction") == []
    cluster.run(330)
    assert nodes(cluster, "web").count("n0") == 1


@pytest.mark.slow
def test_pods_of_a_lost_node_are_replaced_by_kubernetes_and_not_evicted(cluster):
    cluster.lose_node("n0")
    cluster.clock.advance(51)
    deploy(cluster, "new", 6)
    cluster.run(290)
    assert set(nodes(cluster, "new")) == {"n1", "n2"}
    assert sum(map(is_ready, pods(cluster, "web"))) == 4
    assert "n0" not in cluster.scraper.seen()[-1].values["cpu.node"]

    cluster.run(60)
    assert sum(map(is_ready, pods(cluster, "web"))) == 6
    terminating = [pod["spec"]["nodeName"] for pod in pods(cluster, "web") if "deletionTimestamp" in pod["metadata"]]
    assert terminating == ["n0", "n0"]
    assert cluster.server.calls.of("create", "pods/eviction") == []


@pytest.mark.parametrize(("toleration", "deleted"), [({}, False), ({"tolerationSeconds": 10}, True)])
def test_a_pod_bound_before_the_loss_is_noticed_never_starts_and_stays_as_it_tolerates(toleration, deleted):
    cluster = SimulatedCluster()
    cluster.server.put(node("n0"))
    cluster.lose_node("n0")
    deploy(cluster, "new", 1, tolerations=[{"operator": "Exists", "effect": "NoExecute"} | toleration])
    cluster.run(61 if deleted else 400)
    (pod,) = (pod for pod in pods(cluster, "new") if "nodeName" in pod["spec"])
    assert (pod["status"]["phase"], "deletionTimestamp" in pod["metadata"]) == ("Pending", deleted)


def test_a_fault_of_something_that_does_not_exist_is_an_error():
    with pytest.raises(ValueError, match="node not found"):
        SimulatedCluster().lose_node("n9")
    with pytest.raises(ValueError, match="call install"):
        SimulatedCluster().slow_extender(1)

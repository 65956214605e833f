"""The real nodes themselves: pods, network and metrics."""

import json

import pytest

from controlplane import objects
from controlplane.waiting import wait_until
from tests.e2e.scenes import Scene
from tests.nodes.workloads import answers, workload


@pytest.fixture(scope="module")
def cluster(start_shared_cluster):
    return start_shared_cluster(2, kwok=True, nodes=1)


@pytest.fixture(scope="module")
def scene(cluster):
    return Scene(cluster.plane)


@pytest.fixture(scope="module")
def service(scene):
    """The ClusterIP of a pod on node-2."""
    scene.create(objects.pod("web", workload("-cores=0.02", limits={"memory": "64Mi"}, nodeName="node-2")))
    spec = {"selector": {"app": "web"}, "ports": [{"port": 8080}]}
    made = scene.create({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web"}, "spec": spec})
    scene.wait_ready("web", 1, timeout=120)
    wait_until(lambda: answers(made["spec"]["clusterIP"], timeout=1), "the Service to answer")
    return made["spec"]["clusterIP"]


def test_pod_of_an_imported_image_reaches_the_api_server_by_its_cluster_ip(cluster, scene):
    cluster.import_program(cluster.plane.binaries.path("kubectl"), "kubectl:1")
    container = {"name": "main", "image": "kubectl:1", "args": ["auth", "whoami", "-o=json"]}
    spec = {"containers": [container], "restartPolicy": "OnFailure", "nodeName": "node-1"}

    scene.create(objects.pod("client", objects.PodShape(spec=spec)))

    wait_until(lambda: scene.pods("client")[0]["status"]["phase"] == "Succeeded", "kubectl", seen=scene.events)
    user = json.loads(cluster.plane.kubectl("logs", "-n", scene.namespace, "client"))["status"]["userInfo"]
    assert user["username"] == f"system:serviceaccount:{scene.namespace}:default"


def test_node_that_is_cut_off_is_unreachable_and_comes_back(cluster, service):
    with cluster.cut_off("node-2"):
        assert not answers(service, timeout=2)
    wait_until(lambda: answers(service), "node-2 to come back")
    with cluster.cut_off("node-1"):
        wait_until(lambda: answers(service), "the Service to answer without node-1")


@pytest.mark.usefixtures("service")
def test_prometheus_has_the_pressure_of_pods_and_nodes(cluster):
    with cluster.prometheus() as prometheus:
        for series in (
            'container_pressure_cpu_waiting_seconds_total{pod="web",container="main"}',
            'node_pressure_cpu_waiting_seconds_total{node="node-2"}',
        ):
            wait_until(lambda series=series: prometheus.value(series), series, interval=1)


def test_kwok_keeps_to_its_own_nodes(scene):
    nodes = {node["metadata"]["name"]: node["status"]["nodeInfo"] for node in scene.api.items("/api/v1/nodes")}

    real = {name: info["containerRuntimeVersion"].startswith("containerd") for name, info in nodes.items()}

    assert real == {"kwok-1": False, "node-1": True, "node-2": True}

"""`bayplan assess` on a real control plane finds a real Prometheus by its Service, and each planted trouble.

The API server refuses to proxy to loopback, so all of it runs in a network namespace of its own.
"""

import json
import subprocess
import time
from types import SimpleNamespace

import pytest

from controlplane import configs
from controlplane.api import ApiRefusedError
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.objects import NodeShape, PodShape
from controlplane.programs.prometheus import PrometheusProcess
from controlplane.waiting import wait_until
from launching.cluster_objects import OWN, install
from launching.services import BAYPLAN
from tests.e2e.installations import backfill
from tests.e2e.isolated import Relay, own_network, serving
from tests.e2e.scenes import is_ready, node_of
from tests.e2e.serving_pods import add_pod

HOUR = 3600
USER = f"system:serviceaccount:{OWN}:assessor"


@pytest.fixture
def plane(binaries):
    options = ControlPlaneOptions(scheduler=configs.without_extender())
    with own_network(), ControlPlane(binaries, options) as started:
        yield started


def samples(pods, nodes, hot):
    """Yield three hours in which every pod uses 0.2 cores, but those on `hot` fill it in the second hour."""
    end = int(time.time())
    minutes = range(end - 3 * HOUR, end + 600, 60)  # a little ahead, so that a slow run finds fresh samples too
    burst = [min(max(0, at - (end - 2 * HOUR)), HOUR) for at in minutes]
    busy = [pod for pod in pods if node_of(pod) == hot]
    for pod in pods:
        name, more = pod["metadata"], 3.9 / len(busy) - 0.2 if pod in busy else 0
        labels = f'namespace="{name["namespace"]}",pod="{name["name"]}",node="{node_of(pod)}",container="main"'
        for at, extra in zip(minutes, burst, strict=True):
            yield f"container_cpu_usage_seconds_total{{{labels}}} {0.2 * (at - minutes[0]) + more * extra} {at}\n"
    for node in nodes:
        usual = 1 - 0.05 * sum(node_of(pod) == node for pod in pods)
        for at, extra in zip(minutes, burst, strict=True):
            idle = usual * (at - minutes[0]) - (usual - 0.025) * extra * (node == hot)
            yield f'node_cpu_seconds_total{{instance="{node}:9100",cpu="0",mode="idle"}} {idle} {at}\n'


def plant_troubles(scene, pods, nodes):
    """Add a pod that crashes and one that fits only in the sum of two nodes, taint a node, and name its pods."""
    for node in nodes:
        scene.pod(f"filler-{node}", PodShape(cpu="2", spec={"nodeName": node}))
    filler = f"/api/v1/namespaces/{scene.namespace}/pods/filler-{nodes[0]}"
    wait_until(lambda: is_ready(scene.api.get(filler)), "the pod to start before it crashes")
    (container,) = scene.api.get(filler)["status"]["containerStatuses"]
    crashing = container | {"restartCount": 9, "state": {"waiting": {"reason": "CrashLoopBackOff"}}}
    scene.api.patch(f"{filler}/status", {"status": {"containerStatuses": [crashing]}})
    scene.pod("large", PodShape(cpu="3"))
    path = f"/api/v1/namespaces/{scene.namespace}/pods/large"
    wait_until(lambda: scene.api.get(path)["status"].get("conditions"), "the large pod to be refused")
    waited = {"type": "PodScheduled", "lastTransitionTime": "2020-01-01T00:00:00Z"}
    (refused,) = scene.api.get(path)["status"]["conditions"]
    scene.api.patch(f"{path}/status", {"status": {"conditions": [refused | waited]}})
    scene.api.patch(f"/api/v1/nodes/{nodes[-1]}", {"spec": {"taints": [{"key": "gpu", "effect": "NoSchedule"}]}})
    return {f"filler-{nodes[-1]}", *(pod["metadata"]["name"] for pod in pods if node_of(pod) == nodes[-1])}


def test_assess_finds_planted_troubles_and_none_in_a_healthy_cluster_and_never_writes(scene):
    plane = scene.plane
    install(plane)
    (hot,) = scene.nodes(1, NodeShape(cpu="4"))
    pods = scene.server("search", 3)
    nodes = [hot, *scene.nodes(2, NodeShape(cpu="4"))]
    backfill(plane.run, [SimpleNamespace(lines=lambda: samples(pods, nodes, hot))])
    plane.kubectl("-n", OWN, "create", "serviceaccount", "assessor")
    plane.kubectl(
        "create", "clusterrolebinding", "a", "--clusterrole=cluster-admin", f"--serviceaccount={OWN}:assessor"
    )
    kubeconfig = plane.kubeconfig("assessor", plane.service_account_token(OWN, "assessor"))

    def assess(*options):
        return json.loads(
            subprocess.check_output([BAYPLAN, "assess", f"--kubeconfig={kubeconfig}", "-ojson", *options])
        )

    with PrometheusProcess(plane.run, []), serving(Relay, port := plane.run.port("prometheus")):
        add_pod(plane.admin, "prometheus", hot, port)
        plane.kubectl("-n", OWN, "expose", "pod", "prometheus", "--port=9090", "--target-port=admin")
        proxied = f"/api/v1/namespaces/{OWN}/services/prometheus:9090/proxy/api/v1/query?query=1"
        wait_until(lambda: answers(plane, proxied), "the Service to have its endpoint")
        healthy = assess("--past=30m")
        misplaced = plant_troubles(scene, pods, nodes)
        findings = assess()

    assert healthy["source"]["url"] == f"http://prometheus.{OWN}.svc:9090"
    assert [healthy[kind] for kind in ("overloaded", "misplaced", "stuck", "waiting")] == [[]] * 4
    (overload,) = findings["overloaded"]
    assert (overload["node"], overload["seconds"]) == (hot, pytest.approx(HOUR, abs=600))
    assert overload["causes"][0]["workload"] == f"{scene.namespace}/search"
    assert {one["pod"].partition("/")[2] for one in findings["misplaced"]} == misplaced
    assert [one["pod"] for one in findings["stuck"]] == [f"{scene.namespace}/filler-{hot}"]
    assert [one["pod"] for one in findings["waiting"]] == [f"{scene.namespace}/large"]
    assert findings["estimate"]["overloadWith"] < findings["estimate"]["overloadWithout"] / 2
    assert plane.audit.writes(user=USER) == []


def answers(plane, path):
    try:
        return plane.admin.get(path)
    except ApiRefusedError:
        return None

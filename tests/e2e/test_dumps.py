"""What kubectl saves from a real API server is whole, although admission gives every pod its node's region."""

import json
import subprocess

import pytest

from bayplan.exits import Exit
from controlplane import configs, objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.objects import NodeShape
from controlplane.waiting import wait_until
from launching.services import BAYPLAN
from sources.snapshots.coverage import KUBECTL_GET
from tests.e2e.scenes import node_of

pytestmark = pytest.mark.together

REGION = "topology.kubernetes.io/region"
COPIED_SINCE = 35
READY = {"type": "Ready", "status": "True", "lastTransitionTime": "2020-01-01T00:00:00Z"}
NODE_INFO = {"containerRuntimeVersion": "containerd://2.0.0"}
POLICY = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
preset: recommended
eviction: {minPodAge: 0s}
plan: {eviction: {minPodAge: 0s}}
"""


@pytest.fixture(scope="module")
def cluster(binaries):
    """Three nearly empty nodes in one region. They report what a kubelet would, and not what KWOK does."""
    options = ControlPlaneOptions(
        kwok=False, scheduler=configs.without_extender(), controller_flags=("--node-monitor-grace-period=1h",)
    )
    with ControlPlane(binaries, options) as plane:
        api = plane.admin
        for name in plane.add_nodes(3, shape=NodeShape(labels={REGION: "north"})):
            api.patch(f"/api/v1/nodes/{name}/status", {"status": {"conditions": [READY], "nodeInfo": NODE_INFO}})
        wait_until(lambda: all(map(objects.takes_pods, api.items("/api/v1/nodes"))), "the nodes to take pods")
        deploy(plane, "kube-system", "dns", replicas=1)
        deploy(plane, "default", "web", replicas=6)
        yield plane


def deploy(plane, namespace, name, *, replicas):
    api, body, pods = plane.admin, objects.deployment(name, replicas), f"/api/v1/namespaces/{namespace}/pods"
    api.create(objects.collection(body, namespace), body)
    wait_until(lambda: sum(bool(node_of(pod)) for pod in api.items(pods)) == replicas, f"{name} to be bound")
    for pod in api.items(pods):
        status = {"phase": "Running", "conditions": [*pod["status"]["conditions"], READY]}
        api.patch(f"{pods}/{pod['metadata']['name']}/status", {"status": status})
    plane.kubectl("-n", namespace, "rollout", "status", f"deployment/{name}")


@pytest.fixture
def bayplan(tmp_path):
    """Run a command on what kubectl printed, and return its exit code or else its answer."""
    (tmp_path / "policy.yaml").write_text(POLICY)

    def run(command, saved):
        (tmp_path / "saved.json").write_text(saved)
        words = [BAYPLAN, *command.split(), "saved.json", "--policy=policy.yaml", "-ojson"]
        done = subprocess.run(words, cwd=tmp_path, stdout=subprocess.PIPE, check=False)
        return done.returncode or json.loads(done.stdout)

    return run


def test_the_documented_dump_frees_nodes_and_replays(cluster, bayplan):
    saved = cluster.kubectl(*KUBECTL_GET.split()[1:])

    regions = {one["metadata"]["labels"].get(REGION) for one in json.loads(saved)["items"] if one["kind"] == "Pod"}
    assert regions == {"north" if int(cluster.admin.get("/version")["minor"]) >= COPIED_SINCE else None}
    assessed, solved = bayplan("assess", saved), bayplan("plan solve --consolidate", saved)
    assert assessed["partial"] is None
    assert assessed["consolidation"]["nodes"] == solved["consolidation"]["nodes"] != []
    assert bayplan("replay", saved)["runs"][0]["totals"]["pendingAtEnd"] == 0


def test_nodes_and_pods_are_whole_without_their_controllers(cluster, bayplan):
    assert bayplan("assess", cluster.kubectl("get", "nodes,pods", "-A", "-ojson"))["partial"] is None


def test_a_selection_is_partial_until_the_user_says_otherwise(cluster, bayplan):
    saved = cluster.kubectl("get", "nodes,ns,deploy,rs", "-A", "-ojson")
    saved += "\n" + cluster.kubectl("get", "pods", "-A", "-lapp=web", "-ojson")

    assert bayplan("replay", saved) == Exit.BAD_SNAPSHOT
    assert bayplan("assess --whole", saved)["consolidation"]["nodes"] != []

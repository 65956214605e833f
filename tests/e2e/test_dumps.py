"""What kubectl saves from a real API server is whole, although admission gives every pod its node's region."""

import json
import shlex
import subprocess

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.exits import Exit
from bayplan.installation.scheduler_config import parse_configuration
from controlplane import configs, objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.objects import NodeShape
from controlplane.waiting import wait_until
from launching.cluster_objects import SCHEDULER_CONFIGURATION
from launching.services import BAYPLAN
from sources.policy_file import read_policy
from sources.recordings.reading import read_recording
from sources.snapshots.coverage import KUBECTL_GET, SAVE_CLUSTER
from sources.snapshots.reading import read_snapshot
from tests.e2e.scenes import node_of
from tests.sources.snapshots.kubectl_output import timeless

pytestmark = pytest.mark.together

REGION = "topology.kubernetes.io/region"
COPIED_SINCE = 35
KYAML_SINCE = 35
READY = {"type": "Ready", "status": "True", "lastTransitionTime": "2020-01-01T00:00:00Z"}
NODE_INFO = {"containerRuntimeVersion": "containerd://2.0.0"}
POLICY = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
preset: recommended-v2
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
    api, pods = plane.admin, f"/api/v1/namespaces/{namespace}/pods"
    for body in (objects.service(name), objects.deployment(name, replicas, objects.PodShape(probed=True))):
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


def answer(*words):
    result = CliRunner().invoke(main, [*map(str, words)], catch_exceptions=False)
    assert result.exit_code == 0, result.output
    return result.stdout


def serve_metrics(plane):
    """Serve metrics-server's kinds under their real names, with the use of every node."""
    for name, scope in (("Node", "Cluster"), ("Pod", "Namespaced")):
        plural, schema = f"{name.lower()}s", {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
        version = {"name": "v1beta1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}
        names = {"plural": plural, "kind": f"{name}Metrics"}
        metadata = {"name": f"{plural}.metrics.k8s.io", "annotations": {"api-approved.kubernetes.io": "unapproved"}}
        spec = {"group": "metrics.k8s.io", "scope": scope, "names": names, "versions": [version]}
        plane.admin.create(
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {"metadata": metadata, "spec": spec}
        )
    wait_until(lambda: plane.kubectl("api-resources", "-oname").count(".metrics.k8s.io") == 2, "both kinds")
    for node in plane.admin.items("/api/v1/nodes"):
        body = {"apiVersion": "metrics.k8s.io/v1beta1", "kind": "NodeMetrics", "usage": {"cpu": "1", "memory": "1Gi"}}
        plane.admin.create(
            "/apis/metrics.k8s.io/v1beta1/nodes", body | {"metadata": {"name": node["metadata"]["name"]}}
        )


def test_the_printed_command_saves_use_and_does_without_it(cluster, tmp_path):
    kubectl = shlex.join([str(cluster.binaries.path("kubectl")), f"--kubeconfig={cluster.admin_kubeconfig}"])

    def save_and_assess():
        command = SAVE_CLUSTER.replace("kubectl", f"{kubectl} --cache-dir=cache")
        subprocess.run(["/bin/sh", "-c", command], cwd=tmp_path, check=False)
        return answer("assess", tmp_path / "cluster.json", "-ojson")

    assert SAVE_CLUSTER in json.loads(save_and_assess())["unknown"][-1]
    serve_metrics(cluster)
    assert '"metrics-server"' in (measured := save_and_assess())
    assert SAVE_CLUSTER not in measured


@pytest.fixture
def kyaml(cluster, tmp_path):
    """Save what a kubectl command prints as KYAML, and return the file."""
    if int(cluster.admin.get("/version")["minor"]) < KYAML_SINCE:
        pytest.skip("this kubectl prints no KYAML by default")

    def save(command, given=None):
        (tmp_path / "saved.kyaml").write_text(cluster.kubectl(*command.split(), "-okyaml", given=given))
        return tmp_path / "saved.kyaml"

    return save


def test_a_cluster_in_kyaml_reads_like_json(cluster, kyaml, bayplan, tmp_path):
    for command in ("cluster-info dump --namespaces=kube-public", KUBECTL_GET.removeprefix("kubectl")):
        (tmp_path / "plain").write_text(cluster.kubectl(*command.split()))
        saved = kyaml(command)
        for path in (saved, tmp_path):
            assert timeless(read_snapshot(path)) == timeless(read_snapshot(tmp_path / "plain"))

    assert len(read_recording(saved).snapshot.cluster.pods) == 7
    assert "web" in answer("explain", "workload", "default/web", "--snapshot", saved)
    assert bayplan("plan solve", saved.read_text().removeprefix("---\n")).get("partial") is None


def test_settings_in_kyaml_read_like_yaml(kyaml, tmp_path):
    def convert(text):
        return kyaml("patch --local -f - --type=merge -p {}", text)

    (tmp_path / "plain").write_text(POLICY)
    scheduler = SCHEDULER_CONFIGURATION.read_text()
    foreign = (
        "apiVersion: descheduler/v1alpha2\nkind: DeschedulerPolicy\nprofiles:\n- name: a\n"
        "  pluginConfig: [{name: RemoveDuplicates}]\n  plugins:\n    balance: {enabled: [RemoveDuplicates]}\n"
    )
    config_map = kyaml("create configmap a --dry-run=client --from-file=policy.yaml=/dev/stdin", foreign)

    assert "duplicates" in answer("policy", "import", config_map)
    assert read_policy(convert(POLICY)).hash == read_policy(tmp_path / "plain").hash
    assert parse_configuration(convert(scheduler).read_text(), "a") == parse_configuration(scheduler, "a")
    answer("snapshot", "save", tmp_path / "snapshot", "--kubeconfig", kyaml("config view --raw"))
    assert len(read_snapshot(tmp_path / "snapshot").cluster.nodes) == 3

"""Files that lack some of the cluster's pods are known to, and no command judges what depends on those."""

import json
import threading

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from bayplan.exits import Exit
from policies.values.pods import Owner
from simulator.kube.objects import merged
from tests.builders import NOW
from tests.raw import raw_claim, raw_namespace, raw_node, raw_object, raw_pod, raw_server, raw_volume, raw_workload
from tests.sources.snapshots.kubectl_output import listed, read

KUBELET = {"status": {"nodeInfo": {"containerRuntimeVersion": "containerd://2.0.0", "kubeletVersion": "v1.33.0"}}}
NODES = [raw_node(name, patch=KUBELET) for name in ("n1", "n2", "n3")]
NAMESPACES = [*map(raw_namespace, ("default", "kube-system", "kube-public", "kube-node-lease", "shop"))]
DNS = raw_workload("dns", namespace="kube-system")
WEB = raw_workload("web", nodes=("n1", "n2", "n3"))
CART = raw_workload("cart", nodes=("n1", "n2", "n3"), namespace="shop")
PROXY = raw_pod("proxy", namespace="kube-system", node="n1", owner=Owner("DaemonSet", "proxy", "uid-ds"))
METRICS = [raw_object("metrics.k8s.io/v1beta1", "PodMetrics", f"cart-{at}", namespace="shop") for at in range(3)]
BOUND = raw_volume() | {"spec": {"claimRef": {"namespace": "shop"}}, "status": {"phase": "Bound"}}
LABELLED = [raw_pod(name, namespace=name, labels={"team": "a"}) for name in ("kube-system", "shop")]
REGION, ZONE = "topology.kubernetes.io/region", "topology.kubernetes.io/zone"
INJECTED = ("eks.amazonaws.com/fargate-profile", "security.istio.io/tlsMode")
ON_EVERY_NODE = [raw_pod(name, node=name) for name in ("n1", "n2", "n3")]
PODS, CONTROLLERS = [*DNS[2:], *WEB[2:]], [*DNS[:2], *WEB[:2]]
ELSEWHERE = raw_node("n4", patch={"metadata": {"labels": {ZONE: "b"}}})


def labelled(objects, *keys):
    return [merged(one, {"metadata": {"labels": dict.fromkeys(keys, "a")}}) for one in objects]


def get(*objects):
    return json.dumps(listed([*NODES, *objects])) + "\n"


def dump(*namespaces, beside=()):
    lists = ({"kind": "PodList", "apiVersion": "v1", "items": workload[2:]} for workload in namespaces)
    return get(*beside) + "".join(json.dumps(one) + "\n" for one in lists)


PARTIAL = {
    "nodes alone": (get(), "hold no pods"),
    "a plain dump": (dump(DNS, WEB), "default and kube-system only, and were saved without --all-namespaces"),
    "a dump of three namespaces": (dump(DNS, [], CART), "without --all-namespaces"),
    "a bundle without a list": (dump(DNS, WEB, [], [], beside=NAMESPACES), "cover 4 of the cluster's 5 namespaces"),
    "a must-gather": (dump(DNS, WEB, beside=NAMESPACES[:2]), "leave out other namespaces"),
    "get": (get(*NAMESPACES, *WEB), "the namespace default only, and seem to have been saved without -A"),
    "get -n kube-system": (get(*DNS), "without -A"),
    "controllers": (get(*DNS, *WEB, *CART[:3]), "lack 2 that controllers count, as in Deployment shop/cart"),
    "metrics": (get(*DNS, *WEB, *METRICS), "lack 3 that the saved metrics name, such as shop/cart-0"),
    "volumes": (get(*DNS, *WEB, raw_claim(), BOUND), "nothing of shop, where volumes are bound"),
    "no system pods": (get(*WEB, *CART), "the cluster's own pods"),
    "one node's pods": (get(PROXY, WEB[2]), "on 2 of 3 Ready nodes"),
    "a label": (get(*LABELLED), "the label team=a"),
    "a label beside the region": (get(*labelled(PODS, REGION, "unit")), "the label unit=a"),
    "a label of the controllers too": (get(*labelled([*PODS, *CONTROLLERS], "team")), "the label team=a"),
    "a label, and one namespace's controllers": (get(*labelled(PODS, "team"), *WEB[:2]), "the label team=a"),
    **{f"{key} and an empty node": (get(*labelled(PODS, key), ELSEWHERE), key) for key in INJECTED},
    "one of two zones": (get(*labelled(PODS, ZONE), ELSEWHERE), f"the label {ZONE}=a"),
    "an error": (dump([], [], DNS) + "Error from server (Forbidden): pods is forbidden", "kubectl reported an error"),
}
WHOLE = {
    "get -A": get(*NAMESPACES, *DNS, *WEB, *CART, *METRICS, raw_claim(), BOUND),
    "a dump of all namespaces": dump(WEB, [], [], DNS, CART),
    "a new cluster's dump": dump([], [], [], DNS),
    "a new cluster with its ServiceAccounts": get(*DNS, raw_object("v1", "ServiceAccount", "default")),
    "a bundle": dump(WEB, [], [], DNS, CART, beside=NAMESPACES),
    "a pod that came meanwhile": get(*DNS, *WEB[:-1]),
    "the metrics of a pod that went": get(*DNS, *WEB, METRICS[0]),
    **{f"{key} on every pod": get(*labelled(PODS, key)) for key in (REGION, ZONE)},
    **{f"{key} on every node": get(*labelled([*PODS, *ON_EVERY_NODE], key)) for key in INJECTED},
    "any label, if the controllers miss no pod": get(*labelled(PODS, "example.com/injected"), *CONTROLLERS),
    "an empty zone, if the controllers miss no pod": get(*labelled(PODS, ZONE), ELSEWHERE, *CONTROLLERS),
    "OpenShift": get(*NAMESPACES, *WEB, *raw_workload("dns", namespace="openshift-dns")),
}


@pytest.mark.parametrize(("content", "why"), PARTIAL.values(), ids=PARTIAL)
def test_missing_pods_are_noticed(content, why, tmp_path):
    partial = read(tmp_path, content).partial

    assert why in partial
    assert ("Pass --whole if" in partial) != any(one in partial for one in ("no pods", "breaks off", "an error"))
    assert partial.endswith("; kubectl get nodemetrics,podmetrics -A -o json >> cluster.json`.")


@pytest.mark.parametrize("content", WHOLE.values(), ids=WHOLE)
def test_a_whole_cluster_is_not_called_partial(content, tmp_path):
    assert read(tmp_path, content).partial is None


@pytest.mark.parametrize("info", [{"containerRuntimeVersion": ""}, {"containerRuntimeVersion": "kwok-v0.7.0"}])
@pytest.mark.parametrize("objects", [WEB, [*WEB, *CART], LABELLED, [*NAMESPACES[:2], *DNS, *WEB]])
def test_what_the_nodes_run_makes_no_difference(info, objects, tmp_path):
    nodes = [merged(one, {"status": {"nodeInfo": info}}) for one in NODES]

    partial = read(tmp_path, json.dumps(listed([*nodes, *objects]))).partial

    assert partial is not None
    assert partial == read(tmp_path, get(*objects)).partial


@pytest.mark.parametrize("objects", [WEB, [*WEB, *CART], LABELLED, [*NAMESPACES[:2], *DNS, *WEB]])
def test_a_file_that_was_written_by_hand_needs_no_system_pods(objects, tmp_path):
    nodes = [merged(one, {"status": {"nodeInfo": None}}) for one in NODES]

    assert read(tmp_path, json.dumps(listed([*nodes, *objects]))).partial is None


@pytest.fixture
def bayplan(tmp_path, monkeypatch):
    """Run a command on files with a pending pod, and with only one of cart's three."""
    for module in ("plan.solve", "trials.commands"):
        monkeypatch.setattr(f"bayplan.{module}.stop_on_signals", lambda *_: threading.Event())
    monkeypatch.setattr("sources.snapshots.from_objects._taken_at", lambda *_: NOW)
    servers = [
        *raw_server("web", nodes=("n1", "n2", "n3")),
        *raw_server("cart", nodes=("n1", "n2", "n3"), namespace="shop")[:4],
    ]
    (tmp_path / "part.json").write_text(get(*servers, *raw_workload("new", nodes=(None,))))
    (tmp_path / "policy").write_text(
        "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\npreset: recommended-v2\nplan: {consolidation: {mode: observe}}"
    )

    def run(command):
        words = [*command.split(), str(tmp_path / "part.json"), "--policy", str(tmp_path / "policy"), "-o", "json"]
        result = CliRunner().invoke(main, words, catch_exceptions=False)
        assert ("the namespaces default and shop only" in result.stderr) != ("--whole" in command)
        return result.exit_code or json.loads(result.stdout)

    return run


def test_no_plan_is_made_and_no_node_could_go(bayplan):
    plan, fewer = bayplan("plan solve"), bayplan("plan solve --consolidate")

    assert (plan["plan"], plan["proof"], fewer["plan"], fewer["consolidation"]["nodes"]) == ([], None, [], [])
    assert "lack 2" in plan["partial"]
    assert fewer["why"].startswith("No node is judged")
    assert bayplan("replay") == Exit.BAD_SNAPSHOT


def test_explain_judges_neither_room_nor_missing_replicas(bayplan):
    node, pending = bayplan("explain node n1 --snapshot"), bayplan("explain pod default/new-0 --snapshot")

    assert (node["consolidation"]["couldGo"], node["drain"]["roomChecked"]) == (None, False)
    assert [one["pod"] for one in node["drain"]["pods"]] == ["default/web-0"]
    assert [(one["destination"], one["rails"]) for one in node["pods"]] == [(None, [])] * 2
    assert any({"destinations", "podAffinity", "topologySpread"} <= {*key.split(", ")} for key in node["missing"])
    assert pending["pending"]["plans"][0].startswith("not judged")


@pytest.mark.slow
@pytest.mark.expects_blind("this query was not recorded")
def test_every_command_takes_the_users_word_that_no_pod_is_missing(bayplan, monkeypatch):
    monkeypatch.setattr("sources.recordings.reading.SNAPSHOT_DURATION", 30)
    assessed, fewer = bayplan("assess --whole"), bayplan("plan solve --consolidate --whole")

    assert assessed["partial"] is None
    assert assessed["consolidation"]["nodes"] == fewer["consolidation"]["nodes"]
    assert "--whole" in assessed["next"][0]
    assert "partial" not in bayplan("plan solve --no-curve --whole")
    assert bayplan("explain node n1 --whole --snapshot")["drain"]["roomChecked"]
    assert bayplan("replay --whole")["runs"][0]["totals"]["pendingAtEnd"] == 0


@pytest.mark.parametrize("command", ["assess", "plan solve --live", "explain node n1"])
def test_whole_is_refused_for_a_live_cluster(command, tmp_path):
    (empty := tmp_path / "kubeconfig").touch()

    result = CliRunner().invoke(main, [*command.split(), "--whole", f"--kubeconfig={empty}"])

    assert result.exit_code == 2
    assert "--whole applies to saved files" in result.stderr

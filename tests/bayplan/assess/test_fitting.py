"""The policy and the commands of `bayplan assess` fit the cluster's version, distribution, signals and autoscalers."""

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from policies.model.loading import load
from tests.bayplan.assess.objects import (
    NAMES,
    STATIC,
    URL,
    WEB,
    config_map,
    deployment,
    nodes,
    prometheus,
    single_replica,
)
from tests.raw import raw_object, raw_server
from tests.sources.http_fake import HttpFake, Reply, serve
from tests.sources.kube.connections import kubeconfig

IN_POOL = {"karpenter.sh/nodepool": "spot"}


def node_pool(**disruption):
    return raw_object("karpenter.sh/v1", "NodePool", "spot", spec={"disruption": disruption})


@pytest.mark.parametrize(("newest", "installs"), [("v1.31.9-eks-1", False), ("v1.32.0", True)])
def test_files_have_the_version_of_their_newest_kubelet(assess, newest, installs):
    found = assess([*nodes("v1.9.3")[:2], nodes(newest)[2]])

    assert (found["layout"]["kubernetes"], "helm" in found["next"]) == (newest, installs)
    assert ("does not install on Kubernetes 1.31, which the kubelets run" in found["next"]) != installs


@pytest.mark.parametrize(
    ("objects", "flag"),
    [
        (nodes("v1.35.1-gke.1"), "criticalPodsQuota: true"),
        ([*nodes(labels={"node.openshift.io/os_id": "rhcos"}), STATIC], "fixedUser: false"),
        (nodes(), "kubelets: verified"),
        ([*nodes(), config_map("kubelet-config", kubelet="port: 10250")], "layout: descheduler"),
        ([*nodes(), config_map("kubelet-config", kubelet="serverTLSBootstrap: true")], "kubelets: verified"),
        ([*nodes(), config_map("kubelet-config", kubelet=None)], "kubelets: verified"),
        ([*nodes(), deployment("metrics-server", "--kubelet-insecure-tls")], "source: metrics-server"),
        ([*nodes("v1.35.1-eks-1"), deployment("metrics-server", "--kubelet-insecure-tls")], "kubelets: verified"),
        (nodes(labels={"kubernetes.azure.com/role": "agent"}), "layout: descheduler"),
        (nodes(labels={"kubernetes.azure.com/kubelet-serving-ca": "cluster"}), "kubelets: verified"),
    ],
)
def test_helms_values_suit_the_distribution(assess, objects, flag):
    found = assess(objects, "--layout=control-plane-host")

    assert flag in found["values"]
    assert ("certificates are self-signed (" in found["warnings"]) == ("descheduler" in flag)


@pytest.mark.parametrize(("target", "opened"), [(9090, None), (80, None), (8080, 8080), ("web", 10902)])
def test_the_port_of_prometheus_pods_is_opened(assess, target, opened):
    values = assess([*nodes(), *prometheus(target)], f"--prometheus-url={URL}")["values"]

    assert f"extraEgressPorts: [{{port: {opened}," in values if opened else "extraEgressPorts" not in values


@pytest.mark.parametrize(
    ("rule", "closed"),
    [
        ({"from": [{"podSelector": {}}]}, True),
        ({"from": [{"namespaceSelector": {"matchLabels": {"team": "a"}}}]}, True),
        ({"ports": [{"port": 80}]}, True),
        ({"from": [{"namespaceSelector": {}}], "ports": [{"port": 9090}]}, False),
    ],
)
def test_a_network_policy_that_shuts_bayplan_out_is_named(assess, rule, closed):
    spec = {"podSelector": {"matchLabels": {"app": "p"}}, "ingress": [rule]}
    guard = raw_object("networking.k8s.io/v1", "NetworkPolicy", "guard", namespace="m", spec=spec)

    assert (
        "m/guard keeps" in assess([*nodes(), *prometheus(), guard], f"--prometheus-url={URL}")["warnings"]
    ) == closed


def test_a_forwarded_address_gives_way_to_the_service(assess):
    found = assess([*nodes(), *prometheus()], "--prometheus-url=http://localhost:1")

    assert load(found["policy"], file="p").policy.signals.prometheus.url == URL
    assert "check that it is the same server" in found["warnings"]


def test_a_prometheus_that_was_not_reached_is_not_said_to_be_missing(tmp_path):
    service, _ = prometheus()
    with serve(HttpFake()) as server:
        for resource, items in {"nodes": nodes(), "pods": [], "services": [service]}.items():
            server.script(f"/api/v1/{resource}", Reply(body={"metadata": {}, "items": items}))
        server.script("/api/v1/namespaces/m/services/prometheus", Reply(body=service))
        text = CliRunner().invoke(main, ["assess", "-ojson", f"--kubeconfig={kubeconfig(tmp_path, server.url)}"]).stdout

    assert f"The Prometheus at {URL} could not be used" in text
    assert "through a forwarded port: 404" in text


@pytest.mark.parametrize(
    ("objects", "said"),
    [
        ([*nodes(), deployment("cluster-autoscaler")], "or else lower its --scale-down-utilization-threshold"),
        ([*nodes(), deployment("cluster-autoscaler", "--scale-down-enabled=false")], "never removes a node"),
        ([*nodes("v1.35.1-gke.1"), config_map("cluster-autoscaler-status")], "has no setting against that"),
        ([*nodes(labels=IN_POOL), node_pool()], "or else set its `consolidationPolicy: WhenEmpty`"),
        ([*nodes(labels=IN_POOL), node_pool(consolidateAfter="Never")], "its consolidateAfter is Never"),
        (nodes(labels=IN_POOL), "NodePools were not read"),
    ],
)
def test_what_to_set_beside_an_autoscaler_is_said(assess, objects, said):
    found = assess(objects)

    (advice,) = found["layout"]["autoscalers"]
    assert said in advice
    assert advice in found["warnings"]


@pytest.mark.slow
@pytest.mark.parametrize(("version", "advised"), [("1.11.0", False), ("1.12.0", True)])
def test_drains_are_not_advised_beside_a_karpenter_that_would_buy_nodes_for_them(assess, version, advised):
    labels = {"app.kubernetes.io/name": "karpenter", "app.kubernetes.io/version": version}

    found = assess([*nodes(), *single_replica(), deployment("karpenter", labels=labels)])

    assert ("drains: {enabled: false}" not in found["values"]) == advised
    assert load(found["policy"], file="p").policy.drains.enabled == advised


def test_the_examples_are_namespaces_whose_pods_may_move(assess):
    def workload(namespace, **fields):
        return raw_server(namespace, namespace=namespace, nodes=NAMES * 2, scheduler_name="default-scheduler", **fields)

    others = [*workload("shop"), *workload("db", local_storage=("data",)), *workload("gke-managed"), *workload("m")]

    assert '`enforce: ["shop", "default"]`' in assess([*nodes(), *WEB, *others], f"--prometheus-url={URL}")["next"]
    assert "kubectl" not in assess(nodes())["next"]

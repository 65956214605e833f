"""What `bayplan assess` advises on platforms that hinder a layout."""

import pytest

from policies.model.loading import load
from tests.bayplan.assess.objects import STATIC, WAITING, WEB, deployment, nodes, workload
from tests.bayplan.assess.platforms import APPROVER, FARGATE, OPENSHIFT, TAINT, TALOS, aks_automatic, node


@pytest.mark.parametrize(
    ("objects", "layout", "why", "printed"),
    [
        (aks_automatic("v1.35.2"), "descheduler", "refuses mutating webhooks", "az aks safeguards"),
        (aks_automatic(""), "descheduler", "before Kubernetes 1.36", "az aks safeguards"),
        ([*aks_automatic("v1.36.0"), *WAITING], "webhook", "AKS manages", "kubelets: verified"),
        (FARGATE, "descheduler", "no pod moves there", "eksctl create fargateprofile"),
        (TALOS, "descheduler", "signed kubelet certificates", "helm install"),
        ([*TALOS, APPROVER], "webhook", "on Talos", "kubelets: verified"),
        ([*TALOS, deployment("metrics-server", "--secure-port=1")], "webhook", "on Talos", "kubelets: verified"),
        (
            [*nodes(labels={"extensions.talos.dev/zfs": "2"}), STATIC, APPROVER],
            "webhook",
            "on Talos",
            "kubelets: verified",
        ),
    ],
)
def test_the_advised_layout_is_one_that_the_platform_admits(assess, objects, layout, why, printed):
    found = assess(objects)

    assert f"layout: {layout} " in found["values"]
    assert why in found["layout"]["why"]
    assert printed in found["next"] + found["values"]
    assert "privileged" not in found["next"]


@pytest.mark.parametrize(
    ("objects", "asked", "why", "instead"),
    [
        (aks_automatic("v1.35.2"), "webhook", "refuses mutating webhooks", "--layout descheduler"),
        (aks_automatic("v1.36.0"), "base", "refuses other schedulers", "--layout webhook"),
        (aks_automatic("v1.31.0"), "base", "does not install", "upgrade the cluster"),
        (FARGATE, "control-plane-host", "only Amazon's scheduler", "--layout descheduler"),
    ],
)
def test_a_refused_layout_gets_the_reason_and_no_command(assess, objects, asked, why, instead):
    reason, remedy = assess(objects, f"--layout={asked}")["next"].splitlines()

    assert why in reason
    assert instead in remedy


@pytest.mark.parametrize(
    ("objects", "asked", "warning", "printed"),
    [
        (FARGATE, "webhook", "no pod moves there", "steering: {port: 10272}"),
        ([*TALOS, APPROVER], "control-plane-host", "machine configuration", "enforce=privileged\nhelm "),
        ([*OPENSHIFT, STATIC], "control-plane-host", "reverts changes", "fixedUser: false"),
    ],
)
def test_a_discouraged_layout_gets_its_commands_and_a_warning(assess, objects, asked, warning, printed):
    found = assess(objects, f"--layout={asked}")

    assert warning in found["warnings"]
    assert printed in found["next"] + found["values"]


def test_beside_fargate_only_the_pods_of_other_nodes_are_served(assess):
    found = assess([*FARGATE, *nodes("v1.36.0-eks-1"), *WEB])

    assert '`enforce: ["default"]`' in found["next"]
    assert found["mobility"]["movable"] == 3
    assert "port:" not in found["values"]
    assert "fargate-scheduler" not in found["policy"]
    assert "no pod moves from or to Fargate (4 nodes)" in found["warnings"]


def test_fargates_own_taint_makes_no_pod_misplaced(assess):
    assert "does not tolerate" not in str(assess([*FARGATE, *nodes()]))
    assert "does not tolerate" in str(assess([node("n1", taints=[TAINT | {"value": "other"}]), *nodes()[1:], *WEB]))


def test_namespaces_that_aks_manages_are_no_examples(assess):
    found = assess([*aks_automatic("v1.36.0"), *workload("nginx", namespace="app-routing-system")])

    assert '`enforce: ["default"]`' in found["next"]


def test_openshift_is_read_through_metrics_server(assess):
    found = assess(OPENSHIFT)

    assert load(found["policy"], file="p").policy.signals.source == "metrics-server"
    assert "kubelets: " not in found["values"]
    assert "kubelet-serving-ca as signals.kubelet.caFile" in found["warnings"]

"""The chart accepts the values and the policy of `bayplan assess` for distributions that no test can run."""

import shlex
import subprocess

import pytest
import yaml

from bayplan.assess.fitting.series import Needed
from bayplan.assess.layout import Layout
from policies.model.loading import load
from tests.bayplan.assess.commands import assess  # noqa: F401  # a fixture
from tests.bayplan.assess.objects import STATIC, URL, deployment, nodes, prometheus, single_replica, workload
from tests.bayplan.assess.platforms import FARGATE, OPENSHIFT, TALOS, aks_automatic
from tests.e2e.charts import HELM

ROLE = "node-role.kubernetes.io/control-plane"
KARPENTER = {"app.kubernetes.io/name": "karpenter", "app.kubernetes.io/version": "1.11.0"}
PLATFORMS = {
    "kubeadm": [*nodes("v1.32.0"), STATIC, *prometheus()],
    "EKS": [*nodes("v1.33.1-eks-1"), *workload(scheduler="packer")],
    "GKE": nodes("v1.35.1-gke.1"),
    "AKS": nodes(labels={"kubernetes.azure.com/role": "agent"}),
    "AKS Automatic": aks_automatic("v1.35.2"),
    "Fargate with an old Karpenter": [*FARGATE, deployment("karpenter", labels=KARPENTER)],
    "OpenShift": [*OPENSHIFT, *prometheus()],
    "RKE2": [*nodes("v1.34.1+rke2r1", {ROLE: "true"}), STATIC],
    "Talos": TALOS,
}


def render(found, *flags):
    """Render with the flags of the printed `helm install`. Return the text, the objects and the policy."""
    words = shlex.split(next(line for line in found["next"].splitlines() if line.startswith("helm install")))
    command = [HELM, "template", *words[2:], f"--kube-version={found['layout']['kubernetes']}", *flags]
    text = subprocess.check_output(command, text=True)
    objects = {(one["kind"], one["metadata"]["name"]): one for one in yaml.load_all(text, yaml.CSafeLoader) if one}
    return text, objects, load(objects["ConfigMap", "bayplan-policy"]["data"]["policy.yaml"], file="p").policy


@pytest.mark.parametrize("name", PLATFORMS)
def test_the_values_of_each_platform_render_and_the_list_alone_lets_bayplan_act(assess, name):  # noqa: F811
    found = assess(PLATFORMS[name], "--write-values=values.yaml", "--registry=r.example")

    text, _, policy = render(found, "--set=enforce={shop}")

    assert (policy.acts_in("shop"), policy.acts_in("search")) == (True, False)
    assert policy.holds_drains_in("shop") == ("Karpenter" not in name)
    assert "r.example/bayplan-descheduler:" in text


def test_queries_that_were_adapted_pass_through_helm_unchanged(assess, monkeypatch):  # noqa: F811
    missing = frozenset(Needed) - {Needed.POD_CPU, Needed.POD_MEMORY}
    monkeypatch.setattr("bayplan.assess.fitting.signals.find_missing", lambda *_: missing)
    found = assess(nodes(), f"--prometheus-url={URL}", "--write-values=values.yaml")

    assert render(found)[2].signals == load(found["policy"], file="p").policy.signals


@pytest.mark.parametrize("layout", Layout)
def test_every_layout_renders_on_the_oldest_version_and_observes(assess, layout):  # noqa: F811
    of_all = nodes("v1.32.1-gke.1", {"node.openshift.io/os_id": "rhcos", ROLE: "true"})
    options = f"--prometheus-url={URL}", f"--layout={layout}", "--write-values=v.yaml"

    text, objects, policy = render(assess([*of_all, *prometheus("web"), *single_replica()], *options))

    ports = {one["port"] for one in objects["NetworkPolicy", "bayplan-egress"]["spec"]["egress"][0]["ports"]}
    assert (policy.mode, policy.drains.enabled) == ("observe", True)
    assert (5353 in ports, 10902 in ports) == (True, layout is not Layout.ALONE)
    assert ("runAsUser" in text, "kind: ResourceQuota" in text) == (False, True)
    if layout is Layout.HOST:
        assert objects["DaemonSet", "bayplan-extender"]["spec"]["template"]["spec"]["nodeSelector"][ROLE] == "true"

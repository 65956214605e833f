"""The chart accepts the values and the policy of `bayplan assess` for distributions that no test can run."""

import shlex
import subprocess
from pathlib import Path

import pytest
import yaml
from click.testing import CliRunner

from bayplan.assess.fitting.platforms import Layout
from bayplan.assess.fitting.series import Needed
from bayplan.cli import main
from policies.model.loading import load
from tests.bayplan.assess.commands import FILE, assess  # noqa: F401  # a fixture
from tests.bayplan.assess.guide_blocks import BLOCKS
from tests.bayplan.assess.objects import STATIC, URL, deployment, nodes, prometheus, single_replica, workload
from tests.bayplan.assess.platforms import APPROVER, FARGATE, OPENSHIFT, TALOS, aks_automatic
from tests.e2e.charts import HELM

WRITE = f"--write-values={FILE}"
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
    "Talos": [*TALOS, APPROVER],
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
    found = assess(PLATFORMS[name], WRITE, "--registry=r.example")

    text, _, policy = render(found, "--set=enforce={shop}")

    assert (policy.acts_in("shop"), policy.acts_in("search")) == (True, False)
    assert policy.holds_drains_in("shop") == ("Karpenter" not in name)
    assert "r.example/bayplan-descheduler:" in text


def test_the_readmes_policy_can_be_appended_and_prometheus_stays(assess):  # noqa: F811
    found = assess([*nodes(), *prometheus(), *workload(scheduler="packer")], f"--prometheus-url={URL}", WRITE)
    with FILE.open("a") as values:
        values.write(next(block for page, block in BLOCKS if page == "README.md" and "\npolicy:" in block))

    policy = render(found)[2]

    assert (policy.signals.prometheus.url, "packer" in policy.scope.scheduler_names) == (URL, True)
    assert not policy.rules["tooManyRestarts"].enabled


@pytest.mark.parametrize("name", ["Fargate with an old Karpenter", "GKE"])
def test_an_imported_policy_can_be_appended_as_the_import_says(assess, name):  # noqa: F811
    plugin = "RemovePodsViolatingNodeTaints"
    profile = {"name": "p", "pluginConfig": [{"name": plugin}], "plugins": {"deschedule": {"enabled": [plugin]}}}
    theirs = {"apiVersion": "descheduler/v1alpha2", "kind": "DeschedulerPolicy", "profiles": [profile]}
    Path("theirs.yaml").write_text(yaml.safe_dump(theirs))
    imported = CliRunner().invoke(main, ["policy", "import", "theirs.yaml"])
    Path("FILE").write_text(imported.stdout)
    found = assess(PLATFORMS[name], "--layout=descheduler", WRITE)

    subprocess.run(["/bin/sh", "-c", next(line for line in imported.stderr.splitlines() if ">>" in line)], check=True)

    assert render(found)[2].rules == load(imported.stdout, file="p").policy.rules


def test_queries_that_were_adapted_pass_through_helm_unchanged(assess, monkeypatch):  # noqa: F811
    missing = frozenset(Needed) - {Needed.POD_CPU, Needed.POD_MEMORY}
    monkeypatch.setattr("bayplan.assess.fitting.signals.find_missing", lambda *_: missing)
    found = assess(nodes(), f"--prometheus-url={URL}", WRITE)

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
    assert (("DaemonSet", "bayplan-extender") in objects) == (layout is Layout.HOST)

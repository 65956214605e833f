"""What the chart renders for the layout `webhook`."""

import os
import subprocess

import pytest
import yaml

from policies.model.loading import load
from sources.kube.decode.fields import label_selector
from tests.e2e.charts import CHART, by_identity, copy_with_installed, helm, render
from tests.manifests import DEPLOY, NAMESPACE, pod_spec
from tests.released.promise.rights import rights_of

ON = {"enabled": True}
POLICY = ("ConfigMap", NAMESPACE, "bayplan-policy")
CONFIGURATION = ("MutatingWebhookConfiguration", None, "zzz-bayplan-steering")
EVERYTHING = {
    "steering": {"gates": True, "certManager": True},
    "drains": ON | {"certManager": True},
    "consolidation": ON,
    "page": ON,
    "kubelets": "verified",
    "diagnosticsAccess": "any",
}
EVERY_COMPONENT = (
    "steering-gates steering-cert-manager surge-extended drains drains-cert-manager consolidation page page-deployment "
    "kubelet-stats open-diagnostics"
)
ON_HOST = {"hostNetwork": True, "port": 10270}
ESTIMATING = "preset: recommended\n---\nsignals: {estimatePressure: true}"


def policy_of(objects):
    return load(objects[POLICY]["data"]["policy.yaml"], file="policy.yaml")


@pytest.mark.parametrize(("values", "components"), [({}, ""), (EVERYTHING, EVERY_COMPONENT)], ids=["plain", "all"])
def test_chart_renders_the_objects_of_kustomize(binaries, tmp_path, values, components):
    deploy = os.path.relpath(DEPLOY, tmp_path)
    overlay = {
        "resources": [f"{deploy}/overlays/webhook", f"{deploy}/monitoring"],
        "components": [f"{deploy}/components/{name}" for name in ("steering-alerts", *components.split())],
        "images": [{"name": f"bayplan-{name}", "newTag": "1"} for name in ("descheduler", "extender")],
    }
    (tmp_path / "kustomization.yaml").write_text(yaml.safe_dump(overlay))
    text = subprocess.check_output([binaries.path("kubectl"), "kustomize", tmp_path], text=True)
    expected = by_identity(text.replace("\n\n", "\n"))  # Kustomize adds blank lines to folded expressions
    monitoring = dict.fromkeys(("podMonitor", "prometheusRule", "dashboard"), ON)

    found = render(layout="webhook", image={"tag": "1"}, monitoring=monitoring, **values)

    found = {key: raw for key, raw in found.items() if "helm.sh/hook" not in raw["metadata"].get("annotations", {})}
    assert found.keys() == expected.keys() - {("Namespace", None, NAMESPACE)}
    differing = {key for key in found if found[key] != expected[key] and key[0] != "CustomResourceDefinition"}
    narrowed = {("ClusterRole", None, f"bayplan-{name}") for name in ("descheduler", "extender")}
    narrowed.add(("ValidatingAdmissionPolicy", None, "bayplan-reach"))
    assert {key for key in differing - narrowed if key[0] != "NetworkPolicy"} == {POLICY}
    assert policy_of(found).policy.steering.gates if values else policy_of(found).hash == policy_of(expected).hash


def test_page_only_reads_and_the_webhook_reaches_pods_only_with_gates():
    plain, gated = (
        rights_of(CHART, {"layout": "webhook", "page": ON, "steering": {"gates": one}}) for one in (False, True)
    )

    assert {line.split()[3] for line in plain if line.startswith("bayplan-extender ")} == {"get", "list", "watch"}
    assert gated - plain == {
        f"bayplan-steering in *: {right}" for right in ("list pods", "watch pods", "patch pods", "patch pods/status")
    }


def test_selector_needs_the_label_and_follows_the_scope_but_not_drains():
    policy = {
        "eviction": {"protectedNamespaces": {"add": ["pay"]}},
        "drains": {"namespaceSelector": {"matchLabels": {"team": "a"}}},
    }

    (entry,) = render("ops", layout="webhook", drains=ON, policy=policy)[CONFIGURATION]["webhooks"]

    matches, names = label_selector(entry["namespaceSelector"]).matches, ("shop", "pay", "ops", "kube-system")
    labels = [{"kubernetes.io/metadata.name": name} for name in names]
    assert [matches(one | {"bayplan.dev/enroll": "true"}) for one in labels] == [True, False, False, False]
    assert not any(map(matches, labels))
    assert entry["clientConfig"]["service"]["namespace"] == "ops"


def test_each_webhook_takes_its_own_values_and_only_the_page_gets_credentials():
    peers = [{"ipBlock": {"cidr": "172.16.0.0/28"}}]
    steering = ON_HOST | {"port": 10272, "replicas": 3, "allowFrom": peers}
    token = [{"name": "PROMETHEUS_TOKEN", "value": "x"}]

    found = render(layout="webhook", steering=steering, drains=ON | ON_HOST, page=ON, extraEnv=token)

    for name, replicas, ports in (("steering", 3, [10272, 10273]), ("webhook", 2, [10270, 10271]), ("page", 1, [8889])):
        deployment, network = (found[kind, NAMESPACE, f"bayplan-{name}"] for kind in ("Deployment", "NetworkPolicy"))
        assert deployment["spec"]["replicas"] == replicas
        assert [one["containerPort"] for one in pod_spec(deployment)["containers"][0]["ports"]] == ports
        assert ("PROMETHEUS_TOKEN" in str(deployment)) == (name == "page")
        assert network["spec"]["ingress"][0].get("from") == (peers if name == "steering" else None)


def test_a_scheduler_can_be_added():
    loaded = policy_of(render(layout="webhook", policy={"scope": {"schedulerNames": {"add": ["batch"]}}}))

    assert loaded.policy.scope.scheduler_names[::2] == ("default-scheduler", "batch")
    assert loaded.warnings == ()


@pytest.mark.parametrize(
    ("layout", "names"),
    [("webhook", ["default-scheduler", "gke.io/optimize-utilization-scheduler"]), ("base", ["bayplan-scheduler"])],
)
def test_a_policy_file_adds_to_the_schedulers_of_the_layout(layout, names):
    text = "preset: recommended\nscope: {schedulerNames: {add: [batch]}}"

    assert policy_of(render(layout=layout, policyText=text)).policy.scope.scheduler_names == (*names, "batch")


def upgraded(chart, settings, version="1.34.1"):
    flags = ("--is-upgrade", f"--kube-version={version}", f"--set={settings}")
    return policy_of(by_identity(helm("template", "bayplan", chart, *flags)))


def test_reused_values_do_not_change_the_preset_with_the_layout(tmp_path):
    alone, psi = (copy_with_installed(CHART, tmp_path / one, f"preset: {one}") for one in ("standalone", "kubelet-psi"))
    reused = "valuesVersion=null,preset=kubelet-psi,layout=webhook,kubelets=unverified"

    with pytest.raises(RuntimeError, match="Choose with --set preset=standalone or --set preset=recommended"):
        upgraded(alone, reused)
    assert upgraded(alone, f"{reused},preset=standalone").preset == "standalone"
    assert upgraded(psi, reused).preset == "kubelet-psi"


@pytest.mark.parametrize(
    ("installed", "settings", "version", "estimates"),
    [
        ("", "layout=base", "1.33.1", True),
        ("", "layout=webhook", "1.34.1", True),
        ("signals: {source: kubelet}  # estimatePressure: true", "layout=base", "1.34.1", False),
        (ESTIMATING, "layout=base", "1.34.1", True),
        (ESTIMATING, "policy.signals.estimatePressure=false", "1.34.1", False),
        (f"{ESTIMATING}\n---\nsignals: {{estimatePressure: false}}", "layout=base", "1.34.1", False),
    ],
)
def test_an_upgrade_neither_starts_nor_stops_estimating_pressure(tmp_path, installed, settings, version, estimates):
    chart = copy_with_installed(CHART, tmp_path, installed)

    loaded = upgraded(chart, f"policy.signals.source=kubelet,{settings}", version)

    assert loaded.policy.signals.estimate_pressure == estimates


def test_other_layouts_ignore_its_values():
    assert render(steering=EVERYTHING["steering"]) == render()


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"layout": "base", "policy": {"steering": {"by": "webhook"}}}, "expected extender with layout=base"),
        ({"policy": {"steering": {"gates": True}}}, "needs the rights to lift gates"),
        ({"steering": {"gates": True}, "surge": {"enabled": False}}, "applies only to surges"),
        ({"policy": {"steering": {"reserveDestination": False}}}, "reserveDestination: expected true"),
        ({"preset": "paper"}, "policy.plan.trigger needs the extender"),
        ({"policyText": "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n"}, "has no bayplan-scheduler"),
        ({"enrolment": ON}, "add --set enrolment.enabled=false"),
        ({"steering": ON_HOST | {"port": 10271}, "drains": ON | ON_HOST}, "steering.port: .* 10272, got 10271"),
    ],
)
def test_contradictions_are_refused(values, message):
    with pytest.raises(RuntimeError, match=message):
        render(**{"layout": "webhook"} | values)

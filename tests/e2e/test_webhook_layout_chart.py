"""What the chart renders for the layout `webhook`."""

import pytest

from policies.model.loading import load
from sources.kube.decode.fields import label_selector
from tests.e2e.charts import render
from tests.manifests import NAMESPACE, pod_spec
from tests.rights_page import READS, granted

ON = {"enabled": True}
POLICY = ("ConfigMap", NAMESPACE, "bayplan-policy")
CONFIGURATION = ("MutatingWebhookConfiguration", None, "zzz-bayplan-steering")
ON_HOST = {"hostNetwork": True, "port": 10270}


def policy_of(objects):
    return load(objects[POLICY]["data"]["policy.yaml"], file="policy.yaml")


def test_page_only_reads_and_the_webhook_reaches_pods_only_with_gates():
    plain, gated = (granted([*render(steering={"gates": one}).values()]) for one in (False, True))

    assert {verb for _, verb, _ in plain["bayplan-extender"]} == READS
    assert {(account, *right) for account in gated for right in gated[account] - plain[account]} == {
        ("bayplan-steering", resource, verb, "cluster")
        for resource, verb in (("pods", "list"), ("pods", "watch"), ("pods", "patch"), ("pods/status", "patch"))
    }


def test_selector_follows_the_scope_but_not_drains():
    policy = {
        "eviction": {"protectedNamespaces": {"add": ["pay"]}},
        "drains": {"namespaceSelector": {"matchLabels": {"team": "a"}}},
    }

    (entry,) = render("ops", enforce=["*"], policy=policy)[CONFIGURATION]["webhooks"]

    matches, names = label_selector(entry["namespaceSelector"]).matches, ("shop", "pay", "ops", "kube-system")
    labels = [{"kubernetes.io/metadata.name": name} for name in names]
    assert [*map(matches, labels)] == [True, False, False, False]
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
    text = "preset: recommended-v2\nscope: {schedulerNames: {add: [batch]}}"

    assert policy_of(render(layout=layout, policyText=text)).policy.scope.scheduler_names == (*names, "batch")


def test_other_layouts_ignore_its_values():
    assert render(layout="base", steering={"gates": True, "certManager": True}) == render(layout="base")


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"layout": "base", "policy": {"steering": {"by": "webhook"}}}, "expected extender in the layout base"),
        ({"policy": {"steering": {"gates": True}}}, "needs the rights to lift gates"),
        ({"steering": {"gates": True}, "preset": "paper"}, "applies only to surges"),
        ({"policy": {"steering": {"reserveDestination": False}}}, "reserveDestination: expected true"),
        ({"policy": {"plan": {"violations": True}}}, "policy.plan.violations needs the extender"),
        ({"policyText": "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n"}, "has no bayplan-scheduler"),
        ({"enrolment": ON}, "write `enrolment: {enabled: false}` into values.yaml"),
        ({"steering": ON_HOST | {"port": 10271}, "drains": ON | ON_HOST}, "steering.port: .* 10272, got 10271"),
    ],
)
def test_contradictions_are_refused(values, message):
    with pytest.raises(RuntimeError, match=message):
        render(**{"layout": "webhook"} | values)

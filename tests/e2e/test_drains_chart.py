"""What the chart's values under `drains` render."""

import pytest

from policies.model.loading import load
from sources.kube.decode.fields import label_selector
from tests.e2e.charts import render
from tests.manifests import NAMESPACE, pod_spec

ON = {"enabled": True}
CONFIGURATION = ("ValidatingWebhookConfiguration", None, "bayplan-drains")
WEBHOOK = ("Deployment", NAMESPACE, "bayplan-webhook")
POLICY = ("ConfigMap", NAMESPACE, "bayplan-policy")


@pytest.mark.parametrize(
    "values",
    [
        {"layout": "descheduler"},
        {"layout": "service", "extender": {"replicas": 1}},
        {"layout": "control-plane-host", "policyText": "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n"},
        {"layout": "base", "kubelets": "verified"},
    ],
)
def test_one_value_turns_drains_on_and_changes_nothing_else_in_the_policy(values):
    off, on = render(drains={"enabled": False}, **values), render(drains=ON, **values)

    before, after = (load(one[POLICY]["data"]["policy.yaml"], file="").policy for one in (off, on))
    assert (before.drains.enabled, after.drains.enabled) == (False, True)
    assert after.model_dump(exclude={"drains"}) == before.model_dump(exclude={"drains"})
    assert {CONFIGURATION, WEBHOOK, ("PodDisruptionBudget", NAMESPACE, "bayplan-webhook")} <= on.keys() - off.keys()
    assert "CronJob" not in {key[0] for key in on}
    for_page = ("RoleBinding", NAMESPACE, "bayplan-drains-page")
    assert (for_page in off, for_page in on) == (False, values.get("layout") != "descheduler")
    assert (("RoleBinding", NAMESPACE, "bayplan-drains-steering") in on) is (values.get("layout") == "webhook")
    assert ("ValidatingAdmissionPolicy", None, "bayplan-surge") in on


@pytest.mark.parametrize(
    ("policy", "served"),
    [
        ({}, "shop pay"),
        ({"eviction": {"protectedNamespaces": {"add": ["pay"]}}}, "shop"),
        ({"eviction": {"protectedNamespaces": []}, "scope": {"namespaces": {"exclude": []}}}, "shop pay kube-system"),
        ({"scope": {"namespaces": {"include": ["pay"]}}}, "pay"),
        ({"signals": {"prometheus": {"url": "thanos.pay.svc:9090"}}}, "shop"),
        ({"signals": {"prometheus": {"url": "https://thanos.pay.example"}}}, "shop pay"),
        ({"drains": {"namespaceSelector": {"matchLabels": {"team": "shop"}}}}, "shop"),
        ({"drains": {"namespaceSelector": {"matchExpressions": [{"key": "team", "operator": "DoesNotExist"}]}}}, ""),
    ],
)
def test_selector_follows_the_policy_and_never_has_the_own_namespace(policy, served):
    (entry,) = render("ops", drains=ON, policy=policy)[CONFIGURATION]["webhooks"]

    matches, names = label_selector(entry["namespaceSelector"]).matches, ("shop", "pay", "ops", "kube-system")
    assert [name for name in names if matches({"kubernetes.io/metadata.name": name, "team": name})] == served.split()
    assert entry["clientConfig"]["service"]["namespace"] == "ops"


def test_without_an_extender_the_alert_on_scraping_watches_the_webhook():
    found = render(layout="descheduler", drains=ON, monitoring={"prometheusRule": ON})

    gone = found["PrometheusRule", NAMESPACE, "bayplan"]["spec"]["groups"][0]["rules"][0]
    assert gone["expr"] == "absent(bayplan_webhook_ready)"


@pytest.mark.parametrize(
    ("layout", "drains", "remembered"),
    [
        ("webhook", True, ["bayplan_webhook_ready"]),
        ("webhook", False, ['bayplan_webhook_ready{container="steering"}']),
        ("base", True, ["bayplan_webhook_ready"]),
        ("base", False, []),
    ],
)
def test_no_alert_misses_a_webhook_that_is_turned_off(layout, drains, remembered):
    found = render(layout=layout, drains={"enabled": drains}, monitoring={"prometheusRule": ON})

    rules = found["PrometheusRule", NAMESPACE, "bayplan"]["spec"]["groups"][0]["rules"]
    alerts = [rule["expr"] for rule in rules if rule["alert"] == "BayplanWebhookDown"]
    assert [alert.partition("last_over_time(")[2].partition("[6h]")[0] for alert in alerts] == remembered


def test_webhook_takes_its_own_values_and_no_credentials_for_signals():
    found = render(
        drains=ON | {"hostNetwork": True, "port": 10270, "replicas": 3},
        sidecars=[{"name": "proxy", "image": "proxy"}],
        serviceAccount={"annotations": {"role": "prometheus"}},
    )

    (container,) = pod_spec(found[WEBHOOK])["containers"]
    assert (found[WEBHOOK]["spec"]["replicas"], pod_spec(found[WEBHOOK])["hostNetwork"]) == (3, True)
    assert [port["containerPort"] for port in container["ports"]] == [10270, 10271]
    assert {"--port=10270", "--admin-port=10271"} <= {*container["args"]}
    assert "annotations" not in found["ServiceAccount", NAMESPACE, "bayplan-webhook"]["metadata"]


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"drains": ON | {"hostNetwork": True}}, "free on the nodes, such as 10270, got 10250"),
        ({"policyText": "preset: paper\ndrains: {namespaceSelector: {matchLabels: {a: on}}}"}, "put it in quotes"),
    ],
)
def test_contradictions_are_refused(values, message):
    with pytest.raises(RuntimeError, match=message):
        render(**{"drains": ON} | values)


def test_callers_can_be_narrowed_and_the_webhook_gets_no_extra_variable():
    peers = [{"ipBlock": {"cidr": "172.16.0.0/28"}}]
    found = render(drains=ON | {"allowFrom": peers}, extraEnv=[{"name": "PROMETHEUS_TOKEN", "value": "x"}])

    rules = found["NetworkPolicy", NAMESPACE, "bayplan-webhook"]["spec"]["ingress"]
    assert {one["ports"][0]["port"]: one.get("from") for one in rules} == {"webhook": peers, "admin": None}
    assert "PROMETHEUS_TOKEN" not in str(found[WEBHOOK])

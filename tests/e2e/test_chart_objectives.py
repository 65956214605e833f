"""The chart installs objectives from Prometheus beside load from the kubelets, and refuses what the services would."""

import json

import pytest

from policies.model.document import PolicyErrors
from policies.model.loading import load
from tests.e2e.charts import is_installed, render
from tests.manifests import NAMESPACE, pod_spec

QUICK_START = {"kubelets": "unverified"}
PROMETHEUS = {"url": "http://thanos.metrics:10902", "bearerTokenFile": "/etc/prometheus/token"}
TOKEN = {"name": "token", "mountPath": "/etc/prometheus"}
SLO = {"name": "p99", "selector": {}, "indicator": "p99", "age": "age", "atMost": "250ms"}


def policy_of(objects):
    return load(objects["ConfigMap", NAMESPACE, "bayplan-policy"]["data"]["policy.yaml"], file="policy.yaml").policy


@pytest.mark.parametrize(
    ("values", "policy"),
    [
        ({}, {"slos": [SLO]}),
        ({}, {"objectives": {"latency": {"shop/web": "p99 <= 250ms"}}}),
        ({"layout": "base"}, {}),
        ({}, {"slos": {"add": [SLO]}}),
    ],
)
def test_quick_start_with_an_objective_can_reach_prometheus_and_spares_it(values, policy):
    secret = {"extraVolumes": [{"name": "token", "secret": {"secretName": "token"}}], "extraVolumeMounts": [TOKEN]}
    settings = policy | {"signals": {"prometheus": PROMETHEUS}}

    objects = render(**QUICK_START, **values, **secret, drains={"enabled": True}, policy=settings)

    found = policy_of(objects)
    assert (found.signals.source, found.reads_prometheus) == ("kubelet", True)
    assert found.signals.prometheus.url == PROMETHEUS["url"]
    rules = [rule for raw in objects.values() for rule in raw.get("spec", {}).get("egress", ())]
    assert {10250, 10902} <= {one["port"] for rule in rules for one in rule["ports"]}
    assert TOKEN in pod_spec(objects["Deployment", NAMESPACE, "bayplan-descheduler"])["containers"][0]["volumeMounts"]
    (webhook,) = objects["ValidatingWebhookConfiguration", None, "bayplan-drains"]["webhooks"]
    assert "metrics" in webhook["namespaceSelector"]["matchExpressions"][0]["values"]


def test_every_spelling_that_the_services_accept_is_installed():
    lines = ["Sensitive", "P99<0.25s", "p99.9 ≤ 1 s", "p999: 800µs", "median under .5 seconds", "p(95) 20ms"]
    lines += ["99th percentile latency at most 250 milliseconds", "'90% < 1.0sec'", "p99.50 == 100 millis"]
    histograms = {"a": {"metric": "rpc_seconds_bucket"}, "b": {"metric": "rpc", "unit": "ms"}}
    objectives = {"latency": {f"shop/w{at}": line for at, line in enumerate(lines)}, "histograms": histograms}

    assert len(policy_of(render(policy={"objectives": objectives})).objectives.latency) == len(lines)


@pytest.mark.parametrize(
    "settings",
    [
        *({"objectives": {"latency": {"a/b": line}}} for line in ("p99 <= 250", "250ms", "p97 < 1s", "p99 > 1s")),
        {"objectives": {"latency": {"web": "sensitive"}}},
        {"objectives": {"histograms": {"own": {"metric": "rpc_duration"}}}},
        {"slos": [SLO], "signals": {"source": "none"}},
    ],
)
def test_what_the_services_would_reject_is_not_installed(settings, tmp_path):
    text = json.dumps({"preset": "recommended-v2"} | settings)

    with pytest.raises(PolicyErrors):
        load(text, file="policy.yaml")
    assert not is_installed(tmp_path, policyText=text)

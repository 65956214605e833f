"""What `assess` found lasts beside the user's own values."""

import pytest

from tests.e2e.charts import CHART, by_identity, helm, installed_policy
from tests.manifests import NAMESPACE
from tests.nodes.guide import readme_values

URL = "http://thanos.metrics:10902"
ASSESSED = f"""preset: recommended-v2
layout: webhook
enforce: []
assessed:
  signals: {{prometheus: {{url: "{URL}"}}}}
"""
BLOCKS = readme_values()
DRAINS = ("ValidatingWebhookConfiguration", None, "bayplan-drains")


@pytest.fixture
def append(tmp_path):
    """Return a function that appends text to the values from `assess`, and renders the chart."""

    def render(text):
        (tmp_path / "values.yaml").write_text(ASSESSED + text)
        return by_identity(helm("template", "bayplan", CHART, "--kube-version=v1.37.2", "-f", tmp_path / "values.yaml"))

    return render


def prometheus_in(objects):
    """Return its address in the policy, the ports that are open, and the protected namespaces."""
    ports = objects["NetworkPolicy", NAMESPACE, "bayplan-egress"]["spec"]["egress"][0]["ports"]
    variables = objects["ValidatingAdmissionPolicy", None, "bayplan-reach"]["spec"]["variables"]
    (protected,) = (one["expression"] for one in variables if one["name"] == "protected")
    return installed_policy(objects).policy.signals.prometheus.url, {one["port"] for one in ports}, protected


def test_the_readme_has_a_block_for_the_policy():
    assert any("\npolicy:" in block for block in BLOCKS)


@pytest.mark.parametrize("block", BLOCKS, ids=lambda block: block.splitlines()[1].partition(":")[0])
def test_a_block_of_the_readme_keeps_prometheus(append, block):
    url, ports, protected = prometheus_in(append(block))

    assert (url, 10902 in ports, '"metrics"' in protected) == (URL, True, True)


def test_policy_wins(append):
    own = "http://victoria.own:8428"

    url, ports, protected = prometheus_in(append(f'policy: {{signals: {{prometheus: {{url: "{own}"}}}}}}'))

    assert (url, ports & {8428, 10902}) == (own, {8428})
    assert ('"own"' in protected, '"metrics"' in protected) == (True, False)


@pytest.mark.parametrize(
    ("own", "installed"), [("", False), ("policy: {drains: {enabled: true}}", True), ("drains: {enabled: true}", True)]
)
def test_webhook_for_drains_is_left_out_unless_the_policy_asks_for_it(append, own, installed):
    objects = append(f"  drains: {{enabled: false}}\n{own}")

    assert (DRAINS in objects, installed_policy(objects).policy.drains.enabled) == (installed, installed)

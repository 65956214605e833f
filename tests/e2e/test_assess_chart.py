"""The chart accepts the values and the policy of `bayplan assess` for distributions that no test can run."""

import shlex
import subprocess

import pytest
import yaml

from bayplan.assess.layout import Layout
from policies.model.loading import load
from tests.bayplan.test_assess_fitting import URL, assess, nodes, prometheus, single_replica  # noqa: F401  # a fixture
from tests.e2e.charts import HELM
from tests.manifests import DEPLOY, NAMESPACE

ROLE = "node-role.kubernetes.io/control-plane"


@pytest.mark.parametrize("layout", Layout)
def test_every_layout_renders_on_the_oldest_version_and_observes(assess, layout, tmp_path):  # noqa: F811
    of_all = nodes("v1.32.1-gke.1", {"node.openshift.io/os_id": "rhcos", ROLE: "true"})
    found = assess([*of_all, *prometheus("web"), *single_replica()], f"--prometheus-url={URL}", f"--layout={layout}")
    (tmp_path / "policy.yaml").write_text(found["policy"])
    flags = [line.removesuffix("\\") for line in found["next"].splitlines() if line.startswith("  --")]

    command = [HELM, "template", DEPLOY / "chart", f"-n{NAMESPACE}", "--kube-version=v1.32.1"]
    text = subprocess.check_output([*command, *shlex.split(" ".join(flags))], cwd=tmp_path, text=True)

    objects = {(one["kind"], one["metadata"]["name"]): one for one in yaml.safe_load_all(text) if one}
    policy = load(objects["ConfigMap", "bayplan-policy"]["data"]["policy.yaml"], file="p").policy
    ports = {one["port"] for one in objects["NetworkPolicy", "bayplan-egress"]["spec"]["egress"][0]["ports"]}
    assert (policy.eviction.mode, policy.drains.enabled) == ("observe", True)
    assert (5353 in ports, 10902 in ports) == (True, layout is not Layout.ALONE)
    assert ("runAsUser" in text, "kind: ResourceQuota" in text) == (False, True)
    if layout is Layout.HOST:
        assert objects["DaemonSet", "bayplan-extender"]["spec"]["template"]["spec"]["nodeSelector"][ROLE] == "true"

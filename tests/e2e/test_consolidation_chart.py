"""The chart's value `consolidation.enabled`: its rights, and the hook that opens nodes after an uninstallation."""

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from controlplane import configs
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.waiting import wait_until
from policies.values.cluster import CLOSED_TAINT
from simulator.kube.objects import merged
from tests.e2e.charts import BARE, CHART, by_identity, helm, render
from tests.manifests import NAMESPACE, pod_spec

pytestmark = pytest.mark.together

ON = {"consolidation": {"enabled": True}}


def test_only_the_value_grants_the_right_to_patch_nodes():
    enforcing = {"enforce": ["*"], "plan": {"consolidation": {"mode": "enforce"}}}
    without, with_it = render(policy=enforcing), render(**ON)

    assert not [key for key in without if "consolidation" in key[2] or "open-nodes" in key[2]]
    assert ("ValidatingAdmissionPolicy", None, "bayplan-consolidation") in with_it
    assert [key[0] for key in with_it if key[0] in {"CronJob", "Deployment"} and "descheduler" in key[2]] == [
        "Deployment"
    ]
    with pytest.raises(RuntimeError, match="needs another layout"):
        render(layout="descheduler", **ON)


def test_uninstalling_opens_a_closed_node(binaries):
    with ControlPlane(binaries, ControlPlaneOptions(nodes=1, scheduler=configs.without_extender())) as cluster:
        admin, config = cluster.admin, cluster.admin_kubeconfig
        values = merged(BARE, ON | {"descheduler": {"kind": "Deployment"}})
        helm("install", "bayplan", CHART, "--create-namespace", values=values, kubeconfig=config)
        (name,) = (node["metadata"]["name"] for node in admin.items("/api/v1/nodes"))
        cluster.kubectl("taint", "node", name, f"{CLOSED_TAINT.key}:NoSchedule", "other=yes:NoSchedule")

        # KWOK only pretends to run a hook's Job, so its command is run here, with the hook's rights alone.
        hooks = helm("get", "hooks", "bayplan", kubeconfig=config)
        helm("upgrade", "bayplan", CHART, "--no-hooks", values=BARE, kubeconfig=config)
        assert helm("get", "hooks", "bayplan", kubeconfig=config) == hooks.replace("post-delete", "post-upgrade")
        helm("uninstall", "bayplan", kubeconfig=config)
        cluster.kubectl("apply", "-f", "-", given=hooks)
        job = pod_spec(by_identity(hooks)["Job", NAMESPACE, "bayplan-open-nodes"])
        own = cluster.kubeconfig("hook", cluster.service_account_token(NAMESPACE, job["serviceAccountName"]))
        arguments = [*job["containers"][0]["args"], f"--kubeconfig={own}"]
        wait_until(lambda: CliRunner().invoke(main, arguments).exit_code == 0, "the hook's command to succeed")

        keys = {taint["key"] for taint in admin.get(f"/api/v1/nodes/{name}")["spec"]["taints"]}
        assert ("other" in keys, CLOSED_TAINT.key in keys) == (True, False)

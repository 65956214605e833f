"""The component `surge` on a real control plane: what its fence admits, and what uninstalling leaves."""

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from controlplane import configs, objects
from controlplane.api import ApiRefusedError
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.waiting import wait_until
from policies.values.surges import DETACHED, MOVE, MOVE_DEADLINE, TEMPLATE_HASH
from tests.e2e.charts import CHART, by_identity, helm, render
from tests.e2e.components import is_allowed
from tests.manifests import NAMESPACE, pod_spec

pytestmark = pytest.mark.together

PODS = "/api/v1/namespaces/default/pods"
ON = {"surge": {"enabled": True}}


def test_rights_follow_the_scope():
    default, scoped = render(), render(policy={"scope": {"namespaces": {"include": ["shop"]}}}, **ON)

    assert not [key for key in default if "surge" in key[2] or "give-back" in key[2]]
    assert scoped["ClusterRole", None, "bayplan-surge"]["rules"] == []
    assert (
        scoped["Role", "shop", "bayplan-surge"]["rules"] == render(**ON)["ClusterRole", None, "bayplan-surge"]["rules"]
    )


@pytest.fixture
def cluster(binaries):
    with ControlPlane(binaries, ControlPlaneOptions(nodes=1, scheduler=configs.without_extender())) as plane:
        yield plane


def refusal(api, path, patch):
    try:
        api.call("PATCH", path, patch, content_type="application/merge-patch+json", dryRun="All")
    except ApiRefusedError as error:
        return error.body
    return ""


def test_fence_admits_only_the_two_patches_and_uninstalling_gives_back(cluster):
    admin, config = cluster.admin, cluster.admin_kubeconfig
    helm("install", "bayplan", CHART, "--create-namespace", values=ON, kubeconfig=config)
    admin.create("/apis/apps/v1/namespaces/default/deployments", objects.deployment("web", 1))
    wait_until(lambda: [pod for pod in admin.items(PODS) if pod["status"]["phase"] == "Running"], "the pod")
    (pod,) = admin.items(PODS)
    # Replacements stay unbound, so the ReplicaSet deletes them first; of two Ready pods it may delete either.
    cluster.stop_scheduler("kube-scheduler")
    path, labels = f"{PODS}/{pod['metadata']['name']}", pod["metadata"]["labels"]
    owner = pod["metadata"]["ownerReferences"][0] | {"controller": False}
    detach = {
        "labels": {TEMPLATE_HASH: None, DETACHED: labels[TEMPLATE_HASH]},
        "annotations": {MOVE: f"{NAMESPACE}/move", MOVE_DEADLINE: "2030-01-01T00:00:00Z"},
        "ownerReferences": [owner],
    }
    give_back = {
        "labels": {TEMPLATE_HASH: labels[TEMPLATE_HASH], DETACHED: None},
        "annotations": {MOVE: None, MOVE_DEADLINE: None},
    }
    image = {"metadata": detach, "spec": {"containers": [pod["spec"]["containers"][0] | {"image": "other"}]}}

    def is_controlled():
        return admin.get(path)["metadata"]["ownerReferences"][0]["controller"]

    with cluster.connect(cluster.service_account_token(NAMESPACE, "bayplan-descheduler")) as api:
        wait_until(lambda: "may not change a pod's spec" in refusal(api, path, image), "the fence")
        for change, expected in (
            ({"finalizers": ["example.org/keep"]}, "finalizers"),
            ({"labels": detach["labels"] | {"app": None}}, "only the labels"),
            ({"annotations": {"example.org/note": "x"}}, "only the annotations"),
            ({"labels": {TEMPLATE_HASH: "other"}}, "only move the hash"),
            ({"ownerReferences": None}, "owners"),
            ({"ownerReferences": [owner | {"uid": "other"}]}, "owners"),
            ({"ownerReferences": [owner, owner | {"uid": "other"}]}, "owners"),
        ):
            assert expected in refusal(api, path, {"metadata": detach | change})
        assert refusal(admin, path, image) == ""

        api.patch(path, {"metadata": detach})
        assert "only move the hash" in refusal(
            api, path, {"metadata": {"labels": {TEMPLATE_HASH: "x", DETACHED: None}}}
        )
        api.patch(path, {"metadata": give_back})
        wait_until(is_controlled, "adoption")
        api.patch(path, {"metadata": detach})

    # KWOK only pretends to run a hook's Job, so its command is run here, with the hook's rights alone.
    hooks = helm("get", "hooks", "bayplan", kubeconfig=config)
    helm("upgrade", "bayplan", CHART, "--reset-values", "--no-hooks", kubeconfig=config)
    assert helm("get", "hooks", "bayplan", kubeconfig=config) == hooks.replace("post-delete", "post-upgrade")
    helm("uninstall", "bayplan", kubeconfig=config)
    cluster.kubectl("apply", "-f", "-", given=hooks)
    job = pod_spec(by_identity(hooks)["Job", NAMESPACE, "bayplan-give-back"])
    own = cluster.kubeconfig("hook", cluster.service_account_token(NAMESPACE, job["serviceAccountName"]))
    right = {"verb": "patch", "resource": "pods", "namespace": "default"}
    wait_until(lambda: is_allowed(cluster, job["serviceAccountName"], **right), "the hook's rights")
    result = CliRunner().invoke(main, [*job["containers"][0]["args"], f"--kubeconfig={own}"])

    assert result.exit_code == 0, result.output
    wait_until(lambda: is_controlled() and len(admin.items(PODS)) == 1, "the old pod to be the only one")

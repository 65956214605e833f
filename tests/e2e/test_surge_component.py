"""The component `surge` on a real control plane: what its admission policy admits, and what uninstalling leaves."""

import time
from contextlib import contextmanager

import pytest
import yaml
from click.testing import CliRunner

from bayplan.cli import main
from controlplane import configs, objects
from controlplane.api import ApiRefusedError
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.observer import is_active_pod
from controlplane.waiting import wait_until
from policies.values.drains import DAEMON_POD, OWN_DURATION, UNCOUNTED
from policies.values.surges import DELETION_COST, DETACHED, LOWEST_COST, MOVE, MOVE_DEADLINE, TEMPLATE_HASH
from policies.values.workload_kinds import DEPLOYMENT
from simulator.kube.objects import merged
from tests.e2e.charts import BARE, CHART, by_identity, helm, render
from tests.e2e.components import is_allowed
from tests.e2e.refusals import patch_refusal
from tests.e2e.scenes import is_ready
from tests.manifests import NAMESPACE, pod_spec

pytestmark = pytest.mark.together

PODS = "/api/v1/namespaces/default/pods"
VETO, OWN_VETO = "karpenter.sh/do-not-disrupt", f"300{OWN_DURATION}"
OFF = BARE | {"enforce": ["*"]}
ON = merged(OFF, {"policy": {"eviction": {"surge": {"enabled": True}}}})


@contextmanager
def no_pod_starts(cluster):
    """KWOK makes a pod Ready sooner than a rollback's next request arrives, which no kubelet does."""
    every_node = "--selector=kubernetes.io/hostname"
    cluster.kubectl("cordon", every_node)
    try:
        yield
    finally:
        cluster.kubectl("uncordon", every_node)


def test_admission_policy_comes_with_surges_and_the_rights_follow_the_scope():
    off, on = render(**OFF), render(**ON)
    scoped = render(**merged(ON, {"policy": {"scope": {"namespaces": {"include": ["shop"]}}}}))

    assert not [key for key in off if "surge" in key[2] or "reattach" in key[2]]
    assert ("ValidatingAdmissionPolicy", None, "bayplan-surge") in on
    assert [key[2] for key in on if key[0] == "Job"] == ["bayplan-reattach"]
    for name in ("bayplan-surge", "bayplan-surge-extended"):
        assert scoped["ClusterRole", None, name]["rules"] == []
        assert scoped["Role", "shop", name]["rules"] == on["ClusterRole", None, name]["rules"]


@pytest.fixture
def cluster(binaries):
    with ControlPlane(binaries, ControlPlaneOptions(nodes=1, scheduler=configs.without_extender())) as plane:
        yield plane


def veto(value):
    return {"annotations": {VETO: value}}


def check_vetoes(admin, api, path, patch, *, admitted):
    """Check which changes of Karpenter's veto, as pairs of old and new, may come with a patch. Any veto may stay."""
    vetoes = ("true", "10m", OWN_VETO, None)
    for old in vetoes:
        admin.patch(path, {"metadata": veto(old)})
        for new in vetoes:
            refused = patch_refusal(api, path, {"metadata": patch | veto(new)})
            is_admitted = old == new or (old, new) in admitted
            assert refused == "" if is_admitted else "only the annotations" in refused, (old, new, refused)


def run_hook(cluster, hooks, name):
    """KWOK only pretends to run a hook's Job, so its command is run here, with the hook's rights alone."""
    own = [raw for key, raw in by_identity(hooks).items() if key[2] in {name, f"{name}-reach"}]
    cluster.kubectl("apply", "-f", "-", given=yaml.safe_dump_all(own))
    job = pod_spec(by_identity(hooks)["Job", NAMESPACE, name])
    config = cluster.kubeconfig("hook", cluster.service_account_token(NAMESPACE, job["serviceAccountName"]))
    right = {"verb": "patch", "resource": "pods", "namespace": "default"}
    wait_until(lambda: is_allowed(cluster, job["serviceAccountName"], **right), "the hook's rights")
    return CliRunner().invoke(main, [*job["containers"][0]["args"], f"--kubeconfig={config}"])


def test_admission_policy_admits_no_more_than_it_says_and_uninstalling_costs_only_the_replacement(cluster):
    admin, config = cluster.admin, cluster.admin_kubeconfig
    helm("install", "bayplan", CHART, "--create-namespace", values=ON, kubeconfig=config)
    web = admin.create("/apis/apps/v1/namespaces/default/deployments", objects.deployment("web", 2))

    def ready():
        return {pod["metadata"]["name"] for pod in admin.items(PODS) if is_active_pod(pod) and is_ready(pod)}

    wait_until(lambda: len(ready()) == 2, "the pods")
    time.sleep(1)  # without a record, the replacement is known by its age
    before, (pod, sibling) = ready(), admin.items(PODS)
    admin.patch(f"{PODS}/{sibling['metadata']['name']}", {"metadata": {"annotations": {DELETION_COST: "-1"}}})
    path, owner = f"{PODS}/{pod['metadata']['name']}", pod["metadata"]["ownerReferences"][0] | {"controller": False}
    stand_in = {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "name": "web",
        "uid": web["metadata"]["uid"],
        "controller": True,
    }
    digest = pod["metadata"]["labels"][TEMPLATE_HASH]
    detach = {"labels": {TEMPLATE_HASH: None, DEPLOYMENT.mark: digest}, "ownerReferences": [owner, stand_in]}
    uncounted = {DAEMON_POD: "true", UNCOUNTED: "true"}
    cheapen = {"annotations": {DELETION_COST: str(LOWEST_COST)}}

    with cluster.connect(cluster.service_account_token(NAMESPACE, "bayplan-descheduler")) as api:
        image = {"metadata": cheapen, "spec": {"containers": [pod["spec"]["containers"][0] | {"image": "other"}]}}
        wait_until(lambda: "may not change a pod's spec" in patch_refusal(api, path, image), "the admission policy")
        for change, expected in (
            ({"annotations": {DELETION_COST: "5"}}, "only the annotations"),
            (cheapen | {"labels": {"app": None}}, "only the labels"),
            (cheapen | {"ownerReferences": None}, "owners"),
            ({"annotations": uncounted}, "only the annotations"),
            (detach | {"annotations": {DAEMON_POD: "true"}}, "only the annotations"),
            (detach | cheapen, "only the annotations"),
            (detach | {"labels": {TEMPLATE_HASH: None, DEPLOYMENT.mark: "other"}}, "only move the hash"),
            (detach | {"labels": {TEMPLATE_HASH: None, DETACHED: digest}}, "owners"),
            (detach | {"finalizers": ["example.org/keep"]}, "finalizers"),
            (detach | {"labels": detach["labels"] | {"app": None}}, "only the labels"),
            (detach | {"annotations": {"example.org/note": "x"}}, "only the annotations"),
            (detach | {"labels": {TEMPLATE_HASH: "other"}}, "only move the hash"),
            (detach | {"ownerReferences": None}, "owners"),
            (detach | {"ownerReferences": [owner | {"uid": "other"}, stand_in]}, "owners"),
            (detach | {"ownerReferences": [owner, stand_in, owner | {"uid": "other"}]}, "owners"),
            (detach | {"ownerReferences": [stand_in]}, "owners"),
            (detach | {"ownerReferences": [owner, stand_in | {"name": "other"}]}, "owners"),
            (detach | {"ownerReferences": [owner, stand_in | {"kind": "DaemonSet"}]}, "owners"),
        ):
            assert expected in patch_refusal(api, path, {"metadata": change})
        assert patch_refusal(admin, path, image) == ""
        move = {MOVE: f"{NAMESPACE}/move", MOVE_DEADLINE: "2030-01-01T00:00:00Z"}
        assert patch_refusal(api, path, {"metadata": detach | {"annotations": move}}) == ""
        check_vetoes(admin, api, path, detach, admitted={(None, OWN_VETO)})
        assert patch_refusal(api, path, {"metadata": {"annotations": cheapen["annotations"] | {VETO: OWN_VETO}}})
        with pytest.raises(ApiRefusedError, match="may not delete this pod"):
            api.delete(path)
        api.patch(path, {"metadata": detach | {"annotations": veto("600s0ns")["annotations"] | uncounted}})
        with pytest.raises(ApiRefusedError, match="may not delete this pod"):
            api.delete(path)  # detached, but its ReplicaSet owns it
        give_back = {"labels": {TEMPLATE_HASH: digest, DEPLOYMENT.mark: None}, "ownerReferences": [owner]}
        other_hash = give_back | {"labels": give_back["labels"] | {TEMPLATE_HASH: "other"}}
        assert "only move the hash" in patch_refusal(api, path, {"metadata": other_hash})
        check_vetoes(admin, api, path, give_back, admitted={(OWN_VETO, None)})
        for old, new in (("true", "5s0ns"), ("600s0ns", "true"), ("600s0ns", "601s0ns"), ("600s0ns", "99s0ns")):
            admin.patch(path, {"metadata": veto(old)})
            assert "only the annotations" in patch_refusal(api, path, {"metadata": veto(new)})
    wait_until(lambda: len(ready()) == 3, "the replacement")

    hooks = helm("get", "hooks", "bayplan", kubeconfig=config)
    helm("upgrade", "bayplan", CHART, "--no-hooks", values=OFF, kubeconfig=config)
    assert helm("get", "hooks", "bayplan", kubeconfig=config) == hooks.replace("post-delete", "post-upgrade")
    helm("uninstall", "bayplan", kubeconfig=config)
    owners = pod["metadata"]["ownerReferences"]
    with no_pod_starts(cluster):
        result = run_hook(cluster, hooks, "bayplan-reattach")

        assert result.exit_code == 0, result.output
        wait_until(lambda: admin.get(path)["metadata"]["ownerReferences"] == owners, "the ReplicaSet to adopt the pod")
        wait_until(lambda: sum(map(is_active_pod, admin.items(PODS))) == 2, "the surplus pod to go")
    assert ready() == before


def test_admission_policy_admits_the_deletion_of_only_a_detached_pod_without_a_replica_set(cluster):
    admin, config = cluster.admin, cluster.admin_kubeconfig
    helm("install", "bayplan", CHART, "--create-namespace", "--no-hooks", values=ON, kubeconfig=config)
    spec = {"containers": [{"name": "app", "image": "app"}], "schedulerName": "nobody"}
    for name, labels in (("bare", {}), ("orphan", {DEPLOYMENT.mark: "abc"})):
        admin.create(PODS, {"metadata": {"name": name, "labels": labels}, "spec": spec})

    with cluster.connect(cluster.service_account_token(NAMESPACE, "bayplan-descheduler")) as api:
        note = {"metadata": {"annotations": {"example.org/note": "x"}}}
        wait_until(lambda: "only the annotations" in patch_refusal(api, f"{PODS}/bare", note), "the admission policy")
        with pytest.raises(ApiRefusedError, match="may not delete this pod"):
            api.delete(f"{PODS}/bare")
        api.delete(f"{PODS}/orphan")

    assert admin.find(f"{PODS}/orphan") is None
    admin.delete(f"{PODS}/bare")
    helm("uninstall", "bayplan", "--no-hooks", kubeconfig=config)

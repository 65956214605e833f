"""Where the API server lets the descheduler act: the admission policy `bayplan-reach`."""

import time
from contextlib import contextmanager, suppress
from types import SimpleNamespace

import pytest
import yaml

from bayplan.cluster.access import cluster_connection
from controlplane import configs, objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.observer import is_active_pod
from controlplane.waiting import WaitTimeoutError, wait_until
from descheduler.moves.surge.undo import Reattachment, reattach
from descheduler.plans.execution.keeper_jobs import _job
from policies.values.cluster import CLOSED_TAINT
from policies.values.steering import CONFIGURATION, GATE, STEERED_TO
from policies.values.surges import DELETION_COST, DETACHED, LOWEST_COST, TEMPLATE_HASH
from policies.values.workload_kinds import DEPLOYMENT
from sources.kube.decode.fields import label_selector
from sources.kube.decode.pods import decode_pod
from tests.e2e.charts import CHART, UNVALIDATED, helm, render
from tests.e2e.refusals import refusal
from tests.e2e.scenes import is_ready
from tests.manifests import NAMESPACE

pytestmark = pytest.mark.together

NODE = "/api/v1/nodes/spare"
OWNER = {"apiVersion": "example.org/v1", "kind": "ReplicaSet", "name": "web-1", "uid": "1", "controller": True}
LET_GO = [OWNER | {"controller": False}]
PODS = {
    "attached": ({"labels": {TEMPLATE_HASH: "1"}, "ownerReferences": [OWNER]}, {"nodeName": "spare"}),
    "detached": ({"labels": {DETACHED: "1"}, "ownerReferences": LET_GO}, {"nodeName": "spare"}),
    "gated": ({"annotations": {STEERED_TO: "spare"}}, {"schedulingGates": [{"name": GATE}]}),
    "waiting": ({}, {"schedulerName": "nobody"}),
}
NOMINATE, WITHDRAW = ({"status": {"nominatedNodeName": node}} for node in ("spare", None))
PATCHES = {
    "detach": ("attached", {"metadata": {"labels": {TEMPLATE_HASH: None, DETACHED: "1"}, "ownerReferences": LET_GO}}),
    "give back": ("detached", {"metadata": {"labels": {TEMPLATE_HASH: "1", DETACHED: None}}}),
    "cheapen": ("attached", {"metadata": {"annotations": {DELETION_COST: str(LOWEST_COST)}}}),
    "lift": ("gated", {"spec": {"schedulingGates": []}}),
    "nominate": ("waiting/status", NOMINATE),
    "withdraw": ("waiting/status", WITHDRAW),
    "steer": ("gated/status", NOMINATE),
    "unsteer": ("gated/status", WITHDRAW),
}
EVERYTHING, UNDOING = {*PATCHES, "evict"}, {"give back", "lift", "unsteer"}
SERVING_DRAINS = UNDOING | {"detach", "cheapen", "evict"}
ALL_RIGHTS = (
    "--set=layout=webhook,steering.gates=true,consolidation.enabled=true",
    "--set=policy.plan.nominate=true,policy.plan.keeper=true,policy.signals.prometheus.url=http://thanos.metrics:9090",
)
ENFORCE = "--set=enforce={*}"


@pytest.fixture(scope="module")
def cluster(binaries):
    with ControlPlane(binaries, ControlPlaneOptions(nodes=1, scheduler=configs.without_extender())) as plane:
        plane.admin.create("/api/v1/nodes", {"metadata": {"name": "spare"}})
        for namespace in ("shop", "metrics", NAMESPACE):
            plane.kubectl("create", "namespace", namespace)
        for namespace in ("shop", "metrics", NAMESPACE, "kube-system", "default"):
            path = f"/api/v1/namespaces/{namespace}"
            wait_until(lambda path=path: plane.admin.find(f"{path}/serviceaccounts/default"), "the account")
            common = {"containers": [{"name": "app", "image": "app"}], "tolerations": [{"operator": "Exists"}]}
            for name, (metadata, spec) in PODS.items():
                plane.admin.create(f"{path}/pods", {"metadata": metadata | {"name": name}, "spec": spec | common})
        yield plane


@pytest.fixture
def install(cluster):
    def run(*flags):
        arguments = ("upgrade", "--install", "bayplan", CHART, "--no-hooks", UNVALIDATED, *flags)
        helm(*arguments, kubeconfig=cluster.admin_kubeconfig)

    yield run
    helm("uninstall", "bayplan", "--no-hooks", kubeconfig=cluster.admin_kubeconfig)


@contextmanager
def acting_as(cluster, account):
    with cluster.connect(cluster.service_account_token(NAMESPACE, f"bayplan-{account}")) as api:
        yield api


def expect(api, namespace, expected):
    """Wait until exactly these writes are admitted: a new admission policy takes effect within a second or two."""
    pods, answers = f"/api/v1/namespaces/{namespace}/pods", {}

    def admitted():
        answers.update({name: refusal(api, f"{pods}/{path}", patch) for name, (path, patch) in PATCHES.items()})
        answers["evict"] = refusal(api, f"{pods}/attached/eviction", objects.eviction("attached", namespace), "POST")
        return {name for name, answer in answers.items() if not answer}

    with suppress(WaitTimeoutError):
        wait_until(lambda: admitted() == expected, "the admission policies", timeout=20)
    assert admitted() == expected, answers
    assert not [one for one in answers.values() if "resulted in error" in one]


def node_refusals(cluster, api):
    """Return the answers to closing and to opening a node."""
    others = cluster.admin.get(NODE)["spec"].get("taints", [])
    ours = {"key": CLOSED_TAINT.key, "effect": "NoSchedule"}
    return [refusal(api, NODE, {"spec": {"taints": taints}}) for taints in ([*others, ours], others)]


def test_chart_lets_it_act_only_while_it_enforces_and_never_in_protected_namespaces(cluster, install):
    install(*ALL_RIGHTS)
    with acting_as(cluster, "descheduler") as api, acting_as(cluster, "steering") as steering:
        expect(api, "shop", UNDOING)
        expect(steering, "shop", {"lift", "unsteer"})
        closing, opening = node_refusals(cluster, api)
        assert ("installed to observe" in closing, opening) == (True, "")
        assert "installed to observe" in keeper_refusal(api)
        expect(cluster.admin, "kube-system", EVERYTHING)

        install(*ALL_RIGHTS, ENFORCE)
        expect(api, "shop", EVERYTHING)
        expect(steering, "shop", {"lift", "steer", "unsteer"})
        assert [*node_refusals(cluster, api), keeper_refusal(api)] == ["", "", ""]
        for namespace in ("kube-system", "metrics", NAMESPACE):
            expect(api, namespace, UNDOING)
            expect(steering, namespace, {"lift", "unsteer"})
        check_only_nominations(api)

        install(*ALL_RIGHTS, "--set=policy.plan.consolidation.mode=enforce")  # which acts only with a list
        expect(api, "shop", UNDOING | {"cheapen", "withdraw"})
        expect(api, "kube-system", UNDOING)
        install(*ALL_RIGHTS)
        expect(api, "shop", UNDOING)


def test_chart_follows_the_lists_and_lets_a_move_end_where_they_ended(cluster, install):
    record = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "EvictionRecord", "metadata": {"name": "a"}}
    spec = {"pod": {"namespace": "shop", "name": "a", "uid": "a"}, "node": "spare", "rule": "a", "reason": "a"}
    records = f"/apis/bayplan.dev/v1alpha1/namespaces/{NAMESPACE}/evictionrecords"
    ending = UNDOING | {"cheapen", "withdraw"}
    with pytest.raises(RuntimeError, match="enforce: the namespace shpo does not exist"):
        install(*ALL_RIGHTS, "--set=enforce={shpo}")

    install(*ALL_RIGHTS, "--set=enforce={shop},drains.enabled=true,drains.enforce={kube-system}")
    with acting_as(cluster, "descheduler") as api, acting_as(cluster, "steering") as steering:
        expect(api, "shop", EVERYTHING)
        expect(steering, "shop", {"lift", "steer", "unsteer"})
        expect(api, "kube-system", SERVING_DRAINS)
        expect(api, "metrics", UNDOING)
        assert keeper_refusal(api) == ""
        cluster.admin.create(records, record | {"spec": spec | {"mode": "enforce"}})

        install(*ALL_RIGHTS, "--set=enforce={default}")
        expect(api, "shop", ending)
        expect(api, "kube-system", ending)
        expect(steering, "shop", {"lift", "unsteer"})

        install(*ALL_RIGHTS, "--set=enforce={}")
        expect(api, "kube-system", UNDOING)
        expect(api, "shop", ending)
        assert "installed to observe" in keeper_refusal(api)
        cluster.admin.delete(f"{records}/a")


def test_star_for_drains_spares_protected_namespaces_unless_they_are_named(cluster, install):
    install(*ALL_RIGHTS, "--set=drains.enforce={*,kube-system}")
    with acting_as(cluster, "descheduler") as api:
        for namespace in ("shop", "kube-system"):
            expect(api, namespace, SERVING_DRAINS)
        for namespace in ("metrics", NAMESPACE):
            expect(api, namespace, UNDOING)

        install(*ALL_RIGHTS, "--set=drains.enforce={*}")  # RBAC still allows the eviction
        expect(api, "kube-system", UNDOING | {"cheapen", "withdraw"})

        install(*ALL_RIGHTS, "--set=drains.enforce={*},policy.scope.namespaces.exclude={shop}")
        expect(api, "shop", UNDOING)


@pytest.mark.parametrize(("listed", "placed"), [([], set()), (["shop"], {"shop"}), (["*"], {"shop", "blog"})])
@pytest.mark.parametrize("layout", ["base", "webhook"])
def test_selectors_follow_the_lists(layout, listed, placed):
    found = render(preset="recommended-v2", layout=layout, enforce=listed, drains={"enforce": ["kube-system"]})

    def selected(entry):
        selector = label_selector(entry["namespaceSelector"])
        names = ("shop", "blog", "kube-system", "monitoring", NAMESPACE)
        return {name for name in names if selector.matches({"kubernetes.io/metadata.name": name})}

    if layout == "base":
        assert (
            selected(found["MutatingAdmissionPolicy", None, "bayplan-enrolment"]["spec"]["matchConstraints"]) == placed
        )
    else:
        assert selected(*found["MutatingWebhookConfiguration", None, CONFIGURATION]["webhooks"]) == placed
    drains = found["ValidatingWebhookConfiguration", None, "bayplan-drains"]
    assert selected(*drains["webhooks"]) == {"shop", "blog", "kube-system"}


def keeper_refusal(api):
    job = _job("bayplan-keeper-a", SimpleNamespace(node="spare", key="app", values=["web"], priority_class=None))
    return refusal(api, f"/apis/batch/v1/namespaces/{NAMESPACE}/jobs", job, "POST")


def check_only_nominations(api):
    pods = "/api/v1/namespaces/shop/pods"
    assert "only for a pod that has none" in refusal(api, f"{pods}/attached/status", {"status": {"message": "x"}})
    for more in (
        {"status": {"phase": "Failed"}},
        {"status": {"conditions": [{"type": "Ready", "status": "True"}]}},
        {"metadata": {"labels": {"app": "other"}}},
        {"metadata": {"finalizers": ["example.org/keep"]}},
    ):
        assert "only nominatedNodeName" in refusal(api, f"{pods}/waiting/status", NOMINATE | more)


@pytest.mark.parametrize(
    ("app", "namespace", "listed", "kept"),
    [
        ("moved", "default", "enforce={*}", "drains.enabled=false"),
        ("drained", "default", "drains.enforce={default}", "drains.enforce={}"),
        ("add-on", "kube-system", "drains.enforce={*,kube-system}", "drains.enforce={*}"),
    ],
)
def test_leaving_a_list_in_mid_surge_costs_only_the_replacement(cluster, install, app, namespace, listed, kept):
    admin, pods = cluster.admin, f"/api/v1/namespaces/{namespace}/pods"
    install(f"--set=layout=descheduler,{listed}")
    web = admin.create(f"/apis/apps/v1/namespaces/{namespace}/deployments", objects.deployment(app, 1))

    def ready():
        found = admin.items(pods, labelSelector=f"app={app}")
        return [pod["metadata"] for pod in found if is_active_pod(pod) and is_ready(pod)]

    (old,) = wait_until(ready, "the pod")
    path, owners = f"{pods}/{old['name']}", [old["ownerReferences"][0] | {"controller": False}]
    # The ReplicaSet would rather delete this pod than its replacement.
    admin.patch(path, {"metadata": {"annotations": {DELETION_COST: "-1"}}})
    owners.append(OWNER | {"apiVersion": "apps/v1", "kind": "Deployment", "name": app, "uid": web["metadata"]["uid"]})
    labels = {TEMPLATE_HASH: None, DEPLOYMENT.mark: old["labels"][TEMPLATE_HASH]}
    with acting_as(cluster, "descheduler") as api:
        undoing = {"give back", "lift", "cheapen"}
        expect(api, namespace, undoing | {"detach", "evict"})
        time.sleep(1)  # without a record, the replacement is known by its age
        api.patch(path, {"metadata": {"labels": labels, "ownerReferences": owners}})
        wait_until(lambda: len(ready()) == 2, "the replacement")
        install(f"--set=layout=descheduler,{kept}")
        expect(api, namespace, undoing)

    config = cluster.kubeconfig("descheduler", cluster.service_account_token(NAMESPACE, "bayplan-descheduler"))
    with cluster_connection(config) as own:
        result = reattach(own, decode_pod(admin.get(path)), move="", record=None, now=time.time, leads=lambda: True)

    assert result == Reattachment(patched=True)
    wait_until(lambda: [one["name"] for one in ready()] == [old["name"]], "the replacement to go")


def test_observer_that_is_rendered_without_a_cluster_may_only_undo(cluster):
    text = helm("template", "bayplan", CHART, "--no-hooks", "--kube-version=v1.37.2", *ALL_RIGHTS)
    kinds = ("ServiceAccount", "Role", "ClusterRole", "ValidatingAdmissionPolicy")
    rights = yaml.safe_dump_all(raw for raw in yaml.safe_load_all(text) if raw and raw["kind"].startswith(kinds))
    cluster.kubectl("apply", "-f", "-", given=rights)

    with acting_as(cluster, "descheduler") as api:
        expect(api, "shop", UNDOING)
    cluster.kubectl("delete", "-f", "-", given=rights)


def test_hooks_may_only_undo(cluster):
    drains = {"enabled": True, "enforce": ["metrics"]}
    policy = {"eviction": {"protectedNamespaces": {"add": ["metrics"]}}}
    found = render(enforce=[], drains=drains, policy=policy, consolidation={"enabled": True})
    own = [
        raw for (kind, _, name), raw in found.items() if kind != "Job" and ("reattach" in name or "open-nodes" in name)
    ]
    cluster.kubectl("apply", "-f", "-", given=yaml.safe_dump_all(own))

    with acting_as(cluster, "reattach") as api, acting_as(cluster, "open-nodes") as opener:
        expect(api, "shop", {"give back", "lift"})
        expect(api, "metrics", {"give back", "lift", "evict"})
        expect(api, "kube-system", {"give back", "lift"})
        wait_until(lambda: "a hook may only undo" in node_refusals(cluster, opener)[0], "the admission policy")
        assert node_refusals(cluster, opener)[1] == ""
    cluster.kubectl("delete", "-f", "-", given=yaml.safe_dump_all(own))

"""What the admission policies of the layout `webhook` admit, on a real API server."""

import pytest
import yaml

from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.waiting import wait_until
from policies.values.steering import GATE, STEERED_TO
from sources.kube.leases import PAUSE, leases_path
from tests.e2e.charts import render, without_hooks
from tests.e2e.refusals import refusal
from tests.manifests import NAMESPACE

pytestmark = pytest.mark.together

PODS = "/api/v1/namespaces/default/pods"
CONFIGURATION = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/zzz-bayplan-steering"
OURS, THEIRS = {"name": GATE}, {"name": "example.org/queue"}
CONTAINER = {"name": "app", "image": "app", "resources": {"requests": {"cpu": "100m"}}}
ELSEWHERE = {"name": "other"}, {"namespace": "other"}, {"port": 8443}
LIFT = {"spec": {"schedulingGates": [THEIRS]}}
METADATA = (
    {"labels": {"app": "other"}},
    {"annotations": {STEERED_TO: "other"}},
    {"finalizers": ["example.org/keep"]},
)
MORE_THAN_LIFTING = (
    {"spec": {"schedulingGates": []}},
    {"spec": {"schedulingGates": [OURS]}},
    {"spec": LIFT["spec"] | {"containers": [CONTAINER | {"image": "other"}]}},
    {"spec": LIFT["spec"] | {"nodeSelector": {"pool": "other"}}},
    {"spec": LIFT["spec"] | {"activeDeadlineSeconds": 1}},
    LIFT | {"metadata": {"ownerReferences": [{"apiVersion": "v1", "kind": "Pod", "name": "other", "uid": "1"}]}},
    *(LIFT | {"metadata": one} for one in METADATA),
)


@pytest.fixture(scope="module")
def cluster(binaries):
    found = without_hooks(render(enforce=["*"], steering={"gates": True}, drains={"enabled": False}))
    undialled = [raw for raw in found.values() if raw["kind"] != "Service"]  # so that no webhook is called
    with ControlPlane(binaries, ControlPlaneOptions(controllers=False, kwok=False)) as plane:
        plane.kubectl("create", "namespace", NAMESPACE)
        plane.kubectl("apply", "-f", "-", given=yaml.safe_dump_all(undialled))
        for name, steered, spec in (
            ("gated", True, {"schedulingGates": [OURS, THEIRS]}),
            ("unmarked", False, {"schedulingGates": [OURS]}),
            ("bound", True, {"nodeName": "calm"}),
        ):
            metadata = {"name": name, "annotations": {STEERED_TO: "calm"} if steered else {}}
            if name == "bound":
                plane.admin.create("/api/v1/nodes", {"metadata": {"name": "calm"}})
            common = {"containers": [CONTAINER], "automountServiceAccountToken": False}
            plane.admin.create(PODS, {"metadata": metadata, "spec": spec | common})
        yield plane


@pytest.fixture
def webhook(cluster):
    with cluster.connect(cluster.service_account_token(NAMESPACE, "bayplan-steering")) as api:
        wait_until(lambda: "only steered pods" in refusal(api, f"{PODS}/bound", {}), "the last admission policy")
        yield api


def check_lifting(api):
    assert refusal(api, f"{PODS}/gated", LIFT) == ""
    assert refusal(api, f"{PODS}/unmarked", {"spec": {"schedulingGates": []}}) == ""
    for patch in MORE_THAN_LIFTING:
        assert "denied request: Bayplan" in refusal(api, f"{PODS}/gated", patch), patch


def test_webhook_may_change_only_the_ca_bundle_and_its_path(webhook):
    (entry,) = webhook.get(CONFIGURATION)["webhooks"]
    client = entry["clientConfig"]
    changes = (
        {"failurePolicy": "Fail"},
        {"reinvocationPolicy": "IfNeeded"},
        {"timeoutSeconds": 30},
        {"namespaceSelector": {}},
        {"objectSelector": {}},
        {"matchConditions": None},
        {"rules": [entry["rules"][0] | {"resources": ["configmaps"]}]},
        *({"clientConfig": {"service": client["service"] | one}} for one in ELSEWHERE),
        {"clientConfig": {"url": "https://other.invalid"}},
    )
    patches = (
        *({"webhooks": [entry | change]} for change in changes),
        {"webhooks": [entry, entry | {"name": "other.bayplan.dev"}]},
        {"webhooks": None},
        *({"metadata": one} for one in METADATA),
    )

    for patch in patches:
        assert "may change only the caBundle" in refusal(webhook, CONFIGURATION, patch), patch
    renewed = {"caBundle": "Y2E=", "service": client["service"] | {"path": "/other"}}
    renewal = {"webhooks": [entry | {"clientConfig": renewed}]}
    assert refusal(webhook, CONFIGURATION, renewal) == ""


@pytest.mark.parametrize(
    ("name", "own"),
    [("bayplan-claims", True), ("bayplan-steering-a", True), (PAUSE, False), ("bayplan-descheduler", False)],
)
def test_webhook_may_write_only_its_own_leases(cluster, webhook, name, own):
    lease, path = {"metadata": {"name": name}}, leases_path(NAMESPACE, name)

    answers = [refusal(webhook, leases_path(NAMESPACE), lease, "POST")]
    cluster.admin.create(leases_path(NAMESPACE), lease)
    answers += [refusal(webhook, path, {"spec": {"holderIdentity": "a"}}), refusal(webhook, path, method="DELETE")]

    assert all(not one if own else "only its own Leases" in one for one in answers), answers


def test_webhook_may_lift_only_its_gate(webhook):
    check_lifting(webhook)


def test_webhook_may_nominate_only_the_checked_node_of_a_steered_and_unbound_pod(webhook):
    status, nomination = f"{PODS}/gated/status", {"status": {"nominatedNodeName": "calm"}}

    assert "only steered pods" in refusal(webhook, f"{PODS}/unmarked/status", nomination)
    assert "only steered pods" in refusal(webhook, f"{PODS}/bound/status", {"status": {"message": "x"}})
    assert "only the node" in refusal(webhook, status, {"status": {"nominatedNodeName": "other"}})
    for patch in ({"status": {"phase": "Failed"}}, *(nomination | {"metadata": one} for one in METADATA)):
        assert "may only nominate" in refusal(webhook, status, patch), patch
    webhook.patch(status, nomination)
    assert refusal(webhook, status, {"status": {"nominatedNodeName": None}}) == ""


def test_descheduler_may_lift_only_our_gate(cluster):
    with cluster.connect(cluster.service_account_token(NAMESPACE, "bayplan-descheduler")) as api:
        wait_until(
            lambda: "its own marks" in refusal(api, f"{PODS}/gated", {"metadata": METADATA[0]}), "the admission policy"
        )
        check_lifting(api)

"""What `doctor` says about the layout `webhook`."""

import json
from dataclasses import replace

import pytest

from bayplan.doctor.command import CHECKS
from policies.values.evictions import Landing, RecordState, Verification
from policies.values.steering import GATE, STEERED_TO
from simulator.cluster import deployment
from simulator.kube.objects import merged
from sources.kube.api import Forbidden
from sources.kube.custom_resources import encode_record
from sources.kube.decode.fields import rfc3339
from tests.bayplan.assess.objects import workload
from tests.bayplan.doctor.webhook_installation import CONFIGURATION, POLICY, Steered
from tests.bayplan.fake_installation import FakeInstallation
from tests.builders import NOW
from tests.manifests import NAMESPACE, find
from tests.policies.rules.worlds import make_record
from tests.raw import raw_namespace, raw_node, raw_pod
from tests.scenarios.steering.site import GATES


def gated(gate, age):
    patch = {"metadata": {"annotations": {STEERED_TO: "n1"}}, "spec": {"schedulingGates": [{"name": gate}]}}
    return raw_pod(f"new-{age}", node=None, scheduler_name="default-scheduler", created_at=NOW - age, patch=patch)


def moves(*nodes):
    for at, node in enumerate(nodes):
        record = make_record(f"m{at}", state=RecordState.ACCEPTED).noting(reserved_for=60.0)
        landed = Verification(landing=Landing.MOVED, node=node)
        yield encode_record(replace(record, destination="n2", verification=landed), NAMESPACE)


@pytest.mark.parametrize(
    "installation",
    [
        {},
        {"more": ("steering-gates", "page-deployment"), "steering": GATES},
        {"objects": [gated(GATE, 5), gated("kueue", 600), *moves("n2", "n3", "n3")]},
    ],
)
def test_shipped_layout_is_healthy(installation):
    report = Steered(**installation).report(*CHECKS)

    assert "No problems found.\nskipped: extender, scheduler, latency\n" in report
    assert "[steering]" not in report


def test_with_an_empty_list_the_webhook_is_not_tested():
    report = Steered(enforce=[]).report(*CHECKS)

    assert "note [steering] no namespace is in enforce, so the webhook is neither used nor tested" in report
    assert "No problems found." in report


@pytest.mark.parametrize(
    ("installation", "expected"),
    [
        ({"without": ("Deployment", "bayplan-steering")}, "runs the steering webhook"),
        ({"without": ("Pod", "steering")}, "deployment/bayplan-steering has no pods"),
        ({"without": ("Lease", "bayplan-steering-a")}, "renews a Lease for default-scheduler"),
        ({"without": CONFIGURATION}, "bayplan-steering is missing"),
        ({"without": ("RoleBinding", "bayplan-steering")}, "lacks permissions that the steering webhook needs"),
        (
            {"without": ("ValidatingAdmissionPolicy", "bayplan-steering-leases")},
            "no admission policy that limits its writes to Leases",
        ),
        ({"steering": GATES}, "patch pods/status cluster-wide"),
        ({"steering": {"by": "extender"}}, "steering.by is extender, but the steering webhook is installed"),
        ({"entry": {"failurePolicy": "Fail"}}, "blocks new pods"),
        ({"entry": {"rules": [{"resources": ["events"]}]}}, "is not called for pods"),
        ({"entry": {"namespaceSelector": {"matchLabels": {"a": "b"}}}}, "leaves out listed namespaces: default"),
        ({"probe": "other"}, "cannot send new pods to their nodes: its configuration has no caBundle"),
        ({"probe": Forbidden(403)}, "note [steering] whether the API server calls the webhook was not tested"),
        ({"objects": workload("ml", "volcano")}, "use volcano (3 pods), which scope.schedulerNames lacks"),
        ({"objects": workload("old", "bayplan-scheduler", [None])}, "error [steering] this layout has no bayplan-sch"),
        ({"objects": [gated(GATE, 600)]}, "default/new-600\n   fix: bayplan give-back"),
        ({"objects": [*moves("n2", "n3", "n3", "n4")]}, "3 of the last 4 replacements missed"),
        ({"objects": [raw_node(f"m{at}") for at in range(100)]}, "only a sample of the 101 nodes"),
    ],
)
def test_fault_is_named(installation, expected):
    report = Steered(**installation).report("installation", "rights", "steering", "scope")

    assert expected in report
    assert "runs the extender" not in report


@pytest.mark.parametrize(
    ("age", "expected"),
    [(30, "note [steering] the policy has just changed"), (600, "error [steering] the replica with the Lease bayplan")],
)
def test_replica_with_an_older_list_is_not_taken_for_a_broken_network(age, expected):
    fake = Steered(probe="other")
    fake.named("Lease", "bayplan-steering-a")["metadata"]["annotations"] = {"bayplan.dev/enforce": ""}
    written = {"time": rfc3339(NOW - age), "fieldsV1": {"f:data": {}}}
    fake.named("ConfigMap", "bayplan-policy")["metadata"]["managedFields"] = [written]

    report = fake.report("steering")

    assert expected in report
    assert "did not reach the webhook" not in report


def test_blind_descheduler_is_named():
    fake = Steered()
    fake.fresh = 0

    assert "error [signals] descheduler has no fresh value of cpu" in fake.report("signals")


def test_policy_of_the_webhook_does_not_suit_an_extender():
    assert "error [steering] steering.by is webhook, but the extender" in FakeInstallation(**POLICY).report("steering")


@pytest.mark.parametrize(("version", "fails"), [("1.4.2", True), ("1.5.0", False)])
def test_karpenter_that_ignores_steered_pods_is_reported(version, fails):
    labels = {"app.kubernetes.io/name": "karpenter", "app.kubernetes.io/version": version}
    raw = merged(
        deployment("karpenter", namespace="kube-system", replicas=2, cores=1), {"metadata": {"labels": labels}}
    )

    assert (f"Karpenter {version} adds no node" in Steered(objects=[raw]).report("steering")) == fails


@pytest.mark.parametrize(
    ("refused", "steering", "expected"),
    [
        ("matchFields", {}, "warning [steering] admission in default rejects what the webhook adds"),
        (STEERED_TO, {}, "admission in empty rejects what the webhook adds"),
        ("schedulingGates", GATES, "admission in default rejects what the webhook adds"),
        ("schedulingGates", {}, "No problems found"),
        ("containers", {}, "note [steering] whether default admits what the webhook adds was not tested"),
    ],
)
def test_dry_run_finds_a_namespace_that_refuses_what_is_added(refused, steering, expected):
    def admit(pod):
        if refused in json.dumps(pod):
            raise Forbidden(403, message="denied by policy")
        return pod

    fake = Steered(steering=steering, enforce=["default", "empty"], objects=[raw_namespace("empty")])
    fake.admit = admit

    assert expected in fake.report("steering")


def test_reader_is_told_that_no_pod_was_tried():
    fake = Steered()
    fake.may_create = False

    assert "was not tested: you may not create pods" in fake.report("steering")


def test_configuration_that_keeps_the_webhook_from_being_last_is_named():
    other = merged(find("webhook", *CONFIGURATION), {"metadata": {"name": "zzzz-policies"}})

    assert "note [steering] zzzz-policies may change pods after" in Steered(objects=[other]).report("steering")


def test_administrator_is_not_told_to_get_rights_if_admission_refuses_every_pod():
    def admit(_pod):
        raise Forbidden(403, message="exceeded quota")

    fake = Steered()
    fake.admit = admit

    report = fake.report("steering")

    assert ("exceeded quota" in report, "run as a user" in report) == (True, False)


def test_user_who_may_not_list_webhooks_gets_only_a_note():
    class Narrow(Steered):
        def request(self, method, path, **options):
            if path.endswith("/mutatingwebhookconfigurations"):
                raise Forbidden(403, message="cannot list")
            return super().request(method, path, **options)

    assert "note [steering] whether the steering webhook is called last was not tested" in Narrow().report("steering")

"""What `doctor` says about the component `drains`."""

import itertools
import re

import pytest

from bayplan.doctor.webhooks import drain_probe
from policies.values.drains import EvictionHold, HoldPhase
from simulator.cluster import deployment
from simulator.kube.objects import merged
from sources.kube.api import Forbidden, NotFound, StatusCause, TooManyRequests
from sources.kube.holds import encode_hold
from tests.bayplan.doctor.drains_installation import CONFIGURATION, Draining, answer
from tests.bayplan.fake_installation import FakeInstallation
from tests.builders import NOW
from tests.manifests import NAMESPACE

SERVICE = {"namespace": NAMESPACE, "name": "bayplan-webhook"}
CHECKS = ("installation", "crds", "policy", "rights", "eviction", "drains")


@pytest.mark.slow
@pytest.mark.parametrize("more", [(), ("drains-cert-manager",)])
def test_shipped_components_are_healthy_and_probed_where_the_user_may_evict(more):
    installation = Draining(more=more, evicts_in=("kube-system", "shop"))

    assert re.findall(r"(?m)^\d+\. (.*),", installation.report(*CHECKS)) == []
    assert installation.probed == [("/api/v1/namespaces/shop/pods/bayplan-probe/eviction", {"dryRun": "All"})]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("without", "expected"),
    [
        ("drains", "error [drains] drains.enabled is true, but no workload"),
        ("descheduler-deployment", "error [drains] the webhook for drains is installed, but a CronJob starts no"),
        (("ValidatingAdmissionPolicy", "bayplan-surge"), "error [drains] no replacement can start for a drain"),
        (CONFIGURATION, "error [drains] the ValidatingWebhookConfiguration bayplan-drains is missing"),
        (("CustomResourceDefinition", "evictionholds.bayplan.dev"), "CRD evictionholds.bayplan.dev is not installed"),
        (("ClusterRoleBinding", "bayplan-surge"), "error [eviction] drains.enabled is true, but no replacement"),
        (("RoleBinding", "bayplan-drains"), "get,list,watch,patch,delete evictionholds.bayplan.dev in namespace"),
        (("ClusterRoleBinding", "bayplan-webhook"), "lacks permissions that the webhook needs"),
        (("RoleBinding", "bayplan-webhook-certificates"), "get,patch secrets bayplan-webhook-tls"),
        (("ValidatingAdmissionPolicyBinding", "bayplan-webhook-certificates"), "may change any field of its webhook"),
    ],
)
def test_missing_part_is_named(without, expected):
    assert expected in Draining(without=without).report(*CHECKS)


@pytest.mark.parametrize(
    ("installation", "expected"),
    [
        ({"drains": {}}, "warning [drains] the component drains is installed, but"),
        ({"drains": {}, "without": ("Deployment", "bayplan-webhook")}, "warning [drains] the component"),
        ({"drains": {"enabled": True, "namespaceSelector": {"matchLabels": {"a": "b"}}}}, "serve no namespace"),
        ({"entry": {"failurePolicy": "Fail"}}, "blocks every drain"),
        ({"entry": {"namespaceSelector": {}}}, "asked about protected namespaces: bayplan-system"),
        ({"entry": {"namespaceSelector": {"matchLabels": {"a": "b"}}}}, "leaves out served namespaces: default"),
        ({"evicts_in": ()}, "note [drains] whether the API server calls the webhook was not tested"),
        ({"reply": answer("enforce is empty", "halted")}, "note [drains] the webhook answers, but"),
        ({"reply": answer("pods could not be read: 403", "blind")}, "error [drains] the webhook answers, but"),
        ({"reply": TooManyRequests(429, message="busy")}, "unchecked [drains] something else refused"),
        ({"reply": Forbidden(403, message="another webhook")}, "unchecked [drains] something else refused"),
    ],
)
def test_setting_or_answer_is_judged(installation, expected):
    assert expected in Draining(**installation).report("drains")


@pytest.mark.parametrize(
    ("installation", "seconds", "cause"),
    [
        ({"without": ("Pod", "webhook")}, 3, "no replica is Ready"),
        ({"without": ("Service", "bayplan-webhook")}, 0, "the Service bayplan-system/bayplan-webhook does not exist"),
        ({"entry": {"clientConfig": {}}}, 0, "its configuration has no caBundle"),
        ({"entry": {"clientConfig": {"caBundle": "Y2E=", "service": SERVICE}}}, 0, "its configuration has no secret"),
        ({}, 3, "the call timed out, probably at a firewall"),
        ({}, 0, "the call failed at once, so probably the certificate"),
    ],
)
def test_probe_that_passes_has_a_likely_cause(installation, seconds, cause, monkeypatch):
    monkeypatch.setattr(drain_probe, "monotonic", itertools.count(step=seconds).__next__)

    assert f"no eviction is delayed: {cause}" in Draining(reply=NotFound(404), **installation).report("drains")


@pytest.mark.parametrize(
    ("phase", "age", "found"),
    [(HoldPhase.WAITING, 100, False), (HoldPhase.WAITING, 200, True), (HoldPhase.PASSING, 900, False)],
)
def test_hold_that_no_leader_advances(phase, age, found):
    installation = Draining()
    hold = EvictionHold(pod_uid="u", pod="web", namespace="shop", node="n1", requested_at=NOW - age, phase=phase)
    installation.objects.append(encode_hold(hold, NAMESPACE))

    assert ("no descheduler advances them: shop/web" in installation.report("drains")) is found


def test_installation_without_drains_needs_no_further_right():
    installation = FakeInstallation()
    installation.forbidden = {"validatingwebhookconfigurations", "validatingadmissionpolicies", "evictionholds"}

    assert installation.report("drains").startswith("No problems found.")


@pytest.mark.parametrize(("version", "warns"), [("1.9.2", True), ("v0.37.0", True), ("1.12.0", False), ("", False)])
def test_karpenter_that_ignores_the_veto_is_reported(version, warns):
    installation = Draining()
    labels = {"app.kubernetes.io/name": "karpenter", "app.kubernetes.io/version": version}
    installation.objects.append(
        merged(deployment("karpenter", namespace="kube-system", replicas=2, cores=1), {"metadata": {"labels": labels}})
    )

    assert (f"Karpenter {version} counts both a pod" in installation.report("drains")) == warns


@pytest.mark.parametrize("enabled", [False, True])
def test_policy_that_only_serves_drains_need_not_evict(enabled):
    policy = {"signals": {"source": "none"}, "enforce": ["*"], "scope": {"schedulerNames": ["other"]}}
    installation = FakeInstallation("descheduler", drains={"enabled": enabled}, **policy)

    assert ("could ever be evicted" in installation.report("eviction")) != enabled


@pytest.mark.parametrize(("enabled", "severity"), [(False, "error"), (True, "warning")])
def test_rules_that_can_move_no_pod_are_no_error_beside_drains(enabled, severity):
    policy = {"signals": {"source": "none"}, "rules": {"nodeTaints": {}}, "eviction": {"minReadyReplicas": 9}}
    installation = FakeInstallation("descheduler", drains={"enabled": enabled}, **policy)

    assert f"{severity} [eviction] 0 of" in installation.report("eviction")


def test_undo_that_does_not_end_is_reported():
    installation = Draining()
    hold = EvictionHold(
        pod_uid="u", pod="web", namespace="shop", node="n", phase=HoldPhase.GIVING_BACK, changed_at=NOW - 99
    )
    installation.objects.append(encode_hold(hold, NAMESPACE))

    assert "to return to their ReplicaSet: shop/web" in installation.report("drains")


@pytest.mark.parametrize(("cause", "severities"), [("not-idle", []), ("blind", ["error"]), ("halted", ["note"])])
def test_the_probe_is_judged_by_its_cause_whatever_its_words(cause, severities):
    fake = Draining(reply=TooManyRequests(429, message="reworded", causes=(StatusCause(cause, "reworded"),)))

    assert [line.split()[1] for line in fake.report("drains").splitlines() if "reworded" in line] == severities


V2 = {"preset": "recommended-v2", "signals": {"source": "metrics-server"}}


def test_a_cron_job_under_v2_gets_one_note():
    found = re.findall(r"(?m)^\d+\. (.*?):", FakeInstallation(**V2).report("policy", "drains"))

    assert found == ["note [policy] A CronJob leaves out what needs a living process"]


def test_a_webhook_beside_a_cron_job_is_an_error():
    assert "a CronJob starts no replacements" in Draining(without="descheduler-deployment", **V2).report("drains")


def test_a_named_protected_namespace_must_reach_the_webhook():
    drains = {"enabled": True, "enforce": ["kube-system"]}
    others = {"matchExpressions": [{"key": "kubernetes.io/metadata.name", "operator": "NotIn", "values": [NAMESPACE]}]}
    narrowed = drains | {"namespaceSelector": {"matchLabels": {"a": "b"}}}

    assert "leaves out served namespaces: kube-system" in Draining(enforce=[], drains=drains).report("drains")
    assert "namespaces" not in Draining(enforce=[], drains=drains, entry={"namespaceSelector": others}).report("drains")
    assert "drains.namespaceSelector leaves out: kube-system" in Draining(enforce=[], drains=narrowed).report("drains")


@pytest.mark.parametrize(
    ("named", "seen", "expected"),
    [
        ([], "", []),
        (["kube-system"], "kube-system", []),
        (["kube-system"], "", ["leaves out served"]),
        ([], "kube-system", ["asked about protected"]),
    ],
)
def test_webhook_must_see_a_protected_namespace_only_if_it_is_named(named, seen, expected):
    installation = Draining(enforce=["shop"], drains={"enabled": True, "enforce": named})
    (entry,) = installation.named(*CONFIGURATION)["webhooks"]
    entry["namespaceSelector"]["matchExpressions"][0]["values"] = sorted({NAMESPACE, "kube-system"} - {seen})

    assert re.findall("leaves out served|asked about protected", installation.report("drains")) == expected

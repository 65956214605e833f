"""What `doctor` says where the admission policy `bayplan-reach` and the policy disagree."""

import pytest

from bayplan.doctor.permissions.rights import descheduler_rights
from policies.model.loading import load
from sources.kube.surge.admission_policy import REACH
from tests.bayplan.fake_installation import FakeInstallation
from tests.manifests import component
from tests.raw import raw_namespace, raw_workload


@pytest.mark.parametrize(
    ("enforce", "variables", "expected"),
    [
        (
            ["*"],
            {"observing": "true"},
            "error [eviction] the policy lists namespaces, but the admission policy bayplan-reach",
        ),
        ([], {"enforced": '["*"]'}, "admits more than the policy asks for in all namespaces that no list names"),
        (["*"], {"protected": "[]"}, "note [eviction] the policy protects kube-system, monitoring, but"),
        (["*"], {"protected": '["shop"]'}, "error [eviction] the policy moves pods in shop, but"),
        (["*"], {"protected": "[] + []"}, "unchecked [eviction] the admission policy bayplan-reach: expected"),
    ],
)
def test_disagreement(enforce, variables, expected):
    fake = FakeInstallation(enforce=enforce)
    assert REACH not in fake.report("eviction")

    fake.admission_policy(**variables)

    assert expected in fake.report("eviction")


@pytest.mark.parametrize(
    ("binding", "expected"),
    [
        (REACH, "is not in force"),
        (f"{REACH}-plan-nominate", "bayplan-reach-plan-nominate is missing or does not deny"),
        ("bayplan-plan-nominate", "may rewrite a pod's status"),
    ],
)
def test_binding_that_does_not_deny(binding, expected):
    fake = FakeInstallation(plan={"nominate": True})
    fake.objects += component("plan-nominate")
    assert expected not in fake.report("eviction")

    fake.named("ValidatingAdmissionPolicyBinding", binding)["spec"]["validationActions"] = ["Warn"]

    assert expected in fake.report("eviction")


@pytest.mark.parametrize(
    ("listed", "unrestricted"), [(["*"], "kube-system, monitoring"), (["*", "kube-system"], "monitoring")]
)
def test_protected_namespace_that_the_admission_policy_opens_for_drains(listed, unrestricted):
    fake = FakeInstallation(enforce=[], drains={"enabled": True, "enforce": listed})
    assert "the policy protects" not in fake.report("eviction")

    fake.admission_policy(protected="[]")

    assert f"the policy protects {unrestricted}, but" in fake.report("eviction")


def test_user_who_may_not_read_admission_policies_gets_a_note():
    fake = FakeInstallation(plan={"nominate": True})
    fake.objects += component("plan-nominate")
    fake.forbidden.add("validatingadmissionpolicies")

    assert "note [eviction] you may not read the admission policy" in fake.report("eviction")
    assert "unchecked" not in fake.report("eviction")


@pytest.mark.parametrize(
    ("enforce", "admission_policy", "expected"),
    [
        (["shop"], {}, "No problems found."),
        (["shop", "blog"], {}, "error [eviction] the policy moves pods in blog, but the admission policy"),
        (["*"], {}, "moves pods in all namespaces that no list names, but"),
        ([], {}, "warning [eviction] the admission policy bayplan-reach admits more than the policy asks for in shop"),
        (["shop"], {"drained": '["*"]'}, "error [eviction] the policy protects drains in kube-system, but"),
        (["shpo"], {"enforced": '["shpo"]'}, "warning [eviction] enforce: the namespace shpo does not exist"),
    ],
)
def test_lists_are_compared(enforce, admission_policy, expected):
    fake = FakeInstallation(enforce=enforce, drains={"enabled": True, "enforce": ["kube-system"]})
    fake.objects += map(raw_namespace, ("shop", "blog", "default", "kube-system"))
    fake.objects += raw_workload(namespace="shop", nodes=["n1"] * 3)
    fake.admission_policy(**{"enforced": '["shop"]'} | admission_policy)

    assert expected in fake.report("eviction")


@pytest.mark.parametrize(("enforce", "expected"), [("[]", ["blog"]), ("[shop]", ["shop", "blog"]), ("['*']", [""])])
def test_right_to_evict_is_needed_only_in_the_lists(enforce, expected):
    policy = load(f"preset: recommended-v2\nenforce: {enforce}\ndrains: {{enforce: [blog]}}", file="").policy

    needed = descheduler_rights(policy, "own", once=False)

    assert [one.namespace for one in needed if one.resource == "pods/eviction"] == expected


@pytest.mark.parametrize(
    "settings",
    [{"enforce": ["shop", "gone"]}, {"enforce": [], "drains": {"enabled": True, "enforce": ["shop", "gone"]}}],
    ids=["moves", "drains"],
)
def test_missing_right_to_evict_is_named_but_not_in_a_deleted_namespace(settings):
    fake = FakeInstallation(**settings)
    fake.objects.append(raw_namespace("shop"))
    for raw in (one for one in fake.objects if one["kind"] == "ClusterRole"):
        raw["rules"] = [one for one in raw["rules"] if "pods/eviction" not in one.get("resources", ())]

    report = fake.report("rights")

    assert ("pods/eviction in namespace shop" in report, "namespace gone" in report) == (True, False)


def test_unreadable_namespace_does_not_hide_a_deleted_one():
    fake = FakeInstallation(enforce=["bank", "gone"])
    fake.forbidden.add("/api/v1/namespaces/bank")

    report = fake.report("eviction")

    assert ("namespace gone does not exist" in report, "namespace bank does not exist" in report) == (True, False)

"""What `doctor` says about the admission policies that every installation has."""

import pytest

from bayplan.doctor.permissions.admission_policies import check_admission_policies
from bayplan.installation.reader import InstallationReader
from tests.bayplan.fake_installation import FakeInstallation
from tests.manifests import LAYOUTS, NAMESPACE, pod_spec

POLICY, BINDING = "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"


def findings(fake):
    return [*check_admission_policies(InstallationReader(fake, NAMESPACE, get_page=None))]


def with_account(name):
    fake = FakeInstallation("descheduler")
    pod_spec(fake.named("CronJob", "bayplan-descheduler"))["serviceAccountName"] = name
    return fake


@pytest.mark.parametrize("layout", [*LAYOUTS, "descheduler", "webhook"])
def test_shipped_layout_has_its_admission_policies(layout):
    assert findings(FakeInstallation(layout)) == []


@pytest.mark.parametrize(("kind", "words"), [(POLICY, "does not exist"), (BINDING, "is missing or does not deny")])
def test_missing_admission_policy_is_named(kind, words):
    fake = FakeInstallation()
    fake.objects.remove(fake.named(kind, "bayplan-extender"))

    report = fake.report("rights")

    assert "warning [rights] ServiceAccount bayplan-scheduler may write more than it needs" in report
    assert f"{kind} bayplan-extender {words}" in report


def test_account_of_another_name_is_not_restricted():
    assert "leave out the ServiceAccount mover" in with_account("mover").report("rights")


def test_binding_of_another_policy_is_no_admission_policy():
    fake = FakeInstallation()
    fake.named(BINDING, "bayplan-leases")["spec"]["policyName"] = "other"

    assert "names another policy, other" in fake.report("rights")


def test_user_who_may_not_read_admission_policies_gets_only_a_note():
    fake = FakeInstallation()
    fake.forbidden = {"validatingadmissionpolicies"}

    assert "note [rights] the admission policies were not checked" in fake.report("rights")

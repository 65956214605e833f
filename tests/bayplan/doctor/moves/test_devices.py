"""What the doctor says about pods with DRA devices."""

from tests.bayplan.fake_installation import FakeInstallation
from tests.devices import asking, raw_claimant, raw_class, raw_slice
from tests.manifests import component


def test_the_rights_are_missed_only_once_a_pod_claims_devices():
    site = FakeInstallation(plan={"trigger": "periodic"})
    assert "DRA" not in site.report("eviction")

    site.objects += [raw_class(), raw_slice("n1"), *raw_claimant("model", asking(), "n1", [0])]
    assert "the descheduler may not read devicetaintrules" in site.report("eviction")

    site.objects += component("devices")
    assert "DRA" not in site.report("eviction")


def test_a_pod_that_cannot_be_counted_is_named():
    site = FakeInstallation(plan={"trigger": "periodic"})
    site.objects += [raw_class(), raw_slice("n1"), *raw_claimant("model", asking(adminAccess=True))]

    assert "default/model-0: its DRA devices cannot be counted: the claim gpu uses admin" in site.report("eviction")

"""What `doctor` says about `plan.keeper`."""

from tests.bayplan.fake_installation import FakeInstallation
from tests.manifests import component


class _Installation(FakeInstallation):
    def request(self, method, path, **options):
        """Answer as the fake does, which forms every plural with an s."""
        return super().request(method, path.replace("policies", "policys"), **options)


def test_the_right_and_its_admission_policy_are_asked_for():
    site, objects = _Installation(plan={"keeper": True}), component("plan-keeper")
    assert "may not create or delete Jobs" in site.report("eviction")

    site.objects += [raw for raw in objects if "Role" in raw["kind"]]
    assert "may run any Job" in site.report("eviction")

    site.objects += [raw for raw in objects if "Role" not in raw["kind"]]
    assert "plan-keeper" not in site.report("eviction")

"""What `doctor` says about the component `surge`."""

import pytest

from policies.values.surges import DETACHED, MOVE_DEADLINE
from sources.kube.decode_fields import rfc3339
from tests.bayplan.test_doctor import FakeInstallation
from tests.builders import NOW
from tests.manifests import rendered
from tests.raw import raw_pod


class Surging(FakeInstallation):
    """An installation with the component, but for some kinds of its objects."""

    def __init__(self, *, enabled=True, mode="enforce", without=()):
        super().__init__(eviction={"mode": mode, "surge": {"enabled": enabled}})
        self.objects += [raw for raw in rendered("components/surge") if raw["kind"] not in without]

    def request(self, method, path, **options):
        """Answer as the fake does, which forms every plural with an s."""
        return super().request(method, path.replace("policies", "policys"), **options)


@pytest.mark.parametrize(
    ("installation", "expected"),
    [
        ({}, "No problems found."),
        ({"enabled": False, "without": ["ClusterRoleBinding", "ValidatingAdmissionPolicy"]}, "No problems found."),
        ({"without": ["ClusterRoleBinding"]}, "error [eviction] eviction.surge is on, but single replicas cannot move"),
        ({"without": ["ClusterRoleBinding"], "mode": "observe"}, "warning [eviction] eviction.surge is on"),
        ({"without": ["ValidatingAdmissionPolicy"]}, "error [eviction] bayplan-descheduler may patch any field"),
        ({"without": ["ValidatingAdmissionPolicyBinding"], "enabled": False}, "is missing or does not deny"),
    ],
)
def test_rights_and_fence(installation, expected):
    assert expected in Surging(**installation).report("eviction")


@pytest.mark.parametrize(("late", "found"), [(-60, False), (60, False), (600, True)])
def test_pod_that_nobody_gave_back(late, found):
    installation, pod = Surging(enabled=False), raw_pod("left")
    pod["metadata"] |= {"labels": {DETACHED: "abc"}, "annotations": {MOVE_DEADLINE: rfc3339(NOW - late)}}
    installation.objects.append(pod)

    assert ("default/left\n   fix: bayplan give-back" in installation.report("eviction")) is found

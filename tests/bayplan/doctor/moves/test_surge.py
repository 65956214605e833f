"""What `doctor` says about the component `surge`."""

import pytest

from policies.values.surges import DETACHED, MOVE_DEADLINE
from sources.kube.api import ApiResponse, NotFound
from sources.kube.custom_resources import reports_path
from sources.kube.decode.fields import rfc3339
from sources.kube.surge.admission_policy import CILIUM_PATH
from tests.bayplan.fake_installation import FakeInstallation
from tests.builders import NOW
from tests.manifests import NAMESPACE, component
from tests.raw import raw_pod

GROUP = {"kind": "APIResourceList"}
REFUSED = {
    "pod": "shop/web",
    "message": "its replacement cannot start first: a dry run of the patch failed: 403 cannot set an ownerRef",
}
REPORT = {reports_path(NAMESPACE, "descheduler"): {"status": {"lastRun": {"decisions": [REFUSED]}}}}


class Surging(FakeInstallation):
    """An installation with the component, but for some kinds of its objects."""

    def __init__(self, *, enabled=True, enforce=("*",), without=(), served=(), **surge):
        super().__init__(enforce=[*enforce], eviction={"surge": {"enabled": enabled, **surge}})
        self.served = dict(served)
        self.objects += [raw for raw in component("surge") if raw["kind"] not in without]

    def request(self, method, path, **options):
        """Answer as the fake does, which forms every plural with an s."""
        if path in self.served:
            return ApiResponse(status=200, body=self.served[path])
        if path == CILIUM_PATH:
            raise NotFound(404)
        return super().request(method, path.replace("policies", "policys"), **options)


@pytest.mark.parametrize(
    ("installation", "expected"),
    [
        ({}, "No problems found."),
        ({"served": {CILIUM_PATH: GROUP}}, "No problems found."),
        ({"argoRollouts": True, "without": ["ClusterRoleBinding"]}, "may not list Rollouts, so their pods stay"),
        ({"argoRollouts": True, "served": {CILIUM_PATH: GROUP}}, "warning [eviction] no Rollout surges"),
        ({"served": REPORT}, "warning [eviction] shop/web cannot surge: a dry run of the patch failed: 403"),
        ({"enabled": False, "without": ["ClusterRoleBinding", "ValidatingAdmissionPolicy"]}, "No problems found."),
        ({"without": ["ClusterRoleBinding"]}, "error [eviction] eviction.surge is on, but single replicas cannot move"),
        ({"without": ["ClusterRoleBinding"], "enforce": []}, "warning [eviction] eviction.surge is on"),
        ({"without": ["ValidatingAdmissionPolicy"]}, "error [eviction] bayplan-descheduler may patch any field"),
        ({"without": ["ValidatingAdmissionPolicyBinding"], "enabled": False}, "is missing or does not deny"),
    ],
)
def test_rights_and_admission_policy(installation, expected):
    assert expected in Surging(**installation).report("eviction")


@pytest.mark.parametrize(("late", "found"), [(-60, False), (60, False), (600, True)])
def test_pod_that_nobody_gave_back(late, found):
    installation, pod = Surging(enabled=False), raw_pod("left")
    pod["metadata"] |= {"labels": {DETACHED: "abc"}, "annotations": {MOVE_DEADLINE: rfc3339(NOW - late)}}
    installation.objects.append(pod)

    assert ("default/left\n   fix: bayplan give-back" in installation.report("eviction")) is found

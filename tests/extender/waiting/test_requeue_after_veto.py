"""A vetoed pod is woken by a nomination that is taken back at once, and only where kube-scheduler reacts to that."""

import pytest

from evaluation.rbac import Rights, rights_of
from extender.waiting.requeue_after_veto import VetoWaker
from extender.waiting.vetoes import Veto, VetoedPods
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from simulator.kube.server import ApiServer, NonBlockingApi
from sources.kube.api import ApiResponse
from sources.kube.decode.pods import decode_lean_pod
from tests.builders import make_pod
from tests.extender.scores.polled import make_memory
from tests.manifests import NAMESPACE, component
from tests.raw import raw_pod
from tests.simulator.kube.faults import After, LostAnswer, Unconnected

PATH = "/api/v1/namespaces/shop/pods/urgent"


class _VersionedApi(NonBlockingApi):
    version = "v1.37.2"

    def request(self, method, path, **more):
        if path == "/version":
            return ApiResponse(200, {"gitVersion": self.version})
        return super().request(method, path, **more)


class _Scene:
    """One vetoed pod. The veto lasts until `node` is set."""

    def __init__(self, clock, *, rights=None):
        self.clock = clock
        self.node = None
        self.server = ApiServer(clock)
        self.server.put(raw_pod("urgent", namespace="shop", node=None))
        self.api = _VersionedApi(self.server, "extender", rights)
        self.memory = make_memory()
        self.memory.vetoes.add(Veto(decode_lean_pod(self.pod()), {}, at=clock.monotonic()))
        self.waker = VetoWaker(self.api, self.memory, node_to_preempt_on=lambda *_: self.node, clock=clock)

    def pod(self):
        return self.server.request("GET", PATH).body

    def run(self, seconds=6):
        for _ in range(seconds):
            self.waker.step()
            self.clock.advance(1)

    def nominations(self):
        calls = self.server.calls.of("patch", "pods/status", user="extender")
        return [call.body["status"]["nominatedNodeName"] for call in calls]

    def nominate(self, node):
        body = {"status": {"nominatedNodeName": node}}
        self.server.request("PATCH", f"{PATH}/status", body=body, content_type="application/merge-patch+json")


@pytest.fixture
def scene(clock):
    return _Scene(clock)


def test_pod_is_woken_once_and_only_after_the_reason_has_ended(scene):
    scene.run()
    assert scene.nominations() == []

    scene.node = "n1"
    scene.run()

    assert scene.nominations() == ["n1", None]
    assert "nominatedNodeName" not in scene.pod()["status"]


def test_nomination_by_kube_scheduler_is_left_alone(scene):
    scene.nominate("n2")
    scene.node = "n1"

    scene.run()

    assert scene.nominations() == []


def test_nomination_that_kube_scheduler_makes_in_between_is_not_taken_back(scene):
    scene.server.faults.add(After(lambda: scene.nominate("n2")), method="PATCH", user="extender")
    scene.node = "n1"

    scene.run()

    assert scene.pod()["status"]["nominatedNodeName"] == "n2"


def test_nomination_is_taken_back_after_a_failed_try(scene):
    def fail_next_patch():
        scene.server.faults.add(Unconnected(), method="PATCH")

    scene.server.faults.add(After(fail_next_patch), method="PATCH")
    scene.node = "n1"

    scene.run()

    assert scene.nominations() == ["n1", None, None]
    assert "nominatedNodeName" not in scene.pod()["status"]


def test_nomination_is_taken_back_if_its_answer_was_lost(scene):
    scene.server.faults.add(LostAnswer(), method="PATCH")
    scene.node = "n1"

    scene.run()

    assert scene.nominations()[:2] == ["n1", None]
    assert "nominatedNodeName" not in scene.pod()["status"]


def test_nomination_is_taken_back_although_somebody_annotates_the_pod(scene):
    def annotate():
        body = {"metadata": {"annotations": {"note": "hello"}}}
        scene.server.request("PATCH", PATH, body=body, content_type="application/merge-patch+json")

    scene.server.faults.add(After(annotate), method="PATCH", user="extender")
    scene.node = "n1"

    scene.run()

    assert scene.nominations() == ["n1", None]


def test_deleted_pod_is_forgotten(scene):
    scene.server.request("DELETE", PATH, body={"gracePeriodSeconds": 0})
    scene.node = "n1"

    scene.run()

    assert scene.memory.vetoes.next_to_check(1, now=0) == []


def test_without_the_permission_nothing_is_tried(clock):
    scene = _Scene(clock, rights=Rights(()))
    scene.node = "n1"

    scene.run()

    assert (scene.memory.vetoes.can_wake, scene.nominations()) == (False, [])


def test_the_restricted_right_to_nominate_is_not_relied_on(clock):
    rights = rights_of(component("extender-nominate"), "bayplan-extender", namespace=NAMESPACE)
    scene = _Scene(clock, rights=rights)
    scene.node = "n1"

    scene.run()

    assert (scene.memory.vetoes.can_wake, scene.nominations()) == (False, [])


def test_after_a_refusal_by_admission_nothing_more_is_tried(scene):
    scene.server.faults.add(Fail(Failure(403, "Forbidden", "denied")), method="PATCH")
    scene.node = "n1"

    scene.run()

    assert (scene.memory.vetoes.can_wake, scene.nominations()) == (False, ["n1"])


@pytest.mark.parametrize(("version", "can_wake"), [("v1.32.3-eks-1", False), ("v1.33.4", True), ("v2.0.0", True)])
def test_old_kubernetes_cannot_wake_a_pod(scene, version, can_wake):
    scene.api.version = version

    scene.run(1)

    assert scene.memory.vetoes.can_wake is can_wake


def test_vetoes_are_checked_by_turns_and_the_least_important_is_dropped_first():
    vetoes = VetoedPods()
    for priority in range(101):
        vetoes.add(Veto(make_pod(f"p{priority}", node=None, priority=priority), {}, at=0))

    first, second = ([veto.pod.priority for veto in vetoes.next_to_check(2, now=1)] for _ in range(2))

    assert (first, second) == ([1, 2], [3, 4])
    assert vetoes.next_to_check(100, now=400) == []

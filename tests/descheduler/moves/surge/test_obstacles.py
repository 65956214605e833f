"""Which objects around a pod keep it from surging, and for how long an answer is kept."""

import pytest

from descheduler.moves.surge.obstacles import PATCH_FAILED, ObstacleFinder
from evaluation.rbac import Rights
from policies.values.messages import CheckCause, PatchCause, cause_of
from policies.values.workload_kinds import ROLLOUT
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from tests.builders import make_pod
from tests.descheduler.builders import WEB
from tests.descheduler.moves.surge.steps import ADMISSION_POLICY, owned_replica_set
from tests.descheduler.surging import surge_rights
from tests.policies.drains.cases import POD, table
from tests.raw import raw_object, raw_pod, raw_replica_set

OF_ROLLOUT = {"labels": {ROLLOUT.hash_label: "abc"}}
SERVICE = raw_object("v1", "Service", "web", spec={"selector": OF_ROLLOUT["labels"]})
NETWORK = raw_object("networking.k8s.io/v1", "NetworkPolicy", "all", spec={"podSelector": {}})
ONE_POD = {"hard": {"pods": "1"}}
QUOTA = raw_object("v1", "ResourceQuota", "small", spec=ONE_POD, status=ONE_POD | {"used": {"pods": "1"}})
CASES = {
    "gone": ({"name": "other"}, "has changed or is gone"),
    "no hash": ({"labels": {}}, "has changed or is gone"),
    "adopted": ({"around": [raw_replica_set("bare", replicas=0)]}, "would adopt"),
    "quota": ({"around": [QUOTA]}, "small"),
    "network policy": ({"around": [NETWORK]}, None),
    "Cilium": ({"cilium": True}, None),
    "both": ({"around": [NETWORK], "cilium": True}, None),
    "Rollout": (OF_ROLLOUT, None),
    "Rollout under Cilium": (OF_ROLLOUT | {"cilium": True}, "Cilium identity"),
    "Rollout behind a Service": (OF_ROLLOUT | {"around": [SERVICE]}, "Service web"),
}


@pytest.fixture(autouse=True)
def _installed(server):
    server.put(owned_replica_set(), ADMISSION_POLICY)


@table(("given", "expected"), CASES)
def test_obstacle(server, clock, monkeypatch, given, expected):
    monkeypatch.setattr("descheduler.moves.surge.obstacles.runs_cilium", lambda _: given.get("cilium", False))
    labels, finder = given.get("labels", POD.labels), ObstacleFinder(server, clock=clock, namespace="own")
    server.put(raw_pod(given.get("name", POD.name), labels=labels), *given.get("around", ()))

    why = finder.look(make_pod(labels=labels), patching=True)

    assert (why is None) if expected is None else (expected in why)


@pytest.mark.parametrize(
    ("allowed", "patching", "expected"),
    [(True, True, PATCH_FAILED), (True, False, PATCH_FAILED), (False, True, "lacks permission"), (False, False, None)],
)
def test_patch_is_tried_if_allowed_but_needed_only_to_enforce(server, clock, allowed, patching, expected):
    rights = Rights(tuple(one for one in surge_rights().grants if allowed or "patch" not in one.verbs))
    server.put(raw_pod(labels=POD.labels))
    server.faults.add(Fail(Failure(422, "Invalid", "no")), method="PATCH")

    why = ObstacleFinder(server.connect("a", rights), clock=clock, namespace="own").find(POD, patching=patching)

    assert (why is None) if expected is None else (expected in why)


@pytest.mark.parametrize("patching", [True, False])
def test_admission_policy_of_an_observer_does_not_change_its_prediction(server, clock, patching):
    server.put(raw_pod(labels=POD.labels))
    refusal = Failure(403, "Forbidden", "ValidatingAdmissionPolicy 'bayplan-reach' denied request")
    server.faults.add(Fail(refusal), method="PATCH")

    why = ObstacleFinder(server.connect("a", surge_rights()), clock=clock, namespace="own").find(POD, patching=patching)

    assert cause_of(why) is PatchCause.OUT_OF_REACH if patching else why is None


@pytest.mark.parametrize(("patching", "cause"), [(True, CheckCause.API_ERROR), (False, None)])
def test_surge_waits_for_the_admission_policy_unless_it_is_only_predicted(server, clock, patching, cause):
    server.put(raw_pod(labels=POD.labels), ADMISSION_POLICY | {"metadata": {"name": "bayplan-surge"}})

    why = ObstacleFinder(server, clock=clock, namespace="own").find(POD, patching=patching)

    assert (cause_of(why), "admission policy bayplan-surge is missing" in str(why)) == (cause, patching)


@pytest.mark.parametrize(("seconds", "reads"), [(59, 1), (60, 2)])
def test_answers_are_kept_for_a_minute(server, clock, seconds, reads):
    finder = ObstacleFinder(server, clock=clock, namespace="own")

    for _ in range(2):
        clock.advance(seconds)
        finder.find(POD, patching=True)
        finder.find_autoscaler(WEB)

    assert len(server.calls.of("get", "pods")) == len(server.calls.of("list", "horizontalpodautoscalers")) == reads


@pytest.mark.parametrize("status", [403, 429, 500])
def test_surge_waits_while_the_autoscalers_cannot_be_read(server, clock, status):
    server.put(raw_pod(labels=POD.labels))
    server.faults.add(Fail(Failure(status, "Error", "no")), path="*/horizontalpodautoscalers", times=9)

    why = ObstacleFinder(server, clock=clock, namespace="own").find(POD, patching=False)

    assert cause_of(why) is CheckCause.API_ERROR


def test_quota_is_not_taken_for_free_if_a_read_fails(server, clock):
    finder = ObstacleFinder(server, clock=clock, namespace="own")
    assert finder.check_quotas(POD, copies=1) == "default/web-0 is gone"

    server.put(raw_pod())
    server.faults.add(Fail(Failure(403, "Forbidden", "no")), path="*/resourcequotas")
    assert "could not be read" in finder.check_quotas(POD, copies=1)

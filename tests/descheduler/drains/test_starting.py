"""The last checks before a pod is detached for a drain."""

import pytest

from descheduler.drains.starting import SharedReads, SurgeStarter
from policies.model.drains import Drains
from policies.values.drains import Drainer
from policies.values.surges import DETACHED, SURGE, TEMPLATE_HASH
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, merged
from sources.kube.api import ServerError
from sources.kube.decode.pods import decode_lean_pod
from tests.builders import NOW
from tests.descheduler.moves.surge.steps import ADMISSION_POLICY, owned_replica_set
from tests.policies.drains.cases import MARKS, POD, make_hold
from tests.raw import raw_node, raw_object, raw_pod


@pytest.fixture
def detach(server, clock):
    server.put(owned_replica_set(), ADMISSION_POLICY)

    def run(*, leads=lambda: True, **metadata):
        server.put(raw_pod(labels=POD.labels, patch={"metadata": metadata}))
        starter = SurgeStarter(server, clock=clock, namespace="bayplan-system", leads=leads)
        return starter.detach(make_hold(deadline=NOW + 50), POD)

    return run


def test_marks_outlast_the_deadline_by_one_retry(server, detach):
    assert detach() is None

    marks = decode_lean_pod(server.find("pods", POD.name)).detached
    assert (marks.move, marks.deadline) == (MARKS["detached"].move, NOW + 50 + 90)


def test_leader_that_lost_its_lease_while_reading_detaches_nothing(server, detach):
    assert detach(leads=lambda: not server.calls.of("get", "pods")) is None
    assert server.calls.of("patch") == []


@pytest.mark.parametrize(
    "metadata",
    [
        {"uid": "another"},
        {"deletionTimestamp": "2027-01-15T08:00:30Z", "deletionGracePeriodSeconds": 30},
        {"annotations": {SURGE: "false"}},
        {"labels": {TEMPLATE_HASH: None}},
        {"labels": {DETACHED: "abc"}},
        {"labels": None},
        {"ownerReferences": None},
    ],
    ids=str,
)
def test_changed_pod_is_left_to_the_next_pass(server, detach, metadata):
    assert detach(**metadata) is None
    assert server.calls.of("patch") == []


def test_pod_that_would_leave_its_service_is_not_detached(server, detach):
    server.put(raw_object("v1", "Service", "web", spec={"selector": POD.labels}))

    assert "selects on pod-template-hash" in detach()
    assert server.calls.of("patch") == []


@pytest.mark.parametrize(
    ("path", "pause", "reads"), [("services", 2, 1), ("services", 2.5, 2), (f"pods/{POD.name}", 0, 2)]
)
def test_reads_are_shared_briefly_and_never_for_pods(server, clock, path, pause, reads):
    server.put(raw_pod())
    clock.advance(10)
    api = SharedReads(server, clock)

    for _ in range(2):
        api.request("GET", f"/api/v1/namespaces/default/{path}")
        clock.advance(pause)

    assert len(list(server.calls)) == reads


def test_pod_is_not_detached_without_the_admission_policy(server, detach):
    server.remove("validatingadmissionpolicies", "bayplan-surge")

    assert "admission policy bayplan-surge is missing" in detach()
    assert server.calls.of("patch") == []


def test_only_a_denied_patch_is_an_obstacle(server, detach):
    for status in (403, 409, 500):
        server.faults.add(Fail(Failure(status, "", "no")), method="PATCH")

    assert "the patch was refused" in detach()
    assert detach() is None
    with pytest.raises(ServerError):
        detach()


@pytest.mark.parametrize(
    ("node", "field", "drainer"),
    [
        ("n1", "f:unschedulable", Drainer.KUBECTL),
        ("n1", "f:taints", Drainer.UNKNOWN),
        ("n1", None, Drainer.UNKNOWN),
        ("n2", "f:unschedulable", Drainer.UNKNOWN),
    ],
)
def test_drainer_is_told_by_who_set_the_cordon(server, clock, node, field, drainer):
    entries = field and [{"manager": "kubelet"}, {"manager": "kubectl", "fieldsV1": {"f:spec": {field: {}}}}]
    server.put(merged(raw_node(node), {"metadata": {"managedFields": entries}}))
    starter = SurgeStarter(server, clock=clock, namespace="bayplan-system", leads=lambda: True)

    assert starter.read_drainer(make_hold(), Drains()) is drainer

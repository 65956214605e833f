"""What the patches of a surge change on a pod, and what they leave alone."""

import pytest

from descheduler.drains.starting import SharedReads, SurgeStarter
from descheduler.moves.surge import patches
from policies.values.drains import DAEMON_POD, UNCOUNTED, Drainer
from policies.values.pods import DO_NOT_DISRUPT
from policies.values.surges import DETACHED, MOVE, MOVE_DEADLINE, TEMPLATE_HASH
from policies.values.workload_kinds import DEPLOYMENT, ROLLOUT
from sources.kube.api import ACCESS_PATH, Conflict
from tests.builders import NOW, make_pod
from tests.descheduler.moves.surge.steps import ADMISSION_POLICY
from tests.policies.drains.cases import POD, make_hold
from tests.raw import owner_reference, raw_deployment, raw_object, raw_pod, raw_replica_set

STAND_IN = owner_reference(raw_deployment())
UNCOUNTING = {DAEMON_POD: "true", UNCOUNTED: "true"}


def put(server, **metadata):
    server.put(raw_pod(labels=POD.labels, patch={"metadata": metadata}))
    return stored(server)


def stored(server):
    return server.find("pods", POD.name)


def annotations(server):
    return stored(server)["metadata"].get("annotations") or {}


@pytest.mark.parametrize("kind", [DEPLOYMENT, ROLLOUT])
def test_hash_and_controller_are_swapped_and_swapped_back(server, kind):
    own, other = owner_reference(raw_replica_set()), {"apiVersion": "v1", "kind": "Secret", "name": "a", "uid": "a"}
    raw = put(server, labels={TEMPLATE_HASH: None} | {kind.hash_label: "abc"}, ownerReferences=[own, other])
    owners = [own | {"controller": False}, other]

    patches.detach(server, raw, move="own/a", deadline=NOW, stand_in=STAND_IN)
    during = stored(server)["metadata"]
    patches.attach(server, stored(server))
    after = stored(server)["metadata"]

    assert during["labels"] == {"app": "web", kind.mark: "abc"}
    assert during["ownerReferences"] == [*owners, STAND_IN]
    assert (after["labels"], after["ownerReferences"]) == (raw["metadata"]["labels"], owners)


@pytest.mark.parametrize(
    ("own", "uncounting", "added"),
    [
        ({}, UNCOUNTING, True),
        ({"team": "a"}, {DO_NOT_DISRUPT: "60s0ns"}, True),
        ({DAEMON_POD: "false"}, UNCOUNTING, False),
        ({DO_NOT_DISRUPT: "4h"}, {DO_NOT_DISRUPT: "60s0ns"}, False),
    ],
)
def test_owners_annotations_outlast_a_surge(server, own, uncounting, added):
    patches.detach(
        server,
        put(server, annotations=own or None),
        move="own/a",
        deadline=NOW,
        stand_in=STAND_IN,
        uncounting=uncounting,
    )
    during = annotations(server)
    patches.attach(server, stored(server))

    assert during == own | {MOVE: "own/a", MOVE_DEADLINE: "2027-01-15T08:00:00.000000Z"} | (uncounting if added else {})
    assert annotations(server) == own


@pytest.mark.parametrize("mark", [DEPLOYMENT.mark, DETACHED])
def test_pod_that_has_lost_all_but_its_mark_is_given_back(server, mark):
    put(server, labels={TEMPLATE_HASH: None, mark: "abc"}, annotations=None, ownerReferences=None)

    patches.attach(server, patches.read_detached(server, POD, move="own/a"))

    assert stored(server)["metadata"]["labels"] == POD.labels


@pytest.mark.parametrize(
    ("fields", "listed", "read"),
    [({}, 1, True), ({"annotations": {MOVE: "own/b"}}, 1, False), ({"terminating": True}, 0, False)],
)
def test_only_live_pods_of_a_move_count_as_detached_by_it(server, fields, listed, read):
    server.put(raw_pod(labels={DETACHED: "abc"}, **fields))

    assert len(patches.list_detached(server)) == listed
    assert bool(patches.read_detached(server, POD, move="own/a")) is read


def test_only_a_dry_run_accepts_a_pod_that_has_changed(server):
    outdated = put(server)
    put(server, annotations={"team": "a"})

    patches.detach(server, outdated, move="own/a", deadline=NOW, stand_in=STAND_IN, dry_run=True)
    with pytest.raises(Conflict):
        patches.detach(server, outdated, move="own/a", deadline=NOW, stand_in=STAND_IN)

    assert annotations(server) == {"team": "a"}


@pytest.mark.parametrize("missing", [None, "workload", "owner"])
def test_workload_stands_in_if_it_owns_the_replica_set(server, missing):
    server.put(raw_replica_set(replicas=0, owner=None if missing == "workload" else raw_deployment()))

    found = patches.read_stand_in(server, make_pod(owner=None) if missing == "owner" else POD)

    assert (found and found["uid"]) == (None if missing else "uid-web")


@pytest.mark.parametrize("extended", [False, True])
def test_drain_detaches_and_hides_a_pod_only_under_the_admission_policy(server, clock, extended):
    server.put(raw_replica_set(replicas=0, app="other", owner=raw_deployment()), *[ADMISSION_POLICY] * extended)
    put(server, annotations=None)
    starter = SurgeStarter(server, clock=clock, namespace="own", leads=lambda: True)

    starter.detach(make_hold(drainer=Drainer.CLUSTER_AUTOSCALER), POD)

    assert (MOVE in annotations(server), UNCOUNTED in annotations(server)) == (extended, extended)


def test_drain_leaves_a_terminating_pod_attached(server, clock):
    server.put(raw_pod(labels=POD.labels, terminating=True))

    SurgeStarter(server, clock=clock, namespace="own", leads=lambda: True).detach(make_hold(), POD)

    assert MOVE not in annotations(server)


def test_drain_shares_questions_about_rights_but_no_writes(server, clock):
    api, lease = SharedReads(server, clock), "/apis/coordination.k8s.io/v1/namespaces/default/leases"
    body = raw_object("coordination.k8s.io/v1", "Lease", "a")
    review = {"kind": "SelfSubjectAccessReview", "spec": {"resourceAttributes": {"verb": "patch", "resource": "pods"}}}
    api.request("POST", lease, body=body)

    assert api.request("POST", ACCESS_PATH, body=review) is api.request("POST", ACCESS_PATH, body=review)
    with pytest.raises(Conflict):
        api.request("POST", lease, body=body)

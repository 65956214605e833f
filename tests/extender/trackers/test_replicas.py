"""Which pending pod replaces the last replica of its workload."""

from dataclasses import replace

import pytest

from extender.caches import PodAndNodeCache
from extender.trackers.replicas import ReplicaTracker
from policies.values.cluster import WorkloadRef
from policies.values.evictions import RecordState
from policies.values.pods import Owner, Phase
from simulator.clock import ManualClock
from tests.builders import NOW, make_node, make_pod
from tests.extender.fakes import ONE_VICTIM, OVERLOADED, judge_of, make_state
from tests.policies.eviction_records import make_record


class _Watched:
    def __init__(self, *pods):
        self.cache = PodAndNodeCache()
        nodes = [make_node("open"), make_node("cordoned", cordoned=True), make_node("down", ready=False)]
        self.cache.nodes.update({one.name: one for one in nodes})
        self.tracker = ReplicaTracker(self.cache)
        for pod in pods:
            self.change(None, pod)

    def change(self, before, after, now=NOW):
        if after is None:
            self.cache.remove(before.uid, now=now)
        else:
            self.cache.put(after, now=now)
        self.tracker.pod_changed(before, after, now=now)

    def is_last(self, pod, evicted=(), now=NOW):
        return self.tracker.replaces_last(pod, evicted=evicted, now=now)


def replica(name="new", node=None, kind="ReplicaSet", of="db", **more):
    return make_pod(name, node=node, owner=Owner(kind, of), **more)


@pytest.mark.parametrize(
    ("others", "last"),
    [
        ([], False),
        ([{"node": None}], False),
        ([{"node": "open", "terminating": True}], True),
        ([{"node": "cordoned"}, {"node": "down"}, {"node": "gone"}], True),
        ([{"node": "cordoned"}, {"node": "open", "ready": False, "bound_at": NOW - 59}], False),
        ([{"node": "cordoned"}, {"node": "open", "ready": False, "bound_at": NOW - 60}], True),
        ([{"node": "cordoned"}, {"node": "open", "ready": False, "bound_at": None, "created_at": NOW}], False),
        ([{"node": "open", "ready": False}], False),
        ([{"node": "cordoned"}, {"node": "open", "kind": "StatefulSet"}], True),
    ],
)
def test_it_depends_on_the_other_replicas(others, last):
    watched = _Watched(*(replica(f"old-{place}", **one) for place, one in enumerate(others)))

    assert watched.is_last(replica()) == last


@pytest.mark.parametrize(("kind", "last"), [("StatefulSet", True), ("Job", False), ("Workflow", False)])
def test_a_task_is_no_replica(kind, last):
    assert _Watched(replica("old", "cordoned", kind)).is_last(replica(kind=kind)) == last


@pytest.mark.parametrize("label", ["pod-template-hash", "rollouts-pod-template-hash"])
@pytest.mark.parametrize("ends", [False, True])
def test_all_revisions_count(label, ends):
    old = replica("old", "open", of="db-a", labels={label: "a"}, terminating=ends)
    watched = _Watched(old, *([] if ends else [replica("canary", "cordoned", of="db-b", labels={label: "b"})]))

    assert watched.is_last(replica(of="db-b", labels={label: "b"})) == ends


@pytest.mark.parametrize(
    ("node", "evicted", "last"),
    [("open", "uid-old", False), ("cordoned", "uid-old", True), ("open", "uid-other", True)],
)
def test_nobody_is_preempted_while_bayplans_own_victim_is_about_to_free_its_room(node, evicted, last):
    assert _Watched(replica("old", node, terminating=True)).is_last(replica(), evicted={evicted}) == last


@pytest.mark.parametrize("fails", [False, True])
def test_a_workload_is_remembered_for_a_while_after_its_last_pod(fails):
    old, other = replica("old", "open"), replica("other", "open", of="web")
    watched = _Watched(old, other)
    watched.change(old, replace(old, phase=Phase.FAILED) if fails else None)

    assert [watched.is_last(replica(), now=NOW + age) for age in (899, 900)] == [True, False]
    watched.change(other, None, now=NOW + 900)
    assert not watched.is_last(replica())  # forgotten, not only outdated


def test_one_pod_preempts_at_a_time():
    first, second = replica("first"), replica("second")
    watched = _Watched(replica("old", "cordoned"), first, second)
    watched.tracker.found_place(first, preempts=True, now=NOW)

    assert (watched.is_last(first), watched.is_last(second)) == (True, False)
    assert [watched.is_last(second, now=NOW + age) for age in (899, 900)] == [False, True]
    watched.change(first, None)
    assert watched.is_last(second)


@pytest.mark.parametrize("deleted", [False, True], ids=["never binds", "deleted before it preempted"])
def test_a_sibling_that_gets_nowhere_is_soon_no_longer_awaited(deleted):
    first, second = replica("first"), replica("second")
    watched = _Watched(replica("old", "cordoned"), second, *([] if deleted else [first]))
    watched.tracker.found_place(first, preempts=deleted, now=NOW)

    assert [watched.is_last(second, now=NOW + age) for age in (9, 10)] == [False, True]


def test_a_pod_that_cannot_start_says_nothing_of_another_revision_or_ordinal():
    stuck = replica("stuck", "open", of="db-b", labels={"pod-template-hash": "b"}, ready=False)
    assert _Watched(stuck).is_last(replica(of="db-a", labels={"pod-template-hash": "a"}))
    assert _Watched(replica("db-0", "open", "StatefulSet", ready=False)).is_last(replica("db-1", kind="StatefulSet"))


def _handler(*pods, records=()):
    clock = ManualClock()
    state = make_state([OVERLOADED], clock=clock).changed(replicas=_Watched(*pods).tracker)
    for record in records:
        state.records.put(record)
    return judge_of(state), clock


def test_a_pod_that_has_preempted_is_awaited_while_its_volume_is_provisioned():
    first, second = replica("first"), replica("second")
    handler, clock = _handler(replica("old", "cordoned"), first, second)
    assert handler.preempt(first, ONE_VICTIM).kept
    clock.advance(30)
    assert handler.filter(first, ["n1"]).passed
    clock.advance(60)

    assert not handler.preempt(second, ONE_VICTIM).kept


def test_a_pod_that_keeps_failing_to_bind_holds_up_its_sibling_only_once():
    first, second = replica("first"), replica("second")
    handler, clock = _handler(replica("old", "cordoned"), first, second)
    granted = []
    for _ in range(2):
        assert handler.filter(first, ["n1"]).passed
        clock.advance(9)
        granted.append(bool(handler.preempt(second, ONE_VICTIM).kept))

    assert granted == [False, True]


@pytest.mark.parametrize(
    ("age", "state", "preempts"),
    [(1, RecordState.ACCEPTED, False), (1, RecordState.REFUSED, True), (100, RecordState.ACCEPTED, True)],
)
def test_only_an_eviction_that_is_under_way_promises_room(age, state, preempts):
    workload = WorkloadRef("ReplicaSet", "default", "db")
    record = make_record("uid-old", node="open", at=NOW - age, state=state, workload=workload)
    handler, _ = _handler(replica("old", "open", terminating=True), records=[record])

    assert bool(handler.preempt(replica(), ONE_VICTIM).kept) == preempts

"""Which pending pod replaces the last replica of its workload."""

from dataclasses import replace

import pytest

from extender.replicas import ReplicaTracker
from extender.state import PodAndNodeCache
from policies.values.pods import Owner, Phase
from tests.builders import NOW, make_node, make_pod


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
        ([{"node": "open", "ready": False, "bound_at": None, "created_at": NOW}], False),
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

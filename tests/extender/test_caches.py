"""The caches of pods, nodes and eviction records."""

import threading

import pytest

from extender.caches import PodAndNodeCache, RecordCache
from policies.buoyancy.assumed_load import PodTransition
from policies.values.cluster import WorkloadRef
from policies.values.evictions import RecordState
from policies.values.pods import Owner, Phase
from tests.builders import HOUR, NOW, make_pod, make_resources
from tests.policies.eviction_records import WEB, make_record

LABELS = {"pod-template-hash": "7d4"}
OWNER = Owner("ReplicaSet", "web-7d4")


def test_a_pod_that_is_bound_has_come_to_its_node() -> None:
    cache = PodAndNodeCache()
    pod = make_pod(bound_at=NOW - 5, owner=OWNER, labels=LABELS)

    node = cache.put(pod, now=NOW)

    assert node == "n1"
    assert cache.pod(pod.uid) is pod
    assert cache.turns("n1") == (PodTransition(NOW - 5, pod, "default/web"),)


def test_a_pending_pod_stands_nowhere() -> None:
    cache = PodAndNodeCache()

    assert cache.put(make_pod(node=None), now=NOW) is None
    assert len(cache) == 0


def test_a_waiting_pod_is_refused_since_its_first_refusal_was_seen() -> None:
    cache = PodAndNodeCache()
    refused = make_pod(node=None, unschedulable_since=NOW - HOUR)

    seen = []
    for at, pod in enumerate((make_pod(node=None), refused, refused, make_pod())):
        cache.put(pod, now=NOW + at)
        seen.append(cache.refused_at(pod.uid))

    assert seen == [None, NOW + 1, NOW + 1, None]


def test_a_pod_made_with_its_nodes_name_came_when_it_was_made() -> None:
    cache = PodAndNodeCache()

    cache.put(make_pod(bound_at=None, created_at=NOW - 9), now=NOW)

    assert cache.turns("n1")[0].at == NOW - 9


def test_the_requests_of_a_pod_that_was_adopted_go_to_its_new_workload() -> None:
    cache = PodAndNodeCache()
    requests = make_resources(cpu=2000)
    cache.put(make_pod(requests=requests), now=NOW)

    cache.put(make_pod(requests=requests, owner=OWNER, labels=LABELS), now=NOW)
    assert cache.requested().keys() == {"default/web"}

    cache.remove(make_pod().uid, now=NOW)
    assert cache.requested() == {}


@pytest.mark.parametrize("phase", [Phase.SUCCEEDED, Phase.FAILED])
def test_a_pod_that_ran_to_its_end_has_left(phase: Phase) -> None:
    cache = PodAndNodeCache()
    cache.put(make_pod(), now=NOW)

    node = cache.put(make_pod(phase=phase), now=NOW)

    assert node == "n1"
    assert [turn.ended for turn in cache.turns("n1")] == [True]
    assert len(cache) == 0


def test_a_deleted_pod_has_left_once() -> None:
    cache = PodAndNodeCache()
    pod = make_pod(bound_at=NOW - 1)
    cache.put(pod, now=NOW)

    assert cache.remove(pod.uid, now=NOW + 3) == "n1"
    assert cache.remove(pod.uid, now=NOW + 4) is None
    assert [(turn.at, turn.ended) for turn in cache.turns("n1")] == [(NOW - 1, False), (NOW + 3, True)]


def test_pods_bound_long_ago_leave_no_turn() -> None:
    cache = PodAndNodeCache()

    assert cache.put(make_pod(bound_at=NOW - HOUR), now=NOW) is None
    assert cache.turns("n1") == ()


def test_turns_are_forgotten_after_their_time() -> None:
    cache = PodAndNodeCache(memory=60.0)
    cache.put(make_pod("a", bound_at=NOW - 50), now=NOW)
    cache.put(make_pod("b", bound_at=NOW), now=NOW)

    assert [turn.pod.name for turn in cache.all_turns(now=NOW + 30)] == ["b"]
    assert not cache.all_turns(now=NOW + 90)
    assert cache.turns("n1") == ()


def test_an_update_that_changes_no_place_is_no_turn() -> None:
    cache = PodAndNodeCache()
    cache.put(make_pod(), now=NOW)

    assert cache.put(make_pod(ready=False), now=NOW) is None


def test_requests_add_up_by_workload_and_follow_every_change() -> None:
    cache = PodAndNodeCache()
    small, large = make_resources(cpu=100), make_resources(cpu=300)
    cache.put(make_pod("a", requests=small, owner=OWNER, labels=LABELS), now=NOW)
    cache.put(make_pod("b", requests=small, owner=OWNER, labels=LABELS), now=NOW)

    cache.put(make_pod("a", requests=large, owner=OWNER, labels=LABELS), now=NOW)
    assert cache.requested() == {"default/web": {"cpu": 400}}

    cache.remove("uid-a", now=NOW)
    assert cache.requested() == {"default/web": {"cpu": 100}}

    cache.remove("uid-b", now=NOW)
    assert cache.requested() == {}


REPLICAS = WorkloadRef("ReplicaSet", "default", "web-7d4")


def test_a_record_is_found_by_workload_and_by_controller() -> None:
    record_cache = RecordCache()
    record = make_record(controller=REPLICAS)

    record_cache.put(record)

    assert record_cache.of([WEB]) == record_cache.of([REPLICAS]) == (record,)
    assert record_cache.of([WorkloadRef("Deployment", "default", "other")]) == ()


def test_a_changed_record_takes_the_place_of_the_old_one() -> None:
    record_cache = RecordCache()
    record_cache.put(make_record())
    refused = make_record(state=RecordState.REFUSED)

    record_cache.put(refused)

    assert record_cache.of([WEB]) == (refused,)
    assert record_cache.all() == (refused,)


def test_a_record_that_changes_is_never_gone_meanwhile() -> None:
    record_cache, stop, missed = RecordCache(), threading.Event(), threading.Event()
    record_cache.put(make_record())

    def read() -> None:
        while not stop.is_set():
            if not record_cache.of([WEB]):
                missed.set()

    reader = threading.Thread(target=read)
    reader.start()
    for state in (RecordState.ACCEPTED, RecordState.INTENT) * 3000:
        record_cache.put(make_record(state=state))
    stop.set()
    reader.join()

    assert not missed.is_set()


def test_a_record_whose_controller_becomes_known_moves() -> None:
    record_cache = RecordCache()
    record_cache.put(make_record(controller=WorkloadRef("ReplicaSet", "default", "old")))
    now = make_record(controller=REPLICAS)

    record_cache.put(now)

    assert record_cache.of([WEB]) == record_cache.of([REPLICAS]) == (now,)
    assert record_cache.of([WorkloadRef("ReplicaSet", "default", "old")]) == ()


def test_a_deleted_record_is_gone_and_others_stay() -> None:
    record_cache = RecordCache()
    stays = make_record("u2")
    record_cache.put(make_record("u1"))
    record_cache.put(stays)

    record_cache.remove("u1")
    record_cache.remove("never-seen")

    assert record_cache.of([WEB]) == (stays,)


def test_a_record_about_a_bare_pod_steers_no_workload() -> None:
    record_cache = RecordCache()

    record_cache.put(make_record(workload=None))
    record_cache.remove("u1")

    assert record_cache.all() == ()

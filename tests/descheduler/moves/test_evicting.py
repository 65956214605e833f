"""Eviction attempts: the order of their steps, backoff, and the lock that they share with plans."""

import random
from types import SimpleNamespace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.moves import evicting
from descheduler.moves.evicting import EvictionGate, retry_pause
from descheduler.records.store import RecordStore
from policies.values.evictions import RecordState, Refusal
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from simulator.kube.server import ApiServer
from tests.descheduler.acts import EVICTIONS, RECORDS, Process, calls, records, states, victim
from tests.descheduler.builders import WEB
from tests.descheduler.conftest import PutPod
from tests.simulator.kube.faults import Before, LostAnswer, LostRequest, Unconnected

waits = st.none() | st.floats(0, 300)


@given(st.integers(1, 5000), waits, st.integers())
def test_a_pause_is_at_least_what_was_asked_and_bounded(failures: int, asked: float | None, seed: int) -> None:
    pause = retry_pause(failures, retry_after=asked, rng=random.Random(seed))

    assert max(asked or 0.0, min(30.0, 2.0 ** min(failures - 1, 10))) <= pause <= 1.5 * max(asked or 0.0, 30.0)


def test_pauses_grow_until_the_longest() -> None:
    steady = SimpleNamespace(random=lambda: 0.0)

    pauses = [retry_pause(failures, retry_after=None, rng=steady) for failures in range(1, 8)]

    assert pauses == [1, 2, 4, 8, 16, 30, 30]


def test_the_same_seed_gives_the_same_pauses() -> None:
    first, second = (retry_pause(3, retry_after=2.0, rng=random.Random(7)) for _ in range(2))

    assert first == second


def test_records_record_and_lease_come_before_the_call(server: ApiServer, put_pod: PutPod) -> None:
    process, pod = Process(server), put_pod()
    server.calls.clear()

    (attempt,) = process.act(pod)

    assert [f"{call.verb} {call.resource}" for call in server.calls] == [
        "list evictionrecords",
        "create evictionrecords",
        "get pods",
        "create pods/eviction",
        "patch evictionrecords",
    ]
    assert attempt.happened
    assert records(server) == {"uid-web-0": ("Accepted", "201 accepted")}


def test_the_record_says_why_and_where_to(server: ApiServer, put_pod: PutPod) -> None:
    (attempt,) = Process(server).act(put_pod())

    record = attempt.record
    assert record is not None
    assert (record.pod, record.node, record.destination, record.rule) == ("web-0", "n1", "n2", "buoyancy")
    assert (record.workload, str(record.controller)) == (WEB, "ReplicaSet default/web-rs")
    assert record.evidence.items() >= {"headroom": -0.2, "pod.cpu": 0.5, "grace": 30.0, "request.cpu": 100.0}.items()
    assert record.policy_hash == "hash"
    assert record.verification.before == {"headroom": -0.2}


def test_what_was_done_is_told_to_the_next_check(server: ApiServer, put_pod: PutPod) -> None:
    process = Process(server)

    process.act(put_pod("web-0"), put_pod("web-1"))

    record_list, done = process.seen[1]
    assert [record.name for record in record_list.records] == ["uid-web-0"]
    assert [each.candidate.pod.name for each in done] == ["web-0"]


def test_a_victim_that_fails_the_check_leaves_no_record(server: ApiServer, put_pod: PutPod) -> None:
    process = Process(server, verdicts=[Refusal("ready-floor", "1 of 2 ready")])

    (attempt,) = process.act(put_pod())

    assert attempt.refusal == Refusal("ready-floor", "1 of 2 ready")
    assert (records(server), calls(server), attempt.happened) == ({}, 0, False)


def test_an_unreadable_records_means_no_eviction(server: ApiServer, put_pod: PutPod) -> None:
    process = Process(server)
    server.faults.add(Fail(Failure(403, "Forbidden", "no right")), method="GET", path=RECORDS)

    (attempt,) = process.act(put_pod())

    assert attempt.refusal is not None
    assert attempt.refusal.check == "ledger"
    assert "403" in attempt.refusal.message
    assert calls(server) == 0


@pytest.mark.parametrize("fault", [LostAnswer(), LostRequest(), Unconnected(), Fail(Failure(507, "", "etcd is full"))])
def test_without_a_written_record_there_is_no_eviction(server: ApiServer, put_pod: PutPod, fault: LostAnswer) -> None:
    process = Process(server)
    server.faults.add(fault, method="POST", path=RECORDS)

    (attempt,) = process.act(put_pod())

    assert attempt.refusal is not None
    assert "failed to write record uid-web-0, so the pod is not evicted" in attempt.refusal.message
    assert calls(server) == 0


@pytest.mark.parametrize("state", ["Intent", "Accepted", "Unknown"])
def test_a_pod_that_has_a_record_is_not_evicted_twice(server: ApiServer, put_pod: PutPod, state: str) -> None:
    other = Process(server, "other")
    record = other.keeper.write(
        evicting.draft_record(victim(put_pod()), policy_hash=""), name="uid-web-0", state=RecordState(state)
    )
    other.elector.release()

    (attempt,) = Process(server).act(put_pod())

    assert attempt.refusal is not None
    assert f"this pod already has record {record.name} in state {state}" in attempt.refusal.message
    assert calls(server) == 0


def test_after_a_refusal_the_next_attempt_has_a_record_of_its_own(server: ApiServer, put_pod: PutPod) -> None:
    server.faults.add(Fail(Failure(403, "Forbidden", "webhook says no")), path=EVICTIONS)
    process, pod = Process(server), put_pod()

    process.act(pod)
    process.act(pod)

    assert states(server) == {"uid-web-0": "Refused", "uid-web-0-2": "Accepted"}


def test_a_record_that_appears_between_list_and_create_wins(server: ApiServer, put_pod: PutPod) -> None:
    process, pod = Process(server), put_pod()
    other = RecordStore(server.connect("b"), namespace="bayplan-system", writer="b", clock=server.clock)
    draft = evicting.draft_record(victim(pod), policy_hash="")
    race = Before(lambda: other.write(draft, name="uid-web-0", state=RecordState.INTENT))
    server.faults.add(race, method="POST", path=RECORDS, user="a")

    (attempt,) = process.act(pod)

    assert attempt.refusal is not None
    assert "another process already wrote record uid-web-0; a pod is never evicted twice" in attempt.refusal.message
    assert calls(server) == 0


def test_single_evictions_wait_for_a_plan() -> None:
    gate = EvictionGate()
    assert gate.enter("plan-1")

    with gate.single() as refusal:
        assert str(refusal) == ("plan-active: the plan plan-1 is running; single evictions wait until it ends")

    gate.leave()
    with gate.single() as refusal:
        assert refusal is None


def test_plan_waits_for_single_evictions() -> None:
    gate = EvictionGate()

    with gate.single():
        assert not gate.enter("plan-1")

    assert gate.enter("plan-1")


def test_plan_gives_way_to_single_evictions_that_wait() -> None:
    gate = EvictionGate()
    assert gate.enter("plan-1")

    def ends() -> bool:
        gate.leave()
        assert not gate.enter("plan-2")
        return True

    with gate.single(wait=ends) as refusal:
        assert refusal is None

    assert gate.enter("plan-2")


def test_single_evictions_that_gave_up_keep_no_plan_waiting() -> None:
    gate = EvictionGate()
    assert gate.enter("plan-1")

    with gate.single(wait=lambda: False) as refusal:
        assert refusal is not None

    gate.leave()
    assert gate.enter("plan-2")

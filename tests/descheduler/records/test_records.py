"""Naming, reading, writing, settling and retention of eviction records."""

from collections.abc import Callable
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.evictor import AnswerKind, EvictionAnswer
from descheduler.records import store as record_list
from descheduler.records.store import RecordsUnreadable
from policies.values.evictions import EvictionRecord, Landing, RecordState, Refusal, Verification
from simulator.clock import START, ManualClock
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from simulator.kube.server import ApiServer
from sources.kube import api
from tests.builders import NOW
from tests.descheduler.builders import landed, make_policy, make_record
from tests.descheduler.records.stores import keeper, write
from tests.simulator.kube.faults import After, Before, LostAnswer, LostRequest, Unconnected

RECORDS = "*/evictionrecords*"
UNKNOWN = EvictionAnswer(AnswerKind.UNKNOWN, "2 s passed")


def runs(answer: bool | None) -> Callable[[EvictionRecord], bool | None]:  # noqa: FBT001  # what it answers
    """Return a look at pods that says this of every one."""
    return lambda _: answer


def states(server: ApiServer) -> dict[str, Any]:
    """Return the state of each record in the cluster."""
    return {raw["metadata"]["name"]: raw["status"]["state"] for raw in server.all("evictionrecords")}


def test_a_record_carries_the_servers_time_and_its_writer(server: ApiServer) -> None:
    server.skew = 40.0
    record_list = keeper(server)

    written = write(record_list)
    read = record_list.read()

    assert (written.at, written.writer, read.records, read.now) == (START + 40, "a", (written,), START + 40)


@pytest.mark.slow
def test_many_records_are_read_in_pages_of_one_version(server: ApiServer) -> None:
    record_list = keeper(server)
    for number in range(501):
        write(record_list, f"uid-{number}")
    late = Before(lambda: write(keeper(server, "b"), "uid-late"))
    server.calls.clear()
    server.faults.add(Before(lambda: server.faults.add(late, method="GET")), method="GET")

    read = record_list.read()

    assert len(read.records) == 501
    assert [call.query.get("resourceVersion") for call in server.calls.of("list")] == [None, None]


@pytest.mark.parametrize("fault", [Fail(Failure(403, "Forbidden", "no right to list")), LostAnswer(), Unconnected()])
def test_a_records_that_cannot_be_listed_is_unreadable(server: ApiServer, fault: Fail) -> None:
    server.faults.add(fault, method="GET", path=RECORDS)

    with pytest.raises(RecordsUnreadable, match="the eviction records in namespace bayplan-system cannot be read"):
        keeper(server).read()


def test_a_continue_token_that_runs_out_begins_the_list_anew_and_in_the_end_makes_it_unreadable(
    server: ApiServer,
) -> None:
    record_list = keeper(server)
    for number in range(501):
        write(record_list, f"uid-{number}")
    expired = Fail(Failure(410, "Expired", "the continue token is too old"))

    def second_page_fails(times: int) -> None:
        for _ in range(times):
            server.faults.add(After(lambda: None), method="GET")
            server.faults.add(expired, method="GET")

    second_page_fails(2)
    assert len(record_list.read().records) == 501
    second_page_fails(3)
    with pytest.raises(RecordsUnreadable, match="410"):
        record_list.read()


def test_one_malformed_record_makes_the_whole_records_unreadable(server: ApiServer) -> None:
    record_list = keeper(server)
    raw = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "EvictionRecord"}
    server.put(raw | {"metadata": {"name": "odd", "namespace": "bayplan-system"}, "spec": {"pod": {}}})

    with pytest.raises(RecordsUnreadable, match="bayplan-system/odd: the field 'uid' is missing"):
        record_list.read()


def test_the_second_process_cannot_write_the_same_record(server: ApiServer) -> None:
    write(keeper(server, "a"))

    with pytest.raises(api.AlreadyExists):
        write(keeper(server, "b"))


def test_an_outcome_is_written_at_once(server: ApiServer) -> None:
    record_list = keeper(server)

    done = record_list.conclude(write(record_list), EvictionAnswer(AnswerKind.ACCEPTED, "201"))

    assert (done.state, record_list.read().records[0].answer) == (RecordState.ACCEPTED, "201 accepted: 201")


@pytest.mark.parametrize("fault", [LostRequest(), LostAnswer(), Unconnected()])
def test_an_outcome_that_could_not_be_written_is_written_in_the_next_cycle(
    server: ApiServer, fault: LostAnswer
) -> None:
    record_list = keeper(server)
    record = write(record_list)
    record_list.calling(record)
    server.faults.add(fault, method="PATCH", path=RECORDS)

    record_list.conclude(record, EvictionAnswer(AnswerKind.ACCEPTED))
    assert record_list.open_calls
    settled = record_list.settle(record_list.read(), runs=runs(None))

    assert (states(server), settled.records[0].state) == ({"uid-web-0": "Accepted"}, RecordState.ACCEPTED)
    assert not record_list.open_calls


def test_an_outcome_whose_record_is_gone_is_only_logged(server: ApiServer, caplog: pytest.LogCaptureFixture) -> None:
    record_list = keeper(server)
    record = write(record_list)
    server.remove("evictionrecords", record.name, "bayplan-system")

    record_list.conclude(record, EvictionAnswer(AnswerKind.ACCEPTED))

    assert "record uid-web-0 no longer exists; discarding its outcome (201 accepted)" in caplog.text
    assert not record_list.open_calls


def test_our_own_unanswered_call_is_accepted_once_the_pod_is_gone(server: ApiServer) -> None:
    record_list = keeper(server)
    record = write(record_list)
    record_list.calling(record)
    record_list.conclude(record, UNKNOWN)

    settled = record_list.settle(record_list.read(), runs=runs(False))

    assert (states(server)["uid-web-0"], settled.records[0].state) == ("Accepted", RecordState.ACCEPTED)


def test_our_own_unanswered_call_is_refunded_only_when_the_pod_still_runs_70_seconds_later(
    server: ApiServer, clock: ManualClock
) -> None:
    record_list = keeper(server)
    record = write(record_list)
    record_list.calling(record)
    record_list.conclude(record, UNKNOWN)

    clock.advance(69.9)
    record_list.settle(record_list.read(), runs=runs(True))
    early = states(server)["uid-web-0"]
    clock.advance(0.1)
    record_list.settle(record_list.read(), runs=runs(True))

    assert (early, states(server)["uid-web-0"]) == ("Unknown", "Refused")
    assert record_list.read().records[0].answer == "refused: no response, and the pod is still running 70 s later"


def test_nothing_is_settled_on_a_pod_that_cannot_be_read(server: ApiServer, clock: ManualClock) -> None:
    record_list = keeper(server)
    record = write(record_list)
    record_list.calling(record)
    record_list.conclude(record, UNKNOWN)
    clock.advance(3600)

    record_list.settle(record_list.read(), runs=runs(None))

    assert states(server) == {"uid-web-0": "Unknown"}


@pytest.mark.parametrize("state", [RecordState.INTENT, RecordState.UNKNOWN])
def test_what_another_process_left_open_stays_as_it_is(
    server: ApiServer, clock: ManualClock, state: RecordState
) -> None:
    write(keeper(server, "dead"), state=state)
    clock.advance(86400)
    record_list = keeper(server, "next")

    record_list.settle(record_list.read(), runs=runs(True))

    assert states(server) == {"uid-web-0": state.value}


def test_a_record_whose_creation_gave_no_answer_was_never_called_for(server: ApiServer) -> None:
    record_list = keeper(server)
    server.faults.add(LostAnswer(), method="POST", path=RECORDS)
    with pytest.raises(api.TimedOut):
        write(record_list)

    record_list.settle(record_list.read(), runs=runs(True))

    assert states(server) == {"uid-web-0": "Refused"}
    assert record_list.read().records[0].answer == "not called: the request to create the record got no response"


def test_the_landing_and_the_outcome_do_not_undo_each_other(server: ApiServer) -> None:
    record_list, other = keeper(server, "a"), keeper(server, "b")
    before = Verification(before={"headroom": -0.1})
    record = record_list.write(make_record(verification=before), name="uid-web-0", state=RecordState.INTENT)

    record_list.conclude(record, EvictionAnswer(AnswerKind.ACCEPTED))
    seen = Verification(landing=Landing.MOVED, replacement="web-9", replacement_uid="u", node="n2", ready_at=START)
    assert other.land(record, seen)
    record_list.conclude(record, EvictionAnswer(AnswerKind.ACCEPTED))

    read = record_list.read().records[0]
    assert read.state is RecordState.ACCEPTED
    assert (read.verification.landing, read.verification.node) == (Landing.MOVED, "n2")
    assert read.verification.before == {"headroom": -0.1}


def test_a_landing_that_could_not_be_written_is_found_again(server: ApiServer) -> None:
    record_list = keeper(server)
    record = write(record_list)
    server.faults.add(Unconnected(), method="PATCH")

    assert not record_list.land(record, landed(Landing.MOVED))
    assert record_list.land(record, landed(Landing.MOVED))


def test_old_records_are_deleted_a_hundred_at_a_time_and_only_as_they_were_read(server: ApiServer) -> None:
    record_list = keeper(server)
    for number in range(102):
        write(record_list, f"uid-{number:03}", RecordState.REFUSED)
    records = record_list.read().records
    record_list.land(records[0], landed(Landing.MOVED))

    record_list.forget(records)

    assert sorted(states(server)) == ["uid-000", "uid-100", "uid-101"]


def test_a_records_without_one_record_is_what_its_own_attempt_looks_at(server: ApiServer) -> None:
    record_list = keeper(server)
    write(record_list, "a")
    other = write(record_list, "b")

    assert record_list.read().without("a").records == (other,)


def test_the_first_record_of_a_pod_is_named_by_its_uid() -> None:
    other = make_record("uid-web-10", pod_uid="uid-web-10")

    assert record_list.name_for("uid-web-1", [other], observing=False) == "uid-web-1"


@pytest.mark.parametrize("state", [state for state in RecordState if state is not RecordState.REFUSED])
def test_a_pod_with_any_record_that_is_not_refused_is_not_evicted_twice(state: RecordState) -> None:
    name = record_list.name_for("uid-web-0", [make_record(state=state)], observing=False)

    assert name == Refusal(
        "recorded", f"this pod already has record uid-web-0 in state {state}; a pod is evicted only once"
    )


def test_after_refusals_the_name_counts_up_from_the_last_one() -> None:
    records = [make_record(name, state=RecordState.REFUSED) for name in ("uid-web-0-2", "uid-web-0", "uid-web-0-10")]

    assert record_list.name_for("uid-web-0", records, observing=False) == "uid-web-0-11"


def test_only_the_last_attempt_decides() -> None:
    records = [make_record(state=RecordState.REFUSED), make_record("uid-web-0-2", state=RecordState.UNKNOWN)]

    assert isinstance(record_list.name_for("uid-web-0", records, observing=False), Refusal)


def test_observed_records_do_not_stop_an_eviction_nor_the_other_way_round() -> None:
    observed = make_record("observed-uid-web-0", state=RecordState.OBSERVED)

    assert record_list.name_for("uid-web-0", [observed], observing=False) == "uid-web-0"
    assert record_list.name_for("uid-web-0", [make_record()], observing=True) == "observed-uid-web-0"
    assert isinstance(record_list.name_for("uid-web-0", [observed], observing=True), Refusal)


@given(st.floats(0, 1e6))
def test_an_unanswered_call_is_refunded_only_when_it_cannot_arrive_any_more(since: float) -> None:
    assert record_list.settled(runs=False, since_call=since) is RecordState.ACCEPTED
    assert (record_list.settled(runs=True, since_call=since) is RecordState.REFUSED) is (since >= 70)


def test_records_are_kept_as_long_as_the_longest_window_and_twice_the_longest_cool_down() -> None:
    hour = {"scope": "cluster", "max": 1, "window": "3h"}
    short = {"limits": [hour], "coolDown": {"max": "30m"}, "landingTimeout": "10m", "restAfter": 0}
    old = make_record("old", at=NOW - 3 * 3600 - 1, node="n2", verification=landed(Landing.MOVED))
    young = make_record("young", at=NOW - 3600)

    forgotten = record_list.expired_records([young, old], make_policy(eviction=short), now=NOW)

    assert forgotten == (old,)
    assert record_list.retention(make_policy()) == 2 * 86400


def test_an_eviction_whose_landing_is_not_known_is_not_forgotten() -> None:
    long_ago = NOW - 10 * 86400
    open_one = make_record("a", at=long_ago)
    done = make_record("b", at=long_ago, verification=landed(Landing.MOVED))

    assert record_list.expired_records([open_one, done], make_policy(), now=NOW) == (done,)


def test_without_limits_the_cool_down_decides() -> None:
    assert (
        record_list.retention(make_policy(eviction={"limits": [], "coolDown": {"max": "1h"}, "restAfter": 0})) == 7200
    )


@pytest.mark.parametrize(("trigger", "kept"), [("off", 7200), ("periodic", 6 * 86400)])
def test_records_are_kept_for_plans_while_there_are_plans(trigger: str, kept: float) -> None:
    short = {"limits": [], "coolDown": {"max": "1h"}, "restAfter": 0}

    policy = make_policy(eviction=short, plan={"trigger": trigger, "eviction": {"coolDown": {"max": "3d"}}})

    assert record_list.retention(policy) == kept


def test_the_moves_behind_a_back_off_are_forgotten_together_or_not_at_all() -> None:
    days = [make_record(f"day-{age}", at=NOW - age * 86400, verification=landed(Landing.RETURNED)) for age in (1, 3, 9)]
    elsewhere = make_record("elsewhere", at=NOW - 3 * 86400, node="n2", verification=landed(Landing.RETURNED))

    assert record_list.expired_records([*days, elsewhere], make_policy(), now=NOW) == (elsewhere,)


def test_a_refused_attempt_keeps_nothing_alive() -> None:
    old = make_record("old", at=NOW - 3 * 86400, verification=landed(Landing.MOVED))
    refused = make_record("refused", at=NOW - 60, state=RecordState.REFUSED)

    assert record_list.expired_records([old, refused], make_policy(), now=NOW) == (old,)

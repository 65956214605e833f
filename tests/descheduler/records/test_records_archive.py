"""The read before an eviction leaves out old periods, but returns what a list of all records would."""

import pytest

from descheduler.evictor import AnswerKind, EvictionAnswer
from descheduler.records.store import RecordStore, RecordsUnreadable
from policies.values.evictions import Landing, RecordState, Verification
from tests.descheduler.builders import make_record
from tests.descheduler.records.stores import keeper, write
from tests.simulator.kube.faults import Unconnected

OLD = 110


class Counting:
    """A connection that remembers how many objects the last list returned."""

    def __init__(self, api):
        self.api, self.listed = api, None

    def request(self, method, path, **how):
        """Pass a request on."""
        response = self.api.request(method, path, **how)
        self.listed = len(response.body["items"]) if method == "GET" else self.listed
        return response


@pytest.fixture
def api(server):
    return Counting(server.connect("a"))


@pytest.fixture
def ours(server, api):
    """Return a keeper that has just listed many records from half an hour ago."""
    made = RecordStore(api, namespace="bayplan-system", writer="a", clock=server.clock)
    made.read()
    for number in range(OLD):
        write(made, f"old-{number}", RecordState.OBSERVED)
    server.clock.advance(1800)
    made.read()
    return made


def test_only_recent_records_are_listed_whoever_wrote_them(server, api, ours):
    write(ours, "ours")
    other = keeper(server, "b")
    write(other, "without-a-label")
    other.read()
    write(other, "theirs")

    again = ours.read_again()

    assert (api.listed, len(again.records)) == (3, OLD + 3)
    assert again == ours.read()


@pytest.mark.parametrize("state", [RecordState.INTENT, RecordState.UNKNOWN, RecordState.ACCEPTED])
def test_an_old_record_without_its_outcome_is_listed(server, api, ours, state):
    other = keeper(server, "b")
    other.read()
    record = other.write(make_record(verification=Verification(landing=Landing.PENDING)), name="open", state=state)
    server.clock.advance(1800)
    ours.read()
    other.conclude(record, EvictionAnswer(AnswerKind.NOT_CALLED, "late"))

    again = ours.read_again()

    assert api.listed == 1
    assert again == ours.read()


def test_our_own_changes_to_old_records_are_seen(ours):
    first, second, *_ = ours.read().records
    ours.land(first, Verification(landing=Landing.MOVED))
    assert ours.read_again() == ours.read()
    ours.forget((second,))
    assert len(ours.read_again().records) == OLD - 1


def test_everything_is_listed_after_a_minute(server, api, ours):
    server.clock.advance(61)
    ours.read_again()
    assert api.listed == OLD


def test_everything_is_listed_when_the_servers_clock_was_set_back(server, ours):
    server.skew = -1800.0
    other = keeper(server, "b")
    other.read()
    write(other, "in-an-old-period")
    assert len(ours.read_again().records) == OLD + 1


def test_the_archive_does_not_stand_in_for_a_failed_list(server, ours):
    server.faults.add(Unconnected(), method="GET")
    with pytest.raises(RecordsUnreadable):
        ours.read_again()

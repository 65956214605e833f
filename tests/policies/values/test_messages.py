"""Causes survive storage and any wording, and are read from the words of earlier releases."""

from dataclasses import replace

import pytest

from policies.drains.summary import describe_holds
from policies.surge import transitions
from policies.values.drains import EvictionHold
from policies.values.evictions import RecordState
from policies.values.messages import (
    EnrolmentCause,
    PatchCause,
    RemarkCause,
    WaitCause,
    cause_of,
    decode_message,
    naming,
    with_cause,
)
from policies.values.surges import Surge, SurgePhase
from sources.kube.custom_resources import _decode_surge, _encode_surge
from sources.kube.holds import _encode_status
from tests.descheduler.builders import make_record


@pytest.mark.parametrize(
    ("words", "cause"),
    [
        ("timed out: its replacement web-1 is not scheduled", WaitCause.NOT_SCHEDULED),
        ("its replacement web-1 is not Ready", WaitCause.NOT_READY),
        ("a dry run of the patch failed: 403 cannot set an ownerRef", PatchCause.OWNERS_REFUSED),
        ("a dry run of the patch failed: 403 'bayplan-reach' denied request", PatchCause.OUT_OF_REACH),
        ("no namespace eligible for enrolment has the label bayplan.dev/enroll=true", EnrolmentCause.NOT_LABELLED),
        ("cpu.node: no fresh sample for 2 of 3 nodes", RemarkCause.STALE),
    ],
)
def test_words_count_only_where_no_cause_was_stored(words, cause):
    assert cause_of(decode_message(words, None, type(cause))) is cause
    assert cause_of(decode_message("reworded", cause.value, type(cause))) is cause
    assert cause_of(decode_message(words, "of-a-later-release", type(cause))) is None


def test_holds_are_stored_and_ordered_by_their_cause():
    causes = {"a": None, "b": WaitCause.NOT_READY, "c": WaitCause.NOT_SCHEDULED}
    holds = [
        EvictionHold(pod_uid=pod, pod=pod, namespace="x", node="n1", message=with_cause("reworded", cause))
        for pod, cause in causes.items()
    ]

    assert [_encode_status(one).get("waitCause") for one in holds] == [*causes.values()]
    assert [one["pod"] for one in describe_holds(holds, None, now=0)["open"]] == ["x/c", "x/b", "x/a"]


def test_an_undo_replaces_its_last_obstacle_whichever_release_worded_it(monkeypatch):
    monkeypatch.setattr(transitions, "_STILL_DETACHED", ", but ")
    stored = _encode_surge(Surge(phase=SurgePhase.GIVING_BACK, message="paused; the pod stays detached: first"))

    for obstacle in ("second", "third"):
        record = replace(make_record(), surge=_decode_surge(stored, started_at=0))
        stored = _encode_surge(transitions.after_undoing(record, obstacle=obstacle, evicted="").surge)

    assert stored["message"] == "paused, but third"


def test_a_record_is_hypothetical_by_its_fact_or_an_earlier_releases_words():
    record = replace(make_record(), state=RecordState.OBSERVED)

    assert not record.hypothetical
    assert record.noting(is_hypothetical=True).hypothetical
    assert replace(record, reason="only if placed by x: hot").hypothetical


@pytest.mark.parametrize(("text", "named"), [("n1: hot", True), ("on n1.", True), ("n10", False), ("n1.local", False)])
def test_only_a_whole_name_counts(text, named):
    assert bool(naming("n1").search(text)) == named

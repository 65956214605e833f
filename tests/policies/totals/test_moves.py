"""Which records and plans count as what."""

import pytest

from policies.totals.adding import add_entries, open_account
from policies.totals.moves import count_aftermath, count_moves, count_plan
from policies.values.evictions import Landing, RecordState, Verification
from policies.values.plans import Plan, PlanAction, PlanEntry, PlanPhase, PlanProgress
from policies.values.surges import Cause, Surge, SurgePhase
from tests.builders import NOW, make_cluster, make_pod
from tests.descheduler.builders import landed, make_policy, make_record

RETURNED = make_record(verification=landed(Landing.RETURNED))
UNDONE = Surge(phase=SurgePhase.UNDONE, cause=Cause.NOT_READY)
RECORDS = {
    "refused": (make_record(state=RecordState.REFUSED), {}),
    "unanswered": (make_record(state=RecordState.UNKNOWN), {}),
    "a clean-up": (make_record().noting(is_clean_up=True), {}),
    "returned": (RETURNED, {"moves": 1, "movesInVain": 1}),
    "restarted in place": (RETURNED.noting(is_restart=True), {"moves": 1}),
    "undone": (make_record(state=RecordState.REFUSED, surge=UNDONE), {"moves": 1, "movesInVain": 1}),
}


def summed(entries, *, observed=False):
    return add_entries(open_account(NOW - 3600), entries, now=NOW).totals.in_all(observed=observed)


@pytest.mark.parametrize(("record", "expected"), RECORDS.values(), ids=RECORDS)
def test_what_a_record_costs(record, expected):
    assert summed(count_moves([record])) == expected


def plan(name="p", **fields):
    steps = [
        (PlanAction.MOVE, "a", "n1", "n2"),
        (PlanAction.PLACE, "b", None, "n1"),
        (PlanAction.PLACE, "c", None, "n3"),
    ]
    entries = tuple(
        PlanEntry(action=action, namespace="shop", pod=pod, uid=pod, source=source, target=target)
        for action, pod, source, target in steps
    )
    return Plan(name=name, phase=PlanPhase.COMPLETED, started_at=NOW, entries=entries, **fields)


@pytest.mark.parametrize(("placed", "moved", "seated"), [(2, 1, 1), (1, 1, 0), (2, 0, 0)])
def test_only_a_pod_that_surely_got_its_room_from_a_move_is_seated(placed, moved, seated):
    assert summed(count_plan(plan(progress=PlanProgress(placed=placed, moved=moved))))["podsSeated"] == seated


def test_plans_that_are_observed_for_the_same_pods_count_once():
    entries = [entry for name in "pq" for entry in count_plan(plan(name, observing=True))]

    assert summed(entries, observed=True) == {"podsSeated": 1, "moves": 1}


@pytest.mark.parametrize(("took", "expected"), [(40, {"gapSeconds": 40}), (None, {}), (2900, {})])
def test_the_downtime_of_a_pod_that_returned_ends_when_it_first_is_ready(took, expected):
    seen = Verification(landing=Landing.RETURNED, replacement_uid="uid-new")
    record = make_record(at=NOW - 3000, verification=seen).noting(has_gap=True)
    new = make_pod("new", ready=bool(took), ready_since=took and record.at + took)

    assert summed(count_aftermath([record], make_cluster(pods=[new]), make_policy())) == expected

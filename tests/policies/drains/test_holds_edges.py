"""What a hold makes of a size, a strategy or a time that is not known."""

import pytest

from policies.drains.holds import why_waiting
from tests.builders import NOW
from tests.policies.drains.cases import (
    DELETED,
    GONE,
    MARKS,
    POD,
    hold_step,
    make_context,
    make_hold,
    replacement,
    surging,
)
from tests.policies.eviction.scenes import cases

UNSIZED = {"workload": {"wanted": None}}


def ready_for(duration):
    return surging(replacement(0)) | {"workload": {"strategy": None}, "policy": {"eviction": {"readyFor": duration}}}


@cases(
    {
        "no size at the start": (UNSIZED, {"phase": "Surging", "replicas": 0}),
        "no strategy": (ready_for("0s"), {"phase": "Landed"}),
        "Ready this second": (ready_for("1s"), {"phase": "Surging"}),
        "not tried by the scheduler yet": (surging(replacement(node=None)), {"phase": "Surging"}),
        "no start was noted": (surging(started_at=0, replacement_uid=None) | {"pod": {}}, {"started_at": NOW}),
        "scaled to zero": (surging() | GONE | {"workload": {"wanted": 0}}, {"phase": "Done", "cause": None}),
        "other scheduler": ({"pod": {"scheduler_name": "other"}}, {"phase": "Surging"}),
    }
)
def test_fields(given, expected):
    hold = hold_step(given)

    assert {name: getattr(hold, name) for name in expected} == expected


@pytest.mark.parametrize("given", [DELETED, {"workload": {"wanted": 0}}])
def test_pod_that_is_no_longer_wanted_waits_for_nothing(given):
    assert why_waiting(make_hold(), POD, make_context(given | {"pod": MARKS})) is None

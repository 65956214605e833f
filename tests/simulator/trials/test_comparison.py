"""The reason given for an eviction that only one of two trials made, or made later."""

from dataclasses import replace

import pytest

from policies.model.differences import changed_settings
from policies.values.evictions import RecordState
from simulator.trials.comparison import pod_differences
from simulator.trials.outcome import RefusalSpan, TrialOutcome
from tests.descheduler.builders import make_record
from tests.recordings import SLO, policy

EVICTION = replace(make_record(), pod="web-0", node="n1", rule="buoyancy", at=600, state=RecordState.ACCEPTED)
PLANNED = replace(EVICTION, rule="plan")


def outcome(*records, refused=None, **changes):
    spans = {1: RefusalSpan(subject="n1", rail="limits", message="used up", first=0, last=refused)} if refused else {}
    return TrialOutcome(name="", policy=policy(**changes), start=0, records=dict(enumerate(records)), refusals=spans)


@pytest.mark.parametrize(
    ("eviction", "other", "reason"),
    [
        (EVICTION, outcome(refused=600), "stays: blocked by limits: used up"),
        (EVICTION, outcome(refused=60), "stays: no rule proposed this eviction at 10:00"),
        (EVICTION, outcome(replace(EVICTION, at=900), refused=885), "Not sooner: blocked by limits: used up"),
        (EVICTION, outcome(replace(EVICTION, pod="web-1")), "web-1 was chosen on n1 instead"),
        (PLANNED, outcome(), "plans are off"),
        (PLANNED, outcome(plan={"trigger": "periodic", "mode": "observe"}), "plans are only observed (plan.mode)"),
        (PLANNED, outcome(plan={"trigger": "periodic"}, enforce=[]), "plans are only observed (enforce is empty)"),
    ],
)
def test_the_other_side_has_a_reason(eviction, other, reason):
    assert reason in pod_differences([outcome(eviction), other])[0].sides[1]


def test_a_setting_inside_a_list_is_named_by_its_path():
    first, second = policy(slos=[SLO]), policy(slos=[SLO | {"window": "5m"}])

    assert changed_settings(first, second) == {"slos[0].window": ("1m", "5m")}

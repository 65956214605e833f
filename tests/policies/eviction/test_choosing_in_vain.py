"""A pod whose move did not help stays until another outcome is likely."""

from typing import Any

import pytest

from policies.values.cluster import WorkloadRef
from policies.values.evictions import Landing
from tests.builders import NOW, make_node
from tests.policies.eviction.scenes import RETURNED, SHAPE
from tests.policies.field_cases.cases import Case, run
from tests.policies.situations import chosen, make_record, refusals

HOT = {"n1": {"web-0": 1.5, "ds": 2.9}, "n2": {"ds": 1.0}}
ELSEWHERE: dict[str, Any] = RETURNED | {
    "node": "n3",
    "landing": Landing.MOVED,
    "replacement": "web-0",
    "before": {"headroom": -0.1},
    "after": {"headroom": -0.1},
}


def test_fc_001_a_pod_that_came_back_stays_and_the_refusal_says_what_it_waits_for() -> None:
    outcomes = run(Case(HOT), records=(make_record("web-9", **RETURNED),))

    assert chosen(outcomes) == []
    assert refusals(outcomes)["web-0"] == (
        "moved-in-vain: default/web-9 was moved off n1 and came back; not retrying for 23 h unless "
        "a destination other than n2 appears, a destination would be at 52% load or less, "
        "or the pod's requests change"
    )


def test_a_pod_whose_move_only_moved_the_trouble_stays() -> None:
    outcomes = run(Case(HOT), records=(make_record("web-9", **ELSEWHERE),))

    assert "was moved off n3 and fared no better on n1" in refusals(outcomes)["web-0"]


@pytest.mark.parametrize(
    ("demand", "record"),
    [
        pytest.param({"n3": {"ds": 1.2}}, {}, id="a node that was no destination then"),
        pytest.param({"n2": {"ds": 0.5}}, {}, id="clearly more headroom"),
        pytest.param({}, {"evidence": {**SHAPE, "request.cpu": 1.0}}, id="other requests"),
        pytest.param({}, {"controller": WorkloadRef("ReplicaSet", "default", "web-old")}, id="another revision"),
        pytest.param({}, {"landing": Landing.TIMED_OUT}, id="a slow start says nothing of the node"),
        pytest.param({}, {"ago": 24 * 3600}, id="the longest cool-down is over"),
        pytest.param({}, {"alternatives": ()}, id="a record that does not say what was possible"),
    ],
)
def test_it_goes_again_where_another_outcome_is_likely(demand: dict[str, Any], record: dict[str, Any]) -> None:
    outcomes = run(Case(HOT | demand), records=(make_record("web-9", **(RETURNED | record)),))

    assert [pod for pod, _ in chosen(outcomes)] == ["web-0"]


@pytest.mark.parametrize(("age", "goes"), [(7200.0, False), (900.0, True)])
def test_of_many_destinations_only_a_newer_node_is_known_to_have_been_none(age: float, *, goes: bool) -> None:
    many = RETURNED | {"alternatives": tuple(f"m{at}" for at in range(20))}
    case = Case(HOT, nodes=(make_node("n2", created_at=NOW - age),))

    assert bool(chosen(run(case, records=(make_record("web-9", **many),)))) is goes

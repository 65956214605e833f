"""Scores by risk never cost a workload its spread, except to avoid an unsafe node."""

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.buoyancy.expected_overload import RiskModel
from policies.buoyancy.node_scores import EXTENDER_POINTS
from policies.buoyancy.risk_scores import (
    NO_ZONE,
    UNSAFE_TIME,
    Danger,
    NodeRisks,
    Spread,
    scores_by_risk,
    sure_overload,
    time_above,
)

UNSAFE = Danger.EXPECTED_OVERLOAD


def scores(costs, *, siblings=None, zones=None, avoided=(), weights=None, filtered_out=False, **changes):
    """Score nodes. `costs` has a number or a `Danger` for each, and `zones` a letter, or a blank for none."""
    count = len(costs)
    on_node = np.array(siblings or [0] * count, np.intp)
    zone = np.array([" abc".index(letter) for letter in zones or " " * count], np.intp)
    in_zone = np.where(zone == NO_ZONE, 0, np.bincount(zone, on_node).astype(np.intp)[zone])
    spread = Spread(
        on_node=on_node,
        in_zone=in_zone,
        zone=zone,
        bound=int(on_node.sum()),
        avoided=np.isin(np.arange(count), avoided),
        node_preference=np.array(weights or [0] * count, np.intp),
        **changes,
    )
    risks = NodeRisks(
        cost=np.array([2.0 if isinstance(cost, Danger) else cost for cost in costs]),
        danger=np.array([cost if isinstance(cost, Danger) else Danger.NONE for cost in costs], np.int8),
    )
    return scores_by_risk(risks, lambda: spread, filtered_out=filtered_out).tolist()


def test_calm_nodes_get_equal_scores_without_a_look_at_the_siblings():
    risks = NodeRisks(cost=np.zeros(3), danger=np.zeros(3, np.int8))

    assert scores_by_risk(risks, lambda: pytest.fail("the siblings were looked up")).tolist() == [4, 4, 4]


def test_no_nodes_get_no_scores():
    risks = NodeRisks(cost=np.zeros(0), danger=np.zeros(0, np.int8))

    assert scores_by_risk(risks, lambda: Spread.over_nodes(np.zeros(0, np.intp)), filtered_out=True).tolist() == []


def test_first_replica_goes_by_cost():
    assert scores([0, 0, 0.05, 0.2, 1.0, UNSAFE]) == [4, 4, 3, 2, 1, 0]


def test_node_near_its_limit_keeps_its_score_if_only_it_keeps_the_spread():
    assert scores([0, 0, 1.0], siblings=[1, 1, 0]) == [4, 4, 4]


def test_zone_near_its_limit_keeps_its_score_if_only_it_keeps_the_spread():
    assert scores([0, 0, 1.0, 1.0], siblings=[1, 0, 0, 0], zones="aabb") == [4, 4, 4, 4]


def test_cost_chooses_among_nodes_that_keep_the_spread_and_never_favours_a_siblings_node():
    assert scores([0, 0, 1.0], siblings=[1, 0, 0]) == [1, 4, 1]


def test_workload_gives_up_a_node_to_avoid_an_unsafe_one():
    assert scores([0, 0, UNSAFE], siblings=[1, 1, 0]) == [4, 4, 0]


def test_workload_keeps_two_nodes_while_a_safe_one_exists():
    assert scores([0, 0.3, UNSAFE], siblings=[1, 0, 0]) == [1, 4, 0]


def test_workload_keeps_two_zones_while_a_safe_node_exists_in_another():
    assert scores([0, 0, 0, UNSAFE], siblings=[1, 1, 0, 0], zones="aabc") == [1, 1, 4, 0]


def test_workload_keeps_two_nodes_if_the_filter_has_taken_the_unsafe_one_away():
    assert scores([0, 0], siblings=[1, 0], filtered_out=True) == [1, 4]


def test_workload_adds_nothing_to_its_fullest_zone_while_a_safe_node_exists_in_another():
    assert scores([0, 0, 0, UNSAFE], siblings=[1, 1, 1, 0], zones="aabc") == [1, 1, 4, 0]


def test_emptier_zone_is_no_better_if_the_pod_would_share_a_node_there():
    assert scores([0, 0, 0, 0, UNSAFE], siblings=[1, 1, 0, 1, 0], zones="aaabc") == [1, 1, 4, 4, 0]


def test_only_safe_node_is_not_penalised_for_its_sibling():
    assert scores([0, UNSAFE], siblings=[1, 0], zones="ab") == [4, 0]


@pytest.mark.parametrize("wish", [{"has_pod_preferences": True}, {"weights": [100, 101, 100, 100]}])
def test_pod_with_preferences_ignores_the_cost(wish):
    assert scores([0, 1.0, 0, UNSAFE], **wish) == [4, 4, 4, 0]


def test_term_that_every_usable_node_meets_is_no_preference():
    assert scores([0, 1.0, 0, UNSAFE], weights=[1, 1, 1, 0]) == [4, 1, 4, 0]


def test_pod_with_preferences_keeps_two_zones_among_the_nodes_that_it_prefers():
    assert scores([0, 0, 0, UNSAFE], siblings=[1, 0, 0, 0], zones="abbc", weights=[100, 100, 50, 100]) == [1, 4, 1, 0]


def test_pod_that_prefers_one_zone_is_only_kept_off_its_siblings_node():
    assert scores([0, 0, 0, UNSAFE], siblings=[1, 0, 0, 0], zones="aabc", weights=[100, 100, 50, 50]) == [1, 4, 1, 0]


def test_pod_that_seeks_other_pods_only_avoids_unsafe_nodes():
    assert scores([0, 0, UNSAFE], siblings=[1, 0, 0], has_pod_preferences=True, seeks_other_pods=True) == [4, 4, 0]


@pytest.mark.parametrize("has_pod_preferences", [False, True])
def test_where_no_node_is_safe_the_mildest_danger_is_taken(has_pod_preferences):
    dangers = [Danger.OUT_OF_MEMORY, Danger.EXPECTED_OVERLOAD, Danger.MISSED_OBJECTIVE, Danger.MISSED_OBJECTIVE]

    assert scores(dangers, has_pod_preferences=has_pod_preferences) == [0, 0, 4, 4]


def test_soft_tainted_node_never_gets_a_lead():
    assert scores([0.2, 1.0, 0, UNSAFE], siblings=[1, 0, 0, 0], avoided=[1, 2]) == [4, 4, 4, 0]


def test_pod_with_unseen_siblings_only_avoids_unsafe_nodes():
    assert scores([0, 0, 1.0, UNSAFE], siblings=[1, 0, 0, 0], unseen=1) == [4, 4, 4, 0]


@pytest.mark.parametrize(("in_flight", "expected"), [(0, [4, 4, 1]), (1, [4, 4, 1]), (2, [4, 4, 4])])
def test_a_burst_of_other_workloads_is_not_sent_to_a_few_leading_nodes(in_flight, expected):
    assert scores([0, 0, 1.0], in_flight=in_flight) == expected


@pytest.mark.parametrize(("in_flight", "expected"), [(0, [4, 4, 4]), (1, [4, 4, 3])])
def test_node_that_is_barely_near_its_limit_trails_only_while_pods_are_in_flight(in_flight, expected):
    assert scores([0, 0, 0.005], in_flight=in_flight) == expected


def test_cost_does_not_choose_among_the_nodes_that_spread_worse():
    assert scores([0, 1.0, 0], siblings=[1, 0, 0], zones="aab") == [4, 4, 4]


@pytest.mark.parametrize(("above", "expected"), [([0], True), ([5], False), ([5, 6], True)])
def test_node_is_unsafe_if_it_is_above_the_limit_now_or_at_two_moments(above, expected):
    load = np.full((1, 19), 0.5)
    load[0, above] = 0.95
    weights = np.array([0.1, *[0.05] * 18])

    assert (time_above(load, 0.9, weights).item() >= UNSAFE_TIME) is expected


@pytest.mark.parametrize(
    ("present", "past", "is_unsafe"), [(0.92, 0.5, False), (0.94, 0.5, True), (0.5, 0.95, False), (0.5, 0.97, True)]
)
def test_cpu_use_makes_a_node_unsafe_only_beyond_its_error(present, past, is_unsafe):
    model = RiskModel()
    load = np.array([[present, *[past] * 18]])

    unsafe_time = time_above(load, sure_overload(model, 19), model.weights(19)).item()

    assert (unsafe_time >= UNSAFE_TIME) is is_unsafe


NODES = st.lists(
    st.tuples(st.sampled_from([0, 0.05, 0.2, 1.0]), st.integers(0, 3), st.sampled_from("abc"), st.integers(0, 100)),
    min_size=2,
    max_size=8,
)


@given(NODES)
def test_without_an_unsafe_node_the_chosen_node_is_never_more_crowded_than_stocks(nodes):
    costs, siblings, zones, request_points = zip(*nodes, strict=True)
    in_zone = [sum(count for _, count, other, _ in nodes if other == zone) for zone in zones]
    crowding = np.log(len(nodes) + 2) * np.array(siblings) + np.log(len({*zones}) + 2) * np.array(in_zone)
    stock_points = np.array(request_points) - 20 * crowding

    points = stock_points + EXTENDER_POINTS * np.array(scores(costs, siblings=siblings, zones=zones))

    assert crowding[points.argmax()] <= crowding[stock_points == stock_points.max()].max() + 1e-9

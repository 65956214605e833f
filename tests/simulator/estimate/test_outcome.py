"""The fast model on clusters that are small enough to work out by hand."""

from dataclasses import replace

import numpy as np
import pytest

from evaluation.recorded.buoyancy_rule import BuoyancyStrategy
from evaluation.recorded.judging import judge
from evaluation.recorded.placing import PlacingStrategy, RiskStrategy
from policies.model.eviction import Limit
from policies.model.loading import load, load_preset
from simulator.estimate.history import ClusterHistory, fill_gaps
from simulator.estimate.outcome import estimate
from simulator.estimate.overload import OverloadStrategy

RECOMMENDED = load_preset("recommended-v2").policy
RULES = pytest.mark.parametrize("rule", [BuoyancyStrategy, RiskStrategy])
SLOTS = 12


def history(use, nodes, *, cores=(10, 10), requests=None, **changes):
    """Return single pods with steady use, each requesting one core."""
    return ClusterHistory(
        **{
            "allocatable": np.array(cores, float)[:, None],
            "requests": np.array(requests or [1] * len(use), float)[:, None],
            "demand": np.tile(np.array(use, float), (SLOTS + 1, 1)),
            "node": np.array(nodes),
            "workload": np.arange(len(use)),
            "movable": np.ones(len(use), bool),
        }
        | changes
    )


def routes(found):
    return [(move.pod, move.source, move.destination) for move in found.moves]


def test_stock_leaves_an_overloaded_node_as_it_is():
    found = judge(history([6, 4, 2], [0, 0, 1]), PlacingStrategy())

    assert (found.hot_pod_time, found.excess) == pytest.approx((2 / 3, 1 / 12))
    assert (found.unavoidable_excess, found.moves, found.landed, found.in_vain) == (0, (), None, None)


@RULES
def test_one_move_relieves_an_overloaded_node(rule):
    found = judge(history([6, 4, 4], [0, 0, 1]), rule(RECOMMENDED))

    assert routes(found) == [(1, 0, 1)]
    assert (found.hot_pod_time, found.landed, found.in_vain) == (0, 1, 0)
    assert found.moves_per_pod_day == pytest.approx(24 / 3)


@RULES
def test_a_rule_acts_only_after_it_has_seen_the_load(rule):
    cluster = history([6, 4, 4], [0, 0, 1])
    cluster.demand[:5, 0] = 1

    assert [move.slot for move in judge(cluster, rule(RECOMMENDED)).moves] == [6]


@RULES
def test_use_counts_against_each_nodes_own_size(rule):
    found = judge(history([6, 4, 1, 14], [0, 0, 1, 2], cores=(10, 4, 40)), rule(RECOMMENDED))

    assert [move.destination for move in found.moves] == [2]


@RULES
@pytest.mark.parametrize(
    "changes",
    [
        {"movable": np.array([False, False, True])},
        {"allowed": np.array([[True, False], [True, False], [False, True]])},
        {"background": np.tile([0.0, 7.0], (SLOTS + 1, 1))},
        {"allocatable": np.array([[10.0, 8], [10, 1]]), "requests": np.ones((3, 2)), "movable": np.arange(3) < 2},
    ],
    ids=["protected", "not admitted", "busy with something else", "no memory"],
)
def test_nothing_moves_without_a_permitted_destination(rule, changes):
    cluster = replace(history([5, 5, 1.5], [0, 0, 1]), **changes)
    cluster.movable[2] = False

    assert judge(cluster, rule(RECOMMENDED)).moves == ()


@RULES
def test_a_pod_that_was_never_measured_uses_its_request_and_stays(rule):
    found = judge(history([np.nan, 9, 1], [0, 0, 1], movable=np.array([True, False, False])), rule(RECOMMENDED))

    assert (found.node_demand[0].tolist(), found.moves) == ([1.0, 0.1], ())


@RULES
def test_single_replicas_move_only_with_surges(rule):
    policy = load("preset: recommended-v2\neviction: {surge: {enabled: false}}", file="policy").policy

    assert judge(history([6, 4, 4], [0, 0, 1]), rule(policy)).moves == ()


@RULES
def test_the_policys_limits_space_out_the_moves(rule):
    eviction = RECOMMENDED.eviction.model_copy(update={"limits": (Limit(scope="cluster", max=1, window=900.0),)})
    cluster = history([5, 5, 5, 5], [0, 0, 1, 1], cores=(10, 10, 10, 10))

    found = judge(cluster, rule(RECOMMENDED.model_copy(update={"eviction": eviction})))

    assert [move.slot for move in found.moves] == [1, 4]


def test_a_move_after_a_single_spike_is_in_vain():
    cluster = history([2, 4, 4], [0, 0, 1])
    cluster.demand[3, 0] = 6

    assert judge(cluster, BuoyancyStrategy(RECOMMENDED)).in_vain == 1


def test_overload_of_the_whole_cluster_is_unavoidable():
    found = estimate(history([10, 10], [0, 1]), OverloadStrategy(RECOMMENDED))

    assert (found.excess, found.unavoidable_excess, found.moves) == (pytest.approx(0.1), pytest.approx(0.1), ())


def test_a_rollout_spreads_the_new_pods():
    cluster = history([5, 5], [0, 0], workload=np.array([0, 0]), rollouts={7: [0]})

    found = judge(cluster, PlacingStrategy())

    assert (found.hot_pod_time, found.moves) == (0.5, ())


def test_gaps_repeat_the_nearest_earlier_sample():
    samples = np.array([[np.nan, np.nan], [1, np.nan], [np.nan, np.nan], [2, np.nan]])

    assert fill_gaps(samples, 7.0).T.tolist() == [[1, 1, 1, 2], [7, 7, 7, 7]]


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"start": 0}, "start: expected a slot from 1 to 12, got 0"),
        ({"cores": (10, 0)}, "allocatable: expected CPU on every node"),
    ],
)
def test_inconsistent_input_is_rejected(changes, message):
    with pytest.raises(ValueError, match=message):
        history([1, 1], [0, 1], **changes)

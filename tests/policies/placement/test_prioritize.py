"""Scores: integers from 0 to 4, neutral where nothing is known, and what they weigh beside kube-scheduler's own."""

import math
import random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.placement.prioritize import decide_prioritize, neutral
from policies.values.signals import Confidence, NodeStanding
from tests.builders import make_pod
from tests.policies.placement.cases import OWN_NAMESPACE, fleets, make_standing, make_view, requests

POD = make_pod(node=None)
# As shipped, and as clusters have it in their saved configurations.
WEIGHT = 4


def test_more_buoyant_nodes_score_higher() -> None:
    view = make_view(make_standing("n1", 0.55), make_standing("n2", 0.3), make_standing("n3", -0.2))

    assert decide_prioritize(POD, ["n3", "n1", "n2"], view) == [0, 3, 2]


def test_an_unknown_node_scores_the_median_of_the_measured_ones_of_the_request() -> None:
    standings = [make_standing("n1", 0.9), make_standing("n2", 0.3), make_standing("n3", 0.1), make_standing("n9", 1.0)]

    assert decide_prioritize(POD, ["n1", "n2", "n3", "n4"], make_view(*standings)) == [4, 2, 1, 2]


def test_where_nobody_is_known_all_score_alike() -> None:
    assert decide_prioritize(POD, ["n1", "n2"], make_view()) == [0, 0]


def test_a_partly_measured_node_scores_at_most_neutral() -> None:
    good = make_standing("n1", 0.9, confidence=Confidence.PARTIAL)
    bad = make_standing("n2", 0.1, confidence=Confidence.PARTIAL)
    view = make_view(good, bad, make_standing("n3", 0.5))

    assert decide_prioritize(POD, ["n1", "n2", "n3"], view) == [2, 1, 2]


def test_fc_070_our_own_pods_are_not_scored() -> None:
    pod = make_pod(node=None, namespace=OWN_NAMESPACE)

    assert decide_prioritize(pod, ["n1", "n2"], make_view(make_standing("n1", 0.9))) == [0, 0]


@pytest.mark.parametrize(
    ("scores", "median"), [([], 0), ([None], 0), ([4], 4), ([1, 3], 1), ([4, 1, None, 2], 2), ([0, 0, 4], 0)]
)
def test_neutral_is_the_lower_median(scores: list[int | None], median: int) -> None:
    assert neutral(scores) == median


@given(fleet=fleets(), names=requests())
def test_scores_are_integers_from_0_to_4_one_for_each_name(fleet: list[NodeStanding], names: list[str]) -> None:
    scores = decide_prioritize(POD, names, make_view(*fleet))

    assert len(scores) == len(names)
    assert all(type(score) is int and 0 <= score <= 4 for score in scores)


@given(fleet=fleets(), names=requests(), seed=st.integers())
def test_scores_do_not_depend_on_the_order_of_the_names(fleet: list[NodeStanding], names: list[str], seed: int) -> None:
    shuffled = random.Random(seed).sample(names, len(names))
    view = make_view(*fleet)

    first = dict(zip(names, decide_prioritize(POD, names, view), strict=True))
    second = dict(zip(shuffled, decide_prioritize(POD, shuffled, view), strict=True))

    assert first == second


@given(low=st.floats(-2, 1), high=st.floats(-2, 1))
def test_scores_rise_with_buoyancy(low: float, high: float) -> None:
    low, high = sorted((low, high))

    scores = decide_prioritize(POD, ["n1", "n2"], make_view(make_standing("n1", low), make_standing("n2", high)))

    assert scores[0] <= scores[1]


# kube-scheduler adds up, by node: a score of ours times 10 times our weight, and scores of its own from 0 to 100 times
# theirs (3 for taints, 2 for spread and for affinity, 1 for requests), scaled over the nodes that passed the filter.


def by_buoyancy(*buoyancies: float) -> list[int]:
    names = [f"n{at}" for at in range(len(buoyancies))]
    view = make_view(*map(make_standing, names, buoyancies, strict=False))
    return [score * 10 * WEIGHT for score in decide_prioritize(POD, names, view)]


def by_taints(*taints: int) -> list[int]:
    return [3 * (100 - 100 * count // max(taints)) for count in taints]


def by_spread(*pods: int) -> list[int]:
    """With `maxSkew: 1`; a larger one adds to each domain's share and so weighs less."""
    shares = [round(count * math.log(len(pods) + 2)) for count in pods]
    return [2 * (100 * (max(shares) + min(shares) - share) // max(shares)) for share in shares]


def by_requests(*requested: float) -> list[int]:
    return [int(100 * (1 - share)) for share in requested]


def winner(*scores: list[int]) -> int:
    sums = [sum(node) for node in zip(*scores, strict=True)]
    (best,) = [at for at, points in enumerate(sums) if points == max(sums)]
    return best


def test_one_soft_taint_wins_against_buoyancy_and_requests_together() -> None:
    assert winner(by_buoyancy(1.0, -1.0), by_taints(1, 0), by_requests(0.0, 1.0)) == 1


@pytest.mark.parametrize("pods", [(1, 0), (9, 0), (9, 5, 0)])
def test_an_empty_domain_wins_against_a_more_buoyant_fullest_one(pods: tuple[int, ...]) -> None:
    assert winner(by_buoyancy(*(1.0, 0.0, -1.0)[: len(pods)]), by_spread(*pods)) == len(pods) - 1


def test_a_small_difference_of_spread_loses_against_a_large_one_of_buoyancy() -> None:
    assert winner(by_buoyancy(0.9, 0.1), by_spread(5, 4)) == 0


def test_a_clearly_more_buoyant_node_wins_against_any_difference_of_requests() -> None:
    assert winner(by_buoyancy(0.9, 0.1), by_requests(1.0, 0.0)) == 0

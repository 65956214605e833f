"""Prioritize under a policy with a history: only the nodes at risk of overload lose points."""

from dataclasses import replace

import pytest

from extender.caches import PodAndNodeCache
from policies.buoyancy.node_scores import NodeSlacks
from policies.model.loading import load
from tests.builders import NOW, make_resources
from tests.extender.scores.ranked import PAST, Extender, pod


def test_pod_avoids_the_emptier_node_whose_pods_peak_when_it_does():
    extender = Extender({"n1": 0.4, "n2": 0.45})

    assert extender.scores(["n1", "n2"]) == [0, 4]
    assert extender.board.lines == {}


@pytest.mark.parametrize("past", [PAST, None], ids=["with history", "without"])
@pytest.mark.parametrize("workload", ["shop", "new"])
def test_safe_nodes_get_equal_scores_whatever_their_load(past, workload):
    extender = Extender({"n3": 0.0, "n4": 0.2, "n5": 0.45}, llc={"n4": 0.6}, past=past)

    assert extender.scores(["n3", "n4", "n5", "silent", "unknown"], workload) == [4, 4, 4, 4, 4]


def test_pod_without_history_counts_as_its_request_but_rules_a_node_out_by_only_half_of_it():
    extender = Extender({"n3": 0.1, "n4": 0.7, "n5": 1.1}, past=None)

    assert extender.scores(["n3", "n4", "n5"], "new", requests=make_resources(cpu=100)) == [4, 4, 0]
    assert extender.scores(["n3", "n4", "n5"], "new", requests=make_resources(cpu=1000)) == [4, 1, 0]
    assert extender.scores(["n3", "n4", "n5"], "new", requests=make_resources(cpu=2000)) == [4, 0, 0]


def test_pods_of_a_new_workload_have_several_best_nodes_but_avoid_one_that_is_often_overloaded():
    extender = Extender({"n1": 0.6, "n3": 0.15, "n4": 0.65})

    assert extender.scores(["n1", "n3", "n4"], "new", requests=make_resources(cpu=0)) == [0, 4, 4]


def test_node_near_its_limit_loses_points_but_stays_usable():
    extender = Extender({"n3": 0.2, "n4": 0.84, "n5": 0.88}, past=None)

    assert extender.scores(["n3", "n4", "n5"], "new", requests=make_resources(cpu=40)) == [4, 3, 2]


def test_where_every_node_would_be_overloaded_the_least_harmful_wins():
    extender = Extender({"n3": 0.7, "n4": 0.89}, past=None)

    best, worst = extender.scores(["n3", "n4"], "new", requests=make_resources(cpu=1000))

    assert best == 4 > worst


def test_bound_pod_counts_at_once():
    extender = Extender({"n3": 0.4, "n4": 0.45})
    before = extender.scores(["n3", "n4"])

    extender.board.turn(extender.cache.put(pod("shop", "shop-1", node="n3", bound_at=NOW + 1), now=NOW + 1))

    assert (before, extender.scores(["n3", "n4"])) == ([4, 4], [0, 4])


def test_other_contention_counts_only_near_its_limit():
    extender = Extender({"n3": 0.1, "n4": 0.1, "n5": 0.1}, llc={"n3": 0.75, "n4": 0.85, "n5": 0.95})

    assert extender.scores(["n3", "n4", "n5"]) == [4, 1, 0]


@pytest.mark.parametrize(("cpu", "expected"), [(0.2, [4, 4, 0, 4, 4]), (0.85, [4, 0, 0, 0, 0])])
def test_unmeasured_node_counts_as_the_median_node(cpu, expected):
    extender = Extender({"n3": 0.1, "n4": cpu, "n5": 1.1})

    assert extender.scores(["n3", "n4", "n5", "silent", "unknown"]) == expected


@pytest.mark.parametrize(("cpu", "expected"), [(0.6, 4), (0.85, 1), (0.95, 0)])
def test_partly_measured_node_loses_points_only_for_what_is_known_to_be_at_risk(cpu, expected):
    extender = Extender({"n3": 0.1, "n4": cpu}, llc={"n4": None})

    assert extender.scores(["n3", "n4"]) == [4, expected]


@pytest.mark.parametrize(("slack", "expected"), [(0.1, 4), (-0.1, 1)])
def test_an_objective_on_a_node_costs_points_only_once_it_is_missed(slack, expected):
    extender = Extender({"n3": 0.1, "n4": 0.1})

    extender.board.take(replace(extender.board.readings, slacks=NodeSlacks(any={"n4": slack})), now=NOW)

    assert extender.scores(["n3", "n4"]) == [4, expected]


@pytest.mark.parametrize(
    ("text", "by_risk"),
    [
        ("preset: recommended-v2", True),
        ("preset: recommended-v2\nsignals: {source: metrics-server}", True),
        ("preset: recommended-v2\nsignals: {resources: {cpu: {history: off}}}", True),
        ("preset: paper", False),
    ],
)
def test_presets_that_place_by_risk(text, by_risk):
    assert load(text, file="policy").policy.ranks_by_risk is by_risk


def test_explanation_has_the_peak_and_the_time_over_the_limit():
    ranking = Extender({"n1": 0.4}).board.ratings.ranking

    alone, shared = ranking.describe("n1")["cpu"], ranking.describe("n1", pod("shop"))["cpu"]

    assert (alone["peak"], alone["timeOverLimit"]) == pytest.approx((0.775, 0), abs=0.01)
    assert shared["peak"] == pytest.approx(0.775 + 1.25 / 4)
    assert 0.3 < shared["timeOverLimit"] < 0.5
    assert ranking.describe("silent") == {}


def test_cache_forgets_the_workloads_of_deleted_pods():
    cache, one = PodAndNodeCache(), pod("shop", node="n1")
    cache.put(one, now=NOW)

    cache.remove(one.uid, now=NOW)

    assert (cache.requested(), cache.workloads_on(["n1"])) == ({}, [()])

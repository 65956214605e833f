"""New pods are scored by what services tolerate. The pod `day` is on n1, and every pod uses a quarter of a node."""

from dataclasses import replace

import pytest

from extender.caches import decode_report
from policies.buoyancy.expected_use import HISTORY_POINTS
from policies.buoyancy.node_scores import NodeSlacks
from policies.buoyancy.ranking import Ratings
from policies.eviction.context import EvictionContext
from policies.placement.immovable_pods import Gathering, choose_pinned_node
from policies.placement.prioritize import ranked_scores
from policies.placement.saved_ranking import rank_snapshot
from policies.placement.siblings import no_siblings
from policies.scope import kind_of, workload_of
from policies.values.tolerances import CurvePoint, Service
from sources.kube.report.objective_limits import TOLERANCES, encode_tolerances
from tests.builders import NOW, make_cluster, make_resources
from tests.extender.scores.ranked import (
    PAST,
    POLICY,
    PROTECTING,
    extender,
    pod,
    tolerances,
)


def test_heavy_pod_avoids_the_emptiest_node_if_it_would_pass_a_residents_limit():
    one = extender({"n1": 0.4, "n3": 0.5, "n4": 0.55}, {"day": 0.6})

    assert one.scores(["n1", "n3", "n4", "silent", "unknown"]) == [1, 4, 4, 4, 4]
    assert one.scores(["silent"]) == [4]


@pytest.mark.parametrize(("millicores", "expected"), [(1000, [1, 4]), (100, [4, 4])])
def test_workload_without_history_counts_as_its_request(millicores, expected):
    one = extender({"n1": 0.4, "n3": 0.55}, {"day": 0.66})

    assert one.scores(["n1", "n3"], "new", requests=make_resources(cpu=millicores)) == expected


def test_service_gets_points_only_where_it_will_be_well():
    one = extender({"n2": 0.2, "n3": 0.25, "n4": 0.4, "n5": 0.45}, {"shop": 0.6})

    assert one.scores(["n2", "n3", "n4", "n5"]) == [4, 4, 0, 0]


def test_service_has_no_preference_among_nodes_that_are_well_within_its_limit():
    one = extender({"n3": 0.0, "n4": 0.2, "n5": 0.35}, {"shop": 0.7})

    assert one.scores(["n3", "n4", "n5"]) == [4, 4, 4]


@pytest.mark.parametrize(
    ("log_ratios", "expected"),
    [((-0.3, 0.3), 0), ((-0.3, -0.1), 1), ((0.1, 0.3), 1)],
    ids=["seen well and missing", "never seen missing", "never seen well"],
)
def test_only_an_observed_limit_rules_a_node_out(log_ratios, expected):
    curve = tuple(CurvePoint(use, ratio, 5.0) for use, ratio in zip((0.4, 0.7), log_ratios, strict=True))
    services = {workload_of(pod("shop")): Service(tolerates=0.6, curve=curve)}

    assert extender({"n3": 0.1, "n4": 0.45}, {}, services=services).scores(["n3", "n4"]) == [4, expected]


def test_half_idle_node_is_safe_whatever_a_service_is_thought_to_tolerate():
    assert extender({"n3": 0.0, "n4": 0.2}, {"shop": 0.3}).scores(["n3", "n4"]) == [4, 4]


def test_residents_limit_counts_at_its_peak():
    assert extender({"n1": 0.05, "n3": 0.4}, {"day": 0.6}, past=PAST).scores(["n1", "n3"]) == [1, 4]


@pytest.mark.parametrize(
    ("workload", "until", "expected"), [("shop", NOW + 1, [0, 4]), ("shop", NOW, [4, 4]), ("night", NOW + 1, [4, 4])]
)
def test_only_a_service_avoids_a_node_and_only_while_it_is_suspect(workload, until, expected):
    one = extender({"n1": 0.1, "n3": 0.4}, {"shop": None}, suspects={"n1": until})

    assert one.scores(["n1", "n3"], workload) == expected


@pytest.mark.parametrize("changes", [{"at": NOW - 4 * 3600}, {"policy": POLICY}], ids=["old", "rule off"])
def test_limits_are_ignored(changes):
    assert extender({"n1": 0.4, "n3": 0.5}, {"day": 0.6}, **changes).scores(["n1", "n3"]) == [4, 4]


@pytest.mark.parametrize("limit", [None, 0.05])
def test_impossible_objective_keeps_no_pod_off_a_quiet_node(limit):
    one = extender({"n1": 0.2, "n3": 0.4}, {"day": limit})

    one.board.take(replace(one.board.readings, slacks=NodeSlacks(any={"n1": -9.0})), now=NOW)

    assert one.scores(["n1", "n3"])[0] == 4


def test_bound_service_brings_its_limit_at_once():
    one = extender({"n3": 0.15, "n4": 0.5}, {"day": 0.6})

    one.board.turn(one.cache.put(pod("day", "day-1", node="n3", bound_at=NOW + 1), now=NOW + 1))

    assert one.scores(["n3", "n4"]) == [1, 4]


@pytest.mark.parametrize("service", ["day", "shop"])
@pytest.mark.parametrize(("limit", "fits"), [(0.6, False), (0.75, True)])
def test_packing_gathering_and_replacements_respect_limits(service, limit, fits):
    board, new = extender({"n1": 0.4}, {service: limit}).board, pod("shop")
    gathering = Gathering(check="", pinned={"n1": 1}, zones={}, replicas={}, measured=True)

    assert board.ratings.ranking.fits_at_peak(new, ["n1"], {}).item() is fits
    assert bool(choose_pinned_node(new, ["n1"], gathering, board.ratings, avoid=())) is fits
    assert board.would_overload(new, "n1") is not fits


def test_packing_respects_a_service_that_is_about_to_be_bound():
    ranking = extender({"n3": 0.1, "n4": 0.1}, {"day": 0.6}).board.ratings.ranking

    fits = ranking.fits_at_peak(pod("shop"), ["n3", "n4"], {"n3": [pod("day")], "n4": [pod("night")]})

    assert fits.tolist() == [False, True]


def test_snapshot_is_ranked_and_described_as_by_the_extender():
    cpu = {"n1": 0.4, "n3": 0.5, "n4": 0.55}
    one = extender(cpu, {"day": 0.6})
    cluster = make_cluster(one.cache.nodes.values(), one.cache.pods())
    context = EvictionContext(cluster=cluster, policy=PROTECTING, observing=True, tolerances=one.board.tolerances)

    saved = rank_snapshot(
        context,
        {name: one.board.standing(name) for name in cpu},
        use={"cpu": dict.fromkeys(cluster.pods, 1.0)},
        deviations={"cpu": dict.fromkeys(cluster.pods, (0.0,) * HISTORY_POINTS)},
    )

    scores = ranked_scores(pod("shop"), saved.rows_of(cpu), saved, ratings=Ratings(), siblings_of=no_siblings)
    assert scores.tolist() == one.scores([*cpu])
    assert saved.describe("n1")["cpu"]["tolerated"] == 0.6


def test_annotation_is_decoded_once_and_a_broken_one_is_ignored():
    known = tolerances({"day": 0.6})
    texts = encode_tolerances(known), encode_tolerances(known), "broken"

    first, second, broken = (decode_report({"metadata": {"annotations": {TOLERANCES: one}}}) for one in texts)

    assert first.tolerances == known
    assert second.tolerances is first.tolerances
    assert not broken.tolerances.services


def test_among_many_nodes_only_a_harmful_one_loses_points():
    cpu = {"n1": 0.4} | {f"m{at}": 0.45 + at / 2000 for at in range(200)}

    harmful, *others = extender(cpu, {"day": 0.6}).scores([*cpu])

    assert (harmful, {*others}) == (1, {4})


def test_among_many_nodes_near_a_services_limit_the_best_is_found():
    cpu = {f"m{at}": 0.3 + at / 4500 for at in range(200)}

    best, *_, worst = extender(cpu, {"shop": 0.6}).scores([*cpu])

    assert (best, worst) == (4, 1)


def test_a_suspect_node_is_described_as_such_without_a_limit():
    ranking = extender({"n1": 0.1}, {"shop": None}, suspects={"n1": NOW + 1}).board.ratings.ranking

    found = ranking.describe("n1", pod("shop"))["cpu"]

    assert (found["suspect"], found.get("tolerated")) == (True, None)


def test_a_resident_that_only_shares_a_services_name_does_not_bring_its_limit():
    cpu = {"n1": 0.4, "n3": 0.5, "n4": 0.55}
    name = workload_of(pod("day"))

    own = extender(cpu, {"day": 0.6}, kinds={name: kind_of(pod("day"))})
    other = extender(cpu, {"day": 0.6}, kinds={name: "Deployment"})

    assert own.scores([*cpu]) == [1, 4, 4]
    assert len(set(other.scores([*cpu]))) == 1

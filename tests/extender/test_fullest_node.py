"""The search that stops early packs a pod on the node that a test of all nodes gives, also for packed names."""

import random
from dataclasses import replace

import numpy as np
import pytest

from extender.http.packed_calls import score_fullest
from policies.buoyancy.ranking import Ratings
from policies.placement.filter import PlacementView
from policies.placement.immovable_pods import emptiest_zones
from policies.placement.packing import Packing, choose_fullest_row
from policies.placement.prioritize import decide_prioritize
from tests.extender.http.packed_requests import packed
from tests.extender.scores.ranked import POLICY, Extender, pod

NODES = [f"n{at}" for at in range(200)]


@pytest.mark.parametrize("seed", range(20))
def test_same_node_as_by_testing_all(seed):
    dice, new = random.Random(seed), pod("shop", "new")
    extender = Extender({name: dice.uniform(0.03 * seed, 1) for name in NODES})
    names, ratings = dice.sample(NODES, 180), extender.board.ratings
    packing = Packing(
        requested={name: dice.choice([0.1, 0.5, 0.5, 0.5, 0.9]) for name in NODES[5:]},
        zones={name: dice.choice("abc") for name in NODES[:-20]},
        replicas={name: dice.randint(1, 2) for name in dice.sample(NODES, dice.choice([0, 2, 150]))},
        coming={name: [pod("day")] for name in dice.sample(NODES, dice.choice([3, 195]))},
    )
    view = PlacementView(scope=extender.policy.scope, buoyancy=POLICY.buoyancy, ratings=ratings)
    view = replace(view, packing=packing, kept_room=names[:9])
    zones, replicas = emptiest_zones(names, packing.zones, packing.replicas), packing.replicas
    ranked = [
        (0.3 * replicas.get(name, 0) - packing.requested[name], name)
        for name, fits in zip(names[9:], ratings.ranking.fits_at_peak(new, names[9:], packing.coming), strict=True)
        if fits and name in packing.requested and (zones is None or packing.zones.get(name) in zones)
        if replicas.get(name, -1) < (sum(replicas.values()) + 1) // 2
    ]

    scores, node = score_fullest(new, packed(names), view, extender.board.table)

    assert node == min(ranked, default=(0, None))[1]
    assert scores.tolist() == decide_prioritize(new, names, view)


def test_no_pod_is_packed_before_the_nodes_are_ranked():
    packing = Packing(requested={"n1": 0.5}, zones={}, replicas={}, coming={})

    assert choose_fullest_row(pod("shop"), np.arange(1), packing, Ratings(), avoid=()) is None


@pytest.mark.parametrize(("workload", "fits"), [("shop", True), ("unknown", False)])
def test_a_pod_fits_an_idle_node_only_if_its_peak_is_known(workload, fits):
    ranking = Extender({"n3": 0.1}).board.ratings.ranking

    assert ranking.fits_at_peak(pod(workload), ["n3"], {}).tolist() == [fits]


def test_all_coming_pods_count_when_there_are_more_than_are_remembered(monkeypatch):
    monkeypatch.setattr("policies.buoyancy.ranking._MOST_REMEMBERED", 1)
    ranking = Extender({"n3": 0.1, "n4": 0.1}).board.ratings.ranking
    coming = {"n3": [pod("shop", name) for name in "abc"]}

    assert ranking.fits_at_peak(pod("shop"), ["n3", "n4"], coming).tolist() == [False, True]

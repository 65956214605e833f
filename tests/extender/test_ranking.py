"""Prioritize under a policy with a history: nodes are ranked by the overload that the pod adds."""

import threading
from dataclasses import replace

import numpy as np
import pytest

from extender.node_scores import NodeScoreCache, Readings
from extender.packed_calls import score_packed
from extender.packed_names import IndexedNames
from extender.state import CompiledPolicy, CompiledPolicyCache, PodAndNodeCache
from policies.placement.filter import PlacementView
from policies.placement.prioritize import decide_prioritize
from policies.scope import workload_of
from policies.scoring.expected_use import HISTORY_POINTS, history_times
from policies.values.pods import Owner
from policies.values.signals import Grid, UseHistory
from tests import recordings
from tests.builders import NOW, make_node, make_pod, make_resources
from tests.policies.placement.measured import make_history

RESOURCES = {"cpu": {"workload": "sum", "history": "mean"}, "llc": {"node": "llc", "age": "age"}}
POLICY = recordings.policy(signals={"resources": RESOURCES})
BY_DAY = np.resize([2.5, 0.0], HISTORY_POINTS)
PAST = {"day": BY_DAY, "night": 2.5 - BY_DAY, "shop": BY_DAY / 2}


def pod(workload, name=None, *, node=None, **changes):
    return make_pod(name or workload, node=node, owner=Owner("StatefulSet", workload), **changes)


class Extender:
    """Nodes of 4 cores, where n1 runs a pod that is busy by day and n2 one that is busy by night."""

    def __init__(self, cpu, *, llc=None, past=PAST, policy=POLICY):
        self.cache = PodAndNodeCache()
        self.policy = CompiledPolicy.of(policy, digest="", own_namespace="bayplan-system")
        self.board = NodeScoreCache(self.cache, CompiledPolicyCache(self.policy), freed=threading.Event())
        self.cache.nodes.update({name: make_node(name) for name in (*cpu, "silent")})
        pods = [pod("day", node="n1"), pod("night", node="n2"), pod("shop", node="elsewhere")]
        for one in pods:
            self.cache.put(one, now=NOW)
        history = make_history({name: {"cpu": use, "llc": (llc or {}).get(name, 0.1)} for name, use in cpu.items()})
        ones = np.ones((3, 1))
        names = tuple(map(workload_of, pods))
        total = Grid.of(names, values=ones, states=np.zeros((3, 1), np.uint8), ages=ones, verified=True)
        rows = np.array([*past.values()]) if past else np.full((3, HISTORY_POINTS), np.nan)
        known = UseHistory(times=history_times(NOW), row=total.row, values=rows)
        readings = replace(history.resources["cpu"], workload=total, history=known)
        self.board.take(Readings(history=replace(history, resources={**history.resources, "cpu": readings})), now=NOW)

    def scores(self, names, workload="shop", **changes):
        """Return the scores from the plain path, after checking that the packed one agrees."""
        asked, board = pod(workload, "new", **changes), self.board
        view = PlacementView(scope=self.policy.scope, buoyancy=POLICY.buoyancy, ratings=board.ratings)
        plain = decide_prioritize(asked, names, view)
        packed = IndexedNames.read('","'.join(names).encode())
        assert score_packed(packed, board.table, board.ratings, asked).tolist() == plain
        return plain


def test_pod_avoids_the_emptier_node_whose_pods_peak_when_it_does():
    extender = Extender({"n1": 0.4, "n2": 0.45})

    assert extender.scores(["n1", "n2"]) == [1, 4]
    assert extender.board.lines == {}


def test_without_history_nodes_have_their_buoyancy_scores():
    extender = Extender({"n1": 0.1, "n2": 0.2, "n3": 0.7, "n4": 1.1}, past=None)

    assert extender.scores(["n1", "n2", "n3", "n4"]) == [*extender.board.ratings.scores.values()] == [4, 4, 2, 0]


def test_pods_of_a_new_workload_have_several_best_nodes_but_avoid_one_that_is_often_busy():
    extender = Extender({"n1": 0.1, "n3": 0.15, "n4": 0.2})

    assert extender.scores(["n1", "n3", "n4"], "new", requests=make_resources(cpu=0)) == [3, 4, 4]


def test_bound_pod_counts_at_once():
    extender = Extender({"n3": 0.6, "n4": 0.65})
    before = extender.scores(["n3", "n4"])

    extender.board.turn(extender.cache.put(pod("shop", "shop-1", node="n3", bound_at=NOW + 1), now=NOW + 1))

    assert (before, extender.scores(["n3", "n4"])) == ([4, 1], [1, 4])


def test_other_contention_caps_the_score_and_an_unmeasured_node_is_neutral():
    extender = Extender({"n3": 0.6, "n4": 0.7, "n5": 1.1}, llc={"n3": 0.6})

    assert extender.scores(["n3", "n4", "n5", "silent", "unknown"]) == [2, 1, 0, 1, 1]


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

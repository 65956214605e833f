"""Standings between two polls: pods come and go, values grow old, nodes become free."""

import threading
from dataclasses import replace

import numpy as np
import pytest

from extender.caches import CompiledPolicy, CompiledPolicyCache, PodAndNodeCache
from extender.http.codec import Victims
from extender.http.packed_names import UNRATED, IndexedNames, NodeTable
from extender.scores.cache import NodeScoreCache, Readings
from policies.model.policy import Policy
from policies.model.signals import ResourceSignal, Signals
from policies.placement.preempt import VictimRelief
from policies.values.signals import Confidence, SignalHistory
from tests.builders import NOW, make_node, make_pod, make_resources
from tests.policies.placement.measured import make_history

SIGNALS = Signals(
    resources={
        "cpu": ResourceSignal(node="q", age="q", workload="q", additive=True, rate_window=60.0),
        "llc": ResourceSignal(node="q", age="q"),
    }
)


class Scene:
    """A board over two nodes of 4 cores."""

    def __init__(self) -> None:
        policy = Policy(api_version="bayplan.dev/v1alpha1", kind="Policy", enforce=("*",), signals=SIGNALS)
        self.cache = PodAndNodeCache()
        self.freed = threading.Event()
        self.compiled_policies = CompiledPolicyCache(
            CompiledPolicy.of(policy, digest="abc", own_namespace="bayplan-system")
        )
        self.board = NodeScoreCache(self.cache, self.compiled_policies, freed=self.freed)
        self.cache.nodes.update({name: make_node(name) for name in ("n1", "n2")})

    def read(self, cpu: float, *, llc: float = 0.1, at: float = NOW) -> SignalHistory:
        """Take in a poll in which n1 has this use."""
        scores = {"n1": {"cpu": cpu, "llc": llc}, "n2": {"cpu": 0.2, "llc": 0.1}}
        history = make_history(scores, at=at)
        self.board.take(Readings(history=history), now=at)
        return history

    def bind(self, name: str, *, cpu: int, at: float) -> None:
        """Let a pod come to n1."""
        node = self.cache.put(make_pod(name, bound_at=at, requests=make_resources(cpu=cpu)), now=at)
        assert node is not None
        self.board.turn(node)


@pytest.fixture
def scene() -> Scene:
    return Scene()


def test_before_the_first_poll_nothing_is_known(scene: Scene) -> None:
    scene.board.turn("n1")

    assert scene.board.standing("n1") is None
    assert scene.board.ratings.scores == {}
    assert scene.board.largest_loads() == {}
    assert scene.board.expires() == float("inf")


def test_a_poll_rates_every_node(scene: Scene) -> None:
    scene.read(0.95)

    assert scene.board.ratings.below == {"n1": pytest.approx(0.05)}
    assert scene.board.ratings.scores == {"n1": 1, "n2": 4}


def test_scores_are_not_shown_before_the_filter_uses_them(scene: Scene, monkeypatch) -> None:
    board, shown = scene.board, []
    monkeypatch.setattr(NodeTable, "rate_all", lambda *_: shown.append((board.standing("n1"), board.coverage.ever)))

    scene.read(0.95)

    assert shown == [(None, frozenset())]
    assert board.standing("n1").scores["cpu"] == pytest.approx(0.95)


def test_the_table_follows_polls_and_pods(scene: Scene) -> None:
    names = IndexedNames.read(b'n2","new","n1')

    def seen():
        return scene.board.table.scores_of(names).tolist(), scene.board.table.classify(names, ())[1].tolist()

    scene.read(0.7)
    assert seen() == ([4, UNRATED, scene.board.ratings.scores["n1"]], [False, False, False])

    scene.bind("p", cpu=1500, at=NOW + 1)
    assert seen() == ([4, UNRATED, scene.board.ratings.scores["n1"]], [False, False, True])

    scene.board.age(now=NOW + 3600)
    assert seen() == ([UNRATED] * 3, [False] * 3)


def test_scores_are_kept_as_they_are_written(scene: Scene) -> None:
    scene.read(0.7)
    scene.bind("p", cpu=1500, at=NOW + 1)
    assert scene.board.ratings.scores == {"n1": 0, "n2": 4}
    assert scene.board.lines == {"n1": '{"Host":"n1","Score":0}', "n2": '{"Host":"n2","Score":4}'}

    scene.board.age(now=NOW + 100)
    assert scene.board.lines == {}


def test_fc_054_pods_that_were_just_bound_count_in_filter_and_score(scene: Scene) -> None:
    scene.read(0.7)

    for number in range(3):
        scene.bind(f"p{number}", cpu=500, at=NOW + 1)

    assert scene.board.ratings.below == {"n1": pytest.approx(-0.075)}
    assert scene.board.ratings.scores["n1"] == 0
    standing = scene.board.standing("n1")
    assert standing is not None
    assert standing.assumed == {"cpu": pytest.approx(0.375)}
    assert scene.board.largest_loads() == {"cpu": pytest.approx(0.375), "llc": 0.0}


def test_fc_054_a_sample_that_includes_them_ends_the_assumption(scene: Scene) -> None:
    scene.read(0.7)
    scene.bind("p", cpu=1500, at=NOW + 1)

    scene.read(0.9, at=NOW + 75)

    standing = scene.board.standing("n1")
    assert standing is not None
    assert standing.assumed == {}
    assert standing.headroom == pytest.approx(0.1)


def test_a_poll_that_does_not_show_them_yet_keeps_them(scene: Scene) -> None:
    scene.read(0.7)
    scene.bind("p", cpu=1500, at=NOW + 1)

    scene.read(0.7, at=NOW + 5)

    assert scene.board.ratings.below == {"n1": pytest.approx(-0.075)}


def test_a_node_that_becomes_free_is_told(scene: Scene) -> None:
    scene.read(0.95)
    assert not scene.freed.is_set()

    scene.read(0.5, at=NOW + 15)

    assert scene.freed.is_set()


def test_a_node_that_becomes_free_because_a_pod_ended_is_told(scene: Scene) -> None:
    scene.read(0.7)
    scene.bind("p", cpu=1500, at=NOW + 1)

    node = scene.cache.remove("uid-p", now=NOW + 2)
    scene.board.turn(node or "")

    assert scene.freed.is_set()
    assert scene.board.ratings.below == {}


def test_an_overloaded_node_whose_signals_grow_old_is_unknown_and_free(scene: Scene) -> None:
    scene.read(0.95)
    assert scene.board.expires() == NOW + 50

    scene.board.age(now=NOW + 50.5)

    standing = scene.board.standing("n1")
    assert standing is not None
    assert standing.confidence is Confidence.UNKNOWN
    assert standing.absent == {"cpu": "stale", "llc": "stale"}
    assert scene.board.ratings.below == {}
    assert scene.freed.is_set()


def test_a_poll_that_failed_leaves_the_nodes_as_they_were_until_they_are_stale(scene: Scene) -> None:
    scene.read(0.95)
    failed = SignalHistory(times=np.array([NOW + 15]), step=15.0, failures={"reading": "the child was ended"})

    scene.board.take(Readings(history=failed), now=NOW + 15)
    assert scene.board.ratings.below.keys() == {"n1"}
    assert scene.board.readings.history.failures == {"reading": "the child was ended"}
    assert scene.board.expires() == NOW + 50

    scene.board.age(now=NOW + 51)
    assert scene.board.ratings.below == {}


def test_values_of_a_query_that_was_replaced_are_not_judged_by_its_successor(scene: Scene) -> None:
    scene.read(0.95)
    policy = scene.compiled_policies.current.policy
    llc = SIGNALS.resources["llc"].model_copy(update={"full": 2.0})
    cores = SIGNALS.resources["cpu"].model_copy(update={"node": "cores"})
    signals = SIGNALS.model_copy(update={"resources": {"cpu": cores, "llc": llc}})
    changed = policy.model_copy(update={"signals": signals})
    scene.compiled_policies.current = CompiledPolicy.of(changed, digest="def", own_namespace="bayplan-system")

    scene.board.follow(SIGNALS, now=NOW)

    standing = scene.board.standing("n1")
    assert standing is not None
    assert standing.absent == {"cpu": "missing"}
    assert standing.scores == {"llc": pytest.approx(0.05)}  # its anchors changed, its values did not
    assert scene.board.ratings.below == {}


def change_signals(scene: Scene, **changes: object) -> None:
    policy = scene.compiled_policies.current.policy.model_copy(update={"signals": SIGNALS.model_copy(update=changes)})
    scene.compiled_policies.current = CompiledPolicy.of(policy, digest="def", own_namespace="bayplan-system")
    scene.board.follow(SIGNALS, now=NOW)


def test_a_dropped_query_takes_its_rate_window_and_its_error_along(scene: Scene) -> None:
    history = make_history({"n1": {"cpu": 0.5, "llc": 0.1}})
    history = replace(history, rate_windows={"cpu.node": 120.0, "llc.node": 240.0}, failures={"llc.pod": "503"})
    scene.board.take(Readings(history=history), now=NOW)

    change_signals(scene, resources={"cpu": SIGNALS.resources["cpu"]})

    kept = scene.board.readings.history
    assert (kept.rate_windows, kept.failures, scene.board.coverage.ever) == ({"cpu.node": 120.0}, {}, {"cpu"})


def test_the_values_of_another_prometheus_are_dropped(scene: Scene) -> None:
    scene.read(0.95)

    change_signals(scene, prometheus=SIGNALS.prometheus.model_copy(update={"url": "http://127.0.0.1:1"}))

    assert (scene.board.readings.history.resources, scene.board.ratings.below) == ({}, {})


def test_a_late_poll_of_the_old_policy_is_forgotten_at_the_next(scene: Scene) -> None:
    change_signals(scene, resources={"cpu": SIGNALS.resources["cpu"]})
    scene.read(0.5)

    scene.board.take(Readings(history=make_history({"n1": {"cpu": 0.5}})), now=NOW)

    assert scene.board.readings.history.resources.keys() == {"cpu"}


def test_a_node_without_one_of_its_signals_scores_at_most_neutral(scene: Scene) -> None:
    scene.board.take(Readings(history=make_history({"n1": {"cpu": 0.5}, "n2": {"cpu": 0.1, "llc": 0.1}})), now=NOW)

    assert scene.board.ratings.capped == {"n1": 2}
    assert scene.board.ratings.scores == {"n2": 4}


def test_a_node_that_nobody_knows_has_no_standing(scene: Scene) -> None:
    scene.read(0.5)
    scene.board.turn("n9")

    assert scene.board.standing("n9") is None


def test_a_victims_share_is_its_request_by_the_ratio_of_its_workload(scene: Scene) -> None:
    pod = make_pod(bound_at=NOW - 3600, requests=make_resources(cpu=2000), priority=7)
    scene.cache.put(pod, now=NOW)
    history = make_history({"n1": {"cpu": 0.9, "llc": 0.1}}, workloads={"default/web-rs": 1.0})
    scene.board.take(Readings(history=history), now=NOW)

    option = scene.board.option("n1", Victims((pod.uid, "gone"), 2, {}))

    assert option[:3] == ("n1", [7, None], 2)
    assert option.look() == VictimRelief(scene.board.standing("n1"), {"cpu": 0.25})
    assert option.most() == 0.25
    assert scene.board.option("n1", Victims((pod.uid,), 0, {pod.uid: 3})).priorities == [3]
    assert scene.board.option("n9", Victims((pod.uid,), 0, {})).look() == VictimRelief()


def test_a_node_that_is_offered_again_reflects_every_change_since(scene: Scene) -> None:
    pod = make_pod(bound_at=NOW - 3600, requests=make_resources(cpu=2000), priority=7)
    scene.cache.put(pod, now=NOW)
    scene.read(0.9)
    offered = Victims((pod.uid,), 0, {})
    first = scene.board.option("n1", offered)
    assert (scene.board.option("n1", offered), first.most()) == (first, 0.5)

    assert scene.board.option("n1", Victims((pod.uid,), 1, {})).violations == 1
    assert scene.board.option("n1", Victims((pod.uid, "gone"), 0, {})).priorities == [7, None]
    assert scene.board.option("n1", offered).priorities == [7]

    scene.cache.put(make_pod(bound_at=NOW - 3600, requests=make_resources(cpu=4000), priority=7), now=NOW)
    assert scene.board.option("n1", offered).most() == 1.0

    history = make_history({"n1": {"cpu": 0.9, "llc": 0.1}}, workloads={"default/web-rs": 1.0})
    scene.board.take(Readings(history=history), now=NOW)
    assert scene.board.option("n1", offered).most() == 0.25

    scene.cache.remove(pod.uid, now=NOW)
    assert scene.board.option("n1", offered).priorities == [None]


def test_before_the_first_poll_a_victim_has_no_share(scene: Scene) -> None:
    pod = make_pod(priority=7)
    scene.cache.put(pod, now=NOW)

    option = scene.board.option("n1", Victims((pod.uid,), 0, {}))
    assert (option.priorities, option.look(), option.most()) == ([7], VictimRelief(), 0.0)


def test_what_was_measured_is_told_until_it_is_stale(scene: Scene) -> None:
    scene.read(0.95)

    assert scene.board.current_history(now=NOW).resources["cpu"].node.newest("n1") == 0.95
    assert scene.board.current_history(now=NOW + 100).resources["cpu"].node.newest("n1") is None


def test_fc_053_a_burst_spreads_over_nodes_whose_metrics_lag(scene: Scene) -> None:
    """Twelve pods of half a core go, one after another, to the best of three nodes of 8 cores."""
    demand = {"n1": 1.0, "n2": 1.4, "n3": 1.4}
    scene.cache.nodes.update({name: make_node(name, cpu=8000) for name in demand})
    scores = {name: {"cpu": cores / 8, "llc": 0.1} for name, cores in demand.items()}
    scene.board.take(Readings(history=make_history(scores)), now=NOW)

    for number in range(12):
        standings = {name: scene.board.standing(name) for name in demand}
        best = max(demand, key=lambda name: standings[name].headroom or 0.0)  # type: ignore[union-attr]  # all are known
        pod = make_pod(f"p{number}", node=best, bound_at=NOW + number / 2, requests=make_resources(cpu=500))
        scene.board.turn(scene.cache.put(pod, now=NOW + number) or "")
        demand[best] += 0.5

    assert max(demand.values()) - min(demand.values()) <= 1.0


def test_values_of_rare_scrapes_stay_fresh_between_them(scene: Scene) -> None:
    history = make_history({"n1": {"cpu": 0.95}}, age=50.0)
    slow = replace(history, rate_windows={"cpu.node": 240.0})

    scene.board.take(Readings(history=history), now=NOW)
    usual = scene.board.expires()
    scene.board.take(Readings(history=slow), now=NOW)

    assert (usual, scene.board.expires()) == (NOW + 10, NOW + 190)


def test_a_victim_without_requests_promises_no_relief(scene: Scene) -> None:
    pod = make_pod(requests=make_resources())
    scene.cache.put(pod, now=NOW)
    scene.read(0.9)

    assert scene.board.option("n1", Victims((pod.uid,), 0, {})).most() == 0.0

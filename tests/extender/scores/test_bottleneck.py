"""Prioritize with the recipe for hardware counters: a cluster that is short of memory bandwidth mixes its pods."""

import threading
from dataclasses import replace

import numpy as np
import pytest

from descheduler.cycle.live_snapshot import take_live_snapshot
from evaluation.contention.scenarios import ScenarioPlayback, overload
from evaluation.contention.variants import PROTECTING, VARIANTS
from extender.caches import CompiledPolicy, CompiledPolicyCache, PodAndNodeCache
from extender.scores.cache import NodeScoreCache, Readings
from policies.buoyancy.expected_use import HISTORY_POINTS, history_times
from policies.eviction.context import EvictionContext
from policies.model.loading import load
from policies.placement.filter import PlacementView
from policies.placement.prioritize import decide_prioritize
from policies.placement.saved_ranking import rank_snapshot
from policies.placement.score_reasons import explain_scores
from policies.placement.siblings import Siblings
from policies.scope import workload_of
from policies.values.signals import UseHistory
from simulator.prometheus import simulated_reader
from sources.snapshots.reading import parse_snapshot
from sources.snapshots.snapshot import dump_snapshot
from tests import recordings
from tests.builders import NOW, make_node, make_resources
from tests.extender.scores.ranked import pod, tolerances
from tests.policies.placement.measured import make_grid, make_history

BANDWIDTH = "memory-bandwidth"
RESOURCES = {
    "cpu": {"workload": "sum", "history": "mean"},
    BANDWIDTH: {"node": "bytes", "age": "age", "workload": "bytes", "additive": True, "full": 100},
}
POLICY = recordings.policy(signals={"resources": RESOURCES}, rules={"objectives": {"enabled": True}})
REQUESTS = {"heavy": 600, "light": 500, "other": 550}
CORES = 0.5  # that each pod uses, of a node's 4
MIXED = {"streams": ["heavy"] * 3, "computes": ["light"] * 3}


def replica(workload, name="new", *, like=None, node=None):
    return pod(workload, name, node=node, requests=make_resources(cpu=REQUESTS[like or workload], pods=1))


class Cluster:
    """Nodes with the pods of the given workloads. `bandwidth` is what one replica uses, in % of a node."""

    def __init__(self, residents=MIXED, *, bandwidth=None, unmeasured=(), limits=None, **learned):
        self.bandwidth = bandwidth or {"heavy": 21.0, "light": 7.0}
        self.cache = PodAndNodeCache()
        self.policy = CompiledPolicy.of(POLICY, digest="", own_namespace="bayplan-system")
        self.board = NodeScoreCache(self.cache, CompiledPolicyCache(self.policy), freed=threading.Event())
        self.cache.nodes.update({name: make_node(name) for name in residents})
        for node, workloads in residents.items():
            for at, workload in enumerate(workloads):
                self.cache.put(replica(workload, f"{workload}-{node}-{at}", node=node), now=NOW)
        loads = {node: {"cpu": CORES * len(names) / 4} for node, names in residents.items()}
        for node in residents.keys() - set(unmeasured):
            loads[node][BANDWIDTH] = sum(map(self.bandwidth.get, residents[node]))
        self.board.tolerances = tolerances(limits or {}, **learned)
        self.board.take(Readings(history=self._with_workloads(make_history(loads))), now=NOW)

    def _with_workloads(self, history):
        names = [workload_of(each) for each in self.cache.pods()]
        cpu = make_grid({name: CORES * names.count(name) for name in names})
        bandwidth = make_grid({name: self.bandwidth[name.split("/")[1]] * names.count(name) for name in names})
        past = UseHistory(times=history_times(NOW), row=cpu.row, values=np.full((len(cpu.row), HISTORY_POINTS), CORES))
        resources = {
            "cpu": replace(history.resources["cpu"], workload=cpu, history=past),
            BANDWIDTH: replace(history.resources[BANDWIDTH], workload=bandwidth),
        }
        return replace(history, resources=resources)

    def view(self, siblings=()):
        """Return what a decision sees, given the nodes of the pod's siblings."""
        return PlacementView(
            scope=self.policy.scope,
            buoyancy=POLICY.buoyancy,
            ratings=self.board.ratings,
            siblings_of=lambda _pod: Siblings(nodes=siblings),
        )

    def best(self, new, **view):
        """Return the nodes with the highest score for a new pod."""
        names = [*self.cache.nodes]
        scores = decide_prioritize(new, names, self.view(**view))
        return [name for name, score in zip(names, scores, strict=True) if score == max(scores)]


@pytest.mark.parametrize(("workload", "node"), [("heavy", "computes"), ("light", "streams")])
def test_a_pod_joins_those_of_the_other_kind(workload, node):
    assert Cluster().best(replica(workload)) == [node]


@pytest.mark.parametrize(("like", "nodes"), [("heavy", ["computes"]), ("light", ["streams"]), ("other", [*MIXED])])
def test_a_new_workload_is_taken_to_be_like_those_that_request_the_same(like, nodes):
    assert Cluster().best(replica("unknown", like=like)) == nodes


def test_a_light_pod_takes_an_empty_node_rather_than_a_busy_one_of_the_other_kind():
    residents = {"a": ["heavy"] * 2 + ["light"] * 3, "b": ["heavy"] * 3 + ["light"] * 2, "empty": []}

    assert Cluster(residents).best(replica("light")) == ["empty"]


def test_a_bound_pod_of_a_new_workload_counts_at_once():
    cluster = Cluster({"a": ["heavy"] * 2 + ["light"], "b": ["heavy"] * 2 + ["light"]})
    before = cluster.best(replica("unknown", like="heavy"))

    first = replace(replica("unknown", "first", like="heavy", node="a"), bound_at=NOW + 1)
    cluster.board.turn(cluster.cache.put(first, now=NOW + 1))

    surplus = cluster.board.ratings.ranking.bottleneck.surplus
    assert before == ["a", "b"]
    assert surplus[0] > surplus[1]


@pytest.mark.parametrize(
    "cluster",
    [
        pytest.param({"bandwidth": {"heavy": 24.0, "light": 1.0}}, id="the average node has plenty"),
        pytest.param(
            {"residents": {"a": ["heavy"] * 4, "b": ["light"] * 4}, "bandwidth": {"heavy": 19.0, "light": 4.0}},
            id="CPU is busier",
        ),
        pytest.param({"residents": MIXED | {"virtual": ["light"]}, "unmeasured": ["virtual"]}, id="few have counters"),
    ],
)
def test_without_a_bottleneck_calm_nodes_are_equal(cluster):
    found = Cluster(**cluster)

    assert found.best(replica("heavy")) == [*found.cache.nodes]


def test_the_mix_costs_no_spread():
    assert "streams" in Cluster().best(replica("heavy"), siblings=["computes"])


def test_no_pod_is_drawn_to_an_overloaded_node():
    assert Cluster(bandwidth={"heavy": 32.0, "light": 4.0}).best(replica("light")) == ["computes"]


def test_a_pod_overloads_no_node_for_a_better_mix():
    cluster = Cluster(bandwidth={"heavy": 29.5, "light": 4.0})

    assert cluster.best(replica("light")) == ["computes"]


def test_no_service_is_drawn_to_a_suspect_node():
    cluster = Cluster(limits={"light": 0.9}, suspects={"streams": NOW + 60})

    assert cluster.best(replica("light")) == ["computes"]


def test_a_guess_about_cpu_does_not_outweigh_the_bottleneck():
    residents = {"streams": ["heavy"] * 4, "computes": ["light"] * 3 + ["other"]}
    bandwidth = {"heavy": 22.0, "light": 4.0, "other": 10.0}

    assert Cluster(residents, bandwidth=bandwidth, limits={"other": 0.55}).best(replica("heavy")) == ["computes"]


def test_the_reason_names_the_resource():
    assert explain_scores(replica("heavy"), [*MIXED], Cluster().view()) == {
        "streams": "other nodes balance CPU and memory-bandwidth better with the pod"
    }


def test_a_snapshot_of_a_running_cluster_tells_heavy_pods_from_light_ones():
    variant = VARIANTS[PROTECTING]
    policy = load(variant.policy(), file="policy.yaml").policy
    playback = ScenarioPlayback(replace(overload(3), gap=None, seconds=60, settling=0), variant, 1)
    playback.run()
    site = playback.cluster

    taken, _ = take_live_snapshot(
        site.server,
        policy,
        namespace="bayplan-system",
        open_signals=lambda policy, inventory: simulated_reader(policy, site.scraper, inventory, site.clock),
        clock=site.clock,
    )

    saved = parse_snapshot(dump_snapshot(taken), file="saved.json")
    context = EvictionContext(cluster=saved.cluster, policy=policy, observing=True)
    mix = rank_snapshot(context, saved.standings, use=saved.use, deviations=saved.deviations).bottleneck.mix
    surplus = {workload.split("/")[1].rpartition("-")[0]: each.surplus for workload, each in mix.by_workload.items()}
    assert surplus["moses"] > 0 > surplus["nginx"]

"""Which nodes go and where their pods land: by zones, size, accelerators, preferences and headroom."""

import pytest

from policies.values.cluster import Taint
from policies.values.node_sizes import weight_in_cores
from policies.values.pods import SCALE_DOWN_DISABLED, SpreadConstraint
from policies.values.resources import NodeSelectorTerm, Operator, Requirement
from tests.builders import GIB, make_node, make_resources
from tests.descheduler.consolidation.clusters import ANY_POD, HOST, ZONE, cluster_of, find, nodes_after, selector, term
from tests.descheduler.consolidation.surroundings import NO_MARGIN, ONLY_N1, SIGNALS, loads, preferring, zones

GPU = "nvidia.com/gpu"
KEPT = {"annotations": {SCALE_DOWN_DISABLED: "true"}}
FREELY = {"plan": ANY_POD, "consolidation": NO_MARGIN}


@pytest.mark.parametrize("zone", ["a", "c"], ids=["its own zone", "an unused zone"])
def test_a_workload_keeps_its_number_of_zones(zone):
    cluster = cluster_of({"n1": "web", "n2": "web", "n3": "", "n4": "x x x"}, nodes=zones(n2="b", n3="b", n4=zone))

    assert nodes_after(find(cluster, ask=ONLY_N1, **FREELY), cluster, "web") == ["n2", "n4"]


def test_two_replicas_do_not_both_go_to_the_unused_zone():
    cluster = cluster_of({"n1": "web", "n2": "web", "n3": "", "n4": ""}, nodes=zones(n2="b", n3="c", n4="c"))

    assert len(find(cluster, ask={"only": frozenset({"n1", "n2"})}, **FREELY).nodes) == 1


def test_the_last_node_of_a_zone_goes_only_if_the_policy_allows_it():
    cluster = cluster_of({"n1": "web", "n2": "web", "n3": ""}, nodes=zones(n2="b", n3="b"))

    assert "plan.consolidation.keepZones" in find(cluster, ask=ONLY_N1).stays["n1"].message
    assert find(cluster, ask=ONLY_N1, consolidation={"keepZones": False}).names == ("n1",)


@pytest.mark.parametrize("sign", [{"extended": {GPU: 1}}, {"labels": {"nvidia.com/gpu.present": "true"}}])
@pytest.mark.parametrize(("more", "going"), [({}, ("gpu",)), (KEPT, ())])
def test_an_idle_accelerator_attracts_no_pod(sign, more, going):
    layout = {"n1": "a b c d e", "n2": "f g h i j", "gpu": ""}

    answer = find(cluster_of(layout, nodes={"gpu": {"cpu": 16000} | sign | more}), plan=ANY_POD)

    assert (answer.names, answer.moves) == (going, ())


def test_a_node_whose_accelerators_are_all_in_use_takes_pods():
    pods = {"train": {"requests": make_resources(cpu=100, **{GPU: 1})}}
    cluster = cluster_of({"n1": "a", "gpu": "train"}, nodes={"gpu": {"extended": {GPU: 1}}}, pods=pods)

    assert find(cluster, **FREELY).names == ("n1",)


def test_a_pod_that_leaves_one_accelerator_prefers_an_ordinary_node_to_another():
    nodes = {name: {"extended": {GPU: 1}} for name in ("n1", "n2")}

    (move,) = find(cluster_of({"n1": "a", "n2": "", "n3": "b c"}, nodes=nodes), ask=ONLY_N1, **FREELY).moves

    assert move.target == "n3"


def test_one_large_node_weighs_more_than_two_small_ones():
    nodes = {"large": {"cpu": 32000, "memory": 64 * GIB}}

    answer = find(cluster_of({"n1": "a b c d e", "n2": "f g h i j", "large": "k"}, nodes=nodes), plan=ANY_POD)

    assert (answer.names, answer.saving, answer.bound) == (("large",), 1, 1)


@pytest.mark.parametrize(
    ("extended", "weight"),
    [
        ({"vpc.amazonaws.com/pod-eni": 9, GPU: 0}, 5),
        ({GPU: 2, "nvidia.com/gpumem": 32000}, 105),
        ({"google.com/tpu": 1}, 55),
    ],
)
def test_only_accelerators_add_to_a_weight(extended, weight):
    assert weight_in_cores(make_node(extended=extended)) == weight


def test_pods_go_to_the_coolest_nodes():
    cluster = cluster_of(
        {"n1": "a b c d", "n2": "x", "n3": "y y", "n4": "z z"}, pods={one: {"cpu": 200} for one in "abcd"}
    )
    measured = loads({"n1": 0.1, "n2": 0.65, "n3": 0.25, "n4": 0.25})

    answer = find(cluster, ask=ONLY_N1, measured=measured, signals=SIGNALS, **FREELY)

    assert sorted(move.target for move in answer.moves) == ["n3", "n3", "n4", "n4"]


@pytest.mark.parametrize("warm", ["n1", "n2", "n3"])
def test_of_equally_cheap_nodes_the_one_goes_that_leaves_the_most_headroom(warm):
    layout = {"n1": "a", "n2": "b", "n3": "c"}
    measured = loads(dict.fromkeys(layout, 0.2) | {warm: 0.6})

    (move,) = find(cluster_of(layout), ask={"most_nodes": 1}, measured=measured, signals=SIGNALS, **FREELY).moves

    assert warm not in {move.source, move.target}


SOFTLY_TAINTED = {"taints": (Taint("spot", "", "PreferNoSchedule"),)}


@pytest.mark.parametrize(
    ("web", "nodes"),
    [
        (preferring(nodes=((1, NodeSelectorTerm((Requirement(HOST, Operator.IN, ("n3",)),))),)), {}),
        (preferring(pods=((1, term(HOST, "cache")),)), {}),
        (
            preferring(spread=(SpreadConstraint(max_skew=1, topology_key=ZONE, selector=selector("web")),)),
            zones(n3="b"),
        ),
        ({}, dict.fromkeys(("n2", "n4"), SOFTLY_TAINTED)),
    ],
)
def test_declared_preferences_come_before_headroom(web, nodes):
    layout = {"n1": "web", "n2": "", "n3": "cache cache", "n4": "x x x x x", "n5": "web"}

    (move,) = find(cluster_of(layout, pods={"web": web}, nodes=nodes), ask=ONLY_N1, **FREELY).moves

    assert move.target == "n3"


def test_a_pod_goes_to_a_fuller_node_rather_than_to_one_with_a_sibling():
    cluster = cluster_of({"n1": "web", "n2": "web", "n3": "web", "n4": "x y z"})

    assert nodes_after(find(cluster, ask=ONLY_N1, **FREELY), cluster, "web") == ["n2", "n3", "n4"]

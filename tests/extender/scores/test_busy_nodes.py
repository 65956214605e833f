"""A node below 100% CPU never costs a workload a zone or its second node. Nodes have 4 cores. A new pod uses 0.1."""

from dataclasses import replace

import pytest

from extender.http.packed_calls import filter_packed
from extender.http.packed_names import IndexedNames
from policies.feasibility.preferences import ZONE
from policies.model.loading import load
from policies.placement.filter import PlacementView, decide_filter
from policies.placement.filter_reasons import Reason
from policies.placement.prioritize import decide_prioritize
from policies.placement.siblings import Siblings
from policies.values.pods import Owner
from tests.builders import NOW, make_node, make_resources
from tests.extender.scores.ranked import POLICY, STEADY, Extender, extender, pod

NEW = pod("cart", requests=make_resources(cpu=100))
TWO_ZONES = {"a1": 0.3, "a2": 0.3, "b1": 0.92}


def zoned(cluster):
    """Put each node into the zone that its name begins with."""
    for name in cluster.cache.nodes:
        cluster.cache.nodes[name] = make_node(name, labels={ZONE: name[0]})
    cluster.board.age(now=NOW)
    return cluster


def view_of(cluster, siblings):
    return PlacementView(
        scope=cluster.policy.scope,
        buoyancy=POLICY.buoyancy,
        ratings=cluster.board.ratings,
        siblings_of=lambda _pod: siblings,
    )


def place(cpu, siblings, *, new=NEW, cluster=None, **settings):
    """Return the score of each node that passes the filter."""
    view = view_of(zoned(cluster or Extender(cpu, past=STEADY, **settings)), siblings)
    passed = decide_filter(new, [*cpu], view).passed
    return dict(zip(passed, decide_prioritize(new, passed, view), strict=True))


def test_second_replica_may_go_to_the_busy_node_of_the_second_zone():
    assert place(TWO_ZONES, Siblings(["a1"])) == {"a1": 4, "a2": 4, "b1": 4}


def test_third_replica_may_go_to_the_busy_node_of_the_third_zone():
    assert place({"a1": 0.3, "b1": 0.3, "c1": 0.92}, Siblings(["a1", "b1"])) == {"a1": 4, "b1": 4, "c1": 4}


def test_second_replica_may_go_to_the_only_other_node():
    assert place({"a1": 0.3, "a2": 0.92}, Siblings(["a1"])) == {"a1": 4, "a2": 4}


@pytest.mark.parametrize("siblings", [[], ["b1"], ["a1", "b1"]])
def test_busy_node_is_refused_if_its_zone_is_due_no_replica(siblings):
    assert [*place(TWO_ZONES, Siblings(siblings))] == ["a1", "a2"]


@pytest.mark.parametrize("calm", ["b2", "c1"])
def test_busy_node_is_refused_if_a_calm_one_keeps_the_spread(calm):
    assert place(TWO_ZONES | {calm: 0.3}, Siblings(["a1"])) == {"a1": 1, "a2": 1, calm: 4}


@pytest.mark.parametrize(("older", "expected"), [(1, None), (2, 4)])
def test_first_pod_of_a_rollout_may_go_to_a_zone_that_is_due_a_replica(older, expected):
    assert place(TWO_ZONES, Siblings(older=older)).get("b1") == expected


def test_load_chooses_among_the_busy_nodes_of_a_zone():
    scores = place({"a1": 0.3, "a2": 0.3, "b1": 0.905, "b2": 0.97}, Siblings(["a1"]))

    assert scores["b1"] == 4 > scores["b2"]


@pytest.mark.parametrize(("usage", "millicores"), [(1.01, 1), (0.92, 400)])
def test_node_that_would_pass_100_percent_is_refused(usage, millicores):
    new = replace(NEW, requests=make_resources(cpu=millicores))

    assert [*place(TWO_ZONES | {"b1": usage}, Siblings(["a1"]), new=new)] == ["a1", "a2"]


def test_node_that_is_short_of_another_resource_is_refused():
    assert [*place(TWO_ZONES, Siblings(["a1"]), llc={"b1": 0.92})] == ["a1", "a2"]


def test_node_where_the_pod_would_miss_its_objective_is_refused():
    cluster = extender(TWO_ZONES, {"cart": 0.6})

    assert [*place(TWO_ZONES, Siblings(["a1"]), cluster=cluster)] == ["a1", "a2"]


def test_pod_of_a_job_has_no_spread_to_keep():
    assert [*place(TWO_ZONES, Siblings(["a1"]), new=replace(NEW, owner=Owner("Job", "cart")))] == ["a1", "a2"]


def test_filter_leaves_the_choice_to_the_scores_while_a_sibling_is_unseen():
    assert place(TWO_ZONES, Siblings(unseen=1)) == {"a1": 4, "a2": 4, "b1": 0}


def test_preset_paper_refuses_the_busy_node_whatever_the_spread():
    cluster = Extender(TWO_ZONES, policy=load("preset: paper\nenforce: ['*']", file="policy").policy)

    assert [*place(TWO_ZONES, Siblings(["a1"]), cluster=cluster)] == ["a1", "a2"]


@pytest.mark.parametrize("has_calm_neighbour", [False, True])
def test_packed_filter_decides_only_where_no_spread_depends_on_a_busy_node(has_calm_neighbour):
    cpu = {f"a{number}": 0.3 for number in range(10)} | {"b1": 0.92} | ({"b2": 0.3} if has_calm_neighbour else {})
    cluster = zoned(Extender(cpu, past=STEADY))
    # A node with kept room is checked by name, beside the first plain node, which has the sibling.
    view = replace(view_of(cluster, Siblings(["a0"])), kept_room=["b1"])

    found = filter_packed(NEW, IndexedNames.read('","'.join(cpu).encode()), view, cluster.board.table)

    if has_calm_neighbour:
        assert [*found[0].refused[Reason.BUOYANCY]] == ["b1"]
        assert [*found[0].passed] == decide_filter(NEW, [*cpu], view).passed
    else:
        assert found is None

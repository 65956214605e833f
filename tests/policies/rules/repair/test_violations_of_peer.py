"""The situations that kubernetes-sigs/descheduler tests for its four plugins for hard constraints.

Each gives the same result as there, unless a comment says why it differs. One difference is general: a pod moves only
if a node can take it, so clusters that have no other node there have a spare one here.
"""

from dataclasses import replace

import pytest

from policies.values.cluster import Taint
from policies.values.pods import NodeVolume, Owner, SpreadConstraint, Toleration
from tests.builders import make_cluster
from tests.policies.feasibility.places import HOST, ZONE, apart, in_zone, labelled
from tests.policies.rules.repair.repairs import (
    OVER_ZONES,
    OVER_ZONES_AND_NODES,
    REPAIR,
    changed,
    decide,
    evenly,
    nodes,
    pods,
    policy_with,
    repair,
)

TAINTED = nodes("a1", taints=(REPAIR,))
SPARE = nodes("b1")
TOLERATES = (Toleration("repair", "Equal", "disk", "NoSchedule"),)
CRITICAL = 2_000_000_000


# ---------------------------------------------------------------------- taints


@pytest.mark.parametrize(
    ("tolerations", "victims"),
    [((), ["web-0"]), (TOLERATES, []), ((Toleration("other", "Equal", "disk", "NoSchedule"),), ["web-0"])],
)
def test_only_the_matching_toleration_keeps_a_pod_on_a_tainted_node(tolerations, victims):
    assert repair(TAINTED + SPARE, pods("web", "a1", tolerations=tolerations)).victims == victims


@pytest.mark.parametrize(
    ("settings", "moves"),
    [
        ("excludedTaints: [other, repair]", 0),
        ("excludedTaints: [repair=disk]", 0),
        ("excludedTaints: [repair=fan]", 1),
        ("includedTaints: [repair]", 1),
        ("includedTaints: [other, repair=disk]", 1),
        ("includedTaints: [repair=fan]", 0),
        ("includedTaints: [other]", 0),
        ("includedTaints: [repair], excludedTaints: [repair=disk]", 0),
    ],
)
def test_taints_are_included_and_excluded_by_key_or_by_key_and_value(settings, moves):
    policy = policy_with(f"{{nodeTaints: {{{settings}}}}}")

    assert len(repair(TAINTED + SPARE, pods("web", "a1"), policy).moves) == moves


def test_one_included_taint_that_is_not_tolerated_is_enough():
    node = nodes("a1", taints=(REPAIR, Taint("retire", "", "NoSchedule")))
    policy = policy_with("{nodeTaints: {includedTaints: [repair, retire]}}")

    assert repair(node + SPARE, pods("web", "a1", tolerations=TOLERATES), policy).victims == ["web-0"]


@pytest.mark.parametrize("effect", ["PreferNoSchedule", "NoExecute"])
def test_other_effects_are_not_this_rules(effect):
    assert repair(nodes("a1", taints=(replace(REPAIR, effect=effect),)) + SPARE, pods("web", "a1")).moves == []


# There, a setting releases critical pods and hostPath volumes. Here nothing does.
def test_protected_pods_stay_on_a_tainted_node():
    protected = [
        *pods("dns", "a1", priority=CRITICAL),
        *changed(pods("agent", "a1"), owner=Owner("DaemonSet", "agent")),
        *changed(pods("cache", "a1"), local_storage=("data",), node_volumes=(NodeVolume(name="data"),)),
        *changed(pods("etcd", "a1"), static=True),
    ]

    assert repair(TAINTED + SPARE, protected + pods("web", "a1")).victims == ["web-0"]


@pytest.mark.parametrize(
    "other",
    [
        nodes("b1", taints=(Taint("gpu", "", "NoSchedule"),)),
        nodes("c1"),
        nodes("b1", cordoned=True),
        nodes("b1", cpu=1),
    ],
    ids=["tainted", "not selected", "cordoned", "full"],
)
@pytest.mark.parametrize("source", [TAINTED, nodes("d1")], ids=["taint", "node affinity"])
def test_a_pod_stays_if_no_other_node_can_take_it(source, other):
    done = repair(source + other + nodes("e1 e2"), pods("web", source[0].name, node_terms=(in_zone("a", "b"),)))

    assert (done.moves, done.checks) == ([], {"no-destination"})


# --------------------------------------------------------------- node affinity


@pytest.mark.parametrize(
    ("misplaced", "moves"),
    [
        (pods("web", "b1", node_terms=(in_zone("b"),)), []),
        (pods("web", "a1", node_terms=(in_zone("b"),)), [("web-0", "b1")]),
        (changed(pods("web", "a1", node_terms=(in_zone("b"),)), terminating=True), []),
        # There, a pod with only a nodeSelector is overlooked.
        (pods("web", "a1", node_selector=((ZONE, "b"),)), [("web-0", "b1")]),
    ],
)
def test_a_pod_moves_to_a_node_that_it_selects(misplaced, moves):
    assert repair(nodes("a1 b1"), misplaced).moves == moves


# --------------------------------------------------------------- anti-affinity

SHUNS_BATCH = {"anti_affinity": (apart(ZONE, app="batch"),)}


# There, all three pods that have the term are evicted.
def test_one_unwelcome_pod_moves_instead_of_three_that_shun_it():
    assert repair(nodes("a1 b1"), pods("web", "a1 a1 a1", **SHUNS_BATCH) + pods("batch", "a1")).victims == ["batch-0"]


def test_of_pods_that_shun_each_other_the_lowest_priority_moves():
    web = pods("web", "a1", priority=100, **SHUNS_BATCH) + pods("api", "a1", app="web", priority=50, **SHUNS_BATCH)
    batch = pods("batch", "a1", anti_affinity=(apart(ZONE, app="web"),))

    assert repair(nodes("a1 b1"), web + batch).victims == ["batch-0"]


def test_pods_move_away_from_a_critical_pod_that_they_shun():
    some = pods("web", "a1 a1", **SHUNS_BATCH) + pods("batch", "a1", priority=CRITICAL)

    assert repair(nodes("a1 b1"), some).victims == ["web-0", "web-1"]


def test_a_conflict_spans_the_nodes_of_a_domain():
    some = pods("web", "a1", **SHUNS_BATCH) + pods("batch", "a2")

    assert repair(nodes("a1 a2 a3 b1"), some).moves == [("web-0", "b1")]


def test_a_terminating_pod_is_in_no_conflict():
    some = pods("web", "a1", **SHUNS_BATCH) + changed(pods("batch", "a1"), terminating=True)

    assert repair(nodes("a1 b1"), some).moves == []


@pytest.mark.parametrize("other", [nodes("b1", cordoned=True), nodes("b1", cpu=1)])
def test_a_conflict_stays_if_no_other_domain_can_take_a_pod(other):
    done = repair(nodes("a1 a2") + other, pods("web", "a1", **SHUNS_BATCH) + pods("batch", "a1"))

    assert (done.moves, done.checks) == ([], {"no-destination"})


# ---------------------------------------------------------------------- limits


@pytest.mark.parametrize("scope", ["node", "namespace", "cluster"])
@pytest.mark.parametrize("most", [0, 1])
def test_limits_cap_the_victims_of_a_cycle(scope, most):
    policy = policy_with(limits=f"[{{scope: {scope}, max: {most}, window: 10m}}]")
    some = pods("web", "a1") + pods("api", "a1", node_selector=((ZONE, "b"),))

    assert sum(one.victim is not None for one in decide(make_cluster(TAINTED + SPARE, some), policy)) == most


# ---------------------------------------------------------------------- spread


def zones_with(*counts, **constraints):
    """Return one node in each zone, and so many pods of `web` on each."""
    names = [f"{zone}1" for zone in "abcdefg"[: len(counts)]]
    where = " ".join(" ".join([name] * count) for name, count in zip(names, counts, strict=True))
    return nodes(" ".join(names), cpu=16_000), pods("web", where, **constraints)


@pytest.mark.parametrize(
    ("counts", "max_skew", "moves"),
    [
        ((2, 1), 1, 0),
        ((3, 1), 1, 1),
        ((5, 2), 1, 1),
        ((4, 0), 1, 2),
        ((0, 1, 100), 1, 66),
        ((0, 1, 3, 5), 1, 3),
        ((2, 6), 2, 1),
        ((8, 7, 0), 1, 5),
        ((5, 5, 5), 1, 0),
    ],
)
def test_the_fewest_pods_move_to_restore_the_spread(counts, max_skew, moves):
    done = repair(*zones_with(*counts, spread=(evenly(max_skew=max_skew),)))

    assert (len(done.moves), done.refusals) == (moves, {})


# There, pods without the constraint are evicted as well, although nothing keeps them from coming back.
def test_only_pods_that_have_the_constraint_move():
    some = pods("web", "a1", spread=OVER_ZONES) + pods("canary", "a1 a1 a1 a1 a1", app="web")

    assert repair(nodes("a1 b1"), some).victims == ["web-0"]


def test_pods_that_are_tied_to_a_zone_count_but_stay():
    tied = pods("tied", "a1 a1 a1", app="web", spread=OVER_ZONES, node_selector=((ZONE, "a"),))

    assert repair(nodes("a1 b1"), tied + pods("web", "a1", spread=OVER_ZONES)).victims == ["web-0"]


def test_pods_without_an_owner_stay():
    some_nodes, some = zones_with(3, 1, spread=OVER_ZONES)

    assert repair(some_nodes, changed(some, owner=None)).moves == []


def test_terminating_pods_do_not_count():
    some_nodes, some = zones_with(4, 2, spread=OVER_ZONES)

    assert repair(some_nodes, changed(some[:2], terminating=True) + some[2:]).moves == []


@pytest.mark.parametrize(
    ("selected", "counts", "moves"),
    [("a1 a2 a3", (3, 3, 2), 0), ("a1 a2 a3 a4", (3, 3, 2), 2), ("a1 a2 a3", (4, 3, 1), 1)],
)
def test_only_the_nodes_that_a_pod_selects_are_domains(selected, counts, moves):
    where = " ".join(" ".join([f"a{number}"] * count) for number, count in enumerate(counts, 1))
    some = pods("web", where, spread=(evenly(HOST),), node_selector=(("os", "windows"),))

    assert len(repair(nodes(selected, labels={"os": "windows"}) + nodes("a7 a8 a9"), some).moves) == moves


def test_with_the_node_affinity_policy_ignore_a_pod_moves_that_can():
    spread = (evenly(honour_affinity=False),)
    tied = pods("tied", "a1", app="web", spread=spread, node_selector=((ZONE, "a"),))

    assert repair(nodes("a1 b1 c1"), tied + pods("web", "a1 b1", spread=spread)).moves == [("web-0", "c1")]


@pytest.mark.parametrize(
    ("taint", "constraints", "moves", "checks"),
    [
        (REPAIR, {"spread": OVER_ZONES}, 0, {"no-destination"}),
        (REPAIR, {"spread": OVER_ZONES, "tolerations": TOLERATES}, 1, set()),
        (REPAIR, {"spread": (evenly(honour_taints=True),)}, 0, set()),
        (replace(REPAIR, effect="PreferNoSchedule"), {"spread": OVER_ZONES}, 1, set()),
    ],
)
def test_the_empty_zone_is_tainted(taint, constraints, moves, checks):
    done = repair(nodes("a1") + nodes("b1", taints=(taint,)), pods("web", "a1 a1", **constraints))

    assert (len(done.moves), done.checks) == (moves, checks)


@pytest.mark.parametrize(("settings", "victims"), [("{}", 0), ("{withoutDestination: true}", 1)])
def test_the_emptiest_zone_is_full(settings, victims):
    some = pods("web", "a1 a1 b1 b1 b1 c1 c1 c1 c1", spread=OVER_ZONES)
    cluster = make_cluster(nodes("a1", cpu=250) + nodes("b1 c1"), some)

    outcomes = decide(cluster, policy_with(f"{{topologySpread: {settings}}}"))

    assert sum(one.victim is not None for one in outcomes) == victims


def test_the_victim_comes_from_the_most_crowded_node_of_the_zone():
    done = repair(nodes("a1 a2 b1 b2"), pods("web", "a1 a2 a2 a2 a2 b1 b1 b2", spread=OVER_ZONES))

    assert done.victims == ["web-1"]


def test_spread_over_zones_is_restored_within_the_spread_over_nodes():
    done = repair(nodes("a1 a2 a3 b1 b2 b3"), pods("web", "a1 a2 a3 b1", spread=OVER_ZONES_AND_NODES))

    assert done.moves == [("web-0", "b2")]


@pytest.mark.parametrize(("revisions", "moves"), [("11", 1), ("12", 0)])
def test_match_label_keys_count_each_revision_by_itself(revisions, moves):
    some = []
    for name, revision in zip(("old", "new"), revisions, strict=True):
        labels = {"app": "web", "revision": revision}
        some += pods(name, "a1", app=labels, spread=(SpreadConstraint(ZONE, 1, labelled(**labels)),))

    assert len(repair(nodes("a1 b1"), some).moves) == moves


@pytest.mark.parametrize(
    ("scope", "moves"),
    [
        ("podSelector: {matchLabels: {app: web}}", 1),
        ("podSelector: {matchLabels: {app: api}}", 0),
        ("podSelector: {matchExpressions: [{key: app, operator: NotIn, values: [api]}]}", 1),
        ("namespaces: {exclude: [kube-system]}", 1),
        ("namespaces: {exclude: [default]}", 0),
    ],
)
def test_a_rules_scope_selects_the_victims(scope, moves):
    policy = policy_with(f"{{topologySpread: {{scope: {{{scope}}}}}}}")

    assert len(repair(*zones_with(2, 0, spread=OVER_ZONES), policy).moves) == moves

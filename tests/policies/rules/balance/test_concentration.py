"""`evenOut` spreads a Deployment that runs on one node or in one zone, although other nodes were there all along."""

from dataclasses import replace

import numpy as np
import pytest

from policies.buoyancy.expected_use import HISTORY_POINTS, ExpectedUse, ReplicaUse
from policies.rules.balance.concentration import concentrated_controllers
from policies.values.cluster import Cluster, Taint
from policies.values.handover import NODE_POOL
from policies.values.indexer import Indexer
from policies.values.resources import Resources
from policies.values.tolerances import Service, Tolerances
from tests.builders import HOUR, NOW, make_node
from tests.policies.drains.cases import table
from tests.policies.preferring import ZONE, near, on_nodes, preferring
from tests.policies.rules.balance.uneven import EVENED, NEW, PREFERS_SSD, SSD, Evening, nodes, pile, sized, zones
from tests.policies.situations import make_record, make_standings

IN_ZONE_A = preferring(nodes=[on_nodes(ZONE, "a")])
MEASURED = {"resources": {"cpu": {"node": "cpu", "pod": "cpu", "additive": True}}}


def evening(*counts, among=None, web=(), **settings):
    """Return a cluster in which every node had older pods when those of `web` came."""
    among = among or nodes({}, {}, {})
    older = pile(*[3] * len(among), app="older")
    return Evening(pile(*counts, **NEW, **dict(web)) + older, among=among, **settings)


@table(
    ("counts", "among", "expected", "moves"),
    {
        "two on one node": ((2,), None, [0, 1, 1], 1),
        "three on one node": ((3,), None, [1, 1, 1], 2),
        "nine on one node": ((9,), None, [3, 3, 3], 6),
        "nearly all on one node": ((5, 1), None, [2, 2, 2], 3),
        "two in one zone": ((1, 1), zones("aab"), [0, 1, 1], 1),
        "three in one zone": ((1, 1, 1), zones("aaabc"), [0, 0, 1, 1, 1], 2),
        "twelve in one zone": ((6, 6), zones("aabbcc"), [2] * 6, 8),
        "nearly all in one zone": ((5, 4, 1), zones("aabb"), [2, 2, 3, 3], 3),
        "beside a much smaller node": ((4,), nodes(sized(64), sized(4)), [1, 3], 1),
    },
)
def test_a_concentrated_deployment_is_spread(counts, among, expected, moves):
    site = evening(*counts, among=among)

    made = site.settle()

    assert sorted(site.counts("web")) == expected, site.refusals
    assert len(made) == moves


def test_two_on_one_node_end_in_two_zones():
    site = evening(2, among=zones("aab"))

    assert len(site.settle()) == 1
    assert site.counts("web") == [1, 0, 1]


@pytest.mark.parametrize(
    ("counts", "reason"),
    [
        ((2,), "n1 runs 2 of the 2 pods of Deployment default/web; an even share is 1"),
        ((1, 1), "zone a runs 2 of the 2 pods of Deployment default/web"),
    ],
)
def test_the_reason_names_the_node_or_the_zone(counts, reason):
    (victim,) = evening(*counts, among=zones("aab")).cycle()

    assert victim.candidate.reason == reason
    assert victim.candidate.surge


@table(
    ("counts", "given"),
    {
        "a single replica": ((1,), {"among": zones("abc")}),
        "two of three on a node": ((2, 1), {}),
        "two of three zones": ((1, 1, 1), {"among": zones("aabc")}),
        "a cluster of one zone": ((1, 1), {}),
        "a node without a zone": ((1, 1), {"among": [*zones("aa"), replace(make_node("n3"), labels={})]}),
        "a preferred node": ((2,), {"web": PREFERS_SSD, "among": nodes(SSD, {}, {})}),
        "a preferred zone": ((1, 1), {"web": IN_ZONE_A, "among": zones("aab")}),
        "uneven nodes in a preferred zone": ((3, 2, 1), {"web": IN_ZONE_A, "among": zones("aaab")}),
        "pods that want to be together": ((2,), {"web": preferring(pods=[near("web")])}),
        "a soft taint": ((2,), {"among": nodes({}, {"taints": (Taint("spot", "", "PreferNoSchedule"),)})}),
    },
)
def test_nothing_is_amiss(counts, given):
    assert evening(*counts, **given).decide() == ()


def test_a_pile_in_a_preferred_zone_is_spread_within_it():
    site = evening(2, web=IN_ZONE_A, among=zones("aba"))

    site.settle()

    assert site.counts("web") == [1, 0, 1]


@table(
    ("given", "words"),
    {
        "consolidation": ({"plan": {"consolidation": {"mode": "enforce"}}}, "that consolidation packs"),
        "Karpenter": ({"among": nodes({}, {"labels": {NODE_POOL: "a"}})}, "an autoscaler may want to remove"),
        "no surges": ({"eviction": {"surge": {"enabled": False}}}, "only by surges"),
        "piled up again": (
            {"records": [make_record("web-9", ago=30 * HOUR, replacement="rolled-away", landed_on="n2", **EVENED)]},
            "that the scheduler has passed over again since an evening",
        ),
    },
)
def test_a_lasting_obstacle_is_named(given, words):
    (outcome,) = evening(2, **given).decide()

    assert words in outcome.proposal.refusal.message


def decide_with_load(second_node, **context):
    """Return the outcome for two replicas on the idle n1, if n2 uses so many of its 4 cores."""
    site = evening(2, among=nodes({}, {}), signals=MEASURED, standings=make_standings(n1=0.4, n2=second_node))
    (outcome,) = site.decide(**context)
    return outcome


def test_a_safe_node_takes_a_pod_although_it_is_much_busier():
    assert decide_with_load(2.8).victim.destination == "n2"


def test_a_node_near_its_threshold_takes_none():
    outcome = decide_with_load(3.4)

    assert outcome.victim is None
    assert "1 that could be overloaded at their daily peak" in outcome.refused[0][1].message


@pytest.mark.parametrize("peaking", ["default/older-rs", "default/web-rs"])
def test_a_node_that_is_only_quiet_for_the_moment_takes_none(peaking):
    history = np.full((1, HISTORY_POINTS), 0.1)
    history[0, 5] = 2.0
    use = ReplicaUse.of({peaking: 0}, np.array([0.1]), history)
    expected = ExpectedUse(replicas={"cpu": use}, residents={"n2": ["default/older-rs"]})

    outcome = decide_with_load(2.0, expected=expected)

    assert outcome.victim is None
    assert "1 that could be overloaded at their daily peak" in outcome.refused[0][1].message


def test_a_node_that_the_service_does_not_tolerate_takes_none():
    outcome = decide_with_load(2.8, tolerances=Tolerances(services={"default/web-rs": Service(tolerates=0.6)}))

    assert outcome.victim is None
    assert "where a service could miss its objective at the daily peak" in outcome.refused[0][1].message


def beside_a_full_zone(*, emptier_node_uses, emptier_node_requests=0, **settings):
    """Return two replicas in zone a. In zone b, n4 is safe but has so many requests that it scores lower."""
    ballast = pile(0, 0, emptier_node_requests, 3, app="ballast", requests=Resources({"cpu": 1000, "memory": 2**32}))
    pods = pile(1, 1, **NEW) + pile(1, 1, 1, 1, app="older")
    standings = make_standings(n1=0.4, n2=0.4, n3=emptier_node_uses, n4=1.6)
    among = [replace(node, **sized(4)) for node in zones("aabb")]
    bare = [replace(pod, owner=None) for pod in ballast]
    site = Evening(pods, among=among, signals=MEASURED, standings=standings, **settings)
    site.cluster = replace(site.cluster, pods={**site.cluster.pods, **{pod.uid: pod for pod in bare}})
    return site


def test_a_safe_node_stands_in_for_the_overloaded_one_that_the_scheduler_prefers():
    site = beside_a_full_zone(emptier_node_uses=3.8)

    assert len(site.settle()) == 1, site.refusals
    assert site.counts("web")[2:] == [0, 1]


@table(
    ("given",),
    {
        "a calm cluster": ({"emptier_node_uses": 0.4, "emptier_node_requests": 3},),
        "an overloaded node that it would not choose": ({"emptier_node_uses": 3.8, "emptier_node_requests": 3},),
        "no reserved destination": ({"emptier_node_uses": 3.8, "steered": False},),
    },
)
def test_a_pile_that_the_scheduler_would_make_again_stays(given):
    site = beside_a_full_zone(**given)

    assert site.settle() == []
    assert "no better in kube-scheduler's scores" in site.refusals[0]


def test_a_replica_waits_for_another_zone_rather_than_move_twice():
    pods = pile(2, **NEW) + pile(2, app="api", **NEW) + pile(3, 3, 3, app="older")
    site = Evening(pods, among=zones("aab"))

    moves = site.settle()

    assert site.counts("web") == site.counts("api") == [1, 0, 1]
    assert len(moves) == 2


def test_a_replica_moves_within_its_zone_if_the_other_zone_is_not_safe():
    site = evening(2, among=zones("aab"), signals=MEASURED, standings=make_standings(n1=0.4, n2=0.4, n3=3.5))

    site.settle()

    assert site.counts("web") == [1, 1, 0]


def test_the_search_follows_changes_of_pods_and_of_zones():
    pods = pile(1, 1)
    owner = pods[0].owner.uid
    cluster = Cluster(
        now=NOW,
        pods=Indexer({pod.uid: pod for pod in pods}),
        nodes={node.name: node for node in zones("aab")},
    )
    moved = replace(cluster, pods=cluster.pods.updated({pods[1].uid: replace(pods[1], node="n3")}))
    relabelled = replace(moved, nodes={node.name: node for node in zones("aba")})

    assert concentrated_controllers(cluster) == {owner: "n1"}
    assert concentrated_controllers(moved) == {}
    assert concentrated_controllers(relabelled) == {owner: "n1"}
    assert concentrated_controllers(replace(cluster, pods=cluster.pods.updated(dict.fromkeys(cluster.pods)))) == {}

"""Placement that could be better. The tables restate the peer's tests for duplicates and for soft constraints."""

from dataclasses import replace

import pytest

from policies.eviction.verdict.destinations import MAX_ALTERNATIVES
from policies.eviction.verdict.judging import recheck
from policies.values.cluster import Taint
from policies.values.evictions import RecordState, Verification
from policies.values.pods import Constraints, Owner, Toleration
from tests.builders import NOW, make_node, make_pod, residents
from tests.policies.eviction import scenes
from tests.policies.preferring import HOST, SPOT, ZONE, away_from, near, on_nodes, preferring, spread
from tests.policies.rules.balance.uneven import ON_SSD, PREFERS_SSD, SSD, nodes, replicas, zones
from tests.policies.rules.settling import Settling
from tests.policies.situations import make_situation

RESERVED = {"taints": (Taint("reserved", "", "NoSchedule"),)}
ALL = {
    name: {}
    for name in (
        "preferNoSchedule",
        "preferredNodeAffinity",
        "preferredPodAffinity",
        "softTopologySpread",
        "duplicates",
    )
}
either_way = pytest.mark.parametrize("steered", [True, False], ids=["extender", "no extender"])


PLAIN = nodes({}, {}, {})
DUPLICATES = {
    "three on one of two nodes": (PLAIN[:2], replicas(3), 1),
    "two controllers": (PLAIN[:2], replicas(3) + replicas(3, app="api"), 2),
    "five, three and one": (PLAIN, replicas(5, 3, 1), 2),
    "opposite imbalances": (PLAIN, replicas(5, 3, 1) + replicas(1, 3, 5, app="api"), 4),
    "pod on an unknown node": (PLAIN[:2], replicas(5, 3, 1), 1),
    "fewer pods than nodes": (PLAIN, replicas(2), 1),
    "a single pod": (PLAIN, replicas(1), 0),
    "as even as can be": (PLAIN, replicas(2, 2, 0), 0),
    "protected pods": (
        PLAIN,
        replicas(3, local_storage=("data",)) + replicas(2, app="x", owner=Owner("DaemonSet", "x")),
        0,
    ),
    "other node is tainted": (nodes({}, RESERVED), replicas(3), 0),
    "other node is cordoned": (nodes({}, {"cordoned": True}), replicas(3), 0),
    "other node is not selected": (nodes(SSD, {}), replicas(3, **ON_SSD), 0),
    "no node is selected": (PLAIN, replicas(5, 3, 1, **ON_SSD), 0),
    "other node is full": (nodes({}, {"cpu": 200}), replicas(3) + replicas(0, 1, app="x", cpu=150), 0),
    "other node has just enough room": (nodes({}, {"cpu": 1000}), replicas(3) + replicas(0, 1, app="x"), 1),
    "tainted nodes do not count": (nodes({}, {}, {}, RESERVED, RESERVED), replicas(5, 3, 1), 2),
    "unselected nodes do not count": (nodes(SSD, SSD, SSD, {}, {}), replicas(5, 3, 1, **ON_SSD), 2),
    # The peer evicts here, although kube-scheduler puts the pod back rather than fill up the small node.
    "other node would be full": (nodes({}, {"cpu": 200, "memory": 2**27}), replicas(3) + replicas(0, 1, app="x"), 0),
}


@either_way
@pytest.mark.parametrize("case", DUPLICATES)
def test_duplicates(case, steered):
    *cluster, moves = DUPLICATES[case]

    assert len(Settling(*cluster, {"duplicates": {}}, steered=steered).settle()) == moves


def test_duplicates_of_an_excluded_kind_stay():
    assert not Settling(
        PLAIN, replicas(3), {"duplicates": {"scope": {"ownerKinds": {"exclude": ["ReplicaSet"]}}}}
    ).cycle()


def test_controllers_of_one_name_in_two_namespaces_are_no_duplicates():
    other = make_pod("other", namespace="dev")

    assert not Settling(PLAIN, [*replicas(1), other], {"duplicates": {}}).cycle()


BY_ZONE = preferring(spread=[spread("web")])
BY_BOTH = preferring(spread=[spread("web"), spread("web", HOST)])
TOLERANT = {"constraints": Constraints(tolerations=(Toleration("spot", "Exists"),))}
SOFT = {
    "preferredNodeAffinity": {
        "on the preferred node": (nodes(SSD, {}), replicas(1, **PREFERS_SSD), [1, 0]),
        "a better node": (nodes({}, {}, SSD), replicas(1, **PREFERS_SSD), [0, 0, 1]),
        "terminating": (nodes({}, SSD), replicas(1, terminating=True, **PREFERS_SSD), [1, 0]),
        "better node is cordoned": (nodes({}, SSD | {"cordoned": True}), replicas(1, **PREFERS_SSD), [1, 0]),
        # The peer evicts for ever here, because some node is better and some node has room.
        "better node is full": (nodes({}, {}, SSD | {"cpu": 150}), replicas(2, **PREFERS_SSD), [1, 0, 1]),
    },
    "preferNoSchedule": {
        "not tolerated": (nodes({"taints": (SPOT,)}, {}), replicas(1), [0, 1]),
        "tolerated": (nodes({"taints": (SPOT,)}, {}), replicas(1, **TOLERANT), [1, 0]),
        # The peer evicts here, and the pod comes back.
        "no other node": (nodes({"taints": (SPOT,)}), replicas(1), [1]),
        "all nodes are tainted": (nodes({"taints": (SPOT,)}, {"taints": (SPOT,)}), replicas(2), [2, 0]),
    },
    "softTopologySpread": {
        "three and one": (zones("ab"), replicas(3, 1, **BY_ZONE), [2, 2]),
        "within maxSkew": (zones("ab"), replicas(3, 1, **preferring(spread=[spread("web", skew=2)])), [3, 1]),
        "only one pod has the constraint": (zones("ab"), replicas(1, **BY_ZONE) + replicas(3, 1)[1:], [2, 2]),
        "zones and nodes at once": (zones("aab"), replicas(3, **BY_BOTH), [1, 1, 1]),
        "empty zone takes no pod": (
            [*zones("ab"), make_node("n3", labels={ZONE: "c"}, **RESERVED)],
            replicas(2, 2, **BY_ZONE),
            [2, 2, 0],
        ),
    },
    "preferredPodAffinity": {
        "beside a pod that it avoids": (PLAIN[:2], replicas(2, **preferring(pods=[away_from("web")])), [1, 1]),
        "more pods than zones": (
            zones("aab"),
            replicas(2, 0, 1, **preferring(pods=[away_from("web", ZONE)])),
            [2, 0, 1],
        ),
        "without a partner": (
            PLAIN,
            replicas(1, **preferring(pods=[near("db")])) + replicas(0, 0, 1, app="db"),
            [0, 0, 1],
        ),
        "one partner is enough": (
            PLAIN,
            replicas(1, **preferring(pods=[near("db")])) + replicas(1, 3, app="db"),
            [1, 0, 0],
        ),
    },
}


@either_way
@pytest.mark.parametrize(("rule", "case"), [(rule, case) for rule, cases in SOFT.items() for case in cases])
def test_soft_constraints(rule, case, steered):
    all_nodes, pods, expected = SOFT[rule][case]
    cluster = Settling(all_nodes, pods, {rule: {}}, steered=steered)
    fewest = sum(max(0, before - after) for before, after in zip(cluster.counts("web"), expected, strict=True))

    assert len(cluster.settle()) == fewest
    assert cluster.counts("web") == expected


@pytest.mark.parametrize(
    ("settings", "moves"),
    [({"excludedTaints": ["spot"]}, 0), ({"includedTaints": ["spot=no"]}, 0), ({"includedTaints": ["spot=yes"]}, 1)],
)
def test_taints_can_be_named(settings, moves):
    assert len(Settling(nodes({"taints": (SPOT,)}, {}), replicas(1), {"preferNoSchedule": settings}).settle()) == moves


def test_autoscalers_candidate_for_removal_is_left_to_it():
    taint = Taint("DeletionCandidateOfClusterAutoscaler", "1", "PreferNoSchedule")

    assert not Settling(nodes({"taints": (taint,)}, {}), replicas(1), ALL).cycle()


def test_lesser_aim_does_not_undo_a_greater_one():
    cluster = Settling(nodes({"taints": (SPOT,)}, {}), replicas(1, 1), ALL)

    assert [move.rule for move in cluster.settle()] == ["preferNoSchedule"]
    assert "worse for PreferNoSchedule taints" in cluster.refusals[0]


def test_pod_stays_unless_the_schedulers_scores_gain():
    both = preferring(nodes=[on_nodes("disk", "ssd")], pods=[near("db")])
    pods = replicas(1, **both) + replicas(1, app="db") + replicas(0, 1, app="x", cpu=3000)
    cluster = Settling(nodes({}, SSD), pods, {"preferredNodeAffinity": {}})

    assert not cluster.cycle()
    assert "1 no better in kube-scheduler's scores" in cluster.refusals[0]


@pytest.mark.parametrize(("steered", "moves"), [(True, 1), (False, 0)])
def test_without_the_extender_pod_stays_if_the_scheduler_would_choose_a_useless_node(steered, moves):
    flapping = make_node("n3", ready_since=NOW)
    pods = replicas(2) + replicas(0, 1, app="x", cpu=500)
    cluster = Settling([*PLAIN[:2], flapping], pods, {"duplicates": {}}, steered=steered)

    assert len(cluster.cycle()) == moves
    assert steered or "kube-scheduler would not prefer n2 to n3" in cluster.refusals[0]


@pytest.mark.parametrize(("better", "moves"), [(1, 0), (5, 1)])
def test_without_the_extender_the_schedulers_sample_must_hold_a_better_node(better, moves):
    many = nodes(*[{}] * (200 - better), *[SSD] * better)

    assert len(Settling(many, replicas(1, **PREFERS_SSD), ALL, steered=False).cycle()) == moves


@pytest.mark.parametrize("landing", ["n1", "n2"], ids=["came back", "no better"])
def test_move_in_vain_is_not_repeated_until_another_node_could_help(landing):
    cluster = Settling(nodes({}, {}, SSD), replicas(1, **PREFERS_SSD), ALL, eviction={"coolDown": {"max": "10m"}})
    cluster.cycle(landing=landing)

    assert not any(cluster.cycle() for _ in range(3))
    assert "1 that the replacement of web-0 did not reach" in cluster.refusals[0]

    cluster.cluster = replace(cluster.cluster, nodes={**cluster.cluster.nodes, "n4": make_node("n4", **dict(SSD))})
    assert [victim.destination for victim in cluster.cycle()] == ["n4"]


def test_reasons_name_what_could_be_better():
    fields = preferring(nodes=[on_nodes("disk", "ssd")], pods=[away_from("web")], spread=[spread("web", HOST)])
    outcomes = Settling(nodes({"taints": (SPOT,)}, SSD), replicas(2, **fields), ALL).decide()

    assert [outcome.proposal.candidates[0].reason for outcome in outcomes] == [
        "default/web-0 does not tolerate the taint spot:PreferNoSchedule of n1",
        "n1 meets a weight of 0 of the preferred node affinity of default/web-0; another node meets 50",
        "default/web-0 shares kubernetes.io/hostname=n1 with 1 pod that it prefers to avoid",
        "default/web-0 is in kubernetes.io/hostname=n1, whose skew is 2; its soft spread constraint has maxSkew 1",
        "n1 runs 2 of the 2 pods of the controller of default/web-0; an even share is 1",
    ]


def test_without_the_extender_an_eviction_waits_for_those_whose_landing_is_unknown():
    pods = replicas(2) + replicas(0, 0, 1, app="x")
    cluster = Settling(nodes({}, {}, RESERVED), pods, {"duplicates": {}, "nodeTaints": {}}, steered=False)

    assert [[victim.candidate.rule for victim in cluster.cycle()] for _ in range(2)] == [["nodeTaints"], ["duplicates"]]


def test_observing_reports_no_more_moves_than_enforcing_would_make():
    cluster = Settling(PLAIN, replicas(5, 3, 1), {"duplicates": {}})
    enforced = Settling(PLAIN, replicas(5, 3, 1), {"duplicates": {}}).settle()
    observed = tuple(replace(one, state=RecordState.OBSERVED, verification=Verification()) for one in enforced)
    cluster.cluster = replace(cluster.cluster, now=observed[-1].at + 3600)

    assert [outcome.victim for outcome in cluster.decide(observing=True, records=observed)] == [None]


def test_a_pod_that_is_away_from_those_it_avoids_is_not_proposed():
    pods = replicas(1, **preferring(pods=[away_from("db")])) + replicas(0, 2, app="db")

    assert Settling(PLAIN, pods, {"preferredPodAffinity": {}}).decide() == ()


def test_a_return_also_rules_out_the_nodes_that_its_record_had_no_room_for():
    many = nodes({}, *[SSD] * (MAX_ALTERNATIVES + 1))
    cluster = Settling(many, replicas(1, **PREFERS_SSD), ALL, eviction={"coolDown": {"max": "10m"}})
    cluster.cycle(landing="n1")

    assert not cluster.cycle()

    added = make_node("new", created_at=NOW + 1, **SSD)
    cluster.cluster = replace(cluster.cluster, nodes={**cluster.cluster.nodes, "new": added})
    assert [victim.destination for victim in cluster.cycle()] == ["new"]


def test_without_the_extender_the_last_check_also_waits_for_an_unknown_landing():
    cluster = Settling(PLAIN, replicas(2), {"duplicates": {}}, steered=False)
    victim, context = cluster.decide()[0].victim, make_situation(cluster.cluster, policy=cluster.policy)
    earlier = scenes.victim("db-0", pod={"workload": "db", "node": "n3"}, to=None)

    assert recheck(victim, context, {}, ()) is None
    assert "this cycle's other evictions" in recheck(victim, context.plus(earlier), {}, ()).message


OWN_NODE, OWN_ZONE = ({"constraints": Constraints(anti_affinity=(near("other", key)[1],))} for key in (HOST, ZONE))
ORDERED = {"owner": Owner("StatefulSet", "db", "uid-db")}


@pytest.mark.parametrize(
    ("own", "theirs", "waits"),
    [
        ({}, {}, False),
        (OWN_NODE, OWN_NODE, False),
        (OWN_ZONE, {}, True),
        ({}, OWN_ZONE, True),
        ({}, ORDERED, True),
        ({}, ORDERED | {"grace_seconds": 0.0}, False),
    ],
)
def test_a_replacement_that_waits_for_the_old_pod_does_not_share_a_cycle_with_plain_evictions(own, theirs, waits):
    pods = replicas(1, **own) + residents("n2")
    cluster = Settling(nodes({"taints": (SPOT,)}, {}), pods, {"preferNoSchedule": {}}, steered=False)
    victim, context = cluster.decide()[0].victim, make_situation(cluster.cluster, policy=cluster.policy)
    earlier = scenes.victim("db-0", pod={"workload": "db", **theirs}, to="n2")
    earlier = replace(earlier, candidate=earlier.candidate.noting(is_optional=True), alternatives=("n2",))

    refusal = recheck(victim, context.plus(earlier), {}, ())

    assert "this cycle's other evictions" in refusal.message if waits else refusal is None

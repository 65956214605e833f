"""Which piles `evenOut` spreads, how far, and which it leaves alone."""

from dataclasses import replace

import pytest

from policies.eviction.checks.order import first_refusal
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import forecast_cluster
from policies.eviction.verdict.destinations import search_destinations
from policies.eviction.verdict.intents import check_needed
from policies.rules.balance.replica_counts import count_heaps
from policies.rules.balance.skew import ReplicaSkew
from policies.scope import steered_nodes
from policies.values.cluster import Cluster, Pdb, Taint
from policies.values.handover import DELETION_CANDIDATE, NODE_POOL
from policies.values.indexer import Indexer
from policies.values.pods import NO_EVICT
from policies.values.resources import Resources
from policies.values.surges import Strategy
from tests.builders import HOUR, NOW
from tests.policies.drains.cases import table
from tests.policies.eviction.scenes import surged
from tests.policies.preferring import near, of_app, preferring
from tests.policies.rules.balance.uneven import (
    EVENED,
    NEW,
    OLD_RESIDENT,
    ON_SSD,
    PREFERS_SSD,
    SSD,
    Evening,
    nodes,
    pile,
    sized,
    zones,
)
from tests.policies.situations import make_candidate, make_record, make_situation


@pytest.mark.slow
@table(
    ("given", "expected"),
    {
        "a returned node": ({}, [4, 4, 4]),
        "without steering": ({"steered": False}, [4, 4, 4]),
        "three on one node": ({"pods": pile(3)}, [1, 1, 1]),
        "Ready again": ({"pods": pile(6, 0, 6, **NEW) + OLD_RESIDENT, "second": {"ready_since": NOW - 600}}, [4, 4, 4]),
        "cordoned, but not drained": ({"pods": pile(12, 0, 12, **NEW) + OLD_RESIDENT}, [8, 8, 8]),
        "a small node": ({"pods": pile(9, 0, 9), "among": nodes(sized(8), sized(2), sized(8))}, [8, 2, 8]),
        "a large node": ({"among": nodes(sized(4), sized(64), sized(4))}, [4, 4, 4]),
        "a zone of its own": ({"among": zones("abc")}, [4, 4, 4]),
        "no requests": ({"pods": pile(6, 0, 6, requests=Resources({"pods": 1}))}, [4, 4, 4]),
        "after another Deployment": ({"pods": pile(3, 0, 3) + pile(6, 0, 6, app="api")}, [2, 2, 2]),
        "a cloud's old node": ({"second": {"labels": {"eks.amazonaws.com/nodegroup": "a"}}}, [4, 4, 4]),
        "as far as its limit allows": ({"rule": {"limits": [{"scope": "node", "max": 1, "window": "1h"}]}}, [5, 2, 5]),
    },
)
def test_a_pile_is_spread(given, expected):
    site = Evening(**given)

    moves = site.settle()

    assert site.counts("web") == expected, site.refusals
    assert not any(one.pod.endswith("'") for one in moves)


@table(
    ("given",),
    {
        "a slight imbalance": ({"pods": pile(23, 14, 23)},),
        "a node that was there to be chosen": ({"pods": pile(16, 0, 6, **NEW) + OLD_RESIDENT},),
        "two and two": ({"pods": pile(2, 0, 2)},),
        "one pod too many": ({"pods": pile(3, 0, 2)},),
        "even by size": ({"pods": pile(16, 2, 16), "among": nodes(sized(16), sized(2), sized(16))},),
        "even by number": ({"pods": pile(12, 12, 12), "among": nodes(sized(2), sized(64), sized(2))},),
        "even by zone": ({"pods": pile(3, 0, 1, 1, 1), "among": zones("abbbb")},),
        "other pods are there": ({"pods": pile(4, 0, 4) + [pod for app in "abc" for pod in pile(0, 1, app=app)]},),
        "a cordoned node": ({"second": {"cordoned": True}},),
        "a node selector": ({"pods": pile(6, 0, 6, **ON_SSD), "among": nodes(SSD, {}, SSD)},),
        "preferred nodes": ({"pods": pile(6, 0, 6, **PREFERS_SSD), "among": nodes(SSD, {}, SSD)},),
        "pods that want to be together": ({"pods": pile(6, 0, 6, **preferring(pods=[near("web")]))},),
        "Cluster Autoscaler's candidate": (
            {"second": {"taints": (Taint(DELETION_CANDIDATE, "1", "PreferNoSchedule"),)}},
        ),
        "out of the rule's scope": ({"rule": {"scope": {"namespaces": {"include": ["other"]}}}},),
    },
)
def test_nothing_is_amiss(given):
    assert Evening(**given).decide() == ()


@table(
    ("given", "words"),
    {
        "Karpenter's node": ({"second": {"labels": {NODE_POOL: "a"}}}, "an autoscaler may want to remove"),
        "a bought node": (
            {"second": {"labels": {"eks.amazonaws.com/nodegroup": "a"}, "created_at": NOW - 600}},
            "have just grown",
        ),
        "consolidation": ({"plan": {"consolidation": {"mode": "enforce"}}}, "that consolidation packs"),
        "a GPU node": ({"second": sized(8, **{"nvidia.com/gpu": 8})}, "accelerators"),
        "freed by a plan": ({"records": [make_record("x", node="n2", rule="plan", ago=2 * HOUR)]}, "made room on"),
        "the next node of an upgrade": ({"records": [make_record("x", node="n2", ago=1500, **EVENED)]}, "evened off"),
        "a broken node": ({"records": [surged(cause="not-ready", landed_on="n2", **EVENED)]}, "did not start"),
        "a drain goes on": ({"among": nodes({}, {}, {"cordoned": True}), "pods": pile(9, 0, 3)}, "n3 is cordoned"),
        "no probe": (
            {"probed": False},
            "only by surges; its replacement cannot start first: it has no readiness probe",
        ),
        "no surges": ({"eviction": {"surge": {"enabled": False}}}, "only by surges"),
        "a veto": ({"pods": pile(6, 0, 6, annotations={NO_EVICT: "true"})}, NO_EVICT),
    },
)
def test_a_lasting_obstacle_is_named_without_candidates(given, words):
    (outcome,) = Evening(**given).decide()

    assert words in outcome.proposal.refusal.message
    assert not outcome.proposal.candidates


@table(
    ("given", "words"),
    {
        "a young node": ({"second": {"ready_since": NOW - 60}}, "Ready for less than"),
        "a limit of 0": ({"eviction": {"limits": [{"scope": "node", "max": 0, "window": "1m"}]}}, "no evictions"),
        "too many records": ({"eviction": {"maxRecords": 2}, "records": [make_record("x", workload="a")]}, "half of"),
        "kept room": ({"second": sized(16), "plan": {"keepRoom": [{"requests": {"cpu": "16"}}]}}, "room is kept"),
    },
)
def test_the_verdict_refuses(given, words):
    site = Evening(**given)

    assert not site.cycle()
    assert words in site.refusals[0]


def test_an_obstacle_that_only_the_api_shows_causes_no_plain_eviction():
    (outcome,) = Evening().decide(surge_obstacle=lambda _: "a quota is used up")

    assert outcome.victim is None
    assert outcome.refused[0][1].message.endswith(
        "only by surges; its replacement cannot start first: a quota is used up"
    )


def test_one_pod_tries_the_node_before_waves_of_max_surge():
    site = Evening(pile(9, 0, 9))

    assert [len(site.cycle()) for _ in range(4)] == [1, 3, 2, 0]


@table(
    ("unavailable", "floor", "budget", "waves"),
    {
        "maxSurge": (4, 2, None, [1, 3]),
        "maxUnavailable": (2, 2, None, [1, 2]),
        "the floor": (4, 17, None, [1, 1]),
        "at the floor": (4, 18, None, [0, 0]),
        "a PDB that counts an extra pod": (4, 2, (19, 16), [1, 2]),
        "a PDB without slack": (4, 2, (18, 18), [0, 0]),
        "a shared PDB": (4, 2, (36, 35), [0, 0]),
    },
)
def test_without_a_probe_only_as_many_surge_as_may_be_unavailable(unavailable, floor, budget, waves):
    site = Evening(pile(9, 0, 9), probed=False, eviction={"minReadyReplicas": floor})
    ((ref, web),), (healthy, desired) = site.cluster.workloads.items(), budget or (0, 0)
    status = {"disruptions_allowed": healthy - desired, "healthy": healthy, "desired_healthy": desired}
    site.cluster = replace(
        site.cluster,
        workloads={ref: replace(web, strategy=Strategy(max_surge=3, max_unavailable=unavailable))},
        pdbs=(Pdb(namespace=ref.namespace, name="web", selector=of_app("web"), **status),) if budget else (),
    )

    assert [len(site.cycle()) for _ in waves] == waves


@pytest.mark.parametrize(("hours", "moves"), [(2, 0), (7, 1)])
def test_a_node_that_loses_its_pods_again_is_not_filled_for_hours(hours, moves):
    earlier = Evening()
    earlier.settle()
    site = Evening(records=[replace(one, pod_uid="gone", at=NOW - hours * HOUR) for one in earlier.moves])

    assert len(site.cycle()) == moves


def test_an_evening_leaves_limits_cool_downs_and_nodes_to_others():
    limits = [{"scope": "workload", "max": 1, "window": "10m"}, {"scope": "node", "max": 1, "window": "3m"}]
    site = Evening(eviction={"limits": limits})

    assert len(site.settle()) == 4

    context = EvictionContext(cluster=site.cluster, policy=site.policy, observing=False, records=site.records)
    assert first_refusal(make_candidate(context.view.pods_on["n1"][0]), context) is None
    assert not steered_nodes(site.records, now=context.now, avoid_source=600)


@pytest.mark.slow
def test_piles_take_turns_and_keep_theirs_while_others_come():
    def in_turn(piles, *, later=0):
        site = Evening([pod for at in range(piles) for pod in pile(3, app=f"app-{at}")], probed=False)
        site.cluster = replace(site.cluster, now=NOW + later)
        return {one.proposal.workload for one in site.decide()}

    assert all(len(in_turn(piles) & in_turn(piles + 1)) >= 9 for piles in range(20, 24))
    assert len({ref for turn in range(12) for ref in in_turn(20, later=600 * turn)}) == 20


def test_an_evening_keeps_to_a_tightened_limit_and_leaves_a_part_of_it():
    site = Evening(eviction={"limits": [{"scope": "cluster", "max": 3, "window": "24h"}]})

    assert len(site.settle()) == 2


def test_heaps_follow_the_pods_and_leave_earlier_counts_alone():
    pods = pile(3, 1, 2)
    before = Cluster(now=NOW, pods=Indexer({pod.uid: pod for pod in pods}))
    first, owner = count_heaps(before), pods[0].owner.uid
    changes = {pods[0].uid: replace(pods[0], terminating=True), pods[3].uid: None, "new": replace(pods[5], uid="new")}

    second = count_heaps(replace(before, pods=before.pods.updated(changes)))

    assert second.heaps == {("n3", owner): 3}
    assert {node: len(times) for node, times in second.arrivals.items()} == {"n1": 2, "n3": 3}
    assert first == count_heaps(replace(before, pods=dict(before.pods)))


@table(
    ("given",),
    {
        "all nodes have GPUs": ({"among": nodes(*[sized(8, **{"nvidia.com/gpu": 8})] * 3)},),
        "an evened workload is gone": ({"records": [make_record("x", workload="gone", ago=60, **EVENED)]},),
    },
)
def test_an_evening_begins_although(given):
    assert [one.destination for one in Evening(**given).cycle()] == ["n2"]


@pytest.mark.parametrize(("destination", "counts"), [("n2", [5, 1, 6]), ("gone", [5, 0, 6])])
def test_a_moving_pod_counts_on_its_destination_while_that_exists(destination, counts):
    context = make_situation(Evening().cluster, records=(make_record("web-0", destination=destination, **EVENED),))
    (web,) = context.cluster.workloads.values()

    found = ReplicaSkew(web, context.cluster.pods["uid-web-1"], context=context, occupancy=context.new_occupancy())

    assert found.counts.tolist() == counts


def test_a_move_is_no_longer_needed_once_its_workload_is_gone():
    site = Evening()
    candidate = site.decide()[0].victim.candidate
    forecast = forecast_cluster(make_situation(replace(site.cluster, workloads={}), policy=site.policy), {}, ())

    assert check_needed(candidate, forecast).check == "resolved"
    assert [one.node for one in search_destinations(candidate, forecast).ranked] == ["n2"]

"""Evening out by requests. The cases under `PEER` restate the table tests of LowNodeUtilization."""

from dataclasses import replace

import pytest

from policies.model.document import PolicyErrors
from policies.model.loading import load
from policies.values.cluster import Taint
from policies.values.evictions import Landing, Verification
from policies.values.pods import Constraints, Owner
from policies.values.resources import NodeSelectorTerm, Operator, Requirement
from tests.builders import GIB, make_node, make_pod, make_resources, residents
from tests.policies.preferring import SPOT, away_from, on_nodes, preferring
from tests.policies.rules.settling import Settling
from tests.policies.situations import CPU, make_record, make_standing

GPU = "example.com/gpu"
USUAL = {"thresholds": {"cpu": "30%", "pods": "30%"}, "targetThresholds": {"cpu": "50%", "pods": "50%"}}
BY_CPU = {"thresholds": {"cpu": "30%"}, "targetThresholds": {"cpu": "50%"}}
BY_GPU = {"thresholds": {GPU: "30%", "pods": "30%"}, "targetThresholds": {GPU: "50%", "pods": "50%"}}
IN_WEST = Constraints(node_selector=(("region", "west"),))
WEST_AFFINITY = Constraints(node_terms=(NodeSelectorTerm((Requirement("region", Operator.IN, ("west",)),)),))


def deviating(**spans):
    return {"thresholds": spans, "targetThresholds": spans, "useDeviationThresholds": True}


def pods(names, node="full", *, cpu=400, memory=0, gpus=0, **fields):
    """Return a pod for each letter, each of a workload of its own."""
    requests = make_resources(cpu=cpu, memory=memory, pods=1, **{GPU: gpus})
    return [make_pod(name, node=node, workload=name, requests=requests, **fields) for name in names]


def protected(**size):
    return [
        *pods("x", owner=Owner("DaemonSet", "agent"), **size),
        *pods("y", local_storage=("data",), **size),
        *pods("z", priority_class="system-node-critical", **size),
    ]


def nodes(*, gpus=(0, 0), **spare):
    return [
        make_node("full", pods=9, extended={GPU: gpus[0]}),
        make_node("spare", pods=10, extended={GPU: gpus[1]}, **spare),
        make_node("cordoned", pods=10, cordoned=True),
    ]


def evening(all_nodes, all_pods, rule, **more):
    return Settling(all_nodes, all_pods, {"lowNodeUtilization": rule}, **more)


def victims(*cluster, **more):
    return "".join(sorted(victim.candidate.pod.name for victim in evening(*cluster, **more).cycle()))


ONE_THERE = pods("s", "spare")
CROWDED = [*pods("abcde"), *protected(), *ONE_THERE]
PEER = {
    "only protected pods": (nodes(), [*protected(cpu=800), *ONE_THERE], USUAL, ""),
    "down to the target": (nodes(), CROWDED, USUAL, "abcd"),
    "namespace left out": (nodes(), CROWDED, USUAL | {"scope": {"namespaces": {"exclude": ["default"]}}}, ""),
    "one namespace only": (
        nodes(),
        [*pods("ab"), *pods("cde", namespace="other"), *protected(), *ONE_THERE],
        USUAL | {"scope": {"namespaces": {"include": ["default"]}}},
        "ab",
    ),
    "until the spare node is at its target": (nodes(cpu=2400), CROWDED, USUAL, "ab"),
    "low priority first": (
        nodes(),
        [*pods("abcd", priority=1000), *pods("e"), *protected(), *ONE_THERE],
        USUAL,
        "abce",
    ),
    "pods without requests first": (
        nodes(),
        [*pods("abde", cpu=0), *pods("c"), *protected(), *ONE_THERE],
        USUAL,
        "abde",
    ),
    "extended resource": (
        nodes(gpus=(8, 8)),
        [*pods("abcdef", cpu=0, gpus=1), *protected(cpu=0, gpus=1)[1:], *pods("s", "spare", cpu=0, gpus=1)],
        BY_GPU,
        "abc",
    ),
    "spare node lacks the resource": (
        nodes(gpus=(8, 0)),
        pods("abcde", cpu=0, gpus=1),
        BY_GPU,
        "",
    ),
    # The peer evicts a pod here, although it would take the other node just as far above the average.
    "one pod holds the whole excess": (
        nodes(gpus=(8, 8)),
        [*pods("a", cpu=0, gpus=7), *pods("s", "spare", cpu=0, gpus=1)],
        deviating(**{GPU: "10%"}),
        "",
    ),
    "other node is cordoned": (nodes(cordoned=True), CROWDED[:-1], USUAL, ""),
    "node selector": (
        nodes(),
        [*pods("abc"), *pods("de", constraints=IN_WEST), *protected(), *residents("spare")],
        USUAL,
        "abc",
    ),
    "node affinity": (
        nodes(),
        [*pods("abc"), *pods("de", constraints=WEST_AFFINITY), *protected(), *residents("spare")],
        USUAL,
        "abc",
    ),
    "taint": (nodes(taints=(Taint("dedicated", "db", "NoSchedule"),)), CROWDED, USUAL, ""),
    # The peer stops after two: its average counts the cordoned node, which can take no pod.
    "deviation": (nodes(), CROWDED, deviating(cpu="5%", pods="5%"), "abcd"),
    "memory is full on the spare node": (
        nodes(),
        [*pods("abcde", memory=GIB), *protected(), *pods("s", "spare", memory=8 * GIB)],
        deviating(cpu="5%", pods="5%"),
        "",
    ),
    "limit for each node": (nodes(), CROWDED, USUAL | {"limits": [{"scope": "node", "max": 2, "window": "1m"}]}, "ab"),
    "too few underused nodes": (nodes(), CROWDED, USUAL | {"numberOfNodes": 1}, ""),
    "no underused node": (nodes(), [*CROWDED, *pods("tuv", "spare")], USUAL, ""),
}


@pytest.mark.parametrize("case", PEER)
def test_peers_cases(case):
    *cluster, expected = PEER[case]

    assert victims(*cluster) == expected


def test_one_pod_that_suffices_goes_instead_of_several_and_it_is_the_smallest_such():
    crowd = [*pods("abcd", cpu=100, priority=-1), *pods("e", cpu=900), *pods("f", cpu=1500)]

    assert victims(nodes(), crowd, BY_CPU) == "e"


def test_largest_pod_goes_first_and_the_smallest_that_suffices_last():
    crowd = [*pods("a", cpu=1200), *pods("bc", cpu=900), *pods("d", cpu=500), *pods("e", cpu=100)]

    assert victims(nodes(), [*crowd, *residents("spare")], BY_CPU) == "ad"


def test_an_empty_node_gets_one_pod_at_a_time():
    assert victims(nodes(), CROWDED[:-1], USUAL) == "a"


def test_pod_that_requests_none_of_the_excess_stays():
    assert victims(nodes(), [*protected(cpu=900), *pods("ab", cpu=0)], BY_CPU) == ""


def test_terminating_pods_are_no_excess():
    assert victims(nodes(), [*pods("abcd"), *pods("efg", terminating=True)], BY_CPU) == ""


@pytest.mark.parametrize("steered", [True, False])
def test_new_node_is_filled_and_the_moves_end(steered):
    cluster = evening(nodes(), pods("abcdefgh"), BY_CPU, steered=steered)

    assert len(cluster.settle()) == 3
    assert cluster.counts() == [5, 3, 0]
    assert cluster.moves[0].reason == "pods on full request 80% of cpu (target 50%)"


def test_node_whose_pods_cannot_move_says_why():
    cluster = evening(nodes(), pods("a", cpu=3000), BY_CPU)

    assert not cluster.cycle()
    assert cluster.refusals == [
        "pods on full request 75% of cpu (target 50%), but none that would help can move to the 1 underused node"
    ]


@pytest.mark.parametrize(
    ("fields", "spare", "reason"),
    [
        ({}, {"taints": (SPOT,)}, "worse for PreferNoSchedule taints"),
        (preferring(nodes=[on_nodes("kubernetes.io/hostname", "full")]), {}, "worse for preferred node affinity"),
        (preferring(pods=[away_from("s")]), {}, "worse for preferred pod affinity"),
    ],
)
def test_no_pod_moves_against_a_preference(fields, spare, reason):
    cluster = evening(nodes(**spare), [*pods("abcdef", **fields), *ONE_THERE], BY_CPU)

    assert not cluster.cycle()
    assert reason in cluster.refusals[0]


def test_eviction_without_a_destination_does_not_apply():
    assert victims(nodes(taints=(SPOT,)), pods("abcdef"), BY_CPU, eviction={"destination": "off"}) == ""


@pytest.mark.parametrize("rule", ["buoyancy", "soft-slo", "relief", "keep-room"])
def test_node_that_was_relieved_takes_no_pod(rule):
    relief = make_record("old", node="spare", ago=20 * 3600, workload="other", rule=rule)

    assert victims(nodes(), pods("abcdef"), BY_CPU, records=[relief]) == ""


def test_pod_that_came_for_load_stays_and_another_goes():
    landed = Verification(landing=Landing.MOVED, replacement_uid="uid-a", node="full")
    moved = make_record("old", node="cordoned", ago=20 * 3600, workload="a", verification=landed)

    assert victims(nodes(), pods("abcdef"), BY_CPU, records=[moved]) == "b"


@pytest.mark.parametrize(("load", "expected"), [(0.5, "a"), (0.85, ""), (None, "")])
def test_with_signals_the_destination_is_measured_and_is_not_overloaded(load, expected):
    standings = {} if load is None else {"spare": make_standing("spare", 4 * load)}
    signals = {"resources": {"cpu": CPU}}

    assert victims(nodes(), pods("abcdef"), BY_CPU, signals=signals, standings=standings) == expected


def test_pods_of_an_unknown_scheduler_stay():
    assert victims(nodes(), [replace(pod, scheduler_name="volcano") for pod in pods("abcdef")], BY_CPU) == ""


@pytest.mark.parametrize(
    ("settings", "message"),
    [
        ("{thresholds: {cpu: 10%}}", r"expected the same resources as in thresholds \(cpu\), got cpu, memory, pods"),
        ("{thresholds: {cpu: 60%}, targetThresholds: {cpu: 40%}}", "expected at most the target, 40%, got 60%"),
        ("{thresholds: {cpus: 10%}, targetThresholds: {cpus: 40%}}", "expected cpu, memory, .* got cpus"),
        ("{thresholds: {cpu: 20}, targetThresholds: {cpu: 40%}}", "expected 0% to 100%"),
        ("{withoutDestination: true}", "moves a pod only to a better node"),
    ],
)
def test_invalid_settings_are_rejected(settings, message):
    text = f"apiVersion: bayplan.dev/v1alpha1\nkind: Policy\nrules:\n  lowNodeUtilization: {settings}\n"

    with pytest.raises(PolicyErrors, match=message):
        load(text, file="policy.yaml")

"""Which nodes a move keeps off, for its intent and after earlier moves."""

import math
from dataclasses import replace

import pytest

from policies.eviction.ended_reasons import has_reason_ended
from policies.eviction.forecast import forecast_cluster
from policies.eviction.verdict.destinations import Destination
from policies.eviction.verdict.intents import Intent, Nodes
from policies.eviction.verdict.moved_in_vain import promising_destinations
from policies.eviction.verdict.nodes import allowed_nodes, closed_nodes
from policies.values.evictions import Landing
from policies.values.pods import Constraints, Phase, PodTerm
from policies.values.signals import Confidence
from tests.builders import HOUR, NOW
from tests.policies.drains.cases import SIBLING
from tests.policies.eviction.scenes import REFUSED, RESTARTED, RETURNED, SHAPE, assert_says, cases, scene, victim
from tests.policies.feasibility.places import HOST, labelled
from tests.policies.rules.repair.repairs import evenly
from tests.policies.situations import make_record, make_standing, make_standings

CROWDED = {"node.cpu": 1.1, "pod.cpu": 0.3}
KEPT = {
    "policy": {"plan": {"keepRoom": [{"requests": {"cpu": "5"}}]}},
    "nodes": {"n3": {"cpu": 5250}},
}


def left(**record):
    return {"records": [make_record(node="n3", **record)]}


def vain(pod="web-9", **changes):
    return make_record(pod, **RETURNED | changes)


@pytest.mark.parametrize(
    ("kind", "given", "closed"),
    [
        (Nodes.RELIEVED, left(rule="memory", ago=899), True),
        (Nodes.RELIEVED, left(rule="memory", ago=900), False),
        (Nodes.RELIEVED, left(rule="memory", **REFUSED), False),
        (Nodes.LEFT_LATELY, left(replacement="web-0", ago=HOUR - 1), True),
        (Nodes.LEFT_LATELY, left(replacement="web-0", ago=HOUR), False),
        (Nodes.LEFT_LATELY, left(replacement="web-0", **RESTARTED), False),
        (Nodes.LEFT_LATELY, left(replacement="web-0", evidence=CROWDED), False),
        (Nodes.LEFT_LATELY, left(replacement="web-0", evidence=CROWDED | {"pod.cpu": 1.0}), True),
        (Nodes.LEFT_LATELY, left(replacement="web-0", evidence=CROWDED | {"correction": 1.0}), True),
        (Nodes.LEFT_LATELY, left(replacement="web-0", evidence={"sufferer.uid-gone": 1.0}), False),
        (Nodes.RELIEVED, left(rule="memory", evidence=CROWDED), False),
        (Nodes.STEERED, left(), True),
        (Nodes.KEPT_ROOM, KEPT | {"victims": [victim(pod={"cpu": 151})]}, True),
        (Nodes.KEPT_ROOM, KEPT | {"victims": [victim(pod={"cpu": 50})]}, False),
        (Nodes.KEPT_ROOM, KEPT | {"victims": [victim(pod={"cpu": 151, "node": "n3"}, to="n2")]}, False),
    ],
)
def test_check_closes_its_node_unless_that_is_a_last_resort(kind, given, closed):
    candidate, context = scene(given)
    forecast, intent = forecast_cluster(context, {}, ()), Intent(ignores=~kind)

    assert any(one.rows.any() for one in closed_nodes(candidate.pod, intent, forecast)) is closed
    assert list(allowed_nodes(intent, forecast)(candidate.pod)) == [True, True, not closed]
    assert allowed_nodes(intent, forecast)(None).all() == (not closed or kind is not Nodes.RELIEVED)
    assert allowed_nodes(replace(intent, last_resort=kind), forecast)(candidate.pod).all()


@pytest.mark.parametrize(
    ("later", "closed"),
    [({}, True), ({"phase": Phase.SUCCEEDED}, True), ({"static": True}, False)],
    ids=["a successor", "a finished job", "the node's own pod"],
)
def test_ban_outlasts_the_crowding_pods_unless_the_node_is_emptied(later, closed):
    candidate, context = scene(left(replacement="web-0", evidence=CROWDED))
    pod = replace(candidate.pod, name="job", uid="uid-job", node="n3", bound_at=NOW, **later)
    cluster = replace(context.cluster, pods={**context.cluster.pods, pod.uid: pod})

    assert has_reason_ended(make_record(node="n3", evidence=CROWDED), replace(context, cluster=cluster)) is not closed


@pytest.mark.parametrize(
    ("demand", "needs_signals", "given", "allowed"),
    [
        ({"n2": 1}, False, {}, 1),
        ({}, False, {}, 3),
        ({}, True, {}, 0),
        ({}, True, {"policy": {"signals": {"resources": None}}}, 3),
    ],
)
def test_unmeasured_nodes_are_closed_once_signals_matter(demand, needs_signals, given, allowed):
    forecast = forecast_cluster(scene(given)[1], make_standings(**demand), ())

    assert allowed_nodes(Intent(needs_signals=needs_signals), forecast)(None).sum() == allowed


TRIED_AGAIN = (Destination("n2", 0.4),)
MANY = tuple("abcdefghijklmnopqrst")


@cases(
    {
        "newest is named": ({"records": [vain("a", ago=9), vain("b", ago=99)]}, "default/a was moved"),
        "three tried": ({"records": [vain(alternatives=("n2", "a", "b"))]}, "n2, a, b appears"),
        "four tried": ({"records": [vain(alternatives=("n2", "a", "b", "c"))]}, "n2, a, b and 1 more appears"),
        "no destination needed": ({"records": [vain()], "eviction": {"destination": "off"}}, TRIED_AGAIN),
        "headroom was unknown": ({"records": [vain(evidence=SHAPE)]}, TRIED_AGAIN),
        "off another node": ({"records": [vain(node="n3")]}, TRIED_AGAIN),
        "refused": ({"records": [vain(**REFUSED)]}, TRIED_AGAIN),
        "not landed yet": ({"records": [vain(landing=Landing.PENDING, replacement="web-0")]}, TRIED_AGAIN),
        "helped since": ({"records": [vain(), make_record("a", landing=Landing.MOVED)]}, TRIED_AGAIN),
        "helped elsewhere": ({"records": [vain(), make_record("a", landing=Landing.MOVED, node="n3")]}, "came back"),
        "two moves ago": (
            {"records": [vain(node="n3", replacement="a"), vain("a", alternatives=("n1",), replacement="web-0")]},
            "came back",
        ),
        "node is as old as the move": (
            {"records": [vain(alternatives=MANY)], "nodes": {"n2": {"created_at": NOW - HOUR}}},
            "came back",
        ),
        "node is unknown": ({"records": [vain(alternatives=MANY)], "cluster": {"nodes": {}}}, "came back"),
    }
)
def test_move_in_vain(given, expected):
    candidate, context = scene(given)

    assert_says(promising_destinations(candidate, context, TRIED_AGAIN), expected)


@pytest.mark.parametrize("enabled", [True, False])
@pytest.mark.parametrize(
    ("rule", "constraints", "allowed"),
    [
        (
            "podAffinity",
            Constraints(affinity=(PodTerm(HOST, labelled(app="web"), frozenset({"default"})),)),
            [True, False],
        ),
        ("topologySpread", Constraints(spread=(evenly(HOST),)), [False, True]),
    ],
)
def test_move_causes_no_work_for_an_enabled_rule(rule, constraints, allowed, enabled):
    given = {
        "pod": {"constraints": constraints},
        "others": [SIBLING],
        "policy": {"rules": {rule: {"enabled": enabled}}},
    }
    candidate, context = scene(given)

    found = allowed_nodes(Intent(), forecast_cluster(context, {}, ()))(candidate.pod)

    assert list(found[1:]) == (allowed if enabled else [True, True])


@cases(
    {
        "two have it": ([{"cpu": 0.2}, {"cpu": 0.2}, {"io": 0.2}], [True, True, False]),
        "none has it": ([{"io": 0.2}] * 3, [True] * 3),
        "none has a value": ([{"cpu": math.nan, "io": 0.2}] * 3, [True] * 3),
    }
)
def test_where_no_node_is_fully_measured_those_that_lack_the_cpu_of_others_are_closed(given, expected):
    standings = {
        node: make_standing(node, 1, scores=scores, confidence=Confidence.PARTIAL)
        for node, scores in zip(("n1", "n2", "n3"), given, strict=True)
    }
    forecast = forecast_cluster(scene({})[1], standings, ())

    assert list(allowed_nodes(Intent(), forecast)(None)) == expected
    assert allowed_nodes(Intent(ignores=Nodes.UNMEASURED), forecast)(None).all()

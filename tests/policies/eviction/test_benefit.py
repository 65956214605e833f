"""A move is judged against leaving the pod where it was."""

from dataclasses import replace

import pytest

from policies.eviction.benefit import MeasuredUse, describe_benefit, describe_effect, judge_moves, unjudged, verdict_of
from policies.eviction.checks import history
from policies.values.evictions import Benefit, Landing, RecordState, Verdict
from policies.values.resources import Resources
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.descheduler.builders import make_policy
from tests.descheduler.site import CPU
from tests.policies.situations import make_record

POLICY = make_policy(signals={"resources": {"cpu": CPU, "memory": CPU | {"rateWindow": "0s"}}})
NODES = [make_node("n1"), make_node("n2"), make_node("n3")]
WATCHED = Benefit(seconds=3300.0, at=NOW - 300)


def move(name="a", *, ago=100.0, **changes):
    given = {"before": {"headroom": -0.1}, "evidence": {"node.cpu": 1.1}, "landed_on": "n2", "landing": Landing.MOVED}
    return make_record(f"old-{name}", ago=ago, ready_ago=ago, replacement=name, **(given | changes))


def judged(*moves, pods, resource="cpu", nodes=NODES, **use):
    cluster = make_cluster(nodes, [make_pod(name) for name in "ab"])
    measured = {resource: MeasuredUse(nodes=use, pods={f"uid-{name}": score for name, score in pods.items()})}
    waiting = unjudged(moves, now=NOW, settled_after=60)
    return [benefit for _, benefit in judge_moves(waiting, measured, cluster=cluster, policy=POLICY)]


def test_overload_that_the_source_would_have_is_removed():
    (benefit,) = judged(move(), pods={"a": 0.3}, n1=0.8, n2=0.5)

    assert benefit == Benefit(verdict=Verdict.HELPED, removed={"cpu": 20.0}, seconds=100.0, at=NOW)
    assert describe_benefit(benefit) == "lowered CPU overload over 100 s (an estimate)"
    assert describe_benefit(replace(benefit, removed={"cpu": 1.0, "memory": -180.0}, seconds=3600)) == (
        "lowered CPU overload and raised memory overload over 1 h (an estimate)"
    )


@pytest.mark.parametrize(
    ("resource", "after", "words"),
    [
        ("cpu", {"headroom": 0.3, "source.headroom": 0.48}, "n1's highest load went from 153% to 52%"),
        ("cpu", {"headroom": 0.3}, "n1's highest load went from 153% to 70% or less"),
        ("cpu", {"headroom": -0.6, "source.headroom": -0.6}, "lowered CPU overload over 10 min (an estimate)"),
        ("cpu", {}, "lowered CPU overload over 10 min (an estimate)"),
        ("memory", {"headroom": 0.3, "source.headroom": 0.48}, "lowered memory overload over 10 min (an estimate)"),
    ],
)
def test_a_move_that_helped_gives_the_load_before_and_after_if_it_fell(resource, after, words):
    record = move(before={"headroom": -0.53}, evidence={f"node.{resource}": 1.53})
    record = replace(record, verification=replace(record.verification, after=after))
    benefit = Benefit(verdict=Verdict.HELPED, removed={resource: 60.0}, seconds=600.0)

    assert describe_effect(record, benefit) == words


@pytest.mark.parametrize(
    ("resource", "pod", "source", "verdict"),
    [
        pytest.param("cpu", 0.03, 1.0, Verdict.IN_VAIN, id="the node stays full"),
        pytest.param("cpu", 0.03, 0.89, Verdict.HELPED, id="the node cools"),
        pytest.param("cpu", 0.3, 1.0, Verdict.HELPED, id="a large pod"),
        pytest.param("memory", 0.03, 1.0, Verdict.HELPED, id="memory"),
    ],
)
def test_a_small_pod_helps_only_if_its_node_is_no_longer_full(resource, pod, source, verdict):
    record = move(ago=3600, benefit=WATCHED, evidence={f"node.{resource}": 1.35})

    (benefit,) = judged(record, pods={"a": pod}, resource=resource, n1=source, n2=0.5)

    assert benefit.verdict is verdict


def test_a_node_that_cooled_by_itself_is_no_credit_to_the_move():
    record = move(ago=3600, benefit=WATCHED, after={"headroom": 0.5})

    (benefit,) = judged(record, pods={"a": 0.3}, n1=0.3, n2=0.5)

    assert (benefit.verdict, benefit.final) == (Verdict.IN_VAIN, True)
    assert history.is_unhelpful(replace(record, verification=replace(record.verification, benefit=benefit)))


def test_overload_that_the_move_brought_to_the_destination_counts_against_it():
    (benefit,) = judged(move(), pods={"a": 0.3}, n1=0.65, n2=1.0)

    assert (benefit.verdict, benefit.removed) == (Verdict.UNKNOWN, {"cpu": -5.0})


@pytest.mark.parametrize(("pods", "use"), [({}, {"n1": 0.3, "n2": 0.5}), ({"a": 0.3}, {"n1": 0.3}), ({"a": 0.3}, {})])
def test_a_move_with_missing_values_neither_helped_nor_was_in_vain(pods, use):
    (benefit,) = judged(move(ago=3600), pods=pods, **use)

    assert benefit == Benefit(verdict=Verdict.UNKNOWN, at=NOW, final=True)


def test_two_moves_off_one_node_add_up_to_their_joint_effect():
    newer, older = judged(
        move("a"), move("b", ago=200, landed_on="n3"), pods={"a": 0.1, "b": 0.1}, n1=0.85, n2=0.5, n3=0.5
    )

    assert (newer.removed["cpu"] / 100, older.removed["cpu"] / 200) == pytest.approx((0.05, 0.1))


def test_a_move_that_only_made_room_shares_the_benefit_of_its_plan():
    plan = {"rule": "relief", "before": {}, "evidence": {}}
    moves = move("a", **plan), move("b", node="n2", landed_on="n3", **plan)

    found = judged(*moves, pods={"a": 0.3, "b": 0.2}, n1=0.8, n2=0.8, n3=0.5)

    assert [benefit.removed for benefit in found] == [{"cpu": 10.0}] * 2


def test_the_two_moves_of_an_exchange_share_its_benefit():
    relief = {"rule": "relief", "evidence": {"node.cpu": 1.1}}
    moves = move("a", **relief), move("b", node="n2", landed_on="n1", **relief)

    found = judged(*moves, pods={"a": 0.4, "b": 0.1}, n1=0.8, n2=0.85)

    assert [benefit.removed for benefit in found] == [{"cpu": 10.0}] * 2


def test_use_is_put_back_at_the_size_of_the_source():
    large = replace(NODES[1], allocatable=Resources({"cpu": 2 * NODES[0].allocatable["cpu"]}))

    (benefit,) = judged(move(), pods={"a": 0.15}, nodes=[NODES[0], large], n1=0.8, n2=0.5)

    assert benefit.removed == {"cpu": 20.0}


def test_the_memory_of_the_old_pod_is_put_back_while_the_replacement_is_small():
    record = move(evidence={"node.memory": 1.1, "pod.memory": 0.3})

    (benefit,) = judged(record, pods={"a": 0.05}, resource="memory", n1=0.8, n2=0.5)

    assert benefit.removed == {"memory": 20.0}


def test_a_node_that_pressure_overloaded_would_be_overloaded_at_the_same_use():
    (benefit,) = judged(move(evidence={"node.cpu": 1.1, "pressure": 0.3}), pods={"a": 0.3}, n1=0.5, n2=0.5)

    assert benefit.verdict is Verdict.HELPED


@pytest.mark.parametrize(
    ("slack", "verdict"), [({"slack": 0.2}, "Helped"), ({"slack": -0.5}, "InVain"), ({}, "Unknown")]
)
def test_a_move_for_an_objective_is_judged_by_its_slack(slack, verdict):
    record = move(ago=3600, benefit=WATCHED, before={"headroom": 0.2, "slack": -0.5}, after={"headroom": 0.4} | slack)

    assert judged(record, pods={"a": 0.1}, n1=0.6, n2=0.5)[0].verdict == verdict


@pytest.mark.parametrize(
    ("changes", "verdict"),
    [
        ({"landing": Landing.RETURNED}, "InVain"),
        ({"evidence": {"node.llc": 1.1, "node.cpu": 0.5}, "after": {"headroom": 0.3}}, "Helped"),
        ({"evidence": {"node.llc": 1.1, "node.cpu": 0.5}, "after": {"headroom": -0.1}}, "InVain"),
    ],
)
def test_without_use_to_put_back_the_verdict_is_final_at_once(changes, verdict):
    (benefit,) = judged(move(**changes), pods={"a": 0.3}, n1=0.8, n2=0.5)

    assert (benefit.verdict, benefit.final, benefit.removed) == (verdict, True, {})


@pytest.mark.parametrize("rule", ["soft-slo", "buoyancy"])
def test_a_cured_latency_is_described_as_such_under_any_rule(rule):
    record = replace(move(before={"headroom": 0.2, "slack": -0.5}, after={"slack": 0.2}), rule=rule)

    (benefit,) = judged(record, pods={"a": 0.1}, n1=0.6, n2=0.5)

    assert describe_effect(record, benefit) == "the service met its objective after the move"


def test_judging_ends_with_the_replacement():
    (benefit,) = judged(move("gone", ago=700, benefit=Benefit(seconds=400.0, at=NOW - 300)), pods={}, n1=0.8, n2=0.5)

    assert (benefit.verdict, benefit.final) == (Verdict.UNKNOWN, True)


@pytest.mark.parametrize(
    "changes",
    [
        {"ago": 30},
        {"ago": 9000},
        {"benefit": Benefit(at=NOW)},
        {"benefit": Benefit(final=True)},
        {"state": RecordState.OBSERVED},
        {"landing": Landing.SCALED_DOWN},
        {"rule": "plan", "before": {}},
    ],
)
def test_only_settled_moves_for_load_are_sampled_and_only_when_due(changes):
    assert judged(move(**changes), pods={"a": 0.3}, n1=0.8, n2=0.5) == []


def test_a_move_that_helped_but_left_its_nodes_no_better_still_backs_off():
    record = move(after={"headroom": -0.1}, benefit=Benefit(verdict=Verdict.HELPED))

    assert verdict_of(record) is Verdict.HELPED
    assert history.is_unhelpful(record)
    assert not history.helped(record)


@pytest.mark.parametrize("rule", ["soft-slo", "objectives"])
@pytest.mark.parametrize(("slack", "verdict"), [(-9.9, Verdict.IN_VAIN), (-0.1, Verdict.IN_VAIN), (0, Verdict.HELPED)])
def test_a_move_for_an_objective_has_helped_only_if_the_service_is_within_it(rule, slack, verdict):
    record = replace(move(ago=3600, benefit=WATCHED, before={"slack": -10.1}, after={"slack": slack}), rule=rule)
    record = record.noting(for_services={"web": 1} if rule == "objectives" else None)

    (benefit,) = judged(record, pods={"a": 0.3}, n1=0.8, n2=0.5)

    assert benefit.verdict is verdict


@pytest.mark.parametrize(("headroom", "verdict"), [(0.2, Verdict.IN_VAIN), (0.5, Verdict.UNKNOWN)])
def test_soft_slo_backs_off_by_headroom_if_the_replacement_has_no_slack(headroom, verdict):
    record = replace(move(before={"slack": -1.0, "headroom": 0.2}, after={"headroom": headroom}), rule="soft-slo")

    assert verdict_of(record) is verdict
    assert history.is_unhelpful(record) == (verdict is Verdict.IN_VAIN)

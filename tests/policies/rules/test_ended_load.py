"""Which newest samples call a move off."""

from dataclasses import replace

import pytest

from policies.rules.ended_load import without_ended_load
from policies.rules.load import saturated_nodes
from policies.rules.objectives import soft_slo
from sources.signals.queries import newest_queries
from tests.builders import make_pod
from tests.policies.buoyancy.histories import make_grid, make_history
from tests.policies.rules.objectives.breaches import breached
from tests.policies.rules.worlds import Given, checks, make_policy, steady, victims

CASES = {
    "ended": ([1.2, 1.2, 0.5], True),
    "barely": ([1.2, 1.2, 0.98], True),
    "lasting": ([1.2, 0.5, 1.05], False),
    "missing": ([1.2, 0.5, None], False),
    "noise": ([1.1, 0.97, 1.1, 0.99, 1.1, 0.96], False),
    "ended after noise": ([1.1, 0.97, 1.1, 0.99, 1.1, 0.5], True),
    "swinging": ([1.6, 0.5] * 3, False),
    "ended after swinging": ([*[1.6, 0.5] * 3, 0.5], True),
    "ended for the third time": ([*[*steady(0.5, 8), 1.2] * 2, 0.5], True),
    "always below the rate": ([0.9, 0.5] * 5, False),
}


def confirmed(proposals, analysis, node, scores):
    return [*without_ended_load(proposals, analysis, {node: make_history({"cpu": make_grid({node: scores})})})]


@pytest.mark.parametrize(("scores", "ended"), CASES.values(), ids=CASES)
def test_only_a_new_dip_calls_a_move_off(scores, ended):
    world = Given(scores={"cpu": {"n1": steady(1.1)}}, use={"cpu": {"web": 2.0}}, pods=[make_pod("web")]).world()

    (proposal,) = confirmed(saturated_nodes.propose(world), world, "n1", scores)

    assert (checks([proposal]), bool(proposal.candidates)) == (["load-ended"] * ended, not ended)


@pytest.mark.parametrize(("score", "refused"), [(0.8, []), (0.3, ["load-ended"])])
def test_a_move_for_an_objective_is_called_off_once_its_node_has_room(score, refused):
    world = breached().world()

    assert checks(confirmed(soft_slo.propose(world), world, "n0", [0.9, score])) == refused


@pytest.mark.parametrize(
    ("query", "newest"),
    [
        ('rate (a{b="rate("}[1m]) or deriv(a_total[1m])', 'irate (a{b="rate("}[1m]) or irate(a_total[1m])'),
        ("irate(a[1m]) + deriv(gauge[1m]) + node:cpu:rate", None),
    ],
)
def test_only_rates_of_counters_have_newest_samples(query, newest):
    assert newest_queries(make_policy("cpu", signal={"node": query}), "cpu").get("cpu.node") == newest


def test_the_candidates_on_other_nodes_stay_when_one_nodes_load_ends():
    scores, pods = {"n1": steady(1.1), "n2": steady(1.1)}, [make_pod("a"), make_pod("b", node="n2")]
    world = Given(scores={"cpu": scores}, use={"cpu": {"a": 2.0, "b": 2.0}}, pods=pods).world()
    first, second = saturated_nodes.propose(world)

    found = confirmed([replace(first, candidates=first.candidates + second.candidates)], world, "n1", [1.2, 0.5])

    assert (victims(found), checks(found)) == ([["b"]], ["load-ended"])

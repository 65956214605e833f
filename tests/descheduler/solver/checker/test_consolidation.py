"""The checker judges whole nodes, every step, and the cluster once the emptied nodes are gone."""

import random
from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.solver.checker.consolidation import check_consolidation
from descheduler.solver.consolidation.problem import Margin, Move
from descheduler.solver.problem import Budget, HostPortConflict, PodAffinity, PodAntiAffinity, Spread
from tests.descheduler.solver.consolidation import brute_force
from tests.descheduler.solver.consolidation.clusters import cluster

HOSTS = (0, 1, 2)
ONES = ([1], [1], [1])


def check(consolidation, nodes, *moves):
    return [str(each) for each in check_consolidation(consolidation, nodes, [Move(*move, 0) for move in moves])]


def three(**constraints):
    return cluster(*ONES, constraints={kind: (one,) for kind, one in constraints.items()})


def spread(**changes):
    defaults = {"carriers": HOSTS, "counted": HOSTS, "domains": HOSTS, "least_over": HOSTS, "max_skew": 2}
    return three(spreads=Spread(name="even", **(defaults | changes)))


def margin(share, **changes):
    return cluster(*ONES, margins=(Margin(resource=0, share=Fraction(share), sites=HOSTS, **changes),))


@pytest.mark.parametrize(
    ("consolidation", "message"),
    [
        (cluster(*ONES, weights={1: 1}), "node: the plan: expected nodes that may be emptied"),
        (cluster([1, 1], [1]), "node: n0: expected all 2 pods to leave, got 1"),
        (cluster(*ONES, closed=frozenset({1})), "node: n1: expected no pods to arrive on a closed node"),
        (cluster(*ONES, max_nodes=0), "node: the plan: expected at most 0 nodes, got 1"),
        (cluster([2], [9]), "capacity: p0 to n1: expected enough free cpu at this step, got 1 too little"),
        (cluster(*ONES, sites={1: {"accepts": False}}), "eligibility: p0 to n1"),
        (three(eligibility=(0, 2)), "eligibility: p0 to n1"),
        (three(budgets=Budget(name="pdb", members=(0,), allowed=0)), "budget: pdb: expected at most 0 moves, got 1"),
        (three(exclusives=HostPortConflict(name="port", members=(0, 1))), "separation: p0 to n1"),
        (three(separations=PodAntiAffinity(name="a", carriers=(1,), others=(0,), domains=HOSTS)), "separation: p0"),
        (three(attractions=PodAffinity(name="a", carriers=(0,), matching=(2,), domains=HOSTS)), "attraction: p0"),
        (
            three(attractions=PodAffinity(name="a", carriers=(2,), matching=(0,), domains=(0, 1, 0))),
            "attraction: a: p2: expected it to keep a match",
        ),
        (spread(max_skew=1), "spread: p0 to n1: expected a skew of at most 1 in even, got 2"),
        (spread(min_domains=3), "spread: even: expected 3 domains to remain, got 2"),
        (margin("0.9"), "margin: cpu: expected 90% to stay unrequested, got 1 too little"),
    ],
)
def test_each_rule_is_reported(consolidation, message):
    (violation,) = check(consolidation, [0], (0, 1))

    assert violation.startswith(message)
    assert check(consolidation, []) == []


@pytest.mark.parametrize("consolidation", [spread(), spread(min_domains=2), margin("0.85"), margin("0.9", credit=1)])
def test_a_plan_at_the_limit_is_valid(consolidation):
    assert check(consolidation, [0], (0, 1)) == []


def test_room_must_be_free_before_a_pod_arrives():
    consolidation = cluster([5], [4, 3], [7])

    assert check(consolidation, [0], (2, 2), (0, 1)) == []
    assert len(check(consolidation, [0], (0, 1), (2, 2))) == 1


def test_a_node_that_stays_gives_up_three_pods_at_most():
    consolidation, moves = cluster([1, 1, 1, 1, 1], []), [(pod, 1) for pod in range(4)]

    assert check(consolidation, [], *moves[:3]) == []
    assert check(consolidation, [], *moves) == ["node: n0: expected at most 3 pods to leave, got 4"]


@pytest.mark.parametrize("moves", [[(0, 1), (0, 2)], [(0, 0)], [(3, 1)], [(0, -1)]])
def test_a_pod_moves_once_to_another_known_node(moves):
    (violation,) = check(cluster(*ONES), [0], *moves)

    assert violation.startswith("step: ")


@given(st.integers(0, 10**6))
def test_the_checker_agrees_with_the_rules_written_out(seed):
    for attempt in range(40):
        consolidation, chance = brute_force.random_problem(seed + attempt), random.Random(seed + attempt)
        problem = consolidation.problem
        nodes = [node for node in consolidation.weights if chance.random() < 0.3][: len(problem.sites) - 2]
        places, moves, valid = [item.node for item in problem.items], [], True
        for pod in chance.sample(range(len(places)), len(places)):
            if places[pod] in nodes or chance.random() < 0.15:
                others = [node for node in range(len(problem.sites)) if node not in {*nodes, places[pod]}]
                places[pod] = chance.choice(others)
                moves.append((pod, places[pod]))
                valid &= brute_force.may_arrive(problem, places, pod)

        assert (not check(consolidation, nodes, *moves)) == (
            valid and brute_force.may_end(consolidation, places, nodes)
        )

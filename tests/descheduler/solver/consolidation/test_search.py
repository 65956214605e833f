"""What the search for a consolidation finds, and what it says about the rest."""

import random
import subprocess
import sys
import threading
from contextlib import closing
from dataclasses import replace
from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bench.placements import thinned
from descheduler.solver.checker.consolidation import check_consolidation
from descheduler.solver.consolidation import stages
from descheduler.solver.consolidation.heuristic import HeuristicSearch
from descheduler.solver.consolidation.problem import Consolidation, Margin, Move, Obstacle, ObstacleKind
from descheduler.solver.consolidation.solving import consolidate
from descheduler.solver.opening import GuardedSolver
from descheduler.solver.problem import Budget, PodAffinity, PodAntiAffinity, Spread
from descheduler.solver.solution import Options
from descheduler.solver.worker import ResidentSolver
from tests.descheduler.solver.consolidation import brute_force
from tests.descheduler.solver.consolidation.clusters import cluster, solve

HOSTS = (0, 1, 2)
HALVES = cluster([5], [2, 3], [5], [1, 2, 2])


@pytest.fixture
def heuristic(monkeypatch):
    monkeypatch.setattr(stages, "_search_type", lambda: HeuristicSearch)


def machines(hosts, seed):
    """Return nearly full hosts of 88 cores with pods of a few sizes, which leave gaps that no one pod can use."""
    chance, nodes = random.Random(seed), []
    for _ in range(hosts):
        pods = []
        while sum(pods) < 72:
            pods += [size for size in [chance.choice([2, 4, 4, 8, 16, 32, 64])] if sum(pods) + size <= 88]
        nodes.append(pods)
    return cluster(*nodes, room=88)


def assert_sound(consolidation, answer):
    """Compare an answer and its bounds with every valid plan, and return whether it is the best."""
    scores = brute_force.valid_scores(consolidation)
    score = (len(consolidation.closed.intersection(answer.nodes)), answer.weight, -answer.cost)
    rivals = [each for each in scores if each[0] >= score[0]]
    assert (*score, len(answer.nodes)) in scores
    assert all(weight <= answer.weight_bound and nodes <= answer.nodes_bound for _, weight, _, nodes in rivals)
    assert all(-each[2] >= answer.cost_bound for each in rivals if each[1] >= answer.weight)
    assert score == max(scores)[:3] or not answer.proven
    return score == max(scores)[:3]


@pytest.mark.slow
@given(st.integers(0, 10**6))
def test_answers_and_bounds_hold_against_brute_force(seed):
    for consolidation in map(brute_force.random_problem, range(seed, seed + 2)):
        assert_sound(consolidation, solve(consolidation))


@pytest.mark.slow
@given(st.integers(0, 10**6))
def test_the_heuristic_alone_holds_against_brute_force(seed):
    consolidation = brute_force.random_problem(seed)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(stages, "_search_type", lambda: HeuristicSearch)
        assert_sound(consolidation, solve(consolidation))


@pytest.mark.parametrize("seed", range(12))
def test_tiny_problems_get_the_optimum(seed):
    consolidation = brute_force.random_problem(seed)

    assert assert_sound(consolidation, solve(consolidation))


def test_the_most_nodes_go_with_the_fewest_moves():
    answer = solve(HALVES)

    assert (answer.nodes, answer.cost, answer.cost_bound, answer.nodes_bound, answer.proven) == ((0, 2), 2, 2, 2, True)
    assert sorted(answer.assignment(HALVES.problem)) == [1, 1, 1, 3, 3, 3, 3]


def test_one_dear_node_goes_before_two_cheap_ones():
    answer = solve(
        cluster(
            [2],
            [2],
            [2, 2],
            [6],
            sites={0: {"room": (2, 9, 9)}, 1: {"room": (2, 9, 9)}, 2: {"room": (4, 9, 9)}},
            weights={0: 2, 1: 2, 2: 5},
        )
    )

    assert (answer.nodes, answer.weight, answer.weight_bound) == ((2,), 5, 5)


def test_a_count_can_be_asked_for():
    answer = solve(replace(HALVES, max_nodes=1))

    assert (len(answer.nodes), answer.cost, answer.proven) == (1, 1, True)
    assert {obstacle.kind for obstacle in answer.obstacles.values()} == {ObstacleKind.MAX_NODES}


def test_a_closed_node_goes_first_whatever_it_costs():
    assert solve(replace(HALVES, closed=frozenset({3}))).nodes[0] == 3


def test_a_closed_node_that_cannot_be_emptied_stays_and_takes_nothing():
    answer = solve(
        cluster(
            [7],
            [2],
            [6],
            [4],
            sites={1: {"room": (2, 9, 9)}},
            weights={0: 1, 1: 1},
            closed=frozenset({0}),
            max_departures=0,
        )
    )

    assert (answer.nodes, answer.obstacles) == ((1,), {0: Obstacle(ObstacleKind.NO_ROOM, 0)})
    assert answer.moves[0].site != 0


def test_room_is_made_before_it_is_needed():
    assert solve(cluster([5], [4, 3], [7], weights={0: 1})).moves == (Move(2, 2, 0), Move(0, 1, 0))


def test_nodes_do_not_swap_pods():
    # The 2 would fit once a 5 and a 4 had changed places, but neither can go first.
    assert solve(cluster([2], [5, 4], [4, 5], weights={0: 1})).nodes == ()


def test_daemonsets_go_with_their_node():
    sites = {node: {"room": (7, 100, 110), "allocatable": (10, 100, 110)} for node in (0, 1)}
    margins = (Margin(resource=0, share=Fraction(1, 10), sites=(0, 1)),)

    assert len(solve(cluster([3], [3], sites=sites, margins=margins)).nodes) == 1
    assert solve(cluster([3], [4], sites=sites, margins=margins)).obstacles[0] == Obstacle(
        ObstacleKind.MARGIN, name="cpu"
    )


def test_pods_leave_a_pool_whose_margin_is_short():
    answer = solve(
        cluster([3], [6], [1], weights={0: 1}, margins=(Margin(resource=0, share=Fraction(1, 4), sites=(0, 1)),))
    )

    assert answer.moves == (Move(0, 2, 0),)


@pytest.mark.parametrize(
    ("kind", "constraint", "obstacle"),
    [
        ("eligibility", (0,), Obstacle(ObstacleKind.NO_DESTINATION, 0)),
        ("budgets", Budget(name="c", members=(0,), allowed=0), Obstacle(ObstacleKind.BUDGET, 0, "c")),
        (
            "separations",
            PodAntiAffinity(name="c", carriers=HOSTS, others=HOSTS, domains=HOSTS),
            Obstacle(ObstacleKind.CONSTRAINT, 0, "c"),
        ),
        (
            "spreads",
            Spread(name="c", carriers=HOSTS, counted=HOSTS, domains=HOSTS, least_over=HOSTS, max_skew=1),
            Obstacle(ObstacleKind.CONSTRAINT, 0, "c"),
        ),
        (
            "spreads",
            Spread(name="c", carriers=HOSTS, counted=HOSTS, domains=HOSTS, least_over=HOSTS, max_skew=2, min_domains=3),
            Obstacle(ObstacleKind.CONSTRAINT, name="c"),
        ),
    ],
)
def test_a_node_that_stays_has_a_reason(kind, constraint, obstacle):
    assert solve(cluster([1], [1], [1], weights={0: 1}, constraints={kind: (constraint,)})).obstacles == {0: obstacle}


def test_a_pod_that_stays_keeps_its_match():
    near = PodAffinity(name="near", carriers=(1,), matching=(0,), domains=(0, 0, 1))
    answer = solve(cluster([3], [8], [3], weights={0: 1}, constraints={"attractions": (near,)}))

    assert answer.obstacles == {0: Obstacle(ObstacleKind.CONSTRAINT, 0, "near")}


def test_pods_with_affinity_follow_their_match():
    near = PodAffinity(name="near", carriers=(0,), matching=(1,), domains=HOSTS)
    answer = solve(cluster([3, 1], [8], [3], weights={0: 1}, constraints={"attractions": (near,)}))

    assert answer.moves == (Move(1, 2, 0), Move(0, 2, 0))


@pytest.mark.slow
def test_patterns_reach_the_bound_in_a_full_cluster():
    answer = solve(machines(80, seed=1), deterministic=0.6)

    assert len(answer.nodes) == answer.nodes_bound > 5
    assert "patterns" in answer.timings


@pytest.mark.slow
@given(st.integers(0, 10**6), st.sampled_from([0, 10]))
def test_the_first_nodes_of_a_constrained_plan_can_go_alone(seed, margin):
    consolidation = thinned.ordinary(6, seed=seed, margin=Fraction(margin, 100))
    answer = solve(consolidation, deterministic=0.02)
    first = answer.nodes[: len(answer.nodes) // 2]

    violations = check_consolidation(consolidation, first, [move for move in answer.moves if move.serves in first])

    assert {each.rule for each in violations} <= {"spread", "margin"}


@pytest.mark.slow
def test_a_solve_is_repeatable():
    first, second = (replace(solve(machines(20, seed=2), deterministic=0.1), timings={}) for _ in range(2))

    assert first == second
    assert first.nodes


@pytest.mark.usefixtures("heuristic")
def test_the_heuristic_alone_proves_an_easy_optimum():
    assert (solve(HALVES).nodes, solve(HALVES).proven) == ((0, 2), True)


@pytest.mark.slow
def test_the_search_loads_no_or_tools_by_itself():
    program = (
        "import sys; sys.modules['ortools'] = None\n"
        "from descheduler.solver.consolidation import solving, stages; print(stages._search_type().__name__)"
    )

    assert (
        subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=True).stdout
        == "HeuristicSearch\n"
    )


@pytest.mark.parametrize("work", [0.0, 0.01, 0.03])
def test_a_solve_that_runs_out_of_time_has_a_valid_plan(work):
    assert not solve(machines(40, seed=3), deterministic=work).proven


def test_a_cancelled_solve_empties_nothing():
    stop = threading.Event()
    stop.set()

    answer = consolidate(HALVES, Options(), stop)

    assert (answer.nodes, answer.proven, answer.troubles) == ((), False, ())


@pytest.mark.parametrize(
    "consolidation", [cluster([], []), cluster([0], [0]), cluster([1], weights={}), cluster([11], [12])]
)
def test_clusters_without_pods_requests_or_room_are_solved(consolidation):
    assert solve(consolidation).proven


@pytest.mark.slow
def test_the_worker_gives_the_same_answer():
    with closing(GuardedSolver(ResidentSolver("repaired"))) as solver:
        answer = consolidate(HALVES, Options(deterministic=5.0), threading.Event(), solver=solver)

    assert replace(answer, timings={}) == replace(solve(HALVES), timings={})


@pytest.mark.expects_failure("rejected a consolidation")
def test_an_invalid_answer_is_dropped(monkeypatch):
    monkeypatch.setattr(stages, "search", lambda *_: Consolidation(nodes=(0,), weight=1))

    answer = consolidate(HALVES, Options(), threading.Event())

    assert answer == Consolidation(troubles=("node: n0: expected all 1 pods to leave, got 0",))


@pytest.mark.parametrize(
    ("changes", "fault"),
    [
        ({"weights": {9: 1}}, "weights: expected node indices below 4, got 9"),
        ({"weights": {0: 0}}, "weights[0]: expected 1 to"),
        ({"weights": {}, "closed": frozenset({0})}, "closed: expected nodes that have a weight, got 0"),
        ({"margins": (Margin(resource=7, share=Fraction(0), sites=()),)}, "margins[0]: expected a resource"),
        ({"max_nodes": -1}, "max_nodes: expected 0 or more, got -1"),
    ],
)
@pytest.mark.expects_failure("invalid consolidation problem")
def test_an_invalid_problem_is_not_solved(changes, fault):
    (trouble,) = consolidate(replace(HALVES, **changes), Options(), threading.Event()).troubles

    assert trouble.startswith(fault)

"""The model by sizes alone, starting from the empty plan, and as a stage of the solver."""

import itertools
import random
import threading
from dataclasses import replace
from types import SimpleNamespace

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from bench.placements import generated, numa
from bench.placements.numa_bound import most_places
from bench.placements.rows.limits import migrated, problem_of
from descheduler.solver import solution
from descheduler.solver.checker.plan import check
from descheduler.solver.problem import Budget, PodAntiAffinity
from descheduler.solver.search import CpSatRunner
from descheduler.solver.sizes import patterns, program
from descheduler.solver.sizes.engine import SizeSearch
from descheduler.solver.solution import Options
from descheduler.solver.stages import BayplanSolver, SolveState
from tests.descheduler.solver import strategies
from tests.descheduler.solver.builders import make_item, make_problem, make_site

OPTIONS = Options(price=None, deterministic=2.0, workers=1)


@pytest.fixture(autouse=True, scope="module")
def _sizes_need_not_repeat():
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(patterns, "_MIN_PODS_PER_SIZE", 1)
        yield


def by_sizes(problem, options=OPTIONS, stop=None):
    stop = stop or threading.Event()
    run = SolveState(problem, options, stop, CpSatRunner(stop))
    SizeSearch(run.search, run.limits, run.standing(), run.rules).improve(run.clock.limit)
    found = run.answer("sizes")
    assert check(problem, found.assignment, options) == ()
    return found


def hosts(seed, count=30):
    chance = random.Random(seed)
    cluster = numa.NumaCluster({(f"h{at}", side): (24, 96) for at in range(count) for side in (0, 1)}, {})
    for host, at in itertools.product(cluster.hosts, range(5)):
        cores, nodes = chance.choice([4, 4, 8]), tuple((host, side) for side in chance.choice([[0], [1], [0, 1]]))
        if all(cluster.free[node][0] >= cores for node in nodes):
            cluster.add(f"{host}-{at}", numa.VirtualMachine(cores, cores, nodes))
    return cluster


def uneven(tiers=(0, 0, 0), **changes):
    """Nodes with 2, 2, 3, 4 and 4 small pods; each pending pod needs a whole node."""
    nodes = [node for node, pods in enumerate([2, 2, 3, 4, 4]) for _ in range(pods)]
    running = [make_item(f"small-{at}", node=node) for at, node in enumerate(nodes)]
    pending = [make_item(f"large-{at}", requests=(1000, 100, 1), tier=tier) for at, tier in enumerate(tiers)]
    return make_problem([*running, *pending], [make_site(f"n{at}") for at in range(5)], **changes)


@pytest.mark.parametrize(("limit", "unplaced", "moves"), [(1, 3, 0), (3, 2, 2), (6, 1, 4), (7, 0, 7), (12, 0, 7)])
def test_most_pods_are_placed_with_fewest_moves(limit, unplaced, moves):
    assert by_sizes(uneven(max_disruptions=limit)).vector == {"V[0]": 0, "U[0]": unplaced, "D": moves}


@pytest.mark.parametrize(("price", "moves"), [(0, 0), (1, 0), (2, 4), (3, 7)])
def test_pods_are_placed_up_to_the_price(price, moves):
    assert by_sizes(uneven(max_disruptions=12), replace(OPTIONS, price=price)).vector["D"] == moves


def test_moves_go_to_the_higher_tier_first():
    found = by_sizes(uneven(tiers=(1, 1, 0), max_disruptions=4))

    assert (found.vector["U[0]"], found.vector["U[1]"]) == (0, 1)


def test_budget_over_two_nodes_leads_to_a_dearer_node():
    found = by_sizes(uneven(max_disruptions=6, budgets=(Budget(name="web", members=(0, 2), allowed=1),)))

    assert (found.vector["U[0]"], found.vector["D"]) == (1, 5)


def test_pod_that_anti_affinity_keeps_from_moving_costs_only_its_own_node():
    apart = PodAntiAffinity(name="web", carriers=(0,), others=(2, 4, 7, 11, 15, 16, 17), domains=tuple(range(5)))

    assert by_sizes(uneven(max_disruptions=7, separations=(apart,))).vector["U[0]"] == 1


@pytest.mark.slow
@given(strategies.problems(), strategies.options(0.1))
def test_plan_is_valid_and_evicts_no_pod(problem, options):
    assert not any(solution.tally(problem, by_sizes(problem, options).assignment).evicted)


@pytest.mark.slow
def test_clusters_with_every_kind_of_constraint_are_improved():
    found = [by_sizes(generated.mixed(seed), replace(OPTIONS, deterministic=0.5)) for seed in (7, 8, 12, 20)]

    assert all(solution.smaller(one.vector, one.baseline) for one in found)


@pytest.mark.slow
@settings(max_examples=4, derandomize=True)
@given(st.integers(0, 99), st.integers(1, 10))
def test_one_more_move_or_more_time_makes_no_plan_worse(seed, limit):
    hurried = by_sizes(problem_of(hosts(seed), limit), replace(OPTIONS, deterministic=0.03))
    tight, loose = (by_sizes(problem_of(hosts(seed), moves)) for moves in (limit, limit + 1))

    assert not solution.smaller(hurried.vector, tight.vector)
    assert not solution.smaller(tight.vector, loose.vector)


def test_interrupted_lp_continues(monkeypatch):
    whole = by_sizes(problem_of(hosts(1), 8))
    monkeypatch.setattr(program, "_PIVOTS", 10)

    assert by_sizes(problem_of(hosts(1), 8)).vector == whole.vector


@pytest.mark.parametrize("polls", [0, 3, 10, 40, 150])
def test_cancelled_search_ends_at_once(polls):
    asked = itertools.count()

    by_sizes(problem_of(hosts(1), 8), stop=SimpleNamespace(is_set=lambda: next(asked) >= polls))

    assert polls < next(asked) < polls + 10


@pytest.mark.slow
def test_solver_reaches_the_independent_bound_and_repeats_its_plan():
    cluster, options = hosts(2, count=110), replace(OPTIONS, deterministic=0.15)

    first, second = (BayplanSolver().solve(problem_of(cluster, 25), options, threading.Event()) for _ in range(2))

    after = migrated(cluster, first.assignment)
    assert "sizes" in first.timings
    assert list(numa.faults(cluster, after, limit=25)) == []
    assert [after.places] == most_places(cluster, [25])
    assert first.assignment == second.assignment

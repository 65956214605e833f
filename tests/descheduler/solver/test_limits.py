"""Disruption limits bound what a plan can place, and more moves or more time make no plan worse."""

import threading
from dataclasses import replace

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.solver import solution
from descheduler.solver.arrays import hopeless, tabulate
from descheduler.solver.heuristic.state import WorkingPlan
from descheduler.solver.limits import DisruptionLimits, least_within_limits
from descheduler.solver.problem import Budget
from descheduler.solver.solution import Options, Proof
from descheduler.solver.stages import BayplanSolver
from tests.descheduler.solver.builders import make_item, make_problem, make_site
from tests.descheduler.solver.oracle import allowed_plans
from tests.descheduler.solver.strategies import problems

OPTIONS = Options(price=None, deterministic=1.0, workers=1)


def fragmented(**changes):
    """Eight nodes with two small pods each. Each of four pending pods needs a whole node, so two moves."""
    running = [make_item(f"small-{at}", node=at // 2) for at in range(16)]
    pending = [make_item(f"large-{at}", requests=(1000, 100, 1)) for at in range(4)]
    return make_problem([*running, *pending], [make_site(f"n{at}") for at in range(8)], **changes)


def bound(problem):
    tables = tabulate(problem)
    return least_within_limits(tables, DisruptionLimits(problem, tables), hopeless(tables))


def solved(problem, options=OPTIONS):
    return BayplanSolver().solve(problem, options, threading.Event())


@pytest.mark.parametrize(("limit", "unplaced"), [(-1, 4), (1, 4), (2, 3), (5, 2), (8, 0), (None, 0)])
def test_limit_of_the_plan_bounds_the_pods_placed(limit, unplaced):
    assert bound(fragmented(max_disruptions=limit)) == (unplaced,)


@pytest.mark.parametrize(
    ("groups", "allowed", "unplaced"),
    [
        pytest.param([range(16)], 4, 2, id="namespace"),
        pytest.param([range(0, 16, 2), range(1, 16, 2)], 1, 3, id="workloads"),
        pytest.param([(at, at + 1) for at in range(0, 16, 2)], 1, 4, id="nodes"),
        pytest.param([range(2, 16, 2)], 0, 3, id="exhausted"),
    ],
)
def test_budgets_bound_the_pods_placed(groups, allowed, unplaced):
    budgets = tuple(Budget(name="limit", members=tuple(group), allowed=allowed) for group in groups)

    assert bound(fragmented(budgets=budgets)) == (unplaced,)


def test_limit_that_allows_no_gain_is_proven_without_a_search():
    found = solved(fragmented(max_disruptions=1))

    assert (found.proof, found.bounds, found.counts) == (Proof.NOTHING_BETTER, (4,), {})


@pytest.mark.slow
@given(problems(items=5, ties=False))
def test_no_valid_plan_beats_the_bound(problem):
    least = bound(problem)

    for plan in allowed_plans(problem, Options(evict_for_count=True)):
        assert (np.cumsum(solution.tally(problem, plan).unplaced) >= least).all()


@pytest.mark.slow
@given(problems(), st.integers(0, 3), st.integers(1, 3))
def test_more_moves_make_no_plan_worse(problem, limit, more):
    tight, loose = (solved(replace(problem, max_disruptions=moves)) for moves in (limit, limit + more))

    assert not solution.smaller(tight.vector, loose.vector)


@pytest.mark.slow
@given(problems(), st.sampled_from([0.0, 0.005, 0.05]))
def test_more_time_makes_no_plan_worse(problem, short):
    assert not solution.smaller(solved(problem, replace(OPTIONS, deterministic=short)).vector, solved(problem).vector)


@given(st.lists(st.integers(0, 900), min_size=1, max_size=5))
def test_counting_free_room_places_pods_as_best_fit_does(rooms):
    sites = [make_site(f"n{at}", room=(room, 1000, 10)) for at, room in enumerate(rooms)]
    tables = tabulate(make_problem([make_item(f"p{at}") for at in range(12)], sites))
    counted, searched = WorkingPlan(tables, {}, None), WorkingPlan(tables, {}, None)

    assert counted.settle_alike(range(12)) == sum(searched.settle(pod) for pod in range(12))
    assert counted.where.tolist() == searched.where.tolist()

"""The oracle misses no plan and invents none: it agrees with what is worked out by hand, and with trying plainly."""

from itertools import islice, product

import pytest
from hypothesis import given

from descheduler.solver import solution
from descheduler.solver.checker.plan import check
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Options, doing_nothing
from tests.descheduler.solver.builders import PAPER
from tests.descheduler.solver.oracle import allowed_plans, best_plan
from tests.descheduler.solver.scattered import scattered, scattered_problems


def test_papers_example_moves_one_pod() -> None:
    assert best_plan(PAPER, Options()) in {(0, 0, 1, 1), (0, 1, 0, 1)}


def test_first_plan_is_the_best() -> None:
    plans = list(allowed_plans(scattered(7), Options()))

    assert not any(solution.better(scattered(7), later, plans[0], Options()) for later in plans[1:])


@pytest.mark.slow
@given(scattered_problems())
def test_every_allowed_plan_is_found(problem: Problem) -> None:
    found = set(allowed_plans(problem, Options()))

    places = (None, *range(len(problem.sites)))
    tried = product(places, repeat=len(problem.items))
    assert found == {plan for plan in tried if not check(problem, plan, Options())}
    assert doing_nothing(problem) in found


@pytest.mark.slow
def test_most_problems_can_be_improved() -> None:
    improvable = sum(len(list(islice(allowed_plans(scattered(seed), Options()), 2))) == 2 for seed in range(40))

    assert improvable >= 20

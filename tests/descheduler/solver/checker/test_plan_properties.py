"""What holds for the checker on any problem: doing nothing passes, and what passes can be carried out."""

from itertools import islice

import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.solver import solution
from descheduler.solver.checker.assignment import ViolationKind
from descheduler.solver.checker.plan import check
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Options, doing_nothing
from tests.descheduler.solver.oracle import allowed_plans
from tests.descheduler.solver.replaying import left_pending
from tests.descheduler.solver.scattered import scattered_problems
from tests.descheduler.solver.strategies import assignments, options, problems


@pytest.mark.slow
@given(problems(), options(0.1))
def test_doing_nothing_passes(problem: Problem, allowed: Options) -> None:
    assert check(problem, doing_nothing(problem), allowed, steps=()) == ()


@given(scattered_problems(), options(0.1))
def test_what_passes_can_be_carried_out(problem: Problem, allowed: Options) -> None:
    for plan in islice(allowed_plans(problem, allowed), 40):
        assert left_pending(problem, plan) == set()


@pytest.mark.slow
@given(st.data())
def test_any_answer_is_judged_without_an_error(data: st.DataObject) -> None:
    problem = data.draw(problems())
    answer = data.draw(assignments(problem))
    steps = data.draw(st.none() | st.lists(st.integers(-1, 6)))

    for violation in check(problem, answer, data.draw(options(0.1)), steps=steps):
        assert isinstance(violation.rule, ViolationKind)
        assert f"expected {violation.allowed}, got {violation.seen}" in str(violation)


@pytest.mark.slow
@given(st.data())
def test_what_passes_is_no_worse_than_doing_nothing(data: st.DataObject) -> None:
    problem = data.draw(problems(sites=2, items=3))
    answer = data.draw(assignments(problem))
    allowed = data.draw(options(0.1))

    if not check(problem, answer, allowed):
        assert not solution.better(problem, doing_nothing(problem), answer, allowed)
        if allowed.evict_for_count and sum(solution.tally(problem, answer).evicted) == 0:
            assert solution.usage(problem, answer) >= solution.usage(problem, doing_nothing(problem))

"""Solves that begin with an earlier plan (`Options.start`)."""

import threading

import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.solver import protocol
from descheduler.solver.checker.plan import check
from descheduler.solver.problem import Item, Problem, Site
from descheduler.solver.solution import Options
from descheduler.solver.stages import BayplanSolver
from descheduler.solver.validation import all_faults
from tests.descheduler.solver.strategies import problems


def three_nodes(*pods):
    return Problem(
        resources=("cpu",),
        primary=(0,),
        sites=tuple(Site(name=f"n{at}", room=(10,), allocatable=(10,)) for at in range(3)),
        items=tuple(
            Item(key=str(at), requests=(cpu,), tier=0, eligible=0, node=on) for at, (cpu, on) in enumerate(pods)
        ),
        eligibility=((0, 1, 2),),
        tiers=1,
    )


def solved(problem, start, **options):
    return (
        BayplanSolver()
        .solve(problem, Options(deterministic=0.004, start=start, **options), threading.Event())
        .assignment
    )


def test_a_start_that_still_fits_is_kept():
    problem = three_nodes((3, 0), (4, 1), (5, 2), (9, None))

    assert solved(problem, None) != solved(problem, (0, 1, 0, 2)) == (0, 1, 0, 2)


def test_a_pod_whose_target_is_full_goes_elsewhere_and_the_rest_is_kept():
    assert solved(three_nodes((6, 0), (4, 1), (5, 2), (9, None)), (0, 1, 0, 2)) == (0, 1, 1, 2)


def test_moves_for_a_pod_that_is_gone_are_dropped():
    assert solved(three_nodes((3, 0), (4, 1), (5, 2), (1, None)), (0, 1, 0, 0)) == (0, 1, 2, 0)


def test_a_start_above_the_price_is_dropped():
    assert solved(three_nodes((3, 0), (4, 1), (5, 2), (9, None)), (0, 1, 0, 2), price=0) == (0, 1, 2, None)


@pytest.mark.slow
@given(problem=problems(), data=st.data())
def test_any_start_gives_a_valid_plan(problem, data):
    start = tuple(data.draw(st.sampled_from([None, *range(len(problem.sites))])) for _ in problem.items)

    assert check(problem, solved(problem, start), Options()) == ()


def test_a_malformed_start_is_reported():
    length, node = all_faults(three_nodes((1, 0), (1, 1)), Options(start=(3,)))

    assert length == "options.start: expected one entry per pod (2), got 1"
    assert node.startswith("options.start[0]: expected 0 to 2, got 3")


def test_a_saved_problem_keeps_its_start():
    saved = protocol.Rejected(
        solver="bayplan", problem=three_nodes((1, 0)), options=Options(start=(2,)), assignment=(0,), violations=()
    )

    assert protocol.decode_rejected(protocol.encode(saved)) == saved

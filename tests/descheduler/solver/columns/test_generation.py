"""The disruption bound compared with the optimal plan, and the selection of columns."""

import numpy as np
import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from descheduler.solver import solution
from descheduler.solver.arrays import Ints
from descheduler.solver.columns.generation import ColumnGenerator, ColumnSelection, _without_surplus
from descheduler.solver.columns.pricing import PricedColumns, build_knapsacks
from descheduler.solver.problem import Problem
from descheduler.solver.search import Status
from descheduler.solver.solution import Options
from tests.descheduler.solver.builders import make_item, make_problem, make_site
from tests.descheduler.solver.columns.frames import allowance_of, frame_of, loads_of, search_of
from tests.descheduler.solver.oracle import best_plan
from tests.descheduler.solver.strategies import problems

PLAIN = Options(price=None)


def bound_of(problem: Problem, unplaced: tuple[int, ...], plans: list[Ints]) -> float:
    """Return the best bound from some plans to begin with."""
    frame = frame_of(problem)
    generator = ColumnGenerator(loads_of(problem), allowance_of(frame, unplaced))
    classes = frame.prepared.classes
    for where in plans:
        counts = np.zeros((len(problem.sites), len(classes)), dtype=np.int64)
        placed = where >= 0
        np.add.at(counts, (where[placed], classes.of[placed]), 1)
        for node, content in enumerate(counts):
            generator.master.add(node, content)
    generator.run(enough=lambda: False, over=lambda: False)
    return 0.0 if generator.best is None else generator.best.cost


def test_room_for_one_by_one_move_costs_one() -> None:
    """Both nodes have 400 free: 600 fit only where one of the 300 goes, which has room on the other node."""
    runs = [make_item(f"r{node}{pod}", node=node, requests=(300, 1, 1)) for node in (0, 1) for pod in (0, 1)]
    problem = make_problem([*runs, make_item("waits", requests=(600, 1, 1))])

    assert round(bound_of(problem, (0,), [np.array([0, 0, 1, 1, -1]), np.array([1, 0, 1, 1, 0])]), 3) == 1.0


def test_who_may_stay_without_a_place_costs_nothing() -> None:
    runs = [make_item(f"r{node}", node=node, requests=(700, 1, 1)) for node in (0, 1)]
    problem = make_problem([*runs, make_item("waits", requests=(600, 1, 1))])

    assert round(bound_of(problem, (1,), [np.array([0, 1, -1])]), 3) == 0.0


def test_weights_are_what_it_is_in() -> None:
    problem = make_problem(
        [make_item("runs", node=0, requests=(500, 1, 1), weight=4), make_item("waits", requests=(900, 1, 1))],
        [make_site("n1"), make_site("n2", room=(600, 1000, 10))],
    )

    assert round(bound_of(problem, (0,), [np.array([0, -1]), np.array([1, 0])]), 3) == 4.0


@pytest.mark.slow
@pytest.mark.parametrize("weight", [3, 2**30 + 1, 2**44 + 1])
def test_rounding_lifts_no_bound_where_weights_are_huge(weight: int) -> None:
    runs = [
        make_item(f"r{node}{pod}", node=node, requests=(300 + pod, 1, 1), weight=weight + pod)
        for node in (0, 1, 2)
        for pod in (0, 1)
    ]
    problem = make_problem(
        [*runs, make_item("waits", requests=(650, 1, 1))], [make_site(f"n{number}") for number in range(3)]
    )
    plan = np.array([1, 0, 1, 1, 2, 2, 0])
    bound = bound_of(problem, (0,), [np.array([0, 0, 1, 1, 2, 2, -1]), plan])

    assert bound <= weight
    assert weight > 2**20 or bound > weight - 1e-3  # the linear program gives up on larger ones


@pytest.mark.slow
@given(problem=problems(items=5, ties=False))
def test_no_plan_costs_less(problem: Problem) -> None:
    assume(problem.items and problem.sites and not any(item.must_leave for item in problem.items))
    best = best_plan(problem, PLAIN)
    counted = solution.tally(problem, best)
    assume(not any(counted.evicted))
    nothing, plan = (
        np.array([-1 if place is None else place for place in places])
        for places in (tuple(item.node for item in problem.items), best)
    )

    assert bound_of(problem, counted.unplaced, [nothing, plan]) <= sum(counted.weights) + 1e-5


COUNTS = st.lists(st.tuples(st.integers(0, 4), st.integers(0, 4)), min_size=1, max_size=5)


def contents(*pairs: tuple[int, list[int]]) -> PricedColumns:
    """Return contents of nodes; nobody asks here what they are worth."""
    nodes = np.array([node for node, _ in pairs])
    unknown = np.zeros(len(pairs))
    return PricedColumns(
        node=nodes,
        value=unknown,
        counts=np.array([counts for _, counts in pairs]),
        bound=unknown,
        complete=np.ones(len(pairs), dtype=np.bool_),
    )


PROBLEM = make_problem([make_item("a", node=0, requests=(600, 600, 1)), make_item("b", requests=(500, 500, 1))])


@pytest.mark.parametrize(
    ("found", "unplaced", "expected"),
    [
        (contents((0, [0, 1]), (0, [1, 0]), (1, [1, 0]), (1, [0, 0])), (0,), [0, 1]),
        (contents((0, [0, 1]), (0, [1, 0]), (1, [0, 1])), (0,), [1, 0]),
        (contents((0, [0, 1]), (1, [0, 0])), (1,), [0, -1]),
        (contents((0, [0, 1]), (1, [0, 0])), (0,), None),
    ],
    ids=["cheapest", "only one", "left out", "none"],
)
def test_the_cheapest_choice_that_gives_everybody_a_place(
    found: PricedColumns, unplaced: tuple[int, ...], expected: list[int] | None
) -> None:
    frame = frame_of(PROBLEM)
    choice = ColumnSelection(frame, build_knapsacks(frame), allowance_of(frame, unplaced), found)
    search = search_of(frame)
    outcome = search.attempt(choice, [(choice.cost, 5)], choice.cost, most=1.0)

    if expected is None:
        assert outcome.status is Status.INFEASIBLE
    else:
        assert outcome.values is not None
        assert choice.plan(outcome.values).tolist() == expected


@given(pairs=COUNTS, size=st.integers(0, 12))
def test_surplus_is_taken_off_those_that_came_first(pairs: list[tuple[int, int]], size: int) -> None:
    counts, own = np.array([first for first, _ in pairs]), np.array([second for _, second in pairs])
    left: Ints = _without_surplus(counts, own, size)
    stayers = np.minimum(counts, own).sum()

    assert left.sum() == min(counts.sum(), size)
    assert ((left >= 0) & (left <= counts)).all()
    assert np.minimum(left, own).sum() == min(stayers, size)

"""Making room by ejections, chains and preemption, and undoing unneeded moves."""

from collections.abc import Sequence

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.solver.arrays import NOWHERE, score, tabulate
from descheduler.solver.checker.plan import check
from descheduler.solver.constraints.all import build_trackers
from descheduler.solver.heuristic.placing import fill, preempt, undo_unneeded_moves
from descheduler.solver.heuristic.state import WorkingPlan
from descheduler.solver.problem import HostPortConflict, Item, Problem
from descheduler.solver.solution import Assignment, Options
from tests.descheduler.solver import strategies
from tests.descheduler.solver.builders import make_item, make_problem, make_site
from tests.descheduler.solver.heuristic.opened import rules_of
from tests.descheduler.solver.strategies import options, problems


def filled(problem: Problem, allowed: Options, *, evicting: bool = False, asked: Sequence[bool] = ()) -> Assignment:
    """Return where the heuristic leaves everybody; `asked` is what it hears when it asks whether to go on."""
    tables = tabulate(problem)
    state = WorkingPlan(tables, build_trackers(problem, tables), problem.max_disruptions)
    answers = iter(asked)
    rules = rules_of(problem, state, allowed)
    fill(state, rules, after=lambda: next(answers, True))
    if evicting:
        preempt(state, rules)
    return tuple(None if place < 0 else place for place in state.where.tolist())


def pod(key: str, cpu: int, node: int | None = None, tier: int = 0) -> Item:
    """Return a pod of which only the CPU matters."""
    return make_item(key, requests=(cpu, 1, 1), node=node, tier=tier)


SITES = [make_site("n1"), make_site("n2"), make_site("n3")]


def test_best_fit_takes_the_fullest_node() -> None:
    problem = make_problem([pod("a", 600, 1), pod("b", 300)], SITES)

    assert filled(problem, Options()) == (1, 1)


def test_one_pod_makes_room() -> None:
    problem = make_problem([pod("a", 400, 0), pod("b", 600, 1), pod("new", 700)], SITES[:2])

    assert filled(problem, Options()) == (1, 1, 0)


def test_under_a_price_cheap_pods_come_before_large_ones() -> None:
    """The large one would take the room that the other one fits into as it is."""
    items = [pod("a", 500, 0), pod("b", 800, 1), pod("large", 600), pod("small", 500)]

    assert filled(make_problem(items, SITES[:2]), Options(price=4)) == (0, 1, None, 0)
    assert filled(make_problem([*items[:1], pod("b", 400, 1), *items[2:]], SITES[:2]), Options(price=4)) == (0, 1, 1, 0)


@pytest.mark.parametrize(("price", "enough"), [(0, False), (1, False), (2, True), (None, True)])
def test_nobody_is_placed_for_more_than_the_price(price: int | None, *, enough: bool) -> None:
    items = [pod("a", 400, 0), pod("b", 400, 0), pod("c", 600, 1), pod("d", 600, 2), pod("new", 900)]

    assert (filled(make_problem(items, SITES), Options(price=price))[-1] is not None) is enough


def test_one_takes_the_place_of_another_one() -> None:
    items = [
        pod("a", 500, 0),
        pod("a'", 400, 0),
        pod("b", 300, 1),
        pod("b'", 600, 1),
        pod("c", 700, 2),
        pod("new", 500),
    ]

    assert filled(make_problem(items, SITES), Options()) == (0, 1, 2, 1, 2, 0)


def test_two_make_room() -> None:
    items = [pod("a", 300, 0), pod("b", 300, 0), pod("c", 400, 0), pod("d", 700, 1), pod("e", 700, 2), pod("new", 600)]

    assert filled(make_problem(items, SITES), Options()) in {(1, 2, 0, 1, 2, 0), (2, 1, 0, 1, 2, 0)}


def test_price_forbids_what_is_dear() -> None:
    items = [pod("a", 300, 0), pod("b", 300, 0), pod("c", 400, 0), pod("d", 700, 1), pod("e", 700, 2), pod("new", 600)]

    assert filled(make_problem(items, SITES), Options(price=1))[-1] is None


def test_frozen_moves_nobody_of_a_more_important_tier() -> None:
    items = [pod("a", 400, 0, tier=0), pod("b", 600, 1, tier=0), pod("new", 700, tier=1)]
    problem = make_problem(items, SITES[:2])

    assert filled(problem, Options())[-1] == 0
    assert filled(problem, Options(order="frozen"))[-1] is None


@pytest.mark.parametrize(("tier", "placed"), [(0, True), (1, False)])
def test_victims_are_less_important(tier: int, *, placed: bool) -> None:
    items = [pod("a", 1000, 0, tier=1), pod("b", 1000, 1, tier=1), pod("new", 700, tier=tier)]
    found = filled(make_problem(items, SITES[:2], tiers=2), Options(), evicting=True)

    assert (found[-1] is not None) == placed
    assert found.count(None) == 1


def test_fewest_victims() -> None:
    items = [pod("a", 500, 0, tier=1), pod("b", 500, 0, tier=1), pod("c", 1000, 1, tier=1), pod("new", 900)]

    assert filled(make_problem(items, SITES[:2]), Options(), evicting=True) == (0, 0, None, 1)


@pytest.mark.parametrize("tier", [0, 1])
def test_stops_before_the_next_pod_when_it_is_told_to(tier: int) -> None:
    problem = make_problem([pod("a", 100), pod("b", 100, tier=tier)], SITES)

    assert filled(problem, Options(), asked=[True, False]) == (0, None)


def test_problem_without_pods_has_the_empty_plan_under_a_limit() -> None:
    assert filled(make_problem([], SITES, max_disruptions=0), Options(), evicting=True) == ()


@pytest.mark.slow
@given(problems(), options(0.1))
def test_every_plan_keeps_every_rule(problem: Problem, allowed: Options) -> None:
    assert check(problem, filled(problem, allowed, evicting=True), allowed) == ()


HALF, MOST = (500, 100, 1), (700, 100, 1)


def returned(problem: Problem, places: Assignment, *, over: bool = False) -> Assignment:
    tables = tabulate(problem)
    state = WorkingPlan(tables, build_trackers(problem, tables), problem.max_disruptions)
    state.adopt(np.array([NOWHERE if place is None else place for place in places], dtype=np.int64))

    undo_unneeded_moves(state, over=lambda: over)

    return tuple(None if place < 0 else place for place in state.where.tolist())


def test_a_pod_that_need_not_have_moved_returns() -> None:
    problem = make_problem([make_item("a", node=0), make_item("b")])

    assert returned(problem, (1, 0)) == (0, 0)
    assert returned(problem, (1, 0), over=True) == (1, 0)


def test_a_newcomer_makes_way_where_it_can_stand_elsewhere() -> None:
    problem = make_problem([make_item("a", node=0, requests=MOST), make_item("b", requests=HALF)])

    assert returned(problem, (1, 0)) == (0, 1)


def test_two_that_took_each_others_place_both_return() -> None:
    items = [make_item("a", node=0, requests=MOST), make_item("b", node=1, requests=MOST)]

    assert returned(make_problem(items), (1, 0)) == (0, 1)


def test_a_newcomer_that_fits_nowhere_else_keeps_its_place() -> None:
    sites = [make_site("n1"), make_site("n2", room=(800, 1000, 10))]
    problem = make_problem([make_item("a", node=0, requests=HALF), make_item("b", requests=(1000, 100, 1))], sites)

    assert returned(problem, (1, 0)) == (1, 0)


def test_a_port_on_its_node_keeps_a_pod_away() -> None:
    items = [make_item("a", node=0), make_item("b", requests=(950, 100, 1))]
    problem = make_problem(items, exclusives=(HostPortConflict(name="port", members=(0, 1)),))

    assert returned(problem, (1, 0)) == (0, 1)


@pytest.mark.slow
@given(data=st.data())
def test_a_valid_plan_stays_valid_and_disturbs_no_more(data: st.DataObject) -> None:
    problem = data.draw(problems())
    places = data.draw(strategies.assignments(problem))
    options = Options(evict_for_count=True, price=None)
    if check(problem, places, options):
        return

    home = returned(problem, places)

    tables = tabulate(problem)
    before, after = (
        score(tables, np.array([NOWHERE if place is None else place for place in plan], dtype=np.int64))
        for plan in (places, home)
    )
    assert not check(problem, home, options)
    assert after.unplaced == before.unplaced
    assert after.weight <= before.weight

"""Insertions of up to two moves are all found, priced correctly and applied only while valid."""

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from bench.placements import cases
from descheduler.solver.arrays import NOWHERE
from descheduler.solver.heuristic.moves import (
    FittingNodes,
    InsertionMoves,
    InsertionQuery,
    Insertions,
    find_insertions,
    insertion_from_changes,
    merge_insertions,
    price_insertions,
)
from descheduler.solver.heuristic.state import WorkingPlan
from descheduler.solver.problem import HostPortConflict, Item, Problem
from descheduler.solver.solution import Assignment, Options
from tests.descheduler.solver import strategies
from tests.descheduler.solver.builders import make_item, make_problem, make_site
from tests.descheduler.solver.heuristic.opened import opened, places, rules_of

RANDOM = np.random.default_rng(1)


def pair() -> Problem:
    """Return a node with two pods of 400, an empty one, and a pod of 500 that waits."""
    running = [make_item(key, requests=(400, 1, 1), node=0, weight=weight) for key, weight in (("a", 1), ("b", 3))]
    return make_problem([*running, make_item("waits", requests=(500, 1, 1))])


def way(state: WorkingPlan, pod: int, node: int, *moves: tuple[int, int]) -> Insertions:
    who, after = (np.array([[move[at] for move in moves]], dtype=np.int64) for at in (0, 1))
    return price_insertions(state.tables, state.where, pod, InsertionMoves(np.array([node]), who, after))


def test_the_cheaper_of_two_is_drawn() -> None:
    state = opened(pair())
    ways = merge_insertions(way(state, 2, 0, (1, 1)), way(state, 2, 0, (0, 1)))

    assert ways.cost.tolist() == [1, 3]
    assert ways.draw(state, 3, RANDOM) == 0
    assert ways.draw(state, 0, RANDOM) is None


def test_a_way_is_gone() -> None:
    state = opened(pair())

    assert way(state, 2, 0, (0, 1)).go(state, 2, 0)
    assert places(state) == (1, 0, 0)


def test_no_way_where_somebody_has_gone_or_room_is_taken() -> None:
    state = opened(pair())
    ways = way(state, 2, 0, (0, 1))
    state.move(0, NOWHERE)

    assert ways.draw(state, 9, RANDOM) is None

    state = opened(pair())
    state.move(1, 1)
    state.free[1] -= 300

    assert ways.draw(state, 9, RANDOM) is None


def test_a_tie_that_would_break_undoes_it() -> None:
    problem = make_problem(pair().items, exclusives=(HostPortConflict(name="port", members=(1, 2)),))
    state = opened(problem)

    assert not way(state, 2, 0, (0, 1)).go(state, 2, 0)
    assert places(state) == (0, 0, None)


def test_who_comes_home_pays_back() -> None:
    state = opened(pair(), (1, 0, None))

    assert way(state, 2, 1, (0, 0)).cost.tolist() == [-1]


def test_room_is_what_is_taken_in_all() -> None:
    state = opened(pair())
    ways = way(state, 2, 0, (0, 1))

    asked = dict(zip(ways.touched[0].tolist(), ways.asked[0, :, 0].tolist(), strict=True))
    assert asked == {0: 100, 1: 400}


def test_what_a_search_did_is_learned() -> None:
    state = opened(pair())
    where, mark = state.where.copy(), state.mark()
    state.move(0, 1)
    state.move(2, 0)
    changed = state.changed(mark)
    state.undo(mark)

    ways = insertion_from_changes(state.tables, where, 2, changed)

    assert ways.draw(state, 1, RANDOM) == 0
    assert ways.go(state, 2, 0)
    assert places(state) == (1, 0, 0)


def test_ways_of_different_length_are_joined() -> None:
    state = opened(pair())
    ways = merge_insertions(way(state, 2, 1), way(state, 2, 0, (0, 1)))

    assert ways.who.tolist() == [[NOWHERE], [0]]
    assert ways.draw(state, 1, RANDOM) == 0
    state.move(2, 1)
    state.move(2, NOWHERE)
    assert ways.go(state, 2, 1)
    assert places(state) == (1, 0, 0)


SITES = [make_site("n1"), make_site("n2"), make_site("n3")]


def ways_of(
    problem: Problem, state: WorkingPlan, pod: int, *, most: int = 2, order: Options | None = None
) -> Insertions:
    rules = rules_of(problem, state, order)
    search = InsertionQuery(pod, rules.movers(state, pod, most), most)
    return find_insertions(
        state, FittingNodes(state, rules.classes, np.flatnonzero(search.candidates.allowed)), search, rules.random
    )


def pod(key: str, cpu: int, node: int | None = None, tier: int = 0) -> Item:
    """Return a pod of which only the CPU matters."""
    return make_item(key, requests=(cpu, 1, 1), node=node, tier=tier)


def outcomes(problem: Problem, pod: int, *, most: int = 2) -> set[tuple[int, Assignment]]:
    """Return what each way costs and leads to."""
    state = opened(problem)
    ways, mark = ways_of(problem, state, pod, most=most), state.mark()
    results = set()
    for row in ways.possible(state, np.arange(len(ways))).tolist():
        assert ways.go(state, pod, row)
        results.add((int(ways.cost[row]), places(state)))
        state.undo(mark)
    return results


def test_nobody_moves() -> None:
    problem = make_problem([pod("a", 600, 0), pod("new", 400)], SITES)

    assert {(0, (0, 0)), (0, (0, 1)), (0, (0, 2))} <= outcomes(problem, 1)


def test_one_goes_elsewhere() -> None:
    problem = make_problem([pod("a", 400, 0), pod("b", 600, 1), pod("new", 700)], SITES[:2])

    assert outcomes(problem, 2, most=1) == {(1, (1, 1, 0)), (1, (0, 0, 1))}
    assert outcomes(problem, 2, most=0) == set()


def test_one_takes_the_place_of_another_one() -> None:
    items = [pod("a", 500, 0), pod("x", 500, 0), pod("b", 300, 1), pod("y", 600, 1), pod("c", 700, 2), pod("new", 400)]
    items[0] = pod("a", 400, 0)

    assert (2, (1, 0, 2, 1, 2, 0)) in outcomes(make_problem(items, SITES), 5)


def test_two_change_places() -> None:
    # 100 and 250 are free; only together they do.
    items = [pod("a", 600, 0), pod("b", 300, 0), pod("c", 400, 1), pod("d", 350, 1), pod("new", 350)]

    assert (2, (1, 0, 0, 1, 0)) not in outcomes(make_problem(items, SITES[:2]), 4)
    assert (2, (1, 0, 1, 0, 0)) in outcomes(make_problem(items, SITES[:2]), 4)


def test_two_of_a_node_go() -> None:
    items = [pod("a", 300, 0), pod("b", 300, 0), pod("c", 400, 0), pod("d", 700, 1), pod("e", 700, 2), pod("new", 600)]

    found = outcomes(make_problem(items, SITES), 5)

    assert found
    assert found <= {(2, (1, 2, 0, 1, 2, 0)), (2, (2, 1, 0, 1, 2, 0))}


def test_frozen_moves_nobody_of_a_more_important_tier() -> None:
    problem = make_problem([pod("a", 400, 0, tier=0), pod("b", 600, 1, tier=0), pod("new", 700, tier=1)], SITES[:2])

    assert len(ways_of(problem, opened(problem), 2, order=Options())) > 0
    assert len(ways_of(problem, opened(problem), 2, order=Options(order="frozen"))) == 0


@pytest.mark.slow
@pytest.mark.parametrize("name", ["32x4", "100x4"])
def test_ways_in_a_crowded_cluster_hold_what_they_say(name: str) -> None:
    problem = cases.problem(name, 1)
    state = opened(problem)
    mark = state.mark()
    tried = 0
    for waiting in np.flatnonzero(state.where < 0).tolist():
        ways = ways_of(problem, state, waiting)
        for row in ways.possible(state, np.arange(0, len(ways), 7)).tolist():
            tried += 1
            assert ways.go(state, waiting, row)
            away = state.tables.running & (state.where != state.tables.origin)
            assert (state.free >= 0).all()
            assert state.tables.weight[away].sum() == ways.cost[row]
            state.undo(mark)
    assert tried > 100


@pytest.mark.slow
@given(data=st.data())
def test_a_way_costs_what_it_disturbs(data: st.DataObject) -> None:
    problem = data.draw(strategies.problems())
    state = opened(problem)
    for waiting in np.flatnonzero(state.where < 0).tolist():
        ways = ways_of(problem, state, waiting, most=data.draw(st.integers(0, 4)))
        mark = state.mark()
        for row in ways.possible(state, np.arange(len(ways))).tolist():
            if ways.go(state, waiting, row):
                away = state.tables.running & (state.where != state.tables.origin)
                assert state.where[waiting] != NOWHERE
                assert (state.free >= 0).all()
                assert state.tables.weight[away].sum() == ways.cost[row]
            state.undo(mark)

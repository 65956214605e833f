"""Problem arrays, pod classes, lower bounds, assignment within classes and plan scores."""

from typing import Any

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.solver import solution
from descheduler.solver.arrays import (
    NOWHERE,
    assign_within_classes,
    classify,
    covers,
    hopeless,
    least_unplaced,
    least_without_eviction,
    ordering,
    score,
    shares,
    tabulate,
)
from descheduler.solver.problem import Budget, HostPortConflict, PodAntiAffinity, Problem
from descheduler.solver.solution import Options
from tests.descheduler.solver.builders import make_item, make_problem, make_site
from tests.descheduler.solver.oracle import allowed_plans
from tests.descheduler.solver.strategies import assignments, options, problems


def test_amounts_are_exact() -> None:
    tables = tabulate(make_problem([make_item(requests=(7, 2**40 + 1, 1), node=0)]))

    assert tables.exact
    assert tables.requests.tolist() == [[7, 1001, 1]]  # more memory than any node has is as good as one unit more


def test_absurd_rooms_are_rounded_to_the_safe_side() -> None:
    site = make_site(room=(2**60 + 1, 10, 10))
    tables = tabulate(make_problem([make_item(requests=(2**59 + 1, 1, 1))], [site]))
    unit = 2**60 // int(tables.room[0, 0])

    assert not tables.exact
    assert tables.room[0, 0] * unit <= 2**60 + 1
    assert tables.requests[0, 0] * (unit + 1) >= 2**59 + 1


def test_node_over_its_room_keeps_what_it_has_and_takes_nobody() -> None:
    problem = make_problem([make_item("a", node=0), make_item("b")], [make_site(room=(50, 50, 10)), make_site("n2")])
    tables = tabulate(problem)

    assert tables.room[0].tolist() == [100, 100, 10]
    assert tables.closed.tolist() == [True, False]
    assert tables.masks[tables.mask_of[1]].tolist() == [False, True]


def test_victim_is_pending_and_its_room_stays_taken() -> None:
    tables = tabulate(make_problem([make_item(node=0, must_leave=True)]))

    assert tables.origin.tolist() == [NOWHERE]
    assert tables.left.tolist() == [0]
    assert tables.room[0].tolist() == [900, 900, 9]
    assert tables.masks[tables.mask_of[0]].tolist() == [False, True]


def test_node_that_does_not_accept_is_closed() -> None:
    tables = tabulate(make_problem([make_item()], [make_site(accepts=False), make_site("n2")]))

    assert tables.masks[tables.mask_of[0]].tolist() == [False, True]


@given(problems())
def test_doing_nothing_fits_the_relaxed_room(problem: Problem) -> None:
    tables = tabulate(problem)
    use = np.zeros_like(tables.room)
    np.add.at(use, tables.origin[tables.running], tables.requests[tables.running])

    assert (use <= tables.room).all()


@pytest.mark.parametrize(("have", "enough"), [((3, 3), True), ((3, 2), False), ((9, 9), True)])
def test_covers_every_resource(have: tuple[int, int], *, enough: bool) -> None:
    assert covers(np.array([have]), np.array([3, 3])).tolist() == [enough]


@given(st.lists(st.tuples(st.integers(0, 2**46), st.integers(0, 2**46)), max_size=8), st.floats(0, 1), st.floats(0, 1))
def test_shares_are_those_of_whole_rows(rows: list[tuple[int, int]], first: float, second: float) -> None:
    amounts, scale = np.array(rows, dtype=np.int64).reshape(-1, 2), np.array([first, second])

    assert shares(amounts, scale).tolist() == (amounts * scale).sum(axis=1).tolist()


def test_what_is_cut_off_a_request_is_cut_off_the_room_too() -> None:
    """Else a second pod would fit into what the first one does not leave."""
    items = [make_item(key, requests=(2**63 - 1, 1, 1)) for key in ("a", "b")]
    tables = tabulate(make_problem(items, [make_site(room=(2**63 - 1, 10, 10))]))

    assert (tables.requests[:, 0] > tables.room[0, 0]).all()
    assert not tables.exact


def count(second: dict[str, Any], **changes: Any) -> int:
    """Return how many classes two pods make, of which the second differs so."""
    eligibility = ((0, 1), (0,), (0, 1))
    problem = make_problem(
        [make_item("a", node=0), make_item("b", **({"node": 1} | second))], eligibility=eligibility, **changes
    )
    return len(classify(problem, tabulate(problem)))


@pytest.mark.parametrize(
    "second",
    [{"requests": (1, 100, 1)}, {"tier": 1}, {"eligible": 1}, {"weight": 2}, {"must_leave": True}],
    ids=str,
)
def test_what_the_model_tells_apart_makes_a_class(second: dict[str, Any]) -> None:
    assert count(second) == 2


@pytest.mark.parametrize("second", [{"node": None}, {"owner": "other"}, {"keep_first": 3.0}, {"eligible": 2}], ids=str)
def test_what_it_cannot_tell_apart_makes_none(second: dict[str, Any]) -> None:
    assert count(second) == 1


@pytest.mark.parametrize(("allowed", "classes"), [(0, 2), (1, 1)])
def test_budget_splits_only_where_it_can_bind(allowed: int, classes: int) -> None:
    assert count({}, budgets=(Budget(name="pdb", members=(0,), allowed=allowed),)) == classes


def test_port_of_one_pod_binds_nobody() -> None:
    assert count({}, exclusives=(HostPortConflict(name="80", members=(0,)),)) == 1


def test_roles_in_a_constraint_split() -> None:
    apart = PodAntiAffinity(name="apart", carriers=(0,), others=(1,), domains=(0, 1))

    assert count({}, separations=(apart,)) == 2


def test_members_are_the_pods_of_a_class() -> None:
    problem = make_problem([make_item("a"), make_item("b", tier=1), make_item("c")])
    classes = classify(problem, tabulate(problem))

    assert [sorted(classes.members(number).tolist()) for number in classes.of[[0, 1]]] == [[0, 2], [1]]
    assert classes.size[classes.of].tolist() == [2, 1, 2]
    assert not np.any(classes.run)


@pytest.mark.slow
@given(problems(items=4))
def test_no_plan_is_below_the_bounds(problem: Problem) -> None:
    tables = tabulate(problem)
    lost = hopeless(tables)
    least, without = least_unplaced(tables, lost), least_without_eviction(tables, lost)
    for plan in allowed_plans(problem, Options()):
        counted = solution.tally(problem, plan)
        for tier in range(problem.tiers):
            assert sum(counted.unplaced[: tier + 1]) >= least[tier]
            if not any(counted.evicted):
                assert sum(counted.unplaced[: tier + 1]) >= without[tier]


def test_smallest_pods_count_first() -> None:
    items = [make_item(str(number), requests=(size, 1, 1)) for number, size in enumerate((900, 900, 300, 300))]
    tables = tabulate(make_problem(items))

    assert least_unplaced(tables, hopeless(tables)) == (1,)


def test_pod_larger_than_every_node_is_hopeless() -> None:
    tables = tabulate(make_problem([make_item("a", requests=(2000, 1, 1)), make_item("b")]))

    assert hopeless(tables).tolist() == [True, False]
    assert least_unplaced(tables, hopeless(tables)) == (1,)


def test_running_pods_take_their_room_where_nobody_is_evicted() -> None:
    items = [
        make_item("a", tier=1, node=0, requests=(1000, 1, 1)),
        make_item("b", tier=1, node=1, requests=(1000, 1, 1)),
        make_item("c"),
    ]
    tables = tabulate(make_problem(items))

    assert least_unplaced(tables, hopeless(tables))[0] == 0
    assert least_without_eviction(tables, hopeless(tables))[0] == 1


def settle(homes: list[int | None], places: list[int], keep: list[float] | None = None) -> list[int]:
    """Return the places of pods of one class, by where they run and where a search wants that many."""
    order = keep or [0.0] * len(homes)
    items = [
        make_item(str(number), node=home, keep_first=first)
        for number, (home, first) in enumerate(zip(homes, order, strict=True))
    ]
    problem = make_problem(items, [make_site(str(number)) for number in range(4)])
    tables = tabulate(problem)
    return [int(place) for place in assign_within_classes(tables, classify(problem, tables), np.array(places))]


def test_who_runs_there_keeps_the_place() -> None:
    assert settle([0, 1], [1, 0]) == [0, 1]


def test_pending_pods_come_last() -> None:
    assert settle([0, None], [-1, 0]) == [0, -1]
    assert settle([0, None], [-1, 1]) == [1, -1]


def test_old_and_ready_ones_keep_their_place() -> None:
    assert settle([0, 0, 0], [0, 0, 2], keep=[3.0, 1.0, 2.0]) == [0, 2, 0]


PLACES = st.integers(-1, 3)


@given(st.lists(st.tuples(PLACES, PLACES), min_size=1, max_size=8))
def test_numbers_stay_and_disruptions_only_fall(pods: list[tuple[int, int]]) -> None:
    homes = [None if home < 0 else home for home, _ in pods]
    places = [place for _, place in pods]
    settled = settle(homes, places)

    def disturbed(where: list[int]) -> int:
        return sum(home is not None and home != place for home, place in zip(homes, where, strict=True))

    assert sorted(settled) == sorted(places)
    assert disturbed(settled) <= disturbed(places)
    for node in range(4):
        stays = sum(home == node == place for home, place in zip(homes, settled, strict=True))
        assert stays == min(settled.count(node), homes.count(node))


@pytest.mark.slow
@given(st.data(), problems(), options(0.1))
def test_score_is_the_vector(data: st.DataObject, problem: Problem, allowed: Options) -> None:
    drawn = data.draw(assignments(problem))
    # A victim has a place elsewhere or none: `None` is how it stays.
    plan = tuple(
        None if item.must_leave and place == item.node else place
        for item, place in zip(problem.items, drawn, strict=True)
    )
    counted = score(tabulate(problem), np.array([-1 if place is None else place for place in plan], dtype=np.int64))

    assert ordering(allowed)(counted) == tuple(solution.vector_of(problem, plan, allowed).values())
    assert counted.disruptions == solution.disruptions(problem, plan)

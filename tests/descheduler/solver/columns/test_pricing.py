"""Knapsack items, and priced columns compared with full enumeration."""

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.solver.arrays import Reals
from descheduler.solver.columns.pricing import (
    Knapsacks,
    PricedColumns,
    PricingEffort,
    PricingProblem,
    multipliers,
    price_columns,
)
from descheduler.solver.problem import Problem
from tests.descheduler.solver.builders import make_item, make_problem, make_site
from tests.descheduler.solver.columns.frames import loads_of
from tests.descheduler.solver.strategies import problems

PAIR = [make_item("a", node=0, requests=(400, 100, 1)), make_item("b", requests=(400, 100, 1))]


def test_equal_pods_are_one_kind_with_an_item_for_each_that_fits() -> None:
    loads = loads_of(make_problem(PAIR, [make_site("n1", room=(800, 800, 8)), make_site("n2", room=(500, 800, 8))]))

    assert loads.size.tolist() == [2]
    assert loads.allowed.tolist() == [[True, True], [True, False]]
    assert loads.own.tolist() == [[1], [0]]


def test_only_pods_that_stay_save_their_weight() -> None:
    loads = loads_of(make_problem([make_item("a", node=0, weight=3), make_item("b", weight=3)]))

    assert loads.saved.tolist() == [[3.0, 0.0], [0.0, 0.0]]
    assert loads.values(np.array([0.5])).tolist() == [[3.5, 0.5], [0.5, 0.5]]


def test_disturbed_is_the_weight_of_those_left_out() -> None:
    loads = loads_of(make_problem([make_item("a", node=0, weight=3), make_item("b", node=0, weight=3)]))

    assert [loads.disturbed(0, np.array([count])) for count in (0, 1, 2)] == [6, 3, 0]


def test_resources_that_are_plenty_are_left_out() -> None:
    pods = [make_item("a", requests=(400, 300, 1)), make_item("b", requests=(500, 300, 1))]

    assert loads_of(make_problem(pods, [make_site("n1", room=(800, 800, 8))])).sizes.tolist() == [[400], [500]]


def test_a_pod_may_stay_where_it_may_not_be_placed() -> None:
    stays = make_item("a", node=1, eligible=1)
    loads = loads_of(make_problem([stays], eligibility=((0, 1), (0,))))

    assert loads.most.tolist() == [[1], [1]]
    assert loads_of(make_problem([make_item("a", eligible=1)], eligibility=((0, 1), (0,)))).most.tolist() == [[1], [0]]


ALL = PricingEffort(100_000)
PRICES = st.lists(st.floats(0, 4, allow_subnormal=False), min_size=6, max_size=6)


def every_content(loads: Knapsacks, node: int, prices: Reals) -> dict[tuple[int, ...], float]:
    """Return all contents of a node by counts of kinds, and what each is worth."""
    share = np.zeros((len(loads.size), loads.sizes.shape[1]), dtype=np.int64)
    share[loads.kind] = loads.sizes
    counts = np.indices(loads.most[node] + 1).reshape(len(loads.size), -1).T
    counts = counts[(counts @ share <= loads.room[node]).all(axis=1)]
    worth = counts @ prices + np.minimum(counts, loads.own[node]) @ loads.weight
    return dict(zip(map(tuple, counts.tolist()), worth.tolist(), strict=True))


def ask(
    loads: Knapsacks, prices: Reals, floor: Reals, effort: PricingEffort = ALL, *, over: bool = False
) -> PricedColumns:
    """Ask at the best multipliers."""
    values = loads.values(prices)
    worth = multipliers(loads, values, np.zeros_like(loads.left))
    return price_columns(loads, PricingProblem(values=values, worth=worth, floor=floor), effort, over=lambda: over)


def usable(problem: Problem) -> Knapsacks | None:
    """Return the loads of a problem with anything to load."""
    if not problem.items or not problem.sites:
        return None
    loads = loads_of(problem)
    return loads if len(loads.kind) else None


@pytest.mark.slow
@given(problem=problems(items=5, ties=False), prices=PRICES, below=st.floats(0, 2))
def test_everything_within_the_gap_is_found_and_nothing_else(
    problem: Problem, prices: list[float], below: float
) -> None:
    loads = usable(problem)
    if loads is None:
        return
    paid = np.array(prices)[np.arange(len(loads.size)) % len(prices)]
    expected = [every_content(loads, node, paid) for node in range(loads.nodes)]
    best = np.array([max(contents.values()) for contents in expected])
    found = ask(loads, paid, best - below)

    assert found.complete.all()
    np.testing.assert_allclose(found.bound, best, atol=1e-5)
    got = [dict[tuple[int, ...], float]() for _ in expected]
    for node, value, counts in zip(found.node, found.value, found.counts.tolist(), strict=True):
        assert tuple(counts) not in got[node]
        got[node][tuple(counts)] = value
    for node, contents in enumerate(expected):
        assert got[node].keys() <= contents.keys()
        wanted = {counts for counts, worth in contents.items() if worth >= best[node] - below + 1e-5}
        assert wanted <= got[node].keys()
        assert all(abs(value - contents[counts]) < 1e-6 for counts, value in got[node].items())


@pytest.mark.slow
@given(problem=problems(items=5, ties=False), prices=PRICES, each=st.integers(1, 3), narrow=st.floats(0.01, 1))
def test_a_bound_stays_one_whatever_is_dropped(problem: Problem, prices: list[float], each: int, narrow: float) -> None:
    loads = usable(problem)
    if loads is None:
        return
    paid = np.array(prices)[np.arange(len(loads.size)) % len(prices)]
    best = [max(every_content(loads, node, paid).values()) for node in range(loads.nodes)]
    for over in (False, True):
        found = ask(loads, paid, np.full(loads.nodes, -1.0), PricingEffort(each, narrow), over=over)

        assert (found.bound >= np.array(best) - 1e-6).all()


def test_over_at_once_gives_no_content_and_says_so() -> None:
    loads = loads_of(make_problem([make_item("a", requests=(600, 600, 1)), make_item("b", requests=(700, 700, 1))]))
    found = ask(loads, np.array([1.0, 1.0]), np.zeros(2), over=True)

    assert not len(found.node)
    assert not found.complete.any()

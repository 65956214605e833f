"""The order of attractions: the same as by looking at every pair of them, in a time that grows with their members."""

import sys
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.solver.constraints.affinity_order import has_affinity_cycle, independent_matches
from descheduler.solver.problem import PodAffinity

DOMAINS = (0, 1)


def attraction(carriers: Sequence[int], matching: Sequence[int]) -> PodAffinity:
    return PodAffinity(name="near", carriers=tuple(carriers), matching=tuple(matching), domains=DOMAINS)


def chain(length: int) -> list[PodAffinity]:
    """Return attractions each of which waits for the one before it."""
    return [attraction([pod + 1], [pod]) for pod in range(length)]


def drawn() -> st.SearchStrategy[list[PodAffinity]]:
    members = st.lists(st.integers(0, 7), max_size=4)
    return st.lists(st.builds(attraction, members, members), max_size=7)


def by_pairs(attractions: Sequence[PodAffinity]) -> tuple[list[frozenset[int]], bool]:
    """Return the matches that may come first, and whether there is a circle, pair by pair as it is defined."""
    before, circle = [frozenset[int]()] * len(attractions), False
    for numbers, waiting in rounds_by_pairs(attractions):
        for number in numbers:
            before[number] = frozenset(attractions[number].matching) - waiting
            circle |= held_up(attractions, number, numbers)
    return before, circle


def rounds_by_pairs(attractions: Sequence[PodAffinity]) -> Iterator[tuple[list[int], frozenset[int]]]:
    left = list(range(len(attractions)))
    while left:
        waiting = frozenset[int]().union(*(attractions[number].carriers for number in left))
        free = [number for number in left if not held_up(attractions, number, left)] or left
        yield free, waiting
        left = [number for number in left if number not in free]


def held_up(attractions: Sequence[PodAffinity], number: int, left: Sequence[int]) -> bool:
    matching = set(attractions[number].matching)
    return any(other != number and matching.intersection(attractions[other].carriers) for other in left)


@given(drawn())
def test_the_same_as_pair_by_pair(attractions: list[PodAffinity]) -> None:
    assert (independent_matches(attractions), has_affinity_cycle(attractions)) == by_pairs(attractions)


@pytest.mark.parametrize(
    ("attractions", "before", "circle"),
    [
        ([], [], False),
        ([attraction([1], [0])], [{0}], False),
        ([attraction([0, 1], [0, 1, 2])], [{2}], False),
        ([attraction([0], [1]), attraction([1], [0])], [set(), set()], True),
        ([attraction([0], [1]), attraction([1], [0, 2]), attraction([3], [0])], [set(), {2}, set()], True),
        (chain(3), [{0}, {1}, {2}], False),
    ],
    ids=["none", "one", "of itself", "circle", "circle and who waits for it", "chain"],
)
def test_who_may_come_first(attractions: list[PodAffinity], before: list[set[int]], *, circle: bool) -> None:
    assert independent_matches(attractions) == before
    assert has_affinity_cycle(attractions) is circle


def all_near_one(pods: int) -> list[PodAffinity]:
    return [attraction([pod], [pods]) for pod in range(pods)]


def count_steps(attractions: list[PodAffinity]) -> int:
    """Return how many lines of Python it takes to order attractions of which each has a match."""
    steps = 0

    def count(*_: object) -> Any:
        nonlocal steps
        steps += 1
        return count

    former_tracer = sys.gettrace()
    sys.settrace(count)
    try:
        before = independent_matches(attractions)
    finally:
        sys.settrace(former_tracer)
    assert all(before)
    return steps


@pytest.mark.parametrize("make", [chain, all_near_one])
def test_ten_times_the_attractions_take_ten_times_the_steps(make: Callable[[int], list[PodAffinity]]) -> None:
    few, many = count_steps(make(200)), count_steps(make(2000))

    assert many < 11 * few  # pair by pair it would be a hundred times

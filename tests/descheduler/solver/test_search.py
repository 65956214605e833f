"""A solve and its statuses, on models of a few variables."""

import random
import threading
from typing import Any

import pytest
from ortools.sat.python import cp_model

from descheduler.solver.cpsat.variables import ModelBuilder, Sum
from descheduler.solver.search import CpSatResult, CpSatRunner, CpSatSettings, Status

QUICK = CpSatSettings(limit=5.0, workers=1, seed=1, deterministic=True)


def solve(draft: ModelBuilder, effort: CpSatSettings = QUICK) -> CpSatResult:
    """Solve with nobody who stops it."""
    return CpSatRunner(threading.Event()).solve(draft.model, effort)


def pair(least: int) -> ModelBuilder:
    """Return two variables up to 3 whose sum is at least so much, and is to be small."""
    draft = ModelBuilder()
    both = Sum(list(draft.variables([3, 3])), [1, 1])
    draft.at_most(Sum().plus(both, -1), -least)
    draft.minimise(both.plus(Sum(constant=10)))
    return draft


def test_optimal_has_values_and_its_bound() -> None:
    outcome = solve(pair(4))

    assert outcome.status is Status.OPTIMAL
    assert outcome.values is not None
    assert sum(outcome.values) == 4
    assert outcome.bound == 14.0


def cover() -> tuple[ModelBuilder, Sum]:
    """Return 60 variables of which at least one of every three that are 7 and 11 apart is set, and their sum."""
    draft = ModelBuilder()
    chosen = list(draft.variables([1] * 60))
    for first in range(60):
        draft.any_of([chosen[first], chosen[(first + 7) % 60], chosen[(first + 11) % 60]])
    every = Sum(chosen, [1] * 60)
    draft.minimise(every)
    return draft, every


def test_solutions_on_the_way_are_told_from_the_hint_to_the_best() -> None:
    (draft, every), told = cover(), list[int]()
    draft.hint([1] * 60)
    engine = CpSatRunner(threading.Event())
    outcome = engine.solve(draft.model, QUICK, lambda values: told.append(every.value(values)))

    assert outcome.values is not None
    assert len(told) > 1
    assert told[-1] == every.value(outcome.values)
    assert told == sorted(set(told), reverse=True)


def test_infeasible_has_none() -> None:
    outcome = solve(pair(7))

    assert (outcome.status, outcome.values) == (Status.INFEASIBLE, None)


def test_invalid_is_told() -> None:
    draft = ModelBuilder()
    draft.row([5], [1], least=0, most=1)  # there is no such variable

    assert solve(draft).status is Status.MODEL_INVALID


def test_stopped_before_it_begins() -> None:
    stop = threading.Event()
    stop.set()

    assert CpSatRunner(stop).solve(pair(4).model, QUICK).status is Status.UNKNOWN


def hard() -> ModelBuilder:
    """Return a model that takes hours: split 70 things into halves that are equal by each of 8 random weights."""
    draft, chance = ModelBuilder(), random.Random(1)
    in_first_half = list(draft.variables([1] * 70))
    for _ in range(8):
        weights = [chance.randrange(100) for _ in in_first_half]
        half = sum(weights) // 2
        draft.row(in_first_half, weights, least=half, most=half)
    return draft


@pytest.mark.parametrize("deterministic", [True, False], ids=["deterministic", "wall clock"])
def test_limit_ends_a_search(*, deterministic: bool) -> None:
    effort = CpSatSettings(limit=0.05, workers=1, seed=1, deterministic=deterministic)

    assert solve(hard(), effort).status is Status.UNKNOWN


def test_stop_ends_a_search(monkeypatch: pytest.MonkeyPatch) -> None:
    stop = threading.Event()
    engine = CpSatRunner(stop)
    search = cp_model.CpSolver.solve

    def stop_and_search(*arguments: Any) -> Any:
        stop.set()
        return search(*arguments)

    monkeypatch.setattr(cp_model.CpSolver, "solve", stop_and_search)
    longer_than_a_test = CpSatSettings(limit=300.0, workers=1, seed=1, deterministic=False)

    with engine.watched():
        outcome = engine.solve(hard().model, longer_than_a_test)

    assert stop.is_set()
    assert outcome.status is Status.UNKNOWN

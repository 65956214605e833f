"""Bayplan's solver on random problems: valid, no worse than doing nothing, the best where it says so.

The checker stands for the first two: budgets and constraints kept, no vector above that of doing nothing, no lower
usage unless a more important tier gained.
"""

import threading
from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from descheduler.solver import solution as vectors
from descheduler.solver import stages
from descheduler.solver.checker.plan import check
from descheduler.solver.opening import in_process
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Options, Proof, Solution, Solver, doing_nothing, smaller, vector_of
from tests.descheduler.solver.oracle import best_plan
from tests.descheduler.solver.scattered import scattered, scattered_problems
from tests.descheduler.solver.strategies import options, problems

PROVEN = {Proof.IMPROVED_PROVEN, Proof.NOTHING_BETTER}
EFFORT = 0.2  # CP-SAT's own seconds: enough for a proof at this size
VARIANTS = tuple(
    Options(order=order, evict_for_count=evict, price=None, deterministic=EFFORT, workers=1)
    for order in ("placement-first", "frozen")
    for evict in (False, True)
)


@pytest.fixture(scope="module")
def solver() -> Solver:
    """Return the solver, unguarded, in this process."""
    return in_process("bayplan")


def variant(seed: int) -> Options:
    """Return one of the four ways to compare plans, each for a quarter of the seeds."""
    return VARIANTS[seed % len(VARIANTS)]


def solve(solver: Solver, problem: Problem, allowed: Options) -> Solution:
    """Return the answer to a solve that nobody stops."""
    return solver.solve(problem, allowed, threading.Event())


def broken(problem: Problem, allowed: Options, solution: Solution) -> list[str]:
    """Return what is wrong with an answer: rules of the problem that its plan breaks, and what it says of the plan."""
    nothing = doing_nothing(problem)
    better = vectors.better(problem, solution.assignment, nothing, allowed)
    said = {
        "vector": solution.vector == vector_of(problem, solution.assignment, allowed),
        "baseline": solution.baseline == vector_of(problem, nothing, allowed),
        "proof": better == (solution.proof in {Proof.IMPROVED, Proof.IMPROVED_PROVEN}),
        "no worse than nothing": not vectors.better(problem, nothing, solution.assignment, allowed),
    }
    return [
        *map(str, check(problem, solution.assignment, allowed)),
        *(what for what, true in said.items() if not true),
    ]


ways = st.sampled_from([replace(variant, price=price) for variant in VARIANTS for price in (None, 8)])


@pytest.mark.slow
@given(scattered_problems(), ways)
def test_answer_keeps_every_rule(problem: Problem, allowed: Options) -> None:
    assert broken(problem, allowed, solve(in_process("bayplan"), problem, allowed)) == []


@pytest.mark.slow
@given(problems(), options(EFFORT))
def test_answer_keeps_every_rule_in_the_corners(problem: Problem, allowed: Options) -> None:
    assert broken(problem, allowed, solve(in_process("bayplan"), problem, allowed)) == []


@pytest.mark.slow
@given(scattered_problems(), ways)
def test_answer_of_neighbourhoods_alone_keeps_every_rule(problem: Problem, allowed: Options) -> None:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(stages, "MAX_FULL_MODEL_VARIABLES", 0)
        solution = solve(in_process("bayplan"), problem, replace(allowed, deterministic=0.05))

    assert broken(problem, allowed, solution) == []
    if solution.proof in PROVEN:
        assert solution.vector == vector_of(problem, best_plan(problem, allowed), allowed)


@pytest.mark.slow
@pytest.mark.parametrize("ties", [False, True], ids=["room", "ties"])
def test_proven_answer_is_the_best_there_is(solver: Solver, *, ties: bool) -> None:
    proven = 0
    for seed in range(12):
        problem, allowed = scattered(seed, ties=ties), variant(seed)
        solution = solve(solver, problem, allowed)
        best = vector_of(problem, best_plan(problem, allowed), allowed)
        if solution.proof in PROVEN:
            proven += 1
            assert solution.vector == best, f"seed {seed}"
        assert not smaller(solution.vector, best), f"seed {seed}"
    assert proven >= 8


@pytest.mark.slow
def test_same_seed_gives_the_same_answer(solver: Solver) -> None:
    for seed in range(4):
        first, second = (solve(solver, scattered(seed), variant(seed)) for _ in range(2))

        assert (first.assignment, first.proof, first.counts) == (second.assignment, second.proof, second.counts)


def test_cancelled_solve_returns_a_plan(solver: Solver) -> None:
    stop = threading.Event()
    stop.set()

    for seed in range(4):
        solution = solver.solve(scattered(seed), variant(seed), stop)

        assert check(scattered(seed), solution.assignment, variant(seed)) == ()

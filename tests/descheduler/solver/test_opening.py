"""The policy selects the solver, every solver is checked, and gangs are placed whole or not at all."""

import json
import threading
from pathlib import Path
from typing import Any

import pytest

from descheduler.solver import protocol
from descheduler.solver.opening import GuardedSolver, in_process, open_solver, options_of
from descheduler.solver.problem import Gang, Problem
from descheduler.solver.solution import Options, Proof, Solution, doing_nothing
from policies.model.plan import Plan
from tests.descheduler.solver.builders import PAPER, make_item, make_problem, make_site
from tests.descheduler.solver.programs import write_program
from tests.descheduler.solver.scripted import ScriptedSolver

QUICK = Options(deterministic=0.2, workers=1)


@pytest.mark.parametrize("name", ["bayplan", "released", "repaired"])
def test_solver_of_the_policy_solves_the_papers_example(name: Any) -> None:
    solver = open_solver(Plan(solver=name), resident=False)

    solution = solver.solve(PAPER, QUICK, threading.Event())

    assert solver.name == solution.solver == name
    assert solution.proof is Proof.IMPROVED_PROVEN
    assert solution.assignment in {(0, 0, 1, 1), (0, 1, 0, 1)}


@pytest.mark.slow
def test_solver_in_a_worker_process_does_so_too() -> None:
    solver = open_solver(Plan(solver="bayplan"), resident=True)

    solution = solver.solve(PAPER, Options(time_limit=600.0), threading.Event())  # the proof ends it, not the clock
    solver.close()

    assert solution.vector == {"V[0]": 0, "U[0]": 0, "D": 1}
    assert solution.solver == "bayplan"


@pytest.mark.expects_failure("rejected a plan from solver command")
def test_commands_answer_is_checked(tmp_path: Path) -> None:
    command = write_program(tmp_path, "answer(assignment=[0, 0, 0, 0], proven=True)")
    solver = open_solver(Plan(solver="command", command=command), resident=True, folder=tmp_path / "saved")

    solution = solver.solve(PAPER, QUICK, threading.Event())

    assert solution.assignment == doing_nothing(PAPER)
    assert solution.counts == {"answered": 1, "rejected": 1}
    assert "capacity: cpu of n1: expected at most 1000, got 2000" in solution.troubles
    assert len(list((tmp_path / "saved").iterdir())) == 1


def test_unknown_name_is_told() -> None:
    with pytest.raises(ValueError, match="unknown solver 'cplex': expected bayplan, released or repaired"):
        in_process("cplex")


def test_options_are_the_policys() -> None:
    policy = Plan(time_limit=3.0, order="frozen", evict_for_count=True, price="any")

    allowed = options_of(policy, seed=7, workers=1, deterministic=0.5)

    assert allowed == Options(
        time_limit=3.0, order="frozen", evict_for_count=True, price=None, seed=7, workers=1, deterministic=0.5
    )
    assert options_of(Plan()).price == 8


SOLVERS = ("bayplan", "repaired")
LARGE = (700, 1, 1)


def solve(problem: Problem, solver: str) -> Solution:
    options = Options(time_limit=20.0, deterministic=0.5, workers=1)
    return GuardedSolver(in_process(solver)).solve(problem, options, threading.Event())


def waiting(least: int) -> Problem:
    """Return a problem with a gang of three for which two places can be had, if one pod moves.

    n1 and n2 have a pod of 400 each, n3 is empty and takes both, or one of the gang.
    """
    running = [make_item(f"web-{node}", requests=(400, 1, 1), node=node) for node in range(2)]
    gang = [make_item(f"train-{each}", requests=LARGE, owner="train") for each in range(3)]
    sites = [make_site(f"n{node}") for node in range(3)]
    return make_problem([*running, *gang], sites, gangs=(Gang(name="train", members=(2, 3, 4), least=least),))


@pytest.mark.parametrize("solver", SOLVERS)
def test_nobody_moves_for_a_gang_that_cannot_start(solver: str) -> None:
    problem = waiting(least=3)

    solution = solve(problem, solver)

    assert solution.assignment == doing_nothing(problem)
    assert solution.proof is Proof.NOTHING_FOUND


@pytest.mark.parametrize("solver", SOLVERS)
def test_others_move_for_a_gang_that_fits(solver: str) -> None:
    solution = solve(waiting(least=2), solver)

    assert solution.vector["U[0]"] == 1
    assert solution.vector["D"] > 0


@pytest.mark.parametrize("solver", SOLVERS)
def test_of_two_gangs_that_share_the_room_for_one_one_is_placed(solver: str) -> None:
    items = [make_item(f"{gang}-{each}", requests=LARGE) for each in range(2) for gang in ("a", "b")]
    gangs = (Gang(name="a", members=(0, 2), least=2), Gang(name="b", members=(1, 3), least=2))

    solution = solve(make_problem(items, gangs=gangs), solver)

    assert [at for at, node in enumerate(solution.assignment) if node is not None] in ([0, 2], [1, 3])


@pytest.mark.expects_failure("rejected a plan from solver scripted")
def test_a_solver_that_places_a_part_whatever_it_is_told_does_nothing() -> None:
    problem = waiting(least=3)
    solver = ScriptedSolver((0, 1, 2, None, None))

    solution = GuardedSolver(solver).solve(problem, Options(), threading.Event())

    assert solution.assignment == doing_nothing(problem)
    assert solution.counts["rejected"] == 1


def test_a_request_speaks_of_gangs_only_where_there_are_some() -> None:
    with_gang, without = waiting(least=3), make_problem([make_item()])

    assert "gangs" not in json.loads(protocol.encode(protocol.Request(problem=without, options=Options())))["problem"]
    request = protocol.encode(protocol.Request(problem=with_gang, options=Options()))
    assert protocol.decode_request(request).problem == with_gang

"""`bayplan plan replay`: a saved problem solved again, and what the check says of the old answer and of the new one."""

import threading
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from bayplan.cli import main
from bayplan.exits import Exit
from descheduler.solver import protocol
from descheduler.solver.opening import GuardedSolver, replay
from descheduler.solver.solution import Options
from tests.descheduler.solver.builders import make_item, make_problem
from tests.descheduler.solver.scripted import ScriptedSolver

PROBLEM = make_problem([make_item("running", node=0), make_item("large", requests=(950, 1, 1))])
OVERFULL = "capacity: cpu of n1: expected at most 1000, got 1050"


def run(*arguments: str) -> Result:
    return CliRunner(env={"BAYPLAN_POLICY": None}).invoke(main, ["plan", "replay", *arguments])


def kept(folder: Path, solver: ScriptedSolver) -> str:
    """Return the file that a descheduler kept of what a solver did."""
    GuardedSolver(solver, folder=folder).solve(PROBLEM, Options(time_limit=5.0), threading.Event())
    (saved,) = folder.iterdir()
    return str(saved)


@pytest.mark.parametrize("solver", ["bayplan", "repaired"])
@pytest.mark.expects_failure("rejected a plan from solver scripted")
def test_a_refused_answer_is_judged_again_and_the_problem_solved(tmp_path: Path, solver: str) -> None:
    result = run(kept(tmp_path, ScriptedSolver((0, 0))), "--solver", solver)

    first, wrong, verdict, still, now = result.stdout.splitlines()
    assert (result.exit_code, first) == (Exit.OK, "solver scripted, 2 pods on 2 nodes; original errors:")
    assert wrong == still == f"  {OVERFULL}"
    assert verdict == "the current checker rejects the saved answer:"
    assert now.startswith(f"solver {solver} answered in ")
    assert now.endswith(" s; the checker accepts the new answer: improved-proven")


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
@pytest.mark.expects_failure("rejected a plan from solver scripted")
def test_a_problem_is_read_as_editors_save_it(tmp_path: Path, encoding: str) -> None:
    path = Path(kept(tmp_path, ScriptedSolver((0, 0))))
    path.write_text(path.read_text() + "\r\n", encoding=encoding)

    assert "rejects the saved answer:" in run(str(path)).stdout


@pytest.mark.expects_failure("rejected a plan from solver scripted")
def test_a_place_that_was_no_number_is_refused_still(tmp_path: Path) -> None:
    printed = run(kept(tmp_path, ScriptedSolver((0, 1.5)))).stdout

    assert "rejects the saved answer:\n  fate: large: expected null or a node index from 0 to 1, got '1.5'\n" in printed


@pytest.mark.expects_failure("solver scripted failed")
def test_a_solver_that_failed_had_no_wrong_answer(tmp_path: Path) -> None:
    printed = run(kept(tmp_path, ScriptedSolver((0, None), counts={"crashed": 1}))).stdout

    assert "accepts the saved answer\n" in printed


@pytest.mark.expects_failure("rejected a plan from solver scripted", "rejected a plan from solver command")
def test_a_solver_that_is_wrong_again_is_refused_again(tmp_path: Path) -> None:
    policy = tmp_path / "policy.yaml"
    command = """[sh, -c, 'cat >/dev/null; echo "{\\"assignment\\": [0, 0]}"']"""
    policy.write_text(
        f"apiVersion: bayplan.dev/v1alpha1\nkind: Policy\nplan: {{solver: command, command: {command}}}\n"
    )

    printed = run(kept(tmp_path / "kept", ScriptedSolver((0, 0))), "--policy", str(policy)).stdout

    assert f"; the checker rejects the new answer: nothing-found\n  {OVERFULL}\n" in printed


@pytest.mark.expects_failure("solver scripted failed")
def test_a_solver_that_fails_again_is_said_to_fail(tmp_path: Path) -> None:
    saved = protocol.decode_rejected(
        Path(kept(tmp_path, ScriptedSolver((0, None), counts={"crashed": 1}))).read_bytes()
    )
    solver = GuardedSolver(ScriptedSolver((0, None), counts={"crashed": 1}), folder=None)

    *_, last = replay(saved, solver, threading.Event())

    assert last.startswith("solver scripted failed on replay after 0.")


@pytest.mark.expects_failure("rejected a plan from solver scripted")
def test_a_problem_that_makes_no_sense_ends_with_every_fault(tmp_path: Path) -> None:
    path = Path(kept(tmp_path, ScriptedSolver((0, 0))))
    path.write_text(path.read_text().replace('"tier":0', '"tier":3', 1).replace('"node":0', '"node":7', 1))

    result = run(str(path))

    assert result.exit_code == Exit.BAD_SNAPSHOT
    assert [line.startswith(f"{path}: ") for line in result.stderr.splitlines()] == [True, True]


def test_a_file_that_is_no_saved_problem_ends_with_every_fault(tmp_path: Path) -> None:
    path = tmp_path / "odd.json"
    path.write_text('{"solver": 1}')

    result = run(str(path))

    assert result.exit_code == Exit.BAD_SNAPSHOT
    assert f"{path}: rejected.solver: expected a valid string, got 1\n" in result.stderr
    assert f"{path}: rejected.problem: required field is missing\n" in result.stderr

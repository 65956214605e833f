"""An external solver is asked in JSON, ended when late with all it started, and its faults are told by path."""

import ctypes
import os
import tempfile
import threading
import time
from pathlib import Path
from types import SimpleNamespace

import pytest

from descheduler.solver.command import CommandSolver, ExternalError
from descheduler.solver.solution import Options, Proof, doing_nothing
from tests.descheduler.solver.builders import make_item, make_problem
from tests.descheduler.solver.programs import write_program

PROBLEM = make_problem([make_item("running", node=0), make_item("pending")])
# The limit and the programs' sleeps are longer than a test may take.
PATIENT = Options(time_limit=300.0)


@pytest.fixture
def use_up_the_time(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> str:
    """Stop the solver's clock, and return a statement with which a program sets it to the time limit."""
    time_is_up = tmp_path / "time-is-up"
    clock = SimpleNamespace(monotonic=lambda: PATIENT.time_limit if time_is_up.exists() else 0.0, sleep=time.sleep)
    monkeypatch.setattr("descheduler.solver.command.time", clock)
    return f"open({str(time_is_up)!r}, 'w').close()"


def ask(command: tuple[str, ...], options: Options = PATIENT) -> ExternalError:
    """Return the error that asking this command ends with."""
    with pytest.raises(ExternalError) as raised:
        CommandSolver(command).ask(PROBLEM, options, threading.Event())
    return raised.value


def test_answer_becomes_the_plan(tmp_path: Path) -> None:
    command = write_program(tmp_path, "answer(assignment=[0, 1], proven=True)")

    solution = CommandSolver(command).solve(PROBLEM, PATIENT, threading.Event())

    assert solution.assignment == (0, 1)
    assert solution.proof is Proof.IMPROVED_PROVEN
    assert solution.vector == {"V[0]": 0, "U[0]": 0, "D": 0}
    assert solution.counts == {"answered": 1}


def test_program_sees_problem_and_options(tmp_path: Path) -> None:
    command = write_program(
        tmp_path,
        """
        assert request["version"] == 1 and request["options"]["time_limit"] == 300.0
        free = [i for i, item in enumerate(request["problem"]["items"]) if item["node"] is None]
        answer(assignment=[item["node"] if i not in free else 1 for i, item in enumerate(request["problem"]["items"])])
        """,
    )

    assert CommandSolver(command).ask(PROBLEM, PATIENT, threading.Event())[0].assignment == (0, 1)


def test_every_fault_of_a_malformed_answer_is_told(tmp_path: Path) -> None:
    failed = ask(write_program(tmp_path, 'answer(assignment=[0.5, "n1"], proved=True)'))

    assert failed.kind == "malformed"
    assert "answer.assignment[0]: expected a valid integer, got 0.5" in str(failed)
    assert "answer.assignment[1]: expected a valid integer, got 'n1'" in str(failed)
    assert "answer.proved: unknown field" in str(failed)


def test_node_that_does_not_exist_is_told(tmp_path: Path) -> None:
    failed = ask(write_program(tmp_path, "answer(assignment=[0, 7])"))

    assert "answer.assignment[1]: expected null or a node index from 0 to 1, got 7" in str(failed)


def test_text_that_is_no_json_is_told(tmp_path: Path) -> None:
    assert "expected a JSON object" in str(ask(write_program(tmp_path, 'print("done")')))


def test_program_that_fails_is_quoted(tmp_path: Path) -> None:
    failed = ask(write_program(tmp_path, 'sys.exit("no licence")'))

    assert failed.kind == "failed"
    assert "exited with status 1. Standard error: no licence" in str(failed)


def test_program_that_does_not_exist_is_named() -> None:
    failed = ask(("/nonexistent/solver",))

    assert failed.kind == "failed"
    assert "/nonexistent/solver: could not be started" in str(failed)


def test_late_program_becomes_doing_nothing(tmp_path: Path) -> None:
    command = write_program(tmp_path, "time.sleep(600)")

    solution = CommandSolver(command).solve(PROBLEM, Options(time_limit=0.3), threading.Event())

    assert solution.assignment == doing_nothing(PROBLEM)
    assert solution.proof is Proof.NOTHING_FOUND
    assert solution.counts == {"late": 1}
    assert solution.troubles == (f"{command[0]}: timed out after 0.3 s",)


@pytest.mark.parametrize(
    "end",
    [
        "{use_up_the_time}; time.sleep(600)",
        "",
        'os.write(1, b"0" * 2**24); time.sleep(600)',
        "os.kill(os.getpid(), signal.SIGKILL)",
    ],
    ids=["late", "by itself", "too much output", "killed"],
)
def test_last_whole_answer_counts_however_the_program_ends(tmp_path: Path, use_up_the_time: str, end: str) -> None:
    body = f"""
        answer(assignment=[0, None])
        print(json.dumps({{"assignment": [0, 1]}}, indent=1))
        print('{{"version": 1, "assignment": [1, ', end="", flush=True)
        {end.format(use_up_the_time=use_up_the_time)}
        """
    command = write_program(tmp_path, body)

    solution = CommandSolver(command).solve(PROBLEM, PATIENT, threading.Event())

    assert (solution.assignment, solution.troubles) == ((0, 1), ())
    assert solution.counts["answered"] == 1


def test_what_a_late_program_started_ends_with_it(tmp_path: Path, use_up_the_time: str) -> None:
    told = tmp_path / "pid"
    command = write_program(
        tmp_path,
        f"""
        child = subprocess.Popen([sys.executable, "-c", "import time; time.sleep(600)"])
        open({str(told)!r}, "w").write(str(child.pid))
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        {use_up_the_time}
        time.sleep(600)
        """,
    )

    assert ask(command).kind == "late"

    assert _is_gone(int(told.read_text()))


def test_what_an_early_program_left_behind_ends_too(tmp_path: Path) -> None:
    told = tmp_path / "pid"
    command = write_program(
        tmp_path,
        f"""
        child = subprocess.Popen([sys.executable, "-c", "import time; time.sleep(600)"])
        open({str(told)!r}, "w").write(str(child.pid))
        answer(assignment=[0, None])
        """,
    )

    CommandSolver(command).ask(PROBLEM, PATIENT, threading.Event())

    assert _is_gone(int(told.read_text()))


def test_cancelled_program_ends_at_once(tmp_path: Path) -> None:
    started = tmp_path / "started"
    command = write_program(tmp_path, f"open({str(started)!r}, 'w').close(); time.sleep(600)")
    stop_once_started = SimpleNamespace(is_set=started.exists)

    solution = CommandSolver(command).solve(PROBLEM, PATIENT, stop_once_started)

    assert solution.counts == {"cancelled": 1}


@pytest.mark.parametrize("descriptor", [1, 2], ids=["answer", "words"])
def test_endless_output_is_cut_off(tmp_path: Path, descriptor: int) -> None:
    command = write_program(tmp_path, f'while True: os.write({descriptor}, b"0" * 1048576)')

    failed = ask(command)

    assert failed.kind == "malformed"
    assert "output exceeds the limit of 8 MiB" in str(failed)


def test_no_folder_for_temporary_files_is_needed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    command = write_program(tmp_path, "answer(assignment=[0, 1])")
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path / "nowhere"))
    if not hasattr(os, "memfd_create"):  # conda-forge's Python lacks it, but the C library has it
        create = ctypes.CDLL(None).memfd_create
        monkeypatch.setattr(os, "memfd_create", lambda name: create(name.encode(), 0), raising=False)

    assert CommandSolver(command).solve(PROBLEM, PATIENT, threading.Event()).assignment == (0, 1)


@pytest.mark.parametrize("program", ["", "a\0b"])
def test_name_that_no_program_has_is_told(program: str) -> None:
    failed = ask((program,))

    assert failed.kind == "failed"
    assert "could not be started" in str(failed)


def test_python_without_memfd_uses_temporary_files(tmp_path, monkeypatch) -> None:
    monkeypatch.delattr("os.memfd_create", raising=False)

    failed = ask(write_program(tmp_path, 'sys.exit("no licence")'))

    assert "no licence" in repr(failed)


def _is_gone(pid: int) -> bool:
    """Whether a process has ended, or is only waiting for its parent to notice."""
    for _ in range(1000):
        try:
            state = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0]
        except FileNotFoundError:
            return True
        if state in {"Z", "X"}:
            return True
        time.sleep(0.02)
    os.kill(pid, 9)
    return False

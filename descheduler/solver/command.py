"""A solver that runs an external program, exchanges JSON with it and kills it at the time limit.

The program may write successively better answers; Bayplan uses the last complete answer, and only if the checker
accepts it. The format is described in docs/reference/formats.md#an-external-solver.
"""

import logging
import os
import signal
import subprocess
import tempfile
import time
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from dataclasses import replace
from typing import IO, Final

from descheduler.solver import protocol, solution
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Options, Solution, SolverReport, Stop, doing_nothing

_LOG = logging.getLogger("descheduler.optimiser.external")
_POLL_SECONDS: Final = 0.02  # a cancelled solve must end within 100 ms
_MOST_BYTES: Final = 8 * 1024 * 1024  # a node index takes a few bytes, so this is enough for half a million pods
_STDERR_TAIL_BYTES: Final = 500  # bytes of standard error quoted in a message


class ExternalError(Exception):
    """The program gave no usable answer; `kind` is the name under which the failure is counted."""

    def __init__(self, kind: str, message: str) -> None:
        super().__init__(message)
        self.kind = kind


class CommandSolver:
    """Runs a program that reads a request from standard input and writes an answer to standard output."""

    name = "command"

    def __init__(self, command: Sequence[str]) -> None:
        self._command = tuple(command)

    def solve(self, problem: Problem, options: Options, stop: Stop) -> Solution:
        """Return the program's plan, or the empty plan with the error if it gave none."""
        began = time.monotonic()
        try:
            answer, cut = self.ask(problem, options, stop)
        except ExternalError as failed:
            _LOG.warning("external solver: %s", failed, extra={"command": self._command[0], "kind": failed.kind})
            findings = SolverReport(solver=self.name, counts={failed.kind: 1}, troubles=(str(failed),))
            return solution.conclude(problem, doing_nothing(problem), options, findings)
        findings = SolverReport(
            solver=self.name,
            proven=answer.proven,
            timings={"command": time.monotonic() - began},
            counts={"answered": 1} | ({} if cut is None else {cut.kind: 1}),
        )
        return solution.conclude(problem, answer.assignment, options, findings)

    def ask(self, problem: Problem, options: Options, stop: Stop) -> tuple[protocol.Answer, ExternalError | None]:
        """Return the last complete answer, and the reason if the program was killed. May raise `ExternalError`."""
        # `start` is not part of the protocol, and a program may reject unknown fields.
        request = protocol.encode(protocol.Request(problem=problem, options=replace(options, start=None)))
        with ExitStack() as files:
            # With files instead of pipes neither side can block, and the output size can be checked. They are in memory
            # because a volume may be read-only or full, or get this pod evicted for exceeding its size limit.
            stdin, stdout, stderr = (files.enter_context(_in_memory()) for _ in range(3))
            stdin.write(request)
            stdin.seek(0)
            cut = self._run(stdin, stdout, stderr, deadline=_Deadline(options.time_limit, stop))
            stdout.seek(0)
            content = stdout.read(_MOST_BYTES)
        whole = protocol.last_complete_object(content)
        if whole is None and cut is not None:
            raise cut
        try:
            return protocol.decode_answer(content if whole is None else whole, problem), cut
        except protocol.MalformedError as malformed:
            raise ExternalError("malformed", f"{self._command[0]}: {malformed}") from malformed

    def _run(
        self, stdin: IO[bytes], stdout: IO[bytes], stderr: IO[bytes], *, deadline: _Deadline
    ) -> ExternalError | None:
        """Run the program; return the reason if it was killed."""
        try:
            # Start a new session, so that the program's children can be killed with it. No shell is involved.
            child = subprocess.Popen(  # noqa: S603 - the command is the operator's own policy
                self._command, stdin=stdin, stdout=stdout, stderr=stderr, start_new_session=True
            )
        except (OSError, ValueError) as failed:  # ValueError: a command with a null character
            raise ExternalError("failed", f"{self._command[0]}: could not be started: {failed}") from failed
        with child:
            try:
                ended = _wait(child, (stdout, stderr), deadline)
            finally:
                _end_group(child)
        if not ended:
            return ExternalError(*deadline.reason(self._command[0], _largest(stdout, stderr)))
        if child.returncode == 0:
            return None
        message = f"{self._command[0]}: exited with status {child.returncode}. {_stderr_tail(stderr)}".rstrip()
        trouble = ExternalError("failed", message)
        if child.returncode > 0:  # a reported failure invalidates any answer
            raise trouble
        return trouble


class _Deadline:
    """Expires at the time limit or on cancellation."""

    def __init__(self, limit: float, stop: Stop) -> None:
        self._limit = limit
        self._until = time.monotonic() + limit
        self._stop = stop

    def over(self) -> bool:
        return self._stop.is_set() or time.monotonic() >= self._until

    def reason(self, program: str, size: int) -> tuple[str, str]:
        """Return the failure kind and the message for a run that was killed."""
        if size > _MOST_BYTES:
            return "malformed", f"{program}: output exceeds the limit of {_MOST_BYTES // 2**20} MiB"
        if self._stop.is_set():
            return "cancelled", f"{program}: killed because the solve was cancelled"
        return "late", f"{program}: timed out after {self._limit:g} s"


def _wait(child: subprocess.Popen[bytes], output: Sequence[IO[bytes]], deadline: _Deadline) -> bool:
    """Return whether the program exited within its limits.

    The process is not reaped, so that its process group ID cannot be reused before the group is killed.
    """
    while os.waitid(os.P_PID, child.pid, os.WEXITED | os.WNOHANG | os.WNOWAIT) is None:
        if deadline.over() or _largest(*output) > _MOST_BYTES:
            return False
        time.sleep(_POLL_SECONDS)
    return _largest(*output) <= _MOST_BYTES


def _end_group(child: subprocess.Popen[bytes]) -> None:
    """Kill the program's process group, if it still exists."""
    with suppress(ProcessLookupError, PermissionError):
        os.killpg(child.pid, signal.SIGKILL)


def _in_memory() -> IO[bytes]:
    if not hasattr(os, "memfd_create"):  # Pythons built against an old glibc, such as conda-forge's
        return tempfile.TemporaryFile()
    return os.fdopen(os.memfd_create("bayplan-solver"), "w+b")


def _largest(*files: IO[bytes]) -> int:
    return max(map(_size, files))


def _size(file: IO[bytes]) -> int:
    return os.fstat(file.fileno()).st_size


def _stderr_tail(stderr: IO[bytes]) -> str:
    stderr.seek(max(0, _size(stderr) - _STDERR_TAIL_BYTES))
    text = stderr.read().decode(errors="replace").strip()
    return f"Standard error: {text}" if text else ""

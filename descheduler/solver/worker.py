"""Runs a solver in a long-lived worker process, which is killed on timeout and restarted after a crash.

The worker is reused because importing OR-Tools takes half a second. A separate process also spares the parent that
import, and keeps a search from stalling the parent's threads.
"""

import threading
from dataclasses import dataclass
from typing import Final, cast

from descheduler.solver import solution
from descheduler.solver.consolidation.problem import Consolidation, ConsolidationProblem
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Options, Solution, SolverReport, Stop, doing_nothing
from sources.workers import Worker, WorkerError, WorkerTimeoutError

Answer = Solution | Consolidation

_POLL: Final = 0.01
# A search was measured to stop in 52 ms. A slower worker is killed, so cancelling takes at most 0.1 s.
_CANCELLED_WITHIN: Final = 0.09
# Grace period for transferring a large problem and its answer on a busy machine (arbitrary).
LATE_AFTER: Final = 5.0
# Start-up took 0.5 s on an idle machine and over 5 s with ten busy processes per core; the margin is arbitrary.
STARTS_WITHIN: Final = 60.0

_FAILURE_MESSAGES: Final = {
    "crashed": "died",
    "late": "did not answer within its time limit and grace period",
    "killed": f"did not stop within {_CANCELLED_WITHIN * 1000:.0f} ms",
    "starting": "had not started when the solve was cancelled",
    "stuck": f"did not start within {STARTS_WITHIN:.0f} s",
}


@dataclass(frozen=True, slots=True)
class Task:
    """A numbered solve request to the worker."""

    number: int
    problem: Problem | ConsolidationProblem
    options: Options


@dataclass(frozen=True, slots=True)
class Ready:
    """Sent by the worker once it accepts tasks."""


@dataclass(frozen=True, slots=True)
class Cancel:
    """Cancels the task with this number; ignored if that task has finished."""

    number: int


class ResidentSolver:
    """Runs a built-in solver, named as in the policy, in a worker process.

    The process starts on construction, to be ready for the first problem. Concurrent solves are serialised.
    `late_after` is the grace period beyond the time limit, in seconds; worker start-up counts towards neither.
    """

    def __init__(self, name: str, *, late_after: float = LATE_AFTER) -> None:
        self.name = name
        self._late_after = late_after
        self._number = 0
        self._solving = threading.Lock()
        self._worker: Worker | None = self._start_worker()
        self._ready_worker: Worker | None = None

    def solve(self, problem: Problem, options: Options, stop: Stop) -> Solution:
        """Return the worker's answer, or the empty plan if it crashed, was late or ignored a cancellation."""
        answer = self._ask_in_turn(problem, options, stop)
        if not isinstance(answer, str):
            return cast("Solution", answer)
        findings = SolverReport(
            solver=self.name, counts={answer: 1}, troubles=(f"the worker {_FAILURE_MESSAGES[answer]}",)
        )
        return solution.conclude(problem, doing_nothing(problem), options, findings)

    def consolidate(self, consolidation: ConsolidationProblem, options: Options, stop: Stop) -> Consolidation:
        """Return the worker's unchecked consolidation, or one that empties no node if the worker failed."""
        answer = self._ask_in_turn(consolidation, options, stop)
        if not isinstance(answer, str):
            return cast("Consolidation", answer)
        return Consolidation(troubles=(f"the worker {_FAILURE_MESSAGES[answer]}",))

    @property
    def pid(self) -> int | None:
        """Return the worker's process id, None once it is closed."""
        return None if self._worker is None else self._worker.pid

    def close(self) -> None:
        """Stop the worker; a solve in progress returns the empty plan."""
        worker = self._worker
        self._worker = None
        if worker is not None:
            worker.close()

    def _start_worker(self) -> Worker:
        return Worker("descheduler.solver.worker_main", self.name, stop_interval=_POLL)

    def _ask_in_turn(self, problem: Problem | ConsolidationProblem, options: Options, stop: Stop) -> Answer | str:
        with self._solving:
            self._number += 1
            return self._ask(Task(self._number, problem, options), stop)

    def _ask(self, task: Task, stop: Stop) -> Answer | str:
        """Return the answer or the kind of failure. A failed worker is replaced, unless it is still starting."""
        worker = self._worker = self._worker or self._start_worker()
        failure = "stuck"  # what a timeout means at this stage
        try:
            # Wait for `Ready` first, so that import time is not charged to the solve.
            if worker is not self._ready_worker and worker.request(timeout=STARTS_WITHIN, stop=stop) is None:
                return "starting"
            self._ready_worker = worker
            failure = "late"
            timeout = _longest(task.options) + self._late_after
            answer: Answer | None = worker.request([task], timeout=timeout, stop=stop)
            if answer is not None:
                return answer
            failure = "killed"
            cancelled: Answer = worker.request([Cancel(task.number)], timeout=_CANCELLED_WITHIN)
        except WorkerError as error:
            worker.close()
            if self._worker is worker:
                self._worker = self._start_worker()  # ready for the next solve
            return failure if isinstance(error, WorkerTimeoutError) else "crashed"
        return cancelled


def _longest(options: Options) -> float:
    """Return a solve's wall-clock limit; one deterministic second takes up to ten real seconds."""
    return options.time_limit if options.deterministic is None else 10 * options.deterministic

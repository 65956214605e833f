"""Entry point of `ResidentSolver`'s worker process, which solves one problem at a time.

An exception in the solver ends the process with a traceback on standard error; the parent sees the pipe close and
starts a clean worker.
"""

import sys
import threading
from multiprocessing.connection import Connection
from typing import Final

from descheduler.solver.consolidation.problem import ConsolidationProblem
from descheduler.solver.opening import in_process
from descheduler.solver.solution import Solver
from descheduler.solver.worker import Answer, Cancel, Ready, Task
from sources.workers import parent_connection

_POLL: Final = 0.005


def serve(line: Connection, solver: Solver) -> None:
    """Serve solve requests until the parent exits or the solver raises."""
    try:
        line.send(Ready())
        while True:
            message = line.recv()
            if isinstance(message, Cancel):
                continue  # its task finished before the cancellation arrived
            answer = _solve(message, line, solver)
            if answer is None:
                return
            line.send(answer)
    except EOFError, OSError:
        return


def _solve(task: Task, line: Connection, solver: Solver) -> Answer | None:
    """Solve in a thread while watching the pipe for a cancellation; return None if the solver raised."""
    stop = threading.Event()
    answers: list[Answer] = []

    def work() -> None:
        if isinstance(task.problem, ConsolidationProblem):
            from descheduler.solver.consolidation.stages import search  # noqa: PLC0415 - only where it is used

            answers.append(search(task.problem, task.options, stop))
        else:
            answers.append(solver.solve(task.problem, task.options, stop))

    worker = threading.Thread(target=work, name="solve", daemon=True)
    worker.start()
    while worker.is_alive():
        if line.poll(_POLL) and line.recv() == Cancel(task.number):
            stop.set()
    return answers[0] if answers else None


def main() -> None:
    """Serve the parent process with the solver named by the last argument."""
    with parent_connection() as connection:
        serve(connection, in_process(sys.argv[-1]))


if __name__ == "__main__":
    main()

"""Runs collected tests with and without a mutant, each time in a fork of the process that collected them."""

import multiprocessing
import signal
import time
from collections.abc import Callable, Iterator, Sequence
from itertools import pairwise
from typing import Any

import pytest
from _pytest.runner import runtestprotocol

from tests.mutants.patching import LoadedFunctions, Mutant

_WALL_CLOCK_FACTOR = 10


class Trials:
    """Tries mutants. `limit` is the processor seconds that one test may take."""

    def __init__(self, functions: LoadedFunctions, *, limit: float = 20) -> None:
        self._functions = functions
        self._limit = limit

    def measure(self, tests: Sequence[pytest.Item]) -> dict[str, tuple[float, list[str]]]:
        """Return the processor seconds of each test that passes without a mutant, and the statements it reaches."""

        def run() -> dict[str, tuple[float, list[str]]]:
            found, reached = {}, set()
            self._functions.trace(reached)
            for test, failed, seconds in self._run(tests):
                if not failed:
                    found[test.nodeid] = seconds, list(reached)
                reached.clear()
            return found

        return _in_fork(run)

    def find_killer(self, mutant: Mutant, tests: Sequence[pytest.Item]) -> str | None:
        """Return the first test that fails with a mutant, fails with it again alone, and passes without it.

        Raises:
            TimeoutError: a test did not end, which proves nothing.
        """
        while (index := self._first_failure(mutant, tests)) is not None:
            test, *tests = tests[index:]
            if self._first_failure(mutant, [test]) == 0 and self._first_failure(None, [test]) is None:
                return test.nodeid
        return None

    def _first_failure(self, mutant: Mutant | None, tests: Sequence[pytest.Item]) -> int | None:
        def run() -> int | None:
            if mutant is not None:
                self._functions.mutate(mutant)
            return next((index for index, (_, failed, _) in enumerate(self._run(tests)) if failed), None)

        return _in_fork(run)

    def _run(self, tests: Sequence[pytest.Item]) -> Iterator[tuple[pytest.Item, bool, float]]:
        for test, following in pairwise([*tests, None]):
            # Either signal ends the fork, so that no test can turn it into a failure.
            signal.setitimer(signal.ITIMER_PROF, self._limit)
            signal.setitimer(signal.ITIMER_REAL, self._limit * _WALL_CLOCK_FACTOR)
            began = time.process_time()
            reports = runtestprotocol(test, log=False, nextitem=following)
            yield test, any(report.failed for report in reports), time.process_time() - began


def _in_fork(work: Callable[[], Any]) -> Any:
    reader, writer = multiprocessing.Pipe(duplex=False)
    process = multiprocessing.get_context("fork").Process(target=lambda: writer.send(work()))
    with writer:
        process.start()
    try:
        with reader:
            return reader.recv()
    except EOFError:
        process.join()
        if -process.exitcode in {signal.SIGPROF, signal.SIGALRM}:
            raise TimeoutError("a test did not end") from None
        raise ChildProcessError(f"expected the tests' results, got exit code {process.exitcode}") from None
    finally:
        process.kill()  # a failed test may have left threads
        process.join()

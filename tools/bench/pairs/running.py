"""Starts the two sides of a pair, keeps them in step, and collects what they report."""

import os
import subprocess
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from multiprocessing.connection import Connection, Pipe, wait
from pathlib import Path
from typing import Final

from bench import setup
from bench.pairs.comparing import Reports
from bench.pairs.side import Meeting, Side
from bench.pairs.versions import PairError, Version
from bench.pairs.worker import Task
from bench.setup import BenchEnvironment

_TOOLS: Final = Path(__file__).parents[2]


@dataclass(frozen=True, slots=True)
class PairedRow:
    """How a row is measured in a pair.

    `policy` names the policy if it is not the shipped preset. `in_process` is for a row that calls shipped
    functions instead of starting a command. `shares_core` is off where two copies would need more than one core.
    `resizable` says whether the row takes another number of nodes.
    """

    measure: Callable[[BenchEnvironment, frozenset[str]], object]
    policy: str = ""
    in_process: bool = False
    shares_core: bool = True
    resizable: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Pair:
    """Two versions, and the options that both get. `core` is the CPU that they share."""

    old: Version
    new: Version
    seed: int
    core: int
    nodes: int | None = None
    keep: bool = False

    def measure(self, name: str, row: PairedRow) -> tuple[Reports, Reports]:
        """Return the reports of the old and of the new version.

        Raises:
            PairError: a side failed.
        """
        with ExitStack() as stack:
            workers = {
                "old": stack.enter_context(self._worker(self.old, name, row, goes_first=True)),
                "new": stack.enter_context(self._worker(self.new, name, row, goes_first=False)),
            }
            reports = _collect(workers)
        return reports["old"], reports["new"]

    @contextmanager
    def _worker(self, version: Version, name: str, row: PairedRow, *, goes_first: bool) -> Iterator[_Worker]:
        side = Side(
            bayplan=str(version.bayplan),
            core=self.core if row.shares_core else None,
            nodes=self.nodes,
            goes_first=goes_first,
        )
        task = Task(
            row=name,
            module=row.measure.__module__,
            function=row.measure.__name__,
            in_process=row.in_process,
            side=side,
            go=setup.ensure_go_programs(),
            seed=self.seed,
            keep=self.keep,
        )
        # With the version's own Python, the row imports that version's shipped packages. PYTHONPATH keeps today's row.
        python = version.python if row.in_process else self.new.python
        environment = os.environ | {"PYTHONPATH": str(_TOOLS)}
        ours, theirs = Pipe()
        command = [str(python), "-P", "-m", "bench.pairs.worker", str(theirs.fileno())]
        with ours, subprocess.Popen(command, env=environment, pass_fds=[theirs.fileno()]) as process:
            theirs.close()
            try:
                ours.send(task)
                yield _Worker(process, ours)
            finally:
                process.terminate()  # its watchdog then ends the programs that it started


@dataclass(frozen=True, slots=True)
class _Worker:
    process: subprocess.Popen[bytes]
    connection: Connection


def _collect(workers: Mapping[str, _Worker]) -> dict[str, Reports]:
    """Take the workers' reports until both have ended, and let them go on whenever both wait at the same point."""
    reports = {name: Reports() for name in workers}
    while True:
        points = _until_all_wait(workers, reports)
        if points["old"] != points["new"]:
            raise PairError(f"expected both versions to take the same steps, got {points}")
        if points["old"] is None:
            return reports
        for worker in workers.values():
            worker.connection.send(None)


def _until_all_wait(workers: Mapping[str, _Worker], reports: Mapping[str, Reports]) -> dict[str, str | None]:
    """Return the point at which each worker waits, or None for one that has finished."""
    points: dict[str, str | None] = {}
    while busy := {name: worker for name, worker in workers.items() if name not in points}:
        readable = wait([worker.connection for worker in busy.values()])
        name, worker = next((name, worker) for name, worker in busy.items() if worker.connection in readable)
        try:
            message = worker.connection.recv()
        except EOFError, ConnectionResetError:
            if worker.process.wait():
                raise PairError(f"the {name} version could not run this row; its error is above") from None
            points[name] = None
            continue
        if isinstance(message, Meeting):
            points[name] = message.point
        else:
            reports[name].add(message)
    return points

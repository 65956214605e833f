"""The process of one side: `python -m bench.pairs.worker FD`. It gets its task through that file descriptor."""

import importlib
import os
import sys
from dataclasses import dataclass, replace
from multiprocessing.connection import Connection

from bench.pairs.side import Side
from bench.setup import BenchEnvironment, GoPrograms
from controlplane.processes import RunSandbox


@dataclass(frozen=True, slots=True, kw_only=True)
class Task:
    """Call `function` of `module` for one row. Only that module is imported, which matters with old shipped code."""

    row: str
    module: str
    function: str
    in_process: bool
    side: Side
    go: GoPrograms
    seed: int
    keep: bool


def main() -> None:
    """Measure one row."""
    with Connection(int(sys.argv[1])) as pair:
        task: Task = pair.recv()
        measure = getattr(importlib.import_module(task.module), task.function)
        if task.in_process and task.side.core is not None:
            os.sched_setaffinity(0, {task.side.core})
        with RunSandbox(keep=task.keep) as run:
            if task.keep:
                print(f"logs of {task.side.bayplan} in {run.folder}", flush=True)
            stage = BenchEnvironment(run, task.go, task.seed, replace(task.side, pair=pair))
            # A row's own lines are not needed here, because it reports to the pair through its `Side`.
            list(measure(stage, frozenset({task.row})) or ())


if __name__ == "__main__":
    main()

"""Executes the runs that have no result yet, for a limited time, and saves each as it ends."""

import gc
import os
import subprocess
import time
from collections.abc import Callable, Sequence
from datetime import UTC, datetime
from importlib.metadata import version
from pathlib import Path

from bench.results import machine_facts
from evaluation.experiments import Experiment, RunResult, load, save
from evaluation.incidents import failing_on_incidents


def run_piece(
    experiments: Sequence[Experiment],
    folder: Path,
    *,
    seconds: float,
    say: Callable[[str], None],
    clock: Callable[[], float] = time.monotonic,
) -> int:
    """Run in order until the next run is not expected to end within `seconds`; return how many ran.

    The first run always starts, so every piece makes progress.

    Raises:
        IncidentError: a service crashed or was blind in a run, whose figures are therefore not saved.
    """
    environment, began = describe_environment(), clock()
    count, costs = 0, 0.0
    for experiment in experiments:
        for run in load(experiment, folder).remaining:
            # Elapsed time for each unit of cost so far accounts for this machine's speed and load.
            if count and (clock() - began) * (1 + run.cost / costs) > seconds:
                return count
            before = _processor_time()
            with failing_on_incidents(f"{experiment.name}: {run}"):
                figures = experiment.measure(run)
            took = _processor_time() - before
            gc.collect()  # a run's large arrays may hang on a few objects in a cycle
            save(experiment, RunResult(run=run, figures=figures, seconds=took, environment=environment), folder)
            say(f"{experiment.name}: {run}: {took:.1f} s")
            count, costs = count + 1, costs + run.cost
    return count


def describe_environment() -> dict[str, str]:
    """Return date, commit, machine and versions."""
    facts = machine_facts()
    facts["versions"] += f", ortools {version('ortools')}, bayplan {version('bayplan')}"
    return {"date": datetime.now(UTC).date().isoformat(), "commit": _commit(), **facts}


def _commit() -> str:
    try:
        changed = _git("status", "--porcelain", "--", "*.py", "*.yaml")
        return _git("rev-parse", "--short=10", "HEAD") + (" with changes" if changed else "")
    except OSError, subprocess.CalledProcessError:
        return "unknown"


def _git(*arguments: str) -> str:
    command = ["git", "-C", str(Path(__file__).parents[2]), *arguments]
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()  # noqa: S603  # our own


def _processor_time() -> float:
    """Return the processor time of this process and its ended children, such as the solver's worker."""
    times = os.times()
    return times.user + times.system + times.children_user + times.children_system

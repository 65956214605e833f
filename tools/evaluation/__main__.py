"""The command behind `make evaluate`, and the list of studies."""

import gc
import subprocess
from collections.abc import Sequence
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Final

import click

from controlplane.incidents.collecting import IncidentError
from evaluation import pages, preset_changes, runner
from evaluation.autoscaled import runs as autoscaled
from evaluation.contention import runs, tables
from evaluation.experiments import RESULTS, Experiment, ResultsError, load
from evaluation.latency import runs as latency
from evaluation.objectives import runs as objectives
from evaluation.placement import report as placement
from evaluation.recorded import report as recorded
from evaluation.seating import runs as seating
from evaluation.stuck import runs as stuck

STUDIES: Final[Sequence[pages.Study]] = (
    recorded.STUDY,
    objectives.STUDY,
    autoscaled.STUDY,
    latency.STUDY,
    seating.STUDY,
    stuck.STUDY,
    placement.STUDY,
    pages.Study(experiments=runs.EXPERIMENTS, blocks=tables.blocks),
    preset_changes.STUDY,
)


@click.command()
@click.argument("names", nargs=-1)
@click.option("--all", "everything", is_flag=True, help="Include the optional experiments.")
@click.option("--minutes", type=click.FloatRange(0, 30), default=30, show_default=True, help="Minutes per batch.")
@click.option(
    "--pieces",
    type=click.IntRange(0),
    default=1,
    show_default=True,
    help="Number of batches to run; 0 runs until everything is done.",
)
@click.option("--seeds", type=click.IntRange(1), help="Run only the first N seeds of each experiment.")
@click.option("--commit", is_flag=True, help="Commit results and pages after each batch.")
@click.option("--status", "action", flag_value="status", help="Only show progress and the estimated time left.")
@click.option("--report", "action", flag_value="report", help="Only write tables and plots from the results.")
def main(  # noqa: PLR0913  # one for each option
    *, names: Sequence[str], everything: bool, minutes: float, pieces: int, seeds: int | None, commit: bool, action: str
) -> None:
    """Run the experiments missing from tools/evaluation/results, then write the tables and plots of the manual.

    NAMES are experiments or patterns such as 'overload-*'; --status --all lists them. Each run is saved at once, so
    the command can be interrupted and resumed. To run an experiment again, delete its CSV file.
    """
    chosen = [experiment.first_seeds(seeds) for experiment in _choose(names, everything=everything)]
    try:
        if action == "report":
            _report()
            return
        _print_changes()
        _status(chosen)
        done = 0
        while action != "status" and (done < pieces or not pieces):
            count = runner.run_piece(chosen, RESULTS, seconds=60 * minutes, say=click.echo)
            _report()
            if not count:
                break
            if commit:
                _commit(count, [RESULTS, pages.FOLDER])
            _status(chosen)
            done += 1
    except (IncidentError, ResultsError, subprocess.CalledProcessError) as error:
        raise click.ClickException(str(error)) from error


def _choose(names: Sequence[str], *, everything: bool) -> list[Experiment]:
    known = {one.name: one for study in STUDIES for one in study.experiments}
    if not names:
        return sorted((one for one in known.values() if everything or not one.optional), key=lambda one: one.optional)
    if unknown := [pattern for pattern in names if not any(fnmatchcase(name, pattern) for name in known)]:
        raise click.UsageError(f"no experiment matches {', '.join(unknown)}; available: {', '.join(known)}")
    return [*{name: known[name] for pattern in names for name in known if fnmatchcase(name, pattern)}.values()]


def _print_changes() -> None:
    for kind, preset, changes in preset_changes.changes():
        click.echo(f"{kind} runs the preset {preset}, except for {'; '.join(changes)}")


def _status(experiments: Sequence[Experiment]) -> None:
    found = [load(experiment, RESULTS) for experiment in experiments]
    for experiment, results in zip(experiments, found, strict=True):
        rest = f", {pages.duration(results.seconds_left())} left" if results.remaining else ""
        click.echo(f"{experiment.name}: {len(results)} of {len(experiment.runs)} runs{rest}")
    if any(results.remaining for results in found):
        left = sum(results.seconds_left() for results in found)
        click.echo(f"The rest takes about {pages.duration(left)} of processor time.")
    else:
        click.echo("Nothing is left to run.")


def _report() -> None:
    pages.write(STUDIES, pages.load_all(STUDIES, RESULTS), pages.FOLDER)


def _commit(count: int, paths: Sequence[Path]) -> None:
    for arguments in (["add"], ["commit", "--quiet", "--message", f"Add results of {count} evaluation runs"]):
        command = ["git", "-C", str(pages.FOLDER), *arguments, "--", *map(str, paths)]
        subprocess.run(command, check=True)  # noqa: S603  # every argument is ours


if __name__ == "__main__":
    gc.freeze()  # full collections need not walk the imported modules
    gc.set_threshold(100_000)  # runs allocate many objects and few cycles
    main()

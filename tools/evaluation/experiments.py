"""Experiments as lists of runs, and their results as files.

`NAME.csv` has a row for each finished run. `NAME.json` lists the environments (date, commit, versions, machine) to
which the column `environment` refers.
"""

import csv
import io
import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final

Setting = str | int | float | bool
Figures = Mapping[str, float | None]
"""What a run measured, by name. None is a figure that the run does not have, such as a mean over no pods."""

RESULTS: Final = Path(__file__).with_name("results")
_SEED, _SECONDS, _ENVIRONMENT = "seed", "cpu_seconds", "environment"


class ResultsError(Exception):
    """A file of results cannot be read."""


@dataclass(frozen=True, slots=True, kw_only=True)
class ExperimentRun:
    """One run, identified by its settings and seed. `cost` is an estimate of its processor time in seconds."""

    settings: Mapping[str, Setting]
    seed: int
    cost: float = 1.0

    @property
    def key(self) -> tuple[str, ...]:
        """Return its identity: the settings in the order of their names, then the seed."""
        return (*(str(self.settings[name]) for name in sorted(self.settings)), str(self.seed))

    def __str__(self) -> str:
        return " ".join(f"{name}={value}" for name, value in {**self.settings, _SEED: self.seed}.items())


@dataclass(frozen=True, slots=True, kw_only=True)
class Experiment:
    """Runs in the order of execution, all with the same names of settings, and the function that measures one.

    `measure` must depend on the run alone. An `optional` experiment runs only when it is named, or with `--all`.
    """

    name: str
    runs: Sequence[ExperimentRun]
    measure: Callable[[ExperimentRun], Figures]
    optional: bool = False

    def first_seeds(self, count: int | None) -> Experiment:
        """Return the experiment with its first `count` seeds; None keeps all."""
        seeds = [*dict.fromkeys(run.seed for run in self.runs)][:count]
        return replace(self, runs=[run for run in self.runs if run.seed in seeds])


@dataclass(frozen=True, slots=True, kw_only=True)
class RunResult:
    """A finished run with its processor time in seconds."""

    run: ExperimentRun
    figures: Figures
    seconds: float
    environment: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class ResultSet:
    """Finished runs, and the runs that remain of the same selection."""

    finished: Sequence[RunResult]
    remaining: Sequence[ExperimentRun] = ()

    def __iter__(self) -> Iterator[RunResult]:
        return iter(self.finished)

    def __len__(self) -> int:
        return len(self.finished)

    def where(self, **settings: Setting) -> ResultSet:
        """Select the runs with these settings."""

        def matches(run: ExperimentRun) -> bool:
            return all(run.settings[name] == value for name, value in settings.items())

        return ResultSet([one for one in self if matches(one.run)], [*filter(matches, self.remaining)])

    def whole(self) -> ResultSet:
        """Select the seeds of which no run remains, so that all cells of a table have the same seeds."""
        unfinished = {run.seed for run in self.remaining}
        return ResultSet([one for one in self if one.run.seed not in unfinished])

    def values(self, figure: str) -> list[float]:
        """Return a figure of every run that has it."""
        return [value for one in self if (value := one.figures[figure]) is not None]

    def seconds_left(self) -> float:
        """Estimate the processor time of the remaining runs: their costs, scaled by what the finished ones took."""
        scale = sum(one.seconds for one in self) / sum(one.run.cost for one in self) if self else 1.0
        return scale * sum(run.cost for run in self.remaining)


def as_stored(figures: Figures) -> dict[str, float | None]:
    """Round figures as the files do, to compare a new run with a committed one."""
    return {name: _number(_text(value)) for name, value in figures.items()}


def load(experiment: Experiment, folder: Path = RESULTS) -> ResultSet:
    """Read an experiment's results; rows of runs that it does not list are ignored."""
    path = folder / f"{experiment.name}.csv"
    runs = {run.key: run for run in experiment.runs}
    identity = [*sorted(experiment.runs[0].settings), _SEED]
    found = {}
    environments = _environments(path)
    for line, row in enumerate(_rows(path), start=2):
        try:
            key = tuple(row.pop(name) for name in identity)
            seconds, environment = float(row.pop(_SECONDS)), environments[row.pop(_ENVIRONMENT)]
            figures = {name: _number(text) for name, text in row.items()}
        except (KeyError, TypeError, ValueError) as error:
            cause = f"missing column or environment {error}" if isinstance(error, KeyError) else error
            raise ResultsError(f"{path}, line {line}: {cause}; restore the file, or delete it to run again") from error
        if key in runs:
            found[key] = RunResult(run=runs[key], figures=figures, seconds=seconds, environment=environment)
    return ResultSet([found[key] for key in runs if key in found], [runs[key] for key in runs if key not in found])


def save(experiment: Experiment, result: RunResult, folder: Path = RESULTS) -> None:
    """Add a result. The files are replaced atomically, so they can be committed at any moment."""
    path = folder / f"{experiment.name}.csv"
    environments = _environments(path)
    number = next((key for key, known in environments.items() if known == result.environment), None)
    if number is None:
        number = str(len(environments) + 1)
        _replace(path.with_suffix(".json"), json.dumps({**environments, number: result.environment}, indent=2) + "\n")
    row = {name: str(value) for name, value in {**result.run.settings, _SEED: result.run.seed}.items()}
    row |= {name: _text(value) for name, value in result.figures.items()}
    rows = [*_rows(path), row | {_SECONDS: f"{result.seconds:.2f}", _ENVIRONMENT: number}]
    text = io.StringIO()
    writer = csv.DictWriter(text, [*(rows[0] | rows[-1])], lineterminator="\n")
    writer.writeheader()
    writer.writerows(rows)
    _replace(path, text.getvalue())


def _rows(path: Path) -> list[dict[str, str]]:
    if not path.exists():
        return []
    return [*csv.DictReader(path.read_text(encoding="utf-8-sig", errors="replace").splitlines())]


def _environments(results: Path) -> dict[str, dict[str, str]]:
    path = results.with_suffix(".json")
    if not results.exists():
        return {}
    try:
        return dict(json.loads(path.read_bytes()))
    except (OSError, TypeError, ValueError) as error:
        raise ResultsError(f"{path}: {error}; restore the file, or delete {results.name} to run again") from error


def _text(value: float | None) -> str:
    return "" if value is None else f"{value:.6g}"


def _number(text: str) -> float | None:
    return None if text == "" else float(text)


def _replace(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = path.with_suffix(".tmp")
    temporary.write_text(text, encoding="utf-8")
    temporary.replace(path)

"""Reads, merges and writes the data file of the placement benchmark."""

import json
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from bench.placements.lab import Setup, SolverTrial
from bench.results import BenchResult

Answer = Mapping[str, Any]


@dataclass(frozen=True, slots=True, kw_only=True)
class Row(BenchResult):
    """A result and the date of the run that measured it."""

    date: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Sheet:
    """Rows of the table and solvers' answers. The `date` of each names its entry in `runs`, which has the machine."""

    runs: Sequence[Mapping[str, str]] = field(default_factory=list)
    rows: Sequence[Row] = field(default_factory=list)
    answers: Sequence[Answer] = field(default_factory=list)


def of_run(
    facts: Mapping[str, str], found: Iterable[BenchResult], outcomes: Iterable[tuple[Setup, SolverTrial]]
) -> Sheet:
    """Return the sheet of one run."""
    return Sheet(
        runs=[facts],
        rows=[Row(**asdict(result), date=facts["date"]) for result in found],
        answers=[{**_answer(setup, outcome), "date": facts["date"]} for setup, outcome in outcomes],
    )


def read(path: Path) -> Sheet:
    """Return the sheet in a data file, or an empty one if the file does not exist."""
    if not path.exists():
        return Sheet()
    data = json.loads(path.read_text(encoding="utf-8"))
    return Sheet(runs=data["runs"], rows=[Row(**row) for row in data["rows"]], answers=data["answers"])


def write(path: Path, sheet: Sheet) -> None:
    """Write a sheet as JSON with one entry per line, so that a diff shows what was measured again."""
    parts = [
        f'"{name}": [\n' + ",\n".join(json.dumps(entry, ensure_ascii=False) for entry in entries) + "\n]"
        for name, entries in asdict(sheet).items()
    ]
    path.write_text("{\n" + ",\n".join(parts) + "\n}\n", encoding="utf-8")


def merge(old: Sheet, new: Sheet, *, complete: bool) -> Sheet:
    """Return `old` with the rows and answers that `new` measured again replaced.

    Rows of one name are replaced together, as their descriptions can change. A run that is not `complete` left out
    instances: where it has fewer rows of a name, the missing ones are kept.
    """
    rows: list[Row] = []
    for name in dict.fromkeys(row.row for row in [*old.rows, *new.rows]):
        before = [row for row in old.rows if row.row == name]
        after = [row for row in new.rows if row.row == name]
        if not complete and len(after) < len(before):
            after = list({row.what: row for row in [*before, *after]}.values())
        rows += after or before
    answers = {(one["instance"], one["seed"], one["solver"]): one for one in [*old.answers, *new.answers]}
    used = {row.date for row in rows} | {one["date"] for one in answers.values()}
    runs = {run["date"]: run for run in [*old.runs, *new.runs] if run["date"] in used}
    return Sheet(runs=list(runs.values()), rows=rows, answers=list(answers.values()))


def curve(outcomes: Iterable[tuple[Setup, SolverTrial]]) -> Iterator[BenchResult]:
    """Yield a row per case: pods gained and disruptions at each price, summed over the seeds."""
    cases: dict[str, dict[int | None, list[SolverTrial]]] = defaultdict(lambda: defaultdict(list))
    for setup, outcome in outcomes:
        cases[outcome.instance.name][setup.price].append(outcome)
    for name, by_price in cases.items():
        pending = {one.instance.seed: one.instance.pending for found in by_price.values() for one in found}
        yield BenchResult(
            row="prices",
            what=f"`{name}`, by price",
            target="none",
            seen="; ".join(_at_price(price, found) for price, found in by_price.items()),
            met=True,
            remarks=f"{len(pending)} seeds, {sum(pending.values())} pending",
        )


def _at_price(price: int | None, found: Sequence[SolverTrial]) -> str:
    label = "no price" if price is None else f"price {price}"
    return f"{label}: +{sum(one.gained for one in found)} / {sum(one.disruptions for one in found)}"


def _answer(setup: Setup, outcome: SolverTrial) -> Answer:
    plans = outcome.plans
    return {
        "instance": outcome.instance.name,
        "seed": outcome.instance.seed,
        "solver": str(setup),
        "pending": outcome.instance.pending,
        "gained": int(outcome.gained),
        "placed": [*map(int, outcome.placed)],
        "moved": [*map(int, outcome.moved)],
        "evicted": [*map(int, outcome.evicted)],
        "usage": [round(float(share) * 100, 2) for share in outcome.usage],
        "bound": [*map(int, outcome.bounds)],
        "status": f"invalid: {outcome.violations[0]}" if outcome.violations else outcome.proof,
        "seconds": [round(plans[0].at, 2), round(plans[-1].at, 2)] if plans else [],
    }

"""Keeps each row's last measurement in `docs/benchmarks.json`, and generates `docs/benchmarks.md` from that file."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Final

from bench.results import BenchResult, format_facts, markdown

PAGE: Final = Path(__file__).parents[2] / "docs" / "benchmarks.md"
DATA: Final = PAGE.with_suffix(".json")
_TEMPLATE: Final = Path(__file__).with_name("page.md")


@dataclass(frozen=True, slots=True)
class BenchRun:
    """The conditions and results of one row. `facts` has at least its `commit`, `machine` and `versions`."""

    facts: Mapping[str, str]
    results: Sequence[BenchResult]


def read() -> dict[str, BenchRun]:
    """Return the stored runs by row."""
    runs = json.loads(DATA.read_text(encoding="utf-8")) if DATA.exists() else {}
    return {row: BenchRun(run["facts"], [BenchResult(**one) for one in run["results"]]) for row, run in runs.items()}


def publish(measured: Mapping[str, BenchRun], *, order: Sequence[str]) -> None:
    """Replace the runs of some rows, and write the page with the rows in this order."""
    known = read() | dict(measured)
    runs = {row: known[row] for row in order if row in known}
    stored = {row: asdict(run) for row, run in runs.items()}
    DATA.write_text(json.dumps(stored, ensure_ascii=False, indent=1) + "\n", encoding="utf-8")
    PAGE.write_text(page(runs), encoding="utf-8")


def page(runs: Mapping[str, BenchRun]) -> str:
    """Return the page."""
    lines = ([*one.cells, run.facts["commit"]] for run in runs.values() for one in run.results if one.cells)
    facts = {
        name: "; ".join(dict.fromkeys(run.facts[name] for run in runs.values())) for name in ("machine", "versions")
    }
    table = markdown(["measurement", "figure", "commit"], lines)
    return _TEMPLATE.read_text(encoding="utf-8").format(table=table, facts=format_facts(facts))

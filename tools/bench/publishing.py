"""Keeps the last two whole runs in `docs/benchmarks.json`, and generates `docs/benchmarks.md` from that file."""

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
    """The conditions and results of one run."""

    facts: Mapping[str, str]
    results: Sequence[BenchResult]

    @property
    def figures(self) -> dict[str, str]:
        """Return the figures of the page by their labels."""
        return {result.cells[0]: result.cells[1] for result in self.results if result.cells}


def read() -> list[BenchRun]:
    """Return the stored runs, the latest first."""
    runs = json.loads(DATA.read_text(encoding="utf-8")) if DATA.exists() else []
    return [BenchRun(run["facts"], [BenchResult(**result) for result in run["results"]]) for run in runs]


def publish(run: BenchRun) -> None:
    """Store a run with the one before it, and write the page."""
    runs = [run, *read()[:1]]
    DATA.write_text(json.dumps([*map(asdict, runs)], ensure_ascii=False, indent=1) + "\n", encoding="utf-8")
    PAGE.write_text(page(runs), encoding="utf-8")


def page(runs: Sequence[BenchRun]) -> str:
    """Return the page, with a column for each run."""
    figures = [run.figures for run in runs]
    rows = ([label, *(run.get(label, "") for run in figures)] for label in figures[0])
    table = markdown(["measurement", *(run.facts["date"] for run in runs)], rows)
    facts = format_facts({name: runs[0].facts[name] for name in ("machine", "versions")})
    return _TEMPLATE.read_text(encoding="utf-8").format(table=table, facts=facts)

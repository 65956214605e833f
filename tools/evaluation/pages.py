"""Fills the generated parts of the pages in `docs/measurements/`, and writes every table as CSV beside the results.

A generated part stands between `<!-- NAME -->` and `<!-- /NAME -->`: a table, or one figure inside a sentence. The text
around it is edited in the page itself. Inside a sentence a marker must not begin a line: Markdown would see raw HTML.
"""

import csv
import io
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from evaluation.experiments import RESULTS, Experiment, ResultSet, load

FOLDER: Final = Path(__file__).parents[2] / "docs" / "measurements"
TABLES: Final = RESULTS / "tables"
_BLOCK: Final = re.compile(r"<!-- ([^\s/]\S*) -->.*?<!-- /\1 -->", re.DOTALL)
_MOST_MINUTES: Final = 120

ResultsByName = Mapping[str, ResultSet]


@dataclass(frozen=True, slots=True, kw_only=True)
class Study:
    """Experiments that are reported together.

    Given the results of all experiments, `blocks` returns Markdown by the name of its marker, and `draw` writes plots
    into a folder. Both must accept unfinished experiments.
    """

    experiments: Sequence[Experiment]
    blocks: Callable[[ResultsByName], Mapping[str, str]]
    draw: Callable[[ResultsByName, Path], None] | None = None


def table(head: Sequence[str], rows: Iterable[Sequence[object]]) -> str:
    """Return a Markdown table."""
    return "".join(f"| {' | '.join(map(str, row))} |\n" for row in (head, ["---"] * len(head), *rows))


def excerpt(markdown: str, *, rows: Mapping[str, str], columns: Mapping[str, str]) -> str:
    """Return a part of a table, narrow enough for a page. Rows that have not run are left out.

    `rows` maps each row's first cell to its label on the page, and `columns` does the same for the headings.
    """
    if not markdown.startswith("| "):
        return markdown
    lines = _cells(markdown)
    places = [lines[0].index(heading) for heading in columns]
    by_first_cell = {line[0]: [line[place] for place in places] for line in lines[1:]}
    shown = ([label, *by_first_cell[name]] for name, label in rows.items() if name in by_first_cell)
    return table(["", *columns.values()], shown)


def span(values: Sequence[float], spec: str) -> str:
    """Return the lowest and the highest value, as in `9 to 13`, or one figure if they read the same."""
    if not values:
        return "n/a"
    return " to ".join(dict.fromkeys(format(value, spec) for value in (min(values), max(values))))


def duration(seconds: float) -> str:
    """Format seconds as minutes or hours."""
    return f"{seconds / 60:.1f} min" if seconds < _MOST_MINUTES * 60 else f"{seconds / 3600:.1f} h"


def load_all(studies: Sequence[Study], folder: Path) -> dict[str, ResultSet]:
    """Read the results of every experiment."""
    return {experiment.name: load(experiment, folder) for study in studies for experiment in study.experiments}


def fill(text: str, blocks: Mapping[str, str]) -> str:
    """Replace what stands between markers; a block of several lines becomes a paragraph of its own."""

    def replace(found: re.Match[str]) -> str:
        name = found[1]
        if name not in blocks:
            raise ValueError(f"no study produces the block {name!r}; available: {', '.join(blocks)}")
        block = f"\n\n{blocks[name].strip()}\n\n" if "\n" in blocks[name] else blocks[name]
        return f"<!-- {name} -->{block}<!-- /{name} -->"

    return _BLOCK.sub(replace, text)


def render(studies: Sequence[Study], results: ResultsByName, folder: Path = FOLDER) -> dict[Path, str]:
    """Return the text that each page and each table's file should have."""
    blocks = {"runs": _runs(results)}
    for study in studies:
        blocks |= study.blocks(results)
    pages = sorted(folder.glob("*.md"))
    tables = {TABLES / f"{name}.csv": _as_csv(block) for name, block in blocks.items() if block.startswith("| ")}
    return {page: fill(page.read_text(encoding="utf-8"), blocks) for page in pages} | tables


def _as_csv(markdown: str) -> str:
    text = io.StringIO()
    csv.writer(text, lineterminator="\n").writerows(_cells(markdown))
    return text.getvalue()


def _cells(markdown: str) -> list[list[str]]:
    """Return the head and the rows of a table."""
    lines = markdown.splitlines()
    return [line[2:-2].split(" | ") for line in (lines[0], *lines[2:])]


def write(studies: Sequence[Study], results: ResultsByName, folder: Path = FOLDER) -> None:
    """Write pages, tables and plots."""
    TABLES.mkdir(parents=True, exist_ok=True)
    for page, text in render(studies, results, folder).items():
        page.write_text(text, encoding="utf-8")
    for study in studies:
        if study.draw is not None:
            study.draw(results, TABLES.parent)


def _runs(results: ResultsByName) -> str:
    rows = [
        [
            f"`{name}`",
            f"{len(found)} of {len(found) + len(found.remaining)}",
            len({one.run.seed for one in found.whole()}),
            duration(sum(one.seconds for one in found)),
            duration(found.seconds_left()) if found.remaining else "",
            _distinct([found], "commit"),
            _distinct([found], "machine"),
        ]
        for name, found in results.items()
    ]
    head = ["experiment", "runs", "complete seeds", "processor time", "the rest takes", "commit", "machine"]
    return table(head, rows)


def _distinct(results: Iterable[ResultSet], fact: str) -> str:
    return "; ".join(dict.fromkeys(one.environment[fact] for found in results for one in found))

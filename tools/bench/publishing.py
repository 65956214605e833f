"""Keeps each row's last measurement in `benchmarks.json`, and fills the page "Speed and cost" from that file."""

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Final

from bench import pages, selection
from bench.pairs.comparing import COLUMNS
from bench.results import BenchResult, format_facts, markdown

PAGE: Final = pages.FOLDER / "speed.md"
DATA: Final = pages.FOLDER / "benchmarks.json"


@dataclass(frozen=True, slots=True)
class BenchRun:
    """The conditions and results of one row. `facts` has at least its `commit`, `machine` and `versions`.

    A pair also has `beside`, the other commit, and `policy`.
    """

    facts: Mapping[str, str]
    results: Sequence[BenchResult]

    @property
    def is_pair(self) -> bool:
        """Whether it compares two commits."""
        return "beside" in self.facts


def read() -> dict[str, BenchRun]:
    """Return the stored runs by row."""
    runs = json.loads(DATA.read_text(encoding="utf-8")) if DATA.exists() else {}
    return {row: BenchRun(run["facts"], [BenchResult(**one) for one in run["results"]]) for row, run in runs.items()}


def publish(measured: Mapping[str, BenchRun], *, order: Sequence[str]) -> None:
    """Replace the runs of some rows, store the rows in this order with the pairs last, and update the page."""
    known = read() | dict(measured)
    runs = {row: known[row] for row in order if row in known}
    runs |= {name: run for name, run in sorted(known.items()) if run.is_pair}
    stored = {row: asdict(run) for row, run in runs.items()}
    DATA.write_text(json.dumps(stored, ensure_ascii=False, indent=1) + "\n", encoding="utf-8")
    pages.update(PAGE, parts(runs))


def parts(runs: Mapping[str, BenchRun]) -> dict[str, str]:
    """Return the generated parts of the page by the names of their markers."""
    alone = [run for run in runs.values() if not run.is_pair]
    figures = {result.cells[0]: result.cells[1] for run in alone for result in run.results if result.cells}
    machines = dict.fromkeys(run.facts["machine"].partition(", Linux")[0] for run in alone)
    return selection.tables(figures) | {"machines": "; ".join(machines)}


def listing(runs: Mapping[str, BenchRun]) -> str:
    """Return every stored figure and every pair, for the terminal."""
    alone = [run for run in runs.values() if not run.is_pair]
    lines = ([*result.cells, run.facts["commit"]] for run in alone for result in run.results if result.cells)
    facts = {
        "machine": "; ".join(dict.fromkeys(run.facts["machine"] for run in runs.values())),
        "versions": _versions(runs.values()),
    }
    pairs = "".join(_pair(run) for run in runs.values() if run.is_pair)
    return f"{markdown(['measurement', 'figure', 'commit'], lines)}{pairs}\n{format_facts(facts)}"


def _versions(runs: Iterable[BenchRun]) -> str:
    """Return each set of versions with its commits, so that a reader can tell which figures had PGO."""
    commits: dict[str, set[str]] = {}
    for run in runs:
        commits.setdefault(run.facts["versions"], set()).add(run.facts["commit"])
    return "; ".join(f"{versions} ({', '.join(sorted(used))})" for versions, used in commits.items())


def _pair(run: BenchRun) -> str:
    facts = run.facts
    title = f"**`{run.results[0].row}`**: {facts['commit']} (new) and {facts['beside']} (old), with {facts['policy']}."
    return f"\n{title}\n\n{markdown(COLUMNS, (result.cells for result in run.results))}"

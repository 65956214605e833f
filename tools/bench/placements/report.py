"""Run the solver benchmarks, and update their data file and the page that shows it."""

import argparse
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import UTC, datetime
from importlib.metadata import version
from pathlib import Path
from typing import Final

from bench import commits, pages, results
from bench.placements import sheets, tables
from bench.placements.lab import Lab, Scale
from bench.placements.rows import consolidation, large, limits, machinery, prices, real, room, safety, small
from bench.placements.rows.machinery import time_model_build
from bench.results import BenchResult, machine_facts

_DETAILS: Final = Path(__file__).with_name("README.md")
_DATA: Final = pages.FOLDER / "benchmarks-placements.json"


def _prices(lab: Lab) -> Iterator[BenchResult]:
    yield from prices.measure(lab)
    yield from sheets.curve(prices.curves(lab))


ROWS: Final[Mapping[str, Callable[[Lab], Iterator[BenchResult]]]] = {
    "machinery": machinery.measure,
    "small": small.measure,
    "real": real.measure,
    "large": large.measure,
    "limits": limits.measure,
    "prices": _prices,
    "room": room.measure,
    "consolidation": consolidation.measure,
    "safety": safety.measure,
}


def main(arguments: Sequence[str] | None = None) -> int:
    """Measure; the exit code says only whether that worked, not whether targets were met."""
    parser = argparse.ArgumentParser(prog="python -m bench placements", description=__doc__)
    parser.add_argument("rows", nargs="*", help=f"benchmarks to run: {', '.join(ROWS)} (default: all)")
    how = parser.add_mutually_exclusive_group()
    how.add_argument("--short", action="store_true", help="run Algorithm 8 on only two seeds (12 min instead of 25)")
    how.add_argument("--quick", action="store_true", help="run each configuration on one seed (about 4 min)")
    how.add_argument("--page", action="store_true", help="only rewrite the page from the data file")
    parser.add_argument("--write", action="store_true", help="update the data file and page after a quick run too")
    given = parser.parse_args(arguments)
    if unknown := set(given.rows) - set(ROWS):
        parser.error(f"unknown benchmark {', '.join(sorted(unknown))}: expected one of {', '.join(ROWS)}")
    if given.page:
        _write_page()
        return 0
    began, before = time.monotonic(), results.load_average()
    scale = Scale.QUICK if given.quick else Scale.SHORT if given.short else Scale.FULL
    lab = Lab(factor=time_model_build() / machinery.REFERENCE, scale=scale)
    found = [result for row in ROWS if row in (given.rows or ROWS) for result in _told(row, lab)]
    minutes = (time.monotonic() - began) / 60
    facts = _facts(lab, given.rows, minutes=minutes) | {
        "load average": f"{before} before, {results.load_average()} after"
    }
    if lab.skipped:
        facts["skipped"] = ", ".join(lab.skipped)
    print(results.table(found))
    print(results.format_facts(facts | lab.skipped))
    if given.write or not given.quick:
        answers = [(setup, outcome) for (name, _, setup), outcome in lab.outcomes.items() if name != "mixed"]
        measured = sheets.of_run(facts, found, answers)
        sheets.write(_DATA, sheets.merge(sheets.read(_DATA), measured, complete=not (given.quick or lab.skipped)))
        _write_page()
    return 0


def _write_page() -> None:
    pages.update(_DETAILS, tables.detailed(sheets.read(_DATA)))
    print(f"written to {_DETAILS}")


def _told(row: str, lab: Lab) -> Iterator[BenchResult]:
    print(f"measuring {row} …", flush=True)
    for result in ROWS[row](lab):
        print(f"  {'met   ' if result.met else 'MISSED'} {result.what}: {result.seen}", flush=True)
        yield result


_FLAGS: Final = {Scale.FULL: (), Scale.SHORT: ("--short",), Scale.QUICK: ("--quick",)}


def _facts(lab: Lab, rows: Sequence[str], *, minutes: float) -> dict[str, str]:
    arguments = " ".join(["placements", *rows, *_FLAGS[lab.scale]])
    return {
        "command": f'`make bench ROW="{arguments}"`',
        "commit": commits.describe_commit(),
        "date": f"{datetime.now(UTC):%Y-%m-%d %H:%M:%S} UTC",
        "took": f"{minutes:.0f} minutes",
        "factor": f"{lab.factor:.2f}",
        **machine_facts(),
        "OR-Tools": version("ortools"),
    }

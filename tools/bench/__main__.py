"""Run the named benchmarks, or all whose figures are not of this code. Each is written to docs/ as it ends.

`placements`, `simulated` and `repair` are separate suites with their own options; add --help after the name.
"""

import argparse
import sys
from collections.abc import Callable, Iterator, Sequence
from datetime import UTC, datetime
from typing import Final

from bench import commits, publishing, results, setup
from bench.publishing import BenchRun
from bench.repair import report as repair
from bench.results import BenchResult, machine_facts
from bench.rows import (
    assess,
    bind,
    cycle,
    drains,
    explain,
    extender,
    idle,
    metrics,
    pack,
    page,
    queries,
    rules,
    scale,
    steering,
)
from bench.setup import BenchEnvironment
from controlplane.processes import RunSandbox

_PLACEMENTS: Final = "placements"
_SIMULATED: Final = "simulated"
_REPAIR: Final = "repair"
Measure = Callable[[BenchEnvironment, frozenset[str]], Iterator[BenchResult]]
# Rows that share a set-up are measured in one go.
GROUPS: Final[tuple[tuple[tuple[str, ...], Measure], ...]] = (
    (("filter", "preempt", "memory", "planned"), extender.measure),
    (("pack",), pack.measure),
    (("bind", "tuning"), bind.measure),
    (("cycle",), cycle.measure),
    (("rules",), rules.measure),
    (("violations",), rules.measure_violations),
    (("growth",), rules.measure_growth),
    (("scale",), scale.measure),
    (("queries",), queries.measure),
    (("idle",), idle.measure),
    (("metrics",), metrics.measure),
    (("explain",), explain.measure),
    (("page",), page.measure),
    (("assess",), assess.measure),
    (("drains",), drains.measure),
    (("steering",), steering.measure),
)
ROWS: Final = tuple(row for rows, _ in GROUPS for row in rows)


def main(arguments: Sequence[str] | None = None) -> int:
    """Measure; the exit code says only whether that worked, not whether targets were met."""
    words = sys.argv[1:] if arguments is None else [*arguments]
    if words[:1] == [_PLACEMENTS]:
        from bench.placements import report  # noqa: PLC0415  # OR-Tools is no part of the other rows

        return report.main(words[1:])
    if words[:1] == [_SIMULATED]:
        from bench.simulated import report as comparison  # noqa: PLC0415  # nor is the simulator

        return comparison.main(words[1:])
    if words[:1] == [_REPAIR]:
        return repair.main(words[1:])
    parser = argparse.ArgumentParser(prog="python -m bench", description=__doc__)
    parser.add_argument(
        "rows",
        nargs="*",
        help=f"benchmarks to run: {', '.join(ROWS)}; or a suite: {_PLACEMENTS}, {_SIMULATED}, {_REPAIR}",
    )
    parser.add_argument("--seed", type=int, default=1, help="random seed")
    parser.add_argument("--keep", action="store_true", help="keep the log folders")
    given = parser.parse_args(words)
    if unknown := set(given.rows) - set(ROWS):
        parser.error(f"unknown benchmark {', '.join(sorted(unknown))}: expected one of {', '.join(ROWS)}")
    commit = commits.measured_commit()
    published = {row for row, run in publishing.read().items() if commit and commits.is_current(run.facts["commit"])}
    wanted = frozenset(given.rows or set(ROWS) - published)
    for rows, measure in GROUPS:
        if due := [row for row in rows if row in wanted]:
            runs = _measure(measure, due, seed=given.seed, keep=given.keep, commit=commit or "")
            if commit:
                publishing.publish(runs, order=ROWS)
    print(f"{publishing.PAGE} has these figures" if commit else "not published: the code is not that of a commit")
    return 0


def _measure(measure: Measure, rows: Sequence[str], *, seed: int, keep: bool, commit: str) -> dict[str, BenchRun]:
    print(f"measuring {', '.join(rows)} …", flush=True)
    facts = {"commit": commit, "seed": str(seed), "date": f"{datetime.now(UTC):%Y-%m-%d %H:%M} UTC"}
    programs, before = setup.ensure_go_programs(), results.load_average()
    with RunSandbox(keep=keep) as run:
        if keep:
            print(f"logs in {run.folder}", flush=True)
        found = [*measure(BenchEnvironment(run, programs, seed), frozenset(rows))]
    facts |= machine_facts() | {"load average": f"{before} before, {results.load_average()} after"}
    print(results.table(found), results.format_facts(facts), sep="\n", flush=True)
    return {row: BenchRun(facts, [one for one in found if one.row == row]) for row in rows}


if __name__ == "__main__":
    sys.exit(main())

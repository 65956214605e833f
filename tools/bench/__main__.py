"""Run the named benchmarks, or all whose figures are not of this code. Each is written to docs/ as it ends.

With --beside, each named row is measured for another commit and for this checkout at once.
`placements`, `simulated` and `repair` are separate suites with their own options; add --help after the name.
"""

import argparse
import sys
from collections.abc import Callable, Iterator, Sequence
from datetime import UTC, datetime
from typing import Final

from bench import commits, metering, policies, publishing, results, setup
from bench.pairs import comparing, versions
from bench.pairs.running import Pair, PairedRow
from bench.pairs.versions import PairError
from bench.publishing import BenchRun
from bench.repair import report as repair
from bench.results import BenchResult, machine_facts
from bench.rows import (
    assess,
    bind,
    contest_side,
    cycle,
    drains,
    explain,
    extender,
    extender_side,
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
_FEWEST_NODES: Final = 100  # with fewer, `scale` has no two overloaded nodes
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
_PRESET: Final = f"the preset `{policies.PRESET}`"
PAIRED: Final = {
    "filter": PairedRow(extender_side.measure_side, resizable=True),
    "preempt": PairedRow(extender_side.measure_side, resizable=True),
    "memory": PairedRow(extender_side.measure_side, resizable=True),
    "planned": PairedRow(extender_side.measure_side),
    "pack": PairedRow(pack.measure),
    "bind": PairedRow(bind.measure, shares_core=False),
    "tuning": PairedRow(bind.measure, shares_core=False),
    "cycle": PairedRow(contest_side.measure_side),
    "rules": PairedRow(contest_side.measure_side, policy="the preset's signals and every rule"),
    "violations": PairedRow(contest_side.measure_side, policy="the rules for hard constraints"),
    "growth": PairedRow(rules.measure_growth, policy="every rule", in_process=True),
    "scale": PairedRow(scale.measure_side, resizable=True),
    "queries": PairedRow(queries.measure_side, shares_core=False, resizable=True),
    "idle": PairedRow(idle.measure, policy=f"{_PRESET} without drains"),
    "metrics": PairedRow(metrics.measure, in_process=True),
    "explain": PairedRow(explain.measure),
    "page": PairedRow(page.measure, shares_core=False),
    "assess": PairedRow(assess.measure, resizable=True),
    "drains": PairedRow(drains.measure_side, shares_core=False),
    "steering": PairedRow(steering.measure, policy=f"{_PRESET} in the layout `webhook`", shares_core=False),
}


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
    given = _parse(words)
    if given.page:
        publishing.publish({}, order=ROWS)
        print(publishing.listing(publishing.read()))
    elif given.beside:
        try:
            _measure_pairs(given)
        except PairError as error:
            print(f"error: {error}", file=sys.stderr)
            return 1
    else:
        _measure_alone(given)
    return 0


def _parse(words: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m bench", description=__doc__)
    parser.add_argument(
        "rows",
        nargs="*",
        help=f"benchmarks to run: {', '.join(ROWS)}; or a suite: {_PLACEMENTS}, {_SIMULATED}, {_REPAIR}",
    )
    parser.add_argument("--seed", type=int, default=1, help="random seed")
    parser.add_argument("--keep", action="store_true", help="keep the log folders")
    parser.add_argument("--page", action="store_true", help="only print the stored figures, and rewrite the page")
    parser.add_argument("--beside", metavar="COMMIT", help="compare this checkout with another commit")
    parser.add_argument("--nodes", type=int, help="with --beside: use this many nodes, and publish nothing")
    given = parser.parse_args(words)
    if unknown := set(given.rows) - set(ROWS):
        parser.error(f"unknown benchmark {', '.join(sorted(unknown))}: expected one of {', '.join(ROWS)}")
    if given.beside and not given.rows:
        parser.error(f"name the rows to compare, as in: make bench ROW=cycle BESIDE={given.beside}")
    if given.nodes is not None:
        resizable = [name for name, row in PAIRED.items() if row.resizable]
        if not given.beside or not set(given.rows) <= set(resizable):
            parser.error(f"--nodes needs --beside, and one of the rows {', '.join(resizable)}")
        if given.nodes < _FEWEST_NODES:
            parser.error(f"expected at least {_FEWEST_NODES} nodes, got {given.nodes}")
    return given


def _measure_pairs(given: argparse.Namespace) -> None:
    beside = commits.resolve(given.beside)
    if beside is None:
        raise PairError(f"expected a commit of this checkout, got {given.beside!r}; a shallow clone may lack it")
    commit = commits.measured_commit()
    old = versions.install(beside)
    new = versions.this_checkout()
    old.compile()
    new.compile()
    pair = Pair(old=old, new=new, seed=given.seed, core=metering.idlest_core(), nodes=given.nodes, keep=given.keep)
    for name in given.rows:
        row = PAIRED[name]
        print(f"measuring {name} beside {beside} …", flush=True)
        facts = _facts_at_start(commit or "uncommitted code", seed=given.seed)
        facts |= {"beside": beside, "policy": row.policy or _PRESET}
        found = [*comparing.compare(name, *pair.measure(name, row))]
        facts["load average"] += f", {results.load_average()} after"
        print("Times are processor time, except latencies (p50 and p99).")
        print(comparing.table(found), results.format_facts(facts), sep="\n", flush=True)
        if commit and given.nodes is None:
            publishing.publish({f"{name} beside {beside}": BenchRun(facts, found)}, order=ROWS)
    if given.nodes is None:
        _say_where_published(commit)


def _measure_alone(given: argparse.Namespace) -> None:
    commit = commits.measured_commit()
    published = {row for row, run in publishing.read().items() if commit and commits.is_current(run.facts["commit"])}
    wanted = frozenset(given.rows or set(ROWS) - published)
    for rows, measure in GROUPS:
        if due := [row for row in rows if row in wanted]:
            runs = _measure(measure, due, seed=given.seed, keep=given.keep, commit=commit or "")
            if commit:
                publishing.publish(runs, order=ROWS)
    _say_where_published(commit)


def _say_where_published(commit: str | None) -> None:
    print(f"{publishing.DATA} has these figures" if commit else "not published: the code is not that of a commit")


def _facts_at_start(commit: str, *, seed: int) -> dict[str, str]:
    facts = {"commit": commit, "seed": str(seed), "date": f"{datetime.now(UTC):%Y-%m-%d %H:%M} UTC"}
    return facts | machine_facts() | {"load average": f"{results.load_average()} before"}


def _measure(measure: Measure, rows: Sequence[str], *, seed: int, keep: bool, commit: str) -> dict[str, BenchRun]:
    print(f"measuring {', '.join(rows)} …", flush=True)
    programs = setup.ensure_go_programs()
    facts = _facts_at_start(commit, seed=seed)
    with RunSandbox(keep=keep) as run:
        if keep:
            print(f"logs in {run.folder}", flush=True)
        found = [*measure(BenchEnvironment(run, programs, seed), frozenset(rows))]
    facts["load average"] += f", {results.load_average()} after"
    print(results.table(found), results.format_facts(facts), sep="\n", flush=True)
    return {row: BenchRun(facts, [one for one in found if one.row == row]) for row in rows}


if __name__ == "__main__":
    sys.exit(main())

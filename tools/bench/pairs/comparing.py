"""Turns the reports of both sides into lines with old, new and their ratio."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from statistics import median
from typing import Final

from bench.pairs.side import Decisions, Figure
from bench.results import BenchResult, markdown

COLUMNS: Final = ("measurement", "old", "new", "new ÷ old")
_EXAMPLES: Final = 3


@dataclass(frozen=True, slots=True)
class Reports:
    """All that one side has reported, by name."""

    figures: dict[str, list[float]] = field(default_factory=dict)
    decisions: dict[str, frozenset[str]] = field(default_factory=dict)

    def add(self, report: Figure | Decisions) -> None:
        """Keep a report beside earlier ones of the same name."""
        if isinstance(report, Figure):
            self.figures.setdefault(report.what, []).append(report.value)
        else:
            self.decisions[report.what] = self.decisions.get(report.what, frozenset()) | report.choices


def compare(row: str, old: Reports, new: Reports) -> Iterator[BenchResult]:
    """Yield a line for each figure, and then the lines that say whether both versions decided the same."""
    for what, values in old.figures.items():
        yield _compare_figure(row, what, old=values, new=new.figures[what])
    for what, choices in old.decisions.items():
        yield _compare_decisions(row, what, old=choices, new=new.decisions[what])
    if not old.decisions:
        yield _line(row, "decisions", old="", new="", outcome="not compared")


def table(results: Sequence[BenchResult]) -> str:
    """Return the table for the terminal."""
    return markdown([*COLUMNS, "remarks"], ([*result.cells, result.remarks] for result in results))


def _compare_figure(row: str, what: str, *, old: Sequence[float], new: Sequence[float]) -> BenchResult:
    old_median = median(old)
    new_median = median(new)
    ratio = f"{new_median / old_median:.2f}" if old_median > 0 else "none"
    remarks = f"old {_spread(old)}; new {_spread(new)}" if len(old) > 1 else ""
    return _line(row, what, old=_rounded(old_median), new=_rounded(new_median), outcome=ratio, remarks=remarks)


def _compare_decisions(row: str, what: str, *, old: frozenset[str], new: frozenset[str]) -> BenchResult:
    remarks = ""
    if old != new:
        outcome = f"**differ**: {len(old & new):,} in common"
        remarks = f"only old: {_examples(old - new)}; only new: {_examples(new - old)}"
    elif old:
        outcome = "the same"
    else:
        outcome = "**none to compare**"
    return _line(row, what, old=f"{len(old):,}", new=f"{len(new):,}", outcome=outcome, remarks=remarks)


def _line(row: str, what: str, *, old: str, new: str, outcome: str, remarks: str = "") -> BenchResult:
    return BenchResult(
        row=row,
        what=what,
        target="",
        seen=f"old {old}, new {new}" if old else "",
        ratio=outcome,
        met=None,
        remarks=remarks,
        cells=(what, old, new, outcome),
    )


def _spread(values: Sequence[float]) -> str:
    return f"{_rounded(min(values))} to {_rounded(max(values))} ({len(values)} values)"


def _examples(choices: frozenset[str]) -> str:
    return ", ".join(sorted(choices)[:_EXAMPLES]) or "none"


def _rounded(value: float) -> str:
    """Return three digits, or the whole number if that has more."""
    return f"{value:,.0f}" if abs(value) >= 100 else f"{value:.3g}"  # noqa: PLR2004

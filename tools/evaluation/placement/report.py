"""Tables and the plot of the placement experiment, beside the paper's figures (`published.csv`, its Tables 5 to 14)."""

import csv
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import cache, partial
from itertools import product
from pathlib import Path
from statistics import fmean
from typing import Final

from evaluation.experiments import ResultSet, RunResult, Setting
from evaluation.intervals import MeanInterval, mean_interval
from evaluation.pages import ResultsByName, Study, excerpt, table
from evaluation.placement.runs import CELLS, DEFAULT, EXPERIMENTS, GAPS, NODES, PRESET, PRIORITIES, TRIGGERS, WAITS

_CELL: Final = ("nodes", "priorities", "gap")


@dataclass(frozen=True, slots=True)
class PairedRuns:
    """Runs of Bayplan, each with the default scheduler's run of the same trace."""

    pairs: Sequence[tuple[RunResult, RunResult]]

    @staticmethod
    def of(ours: ResultSet, default: ResultSet) -> PairedRuns:
        """Pair runs by trace, leaving out those without a partner."""
        known = {_trace_of(one): one for one in default}
        return PairedRuns([(one, known[_trace_of(one)]) for one in ours if _trace_of(one) in known])

    def __len__(self) -> int:
        return len(self.pairs)

    def cell(self, *values: int) -> PairedRuns:
        """Select by nodes, priorities and gap; those not given are pooled."""
        return PairedRuns([pair for pair in self.pairs if _trace_of(pair[0])[: len(values)] == values])

    def with_gap(self, gap: int) -> PairedRuns:
        """Select by the time between arrivals."""
        return PairedRuns([pair for pair in self.pairs if pair[0].run.settings["gap"] == gap])

    def ours(self, figure: str) -> float:
        """Return Bayplan's mean."""
        return fmean(ResultSet([one for one, _ in self.pairs]).values(figure))

    def default(self, figure: str) -> float:
        """Return the default scheduler's mean."""
        return fmean(ResultSet([one for _, one in self.pairs]).values(figure))

    def difference(self, figure: str, *, scale: float = 1.0) -> MeanInterval:
        """Return Bayplan minus default. Traces of one seed share their random draws, so a seed is one observation."""
        seeds = sorted({one.run.seed for one, _ in self.pairs})
        groups = (PairedRuns([pair for pair in self.pairs if pair[0].run.seed == seed]) for seed in seeds)
        return mean_interval([scale * (group.ours(figure) - group.default(figure)) for group in groups])

    def possible(self, limit: str) -> float:
        """Return how far `usage_ceiling` or `usage_bound` lies above the default's usage."""
        return self.default(limit) - self.default("usage")

    def share(self, limit: str = "usage_ceiling") -> float:
        """Return the share of the possible gain in usage that was reached."""
        return self.difference("usage").mean / self.possible(limit)

    def lost_within(self, seconds: int) -> str:
        """Return the share of the possible gain that would be lost even if no pod waited longer than `seconds`."""
        figure = f"usage_within_{seconds}s"
        known = PairedRuns([pair for pair in self.pairs if pair[0].figures.get(figure) is not None])
        if not known:
            return "n/a"
        return f"{(known.ours('usage_bound') - known.ours(figure)) / known.possible('usage_bound'):.0%}"

    def evictions_per_pod(self) -> str:
        """Return the evictions for each pending pod that plans placed."""
        placed = self.ours("placed_by_plans")
        return f"{self.ours('evictions') / placed:.2f}" if placed else "n/a"

    def published(self, metric: str) -> float:
        """Return the paper's mean over the same triggers and cells."""
        keys = ((metric, *(str(one.run.settings[name]) for name in ("trigger", *_CELL))) for one, _ in self.pairs)
        return fmean(_published()[key] for key in keys)


def _trace_of(result: RunResult) -> tuple[Setting, ...]:
    return *(result.run.settings[name] for name in _CELL), result.run.seed


@cache
def _published() -> dict[tuple[str, ...], float]:
    rows = csv.DictReader(Path(__file__).with_name("published.csv").read_text(encoding="utf-8").splitlines())
    return {tuple(row[name] for name in ("metric", "trigger", *_CELL)): float(row["mean"]) for row in rows}


def _both(figure: str, spec: str = ",.0f") -> Callable[[PairedRuns], str]:
    return lambda runs: f"{runs.default(figure):{spec}} → {runs.ours(figure):{spec}}"


def _beside(figure: str, metric: str, spec: str, *, unit: float = 1.0) -> Callable[[PairedRuns], str]:
    return lambda runs: f"{runs.difference(figure).mean:{spec}} ({runs.published(metric) * unit:{spec}})"


_Columns = dict[str, Callable[[PairedRuns], str]]
_GAIN: Final[_Columns] = {"usage gained, points": lambda runs: f"{runs.difference('usage', scale=100):+.2f}"}
_USAGE: Final[_Columns] = _GAIN | {
    "in the paper": lambda runs: f"{runs.published('usage_pp'):+.1f}",
    "share of the solver's ceiling": lambda runs: f"{runs.share():.0%}",
    "share of min(1, demand)": lambda runs: f"{runs.share('usage_bound'):.0%}",
}
_LATENCY: Final[_Columns] = {
    "mean latency, s": _both("latency", ".1f"),
    "difference, s": lambda runs: f"{runs.difference('latency'):+.1f}",
    "by the paper's measure (its result), s": _beside("sampled_latency", "latency_ms", "+.1f", unit=0.001),
}
_COST: Final[_Columns] = {
    "preemptions": _both("preemptions"),
    "evictions by plans": lambda runs: f"{runs.ours('evictions'):.0f}",
    "evictions per pod placed": PairedRuns.evictions_per_pod,
}
_PLANS: Final[_Columns] = {
    "plans, repaired, completed": lambda runs: ", ".join(
        f"{runs.ours(name):.0f}" for name in ("plans", "plans_repaired", "plans_completed")
    )
}
_SUMMARY: Final[_Columns] = {
    "traces run, of 60": lambda runs: str(len(runs)),
    **_USAGE,
    **_LATENCY,
    "pods that never ran": _both("never_ran"),
    **_COST,
}
_BRIEF: Final = {
    "mean latency, s": "mean wait, s",
    "pods that never ran": "pods that never ran",
    "evictions by plans": "evictions by plans",
}
_BY_CELL: Final[_Columns] = {
    "default's usage": lambda runs: f"{runs.default('usage'):.1%}",
    **_USAGE,
    "mean latency, s": _both("latency", ".1f"),
    "evictions per pod placed": PairedRuns.evictions_per_pod,
}
_WAITING: Final[_Columns] = _LATENCY | {
    "wait per replica, s": _both("wait_per_replica", ".1f"),
    "never ran": _both("never_ran"),
}
_DELETIONS: Final[_Columns] = {
    "natural ends": _both("natural_ends"),
    **_COST,
    "more deletions as the paper counts (paper)": _beside("sampled_deletions", "pod_deletions", "+.0f"),
    "solves (paper)": _beside("solves", "solver_runs", ".0f"),
    **_PLANS,
    "plans in the paper": lambda runs: f"{runs.published('plan_activations'):.0f}",
}
_SAMPLE: Final[_Columns] = {
    **_GAIN,
    "share of min(1, demand)": _USAGE["share of min(1, demand)"],
    "mean latency, s": _both("latency", ".1f"),
    **_COST,
    **_PLANS,
}
_LOSSES: Final[_Columns] = {
    "not recovered": lambda runs: f"{1 - runs.share('usage_bound'):.0%}",
    **{f"lost in the first {wait} s of waits": partial(PairedRuns.lost_within, seconds=wait) for wait in WAITS},
}
_TRADE_OFF: Final[_Columns] = {
    name: _SUMMARY[name] for name in ("share of the solver's ceiling", "evictions by plans", "evictions per pod placed")
}


def _row(runs: PairedRuns, columns: _Columns) -> list[str]:
    return [text(runs) for text in columns.values()] if runs else ["not run", *[""] * (len(columns) - 1)]


def _matrix(results: ResultsByName) -> dict[str, PairedRuns]:
    """Return each trigger's runs of its complete seeds, or what there is of the first."""
    default, *ours = (results[f"placement-{name}"] for name in (DEFAULT, *TRIGGERS))
    return {
        trigger: PairedRuns.of(found.whole() or found, default.whole() or default)
        for trigger, found in zip(TRIGGERS, ours, strict=True)
    }


def _by_cell(matrix: dict[str, PairedRuns], cells: Sequence[tuple[int, ...]], columns: _Columns) -> str:
    rows = ([name, *cell, *_row(runs.cell(*cell), columns)] for name, runs in matrix.items() if runs for cell in cells)
    return table(["trigger", *_CELL[: len(cells[0])], *columns], rows)


def _modes(found: ResultSet, default: ResultSet) -> Iterator[tuple[Setting, Setting, PairedRuns]]:
    runs = [*(one.run for one in found), *found.remaining]
    for trigger, variant in dict.fromkeys((run.settings["trigger"], run.settings["variant"]) for run in runs):
        if trigger != DEFAULT:
            yield trigger, variant, PairedRuns.of(found.where(trigger=trigger, variant=variant).whole(), default)


def _sample(found: ResultSet, default: ResultSet) -> str:
    return table(["", *_SAMPLE], ([name, *_row(runs, _SAMPLE)] for _, name, runs in _modes(found, default)))


def _losses(matrix: dict[str, PairedRuns]) -> str:
    rows = ([name, gap, *_row(runs.with_gap(gap), _LOSSES)] for name, runs in matrix.items() for gap in GAPS)
    return table(["trigger", "gap", *_LOSSES], rows)


def _prices(cheap: ResultSet, usual: ResultSet, default: ResultSet) -> str:
    found = {"`price: 8`": ResultSet(_on_traces_of(cheap, usual)), "`price: 1`": cheap}
    rows = ([name, *_row(PairedRuns.of(runs, default), _TRADE_OFF)] for name, runs in found.items())
    return table(["", *_TRADE_OFF], rows)


def _on_traces_of(sample: ResultSet, found: ResultSet) -> list[RunResult]:
    sampled = {*map(_trace_of, sample)}
    return [one for one in found if _trace_of(one) in sampled]


def _optional(results: ResultsByName, default: ResultSet) -> str:
    modes = (mode for name in ("all-modes", "full-effort") for mode in _modes(results[f"placement-{name}"], default))
    rows = [[trigger, variant, len(runs), *_row(runs, _SAMPLE)] for trigger, variant, runs in modes if runs]
    return table(["trigger", "variant", "traces", *_SAMPLE], rows) if rows else "Neither has been run.\n"


def _usage_gained(runs: PairedRuns) -> str:
    return f"{runs.difference('usage', scale=100).mean:+.1f}" if runs else "n/a"


def blocks(results: ResultsByName) -> dict[str, str]:
    """Return the tables by the names of their markers."""
    matrix, pooled = _matrix(results), [*product(NODES, PRIORITIES)]
    default, variants, solvers = (results[f"placement-{name}"] for name in (DEFAULT, "variants", "solvers"))
    base = _on_traces_of(variants, results["placement-periodic"])
    preset = results["placement-preset"]
    lifted = ResultSet(_on_traces_of(preset, results["placement-scheduling-failure"]))
    shipped = f"`{PRESET}`, on that sample"
    columns = matrix | {
        "the same, on a sample": PairedRuns.of(lifted, default),
        shipped: PairedRuns.of(preset, default),
    }
    rows = zip(_SUMMARY, *(_row(runs, _SUMMARY) for runs in columns.values()), strict=True)
    summary = table(["", *columns], rows)
    return {
        "placement-summary": summary,
        "placement-shipped": excerpt(summary, rows=_BRIEF, columns={shipped: "as shipped"}),
        "usage-gained": _usage_gained(columns[shipped]),
        "placement-cells": _by_cell(matrix, CELLS, _BY_CELL),
        "placement-losses": _losses(matrix),
        "placement-prices": _prices(results["placement-price"], results["placement-scheduling-failure"], default),
        "placement-latency": _by_cell(matrix, pooled, _WAITING),
        "placement-deletions": _by_cell(matrix, pooled, _DELETIONS),
        "placement-variants": _sample(ResultSet([*base, *variants], variants.remaining), default),
        "placement-solvers": _sample(solvers, solvers.where(trigger=DEFAULT)),
        "placement-optional": _optional(results, default),
    }


def draw(results: ResultsByName, folder: Path) -> None:
    """Plot the gain in usage of each cell, with what is possible and what the paper reports."""
    import matplotlib as mpl  # noqa: PLC0415  # slow, and tables do not need it
    from matplotlib.figure import Figure  # noqa: PLC0415

    matrix = {trigger: runs for trigger, runs in _matrix(results).items() if runs}
    if not matrix:
        return
    figure = Figure(figsize=(9, 4.2), layout="constrained")
    panels = figure.subplots(1, len(matrix), sharex=True, sharey=True, squeeze=False)[0]
    for axes, (trigger, runs) in zip(panels, matrix.items(), strict=True):
        shown = [cell for cell in CELLS if runs.cell(*cell)]
        labels = [f"{nodes} nodes, {priorities} prio., {gap} s" for nodes, priorities, gap in shown]
        cells = [runs.cell(*cell) for cell in shown]
        for limit, name, grey in (
            ("usage_bound", "min(1, demand)", "0.9"),
            ("usage_ceiling", "solver's ceiling", "0.7"),
        ):
            axes.barh(labels, [100 * cell.possible(limit) for cell in cells], color=grey, label=name)
        gains = [cell.difference("usage", scale=100).mean for cell in cells]
        axes.barh(labels, gains, height=0.4, color="#0072b2", label="Bayplan")
        theirs = [cell.published("usage_pp") for cell in cells]
        axes.plot(theirs, labels, "D", color="#d55e00", markersize=4, label="the paper, on its own traces")
        axes.set_title(f"{trigger}, {len(runs)} of 60 traces", fontsize=10)
        axes.spines[["top", "right"]].set_visible(False)
    panels[0].invert_yaxis()
    figure.supxlabel("usage above the default scheduler, percentage points", fontsize=10)
    figure.legend(*panels[0].get_legend_handles_labels(), loc="outside upper center", ncols=4, frameon=False)
    with mpl.rc_context({"svg.hashsalt": "bayplan", "svg.fonttype": "none"}):
        figure.savefig(folder / "placement-usage.svg", metadata={"Date": None})


STUDY: Final = Study(experiments=EXPERIMENTS, blocks=blocks, draw=draw)

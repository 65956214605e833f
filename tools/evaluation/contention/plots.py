"""The plots of parts B and C, as SVG files that are the same for the same results."""

import math
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Final

import matplotlib as mpl
from matplotlib.figure import Figure

from evaluation.contention.runs import SIZES
from evaluation.contention.tables import HEADLINE, estimate, overload_results
from evaluation.contention.variants import SWEEP, THRESHOLDS, WINDOWS, soft_limit
from evaluation.experiments import ResultSet
from evaluation.pages import ResultsByName

_FEWEST_SEEDS: Final = 3  # with fewer, a marker is hollow and has no interval, which would dwarf all others
_STYLES: Final = (("#0072b2", "o"), ("#e69f00", "s"), ("#009e73", "^"), ("#cc79a7", "D"))  # colour-blind safe


def draw(results: ResultsByName, folder: Path) -> None:
    """Write all plots."""
    with mpl.rc_context({"svg.hashsalt": "bayplan", "svg.fonttype": "none", "font.size": 9}):
        for name, figure in figures(results).items():
            figure.savefig(folder / f"{name}.svg", metadata={"Date": None, "Creator": None})


def figures(results: ResultsByName) -> dict[str, Figure]:
    """Return the plots by name."""
    sizes = {f"{nodes} node{'s' * (nodes > 1)}": overload_results(results, nodes) for nodes in SIZES}
    gains = {
        "Δcompliance": "compliance, points over stock",
        "Δcompliant_cpu": "compliant CPU, points over stock",
        "node_evictions": "evictions per node in 10 min",
    }
    changes = {
        "Δcompliance": "compliance, points over defaults",
        "Δviolation": "mean violation, minus defaults",
        "Δevictions": "evictions, minus defaults",
    }
    return {
        "overload": _forest(sizes, HEADLINE, gains, baseline="stock"),
        "windows": _windows(results["limits-1-windows"], results["limits-1-thresholds"]),
        "sensitivity": _forest({"": results["sensitivity"].whole()}, ["stock", *SWEEP], changes, baseline="defaults"),
    }


def _forest(
    series: Mapping[str, ResultSet], variants: Sequence[str], columns: Mapping[str, str], *, baseline: str
) -> Figure:
    """Plot a row for each variant and a panel for each column, with confidence intervals."""
    figure = Figure(figsize=(9, 0.8 + len(variants) * (0.1 + 0.1 * len(series))), layout="constrained")
    panels = figure.subplots(1, len(columns), sharey=True, squeeze=False)[0]
    for axes, (column, title) in zip(panels, columns.items(), strict=True):
        for at, (label, results) in enumerate(series.items()):
            found = [estimate(results, variant, column, baseline=baseline) for variant in variants]
            rows = [row + 0.2 * (at - (len(series) - 1) / 2) for row in range(len(variants))]
            means = [one.mean for one in found]
            margins = [one.margin if one.count >= _FEWEST_SEEDS else 0 for one in found]
            colour, marker = _STYLES[at]
            axes.errorbar(means, rows, xerr=margins, fmt=marker, color=colour, markersize=4, linewidth=1, label=label)
            uncertain = [one.mean if one.count < _FEWEST_SEEDS else math.nan for one in found]
            axes.plot(uncertain, rows, marker, color=colour, markersize=4, markerfacecolor="white", zorder=3)
        for row in range(0, len(variants), 2):
            axes.axhspan(row - 0.5, row + 0.5, color="0.95", zorder=0)
        axes.axvline(0, color="0.4", linewidth=0.8)
        axes.set(xlabel=title, yticks=range(len(variants)), yticklabels=variants, ylim=(len(variants) - 0.5, -0.5))
    if len(series) > 1:
        figure.legend(*panels[0].get_legend_handles_labels(), loc="outside upper center", ncols=4, frameon=False)
    return figure


def _windows(windows: ResultSet, thresholds: ResultSet) -> Figure:
    """Plot soft limits by window and threshold, over the seeds that all of them have."""
    results = ResultSet([*windows, *thresholds], [*windows.remaining, *thresholds.remaining]).whole()
    figure = Figure(figsize=(9, 2.8), layout="constrained")
    columns = {"compliance": "compliance, %", "median_violation": "median violation", "evictions": "evictions"}
    panels = figure.subplots(1, len(columns), squeeze=False)[0]
    for axes, (column, title) in zip(panels, columns.items(), strict=True):
        for at, below in enumerate(THRESHOLDS):
            found = [estimate(results, soft_limit(window, below), column) for window in WINDOWS]
            means, margins = [one.mean for one in found], [one.margin for one in found]
            places, (colour, marker) = [window + 2 * (at - 1) for window in WINDOWS], _STYLES[at]
            axes.errorbar(places, means, yerr=margins, marker=marker, color=colour, label=f"evictBelow {below:g}")
        axes.set(xlabel="window, s", ylabel=title, xticks=WINDOWS)
    figure.legend(*panels[0].get_legend_handles_labels(), loc="outside upper center", ncols=3, frameon=False)
    return figure

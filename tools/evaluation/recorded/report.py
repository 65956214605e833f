"""The plots on recorded load, and the study that `make evaluate` runs."""

from pathlib import Path
from typing import Final

import matplotlib as mpl
from matplotlib.figure import Figure
from matplotlib.ticker import LogLocator

from evaluation import pages
from evaluation.experiments import ResultSet
from evaluation.recorded import tables
from evaluation.recorded.runs import DAYS, EXPERIMENTS, MAIN
from evaluation.recorded.strategies import BASELINE, CLAIRVOYANT, CURVE, PEERS, RECOMMENDED, STOCK
from evaluation.recorded.tables import TOOLS, mean, rounded
from evaluation.recorded.traces import TRACES

_BLUE, _GREY = "#0072b2", "#999999"
_STYLES: Final = (("#e69f00", "s"), ("#009e73", "^"), ("#cc79a7", "D"))  # colour-blind safe
_HOT: Final = "% of pod time on nodes above 90% CPU"
_MOVES: Final = "moves per 100 pods and day"
_BARS: Final = {STOCK: "kube-scheduler alone", **{name: f"Bayplan, {name}" for name in (BASELINE, RECOMMENDED)}}


def draw(results: pages.ResultsByName, folder: Path) -> None:
    """Write each plot, once stock and both presets have run on every trace."""
    services = tables.results_of(results, "recorded-services").where(cluster=MAIN)
    model = tables.results_of(results, "recorded-model").where(cluster=MAIN, hours=0)
    with mpl.rc_context({"svg.hashsalt": "bayplan", "svg.fonttype": "none", "font.size": 9}):
        for name, plot, runs in (("recorded", headline, services), ("recorded-curve", curve, model)):
            if all(runs.where(trace=trace, strategy=strategy) for trace in TRACES for strategy in _BARS):
                plot(runs).savefig(folder / f"{name}.svg", metadata={"Date": None, "Creator": None})


def headline(results: ResultSet) -> Figure:
    """Plot the shipped services' overloaded time as a bar for each preset."""
    figure = Figure(figsize=(9, 1.6), layout="constrained")
    panels = figure.subplots(1, len(TRACES), sharey=True, sharex=True, squeeze=False)[0]
    for axes, (trace, title) in zip(panels, TRACES.items(), strict=True):
        runs = results.where(trace=trace)
        shares = [mean(runs, name, "hot_pod_time") for name in _BARS]
        bars = axes.barh([*_BARS.values()], shares, color=[_BLUE if name == RECOMMENDED else _GREY for name in _BARS])
        axes.bar_label(bars, [f"{rounded(share)}%" for share in shares], padding=3)
        axes.set(title=title, xticks=[])
        axes.margins(x=0.25)
        axes.tick_params(left=False)
        axes.spines[["top", "right", "bottom"]].set_visible(False)
    panels[0].invert_yaxis()
    figure.supxlabel(f"{_HOT}, in the busiest {dict(DAYS)[MAIN]} hours on {MAIN}. Less is better.", fontsize=9)
    return figure


def curve(results: ResultSet) -> Figure:
    """Plot overloaded time and excess against moves, for every setting of every tool."""
    figure = Figure(figsize=(9, 5), layout="constrained")
    series = [
        ("stock", [STOCK], _GREY, "o"),
        *((tool, [one for one in PEERS if tool in one], *style) for tool, style in zip(TOOLS, _STYLES, strict=True)),
        (BASELINE, [BASELINE], "#56b4e9", "v"),
        (CLAIRVOYANT, [CLAIRVOYANT], "black", "*"),
        (RECOMMENDED, [RECOMMENDED], _BLUE, "o"),
    ]
    grid = figure.subplots(2, len(TRACES), sharex=True, squeeze=False)
    for panels, (what, label) in zip(
        grid, {"hot_pod_time": "overloaded time, %", "excess": "excess, %"}.items(), strict=True
    ):
        for axes, (trace, title) in zip(panels, TRACES.items(), strict=True):
            runs = results.where(trace=trace)
            points = [[mean(runs, name, one) for name in CURVE] for one in ("moves", what)]
            axes.plot(*points, color=_BLUE, marker=".", linewidth=1, label="at other prices")
            for name, settings, colour, marker in series:
                points = [[mean(runs, setting, one) for setting in settings] for one in ("moves", what)]
                axes.plot(
                    *points,
                    color=colour,
                    marker=marker,
                    linestyle="",
                    label=name if any(runs.where(strategy=one) for one in settings) else None,
                )
            axes.set_xscale("symlog", linthresh=1)
            axes.set(yscale="log", title=title if what == "hot_pod_time" else "")
            axes.xaxis.set_major_formatter("{x:g}")
            axes.yaxis.set_major_locator(LogLocator(subs=(1, 2, 5)))
            axes.yaxis.set_major_formatter("{x:g}")
            axes.tick_params(which="minor", labelleft=False)
            axes.grid(alpha=0.3)
        panels[0].set_ylabel(label)
    grid[1][1].set_xlabel(_MOVES)
    figure.legend(*grid[0][0].get_legend_handles_labels(), loc="outside lower center", ncols=4, frameon=False)
    return figure


STUDY: Final = pages.Study(experiments=EXPERIMENTS, blocks=tables.blocks, draw=draw)

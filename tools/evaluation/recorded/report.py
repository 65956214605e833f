"""The plot on recorded load, and the study that `make evaluate` runs."""

from pathlib import Path
from typing import Final

import matplotlib as mpl
from matplotlib.figure import Figure
from matplotlib.ticker import LogLocator

from evaluation import pages
from evaluation.experiments import ResultSet
from evaluation.recorded import tables
from evaluation.recorded.runs import EXPERIMENTS, MAIN
from evaluation.recorded.strategies import BASELINE, CLAIRVOYANT, CURVE, PEERS, RECOMMENDED, STOCK
from evaluation.recorded.tables import TOOLS, mean
from evaluation.recorded.traces import TRACES

_BLUE, _GREY = "#0072b2", "#999999"
_STYLES: Final = (("#e69f00", "s"), ("#009e73", "^"), ("#cc79a7", "D"))  # colour-blind safe
_MOVES: Final = "moves per 100 pods and day"


def draw(results: pages.ResultsByName, folder: Path) -> None:
    """Write the plot, once stock and both arms of Bayplan have run on every trace."""
    model = tables.results_of(results, "recorded-model").where(cluster=MAIN, hours=0)
    if all(model.where(trace=trace, strategy=name) for trace in TRACES for name in (STOCK, BASELINE, RECOMMENDED)):
        with mpl.rc_context({"svg.hashsalt": "bayplan", "svg.fonttype": "none", "font.size": 9}):
            curve(model).savefig(folder / "recorded-curve.svg", metadata={"Date": None, "Creator": None})


def curve(results: ResultSet) -> Figure:
    """Plot overloaded time and excess against moves, for every setting of every tool."""
    figure = Figure(figsize=(9, 5), layout="constrained")
    series = [
        ("kube-scheduler alone", [STOCK], _GREY, "o"),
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

"""The experiment with real servers, and its table. The arms take turns, each round in another order."""

from collections.abc import Mapping
from statistics import fmean
from typing import Final

from controlplane.evictors import software
from evaluation import pages
from evaluation.experiments import Experiment, ExperimentRun, Figures, ResultSet
from evaluation.intervals import paired_ratio
from evaluation.latency import curves
from evaluation.latency.arms import ARMS
from evaluation.latency.neighbours import draw_episode
from evaluation.latency.playing import play
from evaluation.latency.servers import prepare_machine
from evaluation.recorded.traces import load_trace

_ROUNDS: Final = 4
_RUN_SECONDS: Final = 400


def _measure(run: ExperimentRun) -> Figures:
    prepare_machine()
    software.ensure()
    return play(str(run.settings["arm"]), draw_episode(load_trace("bitbrains"), run.seed), seed=run.seed)


EXPERIMENT: Final = Experiment(
    name="latency",
    runs=[
        ExperimentRun(settings={"arm": [*ARMS][(seed + turn) % len(ARMS)]}, seed=seed, cost=_RUN_SECONDS)
        for seed in range(_ROUNDS)
        for turn in range(len(ARMS))
    ],
    measure=_measure,
    optional=True,  # it needs root, and an idle machine
)


def blocks(results: pages.ResultsByName) -> Mapping[str, str]:
    """Return the table of the complete rounds."""
    found = results[EXPERIMENT.name].whole()
    head = ["", "rounds", "slow requests, %", "against stock", "p99, ms", "failed requests", "moves"]
    head += ["neighbours' load without a pod, %"]
    rows = [
        [label, *_cells(runs, found.where(arm="stock"))]
        for arm, label in ARMS.items()
        if (runs := found.where(arm=arm))
    ]
    return {"latency": pages.table(head, rows), **curves.blocks(results)}


def _cells(runs: ResultSet, stock: ResultSet) -> list[str]:
    def spread(figure: str, digits: int) -> str:
        values = runs.values(figure)
        return f"{fmean(values):.{digits}f} ({min(values):.{digits}f} to {max(values):.{digits}f})"

    ratio = "" if runs == stock else f"{paired_ratio(runs, stock, 'slow'):.2f}"
    failed, moves = (f"{sum(runs.values(figure)):.0f}" for figure in ("failed", "moves"))
    return [
        str(len(runs)),
        spread("slow", 1),
        ratio,
        spread("p99", 0),
        failed,
        moves,
        f"{fmean(runs.values('unserved')):.1f}",
    ]


STUDY: Final = pages.Study(experiments=(EXPERIMENT, curves.EXPERIMENT), blocks=blocks)

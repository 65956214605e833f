"""The experiments on objectives, and their tables. Each has a file of its own, so they can run side by side."""

import math
from collections.abc import Iterator, Mapping
from dataclasses import replace
from itertools import product
from typing import Final

from evaluation import pages
from evaluation.experiments import Experiment, ExperimentRun, Figures, ResultSet
from evaluation.intervals import mean_interval
from evaluation.objectives.playing import play
from evaluation.objectives.world import draw_world
from evaluation.recorded.clusters import KINDS
from evaluation.recorded.services import by_webhook, cpu_only
from evaluation.recorded.strategies import preset
from evaluation.recorded.traces import TRACES, load_trace
from policies.model.policy import Policy

PRESET: Final = "recommended-v2"
HOURS: Final = 12
ARMS: Final = {
    "stock": "stock",
    "without": "Bayplan without objectives",
    "with": "Bayplan with objectives",
    "webhook": "the same, layout `webhook`",
}
_BASELINES: Final = ("stock", "without")
_SEEDS: Final = range(3)
_SECONDS: Final = 150.0  # of processor time for a run with the services
_COLUMNS: Final = {
    "others_missed": "the other pods' missed time, %",
    "hot_pod_time": "overloaded time, %",
    "moves": "moves",
    "node_share": "replicas on one node, %",
}
_USUAL_PEAK: Final = 80  # percent of the cluster's CPU
_LOWER_PEAKS: Final = (50, 65)
_PEAK_ARMS: Final = ("stock", "with")


def policy_of(arm: str) -> Policy:
    """Return what the services run in an arm other than stock."""
    policy = cpu_only(preset(PRESET))
    return by_webhook(policy) if arm == "webhook" else policy


def measure(run: ExperimentRun) -> Figures:
    """Play the `hours` of a `trace` in one `arm`, scaled to a `peak` in percent if that is given."""
    arm, trace = str(run.settings["arm"]), load_trace(str(run.settings["trace"]))
    kind = replace(KINDS["16 nodes"], peak=float(run.settings.get("peak", _USUAL_PEAK)) / 100)
    world = draw_world(trace, seed=run.seed, hours=float(run.settings["hours"]), kind=kind)
    return play(world, None if arm == "stock" else policy_of(arm), declares=arm not in _BASELINES, seed=run.seed)


def _experiment(name: str, *arms: str, **settings: int) -> Experiment:
    runs = [
        ExperimentRun(
            settings={"arm": arm, "hours": HOURS, "trace": trace, **settings},
            seed=seed,
            cost=_SECONDS / (15 if arm == "stock" else 1),
        )
        for seed, trace, arm in product(_SEEDS, TRACES, arms)
    ]
    return Experiment(name=name, runs=runs, measure=measure)


_EXPERIMENTS: Final = (
    _experiment("objectives-baselines", *_BASELINES),
    _experiment("objectives-extender", "with"),
    _experiment("objectives-webhook", "webhook"),
)
_AT_LOWER_PEAKS: Final = {peak: _experiment(f"objectives-peak-{peak}", *_PEAK_ARMS, peak=peak) for peak in _LOWER_PEAKS}


def _blocks(results: pages.ResultsByName) -> Mapping[str, str]:
    runs = ResultSet([run for one in _EXPERIMENTS for run in results[one.name].whole()])
    head = ["", "runs", "missed time, %", "of stock's", "of that without objectives", *_COLUMNS.values()]
    return {
        "objectives": pages.table(head, _rows(runs)),
        "objectives-traces": pages.table(["", *TRACES.values()], _by_trace(runs)),
        "objectives-peaks": pages.table(["peak", *head[:3], *_COLUMNS.values()], _by_peak(results, runs)),
        "objectives-floor": _mean(runs.where(arm="stock"), "floor"),
    }


def _rows(runs: ResultSet) -> Iterator[list[object]]:
    for at, (arm, label) in enumerate(ARMS.items()):
        if own := runs.where(arm=arm):
            ratios = (_ratio(own, runs.where(arm=one)) if one in _BASELINES[:at] else "" for one in _BASELINES)
            yield [label, len(own), _mean(own, "missed"), *ratios, *(_mean(own, one) for one in _COLUMNS)]


def _by_peak(results: pages.ResultsByName, at_usual_peak: ResultSet) -> Iterator[list[object]]:
    runs_by_peak = {peak: results[experiment.name].whole() for peak, experiment in _AT_LOWER_PEAKS.items()}
    runs_by_peak[_USUAL_PEAK] = at_usual_peak
    for (peak, runs), arm in product(runs_by_peak.items(), _PEAK_ARMS):
        if own := runs.where(arm=arm):
            yield [f"{peak}%", ARMS[arm], len(own), *(_mean(own, figure) for figure in ("missed", *_COLUMNS))]


def _by_trace(runs: ResultSet) -> Iterator[list[str]]:
    for arm, label in ARMS.items():
        if own := runs.where(arm=arm):
            cells = ([_mean(own.where(trace=trace), one) for one in ("missed", *_COLUMNS)] for trace in TRACES)
            yield [label, *map(" / ".join, cells)]


def _mean(runs: ResultSet, figure: str) -> str:
    return f"{mean_interval(runs.values(figure)).mean:.1f}" if runs else "n/a"


def _ratio(ours: ResultSet, theirs: ResultSet) -> str:
    """Return the ratio of the missed times over the seeds that both have."""
    seeds = {one.run.seed for one in ours} & {one.run.seed for one in theirs}
    mine, other = (
        math.fsum(one.figures["missed"] or 0 for one in runs if one.run.seed in seeds) for runs in (ours, theirs)
    )
    return f"{mine / other:.2f}" if other else "n/a"


STUDY: Final = pages.Study(experiments=(*_EXPERIMENTS, *_AT_LOWER_PEAKS.values()), blocks=_blocks)

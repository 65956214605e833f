"""The experiments on objectives, and their tables. Each has a file of its own, so they can run side by side."""

import math
from collections.abc import Iterator, Mapping
from dataclasses import replace
from itertools import product
from typing import Final

from evaluation import pages
from evaluation.experiments import Experiment, ExperimentRun, Figures, ResultSet
from evaluation.intervals import mean_interval
from evaluation.objectives import peer_settings
from evaluation.objectives.playing import play
from evaluation.objectives.world import draw_world, with_workers
from evaluation.recorded.clusters import KINDS
from evaluation.recorded.services import by_webhook, cpu_only
from evaluation.recorded.strategies import preset
from evaluation.recorded.traces import TRACES, load_trace
from policies.model.policy import Policy

PRESET: Final = "recommended-v2"
HOURS: Final = 12
ARMS: Final = {
    "stock": "kube-scheduler alone",
    "peer": "kubernetes-sigs/descheduler, tuned for latency",
    "peer-overload": "kubernetes-sigs/descheduler, tuned for overload",
    "without": "Bayplan without objectives",
    "with": "Bayplan with objectives",
    "webhook": "the same, layout `webhook`",
    "workers": "with objectives, a third are busy workers",
}
_BASELINES: Final = ("stock", "without")
_SEEDS: Final = range(3)
_PEER_ROUNDS: Final = range(3)  # it picks pods at random, so each of its runs is repeated
_SECONDS: Final = 150.0  # of processor time for a run with the services
_PEER_SECONDS: Final = 12.0
_COLUMNS: Final = {
    "missed": "time above objective, %",
    "others_missed": "the same for other pods, %",
    "hot_pod_time": "time on overloaded nodes, %",
    "moves": "moves",
}
_USUAL_PEAK: Final = 80  # percent of the cluster's CPU
_LOWER_PEAKS: Final = (50, 65)
_PEAK_ARMS: Final = ("stock", "with")


def policy_of(arm: str) -> Policy:
    """Return what the services run in one of Bayplan's arms."""
    policy = cpu_only(preset(PRESET))
    return by_webhook(policy) if arm == "webhook" else policy


def measure(run: ExperimentRun) -> Figures:
    """Play the `hours` of a `trace` in one `arm`, scaled to a `peak` in percent if that is given.

    The arms of kubernetes-sigs/descheduler have their best settings for the trace, unless `peer` names others.
    """
    arm, trace = str(run.settings["arm"]), load_trace(str(run.settings["trace"]))
    kind = replace(KINDS["16 nodes"], peak=float(run.settings.get("peak", _USUAL_PEAK)) / 100)
    world = draw_world(trace, seed=run.seed, hours=float(run.settings["hours"]), kind=kind)
    if arm == "workers":
        world = with_workers(world, seed=run.seed)
    if arm in peer_settings.BEST:
        name = run.settings.get("peer", peer_settings.BEST[arm][str(run.settings["trace"])])
        return play(world, peer_settings.TRIED[str(name)], declares=False, seed=run.seed)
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


def _peer_run(arm: str, trace: str, *, seed: int, **settings: str | int) -> ExperimentRun:
    return ExperimentRun(
        settings={"arm": arm, "hours": HOURS, "trace": trace, **settings}, seed=seed, cost=_PEER_SECONDS
    )


_PEER: Final = Experiment(
    name="objectives-peer",
    runs=[
        _peer_run(arm, trace, seed=seed, peer=str(peer_settings.BEST[arm][trace]), round=number)
        for seed, trace, arm, number in product(_SEEDS, TRACES, peer_settings.BEST, _PEER_ROUNDS)
    ],
    measure=measure,
)
_EXPERIMENTS: Final = (
    _PEER,
    _experiment("objectives-baselines", *_BASELINES),
    _experiment("objectives-extender", "with"),
    _experiment("objectives-webhook", "webhook"),
    _experiment("objectives-workers", "workers"),
)
_AT_LOWER_PEAKS: Final = {peak: _experiment(f"objectives-peak-{peak}", *_PEAK_ARMS, peak=peak) for peak in _LOWER_PEAKS}
PEER_SEARCH: Final = Experiment(
    name="peer-search",
    runs=[
        _peer_run("peer", trace, seed=seed, peer=name)
        for seed, trace, name in product(peer_settings.SEEDS, TRACES, peer_settings.TRIED)
    ],
    measure=measure,
    optional=True,
)


def _blocks(results: pages.ResultsByName) -> Mapping[str, str]:
    runs = ResultSet([run for experiment in _EXPERIMENTS for run in results[experiment.name].whole()])
    runs_by_peak = {peak: results[experiment.name].whole() for peak, experiment in _AT_LOWER_PEAKS.items()}
    runs_by_peak[_USUAL_PEAK] = runs
    peaks_head = ["cluster's peak", _COLUMNS["missed"], _COLUMNS["hot_pod_time"], "moves"]
    details_head = ["peak", "trace", "", "runs", *_COLUMNS.values(), "replicas on one node, %"]
    return {
        "objectives": pages.table(["", *_COLUMNS.values()], _by_arm(runs)),
        "objectives-peaks": pages.table(peaks_head, _by_peak(runs_by_peak)),
        "objectives-traces": pages.table(details_head, _by_trace(runs_by_peak)),
        "peer-search": peer_settings.search_table(results[PEER_SEARCH.name].whole()),
        "peer-rounds": pages.table(["", "round", *_COLUMNS.values()], _by_round(results[_PEER.name].whole())),
        "objectives-floor": _mean(runs.where(arm="stock"), "floor"),
        "less-missed": _reduction(runs, "missed"),
        "less-overload": _reduction(runs, "hot_pod_time"),
    }


def _by_arm(runs: ResultSet) -> Iterator[list[str]]:
    for arm, label in ARMS.items():
        if own := runs.where(arm=arm):
            yield [label, *(_mean(own, figure) for figure in _COLUMNS)]


def _by_round(runs: ResultSet) -> Iterator[list[object]]:
    for arm, number in product(peer_settings.BEST, _PEER_ROUNDS):
        yield [ARMS[arm], number + 1, *(_mean(runs.where(arm=arm, round=number), figure) for figure in _COLUMNS)]


def _by_peak(runs_by_peak: Mapping[int, ResultSet]) -> Iterator[list[str]]:
    for peak, runs in runs_by_peak.items():
        alone = runs.where(arm="stock")
        ours = runs.where(arm="with")
        changes = [f"{_mean(alone, figure)} → {_mean(ours, figure)}" for figure in ("missed", "hot_pod_time")]
        yield [f"{peak}%", *changes, _mean(ours, "moves")]


def _by_trace(runs_by_peak: Mapping[int, ResultSet]) -> Iterator[list[object]]:
    for peak, trace, arm in product(runs_by_peak, TRACES, ARMS):
        if own := runs_by_peak[peak].where(trace=trace, arm=arm):
            means = [_mean(own, figure) for figure in (*_COLUMNS, "node_share")]
            yield [f"{peak}%", TRACES[trace], ARMS[arm], len(own), *means]


def _mean(runs: ResultSet, figure: str) -> str:
    return f"{mean_interval(runs.values(figure)).mean:.1f}" if runs else "n/a"


def _reduction(runs: ResultSet, figure: str) -> str:
    """Return how much Bayplan with objectives lowers a figure of kube-scheduler alone, over the seeds of both."""
    ours = runs.where(arm="with")
    alone = runs.where(arm="stock")
    seeds = {result.run.seed for result in ours} & {result.run.seed for result in alone}
    before = math.fsum(result.figures[figure] or 0 for result in alone if result.run.seed in seeds)
    after = math.fsum(result.figures[figure] or 0 for result in ours if result.run.seed in seeds)
    return f"{1 - after / before:.0%}" if before else "n/a"


STUDY: Final = pages.Study(experiments=(*_EXPERIMENTS, *_AT_LOWER_PEAKS.values(), PEER_SEARCH), blocks=_blocks)

"""The experiments on seating, and their table. Only `seating-gpu` needs data."""

import logging
from collections.abc import Callable, Mapping
from functools import cache, partial
from itertools import product
from random import Random
from statistics import median
from typing import Final, NamedTuple

from bench.placements.datasets import WHOLE_GPU, Amounts, Missing, load_openb
from evaluation import pages
from evaluation.experiments import Experiment, ExperimentRun, Figures, ResultsError, ResultSet
from evaluation.seating import cases
from evaluation.seating.playing import play
from evaluation.seating.search import Case, Size, fewest_moves


class _Cluster(NamedTuple):
    label: str
    draw: Callable[[Random], Case]


@cache
def _openb() -> tuple[list[Size], list[Size]]:
    """Return the trace's nodes and pods. A share of a GPU counts as none, so that no case has such a pod."""

    def size(amounts: Amounts) -> Size:
        return Size(amounts[0], amounts[1] // 2**20, amounts[2] // WHOLE_GPU)

    try:
        trace = load_openb(whole=False)
    except Missing as error:
        raise ResultsError(str(error)) from error
    return [*map(size, trace.nodes.values())], [size(amounts) for amounts, _ in trace.pods.values()]


def _from_openb(dice: Random, *, by_size: bool) -> Case:
    nodes, pods = _openb()
    return cases.from_trace(dice, nodes=nodes, pods=pods, by_size=by_size)


CLUSTERS: Final = {
    "mixed": _Cluster("mixed", cases.mixed),
    "churning": _Cluster("mixed, a workload scales every 20 s", cases.mixed),
    "large": _Cluster("five large Deployments", cases.large),
    "gpu-singles": _Cluster("GPU trace, a Deployment for each pod", partial(_from_openb, by_size=False)),
    "gpu-replicas": _Cluster("GPU trace, a Deployment for each size", partial(_from_openb, by_size=True)),
}
LAYOUTS: Final = ("extender", "webhook")


def draw_case(cluster: str, seed: int) -> Case:
    """Return the case of a seed, which is the same in every layout."""
    return CLUSTERS[cluster].draw(Random(f"{cluster} {seed}"))  # noqa: S311  # repeatable by design


def measure(run: ExperimentRun, tell: Callable[[str], None] = lambda _: None) -> Figures:
    """Play a seed's `cluster` in a `layout`."""
    cluster, layout = str(run.settings["cluster"]), str(run.settings["layout"])
    case = draw_case(cluster, run.seed)
    logging.disable(logging.WARNING)
    try:
        figures = play(case, layout=layout, churns=cluster == "churning", seed=run.seed, tell=tell)
    finally:
        logging.disable(logging.NOTSET)
    return figures | {"fewest": fewest_moves(case)}


def _experiment(name: str, layout: str, *clusters: str, seeds: int) -> Experiment:
    runs = [
        ExperimentRun(settings={"cluster": cluster, "layout": layout}, seed=seed, cost=2.0)
        for seed, cluster in product(range(1, seeds + 1), clusters)
    ]
    return Experiment(name=f"seating-{name}", runs=runs, measure=measure)


EXPERIMENTS: Final = (
    _experiment("made-up", "extender", "mixed", "churning", "large", seeds=20),
    _experiment("gpu", "extender", "gpu-singles", "gpu-replicas", seeds=15),
    _experiment("webhook", "webhook", "mixed", "churning", "large", seeds=10),
)


def _seated(runs: ResultSet) -> ResultSet:
    return ResultSet([one for one in runs if one.figures["seconds"] is not None])


def _figures(runs: ResultSet) -> dict[str, str]:
    """Return the figures of some cases by their headings."""
    seated = _seated(runs)
    seconds = runs.values("seconds")
    moves = sum(seated.values("moves"))
    return {
        "pods scheduled": f"{len(seated)} of {len(runs)}",
        "median wait, s": f"{median(seconds):.0f}" if seconds else "n/a",
        "longest wait, s": f"{max(seconds):.0f}" if seconds else "n/a",
        "moves (fewest possible)": f"{moves:.0f} ({sum(seated.values('fewest')):.0f})",
        "moves that did not help": f"{sum(runs.values('moves')) - moves:.0f}",
        "evictions before the replacement started": f"{sum(runs.values('outright')):.0f}",
        "cases with downtime": str(sum(gap > 0 for gap in runs.values("gap_seconds"))),
    }


def _blocks(results: pages.ResultsByName) -> Mapping[str, str]:
    runs = ResultSet([run for experiment in EXPERIMENTS for run in results[experiment.name]])
    overall = _figures(runs)
    by_layout = [_figures(runs.where(layout=layout)) for layout in LAYOUTS]
    summary = ([heading, *(figures[heading] for figures in by_layout)] for heading in overall)
    details = (
        [layout, CLUSTERS[name].label, *_figures(own).values()]
        for layout, name in product(LAYOUTS, CLUSTERS)
        if (own := runs.where(layout=layout, cluster=name))
    )
    return {
        "seating": pages.table(["", *LAYOUTS], summary),
        "seating-clusters": pages.table(["layout", "cluster", *overall], details),
        "scheduled": overall["pods scheduled"],
    }


STUDY: Final = pages.Study(experiments=EXPERIMENTS, blocks=_blocks)

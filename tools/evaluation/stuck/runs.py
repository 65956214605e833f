"""Measures what `plan.relief` gains on the shipped services, under the shipped preset."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from itertools import product
from statistics import fmean
from typing import Final

import yaml

from evaluation import pages
from evaluation.experiments import Experiment, ExperimentRun, Figures, ResultSet
from evaluation.intervals import mean_interval, paired
from evaluation.recorded import services
from evaluation.recorded.clusters import ClusterKind, build_cluster
from evaluation.recorded.traces import TRACES, load_trace
from evaluation.stuck.clusters import REQUESTED, draw_stuck
from policies.model.loading import load
from policies.model.policy import Policy
from policies.model.presets import DEFAULT_PRESET
from policies.values.plans import PlanPhase
from policies.values.signals import Floats
from simulator.estimate.history import ClusterHistory
from simulator.kube.store import StoreChange
from simulator.kube.writes import Writer
from sources.kube.custom_resources import decode_plan

_SEEDS: Final = {"room to surge": 12, "no room to surge": 4, "recorded": 3}  # by kind of cluster
_ARMS: Final = ("single moves", "relief")
_VARIANTS: Final = (("stock", "none"), *product(_ARMS, ("extender", "webhook")))
_DRAWN_SLOTS: Final = 3  # of five minutes
_RECORDED_SLOTS: Final = 12
_RECORDED: Final = ClusterKind(nodes=6, pods_per_node=10, requested=REQUESTED, peak=0.85)


def policy_of(arm: str, layout: str) -> Policy:
    """Return the preset as an arm other than stock has it."""
    changes = {"plan": {"relief": arm == "relief"}, "steering": {"by": layout}}
    return load(yaml.safe_dump({"preset": DEFAULT_PRESET, **changes}), file=arm).policy


@dataclass
class _Overloads(services.RecordedDemand):
    """Notes each minute the share of nodes whose pods demand more than they have, and counts moves and plans."""

    shares: list[float] = field(default_factory=list)
    moves: set[str] = field(default_factory=set)
    plans: set[str] = field(default_factory=set)

    def react(self, change: StoreChange, writer: Writer) -> None:  # noqa: ARG002  # as the base class
        kind = change.kind.plural
        if kind == "evictionrecords":
            self.moves.add(change.now["metadata"]["uid"])
        elif kind == "placementplans" and decode_plan(change.now).phase is PlanPhase.COMPLETED:
            self.plans.add(change.now["metadata"]["uid"])

    def sample(self, demand: Floats, now: float) -> None:  # noqa: ARG002  # as the base class
        self.shares.append(float((demand > 1).mean()))


def _history(cluster: str, seed: int) -> ClusterHistory:
    if cluster != "recorded":
        return draw_stuck(seed, room_to_surge=cluster == "room to surge", slots=_DRAWN_SLOTS)
    trace = load_trace([*TRACES][seed % len(TRACES)])
    return services.busiest_hours(build_cluster(trace, _RECORDED, seed=seed), slots=_RECORDED_SLOTS)


def measure(run: ExperimentRun) -> Figures:
    """Play a kind of `cluster` in one `arm` and `layout`. Times are percentages."""
    arm = str(run.settings["arm"])
    policy = None if arm == "stock" else policy_of(arm, str(run.settings["layout"]))
    loads = _Overloads()
    figures = services.play(_history(str(run.settings["cluster"]), run.seed), policy, seed=run.seed, loads=loads)
    return {
        "overloaded_node_time": 100 * fmean(loads.shares),
        "hot_pod_time": figures["hot_pod_time"],
        "pending_pod_time": figures["pending_pod_time"],
        "ended": float(loads.shares[-1] == 0),
        "moves": len(loads.moves),
        "plans": len(loads.plans),
    }


_EXPERIMENT: Final = Experiment(
    name="stuck",
    runs=[
        ExperimentRun(settings={"cluster": cluster, "arm": arm, "layout": layout}, seed=seed, cost=4.0)
        for cluster, seeds in _SEEDS.items()
        for seed, (arm, layout) in product(range(seeds), _VARIANTS)
    ],
    measure=measure,
)


def _blocks(results: pages.ResultsByName) -> Mapping[str, str]:
    head = ["cluster", "arm", "layout", "ended", "node time above 100%, %", "beside single moves, points"]
    return {"stuck": pages.table([*head, "pod time above 90%, %", "moves"], _rows(results[_EXPERIMENT.name]))}


def _rows(results: ResultSet) -> Iterator[list[str]]:
    for cluster, (arm, layout) in product(_SEEDS, _VARIANTS):
        runs = results.where(cluster=cluster).whole()
        if own := runs.where(arm=arm, layout=layout):
            change = paired(own, runs.where(arm=_ARMS[0], layout=layout), "overloaded_node_time")
            yield [
                cluster,
                arm,
                layout,
                f"{sum(own.values('ended')):.0f} of {len(own)}",
                f"{mean_interval(own.values('overloaded_node_time')):.1f}",
                f"{change:+.1f}" if arm == "relief" else "",
                f"{mean_interval(own.values('hot_pod_time')):.1f}",
                f"{mean_interval(own.values('moves')):.1f}",
            ]


STUDY: Final = pages.Study(experiments=(_EXPERIMENT,), blocks=_blocks)

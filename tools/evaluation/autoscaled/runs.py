"""The experiments in autoscaled clusters, and their table."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import product
from statistics import fmean
from typing import Final, Literal

from evaluation import pages
from evaluation.autoscaled.playing import play
from evaluation.autoscaled.workloads import draw_workloads
from evaluation.experiments import Experiment, ExperimentRun, Figures, ResultSet
from evaluation.intervals import MeanInterval, mean_interval, paired_ratio
from evaluation.recorded.services import by_webhook, cpu_only, enforcing
from evaluation.recorded.strategies import RECOMMENDED, arm_policy, preset
from evaluation.recorded.tables import rounded
from evaluation.recorded.traces import SLOTS_PER_DAY, load_trace
from policies.model.policy import Policy
from policies.model.presets import DEFAULT_PRESET


@dataclass(frozen=True, slots=True, kw_only=True)
class Arm:
    """What runs beside Cluster Autoscaler. `margin` is that of Bayplan's consolidation; with None, there is no Bayplan.

    `packs` is about the extender if there is one, and else about kube-scheduler. `drains` is about the autoscaler.
    `headroom` is `buoyancy.filterBelow`. Without `whole_preset`, pods move only for load and for consolidation.
    """

    label: str
    whole_preset: bool = False
    margin: float | None = None
    packs: bool = True
    by_webhook: bool = False
    drains: Literal["held", "plain", "none"] = "held"
    headroom: float = 0.1
    peak_window: float = 3600.0


ARMS: Final = {
    "alone": Arm(label="autoscaler alone", packs=False),
    "packing": Arm(label="`MostAllocated`"),
    "consolidation": Arm(label="Bayplan", margin=0.0),
    "v2": Arm(label="`recommended-v2`", whole_preset=True, margin=0.0),
    "headroom-5": Arm(label="Bayplan, `filterBelow: 0.05`", margin=0.0, headroom=0.05),
    "webhook": Arm(label="Bayplan, layout `webhook`", margin=0.0, packs=False, by_webhook=True),
    "no-window": Arm(label="`peakWindow: 0s`", margin=0.0, peak_window=0.0),
    "defaults": Arm(label="the defaults: `margin: 10%`, `pack: false`", margin=0.1, packs=False),
    "not-held": Arm(label="drains not held", margin=0.0, drains="plain"),
    "no-drains": Arm(label="only empty nodes are removed", margin=0.0, drains="none"),
}
# A trace, and the share of its request that a typical workload without an autoscaler uses when it is busy.
CLUSTERS: Final = {"Google": ("google", 0.7), "Google, low requests": ("google", 1.0), "Bitbrains": ("bitbrains", 1.0)}
SEEDS: Final = range(5)
_VARIED_CLUSTER, _VARIED_SEED = "Google, low requests", 0  # the run in which other settings are tried
PODS: Final = 450
_STEP: Final = 60.0  # `signals.step`; the preset's 15 s would make a run three times as slow
_PAST_DAYS, _DAYS = 1, 2


def policy_of(arm: Arm) -> Policy | None:
    """Return an arm's policy as it enforces there, or None if the arm has no Bayplan."""
    if arm.margin is None:
        return None
    policy = enforcing(cpu_only(preset(DEFAULT_PRESET) if arm.whole_preset else arm_policy(RECOMMENDED)))
    consolidation = policy.plan.consolidation.model_copy(
        update={"mode": "enforce", "margin": arm.margin, "pack": arm.packs, "peak_window": arm.peak_window}
    )
    thresholds = {"filter_below": arm.headroom, "clear_above": min(arm.headroom, policy.buoyancy.clear_above)}
    changes = {
        "buoyancy": policy.buoyancy.model_copy(update=thresholds),
        "signals": policy.signals.model_copy(update={"step": _STEP, "stale_after": 2 * _STEP}),
        "plan": policy.plan.model_copy(update={"consolidation": consolidation}),
        "drains": policy.drains.model_copy(update={"enabled": arm.drains == "held"}),
    }
    return (by_webhook(policy) if arm.by_webhook else policy).model_copy(update=changes)


def _measure(run: ExperimentRun) -> Figures:
    (trace, use), arm = CLUSTERS[str(run.settings["cluster"])], ARMS[str(run.settings["arm"])]
    workloads = draw_workloads(load_trace(trace), pods=PODS, days=_PAST_DAYS + _DAYS, use=use, seed=run.seed)
    past, slots = _PAST_DAYS * SLOTS_PER_DAY, _DAYS * SLOTS_PER_DAY
    packs, drains = arm.packs and arm.margin is None, arm.drains != "none"
    return play(workloads, policy_of(arm), past=past, slots=slots, seed=run.seed, packs=packs, drains=drains)


def _experiment(
    name: str, arms: Sequence[str], *, cost: float, clusters: Iterable[str] = CLUSTERS, seeds: Iterable[int] = SEEDS
) -> Experiment:
    runs = [
        ExperimentRun(settings={"cluster": cluster, "arm": arm}, seed=seed, cost=cost)
        for seed, arm, cluster in product(seeds, arms, clusters)
    ]
    return Experiment(name=name, runs=runs, measure=_measure)


_COMPARED: Final = (
    _experiment("autoscaled-alone", ["alone", "packing"], cost=40),
    _experiment("autoscaled-bayplan", ["consolidation"], cost=300),
    # With ample requests, headroom hardly limits the packing.
    _experiment("autoscaled-headroom", ["headroom-5"], cost=300, clusters=["Google, low requests", "Bitbrains"]),
)
_V2: Final = _experiment("autoscaled-v2", ["v2"], cost=300, seeds=SEEDS[:3])
_WEBHOOK: Final = _experiment("autoscaled-webhook", ["webhook"], cost=300, seeds=SEEDS[:3])
_SETTINGS: Final = ["no-window", "defaults", "not-held", "no-drains"]
EXPERIMENTS: Final = (
    *_COMPARED,
    _V2,
    _WEBHOOK,
    _experiment("autoscaled-settings", _SETTINGS, cost=300, clusters=[_VARIED_CLUSTER], seeds=[_VARIED_SEED]),
)


_SUMMARY_ARMS: Final = {"alone": "autoscaler alone", "packing": "with `MostAllocated`", "v2": "with Bayplan"}


def blocks(results: pages.ResultsByName) -> Mapping[str, str]:
    """Return the comparisons, the layout `webhook`, and other settings. The rows of a table share their seeds."""
    parts = [results[experiment.name] for experiment in _COMPARED]
    compared = ResultSet([one for part in parts for one in part], [run for part in parts for run in part.remaining])
    every = [one for experiment in EXPERIMENTS for one in results[experiment.name]]

    def on_seeds_of(experiment: Experiment) -> ResultSet:
        seeds = {one.run.seed for one in results[experiment.name].whole()}
        return ResultSet([one for one in every if one.run.seed in seeds])

    varied = ResultSet([one for one in every if one.run.seed == _VARIED_SEED]).where(cluster=_VARIED_CLUSTER)
    head = ["", "", "node-hours", "% of `MostAllocated`", "time on overloaded nodes, %", "downtime, s", "moves"]
    head += ["nodes removed (added again)", "Pending, pod-minutes"]
    settings = _rows(varied, ["alone", "consolidation", *_SETTINGS])
    shipped = on_seeds_of(_V2)
    return {
        "fewer-nodes": pages.table(["", *_SUMMARY_ARMS.values()], _summary(shipped)),
        "nodes-saved": pages.span([*_savings(shipped)], ".0f") + "%",
        "autoscaled": pages.table(head, _rows(compared.whole(), ARMS)),
        "autoscaled-v2": pages.table(head, _rows(shipped, _SUMMARY_ARMS)),
        "autoscaled-webhook": pages.table(head, _rows(on_seeds_of(_WEBHOOK), ["alone", "consolidation", "webhook"])),
        "autoscaled-settings": pages.table(head[1:], (row[1:] for row in settings)),
    }


def _summary(results: ResultSet) -> Iterator[list[str]]:
    """Yield a row for each figure, with its mean over all clusters in each arm."""
    if not results:
        return
    by_arm = [_means(results.where(arm=arm)) for arm in _SUMMARY_ARMS]
    for heading in by_arm[0]:
        yield [heading, *(means[heading] for means in by_arm)]


def _means(runs: ResultSet) -> dict[str, str]:
    def mean(*figures: str) -> float:
        return sum(mean_interval(runs.values(figure)).mean for figure in figures)

    return {
        "node-hours": f"{mean('node_hours'):.0f}",
        "time on overloaded nodes, %": f"{mean('hot_pod_time'):.1f}",
        "downtime, s": f"{mean('autoscaler_gap_seconds', 'bayplan_gap_seconds'):.0f}",
        "pods moved": f"{mean('autoscaler_moves', 'bayplan_moves'):.0f}",
        "Pending, pod-minutes": f"{mean('pending_pod_seconds') / 60:.0f}",
    }


def _savings(results: ResultSet) -> Iterator[float]:
    """Yield for each cluster the percentage of the autoscaler's node-hours that the shipped preset saves."""
    for cluster in CLUSTERS:
        runs = results.where(cluster=cluster)
        ratio = paired_ratio(runs.where(arm="v2"), runs.where(arm="alone"), "node_hours")
        if ratio.count:
            yield 100 * (1 - ratio.mean)


def _rows(results: ResultSet, arms: Iterable[str]) -> Iterator[Sequence[str]]:
    for cluster in CLUSTERS:
        found = [(ARMS[name], runs) for name in arms if (runs := results.where(cluster=cluster, arm=name))]
        for at, (arm, runs) in enumerate(found):
            yield ["" if at else cluster, arm.label, *_cells(runs, results.where(cluster=cluster, arm="packing"))]


def _cells(runs: ResultSet, packed: ResultSet) -> list[str]:
    mean = {name: fmean(runs.values(name)) for name in runs.finished[0].figures}
    ratio = paired_ratio(runs, packed, "node_hours")
    return [
        f"{mean['node_hours']:.0f}",
        "" if runs == packed else f"{MeanInterval(100 * ratio.mean, 100 * ratio.margin, ratio.count):.1f}",
        rounded(mean["hot_pod_time"]),
        f"{mean['autoscaler_gap_seconds']:.0f} + {mean['bayplan_gap_seconds']:.0f}",
        f"{mean['autoscaler_moves']:.0f} + {mean['bayplan_moves']:.0f}",
        f"{mean['nodes_removed']:.0f} ({mean['bought_again']:.0f})",
        f"{mean['pending_pod_seconds'] / 60:.0f}",
    ]


STUDY: Final = pages.Study(experiments=EXPERIMENTS, blocks=blocks)

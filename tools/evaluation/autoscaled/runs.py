"""The experiments in autoscaled clusters, and their table."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import product
from statistics import fmean
from typing import Final

from evaluation import pages
from evaluation.autoscaled.playing import play
from evaluation.autoscaled.workloads import draw_workloads
from evaluation.experiments import Experiment, ExperimentRun, Figures, ResultSet
from evaluation.recorded.services import cpu_only, enforcing
from evaluation.recorded.strategies import RECOMMENDED, preset
from evaluation.recorded.tables import rounded
from evaluation.recorded.traces import SLOTS_PER_DAY, load_trace
from policies.model.policy import Policy


@dataclass(frozen=True, slots=True, kw_only=True)
class Arm:
    """What runs beside Cluster Autoscaler. `consolidation` is Bayplan's mode for it; with None, there is no Bayplan."""

    label: str
    consolidation: str | None = None
    packs: bool = False
    drains: bool = True


ARMS: Final = {
    "alone": Arm(label="autoscaler alone"),
    "consolidation": Arm(label="consolidation", consolidation="enforce"),
    "no-drains": Arm(label="consolidation, no drains", consolidation="enforce", drains=False),
    "packing": Arm(label="`MostAllocated`", packs=True),
}
# A trace, and the share of its request that a typical workload without an autoscaler uses when it is busy.
CLUSTERS: Final = {"Google": ("google", 0.7), "Google, low requests": ("google", 1.0), "Bitbrains": ("bitbrains", 1.0)}
SEEDS: Final = range(1)
PODS: Final = 450
_STEP: Final = 60.0  # `signals.step`; the preset's 15 s would make a run three times as slow
_PAST_DAYS, _DAYS = 1, 2


def policy_of(arm: Arm) -> Policy | None:
    """Return the preset `recommended` as it enforces in an arm, or None if the arm has no Bayplan."""
    if arm.consolidation is None:
        return None
    policy = enforcing(cpu_only(preset(RECOMMENDED)))
    consolidation = policy.plan.consolidation.model_copy(update={"mode": arm.consolidation})
    changes = {
        "signals": policy.signals.model_copy(update={"step": _STEP, "stale_after": 2 * _STEP}),
        "plan": policy.plan.model_copy(update={"consolidation": consolidation}),
    }
    return policy.model_copy(update=changes)


def _measure(run: ExperimentRun) -> Figures:
    (trace, use), arm = CLUSTERS[str(run.settings["cluster"])], ARMS[str(run.settings["arm"])]
    workloads = draw_workloads(load_trace(trace), pods=PODS, days=_PAST_DAYS + _DAYS, use=use, seed=run.seed)
    past, slots = _PAST_DAYS * SLOTS_PER_DAY, _DAYS * SLOTS_PER_DAY
    return play(workloads, policy_of(arm), past=past, slots=slots, seed=run.seed, packs=arm.packs, drains=arm.drains)


def _experiment(name: str, *, with_bayplan: bool, cost: float) -> Experiment:
    runs = [
        ExperimentRun(settings={"cluster": cluster, "arm": arm}, seed=seed, cost=cost)
        for seed, arm, cluster in product(SEEDS, ARMS, CLUSTERS)
        if (ARMS[arm].consolidation is not None) == with_bayplan
    ]
    return Experiment(name=name, runs=runs, measure=_measure)


EXPERIMENTS: Final = (
    _experiment("autoscaled-alone", with_bayplan=False, cost=40),
    _experiment("autoscaled-bayplan", with_bayplan=True, cost=250),
)


def blocks(results: pages.ResultsByName) -> Mapping[str, str]:
    """Return the table. With several seeds, it has their means."""
    finished = ResultSet([one for experiment in EXPERIMENTS for one in results[experiment.name].whole()])
    head = ["", "", "node-hours", "moves", "nodes removed (bought again)", "no Ready replica, s"]
    head += ["Pending, pod-minutes", "hot pod time, %"]
    return {"autoscaled": pages.table(head, _rows(finished))}


def _rows(results: ResultSet) -> Iterator[Sequence[str]]:
    for cluster in CLUSTERS:
        found = [(arm, runs) for name, arm in ARMS.items() if (runs := results.where(cluster=cluster, arm=name))]
        for at, (arm, runs) in enumerate(found):
            yield ["" if at else cluster, arm.label, *_cells(runs)]


def _cells(runs: ResultSet) -> list[str]:
    mean = {name: fmean(runs.values(name)) for name in runs.finished[0].figures}
    return [
        f"{mean['node_hours']:.0f}",
        f"{mean['autoscaler_moves']:.0f} + {mean['bayplan_moves']:.0f}",
        f"{mean['nodes_removed']:.0f} ({mean['bought_again']:.0f})",
        f"{mean['autoscaler_gap_seconds']:.0f} + {mean['bayplan_gap_seconds']:.0f}",
        f"{mean['pending_pod_seconds'] / 60:.0f}",
        rounded(mean["hot_pod_time"]),
    ]


STUDY: Final = pages.Study(experiments=EXPERIMENTS, blocks=blocks)

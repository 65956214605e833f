"""The experiments on recorded load.

Those whose names end in `-rule` depend on the rule `expectedOverload`. The others stay valid when that changes.
"""

from collections.abc import Iterable, Mapping, Sequence
from itertools import product
from typing import Final

from evaluation.experiments import Experiment, ExperimentRun, Figures
from evaluation.recorded import services
from evaluation.recorded.clusters import KINDS, build_cluster
from evaluation.recorded.judging import judge
from evaluation.recorded.strategies import (
    BASELINE,
    CLAIRVOYANT,
    CURVE,
    ONLY_ON,
    PEERS,
    RECOMMENDED,
    STOCK,
    STRATEGIES,
    arm_policy,
)
from evaluation.recorded.traces import SLOTS_PER_DAY, TRACES, load_trace
from policies.model.policy import Policy
from simulator.estimate.history import ClusterHistory

MAIN: Final = "50 nodes"
# Other kinds of cluster, and what that rule is compared with there.
OTHER_KINDS: Final = {
    "20 nodes": BASELINE,
    "peak 88%": BASELINE,
    "mean 70%": BASELINE,
    "ordinary replicas": STOCK,
    "right requests": STOCK,
}
SEEDS: Final = range(10)
# What the shipped services play: a kind of cluster, and how many of its busiest hours. Elsewhere 0 hours mean all.
DAYS: Final = (("16 nodes", 24), ("16 nodes, ordinary replicas", 6), (MAIN, 2))
WEBHOOK: Final = "webhook"  # the arm `RECOMMENDED`, steered by the webhook
_SECONDS_PER_HOUR: Final = 5.0  # of processor time, with the services


def _history(run: ExperimentRun) -> ClusterHistory:
    settings = run.settings
    history = build_cluster(load_trace(str(settings["trace"])), KINDS[str(settings["cluster"])], seed=run.seed)
    hours = int(settings["hours"])
    return services.busiest_hours(history, slots=hours * SLOTS_PER_DAY // 24) if hours else history


def _measure_model(run: ExperimentRun) -> Figures:
    found = judge(_history(run), STRATEGIES[str(run.settings["strategy"])](), seed=run.seed)
    shares = {
        "hot_pod_time": found.hot_pod_time,
        "excess": found.excess,
        "moves": found.moves_per_pod_day,
        "landed": found.landed,
        "in_vain": found.in_vain,
    }
    return {name: None if share is None else 100 * share for name, share in shares.items()}


def policy_of(name: str, cluster: str) -> Policy:
    """Return what the shipped services run in a kind of cluster: all resources in the main one."""
    if name == WEBHOOK:
        return services.by_webhook(policy_of(RECOMMENDED, cluster))
    return arm_policy(name) if cluster == MAIN else services.cpu_only(arm_policy(name))


def _measure_services(run: ExperimentRun) -> Figures:
    name, cluster = str(run.settings["strategy"]), str(run.settings["cluster"])
    return services.play(_history(run), None if name == STOCK else policy_of(name, cluster), seed=run.seed)


def _runs(
    clusters: Iterable[tuple[str, int]], strategies: Iterable[str], seeds: Iterable[int], *, hour_cost: float = 0.0
) -> list[ExperimentRun]:
    return [
        ExperimentRun(
            settings={"cluster": cluster, "hours": hours, "trace": trace, "strategy": strategy},
            seed=seed,
            cost=1.0 + hours * hour_cost,
        )
        for seed, (cluster, hours), trace, strategy in product(seeds, clusters, TRACES, strategies)
        if ONLY_ON.get(strategy, trace) == trace
    ]


def _model(name: str, *, main: Sequence[str], others: Mapping[str, str], days: Sequence[str]) -> Experiment:
    runs = [
        *_runs([(MAIN, 0)], main, SEEDS),
        *(run for kind, strategy in others.items() for run in _runs([(kind, 0)], [strategy], SEEDS)),
        *_runs(DAYS, days, SEEDS[:1]),
    ]
    return Experiment(name=name, runs=sorted(runs, key=lambda run: run.seed), measure=_measure_model)


def _services(name: str, strategies: Sequence[str]) -> Experiment:
    runs = _runs(DAYS, strategies, SEEDS[:1], hour_cost=_SECONDS_PER_HOUR)
    # With ordinary replica counts, the baseline is stock.
    runs = [run for run in runs if not (KINDS[str(run.settings["cluster"])].ordinary and BASELINE in run.key)]
    return Experiment(name=name, runs=runs, measure=_measure_services)


_UNCHANGING: Final = (STOCK, BASELINE, *PEERS)
EXPERIMENTS: Final = (
    _model("recorded-model", main=_UNCHANGING, others=OTHER_KINDS, days=_UNCHANGING),
    _model(
        "recorded-model-rule",
        main=(*CURVE, CLAIRVOYANT),
        others=dict.fromkeys(OTHER_KINDS, RECOMMENDED),
        days=(RECOMMENDED, CLAIRVOYANT),
    ),
    _services("recorded-services", (STOCK, BASELINE)),
    _services("recorded-services-rule", (RECOMMENDED,)),
    Experiment(
        name="recorded-steering-rule",
        runs=_runs(DAYS[1:2], (STOCK, RECOMMENDED, WEBHOOK), SEEDS[:3], hour_cost=_SECONDS_PER_HOUR),
        measure=_measure_services,
    ),
)

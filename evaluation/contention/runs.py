"""The experiments of parts B and C: which variants run in which scenario, each with 20 seeds."""

import logging
from collections.abc import Iterable
from typing import Final

from evaluation.contention import scenarios
from evaluation.contention.variants import BALANCERS, SOFT_LIMITS, SWEEP, VARIANTS, WINDOWS, soft_limit
from evaluation.experiments import Experiment, ExperimentRun, Figures

SEEDS: Final = range(1, 21)
SIZES: Final = (1, 8, 32, 100)
_SCENARIOS: Final = {"overload": scenarios.overload, "turnover": scenarios.turnover, "steady": scenarios.steady}
_WINDOWS: Final = [*map(soft_limit, WINDOWS)]
# Grouped by cost, so that the cheap variants have all their seeds on large clusters before the others begin.
GROUPS: Final = {
    "buoyancy": ["stock", "buoyancy", "defaults"],
    "windows": [*_WINDOWS, "both"],
    "thresholds": [name for name in SOFT_LIMITS if name not in _WINDOWS],
    "plans": ["both + waiting", "both + waiting + plans"],
}


def measure(run: ExperimentRun) -> Figures:
    """Play one run."""
    scenario = _SCENARIOS[str(run.settings["scenario"])](int(run.settings["nodes"]))
    logging.disable(logging.WARNING)  # every run of the paper's preset warns of its missing guards
    try:
        return scenarios.ScenarioPlayback(scenario, VARIANTS[str(run.settings["variant"])], run.seed).run()
    finally:
        logging.disable(logging.NOTSET)


def _cost(name: str, nodes: int) -> float:
    """Estimate processor seconds. Every eviction lists the ledger, so evicting without limits costs quadratic time."""
    variant = VARIANTS[name]
    if variant.preset is None:
        return 0.03 * nodes
    if variant.preset != "paper" or name == "buoyancy":
        return 1 + 0.1 * nodes
    return (0.5 + 0.15 * nodes + 0.008 * nodes**2) * (2 if variant.patience else 1)


def _experiment(name: str, scenario: str, nodes: int, variants: Iterable[str], *, optional: bool = False) -> Experiment:
    costs = {variant: _cost(variant, nodes) for variant in variants}
    runs = [
        ExperimentRun(settings={"scenario": scenario, "nodes": nodes, "variant": variant}, seed=seed, cost=cost)
        for seed in SEEDS
        for variant, cost in costs.items()
    ]
    return Experiment(name=name, runs=runs, measure=measure, optional=optional)


def _overload(*sizes: int, optional: bool = False) -> list[Experiment]:
    return [
        _experiment(f"limits-{nodes}-{group}", "overload", nodes, variants, optional=optional and group != "buoyancy")
        for nodes in sizes
        for group, variants in GROUPS.items()
        if (nodes, group) != (1, "plans")  # a plan moves pods between nodes
    ]


EXPERIMENTS: Final = (
    *_overload(1, 8),
    _experiment(
        "balancers", "turnover", 16, ["stock", *BALANCERS, "extender alone", "defaults", "defaults + pinning", "oracle"]
    ),
    _experiment("balancers-paper", "turnover", 16, ["both"]),
    _experiment("sensitivity", "turnover", 8, ["stock", "defaults", *SWEEP]),
    _experiment(
        "relief", "steady", 8, ["stock", "defaults", "defaults + relief", "long window", "long window + relief"]
    ),
    *_overload(32, 100, optional=True),
)

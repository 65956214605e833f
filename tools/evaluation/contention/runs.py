"""The experiments of parts B and C: which variants run in which scenario, each with 20 seeds."""

import logging
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import asdict
from typing import Final

from evaluation.contention import scenarios
from evaluation.contention.upstream import UPSTREAM
from evaluation.contention.variants import BALANCERS, SOFT_LIMITS, SWEEP, VARIANTS, WINDOWS, soft_limit
from evaluation.experiments import Experiment, ExperimentRun, Figures
from evaluation.placement.runs import PlacementVariant, policy_of
from simulator.traces.files import generate_trace
from simulator.traces.generator import Shape
from simulator.traces.playback import TracePlayback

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
    with _without_warnings():
        return scenarios.ScenarioPlayback(scenario, VARIANTS[str(run.settings["variant"])], run.seed).run()


def measure_hold(run: ExperimentRun) -> Figures:
    """Play the first ten minutes of a trace of part A with one value of `plan.hold`."""
    trace = generate_trace(Shape(nodes=16, tiers=1, gap=4), run.seed).model_copy(update={"seconds": 600.0})
    policy = policy_of("periodic", PlacementVariant(plan={"hold": run.settings["variant"]}))
    with _without_warnings():
        return asdict(TracePlayback(trace, policy).run())


@contextmanager
def _without_warnings() -> Iterator[None]:
    logging.disable(logging.WARNING)  # every run of a policy without guards would warn of that
    try:
        yield
    finally:
        logging.disable(logging.NOTSET)


def _cost(name: str, nodes: int) -> float:
    """Estimate processor seconds. Every eviction lists the ledger, so evicting without limits costs quadratic time."""
    variant = VARIANTS[name]
    if not variant.bayplan:
        return 0.03 * nodes
    if variant.guarded or name == "buoyancy":
        return 1 + 0.1 * nodes
    return (0.5 + 0.1 * nodes + 0.0007 * nodes**2) * (2 if variant.patience else 1)


def _experiment(name: str, scenario: str, nodes: int, variants: Iterable[str]) -> Experiment:
    costs = {variant: _cost(variant, nodes) for variant in variants}
    runs = [
        ExperimentRun(settings={"scenario": scenario, "nodes": nodes, "variant": variant}, seed=seed, cost=cost)
        for seed in SEEDS
        for variant, cost in costs.items()
    ]
    return Experiment(name=name, runs=runs, measure=measure)


def _overload(*sizes: int) -> list[Experiment]:
    return [
        _experiment(f"limits-{nodes}-{group}", "overload", nodes, variants)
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
    Experiment(
        name="hold",
        runs=[
            ExperimentRun(settings={"variant": hold}, seed=seed, cost=15)
            for seed in SEEDS
            for hold in ("reservations", "all")
        ],
        measure=measure_hold,
    ),
    UPSTREAM,
    *_overload(32),
    _experiment("limits-32-extender", "overload", 32, ["extender alone"]),
    *_overload(100),
)

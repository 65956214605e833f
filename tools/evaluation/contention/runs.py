"""The second paper's experiments: which variants run in which scenario, and with how many seeds."""

import logging
from collections.abc import Collection
from typing import Final

from evaluation.contention import scenarios
from evaluation.contention.variants import PROTECTING, SOFT_LIMITS, VARIANTS
from evaluation.experiments import Experiment, ExperimentRun, Figures

_SCENARIOS: Final = {"overload": scenarios.overload, "room": scenarios.with_room}
_IN_CLUSTERS: Final = ("stock", "buoyancy", "oracle", "shipped", PROTECTING)


def measure(run: ExperimentRun) -> Figures:
    """Play one run."""
    scenario = _SCENARIOS[str(run.settings["scenario"])](int(run.settings["nodes"]))
    logging.disable(logging.WARNING)  # every run of a policy without safety checks would warn of that
    try:
        return scenarios.ScenarioPlayback(scenario, VARIANTS[str(run.settings["variant"])], run.seed).run()
    finally:
        logging.disable(logging.NOTSET)


def _experiment(
    name: str, scenario: str, variants: Collection[str], *, nodes: int, seeds: int, more_seeds: int = 0
) -> Experiment:
    """Return an experiment. The gain with counters is small beside the noise, so it may get `more_seeds`."""
    node_hours = nodes * _SCENARIOS[scenario](nodes).seconds / 3600
    runs = [
        ExperimentRun(
            settings={"scenario": scenario, "nodes": nodes, "variant": variant},
            seed=seed,
            cost=node_hours * (3.0 if VARIANTS[variant].bayplan else 0.2),  # processor seconds
        )
        for seed in range(1, seeds + more_seeds + 1)
        for variant in (variants if seed <= seeds else ("stock", PROTECTING))
    ]
    return Experiment(name=name, runs=runs, measure=measure)


EXPERIMENTS: Final = (
    _experiment("overload-1", "overload", ("stock", "buoyancy", *SOFT_LIMITS), nodes=1, seeds=20),
    _experiment("windows-8", "overload", SOFT_LIMITS, nodes=8, seeds=8),
    _experiment("overload-8", "overload", _IN_CLUSTERS, nodes=8, seeds=20, more_seeds=430),
    _experiment("overload-100", "overload", _IN_CLUSTERS, nodes=100, seeds=4, more_seeds=4),
    _experiment("room-8", "room", ("stock", "buoyancy", "oracle", PROTECTING), nodes=8, seeds=20),
    _experiment("room-100", "room", ("stock", "oracle", PROTECTING), nodes=100, seeds=3),
)

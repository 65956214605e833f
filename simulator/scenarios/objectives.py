"""Finds the objectives in a scenario's annotations that Bayplan cannot read. They are no error, as in a cluster."""

from collections.abc import Iterator, Mapping

from policies.model.objectives import parse_objective
from policies.values.pods import LATENCY
from policies.values.stray_objectives import describe_stray_objective, explain_stray_objective
from simulator.scenarios.model import ScenarioSpec


def describe_unreadable_objectives(scenario: ScenarioSpec) -> Iterator[str]:
    """Yield a warning for each workload with such an objective."""
    for workload in scenario.workloads:
        if problem := _find_problem(workload.annotations):
            yield f"{workload.namespace}/{workload.name}: {problem}"


def _find_problem(annotations: Mapping[str, str]) -> str | None:
    if LATENCY not in annotations:
        stray = describe_stray_objective(annotations=annotations, labels={})
        return stray and explain_stray_objective(stray)
    try:
        parse_objective(annotations[LATENCY])
    except ValueError as error:
        return f"invalid annotation {LATENCY}: {error}"
    return None

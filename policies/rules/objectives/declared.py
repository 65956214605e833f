"""The objectives that each workload has, whether or not they are measured."""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from policies.objectives.evaluation import Objective, slo_matcher
from policies.objectives.latency_objectives import replicas_by_workload
from policies.rules.analysis import SignalAnalysis
from policies.rules.objectives.workload_kinds import service_namer
from policies.values.tolerances import NO_TOLERANCES, Tolerances


@dataclass(frozen=True, slots=True)
class DeclaredObjective:
    """A workload's objectives in words, such as `p99 <= 250ms`. `problem` says why some or all pods are not measured.

    They are `ignored` if the policy gives them no effect, as opposed to lacking data for now.
    """

    text: str
    problem: str = ""
    ignored: bool = False


def declared_objectives(seen: SignalAnalysis, known: Tolerances = NO_TOLERANCES) -> dict[str, DeclaredObjective]:
    """Return the objectives of each workload (`namespace/name`) that has any. Those `known` outlast their series."""
    by_workload = {
        name: [
            DeclaredObjective(
                str(annotated.latency or "invalid"),
                annotated.problem
                or seen.partly_measured.get(name)
                or seen.unmeasured.get(name, "" if annotated.pods else "it has no pod"),
                ignored=bool(annotated.problem),
            )
        ]
        for name, annotated in seen.workload_objectives.items()
    }
    for objective in seen.objectives:
        if objective.latency is None:
            for name, declared in _declared_by_slo(objective, seen, known):
                by_workload.setdefault(name, []).append(declared)
    return {
        name: DeclaredObjective(
            ", ".join(objective.text for objective in objectives),
            min((objective.problem for objective in objectives), key=bool),
            ignored=all(objective.ignored for objective in objectives),
        )
        for name, objectives in by_workload.items()
    }


def _declared_by_slo(
    objective: Objective, seen: SignalAnalysis, known: Tolerances
) -> Iterator[tuple[str, DeclaredObjective]]:
    """Yield an objective's workloads. An empty selector leaves it to the query to say which are meant."""
    slo = objective.slo
    text = objective.text
    name_of = service_namer(seen)
    measured = dict.fromkeys(name_of(subject.pods[0]) for subject in objective.subjects)
    declared = DeclaredObjective(
        text, "" if objective.verified else f"{slo.name} has no age query", ignored=not slo.age
    )
    yield from ((name, declared) for name in measured)
    lost = {
        name
        for name, service in known.services.items()
        if name not in measured and service.curve and text in service.objective.split(", ")
    }
    if (selects := slo.selector.compiled().requirements) or lost:
        reached = slo_matcher(slo, seen.policy)
        lacking = replace(declared, problem=f"{slo.name} has no series for it")
        for name, (_, newest) in replicas_by_workload(seen.cluster).items():
            if name not in measured and (selects or name in lost) and reached(newest):
                yield name, lacking

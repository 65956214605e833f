"""Finds the kind of workload behind each service, so that a Job or StatefulSet of the same name is not taken for it."""

from collections import defaultdict
from collections.abc import Callable, Iterable
from functools import partial

from policies.rules.analysis import SignalAnalysis
from policies.scope import kind_of, service_of, workload_of
from policies.values.pods import Pod
from policies.values.tolerances import Tolerances
from policies.values.workload_kinds import first_in_line


def kinds_of(services: Iterable[str], seen: SignalAnalysis, known: Tolerances) -> dict[str, str]:
    kinds = {**known.kinds, **_present_kinds(seen)}
    return {name: kinds[name] for name in services if name in kinds}


def service_namer(seen: SignalAnalysis) -> Callable[[Pod], str]:
    """Return `service_of` for the present objectives. It works before anything has been learned about them."""
    return partial(service_of, known=Tolerances(kinds=_present_kinds(seen)))


def _present_kinds(seen: SignalAnalysis) -> dict[str, str]:
    """Return which kind of workload has each plain `namespace/name`. An objective in one line comes before `slos`."""
    inputs = seen.objectives, seen.workload_objectives
    key = (_present_kinds, *map(id, inputs))
    if key not in seen.memo:
        declared = {name: objective.kind for name, objective in seen.workload_objectives.items() if objective.kind}
        seen.memo[key] = _kinds_in_slos(seen) | declared, inputs  # kept, so that no others can get their ids
    kinds: dict[str, str] = seen.memo[key][0]
    return kinds


def _kinds_in_slos(seen: SignalAnalysis) -> dict[str, str]:
    measured: defaultdict[str, set[str]] = defaultdict(set)
    for objective in seen.objectives:
        if objective.latency is not None:
            continue
        for subject in objective.subjects:
            pod = subject.pods[0]
            measured[workload_of(pod)].add(kind_of(pod))
    return {name: first_in_line(kinds) for name, kinds in measured.items()}

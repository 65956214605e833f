"""Finds how the services stand in this very cycle, for the report. No decision of the descheduler reads this.

What a service tolerates is learned only once in a rate window. Whether it misses its objective is news at once.
"""

from bisect import bisect_left
from collections.abc import Mapping
from dataclasses import replace
from typing import Final

import numpy as np

from policies.explain.higher_request import advise_request
from policies.explain.situation import OpenMiss
from policies.objectives.evaluation import soft_limit
from policies.objectives.slack import IndicatorSamples, evaluate_soft_limit
from policies.rules.analysis import SignalAnalysis, examines_misses_in
from policies.rules.objectives.declared import declared_objectives
from policies.rules.objectives.learning import describe_slowest
from policies.rules.objectives.replicas import Replica, replicas_by_service, without_cold_misses
from policies.rules.objectives.workload_kinds import kinds_of
from policies.values.tolerances import Service, Tolerances

_MOST_MISSES: Final = 50  # arbitrary; it keeps the report small
_MOST_NODES: Final = 5  # of one service
_STEPS_AHEAD: Final = 64  # more than the longest range of a latency takes


def with_present_states(seen: SignalAnalysis) -> Tolerances:
    """Return what has been learned, with each service's newest state."""
    known = seen.tolerances
    replicas = replicas_by_service(seen)
    # A list that failed looks like objectives that were removed.
    services = dict(known.services) if seen.cluster.unreadable else {}
    for name, declared in sorted(declared_objectives(seen, known).items()):
        learned = known.services.get(name)
        if learned is None or learned.objective != declared.text:
            learned = Service(objective=declared.text)
        own = replicas.get(name, ())
        missing = sum(replica.misses for replica in own)
        services[name] = replace(
            learned,
            worst=describe_slowest(own, without_cold_misses(own, learned)),
            measured=len(own),
            missing=missing,
            crowded=min(learned.crowded, missing),
            problem=declared.problem,
        )
    return replace(known, services=services, kinds=kinds_of(services, seen, known))


def find_open_misses(seen: SignalAnalysis, *, before: Mapping[str, OpenMiss]) -> dict[str, OpenMiss]:
    """Return the services that miss, with the most replicas first. A cycle that reads no pods keeps the advice."""
    missing = {
        name: misses
        for name, replicas in replicas_by_service(seen).items()
        if (misses := [replica for replica in replicas if replica.misses])
    }
    found = {}
    for name in sorted(missing, key=lambda name: (-len(missing[name]), name))[:_MOST_MISSES]:
        first = sorted(missing[name], key=lambda replica: (not replica.lasting, replica.slack))[:_MOST_NODES]
        request = before[name].request if name in before else None
        if first[0].lasting and examines_misses_in(seen, first[0].pod.namespace):
            request = advise_request(seen, missing[name], seen.cluster)
        nodes = tuple(dict.fromkeys(replica.node for replica in first))
        found[name] = OpenMiss(nodes=nodes, lasts_at=_lasts_at(seen, first[0]), request=request)
    return found


def _lasts_at(seen: SignalAnalysis, replica: Replica) -> float:
    """Return when a miss will have lasted long enough for a move, if its newest value stays. Otherwise return now."""
    objective = replica.objective
    samples = objective.samples
    if replica.lasting:
        return seen.cluster.now
    row = next(row for row, subject in enumerate(objective.subjects) if replica.pod in subject.pods)
    limit = soft_limit(objective.slo, consecutive=seen.policy.eviction.consecutive)

    def lasts_after(steps: int) -> bool:
        return bool(evaluate_soft_limit(_continued(samples, row, steps), limit).trouble[0])

    steps = bisect_left(range(_STEPS_AHEAD), True, key=lasts_after)  # the value that is searched
    return seen.cluster.now + (steps * samples.step if steps < _STEPS_AHEAD else 0.0)


def _continued(samples: IndicatorSamples, row: int, steps: int) -> IndicatorSamples:
    """Return one row of samples, whose newest value is repeated for some more steps."""
    ranges = None if samples.ranges is None else np.broadcast_to(samples.ranges, samples.values.shape)
    more = (0, 0), (0, steps)
    return IndicatorSamples(
        values=np.pad(samples.values[[row]], more, mode="edge"),
        times=np.append(samples.times, samples.times[-1] + samples.step * np.arange(1, steps + 1)),
        step=samples.step,
        since=samples.since[[row]],
        judged_from=samples.judged_from[[row]],
        ranges=None if ranges is None else np.pad(ranges[[row]], more, mode="edge"),
    )

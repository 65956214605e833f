"""Whether a node stays within the CPU use that its services, and the pod that moves there, tolerate."""

from collections.abc import Iterator
from typing import Final

import numpy as np

from policies.eviction.forecast import ClusterForecast
from policies.eviction.objective_effects import expected_cpu_use, limit_of, residents_of
from policies.eviction.verdict.intents import NO_HEADROOM, Intent
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Mask
from policies.scope import service_of
from policies.values.evictions import Candidate, Refusal, Scope
from policies.values.resources import CPU
from policies.values.signals import Floats
from policies.values.tolerances import MARGIN

_NEGLIGIBLE: Final = 0.005  # of a node
_CLEARLY_OVER: Final = 0.05


def intolerable_nodes(candidate: Candidate, intent: Intent, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    """Yield the nodes on which a single move would make a service miss its objective."""
    if (added := forecast.load_of(candidate).get(CPU)) is None:
        return
    after = expected_cpu_use(forecast) + added + MARGIN
    yield RejectedNodes("busier than this service tolerates", after > _own_limit(candidate, forecast))
    hurt = residents_of(forecast).rows[_hurt_residents(after, added, intent, forecast)]
    too_many = max(1, _cured_by(candidate, forecast)) if intent.for_load and len(hurt) else 1
    reason = "with a service that would not tolerate the load"
    yield RejectedNodes(reason, np.bincount(hurt, minlength=len(after)) >= too_many)


def _cured_by(candidate: Candidate, forecast: ClusterForecast) -> int:
    """Count the pods that a move brings within their limits, if its gain weighs them against those that it hurts."""
    source = forecast.occupancy.rows.row.get(candidate.node)
    if source is None or not forecast.context.policy.protects_services or candidate.gain is None:
        return 0
    residents = residents_of(forecast)
    use = expected_cpu_use(forecast)[source]
    over = np.flatnonzero((residents.rows == source) & (residents.limits < use + MARGIN))
    relieved = residents.limits[over] > use - candidate.scores.get(CPU, 0.0)
    return int(np.count_nonzero(relieved | (residents.uids[over] == candidate.pod.uid)))


def check_tolerated(
    candidate: Candidate, node: str, intent: Intent, forecast: ClusterForecast, *, shift: float, freed: float
) -> Refusal | None:
    """Judge one node for a plan. `shift` and `freed` are CPU use, as in `check_move`."""
    if (added := forecast.load_of(candidate).get(CPU)) is None:
        return None
    residents = residents_of(forecast)
    row = forecast.occupancy.rows.row[node]
    after = expected_cpu_use(forecast) + shift + added - freed
    hurt = [*residents.workloads[_hurt_residents(after, added - freed, intent, forecast) & (residents.rows == row)]]
    if after[row] > _own_limit(candidate, forecast):
        hurt.append(service_of(candidate.pod, forecast.context.tolerances))
    if not hurt:
        return None
    limit, name = min((forecast.context.tolerances.own_limit(name), name) for name in hurt)
    message = (
        f"{node}, the target of {candidate.pod}, would be at {after[row]:.0%} CPU, but {name} tolerates {limit:.0%}"
    )
    return Refusal(NO_HEADROOM, message, Scope.NODE)


def _own_limit(candidate: Candidate, forecast: ClusterForecast) -> float:
    """Return the use up to which a pod is well or, unless the move is its own cure, at least no worse off than now."""
    limit = limit_of(candidate, forecast)
    source = forecast.occupancy.rows.row.get(candidate.node)
    if source is None or (candidate.for_services and not candidate.sufferers):
        return limit
    return float(np.fmax(limit, expected_cpu_use(forecast)[source]))


def _hurt_residents(after: Floats, added: Floats, intent: Intent, forecast: ClusterForecast) -> Mask:
    """Return the residents that a move takes over their limit, or further over it.

    A move for load may do the latter, or a service that misses on every node would stop all relief.
    """
    residents = residents_of(forecast)
    hurt: Mask = (after[residents.rows] > residents.limits) & (added[residents.rows] > _NEGLIGIBLE)
    if intent.for_load:
        hurt &= expected_cpu_use(forecast)[residents.rows] <= residents.limits + _CLEARLY_OVER
    return hurt

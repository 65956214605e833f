"""The pods with a limit on each node of a forecast, and what a move is expected to do to their objectives."""

import math
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING, NamedTuple

import numpy as np
from numpy.typing import NDArray

from policies.scope import workload_of
from policies.scoring.overload import NodeLoads, expected_misses
from policies.values.evictions import Candidate
from policies.values.pods import Pod
from policies.values.resources import CPU
from policies.values.signals import Floats
from policies.values.tolerances import SHARED_UP_TO

if TYPE_CHECKING:
    from policies.eviction.forecast import ClusterForecast


class _Residents(NamedTuple):
    """One element for each pod with a limit: its UID, workload, node's row, and the limit that its neighbours keep."""

    uids: NDArray[np.object_]
    workloads: NDArray[np.object_]
    rows: NDArray[np.intp]
    limits: Floats


def residents_of(forecast: "ClusterForecast") -> _Residents:
    """Return the pods with a limit, once the moves that are chosen or in flight are complete."""
    return forecast.memo(_Residents, lambda: _find_residents(forecast))


def _find_residents(forecast: "ClusterForecast") -> _Residents:
    context, rows, known = forecast.context, forecast.occupancy.rows.row, forecast.context.tolerances

    def bound() -> list[tuple[Pod, str, str]]:
        named = ((pod, workload_of(pod), node) for node, pods in context.view.pods_on.items() if node for pod in pods)
        return [one for one in named if one[1] in known.services and not one[0].terminating]

    # The memo keeps the tolerances, so that no others can get their id.
    _, present = context.view.memo((_Residents, id(known)), lambda: (known, bound()))
    places = [one for one in present if forecast.stays(one[0])]
    places += [(pod, workload_of(pod), node) for pod, node, sign in forecast.shifted if sign > 0]
    places = [one for one in places if one[2] in rows and known.own_limit(one[1]) < math.inf]
    return _Residents(
        uids=np.array([pod.uid for pod, _, _ in places], object),
        workloads=np.array([workload for _, workload, _ in places], object),
        rows=np.array([rows[node] for _, _, node in places], np.intp),
        limits=np.maximum(SHARED_UP_TO, [known.own_limit(workload) for _, workload, _ in places]),
    )


def expected_cpu_use(forecast: "ClusterForecast") -> Floats:
    """Return each node's CPU use without pressure, after the moves that are chosen or in flight; NaN if unknown."""

    def compute() -> Floats:
        rows, table = forecast.occupancy.rows.row, forecast.context.samples.saturation
        scores = forecast.scores.get(CPU, np.full(len(rows), np.nan))
        if table is None:
            return scores
        pressure = np.append(np.nan_to_num(table.pressure[table.resources.index(CPU), :, -1]), 0.0)
        return np.asarray(np.maximum(0.0, scores - pressure[[table.row.get(name, -1) for name in rows]]))

    return forecast.memo(expected_cpu_use, compute)


@dataclass(frozen=True, eq=False)
class MissCosts:
    """The cost of missed objectives, in the unit of expected overload. `use` is a pod's row of scenarios, in cores."""

    forecast: "ClusterForecast"
    nodes: NodeLoads

    def relief(self, candidates: Sequence[Candidate], uses: Floats) -> Floats:
        """Return how far the cost on a node falls without each of these pods of it, their own included."""
        residents, row = residents_of(self.forecast), self.forecast.occupancy.rows.row[candidates[0].node]
        here = np.flatnonzero(residents.rows == row)
        stays = residents.uids[here] != np.array([one.pod.uid for one in candidates], object)[:, None]
        after = self._cost((self._load[row] - uses / self.nodes.capacity[row])[:, None, :], residents.limits[here])
        own = self._cost(self._load[row], np.array([*map(self._limit_at_source, candidates)]))
        return np.asarray(own + ((self._present[here] - after) * stays).sum(axis=1))

    def _limit_at_source(self, candidate: Candidate) -> float:
        """Return a pod's limit where it runs. One that misses there for another reason than load is over any."""
        if candidate.for_services and candidate.tolerated_use is None:
            return -math.inf
        return self.forecast.context.tolerances.own_limit(workload_of(candidate.pod))

    def added(self, candidate: Candidate, use: Floats) -> Floats:
        """Return how far the cost on each node rises with a pod, its own included."""
        residents, after = residents_of(self.forecast), self._load + use / self.nodes.capacity[:, None]
        rise = self._cost(after[residents.rows], residents.limits) - self._present
        own = self._cost(after, self.forecast.context.tolerances.own_limit(workload_of(candidate.pod)))
        return np.asarray(own + np.bincount(residents.rows, rise, len(after)))

    @cached_property
    def _load(self) -> Floats:
        """The nodes' scenarios without the part that stands for pressure, as limits are learned."""
        load = self.nodes.load
        return np.asarray(load + (expected_cpu_use(self.forecast) - load[:, 0])[:, None])

    @cached_property
    def _present(self) -> Floats:
        residents = residents_of(self.forecast)
        return self._cost(self._load[residents.rows], residents.limits)

    @cached_property
    def _per_pod(self) -> float:
        pods = self.nodes.pods
        return self.nodes.model.penalty / (1.0 if pods is None else max(1.0, float(pods.mean())))

    def _cost(self, load: Floats, limits: Floats | float) -> Floats:
        return self._per_pod * expected_misses(load, limits, self.nodes.model)

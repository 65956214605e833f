"""The pods with a limit on each node of a forecast, and what a move is expected to do to their objectives."""

import math
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import chain, repeat
from typing import TYPE_CHECKING, NamedTuple

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.expected_overload import NodeLoads, expected_misses
from policies.scope import kind_of, live_workload, service_of
from policies.values.evictions import Candidate
from policies.values.index import occupied_node
from policies.values.indexer import summarise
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


def residents_of(forecast: ClusterForecast) -> _Residents:
    """Return the pods with a limit, once the moves that are chosen or in flight are complete."""
    return forecast.memo(_Residents, lambda: _find_residents(forecast))


def _find_residents(forecast: ClusterForecast) -> _Residents:
    known = forecast.context.tolerances
    rows = forecast.occupancy.rows.row
    inputs = forecast.context.cluster.pods, known
    present = forecast.occupancy.rows.last(_Residents, inputs, lambda: _present_residents(forecast))
    leaving = forecast.departing | forecast.occupancy.leaving
    stays = ~np.fromiter(map(leaving.__contains__, present.uids.tolist()), np.bool_)
    coming = [
        (pod.uid, service_of(pod, known), rows[node])
        for pod, node, sign in forecast.shifted
        if sign > 0 and node in rows
    ]
    coming = [(uid, name, row) for uid, name, row in coming if known.own_limit(name) < math.inf]
    coming_limits = [known.own_limit(name) for _, name, _ in coming]
    return _Residents(
        uids=np.append(present.uids[stays], np.array([uid for uid, _, _ in coming], object)),
        workloads=np.append(present.workloads[stays], np.array([name for _, name, _ in coming], object)),
        rows=np.append(present.rows[stays], np.array([row for _, _, row in coming], np.intp)),
        limits=np.maximum(SHARED_UP_TO, np.append(present.limits[stays], coming_limits)),
    )


def _present_residents(forecast: ClusterForecast) -> _Residents:
    known = forecast.context.tolerances
    rows = forecast.occupancy.rows.row
    by_name = summarise(forecast.context.cluster.pods, live_workload, _nodes_by_kind_and_uid, only=known.services)
    places: dict[str, dict[str, str]] = {}
    for workload, by_kind in by_name.items():
        for kind, nodes_by_uid in by_kind.items():
            name = known.name_of(workload, kind)
            places[name] = places[name] | nodes_by_uid if name in places else nodes_by_uid
    names = [name for name in known.services if name in places and known.own_limit(name) < math.inf]
    counts = [len(places[name]) for name in names]
    nodes = chain.from_iterable(places[name].values() for name in names)
    at = np.fromiter(map(rows.get, nodes, repeat(-1)), np.intp)
    return _Residents(
        uids=np.array([*chain.from_iterable(places[name] for name in names)], object)[at >= 0],
        workloads=np.repeat(np.array(names, object), counts)[at >= 0],
        rows=at[at >= 0],
        limits=np.repeat([known.own_limit(name) for name in names], counts)[at >= 0],
    )


def _nodes_by_kind_and_uid(pods: Collection[Pod]) -> dict[str, dict[str, str]]:
    found: dict[str, dict[str, str]] = {}
    for pod in pods:
        if not pod.terminating and pod.detached is None and (node := occupied_node(pod)):
            found.setdefault(kind_of(pod), {})[pod.uid] = node
    return found


def limit_of(candidate: Candidate, forecast: ClusterForecast) -> float:
    """Return the CPU use up to which a node suits a pod that moves. A trial brings a limit of its own."""
    if candidate.is_trial and not candidate.sufferers and candidate.tolerated_use is not None:
        return candidate.tolerated_use
    return forecast.context.own_limit(candidate.pod)


def _limit_on_trial(candidate: Candidate) -> float:
    """Return the limit of the pod for which a neighbour moves as a trial; infinity for any other move."""
    limit = candidate.tolerated_use
    return limit if candidate.is_trial and candidate.sufferers and limit is not None else math.inf


def expected_cpu_use(forecast: ClusterForecast) -> Floats:
    """Return each node's CPU use without pressure, after the moves that are chosen or in flight; NaN if unknown."""

    def compute() -> Floats:
        rows = forecast.occupancy.rows
        table = forecast.context.samples.saturation
        scores = forecast.scores.get(CPU, np.full(len(rows.row), np.nan))
        if table is None:
            return scores
        pressure = np.append(np.nan_to_num(table.pressure[table.resources.index(CPU), :, -1]), 0.0)
        places = rows.last(expected_cpu_use, (table,), lambda: rows.places_in(table.row))
        return np.asarray(np.maximum(0.0, scores - pressure[places]))

    return forecast.memo(expected_cpu_use, compute)


@dataclass(frozen=True, eq=False)
class MissCosts:
    """The cost of missed objectives, in the unit of expected overload. `use` is a pod's row of scenarios, in cores."""

    forecast: ClusterForecast
    nodes: NodeLoads

    def relief(self, candidates: Sequence[Candidate], uses: Floats) -> Floats:
        """Return how far the cost on a node falls without each of these pods of it, their own included."""
        residents = residents_of(self.forecast)
        row = self.forecast.occupancy.rows.row[candidates[0].node]
        here = np.flatnonzero(residents.rows == row)
        stays = residents.uids[here] != np.array([candidate.pod.uid for candidate in candidates], object)[:, None]
        before = self._load[row]
        after = before - uses / self.nodes.capacity[row]
        own = self._cost(before, np.array([*map(self._limit_at_source, candidates)]))
        others = self._cost(before, residents.limits[here]) - self._cost(after[:, None, :], residents.limits[here])
        # The pod for which a neighbour makes a trial may have no limit yet, or a poor guess.
        tried = np.array([_limit_on_trial(candidate) for candidate in candidates])
        on_trial = self._cost(before, tried) - self._cost(after, tried)
        return np.asarray(own + np.maximum((others * stays).sum(axis=1), on_trial))

    def _limit_at_source(self, candidate: Candidate) -> float:
        """Return a pod's limit where it runs. One that misses there for another reason than load is over any."""
        if candidate.for_services and candidate.tolerated_use is None:
            return -math.inf
        return limit_of(candidate, self.forecast)

    def added(self, candidate: Candidate, use: Floats) -> Floats:
        """Return how far the cost on each node rises with a pod, its own included."""
        residents = residents_of(self.forecast)
        after = self._load + use / self.nodes.capacity[:, None]
        rise = self._cost(after[residents.rows], residents.limits) - self._present
        return np.asarray(self._own_cost(candidate, after) + np.bincount(residents.rows, rise, len(after)))

    def added_on(self, row: int, candidate: Candidate, use: Floats) -> float:
        """Return one element of `added`."""
        residents = residents_of(self.forecast)
        after = self._load[row] + use / self.nodes.capacity[row]
        limits = residents.limits[residents.rows == row]
        rise = self._cost(after, limits) - self._cost(self._load[row], limits)
        return float(self._own_cost(candidate, after) + rise.sum())

    def _own_cost(self, candidate: Candidate, load: Floats) -> Floats | float:
        limit = limit_of(candidate, self.forecast)
        return self._cost(load, limit) if limit < math.inf else 0.0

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

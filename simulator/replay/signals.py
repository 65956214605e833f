"""A `ReplaySource` that answers a policy's queries from a recording, corrected for the pods that the replay moved.

Queries that were not recorded fail. Values that cannot be read or estimated are reported as missing.
"""

import math
from collections import defaultdict, deque
from collections.abc import Iterable, Sequence
from http import HTTPStatus
from statistics import median

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.saturation import capacity, per_unit
from policies.model.policy import Policy
from policies.values.cluster import WorkloadRef
from policies.values.pods import Pod
from policies.values.resources import CPU
from policies.values.signals import Floats
from simulator.prometheus import series_of
from simulator.replay.controller import DisplacedPod, ReplayController
from sources.prometheus.responses import QueryRefused, Series
from sources.recordings.reading import RecordedSeries
from sources.signals.prometheus.resolvers import NameResolvers
from sources.signals.queries import is_age
from sources.signals.reader import Inventory


class _CorrectedSeries:
    """A query's recorded values, one row per series. Rows that the replay changes are copied and then corrected."""

    def __init__(self, recorded: RecordedSeries) -> None:
        self._recorded = recorded
        self._corrected: dict[str, Floats] = {}

    def recorded(self, name: str, column: int) -> float:
        row = self._recorded.row.get(name)
        return math.nan if row is None else float(self._recorded.values[row, column])

    def replayed(self, name: str, column: int) -> float:
        row = self._corrected.get(name)
        return self.recorded(name, column) if row is None else float(row[column])

    def median(self, names: Iterable[str], column: int) -> float:
        known = [value for name in names if math.isfinite(value := self.recorded(name, column))]
        return median(known) if known else math.nan

    def correct(self, name: str, column: int, value: float) -> None:
        if name not in self._corrected:
            row = self._recorded.row.get(name)
            values = self._recorded.values
            self._corrected[name] = np.full(values.shape[1], np.nan) if row is None else values[row].copy()
        self._corrected[name][column] = value

    def table(self, columns: Sequence[int]) -> tuple[list[str], Floats]:
        kept = {name: row for name, row in self._recorded.row.items() if name not in self._corrected}
        rows = [
            self._recorded.values[:, columns][[*kept.values()]],
            *(corrected[columns] for corrected in self._corrected.values()),
        ]
        return [*kept, *self._corrected], np.vstack(rows)


class ReplayedSignals:
    """The signals of one replay.

    `series` is keyed by query name. Each call to `advance` makes one more time step visible.
    """

    def __init__(
        self, policy: Policy, series: dict[str, RecordedSeries], *, times: Floats, step: float, pods: ReplayController
    ) -> None:
        self._policy = policy
        self._times = times
        self._pods = pods
        self._column = -1
        self._series = {name: _CorrectedSeries(recorded) for name, recorded in series.items()}
        self._moments = {name: recorded.times for name, recorded in series.items() if recorded.times is not None}
        resolvers = NameResolvers(policy, Inventory())
        self._measured = {name: resolvers.of(name).what for name in series}
        self._shifts: dict[str, deque[dict[str, float]]] = {
            name: deque(maxlen=max(1, round(resource.rate_window / step)))
            for name, resource in policy.signals.resources.items()
            if resource.additive and f"{name}.node" in series
        }
        self._unmoved: dict[WorkloadRef | None, list[str]] = {}

    def advance(self, column: int) -> None:
        """Adjust a time step's values for the current placement, and make it the newest step."""
        self._column = column
        displaced = [*self._pods.displaced()]
        state = self._pods.state
        moved = {pod.recorded.uid for pod in displaced}
        self._unmoved = defaultdict(list)
        if moved:
            for uid, pod in state.pods.items():
                if uid not in moved and uid in state.workload_of:
                    self._unmoved[state.workload_of[uid]].append(str(pod))
        for name, measured in self._measured.items():
            if measured == "pod":
                self._move_pod_series(name, displaced)
        for resource in self._shifts:
            self._move_load(resource, displaced)

    def node_loads(self) -> dict[str, tuple[float, float]]:
        """Return each measured node's highest usage at the newest step, as recorded and as replayed; 1 is saturated.

        Only resources whose usage follows a moved pod count. If the effect of a move is unknown, none is assumed.
        """
        loads: dict[str, tuple[float, float]] = {}
        for resource in self._shifts:
            signal = self._policy.signals.resources[resource]
            series = self._series[f"{resource}.node"]
            for name, node in self._pods.state.nodes.items():
                size = capacity(node.allocatable, resource) if signal.node_per == "allocatable" else 1.0
                values = series.recorded(name, self._column), series.replayed(name, self._column)
                before, after = ((value / size - signal.zero) / (signal.full - signal.zero) for value in values)
                if math.isfinite(before):
                    highest = loads.get(name, (0.0, 0.0))
                    loads[name] = max(highest[0], before), max(highest[1], after if math.isfinite(after) else before)
        return loads

    def _replicas(self, pod: Pod) -> list[str]:
        return self._unmoved[self._pods.state.workload_of.get(pod.uid)]

    def _move_pod_series(self, name: str, displaced: Iterable[DisplacedPod]) -> None:
        """Move the samples of displaced pods to their new names and nodes.

        On a new node, a pod's objective indicator is the median of the replicas that did not move.
        """
        series = self._series[name]
        column = self._column
        for pod in displaced:
            series.correct(str(pod.recorded), column, math.nan)
            if pod.node is not None:
                modelled = name.startswith("slo/") and pod.node != pod.recorded.node
                like = self._replicas(pod.recorded) if modelled else [str(pod.recorded)]
                series.correct(pod.name, column, series.median(like, column))

    def _move_load(self, resource: str, displaced: Iterable[DisplacedPod]) -> None:
        """Shift the usage of moved pods between nodes. As with a real rate, the change takes a full window to show."""
        shift: dict[str, float] = defaultdict(float)
        for pod in displaced:
            for node, sign in ((pod.recorded.node, -1), (pod.node, 1)):
                if node is not None and pod.node != pod.recorded.node:
                    shift[node] += sign * self._load(resource, pod.recorded, node)
        window = self._shifts[resource]
        series = self._series[f"{resource}.node"]
        window.append(shift)
        for node in sorted({node for by_node in window for node in by_node}):
            change = sum(by_node.get(node, 0.0) for by_node in window) / (window.maxlen or 1)
            value = series.recorded(node, self._column) + change
            series.correct(node, self._column, float(np.maximum(value, 0.0)))
            if (available := self._series.get(f"{resource}.available")) is not None:
                available.correct(node, self._column, available.recorded(node, self._column) - change)

    def _load(self, resource: str, pod: Pod, node: str) -> float:
        """Return how much a pod adds to the result of the node query for a resource.

        This is the pod's own sample. Without one, it is estimated from the other replicas, or else from the request.
        """
        known = self._pods.state.nodes.get(node)
        allocatable = (known.allocatable[resource] if known else 0) or math.nan
        if self._policy.signals.resources[resource].node_per == "allocatable":
            allocatable = per_unit(resource)  # the node query is in cores or bytes
        if (series := self._series.get(f"{resource}.pod")) is not None:
            for like in ([str(pod)], self._replicas(pod)):
                if math.isfinite(use := series.median(like, self._column)):
                    if self._policy.signals.resources[resource].pod_per == "one":
                        return use
                    return use * (1000 if resource == CPU else 1) / allocatable
        return (pod.requests[resource] or math.nan) / allocatable

    def evaluate(self, name: str, times: Floats) -> Sequence[Series]:
        """Return a query's series, using the newest recorded step at each of the given times."""
        if name not in self._series:
            raise QueryRefused(HTTPStatus.BAD_REQUEST, "this query was not recorded")
        columns = self._columns(name, times)
        objects, values = self._series[name].table(columns.tolist())
        values[:, columns < 0] = np.nan
        if is_age(name):  # the readers ask for timestamps
            values = self._times[columns] - values
        signals = self._policy.signals
        labels = {
            "node": (signals.node_label[0],),
            "pod": (signals.namespace_label[0], signals.pod_label[0]),
            "workload": (signals.namespace_label[0], signals.workload_label[0]),
        }[self._measured[name]]
        rows = np.flatnonzero(np.isfinite(values).any(axis=1))
        named = (dict(zip(labels, objects[row].split("/", 1), strict=False)) for row in rows.tolist())
        return series_of(named, times, values[rows].T)

    def _columns(self, name: str, times: Floats) -> NDArray[np.intp]:
        """Return the recorded column that answers a query at each time, or -1 if there is none."""
        moments = self._moments.get(name)
        if moments is None:
            return np.minimum(np.searchsorted(self._times, times + 1e-3) - 1, self._column)
        return np.where(np.isin(times, moments), np.searchsorted(moments, times), -1)

    def pod_nodes(self) -> dict[str, str]:
        """Return the last known node of every pod, including deleted pods."""
        return self._pods.nodes_by_pod

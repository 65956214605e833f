"""The worker process of `sources.signals.slack`: queries each pod's objectives, and returns each node's lowest slack.

The first message has the policy. After it, `{"pods": …, "gone": …}` updates pod placements and `{"fold": at}` requests
a result. With `"windows"`, it brings the rate windows, which the worker otherwise measures itself.
"""

import gc
import logging
import math
import sys
from collections.abc import Iterator, Mapping
from contextlib import closing
from functools import partial
from itertools import islice
from multiprocessing.connection import Connection
from typing import Any, Final

import numpy as np

from policies.buoyancy.node_scores import WorkloadSlack
from policies.buoyancy.saturation import fresh_values
from policies.model.loading import load
from policies.model.policy import Policy, with_rate_windows
from policies.model.slos import Slo
from policies.objectives.evaluation import soft_limit
from policies.objectives.slack import IndicatorSamples, SoftLimit, evaluate_soft_limit, samples_kept
from policies.values.signals import Floats, Grid
from sources.prometheus.client import PrometheusSource
from sources.prometheus.responses import QueryError
from sources.runtime import SystemClock
from sources.signals import queries
from sources.signals.grids import (
    Ages,
    NameResolver,
    NamespacedResolver,
    SampleTable,
    ages_of,
    grid_of,
    tabulate,
)
from sources.signals.prometheus.reader import QuerySource
from sources.signals.prometheus.retrying import RetryingSource
from sources.signals.prometheus.scrape_intervals import ScrapeIntervals
from sources.workers import ParentLine, parent_connection

# Limits of the result by workload, so that the parent decodes it in about a millisecond.
_MAX_WORKLOADS: Final = 500
_MAX_PODS: Final = 5000


class SlackColumns:
    """Recent samples of one objective, with a row per pod and a column per poll.

    It keeps as many columns as the average needs, and reuses the rows of removed pods.
    """

    def __init__(self, limit: SoftLimit, *, step: float) -> None:
        self._limit = limit
        self._step = step
        self._times = np.full(samples_kept(limit.window, step), -math.inf)
        self._row: dict[str, int] = {}
        self._node: list[str | None] = []
        self._workload: dict[str, str] = {}
        self._free: list[int] = []
        self._since: Floats = np.empty(0)
        self._values: Floats = np.empty((0, len(self._times)))

    def __contains__(self, pod: object) -> bool:
        return pod in self._row

    def place(self, pod: str, node: str, since: float | None, workload: str | None = None) -> None:
        """Add a pod or update its node.

        Only samples taken from `since` onwards count. If `since` is None, all of the pod's samples are ignored.
        """
        row = self._row.get(pod)
        if row is None:
            row = self._row[pod] = self._free.pop() if self._free else self._grown()
            self._values[row] = np.nan
        if workload is not None:
            self._workload[pod] = sys.intern(workload)
        self._node[row] = node
        self._since[row] = math.inf if since is None else since

    def remove(self, pod: str) -> None:
        self._workload.pop(pod, None)
        row = self._row.pop(pod, None)
        if row is not None:
            self._node[row] = None
            self._free.append(row)

    def advance(self, at: float) -> None:
        """Start a new column for the poll at time `at`.

        Missed polls leave empty columns. A poll that comes early overwrites the previous column.
        """
        steps = round((at - float(self._times[-1])) / self._step) if math.isfinite(self._times[-1]) else 1
        shift = min(max(steps, 0), len(self._times))
        if shift:
            self._values = np.roll(self._values, -shift, axis=1)
            self._times = np.roll(self._times, -shift)
            self._times[-shift:] = at - self._step * np.arange(shift - 1, -1, -1)
        self._values[:, -max(shift, 1) :] = np.nan
        self._times[-1] = at

    def fill(self, values: Mapping[str, float]) -> None:
        """Store fresh values in the newest column, ignoring unknown pods."""
        known = [(self._row[pod], value) for pod, value in values.items() if pod in self._row]
        if known:
            rows, numbers = zip(*known, strict=True)
            self._values[list(rows), -1] = numbers

    def averages(self) -> Floats:
        """Return the average slack by row, NaN where it is not known."""
        samples = IndicatorSamples(
            values=self._values,
            times=self._times,
            step=self._step,
            since=self._since,
            judged_from=np.full(len(self._since), -math.inf),
        )
        return evaluate_soft_limit(samples, self._limit).average

    def least(self, averages: Floats) -> dict[str, float]:
        """Return the lowest average slack among each node's pods."""
        found: dict[str, float] = {}
        for row in np.flatnonzero(np.isfinite(averages)):
            node = self._node[row]
            average = float(averages[row])
            if node is not None and average < found.get(node, math.inf):
                found[node] = average
        return found

    def workloads(self, slo: Slo, averages: Floats) -> Iterator[WorkloadSlack]:
        """Yield the slack of each workload, with its pods sorted by ascending slack."""
        members: dict[str, list[tuple[float, str]]] = {}
        for pod, workload in self._workload.items():
            members.setdefault(workload, []).append((averages.item(self._row[pod]), pod))
        for workload, pods in members.items():
            known = sorted(pod_average for pod_average in pods if math.isfinite(pod_average[0]))
            yield WorkloadSlack(
                name=workload,
                slo=slo.name,
                slack=round(known[0][0], 3) if known else None,
                subjects=len(pods),
                measured=len(known),
                below=sum(average < slo.evict_below for average, _ in known),
                pods={pod: round(average, 3) for average, pod in known if slo.per == "pod"},
            )

    def _grown(self) -> int:
        """Return a new row. Capacity grows by half each time, so that 150,000 pods need few copies."""
        row = len(self._node)
        self._node.append(None)
        if row >= len(self._since):
            room = max(64, len(self._since) // 2)
            self._since = np.concatenate([self._since, np.full(room, math.inf)])
            self._values = np.concatenate([self._values, np.full((room, len(self._times)), np.nan)])
        return row


def polled_slos(policy: Policy, *, by_workload: bool) -> tuple[Slo, ...]:
    """Return the objectives that the worker queries. Messages refer to them by their index in this tuple."""
    return policy.slos if by_workload else tuple(slo for slo in policy.slos if slo.per == "pod")


class SlackAggregator:
    """Tracks pod placements and recent objective samples, and aggregates their slack by node."""

    def __init__(self, policy: Policy, source: QuerySource, *, by_workload: bool = False) -> None:
        self._by_workload = by_workload
        self._signals = policy.signals
        self._source = source
        self._slos = polled_slos(policy, by_workload=by_workload)
        self._given = policy
        self._sampling = ScrapeIntervals(policy, source, SystemClock())
        self._queries: Mapping[str, str] = {}
        self._columns = [SlackColumns(soft_limit(slo, consecutive=1), step=policy.signals.step) for slo in self._slos]

    def respond(self, message: Mapping[str, Any]) -> dict[str, Any] | None:
        """Return the result that a message asks for, or apply the message and return None."""
        if "fold" in message:
            return self.fold(message["fold"], windows=message.get("windows"))
        self.take(message)
        return None

    def take(self, message: Mapping[str, Any]) -> None:
        """Apply a message from the parent process that adds, moves or removes pods."""
        for slo, pod in message.get("gone", ()):
            self._columns[slo].remove(pod)
        for slo, pod, *place in message.get("pods", ()):
            self._columns[slo].place(pod, *place)

    def fold(self, at: float, *, windows: Mapping[str, float] | None = None) -> dict[str, Any]:
        """Query every objective and return the minimum average slack by node, and any errors."""
        policy = with_rate_windows(self._given, self._sampling.windows(at) if windows is None else windows)
        self._signals = policy.signals
        self._queries = {
            name: queries.age_as_timestamp(name, query) for name, query in queries.slo_queries(policy).items()
        }
        every: dict[str, float] = {}
        verified: dict[str, float] = {}
        failures: dict[str, str] = {}
        objectives: dict[str, tuple[float, float]] = {}  # least average, and the share that is met
        workloads: list[WorkloadSlack] = []
        for slo, columns in zip(self._slos, self._columns, strict=True):
            columns.advance(at)
            grid = self._measured(slo, columns, at, failures)
            columns.fill(dict(zip(grid.objects, fresh_values(grid)[:, 0].tolist(), strict=True)))
            averages = columns.averages()
            workloads += columns.workloads(slo, averages)
            if slo.per == "workload":
                continue  # it says nothing about a node
            known = averages[np.isfinite(averages)]
            if len(known):
                objectives[slo.name] = (float(known.min()), float((known >= 0).mean()))
            least = columns.least(averages)
            _lower(every, least)
            if slo.age is not None:
                _lower(verified, least)
        result = {"any": every, "verified": verified, "failures": failures, "objectives": objectives}
        return {**result, "workloads": _lowest_workloads(workloads)} if self._by_workload else result

    def _measured(self, slo: Slo, columns: SlackColumns, at: float, failures: dict[str, str]) -> Grid:
        """Return an objective's latest values.

        Its indicator and age queries run one after the other, because each response can take 150 MB to decode.
        """
        name = queries.slo_name(slo.name)
        signals = self._signals
        resolver = (
            NamespacedResolver("pod", columns, namespaces=signals.namespace_label, names=signals.pod_label)
            if slo.per == "pod"
            else NamespacedResolver("workload", None, namespaces=signals.namespace_label, names=signals.workload_label)
        )
        ages = None
        if slo.age is not None:
            moments = self._table(f"{name}.age", resolver, at, failures)
            told = None if moments is None else ages_of(moments, np.array([at]))
            ages = Ages(table=told, stale_after=self._signals.stale_after)
        table = self._table(name, resolver, at, failures)
        return Grid.empty() if table is None else grid_of(table, ages)

    def _table(self, name: str, resolver: NameResolver, at: float, failures: dict[str, str]) -> SampleTable | None:
        try:
            table = tabulate(self._source.instant(self._queries[name], at), resolver, np.zeros(1))
        except QueryError as problem:
            failures[name] = str(problem)
            return None
        if table.trouble is not None:
            failures[name] = table.trouble
        return table


def _lowest_workloads(workloads: list[WorkloadSlack]) -> list[WorkloadSlack]:
    """Return the workloads with the least slack. Workloads without a measurement come last.

    Each workload's list of pods is truncated to an equal share of `_MAX_PODS`.
    """
    workloads.sort(
        key=lambda workload: (math.inf if workload["slack"] is None else workload["slack"], workload["name"])
    )
    lowest = workloads[:_MAX_WORKLOADS]
    return [
        {**workload, "pods": dict(islice(workload["pods"].items(), _MAX_PODS // len(lowest)))} for workload in lowest
    ]


def _lower(totals: dict[str, float], least: Mapping[str, float]) -> None:
    for node, slack in least.items():
        totals[node] = min(slack, totals.get(node, slack))


def serve_requests(connection: Connection, aggregator: SlackAggregator) -> None:
    """Apply placement updates and reply to requests, until the closed connection raises `EOFError`."""
    parent = ParentLine(connection)
    while True:
        if parent.answer(partial(aggregator.respond, connection.recv())):
            gc.collect()


def main() -> None:
    """Serve the parent process."""
    logging.disable()  # errors are returned with each result, and the parent logs them
    gc.disable()  # decoding makes 500,000 objects at a time and no cycles: looking for them takes longer than decoding
    with parent_connection() as connection:
        settings = connection.recv()
        policy = load(settings["policy"], file="the parent's policy").policy
        with closing(RetryingSource(PrometheusSource(policy.signals.prometheus))) as source:
            serve_requests(connection, SlackAggregator(policy, source, by_workload=settings["byWorkload"]))


if __name__ == "__main__":
    main()

"""Measures objectives in one line with Prometheus: finds each workload's histogram, and reads its percentile.

A failure affects only the objectives that depend on the query. Nothing is asked while no workload has an objective.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final

import numpy as np

from policies.model.objectives import AVERAGED_OVER, RANGES
from policies.model.policy import Policy
from policies.model.signals import samples_wanted
from policies.scoring.goals import Goals, WorkloadGoal
from policies.values.formatting import format_duration, format_milliseconds
from policies.values.signals import Floats
from sources.prometheus.responses import Series
from sources.signals.grids import PodNameResolver, tabulate
from sources.signals.latency_queries import (
    RANGE_LABEL,
    PodMetric,
    PodPatterns,
    cgroup_counters,
    histograms,
    least_requests,
)
from sources.signals.latency_readings import AGE, RANGE, VALUE, Reading, goal_of, pressure_reading, rows_of
from sources.signals.queries import QueryRunner, SampleSource
from sources.signals.shared_queries import SharedQuery, SharedQueryRunner

_SEARCH_AGAIN: Final = 600.0  # seconds; a rollout can change a workload's histogram or its buckets
_SEARCH_MISSING_AGAIN: Final = 60.0
_FORGET_AFTER: Final = 2 * _SEARCH_AGAIN
_CFS_PERIOD: Final = 0.1  # seconds
_JUST_BEYOND: Final = 1.01
_STALE: Final = "its histogram has no fresh samples"
_NO_HISTOGRAM: Final = (
    "Prometheus has no latency histogram with its pods' names: expected one of Istio, Linkerd, OpenTelemetry, Beyla or "
    "Micrometer, or one in the policy's objectives.histograms; `sensitive` needs none"
)


@dataclass(slots=True)
class _Search:
    """A workload's histograms with the last bounds of their buckets in seconds, as found at `at`."""

    at: float
    bounds: dict[PodMetric, set[float]] = field(default_factory=dict)
    lack: str = _NO_HISTOGRAM
    sampled: bool = False

    def is_due(self, now: float) -> bool:
        """Return whether to search again. All workloads do so at the same moments, and so share the queries."""
        every = _SEARCH_AGAIN if self.sampled else _SEARCH_MISSING_AGAIN
        return now // every != self.at // every


class LatencyReader:
    """A `GoalReader` for Prometheus. It remembers where the histograms are, but no samples."""

    def __init__(self, policy: Policy, source: SampleSource, runner: QueryRunner) -> None:
        self._policy, self._queries = policy, SharedQueryRunner(source, runner, step=policy.signals.step)
        self._histograms = tuple(histograms(policy))
        self._searches: dict[str, _Search] = {}

    def read(self, goals: Goals, times: Floats, *, whole: bool) -> dict[str, Reading]:
        """Return the readings by workload. Unless `whole`, the past is read only for those that miss."""
        self._queries.begin_reading(float(times[-1]))
        self._search({name: one for name, one in goals.items() if goal_of(one).percentile}, float(times[-1]))
        recent = times[-samples_wanted(AVERAGED_OVER, self._policy.signals.step) :]
        if whole or len(recent) == len(times):
            return self._read(goals, times)
        found, missing = self._read(goals, recent), {}
        for name, one in found.items():
            if one.cells is not None:
                unread = np.full((len(one.cells), len(times) - len(recent), 3), np.nan)
                found[name] = replace(one, cells=np.concatenate([unread, one.cells], axis=1))
                if (one.cells[..., VALUE] > goal_of(goals[name]).limit).any():
                    missing[name] = goals[name]
        return found | self._read(missing, times)

    def _read(self, goals: Goals, times: Floats) -> dict[str, Reading]:
        sensitive = {name: one for name, one in goals.items() if not goal_of(one).percentile}
        found = self._read_pressure(sensitive, times) if sensitive else {}
        left = {name: one for name, one in goals.items() if name not in sensitive}
        found |= {name: Reading(lack=self._searches[name].lack) for name in left}
        present = {histogram for name in left for histogram in self._searches[name].bounds}
        # Replicas are compared with each other, so all go by one histogram: the first that measures any of them.
        for histogram in filter(present.__contains__, self._histograms):
            if wanted := {name: one for name, one in left.items() if histogram in self._searches[name].bounds}:
                found |= self._read_histogram(histogram, wanted, times)
                # After a failure the next histogram is not tried: its other values would distort what was learned.
                settled = {name for name in wanted if found[name].measured or found[name].cells is None}
                left = {name: one for name, one in left.items() if name not in settled}
        return found

    def _search(self, goals: Goals, now: float) -> None:
        """Find the histograms of the workloads that are due, with one query for each histogram."""
        # A read may be for some of the workloads only.
        known = self._searches = {name: one for name, one in self._searches.items() if now - one.at < _FORGET_AFTER}
        due = {name: one for name, one in goals.items() if name not in known or known[name].is_due(now)}
        if not due:
            return
        ways = defaultdict[str, list[PodMetric]](list)
        for one in self._histograms:
            ways[f"{one.name} bounds"].append(one)
        queries = {
            title: SharedQuery(partial(_last_bounds, some), due, np.array([now])) for title, some in ways.items()
        }
        found = {name: _Search(now) for name in due}
        by_pod = {pod: found[name] for name, one in due.items() for pod in one.pods}
        for title, answer in self._queries.ask(queries).items():
            for name, lack in answer.lacks.items():
                before = known.get(name, found[name]).bounds
                found[name].bounds |= {one: before[one] for one in ways[title] if one in before}
                found[name].lack = lack
            for histogram, pod, bound in _bounds_in(answer.series, ways[title]):
                if pod in by_pod:
                    by_pod[pod].bounds.setdefault(histogram, set()).add(bound)
        known |= found

    def _read_histogram(self, histogram: PodMetric, goals: Goals, times: Floats) -> dict[str, Reading]:
        groups = defaultdict[float, dict[str, WorkloadGoal]](dict)
        for name, one in goals.items():
            groups[goal_of(one).percentile][name] = one
        queries = {f"{histogram.name} times": SharedQuery(histogram.sampled_at, goals, self._with_past(times))}
        for percentile, some in groups.items():
            queries[f"{histogram.name} p{percentile:g}"] = SharedQuery(
                partial(histogram.quantile, percentile, ranges=RANGES[:1]), some, times
            )
        sampled, *answers = self._queries.ask(queries).values()
        found: dict[str, Reading] = {}
        for (percentile, some), answer in zip(groups.items(), answers, strict=True):
            cells = _cells(answer.series, histogram, some, times)
            sampled_at = _table(sampled.series, histogram, some, self._with_past(times))
            # The longer ranges read seven times the samples, so only workloads with too few requests pay for them.
            lacking = np.isfinite(sampled_at[:, -len(times) :]) & np.isnan(cells[..., VALUE])
            quiet = [name for name, rows in _blocks(some) if name not in answer.lacks and lacking[rows].any()]
            if quiet:
                write = partial(histogram.quantile, percentile, ranges=RANGES[1:])
                query = SharedQuery(write, {name: some[name] for name in quiet}, times)
                (longer,) = self._queries.ask({f"{histogram.name} p{percentile:g}-longer": query}).values()
                cells = _cells([*answer.series, *longer.series], histogram, some, times)
                answer.lacks |= longer.lacks
            self._add_ages(cells, sampled_at, times)
            for name, rows in _blocks(some):
                if lack := sampled.lacks.get(name) or answer.lacks.get(name):
                    found[name] = Reading(lack=lack)
                    continue
                search = self._searches[name]
                reading = _latency_reading(some[name], cells[rows], search.bounds[histogram])
                found[name] = replace(reading, histogram=histogram.metric)
                search.sampled = found[name].lack != _STALE
        return found

    def _read_pressure(self, goals: Goals, times: Floats) -> dict[str, Reading]:
        waits, *others = cgroup_counters(self._policy)
        queries = {
            f"{waits.name} times": SharedQuery(waits.sampled_at, goals, self._with_past(times)),
            # A kernel without PSI reports that no task has ever waited.
            f"{waits.name} rate": SharedQuery(partial(waits.rate, counting=True), goals, times),
            **{f"{one.name} rate": SharedQuery(one.rate, goals, times) for one in others},
        }
        answers = [*self._queries.ask(queries).values()]
        cells, periods, cores = (_cells(one.series, waits, goals, times) for one in answers[1:])
        self._add_ages(cells, _table(answers[0].series, waits, goals, self._with_past(times)), times)
        return {
            name: pressure_reading(
                goals[name], cells[rows], cores=cores[rows, :, VALUE], throttled=periods[rows, :, VALUE] * _CFS_PERIOD
            )
            for name, rows in _blocks(goals)
        } | {name: Reading(lack=lack) for one in answers for name, lack in one.lacks.items()}

    def _with_past(self, times: Floats) -> Floats:
        """Return the times, with enough earlier ones to show how often a pod is scraped."""
        step = self._policy.signals.step
        return np.asarray(times[-1] - step * np.arange(max(len(times), int(RANGES[-1] / step)))[::-1])

    def _add_ages(self, cells: Floats, sampled: Floats, times: Floats) -> None:
        """Fill in the ages, and blank what is older than both `staleAfter` and two of the pod's scrape intervals."""
        signals, gaps = self._policy.signals, np.diff(sampled, axis=1)
        interval = np.fmin.reduce(np.where(gaps > 0, gaps, np.nan), axis=1, initial=np.nan, keepdims=True)
        oldest = np.fmax(signals.stale_after, interval * (0 if "staleAfter" in signals.pinned else 2))
        cells[..., AGE] = times - sampled[:, -len(times) :]
        cells[~(np.abs(cells[..., AGE]) <= oldest)] = np.nan


def _last_bounds(ways: Sequence[PodMetric], pods: PodPatterns | None) -> str:
    return "\nor ".join(one.last_bound(pods) for one in ways)


def _bounds_in(answer: Sequence[Series], ways: Sequence[PodMetric]) -> Iterator[tuple[PodMetric, str, float]]:
    """Yield each series' histogram, which its labels tell, with its pod and its bound in seconds."""
    for series in answer:
        for one in ways:
            namespace, pod = map(series.labels.get, one.labels)
            if namespace and pod and len(series.values) and np.isfinite(series.values[-1]):
                yield one, f"{namespace}/{pod}", series.values[-1] * one.unit


def _blocks(goals: Goals) -> Iterator[tuple[str, slice]]:
    """Yield each workload with its rows in a `_table`."""
    first = 0
    for name, one in goals.items():
        yield name, slice(first, first + len(one.pods))
        first += len(one.pods)


def _table(answer: Sequence[Series], metric: PodMetric, goals: Goals, times: Floats) -> Floats:
    """Return a row for each pod of the workloads, in their order."""
    table = tabulate(answer, PodNameResolver(None, namespaces=metric.labels[:1], pods=metric.labels[1:]), times)
    row = {name: at for at, name in enumerate(table.objects)}
    return rows_of((pod for one in goals.values() for pod in one.pods), row, table.values)


def _cells(answer: Sequence[Series], metric: PodMetric, goals: Goals, times: Floats) -> Floats:
    """Return the pods' values with the range behind each."""
    cells = np.full((sum(len(one.pods) for one in goals.values()), len(times), 3), np.nan)
    by_range = defaultdict[str | None, list[Series]](list)
    for series in answer:
        by_range[series.labels.get(RANGE_LABEL)].append(series)
    for span in reversed(RANGES):
        if some := by_range[f"{span:g}"]:
            values = _table(some, metric, goals, times)
            known = np.isfinite(values) & (values >= 0)
            cells[known, VALUE], cells[known, RANGE] = values[known] * metric.unit, span
    return cells


def _latency_reading(workload: WorkloadGoal, cells: Floats, bounds: set[float]) -> Reading:
    """Return a workload's reading. A percentile that equals the last bucket's bound is only known to lie beyond it."""
    goal, values, lack = goal_of(workload), cells[..., VALUE], _STALE
    if np.isfinite(cells[:, -1, AGE]).any():
        least = f"{least_requests(goal.percentile):,} per pod within {format_duration(RANGES[-1])}"
        lack = f"too few requests: p{goal.percentile:g} needs {least}; a lower percentile needs fewer"
    for bound in sorted(bounds):
        if round(bound, 9) == goal.at_most:
            values[values == bound] *= _JUST_BEYOND
        elif bound < goal.at_most:
            if (values[:, -1] == bound).any():
                lack = f"its histogram ends at {format_milliseconds(bound)} ms, and p{goal.percentile:g} is beyond that"
            values[values == bound] = np.nan
    return Reading(cells, lack)

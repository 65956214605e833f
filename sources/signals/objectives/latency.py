"""Measures objectives in one line with Prometheus: finds each workload's histogram, and reads its percentile.

A failure affects only the objectives that depend on the query. Nothing is asked while no workload has an objective.
"""

import math
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Final

import numpy as np

from policies.model.objectives import AVERAGED_OVER, RANGES
from policies.model.policy import Policy
from policies.model.signals import samples_wanted
from policies.objectives.latency_objectives import WorkloadObjective, WorkloadObjectives
from policies.values.formatting import format_duration
from policies.values.signals import Floats
from sources.prometheus.responses import Series
from sources.signals.grids import NamespacedResolver, rows_of, tabulate
from sources.signals.objectives.buckets import EXACT, Bounds, is_well_within, proven_values
from sources.signals.objectives.histogram_names import why_no_unit
from sources.signals.objectives.histogram_search import HistogramFinder
from sources.signals.objectives.latency_queries import (
    CFS_PERIOD,
    RANGE_LABEL,
    PodMetric,
    cgroup_counters,
    least_requests,
)
from sources.signals.objectives.latency_readings import (
    AGE,
    RANGE,
    VALUE,
    Reading,
    latency_of,
    only_sensitive,
    pressure_reading,
    with_percentile,
)
from sources.signals.objectives.refining import refined, unproven
from sources.signals.objectives.series_owners import Doubt, check_owners
from sources.signals.objectives.shared_queries import Answer, SharedQuery, SharedQueryRunner
from sources.signals.objectives.units import in_true_unit
from sources.signals.queries import QueryRunner, SampleSource

_STALE: Final = "its histogram has no fresh samples"
_LEFT_OUT: Final = (
    "probes and streams, such as /health and /stream, are left out: to count them, add the histogram to "
    'objectives.histograms with matchers on its label for the path, such as http_route!=""'
)
_NAME_REUSED: Final = "its newest samples still include those of an earlier pod with the same name"
_PRESSURE_DROPPED: Final = (
    "Prometheus has its pods' CPU usage, but not container_pressure_cpu_waiting_seconds_total: add that metric to the "
    "scraper's allow-list (those of Azure, Google and Grafana's k8s-monitoring lack it), or use signals.source: "
    "kubelet; kubelets report it from Kubernetes 1.34 on"
)
_KUBELETS_NOT_SCRAPED: Final = (
    "Prometheus has neither the CPU pressure nor the CPU usage of its pods: scrape the kubelets' /metrics/cadvisor, "
    "or use signals.source: kubelet"
)


class LatencyReader:
    """An `ObjectiveReader` for Prometheus. It remembers where the histograms are, but no samples."""

    def __init__(self, policy: Policy, source: SampleSource, runner: QueryRunner) -> None:
        self._policy = policy
        self._queries = SharedQueryRunner(source, runner, step=policy.signals.step)
        self._finder = HistogramFinder(policy, self._queries)

    def read(self, objectives: WorkloadObjectives, times: Floats, *, whole: bool) -> dict[str, Reading]:
        """Return the readings by workload. Unless `whole`, the past is read only for those that miss."""
        self._queries.begin_reading(float(times[-1]))
        self._finder.search(with_percentile(objectives), times.item(-1))
        recent = times[-samples_wanted(AVERAGED_OVER, self._policy.signals.step) :]
        if whole or len(recent) == len(times):
            return self._read(objectives, times)
        found = self._read(objectives, recent)
        missing = {}
        for name, reading in found.items():
            if reading.cells is not None:
                unread = np.full((len(reading.cells), len(times) - len(recent), 3), np.nan)
                found[name] = replace(reading, cells=np.concatenate([unread, reading.cells], axis=1))
                if (reading.cells[..., VALUE] > latency_of(objectives[name]).limit).any():
                    missing[name] = objectives[name]
        return found | self._read(missing, times)

    def _read(self, objectives: WorkloadObjectives, times: Floats) -> dict[str, Reading]:
        sensitive = only_sensitive(objectives)
        found = self._read_pressure(sensitive, times) if sensitive else {}
        return found | self._read_latency(with_percentile(objectives), times)

    def _read_latency(self, objectives: WorkloadObjectives, times: Floats) -> dict[str, Reading]:
        """Replicas are compared with each other, so all use one histogram: the first that measures any of them."""
        searches = self._finder.searches
        found = {name: Reading(lack=searches[name].lack) for name in objectives}
        untried = {name: _to_try(searches[name].bounds) for name in objectives}
        finer = dict[str, list[PodMetric]]()
        for name, histogram, reading in self._read_in_turn(untried, objectives, times):
            # After a failure the next histogram is not tried: its other values would distort what was learned.
            # The same holds while the buckets prove nothing.
            is_settled = reading.measured or reading.cells is None or bool(reading.undecided)
            if is_settled or found[name].cells is None or found[name].lack == _STALE:
                found[name] = reading
            if is_settled:
                untried[name].clear()
            if is_settled and unproven(reading).any():
                same_requests = (other for other in searches[name].bounds if other.source == histogram.source)
                finer[name] = [other for other in same_requests if other.metric != histogram.metric]
        for name, _, reading in self._read_in_turn(finer, objectives, times):
            found[name] = refined(found[name], reading, objectives[name])
        for name, reading in found.items():
            if reading.cells is not None:
                searches[name].sampled = reading.lack != _STALE
        return found

    def _read_in_turn(
        self, untried: Mapping[str, list[PodMetric]], objectives: WorkloadObjectives, times: Floats
    ) -> Iterator[tuple[str, PodMetric, Reading]]:
        """Take the first histogram off each workload's list and read it, until all lists are empty."""
        while any(untried.values()):
            groups = defaultdict[PodMetric, dict[str, WorkloadObjective]](dict)
            for name, histograms in untried.items():
                if histograms:
                    groups[histograms.pop(0)][name] = objectives[name]
            for histogram, group in groups.items():
                for name, reading in self._read_histogram(histogram, group, times).items():
                    yield name, histogram, reading

    def _read_histogram(
        self, histogram: PodMetric, objectives: WorkloadObjectives, times: Floats
    ) -> dict[str, Reading]:
        groups = defaultdict[float, dict[str, WorkloadObjective]](dict)
        for name, workload in objectives.items():
            groups[latency_of(workload).percentile][name] = workload
        queries = {f"{histogram.name} times": SharedQuery(histogram.sampled_at, objectives, self._with_past(times))}
        for percentile, some in groups.items():
            queries[f"{histogram.name} p{percentile:g}"] = SharedQuery(
                partial(histogram.quantile, percentile, ranges=RANGES[:1]), some, times
            )
        sampled, *answers = self._queries.ask(queries).values()
        ownership = check_owners(sampled.series, histogram, objectives)
        found: dict[str, Reading] = {}
        for (percentile, some), answer in zip(groups.items(), answers, strict=True):
            cells = _cells(answer.series, histogram, some, times)
            sampled_at = _table(ownership.sample_times, histogram, some, self._with_past(times), merge=True)
            # The longer ranges read seven times the samples, so only workloads with too few requests pay for them.
            lacking = np.isfinite(sampled_at[:, -len(times) :]) & np.isnan(cells[..., VALUE])
            quiet = [name for name, rows in _blocks(some) if name not in answer.lacks and lacking[rows].any()]
            if quiet:
                longer = self._ask_longer(histogram, percentile, {name: some[name] for name in quiet}, times)
                cells = _cells([*answer.series, *longer.series], histogram, some, times)
                answer.lacks |= longer.lacks
            self._add_ages(cells, sampled_at, times)
            doubts = _drop_doubtful(cells, some, ownership.doubts, sampled_at=sampled_at, times=times)
            bounds, failures = self._bounds(histogram, some, cells, times)
            failures |= answer.lacks | sampled.lacks
            for name, rows in _blocks(some):
                if name in failures:
                    found[name] = Reading(lack=failures[name])
                else:
                    found[name] = _latency_reading(
                        some[name], histogram, cells[rows], bounds[name], doubts.get(name, "")
                    )
        return found

    def _ask_longer(
        self, histogram: PodMetric, percentile: float, objectives: WorkloadObjectives, times: Floats
    ) -> Answer:
        """Ask for each longer range in a query of its own. With their matchers, both would be too long for one."""
        queries = {
            f"{histogram.name} p{percentile:g}-over-{span:g}s": SharedQuery(
                partial(histogram.quantile, percentile, ranges=[span]), objectives, times
            )
            for span in RANGES[1:]
        }
        together = Answer()
        for answer in self._queries.ask(queries).values():
            together.series = [*together.series, *answer.series]
            together.lacks |= answer.lacks
        return together

    def _bounds(
        self, histogram: PodMetric, objectives: WorkloadObjectives, cells: Floats, times: Floats
    ) -> tuple[dict[str, list[Bounds | None]], dict[str, str]]:
        """Return the bounds of each workload's pods, and the failures. A rollout may bring other bounds."""

        def known(name: str) -> list[Bounds | None]:
            return self._finder.searches[name].bounds_of(histogram, objectives[name].pods.values())

        def is_outdated(name: str, estimates: Floats, bounds: Bounds | None) -> bool:
            if bounds is None:
                return math.isfinite(estimates[-1])
            return histogram.native and (
                histogram.unit_is_assumed or not is_well_within(estimates, bounds, latency_of(objectives[name]))
            )

        bounds = {name: known(name) for name in objectives}
        outdated = {
            name: objectives[name]
            for name, rows in _blocks(objectives)
            if (histogram.native or None in bounds[name])
            and any(map(partial(is_outdated, name), cells[rows, :, VALUE], bounds[name], strict=True))
        }
        failures = self._finder.renew_bounds(histogram, outdated, times) if outdated else {}
        return bounds | {name: known(name) for name in outdated}, failures

    def _read_pressure(self, objectives: WorkloadObjectives, times: Floats) -> dict[str, Reading]:
        waits, *others = cgroup_counters(self._policy)
        queries = {
            f"{waits.name} times": SharedQuery(waits.sampled_at, objectives, self._with_past(times)),
            # A kernel without PSI reports that no task has ever waited.
            f"{waits.name} rate": SharedQuery(partial(waits.rate, counting=True), objectives, times),
            **{f"{metric.name} rate": SharedQuery(metric.rate, objectives, times) for metric in others},
        }
        answers = [*self._queries.ask(queries).values()]
        cells, periods, cores = (_cells(answer.series, waits, objectives, times) for answer in answers[1:])
        sampled_at = _table(answers[0].series, waits, objectives, self._with_past(times))
        self._add_ages(cells, sampled_at, times)
        doubts = _drop_doubtful(cells, objectives, {}, sampled_at=sampled_at, times=times)
        found = {}
        for name, rows in _blocks(objectives):
            usage = cores[rows, :, VALUE]
            throttled = periods[rows, :, VALUE] * CFS_PERIOD
            reading = pressure_reading(objectives[name], cells[rows], cores=usage, throttled=throttled)
            if np.isnan(sampled_at[rows]).all():
                reading = replace(reading, lack=_KUBELETS_NOT_SCRAPED if np.isnan(usage).all() else _PRESSURE_DROPPED)
            found[name] = replace(reading, lack=doubts[name]) if name in doubts else reading
        return found | {name: Reading(lack=lack) for answer in answers for name, lack in answer.lacks.items()}

    def _with_past(self, times: Floats) -> Floats:
        """Return the times, with enough earlier ones to show how often a pod is scraped."""
        step = self._policy.signals.step
        return np.asarray(times[-1] - step * np.arange(max(len(times), int(RANGES[-1] / step)))[::-1])

    def _add_ages(self, cells: Floats, sampled: Floats, times: Floats) -> None:
        """Fill in the ages, and blank what is older than both `staleAfter` and two of the pod's scrape intervals."""
        signals = self._policy.signals
        gaps = np.diff(sampled, axis=1)
        interval = np.fmin.reduce(np.where(gaps > 0, gaps, np.nan), axis=1, initial=np.nan, keepdims=True)
        oldest = np.fmax(signals.stale_after, interval * (0 if "staleAfter" in signals.pinned else 2))
        cells[..., AGE] = times - sampled[:, -len(times) :]
        cells[~(np.abs(cells[..., AGE]) <= oldest)] = np.nan


def _to_try(histograms: Collection[PodMetric]) -> list[PodMetric]:
    """Leave out a histogram that cannot tell probes apart, unless there is no other."""
    return [histogram for histogram in histograms if not histogram.only_refines] or [*histograms]


def _blocks(objectives: WorkloadObjectives) -> Iterator[tuple[str, slice]]:
    """Yield each workload with its rows in a `_table`."""
    first = 0
    for name, workload in objectives.items():
        yield name, slice(first, first + len(workload.pods))
        first += len(workload.pods)


def _table(
    answer: Sequence[Series],
    metric: PodMetric,
    objectives: WorkloadObjectives,
    times: Floats,
    *,
    merge: bool = False,
) -> Floats:
    """Return a row for each pod of the workloads, in their order. `merge` is as in `tabulate`."""
    resolver = NamespacedResolver("pod", None, namespaces=metric.labels[:1], names=metric.labels[1:])
    table = tabulate(answer, resolver, times, merge=merge)
    row = {name: at for at, name in enumerate(table.objects)}
    return rows_of(
        (pod for workload in objectives.values() for pod in workload.pods),
        row,
        table.values,
    )


def _cells(answer: Sequence[Series], metric: PodMetric, objectives: WorkloadObjectives, times: Floats) -> Floats:
    """Return the pods' values with the range behind each."""
    cells = np.full(
        (sum(len(workload.pods) for workload in objectives.values()), len(times), 3),
        np.nan,
    )
    by_range = defaultdict[str | None, list[Series]](list)
    for series in answer:
        by_range[series.labels.get(RANGE_LABEL)].append(series)
    for span in reversed(RANGES):
        if some := by_range[f"{span:g}"]:
            values = _table(some, metric, objectives, times)
            known = np.isfinite(values) & (values >= 0)
            cells[known, VALUE] = values[known] * metric.unit
            cells[known, RANGE] = span
    return cells


def _drop_doubtful(
    cells: Floats,
    objectives: WorkloadObjectives,
    doubts: Mapping[str, Doubt],
    *,
    sampled_at: Floats,
    times: Floats,
) -> dict[str, str]:
    """Blank each value whose range may hold another pod's samples. Return why, for the workloads that it affects now.

    A StatefulSet's new pod has the name of the old one. A sample from before its creation is the old pod's.
    """
    pods = [(name, key, pod) for name, workload in objectives.items() for key, pod in workload.pods.items()]
    created_at = np.array([pod.created_at for _, _, pod in pods])[:, None]
    doubted_until = np.where(sampled_at < created_at, sampled_at, -np.inf).max(axis=1)
    for row, (_, key, _) in enumerate(pods if doubts else ()):
        if key in doubts:
            doubted_until[row] = max(doubted_until[row], doubts[key].until)
    is_doubtful = times - np.fmax(cells[..., RANGE], RANGES[0]) <= doubted_until[:, None]
    cells[is_doubtful, VALUE] = np.nan
    reasons: dict[str, str] = {}
    for row in np.flatnonzero(is_doubtful[:, -1]).tolist():
        name, key, _ = pods[row]
        reasons[name] = doubts[key].reason if key in doubts else reasons.get(name, _NAME_REUSED)
    return reasons


def _latency_reading(
    workload: WorkloadObjective, histogram: PodMetric, cells: Floats, bounds: Sequence[Bounds | None], doubt: str
) -> Reading:
    """Return a workload's reading, with only the values that each pod's buckets prove."""
    objective = latency_of(workload)
    undecided = ""
    rows_by_bounds = defaultdict[Bounds | None, list[int]](list)
    for row, pod_bounds in enumerate(bounds):
        rows_by_bounds[pod_bounds].append(row)
    rows_by_bounds.pop(EXACT, None)
    pods = [*workload.pods]
    true_bounds = dict[str, Bounds]()
    for stored_bounds, rows in rows_by_bounds.items():
        if stored_bounds is None:
            cells[rows, :, VALUE] = np.nan
            continue
        estimates = cells[rows, :, VALUE]
        shared_bounds = stored_bounds
        if histogram.unit_is_assumed:
            estimates, shared_bounds = in_true_unit(
                estimates, stored_bounds, assumed=histogram.unit, native=histogram.native
            )
            if (np.isnan(estimates[:, -1]) & np.isfinite(cells[rows, -1, VALUE])).any():
                doubt = doubt or why_no_unit(histogram.family)
        cells[rows, :, VALUE], why = proven_values(estimates, shared_bounds, objective)
        undecided = undecided or why
        true_bounds |= {pods[row]: shared_bounds for row in rows}
    lack = _STALE
    if np.isfinite(cells[:, -1, AGE]).any():
        least = f"{least_requests(objective.percentile):,} per pod within {format_duration(RANGES[-1])}"
        lack = f"too few requests: p{objective.percentile:g} needs {least}; a lower percentile needs fewer; {_LEFT_OUT}"
    return Reading(
        cells,
        lack=undecided or doubt or lack,
        histogram=histogram.metric,
        undecided=undecided,
        doubt="" if doubt == _NAME_REUSED else doubt,  # that passes within minutes
        bounds=true_bounds,
    )

"""Finds each workload's latency histograms and the bounds of their buckets, and remembers them for some minutes."""

import math
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Final

import numpy as np

from policies.model.objectives import RANGES
from policies.model.policy import Policy
from policies.objectives.latency_objectives import WorkloadObjective, WorkloadObjectives
from policies.values.pods import Pod
from policies.values.signals import Floats
from sources.prometheus.responses import Series
from sources.signals.objectives.buckets import Bounds, common_bounds, native_bounds
from sources.signals.objectives.histogram_names import (
    NO_COMMON_HISTOGRAM,
    list_dotted_names,
    list_joined_names,
    list_names,
    name_in,
    why_no_histogram,
)
from sources.signals.objectives.known_histograms import KNOWN_HISTOGRAMS
from sources.signals.objectives.latency_queries import (
    DOTTED_RESOURCE_LABELS,
    JOINED,
    RESOURCE_LABELS,
    SHARED_MARK,
    PodMetric,
    PodPatterns,
    histograms,
    pod_labels,
)
from sources.signals.objectives.shared_queries import SharedQuery, SharedQueryRunner

_SEARCH_AGAIN: Final = 600.0  # seconds; a rollout can change a workload's histogram
_SEARCH_MISSING_AGAIN: Final = 60.0
_FORGET_AFTER: Final = 2 * _SEARCH_AGAIN

# A pod's UID, and since when it is Ready. Its buckets can change only with a restart.
type _PodRun = tuple[str, float | None]
# A metric's name, the labels that name its pod, and whether those are on `target_info`.
type _Sighting = tuple[str, tuple[str, str], bool]


@dataclass(slots=True)
class _Search:
    """What was found for one workload at the time `at`.

    `bounds` has its histograms, best first. `lack` is the reason to give if there is none. The reader sets `sampled`
    while some histogram has fresh samples.
    """

    at: float
    bounds: dict[PodMetric, dict[_PodRun, Bounds]] = field(default_factory=dict)
    lack: str = ""
    sampled: bool = False

    def is_due(self, now: float) -> bool:
        """Return whether to search again. All workloads do so at the same moments, and so share the queries."""
        every = _SEARCH_AGAIN if self.sampled else _SEARCH_MISSING_AGAIN
        return now // every != self.at // every

    def bounds_of(self, histogram: PodMetric, pods: Iterable[Pod]) -> list[Bounds | None]:
        """Return each pod's bounds, or None if they are not known yet."""
        known = self.bounds[histogram]
        return [known.get(_run_of(pod)) for pod in pods]


@dataclass(slots=True)
class _Listing:
    """The metrics of one workload's pods. `unlisted` holds a value of `PodMetric.joined` for each query that failed."""

    sightings: set[_Sighting] = field(default_factory=set)
    unlisted: set[bool] = field(default_factory=set)


class HistogramFinder:
    """Lists the names of the pods' histograms, and then reads the bounds of those that Bayplan knows."""

    def __init__(self, policy: Policy, queries: SharedQueryRunner) -> None:
        self.searches: dict[str, _Search] = {}
        self._policy = policy
        self._queries = queries
        self._selector = policy.signals.prometheus.selector or ""
        self._use_histograms(dotted=False)

    def _use_histograms(self, *, dotted: bool) -> None:
        self._dotted = dotted
        self._histograms = list(histograms(self._policy, dotted=dotted))
        self._ranks = defaultdict[_Sighting, list[int]](list)
        for rank, histogram in enumerate(self._histograms):
            self._ranks[_sighting_of(histogram)].append(rank)
        common = {name for name, known in KNOWN_HISTOGRAMS.items() if known.common}
        common |= self._policy.objectives.histograms.keys()
        self._common = [histogram for histogram in self._histograms if histogram.name.removesuffix(JOINED) in common]

    def search(self, objectives: WorkloadObjectives, now: float) -> None:
        """Renew the searches that are due. Those of other workloads are kept, since a read may be for a few only."""
        self.searches = {name: search for name, search in self.searches.items() if now - search.at < _FORGET_AFTER}
        due = {
            name: objectives[name]
            for name in objectives
            if name not in self.searches or self.searches[name].is_due(now)
        }
        if not due:
            return
        listings = self._list(due, now)
        candidates = {name: self._candidates(name, listings[name]) for name in due}
        bounds, failures = self._read_bounds(candidates, due, now)
        for name in due:
            earlier = self.searches.get(name, _Search(now)).bounds
            search = self.searches[name] = _Search(now)
            for histogram in candidates[name]:
                if failure := failures.get((name, histogram.name)):
                    search.lack = failure
                if found := earlier.get(histogram) if failure else bounds.get((name, histogram)):
                    search.bounds[histogram] = found
            if not (search.bounds or search.lack):
                names = {metric for metric, _, _ in listings[name].sightings}
                is_unknown = listings[name].unlisted and not names
                search.lack = NO_COMMON_HISTOGRAM if is_unknown else why_no_histogram(names, self._histograms)

    def renew_bounds(self, histogram: PodMetric, objectives: WorkloadObjectives, times: Floats) -> dict[str, str]:
        """Read the bounds that the pods have at these times. Return the failures by workload."""
        now = times.item(-1)
        span = now - times.item(0) + RANGES[-1]
        bounds, failures = self._read_bounds({name: [histogram] for name in objectives}, objectives, now, span=span)
        for (name, _), found in bounds.items():
            self.searches[name].bounds[histogram] |= found
        return {name: failure for (name, _), failure in failures.items()}

    def _candidates(self, workload: str, listing: _Listing) -> list[PodMetric]:
        """Return the histograms that a workload may have, best first.

        Some stores, such as Google's, answer only queries for an exact name. There the common names are tried.
        """
        sightings = {(metric.lower(), labels, joined) for metric, labels, joined in listing.sightings}
        if listing.unlisted:
            earlier = self.searches[workload].bounds if workload in self.searches else ()
            guesses = (histogram for histogram in (*self._common, *earlier) if histogram.joined in listing.unlisted)
            sightings.update(map(_sighting_of, guesses))
        ranks = sorted(rank for sighting in sightings for rank in self._ranks.get(sighting, ()))
        return [self._histograms[rank] for rank in ranks]

    def _list(self, objectives: WorkloadObjectives, now: float) -> dict[str, _Listing]:
        listings = {name: _Listing() for name in objectives}
        names, _ = self._add_names(listings, objectives, now, dotted=False)
        # Prometheus 2 cannot parse a label with dots, so such a query is sent only where a name has dots too.
        if self._dotted or any("." in name for name in names):
            _, answered = self._add_names(listings, objectives, now, dotted=True)
            if answered and not self._dotted:
                self._use_histograms(dotted=True)
        return listings

    def _add_names(
        self, listings: Mapping[str, _Listing], objectives: WorkloadObjectives, now: float, *, dotted: bool
    ) -> tuple[set[str], bool]:
        """Add what two queries list. Return every name in their answers, and whether either was answered."""
        title = "dotted" if dotted else "pods"
        ways = [DOTTED_RESOURCE_LABELS] if dotted else pod_labels(self._policy)
        resource = DOTTED_RESOURCE_LABELS if dotted else RESOURCE_LABELS
        families = {histogram.family for histogram in self._histograms}
        pushed = {histogram.family for histogram in self._histograms if histogram.joined}

        def write_joined(pods: PodPatterns | None) -> str:
            query = list_joined_names(resource, pods, families=pushed, selector=self._selector)
            return query if dotted or self._dotted else f"{query}\nor {list_dotted_names(self._selector)}"

        write_direct = partial(list_names, ways, families=families, selector=self._selector)
        queries = {
            f"{title} names": SharedQuery(write_direct, objectives, np.array([now])),
            f"{title}{JOINED} names": SharedQuery(write_joined, objectives, np.array([now])),
        }
        direct, joined = self._queries.ask(queries).values()
        workloads = {pod: name for name, workload in objectives.items() for pod in workload.pods}
        for answer, is_joined, labels_used in ((direct, False, ways), (joined, True, [resource])):
            for labels, pod, series in _by_pod(answer.series, labels_used):
                if pod in workloads:
                    listings[workloads[pod]].sightings.add((name_in(series), labels, is_joined))
            if self._dotted or not dotted:
                for name in answer.lacks:
                    listings[name].unlisted.add(is_joined)
        return set(map(name_in, (*direct.series, *joined.series))), len(direct.lacks) < len(objectives)

    def _read_bounds(
        self,
        candidates: Mapping[str, Sequence[PodMetric]],
        objectives: WorkloadObjectives,
        now: float,
        *,
        span: float = RANGES[-1],
    ) -> tuple[dict[tuple[str, PodMetric], dict[_PodRun, Bounds]], dict[tuple[str, str], str]]:
        """Send one query for each histogram. Return the bounds and the failures, by workload and histogram."""
        ways = defaultdict[str, dict[tuple[str, str], PodMetric]](dict)
        askers = defaultdict[str, dict[str, WorkloadObjective]](dict)
        for name, histograms_of_workload in candidates.items():
            for histogram in histograms_of_workload:
                ways[histogram.name][histogram.labels] = histogram
                askers[histogram.name][name] = objectives[name]
        queries = {
            f"{title} bounds": SharedQuery(partial(_count_buckets, ways[title], span), askers[title], np.array([now]))
            for title in ways
        }
        bounds = defaultdict[tuple[str, PodMetric], dict[_PodRun, Bounds]](dict)
        failures: dict[tuple[str, str], str] = {}
        for title, answer in zip(ways, self._queries.ask(queries).values(), strict=True):
            failures |= {(name, title): failure for name, failure in answer.lacks.items()}
            workloads = {pod: name for name, workload in askers[title].items() for pod in workload.pods}
            for part in answer.parts:
                for histogram, pod, found in _bounds_in(part, ways[title]):
                    if found is not None and (owner := workloads.get(pod)):
                        bounds[owner, histogram][_run_of(objectives[owner].pods[pod])] = found
        return bounds, failures


def _run_of(pod: Pod) -> _PodRun:
    return pod.uid, pod.ready_since


def _sighting_of(histogram: PodMetric) -> _Sighting:
    return histogram.metric.lower(), histogram.labels, histogram.joined  # Azure may change the case


def _count_buckets(ways: Mapping[tuple[str, str], PodMetric], span: float, pods: PodPatterns | None) -> str:
    return "\nor ".join(histogram.buckets(pods, span=span) for histogram in ways.values())


def _by_pod(answer: Sequence[Series], ways: Iterable[tuple[str, str]]) -> Iterator[tuple[tuple[str, str], str, Series]]:
    """Yield the labels with which each series names a pod, that pod's `namespace/name`, and the series."""
    for labels in ways:
        for series in answer:
            namespace = series.labels.get(labels[0])
            pod = series.labels.get(labels[1])
            has_number = len(series.values) and math.isfinite(series.values[-1])
            if namespace and pod and (has_number or series.bounds is not None):
                yield labels, f"{namespace}/{pod}", series


def _bounds_in(
    answer: Sequence[Series], ways: Mapping[tuple[str, str], PodMetric]
) -> Iterator[tuple[PodMetric, str, Bounds | None]]:
    """Yield each histogram, pod and its bounds in an answer to `PodMetric.buckets`."""
    shared = defaultdict[str, list[str]](list)
    for series in answer:
        if SHARED_MARK in series.labels:
            shared[series.labels[SHARED_MARK]].append(series.labels.get("le", ""))
    counts = defaultdict[tuple[tuple[str, str], str], dict[str, float]](dict)
    for labels, pod, series in _by_pod(answer, ways):
        if not ways[labels].native and series.bounds is None:
            counts[labels, pod][series.labels.get("le", "")] = series.values[-1]
        elif ways[labels].native and series.bounds is not None:
            yield ways[labels], pod, native_bounds(series.bounds, unit=ways[labels].unit)
    for (labels, pod), own in counts.items():
        yield ways[labels], pod, common_bounds(own, shared["/".join(labels)], unit=ways[labels].unit)

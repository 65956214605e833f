"""Measure how often a policy's metrics are scraped, so that its rate windows can follow."""

import json
import logging
import math
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Final

from policies.model.policy import Policy, adaptive_queries, rate_window, scrape_interval
from policies.model.signals import DEFAULT_RATE_WINDOW
from sources.prometheus.responses import QueryError, Span, label_name
from sources.runtime import Clock
from sources.signals.grids import align_to_step
from sources.signals.queries import (
    SampleSource,
    is_misread,
    selectors,
    suppress_refusal,
    with_matcher,
    without_any_value,
)

_LOG = logging.getLogger("sources.signals.sampling")

_LOOK_BACK: Final = 600.0
RESOLUTION: Final = 5.0  # shorter scrape intervals are measured as 5 s
_REMEASURE_AFTER: Final = 600.0  # scrape intervals change with an upgrade, if ever
_MEASURE_WORKERS: Final = 8
_MEASURE_WORKERS_IF_LARGE: Final = 2
_MEASURE_RETRY_AFTER: Final = 60.0  # before repeating a measurement that failed or is in doubt
_DOUBTFUL_INTERVAL: Final = _LOOK_BACK / 4  # above it there are so few samples that outages could explain them


class ScrapeIntervals:
    """Periodically measures the scrape interval of the metrics that certain queries read.

    These are the queries in `also`, and the policy's queries whose rate window follows the scrape interval. If there
    are none, no requests are sent.

    Intervals are derived from sample timestamps, which every PromQL server provides. Only Prometheus itself exposes its
    targets and configuration. In a large cluster, `sample` returns narrower selectors to try first.
    """

    def __init__(
        self,
        policy: Policy,
        source: SampleSource,
        clock: Clock,
        *,
        also: Iterable[str] = (),
        sample: Callable[[str], Sequence[str]] = lambda _: (),
    ) -> None:
        self._sample = sample
        self._pod_labels = policy.signals.pod_label
        self._source = source
        self._clock = clock
        self._selectors = {name: selectors(query) for name, query in adaptive_queries(policy).items()}
        self._between: dict[str, float] = {}  # by selector
        self._by_job: dict[str, dict[str, float]] = {}
        self._absent: dict[str, bool] = {}
        self._due = {one: -math.inf for some in (*self._selectors.values(), *map(selectors, also)) for one in some}

    def windows(self, at: float) -> Mapping[str, float]:
        """Return the rate window for each query whose window follows the scrape interval, if that interval is known."""
        due = [selector for selector, when in self._due.items() if when <= self._clock.monotonic()]
        if due:
            self._measure(due, at)
        return {
            name: rate_window(max(self._between[one] for one in wanted if one in self._between))
            for name, wanted in self._selectors.items()
            if not self._between.keys().isdisjoint(wanted)
        }

    def interval_of(self, query: str) -> float | None:
        """Return the longest time between samples of a query's metrics, as `windows` last measured it."""
        return max((self._between[one] for one in selectors(query) if one in self._between), default=None)

    def absent(self, query: str) -> list[str]:
        """Return the selectors of a query that matched no series when last measured."""
        return [one for one in selectors(query) if self._absent.get(one)]

    def _measure(self, due: Sequence[str], at: float) -> None:
        """Measure the selectors' scrape intervals, in parallel because this blocks the reading of signals.

        In a large cluster, many queries at once would make each other time out.
        """
        workers = _MEASURE_WORKERS_IF_LARGE if self._sample(due[0]) else _MEASURE_WORKERS
        with ThreadPoolExecutor(workers, thread_name_prefix="sampling") as pool:
            answers = dict(zip(due, pool.map(lambda one: self._of_jobs(one, at), due), strict=True))
        now = self._clock.monotonic()
        for selector, found in answers.items():
            settled = not isinstance(found, QueryError) and self._remember(selector, found)
            self._due[selector] = now + (_REMEASURE_AFTER if settled else _MEASURE_RETRY_AFTER)
        problems = [found for found in answers.values() if isinstance(found, QueryError)]
        if problems:
            _LOG.warning("cannot measure scrape intervals: %s", problems[0])

    def _remember(self, selector: str, found: Mapping[str, float | None]) -> bool:
        """Store each job's scrape interval, and return whether all the measurements are reliable.

        A job whose interval could not be measured keeps its previous value.
        """
        last = self._by_job.get(selector, {})
        known = {job: interval for job in found if (interval := found[job] or last.get(job))}
        if not known:
            return False
        self._by_job[selector], self._between[selector] = known, max(known.values())
        return all(found.values()) and last.keys() <= found.keys() and self._between[selector] <= _DOUBTFUL_INTERVAL

    def _of_jobs(self, selector: str, at: float) -> dict[str, float | None] | QueryError:
        """Return the scrape interval of each job that a selector matches, or None for a job with too few samples.

        One series of each job is measured. If its samples are sparse, scrapes may be failing, so other series of the
        job are measured too.
        """
        first = []
        try:
            first = self._one_of_each_job(selector, at)
            self._absent[selector] = not first
            found = self._shortest_by_job(first, at)
            rare = [one for one in first if "instance" in one and _is_rare(found[one.get("job", "")])]
            if rare:
                others = [one.labels for one in self._source.instant(_other_targets_query(selector, rare), at)]
                for job, interval in self._shortest_by_job(others, at).items():
                    found[job] = min(filter(None, (interval, found.get(job))), default=None)
        except QueryError as problem:
            # A dialect's keyword that was mistaken for a metric is rejected at once, and has no samples.
            return {} if is_misread(problem) and not first else problem
        return found

    def _one_of_each_job(self, selector: str, at: float) -> list[Mapping[str, str]]:
        def ask(one: str) -> list[Mapping[str, str]]:
            return [series.labels for series in self._source.instant(f"topk by (job) (1, {one})", at)]

        def ask_cheaply(one: str) -> list[Mapping[str, str]]:
            return ask(_filtered_afterwards(one, self._pod_labels))

        if narrower := self._sample(selector):
            for one in narrower:
                with suppress_refusal():
                    if found := ask_cheaply(one):  # a job may scrape none of the sampled nodes
                        others = ",".join(f"job!={_quoted(labels.get('job', ''))}" for labels in found)
                        return found + ask_cheaply(with_matcher(selector, others))
            with suppress_refusal():
                return ask_cheaply(selector)
        return ask(selector)

    def _shortest_by_job(self, series: Sequence[Mapping[str, str]], at: float) -> dict[str, float | None]:
        found: dict[str, float | None] = dict.fromkeys(one.get("job", "") for one in series)
        end = align_to_step(at, RESOLUTION)
        span = Span(start=end - _LOOK_BACK, end=end, step=RESOLUTION)
        for one in self._source.range(_timestamps_query(series), span) if series else ():
            job = one.labels.get("job", "")
            found[job] = min(filter(None, (scrape_interval(one.values), found.get(job))), default=None)
        return found


def _is_rare(interval: float | None) -> bool:
    return interval is None or rate_window(interval) > DEFAULT_RATE_WINDOW


def _filtered_afterwards(selector: str, labels: Iterable[str]) -> str:
    """Return a query for a selector's series that applies the matchers `label!=""` to the result, not the index."""
    for label in labels:
        if (wider := without_any_value(selector, label)) != selector and not selector.startswith("{"):
            selector = f"{wider} unless on ({label}) vector(0)"
    return selector


def _other_targets_query(selector: str, series: Iterable[Mapping[str, str]]) -> str:
    """Build a query that picks a series from each of two other scrape targets in the same jobs as `series`."""
    matchers = (f"job={_quoted(one.get('job', ''))},instance!={_quoted(one['instance'])}" for one in series)
    return " or ".join(f"topk(2, topk by (instance) (1, {with_matcher(selector, one)}))" for one in matchers)


def _quoted(value: str) -> str:
    return json.dumps(value, ensure_ascii=False)


def _timestamps_query(series: Iterable[Mapping[str, str]]) -> str:
    """Build a query for the sample timestamps of these series."""
    matchers = (",".join(f"{label_name(name)}={_quoted(value)}" for name, value in one.items()) for one in series)
    return " or ".join(f"timestamp({{{one}}})" for one in matchers)

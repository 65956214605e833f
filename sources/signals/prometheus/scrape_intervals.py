"""Keep track of how often a policy's metrics are scraped, so that its rate windows can follow.

A rate window spans four samples: one minute at a scrape interval of 15 s, and four minutes at 60 s. `staleAfter` and
`descheduleAfter` grow accordingly, unless the policy changes them or lists them in `signals.pinned`.
"""

import logging
import math
import threading
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Annotated, Final

import msgspec
from msgspec.structs import replace

from policies.model.policy import Policy, adaptive_queries, rate_window
from sources.prometheus.responses import QueryError, Span
from sources.runtime import Clock
from sources.signals.background import BackgroundTask
from sources.signals.grids import align_to_step
from sources.signals.promql.interval_queries import IntervalMeasurement, JobIntervals
from sources.signals.queries import SampleSource, is_misread, selectors
from sources.signals.stores import SignalStore, origin_key

_LOG = logging.getLogger("sources.signals.sampling")

_LOOK_BACK: Final = 600.0
RESOLUTION: Final = 5.0  # shorter scrape intervals are measured as 5 s
_REMEASURE_AFTER: Final = 600.0  # scrape intervals change with an upgrade, if ever
_MEASURE_RETRY_AFTER: Final = 60.0  # before repeating a measurement that failed or is in doubt
_DOUBTFUL_INTERVAL: Final = _LOOK_BACK / 4  # above it there are so few samples that outages could explain them
_STORED_AS: Final = "intervals"


class _Known(msgspec.Struct, frozen=True):
    """A selector's interval by job, and its last measurement: when (Unix seconds), and for how long it holds."""

    jobs: dict[str, Annotated[float, msgspec.Meta(gt=0, le=2 * _LOOK_BACK)]] = {}
    at: float = 0.0
    holds: Annotated[float, msgspec.Meta(ge=0, le=_REMEASURE_AFTER)] = 0.0
    absent: bool = False
    failed: bool = False


class ScrapeIntervals:
    """Periodically measures the scrape interval of the metrics that certain queries read.

    These are the queries in `also`, and the policy's queries whose rate window follows the scrape interval. If there
    are none, no requests are sent. `sample` returns narrower selectors to try first. With `beside`, measuring runs in
    a thread of its own.
    """

    def __init__(  # all but three are optional keywords
        self,
        policy: Policy,
        source: SampleSource,
        clock: Clock,
        *,
        also: Iterable[str] = (),
        sample: Callable[[str], Sequence[str]] = lambda _: (),
        beside: bool = False,
    ) -> None:
        self.store: SignalStore | None = None
        self._policy = policy
        self._source = source
        self._clock = clock
        self._sample = sample
        self._beside = BackgroundTask() if beside else None
        self._selectors = {name: selectors(query) for name, query in adaptive_queries(policy).items()}
        self._due = {
            selector: -math.inf for some in (*self._selectors.values(), *map(selectors, also)) for selector in some
        }
        self._known = dict.fromkeys(self._due, _Known())
        self._answered_at = dict(self._due)  # in this process
        self._begun = False
        self._closed = threading.Event()
        self._lock = threading.Lock()

    def windows(self, at: float, *, provisional: bool = False) -> Mapping[str, float]:
        """Return the rate window for each query whose window follows the scrape interval, if that interval is known.

        It waits for a measurement if this process has no recent one, since no eviction may go by too short a window.
        Placement fails open, and takes `provisional` windows rather than wait.
        """
        with self._lock:
            if not self._begun:
                self._begun = True
                self._restore(at)
            self._measure_if_due(at, provisional=provisional)
        known = self._known
        longest = {name: _longest(known[selector] for selector in wanted) for name, wanted in self._selectors.items()}
        return {name: rate_window(interval) for name, interval in longest.items() if interval}

    def interval_of(self, query: str) -> float | None:
        """Return the longest time between samples of a query's metrics, as `windows` last measured it."""
        return _longest(self._known[selector] for selector in selectors(query) if selector in self._known)

    def absent(self, query: str) -> list[str]:
        """Return the selectors of a query that matched no series when last measured."""
        return [selector for selector in selectors(query) if selector in self._known and self._known[selector].absent]

    def close(self) -> None:
        """Send no further query."""
        self._closed.set()

    def _measure_if_due(self, at: float, *, provisional: bool) -> None:
        now = self._clock.monotonic()
        if not (due := [selector for selector, when in self._due.items() if when <= now]):
            return
        measure = partial(self._measure, {selector: self._sample(selector) for selector in due}, at)
        if self._beside is None:
            measure()
            return
        self._beside.run(measure)
        if not provisional and any(self._is_needed(selector, now) for selector in due):
            self._beside.join()

    def _is_needed(self, selector: str, now: float) -> bool:
        return now - self._answered_at[selector] > 2 * _REMEASURE_AFTER or self._is_awaited(selector)

    def _measure(self, narrower: Mapping[str, Sequence[str]], at: float) -> None:
        end = align_to_step(at, RESOLUTION)
        measurement = IntervalMeasurement(
            self._source,
            at=at,
            span=Span(start=end - _LOOK_BACK, end=end, step=RESOLUTION),
            pod_labels=self._policy.signals.pod_label,
            cancelled=self._closed.is_set,
        )
        found = measurement.run(narrower, failed={selector for selector in narrower if self._known[selector].failed})
        if self._closed.is_set():
            return
        answers: dict[str, JobIntervals | QueryError] = {**found, **measurement.errors}
        news = {selector: replace(self._after(selector, answer), at=at) for selector, answer in answers.items()}
        now = self._clock.monotonic()
        self._known = self._known | news  # replaced as a whole, because another thread reads them
        self._answered_at |= {selector: now for selector, known in news.items() if not known.failed}
        self._due = self._due | {selector: now + known.holds for selector, known in news.items()}
        if problems := [error for selector, error in measurement.errors.items() if news[selector].failed]:
            _LOG.warning("cannot measure scrape intervals: %s", problems[0])
        if self.store is not None:
            self.store.save(_STORED_AS, msgspec.json.encode({origin_key(self._policy): self._known}))

    def _after(self, selector: str, found: JobIntervals | QueryError) -> _Known:
        """Return what is known after a measurement. A job that could not be measured keeps its interval."""
        last = self._known[selector]
        later = min(_REMEASURE_AFTER, max(_MEASURE_RETRY_AFTER, 2 * last.holds))
        if isinstance(found, QueryError):
            # A dialect's keyword that was mistaken for a metric is rejected every time.
            misread = is_misread(found) and not last.jobs
            if misread:
                return replace(last, holds=later, failed=False)
            if last.jobs or last.absent:
                return replace(last, holds=_MEASURE_RETRY_AFTER, failed=True)
            # Until a new process knows the interval, it may measure no load at all. So its first retries come soon.
            return replace(last, holds=min(_MEASURE_RETRY_AFTER, max(RESOLUTION, 2 * last.holds)), failed=True)
        if not found:  # most clusters lack some of the fallbacks for good
            lasting = last.absent and not self._is_awaited(selector)
            return _Known(jobs=last.jobs, holds=later if lasting else _MEASURE_RETRY_AFTER, absent=True)
        jobs = {job: interval for job in found if (interval := found[job] or last.jobs.get(job))}
        sure = all(found.values()) and last.jobs.keys() <= found.keys() and max(jobs.values()) <= _DOUBTFUL_INTERVAL
        return _Known(jobs=jobs or last.jobs, holds=_REMEASURE_AFTER if sure else _MEASURE_RETRY_AFTER)

    def _is_awaited(self, selector: str) -> bool:
        """Return whether a query that can cause an eviction has no window without this selector."""
        return any(
            selector in some and not any(self._known[sibling].jobs for sibling in some)
            for name, some in self._selectors.items()
            if name.startswith("slo/") or name.endswith((".node", ".pressure"))
        )

    def _restore(self, at: float) -> None:
        if self.store is None or not self._due or (data := self.store.load(_STORED_AS)) is None:
            return
        with suppress(msgspec.DecodeError, UnicodeDecodeError):
            stored = msgspec.json.decode(data, type=dict[str, dict[str, _Known]]).get(origin_key(self._policy), {})
            for selector in stored.keys() & self._due.keys():
                known = self._known[selector] = stored[selector]
                if known.at <= at + RESOLUTION and not known.failed:  # each process estimates the server's time
                    self._due[selector] = self._clock.monotonic() + known.holds - (at - known.at)


def _longest(known: Iterable[_Known]) -> float | None:
    return max((interval for measured in known for interval in measured.jobs.values()), default=None)

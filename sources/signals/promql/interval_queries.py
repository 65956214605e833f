"""One measurement of scrape intervals, from sample timestamps, which every PromQL server provides.

Selectors share their requests, so it takes three rounds of queries however many there are, or five with rare scrapes.
"""

import json
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Final
from urllib.parse import quote_plus

from policies.model.policy import rate_window, scrape_interval
from policies.model.signals import DEFAULT_RATE_WINDOW
from sources.prometheus.responses import QueryError, QueryRefused, Series, Span, label_name
from sources.signals.promql.matchers import by_cgroup_ending
from sources.signals.queries import RunQuery, SampleSource, is_overloaded, with_matcher, without_any_value

_WORKERS: Final = 8
_LONGEST_QUERY: Final = 7_000  # URL-encoded; common proxies refuse a request line above 8 KiB
_PART: Final = "bayplan_part"
type _Labels = Mapping[str, str]
type _Answers = dict[str, Sequence[Series] | QueryError]
type JobIntervals = dict[str, float | None]  # None for a job with too few samples


class IntervalMeasurement:
    """Finds one series of each job at the time `at`, and reads their timestamps over `span`."""

    def __init__(
        self, source: SampleSource, *, at: float, span: Span, pod_labels: Sequence[str], cancelled: Callable[[], bool]
    ) -> None:
        self.errors: dict[str, QueryError] = {}
        self._instant: RunQuery = lambda query: source.instant(query, at)
        self._range: RunQuery = lambda query: source.range(query, span)
        self._pod_labels = pod_labels
        self._cancelled = cancelled

    def run(self, narrower: Mapping[str, Sequence[str]], *, failed: Container[str]) -> dict[str, JobIntervals]:
        """Return the intervals of each selector that does not end up in `errors`.

        `narrower` maps each selector to the forms to try first. Those that `failed` last time may be heavy, and do not
        share a request. If a job's samples are sparse, scrapes may be failing, so more of its series are measured.
        """
        first = self._one_of_each_job(narrower, failed)
        found: dict[str, JobIntervals] = {selector: {} for selector in first}
        self._lower(found, first)
        rare: dict[str, list[_Labels]] = {}
        for selector, series in first.items():
            if selector in self.errors:
                continue
            intervals = found[selector]
            sparse = [
                labels for labels in series if "instance" in labels and _is_rare(intervals[labels.get("job", "")])
            ]
            if sparse:
                rare[selector] = sparse
        self._lower(found, self._of_other_targets(rare, narrower))
        return {selector: jobs for selector, jobs in found.items() if selector not in self.errors}

    def _one_of_each_job(
        self, narrower: Mapping[str, Sequence[str]], failed: Container[str]
    ) -> dict[str, list[_Labels]]:
        answers = self._ask({selector: self._top(part) for selector, part in narrower.items() if part}, self._instant)
        sampled = self._labels({selector: answer for selector, answer in answers.items() if not _is_unfit(answer)})
        # A job may scrape none of the sampled nodes.
        others = {selector: self._top([_without_jobs(selector, series)]) for selector, series in sampled.items()}
        answers = self._ask(others, self._instant, apart=failed)
        rest = self._labels({selector: answer for selector, answer in answers.items() if not _is_unfit(answer)})
        plain = {
            selector: f"topk by (job) (1, {selector})"
            for selector in narrower
            if selector not in rest and selector not in self.errors
        }
        whole = self._labels(self._ask(plain, self._instant, apart=plain))
        return {selector: sampled[selector] + series for selector, series in rest.items()} | whole

    def _of_other_targets(
        self, rare: Mapping[str, Sequence[_Labels]], narrower: Mapping[str, Sequence[str]]
    ) -> dict[str, list[_Labels]]:
        """Pick more series of the same jobs: on the sampled nodes or, for a job that has none there, anywhere."""
        texts = {
            selector: " or ".join(
                _other_targets_query(_filtered_afterwards(form, self._pod_labels), series)
                for form in narrower[selector]
            )
            for selector, series in rare.items()
            if narrower[selector]
        }
        answers = self._ask(texts, self._instant)
        near = self._labels({selector: answer for selector, answer in answers.items() if not _is_unfit(answer)})
        covered = {(selector, labels.get("job")) for selector, series in near.items() for labels in series}
        texts = {
            selector: _other_targets_query(selector, left)
            for selector, series in rare.items()
            if selector not in self.errors
            and (left := [labels for labels in series if (selector, labels.get("job")) not in covered])
        }
        far = self._labels(self._ask(texts, self._instant, apart=texts))
        return {selector: near.get(selector, []) + far.get(selector, []) for selector in rare}

    def _top(self, selectors: Iterable[str]) -> str:
        forms = (
            _filtered_afterwards(form, self._pod_labels)
            for selector in selectors
            for form in by_cgroup_ending(selector)
        )
        return f"topk by (job) (1, {' or '.join(forms)})"

    def _lower(self, found: Mapping[str, JobIntervals], series: Mapping[str, Sequence[_Labels]]) -> None:
        """Lower each job's interval to that of these series."""
        texts = {selector: _timestamps_query(part) for selector, part in series.items() if part}
        for selector, answer in self._answered(self._ask(texts, self._range)).items():
            jobs = found[selector]
            for labels in series[selector]:
                jobs.setdefault(labels.get("job", ""), None)
            for single_series in answer:
                job = single_series.labels.get("job", "")
                jobs[job] = min(filter(None, (scrape_interval(single_series.values), jobs.get(job))), default=None)

    def _labels(self, answers: _Answers) -> dict[str, list[_Labels]]:
        return {
            selector: [
                {name: value for name, value in single_series.labels.items() if name != _PART}
                for single_series in answer
            ]
            for selector, answer in self._answered(answers).items()
        }

    def _answered(self, answers: _Answers) -> dict[str, Sequence[Series]]:
        self.errors |= {selector: answer for selector, answer in answers.items() if isinstance(answer, QueryError)}
        return {selector: answer for selector, answer in answers.items() if not isinstance(answer, QueryError)}

    def _ask(self, texts: Mapping[str, str], run: RunQuery, *, apart: Container[str] = ()) -> _Answers:
        """Run each selector's query, in few requests. The parts of one that is refused are then sent singly."""
        if not texts or self._cancelled():
            return {}
        groups = [*_grouped({selector: text for selector, text in texts.items() if selector not in apart})]
        groups += [{selector: text} for selector, text in texts.items() if selector in apart]
        with ThreadPoolExecutor(_WORKERS, thread_name_prefix="sampling") as pool:
            found = {
                selector: answer
                for answers in pool.map(partial(_together, run), groups)
                for selector, answer in answers.items()
            }
        refused = {
            selector: texts[selector]
            for group in groups
            if len(group) > 1
            for selector in group
            if _is_unfit(found[selector])
        }
        return found | self._ask(refused, run, apart=refused)


def _grouped(texts: Mapping[str, str]) -> Iterator[dict[str, str]]:
    group = dict[str, str]()
    length = 0
    for selector, text in texts.items():
        more = len(quote_plus(f"{_numbered(len(group), text)} or "))
        if group and length + more > _LONGEST_QUERY:
            yield group
            group = {}
            length = 0
        group[selector] = text
        length += more
    if group:
        yield group


def _numbered(part: int, text: str) -> str:
    return f'label_replace({text}, "{_PART}", "{part}", "", "")'


def _together(run: RunQuery, group: Mapping[str, str]) -> _Answers:
    try:
        if len(group) == 1:
            return {selector: run(text) for selector, text in group.items()}
        answer = run(" or ".join(_numbered(part, text) for part, text in enumerate(group.values())))
    except QueryError as problem:
        return dict.fromkeys(group, problem)
    return {
        name: [series for series in answer if series.labels.get(_PART) == str(part)] for part, name in enumerate(group)
    }


def _is_unfit(answer: Sequence[Series] | QueryError) -> bool:
    """Return whether a proxy or a dialect cannot take a query's form. A busy server gets no second query."""
    return isinstance(answer, QueryRefused) and not is_overloaded(answer)


def _without_jobs(selector: str, series: Sequence[_Labels]) -> str:
    matchers = ",".join(f"job!={_quoted(labels.get('job', ''))}" for labels in series)
    return with_matcher(selector, matchers) if matchers else selector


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
    matchers = (f"job={_quoted(labels.get('job', ''))},instance!={_quoted(labels['instance'])}" for labels in series)
    return " or ".join(f"topk(2, topk by (instance) (1, {with_matcher(selector, matcher)}))" for matcher in matchers)


def _quoted(value: str) -> str:
    return json.dumps(value, ensure_ascii=False)


def _timestamps_query(series: Iterable[Mapping[str, str]]) -> str:
    """Build a query for the sample timestamps of these series."""
    matchers = (",".join(f"{label_name(name)}={_quoted(value)}" for name, value in labels.items()) for labels in series)
    return " or ".join(f"timestamp({{{matcher}}})" for matcher in matchers)

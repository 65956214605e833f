"""Runs queries that many workloads share, so that one namespace's huge histogram does not fail the others'."""

import threading
from bisect import bisect_right, insort
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import nullcontext
from dataclasses import dataclass, field
from http import HTTPStatus
from itertools import chain
from typing import Final, NamedTuple

from policies.objectives.latency_objectives import WorkloadObjective, WorkloadObjectives
from policies.values.signals import Floats
from sources.prometheus.responses import QueryError, QueryRefused, Series, SourceTimedOut, SourceUnreachable, Span
from sources.signals.objectives.latency_queries import JOINED, PodPatterns, pod_patterns, titled
from sources.signals.objectives.latency_readings import unreadable
from sources.signals.queries import QueryFailure, QueryRunner, SampleSource, is_overloaded
from sources.signals.reader import QueryErrorLog

_LONG_QUERY: Final = 4_000  # characters; once it is encoded, a proxy may refuse it
_LONGEST_QUERY: Final = 16_384  # VictoriaMetrics refuses more, with the same status as for too many samples
_MOST_CUTS: Final = 10  # enough to single out one of a thousand namespaces
_JOIN_AFTER: Final = 3600.0  # seconds without a part that was too heavy
_MOST_PODS: Final = 800  # in one query; at 20 buckets each, half a second of a slow core
_OPEN_PORTIONS: Final = 2  # more would make each other time out
_MOST_TIMEOUTS: Final = 2  # that one reading waits for; a single one may be due to one histogram


class SharedQuery(NamedTuple):
    """A query for some workloads. `write` returns its text for some pods, or for all."""

    write: Callable[[PodPatterns | None], str]
    objectives: WorkloadObjectives
    times: Floats


@dataclass(slots=True)
class Answer:
    """The series of all parts of a query. `parts` has them apart."""

    series: Sequence[Series] = ()
    lacks: dict[str, str] = field(default_factory=dict)  # by workload, why it is not covered
    parts: list[Sequence[Series]] = field(default_factory=list)


class _Part(NamedTuple):
    title: str
    query: SharedQuery


class SharedQueryRunner:
    """Asks for hundreds of pods in one query. One that is too heavy is halved by namespace."""

    def __init__(self, source: SampleSource, runner: QueryRunner, *, step: float) -> None:
        self._source = source
        self._runner = runner
        self._step = step
        self._errors = QueryErrorLog()
        self._cuts: dict[str, list[str]] = {}  # by title, the namespaces at which a new part begins
        self._open = threading.Semaphore(_OPEN_PORTIONS)
        self._heavy_at: dict[str, float] = {}
        self._timeouts: list[QueryError] = []
        self._has_answered = False  # in this reading; only then is a timeout the fault of one query

    def begin_reading(self, now: float) -> None:
        """Forget the last reading's timeouts, and the cuts that seem no longer needed."""
        self._timeouts = []
        self._has_answered = False
        self._cuts = {title: cuts for title, cuts in self._cuts.items() if now - self._heavy_at[title] < _JOIN_AFTER}

    def ask(self, queries: Mapping[str, SharedQuery]) -> dict[str, Answer]:
        """Return, by title, the `series` and the `lacks` of the workloads for which the query failed."""
        found = {title: Answer() for title in queries}
        parts = [part for title, query in queries.items() for part in self._split(title, query)]
        while parts:
            results = self._run_all(parts)
            parts = []
            self._has_answered |= any(not isinstance(result, QueryFailure) for _, result, _ in results)
            for part, result, error in results:
                answer = found[part.title]
                if not isinstance(result, QueryFailure):
                    answer.series = _joined(answer.series, result)
                    answer.parts.append(result)
                elif _is_too_large(error) and self._halve(part):
                    parts += self._split(*part)
                else:
                    answer.lacks |= dict.fromkeys(part.query.objectives, unreadable(result.words))
                    if self._has_answered and _is_timeout(error):
                        self._halve(part)  # for the next reading: this one has waited enough
        self._errors.tell_all({title: next(iter(answer.lacks.values()), None) for title, answer in found.items()})
        return found

    def _split(self, title: str, query: SharedQuery) -> Iterator[_Part]:
        groups = defaultdict[int, dict[str, WorkloadObjective]](dict)
        cuts = self._cuts.get(title, [])
        for name, workload in query.objectives.items():
            groups[bisect_right(cuts, name.partition("/")[0])][name] = workload
        parts = groups.values() if JOINED in title else chain.from_iterable(map(_in_portions, groups.values()))
        return (_Part(title, query._replace(objectives=some)) for some in parts)

    def _halve(self, part: _Part) -> bool:
        if JOINED in part.title:  # its buckets name no namespace, so each half would read them all
            return False
        namespaces = sorted({name.partition("/")[0] for name in part.query.objectives})
        self._heavy_at[part.title] = part.query.times.item(-1)
        if len(namespaces) == 1 or len(self._cuts.get(part.title, ())) >= _MOST_CUTS:
            return False
        insort(self._cuts.setdefault(part.title, []), namespaces[len(namespaces) // 2])
        return True

    def _run_all(self, parts: list[_Part]) -> list[tuple[_Part, Sequence[Series] | QueryFailure, QueryError | None]]:
        if len(self._timeouts) >= _MOST_TIMEOUTS:
            return [(part, QueryFailure(str(self._timeouts[-1])), None) for part in parts]
        by_text = {titled(part.title, part.query.write(pod_patterns(part.query.objectives))): part for part in parts}
        errors: dict[str, QueryError | None] = dict.fromkeys(by_text)

        def run(text: str) -> Sequence[Series]:
            pod_count = sum(len(workload.pods) for workload in by_text[text].query.objectives.values())
            is_large = 2 * pod_count > _MOST_PODS
            try:
                with self._open if is_large else nullcontext():
                    if is_large:
                        timeouts = [failure for failure in errors.values() if failure and _is_timeout(failure)]
                        if len(timeouts) > 1:
                            raise timeouts[0]  # the portions still queued would each wait as long
                    return self._run(text, by_text[text])
            except QueryError as error:
                errors[text] = error
                raise

        results = self._runner.ask({text: text for text in by_text}, run)
        self._timeouts += [error for error in errors.values() if error and _is_timeout(error)][:1]
        return [(part, results[text], errors[text]) for text, part in by_text.items()]

    def _run(self, text: str, part: _Part) -> Sequence[Series]:
        """Run a query. If it may have been refused for its length, run it without the pods' names."""
        title, query = part
        try:
            return self._evaluate(text, query.times)
        except (QueryRefused, SourceUnreachable) as error:  # a proxy may also drop the connection
            busy = isinstance(error, QueryRefused) and is_overloaded(error)
            if len(text) <= _LONG_QUERY or busy or (_is_too_large(error) and len(text) <= _LONGEST_QUERY):
                raise
        wider = pod_patterns(query.objectives)._replace(names='".+"') if title in self._cuts else None
        return self._evaluate(titled(title, query.write(wider)), query.times)

    def _evaluate(self, text: str, times: Floats) -> Sequence[Series]:
        if len(times) == 1:
            return self._source.instant(text, times.item(0))
        return self._source.range(text, Span(start=times.item(0), end=times.item(-1), step=self._step))


def _in_portions(objectives: WorkloadObjectives) -> Iterator[WorkloadObjectives]:
    """Yield the workloads in groups of up to `_MOST_PODS` pods. A larger one is a group of its own."""
    some = dict[str, WorkloadObjective]()
    pods = 0
    for name in sorted(objectives):
        if some and pods + len(objectives[name].pods) > _MOST_PODS:
            yield some
            some = {}
            pods = 0
        some[name] = objectives[name]
        pods += len(objectives[name].pods)
    yield some


def _joined(series: Sequence[Series], more: Sequence[Series]) -> Sequence[Series]:
    """Join two answers. The pattern for `api` also matches the pods of `api-gateway`, which may be in both."""
    if not series:
        return more
    by_labels = {frozenset(single_series.labels.items()): single_series for single_series in (*series, *more)}
    return [*by_labels.values()]


def _is_too_large(error: QueryError | None) -> bool:
    return isinstance(error, QueryRefused) and error.status == HTTPStatus.UNPROCESSABLE_ENTITY


def _is_timeout(error: QueryError | None) -> bool:
    if isinstance(error, QueryRefused):
        return is_overloaded(error) and error.status != HTTPStatus.TOO_MANY_REQUESTS
    return isinstance(error, SourceTimedOut)

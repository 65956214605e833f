"""A `QuerySource` that asks again when a query fails by chance, as it does on a busy Prometheus.

Retries come from a budget that only answers refill. So an outage, or a server that is overloaded, gets few of them.
A `Retry-After` holds back all queries, not only the one that was refused.
"""

import math
import threading
import time
from collections.abc import Callable, Sequence
from functools import partial
from http import HTTPStatus
from typing import Final

from sources.prometheus.responses import (
    AnswerPartial,
    DateHeader,
    QueryError,
    QueryRefused,
    Series,
    SourceTimedOut,
    SourceUnreachable,
    Span,
)
from sources.signals.prometheus.reader import QuerySource

_ANSWERS_PER_RETRY: Final = 10  # so retries add at most a tenth to the load
_MOST_SAVED_RETRIES: Final = 20  # enough for a whole round of queries to fail twice
_PAUSES: Final = (0.5, 2.0)  # seconds before the second and the third attempt; a proxy reloads in less
_LONGEST_PAUSE: Final = 5.0  # seconds; if the server asks for more, queries fail at once and the cycle goes on
_LONGEST_RETRY_AFTER: Final = 60.0  # seconds; a wrong header must not stop all measurements for hours
_PASSING_STATUSES: Final = frozenset(
    {
        HTTPStatus.TOO_MANY_REQUESTS,
        HTTPStatus.INTERNAL_SERVER_ERROR,
        HTTPStatus.BAD_GATEWAY,
        HTTPStatus.SERVICE_UNAVAILABLE,
        HTTPStatus.GATEWAY_TIMEOUT,
    }
)


class _RetryBudget:
    """Counts how many retries may still be sent. It starts full, because a CronJob's run has no earlier answers."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._saved_answers = _MOST_SAVED_RETRIES * _ANSWERS_PER_RETRY

    def note_answer(self) -> None:
        with self._lock:
            self._saved_answers = min(self._saved_answers + 1, _MOST_SAVED_RETRIES * _ANSWERS_PER_RETRY)

    def take_retry(self) -> bool:
        with self._lock:
            if self._saved_answers < _ANSWERS_PER_RETRY:
                return False
            self._saved_answers -= _ANSWERS_PER_RETRY
            return True


class RetryingSource:
    """Sends a query up to three times. `pause` sleeps for some seconds of `monotonic`."""

    def __init__(
        self,
        source: QuerySource,
        *,
        pause: Callable[[float], object] = time.sleep,
        monotonic: Callable[[], float] = time.monotonic,
    ) -> None:
        self._source = source
        self._pause = pause
        self._monotonic = monotonic
        self._held_until = -math.inf
        self._budget = _RetryBudget()

    @property
    def dated(self) -> DateHeader | None:
        return self._source.dated

    def instant(self, query: str, at: float) -> Sequence[Series]:
        return self._with_retries(partial(self._source.instant, query, at))

    def range(self, query: str, span: Span) -> Sequence[Series]:
        return self._with_retries(partial(self._source.range, query, span))

    def close(self) -> None:
        self._source.close()

    def _with_retries(self, send: Callable[[], Sequence[Series]]) -> Sequence[Series]:
        timeouts = 0
        for seconds in _PAUSES:
            try:
                return self._counted(send)
            except QueryError as error:
                timeouts += isinstance(error, SourceTimedOut)
                is_too_slow = timeouts > 1  # each costs seconds, and the query is probably too large
                is_held = self._held_until - self._monotonic() > _LONGEST_PAUSE
                if is_too_slow or is_held or not _may_pass(error) or not self._budget.take_retry():
                    raise
            self._pause(seconds)
        return self._counted(send)

    def _counted(self, send: Callable[[], Sequence[Series]]) -> Sequence[Series]:
        wait = self._held_until - self._monotonic()
        if wait > _LONGEST_PAUSE:
            raise QueryRefused(HTTPStatus.TOO_MANY_REQUESTS, "Prometheus has asked for a pause with Retry-After")
        if wait > 0:
            self._pause(wait)
        try:
            answer = send()
        except QueryRefused as refusal:
            if refusal.retry_after and _may_pass(refusal):
                until = self._monotonic() + min(refusal.retry_after, _LONGEST_RETRY_AFTER)
                self._held_until = max(self._held_until, until)
            raise
        self._budget.note_answer()
        return answer


def _may_pass(error: QueryError) -> bool:
    """Return whether the same query may succeed in a moment. Bad PromQL or a missing right will not."""
    if isinstance(error, QueryRefused):
        return error.status in _PASSING_STATUSES
    return isinstance(error, SourceTimedOut | SourceUnreachable | AnswerPartial)

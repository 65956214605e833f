"""A query that fails by chance is sent again, and an outage is not made worse."""

import random
from contextlib import suppress

import pytest

from sources.prometheus.responses import (
    AnswerMalformed,
    AnswerPartial,
    QueryError,
    QueryRefused,
    Series,
    SourceTimedOut,
    SourceUnreachable,
    Span,
)
from sources.signals.prometheus.retrying import RetryingSource

ANSWER = [Series({"node": "n1"}, [0.0], [1.0])]
BUSY = QueryRefused(503, "busy")


class _Server:
    def __init__(self, next_error):
        self.next_error = next_error
        self.requests = 0

    def instant(self, _query, _time):
        self.requests += 1
        if error := self.next_error():
            raise error
        return ANSWER

    range = instant


def failing_with(*errors):
    remaining = iter(errors)
    return _Server(lambda: next(remaining, None))


def retrying(server):
    return RetryingSource(server, pause=lambda _: None)


def count_answers(source, queries):
    answers = 0
    for _ in range(queries):
        with suppress(QueryError):
            answers += source.instant("up", 0) == ANSWER
    return answers


@pytest.mark.parametrize(
    "error",
    [
        *(QueryRefused(status, "") for status in (429, 500, 502, 503, 504)),
        SourceTimedOut("slow"),
        SourceUnreachable("connection reset"),
        AnswerPartial("a store is down"),
    ],
    ids=str,
)
def test_a_passing_failure_is_not_noticed(error):
    source = retrying(failing_with(error, None, error))

    assert source.instant("up", 0) == ANSWER
    assert source.range("up", Span(start=0, end=15, step=15)) == ANSWER


@pytest.mark.parametrize(
    ("error", "requests"),
    [
        *((QueryRefused(status, ""), 1) for status in (400, 401, 403, 422)),
        (AnswerMalformed("a login page"), 1),
        (SourceTimedOut("slow"), 2),
        (BUSY, 3),
    ],
    ids=str,
)
def test_a_lasting_failure_is_reported_after_few_attempts(error, requests):
    server = _Server(lambda: error)

    with pytest.raises(type(error)):
        retrying(server).instant("up", 0)

    assert server.requests == requests


@pytest.mark.parametrize("errors", [(BUSY, BUSY), (BUSY, SourceTimedOut("slow")), (SourceTimedOut("slow"), BUSY)])
def test_two_failures_in_a_row_are_not_noticed_either(errors):
    assert retrying(failing_with(*errors)).instant("up", 0) == ANSWER


def test_an_outage_gets_twenty_retries_in_all():
    server = _Server(lambda: BUSY)

    assert count_answers(retrying(server), 1000) == 0
    assert server.requests == 1020


def test_answers_earn_new_retries():
    server = _Server(lambda: BUSY)
    source = retrying(server)
    count_answers(source, 100)
    server.next_error = lambda: None
    count_answers(source, 10)
    server.next_error = failing_with(BUSY, None, BUSY).next_error

    assert [count_answers(source, 1), count_answers(source, 1)] == [1, 0]


@pytest.mark.parametrize(("share_failing", "least_answered"), [(0.05, 1998), (0.5, 1000)])
def test_retries_add_at_most_a_tenth_to_the_load(share_failing, least_answered):
    dice = random.Random(1)
    server = _Server(lambda: BUSY if dice.random() < share_failing else None)

    assert count_answers(retrying(server), 2000) >= least_answered
    assert server.requests <= 2000 + 2000 // 10 + 20


def sent_at(retry_after, asked_at):
    """Return when queries reach a server whose first answer has a Retry-After."""
    now = [0.0]
    times = []

    def next_error():
        times.append(now[0])
        return QueryRefused(429, "", retry_after=retry_after) if len(times) == 1 else None

    def pause(seconds):
        now[0] += seconds

    source = RetryingSource(_Server(next_error), pause=pause, monotonic=lambda: now[0])
    for now[0] in asked_at:
        count_answers(source, 1)
    return times


@pytest.mark.parametrize(
    ("retry_after", "expected"),
    [(0, [0, 0.5, 15, 30, 45, 60]), (3, [0, 3, 15, 30, 45, 60]), (30, [0, 30, 45, 60]), (86_400, [0, 60])],
)
def test_no_query_is_sent_before_retry_after_for_up_to_a_minute(retry_after, expected):
    assert sent_at(retry_after, asked_at=[0, 15, 30, 45, 60]) == expected

"""Queries, series and samples are counted, whatever a server makes of the parameter `stats`."""

from contextlib import closing

import pytest

from simulator.clock import ManualClock
from sources.prometheus.responses import QueryRefused
from sources.prometheus.usage import METER, QueryUsage
from sources.workers import Worker
from tests.sources.http_fake import Reply
from tests.sources.prometheus.answers import AT, INSTANT, one, success


@pytest.mark.parametrize(
    ("stats", "samples", "uncounted"),
    [
        ({"samples": {"totalQueryableSamples": 512, "totalQueryableSamplesPerStep": [[1, 7]]}}, 512, 0),
        ({"samples": {"totalQueryableSamples": 0}}, 0, 0),
        ({"samples": {"totalQueryableSamples": -1}}, 0, 1),
        ({"seriesFetched": "2"}, 0, 1),
        (None, 0, 1),
    ],
)
def test_samples_are_counted_only_if_the_server_states_them(source, server, stats, samples, uncounted):
    body, before = success(one(), one(totalQueryableSamples="9")), METER.total
    body["data"]["stats"] = stats
    server.script(INSTANT, Reply(body=body))

    source.instant("up", AT)

    assert METER.total.since(before) == (1, 2, samples, uncounted)


@pytest.mark.parametrize("status", [400, 403])
def test_a_server_that_refuses_the_parameter_is_asked_without_it(source, server, status):
    server.script(INSTANT, Reply(status=status), Reply(body=success(one())))

    assert [len(source.instant("up", AT)) for _ in range(2)] == [1, 1]
    assert ["stats" in asked.query for asked in server.asked] == [True, False, False]


def test_a_bad_query_does_not_end_the_counting_and_is_repeated_only_before_the_first_answer(source, server):
    bad, good = Reply(status=400), Reply(body=success())
    server.script(INSTANT, bad, bad, good, bad, good)

    for _ in range(2):
        with pytest.raises(QueryRefused):
            source.instant("(", AT)
        source.instant("up", AT)

    assert ["stats" in asked.query for asked in server.asked] == [True, False, True, True, True]


@pytest.mark.slow
def test_a_workers_queries_count_once_for_its_parent():
    before = METER.total

    with closing(Worker("tests.sources.counting_child")) as worker:
        for usage in (QueryUsage(1, 2, 3), QueryUsage(), QueryUsage(1, 2, 0, 1)):
            assert worker.request([usage], timeout=60) == b"x" * 100_000

    assert METER.total.since(before) == (2, 4, 3, 1)


def test_the_start_leaves_the_recent_counts_after_half_an_hour():
    clock = ManualClock()
    meter = type(METER)(clock)
    meter.add(QueryUsage(1, 1, 10**9))

    for _ in range(40):
        meter.add(QueryUsage(1, 2, 3))
        clock.advance(60)

    assert meter.recent() == {"seconds": 1800, "queries": 30, "series": 60, "samples": 90, "uncounted": 0}

"""Selector extraction, and parallel queries with back-off."""

import threading
from collections.abc import Iterator
from itertools import pairwise

import pytest

from bayplan.policy.command import load_preset
from simulator.clock import ManualClock
from sources.prometheus.responses import QueryRefused, Series, SourceTimedOut
from sources.signals.queries import QueryFailure, ThreadedQueryRunner, all_queries, selectors


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ("up", ["up"]),
        (
            "sum by (pod) (rate(a:b{x=\"}\",y='(b)'}[5m] offset 5m)) / on (pod) group_left c",
            ["a:b{x=\"}\",y='(b)'}", "c"],
        ),
        ("max without(cpu) (used) or 0 * used > bool 1e3", ["used"]),
        ("sum(rate(a[1m])) by (pod) - time() # b", ["a"]),
        ('label_replace({__name__="a", b="c"}, "d", "$1", "e", "(f)")', ['{__name__="a", b="c"}']),
        ("max_over_time((a > 1)[5m:15s]) and b @ end() unless NaN", ["a", "b"]),
    ],
)
def test_selectors_are_cut_out_as_they_stand(query: str, expected: list[str]) -> None:
    assert list(selectors(query)) == expected


def test_every_query_of_the_presets_reads_metrics_only() -> None:
    metrics = ("node_", "container_", "machine_")
    for name in ("recommended-v2", "paper"):
        for query in all_queries(load_preset(name).policy).values():
            assert all(text.startswith(metrics) and text.endswith("}") for text in selectors(query))


@pytest.fixture
def clock() -> ManualClock:
    return ManualClock()


@pytest.fixture
def asker(clock: ManualClock) -> Iterator[ThreadedQueryRunner]:
    opened = ThreadedQueryRunner(timeout=5.0, clock=clock)
    yield opened
    opened.close()


def give(query: str) -> list[Series]:
    return [Series({"query": query}, [1.0], [1.0])]


def test_equal_queries_are_asked_once_and_answered_twice(asker: ThreadedQueryRunner) -> None:
    asked: list[str] = []

    def ask(query: str) -> list[Series]:
        asked.append(query)
        return give(query)

    answers = asker.ask({"cpu.age": "age", "memory.age": "age", "cpu.node": "use"}, ask)

    assert sorted(asked) == ["age", "use"]
    assert answers["cpu.age"] == answers["memory.age"] == give("age")


def test_queries_run_side_by_side(asker: ThreadedQueryRunner) -> None:
    together = threading.Barrier(3, timeout=20)

    def ask(query: str) -> list[Series]:
        together.wait()
        return give(query)

    assert len(asker.ask({"a": "1", "b": "2", "c": "3"}, ask)) == 3


def test_failing_query_marks_itself_only(asker: ThreadedQueryRunner) -> None:
    def ask(query: str) -> list[Series]:
        if query == "bad":
            raise QueryRefused(400, "parse error")
        return give(query)

    assert asker.ask({"a": "bad", "b": "good"}, ask) == {
        "a": QueryFailure("HTTP 400: parse error", misread=True),
        "b": give("good"),
    }


def test_fc_060_query_that_times_out_is_asked_again_later_and_later(
    asker: ThreadedQueryRunner, clock: ManualClock
) -> None:
    asked: list[float] = []

    def ask(_query: str) -> list[Series]:
        asked.append(clock.monotonic())
        raise SourceTimedOut("no whole answer")

    for _ in range(300):
        asker.ask({"a": "slow"}, ask)
        clock.advance(1)

    pauses = [later - earlier for earlier, later in pairwise(asked)]
    assert pauses[:5] == [1, 10, 20, 40, 60]
    assert set(pauses[4:]) == {60}


def test_rest_is_told_and_ends_with_an_answer(asker: ThreadedQueryRunner, clock: ManualClock) -> None:
    def slow(_query: str) -> list[Series]:
        raise SourceTimedOut("no whole answer")

    asker.ask({"a": "q"}, slow)
    asker.ask({"a": "q"}, slow)
    assert asker.ask({"a": "q"}, give) == {"a": QueryFailure("the last attempt timed out; retrying in 10 s")}
    clock.advance(10)
    assert asker.ask({"a": "q"}, give) == {"a": give("q")}
    assert asker.ask({"a": "q"}, slow) == {"a": QueryFailure("no whole answer")}
    assert asker.ask({"a": "q"}, give) == {"a": give("q")}


def test_query_that_never_comes_back_is_not_waited_for(clock: ManualClock) -> None:
    asker = ThreadedQueryRunner(timeout=0.05, clock=clock)
    released = threading.Event()

    def ask(query: str) -> list[Series]:
        if query == "stuck":
            released.wait(10)
        return give(query)

    answers = asker.ask({"a": "stuck", "b": "good"}, ask)
    released.set()
    asker.close()

    assert answers == {"a": QueryFailure("no answer within 0.05 s"), "b": give("good")}

"""Selector extraction, parallel queries with back-off, and scrape interval measurement."""

import threading
from collections.abc import Iterator
from itertools import pairwise

import pytest

from bayplan.policy import load_preset
from policies.model.policy import Policy
from simulator.clock import ManualClock
from sources.prometheus.responses import QueryRefused, Series, SourceTimedOut, SourceUnreachable
from sources.signals.prometheus_reader import PrometheusReader
from sources.signals.queries import QueryFailure, ScrapeIntervals, ThreadedQueryRunner, all_queries, selectors
from sources.signals.reader import Inventory
from tests.builders import make_node
from tests.sources.signals.source_fake import AT, FakeSource, policy_of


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
    for name in ("kubelet-psi", "cadvisor-resctrl-perf"):
        for query in all_queries(load_preset(name).policy).values():
            assert all(text.startswith(("node_", "container_")) and text.endswith("}") for text in selectors(query))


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


TOP = "topk by (job) (1, use)"
SLOW = {"__name__": "use", "job": "slow", "path": 'a"b'}
QUICK = {"__name__": "use", "job": "quick"}
MOMENTS = r'timestamp({__name__="use",job="slow",path="a\"b"}) or timestamp({__name__="use",job="quick"})'


def told(every: int) -> dict[float, float]:
    """Return when the newest sample was taken, every 5 s."""
    return {AT - back: AT - back - (AT - back) % every for back in range(0, 600, 5)}


@pytest.fixture
def source() -> FakeSource:
    return FakeSource(**{TOP: [(SLOW, 1.0), (QUICK, 1.0)], MOMENTS: [(SLOW, told(60)), (QUICK, told(15))]})


@pytest.fixture
def policy() -> Policy:
    return policy_of(cpu={"node": "rate(use[$rateWindow])"}, fixed={"node": "rate(other[1m])"})


def test_the_exporter_that_is_scraped_least_often_counts_and_is_asked_once_in_a_while(
    source: FakeSource, policy: Policy
) -> None:
    clock = ManualClock()
    sampling = ScrapeIntervals(policy, source, clock)

    assert [sampling.windows(AT), sampling.windows(AT)] == [{"cpu.node": 240.0}] * 2
    assert source.asked == [TOP, MOMENTS]
    clock.advance(601)
    sampling.windows(AT)
    assert source.asked == [TOP, MOMENTS] * 2


def test_what_cannot_be_asked_is_asked_again_soon_and_what_is_known_is_kept(source: FakeSource, policy: Policy) -> None:
    clock = ManualClock()
    sampling = ScrapeIntervals(policy, source, clock)
    answer, source.answers[TOP] = source.answers[TOP], SourceUnreachable("refused")

    assert [sampling.windows(AT), sampling.windows(AT)] == [{}, {}]
    assert source.asked == [TOP]
    source.answers[TOP] = answer
    clock.advance(61)
    assert sampling.windows(AT) == {"cpu.node": 240.0}
    source.answers[TOP] = SourceUnreachable("refused")
    clock.advance(601)
    assert sampling.windows(AT) == {"cpu.node": 240.0}


AFTER_OUTAGE = {AT - 600: AT - 665, AT: AT - 5}


def test_the_first_scrape_after_an_outage_does_not_stretch_the_windows(source, policy):
    source.answers[MOMENTS] = [(SLOW, AFTER_OUTAGE), (QUICK, AFTER_OUTAGE)]

    assert ScrapeIntervals(policy, source, ManualClock()).windows(AT) == {}


def test_a_job_with_a_gap_keeps_its_interval_and_is_measured_again_soon(source, policy):
    clock = ManualClock()
    sampling = ScrapeIntervals(policy, source, clock)
    sampling.windows(AT)
    source.answers[MOMENTS] = [(SLOW, AFTER_OUTAGE), (QUICK, told(15))]
    clock.advance(601)
    assert sampling.windows(AT) == {"cpu.node": 240.0}

    source.answers[MOMENTS] = [(SLOW, told(30)), (QUICK, told(15))]
    clock.advance(61)
    assert sampling.windows(AT) == {"cpu.node": 120.0}


@pytest.mark.parametrize(("other", "window"), [(15, 60.0), (120, 420.0)])
def test_one_target_that_loses_scrapes_does_not_set_the_windows_of_all(policy, other, window):
    flaky, sound = {"job": "node", "instance": "n1"}, {"job": "node", "instance": "n2"}
    answers = {
        TOP: [(flaky, 1.0)],
        'timestamp({job="node",instance="n1"})': [(flaky, told(120))],
        'topk(2, topk by (instance) (1, use{job="node",instance!="n1"}))': [(sound, 1.0)],
        'timestamp({job="node",instance="n2"})': [(sound, told(other))],
    }

    assert ScrapeIntervals(policy, FakeSource(**answers), ManualClock()).windows(AT) == {"cpu.node": window}


def test_a_policy_that_leaves_nothing_open_asks_nothing(source: FakeSource) -> None:
    assert ScrapeIntervals(policy_of(cpu={"node": "rate(use[1m])"}), source, ManualClock()).windows(AT) == {}
    assert source.asked == []


def test_readings_are_asked_with_the_window_and_tell_it(source: FakeSource, policy: Policy) -> None:
    source.answers["rate(use[4m])"] = [({"node": "n1"}, 0.5)]
    reader = PrometheusReader(policy, source, lambda: Inventory(nodes={"n1": make_node("n1")}))

    history = reader.history(AT, span=60.0)
    reader.close()

    assert history.resources["cpu"].node.newest("n1") == 0.5
    assert history.rate_windows == {"cpu.node": 240.0}
    assert "rate(other[1m])" in source.asked

"""Scrape intervals are measured from samples, and set the rate windows."""

import pytest

from policies.model.policy import Policy
from simulator.clock import ManualClock
from sources.prometheus.responses import SourceUnreachable
from sources.signals.prometheus.reader import PrometheusReader
from sources.signals.prometheus.scrape_intervals import ScrapeIntervals
from sources.signals.reader import Inventory
from sources.signals.stores import ParentStore
from tests.builders import make_node
from tests.sources.signals.prometheus.scrapes import MOMENTS, QUICK, SLOW, TOP, told
from tests.sources.signals.source_fake import AT, FakeSource, policy_of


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


@pytest.mark.parametrize(("field", "minutes"), [("pod", [0, 1, 3, 7, 15]), ("pressure", [*range(16)])])
def test_an_absent_metric_is_searched_for_ever_less_often_unless_evictions_go_by_it(field, minutes):
    clock, source, asked = ManualClock(), FakeSource(), []
    sampling = ScrapeIntervals(policy_of(cpu={"node": "q", field: "rate(use[$rateWindow])"}), source, clock)

    for minute in range(16):
        sampling.windows(AT)
        asked += [minute] * (len(source.asked) - len(asked))
        clock.advance(60)

    assert asked == minutes


@pytest.mark.parametrize(
    ("later", "damaged", "queries"), [(120, False, 0), (601, False, 2), (-1, False, 0), (-9, False, 2), (0, True, 2)]
)
def test_the_next_process_measures_only_what_is_due(source, policy, later, damaged, queries):
    first, second, kept = *(ScrapeIntervals(policy, source, ManualClock()) for _ in range(2)), {}
    first.store = second.store = ParentStore(kept, kept.update)
    first.windows(AT)
    if damaged:
        kept["intervals"] = kept["intervals"].replace(b"60.0", b"-1")

    assert second.windows(AT + later) == {"cpu.node": 240.0}
    assert len(source.asked) == 2 + queries

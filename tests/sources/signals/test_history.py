"""Reading the workloads' history from Prometheus: how much is asked, and what a failure leaves."""

import numpy as np
import pytest

from policies.buoyancy.aging import with_last_known
from policies.buoyancy.expected_use import HISTORY_POINTS, HISTORY_STEP, history_times
from policies.values.cluster import Node
from simulator.clock import ManualClock
from simulator.prometheus import SequentialQueries
from sources.signals.prometheus.reader import PrometheusReader
from sources.signals.reader import Inventory
from tests.builders import NOW
from tests.sources.signals.history_fake import POLICY, Prometheus


def reader(source, *, nodes=3):
    inventory = Inventory(nodes={f"n{at}": Node(name=f"n{at}") for at in range(nodes)})
    return PrometheusReader(POLICY, source, lambda: inventory, clock=ManualClock(NOW), asker=SequentialQueries())


def web(history):
    return history.of(["shop/web"])[0].tolist()


def test_each_moment_is_asked_for_once():
    source = Prometheus()
    reading = reader(source)

    for step in range(60):
        at = NOW + step * HISTORY_STEP / 2
        assert web(reading.use_history("cpu", at)) == history_times(at).tolist()

    assert sum(source.asked) <= HISTORY_POINTS + 30
    assert set(source.asked[3:]) == {1}


def test_query_of_the_largest_cluster_covers_one_moment():
    source = Prometheus()

    history = reader(source, nodes=5000).use_history("cpu", NOW)

    assert source.asked == [1] * HISTORY_POINTS
    assert web(history) == history_times(NOW).tolist()


def test_failure_leaves_the_history_missing_and_is_not_retried_at_once():
    source = Prometheus(most=0)
    reading = reader(source)

    found = [reading.use_history("cpu", NOW + after) for after in (0, 15, 30)]

    assert np.isnan([*map(web, found)]).all()
    assert len(source.asked) == 1
    assert "too many samples" in reading.failures()["cpu.history"]


def test_query_that_is_too_large_is_split():
    reading = reader(Prometheus(most=2))

    for minute in range(15):
        history = reading.use_history("cpu", NOW + 60 * minute)

    assert web(history) == history.times.tolist()
    assert reading.failures() == {}


def test_moments_before_prometheus_started_are_missing_without_an_error():
    reading = reader(Prometheus(since=NOW - 600))

    history = reading.use_history("cpu", NOW)

    assert np.isfinite(web(history)).tolist() == (history.times >= NOW - 600).tolist()
    assert reading.failures() == {}


@pytest.mark.parametrize("most", [0, np.inf])
def test_poll_keeps_its_fresh_values_whether_or_not_the_history_fails(most):
    reading = reader(Prometheus(most=most))

    last, latest = reading.latest(NOW), reading.latest(NOW + 15)
    cpu = with_last_known(latest, last, stale_after=60).resources["cpu"]

    assert cpu.workload.newest("shop/web") == NOW + 15
    assert np.isfinite(web(cpu.history)).all() == (most > 0) == ("cpu.history" not in latest.failures)

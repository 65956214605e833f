"""The meter asks only what it needs, and never takes a missing sample for an idle pod."""

import numpy as np

from descheduler.cycle.work_meter import WorkMeter
from policies.model.loading import load_preset
from policies.values.recent_cpu import RecentCpu
from policies.values.signals import Grid, Traces
from tests.builders import make_node, make_pod

WORKER = make_pod("worker-0", work_sign="worker")
NODES = {"n1": make_node("n1")}
LOADED = load_preset("recommended-v2")


class _Source:
    """Has the worker's present cores, and its past if `past_cores` is set."""

    def __init__(self, cores, *, past_cores=None, verified=True):
        self.cores = cores
        self.past_cores = past_cores
        self.verified = verified
        self.asked = []
        self.meter = WorkMeter(lambda _loaded, _inventory: self)

    def pods(self, _resource, _at):
        self.asked.append("present")
        return self._grid([self.cores])

    def traces(self, _resource, at, *, span):
        self.asked.append("past")
        if self.past_cores is None:
            return None
        return Traces(times=np.linspace(at - span, at, len(self.past_cores)), use=self._grid(self.past_cores))

    def _grid(self, cores):
        values = np.array([cores])
        states = np.zeros(values.shape, np.uint8)
        return Grid.of((str(WORKER),), values=values, states=states, ages=values * 0, verified=self.verified)

    def measure(self, now=1000.0, pod=WORKER):
        return self.meter.measure([pod], NODES, LOADED, now=now).get(pod.uid)


def test_without_a_worker_nothing_is_queried():
    source = _Source(1.0)

    assert (source.meter.measure([], NODES, LOADED, now=1000.0), source.asked) == ({}, [])


def test_the_past_of_a_busy_worker_is_not_read():
    source = _Source(2.0)

    assert (source.measure().peak, source.asked) == (2.0, ["present"])


def test_the_past_of_a_quiet_worker_is_read_once():
    source = _Source(0.0, past_cores=[0.0, 0.01, 0.0, 0.0])

    assert source.measure(1000.0) == source.measure(1015.0) == RecentCpu(peak=0.01)
    assert source.asked == ["present", "past", "present"]


def test_the_past_shows_that_a_build_only_pauses():
    assert _Source(0.0, past_cores=[3.0, 3.0, 3.0, 0.0]).measure().peak == 3.0


def test_without_a_past_a_worker_is_idle_only_after_it_was_watched_for_minutes():
    source = _Source(0.0)

    complete = [source.measure(now).is_complete for now in (1000.0, 1060.0, 1120.0, 1180.0)]

    assert complete == [False, False, False, True]


def test_earlier_samples_do_not_stand_in_for_a_missing_one():
    source = _Source(0.0, past_cores=[0.0] * 4)
    source.measure(1000.0)
    source.cores = np.nan

    assert source.measure(1015.0) is None


def test_a_value_of_unknown_age_proves_nothing():
    assert _Source(0.0, past_cores=[0.0] * 4, verified=False).measure() is None

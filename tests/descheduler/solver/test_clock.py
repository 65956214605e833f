"""When a solve ends before its time limit."""

import threading
from dataclasses import replace
from types import SimpleNamespace

import numpy as np
import pytest

from descheduler.solver import clock
from descheduler.solver.search import CpSatRunner
from descheduler.solver.solution import Options
from descheduler.solver.stages import SolveState
from simulator.clock import ManualClock
from tests.descheduler.solver.builders import make_item, make_problem, make_site

PENDING = -1


@pytest.fixture
def time(monkeypatch):
    manual = ManualClock()
    monkeypatch.setattr(clock, "time", SimpleNamespace(monotonic=manual.monotonic))
    return manual


def start(*waiting, leaving=False, **options):
    """Return the search for two pods that run on the first of two nodes, and for waiting pods with these CPUs."""
    running = [make_item(f"running-{cpu}", requests=(cpu, 1, 1), node=0) for cpu in (10, 20)]
    running[1] = replace(running[1], must_leave=leaving)
    pending = [make_item(f"waiting-{at}", requests=(cpu, 1, 1), node=None) for at, cpu in enumerate(waiting)]
    stop = threading.Event()
    problem = make_problem([*running, *pending], [make_site("a"), make_site("b")])
    return SolveState(problem, Options(**options), stop, CpSatRunner(stop)).search


@pytest.mark.parametrize(
    ("waiting", "plan", "options", "is_over"),
    [
        pytest.param([50] * 3, [0, 1, 0, 0, 0], {}, True, id="three pods are placed"),
        pytest.param([50, 9000], [0, 1, 0, PENDING], {}, True, id="the other pod fits no node"),
        pytest.param([50] * 4, [0, 1, 0, 0, 0, 0], {}, False, id="four pods"),
        pytest.param([50, 50], [0, 1, 0, PENDING], {}, False, id="a pod still waits"),
        pytest.param([50, 50], [0, PENDING, 0, 0], {"evict_for_count": True}, False, id="a pod is evicted"),
        pytest.param([], [0, 1], {"leaving": True}, False, id="a pod must leave its node"),
        pytest.param([50], [0, 1, 0], {"time_limit": 100.0}, False, id="a long time limit"),
    ],
)
def test_a_search_ends_early_only_once_a_few_pods_are_all_placed(time, waiting, plan, options, is_over):
    search = start(*waiting, **options)

    assert search.offer(np.array(plan))
    time.advance(1)

    assert search.clock.over() is is_over


def test_a_better_plan_prolongs_the_search(time):
    search = start(50)
    search.offer(np.array([1, 1, 0]))
    time.advance(0.5)

    assert search.offer(np.array([0, 1, 0]))
    time.advance(0.9)

    assert not search.clock.over()


def test_a_deterministic_search_keeps_all_its_time():
    search = start(50, deterministic=5.0)

    assert search.offer(np.array([0, 1, 0]))

    assert search.clock.left() == 5.0

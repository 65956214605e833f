"""Which end-to-end tests run, and when: what would harm users most comes first, and none starts once time is up.

Two markers say what a test needs of the others. `alone`: it measures a pace, or takes the whole machine; it runs after
the others and beside none. `together`: the tests of this file look at one set-up; one worker runs them, and once the
first of them has begun none is left out.
"""

import fcntl
import os
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

import pytest

# Whoever is not named comes after these, in the order of the alphabet.
FIRST = (
    "test_evictions",
    "test_plan_example",
    "test_rails",
    "test_plan_trouble",
    "test_plan_deaths",
    "test_deploy",
    "test_failing_signals",
    "test_extender_faults",
    "test_plan_fleet",
    "test_preempting",
    "test_plan_preemption",
    "test_soft_slo",
    "test_placing",
    "test_steering",
)
MARKERS = (
    "alone: measures a pace or takes the whole machine; no other end-to-end test runs meanwhile",
    "together: the tests of this file look at one set-up",
    "needs(feature): is deselected on a version of Kubernetes that lacks this (tests/e2e/versions.py)",
    "autoscaler: needs Cluster Autoscaler, and runs only if asked for (make e2e-autoscaler)",
    "rollouts: needs Argo Rollouts, and runs only if asked for (make e2e-rollouts)",
    "karpenter: needs Karpenter, and runs only if asked for (make e2e-karpenter)",
    "evictors: needs VPA, kubernetes-sigs/descheduler and Ansible, and runs only if asked for (make e2e-evictors)",
    "savings: consolidates 50 nodes beside Karpenter, and runs only if asked for (make e2e-savings)",
    "node_upgrade: replaces 20 nodes, and runs only if asked for (make e2e-node-upgrade)",
    "landings: moves many pods among up to 500 nodes, and runs only if asked for (make e2e-landings, e2e-churn)",
    "long_installation: takes minutes, and runs only if asked for (make e2e-installations, make e2e-jobs)",
)
ON_REQUEST = (
    "autoscaler",
    "rollouts",
    "karpenter",
    "evictors",
    "savings",
    "node_upgrade",
    "landings",
    "long_installation",
)
# The moment (Unix seconds) after which no test may start; without it all run.
VARIABLE = "E2E_START_UNTIL"
_NO_TIME = "left out: its time to start was over"


class Schedule:
    """A plugin of pytest, in each worker and in the process that collects their reports."""

    def __init__(self) -> None:
        self._until = float(os.environ.get(VARIABLE) or "inf")
        self._begun: set[Path] = set()
        self._left_out: list[str] = []
        self._seconds: Counter[str] = Counter()

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> Iterator[None]:
        """Run a test beside those of other workers or beside none; its own time-out begins when it may run."""
        turn = fcntl.LOCK_EX if item.get_closest_marker("alone") else fcntl.LOCK_SH
        with open(__file__) as everybodys:  # noqa: PTH123  # any file that all workers see will do
            fcntl.flock(everybodys, turn)
            return (yield)

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_setup(self, item: pytest.Item) -> None:
        """Leave a test out, before anything is set up for it, if it comes too late."""
        together = item.get_closest_marker("together") is not None
        if time.time() > self._until and not (together and item.path in self._begun):
            pytest.skip(_NO_TIME)
        self._begun.add(item.path)

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Note who was left out, and for how long each file has kept a worker busy."""
        if not isinstance(report, pytest.SubtestReport):  # its time is also part of its test's
            self._seconds[report.nodeid.partition("::")[0]] += report.duration
        if report.skipped and _NO_TIME in str(report.longrepr):
            self._left_out.append(report.nodeid)

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> Iterator[None]:
        """Say at the very end what nobody may miss."""
        yield
        if self._seconds:
            terminalreporter.section("seconds by file")
        for file, seconds in self._seconds.most_common():
            terminalreporter.line(f"{seconds:6.0f} {file}")
        if self._left_out:
            late = time.strftime("%H:%M:%S", time.localtime(self._until))
            title = f"LEFT OUT, NOT TESTED: {len(self._left_out)} tests, as none may start after {late}"
            terminalreporter.section(title, red=True, bold=True)
            for name in self._left_out:
                terminalreporter.line(name, red=True)


def in_order(items: list[pytest.Item]) -> list[pytest.Item]:
    """Return the tests in the order of what they are worth, those that run alone at the end, each with its worker."""
    for item in items:
        if item.get_closest_marker("alone"):
            item.add_marker(pytest.mark.xdist_group("alone"))
        elif item.get_closest_marker("together"):
            item.add_marker(pytest.mark.xdist_group(item.path.stem))
    return sorted(items, key=_turn)


def _turn(item: pytest.Item) -> tuple[bool, int]:
    name = item.path.stem
    return item.get_closest_marker("alone") is not None, FIRST.index(name) if name in FIRST else len(FIRST)

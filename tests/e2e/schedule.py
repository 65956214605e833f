"""Which end-to-end tests run, and in what order.

Two markers say what a test needs of the others. `alone`: it measures a pace, or takes the whole machine; it runs after
the others and beside none. `together`: the tests of this file look at one set-up, so one worker runs them.
"""

import fcntl
from collections import Counter
from collections.abc import Iterator

import pytest

# These take longest. If one began last, the other workers would be idle until it ends. The rest follow by name.
FIRST = (
    "test_surge",
    "test_drains",
    "test_surge_controllers",
    "test_deploy",
    "test_webhook_steering",
    "test_drains_as_shipped",
    "test_webhook_layout_changes",
    "test_rights_table",
    "test_chart_notes",
    "test_chart",
    "test_doctor",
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
    "long_installation: is a long walk or a further variant, and runs nightly (make e2e-installations, make e2e-jobs)",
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


class Schedule:
    """A plugin of pytest, in each worker and in the process that collects their reports."""

    def __init__(self) -> None:
        self._seconds: Counter[str] = Counter()

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> Iterator[None]:
        """Run a test beside those of other workers or beside none; its own time-out begins when it may run."""
        turn = fcntl.LOCK_EX if item.get_closest_marker("alone") else fcntl.LOCK_SH
        with open(__file__) as everybodys:  # noqa: PTH123  # any file that all workers see will do
            fcntl.flock(everybodys, turn)
            return (yield)

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Note for how long each file has kept a worker busy."""
        if not isinstance(report, pytest.SubtestReport):  # its time is also part of its test's
            self._seconds[report.nodeid.partition("::")[0]] += report.duration

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> Iterator[None]:
        """Print those times at the very end."""
        yield
        if self._seconds:
            terminalreporter.section("seconds by file")
        for file, seconds in self._seconds.most_common():
            terminalreporter.line(f"{seconds:6.0f} {file}")


def in_order(items: list[pytest.Item]) -> list[pytest.Item]:
    """Return the tests with the longest first and those that run alone at the end, each with its worker."""
    for item in items:
        if item.get_closest_marker("alone"):
            item.add_marker(pytest.mark.xdist_group("alone"))
        elif item.get_closest_marker("together"):
            item.add_marker(pytest.mark.xdist_group(item.path.stem))
    return sorted(items, key=_turn)


def _turn(item: pytest.Item) -> tuple[bool, int]:
    name = item.path.stem
    return item.get_closest_marker("alone") is not None, FIRST.index(name) if name in FIRST else len(FIRST)

"""What holds for every test: how wide it prints, how it logs, how Hypothesis searches, when garbage is collected."""

import fcntl
import gc
import logging
import os
import shutil

import pytest
from hypothesis import HealthCheck, settings

# pytest-xdist gives its workers a terminal of 80 columns, in which what is printed would be broken into lines.
os.environ.pop("COLUMNS", None)
os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")  # as the command `bayplan` does: its other threads only spin

# These helpers check results for several test files. Their failed assertions should show the values, as a test's do.
pytest.register_assert_rewrite(
    "tests.descheduler.calls",
    "tests.descheduler.plans.execution.endings",
    "tests.descheduler.plans.execution.guarded",
)

# A loaded machine is no failure: the deadline and the speed check measure the machine, pytest-timeout stops what hangs.
_ALWAYS = settings(deadline=None, print_blob=True, suppress_health_check=[HealthCheck.too_slow])
# The same few examples every time, so that red means the change and not the dice.
settings.register_profile("quick", _ALWAYS, max_examples=8, derandomize=True, database=None)
# `make test-deep`: each run searches anew, and remembers what failed.
settings.register_profile("deep", _ALWAYS, max_examples=300)
settings.load_profile("quick")


@pytest.fixture(autouse=True)
def _root_logger_as_found():
    """Undo what a command did to logging, which would hide later tests' messages or send them to a closed stream."""
    root = logging.getLogger()
    level, handlers = root.level, set(root.handlers)
    yield
    for added in set(root.handlers) - handlers:
        if not type(added).__module__.startswith("_pytest"):
            root.removeHandler(added)
    if root.level != level:
        root.setLevel(level)


def pytest_configure(config: pytest.Config) -> None:
    """Fail tests in which a service has an incident, and forbid tests to skip in CI."""
    config.pluginmanager.import_plugin("tests.incidents")
    if os.environ.get("CI") == "true":
        config.pluginmanager.import_plugin("tests.skips")


def pytest_runtest_setup(item: pytest.Item) -> None:
    """Skip what needs promtool where that is missing. `make test-slow` installs it."""
    if item.get_closest_marker("promtool") and not shutil.which("promtool"):
        pytest.skip("promtool (Debian package prometheus) is not on this machine")


@pytest.hookimpl(wrapper=True)
def pytest_collection():
    """Keep the garbage collector off the test modules, whose millions of objects live until the end."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.freeze()
        gc.set_threshold(20_000)
        gc.enable()


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: pytest.Collector):
    """Let one worker at a time import a test module, so that the others find its bytecode and need not compile it."""
    if not isinstance(collector, pytest.Module):
        return (yield)
    with collector.path.open() as module:
        fcntl.flock(module, fcntl.LOCK_EX)
        return (yield)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """Print what tests measured (`record_property`), so that a run also tells by how much a bound was kept."""
    measured = [
        (report.nodeid.rpartition("::")[2], name, value)
        for outcome in ("", "error")
        for report in terminalreporter.getreports(outcome)
        if report.when == "teardown"  # only this one also has what fixtures recorded in their end
        for name, value in report.user_properties
    ]
    if measured:
        terminalreporter.section("measured")
        for test, name, value in measured:
            terminalreporter.line(f"{test}: {name} {value}")

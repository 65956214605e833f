"""`python -m tests.retrying PYTEST_ARGUMENTS`: run pytest, and retry once the tests in which only a wait timed out.

Real processes on a shared machine can be late, and a late Prometheus makes a descheduler `blind`. So that counts as a
timeout too. Any other failure, in any phase of any test, ends the run without a retry, unless it only says that the
late test is unfinished. The module is also the pytest plugin that tells these apart; it reports through a file.
"""

import json
import subprocess
import sys
import tempfile
from dataclasses import asdict, dataclass, field
from pathlib import Path

import pytest

from controlplane.incidents.collecting import BlindProcessError
from controlplane.waiting import UnfinishedError, WaitTimeoutError


@dataclass
class Outcomes:
    """The tests of one run by ID. Setup, call and teardown count separately, so a test may be in several fields."""

    passed: list[str] = field(default_factory=list)
    failed: list[str] = field(default_factory=list)
    timed_out: dict[str, str] = field(default_factory=dict)
    skipped: dict[str, str] = field(default_factory=dict)

    @classmethod
    def read(cls, path):
        """Read a run's file; a run that crashed leaves none."""
        return cls(**json.loads(path.read_text())) if path.exists() else cls()


def is_timeout(error):
    """Return whether an exception is a timed-out wait, and hides no other exception in its chain or group."""
    if isinstance(error, BaseExceptionGroup):
        own = all(map(is_timeout, error.exceptions))
    else:
        own = isinstance(error, WaitTimeoutError | BlindProcessError)
    return own and all(is_timeout(earlier) for earlier in (error.__cause__, error.__context__) if earlier)


def pytest_addoption(parser):
    parser.addoption("--outcomes", type=Path, help="write the outcomes to this file")
    parser.addoption("--retry-of", type=Path, help="run only the tests that timed out in this file")


def pytest_configure(config):
    if not hasattr(config, "workerinput"):  # xdist's workers send their reports to the controller
        config.pluginmanager.register(_Recorder(config.option.outcomes))


@pytest.hookimpl(trylast=True)  # older releases of xdist append the group to each ID first
def pytest_collection_modifyitems(config, items):
    if config.option.retry_of:
        wanted = Outcomes.read(config.option.retry_of).timed_out
        items[:] = [item for item in items if item.nodeid in wanted]


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(call):
    report = yield
    if call.excinfo and is_timeout(call.excinfo.value):
        report.timed_out = str(call.excinfo.value).partition("; last seen")[0].partition("\n\n")[0].replace("\n", " ")
    report.unfinished = bool(call.excinfo and call.excinfo.errisinstance(UnfinishedError))
    return report


class _Recorder:
    def __init__(self, path):
        self._path, self._outcomes = path, Outcomes()

    def pytest_runtest_logreport(self, report):
        if report.failed and hasattr(report, "timed_out"):
            self._outcomes.timed_out.setdefault(report.nodeid, report.timed_out)
        elif report.failed:
            if not (getattr(report, "unfinished", False) and report.nodeid in self._outcomes.timed_out):
                self._outcomes.failed.append(report.nodeid)
        elif report.skipped:
            self._outcomes.skipped[report.nodeid] = getattr(report, "wasxfail", None) or report.longrepr[-1]
        elif report.when == "call":
            self._outcomes.passed.append(report.nodeid)

    def pytest_collectreport(self, report):
        if not report.passed:
            self.pytest_runtest_logreport(report)

    def pytest_sessionfinish(self):
        self._path.write_text(json.dumps(asdict(self._outcomes)))


def _run(arguments, path):
    command = [sys.executable, "-m", "pytest", "-p", "tests.retrying", f"--outcomes={path}", *arguments]
    return subprocess.run(command, check=False).returncode, Outcomes.read(path)


def _print_section(title, tests):
    """Print a section. `.ci/run` repeats that of the retries in its summary."""
    if tests:
        lines = (f"=== {title}", *(f"{test}: {text}" for test, text in tests.items()), "===")
        print(*lines, sep="\n", flush=True)  # noqa: T201


def _retry_verdict(test, second):
    if test in second.failed or test in second.timed_out:
        return "FAILED again"
    if test in second.passed:
        return "passed"
    return f"FAILED, as it did not run again ({second.skipped.get(test, 'not collected')})"


def main(arguments, run=_run):
    """Return the exit status of the first run, or that of the retry."""
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "first.json")
        status, first = run(arguments, path)
        _print_section("SKIPPED, NOT TESTED", first.skipped)
        if status != pytest.ExitCode.TESTS_FAILED or first.failed or not first.timed_out:
            return status
        status, second = run([*arguments, f"--retry-of={path}"], Path(folder, "second.json"))
    verdicts = {test: _retry_verdict(test, second) for test in first.timed_out}
    lines = {test: f"{first.timed_out[test]}; on retry {verdict}" for test, verdict in verdicts.items()}
    _print_section("RETRIED after a timeout", lines)
    return status or int(set(verdicts.values()) != {"passed"})


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

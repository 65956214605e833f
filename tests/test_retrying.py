"""CI retries timed-out waits and nothing else, and takes no skip for a pass."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests import retrying
from tests.retrying import Outcomes

ROOT = Path(__file__).parents[1]
LATE = Outcomes(passed=["b"], timed_out={"a": "waited 60 s for a pod"})
SUITE = """
import pytest
from controlplane.waiting import UnfinishedError, never, wait_until

def time_out():
    wait_until(lambda: False, "a pod", timeout=-1)

@pytest.fixture
def auditor():
    yield
    assert not ["web-0 was evicted twice"]

@pytest.fixture
def slow_end():
    yield
    time_out()

@pytest.fixture
def pending():
    yield
    raise UnfinishedError

def test_unfinished(pending): pass
def test_late_and_unfinished(pending): time_out()
def test_passes(): pass
def test_late(): time_out()
def test_late_in_teardown(slow_end): pass
def test_late_and_audited(auditor): time_out()
def test_late_and_audited_in_teardown(auditor, slow_end): pass
def test_asserts(): assert False
def test_forbidden_event(): never(lambda: True, "an eviction", during=60)
def test_skips(): pytest.skip("no root")
def test_asserts_then_late():
    try:
        assert False
    finally:
        time_out()
"""
LATE_ONCE = """
import pathlib, pytest
from controlplane.waiting import wait_until

@pytest.mark.xdist_group("alone")
def test_late_once():
    again = pathlib.Path("ran").exists()
    pathlib.Path("ran").touch()
    wait_until(lambda: again, "a pod", timeout=-1)

def test_runs_once():
    pathlib.Path("other").touch(exist_ok=False)
"""


def run_python(folder, suite, *arguments):
    (folder / "test_it.py").write_text(suite)
    variables = os.environ | {"PYTHONPATH": f"{ROOT}:{ROOT / 'tools'}", "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", *arguments]
    return subprocess.run(command, cwd=folder, env=variables, capture_output=True, text=True, check=False)


def names(tests):
    return {test.rpartition("::test_")[2] for test in tests}


@pytest.mark.slow
def test_only_a_wait_counts_as_timed_out(tmp_path):
    run_python(tmp_path, SUITE, "pytest", "-p", "tests.retrying", "--outcomes=found.json", "--tb=no")

    found = Outcomes.read(tmp_path / "found.json")

    assert names(found.timed_out) - names(found.failed) == {"late", "late_in_teardown", "late_and_unfinished"}
    assert names(found.failed) == {
        "late_and_audited",
        "late_and_audited_in_teardown",
        "asserts",
        "unfinished",
        "forbidden_event",
        "asserts_then_late",
    }
    assert found.skipped == {"test_it.py::test_skips": "Skipped: no root"}


@pytest.mark.slow
def test_late_test_is_retried_alone_and_named_under_xdist(tmp_path):
    result = run_python(tmp_path, LATE_ONCE, "tests.retrying", "-p", "xdist.plugin", "-n1", "--dist=loadgroup")

    assert result.returncode == 0, result.stdout
    assert result.stdout.endswith(
        "=== RETRIED after a timeout\ntest_it.py::test_late_once: waited -1 s for a pod; on retry passed\n===\n"
    )


@pytest.mark.parametrize(
    ("runs", "status"),
    [
        pytest.param([(0, Outcomes(passed=["a"]))], 0, id="passes"),
        pytest.param([(1, Outcomes(failed=["a"], timed_out=LATE.timed_out))], 1, id="finding beside a timeout"),
        pytest.param([(1, Outcomes(failed=["b"], timed_out=LATE.timed_out))], 1, id="another test fails"),
        pytest.param([(2, LATE)], 2, id="interrupted"),
        pytest.param([(1, Outcomes())], 1, id="crashes"),
        pytest.param([(1, LATE), (0, Outcomes(passed=["a"]))], 0, id="passes on retry"),
        pytest.param([(1, LATE), (1, LATE)], 1, id="late again"),
        pytest.param([(1, LATE), (1, Outcomes(passed=["a"], failed=["a"]))], 1, id="finding on retry"),
        pytest.param([(1, LATE), (0, Outcomes(skipped={"a": "no time"}))], 1, id="skips on retry"),
        pytest.param([(1, LATE), (0, Outcomes())], 1, id="missing on retry"),
    ],
)
def test_status_and_number_of_runs(runs, status):
    left = iter(runs)

    assert retrying.main([], run=lambda *_: next(left)) == status
    assert next(left, None) is None


@pytest.mark.slow
def test_skipped_test_fails_in_ci(tmp_path):
    (tmp_path / "test_module.py").write_text("import pytest\npytest.importorskip('not_installed')")
    suite = """import pytest
@pytest.mark.skipif(True, reason="no promtool")
def test_unit(): pass
@pytest.mark.e2e
def test_end_to_end(): pytest.skip("no root")
"""

    result = run_python(tmp_path, suite, "pytest", "-p", "tests.skips", "--continue-on-collection-errors")

    assert "may not skip under CI=true. Skipped: no promtool" in result.stdout
    assert "may not skip under CI=true. Skipped: could not import 'not_installed'" in result.stdout
    assert "may not skip under CI=true. Skipped: no root" in result.stdout

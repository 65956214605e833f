"""The plugin that fails a test for an incident. One run of pytest plants each kind, and its outcomes are compared."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.retrying import Outcomes

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[1]
SUITE = """
import logging, subprocess, sys, threading
import flask, pytest
from hypothesis import given, settings, strategies
from bayplan.logs import LogFormat, LogLevel, set_up_logging
from controlplane.processes import RunSandbox
from controlplane.waiting import wait_until
from sources.runtime import Health, supervise
from tests.planted_incidents import CRASH, crashing_cycles, prometheus_down, run_services, run_stand_in

def crash():
    raise RuntimeError("planted")

def crash_a_cycle(error=None):
    with crashing_cycles(error):
        run_services()

def supervise_once(task):
    stop = threading.Event()
    stop.wait = lambda seconds: stop.set()
    supervise("planted", task, stop=stop, health=Health())

@pytest.fixture(scope="module")
def shared_run():
    with RunSandbox() as run:
        yield run

@pytest.fixture
def crash_at_the_end():
    with RunSandbox() as run:
        yield
        run_stand_in(run, CRASH)

def test_passes_with_healthy_services(): run_services()
def test_fails_for_a_failed_cycle(): crash_a_cycle()
def test_fails_for_a_failed_task(): supervise_once(crash)
def test_fails_for_a_task_that_returns(): supervise_once(lambda: None)

def test_fails_for_a_blind_cycle():
    with prometheus_down():
        run_services()

def test_fails_for_a_thread():
    thread = threading.Thread(target=crash)
    thread.start()
    thread.join()

@pytest.mark.parametrize("view", [crash, lambda: ("", 500)])
def test_fails_for_http_500(view):
    app = flask.Flask("extender.admin")
    app.add_url_rule("/metrics", view_func=view)
    assert app.test_client().get("/metrics").status_code == 500

def test_fails_although_a_command_set_logging_up():
    set_up_logging(LogLevel.ERROR, LogFormat.JSON)
    logging.disable()
    try:
        supervise_once(crash)
    finally:
        logging.disable(logging.NOTSET)

@settings(database=None, deadline=None)
@given(strategies.booleans())
def test_fails_under_hypothesis(crashes):
    if crashes:
        supervise_once(crash)

def test_fails_for_a_worker_process():
    subprocess.run([sys.executable, "-c", "from sources.runtime import supervise; supervise('', 0, stop=0, health=0)"])

def test_fails_for_a_shared_process(shared_run): run_stand_in(shared_run, CRASH)
def test_passes_after_another_test_broke_the_shared_process(shared_run): pass
def test_fails_in_teardown(crash_at_the_end): pass

def test_fails_and_is_not_retried_after_a_timeout(shared_run):
    run_stand_in(shared_run, CRASH)
    wait_until(lambda: False, "a move", timeout=0)

@pytest.mark.expects_traceback("RuntimeError: planted")
def test_passes_with_the_expected_traceback(): crash_a_cycle()

@pytest.mark.expects_blind("planted outage")
def test_passes_with_the_expected_outage():
    with prometheus_down():
        run_services()

@pytest.mark.expects_traceback("RuntimeError: planted")
def test_fails_for_another_cause(): crash_a_cycle(TypeError("a bug"))

@pytest.mark.expects_blind("planted")
def test_fails_for_another_kind(): crash_a_cycle()

@pytest.mark.expects_traceback
def test_fails_with_a_marker_that_names_no_cause(): pass
"""


def test_each_kind_of_incident_fails_its_own_test_and_no_other(tmp_path):
    (tmp_path / "test_it.py").write_text(SUITE)
    variables = os.environ | {"PYTHONPATH": f"{ROOT}:{ROOT / 'tools'}", "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", "pytest", "-p", "tests.conftest", "-p", "tests.retrying", "--outcomes=it.json"]

    done = subprocess.run(command, cwd=tmp_path, env=variables, capture_output=True, text=True, check=False)

    outcomes = Outcomes.read(tmp_path / "it.json")
    failed = {test.partition("::")[2] for test in outcomes.failed}
    passed = {test.partition("::")[2] for test in outcomes.passed} - failed
    assert [test for test in failed if not test.startswith("test_fails")] == []
    assert [test for test in passed if not test.startswith("test_passes")] == []
    assert (len(failed), len(passed), outcomes.timed_out) == (16, 4, {})
    assert '@pytest.mark.expects_traceback("TypeError: a bug")' in done.stdout

"""A pytest plugin that fails a test if a service logs a traceback, fails a cycle or task, or is `blind`.

A test that causes such an incident on purpose names a piece of its cause in a marker. `expects_traceback` is for an
exception, and `expects_blind` for the state `blind`. `expects_failure` is for a fault without an exception: a restarted
task, a failed solver, HTTP 500 or a failed CronJob run. Any other cause still fails the test. Otherwise add no marker,
but fix the service, or the stand-in that misled it.

This covers services in the test's own process, and real processes, whose logs are read after each test. Start a real
service through `RunSandbox`, or its log is not read. An end-to-end test with an exception or a fault is never retried.
One whose process was only `blind` is retried once, because a busy machine can make Prometheus late.

These need no marker:

* The missing or stale samples that the stand-ins for load cause on purpose (`tests/e2e/missing_samples.py`).
* `not enough history` while a new descheduler warms up with metrics-server or the kubelets.
* A wait of up to 30 s for a new descheduler's first lists from the API server.
* A process that goes blind while the test's fixtures stop it.
"""

import json
import re
from pathlib import Path

import pytest

from controlplane.incidents.collecting import BlindProcessError, Collector, IncidentError, describe, report
from controlplane.incidents.kinds import Expectation, IncidentKind, unexpected
from controlplane.incidents.log_lines import TRACEBACK_HEAD, incidents_in
from evaluation.incidents import watching

_COLLECTOR = pytest.StashKey[Collector]()
_CHECKOUT = re.escape(str(Path(__file__).parents[1]))
_SHIPPED_FRAME = re.compile(rf'File "{_CHECKOUT}/(descheduler|extender|sources|webhook)/')
_LONGEST_SUGGESTION = 70


def pytest_configure(config):
    for kind in IncidentKind:
        meaning = "a service may have this incident, if its cause contains one of the texts"
        config.addinivalue_line("markers", f"expects_{kind}(*texts): {meaning}")


@pytest.hookimpl(wrapper=True)
def pytest_runtestloop(session):
    with watching() as collector:
        session.config.stash[_COLLECTOR] = collector
        return (yield)


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_call(item):
    """Judge what happened during the test and its set-up."""
    __tracebackhide__ = True
    return (yield from _run_and_check(item, phases=("setup", "call")))


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_teardown(item):
    """Judge what happened while the fixtures ended."""
    __tracebackhide__ = True
    return (yield from _run_and_check(item, phases=("teardown",)))


def _run_and_check(item, *, phases):
    """Raise `IncidentError` even if the test has failed already. So a crash is never retried as a mere timeout."""
    __tracebackhide__ = True
    try:
        result = yield
    except Exception, pytest.fail.Exception:
        _check(item, phases)
        raise
    _check(item, phases)
    return result


def _check(item, phases):
    _report_printed_tracebacks(item, phases)
    incidents = item.config.stash[_COLLECTOR].take()
    if "teardown" in phases:
        # Fixtures may take away a process's metrics or permissions just before they stop it.
        incidents = [one for one in incidents if not (one.kind is IncidentKind.BLIND and one.has_ended)]
    incidents = unexpected(incidents, _expectations(item))
    if incidents:
        may_be_late = all(incident.kind is IncidentKind.BLIND and incident.log for incident in incidents)
        raise (BlindProcessError if may_be_late else IncidentError)(_failure_message(incidents))


def _expectations(item):
    return [
        Expectation(kind, text)
        for kind in IncidentKind
        for marker in item.iter_markers(f"expects_{kind}")
        for text in marker.args or [""]
    ]


def _report_printed_tracebacks(item, phases):
    """Report the tracebacks that worker processes and the standard library's HTTP server print without logging."""
    for phase, stream, text in item._report_sections:
        if phase in phases and stream == "stderr" and TRACEBACK_HEAD in text:
            for incident in incidents_in(text):
                if _SHIPPED_FRAME.search(incident.details):  # not that of a test's own fake server
                    report(incident)


def _failure_message(incidents):
    markers = dict.fromkeys(map(_suggested_marker, incidents))
    return "\n".join(
        (
            f"expected no traceback, failure or state `blind` in a service, got:\n{describe(incidents)}",
            "",
            "If this test causes that on purpose, add the marker. Otherwise, fix the service or its stand-in.",
            *(f"    {marker}" for marker in markers),
        )
    )


def _suggested_marker(incident):
    """Return a marker with a piece of the cause that is the same in every run: no port, time or number of a pod."""
    exception = re.search(r"\b\w*(Error|Exception): .*", incident.cause)
    cause = exception[0] if exception else incident.cause
    longest_without_digits = max(re.split(r"\S*\d\S*", cause), key=len)
    text = longest_without_digits[:_LONGEST_SUGGESTION].strip() or cause
    return f"@pytest.mark.expects_{incident.kind}({json.dumps(text, ensure_ascii=False)})"

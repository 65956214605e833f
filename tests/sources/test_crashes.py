"""When a task keeps failing, and when it has recovered."""

import re

import pytest

from descheduler.records.store import RecordsUnreadable
from policies.model.document import PolicyErrors
from simulator.clock import ManualClock
from sources.crashes import Crash
from sources.kube.api import Forbidden, ServerError, Unreachable
from sources.kube.decode.fields import MalformedObject
from sources.kubelet.client import KubeletError
from sources.prometheus.responses import SourceTimedOut
from sources.runtime import Health, TaskState, supervise
from sources.signals.background import BackgroundTask
from tests.crashing import crash_repeatedly
from tests.stepping import SteppingEvent


@pytest.fixture
def health():
    return Health(ManualClock())


def failing_tasks(health):
    return [crash.task for crash in health.failing()]


def supervise_for(seconds, task, health):
    """Return the tasks that keep failing after this time."""
    failing = []
    health.clock.call_after(seconds, lambda: failing.extend(failing_tasks(health)))
    stop = SteppingEvent(health.clock, stop_at=health.clock.monotonic() + seconds + 1)
    supervise("poll", task, stop=stop, health=health)
    return failing


def divide_by_zero():
    return 1 / 0


@pytest.mark.parametrize("task", [divide_by_zero, lambda: None], ids=["raises", "returns"])
@pytest.mark.parametrize(("seconds", "failing"), [(30, []), (130, ["poll"])])
@pytest.mark.expects_traceback("ZeroDivisionError")
@pytest.mark.expects_failure("task poll returned")
def test_a_supervised_task_keeps_failing_after_about_a_minute(health, task, seconds, failing):
    assert supervise_for(seconds, task, health) == failing


def test_a_task_that_is_no_longer_needed_fails_no_probe(health):
    crash_repeatedly(health, "slacks")

    health.report("slacks", TaskState.STOPPED)

    assert failing_tasks(health) == []


def test_a_task_that_keeps_failing_does_not_look_healthy_between_its_crashes(health):
    crash_repeatedly(health, "poll")

    health.report("poll", TaskState.RUNNING)

    assert health.troubles() == ("poll: failing (KeyError: 'shop/web-0')",)


@pytest.mark.parametrize(
    ("times", "every", "failing"),
    [(1, 15, []), (4, 15, []), (5, 15, ["poll"]), (30, 1, []), (5, 300, ["poll"]), (50, 900, [])],
)
def test_only_crashes_that_go_on_count(health, times, every, failing):
    crash_repeatedly(health, "poll", times=times, every=every)

    assert failing_tasks(health) == failing


@pytest.mark.parametrize(("every", "recovery"), [(15, 120), (300, 600), (800, 900)])
def test_a_task_recovers_once_it_has_worked_for_longer_than_between_its_crashes(health, every, recovery):
    crash_repeatedly(health, "poll", every=every)

    health.clock.advance(recovery - 1)
    assert failing_tasks(health) == ["poll"]
    health.clock.advance(1)
    assert failing_tasks(health) == []


def test_one_crash_after_a_recovery_is_a_hiccup_again(health):
    crash_repeatedly(health, "poll")

    crash_repeatedly(health, "poll", times=1, every=130)

    assert failing_tasks(health) == []


def test_the_wait_for_the_next_try_is_no_recovery(health):
    for _ in range(5):
        health.crashed("cycles", KeyError(), retry_in=3600)
        health.clock.advance(3600)

    assert failing_tasks(health) == ["cycles"]


def unreadable_records():
    error = RecordsUnreadable("the records cannot be listed")
    error.__cause__ = ServerError(500)
    return error


@pytest.mark.parametrize(
    "outage",
    [
        Unreachable("no route"),
        Forbidden(403),
        MalformedObject("odd pod"),
        SourceTimedOut("slow"),
        KubeletError("no summary"),
        PolicyErrors([]),
        ConnectionResetError(),
        TimeoutError(),
        unreadable_records(),
    ],
    ids=lambda outage: type(outage).__name__,
)
def test_an_outage_that_ends_a_task_is_no_crash(health, outage):
    crash_repeatedly(health, "poll", times=20, error=outage)

    assert (health.failing(), health.crash_counts()) == ((), {})


def test_a_crash_names_the_last_line_of_bayplans_own_code():
    with pytest.raises(ZeroDivisionError) as raised:  # noqa: PT012  # either call may raise it
        background = BackgroundTask()
        background.run(divide_by_zero)
        background.join()

    crash = Crash.of("poll", raised.value)

    assert re.fullmatch(r"ZeroDivisionError in sources/signals/background\.py:\d+: division by zero", str(crash))

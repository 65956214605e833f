"""What a container leaves behind for its successor and for `bayplan status`."""

import pytest

from simulator.clock import ManualClock
from sources.crashes import Crash
from sources.liveness import Liveness, read_failing_tasks
from sources.runtime import Health, TaskState
from tests.crashing import crash_repeatedly


def start_container(folder, *, in_pod=True):
    message = folder / "message"
    if in_pod:
        message.write_text("")  # as the kubelet does for each container
    health = Health(ManualClock())
    return health, Liveness(health, termination_message=message, restart_mark=folder / "mark")


def test_the_termination_message_names_the_task_but_no_pod_until_the_task_recovers(tmp_path):
    health, liveness = start_container(tmp_path)
    crash_repeatedly(health, "poll")

    assert liveness.check().status == 503
    assert read_failing_tasks((tmp_path / "message").read_text()) == [Crash(task="poll", error="KeyError")]

    health.clock.advance(120)

    assert liveness.check().status == 200
    assert not (tmp_path / "message").read_text()


def test_a_probe_during_the_shutdown_keeps_the_termination_message(tmp_path):
    health, liveness = start_container(tmp_path)
    crash_repeatedly(health, "poll")
    liveness.check()

    health.report("poll", TaskState.STOPPED)
    health.clock.advance(30)
    liveness.check()

    assert read_failing_tasks((tmp_path / "message").read_text()) == [Crash(task="poll", error="KeyError")]


def test_a_hang_fails_the_probe_even_right_after_a_restart(tmp_path):
    hang = Crash(task="calls", error="no answer")
    start_container(tmp_path)[1].check(hanging=[hang])
    _, liveness = start_container(tmp_path)

    assert liveness.check(hanging=[hang]).status == 503
    assert read_failing_tasks((tmp_path / "message").read_text()) == [hang]


def test_a_fault_that_survives_a_restart_is_named_but_restarts_only_every_15_minutes(tmp_path):
    health, liveness = start_container(tmp_path)
    crash_repeatedly(health, "plans")
    liveness.check()
    health, liveness = start_container(tmp_path)

    crash_repeatedly(health, "plans", times=59, every=15)
    early = liveness.check()
    crash_repeatedly(health, "plans", times=1, every=15)

    assert (early.status, [crash.task for crash in early.failing]) == (200, ["plans"])
    assert liveness.check().status == 503


def test_outside_a_pod_no_file_is_written(tmp_path):
    health, liveness = start_container(tmp_path, in_pod=False)
    crash_repeatedly(health, "poll")

    assert liveness.check().status == 503
    assert list(tmp_path.iterdir()) == []


def test_the_probe_answers_although_the_message_cannot_be_written(tmp_path):
    (tmp_path / "message").mkdir()
    health, liveness = start_container(tmp_path, in_pod=False)
    crash_repeatedly(health, "poll")

    assert liveness.check().status == 503


@pytest.mark.parametrize("text", ["", "ok\n", "[]", '{"ok": true}', '{"failingTasks": 3}', '{"failingTasks": ["x"]}'])
def test_other_text_names_no_task(text):
    assert read_failing_tasks(text) == []

"""Supervised background tasks, garbage collector pauses and the allocator."""

import gc
import platform
import subprocess
import sys
import threading
import time
from collections.abc import Callable

import pytest

from simulator.clock import ManualClock
from sources.runtime import Clock, GcControl, Health, SystemClock, TaskState, supervise

FAULTS_OF_TWO_ROUNDS = """
import resource
from sources.runtime import keep_freed_memory

keep_freed_memory()
for _ in range(2):
    before = resource.getrusage(resource.RUSAGE_SELF).ru_minflt
    blocks = [b"x" * size for size in [500_000] * 20]
    del blocks
    print(resource.getrusage(resource.RUSAGE_SELF).ru_minflt - before)
"""


class Impatient(threading.Event):
    """A stop event that notes pauses instead of waiting, and is set after so many."""

    def __init__(self, pauses: int) -> None:
        super().__init__()
        self.pauses: list[float] = []
        self._most = pauses

    def wait(self, timeout: float | None = None) -> bool:
        """Note the pause."""
        self.pauses.append(timeout or 0.0)
        if len(self.pauses) >= self._most:
            self.set()
        return self.is_set()


def fail() -> None:
    raise LookupError("no such berth")


def run(task: Callable[[], None], *, times: int, clock: Clock | None = None) -> tuple[Impatient, Health]:
    stop, health = Impatient(times), Health(clock or ManualClock())
    supervise("loading", task, stop=stop, health=health)
    return stop, health


@pytest.mark.expects_traceback("LookupError: no such berth")
def test_failing_task_is_started_again_with_growing_pauses(caplog: pytest.LogCaptureFixture) -> None:
    stop, health = run(fail, times=12)

    for earlier, pause in enumerate(stop.pauses):
        longest = min(30.0, 0.5 * 2**earlier)
        assert longest / 2 <= pause <= longest
    assert health.tasks()["loading"].restarts == 12
    assert "task loading failed" in caplog.text
    assert "no such berth" in caplog.text


@pytest.mark.expects_failure("task loading returned")
def test_task_that_returns_is_started_again() -> None:
    _, health = run(lambda: None, times=2)

    assert health.tasks()["loading"].restarts == 2


@pytest.mark.expects_traceback("LookupError: no such berth")
def test_task_that_ran_long_begins_with_short_pauses_again() -> None:
    clock = ManualClock()

    def settle() -> None:
        clock.advance(61)
        fail()

    stop, _ = run(settle, times=5, clock=clock)

    assert max(stop.pauses) <= 0.5


def test_task_is_not_started_again_after_stop() -> None:
    stop, health = threading.Event(), Health()

    supervise("loading", stop.set, stop=stop, health=health)

    assert health.tasks()["loading"].state is TaskState.STOPPED
    assert health.tasks()["loading"].restarts == 0


def test_health_tells_troubles_in_words() -> None:
    health = Health()
    health.report("fine", TaskState.RUNNING)
    health.report("slow", TaskState.RUNNING, "behind by 3 s")
    health.report("new", TaskState.STARTING)
    health.restarted("broken", "LookupError: no such berth")
    health.report("broken", TaskState.FAILING, "LookupError: no such berth")

    assert health.troubles() == (
        "broken: failing (LookupError: no such berth)",
        "new: starting",
        "slow: running (behind by 3 s)",
    )
    assert health.tasks()["broken"].restarts == 1


def test_system_clock_goes_on() -> None:
    clock = SystemClock()

    assert clock.now() > 1_700_000_000
    assert clock.monotonic() <= clock.monotonic()


@pytest.mark.skipif(not hasattr(time, "CLOCK_BOOTTIME"), reason="only Linux has a clock that counts in suspension")
def test_system_clock_counts_while_the_machine_sleeps() -> None:
    before = time.clock_gettime(time.CLOCK_BOOTTIME)
    seen = SystemClock().monotonic()

    assert before <= seen <= time.clock_gettime(time.CLOCK_BOOTTIME)


def test_overlapping_pauses_end_with_the_last_one() -> None:
    collector = GcControl()
    first, second = collector.paused(), collector.paused()

    first.__enter__()
    second.__enter__()
    first.__exit__(None, None, None)
    assert not gc.isenabled()
    second.__exit__(None, None, None)

    assert gc.isenabled()


def test_error_ends_a_pause() -> None:
    with pytest.raises(LookupError), GcControl().paused():
        raise LookupError

    assert gc.isenabled()


def test_collector_that_was_off_stays_off() -> None:
    gc.disable()
    try:
        with GcControl().paused():
            assert not gc.isenabled()
        assert not gc.isenabled()
    finally:
        gc.enable()


@pytest.mark.slow
def test_what_is_set_aside_is_not_searched_again() -> None:
    gc.collect()
    before = gc.get_freeze_count()
    kept = [[number] for number in range(1000)]

    GcControl().set_aside()

    assert gc.get_freeze_count() >= before + len(kept)


@pytest.mark.skipif(platform.libc_ver()[0] != "glibc", reason="only glibc's allocator is tuned")
def test_freed_memory_is_used_again_without_page_faults() -> None:
    first, second = map(int, subprocess.check_output([sys.executable, "-c", FAULTS_OF_TWO_ROUNDS]).split())

    assert second < first / 10

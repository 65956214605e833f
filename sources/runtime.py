"""Process-level utilities: clocks, supervised background tasks and memory management."""

import ctypes
import gc
import logging
import random
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import partial
from typing import Final, Protocol

from sources.crashes import Crash, CrashHistory, is_outage

type Task = Callable[[threading.Event], None]
"""Background work that runs until the event is set."""

_LOG = logging.getLogger("sources.supervising")

# Linux's monotonic clock stops while the machine or VM is suspended, so a leader could wake up believing that its
# expired Lease is still valid. This clock keeps counting.
_STEADY: Final = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)

_FIRST_PAUSE: Final = 0.5  # arbitrary: short enough that one hiccup goes unnoticed
_LONGEST_PAUSE: Final = 30.0
_SETTLED_AFTER: Final = 60.0  # a task that ran this long has recovered: its next failure resets the back-off
_RETURNED: Final = "the task returned unexpectedly"

# These two numbers come from glibc's malloc.h.
_M_TRIM_THRESHOLD = -1
_M_MMAP_THRESHOLD = -3


class Clock(Protocol):
    """Wall and monotonic time, passed to everything that waits or takes timestamps.

    There is no `sleep`: tasks wait on their stop event, so that they can be stopped at once.
    """

    def now(self) -> float:
        """Return the wall-clock time in Unix seconds, which may jump if the clock is set."""
        ...

    def monotonic(self) -> float:
        """Return monotonic time in seconds, including any time the machine spent suspended."""
        ...


class SystemClock:
    """The machine's own clocks."""

    def now(self) -> float:
        return time.time()

    def monotonic(self) -> float:
        """Return the machine's monotonic time, including time spent suspended."""
        return time.clock_gettime(_STEADY)


class TaskState(StrEnum):
    """What a background task is doing."""

    STARTING = "starting"
    RUNNING = "running"
    FAILING = "failing"
    STOPPED = "stopped"


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskHealth:
    """A task's state, restart count and error detail (empty if there is no error)."""

    state: TaskState = TaskState.STARTING
    restarts: int = 0
    detail: str = ""


class Health:
    """A thread-safe registry of the health of background tasks."""

    def __init__(self, clock: Clock | None = None) -> None:
        self.clock = clock or SystemClock()
        self._tasks: dict[str, TaskHealth] = {}
        self._crashes: dict[str, CrashHistory] = {}
        self._lock = threading.Lock()

    def report(self, name: str, state: TaskState, detail: str = "") -> None:
        """Record a task's state, keeping its restart count."""
        with self._lock:
            self._tasks[name] = replace(self._tasks.get(name, TaskHealth()), state=state, detail=detail)
            if state is TaskState.STOPPED and name in self._crashes:
                self._crashes[name].forget()  # a new policy may do without the task

    def restarted(self, name: str, detail: str) -> None:
        """Count one more restart of a task that failed or returned."""
        with self._lock:
            restarts = self._tasks.get(name, TaskHealth()).restarts + 1
            self._tasks[name] = TaskHealth(state=TaskState.FAILING, restarts=restarts, detail=detail)

    def crashed(self, name: str, error: BaseException, *, retry_in: float = 0.0) -> None:
        """Record an exception of a task that tries again in `retry_in` seconds. An outage is no crash."""
        if is_outage(error):
            return
        crash = Crash.of(name, error)
        with self._lock:
            history = self._crashes.setdefault(name, CrashHistory())
            history.add(crash, now=self.clock.monotonic(), retry_in=retry_in)

    def failing(self) -> tuple[Crash, ...]:
        """Return the latest crash of each task that keeps failing, by the rule in `sources.crashes`."""
        with self._lock:
            now = self.clock.monotonic()
            crashes = [self._crashes[name].lasting_crash(now) for name in sorted(self._crashes)]
        return tuple(crash for crash in crashes if crash is not None)

    def crash_counts(self) -> Mapping[str, int]:
        """Return how often each task has crashed, if it ever has."""
        with self._lock:
            return {name: history.total for name, history in self._crashes.items()}

    def tasks(self) -> Mapping[str, TaskHealth]:
        with self._lock:
            tasks = dict(self._tasks)
        # A task that keeps failing runs between its crashes, but must not look healthy then.
        for crash in self.failing():
            task = tasks.get(crash.task, TaskHealth())
            tasks[crash.task] = replace(task, state=TaskState.FAILING, detail=str(crash))
        return tasks

    def troubles(self) -> tuple[str, ...]:
        """Return a message for each task that is not running normally."""
        return tuple(
            f"{name}: {task.state}" + (f" ({task.detail})" if task.detail else "")
            for name, task in sorted(self.tasks().items())
            if task.state is not TaskState.RUNNING or task.detail
        )


def supervise(name: str, run: Callable[[], None], *, stop: threading.Event, health: Health) -> None:
    """Run a task in the calling thread until `stop` is set, restarting it with back-off if it fails or returns.

    Every background task runs under this, so that failures are logged and counted in `health`.
    """
    failures = 0
    while not stop.is_set():
        health.report(name, TaskState.RUNNING)
        began = health.clock.monotonic()
        error = _run_once(name, run)
        if stop.is_set():
            break
        failures = 1 if health.clock.monotonic() - began > _SETTLED_AFTER else failures + 1
        if error is None:
            _LOG.error("task %s returned and will be restarted", name)
            health.restarted(name, _RETURNED)
            health.crashed(name, RuntimeError(_RETURNED))
        else:
            health.restarted(name, f"{type(error).__name__}: {error}")
            health.crashed(name, error)
        del error  # its traceback would keep the failed run's objects alive during the next run
        stop.wait(_pause(failures))
    health.report(name, TaskState.STOPPED)


def supervised_thread(name: str, task: Task, *, stop: threading.Event, health: Health) -> threading.Thread:
    """Return a daemon thread, not started yet, that runs `task(stop)` under `supervise`."""
    run = partial(supervise, name, partial(task, stop), stop=stop, health=health)
    return threading.Thread(target=run, name=name, daemon=True)


def _run_once(name: str, run: Callable[[], None]) -> Exception | None:
    try:
        run()
    except Exception as problem:  # noqa: BLE001  # no task may die silently
        _LOG.exception("task %s failed and will be restarted", name)
        return problem
    return None


def _pause(failures: int) -> float:
    longest = min(_LONGEST_PAUSE, _FIRST_PAUSE * 2.0 ** min(failures - 1, 10))
    return longest * random.uniform(0.5, 1.0)  # noqa: S311  # jitter, not cryptography


class GcControl:
    """Pauses Python's cyclic garbage collector during bulk decoding.

    Decoding allocates hundreds of thousands of acyclic objects. The collections that these allocations trigger would
    account for half of the time spent listing objects.
    """

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._pauses = 0
        self._was_on = False

    @contextmanager
    def paused(self) -> Iterator[None]:
        """Disable collection for a short block. Pauses in several threads may overlap."""
        with self._lock:
            if self._pauses == 0:
                self._was_on = gc.isenabled()
                gc.disable()
            self._pauses += 1
        try:
            yield
        finally:
            with self._lock:
                self._pauses -= 1
                if self._pauses == 0 and self._was_on:
                    gc.enable()

    def set_aside(self) -> None:
        """Run a full collection, then `gc.freeze()` the survivors so that long-lived state is not scanned again."""
        gc.collect()
        gc.freeze()


COLLECTOR: Final = GcControl()
"""The garbage collector control shared by the whole process."""


def keep_freed_memory() -> None:
    """Have glibc keep up to 64 MiB of freed heap, instead of returning it to the kernel after each large array.

    Faulting those pages in again took a tenth of a descheduler's cycle. Other C libraries are left as they are.
    """
    mallopt = getattr(ctypes.CDLL(None), "mallopt", None)
    if mallopt is not None:
        mallopt(_M_TRIM_THRESHOLD, 64 * 2**20)
        mallopt(_M_MMAP_THRESHOLD, 8 * 2**20)  # no longer adapts once the other is set

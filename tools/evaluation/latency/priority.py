"""Keeps the sender of requests and the control plane from disturbing what is measured."""

import os
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

_NICE: Final = 10


@contextmanager
def favoured() -> Iterator[None]:
    """Put this process before the pods, and its children behind them. All would have machines of their own.

    Otherwise the requests would measure their sender's wait, and the work of the control plane and the deschedulers.
    Each program is an autogroup (sched(7)).
    """
    tasks = Path("/proc/self/task").glob("*/children")
    _renice((int(child) for task in tasks for child in task.read_text().split()), _NICE)
    _renice([os.getpid()], -_NICE)
    try:
        yield
    finally:
        _renice([os.getpid()], 0)


@contextmanager
def in_real_time() -> Iterator[None]:
    """Put this process's threads, and all that they start, before the pods, whatever their weights."""
    _schedule_threads(os.SCHED_FIFO, 1)
    try:
        yield
    finally:
        _schedule_threads(os.SCHED_OTHER, 0)


def keep_real_time_from_children() -> None:
    """Within `in_real_time`, give what this thread starts from now on the normal priority."""
    os.sched_setscheduler(0, os.SCHED_FIFO | os.SCHED_RESET_ON_FORK, os.sched_param(1))


def _schedule_threads(policy: int, priority: int) -> None:
    """Change all threads, since any of them may hold the interpreter's lock."""
    for task in Path("/proc/self/task").iterdir():
        with suppress(ProcessLookupError):
            os.sched_setscheduler(int(task.name), policy, os.sched_param(priority))


def _renice(processes: Iterable[int], nice: int) -> None:
    for pid in processes:
        with suppress(OSError):  # it has just ended, or the kernel has no autogroups
            Path(f"/proc/{pid}/autogroup").write_text(str(nice))

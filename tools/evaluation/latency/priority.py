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
    """Put this thread and those that it starts before all pods, whatever their weights."""
    os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
    try:
        yield
    finally:
        os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))


def _renice(processes: Iterable[int], nice: int) -> None:
    for pid in processes:
        with suppress(OSError):  # it has just ended, or the kernel has no autogroups
            Path(f"/proc/{pid}/autogroup").write_text(str(nice))

"""End a command at the first Ctrl-C, whatever it is waiting for, and let a service stop in good order."""

import os
import signal
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from types import FrameType
from typing import Final, NoReturn

INTERRUPTED: Final = 130  # the exit status, as in a shell
_CLEAN_UP_WITHIN: Final = 1.5  # seconds; after that, threads that still wait for a server are abandoned


@contextmanager
def interruptible() -> Iterator[None]:
    """Raise `KeyboardInterrupt` in the block on SIGINT or SIGTERM, and end the process soon afterwards.

    Must be used in the main thread, as Python delivers signals there.
    """
    before = {number: signal.getsignal(number) for number in (signal.SIGINT, signal.SIGTERM)}
    for number, handler in before.items():
        if handler is not signal.SIG_IGN:  # a shell's background job ignores Ctrl-C
            signal.signal(number, _interrupt)
    try:
        yield
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)


def _interrupt(_number: int, _frame: FrameType | None) -> NoReturn:
    deadline = threading.Timer(_CLEAN_UP_WITHIN, os._exit, args=(INTERRUPTED,))
    deadline.daemon = True
    deadline.start()
    raise KeyboardInterrupt


def stop_on_signals(stop: threading.Event | None = None) -> threading.Event:
    """Return an event that is set on SIGTERM or SIGINT. Repeating the signal ends the process.

    Must be called in the main thread, as Python delivers signals there.
    """
    event = stop or threading.Event()

    def on_signal(number: int, _frame: FrameType | None) -> None:
        signal.signal(number, signal.SIG_DFL if number == signal.SIGTERM else signal.default_int_handler)
        # The interrupted thread may hold the event's lock, inside `wait`, and would then wait for itself.
        setter = threading.Thread(target=event.set, name="stop", daemon=True)
        setter.start()
        setter.join(timeout=1)

    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, on_signal)
    return event

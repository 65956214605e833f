"""Lets background loops sleep while nothing happens, and look often while something does."""

import math
import threading
from collections.abc import Callable
from typing import Final

from sources.runtime import Clock

_LONGEST_SLEEP: Final = 1.0  # bounds the delay of whatever comes without a `stir`
_ALERT_FOR: Final = 2.0  # kube-scheduler's call for a pod follows its watch event


class Idler:
    """Paces loops. They are idle unless `busy` holds or `stir` was called a moment ago. Stir it to stop them, too."""

    def __init__(self, clock: Clock, *, busy: Callable[[], bool]) -> None:
        self._clock = clock
        self._busy = busy
        self._alert_until = -math.inf
        self._stirred = threading.Condition()

    def stir(self) -> None:
        """Wake the loops that sleep."""
        with self._stirred:
            self._alert_until = self._clock.monotonic() + _ALERT_FOR
            self._stirred.notify_all()

    def wait(self, stop: threading.Event, seconds: float, *, at_most: float = math.inf) -> bool:
        """Wait for `seconds`, or longer while idle, and return whether `stop` is set."""
        if not stop.is_set() and not self._busy():
            with self._stirred:
                if self._clock.monotonic() >= self._alert_until:
                    self._stirred.wait(max(seconds, min(at_most, _LONGEST_SLEEP)))
                    return stop.is_set()
        return stop.wait(seconds)

"""A stop event with which a test runs a loop on virtual time, in its own thread."""

import threading

from simulator.clock import ManualClock


class SteppingEvent(threading.Event):
    """A stop event that advances the clock instead of blocking: `wait(5)` moves it by 5 s at once.

    It sets itself when the clock reaches `stop_at` (monotonic), so that a loop under test ends.
    """

    def __init__(self, clock: ManualClock, *, stop_at: float = float("inf")) -> None:
        super().__init__()
        self._clock = clock
        self._stop_at = stop_at

    def wait(self, timeout: float | None = None) -> bool:
        """Advance the clock by `timeout` instead of sleeping, or to `stop_at` if there is no timeout."""
        left = max(self._stop_at - self._clock.monotonic(), 0.0)
        if not self.is_set():
            self._clock.advance(left if timeout is None else min(timeout, left))
        if self._clock.monotonic() >= self._stop_at:
            self.set()
        return self.is_set()

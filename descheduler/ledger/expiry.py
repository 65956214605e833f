"""The time by which stored things expire. A clock that is wrong for a few minutes must not erase them."""

from collections.abc import Callable
from typing import Final, NamedTuple

from sources.runtime import Clock

_LEAP: Final = 3600.0  # seconds; a smaller error drops only what was about to expire
_CONFIRMED_AFTER: Final = 600.0  # seconds


class _Reading(NamedTuple):
    time: float
    monotonic: float


class ExpiryClock:
    """Believes a leap of the date only when two readings agree on it, at least ten minutes apart.

    `before_start` returns the time of a reading before this process began, or None if there is none.
    """

    def __init__(self, clock: Clock, before_start: Callable[[], float | None] = lambda: None) -> None:
        self._clock = clock
        self._before_start = before_start
        self._readings: tuple[_Reading, _Reading] | None = None

    def confirmed(self, now: float) -> float:
        """Return `now`, or what the time would be without a leap forward that is not confirmed yet."""
        present = _Reading(now, self._clock.monotonic())
        if self._readings is None:
            stored = self._before_start()
            self._readings = present if stored is None else present._replace(time=stored), present
        earlier, latest = self._readings
        if present.monotonic - latest.monotonic >= _CONFIRMED_AFTER:
            earlier, latest = self._readings = latest, present
        expected = earlier.time + present.monotonic - earlier.monotonic
        return now if now - expected <= _LEAP else expected

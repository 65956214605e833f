"""The time by which stored things expire. A clock that is wrong for a few minutes must not erase them."""

from collections.abc import Callable
from typing import Final

from sources.kube.report.clock_leap import ClockReadings
from sources.runtime import Clock

NO_TIME_BELIEVED: Final = ClockReadings(believed=0.0)
_LEAP: Final = 3600.0  # seconds; a smaller error drops only what was about to expire
_CONFIRMED_AFTER: Final = 600.0  # seconds
_LONGEST_SCHEDULE: Final = 2 * 86_400.0  # seconds; a CronJob's runs look like leaps too


class ExpiryClock:
    """Believes a leap of the date only once the clock has run on from there for ten minutes.

    `before_start` returns the readings of an earlier process. If it returns None, the first reading is believed.
    """

    def __init__(self, clock: Clock, before_start: Callable[[], ClockReadings | None]) -> None:
        self._clock = clock
        self._before_start = before_start
        self._read_at: float | None = None  # monotonic
        self.readings = NO_TIME_BELIEVED

    def confirmed(self, now: float) -> float:
        """Return `now`, or what the time would be without a leap forward that is not confirmed yet."""
        if self._read_at is None:
            self.readings = self._before_start() or ClockReadings(believed=now)
            self._read_at = self._clock.monotonic()
        passed = self._clock.monotonic() - self._read_at
        self._read_at += passed
        believed = self.readings.believed + passed
        doubted = self.readings.doubted
        if doubted is None or now < doubted:
            doubted = now
        elif now - doubted >= _CONFIRMED_AFTER:
            believed = doubted + passed
            doubted = now
        self.readings = ClockReadings(believed=now) if now - believed <= _LEAP else ClockReadings(believed, doubted)
        return self.readings.believed

    @property
    def may_be_far_off(self) -> bool:
        """Whether the date has leapt so far that no move can be judged by it."""
        return self.readings.doubted is not None and self.readings.doubted - self.readings.believed > _LONGEST_SCHEDULE

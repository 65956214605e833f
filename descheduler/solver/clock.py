"""The time budget of a solve."""

import time
from typing import Final

from descheduler.solver.solution import Options, Stop

_RESERVE_PER_POD: Final = 4e-6  # seconds per pod reserved for building the solution after the search
MIN_SOLVE_SECONDS: Final = 0.01  # a solve with less time finds nothing


class SolveClock:
    """The time budget of a solve: wall-clock time, or in deterministic mode the work reported to `charge`."""

    def __init__(self, options: Options, stop: Stop, *, pods: int) -> None:
        self.deterministic = options.deterministic is not None
        after = min(0.1 * options.time_limit, 0.02 + pods * _RESERVE_PER_POD)
        self.limit = options.time_limit - after if options.deterministic is None else options.deterministic
        self._stop = stop
        self._started = time.monotonic()
        self._spent = 0.0

    def wall(self) -> float:
        """Return the wall-clock seconds since the start."""
        return time.monotonic() - self._started

    def used(self) -> float:
        """Return the time used."""
        return self._spent if self.deterministic else self.wall()

    def left(self) -> float:
        """Return the time left, 0 after cancellation."""
        return 0.0 if self._stop.is_set() else max(0.0, self.limit - self.used())

    def over(self) -> bool:
        """Whether the time is up or the solve was cancelled."""
        return self.left() <= 0.0

    def allows_model(self) -> bool:
        """Whether enough time is left to build a CP-SAT model and solve it."""
        return self.left() > 2 * MIN_SOLVE_SECONDS

    def charge(self, effort: float) -> None:
        """Add `effort` to the deterministic time used, with a small minimum so that every search terminates."""
        self._spent += max(effort, 0.002)

"""The time budget of a solve."""

import math
import time
from typing import Final

from descheduler.solver.solution import Options, Stop

_RESERVE_PER_POD: Final = 4e-6  # seconds per pod reserved for building the solution after the search
MIN_SOLVE_SECONDS: Final = 0.01  # a solve with less time finds nothing
_PATIENCE_PER_MOVE: Final = 1 / 30  # share of the time limit; a plan with more moves is likelier to have a needless one
_MIN_PATIENCE_SECONDS: Final = 0.5


class SolveClock:
    """The time budget of a solve: wall-clock time, or in deterministic mode the work reported to `charge`."""

    def __init__(self, options: Options, stop: Stop, *, pods: int) -> None:
        self.deterministic = options.deterministic is not None
        after = min(0.1 * options.time_limit, 0.02 + pods * _RESERVE_PER_POD)
        self.limit = options.time_limit - after if options.deterministic is None else options.deterministic
        self._stop = stop
        self._started = time.monotonic()
        self._spent = 0.0
        self._enough = math.inf

    def wall(self) -> float:
        return time.monotonic() - self._started

    def used(self) -> float:
        """Return the time used."""
        return self._spent if self.deterministic else self.wall()

    def left(self) -> float:
        """Return the time left, 0 after cancellation."""
        return 0.0 if self._stop.is_set() else max(0.0, min(self.limit, self._enough) - self.used())

    def settle(self, moves: int | None) -> None:
        """End the time early, since a plan with so many moves would do. With None, the whole limit applies again.

        The search goes on for as long as it has taken, and a while for each move. A deterministic solve keeps all its
        time: nobody waits for it, and its time does not count every stage.
        """
        if moves is None or self.deterministic:
            self._enough = math.inf
        else:
            self._enough = 2 * self.used() + max(_MIN_PATIENCE_SECONDS, moves * _PATIENCE_PER_MOVE * self.limit)

    def over(self) -> bool:
        return self.left() <= 0.0

    def allows_model(self) -> bool:
        """Whether enough time is left to build a CP-SAT model and solve it."""
        return self.left() > 2 * MIN_SOLVE_SECONDS

    def charge(self, effort: float) -> None:
        """Add `effort` to the deterministic time used, with a small minimum so that every search terminates."""
        self._spent += max(effort, 0.002)

"""Counts what a process and its workers ask of Prometheus. No decision depends on these counts."""

import math
import threading
from collections import deque
from collections.abc import Iterable
from typing import Final, NamedTuple

from sources.runtime import Clock, SystemClock

_WINDOW: Final = 1800.0  # seconds; three rounds of the rarest queries
_MARK_EVERY: Final = 60.0


class QueryUsage(NamedTuple):
    """Queries sent, series returned and samples read. The samples of `uncounted` queries are unknown."""

    queries: int = 0
    series: int = 0
    samples: int = 0
    uncounted: int = 0

    @staticmethod
    def total(parts: Iterable[QueryUsage]) -> QueryUsage:
        """Add up several counts."""
        return QueryUsage(*(sum(column) for column in zip(*parts, strict=True)))

    def since(self, earlier: QueryUsage) -> QueryUsage:
        """Return by how much each count has grown."""
        return QueryUsage(*(now - then for now, then in zip(self, earlier, strict=True)))


class _Meter:
    """Running totals, and what they were in each of the last minutes. Thread-safe."""

    def __init__(self, clock: Clock) -> None:
        self.total = QueryUsage()
        self._clock = clock
        self._lock = threading.Lock()
        self._marks = deque([(clock.monotonic(), self.total)])

    def add(self, usage: QueryUsage) -> None:
        """Count more queries."""
        with self._lock:
            self._mark()
            self.total = QueryUsage.total((self.total, usage))

    def recent(self) -> dict[str, int]:
        """Return the counts of about the last half hour, and the `seconds` that they cover."""
        with self._lock:
            now = self._mark()
            began, before = self._marks[0]
            return {"seconds": math.ceil(now - began), **self.total.since(before)._asdict()}

    def _mark(self) -> float:
        now = self._clock.monotonic()
        marks = self._marks
        if now - marks[-1][0] >= _MARK_EVERY:
            marks.append((now, self.total))
        while len(marks) > 1 and now - marks[1][0] >= _WINDOW:
            marks.popleft()
        return now


METER: Final = _Meter(SystemClock())
"""One for the whole process, since clients and workers come and go with each policy."""

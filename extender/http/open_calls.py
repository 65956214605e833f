"""Tracks the calls that are being answered, to limit their memory and to notice one that hangs."""

from collections.abc import Callable
from queue import SimpleQueue
from typing import Final

from sources.crashes import Crash
from sources.runtime import Clock

AT_ONCE: Final = 4  # a decoded body can take 140 MiB
HANGS_AFTER: Final = 5.0  # kube-scheduler's default timeout; a call takes milliseconds


class OpenCalls:
    """The calls whose bodies have arrived. Waiting for a client never counts, so no client can cause a restart."""

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._free_turns: SimpleQueue[int] = SimpleQueue()
        for turn in range(AT_ONCE):
            self._free_turns.put(turn)
        self._began: dict[int, float] = {}

    def run(self, answer: Callable[[], bytes]) -> bytes:
        """Wait for a turn, and return the answer."""
        turn = self._free_turns.get()
        self._began[turn] = self._clock.monotonic()
        try:
            return answer()
        finally:
            del self._began[turn]
            self._free_turns.put(turn)

    def hanging(self) -> tuple[Crash, ...]:
        """Return the fault for the liveness probe to report, if a call hangs."""
        late = self._clock.monotonic() - HANGS_AFTER
        if any(began < late for began in self._began.copy().values()):
            return (Crash(task="calls", error=f"no answer to kube-scheduler within {HANGS_AFTER:.0f} s"),)
        return ()

"""Virtual time: a manually advanced clock with timers, and cooperative threads that sleep on it."""

import heapq
import itertools
import threading
from collections.abc import Callable
from typing import Final

START = 1_800_000_000.0
"""The wall clock's initial time: an arbitrary whole second in 2027."""
_JOIN_TIMEOUT: Final = 60.0  # real seconds to wait for a thread to exit


class ManualClock:
    """A `sources.runtime.Clock` whose wall and monotonic time move only on `advance`.

    Timers and listeners run in the advancing thread without the clock's lock, so they may call the clock.
    """

    def __init__(self, now: float = START) -> None:
        self._lock = threading.Lock()
        self._elapsed = 0.0
        self._wall = now
        self._numbers = itertools.count()
        self._timers: list[tuple[float, int, Callable[[], None]]] = []
        self._listeners: list[Callable[[], None]] = []

    def now(self) -> float:
        """Return Unix seconds."""
        return self._wall

    def monotonic(self) -> float:
        """Return the seconds since the clock was created."""
        return self._elapsed

    def call_after(self, seconds: float, action: Callable[[], None]) -> None:
        """Run `action` once the clock has advanced by `seconds`. With 0, it runs on the next advance."""
        with self._lock:
            heapq.heappush(self._timers, (self._elapsed + seconds, next(self._numbers), action))

    def on_move(self, listener: Callable[[], None]) -> None:
        """Call `listener` after each advance or jump."""
        with self._lock:
            self._listeners.append(listener)

    def advance(self, seconds: float) -> None:
        """Advance the clock by `seconds`, running each timer at its due time."""
        if seconds < 0:
            raise ValueError(f"cannot advance by {seconds} s: expected 0 or more (use `jump` to set the clock back)")
        end = self.monotonic() + seconds
        while (action := self._step(end)) is not None:
            action()
        self._notify()

    def jump(self, seconds: float) -> None:
        """Step the wall clock forward or back without changing the monotonic clock, like an NTP correction."""
        with self._lock:
            self._wall += seconds
        self._notify()

    def _step(self, end: float) -> Callable[[], None] | None:
        with self._lock:
            due = bool(self._timers) and self._timers[0][0] <= end
            moment = max(self._timers[0][0], self._elapsed) if due else max(end, self._elapsed)
            self._wall += moment - self._elapsed
            self._elapsed = moment
            return heapq.heappop(self._timers)[2] if due else None

    def _notify(self) -> None:
        with self._lock:
            listeners = tuple(self._listeners)
        for listener in listeners:
            listener()


class CooperativeThreads:
    """Runs blocking code in threads, one at a time and in a deterministic order.

    A thread yields by calling `stop.wait`, and the clock resumes it when the timeout expires. It must not wait in any
    other way. This lets a cycle and a plan wait concurrently, as in a real process.
    """

    def __init__(self, clock: ManualClock) -> None:
        self.stop = CooperativeEvent(self)
        self._clock = clock
        self._turns: dict[int, _CooperativeThread] = {}

    def start(self, name: str, run: Callable[[], None]) -> None:
        """Start a thread and run it until it first waits."""
        _CooperativeThread(name, run).begin(self._turns)

    def give_way(self, seconds: float) -> None:
        """Suspend the calling thread for `seconds`. If it is not a cooperative thread, advance the clock instead."""
        turn = self._turns.get(threading.get_ident())
        if turn is None:
            self._clock.advance(seconds)
            return
        self._clock.call_after(seconds, turn.wake)
        turn.sleep()

    def poll(self, ready: Callable[[], bool], *, every: float, at_most: float) -> None:
        """Suspend the calling cooperative thread until `ready()` is true, or for `at_most` seconds.

        The clock evaluates `ready` itself, which avoids switching threads for each check.
        """
        turn = self._turns[threading.get_ident()]
        ends = self._clock.monotonic() + at_most

        def check() -> None:
            if ready() or self._clock.monotonic() >= ends:
                turn.wake()
            else:
                self._clock.call_after(every, check)

        self._clock.call_after(every, check)
        turn.sleep()

    def close(self) -> None:
        """Set the stop event and run every thread to completion."""
        self.stop.set()
        for turn in self._turns.values():
            turn.finish()


class CooperativeEvent(threading.Event):
    """A stop event whose `wait` sleeps in virtual time."""

    def __init__(self, turns: CooperativeThreads) -> None:
        super().__init__()
        self._turns = turns

    def wait(self, timeout: float | None = None) -> bool:
        """Suspend the calling thread for `timeout` virtual seconds, unless the event is already set."""
        if timeout is None:
            raise ValueError("wait() needs a timeout: on virtual time it would block forever")
        if not self.is_set():
            self._turns.give_way(timeout)
        return self.is_set()


class _CooperativeThread:
    """One thread, with the two locks that pass control between it and the thread that resumes it."""

    def __init__(self, name: str, run: Callable[[], None]) -> None:
        self._run = run
        self._go = threading.Lock()
        self._back = threading.Lock()
        self._go.acquire()
        self._back.acquire()
        self._thread = threading.Thread(target=self._main, name=name, daemon=True)
        self._over = False
        self._error: BaseException | None = None

    def begin(self, turns: dict[int, _CooperativeThread]) -> None:
        self._thread.start()
        turns[self._thread.ident or 0] = self
        self.wake()

    def sleep(self) -> None:
        self._back.release()
        self._go.acquire()

    def finish(self) -> None:
        while not self._over:
            self.wake()
        self._thread.join(_JOIN_TIMEOUT)

    def wake(self) -> None:
        """Run the thread until it sleeps again or ends."""
        if self._over:
            return
        self._go.release()
        self._back.acquire()
        if self._error is not None:
            error = self._error
            self._error = None
            raise error

    def _main(self) -> None:
        self._go.acquire()
        try:
            self._run()
        except BaseException as error:  # noqa: BLE001  # re-raised in the thread that advances the clock
            self._error = error
        self._over = True
        self._back.release()

"""Runs queries that fresh values of nodes must not wait for."""

import threading
from collections.abc import Callable
from concurrent.futures import Future, wait
from typing import Final

FEWEST_NODES: Final = 300  # in a smaller cluster, no query is sent in many parts
_PATIENCE: Final = 2.0  # seconds


class BackgroundTask:
    """Runs one piece of work at a time, in a thread that does not keep the process alive."""

    def __init__(self) -> None:
        self._last: Future[None] | None = None

    def run(self, work: Callable[[], None]) -> None:
        """Start the work and wait a moment for it, unless the last still runs. Raise what the last has raised."""
        if self._last is not None and not self._last.done():
            return
        self.join()
        future = self._last = Future[None]()
        threading.Thread(target=_complete, args=(future, work), name="background-query", daemon=True).start()
        wait([future], timeout=_PATIENCE)

    def join(self) -> None:
        """Wait for the last work to end, and raise what it has raised."""
        last = self._last
        self._last = None
        if last is not None:
            last.result()


def _complete(future: Future[None], work: Callable[[], None]) -> None:
    try:
        work()
    except Exception as error:  # noqa: BLE001  # raised again by the next `run`
        future.set_exception(error)
    else:
        future.set_result(None)

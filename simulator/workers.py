"""Runs the extender's child processes in this process, on the simulated Prometheus.

Both ends are the shipped code, and every message and reply is pickled. What a real child would not be told is therefore
unknown here too.
"""

import logging
import pickle
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from functools import lru_cache
from typing import Any, Final

from policies.model.loading import load
from policies.model.policy import Policy

Respond = Callable[[Any], object]

_KEPT_POLICIES: Final = 16


class InProcessWorker:
    """A `WorkerHandle` without a process.

    `start` takes the first message, which configures a worker, and returns the function that takes the others. That
    function returns the reply, or None if a message needs none.
    """

    def __init__(self, start: Callable[[Any], Respond]) -> None:
        self._start = start
        self._respond: Respond | None = None

    def request(self, messages: Iterable[object] = (), *, timeout: float) -> Any:  # noqa: ANN401, ARG002  # as `Worker`
        """Deliver the messages and return the reply to the last one."""
        reply = None
        with _unlogged():
            for message in map(_transferred, messages):
                if self._respond is None:
                    self._respond = self._start(message)
                else:
                    reply = self._respond(message)
        return _transferred(reply)

    def close(self) -> None:
        self._respond = None


@lru_cache(maxsize=_KEPT_POLICIES)
def received_policy(text: str) -> Policy:
    """Load the policy that a parent has sent. That takes 50 ms, and many simulated clusters share one."""
    return load(text, file="the parent's policy").policy


def _transferred(message: object) -> object:
    return pickle.loads(pickle.dumps(message))  # noqa: S301  # our own bytes


@contextmanager
def _unlogged() -> Iterator[None]:
    """Switch logging off, as a child does: its parent logs the errors that it returns."""
    before = logging.root.manager.disable
    logging.disable()
    try:
        yield
    finally:
        logging.disable(before)

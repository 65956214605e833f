"""Counts the queries that have ended in this process, so that whoever waits can tell a slow read from a hung one.

A read sends any number of queries in a row, each with its own deadline, so no fixed time can bound it.
"""

from collections.abc import Callable
from typing import Final


class _Progress:
    """`count` changes, and `listener` is called, whenever a query ends with or without an answer."""

    def __init__(self) -> None:
        self.count = 0
        self.listener: Callable[[], None] | None = None

    def note(self) -> None:
        self.count += 1
        if (listener := self.listener) is not None:
            listener()


PROGRESS: Final = _Progress()

"""Keeps an explanation from stating a cause twice.

The checks that run now, the last cycle, the descheduler's state and the lines on what it waits for all know the same
causes, in different words. So a cause is known by its name and its pod, and the section that is built first states it.
"""

from collections.abc import Hashable


class StatedCauses:
    """The causes that an explanation has stated so far."""

    def __init__(self) -> None:
        self._stated: set[tuple[Hashable, str | None]] = set()

    def has(self, cause: Hashable, pod: str | None = None) -> bool:
        """Return whether a cause has been stated for a pod or, without a pod, for anything."""
        return (cause, pod) in self._stated

    def add(self, cause: Hashable, pod: str | None = None) -> bool:
        """Note that a cause is stated, and return whether it is new."""
        is_new = not self.has(cause, pod)
        self._stated |= {(cause, pod), (cause, None)}
        return is_new

"""Keeps an explanation from stating a cause twice.

The checks that run now, the last cycle, the descheduler's state and the lines on what it waits for all know the same
causes, in different words. So a cause is known by its name and its pod, and the section that is built first states it.
"""

import re
from collections.abc import Hashable
from typing import Final

from policies.explain.service_names import service_in

# A service's figures, as the rules' reasons and the stored records give them.
_LATENCY: Final = re.compile(r" has p[\d.]+ [^:;]*? ms against [\d.,]*\d")
_LIMIT: Final = re.compile(r", and this service does well below \d+%|this service does well on [^,]*, and ")


class StatedCauses:
    """The causes that an explanation has stated so far."""

    def __init__(self) -> None:
        self._stated: set[tuple[Hashable, str | None]] = set()
        self._is_missed: dict[str, bool] = {}  # by service

    def has(self, cause: Hashable, pod: str | None = None) -> bool:
        """Return whether a cause has been stated for a pod or, without a pod, for anything."""
        return (cause, pod) in self._stated

    def add(self, cause: Hashable, pod: str | None = None) -> bool:
        """Note that a cause is stated, and return whether it is new."""
        is_new = not self.has(cause, pod)
        self._stated |= {(cause, pod), (cause, None)}
        return is_new

    def add_service(self, name: str, *, is_missed: bool) -> None:
        """Note that a service's latency and the load that it tolerates are stated."""
        self._is_missed[name] = is_missed

    def miss_in(self, text: str) -> str | None:
        """Return the service that a text is about, if its miss has been stated."""
        service = service_in(self._is_missed, text)
        return service if self._is_missed.get(service) else None

    def shorten(self, reason: str) -> str:
        """Return a reason without the figures that have been stated. A miss that is over keeps its latency."""
        if service_in(self._is_missed, reason):
            reason = _LIMIT.sub("", reason)
        return _LATENCY.sub(" is slow", reason) if self.miss_in(reason) else reason

"""Remembers where reviews come from, so that `bayplan doctor` proposes no NetworkPolicy that would refuse them."""

from typing import Final

_KEPT_FOR: Final = 600.0  # seconds; short, since a tunnel's agents come and go
_MOST: Final = 64  # arbitrary, and more than a cluster has API servers


class RecentCallers:
    """The addresses of the latest callers. For one thread."""

    def __init__(self) -> None:
        self._last_calls: dict[str, float] = {}  # the oldest first

    def note(self, address: str, now: float) -> None:
        """Record a call."""
        self._last_calls.pop(address, None)
        self._last_calls[address] = now
        if len(self._last_calls) > _MOST:
            del self._last_calls[next(iter(self._last_calls))]

    def addresses(self, now: float) -> list[str]:
        """Return the addresses as the network sees them, which is without the mapping of IPv4 into IPv6."""
        return sorted(
            address.removeprefix("::ffff:") for address, at in self._last_calls.items() if now - at < _KEPT_FOR
        )

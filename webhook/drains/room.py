"""Shares the look at every node's room between requests: a drain sends a hundred at once."""

import itertools
import math
import threading
from collections.abc import Sequence
from typing import Final

from policies.drains.eligibility import is_evictable
from policies.drains.room import OpenRoom
from policies.values.cluster import NODES
from policies.values.pods import Pod
from webhook.drains.caches import Caches

_KEPT_FOR: Final = 2.0  # seconds
_DRAINED_TOGETHER: Final = 60.0  # seconds; arbitrary
_MOST_PACKED: Final = 10  # nodes


class RivalFinder:
    """Finds the drained pods that compete for room. Thread-safe."""

    def __init__(self, caches: Caches) -> None:
        self._caches = caches
        self._lock = threading.Lock()
        self._room = OpenRoom((), caches.drains.used_on)
        self._found: dict[frozenset[str], set[str]] = {}
        self._expires_at = -math.inf
        self._openings = 0

    def known(self, node: str, now: float) -> set[str] | None:
        """Return what `find` has just returned, or None. It never waits."""
        return self._found.get(self._drained_with(node, now)) if now < self._expires_at else None

    def find(self, node: str, now: float) -> set[str]:
        """Pack the pods of a node and of those closed at about the same time, and return the rivals' UIDs."""
        caches = self._caches
        drained = self._drained_with(node, now)
        with self._lock:
            self._renew(now)
            if drained not in self._found:
                self._room.recount()
                self._found[drained] = self._room.find_rivals(
                    (pod for name in sorted(drained) for pod in caches.pods_on(name)),
                    may_go=lambda pod: is_evictable(pod, caches.context_with(pod, ())),
                )
            return self._found[drained]

    def find_unplaced(self, pods: Sequence[Pod], now: float) -> list[Pod]:
        """Pack some pods alone, and return those that are left over."""
        if not pods:
            return []
        with self._lock:
            self._renew(now)
            self._room.recount()
            return self._room.find_unplaced(pods)

    def _renew(self, now: float) -> None:
        """List the nodes anew if that is due, or if one has opened: a drain often follows the last one's uncordon."""
        drains = self._caches.drains
        if now >= self._expires_at or self._openings != drains.openings:
            self._openings = drains.openings
            self._room = OpenRoom(self._caches.watch.values(NODES).values(), drains.used_on)
            self._found = {}
            self._expires_at = now + _KEPT_FOR

    def _drained_with(self, node: str, now: float) -> frozenset[str]:
        closures = dict(self._caches.drains.closures).items()
        recent = (name for name, closure in closures if closure.seen_open and now - closure.at < _DRAINED_TOGETHER)
        return frozenset({node, *itertools.islice(recent, _MOST_PACKED)})

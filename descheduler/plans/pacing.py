"""Spaces out the searches for pods that no plan seats. Many clusters have a pod that is Pending for good."""

import math
from collections.abc import Set as AbstractSet
from dataclasses import dataclass
from typing import Final

# All arbitrary. Searches that move nothing get a tenth of the time, of which a minute may be used at once.
_SHARE: Final = 0.1
_AT_ONCE: Final = 60.0
# The same pods wait a quarter as long again, up to five minutes or a hundred times the length of the search.
_GROWTH: Final = 0.25
_LONGEST: Final = 300.0
_LASTING_SHARE: Final = 0.01
_BETWEEN_OBSERVED: Final = 60.0  # each writes a plan, records and Events


@dataclass(slots=True)
class SearchPace:
    """Says when to search again under one policy. Times are monotonic seconds, and pods are UIDs."""

    policy_hash: str = ""
    _tried: AbstractSet[str] = frozenset()
    _since: float = 0.0
    _again_at: float = -math.inf
    _new_at: float = -math.inf
    _paid_off_at: float = -math.inf

    def has_tried(self, pods: AbstractSet[str]) -> bool:
        """Return whether the last search was for all of these pods."""
        return bool(pods) and pods <= self._tried

    def is_due(self, pods: AbstractSet[str], *, now: float) -> bool:
        return now >= (self._again_at if self.has_tried(pods) else self._new_at)

    def begin(self, pods: AbstractSet[str], *, now: float) -> None:
        """Note that a search begins. Only a new pod may interrupt its explanation."""
        self._since = self._since if self.has_tried(pods) else now
        self._tried = pods
        self._again_at = math.inf

    def note_no_move(self, *, began: float, now: float, observed: bool = False) -> None:
        """Note a search that gave no plan, or one that was only `observed`."""
        took = now - began
        self._paid_off_at = max(self._paid_off_at, began) + took / _SHARE
        self._new_at = max(self._paid_off_at - _AT_ONCE / _SHARE, now + _BETWEEN_OBSERVED * observed)
        wait = min((now - self._since) * _GROWTH, max(_LONGEST, took / _LASTING_SHARE))
        # Repeats use nothing in advance, which leaves that minute to new pods.
        self._again_at = max(now + wait, self._paid_off_at, self._new_at)

    def forget(self) -> None:
        """Treat all pods as new, after a plan that ran or a search that could not begin."""
        self._tried = frozenset()

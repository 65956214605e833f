"""What Bayplan has gained and cost, by UTC day and namespace. `policies/totals/` defines each figure."""

import math
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Final, NamedTuple

from policies.values.gains import Followed

DAY: Final = 86_400
KEPT_DAYS: Final = 90  # whole days before today
NO_NAMESPACE: Final = ""  # for figures about nodes
OTHER_NAMESPACES: Final = "*"  # those that a day had no room to name


class Figure(StrEnum):
    """A whole number that is summed. The values are stored, and so never change."""

    OBJECTIVES_RESTORED = "objectivesRestored"
    OBJECTIVE_SECONDS = "objectiveSeconds"
    OVERLOADS_ENDED = "overloadsEnded"
    OVERLOAD_SECONDS = "overloadSeconds"  # time for which a node would have been overloaded, by however much
    OUTAGES_AVOIDED = "outagesAvoided"
    DRAINS_UNBLOCKED = "drainsUnblocked"  # workloads whose PDB would have made a drain hang
    PODS_SEATED = "podsSeated"
    NODES_FREED = "nodesFreed"

    MOVES = "moves"
    MOVES_IN_VAIN = "movesInVain"
    GAPS = "gaps"  # Bayplan's own evictions that left a workload without a Ready pod
    GAP_SECONDS = "gapSeconds"
    DRAIN_SECONDS = "drainSeconds"  # for which drains waited; pods of one node that wait together count once


def day_of(at: float) -> int:
    """Return the number of the UTC day that contains a time."""
    return int(at // DAY)


class Row(NamedTuple):
    """What figures are summed by. `observed` ones say what enforcing would have done, and are estimates."""

    day: int
    observed: bool
    namespace: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Totals:
    """The daily sums. Nothing is known about the time before `since`, in Unix seconds."""

    since: float
    rows: Mapping[Row, Mapping[Figure, int]] = field(default_factory=dict)

    def start_of(self, seconds: float, *, now: float) -> float:
        """Return when the sums for the last `seconds` really begin: at a midnight, and never before `since`."""
        return max(self.since, day_of(now - min(seconds, KEPT_DAYS * DAY)) * DAY)

    def in_all(self, *, observed: bool, start: float = -math.inf) -> Counter[Figure]:
        """Sum the days from the one that contains `start`."""
        found = Counter[Figure]()
        for _, figures in self._select(start, observed=observed):
            found.update(figures)
        return found

    def by_namespace(self, *, observed: bool, start: float = -math.inf) -> dict[str, Counter[Figure]]:
        """Split `in_all` by namespace. Part of a named one's figures may be in `OTHER_NAMESPACES`."""
        found = defaultdict[str, Counter[Figure]](Counter)
        for row, figures in self._select(start, observed=observed):
            found[row.namespace].update(figures)
        return dict(sorted(found.items()))

    def by_day(self, *, observed: bool, start: float = -math.inf) -> dict[int, Counter[Figure]]:
        """Split `in_all` by day. Days on which nothing happened are left out."""
        found = defaultdict[int, Counter[Figure]](Counter)
        for row, figures in self._select(start, observed=observed):
            found[row.day].update(figures)
        return dict(sorted(found.items()))

    def _select(self, start: float, *, observed: bool) -> Iterator[tuple[Row, Mapping[Figure, int]]]:
        return (
            (row, figures)
            for row, figures in self.rows.items()
            if row.observed == observed and (row.day + 1) * DAY > start
        )


@dataclass(frozen=True, slots=True, kw_only=True)
class Entry:
    """All that one move, drain or trouble has amounted to so far. It can be offered any number of times.

    What has changed since `key` was last counted goes to the day of `at`, the time of its latest news.
    """

    key: str
    at: float
    amounts: Mapping[Figure, float]
    namespace: str = NO_NAMESPACE
    observed: bool = False
    only_grows: bool = False  # for a sum over objects that may be deleted


class Mark(NamedTuple):
    """What has been counted of an entry, and its latest time in whole minutes since 1970."""

    minute: int
    observed: bool
    amounts: Mapping[Figure, int]


@dataclass(frozen=True, slots=True, kw_only=True)
class Account:
    """The totals and what they include, which are always stored together.

    `marks` are keyed by a digest of the entry's key. `closed` has the last minute whose marks were dropped, for done
    and for observed entries: one that is no newer and has no mark is not counted.
    """

    totals: Totals
    marks: Mapping[str, Mark] = field(default_factory=dict)
    closed: tuple[int, int] = (0, 0)
    followed: Followed = field(default_factory=Followed)

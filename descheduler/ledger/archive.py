"""The part of the ledger that need not be listed again before each eviction.

Each record is labelled with the ten-minute period in which it was created. Once a period is long over and all its
records have their outcome, no process adds to it, and nothing in it can start or stop counting against a limit. A list
can then leave it out. Records without the label are always listed.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, Final

from policies.values.evictions import EvictionRecord, Landing, RecordState

PERIOD_LABEL: Final = "bayplan.dev/period"
_PERIOD: Final = 600.0
_GOOD_FOR: Final = 60.0  # seconds for which a record that was edited or deleted by hand may go unnoticed
_FEWEST_RECORDS: Final = 100  # a smaller ledger is listed as quickly as a part of it
_MOST_PERIODS: Final = 400  # keeps the request line far below the 8 KiB that proxies accept


def period_at(now: float) -> int:
    """Return the number of the period that contains a time."""
    return int(now // _PERIOD)


def period_of(raw: Mapping[str, Any]) -> int | None:
    """Return the period that a record is labelled with, or None if it has no valid label."""
    label = (raw["metadata"].get("labels") or {}).get(PERIOD_LABEL) or ""
    return int(label) if label.isdecimal() and str(int(label)) == label else None


def _is_final(record: EvictionRecord) -> bool:
    if record.state in {RecordState.INTENT, RecordState.UNKNOWN}:
        return False
    return not record.counts or record.verification.landing is not Landing.PENDING


@dataclass(frozen=True, slots=True)
class LedgerArchive:
    """The records of the closed periods, from a list of the whole ledger at the monotonic time `listed_at`."""

    periods: Mapping[int, list[EvictionRecord]] = field(default_factory=dict)
    listed_at: float = 0.0

    @staticmethod
    def of(labelled: Iterable[tuple[int | None, EvictionRecord]], *, now: float, listed_at: float) -> "LedgerArchive":
        """Collect the closed periods from all records and their periods. `now` is the API server's time."""
        periods: defaultdict[int, list[EvictionRecord]] = defaultdict(list)
        # A writer takes the period from its last list, so it may still use the one that has just ended.
        first_open = period_at(now) - 1
        for period, record in labelled:
            if period is not None and period < first_open:
                periods[period].append(record)
        closed = [period for period, records in periods.items() if all(map(_is_final, records))]
        largest = sorted(closed, key=lambda period: -len(periods[period]))[:_MOST_PERIODS]
        return LedgerArchive({period: periods[period] for period in sorted(largest)}, listed_at)

    def is_usable(self, monotonic: float) -> bool:
        """Return whether the archive is recent enough to rely on, and large enough to save time."""
        return monotonic - self.listed_at <= _GOOD_FOR and sum(map(len, self.periods.values())) >= _FEWEST_RECORDS

    def without(self, name: str) -> "LedgerArchive":
        """Return the archive without the period of one record, which has been changed or deleted."""
        kept = {period: some for period, some in self.periods.items() if all(one.name != name for one in some)}
        return LedgerArchive(kept, self.listed_at)

    @property
    def others(self) -> Mapping[str, str]:
        """The query that lists every record outside the archive."""
        return {"labelSelector": f"{PERIOD_LABEL} notin ({','.join(map(str, self.periods))})"}

    def joined_with(self, others: Iterable[EvictionRecord]) -> list[EvictionRecord]:
        """Return the whole ledger in the order of a list, given the records outside the archive."""
        by_name = {record.name: record for records in (*self.periods.values(), others) for record in records}
        return [by_name[name] for name in sorted(by_name)]

"""Chooses the moves that a report lists, from the EvictionRecords that still exist."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from policies.eviction.benefit import describe_effect, verdict_of
from policies.rules.objectives.backoff import service_keys
from policies.totals.moves import count_moves
from policies.totals.wording import Balance, in_utc
from policies.values.evictions import EvictionRecord, Landing, RecordState, Verdict
from policies.values.formatting import format_count
from policies.values.tolerances import Service
from policies.values.totals import Figure


@dataclass(frozen=True, slots=True, kw_only=True)
class MoveHistory:
    """The records that still exist, or else why they could not be read, and how the services are doing now."""

    records: tuple[EvictionRecord, ...] = ()
    why_unread: str = ""
    services: Mapping[str, Service] = field(default_factory=dict)

    def misses_now(self, record: EvictionRecord) -> bool:
        """Return whether the service that a move was for misses its objective now."""
        missing = (name for name, service in self.services.items() if service.missing)
        if record.for_services:
            return any(service_keys(name).keys() & record.for_services.keys() for name in missing)
        own = record.workload
        return own is not None and (record.slack or 0.0) < 0 and f"{record.namespace}/{own.name}" in missing


@dataclass(frozen=True, slots=True, kw_only=True)
class Move:
    """One move in words. `result` is empty if nothing is known of its effect."""

    time: str
    pod: str
    route: str
    reason: str
    result: str


def list_moves(history: MoveHistory, balance: Balance, *, start: float, most: int) -> tuple[list[Move], list[str]]:
    """Return the moves that mattered most, newest first, and sentences on those that are left out."""
    total = balance.figures[Figure.MOVES] or 0
    if not total:
        return [], []
    if history.why_unread:
        return [], [f"The moves cannot be listed, because {history.why_unread}."]

    on_record = _moves_on_record(history, start=start, observed=balance.observed)
    if not on_record:
        return [], ["None can be listed, because no EvictionRecords of them are left. Records expire before totals do."]
    chosen = sorted(on_record, key=_importance, reverse=True)[:most]
    chosen.sort(key=lambda record: record.at, reverse=True)

    notes = []
    if len(chosen) < len(on_record):
        counted = "proposals" if balance.observed else "moves"
        notes.append(f"These are {len(chosen)} of the {len(on_record):,} {counted} on record.")
    if balance.observed and total < len(on_record):
        notes.append(f"They count as {format_count(total, 'move')}, since later proposals repeat an unsolved problem.")
    if not balance.observed and total > len(on_record):
        notes.append(f"The EvictionRecords of {format_count(total - len(on_record), 'other move')} have expired.")
    return [_describe(record, misses_now=history.misses_now(record)) for record in chosen], notes


def _moves_on_record(history: MoveHistory, *, start: float, observed: bool) -> list[EvictionRecord]:
    records = [
        record
        for record in history.records
        if record.at >= start and any(entry.observed == observed for entry in count_moves([record]))
    ]
    if not observed:
        return records
    # An observed pod stays where it is, so the same move is proposed again and again.
    records.sort(key=lambda record: record.at)
    newest = {(record.workload or record.pod_uid, record.node): record for record in records}
    return list(newest.values())


def _importance(record: EvictionRecord) -> tuple[bool, bool, float]:
    """Downtime matters most, then a known result, then being recent."""
    return record.has_gap, bool(_result(record)), record.at


def _describe(record: EvictionRecord, *, misses_now: bool) -> Move:
    is_observed = record.state is RecordState.OBSERVED
    destination = record.destination if is_observed else record.verification.node
    return Move(
        time=in_utc(record.at),
        pod=f"{record.namespace}/{record.pod}",
        route=f"from {record.node} to {destination}" if destination else f"from {record.node}",
        reason=record.reason,
        result=_result(record, misses_now=misses_now),
    )


def _result(record: EvictionRecord, *, misses_now: bool = False) -> str:
    if record.state is RecordState.OBSERVED:
        return "Would have caused downtime." if record.has_gap else ""
    if not record.counts:
        return "Rolled back: the old pod stayed."
    downtime = "Caused downtime." if record.has_gap else ""
    return f"{_effect(record, misses_now=misses_now)} {downtime}".strip()


def _effect(record: EvictionRecord, *, misses_now: bool) -> str:
    seen = record.verification
    if record.is_restart and seen.landing is not Landing.TIMED_OUT:
        return "Restarted."
    verdict = verdict_of(record)
    if verdict is Verdict.UNKNOWN:
        return ""
    words = "Helped" if verdict is Verdict.HELPED else "Did not help"
    if seen.landing in {Landing.RETURNED, Landing.TIMED_OUT}:
        return f"{words}: {seen.landing.in_words}."
    if verdict is Verdict.HELPED and misses_now:
        return "Helped at first, but the service misses its objective now."
    if seen.benefit is None:
        return f"{words}."
    so_far = "" if seen.benefit.final or (record.for_services and verdict is Verdict.HELPED) else " so far"
    return f"{words}{so_far}: {describe_effect(record, seen.benefit)}."

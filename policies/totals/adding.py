"""Adds entries to the account, each only once, and keeps it bounded. Where it must forget, it counts too little."""

import base64
import hashlib
import math
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Final

from policies.values.totals import (
    DAY,
    KEPT_DAYS,
    NO_NAMESPACE,
    OTHER_NAMESPACES,
    Account,
    Entry,
    Figure,
    Mark,
    Row,
    Totals,
    day_of,
)

_MINUTE: Final = 60
# For done and for observed entries. A trouble is observed again once its record has expired, by default after two days.
_MARKS_LAST: Final = (3 * DAY, 8 * DAY)
_FIRST_WRITE_WITHIN: Final = 900  # seconds; arbitrary: a few runs of a CronJob
_TIMES: Final = frozenset({Figure.OBJECTIVE_SECONDS, Figure.OVERLOAD_SECONDS, Figure.GAP_SECONDS, Figure.DRAIN_SECONDS})


def open_account(since: float) -> Account:
    """Return an empty account that counts from the minute of `since`."""
    minute = int(since // _MINUTE)
    return Account(totals=Totals(since=minute * _MINUTE), closed=(minute - 1, minute - 1))


def add_entries(account: Account, entries: Iterable[Entry], *, now: float) -> Account:
    """Return the account with what is new in `entries`.

    A done entry may be corrected downwards, but not by older news. An observed one only grows.
    """
    rows = dict(account.totals.rows)
    marks = dict(account.marks)
    for entry in sorted(entries, key=lambda entry: entry.at):
        key = digest(entry.key, observed=entry.observed)
        minute = int(entry.at // _MINUTE)
        known = marks.get(key)
        if minute <= account.closed[entry.observed] if known is None else minute < known.minute:
            continue
        before = {} if known is None else known.amounts
        amounts = {
            name: round(amount) for name, amount in entry.amounts.items() if math.isfinite(amount) and round(amount)
        }
        if entry.observed or entry.only_grows:
            amounts = dict(Counter(amounts) | Counter(before))
        if amounts != before:
            row = Row(day_of(min(entry.at, now)), entry.observed, entry.namespace)
            if row not in rows and Counter(before) - Counter(amounts):  # what is taken back has lost its name
                row = row._replace(namespace=OTHER_NAMESPACES)
            rows[row] = _sum(rows.get(row, {}), amounts, {name: -amount for name, amount in before.items()})
        if amounts or known:
            marks[key] = Mark(minute, entry.observed, amounts)
    rows = {row: figures for row, figures in rows.items() if figures}
    return replace(account, totals=replace(account.totals, rows=rows), marks=marks)


def without_expired(account: Account, *, now: float) -> Account:
    """Drop the days and marks that are too old."""
    first = day_of(now) - KEPT_DAYS
    rows = {row: figures for row, figures in account.totals.rows.items() if row.day >= first}
    old_marks = [key for key, mark in account.marks.items() if now - mark.minute * _MINUTE > _MARKS_LAST[mark.observed]]
    return _forget(replace(account, totals=Totals(since=max(account.totals.since, first * DAY), rows=rows)), old_marks)


def add_rows(totals: Totals, added: Mapping[Row, Mapping[Figure, int]]) -> Totals:
    """Add amounts of which the caller knows that they are new."""
    rows = {**totals.rows, **{row: _sum(totals.rows.get(row, {}), figures) for row, figures in added.items()}}
    return replace(totals, rows={row: figures for row, figures in rows.items() if figures})


def with_first_moves(account: Account, times: Iterable[float]) -> Account:
    """Let an account without entries begin earlier, for moves that were made before its first write succeeded."""
    since = account.totals.since
    missed = [at for at in times if since - _FIRST_WRITE_WITHIN <= at < since]
    return open_account(min(missed)) if missed and account == open_account(since) else account


def counts_after(account: Account) -> float:
    """Return a time up to which no done entry changes the account, not even through `with_first_moves`."""
    closed_at = account.closed[False] * _MINUTE
    return min(closed_at, account.totals.since - _FIRST_WRITE_WITHIN) - 1


def with_fewer_marks(account: Account, most: int) -> Account:
    """Keep the newest `most` marks of done entries, and as many of observed ones."""
    newest = sorted(account.marks.items(), key=lambda item: -item[1].minute)
    done, observed = ([key for key, mark in newest if mark.observed == kind] for kind in (False, True))
    return _forget(account, done[most:] + observed[most:])


def with_fewer_names(totals: Totals, most: int) -> Totals:
    """Name the namespaces to which most has happened, in at most `most` rows, and sum the others for each day."""
    events = Counter[str]()
    sizes = Counter[str]()
    for row, figures in totals.rows.items():
        if row.namespace not in {NO_NAMESPACE, OTHER_NAMESPACES}:
            sizes[row.namespace] += 1
            events[row.namespace] += sum(abs(amount) for name, amount in figures.items() if name not in _TIMES)
    named = {NO_NAMESPACE}
    # By the day, so that a namespace that has just become busy can displace one with a long past.
    for name in sorted(sizes, key=lambda name: (-events[name] / sizes[name], -sizes[name], name)):
        if sizes[name] <= most:
            most -= sizes[name]
            named.add(name)
    merged = defaultdict[Row, list[Mapping[Figure, int]]](list)
    for row, figures in totals.rows.items():
        merged[row if row.namespace in named else row._replace(namespace=OTHER_NAMESPACES)].append(figures)
    return replace(totals, rows={row: _sum(*parts) for row, parts in merged.items()})


def _forget(account: Account, keys: Iterable[str]) -> Account:
    marks = dict(account.marks)
    closed = list(account.closed)
    for mark in map(marks.pop, keys):
        closed[mark.observed] = max(closed[mark.observed], mark.minute)
    return replace(account, marks=marks, closed=(closed[0], closed[1]))


def _sum(*parts: Mapping[Figure, int]) -> dict[Figure, int]:
    found = Counter[Figure]()
    for part in parts:
        found.update(part)
    return {name: amount for name, amount in found.items() if amount}


def digest(key: str, *, observed: bool) -> str:
    """Return the eight characters under which something counted is remembered."""
    return base64.b64encode(hashlib.blake2b(f"{observed}/{key}".encode(), digest_size=6).digest()).decode()

"""The period of a report: how people type it, and what the totals have of it."""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any, Final

from policies.model.fields import seconds
from policies.totals.wording import ESTIMATED, USUAL_DAYS, Balance, Figures, balances, in_utc, known_figures
from policies.values.totals import DAY, KEPT_DAYS, NO_NAMESPACE, OTHER_NAMESPACES, Figure, Totals, day_of
from sources.kube.decode.fields import rfc3339, unix_seconds_or_none
from sources.kube.report.totals import decode_daily_totals

_DAYS_IN: Final = {"h|hours?": 1 / 24, "d|days?": 1, "w|weeks?": 7, "mo|months?": 30, "y|years?": 365}


def parse_since(text: str, *, now: float) -> float:
    """Return the time that a duration before `now`, a date or a word stands for.

    Raises:
        ValueError: it is none of these.
    """
    words = text.strip().lower().removesuffix(" ago")
    if (days := {"today": 0, "yesterday": 1, "all": KEPT_DAYS}.get(words)) is not None:
        return (day_of(now) - days) * DAY
    for unit, length in _DAYS_IN.items():
        if (found := re.fullmatch(rf"(\d{{1,9}}(?:\.\d+)?) ?(?:{unit})", words)) and float(found[1]):
            return now - float(found[1]) * length * DAY
    with suppress(ValueError):
        date = datetime.fromisoformat(text)
        return date.replace(tzinfo=date.tzinfo or UTC).timestamp()
    with suppress(ValueError):
        if length := seconds(text):
            return now - length
    raise ValueError(f"expected a period such as 30d, 2w or 3mo, a date such as 2026-12-01, today or all, got {text!r}")


@dataclass(frozen=True, slots=True, kw_only=True)
class Period:
    """The totals from `asked` until `now`. `stopped` is the last cycle of a descheduler that is overdue."""

    totals: Totals
    asked: float
    now: float
    observing: bool = False
    stopped: float | None = None

    @property
    def start(self) -> float:
        """When the sums really begin."""
        return self.totals.start_of(self.now - self.asked, now=self.now)

    @property
    def balances(self) -> list[Balance]:
        """What was done and what was observed, as far as there is any."""
        return balances(self.totals, start=self.start, observing=self.observing)

    def by_namespace(self, *, observed: bool) -> dict[str, Figures]:
        """Return the figures of each namespace, those with the most moves first."""
        found = self.totals.by_namespace(observed=observed, start=self.start)
        names = sorted(found, key=lambda name: (name in {NO_NAMESPACE, OTHER_NAMESPACES}, -found[name][Figure.MOVES]))
        return {name: known_figures(found[name], observed=observed) for name in names if any(found[name].values())}

    def by_day(self, *, observed: bool) -> dict[str, Figures]:
        """Return the figures of every date, also of the quiet ones."""
        found = self.totals.by_day(observed=observed, start=self.start)
        days = sorted({*range(day_of(self.start), day_of(self.now) + 1), *found})
        return {rfc3339(day * DAY)[:10]: known_figures(found.get(day, {}), observed=observed) for day in days}

    def caveats(self) -> Iterator[str]:
        """Yield why the figures do not cover the time that was asked for."""
        if self.asked < self.start == self.totals.since:
            yield "Bayplan began to count then; the time before is not known."
        elif self.asked < self.start:
            yield f"Totals are kept for {KEPT_DAYS} days; the time before is not known."
        elif self.asked - self.start > (self.now - self.asked) / 10:  # enough to surprise
            yield "Totals are kept by whole UTC days, so this begins earlier than you asked."
        if len(self.balances) > 1:
            yield "Do not add up the two parts: a problem can be observed first, and fixed later."
        first = day_of(self.start)
        if self.balances[-1].observed and any(row.observed and row.day < first for row in self.totals.rows):
            yield "An observed problem counts on the day it was first seen. For older ones, try --since all."
        if self.stopped is not None:
            yield f"The descheduler last reported at {in_utc(self.stopped)}; run `bayplan doctor`."

    def as_json(self, *, detailed: bool) -> dict[str, Any]:
        """Return the period for programs. With `detailed`, it has each namespace and day."""
        found: dict[str, Any] = {
            "since": rfc3339(self.start),
            "until": rfc3339(self.now),
            "countingSince": rfc3339(self.totals.since),
            "notes": [*self.caveats()],
            "done": None,
            "observed": None,
        }
        for balance in self.balances:
            key = "observed" if balance.observed else "done"
            found[key] = self._as_json(balance, detailed=detailed)
        return found

    def _as_json(self, balance: Balance, *, detailed: bool) -> dict[str, Any]:
        observed = balance.observed
        found: dict[str, Any] = {
            "summary": {result.topic: result.sentence for result in balance.results()},
            "total": _plain(balance.figures),
            "estimated": [*map(str, Figure if observed else ESTIMATED)],
        }
        if detailed:
            names = self.by_namespace(observed=observed)
            days = self.by_day(observed=observed)
            found["namespaces"] = [{"namespace": name, **_plain(figures)} for name, figures in names.items()]
            found["days"] = [{"date": date, **_plain(figures)} for date, figures in days.items()]
        return found


def _plain(figures: Figures) -> dict[str, int | None]:
    return {figure.value: amount for figure, amount in figures.items()}


def period_in(report: Mapping[str, Any], *, now: float, asked: float | None = None) -> Period | None:
    """Return a period of a DeschedulerReport, by default the usual one. None if the report has no totals."""
    if (totals := decode_daily_totals(report)) is None:
        return None
    status = report.get("status") or {}
    run = status.get("lastRun") or {}
    stale_at = unix_seconds_or_none(status.get("staleAt"))
    return Period(
        totals=totals,
        asked=now - USUAL_DAYS * DAY if asked is None else asked,
        now=now,
        observing=run.get("mode") == "observe",
        stopped=unix_seconds_or_none(run.get("at")) if stale_at is not None and stale_at < now else None,
    )

"""Works out when the budgets of a Karpenter NodePool allow no disruption."""

import math
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Final

import numpy as np

from bayplan.crontab import parse_crontab
from bayplan.installation.reader import Raw
from policies.values.pods import duration

_DAYS: Final = 371  # whole weeks that cover a year
_DAY: Final = 1440  # minutes


@dataclass(frozen=True, slots=True)
class Blocked:
    """The share of the coming year in which nothing is allowed, and the longest such stretch in seconds."""

    share: float
    longest: float

    @property
    def always(self) -> bool:
        return self.share == 1


def find_blocked(budgets: Iterable[Raw], reason: str, *, now: float) -> Blocked:
    """Return when a reason, such as `Empty`, has a budget of 0. Raises ValueError if a schedule is invalid.

    The strictest active budget counts. Percentages are rounded up, so only 0% allows nothing.
    """
    blocked = np.zeros(_DAYS * _DAY, dtype=np.int8)
    for budget in budgets:
        if str(budget.get("nodes")).rstrip("%").strip("0") or reason not in (budget.get("reasons") or [reason]):
            continue
        if not budget.get("schedule"):
            return Blocked(1.0, math.inf)
        for minutes in _active_minutes(budget, now):
            blocked[minutes] = 1
    edges = np.flatnonzero(np.diff(blocked, prepend=0, append=0))
    return Blocked(float(blocked.mean()), 60.0 * float((edges[1::2] - edges[::2]).max(initial=0)))


def _active_minutes(budget: Raw, now: float) -> Iterator[slice]:
    """Yield a budget's windows, counted from the last midnight. Karpenter's schedules are in UTC."""
    crontab = parse_crontab(budget["schedule"])
    today = datetime.fromtimestamp(now, UTC).date()
    length = int((duration(budget.get("duration") or "") or 0) / 60)
    for day in range(-min(length // _DAY + 1, _DAYS), _DAYS):
        if crontab.runs_on(today + timedelta(days=day)):
            starts = (day * _DAY + minute for minute in crontab.starts)
            yield from (slice(max(0, start), max(0, start + length)) for start in starts)

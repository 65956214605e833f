"""Reads the schedules of CronJobs and of Karpenter's budgets, as Kubernetes does.

croniter expands the fields. It also takes syntax that Kubernetes refuses, and reads `9-9` as every hour.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import Final

from croniter import croniter

_FIELDS: Final = 5
_EXTENSION: Final = re.compile(r"#|(?<![a-z@])[hlrw](?![a-z])")  # such as `L` for the last day of a month
_RANGE: Final = re.compile(r"(\w+)-(\w+)(?:/0*[1-9]\d*)?")
_NUMBERS: Final = {name: number for names in croniter.ALPHACONV for name, number in names.items()}


@dataclass(frozen=True, slots=True, kw_only=True)
class Crontab:
    """A schedule: the values of each field, with 0 for Sunday. `fields` are as written, or as a nickname means them."""

    fields: Sequence[str]
    minutes: Sequence[int]
    hours: Sequence[int]
    days: Sequence[int]
    months: Sequence[int]
    weekdays: Sequence[int]

    @property
    def starts(self) -> list[int]:
        """The minutes of the day at which it starts."""
        return [hour * 60 + minute for hour in self.hours for minute in self.minutes]

    def runs_on(self, day: date) -> bool:
        """Return whether it starts anything on a day. If both kinds of day are restricted, either is enough."""
        _, _, day_field, _, weekday_field = self.fields
        matches = day.day in self.days, day.isoweekday() % 7 in self.weekdays
        return day.month in self.months and (all(matches) if "*" in {day_field, weekday_field} else any(matches))


def parse_crontab(text: str) -> Crontab:
    """Parse five fields or a nickname. Raises ValueError if the text is neither."""
    parsed = croniter(_RANGE.sub(_plain_range, text.lower().replace("?", "*")))
    if len(parsed.expanded) != _FIELDS or _EXTENSION.search(text.lower()):
        raise ValueError(f"expected five fields of a crontab, got {text!r}")
    minutes, hours, days, months, weekdays = (
        range(low, high + 1) if "*" in values else [*map(int, values)]
        for values, (low, high) in zip(parsed.expanded, croniter.RANGES, strict=False)
    )
    return Crontab(fields=parsed.expressions, minutes=minutes, hours=hours, days=days, months=months, weekdays=weekdays)


def _plain_range(found: re.Match[str]) -> str:
    """Refuse a range that runs backwards, and write one that has a single value as that value."""
    first, last = (int(_NUMBERS.get(end, end)) for end in found.groups())
    if first > last:
        raise ValueError(f"expected a rising range, got {found[0]!r}")
    return found[0] if first < last else found[1]

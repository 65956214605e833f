"""Reads the schedules of CronJobs and of Karpenter's budgets."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import Final

DAYS: Final = ("Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat")
_MONTHS: Final = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")
_NICKNAMES: Final = {
    "@hourly": "0 * * * *",
    "@daily": "0 0 * * *",
    "@midnight": "0 0 * * *",
    "@weekly": "0 0 * * 0",
    "@monthly": "0 0 1 * *",
    "@yearly": "0 0 1 1 *",
    "@annually": "0 0 1 1 *",
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Crontab:
    """A schedule. `starts` are minutes of the day. `either_day` is set if both kinds of day are restricted."""

    starts: Sequence[int]
    days: Sequence[int]
    months: Sequence[int]
    weekdays: Sequence[int]
    either_day: bool

    def runs_on(self, day: date) -> bool:
        """Return whether the schedule starts anything on a day."""
        matches = day.day in self.days, day.isoweekday() % len(DAYS) in self.weekdays
        return day.month in self.months and (any(matches) if self.either_day else all(matches))


def split_fields(text: str) -> list[str]:
    """Return the fields of a schedule, or those that its nickname stands for."""
    return _NICKNAMES.get(text, text).replace("?", "*").split()


def parse_crontab(text: str) -> Crontab:
    """Parse five fields or a nickname. Raises ValueError if the text is neither."""
    minute, hour, day, month, weekday = split_fields(text)
    return Crontab(
        starts=[start_hour * 60 + at for start_hour in field_values(hour, 0, 23) for at in field_values(minute, 0, 59)],
        days=field_values(day, 1, 31),
        months=field_values(_numbered(month, _MONTHS, first=1), 1, len(_MONTHS)),
        weekdays=weekday_values(weekday),
        either_day="*" not in {day, weekday},
    )


def weekday_values(field: str) -> list[int]:
    """Return the days of a field such as `mon-fri`, with 0 for Sunday. Raises ValueError if it is invalid."""
    return sorted({day % len(DAYS) for day in field_values(_numbered(field, DAYS, first=0), 0, len(DAYS))})


def _numbered(field: str, names: Sequence[str], *, first: int) -> str:
    return re.sub("[a-zA-Z]+", lambda name: str(first + names.index(name[0].title())), field)


def field_values(field: str, low: int, high: int) -> list[int]:
    """Return the values of a crontab's field, such as `*/15` or `1-5,7`. Raises ValueError if it is invalid."""
    found: set[int] = set()
    for part in field.split(","):
        span, _, step = part.partition("/")
        first, _, last = (f"{low}-{high}" if span == "*" else span).partition("-")
        start = int(first)
        end = int(last or (high if step else first))
        if not low <= start <= end <= high or int(step or 1) < 1:
            raise ValueError(field)
        found.update(range(start, end + 1, int(step or 1)))
    return sorted(found)

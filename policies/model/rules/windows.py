"""Weekly time windows in a time zone."""

import re
from collections.abc import Iterable
from datetime import UTC, date, datetime, time, timedelta, tzinfo
from typing import Annotated, Final, Literal, get_args
from zoneinfo import ZoneInfo

from pydantic import AfterValidator, BeforeValidator, Field

from policies.model.fields import Section, shown

Day = Literal["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]
_DAYS: Final[tuple[Day, ...]] = get_args(Day)


def _time_of_day(value: object) -> str:
    if isinstance(value, str) and re.fullmatch(r"([01][0-9]|2[0-3]):[0-5][0-9]", value):
        return value
    raise ValueError(f"invalid time {shown(value)}: expected 00:00 to 23:59")


def _zone(name: str) -> tzinfo:
    return UTC if name == "UTC" else ZoneInfo(name)


def _zone_name(name: str) -> str:
    try:
        _zone(name)
    except LookupError, ValueError, OSError:
        raise ValueError(f"unknown time zone {shown(name)}: expected a name such as Europe/Berlin") from None
    return name


TimeOfDay = Annotated[str, BeforeValidator(_time_of_day)]


class TimeWindow(Section):
    """A weekly time window. It runs into the next day unless `end` is after `start`."""

    days: tuple[Day, ...] = Field(default=(), description="The days on which the window opens.")
    start: TimeOfDay = Field(default="00:00", description="When the window opens.")
    end: TimeOfDay = Field(
        default="00:00", description="When it closes: on the next day, unless `end` is after `start`."
    )
    time_zone: Annotated[str, AfterValidator(_zone_name)] = Field(
        default="UTC", description="An IANA name, such as `Europe/Berlin`."
    )

    def opens_in(self, now: float) -> float:
        """Return the seconds from `now` (Unix seconds) until the window is next open; 0 if it is open."""
        today = datetime.fromtimestamp(now, _zone(self.time_zone)).date()
        # Two weeks, because a change to summer time can swallow a short window.
        days = (today + timedelta(days=ahead) for ahead in range(-1, 15))
        spans = (self._span(day) for day in days if not self.days or _DAYS[day.weekday()] in self.days)
        return next(max(0.0, start - now) for start, end in spans if max(start, now) < end)

    def _span(self, day: date) -> tuple[float, float]:
        last_day = day if self.end > self.start else day + timedelta(days=1)
        return self._at(day, self.start), self._at(last_day, self.end)

    def _at(self, day: date, clock: str) -> float:
        return datetime.combine(day, time.fromisoformat(clock), _zone(self.time_zone)).timestamp()


def seconds_until_open(windows: Iterable[TimeWindow], now: float) -> float:
    """Return the seconds until one of the windows is open; 0 if one is open or there are none."""
    return min((window.opens_in(now) for window in windows), default=0.0)

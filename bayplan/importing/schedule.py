"""Works out how often the descheduler ran, which turns its limits for a run into limits for a rolling window."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Final

from bayplan.crontab import parse_crontab
from bayplan.importing.settings import Outcome, Raw, Settings
from policies.model.fields import duration_text, shown
from policies.values.pods import duration

ASSUMED_INTERVAL: Final = 300.0  # the chart's for a Deployment; its CronJob's is shorter, and would allow more
_ZONE: Final = re.compile(r"(?:CRON_)?TZ=(\S+)\s+")
_DAYS: Final = ("Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat")
_HOURS = 24
_MINUTES = 60


@dataclass(frozen=True, slots=True)
class Schedule:
    """The shortest time between two runs in seconds, and the time windows of the runs (none: at any time)."""

    interval: float
    windows: tuple[Raw, ...] = ()


def read_schedule(running: Settings, flags: Settings) -> Schedule | None:
    """Return the schedule that Helm values or a workload state, or None if they state none that can be read."""
    is_cron = running.values.get("kind") == "CronJob"
    for unused in ("deschedulingInterval",) if is_cron else ("schedule", "timeZone"):
        if running.values.get(unused):
            running.note(Outcome.NEVER_RAN, unused, f"it has no effect on a {running.values.get('kind')}")
    if is_cron:
        return _from_cron(running)
    owner = flags
    key = "descheduling-interval"
    if key not in flags.values:
        owner = running
        key = "deschedulingInterval"
    owner.skip(key)
    return _every(str(owner.values[key]), owner, key) if key in owner.values else None


def _every(text: str, owner: Settings, key: str) -> Schedule | None:
    interval = duration(text)
    if not interval:
        owner.note(Outcome.NOT_HERE, key, f"expected a duration such as 5m, got {shown(text)}")
        return None
    owner.note(Outcome.OTHERWISE, key, f"limits count over {duration_text(interval)}; Bayplan has its own schedule")
    return Schedule(interval)


def _from_cron(running: Settings) -> Schedule | None:
    text = str(running.values.get("schedule")).strip()
    zone_name = running.values.get("timeZone")
    if prefix := _ZONE.match(text):
        zone_name = prefix[1]
        text = text[prefix.end() :]
    if text.startswith("@every "):
        return _every(text.removeprefix("@every ").strip(), running, "schedule")
    try:
        crontab = parse_crontab(text)
    except ValueError:
        running.note(Outcome.NOT_HERE, "schedule", f"expected five fields of a crontab, got {shown(text)}")
        return None
    _, hour, day, month, _ = crontab.fields
    days = [_DAYS[number] for number in crontab.weekdays]
    starts = crontab.starts
    interval = 60.0 * min(late - early for early, late in pairwise([*starts, starts[0] + _HOURS * _MINUTES]))
    base: Raw = {"days": days} if len(days) < len(_DAYS) else {}
    # "Every few hours" sets a pace. Named hours are the times at which evictions are welcome.
    spans = [] if hour.startswith("*") or len(crontab.hours) == _HOURS else _spans(crontab.hours)
    zone = {"timeZone": zone_name} if zone_name else {}
    windows = tuple(base | span | zone for span in spans or [{}] if base or span)
    kept = "its hours and days are the rules' windows" if windows else "Bayplan has its own schedule"
    running.note(Outcome.OTHERWISE, "schedule", f"limits count over {duration_text(interval)}; {kept}")
    if zone:
        use = (Outcome.SAME, "that of the windows") if windows else (Outcome.NOT_HERE, "the rules act at any hour")
        running.note(use[0], "timeZone", use[1])
    if (day, month) != ("*", "*"):
        running.note(Outcome.NOT_HERE, "schedule", "windows are weekly, so its days of the month and months are lost")
    return Schedule(interval, windows)


def _spans(hours: Sequence[int]) -> list[Raw]:
    """Join consecutive hours into spans with a start and an end."""
    starts = (hour for hour in hours if hour - 1 not in hours)
    ends = (hour + 1 for hour in hours if hour + 1 not in hours)
    return [
        {"start": f"{start:02}:00", "end": f"{end % _HOURS:02}:00"} for start, end in zip(starts, ends, strict=True)
    ]

"""Stores a leap of the date in an annotation of the DeschedulerReport, so that the next process doubts it too."""

from collections.abc import Mapping
from typing import Any, Final

import msgspec

from sources.kube.decode.fields import unix_seconds_or_none

CLOCK_LEAP: Final = "bayplan.dev/clock-leap"
"""On the DeschedulerReport: a leap of the date by which nothing expires yet."""


class ClockReadings(msgspec.Struct, frozen=True):
    """The last time that was believed, and the first reading of a later one that is not believed yet."""

    believed: float
    doubted: float | None = None


def encode_clock_leap(readings: ClockReadings) -> str:
    """Return the annotation, which is empty without a leap."""
    return "" if readings.doubted is None else msgspec.json.encode(readings).decode()


def decode_clock_readings(report: Mapping[str, Any]) -> ClockReadings | None:
    """Return what the last run made of the clock, or None if there was no run."""
    try:
        return msgspec.json.decode(report["metadata"]["annotations"][CLOCK_LEAP], type=ClockReadings)
    except KeyError, msgspec.DecodeError:
        last_run = unix_seconds_or_none(((report.get("status") or {}).get("lastRun") or {}).get("at"))
        return None if last_run is None else ClockReadings(believed=last_run)

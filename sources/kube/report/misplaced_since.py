"""Stores since when pods are misplaced, in an annotation of the DeschedulerReport.

An older CRD would silently drop a field of the status, and a CronJob would then wait for ever.
"""

import re
from collections.abc import Container, Mapping
from typing import Any, Final

from policies.values.grouping import group_by
from policies.values.sightings import Sightings
from sources.kube.decode.fields import unix_seconds_or_none

MISPLACED_SINCE: Final = "bayplan.dev/misplaced-since"
"""On the DeschedulerReport: since when pods have been misplaced."""
MOST_STORED: Final = 10_000  # of 11 to 22 bytes each; an object's annotations may have 256 KiB
_GROUP: Final = re.compile(r"(\d{1,12}):([0-9a-f,]+)", re.ASCII)


def encode_sightings(seen: Sightings, *, first: Container[str] = ()) -> str:
    """Return groups of `SECONDS:KEY,KEY`. If there are too many keys, those in `first` and then the oldest are kept."""
    kept = sorted(seen.since, key=lambda key: (key not in first, seen.since[key]))[:MOST_STORED]
    groups = group_by(kept, lambda key: int(seen.since[key]))
    return " ".join(f"{at}:{','.join(keys)}" for at, keys in groups.items())


def decode_sightings(report: Mapping[str, Any]) -> Sightings:
    run = (report.get("status") or {}).get("lastRun") or {}
    return Sightings(at=unix_seconds_or_none(run.get("at")) or 0.0, since=decode_since(report))


def decode_since(report: Mapping[str, Any]) -> dict[str, float]:
    """Return the times in a report's annotation, by key. What cannot be parsed counts as not seen."""
    text = ((report.get("metadata") or {}).get("annotations") or {}).get(MISPLACED_SINCE, "")
    groups = filter(None, map(_GROUP.fullmatch, text.split()))
    return {key: float(group[1]) for group in groups for key in group[2].split(",")}

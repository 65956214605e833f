"""Finds incidents in the text of a service's log, in either of its formats."""

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Final

from controlplane.incidents.kinds import Incident, IncidentKind, is_normal_blindness, is_own_error

TRACEBACK_HEAD: Final = "Traceback (most recent call last):"

_TEXT_ENTRY: Final = re.compile(r"\d{4}-\d\d-\d\dT\S+Z (?P<level>[A-Z]+) +(?P<logger>\S+): (?P<message>.*)")
_BLIND: Final = "state: blind"
_PRINTED_CAUSE: Final = "a single run lacked signals, and printed the cause with its result"
_ERROR_LEVELS: Final = frozenset({"error", "critical"})


@dataclass(slots=True)
class _Entry:
    """A log message, and the lines between it and the next one."""

    level: str = ""
    logger: str = ""
    message: str = ""
    following: list[str] = field(default_factory=list)


def incidents_in(text: str) -> Iterator[Incident]:
    """Yield the incidents in some whole lines of a log."""
    last_warning = _PRINTED_CAUSE
    for entry in _entries(text):
        if entry.message.startswith(_BLIND):
            # A single run may name the cause only in the warning before this line.
            cause = entry.message.removeprefix(_BLIND).lstrip(": ") or last_warning
            # The descheduler logs this at the level INFO while it warms up, and repeats it as a warning if it lasts.
            if not is_normal_blindness(cause, warming_up=entry.level == "info"):
                yield Incident(IncidentKind.BLIND, cause)
        elif entry.level == "warning" and not entry.message.startswith("policy: "):
            last_warning = entry.message

        if any(TRACEBACK_HEAD in line for line in entry.following):
            yield _traceback_of(entry)
        elif entry.level in _ERROR_LEVELS and is_own_error(entry.logger, entry.message):
            yield Incident(IncidentKind.FAILURE, entry.message)


def _entries(text: str) -> Iterator[_Entry]:
    entry = _Entry()
    for line in text.splitlines():
        if next_entry := _parse(line):
            yield entry
            entry = next_entry
        else:
            entry.following.append(line)
    yield entry


def _parse(line: str) -> _Entry | None:
    if match := _TEXT_ENTRY.match(line):
        return _Entry(match["level"].lower(), match["logger"], match["message"])
    if not line.startswith("{"):
        return None
    try:
        fields = json.loads(line)
        return _Entry(fields["level"], fields["logger"], fields["message"], fields.get("exception", "").splitlines())
    except ValueError, KeyError:  # other output, such as the decisions that a single run prints
        return None


def _traceback_of(entry: _Entry) -> Incident:
    """Name the last exception of a chain, so that an expected error cannot hide a bug in its handler."""
    last_head = max(number for number, line in enumerate(entry.following) if TRACEBACK_HEAD in line)
    unindented = (line for line in entry.following[last_head + 1 :] if line and not line.startswith(" "))
    exception = next(unindented, "an exception whose last line is missing")
    # An uncaught exception is printed without a message, so the message before it is about something else.
    cause = f"{entry.message}: {exception}" if entry.level in _ERROR_LEVELS else exception
    return Incident(IncidentKind.TRACEBACK, cause, details="\n".join(entry.following))

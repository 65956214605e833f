"""A finding: what a check has seen, how severe that is, and how to fix it."""

from collections.abc import Collection
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import Final

OWN_FAULT: Final = "this is a fault of Bayplan, not of your set-up; please report it with the traceback from the log"


class Severity(StrEnum):
    """The kinds of finding, most severe first."""

    ERROR = "error"
    UNCHECKED = "unchecked"
    WARNING = "warning"
    NOTE = "note"  # of a choice, or of a state that passes by itself; its check stays `ok`


@dataclass(frozen=True, slots=True)
class Finding:
    """An observation, and the commands or settings that fix it. Either text may span several lines.

    A fix that names the values file is printed with the way to apply that.
    `needs` names parts, such as Prometheus or the extender. If all of them are down, they explain the finding.
    """

    severity: Severity
    seen: str
    fix: str
    needs: frozenset[str] = field(default=frozenset(), compare=False)

    def explained_by(self, *parts: str) -> Finding:
        """Return this finding, marked as a mere consequence whenever all these parts are down."""
        return replace(self, needs=frozenset(parts))


def error(seen: str, fix: str) -> Finding:
    """Return a finding for a problem that keeps Bayplan from working."""
    return Finding(Severity.ERROR, seen, fix)


def warning(seen: str, fix: str) -> Finding:
    """Return a finding for something that may be intentional, or that Bayplan can work around."""
    return Finding(Severity.WARNING, seen, fix)


def note(seen: str, fix: str) -> Finding:
    """Return a finding for something that the user chose, or that passes by itself."""
    return Finding(Severity.NOTE, seen, fix)


def unchecked(seen: str, fix: str) -> Finding:
    """Return a finding that says what could not be checked."""
    return Finding(Severity.UNCHECKED, seen, fix)


class CannotCheckError(Exception):
    """An input of a check is unavailable."""

    def __init__(self, seen: str, fix: str, *, needs: Collection[str] = ()) -> None:
        super().__init__(seen)
        self.finding = unchecked(seen, fix).explained_by(*needs)

"""A finding: what a check has seen, how severe that is, and how to fix it."""

from collections.abc import Collection
from dataclasses import dataclass, field, replace
from enum import StrEnum
from functools import partial
from typing import Final

OWN_FAULT: Final = "this is a fault of Bayplan, not of your set-up; please report it with the traceback from the log"


class Severity(StrEnum):
    """The kinds of finding, most severe first."""

    ERROR = "error"  # keeps Bayplan from working
    UNCHECKED = "unchecked"
    WARNING = "warning"  # may be intentional, or Bayplan can work around it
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


error: Final = partial(Finding, Severity.ERROR)
unchecked: Final = partial(Finding, Severity.UNCHECKED)
warning: Final = partial(Finding, Severity.WARNING)
note: Final = partial(Finding, Severity.NOTE)


class CannotCheckError(Exception):
    """An input of a check is unavailable."""

    def __init__(self, seen: str, fix: str, *, needs: Collection[str] = ()) -> None:
        super().__init__(seen)
        self.finding = unchecked(seen, fix).explained_by(*needs)

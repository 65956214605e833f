"""What an auditor reports."""

from dataclasses import dataclass
from enum import Enum, auto


class Violation(Enum):
    """The promise that was broken."""

    GAP = auto()
    WRONG_VICTIM = auto()
    SENT_BACK = auto()
    OVERLOADED = auto()
    LET_THROUGH = auto()
    HELD_TOO_LONG = auto()
    STALLED_DRAIN = auto()
    LEFT_BEHIND = auto()
    NOT_READY = auto()
    OTHER = auto()


@dataclass(frozen=True, slots=True)
class Finding:
    """One violation."""

    text: str
    kind: Violation = Violation.OTHER

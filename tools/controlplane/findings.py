"""What an auditor reports, with the facts from which its cause can be traced."""

import math
import sys
from dataclasses import dataclass, field
from enum import Enum, auto

from controlplane.objects import Object
from controlplane.observer import ObjectRevision


class Violation(Enum):
    """The promise that was broken. `OTHER` stands for all whose findings carry no facts."""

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
    """One violation. `seen` has the pod concerned as it was just before, with the revision and time of the event."""

    text: str
    kind: Violation = Violation.OTHER
    seen: ObjectRevision | None = field(default=None, repr=False)


def left_behind(text: str, pod: Object | None) -> Finding:
    """Return a finding about the end of a run, and about the pod concerned if there is one."""
    seen = ObjectRevision(sys.maxsize, "Pod", pod, gone=False, at=math.inf) if pod else None
    return Finding(text, Violation.LEFT_BEHIND, seen)

"""The descheduler's state, as shown in its report, its metrics and the web page."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Final

# Shown in place of the state of a report that is no longer written.
STALE: Final = "stale"
# Part of a state's cause while a replica of the extender still has an earlier list `enforce`.
WAITS_FOR_REPLICA: Final = "so moves there and all plans wait"


class State(StrEnum):
    """What the descheduler is doing. If several states apply, the first one listed is shown."""

    PAUSED = "paused"
    POLICY_REJECTED = "policy-rejected"
    NO_RIGHT_TO_EVICT = "no-right-to-evict"
    BLIND = "blind"
    STOPPED = "stopped"
    RESTING = "resting"
    OBSERVING = "observing"
    ACTING = "acting"

    @property
    def healthy(self) -> bool:
        """Whether the descheduler is working as its mode specifies."""
        return self in {State.RESTING, State.OBSERVING, State.ACTING}


class CauseKind(StrEnum):
    """The causes of a state that call for an answer of their own."""

    PAUSE_COMMAND = "pause-command"  # rather than `eviction.paused`
    LISTING = "listing"  # the first lists are under way, and none has failed
    NO_HISTORY = "no-history"
    NO_EXTENDER = "no-extender"
    NAMESPACE_STOPPED = "namespace-stopped"  # by `pods-not-starting`, while the others go on
    RUN_ERROR = "run-error"  # one of the last run's `troubles`
    CRASH = "crash"  # a fault of Bayplan ended the cycle
    OTHER = "other"


@dataclass(frozen=True, slots=True)
class Status:
    """All states that currently apply to the descheduler, each with its cause. There is always at least one.

    `pause` is the checksum of the pause by `bayplan pause`, if there is one.
    """

    causes: Mapping[State, str]
    kinds: Mapping[State, CauseKind] = field(default_factory=dict, compare=False)
    pause: str = field(default="", compare=False)

    @property
    def state(self) -> State:
        """The state to display, which is the first applicable one in the order of `State`."""
        return next(state for state in State if state in self.causes)

    @property
    def cause(self) -> str:
        """The cause of the displayed state."""
        return self.causes[self.state]

    @property
    def kind(self) -> CauseKind:
        """The kind of `cause`."""
        return self.kinds.get(self.state, CauseKind.OTHER)

    def __str__(self) -> str:
        return f"{self.state}: {self.cause}"


def is_starting(state: str | None, kind: str | None, *, builds_history: Callable[[], bool]) -> bool:
    """Return whether a descheduler is blind only because it has just started. Single runs never build a history."""
    return state == State.BLIND and (kind == CauseKind.LISTING or (kind == CauseKind.NO_HISTORY and builds_history()))

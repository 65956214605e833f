"""The descheduler's state, as shown in its report, its metrics and the web page."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Final

# Shown in place of the state of a report that is no longer written.
STALE: Final = "stale"
"""The descheduler has missed three runs, and has not reported for at least 10 minutes. `bayplan status` prints
`not-running` sooner if it can see that no descheduler runs.

What to do: Check the descheduler's pods, and run `bayplan doctor`.
"""
# Part of a state's cause while a replica of the extender still has an earlier list `enforce`.
WAITS_FOR_REPLICA: Final = "so moves there and all plans wait"


class State(StrEnum):
    """What the descheduler is doing. If several states apply, the first one listed is shown."""

    PAUSED = "paused"
    """Somebody ran `bayplan pause` or set `eviction.paused`.

    What to do: Run `bayplan resume`, or remove the setting.
    """
    POLICY_REJECTED = "policy-rejected"
    """The newest policy is invalid or unreadable. Bayplan evicts nothing, and the extender keeps the previous policy.

    What to do: Run `bayplan doctor` to see the error.
    """
    NO_RIGHT_TO_EVICT = "no-right-to-evict"
    """Bayplan lacks the permission to evict in a namespace of `enforce`.

    What to do: Change `enforce` with `helm upgrade`, which also grants the permission.
    """
    BLIND = "blind"
    """Bayplan lacks data, because a list or query fails, too little is measured, or a cycle crashed. Moves that need
    the data wait. Until the first samples arrive, `bayplan status` prints `starting` instead.

    What to do: Run `bayplan doctor` if this lasts.
    """
    STOPPED = "stopped"
    """A safety check, such as `no-extender` or `pods-not-starting`, blocks all evictions.

    What to do: Look up the check that `bayplan status` names.
    """
    RESTING = "resting"
    """A rule is backing off, because its last moves did not help. Other rules still act.

    What to do: Read the last moves in `bayplan status`.
    """
    OBSERVING = "observing"
    """Bayplan is healthy, but only records what it would do (a dry run).

    What to do: List namespaces in `enforce` to let it act.
    """
    ACTING = "acting"
    """Bayplan is healthy, and moves pods in the namespaces of `enforce`.

    What to do: No action is needed.
    """

    @property
    def healthy(self) -> bool:
        """Whether the descheduler is working as its policy specifies."""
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
        return self.kinds.get(self.state, CauseKind.OTHER)

    def __str__(self) -> str:
        return f"{self.state}: {self.cause}"


def is_starting(state: str | None, kind: str | None, *, builds_history: Callable[[], bool]) -> bool:
    """Return whether a descheduler is blind only because it has just started. Single runs never build a history."""
    return state == State.BLIND and (kind == CauseKind.LISTING or (kind == CauseKind.NO_HISTORY and builds_history()))

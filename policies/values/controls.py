"""What can halt evictions from outside the policy in force: a pause, a rejected policy, a missing extender."""

from dataclasses import dataclass
from datetime import UTC, datetime


@dataclass(frozen=True, slots=True, kw_only=True)
class Pause:
    """A `bayplan pause`: who asked for it, when (Unix seconds) and why. Each may be unknown."""

    by: str = ""
    at: float | None = None
    reason: str = ""

    def __str__(self) -> str:
        when = "" if self.at is None else datetime.fromtimestamp(self.at, UTC).strftime(" at %Y-%m-%dT%H:%M:%SZ")
        return f"paused by {self.by or 'an unknown user'}{when}: {self.reason or 'no reason given'}"


@dataclass(frozen=True, slots=True, kw_only=True)
class Controls:
    """The controls at one moment. The defaults halt nothing, which suits snapshots and dry runs.

    `schedulers` are the scheduler names that live extender replicas serve; None if unknown. `unreadable` is why the
    Leases that hold `schedulers` and `pause` could not be read. `rejection` is the newest policy's error.
    """

    pause: Pause | None = None
    schedulers: frozenset[str] | None = None
    unreadable: str | None = None
    rejection: str | None = None

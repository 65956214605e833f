"""Conditions outside the active policy that can halt evictions: a pause, a rejected policy or a missing extender."""

import zlib
from dataclasses import dataclass
from datetime import UTC, datetime

from policies.values.evictions import Refusal


@dataclass(frozen=True, slots=True, kw_only=True)
class Pause:
    """A pause requested with `bayplan pause`: who requested it, when (Unix seconds) and why.

    Any of the three may be unknown.
    """

    by: str = ""
    at: float | None = None
    reason: str = ""

    def __str__(self) -> str:
        when = "" if self.at is None else datetime.fromtimestamp(self.at, UTC).strftime(" at %Y-%m-%dT%H:%M:%SZ")
        return f"paused by {self.by or 'an unknown user'}{when}: {self.reason or 'no reason given'}"

    @property
    def checksum(self) -> str:
        return f"{zlib.crc32(ascii((self.by, int(self.at or 0), self.reason)).encode()):08x}"


@dataclass(frozen=True, slots=True, kw_only=True)
class Controls:
    """The current state of everything outside the policy that can halt evictions.

    The defaults halt nothing, which suits snapshots and dry runs. `schedulers` are the scheduler names that live
    extender replicas serve, or None if unknown. `unreadable` is why the Leases that hold `schedulers` and `pause` could
    not be read. `rejection` is why the newest policy was rejected. `lasting_stops` are the refusals of the cluster-wide
    checks that have held for a while; only a running descheduler knows them, and `unreached`: why the API server's
    calls miss the steering webhook. Under `steering.by: webhook`, `schedulers` are those of its replicas.
    `replica_lists` has each live replica's Lease by name, with the list `enforce` that it has read.
    """

    pause: Pause | None = None
    schedulers: frozenset[str] | None = None
    unreadable: str | None = None
    rejection: str | None = None
    lasting_stops: tuple[Refusal, ...] = ()
    unreached: str | None = None
    replica_lists: tuple[tuple[str, frozenset[str]], ...] = ()

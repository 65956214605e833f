"""Where a reader leaves what was costly to read, for the process that follows it. Losing it costs only queries."""

import hashlib
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Protocol, runtime_checkable

from policies.model.policy import Policy


class SignalStore(Protocol):
    """Bytes by name. Neither method raises."""

    def load(self, name: str) -> bytes | None:
        """Return what was last saved under a name, or None if that is not available."""
        ...

    def save(self, name: str, data: bytes) -> None:
        """Replace what is kept under a name, if possible."""
        ...


@runtime_checkable
class StoringReader(Protocol):
    """A reader that can go on where an earlier process ended."""

    def keep_in(self, store: SignalStore) -> None: ...


@dataclass(frozen=True, slots=True)
class ParentStore:
    """A worker's store: it starts with what its parent has `kept`, and sends it each change."""

    kept: Mapping[str, bytes]
    send: Callable[[Mapping[str, bytes]], None]

    def load(self, name: str) -> bytes | None:
        """Return what an earlier worker saved."""
        return self.kept.get(name)

    def save(self, name: str, data: bytes) -> None:
        self.send({name: data})


def origin_key(policy: Policy, query: str = "") -> str:
    """Return a digest of a query and of where its answers come from. Stored answers of another origin are useless."""
    signals = policy.signals
    server = policy.signals.prometheus
    tenant = server.basic_auth and server.basic_auth.username, sorted(server.headers.items())
    origin = server.url, tenant, signals.namespace_label, signals.workload_label, query
    return hashlib.sha256(repr(origin).encode()).hexdigest()[:8]

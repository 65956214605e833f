"""Implements watches, including bookmarks, expired resource versions (410 Gone), and broken or stalled streams."""

import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from fnmatch import fnmatchcase

from simulator.kube.objects import Failure, Raw, ServedKind, Target, copied
from simulator.kube.store import Store, StoreChange, request_predicate
from sources.kube.api import ApiError, TimedOut
from sources.runtime import Clock

BOOKMARK_EVERY = 60.0
"""Seconds between bookmarks, as the API server sends them."""


@dataclass(slots=True, kw_only=True)
class Stream:
    """One open watch: its position, injected faults, and the monotonic time at which it was last idle."""

    path: str
    target: Target
    query: dict[str, str]
    position: int
    frozen: bool = False
    ended: bool = False
    broken: ApiError | None = None
    pending: list[Raw] = field(default_factory=list)
    idle_at: float | None = None


@dataclass(slots=True, kw_only=True)
class Watches:
    """All open watches. `changed` is the server's condition variable, notified when events may be pending."""

    store: Store
    clock: Clock
    changed: threading.Condition
    _open: list[Stream] = field(default_factory=list)

    def open(self, path: str, target: Target, query: dict[str, str]) -> Stream:
        """Open a watch. If the resource version is missing or 0, it starts with an ADDED event for each object."""
        asked = query.get("resourceVersion", "")
        stream = Stream(path=path, target=target, query=query, position=int(asked or 0))
        passes = request_predicate(query, target.kind, target.namespace)
        if asked in {"", "0"}:
            stream.position = self.store.version
            stream.pending = [{"type": "ADDED", "object": raw} for raw in self.store.all(target.kind) if passes(raw)]
        self._open.append(stream)
        return stream

    def each(self, path: str, do: Callable[[Stream], None]) -> int:
        """Call `do` on every open watch whose path matches the pattern, and return the number of matches."""
        with self.changed:
            meant = [stream for stream in self._open if fnmatchcase(stream.path, path)]
            for stream in meant:
                do(stream)
            self.changed.notify_all()
            return len(meant)

    def idle(self) -> int:
        """Return how many watches have delivered all events and are waiting for more."""
        with self.changed:
            return sum(self._is_idle(stream) for stream in self._open)

    def _is_idle(self, stream: Stream) -> bool:
        over = stream.ended or stream.broken is not None
        told = stream.frozen or stream.position == self.store.version
        return not over and told and stream.idle_at == self.clock.monotonic()

    def events(self, stream: Stream, timeout: float) -> Iterator[Raw]:
        """Yield events until the watch ends. Raise `TimedOut` after `timeout` simulated seconds without an event."""
        opened = heard = self.clock.monotonic()
        lasts = float(stream.query.get("timeoutSeconds") or "inf")
        try:
            while (batch := self._wait(stream, until=min(opened + lasts, heard + timeout))) is not None:
                heard = self.clock.monotonic() if batch else heard
                yield from batch
                if batch and batch[-1]["type"] == "ERROR":
                    return
                if not batch and self.clock.monotonic() >= opened + lasts:
                    return
                if not batch and self.clock.monotonic() >= heard + timeout:
                    raise TimedOut(f"watch of {stream.path}: no events within {timeout:g} s")
        finally:
            with self.changed:
                self._open.remove(stream)

    def _wait(self, stream: Stream, *, until: float) -> list[Raw] | None:
        """Wait for events and return them.

        Return an empty list if none arrive by `until`, or None if the server ended the watch.
        """
        asleep_since = self.clock.monotonic()
        with self.changed:
            while True:
                now = self.clock.monotonic()
                stream.idle_at = None
                if stream.broken is not None:
                    raise stream.broken
                if stream.ended:
                    return None
                batch = [] if stream.frozen else self._due(stream, asleep_since)
                if batch or now >= until:
                    return copied(batch)  # type: ignore[no-any-return]  # `copied` keeps the type
                stream.idle_at = now
                self.changed.wait(1.0)  # in real time, only so that a lost notification cannot hang a test

    def _due(self, stream: Stream, asleep_since: float) -> list[Raw]:
        batch = stream.pending
        stream.pending = []
        try:
            changes = self.store.since(stream.position, stream.target.kind)
        except Failure as failure:
            return [*batch, {"type": "ERROR", "object": failure.body()}]
        passes = request_predicate(stream.query, stream.target.kind, stream.target.namespace)
        stream.position = self.store.version
        batch += [event for change in changes if (event := _seen(change, passes)) is not None]
        quiet = self.clock.monotonic() - asleep_since
        if not batch and quiet >= BOOKMARK_EVERY and stream.query.get("allowWatchBookmarks") in {"true", "1"}:
            batch.append(bookmark(stream.target.kind, self.store.version))
        return batch


def bookmark(kind: ServedKind, version: int) -> Raw:
    head = {"kind": kind.name, "apiVersion": kind.api_version}
    return {"type": "BOOKMARK", "object": head | {"metadata": {"resourceVersion": str(version)}}}


def _seen(change: StoreChange, passes: Callable[[Raw], bool]) -> Raw | None:
    """Return the event for a filtered watch: ADDED if the object starts to match, DELETED if it stops matching."""
    was = change.before is not None and passes(change.before)
    now = change.type != "DELETED" and passes(change.now)
    if not was and not now:
        return None
    return {"type": "MODIFIED" if was and now else "DELETED" if was else "ADDED", "object": change.now}

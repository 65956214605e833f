"""Writes what the webhook notes about evictions, outside the requests."""

import logging
import threading
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Final

from policies.values.drains import EvictionHold
from sources.kube.api import ApiError, Conflict, NotFound
from sources.kube.decode.fields import MalformedObject
from sources.kube.holds import HoldStore
from sources.runtime import Clock

_LOG: Final = logging.getLogger("webhook.notes")
_SHOWN_WITHIN: Final = 15.0  # seconds for a write, a second try and the watch
_FORGET_AFTER: Final = 3600.0
_MOST_NOTES: Final = 20_000
_IDLE: Final = 1.0


@dataclass(frozen=True, slots=True)
class _NewHold:
    """A hold that the watch does not show yet, the one that it replaces, and the monotonic time of its request."""

    hold: EvictionHold
    over: EvictionHold | None
    at: float


class HoldNotes:
    """The holds as the watch shows them (`watched`), and those that are still on their way there."""

    def __init__(self, store: HoldStore, watched: Callable[[str], EvictionHold | None], clock: Clock) -> None:
        self.failed_writes = 0
        self._failing = False
        self._store = store
        self._watched = watched
        self._clock = clock
        self._lock = threading.Lock()
        self._new: dict[str, _NewHold] = {}
        self._unwritten: dict[str, None] = {}  # of the new ones, in order
        self._retries: dict[str, EvictionHold] = {}
        self._nudged = threading.Event()

    def find(self, pod_uid: str) -> EvictionHold | None:
        new = self._unseen(pod_uid)
        return self._watched(pod_uid) if new is None else new.hold

    def is_lost(self, pod_uid: str) -> bool:
        """Return whether a pod's hold does not get through to the cluster, so that nobody would act on it."""
        new = self._unseen(pod_uid)
        return len(self._new) >= _MOST_NOTES or (new is not None and self._clock.monotonic() - new.at > _SHOWN_WITHIN)

    def note(self, hold: EvictionHold) -> None:
        """Queue a new hold, or a retry of a known one."""
        uid = hold.pod_uid
        with self._lock:
            if hold.resource_version:
                self._retries[uid] = hold
            elif self._unseen(uid) is None:
                self._new[uid] = _NewHold(hold, self._watched(uid), self._clock.monotonic())
                self._unwritten[uid] = None
        self._nudged.set()

    def run(self, stop: threading.Event) -> None:
        """Write notes until `stop` is set. Several threads may run this."""
        while not stop.is_set():
            self._nudged.wait(_IDLE)
            self._nudged.clear()
            if not self.flush():
                stop.wait(_IDLE)

    def flush(self) -> bool:
        """Write the queued notes, new holds first. Return False if a write failed; a new hold is tried again."""
        while (note := self._take()) is not None:
            try:
                if isinstance(note, _NewHold):
                    self._begin(note)
                else:
                    self._store.note_retry(note)
            except (ApiError, MalformedObject) as error:
                self.failed_writes += 1
                _LOG.log(logging.DEBUG if self._failing else logging.WARNING, "failed to write a hold: %s", error)
                self._failing = True
                if isinstance(note, _NewHold):
                    with self._lock:
                        self._unwritten[note.hold.pod_uid] = None
                return False
            self._failing = False
        with self._lock:
            since = self._clock.monotonic() - _FORGET_AFTER
            self._new = {uid: new for uid, new in self._new.items() if new.at > since and self._unseen(uid)}
        return True

    def _take(self) -> _NewHold | EvictionHold | None:
        with self._lock:
            while self._unwritten and not (self._failing and self._retries):
                uid = next(iter(self._unwritten))
                del self._unwritten[uid]
                if (new := self._unseen(uid)) is not None:
                    return replace(new, over=self._watched(uid))
            return self._retries.pop(next(iter(self._retries))) if self._retries else None

    def _begin(self, new: _NewHold) -> None:
        try:
            self._store.begin(new.hold, over=new.over)
        except Conflict, NotFound:
            stored = self._store.find(new.hold.pod_uid)
            if _is_earlier(stored, new):  # otherwise another replica was first, and its deadline holds
                self._store.begin(new.hold, over=stored)

    def _unseen(self, pod_uid: str) -> _NewHold | None:
        new = self._new.get(pod_uid)
        return new if new is not None and _is_earlier(self._watched(pod_uid), new) else None


def _is_earlier(stored: EvictionHold | None, new: _NewHold) -> bool:
    """Return whether the cluster still has what a new hold is to replace."""
    return stored is None or (new.over is not None and stored.requested_at == new.over.requested_at)

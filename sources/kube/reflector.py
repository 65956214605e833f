"""Keep an in-memory copy of one kind of object up to date by listing and watching.

`kubernetes.informer` would list in one request, without pages or a deadline. All pods of a large cluster would then be
in memory as JSON at once, and a dead connection would leave the copy stale unnoticed.
"""

import logging
import math
import random
import threading
from collections.abc import Callable, Iterable, Mapping
from collections.abc import Set as AbstractSet
from dataclasses import replace
from typing import Any, Final

from policies.values.indexer import Indexer, changed_keys
from sources.kube.api import ApiError, Gone, KubeApi, StatusError, TimedOut, TooManyRequests, Undecodable, status_error
from sources.kube.cached_versions import CachedVersions, version_of, went_back
from sources.kube.catching_up import catch_up
from sources.kube.decode.fields import MalformedObject, decode_checked, name_of
from sources.kube.listing import DecodedList, WatchedKind, path_of, raw_pages
from sources.kube.refreshing import is_same
from sources.runtime import COLLECTOR, Clock, SystemClock

_LOG = logging.getLogger("sources.kube.watching")
# The server sends a bookmark each minute, but none before it has seen any event of the kind: on a cluster without
# claims the first one came after 120 s (seen on 1.37), and nothing promises that it comes at all.
_SILENT_FOR: Final = 90.0
_WATCH_FOR: Final = (240.0, 360.0)  # seconds, randomised per watch so that watches do not all end together
_FIRST_PAUSE: Final = 0.2
_LONGEST_PAUSE: Final = 30.0
_REDISCOVER_AFTER: Final = 60.0  # seconds between checks for an optional kind that is unavailable
_MIN_WATCH_DURATION: Final = 1.0  # a watch that ends sooner counts as a failure, or we would ask in a tight loop
# A watch gets 429 while the server fills its cache, as for a new CRD. This many in a row are no cause for a warning.
_USUAL_THROTTLES: Final = 3
# Seconds without news, after which a list no longer pauses. A cache is stale after 150, a continue token lasts 300.
_PAUSES_END_AFTER: Final = 30.0
_Raw = Mapping[str, Any]
# Takes an object before and after a change. The first is None for a new object, and the second for a deleted one.
type OnChange = Callable[[Any, Any], None]


class Reflector[T]:
    """A cache of the objects of one kind. One thread calls `run`; any thread may read.

    A broken watch resumes from the last resource version. If that has expired (410), the kind is listed again, and only
    the objects that changed are decoded and reported. A kind that fits in one page is also listed again after a long
    silence, because only a response distinguishes a quiet cluster from a dead connection.

    So `kind.decode` must depend on nothing but the object. To decode in another way, replace `kind`. All objects are
    then listed and decoded again after the next event or bookmark.
    """

    def __init__(
        self,
        api: KubeApi,
        kind: WatchedKind[T],
        on_change: OnChange,
        *,
        clock: Clock | None = None,
        seed: int | None = None,
    ) -> None:
        self.kind = kind
        self.problem = ""
        self.synced = False
        self.served = True  # False while an optional kind is unavailable
        self.skipped: dict[str, str] = {}
        self.writes = 0  # how often the cached objects have been written
        self._api = api
        self._on_change = on_change
        self._clock = clock or SystemClock()
        self._random = random.Random(seed)  # noqa: S311  # spreads reconnections, keeps no secret
        self._values: dict[str, T] = {}
        self._cached_versions = CachedVersions()
        self._snapshot: Indexer[T] | None = None
        self._changes: dict[str, T | None] = {}  # since the snapshot
        self._lock = threading.Lock()
        self._version: str | None = None
        self._path = kind.path
        self._alive_at = -math.inf
        self._retry_after = 0.0
        self._failures = 0  # in a row
        self._warned = ""
        self._listed_as = kind

    def values(self) -> dict[str, T]:
        with self._lock:
            return dict(self._values)

    def snapshot(self) -> Indexer[T]:
        """Return all cached objects by key, with the indexes that were asked of the previous snapshot."""
        with self._lock:
            last = self._snapshot
            changes = self._changes
            self._changes = {}
            self._snapshot = Indexer(self._values) if last is None else last.updated(changes)
            return self._snapshot

    def caught_up(self) -> DecodedList[T] | None:
        """Return the objects as current as a new list, even if the watch has stalled, or None if that fails."""
        version = self._version or ""  # read first: a change that is applied twice does no harm
        known = self.snapshot()
        read = catch_up(self._api, self.kind, DecodedList(values=known, resource_version=version, skipped=self.skipped))
        if read is None:
            return None
        changed = {key: read.values[key] for key in changed_keys(read.values, known)}
        return replace(read, values=known.updated({**dict.fromkeys(known.keys() - read.values.keys()), **changed}))

    def get(self, key: str) -> T | None:
        return self._values.get(key)

    def stale_for(self) -> float:
        """Return the seconds since the last event, bookmark or completed list, or infinity before the first list.

        A quiet cluster sends a bookmark each minute.
        """
        return self._clock.monotonic() - self._alive_at

    def run(self, stop: threading.Event, *, needed: Callable[[], bool] = lambda: True) -> None:
        """List and watch until `stop` is set, retrying after API errors while the objects are `needed`."""
        failures = 0
        self._version = None
        while not stop.is_set():
            began = self._clock.monotonic()
            self.step(stop)
            if self.problem and not needed():
                self._finish_list(gone=self.values(), odd=set())
                return
            lived = self._clock.monotonic() - began >= _MIN_WATCH_DURATION
            failures = 0 if lived and not self.problem else failures + 1
            if failures:
                stop.wait(max(self._pause(failures), self._retry_after))

    def step(self, stop: threading.Event) -> None:
        """List if necessary, then watch until the server ends the watch. Errors are stored in `problem`."""
        self._retry_after = 0.0
        try:
            self._once(stop)
            self.problem = ""
        except Gone:
            self._version = None
        except ApiError as problem:
            if not stop.is_set():  # shutdown closes the connection, which is not an error
                self._report(problem)

    def _once(self, stop: threading.Event) -> None:
        if self._listed_as is not self.kind:
            self._listed_as = self.kind
            self._version = None
            self._cached_versions.forget_all()
        if self._version is None:
            path = path_of(self._api, self.kind)
            if path is None:
                self.served = False
                self._finish_list(gone=self.values(), odd=set())
                if self.kind.needs:  # a simulation that lacks the right must not wait in `step`
                    self._retry_after = _REDISCOVER_AFTER
                else:
                    stop.wait(_REDISCOVER_AFTER)
                return
            if path != self._path:  # another API version shows the same object with other fields
                self._cached_versions.forget_all()
            self._path = path
            self._version = self._list(stop)
            self.served = True
        if not stop.is_set():
            self._watch(stop)

    def _report(self, problem: ApiError) -> None:
        text = str(problem)
        if not self.problem:
            self._failures = 0
            self._warned = ""
        self._failures += 1
        if isinstance(problem, TooManyRequests) and self._failures <= _USUAL_THROTTLES:
            _LOG.info("%s: %s", self.kind.name, text)
        elif text != self._warned:
            _LOG.warning("%s: %s", self.kind.name, text)
            self._warned = text
        self.problem = text
        if isinstance(problem, StatusError):
            self._retry_after = min(problem.retry_after or 0.0, _SILENT_FOR)

    def _pause(self, failures: int) -> float:
        longest = min(_LONGEST_PAUSE, _FIRST_PAUSE * 2.0 ** min(failures - 1, 10))
        return longest * self._random.uniform(0.5, 1.0)

    def _list(self, stop: threading.Event) -> str | None:
        unlisted = self.values()
        odd: set[str] = set()
        version = None
        asked_at = self._clock.monotonic()
        pages = raw_pages(self._api, self._path, limit=self.kind.page, select=self.kind.select)
        for number, page in enumerate(pages):
            if number > 0:
                self._give_way(stop, seconds=self._clock.monotonic() - asked_at)
                asked_at = self._clock.monotonic()
            if stop.is_set():
                return None
            version = page.resource_version
            self._cached_versions.follow_server(version)
            with COLLECTOR.paused():
                for raw in page.items:
                    if (key := self._take(raw, skip_unchanged=True)) is not None:
                        unlisted.pop(key, None)
                    if self.skipped:
                        odd.add(name_of(raw))
        self._finish_list(gone=unlisted, odd=odd)
        return version

    def _give_way(self, stop: threading.Event, *, seconds: float) -> None:
        """Pause between two pages, so that the threads that answer requests get the interpreter.

        The first list never pauses, because `stale_for` is infinite until it is complete.
        """
        if self.stale_for() + seconds < _PAUSES_END_AFTER:
            stop.wait(seconds)

    def _finish_list(self, *, gone: Iterable[str], odd: AbstractSet[str]) -> None:
        """Remove cached objects that were not in the latest list, and mark the cache as synced.

        `gone` has the keys of those objects. `odd` has the names of the listed objects that were malformed.
        """
        for key in gone:
            self._drop(key)
        self._clear_skipped(self.skipped.keys() - odd)
        self._alive_at = self._clock.monotonic()
        self.synced = True
        self.problem = ""

    def _watch(self, stop: threading.Event) -> None:
        query = {
            **self.kind.select,
            "watch": "1",
            "resourceVersion": self._version or "",
            "allowWatchBookmarks": "true",
            "timeoutSeconds": str(round(self._random.uniform(*_WATCH_FOR))),
        }
        try:
            for event in self._api.stream(self._path, query=query, timeout=_SILENT_FOR):
                self._handle(event)
                if stop.is_set() or self._listed_as is not self.kind:
                    return
        except TimedOut:
            if len(self._values) > self.kind.page:
                raise  # too many to list again; the next watch delivers what was missed
            self._version = None

    def _handle(self, event: _Raw) -> None:
        kind = event.get("type")
        raw = event.get("object")
        if not isinstance(raw, dict):
            raise Undecodable(f"watch of {self.kind.path}: {kind} event without an object")
        if kind == "ERROR":
            code = raw.get("code")
            raise status_error(code if isinstance(code, int) else 500, raw)
        version = version_of(raw) or self._version
        self._cached_versions.follow_server(version)
        if went_back(self._version, version):
            text = f"the resourceVersion of {self.kind.path} went backwards from {self._version} to {version}"
            raise status_error(410, {"reason": "Expired", "message": text})
        if kind in {"ADDED", "MODIFIED"}:
            self._take(raw)
        elif kind == "DELETED":
            self._forget(raw)
        self._version = version
        self._alive_at = self._clock.monotonic()
        self.problem = ""

    def _take(self, raw: _Raw, *, skip_unchanged: bool = False) -> str | None:
        try:
            key = decode_checked(self.kind.key, raw)
        except MalformedObject as problem:
            self._skip(raw, problem)
            return None
        is_new = key not in self._values
        if skip_unchanged and not is_new and self._cached_versions.is_unchanged(key, raw):
            self._unskip(raw)
            return key
        try:
            value = decode_checked(self.kind.decode, raw)
        except MalformedObject as problem:
            self._skip(raw, problem)
            self._drop(key)
            return key
        self._unskip(raw)
        self._cached_versions.remember(key, raw, is_new=is_new)
        self._put(key, value)
        return key

    def _skip(self, raw: _Raw, problem: MalformedObject) -> None:
        name = name_of(raw)
        text = str(problem)
        if self.skipped.get(name) != text:
            _LOG.warning("malformed object of %s skipped: %s", self.kind.name, text)
        self.skipped = {**self.skipped, name: text}  # a new mapping: snapshots in other threads read the old one

    def _unskip(self, raw: _Raw) -> None:
        if self.skipped:
            self._clear_skipped({name_of(raw)})

    def _clear_skipped(self, names: AbstractSet[str]) -> None:
        """Forget malformed objects that were fixed or deleted, so that a bad PDB stops blocking evictions."""
        if not names.isdisjoint(self.skipped):
            self.skipped = {name: text for name, text in self.skipped.items() if name not in names}

    def _forget(self, raw: _Raw) -> None:
        try:
            key = decode_checked(self.kind.key, raw)
        except MalformedObject as problem:
            self._skip(raw, problem)
            return
        self._unskip(raw)
        self._drop(key)

    def _put(self, key: str, value: T) -> None:
        with self._lock:
            before = self._values.get(key)
            if self._snapshot is not None and is_same(before, value):
                return  # such as a node's heartbeat, which would outdate all that is derived from the nodes
            self._values[key] = value
            self._note(key, value)
        if before is None or before != value:
            self._on_change(before, value)

    def _drop(self, key: str) -> None:
        self._cached_versions.forget(key)
        with self._lock:
            before = self._values.pop(key, None)
            self._note(key, None)
        if before is not None:
            self._on_change(before, None)

    def _note(self, key: str, value: T | None) -> None:
        self.writes += 1
        if self._snapshot is not None:
            self._changes[key] = value
            if len(self._changes) > len(self._values):  # starting afresh is then quicker, and bounds the memory
                self._snapshot = None
                self._changes = {}

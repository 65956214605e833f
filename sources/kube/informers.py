"""Keep an in-memory copy of the cluster up to date by listing and watching.

A `Reflector` follows one kind. `ClusterWatch` runs one per kind, each in a supervised thread, and assembles snapshots
from them.
"""

import logging
import math
import random
import threading
from collections.abc import Callable, Iterable, Mapping
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field, replace
from itertools import chain
from typing import Any, Final, NamedTuple, Protocol

from policies.values import cluster
from policies.values.cluster import Cluster, WorkloadRef
from policies.values.indexer import Indexer, changed_keys
from policies.values.pods import Pod
from sources.kube.api import (
    ApiError,
    Gone,
    KubeApi,
    ServerTime,
    StatusError,
    TimedApi,
    TimedOut,
    TooManyRequests,
    Undecodable,
    status_error,
)
from sources.kube.cached_versions import CachedVersions, version_of, went_back
from sources.kube.catching_up import LONG_LIST, catch_up
from sources.kube.decode.fields import MalformedObject, decode_checked, name_of
from sources.kube.listing import DESCHEDULER_KINDS, DecodedList, WatchedKind, path_of, raw_pages
from sources.kube.refreshing import RefreshTarget, is_same, refresh
from sources.kube.workloads import WorkloadResolver, assemble_cluster, workload_of
from sources.runtime import COLLECTOR, Clock, Health, SystemClock, supervise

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

NOT_LISTED: Final = "not listed yet"  # the first list is under way, and has not failed
_STALE_AFTER: Final = 150.0  # two and a half bookmark intervals; an older cache may be wrong


class OnChange(Protocol):
    """A callback for changes to watched objects.

    `before` is None for a new object, and `after` is None for a deleted one.
    """

    def __call__(self, before: Any, after: Any, /) -> None: ...  # noqa: ANN401, D102  # values of the kind


@dataclass(frozen=True, slots=True, kw_only=True)
class ReflectorTiming:
    """A reflector's clock and jitter seed, which tests override."""

    clock: Clock = field(default_factory=SystemClock)
    seed: int | None = None


class Reflector[T]:
    """A cache of the objects of one kind. One thread calls `run`; any thread may read.

    A broken watch resumes from the last resource version. If that has expired (410), the kind is listed again, and only
    the objects that changed are decoded and reported. A kind that fits in one page is also listed again after a long
    silence, because only a response distinguishes a quiet cluster from a dead connection.

    So `kind.decode` must depend on nothing but the object. To decode in another way, replace `kind`. All objects are
    then listed and decoded again after the next event or bookmark.
    """

    def __init__(
        self, api: KubeApi, kind: WatchedKind[T], on_change: OnChange, *, pace: ReflectorTiming | None = None
    ) -> None:
        pace = pace or ReflectorTiming()
        self.kind = kind
        self.problem = ""
        self.synced = False
        self.served = True  # False while an optional kind is unavailable
        self.skipped: dict[str, str] = {}
        self.writes = 0  # how often the cached objects have been written
        self._api = api
        self._on_change = on_change
        self._clock = pace.clock
        self._random = random.Random(pace.seed)  # noqa: S311  # spreads reconnections, keeps no secret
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
        """Return all cached objects by key."""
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
        """Return one object."""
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
        self._mark_fresh()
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
        self._mark_fresh()
        self.problem = ""

    def _mark_fresh(self) -> None:
        self._alive_at = self._clock.monotonic()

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


@dataclass(frozen=True, slots=True)
class ObjectChange:
    """A change to one watched object.

    `before` is None for a new object, and `after` is None for a deleted one. `kind` is a `WatchedKind.name`.
    """

    kind: str
    before: Any
    after: Any


Listener = Callable[[ObjectChange], None]


@dataclass(frozen=True, slots=True, kw_only=True)
class WatchSettings:
    """Settings for a `ClusterWatch`."""

    kinds: tuple[WatchedKind[Any], ...] = DESCHEDULER_KINDS
    server_time: ServerTime | None = None
    health: Health = field(default_factory=Health)
    clock: Clock = field(default_factory=SystemClock)
    stale_after: float = _STALE_AFTER
    seed: int | None = None


_SHARE_PODS_FOR: Final = 1.0  # seconds; a healthy watch can lag as much


class _SharedPods(NamedTuple):
    """A snapshot of the pods, and its monotonic time."""

    pods: Indexer[Any]
    taken_at: float


class ClusterWatch:
    """Watches several kinds of object, each in its own thread. Those threads report changes one at a time."""

    def __init__(
        self, api: KubeApi, *, settings: WatchSettings | None = None, on_change: Listener | None = None
    ) -> None:
        self._settings = settings or WatchSettings()
        self.server_time = self._settings.server_time or ServerTime(self._settings.clock)
        self._on_change = on_change
        self._one_at_a_time = threading.Lock()
        self._threads: list[threading.Thread] = []
        self._assembled: tuple[object, Cluster] | None = None
        self._shared_pods: _SharedPods | None = None
        self._resolver = WorkloadResolver()
        self._namespaces = set[str]()
        timed = self._api = TimedApi(api, self.server_time)
        pace = ReflectorTiming(clock=self._settings.clock, seed=self._settings.seed)
        made = [Reflector(timed, kind, self._notifier(kind.name), pace=pace) for kind in self._settings.kinds]
        self._reflectors = {reflector.kind.name: reflector for reflector in made if not reflector.kind.needs}
        self._dormant: dict[str, list[Reflector[Any]]] = {}  # by the kind whose first object wakes them
        for reflector in made:
            if reflector.kind.needs:
                self._dormant.setdefault(reflector.kind.needs, []).append(reflector)
        self._woken: list[Reflector[Any]] = []
        self._stop: threading.Event | None = None

    def start(self, stop: threading.Event) -> None:
        """Start the watches in background threads, which exit soon after `stop` is set."""
        self._stop = stop
        for reflector in (*self._reflectors.values(), *self._woken):
            self._start(reflector, stop)

    def _start(self, reflector: Reflector[Any], stop: threading.Event) -> None:
        name = f"watch-{reflector.kind.name}"
        thread = threading.Thread(target=self._run, args=(reflector, stop), name=name, daemon=True)
        thread.start()
        self._threads.append(thread)

    def step(self, stop: threading.Event) -> None:
        """Run one list-and-watch pass for each kind, in the calling thread.

        This requires a server that ends each watch once it has sent the pending events.
        """
        for reflector in chain(self._reflectors.values(), self._woken):
            reflector.step(stop)

    def decode_again(self, kind: WatchedKind[Any]) -> None:
        """Give a watched kind another decoder. Its objects are listed again, and those that differ are reported."""
        self._reflectors[kind.name].kind = kind

    def join(self, timeout: float) -> bool:
        """Wait for the watch threads to exit after `stop` is set, and return whether they all did."""
        for thread in self._threads:
            thread.join(timeout)
        return not any(thread.is_alive() for thread in self._threads)

    @property
    def synced(self) -> bool:
        """Whether the initial lists are complete.

        Nodes and pods must have been listed. For other kinds, a failed attempt is enough.
        """
        needed = {cluster.NODES, cluster.PODS}
        every = chain(self._reflectors.values(), self._woken)
        return all(reflector.synced or (reflector.kind.name not in needed and reflector.problem) for reflector in every)

    def stale_for(self) -> float:
        """Return the staleness, in seconds, of the node or pod cache, whichever is greater."""
        return max(self._reflectors[name].stale_for() for name in (cluster.NODES, cluster.PODS))

    def troubles(self) -> dict[str, str]:
        """Return an error message for each kind that is stale or not yet listed."""
        return {
            name: words
            for name, reflector in self._reflectors.items()
            if (words := self._trouble(reflector)) is not None
        }

    def skipped(self) -> dict[str, Mapping[str, str]]:
        """Return the malformed objects of each kind, by name, with what is wrong with them."""
        return {name: reflector.skipped for name, reflector in self._reflectors.items() if reflector.skipped}

    def values(self, kind: str) -> dict[str, Any]:
        """Return all cached objects of one kind.

        Pods are keyed by UID, cluster-scoped objects by name, and other objects by `namespace/name`.
        """
        return self._reflectors[kind].values()

    def get(self, kind: str, key: str) -> Any:  # noqa: ANN401  # a value of the kind
        """Return one object, or None if it does not exist."""
        return self._reflectors[kind].get(key)

    def namespaces_seen(self) -> AbstractSet[str] | None:
        """Return the namespaces that have existed since the watch began, or None if some may be missing."""
        reflector = self._reflectors.get(cluster.NAMESPACES)
        return None if reflector is None or reflector.skipped or self._trouble(reflector) else self._namespaces

    def workload_of(self, pod: Pod) -> WorkloadRef | None:
        """Return the pod's workload, resolving its owners from the watch caches."""
        return workload_of(pod, self._find)

    def snapshot(self) -> Cluster:
        """Return a snapshot of the watch caches, marking stale or unlisted kinds as `unreadable`.

        If nothing has changed since the last snapshot, the two share their objects.
        """
        # Counted before the objects are read, so that a write in between leads to a new snapshot next time.
        writes = [reflector.writes for reflector in self._readable()]
        self._shared_pods = None  # a check must not see older pods than the decision did
        now = self.server_time.now()
        unreadable = self.troubles()
        skipped = self.skipped()
        state = (writes, unreadable, skipped)
        last = self._assembled
        if last is not None and last[0] == state:
            return replace(last[1], now=now)
        found = assemble_cluster(
            self._stores(), now=now, unreadable=unreadable, skipped=skipped, resolver=self._resolver
        )
        self._assembled = state, found
        return found

    def refreshed(self, focus: RefreshTarget) -> Cluster:
        """Return a snapshot in which the objects that one eviction depends on are freshly listed.

        Raises:
            ApiError: one of the lists failed.
        """
        fresh = refresh(self._api, self._stores(pods=self._recent_pods()), focus)
        skipped = {**self.skipped()}
        for name, objects in fresh.skipped.items():
            skipped[name] = {**skipped.get(name, {}), **objects}
        now = self.server_time.now()
        unreadable = self.troubles()
        return assemble_cluster(fresh.stores, now=now, unreadable=unreadable, skipped=skipped, resolver=self._resolver)

    def current_pods(self) -> DecodedList[Any] | None:
        """Return the pods as a list would, or None if they have to be listed."""
        self._shared_pods = None  # a check must not see older pods than the plan did
        return self._reflectors[cluster.PODS].caught_up()

    def _stores(self, *, pods: Indexer[Any] | None = None) -> dict[str, Indexer[Any]]:
        stores = {}
        for reflector in self._readable():
            name = reflector.kind.name
            stores[name] = pods if pods is not None and name == cluster.PODS else reflector.snapshot()
        return stores

    def _recent_pods(self) -> Indexer[Any] | None:
        """Return the pods for an eviction's last check. Evictions in quick succession share them.

        In a large cluster some pod changes between any two checks, and a new snapshot would copy all the others.
        The pods that an eviction depends on are listed anew in any case.
        """
        reflector = self._reflectors[cluster.PODS]
        now = self._settings.clock.monotonic()
        if reflector.skipped or self._trouble(reflector):
            self._shared_pods = None  # or these pods would still serve once the trouble is no longer reported
            return None
        shared = self._shared_pods
        if shared is not None and now - shared.taken_at < _SHARE_PODS_FOR:
            return shared.pods
        pods = reflector.snapshot()
        self._shared_pods = _SharedPods(pods, now) if len(pods) >= LONG_LIST else None
        return pods

    def _readable(self) -> list[Reflector[Any]]:
        """Return the caches of a snapshot. The kinds that are read on demand are of use only together."""
        served = [reflector for reflector in self._woken if reflector.served]
        failing = any(reflector.skipped or self._trouble(reflector) for reflector in served)
        return [*self._reflectors.values(), *(() if failing else served)]

    def _find(self, kind: str, key: str) -> Any:  # noqa: ANN401  # a value of the kind
        reflector = self._reflectors.get(kind)
        return None if reflector is None else reflector.get(key)

    def _run(self, reflector: Reflector[Any], stop: threading.Event) -> None:
        supervise(
            f"watch {reflector.kind.name}",
            lambda: reflector.run(stop),
            stop=stop,
            health=self._settings.health,
            clock=self._settings.clock,
        )

    def _notifier(self, kind: str) -> Callable[[Any, Any], None]:
        def tell(before: Any, after: Any) -> None:  # noqa: ANN401  # values of the kind
            # An object may show before its namespace does, because each kind has a watch of its own.
            if name := getattr(after, "name" if kind == cluster.NAMESPACES else "namespace", ""):
                self._namespaces.add(name)
            for reflector in self._dormant.pop(kind, ()):
                self._woken.append(reflector)
                if self._stop is not None:
                    self._start(reflector, self._stop)
            if self._on_change is not None:
                with self._one_at_a_time:
                    self._on_change(ObjectChange(kind, before, after))

        return tell

    def _trouble(self, reflector: Reflector[Any]) -> str | None:
        if not reflector.synced:
            return reflector.problem or NOT_LISTED
        silent = reflector.stale_for()
        if silent <= self._settings.stale_after:
            return None
        return f"no update from the API server for {silent:.0f} s" + (
            f": {reflector.problem}" if reflector.problem else ""
        )

"""Watch several kinds of object, and assemble snapshots of the cluster from their caches.

`ClusterWatch` runs a `Reflector` for each kind, each in a supervised thread.
"""

import threading
from collections.abc import Callable, Mapping
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field, replace
from itertools import chain
from typing import Any, Final, NamedTuple

from policies.values import cluster
from policies.values.cluster import Cluster, WorkloadRef
from policies.values.indexer import Indexer
from policies.values.pods import Pod
from sources.kube.api import KubeApi, ServerTime, TimedApi
from sources.kube.catching_up import LONG_LIST
from sources.kube.listing import DESCHEDULER_KINDS, DecodedList, WatchedKind
from sources.kube.reflector import OnChange, Reflector
from sources.kube.refreshing import RefreshTarget, refresh
from sources.kube.workloads import WorkloadResolver, assemble_cluster, workload_of
from sources.runtime import Clock, Health, SystemClock, supervised_thread

NOT_LISTED: Final = "not listed yet"  # the first list is under way, and has not failed
_STALE_AFTER: Final = 150.0  # two and a half bookmark intervals; an older cache may be wrong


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
        made = [
            Reflector(timed, kind, self._notifier(kind.name), clock=self._settings.clock, seed=self._settings.seed)
            for kind in self._settings.kinds
        ]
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
        name = f"watch {reflector.kind.name}"
        thread = supervised_thread(name, reflector.run, stop=stop, health=self._settings.health)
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
        """Return a snapshot in which the objects that one eviction depends on are freshly listed."""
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

    def _notifier(self, kind: str) -> OnChange:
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

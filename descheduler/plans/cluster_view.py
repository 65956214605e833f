"""The `ClusterReader` implementations. The long-running descheduler reads from watches; a single run uses lists."""

import math
import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from typing import Any, Final

from descheduler.moves.rereading import WatchedClusters
from descheduler.plans.dependencies import ClusterReader, ReadCluster
from policies.model.policy import Policy
from policies.plans.pod_tracker import PlanPodTracker, same_for_progress
from policies.values import cluster
from policies.values.cluster import Cluster, WorkloadRef
from policies.values.evictions import Victim
from policies.values.plans import Plan
from policies.values.pods import Pod
from policies.values.resources import has_devices
from policies.values.workload_kinds import WATCHED
from sources.kube import api, listing
from sources.kube.api import KubeApi
from sources.kube.catching_up import LONG_LIST
from sources.kube.decode.controllers import PodController
from sources.kube.enrolment import EnrolmentReader
from sources.kube.informers import ClusterWatch, ObjectChange
from sources.kube.workloads import ScaleReader, assemble_cluster, controller_refs
from sources.runtime import Clock

# Arbitrary: 50 ms of work at 37,000 pods, so one hundredth of a core.
VIEW_RESYNC_SECONDS: Final = 5.0
_OWNERS: Final = tuple(kind.resource for kind in WATCHED)
_INTERMEDIATE_OWNERS: Final = {kind.name: kind.resource for kind in WATCHED if kind.delegate}

# Without a watch, a waiting plan polls by listing: at most once a second and at most a fifth of the time.
_LIST_EVERY: Final = 1.0
_LISTS_FOR: Final = 0.2


class IncrementalPlanView:
    """An incrementally updated view of the pods, nodes and owners that concern one plan.

    The watch's threads call `heard` to mark what changed; the plan's thread calls the object to read the latest state.
    A full resync every few seconds bounds how long a change can be missed.
    """

    def __init__(self, watch: ClusterWatch, plan: Plan, clock: Clock) -> None:
        self._watch = watch
        self._clock = clock
        self._plan = plan
        self._has_devices = any(has_devices(entry.requests) for entry in plan.entries)
        self._tracker = PlanPodTracker(plan)
        self._owners: dict[str, dict[str, PodController]] = {}
        self._looked_at = float("-inf")
        self._lock = threading.Lock()
        self._pods: set[str] = set()  # the pods that changed since the last read
        self._others = False  # whether a node or an owner changed
        self._anew = True  # whether pods may have changed workload
        self._cluster: Cluster | None = None

    def heard(self, change: ObjectChange) -> None:
        """Record a watch event if it affects the plan."""
        match change.kind:
            case cluster.PODS:
                self._on_pod_change(change.before, change.after)
            case cluster.NODES:
                if (change.after or change.before).name in self._tracker.nodes:
                    self._touch()
            case kind if kind in _OWNERS:
                if any(self._is_owner(raw) for raw in (change.before, change.after) if raw is not None):
                    self._touch(anew=_ownership(change.before) != _ownership(change.after))

    def __call__(self) -> Cluster:
        """Return the current view; it is the same object as long as nothing in it changes."""
        with self._lock:
            changed = self._pods
            self._pods = set()
            others = self._others
            self._others = False
            anew = self._anew
            self._anew = False
        unreadable = self._watch.troubles()
        anew = anew or self._clock.monotonic() - self._looked_at >= VIEW_RESYNC_SECONDS
        if anew:
            self._resync()
        elif others:
            self._owners = self._all_owners()
        touched = [uid for uid in changed if self._take(uid)]
        known = self._cluster
        if known is None or anew or others or touched or unreadable != known.unreadable:
            self._cluster = self._assembled(unreadable)
        return self._cluster or Cluster(now=0.0)

    # ------------------------------------------------------------------ relevant changes

    def _on_pod_change(self, before: Pod | None, after: Pod | None) -> None:
        if same_for_progress(before, after):
            return
        for pod in (before, after):
            if pod is not None and self._concerns(pod):
                with self._lock:
                    self._pods.add(pod.uid)
                return

    def _touch(self, *, anew: bool = False) -> None:
        with self._lock:
            self._others = True
            self._anew = self._anew or anew

    def _concerns(self, pod: Pod) -> bool:
        tracker = self._tracker
        return tracker.is_near(pod) or tracker.is_own(pod, self._workload_of(pod))

    def _workload_of(self, pod: Pod) -> WorkloadRef | None:
        return self._watch.workload_of(pod) if pod.namespace in self._tracker.namespaces else None

    def _is_owner(self, controller: PodController) -> bool:
        ref = controller.workload.ref
        owner = controller.owner
        above = None if owner is None else WorkloadRef(owner.kind, ref.namespace, owner.name)
        return ref in self._tracker.owners or above in self._tracker.owners

    # ------------------------------------------------------------------ building the view

    def _resync(self) -> None:
        self._looked_at = self._clock.monotonic()
        self._tracker = tracker = PlanPodTracker(self._plan)
        self._owners = self._all_owners()
        known: dict[tuple[str, int], WorkloadRef | None] = {}  # pods of one owner share it as one object
        for pod in self._watch.values(cluster.PODS).values():
            key = pod.namespace, id(pod.owner)
            if key not in known:
                known[key] = self._workload_of(pod)
            tracker.put(pod, known[key])

    def _all_owners(self) -> dict[str, dict[str, PodController]]:
        return {
            kind: {key: raw for key, raw in self._watch.values(kind).items() if self._is_owner(raw)} for kind in _OWNERS
        }

    def _take(self, uid: str) -> bool:
        """Update one pod from the watch, and return whether that affects the view."""
        pod = self._watch.get(cluster.PODS, uid)
        return self._tracker.drop(uid) if pod is None else self._tracker.put(pod, self._workload_of(pod))

    def _assembled(self, unreadable: Mapping[str, str]) -> Cluster:
        pods = self._tracker.pods
        nodes = {
            name: node for name in self._tracker.nodes if (node := self._watch.get(cluster.NODES, name)) is not None
        }
        if self._has_devices:  # they can be counted only in the whole cluster
            whole = self._watch.snapshot()
            pods = {uid: whole.pods.get(uid, pod) for uid, pod in pods.items()}
            nodes = {name: whole.nodes.get(name, node) for name, node in nodes.items()}
        stores: dict[str, dict[str, Any]] = {cluster.PODS: dict(pods), cluster.NODES: nodes}
        stores |= {kind: dict(owners) for kind, owners in self._owners.items()}
        for pod in pods.values():  # a missing owner would be guessed from the pod's name
            kind = _INTERMEDIATE_OWNERS.get(pod.owner.kind) if pod.owner is not None else None
            if kind is not None and pod.owner is not None:
                key = f"{pod.namespace}/{pod.owner.name}"
                maker = stores[kind].get(key) or self._watch.get(kind, key)
                if maker is not None:
                    stores[kind][key] = maker
        return assemble_cluster(stores, now=self._watch.server_time.now(), unreadable=unreadable, skipped={})


def _ownership(controller: PodController | None) -> object:
    """Return the fields of a controller that determine its pods' workload."""
    return None if controller is None else (controller.workload.ref, controller.owner)


@dataclass(slots=True)
class WatchingClusterReader(WatchedClusters):
    """Reads the cluster from the watch cache, or directly from the API when the result must be current."""

    api: KubeApi
    clock: Clock
    _followed: IncrementalPlanView | None = field(default=None, init=False)

    def snapshot(self, *, since: float = -math.inf) -> Cluster:  # noqa: ARG002  # a watch needs no relist
        return self.watch.snapshot()

    @contextmanager
    def following(self, plan: Plan) -> Iterator[ReadCluster]:
        followed = self._followed = IncrementalPlanView(self.watch, plan, self.clock)
        try:
            yield followed
        finally:
            self._followed = None

    def heard(self, change: ObjectChange) -> None:
        followed = self._followed
        if followed is not None:
            followed.heard(change)

    def consistent(self) -> Cluster:
        """List the whole cluster. Of many pods, only the changes that the watch has not seen yet are read."""
        if len(self.watch.values(cluster.PODS)) >= LONG_LIST:
            kinds = (kind for kind in listing.DESCHEDULER_KINDS if kind is not listing.PODS)
            others = listing.list_kinds(self.api, kinds, server_time=self.watch.server_time)
            if (pods := self.watch.current_pods()) is not None:
                return replace(others, listed={**others.listed, cluster.PODS: pods}, now=self.now()).cluster()
        return listing.list_cluster(self.api, server_time=self.watch.server_time)

    def now(self) -> float:
        return self.watch.server_time.now()


@dataclass(slots=True)
class ListingClusterReader:
    """Reads the cluster with list calls. `snapshot` reuses the result for a second, or longer if listing is slow."""

    api: KubeApi
    clock: Clock
    _last: tuple[float, Cluster] | None = field(default=None, init=False)
    _took: float = field(default=0.0, init=False)
    # Each step of a plan lists the cluster again, and few objects change between two steps.
    _kinds: tuple[listing.WatchedKind[Any], ...] = field(
        default_factory=lambda: tuple(map(listing.remembering, listing.DESCHEDULER_KINDS)), init=False
    )

    def snapshot(self, *, since: float = -math.inf) -> Cluster:
        """Return the cached list or a new one. If listing fails, return the last, with pods and nodes unreadable."""
        good_for = max(_LIST_EVERY, self._took / _LISTS_FOR)
        if self._last is not None and self._last[0] >= since and self.clock.monotonic() - self._last[0] < good_for:
            return self._last[1]
        try:
            return self.consistent()
        except api.ApiError as error:
            if self._last is None:
                raise
            unreadable = dict.fromkeys((cluster.PODS, cluster.NODES), str(error))
            return replace(self._last[1], unreadable=unreadable)  # not cached, so the next call retries

    @contextmanager
    def following(self, plan: Plan) -> Iterator[ReadCluster]:  # noqa: ARG002  # a list covers the whole cluster
        yield self.snapshot

    def heard(self, change: ObjectChange) -> None:
        """Ignore the watch event, because this reader does not use a watch."""

    def fresh(self, _victim: Victim) -> Cluster:
        return self.consistent()

    def consistent(self) -> Cluster:
        began = self.clock.monotonic()
        cluster = listing.list_cluster(self.api, kinds=self._kinds, server_time=api.ServerTime(self.clock))
        self._took = self.clock.monotonic() - began
        self._last = (began, cluster)
        return cluster

    def now(self) -> float:
        if self._last is None:
            return self.clock.now()
        return self._last[1].now + self.clock.monotonic() - self._last[0]


@dataclass(slots=True)
class ScalableOwnersReader:
    """Wraps a `ClusterReader` and adds the enrolled namespaces and the owners that `eviction.scalableOwners` names.

    The owners of a running plan's pods are read even while they have no pods. Before an eviction, owners are read from
    the API rather than from the cache.
    """

    reader: ClusterReader
    scales: ScaleReader
    policy: Callable[[], Policy]
    enrolment: EnrolmentReader
    _planned: frozenset[WorkloadRef] | None = field(default=None, init=False)

    def snapshot(self, *, since: float = -math.inf) -> Cluster:
        return self.scales.add_to(self._enrolled(self.reader.snapshot(since=since)), self.policy())

    @contextmanager
    def following(self, plan: Plan) -> Iterator[ReadCluster]:
        planned = frozenset(entry.controller for entry in plan.entries if entry.controller is not None)
        last: tuple[Cluster, Cluster] | None = None

        def look() -> Cluster:
            nonlocal last
            seen = inner()
            whole = self.scales.add_to(self._enrolled(seen), self.policy(), only=planned)
            if last is None or last[0] is not seen or (last[1] is not whole and last[1] != whole):
                last = seen, whole
            return last[1]

        with self.reader.following(plan) as inner:
            self._planned = planned
            try:
                yield look
            finally:
                self._planned = None

    def heard(self, change: ObjectChange) -> None:
        self.reader.heard(change)

    def fresh(self, victim: Victim) -> Cluster:
        """Reread the objects that this eviction depends on, except the Enrolment."""
        return self._current(self.reader.fresh(victim), controller_refs(victim.candidate.pod))

    def consistent(self) -> Cluster:
        return self._current(self._enrolled(self.reader.consistent()), ())

    def now(self) -> float:
        return self.reader.now()

    def _current(self, cluster: Cluster, owners: tuple[WorkloadRef, ...]) -> Cluster:
        policy = self.policy()
        planned = self._planned
        if planned is None:  # an observed plan is not followed, and any owner may be in it
            cluster = self.scales.add_to(cluster, policy)
        return self.scales.add_to(cluster, policy, only={*owners, *(planned or ())}, fresh=True)

    def _enrolled(self, cluster: Cluster) -> Cluster:
        return self.enrolment.add_to(cluster, self.policy())

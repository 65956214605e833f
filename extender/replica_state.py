"""A replica's in-memory state, and the dispatcher that applies watch events to it."""

import threading
from dataclasses import dataclass, field
from typing import Any, Final

from extender.caches import (
    CompiledPolicy,
    CompiledPolicyCache,
    PodAndNodeCache,
    RecordCache,
    ReportTotals,
    decode_report,
)
from extender.metrics import RequestMetrics
from extender.plans.tracker import PlanTracker
from extender.scores.cache import NodeScoreCache
from extender.scores.standby import SchedulerLease
from extender.trackers.consolidation import PinTracker
from extender.trackers.kept_room import RoomTracker
from extender.trackers.replicas import ReplicaTracker
from extender.trackers.reservations import ReservationTracker
from extender.trackers.siblings import SiblingTracker
from extender.waiting.detours import DetourTracker
from extender.waiting.pods import WaitingPods
from extender.waiting.vetoes import VetoedPods
from policies.values import cluster
from policies.values.cluster import Node
from policies.values.evictions import EvictionRecord
from policies.values.pods import Pod
from sources.kube.custom_resources import reports_path
from sources.kube.informers import ObjectChange
from sources.kube.listing import LEAN_PODS, WatchedKind, by_name, extender_kinds
from sources.kube.rollbacks import OpenRollbacks
from sources.runtime import Clock

REPORTS: Final = "deschedulerreports"


@dataclass(frozen=True, slots=True, kw_only=True)
class ReplicaState:
    """The in-memory state of an extender replica.

    The `nudged` event is set when waiting pods might now be schedulable and should be retried.
    """

    compiled_policies: CompiledPolicyCache
    cache: PodAndNodeCache
    scores: NodeScoreCache
    plans: PlanTracker
    nudged: threading.Event
    records: RecordCache = field(default_factory=RecordCache)
    reports: ReportTotals = field(default_factory=ReportTotals)
    waiting_pods: WaitingPods = field(default_factory=WaitingPods)
    vetoes: VetoedPods = field(default_factory=VetoedPods)
    metrics: RequestMetrics = field(default_factory=RequestMetrics)
    rollbacks: OpenRollbacks = field(default_factory=OpenRollbacks)
    room: RoomTracker = field(init=False)
    reservations: ReservationTracker = field(init=False)
    detours: DetourTracker = field(init=False)
    pins: PinTracker = field(init=False)
    replicas: ReplicaTracker = field(init=False)
    siblings: SiblingTracker = field(init=False)

    def __post_init__(self) -> None:
        """Create the trackers that read this replica's caches."""
        object.__setattr__(self, "detours", DetourTracker(self.cache))
        object.__setattr__(self, "reservations", ReservationTracker(self.cache))
        object.__setattr__(self, "replicas", ReplicaTracker(self.cache))
        object.__setattr__(self, "siblings", SiblingTracker(self.replicas))
        object.__setattr__(self, "pins", PinTracker(self.cache, self.compiled_policies))
        object.__setattr__(
            self, "room", RoomTracker(self.cache, self.compiled_policies, left_out=lambda: self.scores.ratings.left_out)
        )

    @staticmethod
    def under(compiled: CompiledPolicy) -> ReplicaState:
        """Return the initial state of a replica under this policy."""
        compiled_policies = CompiledPolicyCache(compiled)
        cache = PodAndNodeCache()
        nudged = threading.Event()
        scores = NodeScoreCache(cache, compiled_policies, freed=nudged)
        plans = PlanTracker(cache, nudged=nudged)
        return ReplicaState(compiled_policies=compiled_policies, cache=cache, scores=scores, plans=plans, nudged=nudged)


def watched_kinds(namespace: str, pods: WatchedKind[Pod] = LEAN_PODS) -> tuple[WatchedKind[Any], ...]:
    """Return the kinds of object that the extender watches: nodes, pods, and Bayplan's own in `namespace`."""
    reports = WatchedKind(name=REPORTS, path=reports_path(namespace), decode=decode_report, key=by_name)
    return *(pods if kind is LEAN_PODS else kind for kind in extender_kinds(namespace)), reports


@dataclass(frozen=True, slots=True, kw_only=True)
class WatchDispatcher:
    """Applies the changes of a `ClusterWatch` to the replica's state, one at a time."""

    memory: ReplicaState
    clock: Clock
    election: SchedulerLease | None = None

    def __call__(self, change: ObjectChange) -> None:
        """Apply one watch event."""
        if change.kind == cluster.PODS:
            self._pod(change.before, change.after)
        elif change.kind == cluster.NODES:
            self._node(change.before, change.after)
        elif change.kind == cluster.RECORDS:
            self._record(change.before, change.after)
        elif change.kind == cluster.SLOTS:
            self.memory.plans.slot(change.after, now=self.clock.monotonic())
        elif change.kind == cluster.PLANS:
            self.memory.plans.plan(change.before, change.after, now=self.clock.monotonic())
        elif change.kind == cluster.LEASES:
            self.memory.plans.leader(change.after, now=self.clock.monotonic())
        elif change.kind == REPORTS:
            self.memory.reports.put(change.after or {})
            self.memory.scores.tolerances = self.memory.reports.status.tolerances

    def _pod(self, before: Pod | None, after: Pod | None) -> None:
        now = self.clock.now()
        if self.election is not None:
            self.election.pod_changed(before, after)
        if after is not None:
            node = self.memory.cache.put(after, now=now)
        else:
            node = None if before is None else self.memory.cache.remove(before.uid, now=now)
        # After the pod cache: for a moment the pod is bound and still has its claim, which errs on the safe side.
        self.memory.plans.pod(before, after)
        self.memory.replicas.pod_changed(before, after, now=now)
        if (pod := after or before) is not None:
            self.memory.room.pod_changed(pod.uid)
            self.memory.pins.pod_changed(pod.uid)
            self.memory.detours.preferences.pod_changed(pod.uid)
        if node is not None:
            self.memory.scores.turn(node)
        settled = before if after is None else after if after.node is not None else None
        if settled is not None:
            self.memory.waiting_pods.forget(settled.uid)
            self.memory.detours.forget(settled.uid)
            self.memory.siblings.forget(settled.uid)
            self.memory.vetoes.forget(settled.uid)
            if before is None or before.node is None:
                self.memory.reservations.pod_settled(settled)

    def _node(self, before: Node | None, after: Node | None) -> None:
        if after is not None:
            self.memory.cache.nodes[after.name] = after
            self.memory.plans.node(after.name, after)
            self.memory.room.node_changed(after.name)
            self.memory.pins.node_changed(after.name)
            self.memory.detours.preferences.node_changed(after.name)
        elif before is not None:
            self.memory.cache.nodes.pop(before.name, None)
            self.memory.plans.node(before.name, None)
            self.memory.room.node_changed(before.name)
            self.memory.pins.node_changed(before.name)
            self.memory.detours.preferences.node_changed(before.name)

    def _record(self, before: EvictionRecord | None, after: EvictionRecord | None) -> None:
        self.memory.rollbacks.heard(before, after, now=self.clock.now())
        if after is not None:
            self.memory.records.put(after)
            self.memory.reservations.put(after, now=self.clock.now())
        elif before is not None:
            self.memory.records.remove(before.name)
            self.memory.reservations.remove(before.name)
        self.memory.nudged.set()  # a steering may have been withdrawn

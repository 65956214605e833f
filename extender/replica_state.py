"""A replica's in-memory state, and the dispatcher that applies watch events to it."""

import threading
from dataclasses import dataclass
from typing import Any, Final

from extender.caches import (
    CompiledPolicy,
    CompiledPolicyCache,
    PodAndNodeCache,
    RecordCache,
    ReportCache,
    ReportStatus,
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


class ReplicaState:
    """The in-memory state of an extender replica.

    The `nudged` event is set when waiting pods might now be schedulable and should be retried.
    """

    def __init__(self, compiled: CompiledPolicy) -> None:
        self.compiled_policies = CompiledPolicyCache(compiled)
        self.cache = PodAndNodeCache()
        self.nudged = threading.Event()
        self.scores = NodeScoreCache(self.cache, self.compiled_policies, freed=self.nudged)
        self.plans = PlanTracker(self.cache, nudged=self.nudged)
        self.records = RecordCache()
        self.reports = ReportCache()
        self.waiting_pods = WaitingPods()
        self.vetoes = VetoedPods()
        self.metrics = RequestMetrics()
        self.rollbacks = OpenRollbacks()
        self.room = RoomTracker(self.cache, self.compiled_policies, left_out=lambda: self.scores.ratings.left_out)
        self.reservations = ReservationTracker(self.cache)
        self.detours = DetourTracker(self.cache)
        self.pins = PinTracker(self.cache, self.compiled_policies)
        self.replicas = ReplicaTracker(self.cache)
        self.siblings = SiblingTracker(self.replicas)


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
        if change.kind == cluster.PODS:
            self._pod(change.before, change.after)
        elif change.kind == cluster.NODES:
            self._node((change.after or change.before).name, change.after)
        elif change.kind == cluster.RECORDS:
            self._record(change.before, change.after)
        elif change.kind == cluster.SLOTS:
            self.memory.plans.slot(change.after, now=self.clock.monotonic())
        elif change.kind == cluster.PLANS:
            self.memory.plans.plan(change.before, change.after, now=self.clock.monotonic())
        elif change.kind == cluster.LEASES:
            self.memory.plans.leader(change.after, now=self.clock.monotonic())
        elif change.kind == REPORTS:
            self.memory.reports.put(change.after or ReportStatus())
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

    def _node(self, name: str, node: Node | None) -> None:
        if node is None:
            self.memory.cache.nodes.pop(name, None)
        else:
            self.memory.cache.nodes[name] = node
        self.memory.plans.node(name, node)
        self.memory.room.node_changed(name)
        self.memory.pins.node_changed(name)
        self.memory.detours.preferences.node_changed(name)

    def _record(self, before: EvictionRecord | None, after: EvictionRecord | None) -> None:
        self.memory.rollbacks.heard(before, after, now=self.clock.now())
        if after is not None:
            self.memory.records.put(after)
            self.memory.reservations.put(after, now=self.clock.now())
        elif before is not None:
            self.memory.records.remove(before.name)
            self.memory.reservations.remove(before.name)
        self.memory.nudged.set()  # a steering may have been withdrawn

"""The pods that a plan's progress depends on, kept up to date from watch events."""

from collections import Counter
from collections.abc import Iterator, Mapping

from policies.plans.reservations import KindOnNode, PlanKinds, live, plan_victim_uids, wanted_counts
from policies.values.cluster import WorkloadRef
from policies.values.plans import Plan
from policies.values.pods import Pod


class PlanPodTracker:
    """Tracks the pods that a plan's progress depends on: pods of the workloads in the plan, and pods on its nodes.

    Progress is checked several times a second, too often to scan tens of thousands of pods. `nodes` and `owners`
    (controllers and workloads) are those the plan names. Not thread-safe.
    """

    def __init__(self, plan: Plan) -> None:
        self._uids = frozenset(entry.uid for entry in plan.entries)
        # If a scale-down makes a step needless, its victim stays, and its place must be kept.
        self._watched = {entry.target for entry in plan.pins.values()} | {entry.source for entry in plan.disruptions}
        self._controllers = frozenset(_controllers(plan))
        self._workloads = frozenset(entry.workload for entry in plan.entries if entry.workload is not None)
        self.owners = self._controllers | self._workloads
        self.nodes = frozenset(_nodes(plan))
        self.namespaces = frozenset(ref.namespace for ref in self.owners)
        self._wanted = wanted_counts(plan)
        self._kinds = PlanKinds.of_plan(plan)
        self._leaving = plan_victim_uids(plan)
        self._standing = Counter[KindOnNode]()
        self._lacking = Counter(place.node for place, count in self._wanted.items() if count > 0)
        self._own: dict[str, Pod] = {}
        self._near: dict[str, dict[str, Pod]] = {name: {} for name in self.nodes}
        self._place: dict[str, str] = {}

    def put(self, pod: Pod, workload: WorkloadRef | None) -> bool:
        """Store a pod's current state, and return whether the update may affect the plan's progress."""
        mattered = self.drop(pod.uid)
        own = self.is_own(pod, workload)
        place = node_of(pod)
        if own:
            self._own[pod.uid] = pod
            self._count(pod, +1)
        if place in self._near:
            self._near[place][pod.uid] = pod
            self._place[pod.uid] = place
        return mattered or own or self._receives(place)

    def drop(self, uid: str) -> bool:
        """Stop tracking a pod, and return whether its removal may affect the plan's progress."""
        known = self._own.pop(uid, None)
        place = self._place.pop(uid, None)
        matters = known is not None or self._receives(place)
        if known is not None:
            self._count(known, -1)
        if place is not None:
            del self._near[place][uid]
        return matters

    def _receives(self, name: str | None) -> bool:
        """Return whether a node still expects a pod, or may come to expect one."""
        return name is not None and (name in self._watched or self._lacking[name] > 0)

    def is_own(self, pod: Pod, workload: WorkloadRef | None) -> bool:
        """Return whether the plan names a pod, its controller or its workload."""
        if pod.uid in self._uids or workload in self._workloads:
            return True
        return pod.owner is not None and WorkloadRef(pod.owner.kind, pod.namespace, pod.owner.name) in self._controllers

    def is_near(self, pod: Pod) -> bool:
        """Return whether a pod is bound or nominated to one of the plan's nodes."""
        return node_of(pod) in self._near

    @property
    def pods(self) -> Mapping[str, Pod]:
        """The pods that affect the plan's progress, by UID.

        Pods of other owners are included only on nodes that still expect a planned pod.
        """
        found = dict(self._own)
        for name, near in self._near.items():
            if self._receives(name):
                found.update(near)
        return found

    def _count(self, pod: Pod, by: int) -> None:
        """Update the pod count for a node and `PodKind`, by the same rules as `reservations.bound_counts`."""
        of = self._kinds.of(pod)
        if of is None or pod.node is None or not live(pod) or pod.uid in self._leaving:
            return
        place = KindOnNode(of, pod.node)
        lacked = self._standing[place] < self._wanted.get(place, 0)
        self._standing[place] += by
        lacks = self._standing[place] < self._wanted.get(place, 0)
        self._lacking[place.node] += lacks - lacked


def same_for_progress(before: Pod | None, after: Pod | None) -> bool:
    """Return whether a pod update is irrelevant to a plan's progress, as most kubelet status updates are."""
    return before is not None and after is not None and _progress_key(before) == _progress_key(after)


def _progress_key(pod: Pod) -> tuple[object, ...]:
    stands = pod.node, pod.nominated_node, pod.terminating, pod.ended, pod.gated, pod.detached
    return *stands, pod.owner, pod.requests, pod.deferred, pod.constraints.host_ports, pod.priority


def node_of(pod: Pod) -> str | None:
    return pod.node or pod.nominated_node


def _controllers(plan: Plan) -> Iterator[WorkloadRef]:
    yield from (quota.controller for quota in plan.quotas)
    yield from (headcount.controller for headcount in plan.headcounts)
    yield from (entry.controller for entry in plan.entries if entry.controller is not None)


def _nodes(plan: Plan) -> Iterator[str]:
    yield from (quota.node for quota in plan.quotas)
    yield from (name for entry in plan.entries for name in (entry.source, entry.target) if name is not None)

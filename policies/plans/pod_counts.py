"""Pod counts per controller of a plan, and detection of rollouts and scaling since the plan was made.

A pod is counted only if `Plan.headcounts` lists its controller and requests; pods of other sizes are ignored.
"""

from collections import Counter
from collections.abc import Container, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Final

from policies.plans.reservations import (
    KindOnNode,
    PlanKinds,
    PodKind,
    kinds_of,
    move_sources,
    plan_victim_uids,
    wanted_counts,
)
from policies.values import cluster
from policies.values.cluster import Cluster, Workload, WorkloadRef, wanted_by_job
from policies.values.grouping import group_by
from policies.values.plans import Headcount, Plan
from policies.values.pods import REVISION
from policies.values.workload_kinds import traits_of

_UNKNOWN: Final = "unknown"


def detect_rollout(plan: Plan, before: Cluster, now: Cluster) -> str | None:
    """Describe a rollout of a planned workload, or return None.

    A rollout shows as a changed revision, or as a new pod of the workload from a controller the plan does not name.
    """
    workloads = dict.fromkeys(entry.workload for entry in plan.entries if entry.workload is not None)
    for planned in workloads:
        old = before.workloads.get(planned)
        new = now.workloads.get(planned)
        if old is not None and new is not None and _revision(old) != _revision(new):
            return _changed(planned, _revision(old), _revision(new))
    controllers = {entry.controller for entry in plan.entries}
    for uid in sorted(now.pods.keys() - before.pods.keys()):
        pod = now.pods[uid]
        ref = now.workload_of.get(uid)
        # A CronJob's next Job has the same template as its last.
        if ref not in workloads or pod.owner is None or pod.ended or traits_of(pod.owner).finishes:
            continue
        if WorkloadRef(pod.owner.kind, pod.namespace, pod.owner.name) not in controllers:
            return f"{ref} is being rolled out: {pod} belongs to {pod.owner.kind} {pod.owner.name}"
    return None


def _changed(planned: WorkloadRef, old: str, new: str) -> str:
    if new == _UNKNOWN:  # not yet reconciled by its controller
        return f"{planned} may have been recreated: it has no revision, but the plan expected {old}"
    return f"{planned} is being rolled out: revision {new}, but the plan expected {old}"


def _revision(workload: Workload) -> str:
    return workload.update_revision or workload.annotations.get(REVISION, _UNKNOWN)


def replica_change(headcount: Headcount, workloads: Mapping[WorkloadRef, WorkloadRef], now: Cluster) -> int:
    """Return the change in a controller's replicas since the plan was made; negative for a scale-down.

    `workloads` maps each controller to its workload. An unknown change is 0; a deleted workload has lost all replicas.
    """
    if headcount.replicas is None:
        return 0
    if traits_of(headcount.controller).finishes:
        return 0 if cluster.JOBS in now.unreadable else wanted_by_job(headcount.controller, now) - headcount.replicas
    ref = workloads.get(headcount.controller, headcount.controller)
    workload = now.workloads.get(ref)
    if workload is not None:
        return 0 if workload.wanted is None else workload.wanted - headcount.replicas
    listed = cluster.list_of(ref.kind, headcount.controller.kind)
    return 0 if listed is None or listed in now.unreadable else -headcount.replicas


def workloads_by_controller(plan: Plan) -> Mapping[WorkloadRef, WorkloadRef]:
    return {
        entry.controller: entry.workload
        for entry in reversed(plan.entries)
        if entry.controller is not None and entry.workload is not None
    }


@dataclass(frozen=True, kw_only=True)
class ControllerTally:
    """The actual and planned pod counts of one controller in a plan.

    `bound` counts live pods by node and `PodKind`, excluding victims, and `pending` counts unbound pods. `unplaced`
    pods get no node from the plan. `grown` is the change in replicas since the plan was made. `by_number` is False for
    a controller with no replica count and no victims, whose pods run to completion. `sources` are the nodes that the
    plan moves pods off.
    """

    controller: WorkloadRef
    wanted: Mapping[KindOnNode, int]
    bound: Mapping[KindOnNode, int]
    pending: int
    unplaced: int
    grown: int
    by_number: bool
    sources: Mapping[PodKind, Container[str | None]] = field(default_factory=dict)

    @cached_property
    def missing(self) -> Mapping[KindOnNode, int]:
        """The number of wanted pods not yet bound, by node and `PodKind`."""
        lacking = {place: count - self.bound.get(place, 0) for place, count in self.wanted.items()}
        return {place: count for place, count in lacking.items() if count > 0}

    @property
    def excused(self) -> int:
        """The number of planned pods that are no longer expected: they were scaled away or found room elsewhere.

        A scale-down is assumed to remove first the pods that the plan gives no node. For a controller without a replica
        count, all planned pods existed already, so only pending ones are expected.
        """
        if not self.by_number:
            return max(0, sum(self.missing.values()) - self.pending)
        return max(0, self._elsewhere - self.grown - self.unplaced)

    @property
    def strayed(self) -> int:
        """The number of planned pods that did not wait for their planned node, because another had room."""
        return max(0, self._elsewhere - self.may_wait)

    @cached_property
    def _elsewhere(self) -> int:
        away = (place for place in self.bound if place.node not in self.sources.get(place.kind, ()))
        return sum(max(0, self.bound[place] - self.wanted.get(place, 0)) for place in away)

    @property
    def may_wait(self) -> int:
        """How many pods may still be pending when the plan ends."""
        return self.unplaced + max(0, self.grown)

    @property
    def misplaced(self) -> int:
        """The number of bound pods in excess of the plan's quotas."""
        return sum(max(0, count - self.wanted.get(place, 0)) for place, count in self.bound.items())

    @cached_property
    def settled(self) -> bool:
        """Whether every pod that is still expected is bound where the plan wants it."""
        there = sum(self.missing.values()) <= self.excused if self.by_number else True
        return there and self.pending <= self.may_wait


def tallies(plan: Plan, now: Cluster) -> Mapping[WorkloadRef, ControllerTally]:
    """Return the actual and planned pod counts of each controller in the plan."""
    bound, pending = _count(plan, now)
    # Group once: a plan with hundreds of controllers is checked several times a second.
    wanted = dict[WorkloadRef, dict[KindOnNode, int]]()
    for place, count in wanted_counts(plan).items():
        wanted.setdefault(place.kind.controller, {})[place] = count
    headcounts = group_by(plan.headcounts, lambda headcount: headcount.controller)
    losing = {entry.controller for entry in plan.disruptions}
    workloads = workloads_by_controller(plan)
    sources = move_sources(plan)
    return {
        controller: ControllerTally(
            controller=controller,
            wanted=wanted.get(controller, {}),
            bound=bound.get(controller, {}),
            pending=pending[controller],
            unplaced=sum(headcount.unplaced for headcount in counted),
            # Headcounts of one controller carry the same number of replicas: that of all its pods.
            grown=replica_change(counted[0], workloads, now),
            by_number=controller in losing or any(headcount.replicas is not None for headcount in counted),
            sources=sources,
        )
        for controller, counted in headcounts.items()
    }


def _count(plan: Plan, now: Cluster) -> tuple[Mapping[WorkloadRef, Counter[KindOnNode]], Counter[WorkloadRef]]:
    known = kinds_of(plan)
    gone = plan_victim_uids(plan)
    bound = dict[WorkloadRef, Counter[KindOnNode]]()
    pending = Counter[WorkloadRef]()
    for pod, of in PlanKinds.of_plan(plan).among(now.pods.values()):
        if pod.ended or pod.terminating or pod.uid in gone or of not in known:
            continue
        if pod.node is None:
            pending[of.controller] += 1
        else:
            bound.setdefault(of.controller, Counter())[KindOnNode(of, pod.node)] += 1
    return bound, pending

"""The cluster as it will be after a plan, and whether every planned pod fits there.

Victims are removed, and planned pods that are already bound stay. Each planned pod that is not bound yet is represented
by a stand-in: a made-up pod on its target node. This works at any point of a plan's execution, so the same check runs
at validation and before each eviction.

A StatefulSet's pods differ in their volumes. Between a pod's eviction and the creation of its replacement, those
volumes are only counted. The solver counts the expected replacements of single evictions, but this check sees only pods
that exist.
"""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Final

from policies.feasibility.attachments import attachments, replica_attachments, why_attach_limits_unknown
from policies.feasibility.node_filters import HOST_PORTS, RESOURCES
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.pod_filters import AFFINITY, ATTACH_LIMITS, PREDICATES, held_by_terminating
from policies.feasibility.replacement import NO_SCHEDULER_RULES, Replacements
from policies.model.scope import Scheduler
from policies.plans.node_bound_pods import why_resizes_fail
from policies.plans.reservations import (
    PlanKinds,
    PodKind,
    kind,
    kind_of,
    place_for,
    plan_victim_uids,
    ports_clash,
    remaining_counts,
    terminating_predecessors,
    unbound_pins,
    with_current_devices,
)
from policies.values.cluster import Cluster, WorkloadRef
from policies.values.evictions import Refusal, Scope
from policies.values.formatting import format_quantity
from policies.values.index import ClusterIndex
from policies.values.indexer import as_indexer
from policies.values.plans import Plan, PlanEntry
from policies.values.pods import Constraints, Owner, Phase, Pod
from policies.values.resources import NOTHING, Resources, total

NO_ROOM: Final = "plan-room"
"""A destination no longer has enough free capacity.

What to do: Wait.
"""
NO_NODE: Final = "plan-node"
"""A destination is gone, too new, or no longer suitable.

What to do: Wait.
"""
# These three count the pod itself, so they are checked for all pods of a node together.
_ONE_BY_ONE: Final = tuple(
    predicate for predicate in PREDICATES if predicate not in {RESOURCES, ATTACH_LIMITS, HOST_PORTS}
)


@dataclass(frozen=True, slots=True, kw_only=True)
class EndState:
    """The predicted state of the cluster after a plan.

    `coming` holds the stand-ins in `cluster` for planned pods that are not bound yet.
    """

    cluster: Cluster
    coming: tuple[Pod, ...] = ()


class _PlanPods:
    """An index of the pods that a plan's controllers own, used to build stand-ins.

    `waiting` holds the pending pods by name, and `samples` holds one pod for each `PodKind`.
    """

    def __init__(self, plan: Plan, cluster: Cluster, scheduler: Scheduler) -> None:
        self.cluster = cluster
        self.replacements = Replacements(cluster, scheduler)
        self.waiting = dict[str, Pod]()
        self.samples = dict[PodKind, Pod]()
        controllers = {entry.controller for entry in plan.entries}
        for pod, of in PlanKinds.of_plan(plan).among(cluster.pods.values()):
            if of.controller not in controllers:
                continue
            self.samples.setdefault(of, pod)
            if pod.node is None and not pod.ended and not pod.terminating:
                self.waiting[str(pod)] = pod


def end_state(plan: Plan, cluster: Cluster, *, scheduler: Scheduler = NO_SCHEDULER_RULES) -> EndState:
    """Return the cluster as it will be once the rest of the plan has been carried out."""
    known = _PlanPods(plan, cluster, scheduler)
    coming = tuple(_coming(with_current_devices(plan, cluster.pods.values()), known))
    targets = {(entry.controller, entry.target) for entry in plan.entries}
    # A pod nominated to its planned node already has a stand-in there; one nominated elsewhere takes capacity.
    doubled = (
        pod
        for pod in known.waiting.values()
        if pod.nominated_node is None or (_controller(pod), pod.nominated_node) in targets
    )
    ending = terminating_predecessors(plan, cluster.pods.values(), left=remaining_counts(plan, cluster.pods.values()))
    out = {*plan_victim_uids(plan), *(pod.uid for pod in (*doubled, *ending))}
    changes: dict[str, Pod | None] = {}
    if (up_to := plan.preempts_up_to) is not None:
        changes = {uid: replace(pod, requests=NOTHING) for uid, pod in cluster.pods.items() if pod.priority <= up_to}
    changes.update(dict.fromkeys(sorted(out)))
    pods = as_indexer(cluster.pods).updated({**changes, **{pod.uid: pod for pod in coming}})
    # Victims' volumes stay attached for a while, but unused volumes are detached in the end.
    return EndState(cluster=replace(cluster, pods=pods, volume_attachments={}), coming=coming)


def _controller(pod: Pod) -> WorkloadRef | None:
    of = kind_of(pod)
    return None if of is None else of.controller


def _coming(plan: Plan, known: _PlanPods) -> Iterator[Pod]:
    """Yield a stand-in for each planned pod that is not bound yet, placed on its target node."""
    left = Counter(remaining_counts(plan, known.cluster.pods.values()))
    unbound = unbound_pins(plan, known.cluster.pods.values())
    for at, entry in enumerate(plan.entries):
        if entry.target is None or (entry.controller is None and entry.uid not in unbound):
            continue
        place = place_for(entry)
        if place is not None:
            if left[place] == 0 or _has_arrived(entry, known):
                continue
            left[place] -= 1
        uid = entry.uid if entry.controller is None else f"{plan.uid}/{at}"
        yield replace(_stand_in_for(entry, known), uid=uid, node=entry.target, nominated_node=None, terminating=False)


def _has_arrived(entry: PlanEntry, known: _PlanPods) -> bool:
    pod = known.cluster.pods.get(entry.uid)
    return pod is not None and pod.node == entry.target


def _stand_in_for(entry: PlanEntry, known: _PlanPods) -> Pod:
    """Return the pod that best represents a plan entry in the end state.

    The first choice is the entry's own pod, then a pending pod of the same name, then a pod of the same `PodKind`, and
    last a pod built from the entry. A pod chosen by `PodKind` has volumes of its own, so these are replaced by the same
    number of placeholders.
    """
    itself = known.cluster.pods.get(entry.uid) or known.waiting.get(str(entry))
    if itself is not None:
        return known.replacements.of(itself)
    if entry.controller is not None:
        sample = known.samples.get(kind(entry.controller, entry.requests))
        if sample is not None:
            disks = replica_attachments(sample, known.cluster, of=entry.uid)
            coming = known.replacements.of(sample)
            return replace(coming, name=entry.pod, requests=entry.requests, claims=(), disks=disks)
    return _pod_from_entry(entry)


def _pod_from_entry(entry: PlanEntry) -> Pod:
    controller = entry.controller
    return Pod(
        namespace=entry.namespace,
        name=entry.pod,
        uid=entry.uid,
        owner=None if controller is None else Owner(controller.kind, controller.name),
        phase=Phase.PENDING,
        priority=entry.priority,
        requests=entry.requests,
        constraints=Constraints(host_ports=entry.host_ports),
    )


def check_end_state(plan: Plan, cluster: Cluster, *, scheduler: Scheduler = NO_SCHEDULER_RULES) -> Refusal | None:
    """Return why a planned pod would not fit its node in the end state, or None if all fit.

    All requests on the node count, including those of nominated and terminating pods, and kube-scheduler's predicates
    run with every pod in place. Existing violations elsewhere are ignored.
    """
    state = end_state(plan, cluster, scheduler=scheduler)
    gone = next((pod for pod in state.coming if pod.node not in cluster.nodes), None)
    if gone is not None:
        return Refusal(NO_NODE, f"{gone.node}, the target of {gone}, no longer exists", Scope.NODE)
    if (why := why_resizes_fail(plan, cluster)) is not None:
        return Refusal(NO_ROOM, why, Scope.NODE)
    occupancy = Occupancy(ClusterIndex(state.cluster, ()), ignored=plan.ignored_resources)
    return _overfull(state, occupancy) or _unfit(state, occupancy) or _held_back(state, occupancy)


def _overfull(state: EndState, occupancy: Occupancy) -> Refusal | None:
    """Refuse if a node's requests would exceed its allocatable, or two of its pods would share a host port."""
    taken: dict[str, Resources] = {}
    for pod in state.coming:
        node = pod.node or ""
        if node not in taken:
            taken[node] = total(neighbour.requests for neighbour in occupancy.on(node))
        for name, amount in sorted(pod.requests.without(occupancy.ignored).amounts.items()):
            over = taken[node][name] - state.cluster.nodes[node].allocatable[name]
            if amount > 0 and over > 0:
                lack = format_quantity(name, over)
                return Refusal(NO_ROOM, f"{node} would be short of {name} by {lack} with {pod} on it", Scope.NODE)
        unattached = _unattached(pod, occupancy)
        if unattached is not None:
            return unattached
        others = (other for other in occupancy.on(node) if other.uid != pod.uid)
        if ports_clash(pod.constraints.host_ports, (port for other in others for port in other.constraints.host_ports)):
            return Refusal(HOST_PORTS.name, f"{node}: a host port that {pod} needs is in use", Scope.NODE)
    return None


def _unattached(pod: Pod, occupancy: Occupancy) -> Refusal | None:
    """Return why a node cannot attach a pod's volumes in addition to those of its other pods."""
    drivers = sorted({volume.driver for volume in attachments(pod, occupancy.cluster)})
    unknown = why_attach_limits_unknown(occupancy.cluster)
    if drivers and unknown is not None:
        return Refusal(ATTACH_LIMITS.name, f"{pod.node}, for {pod}: {unknown}", Scope.NODE)
    for driver in drivers:
        over = -int(occupancy.attached.left(driver)[occupancy.row_of(pod)])
        if over > 0:
            message = f"{pod.node} would exceed its attach limit for {driver} by {over} with {pod} on it"
            return Refusal(ATTACH_LIMITS.name, message, Scope.NODE)
    return None


def _unfit(state: EndState, occupancy: Occupancy) -> Refusal | None:
    """Refuse if kube-scheduler would not place a pod on its planned node."""
    for pod in state.coming:
        row = occupancy.rows.row[pod.node or ""]
        for predicate in _ONE_BY_ONE:
            for closure in predicate.closures(pod, occupancy):
                if closure.rows[row]:
                    return Refusal(predicate.name, f"{pod.node}: {closure.reason}, for {pod}", Scope.NODE)
    return None


def _held_back(state: EndState, occupancy: Occupancy) -> Refusal | None:
    """Refuse a plan if a pod's required affinity ties it to a terminating pod in another topology domain."""
    waiting = {pod.uid: pod for pod in state.coming if pod.constraints.affinity}
    for pod in waiting.values():
        group = {uid for uid, other in waiting.items() if other.constraints.affinity == pod.constraints.affinity}
        for closure in held_by_terminating(pod, occupancy, waiting=group):
            if closure.rows[occupancy.row_of(pod)]:
                return Refusal(AFFINITY.name, f"{pod.node}: {closure.reason}, for {pod}", Scope.NODE)
    return None

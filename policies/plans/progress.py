"""A plan's progress, completion and reasons to abort, all derived from cluster state.

A plan is complete when the wanted number of pods is bound. Having no pending pods is not enough: right after an
eviction the replacement does not exist yet.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Final

from policies.plans.active_plan import PlanInForce
from policies.plans.node_bound_pods import needs_room, why_lost, why_resizes_fail
from policies.plans.pod_counts import ControllerTally, detect_rollout, tallies
from policies.plans.reservations import (
    KindOnNode,
    NodeReservations,
    PlanKinds,
    place_for,
    ports_clash,
    remaining_counts,
    scale_requests,
    terminating_predecessors,
    wanted_counts,
    with_current_devices,
)
from policies.plans.trimming import find_loss, job_owes_pods, reduce_plan
from policies.values import cluster
from policies.values.cluster import Cluster, WorkloadRef, why_unusable
from policies.values.formatting import format_count, format_quantity
from policies.values.plans import RELIEF, Plan, PlanEntry, PlanProgress
from policies.values.pods import Pod
from policies.values.resources import total
from policies.values.workload_kinds import traits_of

HOST_PORT = "a host port"

_NEEDED: Final = frozenset({cluster.NODES, cluster.PODS})
_NAMED: Final = 3  # outstanding items that a reason lists by name; the rest are counted


def broken_reservation(plan: Plan, before: Cluster, now: Cluster) -> str | None:
    """Return why a node no longer has room for the pods it expects, or None if all nodes do.

    A pod can take reserved capacity by bypassing the extender or by having a higher priority. If too little is left,
    the cause is found by comparing `now` with `before`, the state that the plan was validated on.
    """
    plan = with_current_devices(plan, now.pods.values())
    left = remaining_counts(plan, now.pods.values())
    # A planned pod that was bound and is now terminating takes no room from its expected successor.
    ending = {pod.uid for pod in terminating_predecessors(plan, now.pods.values(), left=left)}
    now = replace(now, pods={uid: pod for uid, pod in now.pods.items() if uid not in ending}) if ending else now
    # Skip the nodes that expect no more pods, which is most of them.
    awaited = {place.node for place, count in left.items() if count > 0}
    rest = replace(plan, quotas=tuple(quota for quota in plan.quotas if quota.node in awaited))
    receiving = awaited | {entry.target for entry in plan.pins.values()}
    there = [pod for pod in now.pods.values() if (pod.node or pod.nominated_node) in receiving]
    force = PlanInForce(rest, now.nodes, there)
    for name, reserve in sorted(force.promised.items()):
        lost = next(_lost(name, reserve, force, now), None)
        if lost is not None:
            return _cause(name, lost, force, before=before, now=now)
    return None


def _lost(name: str, reserve: NodeReservations, force: PlanInForce, now: Cluster) -> Iterator[str]:
    """Yield the names of the resources that a node is short of."""
    promised = total(scale_requests(promise.requests, promise.count) for promise in reserve.promises)
    left = reserve.free - promised - total(pod.requests for pod in reserve.nominated)
    if (up_to := force.plan.preempts_up_to) is not None:
        left += total(pod.requests for pod in _there(name, force, now) if pod.node and pod.priority <= up_to)
    yield from (resource for resource, amount in sorted(promised.amounts.items()) if amount > 0 and left[resource] < 0)
    ports = tuple(port for promise in reserve.promises for port in promise.host_ports)
    taken = (port for pod in _there(name, force, now) for port in pod.constraints.host_ports) if ports else ()
    if ports_clash(ports, taken):
        yield HOST_PORT


def _there(name: str, force: PlanInForce, now: Cluster) -> Iterator[Pod]:
    """Yield the pods that are bound or nominated to a node, except the plan's victims."""
    for pod in now.pods.values():
        if name == (pod.node or pod.nominated_node) and not pod.ended and pod.uid not in force.leaving:
            yield pod


def _cause(name: str, lost: str, force: PlanInForce, *, before: Cluster, now: Cluster) -> str:
    there = tuple(_there(name, force, now))
    comers = [pod for pod in there if _came(pod, name, before)]
    culprit = _greediest(lost, _unplanned(name, comers, force.plan))
    if culprit is not None:
        how = "took" if culprit.node is not None else "is nominated there and takes"
        return f"{culprit} ({_describe_intruder(culprit)}) {how} {lost} that the plan reserves on {name}"
    grown = _greediest(lost, (pod for pod in there if _grew(pod, lost, before)))
    if grown is not None:
        return f"{grown} was resized on {name} and takes {lost} that the plan reserves there"
    old = before.nodes.get(name)
    new = now.nodes.get(name)
    if new is None:
        return f"node {name} is gone"
    if old is not None and old.allocatable[lost] > new.allocatable[lost]:
        now_has, had = (format_quantity(lost, node.allocatable[lost]) for node in (new, old))
        return f"node {name} shrank: allocatable {lost} fell from {had} to {now_has}"
    return f"node {name} has too little {lost} left for its planned pods"


def _came(pod: Pod, name: str, before: Cluster) -> bool:
    old = before.pods.get(pod.uid)
    return old is None or name != (old.node or old.nominated_node)


def _unplanned(name: str, comers: Iterable[Pod], plan: Plan) -> Iterator[Pod]:
    """Yield the newly arrived pods that the plan did not intend for a node.

    If a quota is exceeded, the pods that were bound last count as the excess.
    """
    left = {place.kind: count for place, count in wanted_counts(plan).items() if place.node == name}
    kinds = PlanKinds.of_plan(plan)
    for pod in sorted(comers, key=lambda pod: (pod.bound_at or 0.0, pod.uid)):
        kind = kinds.of(pod)
        pin = plan.pins.get(pod.uid)
        if pin is not None and pin.target == name:
            continue
        if kind is not None and KindOnNode(kind, name) in wanted_counts(plan) and left[kind] > 0:
            left[kind] -= 1
            continue
        yield pod


def _greediest(lost: str, pods: Iterable[Pod]) -> Pod | None:
    return max(pods, key=lambda pod: (_takes(pod, lost), pod.uid), default=None)


def _takes(pod: Pod, lost: str) -> int:
    return len(pod.constraints.host_ports) if lost == HOST_PORT else pod.requests[lost]


def _grew(pod: Pod, lost: str, before: Cluster) -> bool:
    old = before.pods.get(pod.uid)
    return old is not None and _takes(pod, lost) > _takes(old, lost)


def _describe_intruder(pod: Pod) -> str:
    if pod.static:
        return "a static pod"
    if traits_of(pod.owner).per_node:
        return "a DaemonSet pod"
    return f"priority {pod.priority}, scheduler {pod.scheduler_name}"


@dataclass(frozen=True, slots=True, kw_only=True)
class Progress:
    """A plan's progress; `counts` goes into its status.

    `standing` holds the victims not yet evicted, and `ending` holds the terminating ones. `waiting` describes what is
    missing. `abort` is why the plan must end at once, or None. `needless` holds the surges to give back.
    """

    counts: PlanProgress
    standing: tuple[PlanEntry, ...] = ()
    ending: tuple[PlanEntry, ...] = ()
    waiting: tuple[str, ...] = ()
    abort: str | None = None
    needless: tuple[PlanEntry, ...] = ()
    awaits_job: bool = False  # whether a Job has yet to create a replacement

    @property
    def done(self) -> bool:
        """Whether the plan has nothing left to wait for."""
        return not self.waiting

    @property
    def missing(self) -> str:
        """Describe what is still outstanding, as the reason for a plan's timeout."""
        named = "; ".join(self.waiting[:_NAMED])
        more = len(self.waiting) - _NAMED
        return f"{named}; and {more} more" if more > 0 else named


def progress(plan: Plan, now: Cluster, *, before: Cluster | None = None) -> Progress:
    """Return a plan's progress. `before` is the state it was validated on, if still known.

    Without `before`, rollouts and broken reservations are not detected. If pods or nodes are unreadable, the counts
    stay as they were and only a requested abort ends the plan.
    """
    unread = tuple(f"{kind}: {cause}" for kind, cause in now.unreadable.items() if kind in _NEEDED)
    if unread:
        waiting = tuple(f"could not be read: {kind}" for kind in unread)
        return Progress(counts=plan.progress, standing=plan.disruptions, waiting=waiting, abort=_requested_abort(plan))
    planned = tallies(plan, now)
    # Do not wait for pods that were scaled away or went elsewhere, or for steps that only served them.
    loss = find_loss(plan, now, planned)
    left = reduce_plan(plan, loss, planned)
    counted = planned if left is plan else tallies(left, now)
    standing = tuple(entry for entry in left.disruptions if _runs(entry, now, terminating=False))
    return Progress(
        counts=_counts(plan, now, planned),
        standing=standing,
        ending=tuple(entry for entry in left.disruptions if _runs(entry, now, terminating=True)),
        waiting=(
            *(f"{entry} still runs on {entry.source}" for entry in standing),
            *(
                f"{entry} {'has no room on' if entry.tie else 'is not bound to'} {entry.target}"
                for entry in _unbound(plan, now)
            ),
            *(reason for tally in counted.values() if not tally.settled for reason in _unsettled(tally)),
        ),
        abort=next(_aborts(plan, left, counted, before=before, now=now), None),
        needless=loss.undone,
        awaits_job=any(map(job_owes_pods, counted.values())),
    )


def deadline(plan: Plan, evicted_at: Mapping[str, float], *, since: float, realise_within: float) -> float:
    """Return when a plan runs out of time: `realise_within` after the last victim's grace period.

    `evicted_at` maps each victim's UID to the time its eviction was accepted, and `since` is the start of the Realising
    phase. All times are in seconds, on the same clock.
    """
    graces = {entry.uid: entry.grace_seconds for entry in plan.disruptions}
    ends = (at + graces[uid] for uid, at in evicted_at.items() if uid in graces)
    return max(since, *ends, since) + realise_within


# ---------------------------------------------------------------------- what is missing


def _runs(entry: PlanEntry, now: Cluster, *, terminating: bool) -> bool:
    pod = now.pods.get(entry.uid)
    return pod is not None and not pod.ended and pod.terminating is terminating


def _unbound(plan: Plan, now: Cluster) -> Iterator[PlanEntry]:
    """Yield the bare pods that are not bound, and the tied ones that wait. A pod that has finished counts as bound."""
    for uid, entry in plan.pins.items():
        pod = now.pods.get(uid)
        if needs_room(entry, plan, now) if entry.tie else pod is None or pod.node is None:
            yield entry


def _unsettled(tally: ControllerTally) -> Iterator[str]:
    for place, count in sorted(tally.missing.items(), key=lambda shortfall: shortfall[0].node):
        wanted = tally.wanted[place]
        yield f"{place.node} has {wanted - count} of {format_count(wanted, 'pod')} of {tally.controller}"
    if not tally.missing:  # otherwise the lines above already cover the pending pods
        yield f"{tally.controller} has {format_count(tally.pending, 'pending pod')}, expected {tally.may_wait}"


def _counts(plan: Plan, now: Cluster, counted: Mapping[WorkloadRef, ControllerTally]) -> PlanProgress:
    """Count the plan's completed placements, moves and evictions.

    Pods of one `PodKind` are interchangeable, so it is unknown which entry a missing pod belongs to. It counts as an
    unfinished move if possible, and otherwise as an unfinished placement.
    """
    left = {place: count for tally in counted.values() for place, count in tally.missing.items()}
    unbound = {entry.uid for entry in _unbound(plan, now)}
    placed = moved = evicted = 0
    # Disruptions come before placements, so that a kind's shortfall is deducted from its moves.
    for entry in plan.entries:
        place = place_for(entry)
        if entry.target is None:
            evicted += not _runs(entry, now, terminating=False)
        elif place is None:
            placed += entry.uid not in unbound and not (entry.tie and why_lost(entry, now))
        else:
            arrived = left.get(place, 0) == 0
            if not arrived:
                left[place] -= 1
            gone = entry.source is None or not _runs(entry, now, terminating=False)
            placed += arrived and entry.source is None
            moved += arrived and gone and entry.source is not None
    return PlanProgress(placed=placed, moved=moved, evicted=evicted)


# ---------------------------------------------------------------------- what ends it


def _aborts(
    plan: Plan, left: Plan, counted: Mapping[WorkloadRef, ControllerTally], *, before: Cluster | None, now: Cluster
) -> Iterator[str]:
    """Yield the reasons to abort a plan, starting with a user's request and listing causes before effects.

    `left` is the part of the plan that is still wanted, and `counted` holds its pod counts.
    """
    wish = _requested_abort(plan)
    if wish is not None:
        yield wish
    rolled = None if before is None else detect_rollout(plan, before, now)
    if rolled is not None:
        yield rolled
    yield from _lost_nodes(plan, counted, now)
    yield from _lost_pods(plan, now)
    for tally in counted.values():
        if tally.misplaced > tally.may_wait:
            yield f"{tally.controller} has {format_count(tally.misplaced, 'pod')} on unplanned nodes"
    taken = None if before is None else broken_reservation(left, before, now) or why_resizes_fail(left, now)
    if taken is not None:
        yield taken


def _requested_abort(plan: Plan) -> str | None:
    return None if plan.abort is None else f"abort requested: {plan.abort or 'no reason given'}"


def _lost_nodes(plan: Plan, counted: Mapping[WorkloadRef, ControllerTally], now: Cluster) -> Iterator[str]:
    """Yield a reason for each node that still expects a pod but is gone or unusable."""
    awaited = {place.node for tally in counted.values() if not tally.settled for place in tally.missing}
    awaited |= {entry.target or "" for entry in _unbound(plan, now)}
    for name in sorted(awaited):
        node = now.nodes.get(name)
        why = "gone" if node is None else why_unusable(node)
        if why is not None:
            yield f"node {name} is {why}"


def _lost_pods(plan: Plan, now: Cluster) -> Iterator[str]:
    """Yield a reason for each bare pod that can no longer be placed, and for tied pods if no other is left."""
    lost = [why_lost(entry, now) if entry.tie else None for entry in plan.entries if not entry.disrupts]
    if all(lost) and plan.trigger != RELIEF:
        yield from filter(None, lost)
    for entry in _unbound(plan, now):
        pod = now.pods.get(entry.uid)
        if pod is None or pod.terminating or pod.ended:
            yield f"{entry}, to be placed on {entry.target}, was deleted"

"""Trim a plan after some of its pods were deleted, were scaled away or found room elsewhere.

Steps that only made room for those pods are dropped. Pods with the same controller and requests (a `PodKind`) are
interchangeable, so this module also chooses on which nodes to give up their reserved places. It also detects missing
pods, and gangs that are too small to start.

A deleted namespace's pending pods remain visible for a few seconds, so a step may still be taken for them.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from policies.plans.node_bound_pods import needs_room, why_lost
from policies.plans.pod_counts import ControllerTally, tallies
from policies.plans.reservations import (
    KindOnNode,
    PlanKinds,
    kind,
    kinds_of,
    place_for,
    place_of,
    plan_victim_uids,
)
from policies.values.cluster import Cluster, WorkloadRef
from policies.values.evictions import Refusal, Scope
from policies.values.formatting import format_count
from policies.values.grouping import grouped
from policies.values.plans import RELIEF, Headcount, Plan, PlanEntry, Quota
from policies.values.pods import Group, Pod
from policies.values.workload_kinds import traits_of

NOBODY: Final = "the pods that the plan makes room for are no longer waiting"

ABSENT: Final = "plan-absent"
"""A planned pod was deleted and not recreated, or a gang has too few pods left.

What to do: Check the Events of its owner for a quota or a webhook.
"""


@dataclass(frozen=True, slots=True, kw_only=True)
class GangNeed:
    """The number of pods that a gang needs in order to start.

    At least `least` of the `waiting` pods must be placed together. `least` is None if the minimum is unknown.
    """

    group: Group
    waiting: tuple[Pod, ...]
    least: int | None

    @property
    def why_not(self) -> str | None:
        """The reason why the gang cannot start even with unlimited room, or None."""
        if self.least is None:
            return f"belongs to {self.group}, whose minimum size is unknown"
        if self.least <= len(self.waiting):
            return None
        return f"{self.group} needs {self.least} more pods at once to start, but only {len(self.waiting)} can be placed"


def gang_needs(waiting: Iterable[Pod], cluster: Cluster) -> tuple[GangNeed, ...]:
    """Group pending pods by gang, and return how many pods each gang needs in order to start."""
    named = grouped((str(group), pod) for pod in waiting for group in pod.groups)
    if not named:
        return ()
    members = Counter[str]()
    placed = Counter[str]()
    for pod in cluster.pods.values():
        for group in pod.groups:
            if not pod.ended and not pod.terminating:
                members[str(group)] += 1
                placed[str(group)] += (pod.node or pod.nominated_node) is not None
    groups = {str(group): cluster.described(group) for pods in named.values() for group in pods[0].groups}
    return tuple(
        GangNeed(group=groups[name], waiting=pods, least=_least(groups[name], members[name], placed[name]))
        for name, pods in named.items()
    )


def _least(group: Group, members: int, placed: int) -> int | None:
    minimum = members if group.whole else group.minimum
    return None if minimum is None else max(1, minimum - placed)


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanLoss:
    """The parts of a plan that became obsolete because pods were deleted, were scaled away or found room elsewhere.

    `gone` holds the UIDs of such bare pods, `fallen` counts the pods that are no longer expected, by node and
    `PodKind`, and `dropped` lists the steps that are no longer needed. `undone` are such steps whose surge has begun.
    """

    gone: frozenset[str] = frozenset()
    fallen: Counter[KindOnNode] = field(default_factory=Counter)
    dropped: tuple[PlanEntry, ...] = ()
    undone: tuple[PlanEntry, ...] = ()


def reduce_plan(plan: Plan, loss: PlanLoss, counted: Mapping[WorkloadRef, ControllerTally]) -> Plan:
    """Return the plan without the pods and steps in `loss`.

    `counted` holds the plan's pod counts by controller.
    """
    if not (loss.gone or loss.fallen or loss.dropped):
        return plan
    out = loss.gone | {entry.uid for entry in loss.dropped}
    return replace(
        plan,
        entries=tuple(entry for entry in plan.entries if entry.uid not in out),
        quotas=tuple(_quotas(plan, loss)),
        headcounts=tuple(_headcount(headcount, loss, counted) for headcount in plan.headcounts),
    )


def _quotas(plan: Plan, loss: PlanLoss) -> Iterator[Quota]:
    """Yield the quotas without the lost pods; the victims of dropped steps stay on their nodes."""
    change = Counter[KindOnNode]()
    stay = dict[KindOnNode, Quota]()
    change.subtract(loss.fallen)
    for entry in loss.dropped:
        if entry.controller is None:
            continue
        of = kind(entry.controller, entry.requests)
        if entry.target is not None:
            change[KindOnNode(of, entry.target)] -= 1
        source = KindOnNode(of, entry.source or "")
        change[source] += 1
        stay[source] = Quota(
            controller=of.controller,
            node=source.node,
            wanted=0,
            requests=of.requests,
            host_ports=entry.host_ports,
            priority=entry.priority,
        )
    known = {place_of(quota) for quota in plan.quotas}
    for quota in (*plan.quotas, *(quota for place, quota in stay.items() if place not in known)):
        yield replace(quota, wanted=max(0, quota.wanted + change.pop(place_of(quota), 0)))


def _headcount(headcount: Headcount, loss: PlanLoss, counted: Mapping[WorkloadRef, ControllerTally]) -> Headcount:
    controller = headcount.controller
    of = kind(headcount.controller, headcount.requests)
    lost = sum(count for place, count in loss.fallen.items() if place.kind.controller == controller)
    lost = min(lost, counted[controller].excused)
    strayed = min(counted[controller].strayed, sum(count for place, count in loss.fallen.items() if place.kind == of))
    staying = sum(
        entry.target is None and entry.controller is not None and kind(entry.controller, entry.requests) == of
        for entry in loss.dropped
    )
    replicas = None if headcount.replicas is None else headcount.replicas - max(0, lost - counted[controller].strayed)
    return replace(headcount, replicas=replicas, unplaced=headcount.unplaced - staying + strayed)


def why_step_is_needless(plan: Plan, step: PlanEntry, cluster: Cluster, *, left: Plan | None = None) -> str | None:
    """Return a reason to skip a step if the pods that it makes room for are gone, or None otherwise.

    `left` is the result of `still_wanted`, if the caller already has it.
    """
    left = still_wanted(plan, cluster) if left is None else left
    if step.uid in {entry.uid for entry in left.disruptions}:
        return None
    if not any(victim_is_running(entry, cluster) for entry in left.disruptions):
        return NOBODY
    return f"no pod still needs the room that {step} would free on {step.source}"


def left_by_itself(plan: Plan, step: PlanEntry, cluster: Cluster) -> bool:
    """Return whether a step needs no eviction because its pod was scaled away."""
    if step.controller is None or victim_is_running(step, cluster):
        return False
    counted = tallies(plan, cluster).get(step.controller)
    return counted is not None and counted.grown < 0


def still_wanted(plan: Plan, cluster: Cluster) -> Plan:
    """Return the plan without its lost pods and without the steps that only made room for them.

    A pod is lost if it was deleted, was scaled away or found room elsewhere. While no pod is lost, all steps are kept,
    since a step may clear a topology domain rather than a node. After a loss, a step is kept only if it helps to make
    room on the target node of a remaining pod. A node whose pods found room early is not cleared further. Relief, and
    plans that place no pod, lose only the steps that made room for a pod that went elsewhere.
    """
    counted = tallies(plan, cluster)
    return reduce_plan(plan, find_loss(plan, cluster, counted), counted)


def find_loss(plan: Plan, cluster: Cluster, counted: Mapping[WorkloadRef, ControllerTally]) -> PlanLoss:
    """Return what has become obsolete, as `still_wanted` describes it."""
    ways = _MoveGraph(plan, cluster)
    pins = [(entry, cluster.pods.get(uid)) for uid, entry in plan.pins.items()]
    strays = {entry.uid for entry, pod in pins if pod is not None and pod.node not in {None, entry.target}}
    tied = {entry.uid: needs_room(entry, plan, cluster) for entry, _ in pins if entry.tie}
    clearing = {*ways.sources, *(step.source for step in plan.disruptions if tied and _is_surging(step, cluster))}
    for entry in (entry for entry, _ in pins if tied.get(entry.uid) is False):
        if entry.target in clearing or why_lost(entry, cluster):
            strays.add(entry.uid)
    gone = frozenset(entry.uid for entry, pod in pins if pod is None or pod.ended or entry.uid in strays)
    pinned = {
        entry.target or ""
        for uid, entry in plan.pins.items()
        if uid not in gone and tied.get(uid, cluster.pods[uid].node is None)
    }
    awaited = _awaited(counted, ways.standing)
    lost = bool(gone) or any(tally.excused for tally in counted.values())
    if not lost and not ways.standing:
        return PlanLoss()
    kept = _kept(awaited, counted, ways, pinned)
    receiving = {*pinned, *(place.node for place in kept)}
    if receiving and not lost:
        receiving |= ways.sources - _reached(plan, ways)
    fallen = awaited - kept
    spared = {place.node for place in fallen if counted[place.kind.controller].strayed}
    placed = {entry.controller for entry in plan.entries if not entry.disrupts}
    withdrawn = plan.trigger != RELIEF and (gone or any(place.kind.controller in placed for place in fallen))
    if not (spared or strays or withdrawn):
        return PlanLoss(gone=gone, fallen=fallen, dropped=_dropped(plan, counted, ways, ways.reach(receiving)))
    if plan.trigger == RELIEF or plan.entries == plan.disruptions:
        # These moves are wanted for their own sake.
        receiving |= ways.all.keys() - ways.reach(spared)
    cleared = ways.reach(receiving)
    needless = [entry for entry in plan.disruptions if entry.source not in cleared]
    dropped = tuple(entry for entry in needless if victim_is_running(entry, cluster))
    undone = tuple(entry for entry in needless if _is_surging(entry, cluster))
    return PlanLoss(gone=gone, fallen=fallen, dropped=dropped, undone=undone)


def at_stake(plan: Plan, step: PlanEntry, cluster: Cluster) -> tuple[PlanEntry, ...]:
    """Return the plan entries that decide whether a step is still worthwhile.

    These are the placements that the step makes room for, and the evictions without a target node that make room for
    the same placements. If no pod has been lost, or the step cannot be attributed to a placement, all remaining entries
    count.
    """
    loss = find_loss(plan, cluster, tallies(plan, cluster))
    if not loss.gone and not loss.fallen:
        return plan.entries
    ways = _MoveGraph(plan, cluster)
    gains = tuple(_gains(plan, loss))
    heirs = tuple(entry for entry in gains if step.source in ways.reach({entry.target or ""}))
    served = ways.reach(entry.target or "" for entry in heirs)
    losers = (entry for entry in plan.disruptions if entry.target is None)
    return (*(entry for entry in losers if not heirs or entry.source in served), *(heirs or gains))


def _gains(plan: Plan, loss: PlanLoss) -> Iterator[PlanEntry]:
    """Yield the plan's placements, except for pods that were deleted or scaled away."""
    fallen = Counter(loss.fallen)
    for entry in plan.entries:
        place = place_for(entry)
        if entry.source is not None or entry.uid in loss.gone:
            continue
        if place is not None and fallen[place] > 0:
            fallen[place] -= 1
            continue
        yield entry


def _reached(plan: Plan, ways: _MoveGraph) -> set[str]:
    """Return the target nodes of the plan's placements and of the moves that have already started.

    A step that evicts from any other node may be clearing a topology domain.
    """
    standing = {entry.uid for entry in ways.standing}
    return {entry.target for entry in plan.entries if entry.target is not None and entry.uid not in standing}


def victim_is_running(entry: PlanEntry, cluster: Cluster) -> bool:
    """Return whether a step's pod exists and has not begun to leave: it is neither ending nor detached by a surge."""
    pod = cluster.pods.get(entry.uid)
    return pod is not None and not pod.ended and not pod.terminating and not (entry.surge and pod.detached)


def _is_surging(entry: PlanEntry, cluster: Cluster) -> bool:
    pod = cluster.pods.get(entry.uid)
    return pod is not None and pod.detached is not None and not pod.terminating


# ---------------------------------------------------------------------- pods no longer expected


class _MoveGraph:
    """A graph of a plan's outstanding moves, used to find which evictions a placement depends on.

    Moves are indexed by source node, since `price` may be called 40,000 times for a plan with 200 reservations.
    """

    def __init__(self, plan: Plan, cluster: Cluster) -> None:
        self.standing = tuple(entry for entry in plan.disruptions if victim_is_running(entry, cluster))
        self.first = dict[str, int]()
        for at, entry in enumerate(self.standing):
            self.first.setdefault(entry.source or "", at)
        self.sources = {*self.first}  # the nodes that still have a victim to evict
        self.onward = grouped((entry.source or "", entry.target) for entry in self.standing if entry.target)
        self.still = Counter(entry.source or "" for entry in self.standing)
        self.all = Counter(entry.source or "" for entry in plan.disruptions)

    def reach(self, nodes: Iterable[str]) -> set[str]:
        """Return these nodes and, transitively, the targets of the moves that clear them."""
        found = set[str]()
        more = set(nodes)
        while more:
            found |= more
            more = {target for node in more for target in self.onward.get(node, ())} - found
        return found

    def price(self, node: str, cleared: set[str]) -> tuple[int, int, int, str]:
        """Return the cost of keeping a place on a node, given the nodes that are cleared anyway; lower is better.

        The cheapest node needs the fewest further evictions. Ties go to the node with the most completed evictions,
        then to the node with the earliest step.
        """
        more = self.reach({node}) - cleared
        to_come = sum(self.still[source] for source in more)
        done = sum(self.all[source] for source in more) - to_come
        return to_come, -done, min((self.first[source] for source in more if source in self.first), default=0), node


def _awaited(counted: Mapping[WorkloadRef, ControllerTally], standing: Sequence[PlanEntry]) -> Counter[KindOnNode]:
    """Count the pods still expected, by node and `PodKind`, leaving out the moves that have not started."""
    missing = Counter[KindOnNode]()
    for tally in counted.values():
        missing.update(tally.missing)
    missing.subtract(place for entry in standing if (place := place_for(entry)) is not None)
    return +missing


def _kept(
    awaited: Counter[KindOnNode],
    counted: Mapping[WorkloadRef, ControllerTally],
    ways: _MoveGraph,
    pinned: Iterable[str],
) -> Counter[KindOnNode]:
    """Return the places that are still to be filled.

    If a controller has lost replicas, the places that need the fewest evictions are kept. If its pods come in several
    sizes, it is unknown which size lost pods. The whole loss is then subtracted from each size, so that uncertainty
    never causes an eviction.
    """
    lost = {controller: tally.excused for controller, tally in counted.items()}
    kept = Counter({place: count for place, count in awaited.items() if not lost[place.kind.controller]})
    cleared = ways.reach({*pinned, *(place.node for place in kept)})
    for of in dict.fromkeys(place.kind for place in awaited if lost[place.kind.controller]):
        open_places = {place.node: count for place, count in awaited.items() if place.kind == of}
        leads = {node: ways.reach({node}) for node in open_places}
        prices = {node: ways.price(node, cleared) for node in open_places}
        for _ in range(sum(open_places.values()) - lost[of.controller]):
            best = min(prices, key=prices.__getitem__)
            kept[KindOnNode(of, best)] += 1
            open_places[best] -= 1
            fresh = leads[best] - cleared
            cleared |= fresh
            if not open_places[best]:
                del prices[best]
            if fresh:
                for node in prices:
                    if not fresh.isdisjoint(leads[node]):  # other prices are unchanged
                        prices[node] = ways.price(node, cleared)
    return kept


def _dropped(
    plan: Plan, counted: Mapping[WorkloadRef, ControllerTally], ways: _MoveGraph, cleared: set[str]
) -> tuple[PlanEntry, ...]:
    """Return the steps that no longer make room for any pod."""
    gains = [entry for entry in plan.entries if entry.source is None]
    if not gains:
        return ()
    if plan.trigger != RELIEF:
        return tuple(entry for entry in ways.standing if entry.source not in cleared)
    placed = Counter(entry.controller for entry in gains)
    left = any(
        controller is None or counted[controller].excused < count  # a bare pod that is lost ends the plan anyway
        for controller, count in placed.items()
    )
    return () if left else tuple(ways.standing)


def check_absent_pods(plan: Plan, cluster: Cluster) -> Refusal | None:
    """Refuse if a controller has fewer pods than the plan expects, or a gang has too few to start.

    The pods may appear in a moment, or never: the namespace is being deleted, a ResourceQuota forbids them, or the
    owner is gone and its watch has stalled. This check cannot tell a delay from a lasting absence. Victims and
    terminating pods do not count as absent, since they may be replaced only once they are gone (as in a StatefulSet).
    """
    ending = _ending(plan, cluster)
    # A Job that has lost a pod creates none at all during its back-off.
    resting = {
        step.controller
        for step in plan.disruptions
        if traits_of(step.controller).finishes and not victim_is_running(step, cluster)
    }
    for controller, tally in tallies(plan, cluster).items():
        count = _expected(tally) - _present(tally) - ending[controller]
        if tally.by_number and count > 0 and controller not in resting:
            text = f"{controller} has {format_count(count, 'pod')} fewer than the plan expected"
            return Refusal(ABSENT, text, Scope.WORKLOAD)
    short = next((need.why_not for need in _gangs(plan, cluster) if need.why_not is not None), None)
    return None if short is None else Refusal(ABSENT, short, Scope.WORKLOAD)


def _gangs(plan: Plan, cluster: Cluster) -> tuple[GangNeed, ...]:
    """Return the needs of the gangs that the plan makes room for, based on all their pending pods."""
    placed = (cluster.pods.get(entry.uid) for entry in plan.entries if entry.source is None)
    named = {group for pod in placed if pod is not None and pod.node is None for group in pod.groups}
    if not named:
        return ()
    waiting = (pod for pod in cluster.pods.values() if pod.node is None and not (pod.ended or pod.terminating))
    return gang_needs((pod for pod in waiting if not pod.gated and not named.isdisjoint(pod.groups)), cluster)


def job_owes_pods(tally: ControllerTally) -> bool:
    """Return whether a controller is a Job that has yet to create pods which the plan waits for."""
    is_moved_job = tally.by_number and traits_of(tally.controller).finishes
    return is_moved_job and not tally.settled and _expected(tally) > _present(tally)


def _expected(tally: ControllerTally) -> int:
    return sum(tally.wanted.values()) + tally.unplaced + min(0, tally.grown)


def _present(tally: ControllerTally) -> int:
    return sum(tally.bound.values()) + tally.pending


def _ending(plan: Plan, cluster: Cluster) -> Counter[WorkloadRef]:
    """Count each controller's victims and terminating pods, whose replacements may not exist yet."""
    known = kinds_of(plan)
    gone = plan_victim_uids(plan)
    kinds = PlanKinds.of_plan(plan)
    found = (kinds.of(pod) for pod in cluster.pods.values() if not pod.ended and (pod.terminating or pod.uid in gone))
    return Counter(of.controller for of in found if of is not None and of in known)

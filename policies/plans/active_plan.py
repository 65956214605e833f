"""Track the plan that an extender replica enforces, and update its reservations as pods and nodes change.

The slot names a plan revision. A replica enforces that revision for as long as it keeps seeing the slot renewed, and
times the renewals on its own monotonic clock. If renewals stop for too long, the plan is dropped for good.
"""

from collections.abc import Collection, Container, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Final

from policies.plans.reservations import (
    NodeReservations,
    PlanKinds,
    PlannedPodKey,
    PodKind,
    Reservation,
    move_sources,
    node_reservations,
    plan_victim_uids,
    ports_clash,
    targets_by_node,
)
from policies.values.cluster import Node, why_unusable
from policies.values.grouping import grouped
from policies.values.plans import Plan, PlanSlot
from policies.values.pods import Pod
from policies.values.resources import has_devices, total

# The holder renews every 2 s, and evicts only within 2 s of a renewal and within 6 s of ours: 6 + 2 + 2 <= 10.
SILENT_FOR: Final = 10.0
# An eviction may end up to 4 s after our Lease acknowledged the plan, so we stop acknowledging 4 s before a drop.
SURE_FOR: Final = 6.0
# By then the holder has stopped waiting for our acknowledgement; no pod should be held for an abandoned plan.
UNACKNOWLEDGED_FOR: Final = 5.0

# Every reservation counts against a pod of this priority.
_LOWEST: Final = -(2**31)


@dataclass(frozen=True, slots=True)
class SlotObservation:
    """The last observed state of the plan slot, and the monotonic time at which it was last seen renewed."""

    slot: PlanSlot
    at: float

    def again(self, slot: PlanSlot, *, now: float) -> SlotObservation:
        """Return the observation updated with a newly read slot.

        The time advances only if the slot's renewal, plan or holder has changed.
        """
        same = _renewal_key(slot) == _renewal_key(self.slot)
        return SlotObservation(slot, self.at if same else now)

    def silent(self, now: float) -> bool:
        """Return whether the slot has gone unrenewed for too long."""
        return now - self.at > SILENT_FOR

    def sure(self, now: float) -> bool:
        """Return whether the slot was renewed recently enough for this replica to acknowledge the plan.

        The plan must stay in force until any eviction that relies on the acknowledgement has ended.
        """
        return now - self.at <= SURE_FOR


@dataclass(frozen=True, slots=True)
class ObeyedPlan:
    """The plan being enforced, when it took effect, and when this replica acknowledged it (monotonic times)."""

    plan: Plan
    since: float
    told_at: float | None = None

    def told(self, now: float) -> ObeyedPlan:
        """Record when this replica's Lease first acknowledged the plan."""
        return self if self.told_at is not None else replace(self, told_at=now)

    def holds_everybody(self, now: float) -> bool:
        """Return whether every pod in scope must wait because a blocking plan is being computed.

        The hold lasts at most `block_for` from the time that this replica acknowledged the plan.
        """
        if self.plan.revision != 0:
            return False
        return (
            now < self.since + UNACKNOWLEDGED_FOR if self.told_at is None else now < self.told_at + self.plan.block_for
        )


def obey(
    before: ObeyedPlan | None, heard: SlotObservation | None, plan: Plan | None, *, dropped: Container[str], now: float
) -> ObeyedPlan | None:
    """Return the plan that this replica must enforce now, or None.

    `plan` is the plan that the slot names, if it is known. Slot and plan arrive on separate watches. The previous
    revision stays in force until both watches show the new revision. Otherwise a pod could slip through when a blocking
    plan goes from its first, empty revision to the solved one.
    """
    if heard is None or heard.silent(now) or heard.slot.plan is None or heard.slot.plan_uid in dropped:
        return None
    if plan is None or plan.uid != heard.slot.plan_uid or plan.phase.ended or plan.observing:
        return None
    current = before if before is not None and before.plan.uid == plan.uid else None
    if plan.version != heard.slot.version:
        return current
    if current is None or current.plan.version != plan.version:
        return ObeyedPlan(plan, now)
    return replace(current, plan=plan)


def _renewal_key(slot: PlanSlot) -> tuple[object, ...]:
    return slot.version, slot.renewal, slot.holder


class PlanInForce:
    """A plan's reservations, updated incrementally as its nodes and pods change. Not thread-safe.

    `promised` holds only the nodes that still expect pods. `samples` holds one pod for each `PodKind` seen, and
    `repelling` holds the kinds that have required anti-affinity. The `pods` argument takes all pods, bound or not.
    """

    def __init__(self, plan: Plan, nodes: Mapping[str, Node], pods: Iterable[Pod] = ()) -> None:
        self.plan = plan
        self.leaving = plan_victim_uids(plan)
        self.promised: dict[str, NodeReservations] = {}
        self.samples: dict[PlannedPodKey, Pod] = {}
        self.repelling: set[PlannedPodKey] = set()
        self._shares = targets_by_node(plan)
        self._victims = grouped((entry.source or "", entry.uid) for entry in plan.disruptions)
        self.sources = move_sources(plan)
        self._awaited: dict[PlannedPodKey, dict[str, int]] = {
            promise.reservation_key: {} for share in self._shares.values() for promise in share.promises
        }
        self._kinds = PlanKinds.of_plan(plan)
        self._nodes = {name: nodes[name] for name in self._shares if name in nodes}
        self._standing: dict[str, dict[str, Pod]] = {name: {} for name in self._shares}
        self._waiting: dict[str, dict[str, Pod]] = {name: {} for name in self._shares}
        makers = {
            reservation_key.controller.name for reservation_key in self._awaited if isinstance(reservation_key, PodKind)
        }
        for pod in pods:
            # Nearly all of 150,000 pods are irrelevant to the plan; skip them with a name lookup.
            if pod.node in self._standing or pod.owner is None or pod.owner.name in makers or pod.nominated_node:
                self._enter(pod)
        for name in self._shares:
            self._recompute(name)

    @property
    def nodes(self) -> Collection[str]:
        """The nodes on which the plan wants pods, whether or not they have arrived."""
        return self._shares.keys()

    def reservation_key(self, pod: Pod) -> PlannedPodKey | None:
        """Return the key under which the plan knows a pod (its `PodKind` or UID), or None."""
        reservation_key = pod.uid if pod.owner is None or pod.uid in self._awaited else self._kinds.of(pod)
        return reservation_key if reservation_key in self._awaited else None

    def places(self, pod: Pod) -> Mapping[str, int]:
        """Return how many pods of the same `PodKind` each node still expects; empty for an unplanned pod."""
        reservation_key = self.reservation_key(pod)
        return {} if reservation_key is None else self._awaited[reservation_key]

    def takes(self, pod: Pod, name: str) -> bool:
        """Return whether a reserved node has room for a pod now, while its victims may still be running."""
        node = self._nodes.get(name)
        if node is None or why_unusable(node) is not None:
            return False
        standing = map(self._standing[name].get, self._victims.get(name, ()))
        victims = [victim for victim in standing if victim is not None and not victim.ended]
        ports_in_use = (port for victim in victims for port in victim.constraints.host_ports)
        if ports_clash(pod.constraints.host_ports, ports_in_use):
            return False
        requests = pod.requests.without(self.plan.ignored_resources)
        if any(has_devices(promise.requests) for promise in self.promised[name].promises):
            # An extended resource that the node does not list is served by DRA.
            served = [resource for resource in requests.amounts if "/" in resource and not node.allocatable[resource]]
            if (pod.devices or served) and any(victim.devices for victim in victims):
                return False
            requests = requests.without(served)
        return not requests.lacking(self.promised[name].free - total(victim.requests for victim in victims))

    def change(self, before: Pod | None, after: Pod | None) -> bool:
        """Update the reservations for a pod event, and return whether a refused pod might pass now."""
        touched = self._touched(before) | self._touched(after)
        for name in touched:
            for uid in {pod.uid for pod in (before, after) if pod is not None}:
                self._standing[name].pop(uid, None)
                self._waiting[name].pop(uid, None)
        if after is not None:
            self._enter(after)
        if not touched or _same_capacity_use(before, after):
            return False
        gone = before is not None and before.uid in self.leaving and (after is None or after.ended)
        return True in {self._recompute(name) for name in touched} or gone

    def node(self, name: str, node: Node | None) -> bool:
        """Update the reservations for a node event, and return whether a refused pod might pass now.

        `node` is None if the node was deleted.
        """
        if name not in self._shares:
            return False
        before = self._nodes.get(name)
        if node is None:
            self._nodes.pop(name, None)
        else:
            self._nodes[name] = node
        back = node is not None and why_unusable(node) is None and (before is None or why_unusable(before) is not None)
        return self._recompute(name) or back

    def _touched(self, pod: Pod | None) -> set[str]:
        names = () if pod is None else (pod.node, pod.nominated_node)
        return {name for name in names if name is not None and name in self._shares}

    def _enter(self, pod: Pod) -> None:
        if pod.node in self._standing:
            self._standing[pod.node][pod.uid] = pod
        elif pod.node is None and pod.nominated_node in self._waiting and not pod.ended:
            self._waiting[pod.nominated_node][pod.uid] = pod
        reservation_key = self.reservation_key(pod)
        if reservation_key is not None and self.samples.setdefault(reservation_key, pod).constraints.anti_affinity:
            self.repelling.add(reservation_key)

    def _recompute(self, name: str) -> bool:
        share = self._shares[name]
        before = self.promised.get(name)
        now = node_reservations(share, self._nodes.get(name), self._standing[name], leaving=self.leaving)
        now = replace(now, nominated=tuple(self._unpromised(name, now.promises)))
        for promise in share.promises:
            self._awaited[promise.reservation_key].pop(name, None)
        for promise in now.promises:
            self._awaited[promise.reservation_key][name] = promise.count
        if now.promises:
            self.promised[name] = now
        else:
            self.promised.pop(name, None)
        return _eased(before, self.promised.get(name))

    def _unpromised(self, name: str, promises: Iterable[Reservation]) -> Iterator[Pod]:
        """Yield a node's nominated pods, except those already counted in a reservation."""
        left = {promise.reservation_key: promise.count for promise in promises}
        for pod in self._waiting[name].values():
            reservation_key = self.reservation_key(pod)
            if reservation_key is not None and left.get(reservation_key, 0) > 0:
                left[reservation_key] -= 1
            else:
                yield pod


def _eased(before: NodeReservations | None, after: NodeReservations | None) -> bool:
    """Return whether a node gained unreserved capacity or planned places, or a reservation on it ended."""
    if before is None or after is None:
        return before is not after
    places = {promise.reservation_key: promise.count for promise in before.promises}
    if any(promise.count > places.get(promise.reservation_key, 0) for promise in after.promises):
        return True
    if places.keys() - {promise.reservation_key for promise in after.promises}:
        return True  # pods that waited for the last place of this kind may now go anywhere
    left = before.room(_LOWEST).left
    return any(amount > left.get(name, amount) for name, amount in after.room(_LOWEST).left.items())


def _same_capacity_use(before: Pod | None, after: Pod | None) -> bool:
    """Return whether a pod update leaves capacity unchanged, as most kubelet status updates do."""
    return before is not None and after is not None and _capacity_key(before) == _capacity_key(after)


def _capacity_key(pod: Pod) -> tuple[object, ...]:
    return pod.node, pod.nominated_node, pod.owner, pod.requests, pod.terminating, pod.ended, pod.priority

"""A plan's quotas and reservations, and the capacity they leave to unplanned pods.

The number of pods still expected is always computed as wanted minus bound: a counter would diverge across replicas and
restarts. The capacity left on a node is

    room(priority) = allocatable - pods that stay - pods nominated here - reservations

The plan's victims count as gone while they still run, because their capacity is reserved. Reservations and nominations
count only against pods of equal or lower priority. Claims are subtracted separately.

A place stays reserved until the plan ends, even if its pod found room elsewhere. An extra pod that appears without
scaling may take a planned pod's place, and two gangs of one controller may take each other's. The plan then ends or
times out. If a planned pod binds and then dies, the plan waits for its replacement.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Final, NamedTuple

from policies.feasibility.node_filters import host_ports_conflict
from policies.values.cluster import Node, WorkloadRef
from policies.values.plans import Headcount, Plan, PlanEntry, Quota
from policies.values.pods import HostPort, Pod
from policies.values.resources import NOTHING, Resources, as_declared, devices_in, has_devices, total


class PodKind(NamedTuple):
    """Pods that a plan treats as interchangeable: same controller, equal requests (zero amounts omitted).

    DRA devices are left out, since the extender does not count them.
    """

    controller: WorkloadRef
    requests: Resources


class KindOnNode(NamedTuple):
    """A place in a plan, identified by a node and a kind of interchangeable pods."""

    kind: PodKind
    node: str


def kind_of(pod: Pod) -> PodKind | None:
    """Return a pod's `PodKind`; None for a bare pod, which is identified by its UID."""
    if pod.owner is None:
        return None
    return kind(WorkloadRef(pod.owner.kind, pod.namespace, pod.owner.name), pod.requests)


def kind(controller: WorkloadRef, requests: Resources) -> PodKind:
    return PodKind(controller, as_declared(requests))


class PlanKinds:
    """Classifies pods by the kinds (controller and requests) that a plan counts.

    If a replacement's size is uncertain, the plan reserves the most that it may request. Such a kind is `covering`: it
    also includes its controller's smaller pods, unless the plan has a kind of exactly their size.
    """

    def __init__(self, kinds: Iterable[PodKind], covering: Iterable[PodKind] = ()) -> None:
        self._known = frozenset(kinds)
        self._by_controller: dict[WorkloadRef, list[PodKind]] = {known.controller: [] for known in self._known}
        for pod_kind in sorted(covering, key=lambda pod_kind: sorted(pod_kind.requests.amounts.items())):
            self._by_controller[pod_kind.controller].append(pod_kind)

    @staticmethod
    def of_plan(plan: Plan) -> PlanKinds:
        """Collect every `PodKind` that a plan mentions."""
        counted: tuple[Headcount | Quota | PlanEntry, ...] = (*plan.headcounts, *plan.quotas, *plan.entries)
        sizes = {(part.controller, part.requests) for part in counted}
        return PlanKinds(
            (kind(controller, requests) for controller, requests in sizes if controller is not None),
            (kind(headcount.controller, headcount.requests) for headcount in plan.headcounts if headcount.or_smaller),
        )

    def of(self, pod: Pod) -> PodKind | None:
        """Return the `PodKind` under which the plan counts a pod, or None if its controller is not in the plan."""
        if pod.owner is None:
            return None
        controller = WorkloadRef(pod.owner.kind, pod.namespace, pod.owner.name)
        return self._covering(kind(controller, pod.requests)) if controller in self._by_controller else None

    def among(self, pods: Iterable[Pod]) -> list[tuple[Pod, PodKind]]:
        """Return the pods of the plan's controllers, each with the `PodKind` that it counts as."""
        # Names are compared first, which skips most pods quickly.
        names = {controller.name for controller in self._by_controller}
        likely = [pod for pod in pods if pod.owner is not None and pod.owner.name in names]
        return [(pod, of) for pod in likely if (of := self.of(pod)) is not None]

    def _covering(self, own: PodKind) -> PodKind:
        covering = self._by_controller[own.controller]
        if not covering or own in self._known:
            return own
        return next((pod_kind for pod_kind in covering if not own.requests.lacking(pod_kind.requests)), own)


def with_current_devices(plan: Plan, pods: Iterable[Pod]) -> Plan:
    """Return a plan whose DRA devices have the names that its pods have now. Other pods' claims change those."""
    if not any(has_devices(entry.requests) for entry in plan.entries):
        return plan
    kinds = PlanKinds.of_plan(plan)
    counted = [pod for pod in pods if has_devices(pod.requests)]
    samples: dict[PodKind | str, Pod] = {key: pod for pod in counted for key in (pod.uid, kinds.of(pod)) if key}

    def renamed(part: PlanEntry | Quota, uid: str = "") -> Resources:
        pod = samples.get(uid if part.controller is None else kind(part.controller, part.requests))
        return part.requests if pod is None else as_declared(part.requests) + devices_in(pod.requests)

    return replace(
        plan,
        entries=tuple(replace(entry, requests=renamed(entry, entry.uid)) for entry in plan.entries),
        quotas=tuple(replace(quota, requests=renamed(quota)) for quota in plan.quotas),
    )


def place_of(quota: Quota) -> KindOnNode:
    return KindOnNode(kind(quota.controller, quota.requests), quota.node)


def place_for(entry: PlanEntry) -> KindOnNode | None:
    """Return an entry's `PodKind` and target node; None for a bare pod or an entry without a target."""
    if entry.controller is None or entry.target is None:
        return None
    return KindOnNode(kind(entry.controller, entry.requests), entry.target)


def kinds_of(plan: Plan) -> frozenset[PodKind]:
    return frozenset(kind(headcount.controller, headcount.requests) for headcount in plan.headcounts)


def plan_victim_uids(plan: Plan) -> frozenset[str]:
    """Return the UIDs of the plan's victims, whether or not they have been evicted yet."""
    return frozenset(entry.uid for entry in plan.disruptions)


def move_sources(plan: Plan) -> Mapping[PodKind, set[str | None]]:
    """Return the nodes that the plan moves pods off, by their `PodKind`."""
    found: dict[PodKind, set[str | None]] = {}
    for entry in plan.disruptions:
        if (place := place_for(entry)) is not None:
            found.setdefault(place.kind, set()).add(entry.source)
    return found


def live(pod: Pod) -> bool:
    return pod.node is not None and not pod.ended and not pod.terminating


def wanted_counts(plan: Plan) -> Mapping[KindOnNode, int]:
    """Return how many live pods of each `PodKind` the plan wants on each node."""
    counts: Counter[KindOnNode] = Counter()
    for quota in plan.quotas:
        counts[place_of(quota)] += quota.wanted
    return counts


def bound_counts(plan: Plan, pods: Iterable[Pod]) -> Mapping[KindOnNode, int]:
    """Count the live pods for each node and `PodKind` in the plan, excluding the plan's victims."""
    gone = plan_victim_uids(plan)
    counts = dict.fromkeys(map(place_of, plan.quotas), 0)
    for pod, found in PlanKinds.of_plan(plan).among(pods):
        if pod.node is None or pod.uid in gone or not live(pod):
            continue
        if (place := KindOnNode(found, pod.node)) in counts:
            counts[place] += 1
    return counts


def remaining_counts(plan: Plan, pods: Iterable[Pod]) -> Mapping[KindOnNode, int]:
    """Return the number of pods still expected for each node and `PodKind` in the plan, at least 0."""
    present = bound_counts(plan, pods)
    return {place: max(0, count - present[place]) for place, count in wanted_counts(plan).items()}


def terminating_predecessors(plan: Plan, pods: Iterable[Pod], *, left: Mapping[KindOnNode, int]) -> tuple[Pod, ...]:
    """Return the terminating pods whose capacity will pass to a planned pod of the same `PodKind` and node.

    `left` is the result of `remaining_counts`.
    """
    awaited = {place for place, count in left.items() if count > 0}
    kinds = PlanKinds.of_plan(plan)
    gone = plan_victim_uids(plan)
    ending = (pod for pod in pods if pod.terminating and not pod.ended and pod.uid not in gone)
    return tuple(
        pod
        for pod in ending
        if pod.node is not None and (of := kinds.of(pod)) is not None and KindOnNode(of, pod.node) in awaited
    )


def unbound_pins(plan: Plan, pods: Iterable[Pod]) -> Mapping[str, PlanEntry]:
    """Return the entries of planned bare pods that are not bound yet, by UID.

    A pod missing from `pods` counts as unbound, since the list may be stale.
    """
    pins = plan.pins
    settled = {pod.uid for pod in pods if pod.uid in pins and pod.node is not None}
    return {uid: entry for uid, entry in pins.items() if uid not in settled}


type Amounts = Mapping[str, int]
# How a plan identifies pods: by kind, or by UID for a bare pod.
type PlannedPodKey = PodKind | str
NO_AMOUNTS: Final[Amounts] = {}


@dataclass(frozen=True, slots=True, kw_only=True)
class Reservation:
    """Capacity reserved on a node for `count` pods with these requests each."""

    reservation_key: PlannedPodKey
    count: int
    priority: int
    requests: Resources = NOTHING
    host_ports: tuple[HostPort, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class NodeTargets:
    """The pods a plan wants on one node, including those already there: counts by `PodKind`, bare pods by UID."""

    quotas: tuple[Reservation, ...] = ()
    pins: tuple[Reservation, ...] = ()
    kinds: PlanKinds | None = field(default=None, compare=False, repr=False)  # of the whole plan

    @property
    def promises(self) -> tuple[Reservation, ...]:
        """All reservations, filled or not."""
        return *self.quotas, *self.pins


@dataclass(frozen=True, slots=True)
class UnreservedCapacity:
    """The capacity a node has left for pods of one priority; lists only resources that have a reservation.

    `beside_devices` is set while DRA devices are reserved, and has what the node has free without DRA.
    """

    left: Amounts
    host_ports: tuple[HostPort, ...] = ()
    beside_devices: Resources | None = None

    def closed_to(self, pod: Pod, *, claimed: Amounts = NO_AMOUNTS, freed: Amounts = NO_AMOUNTS) -> bool:
        """Return whether the pod would use reserved capacity or a reserved host port.

        `claimed` is what other pods have claimed, `freed` what the victims of a preemption would release.
        """
        left = self.left
        wants = pod.requests.amounts
        if self.beside_devices is not None and _may_take_devices(pod, self.beside_devices):
            return True
        for name, room in left.items():
            amount = wants.get(name)
            if amount and amount > room - claimed.get(name, 0) + freed.get(name, 0):
                return True
        return bool(self.host_ports) and ports_clash(pod.constraints.host_ports, self.host_ports)


def _may_take_devices(pod: Pod, free: Resources) -> bool:
    """Return whether a pod has claims, or asks for an extended resource that only DRA could give it on a node."""
    return bool(pod.devices) or any("/" in name and free[name] <= 0 for name in as_declared(pod.requests).amounts)


@dataclass(frozen=True, slots=True, kw_only=True)
class NodeReservations:
    """A node's free capacity once the plan's victims are gone, and its unfilled reservations."""

    free: Resources = NOTHING
    promises: tuple[Reservation, ...] = ()
    nominated: tuple[Pod, ...] = ()
    _rooms: dict[int, UnreservedCapacity] = field(default_factory=dict, init=False, repr=False, compare=False)

    def room(self, priority: int) -> UnreservedCapacity:
        """Return the node's unreserved capacity for pods of the given priority."""
        room = self._rooms.get(priority)
        if room is None:
            room = self._rooms[priority] = self._room(priority)
        return room

    def outranks(self, priority: int) -> bool:
        return any(promise.priority > priority for promise in self.promises)

    def _room(self, priority: int) -> UnreservedCapacity:
        promises = [promise for promise in self.promises if promise.priority >= priority]
        promised = total(scale_requests(promise.requests, promise.count) for promise in promises)
        waiting = total(pod.requests for pod in self.nominated if pod.priority >= priority)
        left = {
            name: self.free[name] - amount - waiting[name] for name, amount in promised.amounts.items() if amount > 0
        }
        ports = tuple(port for promise in promises for port in promise.host_ports)
        return UnreservedCapacity(left, ports, self.free if has_devices(promised) else None)


def scale_requests(requests: Resources, count: int) -> Resources:
    return Resources({name: amount * count for name, amount in requests.amounts.items()})


def ports_clash(mine: Iterable[HostPort], theirs: Iterable[HostPort]) -> bool:
    others = tuple(theirs)
    return any(host_ports_conflict(port, other) for port in mine for other in others)


def targets_by_node(plan: Plan) -> Mapping[str, NodeTargets]:
    """Return the pods that the plan wants on each node, by node name."""
    counts = wanted_counts(plan)
    ignored = plan.ignored_resources
    found = dict[str, NodeTargets]()
    empty = NodeTargets(kinds=PlanKinds.of_plan(plan))
    for place, quota in {place_of(quota): quota for quota in plan.quotas}.items():
        share = found.get(place.node, empty)
        found[place.node] = replace(share, quotas=(*share.quotas, _of_kind(place.kind, counts[place], quota, ignored)))
    for uid, entry in plan.pins.items():
        share = found.get(entry.target or "", empty)
        found[entry.target or ""] = replace(share, pins=(*share.pins, _of_pod(uid, entry, ignored)))
    return found


def _of_kind(kind: PodKind, count: int, quota: Quota, ignored: frozenset[str]) -> Reservation:
    requests = (kind.requests + devices_in(quota.requests)).without(ignored)
    return Reservation(
        reservation_key=kind, count=count, priority=quota.priority, requests=requests, host_ports=quota.host_ports
    )


def _of_pod(uid: str, entry: PlanEntry, ignored: frozenset[str]) -> Reservation:
    requests = entry.requests.without(ignored)
    return Reservation(
        reservation_key=uid, count=1, priority=entry.priority, requests=requests, host_ports=entry.host_ports
    )


def node_reservations(
    share: NodeTargets,
    node: Node | None,
    pods: Mapping[str, Pod],
    *,
    leaving: frozenset[str],
) -> NodeReservations:
    """Return a node's reservations, given its bound pods by UID (`pods`).

    An unknown node has no capacity.
    """
    staying = {uid: pod for uid, pod in pods.items() if uid not in leaving and not pod.ended}
    room = NOTHING if node is None else node.allocatable
    promises = (*_quotas_left(share, staying), *(pin for pin in share.pins if pin.reservation_key not in pods))
    return NodeReservations(
        free=room - total(pod.requests for pod in staying.values()),
        promises=promises,
    )


def _quotas_left(share: NodeTargets, staying: Mapping[str, Pod]) -> Iterator[Reservation]:
    kinds = share.kinds or PlanKinds(
        quota.reservation_key for quota in share.quotas if isinstance(quota.reservation_key, PodKind)
    )
    present: Counter[PlannedPodKey | None] = Counter(kinds.of(pod) for pod in staying.values() if live(pod))
    for quota in share.quotas:
        left = quota.count - present[quota.reservation_key]
        if left > 0:
            yield replace(quota, count=left)

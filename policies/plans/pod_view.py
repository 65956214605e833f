"""How the active plan affects one pod: where it should go, whether it must wait, and which nodes it may not use.

To fit 150,000 pods into memory, the extender tracks neither topology spread nor volumes. A planned node that
kube-scheduler rejects for one of these looks like one that its sample lacks, so the pod is woken again and again until
the plan times out.

Holding pods is costly, because kube-scheduler retries refused pods at every bind. In one run on 20 nodes, 50 of them
raised its CPU use from 3% to 19%, and the p99 of other binds from 23 to 89 ms. That is why `plan.maxHeld` is 50, and
why only reservations are held by default.
"""

from collections import Counter
from collections.abc import Collection, Container, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final

from policies.eviction.verdict.platforms import other_platforms
from policies.feasibility.occupancy import term_matches_pod
from policies.model.policy import Policy
from policies.plans.active_plan import PlanInForce
from policies.plans.claims import Claims, PlacementClaim, claim_place, claim_room
from policies.plans.reservations import NO_AMOUNTS, Amounts, KindOnNode, PlannedPodKey, PodKind
from policies.values import cluster
from policies.values.cluster import Cluster, Node, is_closed
from policies.values.plans import Plan
from policies.values.pods import Pod
from policies.values.resources import Resources, total

# The extender does not watch namespace labels, so a term that selects by them may match any pod.
_UNKNOWN: Final = Cluster(now=0.0, unreadable={cluster.NAMESPACES: "not watched"})

# A leader renews its Lease every 2 to 5 s; another replica takes over after 15 s without a renewal.
LEADER_SILENT_FOR: Final = 15.0

# kube-scheduler may stop searching once it has this many feasible nodes, but never sooner.
_LEAST_SAMPLE: Final = 100


def barred_by_anti_affinity(
    pod: Pod, names: Collection[str], force: PlanInForce, nodes: Mapping[str, Node]
) -> list[str]:
    """Return the nodes where the pod would block a planned pod of equal or higher priority by anti-affinity.

    Required anti-affinity counts in both directions; required affinity blocks no pod. A pod can also block another by
    changing a spread constraint's skew. That is not checked, and the plan then times out. `nodes` may change
    concurrently.
    """
    if not pod.constraints.anti_affinity and not force.repelling:
        return []  # nearly always
    closed = set[str]()
    for key, values in _domains(pod, force, nodes).items():
        # Iterate over the few topology keys, not all labels of thousands of nodes.
        closed.update(
            [name for name in names if (node := nodes.get(name)) is not None and node.labels.get(key) in values]
        )
    return [name for name in names if name in closed] if closed else []


def _domains(pod: Pod, force: PlanInForce, nodes: Mapping[str, Node]) -> Mapping[str, set[str]]:
    """Return the topology domains in which the pod would block a planned pod, as label values by key."""
    keys: dict[PlannedPodKey, tuple[str, ...]] = {}  # cached per kind, across all nodes that expect it
    domains: dict[str, set[str]] = {}
    for name, reserve in force.promised.items():
        node = nodes.get(name)
        for promise in reserve.promises:
            sample = force.samples.get(promise.reservation_key)
            if node is None or sample is None or promise.priority < pod.priority:
                continue
            if promise.reservation_key not in keys:
                keys[promise.reservation_key] = tuple(_keys(pod, sample))
            for key in keys[promise.reservation_key]:
                if key in node.labels:
                    domains.setdefault(key, set()).add(node.labels[key])
    return domains


def _keys(pod: Pod, planned: Pod) -> Iterator[str]:
    """Yield the topology keys whose domains the two pods cannot share."""
    for mine, other in ((pod, planned), (planned, pod)):
        for term in mine.constraints.anti_affinity:
            if term_matches_pod(term, other, _UNKNOWN, unknown=True):
                yield term.topology_key


def is_held(plan: Plan, *, everybody: bool, already: bool, free_places: int) -> bool:
    """Return whether an unplanned pod has to wait until the plan is over.

    Every pod is held while a blocking plan is computed. `hold: all` holds the pods that are held `already`, and new
    ones while `plan.maxHeld` leaves `free_places`.
    """
    if everybody:
        return True
    return plan.hold == "all" and plan.revision != 0 and (already or free_places > 0)


def plan_may_come(policy: Policy, *, leader_silent_for: float) -> bool:
    """Return whether a pending pod could get a plan: plans are triggered and enforced, and a leader is alive."""
    comes = policy.carries_out_plans and policy.plan.trigger != "off"
    return comes and leader_silent_for <= LEADER_SILENT_FOR


@dataclass(frozen=True, slots=True, kw_only=True)
class PodPlanView:
    """One pod's view of the active plan.

    `awaited` counts, by node, the unfilled places that the plan reserves for pods of the same `PodKind`. `open` counts
    only the places that no other pod has claimed. `rivals` is the number of other pods that are already waiting for
    these places. `held` means that the pod has to wait.
    """

    pod: Pod
    force: PlanInForce
    claims: Claims
    nodes: Mapping[str, Node] = field(default_factory=dict)
    reservation_key: PlannedPodKey | None = None
    awaited: Mapping[str, int] = field(default_factory=dict)
    open: Mapping[str, int] = field(default_factory=dict)
    held: bool = False
    rivals: int = 0

    @property
    def plan(self) -> Plan:
        return self.force.plan

    @property
    def planned(self) -> bool:
        """Whether the plan has an unclaimed place for this pod."""
        return bool(self.open)

    @property
    def kind(self) -> PodKind | None:
        """The pod's controller and requests, or None if the pod is unplanned or has no controller."""
        return self.reservation_key if self.planned and isinstance(self.reservation_key, PodKind) else None

    @property
    def spare(self) -> bool:
        """Whether the pod is surplus, because enough pods of its `PodKind` already wait for the planned places.

        A surplus pod may use any unreserved capacity.
        """
        return self.planned and self.rivals >= sum(self.open.values())

    @property
    def is_replacement(self) -> bool:
        """Whether the pod is taken for the replacement of one that the plan moves."""
        moved = self.kind in self.force.sources and not self.spare
        return moved and all(entry.uid != self.pod.uid for entry in self.plan.entries)

    def no_way_back(self, offered: Iterable[str]) -> list[str]:
        """Return the nodes that a replacement may not use instead of its planned one.

        These are its source, closed nodes, and those of a platform that was not checked for it.
        """
        if self.kind is None or not self.is_replacement:
            return []
        sources = self.force.sources[self.kind]
        nodes = self.nodes
        names = [*offered]
        barred = {*sources, *other_platforms(names, nodes, checked=(*sources, *self.awaited))}
        return [name for name in names if name in barred or ((node := nodes.get(name)) and is_closed(node))]

    def destination(self, offered: Container[str]) -> str | None:
        """Return the node that a planned pod should go to; None if kube-scheduler offers none of its planned nodes.

        A node that the pod has claimed or is nominated to comes first, so that repeated calls agree. Next comes the
        target of the first surge that lacks its replacement, since later ones check that theirs is free. Last comes the
        node that expects the most pods, which spreads out concurrent requests.
        """
        among = [name for name in self.open if name in offered]
        claim = self.claims.of(self.pod.uid)
        claimed = None if claim is None or claim.place is None else claim.place.node
        for name in (claimed, self.pod.nominated_node):
            if name in among:
                return name
        in_turn = self._next_target(among) if len(among) > 1 else None
        return in_turn or min(among, key=lambda name: (-self.open[name], name), default=None)

    def _next_target(self, among: Collection[str]) -> str | None:
        if self.kind is None or not self.is_replacement:
            return None
        own = [
            entry for entry in self.plan.entries if entry.controller == self.kind.controller and entry.target in among
        ]
        later = Counter(entry.target for entry in own)
        for entry in own:
            later[entry.target] -= 1
            if entry.surge and self.open[entry.target or ""] > later[entry.target]:
                return entry.target
        return None

    def left_out(self, offered: int) -> str | None:
        """Return a planned node that has room for the pod but that kube-scheduler may have skipped while sampling.

        `offered` is the number of nodes in the request, none of them planned. If that is too few to be a sample,
        kube-scheduler checked the planned nodes and rejected them, and the result is None.
        """
        if offered < _LEAST_SAMPLE:
            return None
        return next((name for name in self.open if self.force.takes(self.pod, name)), None)

    def closed(self, offered: Container[str]) -> list[str]:
        """Return the nodes in kube-scheduler's request on which the pod would use reserved capacity."""
        return [name for name in self.force.promised if name in offered and self.closes(name)]

    def closes(self, node: str, *, victims: Iterable[Pod] = ()) -> bool:
        """Return whether the pod would use reserved capacity on a node, even with these victims gone.

        The result is also True if another pod of the same `PodKind` has claimed the place on that node, since both pods
        would count against the plan's quota.
        """
        reserve = self.force.promised.get(node)
        if reserve is None or node in self.awaited:
            return reserve is not None
        room = reserve.room(self.pod.priority)
        freed = self._freed(victims, node)
        return room.closed_to(self.pod, claimed=self.claims.on(node), freed=freed)

    def kept_by_claims(self, closed: Iterable[str]) -> list[str]:
        """Return the nodes in `closed` that the pod could use if other pods had not claimed them.

        For a planned pod, these include the planned nodes where other pods have claimed all its places, even if
        kube-scheduler did not offer those nodes.
        """
        taken = [name for name in self.awaited if name not in self.open] if self.planned and not self.spare else []
        reserves = ((name, self.force.promised[name]) for name in closed if name not in taken)
        return taken + [
            name
            for name, reserve in reserves
            if name in self.awaited
            or not reserve.room(self.pod.priority).closed_to(self.pod, freed=self._own_nomination(name))
        ]

    def barred(self, offered: Collection[str]) -> list[str]:
        """Return the nodes in kube-scheduler's request where the pod would block a planned pod by anti-affinity."""
        return barred_by_anti_affinity(self.pod, offered, self.force, self.nodes)

    def claim(self, passed: Container[str], *, now: float) -> PlacementClaim | None:
        """Return the claim that results from approving these nodes for the pod; `now` is a monotonic time."""
        node = self.destination(passed)
        key = self.reservation_key
        if node is not None:
            # A bare pod needs no claim: no other pod can take its place.
            return claim_place(self.pod, KindOnNode(key, node), now=now) if isinstance(key, PodKind) else None
        # Include nodes whose reservations are filled: the pod filling one may be gone before this one is seen bound.
        nodes = [name for name in self.force.nodes if name in passed and not self._counts(name)]
        return claim_room(self.pod, nodes, now=now) if nodes else None

    def _freed(self, victims: Iterable[Pod], node: str) -> Amounts:
        """Return the extra capacity that the pod may use on a node: the requests of `victims`, plus its own claim.

        The plan's victims are skipped because they already count as gone. A nominated pod that also has a claim was
        subtracted twice, so its requests are added back once.
        """
        own = self.claims.own(self.pod.uid, node)
        if not victims and not self.force.promised[node].nominated:
            return own  # nearly always, and for each reserved node of a filter call
        more = [pod.requests for pod in victims if pod.uid not in self.force.leaving]
        more += [pod.requests for pod in self.force.promised[node].nominated if self._counts_twice(pod, node)]
        return total([*more, Resources(own)]).amounts if more else own

    def _counts_twice(self, nominated: Pod, node: str) -> bool:
        """Return whether a nominated pod is this pod, or also has a claim on the node."""
        if nominated.uid == self.pod.uid:
            return True
        return nominated.priority >= self.pod.priority and bool(self.claims.own(nominated.uid, node))

    def _counts(self, node: str) -> bool:
        """Return whether the pod's nomination to a node already holds its capacity there, so no claim is needed."""
        reserve = self.force.promised.get(node)
        if reserve is None or not reserve.nominated:
            return False
        return bool(self._own_nomination(node)) and not reserve.outranks(self.pod.priority)

    def _own_nomination(self, node: str) -> Amounts:
        """Return the pod's requests if the watch last showed it nominated to this node."""
        for pod in self.force.promised[node].nominated:
            if pod.uid == self.pod.uid:
                return pod.requests.amounts
        return NO_AMOUNTS


def pod_plan_view(
    pod: Pod, force: PlanInForce, claims: Claims, *, nodes: Mapping[str, Node], held: bool = False
) -> PodPlanView:
    """Build a pod's current view of the plan."""
    reservation_key = force.reservation_key(pod)
    awaited = force.places(pod)
    left = {node: count - _taken(reservation_key, node, claims, beside=pod.uid) for node, count in awaited.items()}
    unclaimed = {node: count for node, count in left.items() if count > 0}
    return PodPlanView(
        pod=pod,
        force=force,
        claims=claims,
        nodes=nodes,
        reservation_key=reservation_key,
        awaited=awaited,
        open=unclaimed,
        held=held and not unclaimed,
    )


def _taken(reservation_key: PlannedPodKey | None, node: str, claims: Claims, *, beside: str) -> int:
    return claims.taken(KindOnNode(reservation_key, node), beside=beside) if isinstance(reservation_key, PodKind) else 0

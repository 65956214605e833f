"""Kubernetes' scheduling constraints and the policy's disruption limits, translated for the solver.

The solver calls a pod that it may place or move an item, and a node a site. Constraints that involve only nodes and
immovable pods determine each item's eligible sites. Constraints between items (host ports, affinity, anti-affinity and
topology spread) are passed to the solver, as are the disruption budgets.
"""

import math
from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import compress
from typing import Final, NamedTuple

import numpy as np

from descheduler.plans.problem.eviction_budgets import OutrightBudgets, without_members
from descheduler.plans.problem.items import ProblemLayout, ResourceDemand
from descheduler.solver.problem import Budget, Domains, HostPortConflict, PodAffinity, PodAntiAffinity, Spread
from policies.eviction.checks import history, max_in_flight
from policies.eviction.checks.checkpoints import evictions_left, moves_as_job, moves_with_siblings
from policies.eviction.checks.limits import allowances, exempt_from_pdb, limit_key_of
from policies.eviction.checks.surge import find_obstacle
from policies.eviction.verdict.intents import PLACE_PENDING, Intent
from policies.eviction.verdict.nodes import allowed_nodes
from policies.feasibility.node_filters import ALL_ADDRESSES, HOST_PORTS, NODE_AFFINITY, NODE_FEATURES, TAINTS, USABLE
from policies.feasibility.occupancy import Mask, Occupancy, PodIndex, term_matches_pod
from policies.feasibility.pod_filters import ANTI_AFFINITY, CSI_DRIVERS, VOLUMES, eligible_nodes
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Candidate
from policies.values.grouping import grouped
from policies.values.plans import RULE
from policies.values.pods import HostPort, Pod, PodTerm, SpreadConstraint
from policies.values.workload_kinds import traits_of

_NODE_PREDICATES: Final = (USABLE, NODE_AFFINITY, NODE_FEATURES, TAINTS, VOLUMES, CSI_DRIVERS)
_FIXED_POD_PREDICATES: Final = (HOST_PORTS, ANTI_AFFINITY)

_NOBODY: Final = Candidate(pod=Pod(namespace="", name="", uid=""), node="", rule=RULE, reason="")


@dataclass(frozen=True, slots=True)
class Eligibility:
    """The eligible nodes of each pod. `sets` has the distinct node sets; `of` is each pod's index in it."""

    sets: tuple[tuple[int, ...], ...]
    of: tuple[int, ...]


@dataclass(slots=True)
class _SiteSets:
    """Deduplicated sets of sites. They share the integers in `sites`, which saves three quarters of their memory."""

    sites: tuple[int, ...]
    sets: list[tuple[int, ...]] = field(default_factory=list)
    numbers: dict[bytes, int] = field(default_factory=dict)

    def number(self, mask: Mask) -> int:
        key = mask.tobytes()
        if key not in self.numbers:
            self.numbers[key] = len(self.sets)
            self.sets.append(tuple(compress(self.sites, key)))
        return self.numbers[key]


def eligibility(
    layout: ProblemLayout,
    demand: ResourceDemand,
    *,
    within: Mapping[str, Sequence[Mask]] | None = None,
    allowed: Callable[[Pod], Mask],
    placing: Intent = PLACE_PENDING,
) -> Eligibility:
    """Return the nodes (sites) on which each pod (item) may be placed.

    A pod's current node is included only if the pod could be scheduled there again.

    The predicates are kube-scheduler's, from `policies.feasibility`. Free capacity is left to the solver, except that a
    node overcommitted on a resource is closed to the items that request it (see `ResourceDemand`). `within`
    has further masks, by UID, that a pod's nodes must be in. `allowed` returns the nodes that the verdict allows a pod
    that moves, and `placing` is the intent for a pending one.
    """
    shelf = _SiteSets(tuple(range(len(layout.rows.nodes))))
    schedulable = schedulable_nodes(layout)
    numbers = []
    placed = allowed_nodes(placing, layout.forecast)
    for at, pod in enumerate(layout.pods):
        if (tied := layout.partition.tied.get(pod.uid)) is not None:  # it has no choice, however busy its node is
            numbers.append(shelf.number(layout.rows.named([tied.node]) if tied.node else schedulable(pod)))
            continue
        mask = schedulable(pod) & (placed(pod) if pod.node is None else allowed(pod))
        for closed in demand.closed_to(at):
            mask = mask & ~closed
        if within:
            for kept in within.get(pod.uid, ()):
                mask = mask & kept
        if pod.uid in layout.must_leave:
            mask = mask & ~layout.rows.named([pod.node or ""])
        numbers.append(shelf.number(mask))
    return Eligibility(tuple(shelf.sets), tuple(numbers))


def schedulable_nodes(layout: ProblemLayout) -> Callable[[Pod], Mask]:
    """Return a quick lookup of the nodes that kube-scheduler allows a pod, leaving aside room and the other items."""
    known: dict[Hashable, Mask] = {}

    def of(pod: Pod) -> Mask:
        if (key := _eligibility_key(pod)) not in known:
            known[key] = _mask(pod, layout)
        return known[key]

    return of


def nodes_that_fit_if_empty(pod: Pod, occupancy: Occupancy) -> Mask:
    """Return the nodes that might take a pod if all others left them."""
    open_ = np.ones(len(occupancy.rows.nodes), np.bool_)
    for closure in (rejected for predicate in _NODE_PREDICATES for rejected in predicate.closures(pod, occupancy)):
        open_ &= ~closure.rows
    for name in pod.requests.amounts.keys() - occupancy.ignored:
        open_ &= occupancy.allocatable(name) >= pod.requests[name]
    return open_


def _eligibility_key(pod: Pod) -> Hashable:
    """Return a cache key shared by pods with the same eligible nodes. A pod with volumes gets a unique key."""
    own = pod.uid if pod.claims or pod.disks else ""
    # Pods of one template share their constraints as one object; hashing them by value would cost more than it saves.
    return (id(pod.constraints), pod.namespace, frozenset(pod.labels.items()), own)


def _mask(pod: Pod, layout: ProblemLayout) -> Mask:
    open_ = np.ones(len(layout.rows.nodes), np.bool_)
    of_fixed = () if layout.partition.cut_short else _FIXED_POD_PREDICATES
    for predicates, occupancy in ((_NODE_PREDICATES, layout.occupancy), (of_fixed, layout.ground)):
        for predicate in predicates:
            for closure in predicate.closures(pod, occupancy):
                open_ &= ~closure.rows
    for key in _topologies(pod):
        open_ &= layout.rows.codes(key) >= 0
    return open_


def _topologies(pod: Pod) -> frozenset[str]:
    """Return the topology keys that a node must have to take the pod."""
    near = {term.topology_key for term in pod.constraints.affinity}
    return frozenset(near | {constraint.topology_key for constraint in pod.constraints.spread})


def host_port_constraints(layout: ProblemLayout) -> tuple[HostPortConflict, ...]:
    """Return a conflict for each host port and address that more than one item uses.

    A pod that binds a port on all addresses conflicts with every other pod that uses the port. Pods that bind it on
    different specific addresses do not conflict.
    """
    wanted = grouped((port, at) for at, pod in enumerate(layout.pods) for port in set(pod.constraints.host_ports))
    rows = (HostPortConflict(name=_port_name(port), members=_clashing(port, wanted)) for port in _narrowest(wanted))
    return tuple(sorted((row for row in rows if len(row.members) > 1), key=lambda row: row.name))


def _narrowest(wanted: Iterable[HostPort]) -> Iterator[HostPort]:
    """Yield each port that has a specific address, and each port that is bound only on all addresses."""
    specific = {(port.port, port.protocol) for port in wanted if port.address not in ALL_ADDRESSES}
    seen: set[tuple[int, str]] = set()
    for port in wanted:
        key = (port.port, port.protocol)
        if port.address not in ALL_ADDRESSES:
            yield port
        elif key not in specific and key not in seen:
            seen.add(key)
            yield port


def _clashing(port: HostPort, wanted: Mapping[HostPort, tuple[int, ...]]) -> tuple[int, ...]:
    same = (other for other in wanted if (other.port, other.protocol) == (port.port, port.protocol))
    clashing = (other for other in same if other.address in {port.address, *ALL_ADDRESSES})
    return tuple(sorted({at for other in clashing for at in wanted[other]}))


def _port_name(port: HostPort) -> str:
    where = "" if port.address in ALL_ADDRESSES else f" on {port.address}"
    return f"host port {port.port}/{port.protocol}{where}"


def anti_affinity_constraints(layout: ProblemLayout) -> tuple[PodAntiAffinity, ...]:
    """Return a constraint for each required anti-affinity term between the pods being placed or moved.

    Each constraint applies in both directions.
    """
    carried = grouped(
        (term, at) for at, pod in enumerate(layout.pods) for term in dict.fromkeys(pod.constraints.anti_affinity)
    )
    return tuple(_binding(layout, carried))


def _binding(layout: ProblemLayout, carried: Mapping[PodTerm, tuple[int, ...]]) -> Iterator[PodAntiAffinity]:
    for number, (term, carriers) in enumerate(carried.items()):
        others = layout.numbers(layout.crowd.matching(term, assume_unknown=True))
        if others and {*carriers, *others} != {carriers[0]}:
            yield PodAntiAffinity(
                name=f"anti-affinity {number} by {term.topology_key} of {layout.pods[carriers[0]]}",
                carriers=carriers,
                others=others,
                domains=layout.domains(term.topology_key),
            )


AffinityTerms = tuple[PodTerm, ...]


def affinity_constraints(layout: ProblemLayout) -> tuple[PodAffinity, ...]:
    """Return a constraint for each required pod affinity term.

    The pods that have the term are its `carriers`. Each needs, in its topology domain, a pod that matches all of its
    terms: either a pod that the solver places or moves, or an immovable pod that is not terminating.

    Pods that match their own terms get a separate constraint, because kube-scheduler exempts the first such pod while
    no pod matches anywhere. That exemption covers all terms at once, but a constraint has only one term, so the
    exemption is withheld if a node has only some of the topology keys.

    It is also withheld while a matching pod is terminating, since kube-scheduler still counts that pod. A group of
    pending pods may then start only in the terminating pod's domain.
    """
    wanting = ((at, pod) for at, pod in enumerate(layout.pods) if pod.constraints.affinity)
    groups = grouped(((pod.constraints.affinity, _matches_itself(pod, layout)), at) for at, pod in wanting)
    return tuple(
        affinity
        for (terms, founds), carriers in groups.items()
        for affinity in _affinities_of(terms, carriers, layout, founds=founds)
    )


def _affinities_of(
    terms: AffinityTerms, carriers: tuple[int, ...], layout: ProblemLayout, *, founds: bool
) -> Iterator[PodAffinity]:
    matching = layout.numbers(_matching_all(terms, layout.crowd, layout))
    ground = layout.ground
    matches = [pod for pod in _matching_all(terms, ground.crowd, layout) if max(_place(pod, terms, layout)) >= 0]
    fixed = [ground.row_of(pod) for pod in matches if not pod.terminating]
    exempt = founds and not fixed and _covered_alike(terms, layout)
    if exempt and matches:  # all of them are terminating
        exempt = False
        pending = matching == carriers and all(layout.pods[at].node is None for at in matching)
        if pending and len({_place(pod, terms, layout) for pod in matches}) == 1:
            fixed = [ground.row_of(matches[0])]
    for term in dict.fromkeys(terms):
        domains = layout.domains(term.topology_key)
        yield PodAffinity(
            name=f"affinity by {term.topology_key} of {layout.pods[carriers[0]]}",
            carriers=carriers,
            matching=matching,
            domains=domains,
            fixed=tuple(sorted({domains[row] for row in fixed} - {-1})),
            first_exempt=exempt,
        )


def _place(pod: Pod, terms: AffinityTerms, layout: ProblemLayout) -> tuple[int, ...]:
    """Return a bound pod's topology domain for each term, or -1 if its node lacks the topology key."""
    return tuple(layout.domains(term.topology_key)[layout.ground.row_of(pod)] for term in terms)


def _covered_alike(terms: AffinityTerms, layout: ProblemLayout) -> bool:
    """Return whether each node has either the topology keys of all terms or none of them."""
    keys = {term.topology_key for term in terms}
    return len({(layout.rows.codes(key) >= 0).tobytes() for key in keys}) == 1


def _matching_all(terms: AffinityTerms, crowd: PodIndex, layout: ProblemLayout) -> Iterator[Pod]:
    """Yield the indexed pods that match every term."""
    for pod in crowd.matching(terms[0]):
        if all(term_matches_pod(term, pod, layout.cluster, unknown=False) for term in terms[1:]):
            yield pod


def _matches_itself(pod: Pod, layout: ProblemLayout) -> bool:
    return all(term_matches_pod(term, pod, layout.cluster, unknown=False) for term in pod.constraints.affinity)


class _SpreadKey(NamedTuple):
    """A spread constraint shared by pods of one namespace with the same eligible nodes."""

    constraint: SpreadConstraint
    namespace: str
    area: int


class _Area(NamedTuple):
    """The topology domains that a spread constraint counts.

    `domains` has each node's domain, or -1 if the node is not counted. `distinct` lists each domain once.
    """

    domains: Domains
    distinct: tuple[int, ...]


@dataclass(slots=True)
class _Areas:
    """Deduplicated sets of topology domains. Thousands of workloads typically share a few sets."""

    all: list[_Area] = field(default_factory=list)
    numbers: dict[bytes, int] = field(default_factory=dict)

    def number(self, pod: Pod, constraint: SpreadConstraint, layout: ProblemLayout) -> int:
        counts = eligible_nodes(pod, constraint, layout.occupancy)
        domains = np.where(counts, layout.rows.codes(constraint.topology_key), -1)
        key = domains.tobytes()
        if key not in self.numbers:
            self.numbers[key] = len(self.all)
            self.all.append(_Area(tuple(domains.tolist()), tuple(np.unique(domains[counts]).tolist())))
        return self.numbers[key]


def spreads(layout: ProblemLayout, *, pods: Sequence[Pod] | None = None) -> tuple[Spread, ...]:
    """Return the hard topology spread constraints, one per constraint, namespace and set of eligible nodes.

    As in kube-scheduler, two groups of pods are not counted: terminating pods, and pods on nodes that are not eligible
    for the pod that has the constraint. `pods` are the items with other constraints, in place of `layout.pods`.
    """
    areas = _Areas()
    wishes = grouped(_spread_keys(layout.pods if pods is None else pods, layout, areas))
    return tuple(_spread(wish, areas.all[wish.area], carriers, layout) for wish, carriers in wishes.items())


def _spread_keys(pods: Sequence[Pod], layout: ProblemLayout, areas: _Areas) -> Iterator[tuple[_SpreadKey, int]]:
    known: dict[tuple[int, SpreadConstraint], int] = {}
    for at, pod in enumerate(pods):
        for constraint in dict.fromkeys(pod.constraints.spread):
            # Pods of one template share their constraints as one object.
            key = (id(pod.constraints), constraint)
            if key not in known:
                known[key] = areas.number(pod, constraint, layout)
            yield _SpreadKey(constraint, pod.namespace, known[key]), at


def _spread(wish: _SpreadKey, area: _Area, carriers: tuple[int, ...], layout: ProblemLayout) -> Spread:
    constraint = wish.constraint
    domains = area.domains
    fixed = Counter(
        domains[layout.ground.row_of(pod)] for pod in _counted(wish, layout.ground.crowd) if not pod.terminating
    )
    return Spread(
        name=f"spread by {constraint.topology_key} of {layout.pods[carriers[0]]}",
        carriers=carriers,
        counted=layout.numbers(_counted(wish, layout.crowd)),
        domains=domains,
        least_over=area.distinct,
        max_skew=constraint.max_skew,
        min_domains=constraint.min_domains,
        fixed=tuple(sorted((domain, count) for domain, count in fixed.items() if domain >= 0)),
    )


def _counted(wish: _SpreadKey, crowd: PodIndex) -> tuple[Pod, ...]:
    term = PodTerm(wish.constraint.topology_key, wish.constraint.counting, frozenset({wish.namespace}))
    return crowd.matching(term)


def all_budgets(layout: ProblemLayout) -> tuple[tuple[Budget, ...], OutrightBudgets]:
    """Return the problem's budgets, and those that a paced plan is checked against once its surges are known.

    They follow from PDBs, workloads and the remaining eviction limits. Budgets that no plan could exceed are left out.
    For example, if a plan may disrupt only one pod per workload, a workload's minimum of Ready pods and its eviction
    limit need no budget: a safety check has already excluded the pods that have no allowance left.
    """
    context = layout.context
    refs = layout.cluster.workload_of
    in_all = list[Budget]()
    at_once = list[Budget]()
    fixed = list[Budget]()
    surging = set[int]()
    paced = dict[int, WorkloadRef]()
    for ref, members in grouped((refs[pod.uid], at) for at, pod in _running(layout)).items():
        candidate = _candidate(layout.cluster.pods[layout.pods[members[0]].uid])
        if not max_in_flight.is_paced(candidate, context) or _sizes_differ(members, layout):
            fixed += _fixed_pace(ref, members, layout)
            continue
        evictable = tuple(at for at in members if layout.pods[at].uid not in layout.partition.surge_only)
        paced |= dict.fromkeys(members, ref)
        in_all.append(_floor(ref, members, layout))
        at_once.append(
            Budget(name=f"pods of {ref}", members=evictable, allowed=max_in_flight.most_at_once(candidate, context))
        )
        if evictable and find_obstacle(candidate, context) is None:
            surging.update(members)
    shared = list[Budget]()
    for pdb in _pdbs(layout):  # a step waits only for its own workload's replacements
        covered = {*map(paced.get, pdb.members)}
        (shared if None in covered or len(covered) > 1 else at_once).append(pdb)
    in_all = shared + in_all
    outright = OutrightBudgets(
        in_all=_within_reach(in_all, layout) if surging else (), at_once=_within_reach(at_once, layout)
    )
    found = (*(without_members(budget, surging) for budget in in_all), *fixed, *_limits(layout))
    return _within_reach(found, layout), outright


def _within_reach(found: Iterable[Budget], layout: ProblemLayout) -> tuple[Budget, ...]:
    most = most_disruptions(layout)
    return tuple(budget for budget in found if budget.allowed < min(len(budget.members), most))


def most_disruptions(layout: ProblemLayout) -> int:
    """Return how many pods a plan may disrupt in total.

    This is capped by `plan.maxDisruptions`, the cluster-wide limits and the room left for eviction records.
    """
    policy = layout.context.policy
    most = [policy.plan.max_disruptions, policy.eviction.max_records - len(layout.context.kept_records)]
    limits = allowances(_NOBODY, layout.context)
    most += [allowance.left(_NOBODY, layout.context) for allowance in limits if allowance.limit.scope == "cluster"]
    return max(0, min(most))


def _running(layout: ProblemLayout) -> Iterator[tuple[int, Pod]]:
    return ((at, pod) for at, pod in enumerate(layout.pods) if pod.node is not None)


def _pdbs(layout: ProblemLayout) -> Iterator[Budget]:
    chosen = (
        (pdb, at)
        for at, pod in _running(layout)
        for pdb in layout.context.view.pdbs_of(pod)
        if pod.uid not in layout.partition.surge_only and not exempt_from_pdb(pod, pdb)
    )
    by_name = {str(pdb): pdb for pdb in layout.cluster.pdbs}
    for name, members in grouped((str(pdb), at) for pdb, at in chosen).items():
        pdb = by_name[name]
        yield Budget(name=f"PDB {name}", members=members, allowed=max(0, pdb.disruptions_allowed or 0))


def _fixed_pace(ref: WorkloadRef, members: tuple[int, ...], layout: ProblemLayout) -> Iterator[Budget]:
    context = layout.context
    first = layout.pods[members[0]]
    most = math.inf if moves_with_siblings(first, context) else context.per_workload
    if most == 1 or traits_of(ref).ordered or _sizes_differ(members, layout):
        yield Budget(name=f"one pod of {ref}", members=members, allowed=1)
        return
    if most < math.inf:
        yield Budget(name=f"pods of {ref}", members=members, allowed=_free(members, layout))
    if not moves_as_job(first, context):
        yield _floor(ref, members, layout)
        return
    for job, own in grouped((owner.name, at) for at in members if (owner := layout.pods[at].owner)).items():
        slowest = max((layout.pods[at] for at in own), key=lambda pod: pod.grace_seconds)
        yield Budget(
            name=f"retries of Job {ref.namespace}/{job}", members=own, allowed=evictions_left(slowest, context)
        )


def _floor(ref: WorkloadRef, members: tuple[int, ...], layout: ProblemLayout) -> Budget:
    evictable = (at for at in members if layout.pods[at].uid not in layout.partition.surge_only)
    ready = tuple(at for at in evictable if layout.pods[at].ready)
    return Budget(name=f"ready floor of {ref}", members=ready, allowed=_above_floor(ref, layout))


def _sizes_differ(members: tuple[int, ...], layout: ProblemLayout) -> bool:
    """Return whether pods of one template differ in their requests, which makes their replacements ambiguous."""
    pods = (layout.pods[at] for at in members)
    templates = layout.cluster.templates
    return len({layout.requests_on_arrival(pod) for pod in pods if pod.owner and pod.owner.uid in templates}) > 1


def _free(members: tuple[int, ...], layout: ProblemLayout) -> int:
    """Return how many more pods of a workload may be disrupted, given those already moving or starting."""
    context = layout.context
    candidate = _candidate(layout.pods[members[0]])
    moving = sum(1 for _ in history.in_flight(context.ref(candidate), context))
    return max(0, int(context.per_workload) - max(moving, len(history.starting_siblings(candidate, context))))


def _above_floor(ref: WorkloadRef, layout: ProblemLayout) -> int:
    ready = len(layout.context.view.ready_in(ref))
    return max(0, ready - layout.context.policy.eviction.min_ready_replicas)


def _limits(layout: ProblemLayout) -> Iterator[Budget]:
    context = layout.context
    scopes = {"node", "namespace"} | (
        {"workload"} if context.per_workload > 1 or max_in_flight.is_paced_plan(context) else set()
    )
    limits = (*(allowance.limit for allowance in allowances(_NOBODY, context)), *context.single_limits)
    for scope, limit in {limit.scope: limit for limit in limits if limit.scope in scopes}.items():
        members = grouped((str(limit_key_of(_candidate(pod), limit, context)), at) for at, pod in _running(layout))
        least = min(limit.max for limit in limits if limit.scope == scope)
        for name, group in members.items():
            candidate = _candidate(layout.pods[group[0]])
            unused = scope == "workload" and not context.view.workload_records(context.ref(candidate))
            if unused and len(group) <= least and max_in_flight.is_paced_plan(context):
                continue  # most workloads, and sizing their limits takes time
            # The limits are sized for this group of pods.
            own = (allowance for allowance in allowances(candidate, context) if allowance.limit.scope == scope)
            yield Budget(
                name=f"{scope} limit of {name}",
                members=group,
                allowed=min((allowance.left(candidate, context) for allowance in own), default=len(group)),
            )


def _candidate(pod: Pod) -> Candidate:
    return Candidate(pod=pod, node=pod.node or "", rule=RULE, reason="")

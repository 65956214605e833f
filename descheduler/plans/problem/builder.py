"""Construction of the solver's placement problem from the cluster, the policy and measured load.

docs/design/plans.md describes the model, and `descheduler/solver/problem.py` the constraints in it.

GPU fractions are summed per node. A volume counts as detached as soon as its pod is gone. Pods whose claims wait for a
pre-provisioned volume or for `storageCapacity` are left to kube-scheduler.
"""

import math
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Final

from descheduler.plans.measurements import NOTHING_MEASURED, LoadMeasurements
from descheduler.plans.problem.constraints import (
    Eligibility,
    affinity_constraints,
    all_budgets,
    anti_affinity_constraints,
    eligibility,
    host_port_constraints,
    most_disruptions,
    nodes_that_fit_if_empty,
    spreads,
)
from descheduler.plans.problem.eviction_budgets import OutrightBudgets
from descheduler.plans.problem.items import (
    Amounts,
    ProblemLayout,
    ResourceDemand,
    ResourceRow,
    gangs,
    incomplete_gangs,
    replacement_amounts,
)
from descheduler.plans.problem.node_bound_pods import reserve_tied_sites, with_tied_pods
from descheduler.plans.problem.objective_limits import ServiceLimits
from descheduler.plans.problem.partition import NOT_PLACED, PodPartition, PodsToJudge, partition_pods
from descheduler.plans.problem.without_headroom import HeadroomExceptions
from descheduler.solver.problem import Item, Problem, Site
from policies.buoyancy.assumed_load import full_capacity
from policies.buoyancy.headroom import spare_load
from policies.buoyancy.saturation import Anchors, per_unit
from policies.eviction.checks.order import WorkloadOnNode
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import forecast_cluster
from policies.eviction.placeholders import PLACEHOLDER, find_placeholders
from policies.eviction.verdict.intents import EXCHANGE, KEEP_ROOM, MAKE_ROOM, PLACE_AFTER_MOVES, PLACE_PENDING
from policies.eviction.verdict.nodes import allowed_nodes
from policies.feasibility.node_filters import EXTENDED_RESOURCES
from policies.feasibility.occupancy import Mask
from policies.model.policy import move_cost
from policies.plans.node_bound_pods import tied_node
from policies.plans.reservations import kind_of
from policies.values.cluster import Node
from policies.values.evictions import Refusal
from policies.values.plans import RULE, VIOLATIONS
from policies.values.pods import Pod
from policies.values.resources import CPU, NOTHING, Resources, devices_in

TOO_LARGE: Final = "too-large"
"""The Pending pod would fit on no eligible node, even an empty one.

What to do: Lower its requests, or add a larger node.
"""
IN_USE: Final = " in use"  # ends the names of the resources that stand for measured load
_NOT_READY: Final = -1e12  # seconds; lower than any age, so that unready pods leave first


def load_amounts(layout: ProblemLayout, measured: LoadMeasurements) -> Amounts:
    """Return measured load as extra solver resources, so that a plan does not overload any node.

    For each additive resource, the pods that the solver may place or move must satisfy `sum(use) <= (1 - filterBelow) *
    capacity - other load`. The limit applies only to nodes whose measurement is fresh and verified. A node that already
    exceeds the limit may keep its current pods.
    """
    return Amounts.of(tuple(_rows(layout, measured)), layout)


def accepting(layout: ProblemLayout, measured: LoadMeasurements) -> tuple[bool, ...]:
    """Return whether each node accepts any pod at all. One that is overloaded, for example, does not."""
    return tuple(
        allowed_nodes(PLACE_PENDING, forecast_cluster(layout.context, measured.standings, layout.context.recovering))(
            None
        ).tolist()
    )


def _rows(layout: ProblemLayout, measured: LoadMeasurements) -> Iterator[ResourceRow]:
    for resource, signal in layout.context.policy.signals.resources.items():
        anchors = Anchors(signal.zero, signal.full)
        capacity = {node.name: _capacity(node, resource, anchors) for node in layout.rows.nodes}
        loads = {name: load for name in capacity if (load := measured.load_of(name, resource)) is not None}
        if signal.additive and any(capacity[name] > 0 for name in loads):
            yield _row(resource, capacity, loads, layout, measured)


def _capacity(node: Node, resource: str, anchors: Anchors) -> int:
    """Return the amount of a resource that counts as full load on a node, or 0 if the node has none."""
    full = full_capacity(node, resource, anchors) * per_unit(resource)
    return math.floor(full) if full > 0 else 0


def _row(
    resource: str,
    capacity: Mapping[str, int],
    loads: Mapping[str, float],
    layout: ProblemLayout,
    measured: LoadMeasurements,
) -> ResourceRow:
    uses = tuple(math.ceil(measured.use_of(pod, resource) * per_unit(resource)) for pod in layout.pods)
    present = dict.fromkeys(capacity, 0)
    for pod, use in zip(layout.pods, uses, strict=True):
        if pod.node is not None:
            present[pod.node] += use
    share = spare_load(0.0, layout.context.policy)
    everything = sum(uses)
    room = []
    for name, full in capacity.items():
        if name not in loads or full == 0:
            room.append(everything)
            continue
        others = max(0, math.ceil(loads[name] * full) - present[name])
        room.append(max(math.floor(share * full) - others, present[name]))
    return ResourceRow(resource + IN_USE, uses, tuple(capacity.values()), tuple(room))


@dataclass(frozen=True, slots=True, kw_only=True)
class BuiltProblem:
    """A solver problem, with the pods, nodes and priorities that its item, site and tier indices refer to.

    `fixed` explains why a bound pod cannot move, and `left_out` why a pending pod cannot be placed. Both are keyed by
    UID. `ignored_resources` are requested by pods but not modelled. `arriving` has the requests of replacements that
    are larger than their pods. `preempts_up_to` is the highest priority of the placeholder pods that the plan expects
    to be preempted. `surge_only` has the UIDs of pods that can move only by surging. `misplaced` says by UID why a
    pod must leave a node that is not overloaded. `limits` must be applied to the problem for each solve.
    """

    context: EvictionContext
    problem: Problem
    pods: tuple[Pod, ...]
    nodes: tuple[str, ...]
    priorities: tuple[int, ...]
    fixed: Mapping[str, Refusal] = field(default_factory=dict)
    left_out: Mapping[str, Refusal] = field(default_factory=dict)
    ignored_resources: frozenset[str] = frozenset()
    arriving: Mapping[str, Resources] = field(default_factory=dict)
    preempts_up_to: int | None = None
    surge_only: frozenset[str] = frozenset()
    misplaced: Mapping[str, str] = field(default_factory=dict)
    contested: Mapping[str, Refusal] = field(default_factory=dict)  # by UID, the rival that keeps a pod off some nodes
    limits: ServiceLimits | None = None
    tied: Mapping[str, Pod] = field(default_factory=dict)  # as in `PodPartition`
    shortlist: frozenset[str] = frozenset()  # likewise
    headroom_exceptions: HeadroomExceptions | None = None
    outright: OutrightBudgets = field(default_factory=OutrightBudgets)


def build(  # noqa: PLR0913  # all but one are optional keywords
    context: EvictionContext,
    *,
    measured: LoadMeasurements = NOTHING_MEASURED,
    relief: Collection[str] = (),
    resting: Mapping[WorkloadOnNode, float] | None = None,
    placeholders: Collection[Pod] = (),
    misplaced: Mapping[str, str] | None = None,
    to_judge: PodsToJudge | None = None,
    exchange_on: str | None = None,
) -> BuiltProblem:
    """Build the problem for a context prepared by `policies.eviction.checks.order.under_plan`.

    `relief` has the UIDs of pods that must leave their nodes. `resting` has the (workload, node) pairs that are cooling
    down after a failed plan. `placeholders` stand for the spare capacity of `plan.keepRoom`; if given, they are placed
    instead of the pending pods. A placeholder that already has a node stays there. `misplaced` maps the UIDs of pods
    that break a constraint to the reason; they must leave too. `exchange_on` is an overloaded node to which pods may
    move all the same.

    If pods must leave, pending pods are left out. All pods then form one tier, so that none loses its node to them.
    """
    context = replace(context, standings=measured.standings)
    intent = KEEP_ROOM if placeholders else MAKE_ROOM
    partition = partition_pods(
        context, relief=misplaced or relief, resting=resting, rule=VIOLATIONS if misplaced else None, to_judge=to_judge
    )
    if placeholders or misplaced or relief:
        partition = replace(
            partition,
            pending=tuple(pod for pod in placeholders if pod.node is None),
            standing=(*partition.standing, *(pod for pod in placeholders if pod.node is not None)),
            left_out={},
        )
    else:
        partition = with_tied_pods(partition, context, resting or {})
    awaited = {*map(tied_node, partition.tied.values())}
    if awaited:  # load keeps no tied pod off its node
        measured = measured.with_use(
            dict.fromkeys(context.policy.signals.resources, dict.fromkeys(partition.tied, 0.0))
        )
    spare = [pod for pod in find_placeholders(context, is_idle=measured.is_idle) if pod.node not in awaited]
    # The pods that the room is kept for are assumed to preempt.
    incoming = partition.leaving if placeholders else (*partition.leaving, *partition.pending)
    highest = max((pod.priority for pod in spare), default=None)
    if highest is not None and all(
        pod.preempts and pod.priority > highest for pod in incoming if pod.uid not in partition.tied
    ):
        partition = _without_requests_of(spare, partition)
    else:
        highest = None
    layout = ProblemLayout.of(context, partition)
    admits = context.purpose == RULE  # an overloaded site accepts nothing until `HeadroomExceptions` opens it
    placing = PLACE_AFTER_MOVES if admits else PLACE_PENDING
    demand = ResourceDemand.of(layout)
    allowed: Callable[[Pod], Mask] = allowed_nodes(intent, layout.forecast)
    if exchange_on is not None:
        allowed = _or_in_exchange(allowed, exchange_on, layout)
    eligible = eligibility(layout, demand, allowed=allowed, placing=placing)
    unplaceable = _too_large(layout, demand.amounts, eligible)
    unplaceable |= incomplete_gangs(layout.without(unplaceable))
    if unplaceable:
        layout = layout.without(unplaceable)
        demand = ResourceDemand.of(layout)
        eligible = eligibility(layout, demand, allowed=allowed, placing=placing)
    amounts = demand.amounts.plus(load_amounts(layout, measured))
    if layout.arriving:
        amounts = amounts.plus(replacement_amounts(layout))
    budgets, outright = all_budgets(layout)
    problem = replace(_problem(layout, amounts, eligible, accepting(layout, measured)), budgets=budgets)
    problem = reserve_tied_sites(problem, partition)
    priorities = tuple(_priorities(layout))
    if misplaced or relief:
        problem = replace(problem, items=tuple(replace(item, tier=0) for item in problem.items), tiers=1)
        priorities = (0,)
    columns = {name.removesuffix(IN_USE): at for at, name in enumerate(problem.resources) if name.endswith(IN_USE)}
    known = (name for name in layout.rows.row if measured.load_of(name, CPU) is not None)
    return BuiltProblem(
        context=context,
        problem=problem,
        pods=layout.pods,
        nodes=tuple(node.name for node in layout.rows.nodes),
        priorities=priorities,
        fixed=partition.fixed,
        left_out={**partition.left_out, **unplaceable},
        ignored_resources=layout.occupancy.ignored,
        arriving=layout.arriving,
        preempts_up_to=highest,
        surge_only=partition.surge_only,
        misplaced=misplaced or {},
        tied=partition.tied,
        shortlist=partition.shortlist,
        outright=outright,
        headroom_exceptions=HeadroomExceptions(layout=layout, measured=measured, columns=columns) if admits else None,
        limits=ServiceLimits.of(problem, layout, resource=CPU + IN_USE, measured=known),
    )


def _or_in_exchange(allowed: Callable[[Pod], Mask], node: str, layout: ProblemLayout) -> Callable[[Pod], Mask]:
    """Return a lookup that also allows an overloaded node, unless something else keeps a pod off it."""
    in_exchange = allowed_nodes(EXCHANGE, layout.forecast)
    row = layout.rows.named([node])
    return lambda pod: allowed(pod) | (in_exchange(pod) & row)


def _without_requests_of(placeholders: Collection[Pod], partition: PodPartition) -> PodPartition:
    """Return the partition with placeholder pods fixed in place and their requests set to zero.

    Pods that cannot preempt the placeholders are fixed in place too.
    """
    spare = {
        pod.uid: Refusal(PLACEHOLDER, f"{pod} is a placeholder for spare capacity and may be preempted")
        for pod in placeholders
    }
    fixed = spare | {
        pod.uid: Refusal(
            PLACEHOLDER, f"{pod} has preemptionPolicy Never, but the plan relies on preempting placeholder pods"
        )
        for pod in partition.movable
        if not pod.preempts and pod.uid not in spare
    }
    standing = (*partition.standing, *(pod for pod in partition.movable if pod.uid in fixed))
    return replace(
        partition,
        movable=tuple(pod for pod in partition.movable if pod.uid not in fixed),
        standing=tuple(replace(pod, requests=NOTHING) if pod.uid in spare else pod for pod in standing),
        fixed={**partition.fixed, **fixed},
    )


def _problem(layout: ProblemLayout, amounts: Amounts, eligible: Eligibility, accepts: tuple[bool, ...]) -> Problem:
    priorities = _priorities(layout)
    return Problem(
        resources=amounts.resources,
        sites=tuple(
            Site(name=node.name, room=amounts.room[row], allocatable=amounts.allocatable[row], accepts=accepts[row])
            for row, node in enumerate(layout.rows.nodes)
        ),
        items=tuple(
            item_of(pod, layout, requests=amounts.requests[at], eligible=eligible.of[at], priorities=priorities)
            for at, pod in enumerate(layout.pods)
        ),
        eligibility=eligible.sets,
        tiers=len(priorities),
        exclusives=host_port_constraints(layout),
        separations=anti_affinity_constraints(layout),
        attractions=affinity_constraints(layout),
        spreads=spreads(layout),
        gangs=gangs(layout),
        max_disruptions=most_disruptions(layout),
    )


def item_of(
    pod: Pod, layout: ProblemLayout, *, requests: tuple[int, ...], eligible: int, priorities: Mapping[int, int]
) -> Item:
    """Return a pod as the solver sees it. `priorities` maps each pod priority to a tier."""
    return Item(
        key=pod.uid,
        requests=requests,
        tier=_tier(pod, priorities, displaces=pod.preempts and not layout.context.unreserved),
        eligible=eligible,
        node=layout.row_of(pod),
        weight=1 if pod.node is None else move_cost(pod, layout.context.policy),
        owner=_owner(pod, layout),
        must_leave=pod.uid in layout.must_leave,
        keep_first=_seniority(pod, layout.context.now),
    )


def _priorities(layout: ProblemLayout) -> Mapping[int, int]:
    """Map each pod priority to a solver tier. The highest priority is tier 0."""
    return {priority: tier for tier, priority in enumerate(sorted({pod.priority for pod in layout.pods}, reverse=True))}


def _tier(pod: Pod, priorities: Mapping[int, int], *, displaces: bool) -> int:
    """Return a pod's tier. A pending pod that may displace no other gets the lowest."""
    return priorities[pod.priority] if displaces or pod.node is not None else len(priorities) - 1


def _owner(pod: Pod, layout: ProblemLayout) -> str:
    """Return a key shared by interchangeable pods: those with the same controller and requests."""
    kind = kind_of(pod)
    if kind is None:
        return pod.uid
    key = f"{kind.controller} {sorted((kind.requests + devices_in(pod.requests)).amounts.items())}"
    return f"{key} {sorted(layout.arriving[pod.uid].amounts.items())}" if pod.uid in layout.arriving else key


def _seniority(pod: Pod, now: float) -> float:
    """Return how long a pod has been Ready, in seconds. Unready pods rank below all others, the youngest lowest."""
    if pod.ready and pod.ready_since is not None:
        return now - pod.ready_since
    return _NOT_READY + now - pod.created_at


def _too_large(layout: ProblemLayout, amounts: Amounts, eligible: Eligibility) -> dict[str, Refusal]:
    """Return a refusal, by UID, for each pending pod that would not fit on any eligible node, even an empty node."""
    found: dict[str, Refusal] = {}
    for at, pod in enumerate(layout.pods):
        sites = eligible.sets[eligible.of[at]]
        if pod.node is None and not any(_fits(amounts.requests[at], amounts.allocatable[site]) for site in sites):
            if layout.partition.shortlist and nodes_that_fit_if_empty(pod, layout.occupancy).any():
                continue  # the pods that bar it may be on other nodes, and movable
            found[pod.uid] = _unadvertised(pod, sites, layout) or Refusal(TOO_LARGE, _how_large(pod, len(sites)))
    return found


def _unadvertised(pod: Pod, sites: tuple[int, ...], layout: ProblemLayout) -> Refusal | None:
    """Return a refusal if the pod needs a resource that the nodes do not advertise as allocatable."""
    for closure in EXTENDED_RESOURCES.closures(pod, layout.occupancy):
        if closure.rows.all() or closure.rows[list(sites)].any():
            by_dra = not layout.cluster.dra_resources.isdisjoint(pod.requests.amounts)
            return Refusal(NOT_PLACED if by_dra else TOO_LARGE, f"{pod}: {closure.reason}")
    return None


def _fits(requests: tuple[int, ...], room: tuple[int, ...]) -> bool:
    return all(wanted <= 0 or wanted <= there for wanted, there in zip(requests, room, strict=True))


def _how_large(pod: Pod, eligible: int) -> str:
    if eligible == 0:
        return f"{pod}: no node is eligible, even if other pods move"
    return f"{pod}: larger than each of the {eligible} eligible nodes even when empty"

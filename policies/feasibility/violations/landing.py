"""Predicts where kube-scheduler could put a replacement, and where that would do harm."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Final

from policies.feasibility.node_filters import HOST_PORTS, RESOURCES, USABLE, Predicate, RejectedNodes, tolerated
from policies.feasibility.occupancy import Mask, Occupancy
from policies.feasibility.pod_filters import AFFINITY, ATTACH_LIMITS, PREDICATES, SPREAD
from policies.feasibility.replacement import beside_original
from policies.feasibility.violations.affinity import nodes_that_break_affinity, partners_of
from policies.feasibility.violations.base import Check
from policies.feasibility.violations.spread import nodes_that_break_spread
from policies.values.cluster import Taint
from policies.values.pods import Pod
from policies.values.workload_kinds import traits_of

_CORDON: Final = Taint("node.kubernetes.io/unschedulable", "", "NoSchedule")
# These reject nodes that kube-scheduler would accept, which is safe for destinations but not here.
_STRICTER: Final = (USABLE, RESOURCES, AFFINITY)
_HELD_BY_OLD_POD: Final = (HOST_PORTS, ATTACH_LIMITS)


def harmful_nodes(pod: Pod, replacement: Pod, occupancy: Occupancy, check: Check) -> Iterator[RejectedNodes]:
    """Yield the nodes on which a pod's replacement would not end a violation, or would cause another."""
    yield from check.wrong_nodes(occupancy)
    yield from nodes_that_break_affinity(pod, replacement, occupancy)
    yield from nodes_that_break_spread(pod, replacement, occupancy)


def possible_nodes(pod: Pod, replacement: Pod, occupancy: Occupancy, *, surge: bool) -> Mask:
    """Return every node that kube-scheduler could choose for a pod's replacement, including the pod's own node.

    In a surge, the old pod still counts for the filters. Otherwise it may be gone by the time its replacement is
    scheduled. Room that other moves are expected to use counts as free, because they may land elsewhere.
    """
    rows = occupancy.rows
    seen = beside_original(replacement) if surge else replacement
    freed = rows.named(() if surge else [pod.node or ""])
    always = (predicate for predicate in PREDICATES if predicate not in _STRICTER and predicate not in _HELD_BY_OLD_POD)
    possible = _passing(seen, always, occupancy) & _near_partners(seen, occupancy)
    possible &= freed | (_passing(seen, _HELD_BY_OLD_POD, occupancy) & _with_room(seen, occupancy))
    if not tolerated((_CORDON,), seen.constraints.tolerations):
        possible &= ~occupancy.mask(_CORDON, lambda: rows.where(lambda node: node.cordoned))
    spread = replacement.constraints.spread
    unseen = tuple(constraint for constraint in spread if constraint not in seen.constraints.spread)
    if unseen:
        # These constraints do not count the detached pod, but they still apply.
        alone = replace(replacement, constraints=replace(replacement.constraints, spread=unseen))
        possible &= _passing(alone, [SPREAD], occupancy)
    return possible


def _passing(pod: Pod, predicates: Iterable[Predicate], occupancy: Occupancy) -> Mask:
    passing = ~occupancy.rows.named(())
    for predicate in predicates:
        for rejected in predicate.closures(pod, occupancy):
            passing &= ~rejected.rows
    return passing


def _with_room(pod: Pod, occupancy: Occupancy) -> Mask:
    room = ~occupancy.rows.named(())
    for name, amount in pod.requests.without(occupancy.ignored).amounts.items():
        if amount > 0:
            room &= occupancy.free(name) + occupancy.planned(name) >= amount
    return room


def _near_partners(replacement: Pod, occupancy: Occupancy) -> Mask:
    """Return the nodes that pass required affinity, for which kube-scheduler counts terminating pods too."""
    terms = replacement.constraints.affinity
    near = ~occupancy.rows.named(())
    # A StatefulSet reuses the name, so it makes the replacement only once the pod is gone.
    waits = traits_of(replacement.owner).ordered
    partners = partners_of(terms, occupancy) if terms else ()
    rows = [occupancy.row_of(partner) for partner in partners if not (waits and partner.uid == replacement.uid)]
    if rows:
        for term in terms:
            near &= occupancy.rows.sharing_domain(term.topology_key, rows)
    return near

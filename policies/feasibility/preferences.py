"""How well each node meets a pod's soft constraints, as arrays with one element for each node.

A pod never counts against itself, so the value of its present node compares directly with those of the others. The pod
affinity and spread values also cover the terms of other pods that select it. A move that improves one of these values
therefore improves it for the cluster as a whole, and moves cannot go in circles.
"""

import math
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial, reduce
from typing import Final

import numpy as np

from policies.feasibility.node_filters import node_affinity_mask, tolerated
from policies.feasibility.occupancy import Codes, Counts, Mask, Occupancy, term_matches_pod
from policies.feasibility.pod_filters import eligible_nodes, filter_volumes
from policies.feasibility.replica_spread import DomainSpread, ReplicaSpread
from policies.feasibility.violations.base import remains
from policies.values.cluster import Node, Taint, WorkloadRef
from policies.values.grouping import group_by
from policies.values.pods import Constraints, Pod, PodTerm, Preferences, SpreadConstraint
from policies.values.resources import Label, LabelSelector, NodeSelectorTerm

PREFER_NO_SCHEDULE: Final = "PreferNoSchedule"
ZONE: Final = "topology.kubernetes.io/zone"
NO_PREFERENCES: Final = Preferences()
_HARD_AFFINITY_WEIGHT: Final = 1  # the default of InterPodAffinity's hardPodAffinityWeight

type PodFilter = Callable[[Pod], bool]


def preferences_of(pod: Pod) -> Preferences:
    return pod.constraints.preferences or NO_PREFERENCES


def avoids(constraints: Constraints, taint: Taint) -> bool:
    """Return whether a taint has the effect PreferNoSchedule and is not tolerated."""
    if taint.effect != PREFER_NO_SCHEDULE:
        return False
    fitting = (toleration for toleration in constraints.tolerations if toleration.effect in {"", PREFER_NO_SCHEDULE})
    for_any_effect = tuple(replace(toleration, effect="") for toleration in fitting)
    return not tolerated((replace(taint, effect="NoSchedule"),), for_any_effect)


def avoided_taints(pod: Pod, occupancy: Occupancy) -> Counts:
    """Count the PreferNoSchedule taints of each node that the pod does not tolerate."""
    counts = _zeros(occupancy)
    for taint, rows in occupancy.rows.tainted.items():
        if avoids(pod.constraints, taint):
            counts += rows
    return counts


def node_affinity_weights(pod: Pod, occupancy: Occupancy) -> Counts:
    """Sum the weights of the preferred node affinity terms that each node matches."""
    weights = _zeros(occupancy)
    for weight, term in preferences_of(pod).nodes:
        weights += weight * occupancy.mask(("preferred", term), partial(occupancy.rows.where, partial(_meets, term)))
    return weights


def _meets(term: NodeSelectorTerm, node: Node) -> bool:
    return term.matches(node.labels, node.name)


def pod_affinity_weights(pod: Pod, occupancy: Occupancy, *, counts: PodFilter, original: Pod | None = None) -> Counts:
    """Sum the weights of preferred pod affinity and anti-affinity on each node, as InterPodAffinity does.

    That covers the pod's own terms, and the terms of other pods that select it. `counts` says which other pods count.
    `original` is the pod that it replaces, if that pod still counts too.
    """
    cluster = occupancy.cluster
    weights = _zeros(occupancy)
    originals = () if original is None else (replace(original, uid=""),)  # so that it is not taken for the pod itself

    def count_others(pods: Iterable[Pod], term: PodTerm) -> Counts:
        others = (other for other in pods if other.uid != pod.uid and counts(other))
        return count_by_domain(others, term.topology_key, occupancy)

    for weight, term in preferences_of(pod).pods:
        matched = (old_pod for old_pod in originals if term_matches_pod(term, old_pod, cluster, unknown=False))
        weights += weight * count_others((*occupancy.crowd.matching(term), *matched), term)
    index = occupancy.view.memo("affinity terms", lambda: TermIndex(bound_pods(occupancy), _affinity_terms))
    for (weight, term), carriers in index.selecting(pod, also=(*occupancy.planned_pods(), *originals)):
        if term_matches_pod(term, pod, cluster, unknown=False):
            weights += weight * count_others(carriers, term)
    return weights


def count_by_domain(pods: Iterable[Pod], key: str, occupancy: Occupancy, *, on: Mask | None = None) -> Counts:
    """Count the given pods in each node's topology domain; 0 for a node without the key.

    If `on` is given, only the pods on those nodes count.
    """
    codes = occupancy.rows.codes(key)
    rows = np.fromiter(map(occupancy.row_of, pods), np.intp)
    counts = np.bincount(codes[rows if on is None else rows[on[rows]]] + 1, minlength=len(codes) + 1)
    counts[0] = 0
    return counts[codes + 1]


def spread_term(constraint: SpreadConstraint, namespace: str) -> PodTerm:
    return PodTerm(constraint.topology_key, constraint.counting, frozenset({namespace}))


def spread_nodes(
    pod: Pod, constraint: SpreadConstraint, occupancy: Occupancy, *, together: tuple[SpreadConstraint, ...]
) -> Mask:
    """Return the nodes that count for a soft spread constraint. They have the keys of all constraints in `together`."""
    return eligible_nodes(replace(pod, constraints=replace(pod.constraints, spread=together)), constraint, occupancy)


def spread_excess(pod: Pod, occupancy: Occupancy) -> Counts:
    """Return how much the pod would add on each node to the excess skew of the soft spread constraints that count it.

    A constraint's excess is the amount by which two domains differ beyond `maxSkew`, summed over all pairs of domains.
    A node that does not count for a constraint is worse than any that does, as it is to kube-scheduler.
    """
    excess = _zeros(occupancy)
    index = occupancy.view.memo("spread terms", lambda: TermIndex(bound_pods(occupancy), _spread_terms))
    for (namespace, constraint), (carrier, *_) in index.selecting(pod):
        term = spread_term(constraint, namespace)
        if not term_matches_pod(term, pod, occupancy.cluster, unknown=False):
            continue
        eligible = spread_nodes(carrier, constraint, occupancy, together=preferences_of(carrier).spread)
        if occupancy.view.closed:  # they are about to go
            eligible = eligible & ~occupancy.rows.named(occupancy.view.closed)
        matching = occupancy.crowd.matching(term)
        others = (other for other in matching if other.uid != pod.uid and remains(other, occupancy))
        counts = count_by_domain(others, term.topology_key, occupancy, on=eligible)
        _, first = np.unique(occupancy.rows.codes(term.topology_key)[eligible], return_index=True)
        sizes = np.sort(counts[eligible][first])
        emptier = np.searchsorted(sizes, counts - constraint.max_skew, side="right")
        fuller = len(sizes) - np.searchsorted(sizes, counts + constraint.max_skew, side="right")
        excess += np.where(eligible, emptier - fuller, len(sizes))
    return excess


def duplicate_excess(pod: Pod, occupancy: Occupancy) -> Counts:
    """Return by how many pods each node would exceed an even share of the pod's controller, with the pod on it."""
    controller = _controller(pod)
    planned = (other for other in occupancy.planned_pods() if _controller(other) == controller)
    siblings = (*pods_by_controller(occupancy).get(controller, ()), *planned)
    rows = [occupancy.row_of(sibling) for sibling in siblings if sibling.uid != pod.uid and remains(sibling, occupancy)]
    counts = np.bincount(np.array(rows, np.intp), minlength=len(occupancy.rows.nodes))
    return np.maximum(counts + 1 - even_share(pod, len(rows) + 1, occupancy), 0)


def even_share(pod: Pod, replicas: int, occupancy: Occupancy) -> int:
    """Return the most replicas on one node if they were spread evenly over the nodes that allow the pod."""
    return math.ceil(replicas / max(1, int(np.count_nonzero(allowed_nodes(pod, occupancy)))))


def pods_by_controller(occupancy: Occupancy) -> Mapping[object, Sequence[Pod]]:
    return occupancy.view.memo(pods_by_controller, lambda: group_by(bound_pods(occupancy), _controller))


def _controller(pod: Pod) -> object:
    return pod.uid if pod.owner is None else (pod.namespace, pod.owner.kind, pod.owner.name)


def with_room(pod: Pod, occupancy: Occupancy) -> Mask:
    """Return the nodes whose unrequested resources cover a pod's requests."""
    room = np.ones(len(occupancy.rows.nodes), np.bool_)
    for name, amount in pod.requests.without(occupancy.ignored).amounts.items():
        room &= occupancy.free(name) >= amount
    return room


def allowed_nodes(pod: Pod, occupancy: Occupancy) -> Mask:
    """Return the usable nodes that a pod's node affinity and tolerations allow, whether or not they have room."""
    own = pod.constraints
    rows = occupancy.rows

    def allowed() -> Mask:
        mask = ~rows.named(occupancy.view.unusable) & node_affinity_mask(own, occupancy)
        mask &= node_affinity_mask(Constraints(node_terms=own.added_node_terms), occupancy)
        for taint, tainted in rows.tainted.items():
            if not tolerated((taint,), own.tolerations):
                mask &= ~tainted
        return mask

    key = "allowed", own.node_selector, own.node_terms, own.added_node_terms, own.tolerations
    return occupancy.mask(key, allowed)


def nodes_that_could_help(pod: Pod, occupancy: Occupancy) -> Mask:
    """Return the nodes that could take a pod if other pods made way.

    A volume that rules out every node, perhaps because too little is known of it, is ignored.
    """
    large = (
        occupancy.allocatable(name) >= amount
        for name, amount in pod.requests.without(occupancy.ignored).amounts.items()
    )
    reached = (~rejected.rows for rejected in filter_volumes(pod, occupancy) if not rejected.rows.all())
    return reduce(np.logical_and, (*large, *reached), allowed_nodes(pod, occupancy))


@dataclass(frozen=True, slots=True)
class Aim:
    """A kind of soft constraint. `cost` says how badly each node would meet it for a pod, once all moves have ended."""

    name: str
    cost: Callable[[Pod, Occupancy], Counts]


def _pod_affinity_cost(pod: Pod, occupancy: Occupancy) -> Counts:
    return -pod_affinity_weights(pod, occupancy, counts=lambda other: remains(other, occupancy))


TAINTS: Final = Aim("PreferNoSchedule taints", avoided_taints)
NODE_AFFINITY: Final = Aim("preferred node affinity", lambda pod, occupancy: -node_affinity_weights(pod, occupancy))
POD_AFFINITY: Final = Aim("preferred pod affinity", _pod_affinity_cost)
SPREAD: Final = Aim("soft topology spread", spread_excess)
DUPLICATES: Final = Aim("duplicates", duplicate_excess)
DECLARED_AIMS: Final = (TAINTS, NODE_AFFINITY, POD_AFFINITY, SPREAD)  # by pods and nodes; the most important first


def preference_costs(pod: Pod, occupancy: Occupancy) -> Iterator[Counts | Mask]:
    """Yield how badly each node suits a pod, the most important first.

    A workload keeps its second node and zone even against its declared aims. Any further spread comes after those.
    """
    spread = replica_spread(pod, occupancy)
    yield from spread.collapse_costs()
    yield from (aim.cost(pod, occupancy) for aim in DECLARED_AIMS)
    yield from spread.crowding_costs()


def replica_spread(pod: Pod, occupancy: Occupancy) -> ReplicaSpread:
    """Return where the other pods of a pod's workload will be, once all moves have ended."""
    rows = occupancy.rows
    workload = occupancy.cluster.workload_of.get(pod.uid)
    sibling_rows = [] if workload is None else replica_rows(workload, occupancy, besides={pod.uid})
    siblings = np.bincount(np.array(sibling_rows, np.intp), minlength=len(rows.nodes))
    source = rows.row.get(pod.node or "")
    return ReplicaSpread(
        nodes=DomainSpread(siblings, np.arange(len(siblings)), source=source),
        zones=DomainSpread(siblings, zone_numbers(occupancy), source=source),
    )


def replica_rows(workload: WorkloadRef, occupancy: Occupancy, *, besides: Container[str]) -> list[int]:
    """Return the node's row for each of a workload's pods once all moves have ended, `besides` those of some UIDs."""
    present = occupancy.view.memo((replica_rows, workload), partial(occupancy.view.pods_in, workload))
    controllers = {_controller(pod) for pod in present}
    planned = [pod for pod in occupancy.planned_pods() if _controller(pod) in controllers]
    bound = (pod for pod in (*present, *planned) if pod.node in occupancy.rows.row)
    return [occupancy.row_of(pod) for pod in bound if pod.uid not in besides and remains(pod, occupancy)]


def zone_numbers(occupancy: Occupancy) -> Codes:
    """Return a number for each node's zone. The nodes without a zone label share the number 0."""
    return occupancy.rows.codes(ZONE) + 1


def _zeros(occupancy: Occupancy) -> Counts:
    return np.zeros(len(occupancy.rows.nodes), np.int64)


def bound_pods(occupancy: Occupancy) -> Sequence[Pod]:
    """Return the snapshot's pods that occupy a known node."""
    pods_on = occupancy.view.pods_on
    return occupancy.view.memo(
        bound_pods, lambda: [pod for node in occupancy.rows.row for pod in pods_on.get(node, ())]
    )


def _affinity_terms(pod: Pod) -> Iterator[tuple[tuple[int, PodTerm], LabelSelector | None]]:
    required = ((_HARD_AFFINITY_WEIGHT, term) for term in pod.constraints.affinity)
    return (((weight, term), term.selector) for weight, term in (*required, *preferences_of(pod).pods))


def _spread_terms(pod: Pod) -> Iterator[tuple[tuple[str, SpreadConstraint], LabelSelector | None]]:
    return (((pod.namespace, constraint), constraint.counting) for constraint in preferences_of(pod).spread)


class TermIndex[Term]:
    """The terms that pods carry, indexed by a label that each term's selector requires."""

    def __init__(
        self, pods: Iterable[Pod], terms_of: Callable[[Pod], Iterable[tuple[Term, LabelSelector | None]]]
    ) -> None:
        """Index the terms of these pods, reading those of each template once."""
        self.terms_of = terms_of
        self.by_label: dict[Label | None, dict[Term, list[Pod]]] = {}
        carriers = (pod for pod in pods if pod.constraints.preferences is not None or pod.constraints.affinity)
        for members in group_by(carriers, lambda pod: (id(pod.constraints), pod.namespace)).values():
            for term, selector in terms_of(members[0]):
                if selector is None:
                    continue
                for label in selector.needed() or (None,):
                    self.by_label.setdefault(label, {}).setdefault(term, []).extend(members)

    def selecting(self, pod: Pod, *, also: Iterable[Pod] = ()) -> Iterator[tuple[Term, list[Pod]]]:
        """Yield the terms that may select a pod, with the pods that carry them. `also` are pods outside the index."""
        for label in (None, *pod.labels.items()):
            yield from self.by_label.get(label, {}).items()
        yield from ((term, [other]) for other in also for term, _ in self.terms_of(other))

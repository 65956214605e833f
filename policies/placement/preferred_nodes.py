"""Finds a node that meets a pod's soft constraints clearly better than any in kube-scheduler's sample.

kube-scheduler checks the node before it binds the pod, so what is unknown here, such as volumes, costs only a try.

The preferences of other pods and cached images count only within the sample.
"""

from collections.abc import Collection, Iterable
from itertools import islice
from typing import Final

import numpy as np
from numpy.typing import NDArray

from policies.feasibility.node_filters import tolerated
from policies.feasibility.occupancy import Counts, Mask
from policies.feasibility.preferences import avoids, preferences_of, spread_term
from policies.feasibility.scheduler_scores import HOSTNAME
from policies.placement.filter import PlacementView, decide_filter
from policies.placement.node_columns import NodeColumns
from policies.placement.prioritize import decide_prioritize
from policies.placement.sampling import last_resorts
from policies.values.cluster import why_unusable
from policies.values.pods import Pod, SpreadConstraint
from policies.values.resources import NodeSelectorTerm, Operator, Requirement

type _Costs = NDArray[np.float64]

_TAINT_WEIGHT: Final = 1.5  # kube-scheduler weighs taints by 3, and the other kinds by 2
_CLEARLY: Final = 0.05  # missing the heaviest term costs 1
_FIRST_FEW: Final = 20
_RANKED: Final = 10


def preferred_node(
    pod: Pod, sample: Collection[str], view: PlacementView, columns: NodeColumns, *, skip: Iterable[str]
) -> str | None:
    """Return the node that a pod should try in place of the sample, or None if the sample is about as good."""
    if _is_plainly_met(pod, sample, view, columns):
        return None
    offered = columns.named(sample)
    selected = _selected(pod, columns)
    shunned = columns.named(
        [*skip, *view.reserved.others, *(name for nodes in last_resorts(view) for name in [*nodes])]
    )
    fullness = _fullness(pod, columns)
    usable = (offered | (_allowed(pod, columns, selected) & (fullness <= 1))) & ~shunned
    usable[0] = False
    if not usable.any():
        return None
    costs = np.where(usable, _costs(pod, columns, usable=usable, selected=selected), np.inf)
    if costs[offered].min() < costs.min() + _CLEARLY:
        return None
    # A nominated node is not scored, so replicas are kept apart and load is weighed here.
    rows = np.flatnonzero(costs == costs.min())
    siblings = columns.siblings(pod)[rows]
    rows = rows[siblings == siblings.min()]
    best = [columns.nodes[row].name for row in rows[fullness[rows].argsort(kind="stable")[:_RANKED]]]
    if not (passed := decide_filter(pod, best, view).passed):
        return None
    scores = decide_prioritize(pod, passed, view)
    return passed[scores.index(max(scores))]


def _is_plainly_met(pod: Pod, sample: Collection[str], view: PlacementView, columns: NodeColumns) -> bool:
    """Return whether one of the first nodes leaves nothing to wish for. This settles most calls without arrays.

    Terms about zones, or other large domains, need no count if each domain has a node that meets all the rest.
    """
    own = pod.constraints
    wishes = preferences_of(pod)
    terms = [*wishes.pods, *((-1, spread_term(constraint, pod.namespace)) for constraint in wishes.spread)]
    key, *more = {term.topology_key for weight, term in terms if weight > 0 or term.topology_key != HOSTNAME} or {""}
    domains = columns.count_domains(key) if key else 0
    if more or domains > _FIRST_FEW:
        return False
    taken = [rows for _, term in terms if term.topology_key != key for rows in columns.matching(term)]
    seen: set[str | None] = {None}
    avoided: Counts | None = None
    for name in islice(sample, _FIRST_FEW if wishes.nodes or terms else None):
        node = columns.nodes[row := columns.row.get(name, 0)]
        if node.taints and avoided is None:
            avoided = _avoided_taints(pod, columns)
        if (
            (avoided is None or not avoided[row])
            and not any(row in rows for rows in taken)
            and all(term.matches(node.labels, name) for _, term in wishes.nodes)
            and not (own.preferences and any(name in nodes for nodes in last_resorts(view)))
        ):
            seen.add(node.labels.get(key))
            if len(seen) > domains:
                return True
    return False


def _avoided_taints(pod: Pod, columns: NodeColumns) -> Counts:
    own = pod.constraints
    return columns.by_taints(("soft", own.tolerations), lambda taints: sum(avoids(own, taint) for taint in taints))


def _selected(pod: Pod, columns: NodeColumns) -> Mask:
    """Return the nodes that meet a pod's node selector and required node affinity."""
    own = pod.constraints
    mask = np.ones(len(columns.nodes), np.bool_)
    for key, value in own.node_selector:
        mask &= columns.meeting(NodeSelectorTerm((Requirement(key, Operator.IN, (value,)),)))
    if own.node_terms is not None:
        mask &= np.any([*map(columns.meeting, own.node_terms)], axis=0)
    return mask


def _fullness(pod: Pod, columns: NodeColumns) -> _Costs:
    """Return the largest share of a resource that would be requested on each node with the pod."""
    shares = np.zeros(len(columns.nodes))
    for name, amount in pod.requests.amounts.items():
        if amount:
            shares = np.maximum(shares, (columns.requested[name] + amount) / np.maximum(columns.allocatable(name), 0.5))
    return shares


def _allowed(pod: Pod, columns: NodeColumns, selected: Mask) -> Mask:
    own = pod.constraints
    mask = selected & (usable_nodes(columns) > 0)
    mask &= columns.by_taints(("hard", own.tolerations), lambda taints: tolerated(taints, own.tolerations)) > 0
    for term in own.anti_affinity:
        mask &= columns.in_domain(term) == 0
    for term in own.affinity:
        if (counts := columns.in_domain(term)).any():  # the first pod of a group may go anywhere
            mask &= counts > 0
    for constraint in own.spread:
        mask &= _excess_skew(pod, constraint, columns, selected=selected, among=selected) == 0
    if own.host_ports:
        mask &= columns.siblings(pod) == 0
    return mask


def usable_nodes(columns: NodeColumns) -> Counts:
    """Return 1 for each node that takes new pods, and 0 for the others."""
    return columns.column(why_unusable, lambda node: why_unusable(node) is None)


def _excess_skew(pod: Pod, spread: SpreadConstraint, columns: NodeColumns, *, selected: Mask, among: Mask) -> _Costs:
    """Return by how much the pod would exceed `maxSkew` on each node, against the emptiest domain `among` these."""
    counts = columns.in_domain(spread_term(spread, pod.namespace), on=selected if spread.honour_affinity else True)
    labelled = columns.domains(spread.topology_key) > 0
    fewest = counts[among & labelled].min(initial=counts.max())
    return np.where(labelled, np.maximum(counts + 1 - fewest - spread.max_skew, 0), np.inf)


def _costs(pod: Pod, columns: NodeColumns, *, usable: Mask, selected: Mask) -> _Costs:
    """Return each node's cost: the weights of the terms that it misses, as shares of the heaviest of their kind.

    Being `n` pods too many misses `n / (n + 1)` of a term. A term that tells no usable nodes apart has no weight.
    """
    wishes = preferences_of(pod)

    def missed(terms: Iterable[tuple[int, _Costs | Mask]]) -> _Costs:
        telling = [(weight, miss) for weight, miss in terms if (seen := miss[usable]).min() != seen.max()]
        heaviest = max((weight for weight, _ in telling), default=1)
        return sum(
            (np.asarray(miss, np.float64) * (weight / heaviest) for weight, miss in telling), np.zeros(len(usable))
        )

    taints = _avoided_taints(pod, columns)
    near = ((weight, columns.in_domain(term)) for weight, term in wishes.pods)
    skews = (_excess_skew(pod, constraint, columns, selected=selected, among=usable) for constraint in wishes.spread)
    return (
        _TAINT_WEIGHT * missed([(1, taints / max(1, int(taints[usable].max())))])
        + missed((weight, ~columns.meeting(term)) for weight, term in wishes.nodes)
        + missed((abs(weight), pods == 0 if weight > 0 else pods / (pods + 1)) for weight, pods in near)
        + missed((1, 1 - 1 / (skew + 1)) for skew in skews)
    )

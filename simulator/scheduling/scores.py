"""kube-scheduler's default score plugins, with their weights and normalization.

Scores are arrays with one element per feasible node. ImageLocality is left out: simulated nodes have no images, so it
would score them all the same.
"""

from dataclasses import replace
from functools import partial
from typing import Final

import numpy as np
from numpy.typing import NDArray

from policies.feasibility.node_filters import tolerated
from policies.feasibility.occupancy import term_matches_pod
from policies.feasibility.pod_filters import eligible_nodes
from policies.values.cluster import Node, Taint
from policies.values.pods import Pod, PodTerm, SpreadConstraint, Toleration
from policies.values.resources import CPU, MEMORY, LabelSelector, NodeSelectorTerm
from simulator.scheduling.cache import SchedulerOccupancy
from simulator.scheduling.pods import PodInfo

Scores = NDArray[np.int64]
FeasibleRows = NDArray[np.intp]
BEST: Final = 100  # MaxNodeScore
_HOST: Final = "kubernetes.io/hostname"
_BY_DEFAULT: Final = ((_HOST, 3), ("topology.kubernetes.io/zone", 5))  # systemDefaultConstraints with their maxSkew
_RESOURCES: Final = (CPU, MEMORY)  # the defaults of NodeResourcesFitArgs and NodeResourcesBalancedAllocationArgs
_SOFT: Final = "PreferNoSchedule"


def spread_scores(
    info: PodInfo, standing: SchedulerOccupancy, chosen: FeasibleRows, siblings: LabelSelector | None
) -> Scores:
    """Score by topology spread, like PodTopologySpread's PreScore, Score and NormalizeScore.

    By default, a pod without constraints is spread over hosts and zones, away from pods that match `siblings`.
    """
    explicit = info.spreads_explicitly
    constraints = info.preferences.spread if explicit else _defaults(siblings)
    if not constraints:
        return np.zeros(len(chosen), np.int64)
    pod = replace(info.pod, constraints=replace(info.pod.constraints, spread=constraints if explicit else ()))
    codes = [standing.rows.codes(constraint.topology_key)[chosen] for constraint in constraints]
    counts = np.logical_and.reduce([domains >= 0 for domains in codes]) if explicit else np.ones(len(chosen), np.bool_)
    raw = np.zeros(len(chosen), np.float64)
    for constraint, domains in zip(constraints, codes, strict=True):
        near = _near(pod, constraint, standing, chosen)
        size = len(np.unique(domains[counts]))
        if constraint.topology_key == _HOST:
            size = int(np.count_nonzero(counts))
        raw += np.where(domains >= 0, near * np.log(size + 2.0) + (constraint.max_skew - 1), 0.0)
    return _least_first(np.floor(raw + 0.5).astype(np.int64), counts)


def _defaults(siblings: LabelSelector | None) -> tuple[SpreadConstraint, ...]:
    if siblings is None:
        return ()
    return tuple(SpreadConstraint(key, skew, siblings) for key, skew in _BY_DEFAULT)


def _near(pod: Pod, constraint: SpreadConstraint, standing: SchedulerOccupancy, chosen: FeasibleRows) -> Scores:
    """Count the matching, non-terminating pods in the topology domain of each node in `chosen`."""
    term = PodTerm(constraint.topology_key, constraint.counting, frozenset({pod.namespace}))
    pods = standing.matching(term)
    if constraint.topology_key == _HOST:
        return pods[chosen]
    codes = standing.rows.codes(constraint.topology_key)
    counted = pods * eligible_nodes(pod, constraint, standing)
    return np.bincount(codes + 1, weights=counted, minlength=len(codes) + 1).astype(np.int64)[codes[chosen] + 1]


def _least_first(raw: Scores, counts: NDArray[np.bool_]) -> Scores:
    """Normalize so that fewer matching pods score higher; nodes that lack a topology key score 0."""
    if not counts.any():
        return np.zeros(len(raw), np.int64)
    least = int(raw[counts].min())
    most = int(raw[counts].max())
    if most == 0:
        return np.where(counts, BEST, 0)
    return np.where(counts, BEST * (most + least - raw) // most, 0)


def affinity_scores(info: PodInfo, standing: SchedulerOccupancy, chosen: FeasibleRows) -> Scores:
    """Score by pod affinity (InterPodAffinity).

    This counts the pod's own preferred terms, and the terms of bound pods that select the pod.
    """
    sums = np.zeros(len(chosen), np.int64)
    for weight, term in info.preferences.pods:
        rows = np.array([standing.row_of(other) for other in standing.crowd.matching(term)], np.intp)
        sums += weight * _shared(np.bincount(rows, minlength=len(standing.rows.nodes)), term, standing, chosen)
    for term, weight, carriers in standing.carried():
        if term_matches_pod(term, info.pod, standing.cluster, unknown=False):
            sums += weight * _shared(carriers, term, standing, chosen)
    least = int(sums.min())
    most = int(sums.max())
    if least == most:
        return np.zeros(len(chosen), np.int64)
    return (BEST * ((sums - least) / (most - least))).astype(np.int64)


def _shared(pods: Scores, term: PodTerm, standing: SchedulerOccupancy, chosen: FeasibleRows) -> Scores:
    """For each node in `chosen`, return the sum of the per-node counts `pods` over that node's topology domain."""
    codes = standing.rows.codes(term.topology_key)
    sums = np.bincount(codes + 1, weights=pods, minlength=2).astype(np.int64)
    sums[0] = 0  # nodes without the topology key are in no domain
    return sums[codes[chosen] + 1]


def score(
    info: PodInfo,
    standing: SchedulerOccupancy,
    chosen: FeasibleRows,
    siblings: LabelSelector | None,
    *,
    packs: bool = False,
) -> Scores:
    """Return the weighted sum of all plugins' scores for each node in `chosen`, with weights from `getDefaultPlugins`.

    `siblings` is the default spread selector, used if the pod has no spread constraints. With `packs`, the fullest
    node scores highest (`MostAllocated`).
    """
    free = least_allocated(info, standing, chosen)
    total = (BEST - free if packs else free) + balanced_allocation(info, standing, chosen)
    total += 3 * taint_scores(info, standing, chosen)
    total += 2 * node_affinity_scores(info, standing, chosen)
    total += 2 * spread_scores(info, standing, chosen, siblings)
    total += 2 * affinity_scores(info, standing, chosen)
    return total


def least_allocated(info: PodInfo, standing: SchedulerOccupancy, chosen: FeasibleRows) -> Scores:
    """Score by the mean share of CPU and memory left free after placing the pod (`leastResourceScorer`)."""
    total = np.zeros(len(chosen), np.int64)
    weights = np.zeros(len(chosen), np.int64)
    for name in _RESOURCES:
        room = standing.room(name)[chosen]
        left = room - standing.counted(name)[chosen] - info.counted[name]
        total += np.where(left > 0, left * BEST // np.maximum(room, 1), 0)
        weights += room > 0
    return total // np.maximum(weights, 1)


def balanced_allocation(info: PodInfo, standing: SchedulerOccupancy, chosen: FeasibleRows) -> Scores:
    """Score by how much the pod improves the balance of CPU and memory usage (`balancedResourceScorer`)."""
    if not any(info.pod.requests[name] for name in _RESOURCES):
        return np.zeros(len(chosen), np.int64)
    room = [standing.room(name)[chosen] for name in _RESOURCES]
    used = [allocatable - standing.free(name)[chosen] for name, allocatable in zip(_RESOURCES, room, strict=True)]
    after = [in_use + info.pod.requests[name] for name, in_use in zip(_RESOURCES, used, strict=True)]
    half = BEST // 2
    return half + (half + _balance(after, room) - _balance(used, room)) // 2


def _balance(used: list[Scores], room: list[Scores]) -> Scores:
    cpu, memory = (np.minimum(in_use / np.maximum(whole, 1), 1.0) for in_use, whole in zip(used, room, strict=True))
    deviation = np.where((room[0] > 0) & (room[1] > 0), np.abs((cpu - memory) / 2), 0.0)
    return ((1 - deviation) * BEST).astype(np.int64)


def taint_scores(info: PodInfo, standing: SchedulerOccupancy, chosen: FeasibleRows) -> Scores:
    """Score nodes by their untolerated PreferNoSchedule taints, where fewer is better (TaintToleration)."""
    counts = np.zeros(len(chosen), np.int64)
    for taint, rows in standing.rows.tainted.items():
        if taint.effect == _SOFT and not _tolerates(info.pod.constraints.tolerations, taint):
            counts += rows[chosen]
    return BEST - _normalized(counts)


def _tolerates(tolerations: tuple[Toleration, ...], taint: Taint) -> bool:
    """Return whether a PreferNoSchedule taint is tolerated, by checking it as if it were NoSchedule."""
    fitting = (toleration for toleration in tolerations if toleration.effect in {"", _SOFT})
    hard = tuple(Toleration(toleration.key, toleration.operator, toleration.value) for toleration in fitting)
    return tolerated((Taint(taint.key, taint.value, "NoSchedule"),), hard)


def node_affinity_scores(info: PodInfo, standing: SchedulerOccupancy, chosen: FeasibleRows) -> Scores:
    """Score by the total weight of the preferred terms that a node matches (NodeAffinity)."""
    counts = np.zeros(len(chosen), np.int64)
    for weight, term in info.preferences.nodes:
        matching = standing.mask(("preferred", term), partial(standing.rows.where, partial(_matches, term)))
        counts += weight * matching[chosen]
    return _normalized(counts)


def _matches(term: NodeSelectorTerm, node: Node) -> bool:
    return term.matches(node.labels, node.name)


def _normalized(counts: Scores) -> Scores:
    """Scale scores so that the highest is 100 (`DefaultNormalizeScore`)."""
    highest = int(counts.max(initial=0))
    return counts if highest == 0 else BEST * counts // highest

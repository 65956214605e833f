"""kube-scheduler's default score plugins and their weights, to predict which node it would choose for a pod.

ImageLocality is left out, because Bayplan does not read the images of nodes. The simulator has a separate
implementation, which the tests compare this one with.

The scores follow 1.36 and 1.37. Earlier versions score the balance of CPU and memory differently, so a close call can
go to another node there.
"""

from dataclasses import dataclass
from functools import lru_cache
from typing import Final

import numpy as np

from policies.feasibility.occupancy import Amounts, Counts, Mask, Occupancy, term_matches_pod
from policies.feasibility.preferences import (
    avoided_taints,
    count_by_domain,
    node_affinity_weights,
    pod_affinity_weights,
    preferences_of,
    spread_nodes,
    spread_term,
)
from policies.values.pods import Pod, SpreadConstraint
from policies.values.resources import CPU, MEMORY, ContainerRequests, RequestParts, Resources

HOSTNAME: Final = "kubernetes.io/hostname"
_BEST: Final = 100
_SCORED: Final = (CPU, MEMORY)
_ASSUMED: Final = {CPU: 100, MEMORY: 200 * 2**20}  # for a container without that request
SAMPLE_SIZE: Final = 100  # nodes; kube-scheduler's smallest sample, which `percentageOfNodesToScore: 1` selects


@dataclass(frozen=True, slots=True, kw_only=True)
class PodToPlace:
    """A replacement as kube-scheduler scores it.

    `pod` has the UID of the pod that it replaces, which therefore does not count. `original` is that pod as
    kube-scheduler will see it, terminating or detached, or None if it will be gone. `default_spread` holds the soft
    constraints that the scheduler adds to a pod without any. Unless they are `built_in`, a node needs all their keys.
    """

    pod: Pod
    original: Pod | None = None
    default_spread: tuple[SpreadConstraint, ...] = ()
    built_in: bool = True


def score_nodes(placing: PodToPlace, occupancy: Occupancy, feasible: Mask, *, added: Counts | int = 0) -> Counts:
    """Return kube-scheduler's total score for each feasible node, and -1 for the others.

    Most plugins scale their scores over the feasible nodes, so a node's score depends on which others are feasible.
    `added` is the weight of the preferred node affinity that admission will add.
    """
    total = np.full(len(feasible), -1, np.int64)
    if not feasible.any():
        return total
    pod = placing.pod
    near = pod_affinity_weights(pod, occupancy, counts=lambda _: True, original=placing.original)[feasible]
    total[feasible] = (
        (_least_allocated(placing, occupancy) + _balanced_allocation(placing, occupancy))[feasible]
        + 3 * (_BEST - _share_of_highest(avoided_taints(pod, occupancy)[feasible]))
        + 2 * _share_of_highest((node_affinity_weights(pod, occupancy) + added)[feasible])
        + 2 * _topology_spread(placing, occupancy, feasible)[feasible]
        + 2 * (_BEST * ((near - near.min()) / max(1.0, float(np.ptp(near))))).astype(np.int64)
    )
    return total


def default_sample_size(nodes: int) -> int:
    """Return at how many feasible nodes kube-scheduler stops without `percentageOfNodesToScore`: 420 of 1,000."""
    percent = max(5, 50 - nodes // 125)
    return max(SAMPLE_SIZE, nodes * percent // 100)


def scored_share(nodes: int, feasible: int) -> float:
    """Return the share of the feasible nodes that kube-scheduler scores if `percentageOfNodesToScore` is not set."""
    return min(1.0, default_sample_size(nodes) / max(1, feasible))


def chance_to_score(wanted: Mask, feasible: Mask) -> float:
    """Return the chance that kube-scheduler's sample of the feasible nodes has at least one of the wanted ones."""
    return 1 - (1 - scored_share(len(feasible), int(np.count_nonzero(feasible)))) ** int(np.count_nonzero(wanted))


def _share_of_highest(values: Counts) -> Counts:
    return _BEST * values // max(1, int(values.max()))


def _least_allocated(placing: PodToPlace, occupancy: Occupancy) -> Counts:
    """Score by the mean share of CPU and memory that stays free (NodeResourcesFit)."""
    shares = []
    offered = []
    for name in _SCORED:
        allocatable = occupancy.allocatable(name)
        left = _free(placing, occupancy, name) - _assumed_on_nodes(placing, occupancy, name)
        left = left - _scored_requests(placing.pod)[name]
        shares.append(_BEST * np.maximum(left, 0) // np.maximum(allocatable, 1))
        offered.append(allocatable > 0)
    return np.asarray(np.sum(shares, axis=0) // np.maximum(np.sum(offered, axis=0), 1))


def _balanced_allocation(placing: PodToPlace, occupancy: Occupancy) -> Counts:
    """Score by how much closer the pod brings the shares of CPU and memory (NodeResourcesBalancedAllocation)."""
    requests = placing.pod.requests
    if not any(requests[name] for name in _SCORED):
        return np.zeros(len(occupancy.rows.nodes), np.int64)
    allocatable = np.array([occupancy.allocatable(name) for name in _SCORED])
    before = allocatable - [_free(placing, occupancy, name) for name in _SCORED]

    def balance(used: Amounts) -> Counts:
        cpu, memory = np.minimum(used / np.maximum(allocatable, 1), 1.0)
        imbalance = np.where(allocatable.all(axis=0), np.abs(cpu - memory) / 2, 0.0)
        score: Counts = ((1 - imbalance) * _BEST).astype(np.int64)
        return score

    half = _BEST // 2
    return half + (half + balance(before + np.array([[requests[name]] for name in _SCORED])) - balance(before)) // 2


def _gone(placing: PodToPlace, occupancy: Occupancy) -> Pod | None:
    """Return the pod that is being replaced if it is in the snapshot, but will not be there for the scheduler."""
    old = occupancy.cluster.pods.get(placing.pod.uid) if placing.original is None else None
    return old if old is not None and old.node in occupancy.rows.row else None


def _free(placing: PodToPlace, occupancy: Occupancy, resource: str) -> Amounts:
    free = occupancy.free(resource).copy()
    if (old := _gone(placing, occupancy)) is not None:
        free[occupancy.row_of(old)] += old.requests[resource]
    return free


def _assumed_on_nodes(placing: PodToPlace, occupancy: Occupancy, resource: str) -> Amounts:
    """Return what kube-scheduler adds to each node's requests for the containers that request nothing."""

    def assumed(pod: Pod) -> int:
        return _scored_requests(pod)[resource] - pod.requests[resource]

    def bound() -> Amounts:
        pods_on = occupancy.view.pods_on
        return np.array([sum(map(assumed, pods_on.get(node, ()))) for node in occupancy.rows.row], np.int64)

    key = "assumed requests", resource
    amounts = occupancy.view.memo(key, bound) + occupancy.planned_sum(key, assumed)
    if (old := _gone(placing, occupancy)) is not None:
        amounts[occupancy.row_of(old)] -= assumed(old)
    return amounts


def _scored_requests(pod: Pod) -> Resources:
    amounts = pod.requests.amounts
    if not pod.request_parts.containers and CPU in amounts and MEMORY in amounts:
        return pod.requests
    return _with_assumed(pod.requests, pod.request_parts)


@lru_cache(4096)
def _with_assumed(requests: Resources, parts: RequestParts) -> Resources:
    if not parts.containers:
        return Resources({**_ASSUMED, **requests.amounts})
    assumed = {name: amount for name, amount in _ASSUMED.items() if not parts.pod_level[name]}
    filled = tuple(
        ContainerRequests(container.name, Resources({**assumed, **container.requests.amounts}), container.ends)
        for container in parts.containers
    )
    return requests.largest_with(RequestParts(containers=filled, overhead=parts.overhead).total())


def _topology_spread(placing: PodToPlace, occupancy: Occupancy, feasible: Mask) -> Counts:
    """Score by how few matching pods share each node's domains (PodTopologySpread)."""
    own = preferences_of(placing.pod).spread
    constraints = own or placing.default_spread
    together = () if placing.built_in and not own else constraints
    with_key = (occupancy.rows.codes(constraint.topology_key) >= 0 for constraint in together)
    scored = np.logical_and.reduce([feasible, *with_key])
    if not constraints or not scored.any():
        return np.zeros(len(feasible), np.int64)
    crowding = np.zeros(len(feasible))
    for constraint in constraints:
        codes = occupancy.rows.codes(constraint.topology_key)
        domains = np.count_nonzero(scored) if constraint.topology_key == HOSTNAME else len(np.unique(codes[scored]))
        counts = _spread_counts(placing, constraint, occupancy, together=together)
        crowding += np.where(codes >= 0, counts * np.log(domains + 2) + (constraint.max_skew - 1), 0.0)
    rounded = np.floor(crowding + 0.5).astype(np.int64)
    least = int(rounded[scored].min())
    most = int(rounded[scored].max())
    return np.where(scored, _BEST * (most + least - rounded) // most if most else _BEST, 0)


def _spread_counts(
    placing: PodToPlace, constraint: SpreadConstraint, occupancy: Occupancy, *, together: tuple[SpreadConstraint, ...]
) -> Counts:
    pod = placing.pod
    original = placing.original
    term = spread_term(constraint, pod.namespace)
    others = [other for other in occupancy.crowd.matching(term) if other.uid != pod.uid and occupancy.stays(other)]
    if original and not original.terminating and term_matches_pod(term, original, occupancy.cluster, unknown=False):
        others.append(original)
    eligible = spread_nodes(pod, constraint, occupancy, together=together)
    return count_by_domain(others, constraint.topology_key, occupancy, on=eligible)

"""Filters for volumes, inter-pod affinity and topology spread, and the functions that run all filters."""

from collections import Counter
from collections.abc import Container, Iterable, Iterator
from typing import Final

import numpy as np

from policies.feasibility.attachments import attachments, why_attach_limits_unknown
from policies.feasibility.node_filters import (
    EXTENDED_RESOURCES,
    HOST_PORTS,
    NODE_AFFINITY,
    NODE_FEATURES,
    RESOURCES,
    TAINTS,
    USABLE,
    FilterCause,
    Predicate,
    RejectedNodes,
    node_affinity_mask,
    tolerated,
)
from policies.feasibility.occupancy import Mask, Occupancy, term_matches_pod
from policies.values.cluster import Cluster, Node
from policies.values.evictions import Refusal, Scope
from policies.values.pods import Pod, PodTerm, SpreadConstraint
from policies.values.resources import NodeSelectorTerm
from policies.values.volumes import Claim, StorageClass
from policies.values.workload_kinds import traits_of


def filter_volumes(pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Reject nodes that cannot use a volume because of its node affinity, allowed topologies or access mode.

    Every node is rejected if a PVC is unknown, is being deleted, or is unbound and not waiting for its first consumer.
    The same holds if the PVC waits for a static volume or for a driver that tracks capacity, because Bayplan reads
    neither available volumes nor storage capacity.
    """
    for name in pod.claims:
        yield from _of_claim(pod, name, occupancy)


def _of_claim(pod: Pod, name: str, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    claim = occupancy.cluster.claims.get(f"{pod.namespace}/{name}")
    everywhere = ~occupancy.rows.named(())
    if claim is None:
        yield RejectedNodes("claim not found", everywhere, FilterCause.NO_CLAIM)
    elif claim.terminating:
        yield RejectedNodes("claim being deleted", everywhere)
    elif claim.volume is None:
        yield from _unbound(claim, occupancy, everywhere)
    elif claim.volume not in occupancy.cluster.volumes:
        yield RejectedNodes("volume not found", everywhere, FilterCause.NO_VOLUME)
    else:
        yield from _outside_volume_topology(occupancy.cluster.volumes[claim.volume].node_terms, occupancy)
        yield from _in_use(pod, claim, occupancy, everywhere)


def _unbound(claim: Claim, occupancy: Occupancy, everywhere: Mask) -> Iterator[RejectedNodes]:
    storage = occupancy.cluster.storage_classes.get(claim.storage_class or "")
    if storage is None or not storage.waits_for_first_consumer:
        yield RejectedNodes("claim unbound", everywhere, FilterCause.CLAIM_UNBOUND)
    elif storage.static:
        yield RejectedNodes("claim waits for a statically provisioned volume", everywhere)
    elif _is_finite(storage, occupancy.cluster):
        yield RejectedNodes("capacity for a new volume unknown", everywhere)
    else:
        yield from _outside_volume_topology(storage.allowed_topologies, occupancy)
        if claim.node is not None:
            yield RejectedNodes("volume being provisioned for another node", ~occupancy.rows.named([claim.node]))


def _is_finite(storage: StorageClass, cluster: Cluster) -> bool:
    driver = cluster.csi_drivers.get(storage.driver or "")
    return driver is not None and driver.finite


def _outside_volume_topology(
    terms: tuple[NodeSelectorTerm, ...] | None, occupancy: Occupancy
) -> Iterator[RejectedNodes]:
    """Yield the nodes that none of the terms matches."""
    if terms is None:
        return
    zonal = any("zone" in requirement.key for term in terms for requirement in term.expressions)
    rows = occupancy.mask(
        ("reach", terms),
        lambda: occupancy.rows.where(lambda node: not any(term.matches(node.labels, node.name) for term in terms)),
    )
    yield RejectedNodes("volume zone" if zonal else "volume node affinity", rows, FilterCause.VOLUME_AFFINITY)


def _in_use(pod: Pod, claim: Claim, occupancy: Occupancy, everywhere: Mask) -> Iterator[RejectedNodes]:
    """Reject the nodes that cannot mount a volume because another pod is using it.

    A single-node volume rules out all nodes except the other pod's. A ReadWriteOncePod volume rules out every node.
    """
    if claim.shared:
        return
    for user in occupancy.view.users_of.get(f"{claim.namespace}/{claim.name}", ()):
        if user.uid == pod.uid or user.node is None:
            continue
        if claim.exclusive:
            yield RejectedNodes("volume in use by another pod", everywhere, FilterCause.USED_BY_POD)
        else:
            yield RejectedNodes(
                "volume in use on another node",
                everywhere & ~occupancy.rows.named([user.node]),
                FilterCause.USED_ON_NODE,
            )


VOLUMES = Predicate("volumes", filter_volumes)
"""The pod's volumes cannot be used on the node."""


def filter_csi_drivers(pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Reject nodes that lack a volume's CSI driver, if its CSIDriver sets `preventPodSchedulingIfMissing`.

    This follows kube-scheduler's NodeVolumeLimits (since 1.35, enabled by default since 1.37). Without that setting a
    missing driver rejects no node, as it may be installed later.

    For migrated in-tree volumes this is stricter than kube-scheduler 1.37, which was observed to accept a node without
    a CSINode. That can miss a destination, but never picks a wrong one.
    """
    known = occupancy.cluster.csi_drivers
    for driver in sorted({volume.driver for volume in attachments(pod, occupancy.cluster)}):
        if driver in known and known[driver].needed:
            yield RejectedNodes(f"no driver {driver}", _without_driver(driver, occupancy))


def _without_driver(driver: str, occupancy: Occupancy) -> Mask:
    def lacks(node: Node) -> bool:
        csi = occupancy.cluster.csi_nodes.get(node.name)
        return csi is None or driver not in csi.drivers

    return occupancy.mask(("driver", driver), lambda: occupancy.rows.where(lacks))


CSI_DRIVERS = Predicate("csi-drivers", filter_csi_drivers)
"""The node lacks a CSI driver that the pod needs."""


def filter_attach_limits(pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Reject nodes where the pod's volumes would exceed a CSI driver's attach limit, as NodeVolumeLimits does.

    Each attached volume counts once per node, even if no pod uses it. A node that reports no limit has none. If the
    limits could not be read, every node is rejected.
    """
    wanted = attachments(pod, occupancy.cluster)
    cluster = occupancy.cluster
    if wanted and why_attach_limits_unknown(cluster) is not None:
        yield RejectedNodes("attach limits unknown", occupancy.rows.where(lambda _node: True))
    else:
        for driver in sorted({volume.driver for volume in wanted}):
            volumes = [volume for volume in wanted if volume.driver == driver]
            yield RejectedNodes(f"attach limit of {driver}", occupancy.attached.full(driver, volumes))


ATTACH_LIMITS = Predicate("attach-limits", filter_attach_limits)
"""The node cannot attach more volumes."""


def filter_anti_affinity(pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Reject nodes that violate required anti-affinity: this pod's, or that of a pod in the same topology domain.

    Terminating pods count, as in kube-scheduler. The pod being moved does not count against itself.
    """
    for term in pod.constraints.anti_affinity:
        others = occupancy.crowd.matching(term, assume_unknown=True)
        yield RejectedNodes(
            "anti-affinity", _domains(pod, others, term.topology_key, occupancy), FilterCause.OWN_ANTI_AFFINITY
        )
    for opposition in occupancy.crowd.opposing(pod):
        rows = _domains(pod, opposition.pods, opposition.term.topology_key, occupancy)
        yield RejectedNodes("anti-affinity of a pod there", rows)


def _domains(pod: Pod, others: Iterable[Pod], key: str, occupancy: Occupancy) -> Mask:
    rows = (occupancy.row_of(other) for other in others if other.uid != pod.uid)
    return occupancy.rows.sharing_domain(key, rows)


ANTI_AFFINITY = Predicate("anti-affinity", filter_anti_affinity)
"""A required pod anti-affinity forbids the node."""


def filter_affinity(pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Reject nodes that do not satisfy the pod's required affinity, ignoring pods that are leaving.

    As in kube-scheduler, the first pod of a group that matches its own terms may go to any node with the topology keys.
    A leaving pod does not satisfy a term, since it may be gone at any moment. But kube-scheduler counts it until then,
    so meanwhile no other pod is the first of its group, not even its own replacement.
    """
    terms = pod.constraints.affinity
    matches = _affinity_matches(pod, occupancy)
    rows = [occupancy.row_of(other) for other in matches if other.uid != pod.uid and occupancy.stays(other)]
    founds = not rows and all(term_matches_pod(term, pod, occupancy.cluster, unknown=False) for term in terms)
    for term in terms:
        key = term.topology_key
        near = occupancy.rows.codes(key) >= 0 if founds else occupancy.rows.sharing_domain(key, rows)
        yield RejectedNodes("affinity", ~near)
    if founds:
        yield from held_by_terminating(pod, occupancy)


def held_by_terminating(pod: Pod, occupancy: Occupancy, *, waiting: Container[str] = ()) -> Iterator[RejectedNodes]:
    """Reject the nodes that a pod's affinity rules out while all the pods it matches are still terminating.

    A node passes only if it shares a topology domain with every one of those pods. `waiting` holds the UIDs of planned
    pods with the same terms, which do not count as matches.
    """
    matches = [other for other in _affinity_matches(pod, occupancy) if other.uid not in waiting]
    if any(other.uid != pod.uid and occupancy.stays(other) for other in matches):
        return
    # A StatefulSet reuses the name, so it makes the replacement only once the pod is gone.
    overlaps = pod.node is not None and not traits_of(pod.owner).ordered
    for row in {occupancy.row_of(other) for other in matches if other.uid != pod.uid or overlaps}:
        for term in pod.constraints.affinity:
            yield RejectedNodes(
                "affinity to a terminating pod", ~occupancy.rows.sharing_domain(term.topology_key, [row])
            )


def _affinity_matches(pod: Pod, occupancy: Occupancy) -> Iterator[Pod]:
    """Yield the pods that match all of a pod's affinity terms and whose node has one of the topology keys."""
    terms = pod.constraints.affinity
    if not terms:
        return
    for other in occupancy.crowd.matching(terms[0]):
        labels = occupancy.rows.nodes[occupancy.row_of(other)].labels
        counted = any(term.topology_key in labels for term in terms)
        if counted and all(term_matches_pod(term, other, occupancy.cluster, unknown=False) for term in terms[1:]):
            yield other


AFFINITY = Predicate("affinity", filter_affinity)
"""A required pod affinity is not met on the node."""


def filter_spread(pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Reject nodes that lack the topology key, or where the pod would exceed `maxSkew`.

    Skew is measured against the emptiest eligible domain. Leaving pods and the pod being moved are not counted.
    """
    for constraint in pod.constraints.spread:
        codes = occupancy.rows.codes(constraint.topology_key)
        yield RejectedNodes(
            f"no label {constraint.topology_key} for topology spread", codes < 0, FilterCause.NO_TOPOLOGY_LABEL
        )
        eligible = eligible_nodes(pod, constraint, occupancy)
        domains = np.flatnonzero(np.bincount(codes[eligible]))
        if not domains.size:
            continue
        counts = _spread_counts(pod, constraint, occupancy, eligible=eligible)
        least = counts[domains].min() if domains.size >= constraint.min_domains else 0
        itself = int(constraint.counting is not None and constraint.counting.matches(pod.labels))
        yield RejectedNodes("topology spread", (codes >= 0) & (counts[codes] + itself - least > constraint.max_skew))


def _spread_counts(
    pod: Pod, constraint: SpreadConstraint, occupancy: Occupancy, *, eligible: Mask
) -> np.ndarray[tuple[int], np.dtype[np.intp]]:
    """Count the other matching pods in each topology domain, ignoring departing pods and ineligible nodes."""
    term = PodTerm(constraint.topology_key, constraint.counting, frozenset({pod.namespace}))
    rows = occupancy.staying_rows(term, besides=pod)
    codes = occupancy.rows.codes(constraint.topology_key)
    return np.bincount(codes[rows[eligible[rows]]], minlength=len(codes) + 1)


def eligible_nodes(pod: Pod, constraint: SpreadConstraint, occupancy: Occupancy) -> Mask:
    """Return the nodes that count for a spread constraint.

    They have all of the pod's topology keys, and pass its node affinity and taints where the constraint honours these.
    """
    mask = np.ones(len(occupancy.rows.nodes), np.bool_)
    for spread in pod.constraints.spread:
        mask &= occupancy.rows.codes(spread.topology_key) >= 0
    if constraint.honour_affinity:
        mask &= node_affinity_mask(pod.constraints, occupancy)
    if constraint.honour_taints:
        tolerations = pod.constraints.tolerations
        mask &= occupancy.rows.memo(
            ("tolerated", tolerations), lambda: occupancy.rows.where(lambda node: tolerated(node.taints, tolerations))
        )
    return mask


SPREAD = Predicate("topology-spread", filter_spread)
"""The pod would break a hard topology spread constraint."""

# The first filter to reject a node gives the reason. Fixed properties come before what pods compete for.
PREDICATES: Final[tuple[Predicate, ...]] = (
    USABLE,
    NODE_AFFINITY,
    NODE_FEATURES,
    TAINTS,
    VOLUMES,
    CSI_DRIVERS,
    EXTENDED_RESOURCES,
    RESOURCES,
    ATTACH_LIMITS,
    HOST_PORTS,
    ANTI_AFFINITY,
    AFFINITY,
    SPREAD,
)


class RemainingNodes:
    """The nodes that are still feasible during one search, and the number rejected for each reason."""

    def __init__(self, rows: Mask) -> None:
        self.open = rows.copy()
        self.reasons = Counter[str]()
        self.rejected: list[RejectedNodes] = []

    def close(self, rows: Mask, reason: str) -> None:
        """Mark nodes as rejected, counting only those that were still feasible."""
        closed = self.open & rows
        count = int(np.count_nonzero(closed))
        if count:
            self.reasons[reason] += count
            self.rejected.append(RejectedNodes(reason, closed))
            self.open ^= closed


def run_predicates(pod: Pod, occupancy: Occupancy, *, among: Mask) -> RemainingNodes:
    """Return the nodes in `among` that can take a pod, and why the others cannot."""
    sieve = RemainingNodes(among)
    for predicate in PREDICATES:
        if not sieve.open.any():
            break
        for closure in predicate.closures(pod, occupancy):
            sieve.close(closure.rows, closure.reason)
    return sieve


def why_infeasible(pod: Pod, node: str, occupancy: Occupancy) -> Refusal | None:
    """Return why a node cannot take a pod, named after the failing predicate; None if it can."""
    row = occupancy.rows.row[node]
    for predicate in PREDICATES:
        for closure in predicate.closures(pod, occupancy):
            if closure.rows[row]:
                return Refusal(predicate.name, f"{node}: {closure.reason}", Scope.NODE)
    return None

"""Violations of required pod affinity, and the moves that would cause one.

A pod's partners are the pods that match all of its affinity terms, as in kube-scheduler.
"""

from collections import Counter
from collections.abc import Iterator, Sequence

from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Occupancy, PodIndex, term_matches_pod
from policies.feasibility.violations.base import (
    Check,
    Violation,
    domain_of,
    is_movable,
    remains,
)
from policies.values.index import WITH_AFFINITY
from policies.values.pods import Pod, PodTerm


class AffinityCheck(Check):
    """Finds pods that have no partner in their topology domain, although there is one elsewhere.

    Nothing is found while a partner is unscheduled or its workload is rolling out, because it may yet arrive.
    """

    def find(self, occupancy: Occupancy) -> Iterator[Violation]:
        """Yield a violation for each such pod."""
        for pods in _with_affinity(occupancy):
            for pod, reason in _alone(pods, occupancy):
                yield Violation(constraint="affinity", pods=(pod,), reasons={pod.uid: reason})

    def applies(self, pod: Pod, occupancy: Occupancy) -> bool:
        """Return whether a pod has no partner in its domain, and none is expected there."""
        return bool(pod.constraints.affinity) and any(_alone([pod], occupancy))


def _with_affinity(occupancy: Occupancy) -> Sequence[Sequence[Pod]]:
    return occupancy.rows.in_order(occupancy.view.by_constraints.tagged([WITH_AFFINITY]))


def _alone(pods: Sequence[Pod], occupancy: Occupancy) -> Iterator[tuple[Pod, str]]:
    """Yield the pods without a partner in their domain, each with the reason. All must have the same terms."""
    terms = pods[0].constraints.affinity
    partners = partners_of(terms, occupancy)
    uids = {partner.uid for partner in partners}
    # A terminating partner still counts here: its replacement may come to the same node.
    counts = {
        term.topology_key: Counter(domain_of(partner, term.topology_key, occupancy) for partner in partners)
        for term in terms
    }
    alone = {}
    for pod in pods:
        for key, count in counts.items():
            domain = domain_of(pod, key, occupancy)
            if (domain is None or count[domain] <= (pod.uid in uids)) and is_movable(pod, occupancy):
                alone[pod.uid] = (
                    pod,
                    f"{pod.node} lacks the label {key}" if domain is None else f"none is in {key}={domain}",
                )
    if not alone or _are_changing(terms, partners, occupancy):
        return
    remaining = [partner for partner in partners if remains(partner, occupancy)]
    for pod, why in alone.values():
        partner = next((other for other in remaining if other.uid != pod.uid), None)
        if partner is not None:
            yield pod, f"{pod} has a required affinity to pods such as {partner}, but {why}"


def _are_changing(terms: Sequence[PodTerm], partners: Sequence[Pod], occupancy: Occupancy) -> bool:
    cluster = occupancy.cluster
    view = occupancy.view
    refs = {cluster.workload_of.get(partner.uid) for partner in partners}
    if any(cluster.workloads[ref].rollout is not None for ref in refs if ref and ref in cluster.workloads):
        return True
    unscheduled = view.memo(_are_changing, lambda: PodIndex(cluster, view.pods_on.get(None, ())))
    return any(is_partner(pod, terms, occupancy) for pod in unscheduled.matching(terms[0]))


def is_partner(pod: Pod, terms: Sequence[PodTerm], occupancy: Occupancy) -> bool:
    """Return whether a pod matches all terms. If namespace labels are unknown, it is assumed to."""
    return all(term_matches_pod(term, pod, occupancy.cluster, unknown=True) for term in terms)


def partners_of(terms: Sequence[PodTerm], occupancy: Occupancy) -> Sequence[Pod]:
    """Return the pods that match all terms, including those that are leaving."""
    first = occupancy.crowd.matching(terms[0], assume_unknown=True)
    return [pod for pod in first if is_partner(pod, terms[1:], occupancy)] if terms[1:] else first


def nodes_that_break_affinity(pod: Pod, replacement: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Yield the nodes on which a replacement would have no partner, or would leave another pod without one."""
    own = replacement.constraints.affinity
    if own:
        rows = [occupancy.row_of(partner) for partner in _other_partners(pod, own, occupancy)]
        if rows or not is_partner(replacement, own, occupancy):
            for term in own:
                yield RejectedNodes("affinity", ~occupancy.rows.sharing_domain(term.topology_key, rows))
    for terms in _affinities(occupancy):
        if is_partner(pod, terms, occupancy):
            for key in dict.fromkeys(term.topology_key for term in terms):
                if (dependant := _dependant(pod, terms, key, occupancy)) is not None:
                    near = occupancy.rows.sharing_domain(key, [occupancy.row_of(pod)])
                    yield RejectedNodes(f"affinity of {dependant}", ~near)


def _affinities(occupancy: Occupancy) -> Sequence[tuple[PodTerm, ...]]:
    def collect() -> list[tuple[PodTerm, ...]]:
        every = (pods[0].constraints.affinity for pods in _with_affinity(occupancy))
        return list(dict.fromkeys(every))

    return occupancy.view.memo(_affinities, collect)


def _other_partners(pod: Pod, terms: Sequence[PodTerm], occupancy: Occupancy) -> list[Pod]:
    partners = partners_of(terms, occupancy)
    return [partner for partner in partners if partner.uid != pod.uid and remains(partner, occupancy)]


def _dependant(pod: Pod, terms: tuple[PodTerm, ...], key: str, occupancy: Occupancy) -> Pod | None:
    """Return a pod with these terms whose only partner in its domain is the given pod."""
    domain = domain_of(pod, key, occupancy)
    partners = _other_partners(pod, terms, occupancy)
    others = {partner.uid for partner in partners if domain_of(partner, key, occupancy) == domain}
    if domain is None or len(others) > 1:
        return None
    nodes = (node for node in occupancy.rows.nodes if node.labels.get(key) == domain)
    neighbours = (neighbour for node in nodes for neighbour in occupancy.on(node.name))
    needy = (
        neighbour for neighbour in neighbours if neighbour.uid != pod.uid and neighbour.constraints.affinity == terms
    )
    return next((neighbour for neighbour in needy if others <= {neighbour.uid} and remains(neighbour, occupancy)), None)

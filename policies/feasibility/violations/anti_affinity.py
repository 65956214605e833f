"""Violations of required pod anti-affinity."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from policies.feasibility.occupancy import Occupancy, term_matches_pod
from policies.feasibility.violations.base import (
    Check,
    Violation,
    broken_groups,
    by_disruption,
    domain_of,
    is_movable,
    remains,
)
from policies.values.grouping import grouped
from policies.values.pods import KEEPER_PREFIX, Pod, PodTerm


@dataclass(frozen=True, slots=True)
class _Conflict:
    """The pods in one topology domain that have a term (`owners`), and those that the term matches, each by UID."""

    domain: str
    owners: Mapping[str, Pod]
    matched: Mapping[str, Pod]

    def moves(self) -> int:
        """Return the fewest moves that end the conflict. Only one side can stay, or one pod that is on both."""
        owners = self.owners.keys()
        matched = self.matched.keys()
        return len(owners | matched) - max(len(owners - matched), len(matched - owners), 1)

    def describe(self, pod: Pod) -> str:
        other = next((candidate for uid, candidate in self.matched.items() if uid != pod.uid), None)
        if other is not None and pod.uid in self.owners:
            return f"{pod} shares {self.domain} with {other}, against its required anti-affinity"
        owner = next(candidate for uid, candidate in self.owners.items() if uid != pod.uid)
        return f"{pod} shares {self.domain} with {owner}, against that pod's required anti-affinity"


class AntiAffinityCheck(Check):
    """Finds pods that share a topology domain although the required anti-affinity of one of them forbids it.

    Either pod may move, because kube-scheduler applies a term in both directions.
    """

    def find(self, occupancy: Occupancy) -> Iterator[Violation]:
        """Yield a violation for each set of pods in conflict.

        Its pods are ordered by priority, then by how many conflicts their move would end. Among equals, a pod that has
        the term goes before one that is only matched by it.
        """
        conflicts = [
            conflict for term, pods in _terms(occupancy).items() for conflict in _conflicts(term, pods, occupancy)
        ]
        ended = Counter[str]()
        owners = {uid for conflict in conflicts for uid in conflict.owners}
        for conflict in conflicts:
            for side, others in ((conflict.owners, conflict.matched), (conflict.matched, conflict.owners)):
                ended.update({uid: len(others) - (uid in others) for uid in side})
        # Pods with terms against each other form the same set twice.
        distinct = {frozenset({*conflict.owners, *conflict.matched}): conflict for conflict in conflicts}
        for conflict in distinct.values():
            pods = [pod for pod in {**conflict.owners, **conflict.matched}.values() if is_movable(pod, occupancy)]
            pods.sort(key=lambda pod: (pod.priority, -ended[pod.uid], pod.uid not in owners, by_disruption(pod)))
            if pods:
                reasons = {pod.uid: conflict.describe(pod) for pod in pods}
                yield Violation(constraint="anti-affinity", pods=tuple(pods), reasons=reasons, moves=conflict.moves())

    def applies(self, pod: Pod, occupancy: Occupancy) -> bool:
        """Return whether a pod is in conflict with a pod that remains."""
        own = ((term, occupancy.crowd.matching(term)) for term in _terms_of(pod))
        theirs = (
            (group.term, filter(_terms_of, group.pods))
            for group in occupancy.crowd.opposing(pod)
            if term_matches_pod(group.term, pod, occupancy.cluster, unknown=False)
        )
        return any(_is_beside(pod, others, term.topology_key, occupancy) for term, others in (*own, *theirs))


def _is_beside(pod: Pod, others: Iterable[Pod], key: str, occupancy: Occupancy) -> bool:
    domain = domain_of(pod, key, occupancy)
    beside = (other for other in others if other.uid != pod.uid and domain_of(other, key, occupancy) == domain)
    return domain is not None and any(remains(other, occupancy) for other in beside)


def _terms(occupancy: Occupancy) -> Mapping[PodTerm, Sequence[Pod]]:
    """Return each anti-affinity term that may be broken, with all pods that have it."""
    broken = {term for group in broken_groups(occupancy, _terms_of, _has_conflict) for term in _terms_of(group.example)}
    groups = occupancy.view.by_constraints.groups.values() if broken else ()
    terms: dict[PodTerm, list[Pod]] = {}
    for pods in occupancy.rows.in_order(group for group in groups if not broken.isdisjoint(_terms_of(group.example))):
        for term in filter(broken.__contains__, _terms_of(pods[0])):
            terms.setdefault(term, []).extend(pods)
    return terms


def _terms_of(pod: Pod) -> Sequence[PodTerm]:
    """A keeper's term is meant for new pods only. Every pod that was on its node before would break it."""
    return () if pod.owner and pod.owner.name.startswith(KEEPER_PREFIX) else pod.constraints.anti_affinity


def _has_conflict(pods: Sequence[Pod], occupancy: Occupancy) -> bool:
    return any(any(_conflicts(term, pods, occupancy)) for term in _terms_of(pods[0]))


def _conflicts(term: PodTerm, pods: Sequence[Pod], occupancy: Occupancy) -> Iterator[_Conflict]:
    owners = _by_domain(pods, term.topology_key, occupancy)
    for domain, matched in _by_domain(_matched(term, owners, occupancy), term.topology_key, occupancy).items():
        if domain in owners and (len(matched) > 1 or matched.keys() != owners[domain].keys()):
            yield _Conflict(f"{term.topology_key}={domain}", owners[domain], matched)


def _matched(term: PodTerm, domains: Iterable[str], occupancy: Occupancy) -> Iterable[Pod]:
    """Return the pods that a term matches; those outside the given domains may be left out."""
    if term.selector is None or term.selector.needed():
        return occupancy.crowd.matching(term)
    # A selector such as "any other tenant" matches most pods, so only the neighbours are tested.
    nodes = _nodes_by_domain(term.topology_key, occupancy)
    neighbours = (pod for domain in domains for node in nodes[domain] for pod in occupancy.on(node))
    return (pod for pod in neighbours if term_matches_pod(term, pod, occupancy.cluster, unknown=False))


def _nodes_by_domain(key: str, occupancy: Occupancy) -> Mapping[str | None, Sequence[str]]:
    pairs = ((node.labels.get(key), node.name) for node in occupancy.rows.nodes)
    return occupancy.rows.memo((_nodes_by_domain, key), lambda: grouped(pairs))


def _by_domain(pods: Iterable[Pod], key: str, occupancy: Occupancy) -> dict[str, dict[str, Pod]]:
    found: dict[str, dict[str, Pod]] = {}
    for pod in pods:
        domain = domain_of(pod, key, occupancy)
        if domain is not None and remains(pod, occupancy):
            found.setdefault(domain, {})[pod.uid] = pod
    return found

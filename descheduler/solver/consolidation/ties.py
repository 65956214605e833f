"""Constraints between pods, as running counts that judge one move at a time.

A placement plan only has to satisfy them in the end. A consolidation must also satisfy them at each step, and once the
emptied nodes are gone.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import NamedTuple

from descheduler.solver.arrays import Bools
from descheduler.solver.constraints.domains import (
    NO_DOMAIN,
    DomainNodes,
    IdentityMemo,
    Nodes,
    PodsPerDomain,
    ports_as_anti_affinity,
)
from descheduler.solver.problem import PodAffinity, Problem, Spread


class DomainChoice(NamedTuple):
    """The topology domains that a pod may move to: `only` these, or all but these."""

    domains: Collection[int]
    only: bool = False


class PodConstraint:
    """One constraint, with the number of its pods in each topology domain. `pods` are all that it involves."""

    __slots__ = ("_counts", "_regions", "name", "pods")

    def __init__(self, name: str, regions: DomainNodes, home: Sequence[int], *roles: Iterable[int]) -> None:
        self.name = name
        self._regions = regions
        self._counts = [(frozenset(role), PodsPerDomain()) for role in roles]
        for members, counts in self._counts:
            counts.update(Counter(regions.of[home[pod]] for pod in members))
        self.pods = frozenset[int]().union(*(members for members, _ in self._counts))

    def change(self, pod: int, old: int, new: int) -> None:
        old = self._regions.of[old]
        new = self._regions.of[new]
        if old != new:
            for members, counts in self._counts:
                if pod in members:
                    counts.add(old, -1)
                    counts.add(new, 1)

    def allows(self, pod: int, old: int, new: int) -> bool:
        """Whether a pod that is counted on node `old` may now move to node `new`."""
        choice = self._choice(pod, self._regions.of[old])
        return (self._regions.of[new] in choice.domains) == choice.only

    def narrow(self, pod: int, old: int, nodes: Bools) -> None:
        """Clear in `nodes` those that a pod counted on node `old` may not move to now."""
        choice = self._choice(pod, self._regions.of[old])
        if choice.only:
            index = self._regions.nodes(choice.domains)
            kept = nodes[index]
            nodes[:] = False
            nodes[index] = kept
        elif choice.domains:
            nodes[self._regions.nodes(choice.domains)] = False

    def beside(self, node: int) -> Nodes | None:
        """Return the nodes in this node's domain, or None if it is the only one."""
        nodes = self._regions.nodes((self._regions.of[node],))
        return nodes if isinstance(nodes, slice) or len(nodes) > 1 else None

    def holds(self) -> bool:
        """Whether the plan may end here."""
        return True

    def _choice(self, pod: int, old: int) -> DomainChoice:
        raise NotImplementedError


def _others(counts: PodsPerDomain, own: int | None) -> set[int]:
    """Return the domains that have a pod, not counting one pod in the domain `own`."""
    domains = set(counts)
    domains.discard(NO_DOMAIN)
    if own is not None and counts.get(own) == 1:
        domains.discard(own)
    return domains


class _AntiAffinity(PodConstraint):
    """Its roles are the pods with the term and the pods that match it, or one role if they are the same."""

    __slots__ = ()

    def allows(self, pod: int, old: int, new: int) -> bool:
        old = self._regions.of[old]
        new = self._regions.of[new]
        for (mine, _), (theirs, counts) in zip(self._counts, self._counts[::-1], strict=True):
            if new in counts and new >= 0 and pod in mine and counts[new] > (old == new and pod in theirs):
                return False
        return True

    def _choice(self, pod: int, old: int) -> DomainChoice:
        taken: set[int] = set()
        for (mine, _), (theirs, counts) in zip(self._counts, reversed(self._counts), strict=True):
            if pod in mine:
                taken |= _others(counts, old if pod in theirs else None)
        return DomainChoice(taken)


class _Affinity(PodConstraint):
    """Its roles are the matching pods, and the pods with the term that have a match today and must keep one.

    The latter are split by whether they match the term themselves.
    """

    __slots__ = ("_carriers", "_exempt", "_fixed")

    def __init__(self, term: PodAffinity, regions: DomainNodes, home: Sequence[int]) -> None:
        self._carriers = frozenset(term.carriers)
        self._fixed = frozenset(term.fixed) - {NO_DOMAIN}
        self._exempt = term.first_exempt and not term.fixed
        matching = frozenset(term.matching)
        counts = Counter(regions.of[home[pod]] for pod in matching)
        matched = {
            pod
            for pod in self._carriers
            if (domain := regions.of[home[pod]]) >= 0 and (domain in self._fixed or counts[domain] > (pod in matching))
        }
        super().__init__(term.name, regions, home, matching, matched - matching, matched & matching)
        self.pods |= self._carriers

    def holds(self) -> bool:
        (_, matches), *needs = self._counts
        return all(
            domain in self._fixed or matches.get(domain, 0) > itself
            for itself, (_, counts) in enumerate(needs)
            for domain in counts
        )

    def _choice(self, pod: int, old: int) -> DomainChoice:
        if pod not in self._carriers:
            return DomainChoice(())
        matching, counts = self._counts[0]
        domains = _others(counts, old if pod in matching else None) | self._fixed
        if not domains and self._exempt and pod in matching:
            return DomainChoice((NO_DOMAIN,))
        return DomainChoice(domains, only=True)


class SpreadArea:
    """The domains that spread constraints take their minimum over: `today`, and `remaining` after the plan.

    At least `needed` domains must remain, so that no constraint falls below its `minDomains`.
    """

    def __init__(self, regions: DomainNodes, over: Iterable[int]) -> None:
        self.today = frozenset(over)
        self.remaining = set(self.today)
        self.needed = 0
        self.name = ""
        self.of = regions.of
        self._nodes = Counter(regions.of)

    def count_node(self, node: int, by: int) -> None:
        """Record that a node goes (-1) or stays after all (1)."""
        domain = self.of[node]
        self._nodes[domain] += by
        if not self._nodes[domain]:
            self.remaining.discard(domain)
        elif domain in self.today:
            self.remaining.add(domain)

    def lacks(self, node: int) -> bool:
        """Whether too few domains remain, and a node that goes would bring one back."""
        return len(self.remaining) < self.needed and self.of[node] in self.today - self.remaining

    def depends_on(self, node: int) -> bool:
        """Whether too few domains would remain without a node."""
        domain = self.of[node]
        return len(self.remaining) <= self.needed and domain in self.remaining and self._nodes[domain] == 1


class _Spread(PodConstraint):
    __slots__ = ("_area", "_carriers", "_final_skew", "_max_skew", "_min_domains")

    def __init__(self, spread: Spread, regions: DomainNodes, home: Sequence[int], area: SpreadArea) -> None:
        super().__init__(spread.name, regions, home, spread.counted)
        self._carriers = frozenset(spread.carriers)
        self._area = area
        self._max_skew = spread.max_skew
        self._min_domains = spread.min_domains
        self.pods |= self._carriers
        for domain, pods in spread.fixed:
            self._counts[0][1].add(domain, pods)
        self._final_skew = max(spread.max_skew, self._skew())
        if area.needed < spread.min_domains <= len(area.today):
            area.needed = spread.min_domains
            area.name = spread.name

    def allows(self, pod: int, old: int, new: int) -> bool:
        """Answer as `_choice` does, but stop at the first domain that has too few pods."""
        source = self._regions.of[old]
        target = self._regions.of[new]
        today = self._area.today
        if pod not in self._carriers or target == NO_DOMAIN:
            return pod not in self._carriers
        counted, counts = self._counts[0]
        itself = int(pod in counted)
        needed = counts.get(target, 0) + itself * (source != target) - self._max_skew
        if needed <= 0 or len(today) < max(1, self._min_domains):
            return needed <= 0
        if source in today and counts.get(source, 0) - itself < needed:
            return False
        return all(counts.get(domain, 0) >= needed for domain in today)

    def holds(self) -> bool:
        return self._skew() <= self._final_skew

    def _skew(self) -> int:
        remaining = self._area.remaining
        most = max((pods for domain, pods in self._counts[0][1].items() if domain in remaining), default=0)
        return most - self._least(remaining)

    def _least(self, domains: Collection[int]) -> int:
        counts = self._counts[0][1]
        if not max(1, self._min_domains) <= len(domains) <= len(counts):
            return 0
        return min([counts.get(domain, 0) for domain in domains])

    def _choice(self, pod: int, old: int) -> DomainChoice:
        if pod not in self._carriers:
            return DomainChoice(())
        counted, counts = self._counts[0]
        itself = int(pod in counted)
        counts.add(old, -itself)
        most = self._least(self._area.today) + self._max_skew - itself
        full = [domain for domain, pods in counts.items() if pods > most]
        counts.add(old, itself)
        return DomainChoice([NO_DOMAIN, *full])


class PodConstraints:
    """All constraints between a problem's pods. `of` has those of each pod that has any."""

    def __init__(self, problem: Problem, home: Sequence[int]) -> None:
        self._areas: dict[tuple[int, int], SpreadArea] = {}
        self.all = list(self._build(problem, home))
        self.areas = list(self._areas.values())
        self.of: dict[int, list[PodConstraint]] = {}
        for tie in self.all:
            for pod in tie.pods:
                self.of.setdefault(pod, []).append(tie)

    def change(self, pod: int, old: int, new: int) -> None:
        for tie in self.of.get(pod, ()):
            tie.change(pod, old, new)

    def allow(self, pod: int, old: int, new: int) -> bool:
        """Whether a pod that is counted on node `old` may now move to node `new`."""
        return pod not in self.of or all(tie.allows(pod, old, new) for tie in self.of[pod])

    def _build(self, problem: Problem, home: Sequence[int]) -> Iterator[PodConstraint]:
        regions = IdentityMemo(DomainNodes)
        sets = IdentityMemo[tuple[int, ...], frozenset[int]](frozenset)
        for term in (*ports_as_anti_affinity(problem), *problem.separations):
            roles = (term.carriers,) if term.carriers == term.others else (term.carriers, term.others)
            yield _AntiAffinity(term.name, regions.of(term.domains), home, *roles)
        for affinity in problem.attractions:
            yield _Affinity(affinity, regions.of(affinity.domains), home)
        for spread in problem.spreads:
            region = regions.of(spread.domains)
            over = sets.of(spread.least_over)
            if (key := (id(region), id(over))) not in self._areas:
                self._areas[key] = SpreadArea(region, over)
            yield _Spread(spread, region, home, self._areas[key])

"""Topology spread: a domain that receives a pod may exceed the global minimum by at most `max_skew` pods."""

from typing import NamedTuple

from descheduler.solver.arrays import ProblemArrays
from descheduler.solver.constraints.common import DomainSums, arrival_literal, domain_sums, forbid_arrivals
from descheduler.solver.constraints.domains import NO_DOMAIN, DomainNodes, Nodes, PodsPerDomain
from descheduler.solver.cpsat.variables import ModelBuilder, ModelVariables, Sum, Values
from descheduler.solver.problem import Spread


class MinimumDomains(NamedTuple):
    """The topology domains that count towards a spread constraint's global minimum.

    Several `SpreadTracker` objects may share one instance.

    `named` is the number of domains listed, including the one for nodes without the topology key.
    """

    domains: frozenset[int]
    named: int

    @staticmethod
    def of(named: tuple[int, ...]) -> MinimumDomains:
        """Build from a list of domains, dropping the domain that stands for nodes without the topology key."""
        names = frozenset(named)
        return MinimumDomains(frozenset(domain for domain in names if domain >= 0), len(names))


class SpreadTracker:
    """Tracks one spread constraint by counting, per domain, matching pods and arriving pods that declare it."""

    __slots__ = ("_carriers", "_comers", "_count", "_counted", "_few", "_home", "_over", "_regions", "_skew")

    def __init__(self, spread: Spread, tables: ProblemArrays, regions: DomainNodes, over: MinimumDomains) -> None:
        self._home = tables.home
        self._regions = regions
        self._carriers = frozenset(spread.carriers)
        self._counted = frozenset(spread.counted)
        self._over = over.domains
        self._few = over.named < spread.min_domains
        self._skew = spread.max_skew
        self._count = PodsPerDomain()
        self._comers = PodsPerDomain()
        for domain, pods in spread.fixed:
            if domain >= 0:
                self._count.add(domain, pods)

    def change(self, pod: int, old: int, new: int) -> None:
        """Record that a pod involved in this spread constraint moved from node `old` to node `new`."""
        for place, step in ((old, -1), (new, 1)):
            if place < 0:
                continue
            domain = self._regions.of[place]
            if domain >= 0 and pod in self._counted:
                self._count.add(domain, step)
            if place != self._home[pod] and pod in self._carriers:
                self._comers.add(domain, step)

    def blocked(self, pod: int) -> Nodes | None:
        """Return the nodes where a pod would violate this spread constraint, or None if it does not declare it."""
        if pod not in self._carriers:
            return None
        # A domain that would overflow is not the emptiest, so placing the pod there leaves the minimum unchanged.
        most = self._limit() - (pod in self._counted)
        full = (domain for domain, count in self._count.items() if count > most)
        return self._regions.nodes((NO_DOMAIN, *full))

    def holds(self) -> bool:
        """Whether `max_skew` is respected in every domain that receives a pod with this spread constraint."""
        if NO_DOMAIN in self._comers:
            return False
        limit = self._limit() if self._comers else 0
        return all(self._count.get(domain, 0) <= limit for domain in self._comers)

    def _limit(self) -> int:
        return self._skew + (0 if self._few else self._least())

    def _least(self) -> int:
        """Return the global minimum, which is 0 while an eligible domain is empty."""
        found = [count for domain, count in self._count.items() if domain in self._over]
        return min(found, default=0) if len(found) == len(self._over) else 0


def add_spreads(builder: ModelBuilder, layout: ModelVariables) -> None:
    """Add the topology spread constraints to the CP-SAT model."""
    frame = layout.frame
    for spread in frame.concerned(frame.prepared.concerns.spreads):
        _add(builder, layout, spread)


def _add(builder: ModelBuilder, layout: ModelVariables, spread: Spread) -> None:
    counted = domain_sums(layout, spread.counted, spread.domains)
    for domain, pods in spread.fixed:
        region = counted.setdefault(domain, DomainSums())
        region.standing.constant += pods
        region.most += pods
    least = _least(builder, spread, counted)
    for domain, region in domain_sums(layout, spread.carriers, spread.domains).items():
        if domain < 0:
            forbid_arrivals(builder, region)
        elif region.coming or region.arrived:
            here = counted.get(domain, DomainSums())
            takes = Sum([arrival_literal(builder, region)], [max(here.most, 1)])
            total = here.standing.plus(least, -1).plus(takes)
            builder.at_most(total, spread.max_skew + max(here.most, 1))


def _least(builder: ModelBuilder, spread: Spread, counted: dict[int, DomainSums]) -> Sum:
    """Return a variable for the smallest pod count of any domain, or 0 with fewer than `min_domains` domains."""
    domains = set(spread.least_over)
    if not domains or len(domains) < spread.min_domains or not domains <= counted.keys():
        return Sum()  # a domain that no member can reach stays empty
    held = [counted[domain] for domain in sorted(domains)]
    most = min(region.most for region in held)
    totals = [region.standing for region in held if region.standing.variables]  # the others are within `most`

    def derive(values: Values) -> int:
        return min([most, *(total.value(values) for total in totals)])

    least = Sum([builder.variable(most, derive=derive)], [1])
    for total in totals:
        builder.at_most(least.plus(total, -1), 0)
    return least

"""Required pod anti-affinity, in both directions, and host ports, which are anti-affinity by node.

If a pod that declares or matches the term arrives in a domain, that domain may hold only pods that declare the term
(`carriers`), only pods that match it (`others`), or a single pod that does both: `has[carriers] + has[others] + both <=
1`.
"""

from collections.abc import Sequence
from typing import Final

import numpy as np

from descheduler.solver.arrays import ProblemArrays
from descheduler.solver.constraints.common import DomainSums, arrival_literal, domain_sums
from descheduler.solver.constraints.domains import DomainNodes, Nodes
from descheduler.solver.cpsat.variables import ModelBuilder, ModelVariables, Sum, Values
from descheduler.solver.problem import PodAntiAffinity

BOTH: Final = 2  # a role; 0 is that of a pod that only declares the term, and 1 of one that only matches it
_COMERS: Final = 3  # offset in a domain's counters: all pods by role, then arrivals by role


def roles(anti_affinity: PodAntiAffinity) -> dict[int, int]:
    """Return each pod's role: whether it declares the anti-affinity term, matches it, or both."""
    if anti_affinity.carriers == anti_affinity.others:
        return dict.fromkeys(anti_affinity.carriers, BOTH)
    carriers = set(anti_affinity.carriers)
    others = set(anti_affinity.others)
    return {pod: BOTH if pod in carriers and pod in others else int(pod in others) for pod in carriers | others}


class AntiAffinityTracker:
    """Tracks one anti-affinity term by counting, in each domain, the pods that declare it and that match it."""

    __slots__ = ("_conflicts", "_counts", "_home", "_regions", "_role")

    def __init__(self, anti_affinity: PodAntiAffinity, tables: ProblemArrays, regions: DomainNodes) -> None:
        self._home = tables.home
        self._role = roles(anti_affinity)
        self._regions = regions
        self._counts: dict[int, list[int]] = {}
        self._conflicts = 0

    def change(self, pod: int, old: int, new: int) -> None:
        """Record that a pod involved in this anti-affinity term moved from node `old` to node `new`."""
        for place, step in ((old, -1), (new, 1)):
            if place >= 0 and (domain := self._regions.of[place]) >= 0:
                self._step(domain, self._role[pod], step, new=place != self._home[pod])

    def blocked(self, pod: int) -> Nodes:
        """Return the nodes of every domain with a conflicting pod."""
        role = self._role[pod]
        if role == BOTH:  # conflicts with every member
            return self._regions.nodes(self._counts)
        return self._regions.nodes([domain for domain, counts in self._counts.items() if _others(counts, role)])

    def holds(self) -> bool:
        """Whether no arriving pod is in conflict."""
        return not self._conflicts

    def _step(self, domain: int, role: int, step: int, *, new: bool) -> None:
        counts = self._counts.setdefault(domain, [0] * (2 * _COMERS))
        before = _has_conflict(counts)
        counts[role] += step
        counts[_COMERS + role] += step * new
        self._conflicts += _has_conflict(counts) - before
        if not any(counts):
            del self._counts[domain]


def _others(counts: list[int], role: int) -> int:
    """Return the number of pods in the domain whose role (see `roles`) differs from `role`."""
    return sum(counts[:_COMERS]) - counts[role]


def _has_conflict(counts: list[int]) -> bool:
    """Whether an arriving pod conflicts with another pod in the domain. A pod never conflicts with itself."""
    carriers, others, both, new_carriers, new_others, new_both = counts
    return bool(
        (new_carriers and others + both)
        or (new_others and carriers + both)
        or (new_both and carriers + others + both > 1)
    )


def add_anti_affinity(builder: ModelBuilder, layout: ModelVariables) -> None:
    """Add a CP-SAT constraint for every domain where pods with conflicting anti-affinity could meet."""
    frame = layout.frame
    for anti_affinity in frame.concerned(frame.prepared.concerns.separations):
        _add(builder, layout, anti_affinity)


def _add(builder: ModelBuilder, layout: ModelVariables, anti_affinity: PodAntiAffinity) -> None:
    carriers = set(anti_affinity.carriers)
    others = set(anti_affinity.others)
    domains = anti_affinity.domains
    members = domain_sums(layout, carriers | others, domains)
    sides = [domain_sums(layout, side, domains) for side in (carriers - others, others - carriers)]
    both = members if carriers == others else domain_sums(layout, carriers & others, domains)
    for domain, region in members.items():
        if domain < 0 or not (region.coming or region.arrived):
            continue
        total = both[domain].standing if domain in both else Sum()
        for side in sides:
            if domain in side:
                total = total.plus(_has(builder, side[domain]))
        most = 1
        if _met_today(layout, anti_affinity, domain):
            total = total.plus(Sum([arrival_literal(builder, region)], [region.most]))
            most += region.most
        builder.at_most(total, most)


def _has(builder: ModelBuilder, region: DomainSums) -> Sum:
    """Return a CP-SAT boolean that is true if any of these pods is in the topology domain."""
    standing = region.standing
    if standing.constant:
        return Sum(constant=1)

    def derive(values: Values) -> int:
        return int(standing.value(values) > 0)

    has = builder.variable(1, derive=derive)
    builder.at_most(standing.plus(Sum([has], [-region.most])), 0)
    return Sum([has], [1])


def _met_today(layout: ModelVariables, anti_affinity: PodAntiAffinity, domain: int) -> bool:
    tables = layout.frame.prepared.tables
    home = np.maximum(tables.origin, tables.left)

    def here(pods: Sequence[int]) -> set[int]:
        return {pod for pod in pods if home[pod] >= 0 and anti_affinity.domains[home[pod]] == domain}

    carriers = here(anti_affinity.carriers)
    others = here(anti_affinity.others)
    return bool(carriers and others) and len(carriers | others) > 1


def add_host_ports(builder: ModelBuilder, layout: ModelVariables) -> None:
    """Add a CP-SAT constraint for every node where two pods could need the same host port."""
    frame = layout.frame
    tables = frame.prepared.tables
    home = np.maximum(tables.origin, tables.left)
    nodes = range(len(tables.room))
    for exclusive in frame.concerned(frame.prepared.concerns.exclusives):
        today = np.bincount(home[list(set(exclusive.members))] + 1, minlength=len(nodes) + 1)[1:]
        for node, region in domain_sums(layout, exclusive.members, nodes).items():
            if region.most <= 1 or not region.coming:
                continue
            total = region.standing
            most = 1
            if today[node] > 1:  # an existing clash may remain, but an arriving pod must be alone
                total = total.plus(Sum([arrival_literal(builder, region)], [region.most]))
                most += region.most
            builder.at_most(total, most)

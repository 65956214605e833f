"""Checks of where pods end up: capacity, eligibility, host ports, affinity, topology spread and gangs.

Like kube-scheduler, they constrain only pods that arrive on a node. An existing violation (an overcommitted node, a
port clash, an anti-affinity conflict or a skew) may remain, but no arriving pod may add to it.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator

from descheduler.solver.checker.assignment import ResolvedAssignment, Violation, ViolationKind
from descheduler.solver.problem import PodAffinity, PodAntiAffinity, Spread

Loads = list[list[int]]


def check_capacity(judged: ResolvedAssignment) -> Iterator[Violation]:
    """Report nodes that the plan overfills, and pods that it sends to a node that is already overcommitted."""
    problem = judged.problem
    today = _loads(judged, [(index, item.node) for index, item in enumerate(problem.items)])
    planned = _loads(judged, _taken(judged))
    overfull = set()
    for node, site in enumerate(problem.sites):
        for resource, room in enumerate(site.room):
            if today[node][resource] > room:
                overfull.add(node)
            allowed = max(room, today[node][resource])
            if planned[node][resource] > allowed:
                yield Violation(
                    rule=ViolationKind.CAPACITY,
                    where=f"{problem.resources[resource]} of {site.name}",
                    seen=str(planned[node][resource]),
                    allowed=f"at most {allowed}",
                )
    yield from _overfull_arrivals(judged, overfull)


def _taken(judged: ResolvedAssignment) -> Iterator[tuple[int, int | None]]:
    """Yield (pod, node) for each node where a pod uses capacity. A moved relief victim also counts on its old node."""
    for index, (item, place) in enumerate(zip(judged.problem.items, judged.places, strict=True)):
        yield index, place
        if item.must_leave and place != item.node:
            yield index, item.node


def _loads(judged: ResolvedAssignment, taken: list[tuple[int, int | None]] | Iterator[tuple[int, int | None]]) -> Loads:
    problem = judged.problem
    loads = [[0] * len(problem.resources) for _ in problem.sites]
    for index, node in taken:
        if node is not None:
            load = loads[node]
            for resource, amount in enumerate(problem.items[index].requests):
                load[resource] += amount
    return loads


def _overfull_arrivals(judged: ResolvedAssignment, overfull: set[int]) -> Iterator[Violation]:
    for index in sorted(judged.comers):
        place = judged.places[index]
        if place in overfull:
            yield Violation(
                rule=ViolationKind.CAPACITY,
                where=judged.pod(index),
                seen=f"{judged.site(place)}",
                allowed="a node that is not overcommitted",
            )


def check_eligibility(judged: ResolvedAssignment) -> Iterator[Violation]:
    """Report pods sent to a node that is ineligible or accepts no pods.

    A pod that must leave its node is also reported if it is assigned to that same node.
    """
    problem = judged.problem
    eligible = [frozenset(nodes) for nodes in problem.eligibility]
    for index in sorted(judged.comers):
        place = judged.places[index]
        item = problem.items[index]
        if place is not None and not problem.sites[place].accepts:
            yield _closed(judged, index, "a node that accepts pods")
        if place not in eligible[item.eligible]:
            yield _closed(judged, index, f"an eligible node ({len(eligible[item.eligible])} in total)")
    for index, (item, node) in enumerate(zip(problem.items, judged.assignment, strict=True)):
        if item.must_leave and node is not None and node == item.node:
            yield _closed(judged, index, "a node other than its current one")


def _closed(judged: ResolvedAssignment, index: int, allowed: str) -> Violation:
    return Violation(
        rule=ViolationKind.ELIGIBILITY, where=judged.pod(index), seen=_site(judged, index), allowed=allowed
    )


def check_host_ports(judged: ResolvedAssignment) -> Iterator[Violation]:
    """Yield each node where an arriving pod shares a host port with another pod."""
    for exclusive in judged.problem.exclusives:
        holders: dict[int, list[int]] = defaultdict(list)
        for member in sorted(set(exclusive.members)):
            place = judged.places[member]
            if place is not None:
                holders[place].append(member)
        for node, members in holders.items():
            if len(members) > 1 and judged.comers.intersection(members):
                yield Violation(
                    rule=ViolationKind.EXCLUSIVE,
                    where=f"{exclusive.name} on {judged.site(node)}",
                    seen=", ".join(judged.pod(member) for member in members),
                    allowed="one pod",
                )


def check_anti_affinity(judged: ResolvedAssignment) -> Iterator[Violation]:
    """Yield each arriving pod that violates required anti-affinity, its own or another pod's."""
    for anti_affinity in judged.problem.separations:
        carriers = by_domain(judged, anti_affinity.carriers, anti_affinity)
        others = by_domain(judged, anti_affinity.others, anti_affinity)
        for domain in sorted(carriers.keys() & others.keys()):
            yield from _conflicts(judged, anti_affinity, carriers[domain], others[domain])


def by_domain(
    judged: ResolvedAssignment, members: Iterable[int], anti_affinity: PodAntiAffinity
) -> dict[int, list[int]]:
    """Group the members by topology domain, skipping those on nodes without the topology key."""
    found: dict[int, list[int]] = defaultdict(list)
    for member in sorted(set(members)):
        place = judged.places[member]
        if place is not None and anti_affinity.domains[place] >= 0:
            found[anti_affinity.domains[place]].append(member)
    return found


def _conflicts(
    judged: ResolvedAssignment, anti_affinity: PodAntiAffinity, carriers: list[int], others: list[int]
) -> Iterator[Violation]:
    for mine, theirs in ((carriers, others), (others, carriers)):
        for comer in mine:
            met = [other for other in theirs if other != comer]
            if comer in judged.comers and met:
                yield Violation(
                    rule=ViolationKind.SEPARATION,
                    where=f"{anti_affinity.name}: {judged.pod(comer)}",
                    seen=judged.pod(met[0]),
                    allowed="no conflicting pod in its topology domain",
                )


def check_affinity(judged: ResolvedAssignment) -> Iterator[Violation]:
    """Report arriving pods whose required pod affinity is still unmet once every bindable pod is bound.

    Binding order matters: two pods that only match each other never start, even if planned into the same domain.
    """
    bound = {index for index, place in enumerate(judged.places) if place is not None} - judged.comers
    drawn = _affinity_terms(judged)
    bound |= judged.comers - drawn.keys()
    waiting = sorted(drawn)
    while binding := _bindable(judged, drawn, waiting, bound):
        bound |= binding
        waiting = [comer for comer in waiting if comer not in binding]
    for comer in waiting:
        yield Violation(
            rule=ViolationKind.ATTRACTION,
            where=f"{', '.join(term.name for term in drawn[comer])}: {judged.pod(comer)}",
            seen=f"none in the topology domain of {_site(judged, comer)}",
            allowed="a matching pod that can be bound first",
        )


def _affinity_terms(judged: ResolvedAssignment) -> dict[int, list[PodAffinity]]:
    """Return the affinity terms of each arriving pod that has any."""
    drawn: dict[int, list[PodAffinity]] = {}
    for term in judged.problem.attractions:
        for comer in judged.comers.intersection(term.carriers):
            drawn.setdefault(comer, []).append(term)
    return drawn


def _bindable(
    judged: ResolvedAssignment, drawn: dict[int, list[PodAffinity]], waiting: list[int], bound: set[int]
) -> frozenset[int]:
    """Return the waiting pods that can be bound next because their affinity terms are met.

    If there are none, fall back to the first pod of a group with affinity to itself, which needs no match.
    """
    matched = frozenset(comer for comer in waiting if all(_met(judged, term, comer, bound) for term in drawn[comer]))
    if matched:
        return matched
    exempt = (
        comer
        for comer in waiting
        if all(
            _met(judged, term, comer, bound) or _is_exempt_first(judged, term, comer, bound) for term in drawn[comer]
        )
    )
    return frozenset([first]) if (first := next(exempt, None)) is not None else frozenset()


def _domain(judged: ResolvedAssignment, term: PodAffinity, index: int) -> int:
    place = judged.places[index]
    return -1 if place is None else term.domains[place]


def _met(judged: ResolvedAssignment, term: PodAffinity, comer: int, bound: set[int]) -> bool:
    domain = _domain(judged, term, comer)
    return domain >= 0 and (
        domain in term.fixed
        or any(match in bound and _domain(judged, term, match) == domain for match in term.matching if match != comer)
    )


def _is_exempt_first(judged: ResolvedAssignment, term: PodAffinity, comer: int, bound: set[int]) -> bool:
    """Whether the pod is the first of a group with affinity to itself, and its node has the topology key."""
    nothing = not term.fixed and not any(
        _domain(judged, term, match) >= 0 for match in bound.intersection(term.matching)
    )
    return term.first_exempt and comer in term.matching and nothing and _domain(judged, term, comer) >= 0


def _site(judged: ResolvedAssignment, comer: int) -> str:
    place = judged.places[comer]
    return "no node" if place is None else judged.site(place)


def check_spreads(judged: ResolvedAssignment) -> Iterator[Violation]:
    """Report arriving pods that exceed a spread's `maxSkew` or land on a node without its topology key."""
    for spread in judged.problem.spreads:
        taking = _receiving_domains(judged, spread)
        if not taking:
            continue  # skip early: there may be thousands of constraints, and a plan moves few pods
        counts = _counts(judged, spread)
        allowed = _least(spread, counts) + spread.max_skew
        for domain, comer in taking.items():
            if domain < 0:
                yield _breach(spread, judged.pod(comer), "a node without it", "a node with the topology key")
            elif counts[domain] > allowed:
                where = f"matching pods in topology domain {domain} after placing {judged.pod(comer)}"
                yield _breach(spread, where, str(counts[domain]), f"at most {allowed}")


def _counts(judged: ResolvedAssignment, spread: Spread) -> Counter[int]:
    counts = Counter(dict.fromkeys(spread.domains, 0))
    for domain, pods in spread.fixed:
        counts[domain] += pods
    for index in set(spread.counted):
        place = judged.places[index]
        if place is not None:
            counts[spread.domains[place]] += 1
    return counts


def _least(spread: Spread, counts: Counter[int]) -> int:
    domains = set(spread.least_over)
    return 0 if len(domains) < spread.min_domains else min((counts[domain] for domain in domains), default=0)


def _receiving_domains(judged: ResolvedAssignment, spread: Spread) -> dict[int, int]:
    """Map each domain to the first pod that arrives there and declares this spread constraint."""
    taking: dict[int, int] = {}
    for carrier in sorted(judged.comers.intersection(spread.carriers)):
        place = judged.places[carrier]
        if place is not None:
            taking.setdefault(spread.domains[place], carrier)
    return taking


def _breach(spread: Spread, where: str, seen: str, allowed: str) -> Violation:
    return Violation(rule=ViolationKind.SPREAD, where=f"{spread.name}: {where}", seen=seen, allowed=allowed)


def check_gangs(judged: ResolvedAssignment) -> Iterator[Violation]:
    """Report gangs that could never start because fewer than their minimum number of pods are placed.

    A gang with no placed pods is valid.
    """
    for gang in judged.problem.gangs:
        placed = sum(judged.assignment[at] is not None for at in gang.members)
        if 0 < placed < gang.least:
            yield Violation(
                rule=ViolationKind.GANG,
                where=gang.name,
                seen=str(placed),
                allowed=f"0 or at least {gang.least} placed pods",
            )

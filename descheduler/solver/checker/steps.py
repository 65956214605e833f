"""Replays moves one at a time, and checks each as kube-scheduler would once the pod has left its old node."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator

from descheduler.solver.checker.assignment import Violation, ViolationKind
from descheduler.solver.problem import Domains, PodAffinity, PodAntiAffinity, Problem, Spread

_Constraint = PodAntiAffinity | PodAffinity | Spread


class Replay:
    """A cluster of running pods during a sequence of moves. `places` has each pod's node and `free` each node's room.

    Only the constraints of the pods in `moving` are followed.
    """

    def __init__(self, problem: Problem, moving: Iterable[int]) -> None:
        self.problem = problem
        self.places = [item.node or 0 for item in problem.items]
        self.free = [list(site.room) for site in problem.sites]
        for resource in range(len(problem.resources)):
            for item, node in zip(problem.items, self.places, strict=True):
                self.free[node][resource] -= item.requests[resource]
        self.free_today = [list(free) for free in self.free]
        self._sets: dict[int, frozenset[int]] = {}
        self._counts: dict[tuple[int, int], Counter[int]] = {}
        self._counted_in: dict[int, list[tuple[Counter[int], Domains]]] = defaultdict(list)
        self._constraints: dict[int, list[_Constraint]] = defaultdict(list)
        moving = frozenset(moving)
        for constraint, members in _with_members(problem):
            for pod in moving.intersection(members):
                self._constraints[pod].append(constraint)

    def move(self, pod: int, node: int) -> list[Violation]:
        """Move a pod, and return the rules that its arrival breaks."""
        item = self.problem.items[pod]
        site = self.problem.sites[node]
        self._take(self.places[pod], item.requests, -1)
        self._take(node, item.requests, 1)
        for counts, domains in self._counted_in[pod]:
            counts[domains[self.places[pod]]] -= 1
            counts[domains[node]] += 1
        self.places[pod] = node
        broken = [
            *self._check_node(pod, node),
            *(self._check_constraints(pod, node) if pod in self._constraints else ()),
        ]
        where = f"{item.key} to {site.name}" if broken else ""
        return [Violation(rule=rule, where=where, seen=seen, allowed=allowed) for rule, allowed, seen in broken]

    def count(self, members: tuple[int, ...], domains: Domains) -> Counter[int]:
        """Return how many of the members are in each topology domain. The result follows later moves."""
        key = (id(members), id(domains))
        if key not in self._counts:
            self._counts[key] = Counter(domains[self.places[pod]] for pod in self.set_of(members))
            for pod in self.set_of(members):
                self._counted_in[pod].append((self._counts[key], domains))
        return self._counts[key]

    def set_of(self, indices: tuple[int, ...]) -> frozenset[int]:
        """Return a tuple of the problem as a set, which is built only once."""
        if id(indices) not in self._sets:
            self._sets[id(indices)] = frozenset(indices)
        return self._sets[id(indices)]

    def spread_counts(self, spread: Spread) -> Counter[int]:
        """Return the pods that a spread constraint counts in each topology domain, fixed ones included."""
        counts = self.count(spread.counted, spread.domains)
        counts = counts.copy() if spread.fixed else counts
        for domain, pods in spread.fixed:
            counts[domain] += pods
        return counts

    def has_match(self, affinity: PodAffinity, pod: int) -> bool:
        """Whether another pod in this pod's topology domain matches the affinity term."""
        domain = affinity.domains[self.places[pod]]
        others = self.count(affinity.matching, affinity.domains)[domain] - (pod in self.set_of(affinity.matching))
        return domain >= 0 and (others > 0 or domain in self.set_of(affinity.fixed))

    def _take(self, node: int, requests: tuple[int, ...], times: int) -> None:
        free = self.free[node]
        for resource, amount in enumerate(requests):
            free[resource] -= times * amount

    def _check_node(self, pod: int, node: int) -> Iterator[tuple[ViolationKind, str, str]]:
        problem = self.problem
        if not problem.sites[node].accepts or node not in self.set_of(problem.eligibility[problem.items[pod].eligible]):
            yield ViolationKind.ELIGIBILITY, "an eligible node that accepts pods", "another node"
        if min(self.free_today[node], default=0) < 0:
            yield ViolationKind.CAPACITY, "a node that is not overcommitted", "one that is"
        for resource, free in zip(problem.resources, self.free[node], strict=True):
            if free < 0:
                yield ViolationKind.CAPACITY, f"enough free {resource} at this step", f"{-free} too little"

    def _check_constraints(self, pod: int, node: int) -> Iterator[tuple[ViolationKind, str, str]]:
        for constraint in self._constraints[pod]:
            domain = constraint.domains[node]
            if isinstance(constraint, PodAntiAffinity):
                if domain >= 0 and self._conflicts(constraint, pod, domain):
                    yield ViolationKind.SEPARATION, f"no conflict with {constraint.name}", "a conflicting pod"
            elif isinstance(constraint, PodAffinity):
                if not self.has_match(constraint, pod) and not (domain >= 0 and self._is_first(constraint, pod)):
                    yield ViolationKind.ATTRACTION, f"a pod that matches {constraint.name}", "none"
            elif domain < 0:
                yield ViolationKind.SPREAD, f"a node with the topology key of {constraint.name}", "a node without it"
            else:
                counts = self.spread_counts(constraint)
                skew = counts[domain] - least_count(constraint, counts, self.set_of(constraint.least_over))
                if skew > constraint.max_skew:
                    yield (
                        ViolationKind.SPREAD,
                        f"a skew of at most {constraint.max_skew} in {constraint.name}",
                        str(skew),
                    )

    def _conflicts(self, term: PodAntiAffinity, pod: int, domain: int) -> bool:
        return any(
            pod in self.set_of(mine) and self.count(theirs, term.domains)[domain] > (pod in self.set_of(theirs))
            for mine, theirs in ((term.carriers, term.others), (term.others, term.carriers))
        )

    def _is_first(self, affinity: PodAffinity, pod: int) -> bool:
        """Whether the pod needs no match, because it matches itself and no other pod matches anywhere."""
        matches = sum(pods for domain, pods in self.count(affinity.matching, affinity.domains).items() if domain >= 0)
        return affinity.first_exempt and not affinity.fixed and pod in self.set_of(affinity.matching) and matches == 1


def least_count(spread: Spread, counts: Counter[int], domains: frozenset[int]) -> int:
    """Return a spread constraint's global minimum over these topology domains."""
    if len(domains) < spread.min_domains or len(domains) > len(counts):
        return 0
    return min((counts[domain] for domain in domains), default=0)


def _with_members(problem: Problem) -> Iterator[tuple[_Constraint, tuple[int, ...]]]:
    """Yield each constraint with the pods whose arrival it can forbid."""
    nodes = tuple(range(len(problem.sites)))
    for port in problem.exclusives:
        yield PodAntiAffinity(name=port.name, carriers=port.members, others=port.members, domains=nodes), port.members
    yield from ((term, (*term.carriers, *term.others)) for term in problem.separations)
    yield from ((term, term.carriers) for term in problem.attractions)
    yield from ((spread, spread.carriers) for spread in problem.spreads)

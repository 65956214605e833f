"""The placement problem: nodes (sites), movable pods (items) and their constraints, as plain integers.

All indices are positions in the tuples of one `Problem`. *Fixed* pods, which a plan must not touch, are not items:
their requests are subtracted from `Site.room`, and they appear in constraints as constants. A constraint's *carriers*
are the pods whose spec declares it. See docs/design/plans.md.
"""

from dataclasses import dataclass

Domains = tuple[int, ...]
"""Each node's topology domain for one topology key, or -1 if the node lacks the key."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Site:
    """A node. `room` is `allocatable` minus the requests of the pods that cannot move; both are indexed by resource.

    `room` is negative if the node shrank below its usage. If `accepts` is False, pods on the node may stay but no pod
    may arrive, as on a node below the buoyancy filter's threshold.
    """

    name: str
    room: tuple[int, ...]
    allocatable: tuple[int, ...]
    accepts: bool = True


@dataclass(frozen=True, slots=True, kw_only=True)
class Item:
    """A pod that the plan may place or move.

    `key` is its UID. `tier` 0 has the highest priority. `node` is where it runs, or None while it is pending.
    `eligible` is an index into `Problem.eligibility`. `weight` is the cost of disrupting it. Pods with the same `owner`
    have the same controller and requests, and are interchangeable; among them, those with a larger `keep_first` (old
    and ready pods) are the first to keep their node.

    `must_leave` marks a relief victim. It may go to any node except `node`, and its capacity there is not freed for
    other pods. If it cannot be placed, it stays.
    """

    key: str
    requests: tuple[int, ...]
    tier: int
    eligible: int
    node: int | None = None
    owner: str = ""
    weight: int = 1
    must_leave: bool = False
    keep_first: float = 0.0


@dataclass(frozen=True, slots=True, kw_only=True)
class Budget:
    """A disruption budget: at most `allowed` of the pods in `members` may be moved or evicted.

    It stands for a PDB, or for a limit per workload, node or namespace.
    """

    name: str
    members: tuple[int, ...]
    allowed: int


@dataclass(frozen=True, slots=True, kw_only=True)
class HostPortConflict:
    """A host port that the pods in `members` use, so at most one of them may run on each node.

    Nodes where a fixed pod uses the port are already ineligible.
    """

    name: str
    members: tuple[int, ...]


@dataclass(frozen=True, slots=True, kw_only=True)
class PodAntiAffinity:
    """Required anti-affinity: no pod in `carriers` may share a domain with a different pod in `others`.

    If `carriers` equals `others`, each domain holds at most one of them. Conflicts with fixed pods are already
    reflected in the eligibility.
    """

    name: str
    carriers: tuple[int, ...]
    others: tuple[int, ...]
    domains: Domains


@dataclass(frozen=True, slots=True, kw_only=True)
class PodAffinity:
    """Required affinity: each pod in `carriers` needs a matching pod in its topology domain.

    `matching` lists the matching pods that the plan may place or move, and `fixed` lists the domains with a matching
    pod that cannot move. With `first_exempt`, while no pod matches anywhere, the first pod of a group that matches
    itself may go to any node that has the topology key.
    """

    name: str
    carriers: tuple[int, ...]
    matching: tuple[int, ...]
    domains: Domains
    fixed: tuple[int, ...] = ()
    first_exempt: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Spread:
    """A topology spread constraint with `whenUnsatisfiable: DoNotSchedule`.

    A domain that receives one of the pods in `carriers` may exceed the global minimum by at most `max_skew` pods.

    `counted` lists the items that the selector matches, and `fixed` the number of matching fixed pods by domain. The
    minimum is taken over the domains in `least_over`, and is 0 if there are fewer than `min_domains` of them.
    """

    name: str
    carriers: tuple[int, ...]
    counted: tuple[int, ...]
    domains: Domains
    least_over: tuple[int, ...]
    max_skew: int
    min_domains: int = 1
    fixed: tuple[tuple[int, int], ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Gang:
    """A group of pending pods that start together.

    A plan must place either none of the `members` or at least the number given by `least`.
    """

    name: str
    members: tuple[int, ...]
    least: int


@dataclass(frozen=True, slots=True, kw_only=True)
class Problem:
    """A solver's complete input. Doing nothing is always allowed, even if a constraint is already violated.

    `eligibility` holds sorted node indices, shared by many items. `primary` indexes the resources that usage is
    measured by (CPU and memory). `max_disruptions` is None if there is no limit.
    """

    resources: tuple[str, ...]
    sites: tuple[Site, ...]
    items: tuple[Item, ...]
    eligibility: tuple[tuple[int, ...], ...]
    tiers: int
    primary: tuple[int, ...] = (0, 1)
    budgets: tuple[Budget, ...] = ()
    exclusives: tuple[HostPortConflict, ...] = ()
    separations: tuple[PodAntiAffinity, ...] = ()
    attractions: tuple[PodAffinity, ...] = ()
    spreads: tuple[Spread, ...] = ()
    gangs: tuple[Gang, ...] = ()
    max_disruptions: int | None = None


def constrained_pods(problem: Problem) -> frozenset[int]:
    """Return the pods that take part in a host port, anti-affinity, affinity or spread constraint."""
    members: set[int] = set()
    for exclusive in problem.exclusives:
        members.update(exclusive.members)
    for anti_affinity in problem.separations:
        members.update(anti_affinity.carriers, anti_affinity.others)
    for affinity in problem.attractions:
        members.update(affinity.carriers, affinity.matching)
    for spread in problem.spreads:
        members.update(spread.carriers, spread.counted)
    return frozenset(members)

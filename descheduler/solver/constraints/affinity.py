"""Required pod affinity: a pod may only arrive in a topology domain where a matching pod is bound first.

A *carrier* is a pod that declares the affinity term.

A matching pod counts as bound first if it stays on its node, cannot be moved, or is listed by `independent_matches`.
While no pod matches anywhere, the first pod of a group with affinity to itself may go to any domain. All other matching
pods that arrive are *late*: they may be bound before or after that first pod, so they must go to its domain.

If that first pod requires affinity in two topologies, and a node has only one of them, plans leave the pod to
kube-scheduler.
"""

import numpy as np

from descheduler.solver.arrays import ProblemArrays
from descheduler.solver.constraints.common import DomainSums, allow_arrivals_if, domain_sums, forbid_arrivals
from descheduler.solver.constraints.domains import NO_DOMAIN, DomainNodes, Nodes, PodsPerDomain
from descheduler.solver.cpsat.variables import ModelBuilder, ModelVariables, Sum, Values, sum_of
from descheduler.solver.problem import PodAffinity


class AffinityTracker:
    """Tracks one pod affinity term by counting, in each domain, the pods that match it and that declare it.

    `settled` are the matching pods that can be bound first, so they satisfy the term even if the plan places them too.
    """

    __slots__ = (
        "_bound",
        "_carriers",
        "_comers",
        "_first_exempt",
        "_fixed",
        "_home",
        "_late",
        "_matching",
        "_own",
        "_regions",
        "_settled",
    )

    def __init__(
        self, affinity: PodAffinity, tables: ProblemArrays, regions: DomainNodes, settled: frozenset[int]
    ) -> None:
        self._home = tables.home
        self._regions = regions
        self._carriers = frozenset(affinity.carriers)
        self._matching = frozenset(affinity.matching)
        self._settled = settled
        self._first_exempt = affinity.first_exempt
        self._fixed = frozenset(domain for domain in affinity.fixed if domain >= 0)
        self._bound = PodsPerDomain()
        self._comers = PodsPerDomain()
        self._own = PodsPerDomain()
        self._late = PodsPerDomain()

    def change(self, pod: int, old: int, new: int) -> None:
        """Record that a pod involved in this affinity term moved from node `old` to node `new`."""
        carries = pod in self._carriers
        matches = pod in self._matching
        for place, step in ((old, -1), (new, 1)):
            if place < 0:
                continue
            domain = self._regions.of[place]
            new_here = place != self._home[pod]
            if matches and domain >= 0:
                self._match(pod, domain, step, new=new_here)
            if new_here and carries:
                self._comers.add(domain, step)

    def blocked(self, pod: int) -> Nodes | None:
        """Return the nodes that the term forbids to a pod, or None if the pod does not declare it.

        These are the nodes in domains without a matching pod. The first pod of a group that matches itself only needs a
        node with the topology key.
        """
        if pod not in self._carriers:
            return None
        if pod in self._matching and not self._own and self._may_open():
            return self._regions.nodes((NO_DOMAIN,))
        blocked = np.ones(len(self._regions.of), dtype=np.bool_)
        blocked[self._regions.nodes(self._fixed.union(self._bound, self._own))] = False
        return blocked

    def holds(self) -> bool:
        """Whether the affinity term is satisfied for every arriving pod that declares it.

        Such a pod needs a matching pod bound before it, unless it joins the first pod of a group that matches itself.
        """
        if NO_DOMAIN in self._comers:
            return False
        alone = [domain for domain in self._comers if not self._found(domain)]
        if not alone:
            return True
        return (
            self._may_open()
            and len(alone) == 1
            and alone[0] in self._own
            and all(domain == alone[0] for domain in self._late)
        )

    def _match(self, pod: int, domain: int, step: int, *, new: bool) -> None:
        if not new or pod in self._settled:
            self._bound.add(domain, step)
        elif pod not in self._carriers:
            self._late.add(domain, step)
        if new and pod in self._carriers:
            self._own.add(domain, step)

    def _found(self, domain: int) -> bool:
        return domain in self._bound or domain in self._fixed

    def _may_open(self) -> bool:
        """Whether the first pod of a self-matching group may go to any domain, because no pod matches yet."""
        return self._first_exempt and not self._bound and not self._fixed


def add_affinity(builder: ModelBuilder, layout: ModelVariables) -> None:
    """Add the constraints for required pod affinity to the CP-SAT model."""
    frame = layout.frame
    for affinity, settled in frame.concerned(frame.prepared.concerns.attractions):
        _add(builder, layout, affinity, settled)


def _add(builder: ModelBuilder, layout: ModelVariables, affinity: PodAffinity, settled: frozenset[int]) -> None:
    domains = affinity.domains
    carriers = domain_sums(layout, affinity.carriers, domains)
    bound = _bound(layout, affinity, settled)
    opens = _opens(builder, layout, affinity, carriers, bound)
    late = set(affinity.matching) - settled - set(affinity.carriers)
    if opens and late:
        _gather(builder, opens, domain_sums(layout, late, domains), most=len(layout.frame.where))
    for domain, region in carriers.items():
        if domain < 0:
            forbid_arrivals(builder, region)
        elif domain not in affinity.fixed and (region.coming or region.arrived):
            matched = bound.get(domain, Sum()).plus(opens.get(domain, Sum()))
            _require(builder, region, matched)


def _require(builder: ModelBuilder, region: DomainSums, matched: Sum) -> None:
    def derive(values: Values) -> int:
        return int(matched.value(values) > 0)

    has = builder.variable(1, least=int(region.arrived > 0), derive=derive)
    builder.at_most(Sum([has], [1]).plus(matched, -1), 0)
    allow_arrivals_if(builder, region, has)


def _bound(layout: ModelVariables, affinity: PodAffinity, settled: frozenset[int]) -> dict[int, Sum]:
    """Count, by domain, the matching pods that are bound before any pod that declares the term."""
    found: dict[int, Sum] = {}
    late = set(affinity.matching) - settled
    for domain, region in domain_sums(layout, settled.intersection(affinity.matching), affinity.domains).items():
        found[domain] = region.standing
    for domain, region in domain_sums(layout, late, affinity.domains).items():
        found[domain] = found.get(domain, Sum()).plus(region.staying)
    found.pop(-1, None)  # a pod on a node without the key matches nowhere
    return found


def _opens(
    builder: ModelBuilder,
    layout: ModelVariables,
    affinity: PodAffinity,
    carriers: dict[int, DomainSums],
    bound: dict[int, Sum],
) -> dict[int, Sum]:
    """Return a boolean for each domain that is true if the first pod of a self-matching group goes there.

    The result is empty if that exemption cannot apply, for example because a fixed pod already matches.
    """
    if not affinity.first_exempt or affinity.fixed or any(total.constant for total in bound.values()):
        return {}
    own = domain_sums(layout, set(affinity.carriers).intersection(affinity.matching), affinity.domains)
    opens = {
        domain: _open(builder, region, carriers[domain], bound.get(domain, Sum()))
        for domain, region in own.items()
        if domain >= 0 and (region.coming or region.arrived)
    }
    everywhere = sum_of(bound.values())
    most = len(layout.frame.where)
    for opened in opens.values():
        everywhere = everywhere.plus(opened, most)
    builder.at_most(everywhere, most)  # at most one domain is opened, and only if no match is already bound
    return opens


def _gather(builder: ModelBuilder, opens: dict[int, Sum], late: dict[int, DomainSums], *, most: int) -> None:
    """Require matching pods whose binding order is unknown to share a domain with the group's first pod."""
    for domain, opened in opens.items():
        strays = Sum().plus(opened, most)
        for other, region in late.items():
            if other not in (domain, -1):
                strays = strays.plus(region.comers)
        builder.at_most(strays, most)


def _open(builder: ModelBuilder, own: DomainSums, carriers: DomainSums, bound: Sum) -> Sum:
    def derive(values: Values) -> int:
        return int(carriers.comers.value(values) > 0 and bound.value(values) == 0)

    opened = Sum([builder.variable(1, derive=derive)], [1])
    builder.at_most(opened.plus(own.comers, -1), 0)
    return opened

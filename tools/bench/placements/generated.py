"""Seeded generators of placement problems: crowded clusters with and without constraints."""

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Final

import numpy as np

from bench.placements.fleet import Fleet, FleetPod, problem_of
from descheduler.solver.problem import (
    Budget,
    HostPortConflict,
    Item,
    PodAffinity,
    PodAntiAffinity,
    Problem,
    Site,
    Spread,
)
from simulator.traces.generator import NODE, WorkloadGenerator

_MIDDLE: Final = 0.95
_SWING: Final = 0.04
# In turnovers. So a snapshot of up to 100 nodes is taken at about 98 % demand, one of 1,000 at 95, one of 5,000 at 93.
_PERIOD: Final = 6.0
_LOWEST: Final = 0.4
_LARGE: Final = 500
_HUGE: Final = 5_000
_LONGEST: Final = 40  # turnovers after which it is given up

_DISRUPTIONS_ALLOWED: Final = 1

_ZONES: Final = 3
_MOST_WEIGHT: Final = 3


@dataclass(frozen=True, slots=True, kw_only=True)
class SnapshotShape:
    """What a snapshot is made from."""

    nodes: int
    tiers: int

    @property
    def turnovers(self) -> float:
        """Return how often the population changes before a snapshot."""
        return 1.5 if self.nodes >= _HUGE else 2.0 if self.nodes >= _LARGE else 4.0

    @property
    def pending(self) -> int:
        """Return how many pods have to be pending."""
        return max(2, self.nodes // (50 if self.nodes >= _LARGE else 10))

    def __str__(self) -> str:
        return f"{self.nodes}x{self.tiers}"


def snapshot(cell: SnapshotShape, seed: int) -> Problem:
    """Return a snapshot of a crowded cluster without constraints.

    Workloads come and go at random while demand oscillates around 95 % of capacity. After `cell.turnovers` turnovers of
    the population, the snapshot is taken as soon as enough pods are pending.

    Raises:
        RuntimeError: so many pods were never pending at once.
    """
    chance = np.random.default_rng([cell.nodes, cell.tiers, seed])
    churn = _Churn(cell, chance)
    while churn.turned < cell.turnovers or len(churn.fleet.pending) < cell.pending:
        if churn.turned > _LONGEST:
            raise RuntimeError(f"{cell}, seed {seed}: the trace never has {cell.pending} pods pending at once")
        churn.step()
    return problem_of(churn.fleet, tiers=cell.tiers)


class _Churn:
    """Workloads that come while demand is below the swinging target, and go while it is above."""

    def __init__(self, cell: SnapshotShape, chance: np.random.Generator) -> None:
        self.fleet = Fleet.of(cell.nodes, NODE)
        self._chance = chance
        self._drawer = WorkloadGenerator(chance, tiers=cell.tiers)
        self._next = self._drawer.draw()
        self._workloads: list[list[FleetPod]] = []
        self._asked = np.zeros(2)
        self._total = self.fleet.capacity.sum(axis=0)
        self._population = 0

    @property
    def turned(self) -> float:
        """Return the turnovers so far: pods created, divided by the pod count when the cluster first filled."""
        return self.fleet.made / self._population if self._population else 0.0

    @property
    def demand(self) -> float:
        """Return the larger of CPU and memory that all pods ask for, by the capacity."""
        return float((self._asked / self._total).max())

    def step(self) -> None:
        """Let one workload come or go."""
        target = _MIDDLE - _SWING * math.cos(2 * math.pi * (self.turned - _LOWEST) / _PERIOD)
        more = np.array(self._next.requests) * self._next.replicas
        # One that is too large waits until enough have gone: passing it over would make small pods the rule.
        if self.demand < target and ((self._asked + more) / self._total).max() <= _MIDDLE + _SWING:
            self._workloads.append(self.fleet.add(self._next))
            self._asked += more
            self._next = self._drawer.draw()
            return
        self._population = self._population or self.fleet.made
        at = int(self._chance.integers(len(self._workloads)))
        self._workloads[at], self._workloads[-1] = self._workloads[-1], self._workloads[at]
        gone = self._workloads.pop()
        self.fleet.remove(gone)
        self._asked -= np.array(gone[0].workload.requests) * len(gone)


def apart(cell: SnapshotShape, seed: int) -> Problem:
    """Return a snapshot in which each replicated workload has hostname anti-affinity and a budget of one disruption.

    This gives many small constraint groups, as in real clusters. The initial placement ignores them, so a few replicas
    already share a node.
    """
    problem = snapshot(cell, seed)
    hosts = tuple(range(cell.nodes))
    groups = {owner: members for owner, members in _groups(problem).items() if len(members) > 1}
    return replace(
        problem,
        budgets=tuple(
            Budget(name=f"pdb-{owner}", members=members, allowed=_DISRUPTIONS_ALLOWED)
            for owner, members in groups.items()
        ),
        separations=tuple(
            PodAntiAffinity(name=f"apart-{owner}", carriers=members, others=members, domains=hosts)
            for owner, members in groups.items()
        ),
    )


def _groups(problem: Problem) -> dict[str, tuple[int, ...]]:
    found: dict[str, list[int]] = {}
    for at, item in enumerate(problem.items):
        found.setdefault(item.owner, []).append(at)
    return {owner: tuple(members) for owner, members in found.items()}


def mixed(seed: int) -> Problem:
    """Return a crowded cluster of 3 to 12 nodes with every kind of constraint.

    Workloads randomly get a disruption budget, a host port, anti-affinity, affinity or a zone spread. The initial
    placement ignores these, and a few nodes are overfull or unschedulable.
    """
    chance = np.random.default_rng([seed, 4])
    nodes, tiers = int(chance.integers(3, 13)), int(chance.integers(1, 5))
    fleet, drawer = Fleet.of(nodes, NODE), WorkloadGenerator(chance, tiers=tiers)
    target = chance.uniform(0.9, 1.25)
    while fleet.demand() < target:
        fleet.add(drawer.draw())
    for pod in [*fleet.pods.values()]:
        if chance.random() < 0.08:  # noqa: PLR2004  # arbitrary: holes where pods have gone
            fleet.remove([pod])
    plain = problem_of(fleet, tiers=tiers)
    return _ConstraintGenerator(chance, plain).constrain(_altered(chance, plain))


def _altered(chance: np.random.Generator, problem: Problem) -> Problem:
    """Randomly shrink or close nodes, restrict eligibility, and assign weights and pods that must leave."""
    count = len(problem.sites)
    some = sorted(chance.choice(count, size=max(1, count // 2), replace=False).tolist())
    zone = tuple(node for node in range(count) if node % _ZONES == 0)
    return replace(
        problem,
        sites=tuple(_site(chance, site) for site in problem.sites),
        items=tuple(_item(chance, item) for item in problem.items),
        eligibility=(*problem.eligibility, tuple(some), zone),
        max_disruptions=int(chance.integers(0, 20)) if chance.random() < 0.2 else None,  # noqa: PLR2004  # arbitrary
    )


def _site(chance: np.random.Generator, site: Site) -> Site:
    taken = tuple(int(amount * chance.choice([0.0, 0.0, 0.1, 0.3])) for amount in site.allocatable)
    room = tuple(all_ - part for all_, part in zip(site.allocatable, taken, strict=True))
    return replace(site, room=room, accepts=bool(chance.random() < 0.92))  # noqa: PLR2004  # arbitrary


def _item(chance: np.random.Generator, item: Item) -> Item:
    return replace(
        item,
        eligible=int(chance.choice([0, 0, 0, 0, 1, 2])),
        weight=int(chance.integers(1, _MOST_WEIGHT + 1)),
        must_leave=item.node is not None and bool(chance.random() < 0.04),  # noqa: PLR2004  # arbitrary
    )


@dataclass(slots=True)
class _ConstraintGenerator:
    """Draws inter-pod constraints for each workload."""

    chance: np.random.Generator
    problem: Problem

    def constrain(self, problem: Problem) -> Problem:
        """Return the problem with constraints."""
        groups = [*_groups(problem).values()]
        chosen = [group for group in groups if self.chance.random() < 0.6]  # noqa: PLR2004  # arbitrary
        kinds = self.chance.integers(0, 6, size=len(chosen)).tolist()
        of = {kind: [group for group, one in zip(chosen, kinds, strict=True) if one == kind] for kind in range(6)}
        hosts, zones = self._hosts(problem), tuple(node % _ZONES for node in range(len(problem.sites)))
        return replace(
            problem,
            budgets=tuple(
                Budget(name=f"pdb-{at}", members=members, allowed=int(self.chance.integers(0, 3)))
                for at, members in enumerate((*of[0], *of[1]))
            ),
            exclusives=tuple(HostPortConflict(name=f"port-{at}", members=members) for at, members in enumerate(of[1])),
            separations=tuple(
                PodAntiAffinity(
                    name=f"apart-{at}", carriers=members, others=self._partner(groups, members), domains=hosts
                )
                for at, members in enumerate(of[2])
            ),
            attractions=tuple(self._affinity(at, members, groups, zones) for at, members in enumerate(of[3])),
            spreads=tuple(self._spread(at, members, zones) for at, members in enumerate(of[4])),
        )

    def _partner(self, groups: Sequence[tuple[int, ...]], members: tuple[int, ...]) -> tuple[int, ...]:
        return members if self.chance.random() < 0.5 else groups[int(self.chance.integers(len(groups)))]  # noqa: PLR2004  # even odds

    def _hosts(self, problem: Problem) -> tuple[int, ...]:
        """Return each node as a domain of its own, a few without the label."""
        return tuple(
            -1 if self.chance.random() < 0.05 else node  # noqa: PLR2004  # arbitrary
            for node in range(len(problem.sites))
        )

    def _affinity(
        self, at: int, members: tuple[int, ...], groups: Sequence[tuple[int, ...]], zones: tuple[int, ...]
    ) -> PodAffinity:
        matching = self._partner(groups, members)
        fixed = (int(self.chance.integers(_ZONES)),) if self.chance.random() < 0.5 else ()  # noqa: PLR2004  # even odds
        return PodAffinity(
            name=f"near-{at}",
            carriers=members,
            matching=matching,
            domains=zones,
            fixed=fixed,
            first_exempt=matching == members,
        )

    def _spread(self, at: int, members: tuple[int, ...], zones: tuple[int, ...]) -> Spread:
        present = tuple(sorted({*zones}))
        return Spread(
            name=f"spread-{at}",
            carriers=members,
            counted=members,
            domains=zones,
            least_over=present,
            max_skew=int(self.chance.integers(1, 3)),
            min_domains=int(self.chance.integers(1, 4)),
            fixed=tuple((zone, int(self.chance.integers(0, 2))) for zone in present),
        )

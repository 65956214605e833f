"""The default scheduler as a baseline (B1), and the search space that all baselines use.

Pending pods are placed one at a time by LeastAllocated, in order of tier and then index. Running pods move only through
optional preemption, which requeues them. Ports, affinity and spread use the checker's rules, which are
kube-scheduler's.
"""

import heapq
from collections.abc import Iterable
from dataclasses import dataclass
from fractions import Fraction
from itertools import chain
from typing import Final

from descheduler.solver.checker.assignment import resolve_assignment
from descheduler.solver.checker.placement import check_affinity, check_anti_affinity, check_host_ports, check_spreads
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Assignment, Options, doing_nothing

_MOST: Final = 2**62

_INTER_POD_CHECKS = (check_host_ports, check_anti_affinity, check_affinity, check_spreads)


@dataclass(frozen=True, slots=True, kw_only=True)
class SearchSpace:
    """A baseline's search space, which always contains the current placement.

    `rooms` is indexed by node and resource. `reach` lists each pod's candidate nodes, its own node first. `homes` is
    the node where each pod may stay. A relief victim has no such node: it counts as pending, but still uses capacity
    where it runs.
    """

    rooms: tuple[tuple[int, ...], ...]
    reach: tuple[tuple[int, ...], ...]
    homes: tuple[int | None, ...]


def build_search_space(problem: Problem, *, ties: bool) -> SearchSpace:
    """Return the nodes and capacity that a baseline solver may use.

    With `ties`, a pod that takes part in an inter-pod constraint cannot be placed on a new node.
    """
    homes = tuple(None if item.must_leave else item.node for item in problem.items)
    rooms = [list(site.room) for site in problem.sites]
    for item in problem.items:
        if item.must_leave and item.node is not None:
            _take(rooms[item.node], item.requests)
    loads = [[0] * len(problem.resources) for _ in problem.sites]
    for item, home in zip(problem.items, homes, strict=True):
        if home is not None:
            _take(loads[home], item.requests, sign=1)
    closed = {
        node
        for node, site in enumerate(problem.sites)
        if not site.accepts or any(load > room for load, room in zip(loads[node], rooms[node], strict=True))
    }
    bound = constrained_pods(problem) if ties else frozenset()
    return SearchSpace(
        rooms=tuple(
            tuple(min(_MOST, max(*pair)) for pair in zip(rooms[node], loads[node], strict=True))
            for node in range(len(rooms))
        ),
        reach=tuple(_reach(problem, index, homes[index], closed, bound) for index in range(len(homes))),
        homes=homes,
    )


def oversized(problem: Problem) -> tuple[str, ...]:
    """Return a message for each resource whose total requests would overflow CP-SAT's 64-bit sums."""
    sums = [sum(item.requests[resource] for item in problem.items) for resource in range(len(problem.resources))]
    return tuple(
        f"{name}: expected total requests below {_MOST}, got {asked}"
        for name, asked in zip(problem.resources, sums, strict=True)
        if asked >= _MOST
    )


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


def _reach(problem: Problem, index: int, home: int | None, closed: set[int], bound: frozenset[int]) -> tuple[int, ...]:
    item = problem.items[index]
    mine = () if home is None else (home,)
    if index in bound:
        return mine
    others = (node for node in problem.eligibility[item.eligible] if node != item.node and node not in closed)
    return (*mine, *others)


def _take(amounts: list[int], requests: Iterable[int], *, sign: int = -1) -> None:
    for resource, amount in enumerate(requests):
        amounts[resource] += sign * amount


def least_allocated(problem: Problem, *, preempting: bool) -> Assignment:
    """Return where the default scheduler would place the pending pods, with or without preemption."""
    return _Queue(problem).run(preempting=preempting)


class _Queue:
    """The scheduling queue, and the cluster state as pods are placed."""

    def __init__(self, problem: Problem) -> None:
        self._problem = problem
        self._ground = build_search_space(problem, ties=False)
        self._tied = constrained_pods(problem)
        self._places = list(doing_nothing(problem))
        self._free = [list(rooms) for rooms in self._ground.rooms]
        self._pods: list[set[int]] = [set() for _ in problem.sites]
        for index, place in enumerate(self._places):
            if place is not None:
                self._take(index, place)

    def run(self, *, preempting: bool) -> Assignment:
        """Try each pending pod once, and each preempted pod again."""
        waiting = [(self._problem.items[at].tier, at) for at, place in enumerate(self._places) if place is None]
        heapq.heapify(waiting)
        while waiting:
            _, index = heapq.heappop(waiting)
            node = self._best(index)
            if node is None and preempting:
                node, victims = self._preempt(index)
                for victim in victims:
                    self._release(victim)
                    heapq.heappush(waiting, (self._problem.items[victim].tier, victim))
            if node is not None:
                self._take(index, node)
        return tuple(self._places)

    def _best(self, index: int) -> int | None:
        fitting = [node for node in self._ground.reach[index] if self._fits(index, node, without=())]
        ordered = sorted(fitting, key=lambda node: (-self._score(index, node), node))
        return next((node for node in ordered if self._ties_hold(index, node, without=())), None)

    def _score(self, index: int, node: int) -> Fraction:
        """Return kube-scheduler's LeastAllocated score: the shares of CPU and memory left free, added up."""
        site = self._problem.sites[node]
        requests = self._problem.items[index].requests
        return sum(
            (
                Fraction(self._free[node][resource] - requests[resource], site.allocatable[resource])
                for resource in self._problem.primary
                if site.allocatable[resource] > 0
            ),
            Fraction(0),
        )

    def _preempt(self, index: int) -> tuple[int | None, tuple[int, ...]]:
        """Return the best node to preempt on, and the victims there.

        The node whose victims have the lowest priority wins. Ties go to the node with the fewest victims.
        """
        found = [(node, victims) for node in self._ground.reach[index] if (victims := self._victims(index, node))]
        items = self._problem.items
        return min(
            found,
            key=lambda option: (-min(items[victim].tier for victim in option[1]), len(option[1]), option[0]),
            default=(None, ()),
        )

    def _victims(self, index: int, node: int) -> tuple[int, ...]:
        """Return the pods to preempt on a node, or an empty tuple if preemption cannot help.

        Higher-priority pods are spared first.
        """
        items = self._problem.items
        lower = sorted(
            (at for at in self._pods[node] if items[at].tier > items[index].tier and not items[at].must_leave),
            key=lambda at: (items[at].tier, at),
        )
        if not lower or not self._possible(index, node, without=lower):
            return ()
        victims = list(lower)
        for spared in lower:
            rest = [victim for victim in victims if victim != spared]
            if self._possible(index, node, without=rest):
                victims = rest
        return tuple(victims)

    def _possible(self, index: int, node: int, *, without: Iterable[int]) -> bool:
        gone = tuple(without)
        return self._fits(index, node, without=gone) and self._ties_hold(index, node, without=gone)

    def _fits(self, index: int, node: int, *, without: tuple[int, ...]) -> bool:
        items = self._problem.items
        return all(
            amount <= free + sum(items[victim].requests[resource] for victim in without)
            for resource, (amount, free) in enumerate(zip(items[index].requests, self._free[node], strict=True))
        )

    def _ties_hold(self, index: int, node: int, *, without: tuple[int, ...]) -> bool:
        if index not in self._tied:
            return True
        places = list(self._places)
        for victim in without:
            places[victim] = None
        before = self._breaches(places)
        places[index] = node
        return self._breaches(places) <= before

    def _breaches(self, places: list[int | None]) -> int:
        judged = resolve_assignment(self._problem, tuple(places), Options(), None)
        return sum(1 for _ in chain.from_iterable(rule(judged) for rule in _INTER_POD_CHECKS))

    def _take(self, index: int, node: int) -> None:
        self._places[index] = node
        self._pods[node].add(index)
        for resource, amount in enumerate(self._problem.items[index].requests):
            self._free[node][resource] -= amount

    def _release(self, index: int) -> None:
        node = self._places[index]
        if node is None:
            return
        self._places[index] = None
        self._pods[node].discard(index)
        for resource, amount in enumerate(self._problem.items[index].requests):
            self._free[node][resource] += amount

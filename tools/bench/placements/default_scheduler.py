"""The default scheduler as a baseline (B1).

Pending pods are placed one at a time by LeastAllocated, in order of tier and then index. Running pods move only through
optional preemption, which requeues them. Ports, affinity and spread use the checker's rules, which are
kube-scheduler's.
"""

import heapq
from collections.abc import Iterable
from dataclasses import replace
from fractions import Fraction
from itertools import chain

from descheduler.solver.baselines.search_space import build_search_space
from descheduler.solver.checker.assignment import resolve_assignment
from descheduler.solver.checker.placement import check_affinity, check_anti_affinity, check_host_ports, check_spreads
from descheduler.solver.problem import Problem, constrained_pods
from descheduler.solver.solution import Assignment, Options, doing_nothing

_INTER_POD_CHECKS = (check_host_ports, check_anti_affinity, check_affinity, check_spreads)


def least_allocated(problem: Problem, *, preempting: bool) -> Assignment:
    """Return where the default scheduler would place the pending pods, with or without preemption."""
    return _Queue(problem).run(preempting=preempting)


class _Queue:
    """The scheduling queue, and the cluster state as pods are placed."""

    def __init__(self, problem: Problem) -> None:
        self._problem = problem
        unconstrained = replace(problem, exclusives=(), separations=(), attractions=(), spreads=())
        self._ground = build_search_space(unconstrained)  # `_ties_hold` checks the constraints instead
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

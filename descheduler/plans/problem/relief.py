"""Builds the problem of making room for pods that must leave overloaded nodes (`plan.relief`)."""

import math
from collections import defaultdict
from collections.abc import Collection
from dataclasses import replace
from typing import Final

import numpy as np

from descheduler.plans.problem.builder import IN_USE, BuiltProblem
from descheduler.solver.problem import Item, Problem
from policies.plans.purposes.base import Exchange
from policies.plans.relief_spread import nodes_that_pile_up
from policies.plans.spread_losses import settled_occupancy
from policies.values.resources import CPU
from policies.values.signals import Floats

# For each pod that must leave, its own move included. Each takes minutes, and an overload may end by itself meanwhile.
_MOST_MOVES: Final = 4


def for_relief(built: BuiltProblem, exchange: Exchange | None) -> BuiltProblem:
    """Return the problem in which other pods make way for those that must leave.

    A node on which such a pod fits already is closed to it. That would be a single move, which its rule has refused.
    """
    problem = _keeping_spread(built)
    free = _free(problem)
    leaving = {at: item for at, item in enumerate(problem.items) if item.must_leave}
    for at, item in leaving.items():
        problem = _closed_to(problem, {at}, np.flatnonzero((free >= item.requests).all(axis=1)).tolist())
    most = min(_MOST_MOVES * len(leaving), problem.max_disruptions or 0)
    built = replace(built, problem=replace(problem, max_disruptions=most))
    return built if exchange is None else _with_exchange(built, exchange)


def _keeping_spread(built: BuiltProblem) -> Problem:
    """Close to each pod the nodes on which its workload's replicas would pile up."""
    problem = built.problem
    occupancy = settled_occupancy(built.context)
    rows = [occupancy.rows.row[node] for node in built.nodes]
    by_closed_sites = defaultdict[tuple[int, ...], list[int]](list)
    for at, (pod, item) in enumerate(zip(built.pods, problem.items, strict=True)):
        piling = nodes_that_pile_up(pod, occupancy, must_leave=item.must_leave)
        if piling.any():
            by_closed_sites[tuple(np.flatnonzero(piling[rows]).tolist())].append(at)
    for sites, members in by_closed_sites.items():
        problem = _closed_to(problem, members, sites)
    return problem


def _with_exchange(built: BuiltProblem, exchange: Exchange) -> BuiltProblem:
    """Let smaller pods take the place of the pod that leaves the exchange's node."""
    problem = built.problem
    leaving = next((item for item in problem.items if item.must_leave and _is_on(item, exchange.node, built)), None)
    if leaving is None or leaving.node is None or CPU + IN_USE not in problem.resources:
        return built
    site = problem.sites[leaving.node]
    cpu = problem.resources.index(CPU + IN_USE)
    freed = [*leaving.requests]
    freed[cpu] -= math.ceil(exchange.excess * site.allocatable[cpu])
    if freed[cpu] <= 0:
        return built

    # Of two pods that trade places, the first must find room for its requests while the other still runs.
    requested = [not name.endswith(IN_USE) for name in problem.resources]
    free = _free(problem)
    has_room_for_leaving = (free >= leaving.requests)[:, requested].all(axis=1)
    blocked = {
        at
        for at, item in enumerate(problem.items)
        if item.node is not None and not built.surge_only.isdisjoint((item.key, leaving.key))
        if not (has_room_for_leaving[item.node] or (free[leaving.node] >= item.requests)[requested].all())
    }
    sites = [*problem.sites]
    room = tuple(amount + more for amount, more in zip(site.room, freed, strict=True))
    sites[leaving.node] = replace(site, room=room, accepts=True)
    return replace(built, problem=_closed_to(replace(problem, sites=tuple(sites)), blocked, {leaving.node}))


def _is_on(item: Item, node: str, built: BuiltProblem) -> bool:
    return item.node is not None and built.nodes[item.node] == node


def _free(problem: Problem) -> Floats:
    """Return what each site has left of each resource, before any move."""
    free = np.array([site.room for site in problem.sites], np.float64)
    for item in problem.items:
        if item.node is not None:
            free[item.node] -= item.requests
    return free.clip(0)


def _closed_to(problem: Problem, members: Collection[int], sites: Collection[int]) -> Problem:
    """Return the problem in which these items may not go to these sites."""
    closed = {*sites}
    sets = [*problem.eligibility]
    items = [*problem.items]
    narrowed = dict[int, int]()
    for at in sorted(members):
        eligible = items[at].eligible
        if eligible not in narrowed:
            narrowed[eligible] = len(sets)
            sets.append(tuple(site for site in sets[eligible] if site not in closed))
        items[at] = replace(items[at], eligible=narrowed[eligible])
    return replace(problem, items=tuple(items), eligibility=tuple(sets))

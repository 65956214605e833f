"""The nodes and capacity that a baseline may use."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Final

from descheduler.solver.problem import Problem, constrained_pods

_MOST: Final = 2**62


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


def build_search_space(problem: Problem) -> SearchSpace:
    """Return the nodes and capacity that a baseline solver may use.

    A pod that takes part in an inter-pod constraint cannot be placed on a new node.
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
    bound = constrained_pods(problem)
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

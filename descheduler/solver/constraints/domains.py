"""Topology domains: their nodes, and counts of pods by domain."""

from collections.abc import Callable, Collection, Hashable, Iterator
from typing import Final

import numpy as np

from descheduler.solver.arrays import Bools, Ints
from descheduler.solver.problem import Domains, PodAntiAffinity, Problem

type Nodes = Ints | Bools | slice
"""A set of nodes as a NumPy index: an array of indices, a boolean mask, or a slice for all nodes."""

EVERYWHERE: Final = slice(None)

NO_DOMAIN: Final = -1
"""The domain of nodes that lack the topology key."""

_FEW: Final = 16  # most domains whose nodes are returned as indices instead of a mask (arbitrary)
_NONE: Final[Ints] = np.zeros(0, dtype=np.int64)


class PodsPerDomain(dict[int, int]):
    """Sparse pod counts by domain."""

    __slots__ = ()

    def add(self, domain: int, by: int) -> None:
        """Change a domain's count, removing the entry at zero."""
        if number := self.get(domain, 0) + by:
            self[domain] = number
        else:
            self.pop(domain, None)


class DomainNodes:
    """The nodes in each domain of one topology key; `of[node]` is a node's domain."""

    def __init__(self, domains: Domains) -> None:
        self.of = tuple(max(domain, NO_DOMAIN) for domain in domains)
        found: dict[int, list[int]] = {}
        for node, domain in enumerate(self.of):
            found.setdefault(domain, []).append(node)
        self._nodes = {domain: np.array(nodes, dtype=np.int64) for domain, nodes in found.items()}
        self._names, self._number = np.unique(np.array(self.of, dtype=np.int64), return_inverse=True)

    def nodes(self, chosen: Collection[int]) -> Nodes:
        """Return the nodes in the chosen domains; a domain may have none."""
        if len(chosen) > _FEW:
            return self._mask(chosen)
        parts = [self._nodes[domain] for domain in chosen if domain in self._nodes]
        return np.concatenate(parts) if parts else _NONE

    def _mask(self, chosen: Collection[int]) -> Bools:
        asked = np.fromiter(chosen, dtype=np.int64, count=len(chosen))
        at = np.minimum(np.searchsorted(self._names, asked), len(self._names) - 1)
        hit = np.zeros(len(self._names), dtype=np.bool_)
        hit[at[self._names[at] == asked]] = True
        return hit[self._number]


class IdentityMemo[Key: Hashable, Made]:
    """Memoises a function, looking keys up by identity before hashing them.

    Hashing is slow because a key has one entry per node, and thousands of constraints share the same few keys.
    """

    def __init__(self, make: Callable[[Key], Made]) -> None:
        self._make = make
        self._same: dict[int, tuple[Key, Made]] = {}  # holding the key keeps its id from being reused
        self._equal: dict[Key, Made] = {}

    def of(self, key: Key) -> Made:
        """Return the function's result for this key or an equal one."""
        if id(key) not in self._same:
            if key not in self._equal:
                self._equal[key] = self._make(key)
            self._same[id(key)] = key, self._equal[key]
        return self._same[id(key)][1]


def ports_as_anti_affinity(problem: Problem) -> Iterator[PodAntiAffinity]:
    """Yield each host port as an anti-affinity with one domain per node."""
    nodes = tuple(range(len(problem.sites)))
    for port in problem.exclusives:
        yield PodAntiAffinity(name=port.name, carriers=port.members, others=port.members, domains=nodes)

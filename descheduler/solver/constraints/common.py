"""Code shared by the constraints: `ConstraintTracker`, and helpers that count by topology domain."""

from collections.abc import Callable, Collection, Hashable, Iterable, Sequence
from dataclasses import dataclass, field
from typing import Final, Generic, Protocol, TypeAlias, TypeVar

import numpy as np

from descheduler.solver.arrays import Bools, Ints
from descheduler.solver.cpsat.variables import ModelBuilder, ModelVariables, Sum, Values
from descheduler.solver.problem import Domains

Nodes: TypeAlias = Ints | Bools | slice
"""A set of nodes as a NumPy index: an array of indices, a boolean mask, or a slice for all nodes."""

EVERYWHERE: Final = slice(None)

NO_DOMAIN: Final = -1
"""The domain of nodes that lack the topology key."""

Key = TypeVar("Key", bound=Hashable)
Made = TypeVar("Made")
_FEW: Final = 16  # most domains whose nodes are returned as indices instead of a mask (arbitrary)
_NONE: Final[Ints] = np.zeros(0, dtype=np.int64)


class ConstraintTracker(Protocol):
    """Checks one constraint incrementally while the heuristic moves pods.

    It records where the constraint's pods are and which of them have arrived on a new node.

    There may be thousands of trackers with a few pods each, so their memory and time must scale with their members
    rather than with the cluster.
    """

    def change(self, pod: int, old: int, new: int) -> None:
        """Record that one of the constraint's pods moved from node `old` to `new`. Either may be `NOWHERE`."""
        ...

    def blocked(self, pod: int) -> Nodes | None:
        """Return the nodes that this constraint currently forbids to an unplaced pod, or None if all are allowed."""
        ...

    def holds(self) -> bool:
        """Whether the constraint is currently satisfied for every pod that the plan sends to a new node."""
        ...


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


class IdentityMemo(Generic[Key, Made]):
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


@dataclass(slots=True)
class DomainSums:
    """Counts of a constraint's pods in one topology domain, as sums of model variables.

    `standing` counts all pods that end up there and is at most `most`. `staying` counts the pods that keep their node.
    `coming` lists the arrivals and their upper bound for each pod class and node. `arrived` counts the arriving pods
    that are outside the subproblem.
    """

    standing: Sum = field(default_factory=Sum)
    staying: Sum = field(default_factory=Sum)
    coming: list[tuple[Sum, int]] = field(default_factory=list)
    most: int = 0
    arrived: int = 0

    @property
    def comers(self) -> Sum:
        """The number of pods that arrive in the domain."""
        total = Sum(constant=self.arrived)
        for arrival, _ in self.coming:
            total = total.plus(arrival)
        return total


def domain_sums(layout: ModelVariables, members: Iterable[int], domains: Sequence[int]) -> dict[int, DomainSums]:
    """Return the model's sums over these pods for each topology domain that they may end up in.

    The key -1 stands for the nodes without the topology key.
    """
    frame = layout.frame
    index = np.array(sorted(set(members)), dtype=np.int64)
    if not len(index):
        return {}
    wanted = np.isin(frame.kinds, frame.prepared.classes.of[index])
    found: dict[int, DomainSums] = {}
    cells = np.flatnonzero(wanted[frame.kind])
    for cell, node in zip(cells.tolist(), frame.sites[frame.site[cells]].tolist(), strict=True):
        _add_cell(layout, cell, found.setdefault(domains[node], DomainSums()))
    _add_victims(layout, wanted, domains, found)
    _add_fixed(layout, index[~frame.free[index]], domains, found)
    return found


def _add_cell(layout: ModelVariables, cell: int, region: DomainSums) -> None:
    most = int(layout.frame.most[cell])
    region.standing.add(layout.put[cell])
    region.most += most
    if layout.stay[cell] >= 0:
        region.staying.add(layout.stay[cell])
    arrival = layout.arrival(cell)
    if arrival.variables:
        region.coming.append((arrival, most))


def _add_victims(
    layout: ModelVariables,
    wanted: "np.ndarray[tuple[int], np.dtype[np.bool_]]",
    domains: Sequence[int],
    found: dict[int, DomainSums],
) -> None:
    """Count unplaced relief victims on their current nodes."""
    frame = layout.frame
    left = frame.prepared.tables.left[frame.sample]
    for kind in np.flatnonzero(wanted & (left >= 0)).tolist():
        region = found.setdefault(domains[int(left[kind])], DomainSums())
        region.standing.add(layout.out[kind])
        region.staying.add(layout.out[kind])
        region.most += int(frame.count[kind])


def _add_fixed(layout: ModelVariables, pods: Ints, domains: Sequence[int], found: dict[int, DomainSums]) -> None:
    frame = layout.frame
    tables = frame.prepared.tables
    home = np.maximum(tables.origin[pods], tables.left[pods])
    stands = np.where(frame.where[pods] < 0, tables.left[pods], frame.where[pods])
    for node, new in zip(stands.tolist(), (stands != home).tolist(), strict=True):
        if node < 0:
            continue
        region = found.setdefault(domains[node], DomainSums())
        region.standing.constant += 1
        region.most += 1
        if new:
            region.arrived += 1
        else:
            region.staying.constant += 1


def arrival_literal(builder: ModelBuilder, region: DomainSums) -> int:
    """Add and return a boolean that must be true if a pod arrives in the domain."""

    def derive(values: Values) -> int:
        return int(bool(region.arrived) or any(arrival.value(values) > 0 for arrival, _ in region.coming))

    takes = builder.variable(1, least=int(region.arrived > 0), derive=derive)
    allow_arrivals_if(builder, region, takes)
    return takes


def allow_arrivals_if(builder: ModelBuilder, region: DomainSums, condition: int) -> None:
    """Allow arrivals in the domain only if `condition` is true."""
    for arrival, most in region.coming:
        builder.at_most(arrival.plus(Sum([condition], [-most])), 0)


def forbid_arrivals(builder: ModelBuilder, region: DomainSums) -> None:
    """Forbid arrivals in the domain."""
    for arrival, _ in region.coming:
        builder.at_most(arrival, 0)

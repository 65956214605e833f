"""Code shared by the constraints: `ConstraintTracker`, and sums of model variables by topology domain."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import Protocol

import numpy as np

from descheduler.solver.arrays import Bools, Ints
from descheduler.solver.constraints.domains import Nodes
from descheduler.solver.cpsat.variables import ModelBuilder, ModelVariables, Sum, Values, sum_of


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
        return Sum(constant=self.arrived).plus(sum_of(arrival for arrival, _ in self.coming))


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
    wanted: Bools,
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
    for arrival, _ in region.coming:
        builder.at_most(arrival, 0)

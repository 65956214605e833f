"""CP-SAT constraints for node capacity and for the rule that a plan must not lower cluster usage."""

from collections.abc import Iterator, Sequence
from fractions import Fraction
from typing import Final

import numpy as np

from descheduler.solver.arrays import Ints
from descheduler.solver.cpsat.variables import LEAST, ModelBuilder, ModelVariables, Sum, Values

_FINE: Final = 1_000_000


def add_capacity(builder: ModelBuilder, layout: ModelVariables, *, exact: bool) -> None:
    """Add a CP-SAT constraint for each node and resource that a plan could overfill.

    Memory in bytes gives coefficients of 10^11, so each constraint is divided by the GCD of its coefficients. If that
    is not enough and `exact` is false, amounts are rounded to millionths of the largest node: requests up and room
    down. Rounding is skipped if the starting plan or the current placement would no longer fit.
    """
    frame = layout.frame
    tables = frame.prepared.tables
    requests = tables.requests[frame.sample]
    order = np.argsort(frame.site, kind="stable")
    bounds = np.searchsorted(frame.site[order], np.arange(len(frame.sites) + 1))
    put = np.array(layout.put, dtype=np.int64)
    units = np.maximum(1, tables.room.max(axis=0, initial=1) // _FINE)
    for site, node in enumerate(frame.sites.tolist()):
        cells = order[bounds[site] : bounds[site + 1]]
        asked = requests[frame.kind[cells]]
        for resource, room in enumerate(tables.room[node].tolist()):
            some = asked[:, resource] > 0
            amounts = asked[some, resource]
            if int((amounts * frame.most[cells[some]]).sum()) <= room:
                continue
            row = _Row(amounts, room, int(units[resource]))
            coarse = not exact and row.coarse() and all(row.fits(used) for used in _uses(layout, cells[some]))
            coefficients, most = row.rounded() if coarse else row.reduced()
            builder.row(put[cells[some]].tolist(), coefficients.tolist(), least=LEAST, most=most)


class _Row:
    def __init__(self, amounts: Ints, room: int, unit: int) -> None:
        self._amounts = amounts
        self._room = room
        self._unit = unit
        self._common = int(np.gcd.reduce(amounts))

    def coarse(self) -> bool:
        """Whether the unit is too coarse to represent the amounts exactly."""
        return self._common < self._unit

    def rounded(self) -> tuple[Ints, int]:
        return -(-self._amounts // self._unit), self._room // self._unit

    def reduced(self) -> tuple[Ints, int]:
        return self._amounts // self._common, self._room // self._common

    def fits(self, counts: Ints) -> bool:
        amounts, room = self.rounded()
        return int((amounts * counts).sum()) <= room


def _uses(layout: ModelVariables, cells: Ints) -> tuple[Ints, Ints]:
    """Return the pod counts by class and node, for the starting plan and for the current placement."""
    frame = layout.frame
    return layout.counts(frame.where)[cells], np.minimum(frame.present[cells], frame.most[cells])


def add_usage(
    builder: ModelBuilder, layout: ModelVariables, *, unplaced: Sequence[Sum], evicted: Sequence[Sum]
) -> None:
    """Add the constraint that a plan must not lower cluster usage.

    A plan is exempt if it places more pods of a tier that is higher than every tier it evicts from. The constraint is
    only needed with `evict_for_count`, because otherwise every eviction already requires such a gain.
    """
    ways = [_way(builder, asked, least) for asked, least in _needs(layout)]
    tables = layout.frame.prepared.tables
    today = np.bincount(tables.tier[~tables.running], minlength=tables.tiers).tolist()
    lost = Sum()
    for tier, before in enumerate(today):
        lost = lost.plus(evicted[tier])
        if before:
            ways.append(_excuse(builder, unplaced[tier], before, lost))
    if ways:
        builder.any_of(ways)


def _way(builder: ModelBuilder, asked: Sum, least: int) -> int:
    def derive(values: Values) -> int:
        return int(asked.value(values) >= least)

    way = builder.variable(1, derive=derive)
    builder.at_least_if(way, asked, least)
    return way


def _excuse(builder: ModelBuilder, unplaced: Sum, before: int, lost: Sum) -> int:
    def derive(values: Values) -> int:
        return int(unplaced.value(values) < before and lost.value(values) == 0)

    excuse = builder.variable(1, derive=derive)
    builder.at_least_if(excuse, Sum().plus(unplaced, -1), 1 - before)
    builder.at_least_if(excuse, Sum().plus(lost, -1), 0)
    return excuse


def _needs(layout: ModelVariables) -> Iterator[tuple[Sum, int]]:
    """Yield, for each primary resource, the plan's total requests and the total needed to maintain cluster usage."""
    problem = layout.frame.prepared.problem
    tables = layout.frame.prepared.tables
    stands = tables.running | tables.leaving
    shares: list[tuple[int, int, int]] = []
    for resource in problem.primary:
        capacity = sum(site.allocatable[resource] for site in problem.sites)
        fixed = capacity - sum(site.room[resource] for site in problem.sites)
        if capacity > 0:
            shares.append((resource, capacity, fixed))
    usage = max(
        (
            Fraction(fixed + int(tables.requests[stands, resource].sum()), capacity)
            for resource, capacity, fixed in shares
        ),
        default=Fraction(0),
    )
    for resource, capacity, fixed in shares:
        least = usage * capacity - fixed
        yield _asked(layout, resource), -(-least.numerator // least.denominator)


def _asked(layout: ModelVariables, resource: int) -> Sum:
    """Return the placed pods' total request of a resource, counting relief victims that stay."""
    frame = layout.frame
    tables = frame.prepared.tables
    fixed = ~frame.free & ((frame.where >= 0) | tables.leaving)
    total = Sum(constant=int(tables.requests[fixed, resource].sum()))
    asked = tables.requests[frame.sample, resource].tolist()
    for kind, put in zip(frame.kind.tolist(), layout.put, strict=True):
        total.add(put, asked[kind])
    for kind in np.flatnonzero(tables.leaving[frame.sample]).tolist():
        total.add(layout.out[kind], asked[kind])
    return total

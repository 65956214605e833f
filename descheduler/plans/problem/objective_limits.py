"""Keeps a solver's problem within the CPU use that services tolerate.

Residents' limits shorten their nodes' room. A limit that a pod brings along depends on the solution, which no solver's
rows can express. So a solution is checked, and if it breaks such a limit, that node's ceiling is lowered for the next
solve. In the last one, services go only to nodes whose ceiling suits them, so every solution is within all limits.
"""

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import compress
from typing import Final

import numpy as np

from descheduler.plans.problem.items import ProblemLayout
from descheduler.solver.problem import Item, Problem
from policies.buoyancy.headroom import spare_load
from policies.feasibility.occupancy import Mask
from policies.scope import service_of
from policies.values.signals import Floats
from policies.values.tolerances import SHARED_UP_TO, Tolerances

_SIZE_STEP: Final = 0.01  # of a node; pods of about one size and limit share their list of eligible nodes
_LIMIT_STEP: Final = 0.05
_ROUNDING: Final = 1e-6


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class ServiceLimits:
    """The ceilings on a problem's `resource` of CPU use.

    By site, `load` and `ceilings` are shares of `capacity`, and `limited_by` names the service that sets the ceiling.
    The load of an unmeasured site is NaN. `brought` has the limit and the workload of each item that has a limit.
    """

    resource: int
    common: float
    capacity: Floats
    load: Floats
    ceilings: Floats
    limited_by: Sequence[str]
    brought: Mapping[int, tuple[float, str]]
    original: ServiceLimits | None = None  # before any ceiling was lowered
    final: bool = False

    @staticmethod
    def of(
        problem: Problem, layout: ProblemLayout, *, resource: str, measured: Iterable[str], margin: float = 0.0
    ) -> ServiceLimits | None:
        """Return the limits for a problem whose room ends at the common limit, or None if no service has one."""
        known = layout.context.tolerances
        common = spare_load(0.0, layout.context.policy)
        exact = {name: known.own_limit(name) - margin + _ROUNDING for name in known.services}
        limits = {name: limit // _SIZE_STEP * _SIZE_STEP for name, limit in exact.items() if limit < common}
        if not limits or resource not in problem.resources:
            return None
        at = problem.resources.index(resource)
        row = layout.rows.row
        capacity = np.array([max(1, site.allocatable[at]) for site in problem.sites], np.float64)
        spare = np.array([site.room[at] for site in problem.sites], np.float64)
        for item in problem.items:
            if item.node is not None:
                spare[item.node] -= item.requests[at]
        load = np.where(layout.rows.named(measured), common - spare / capacity, np.nan)
        strictest = [(common, "")] * len(capacity)
        for pod in (*layout.pods, *layout.partition.standing):
            if (name := service_of(pod, known)) in limits and pod.node in row and not pod.terminating:
                ceiling = max(limits[name], SHARED_UP_TO - margin)
                strictest[row[pod.node]] = min(strictest[row[pod.node]], (ceiling, name))
        return ServiceLimits(
            resource=at,
            common=common,
            capacity=capacity,
            load=load,
            ceilings=np.array([ceiling for ceiling, _ in strictest]),
            limited_by=[name for _, name in strictest],
            brought={
                number: (_limit_of(problem.items[number], limits[name], load), name)
                for number, name in enumerate(service_of(pod, known) for pod in layout.pods)
                if name in limits
            },
        )

    @property
    def withheld(self) -> Floats:
        """The room that each site has under the common limit, but not under its ceiling."""
        share = np.fmax(self.common - np.maximum(self.ceilings, self.load), 0.0)
        return np.asarray(np.floor(share * self.capacity + _ROUNDING))

    def applied_to(self, problem: Problem) -> Problem:
        """Return a problem with less room, and with fewer destinations for its running pods."""
        at = self.resource
        sites = tuple(
            replace(site, room=(*site.room[:at], site.room[at] - int(less), *site.room[at + 1 :]))
            for site, less in zip(problem.sites, self.withheld.tolist(), strict=True)
        )
        sets = [*problem.eligibility]
        items = [*problem.items]
        step = _SIZE_STEP * float(self.capacity.mean())
        by_kind = dict[tuple[int, float, float], int]()
        by_mask = dict[tuple[int, bytes], int]()
        for number, item in enumerate(items):
            if item.node is None:  # a pending pod is better off slow
                continue
            limit, _ = self.brought.get(number, (math.inf, ""))
            use = 0.0 if math.isinf(limit) or self.final else item.requests[at] // step * step
            if (kind := (item.eligible, limit, use)) not in by_kind:
                suited = (~self.too_busy(limit, use) & ~self.exceeded).tobytes()
                if (item.eligible, suited) not in by_mask:
                    by_mask[item.eligible, suited] = len(sets)
                    sets.append(tuple(compress(sets[item.eligible], map(suited.__getitem__, sets[item.eligible]))))
                by_kind[kind] = by_mask[item.eligible, suited]
            items[number] = replace(item, eligible=by_kind[kind])
        return replace(problem, sites=sites, items=tuple(items), eligibility=tuple(sets))

    @property
    def exceeded(self) -> Mask:
        """The sites that are above their ceilings already."""
        return self.load > self.ceilings + _ROUNDING

    def too_busy(self, limit: float, use: Floats | float) -> Mask:
        """Return the sites on which a pod with this limit and use might not be well."""
        load = np.maximum(self.load, self.ceilings) if self.final else self.load + use / self.capacity
        return np.asarray(load > limit + _ROUNDING)

    def after(self, problem: Problem, assignment: Sequence[int | None]) -> ServiceLimits | None:
        """Return the limits for another solve if a solution breaks one that a pod brings along, or else None."""
        places = enumerate(zip(problem.items, assignment, strict=True))
        arrivals = {number: site for number, (item, site) in places if site is not None and site != item.node}
        load = self.load.copy()
        for number, site in arrivals.items():  # departures may come later, so they do not count
            load[site] += problem.items[number].requests[self.resource] / self.capacity[site]
        targets = {site for number, site in arrivals.items() if problem.items[number].node is not None}
        arrivals = {number: site for number, site in arrivals.items() if number in self.brought and site in targets}
        highest = np.minimum(load, self.ceilings) - _ROUNDING
        broken = {number: site for number, site in arrivals.items() if highest[site] > self.brought[number][0]}
        if self.final or not broken:
            return None
        if self.original is None:
            return replace(self.hosting(broken), original=self)
        return replace(self.original.hosting(arrivals), final=True)

    def why_broken(self, problem: Problem, moves: Mapping[int, int]) -> str | None:
        """Return which limit would be broken once some running items have moved to these sites, or None."""
        load = self.load.copy()
        limits = self.hosting(moves)
        for number, site in moves.items():
            item = problem.items[number]
            load[site] += item.requests[self.resource] / self.capacity[site]
            load[item.node] -= item.requests[self.resource] / self.capacity[item.node]
        for site in moves.values():
            if limits.limited_by[site] and load[site] > limits.ceilings[site] + _ROUNDING:
                service = limits.limited_by[site]
                return f"{problem.sites[site].name} would reach {load[site]:.0%} CPU, too much for {service}"
        return None

    def hosting(self, arrivals: Mapping[int, int]) -> ServiceLimits:
        """Return the limits once some items have come to these sites."""
        ceilings = self.ceilings.copy()
        limited_by = [*self.limited_by]
        for number, site in arrivals.items():
            if number in self.brought and self.brought[number][0] < ceilings[site]:
                ceilings[site], limited_by[site] = self.brought[number]
        return replace(self, ceilings=ceilings, limited_by=limited_by)


def limit_steps(known: Tolerances) -> dict[str, int]:
    """Return the services' limits in steps that are worth another solve."""
    return {
        name: round(service.tolerates / _LIMIT_STEP) for name, service in known.services.items() if service.tolerates
    }


def _limit_of(item: Item, limit: float, load: Floats) -> float:
    """Return an item's limit. A pending pod's only holds off others, and one that must leave need not be better off."""
    if item.node is None:
        return max(limit, SHARED_UP_TO)
    return float(np.fmax(limit, load[item.node])) if item.must_leave else limit

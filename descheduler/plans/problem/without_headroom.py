"""Lets a plan place a pending pod where the extender would admit it, if no node keeps its headroom with that pod.

The extender judges a node without the new pod. So the pod's own load is left out of a second solve. It must still not
take a node past what a service there tolerates, and no moved pod joins it on a node that it fills.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import islice
from typing import Final

import numpy as np

from descheduler.plans.measurements import LoadMeasurements
from descheduler.plans.problem.items import ProblemLayout
from descheduler.solver.problem import PodAntiAffinity, Problem
from descheduler.solver.solution import Assignment
from policies.buoyancy.headroom import spare_load
from policies.scope import service_of
from policies.values.grouping import grouped
from policies.values.pods import Pod
from policies.values.resources import CPU
from policies.values.signals import Floats

_MOST_SIZES: Final = 100  # each is compared with every node, and no plan makes room for more
_WHOLE: Final = 1000  # the parts into which an overloaded node's excess is divided


@dataclass(frozen=True, kw_only=True)
class HeadroomExceptions:
    """The load in a problem. `columns` has the index of each measured resource's use."""

    layout: ProblemLayout
    measured: LoadMeasurements
    columns: Mapping[str, int]

    def kept_out(self, problem: Problem, assignment: Assignment) -> list[int]:
        """Return the items that a solution leaves pending, and that load may have kept off a node."""
        items = problem.items
        load = [*self.columns.values()]
        left = [at for at, site in enumerate(assignment) if site is None and items[at].node is None]
        left = [at for at in left if items[at].key in self.layout.cluster.pods]
        if not left or not load:
            return []
        room = np.array([site.room for site in problem.sites], np.float64)
        spare = self._spare(problem, assignment)
        room[:, load] = np.inf
        doubtful = np.array([not site.accepts for site in problem.sites])
        doubtful[[site for _, site in self._services]] = True
        # The newest first, or pods that wait for good would keep all others from being looked at.
        left.sort(key=lambda at: (items[at].tier, -self.layout.pods[at].created_at))
        alike = grouped(((items[at].eligible, items[at].requests), at) for at in left)
        found = list[int]()
        for (eligible, requests), group in islice(alike.items(), _MOST_SIZES):
            needs = np.array(requests)
            sites = [*problem.eligibility[eligible]]
            short = doubtful[sites] | (spare[sites] < needs[load]).any(axis=1)
            if (short & (room[sites] >= needs).all(axis=1)).any():
                found += (at for at in group if items[at].key not in self.layout.partition.tied)
        return found

    def admitting(self, problem: Problem, admitted: Sequence[int]) -> Problem:
        """Return the problem in which these items bring no load, and may go to nodes that moves would cool."""
        items = [*problem.items]
        sets = [*problem.eligibility]
        apart = list[PodAntiAffinity]()
        movable = {item.key: at for at, item in enumerate(items)}
        for group in grouped(((items[at].eligible, items[at].requests), at) for at in admitted).values():
            first = items[group[0]]
            hurt = [*self._hurt_by(first.requests, problem)]
            closed = {site for pod, site in hurt if pod.uid not in movable}
            sets.append(tuple(site for site in sets[first.eligible] if site not in closed))
            light = tuple(0 if at in self.columns.values() else amount for at, amount in enumerate(first.requests))
            for at in group:
                items[at] = replace(items[at], requests=light, eligible=len(sets) - 1)
            if others := tuple(movable[pod.uid] for pod, _ in hurt if pod.uid in movable):
                name = f"services beside {self.layout.pods[group[0]]}"
                domains = tuple(range(len(problem.sites)))
                apart.append(PodAntiAffinity(name=name, carriers=group, others=others, domains=domains))
        separations = (*problem.separations, *apart)
        return self._cooled(replace(problem, items=tuple(items), eligibility=tuple(sets), separations=separations))

    def overfilled(self, problem: Problem, assignment: Assignment, admitted: Collection[int]) -> set[int]:
        """Return the sites where a moved pod would join an admitted one at a risk. `problem` has the true load."""
        places = zip(problem.items, assignment, strict=True)
        targets = {site for item, site in places if site is not None and item.node not in {None, site}}
        shared = targets.intersection(assignment[at] for at in admitted)
        spare = self._spare(problem, assignment)
        return {site for site in shared if self._services or (spare[site] < 0).any()}

    def _spare(self, problem: Problem, assignment: Assignment) -> Floats:
        spare = np.array([site.room for site in problem.sites], np.float64)
        for item, site in zip(problem.items, assignment, strict=True):
            if site is not None:
                spare[site] -= item.requests
        return spare[:, [*self.columns.values()]]

    @cached_property
    def _services(self) -> list[tuple[Pod, int]]:
        """The running pods that have an objective, with their sites."""
        layout = self.layout
        known = self.layout.context.tolerances
        pods = (*layout.pods, *layout.partition.standing) if known.services else ()
        running = (pod for pod in pods if pod.node in layout.rows.row and not pod.terminating)
        services = (pod for pod in running if known.avoids_suspects(service_of(pod, known)))
        return [(pod, layout.rows.row[pod.node or ""]) for pod in services]

    def _hurt_by(self, requests: Sequence[int], problem: Problem) -> Iterator[tuple[Pod, int]]:
        """Yield the services that could not bear a new neighbour. One without a learned limit keeps the common one."""
        context = self.layout.context
        at = self.columns.get(CPU)
        for pod, site in self._services:
            load = self.measured.load_of(pod.node or "", CPU)
            if at is not None and load is not None:
                service = service_of(pod, context.tolerances)
                limit = min(spare_load(0.0, context.policy), context.tolerances.node_limit([service]))
                if load + requests[at] / max(1, problem.sites[site].allocatable[at]) > limit:
                    yield pod, site

    def _cooled(self, problem: Problem) -> Problem:
        """Open overloaded sites to the pending items, each of which needs pods to leave that make up the excess."""
        closed = [(at, site) for at, site in enumerate(problem.sites) if not site.accepts]
        for resource, column in self.columns.items():
            loads = ((at, site, self.measured.load_of(site.name, resource)) for at, site in closed)
            excess = {
                at: -spare_load(load, self.layout.context.policy) * site.allocatable[column]
                for at, site, load in loads
                if load is not None
            }
            if excess := {at: amount for at, amount in excess.items() if amount > 0}:
                there = (pod for pod in self.layout.pods if self.layout.row_of(pod) in excess)
                known = {pod.uid for pod in there if self.measured.knows_use_of(pod, resource)}
                problem = _with_excess(problem, column, excess, measured=known)
        return problem


def _with_excess(problem: Problem, column: int, excess: Mapping[int, float], *, measured: Collection[str]) -> Problem:
    parts = list[int]()
    present = dict.fromkeys(excess, 0)
    for item in problem.items:
        if item.node is not None and item.key in measured:
            parts.append(min(_WHOLE, int(_WHOLE * item.requests[column] / excess[item.node])))
            present[item.node] += parts[-1]
        else:
            parts.append(_WHOLE if item.node is None else 0)
    plenty = sum(parts)
    sites = (
        replace(
            site,
            room=(*site.room, present.get(at, plenty)),
            allocatable=(*site.allocatable, plenty),
            accepts=site.accepts or at in excess,
        )
        for at, site in enumerate(problem.sites)
    )
    items = (replace(item, requests=(*item.requests, part)) for item, part in zip(problem.items, parts, strict=True))
    resources = (*problem.resources, f"excess {problem.resources[column]}")
    return replace(problem, resources=resources, sites=tuple(sites), items=tuple(items))


def closed_to_moves(problem: Problem, sites: Collection[int]) -> Problem:
    """Return the problem in which no running pod goes to these sites."""
    sets = (tuple(site for site in eligible if site not in sites) for eligible in problem.eligibility)
    shift = len(problem.eligibility)
    items = (item if item.node is None else replace(item, eligible=item.eligible + shift) for item in problem.items)
    return replace(problem, items=tuple(items), eligibility=(*problem.eligibility, *sets))

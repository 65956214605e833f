"""Improves a solver's answer by the pods' soft constraints and spread, its last cost after placements and moves.

Only the target of a pod that the plan places or moves anyway may change, so the solver's problem needs no new field.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import chain
from typing import Final

import numpy as np

from descheduler.plans.problem.builder import BuiltProblem
from descheduler.solver.checker.plan import check
from descheduler.solver.problem import Problem, constrained_pods
from descheduler.solver.solution import Options, Solution
from policies.eviction.forecast import forecast_of
from policies.eviction.verdict.intents import MAKE_ROOM, PLACE_PENDING
from policies.eviction.verdict.nodes import last_resorts
from policies.eviction.verdict.working_nodes import unproven_nodes
from policies.feasibility.occupancy import Amounts, Counts, Mask, Occupancy
from policies.feasibility.preferences import DECLARED_AIMS, replica_spread
from policies.plans.node_bound_pods import tied_node
from policies.plans.spread_losses import settled_occupancy
from policies.values.pods import Pod

_MOST_CHECKS: Final = (
    10  # runs of the checker for pods with hard constraints on other pods; each reads the whole problem
)
_UNLIMITED: Final = 2**62
PAPER_SOLVERS: Final = frozenset({"released", "repaired"})


def with_preferred_targets(built: BuiltProblem, solution: Solution, options: Options) -> Solution:
    """Return the solution with each arriving pod on the node that it prefers most, among those with room to spare.

    A new target must have room before any pod has left it, so the plan's steps never have to wait for more.
    """
    problem = built.problem
    assignment = list(solution.assignment)
    arriving = {at: site for at, site in enumerate(assignment) if site is not None and site != problem.items[at].node}
    if not arriving or built.preempts_up_to is not None:
        return solution
    forecast = forecast_of(built.context)
    occupancy = settled_occupancy(built.context)
    is_paper = built.context.policy.plan.solver in PAPER_SOLVERS
    costs_of = _costs_for_paper if is_paper else _costs_for_plans
    unproven = unproven_nodes(forecast)
    for at, item in enumerate(problem.items):
        if assignment[at] != item.node and not (item.must_leave and assignment[at] is None):
            occupancy.leave(built.pods[at])
    spare = _spare_room(problem, solution)
    entangled = constrained_pods(problem)
    checks = _MOST_CHECKS
    accepts = np.array([site.accepts for site in problem.sites])
    awaited = occupancy.rows.named(map(tied_node, built.tied.values()))  # a pod that goes there may have to move again
    for at, site in arriving.items():
        pod = built.pods[at]
        item = problem.items[at]
        if pod.uid not in occupancy.cluster.pods:  # the room for `keepRoom` has no preferences
            continue
        able = np.zeros(len(accepts), np.bool_)
        able[list(problem.eligibility[item.eligible])] = True
        able &= accepts & (spare >= item.requests).all(axis=1) & ~occupancy.rows.named([pod.node or ""])
        last_resort = last_resorts(pod, MAKE_ROOM if pod.node else PLACE_PENDING, forecast) | awaited
        costs = chain([last_resort], costs_of(pod, occupancy), [unproven] if pod.node and not is_paper else [])
        assignment[at] = best = _best_site(site, able, costs)
        if best != site and at in entangled:
            checks -= 1
            if checks < 0 or check(problem, tuple(assignment), options):
                assignment[at] = best = site
        spare[site] += item.requests
        spare[best] -= item.requests
        occupancy.place(pod, built.nodes[best])
    changed = tuple(assignment)
    unchanged = changed == solution.assignment or check(problem, changed, options)
    return solution if unchanged else replace(solution, assignment=changed)


def _costs_for_plans(pod: Pod, occupancy: Occupancy) -> Iterator[Counts | Mask]:
    """Yield the costs of a single move, but do not even out the nodes that have a sibling anyway.

    A moved pod cannot move again during its cool-down. One on every node would block the next plan.
    """
    spread = replica_spread(pod, occupancy)
    yield from spread.collapse_costs()
    yield from (aim.cost(pod, occupancy) for aim in DECLARED_AIMS)
    yield spread.zones.shared
    yield spread.nodes.shared
    yield spread.zones.surplus
    replicas = spread.nodes.siblings.sum() + 1
    yield np.maximum(spread.nodes.siblings + 1 - replicas // 2, 0)  # beyond half of the workload


def _costs_for_paper(pod: Pod, occupancy: Occupancy) -> Iterator[Counts | Mask]:
    """The paper's algorithms keep their targets unless a declared preference or a lost zone speaks against them."""
    yield from (aim.cost(pod, occupancy) for aim in DECLARED_AIMS)
    yield replica_spread(pod, occupancy).zones.shrinks


def _best_site(planned: int, able: Mask, costs: Iterable[Counts | Mask]) -> int:
    """Return the site with the lowest costs, comparing the most important first. The planned site wins a tie."""
    best = able.copy()
    best[planned] = True
    if able.any():
        for cost in costs:
            best &= cost == cost[best].min()
    return planned if best[planned] else int(best.argmax())


def _spare_room(problem: Problem, solution: Solution) -> Amounts:
    """Return each site's room, by resource, with both its present pods and those that arrive."""
    spare = np.array([[min(room, _UNLIMITED) for room in site.room] for site in problem.sites], np.int64)
    for item, target in zip(problem.items, solution.assignment, strict=True):
        for site in {item.node, target} - {None}:
            spare[site] -= item.requests
    return spare

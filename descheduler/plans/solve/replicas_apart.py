"""Among equally good plans, finds one that keeps replicas on different nodes and in different zones.

Solvers know nothing of that. If their answer costs a workload a node or a zone, the problem is solved again with a cap
on that workload's pods in each, and the new answer is kept unless it is worse.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from typing import Final

import numpy as np

from descheduler.plans.problem.builder import BuiltProblem
from descheduler.plans.solve.lower_priority import Solved
from descheduler.solver.problem import Spread
from descheduler.solver.solution import smaller
from policies.feasibility.occupancy import Codes, Occupancy
from policies.feasibility.preferences import DECLARED_AIMS, replica_rows, zone_numbers
from policies.plans.spread_losses import SpreadLoss, find_spread_losses, settled_occupancy
from policies.values.evictions import Refusal

_MOST_SOLVES: Final = 6  # arbitrary


def with_replicas_apart(first: Solved, solve: Callable[[BuiltProblem], Solved | None]) -> Solved:
    """Return the answer that costs the least spread. `solve` returns None once the time is up."""
    built, best, plan = first
    if isinstance(plan, Refusal) or not plan.entries:
        return first
    occupancy = settled_occupancy(built.context)
    losses = [*find_spread_losses(plan.entries, occupancy)]
    least_severity = severity(losses)
    spreads = built.problem.spreads
    tried: set[Spread] = set()
    while len(tried) < _MOST_SOLVES:
        cap = next((cap for cap in _caps(losses, built, occupancy) if cap not in tried), None)
        if cap is None:
            break
        tried.add(cap)
        found = solve(replace(built, problem=replace(built.problem, spreads=(*spreads, cap))))
        if found is None:
            break
        _, solution, other_plan = found
        if isinstance(other_plan, Refusal) or smaller(best.vector, solution.vector):
            continue
        # The answer may only pass the loss on to another workload, which is then capped as well.
        losses = [*find_spread_losses(other_plan.entries, occupancy)]
        spreads = (*spreads, cap)
        if severity(losses) < least_severity:
            least_severity = severity(losses)
            best = replace(best, assignment=solution.assignment, vector=solution.vector)
            plan = other_plan
    return built, best, plan


def severity(losses: Sequence[SpreadLoss]) -> tuple[int, int, int]:
    """Count the workloads that are left on one node, those left in one zone, and all that lose something."""
    on_one_node = sum(loss.lost.nodes_after == 1 < loss.lost.nodes_before for loss in losses)
    in_one_zone = sum(loss.lost.zones_after == 1 < loss.lost.zones_before for loss in losses)
    return on_one_node, in_one_zone, len(losses)


def _caps(losses: Sequence[SpreadLoss], built: BuiltProblem, occupancy: Occupancy) -> Iterator[Spread]:
    """Yield a constraint that would avoid each loss, the worst loss first."""
    for loss in sorted(losses, key=lambda loss: severity([loss]), reverse=True):
        lost = loss.lost
        # Only for a second node or zone may a pod be sent against a preference or a soft taint.
        has_wishes = any(aim.cost(loss.pod, occupancy).any() for aim in DECLARED_AIMS)
        if lost.zones_after < lost.zones_before and (lost.zones_after == 1 or not has_wishes):
            yield _cap(loss, zone_numbers(occupancy), built, occupancy)
        if lost.nodes_after < lost.nodes_before and (lost.nodes_after == 1 or not has_wishes):
            yield _cap(loss, np.arange(len(built.nodes)), built, occupancy)


def _cap(loss: SpreadLoss, domains: Codes, built: BuiltProblem, occupancy: Occupancy) -> Spread:
    """Return a constraint under which no pod of the workload arrives in a domain as full as the plan's fullest."""
    workload = loss.lost.workload
    workload_of = built.context.cluster.workload_of
    items = tuple(at for at, pod in enumerate(built.pods) if workload_of.get(pod.uid) == workload)
    fixed = replica_rows(workload, occupancy, besides={built.pods[at].uid for at in items})
    replicas = np.bincount(domains[loss.after])
    fullest = int(replicas[domains[loss.targets]].max())
    return Spread(
        name=f"the spread of {workload}",
        carriers=items,
        counted=items,
        domains=tuple(domains.tolist()),
        least_over=(),  # the skew then counts from 0, which makes it a cap
        max_skew=max(1, fullest - 1),
        fixed=tuple(sorted(Counter(domains[fixed].tolist()).items())),
    )

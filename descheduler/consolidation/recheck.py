"""Checks the remaining moves of a consolidation on fresh state, by the conditions under which they were found."""

import math
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from typing import Final

from descheduler.consolidation.problem import pose
from descheduler.consolidation.survey import ConsolidationInput, Survey
from descheduler.consolidation.zones import why_fewer_zones
from descheduler.plans.measurements import LoadMeasurements
from descheduler.solver.checker.assignment import ViolationKind
from descheduler.solver.checker.consolidation import check_consolidation
from descheduler.solver.consolidation import problem as solved
from policies.consolidation import spare_room
from policies.consolidation.pins import is_leaving
from policies.eviction.context import EvictionContext
from policies.feasibility.occupancy import Amounts, Occupancy
from policies.values.consolidation import Move, StayReason
from policies.values.evictions import Refusal, Scope
from policies.values.resources import CPU
from sources.runtime import COLLECTOR

_REASONS: Final = {
    ViolationKind.MARGIN: StayReason.MARGIN,
    ViolationKind.CAPACITY: StayReason.NO_ROOM,
    ViolationKind.ELIGIBILITY: StayReason.NO_ROOM,
    ViolationKind.NODE: StayReason.PINNED,
}


def check_moves(
    context: EvictionContext,
    moves: Sequence[Move],
    nodes: Collection[str],
    *,
    measured: LoadMeasurements,
    when_found: spare_room.FreeRoom | None = None,
) -> Refusal | None:
    """Return why `moves`, in this order, no longer empty `nodes` safely, or None. A refusal's check is a `StayReason`.

    `context` has the policy's ordinary limits. Nodes that are gone, and moves of pods that have left or are leaving,
    are skipped. `when_found` is the free room before the first move: spare room that was lacking then is not demanded
    halfway, when a move has just made room for the next.
    """
    cluster = context.cluster
    closed = frozenset(cluster.nodes.keys() & set(nodes))
    moves = [move for move in moves if _is_due(move, context)]
    for move in moves:
        if move.target not in cluster.nodes:
            return Refusal(StayReason.NO_ROOM, f"{move.target}, the destination of {move.pod}, is gone", Scope.NODE)
    question = ConsolidationInput(context=context, time_limit=0, measured=measured, must_empty=closed, enforcing=True)
    with COLLECTOR.paused():
        survey = Survey(question, moving={move.uid for move in moves})
        before = _free_before(survey, when_found or {})
        return (
            _check_nodes(survey, closed)
            or _check_steps(survey, moves, closed, before)
            or _check_spare_room(survey, moves, before)
        )


def _free_before(survey: Survey, when_found: spare_room.FreeRoom) -> dict[str, Amounts]:
    """Return `Survey.free` as it was when the moves were found, and today's where that is not known."""
    free = survey.free(survey.occupancy)
    rows = survey.occupancy.rows.row
    for name in free.keys() & when_found.keys():
        today = survey.occupancy.free(name)
        free[name] += [when_found[name].get(node, today[row]) - today[row] for node, row in rows.items()]
    return free


def _excusing(problem: solved.ConsolidationProblem, before: Mapping[str, Amounts]) -> solved.ConsolidationProblem:
    """Return a problem whose margins are credited with what they lacked before."""
    margins = []
    for margin in problem.margins:
        needed = margin.share * sum(problem.problem.sites[site].allocatable[margin.resource] for site in margin.sites)
        had = int(before[problem.problem.resources[margin.resource]][[*margin.sites]].sum())
        margins.append(replace(margin, credit=max(margin.credit, math.ceil(needed - had))))
    return replace(problem, margins=tuple(margins))


def _check_nodes(survey: Survey, closed: Collection[str]) -> Refusal | None:
    name = min(survey.stays.keys() & closed, default=None)
    if name is None:
        return None
    return Refusal(survey.stays[name].reason, f"{name} must stay: {survey.stays[name].message}", Scope.NODE)


def _is_due(move: Move, context: EvictionContext) -> bool:
    pod = context.cluster.pods.get(move.uid)
    return pod is not None and pod.node == move.source and not pod.ended and not is_leaving(pod, context)


def _check_steps(
    survey: Survey, moves: Sequence[Move], closed: Collection[str], before: Mapping[str, Amounts]
) -> Refusal | None:
    posed = pose(survey, zones=False)
    number = posed.layout.number
    row = posed.layout.rows.row
    for move in moves:
        if move.uid not in number:
            why = survey.stays[move.source].message
            return Refusal(StayReason.PINNED, f"{move.pod} can no longer leave {move.source}: {why}")
        if move.by_drain != (move.uid in survey.by_drain):
            return Refusal(StayReason.PINNED, f"it has changed whether {move.pod} is left to a drain")
    steps = [solved.Move(number[move.uid], row[move.target], row[move.source]) for move in moves]
    for violation in check_consolidation(
        _excusing(posed.problem, before), [row[name] for name in sorted(closed)], steps
    ):
        message = str(violation)
        for move in moves:
            message = message.replace(move.uid, move.pod)
        return Refusal(_REASONS.get(violation.rule, StayReason.CONSTRAINT), message, Scope.NODE)
    targets = {step.item: step.site for step in steps}
    if posed.limits and (broken := posed.limits.why_broken(posed.problem.problem, targets)):
        return Refusal(StayReason.HEADROOM, broken, Scope.NODE)
    fewer = why_fewer_zones(posed.layout, closed, {move.uid: move.target for move in moves})
    return None if fewer is None else Refusal(StayReason.CONSTRAINT, fewer, Scope.NODE)


def _check_spare_room(survey: Survey, moves: Sequence[Move], before: Mapping[str, Amounts]) -> Refusal | None:
    """Refuse moves that take the last room of a rollout's extra pod, or of a pod without a node."""
    pods = survey.context.cluster.pods
    after = survey.context.new_occupancy().vacated_by(pods[move.uid] for move in moves)
    for pod in survey.coming:
        after.place(pod, pod.node or "")
    for move in moves:
        after.place(pods[move.uid], move.target)
    return _check_rollouts(survey, after, before) or _check_pods_without_node(survey, after)


def _check_rollouts(survey: Survey, after: Occupancy, before: Mapping[str, Amounts]) -> Refusal | None:
    free_today = survey.free(survey.occupancy)
    free_after = survey.free(after)
    if not survey.context.policy.plan.consolidation.margin:
        return None
    for pool in survey.pools:
        extra_pods = spare_room.largest_extra_pods(pool, free_today, among=survey.open, before=before)
        for requests, workload in extra_pods.items():
            if not (spare_room.fitting_nodes(requests, free_after) & pool.nodes & survey.open).any():
                message = f"the moves would leave no room for the extra pod of a rollout of {workload}"
                return Refusal(StayReason.MARGIN, message, Scope.CLUSTER)
    return None


def _check_pods_without_node(survey: Survey, after: Occupancy) -> Refusal | None:
    waiting = spare_room.pods_without_node(survey.context, survey.out_of_service)
    fullest = -after.free(CPU)
    fit_today, fit_after = (
        {
            str(pod)
            for pod, _, fits in spare_room.place_pods(waiting, occupancy, among=survey.open, rank=fullest)
            if fits
        }
        for occupancy in (survey.occupancy, after)
    )
    if len(fit_after) >= len(fit_today):
        return None
    return Refusal(StayReason.NEEDED, f"the moves would leave no room for {min(fit_today - fit_after)}", Scope.CLUSTER)

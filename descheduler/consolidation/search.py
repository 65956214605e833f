"""Searches for the nodes that could be emptied and their moves, and says why the others stay."""

import math
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from descheduler.consolidation.causes import NO_PLAN, breaks_constraint, find_causes, lacks_margin
from descheduler.consolidation.problem import PosedConsolidation, pose
from descheduler.consolidation.survey import ConsolidationInput, Survey
from descheduler.consolidation.tie_breaking import break_ties
from descheduler.plans.problem.objective_limits import ServiceLimits
from descheduler.solver.consolidation import problem as solved
from descheduler.solver.consolidation.problem import Obstacle, ObstacleKind
from descheduler.solver.consolidation.solving import Consolidating, consolidate
from descheduler.solver.solution import Options, Solver, Stop
from policies.consolidation.batches import own_moves, seconds_needed
from policies.consolidation.daemons import why_daemons_fill
from policies.consolidation.last_pods import DEFAULT_THRESHOLD
from policies.eviction.local_data import why_data_is_not_located, why_data_is_unknown, why_volumes_are_missing
from policies.values.consolidation import Consolidation, EmptiedNode, Move, Stay, StayReason
from policies.values.formatting import format_count
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY
from sources.runtime import COLLECTOR

_REPEAT_SHARE: Final = 1 / 3  # of the time limit, for each of up to three further solves


def find_consolidation(
    question: ConsolidationInput, stop: Stop, *, solver: Solver | Consolidating | None = None
) -> Consolidation:
    """Return the nodes that could be emptied together. If `solver` has a resident worker, the search runs there."""
    with COLLECTOR.paused():
        survey = Survey(question)
        survey.reserve_spare_room()
    return _search(survey, stop, solver)


def _search(survey: Survey, stop: Stop, solver: Solver | Consolidating | None) -> Consolidation:
    question = survey.question
    with COLLECTOR.paused():
        posed = pose(survey) if len(survey.stays) < len(survey.context.cluster.nodes) else None
    answer = Consolidation(
        at=survey.context.now,
        stays=dict(sorted(survey.stays.items())),
        proven=True,
        margin=survey.context.policy.plan.consolidation.margin,
        free=_free_shares(survey, (), ()),
        by_load=survey.load.in_force,
        notes=tuple(_notes(survey)),
    )
    if posed is None:
        return answer
    posed, found = _solve(posed, stop, solver)
    if found.troubles:
        return replace(answer, proven=False, failure=found.troubles[0])
    detailed = not (stop.is_set() or question.lifted)  # otherwise, causes are of no interest
    with COLLECTOR.paused():
        if not survey.keep_beyond_budgets([posed.layout.rows.nodes[row].name for row in found.nodes]):
            return _with_solution(answer, posed, found, _stays(posed, found, detailed=detailed))
    return replace(_search(survey, stop, solver), proven=False)  # the budgets might be better spent on other nodes


def _solve(
    posed: PosedConsolidation, stop: Stop, solver: Solver | Consolidating | None
) -> tuple[PosedConsolidation, solved.Consolidation]:
    """Solve until the limits that moved services bring along hold too. Return the best problem and its solution."""
    question = posed.survey.question
    problem = posed.problem.problem

    def attempt(limits: ServiceLimits | None, share: float) -> tuple[PosedConsolidation, solved.Consolidation]:
        with COLLECTOR.paused():
            within = posed.within(limits)
        options = Options(time_limit=share * question.time_limit, seed=question.seed)
        found = consolidate(within.problem, options, stop, solver=solver)
        with COLLECTOR.paused():
            if found.troubles or stop.is_set() or question.lifted:
                return within, found
            return within, break_ties(within, found)

    def worth(found: solved.Consolidation) -> tuple[int, int]:
        return len(posed.problem.closed.intersection(found.nodes)), found.weight

    within, first = attempt(posed.limits, 1.0)
    first_worth = worth(first)
    found = first
    while within.limits and (lower := within.limits.after(problem, found.assignment(problem))):
        within, found = attempt(lower, _REPEAT_SHARE)
    if posed.limits and worth(found) < first_worth:
        # The lower limits have cost some nodes. A solve that lowers no limit at all may empty more.
        within_unlowered, found_unlowered = attempt(replace(posed.limits, final=True), _REPEAT_SHARE)
        if worth(found_unlowered) > worth(found):
            within = within_unlowered
            found = found_unlowered
    # Each later problem leaves out some choices, so only the first one's proof and bounds hold for the cluster.
    proven = first.proven and worth(found) == first_worth and found.cost == first.cost
    return within, replace(found, weight_bound=first.weight_bound, nodes_bound=first.nodes_bound, proven=proven)


def _with_solution(
    answer: Consolidation, posed: PosedConsolidation, found: solved.Consolidation, stays: Mapping[str, Stay]
) -> Consolidation:
    survey = posed.survey
    nodes = posed.layout.rows.nodes
    moves = tuple(_move(move, posed) for move in found.moves)
    serving = Counter(move.serves for move in found.moves)
    price_of = survey.context.policy.plan.consolidation.price_of
    emptied = tuple(
        EmptiedNode(name=nodes[row].name, price=price_of(nodes[row].labels), moves=serving[row]) for row in found.nodes
    )
    saving = sum(node.price for node in emptied)
    seconds = seconds_needed(own_moves(moves), survey.question.context)
    nodes_bound = max(found.nodes_bound, len(emptied))
    short = max(0, found.weight_bound - found.weight)
    priced = bool(survey.context.policy.plan.consolidation.prices)
    return replace(
        answer,
        nodes=emptied,
        moves=moves,
        stays=dict(sorted({**answer.stays, **stays}.items())),
        bound=saving + short * posed.unit_price if priced or not short else float(nodes_bound),
        nodes_bound=nodes_bound,
        proven=found.proven,
        free=_free_shares(survey, [node.name for node in emptied], moves),
        duration=seconds if math.isfinite(seconds) else None,
        notes=(*answer.notes, *_note_on_daemons(survey, emptied)),
    )


def _move(move: solved.Move, posed: PosedConsolidation) -> Move:
    layout = posed.layout
    pod = layout.pods[move.item]
    return Move(
        uid=pod.uid,
        pod=str(pod),
        workload=layout.cluster.workload_of.get(pod.uid),
        source=pod.node or "",
        target=layout.rows.nodes[move.site].name,
        surge_only=pod.uid in layout.partition.surge_only,
        serves=layout.rows.nodes[move.serves].name,
        by_drain=pod.uid in posed.survey.by_drain,
    )


def _stays(posed: PosedConsolidation, found: solved.Consolidation, *, detailed: bool) -> dict[str, Stay]:
    rows = posed.problem.weights.keys() - set(found.nodes)
    stays = {row: _stay(found.obstacles.get(row), posed.survey) for row in rows}
    if detailed and (unexplained := [row for row, stay in stays.items() if stay is NO_PLAN]):
        stays |= find_causes(posed, found, unexplained)
    return {posed.layout.rows.nodes[row].name: stay for row, stay in stays.items()}


def _stay(obstacle: Obstacle | None, survey: Survey) -> Stay:
    """Put the solver's reason for keeping a node into words, unless it only knows that a pod found no place."""
    match obstacle:
        case Obstacle(kind=ObstacleKind.MARGIN):
            return lacks_margin(survey)
        case Obstacle(kind=ObstacleKind.MAX_NODES):
            return Stay(reason=StayReason.NOT_CHOSEN, message="other nodes are emptied first")
        case Obstacle(kind=ObstacleKind.CONSTRAINT | ObstacleKind.BUDGET, name=name):
            return breaks_constraint(name)
    return NO_PLAN


def _note_on_daemons(survey: Survey, emptied: Sequence[EmptiedNode]) -> Iterator[str]:
    """Warn of a Cluster Autoscaler that cannot be seen, such as a cloud's own."""
    context = survey.context
    if context.policy.plan.consolidation.max_daemon_share is not None:
        return
    for node in emptied:
        if stay := why_daemons_fill(context.cluster.nodes[node.name], context, most=DEFAULT_THRESHOLD):
            yield f"{node.name} might not be removed: {stay.message}"
            return


def _free_shares(survey: Survey, emptied: Sequence[str], moves: Sequence[Move]) -> Mapping[str, float]:
    """Return the share of CPU and memory that stays unrequested on the nodes that remain for the workloads."""
    occupancy = survey.occupancy
    pods = survey.context.cluster.pods
    found = {}
    remaining = occupancy.rows.named(())
    for pool in survey.pools:
        remaining |= pool.nodes
    remaining &= ~occupancy.rows.named(emptied)
    for name in (CPU, MEMORY):
        free = occupancy.free(name).copy()
        for move in moves:
            free[occupancy.rows.row[move.source]] += pods[move.uid].requests[name]
            free[occupancy.rows.row[move.target]] -= pods[move.uid].requests[name]
        if allocatable := int(occupancy.allocatable(name)[remaining].sum()):
            found[name] = int(free[remaining].sum()) / allocatable
    return found


def _notes(survey: Survey) -> Iterator[str]:
    cluster = survey.context.cluster
    if why := why_data_is_unknown(cluster) or why_volumes_are_missing(cluster) or why_data_is_not_located(cluster):
        yield f"Nodes may hold data: {why}"
    if not survey.load.in_force:
        yield "Load is not measured, so this answer uses requests alone"
    elif blind := len(survey.load.unmeasured - survey.out_of_service):
        yield f"No pod is moved to {format_count(blind, 'node')} whose load is not measured"


def find_checking_surges_last(
    question: ConsolidationInput, find: Callable[[ConsolidationInput], Consolidation]
) -> Consolidation:
    """Search as if nothing kept a pod from surging, then check the pods that the answer surges.

    A check takes several requests, and obstacles are rare. They tend to affect a whole namespace, so after finding one
    the search is repeated with all of that namespace checked, and after finding another with everything checked.
    """
    context = question.context
    namespaces = set[str]()

    def obstacle(pod: Pod) -> str | None:
        return context.surge_obstacle(pod) if pod.namespace in namespaces else None

    for _ in range(2):
        answer = find(replace(question, context=replace(context, surge_obstacle=obstacle)))
        surged = (context.cluster.pods[move.uid] for move in answer.moves if move.surge_only)
        blocked = {pod.namespace for pod in surged if context.surge_obstacle(pod) is not None}
        if not blocked:
            return answer
        namespaces |= blocked
    return find(question)

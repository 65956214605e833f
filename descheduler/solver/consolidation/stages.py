"""The search for a consolidation: empties the cheapest nodes one by one, each pod to the fullest node that fits."""

from descheduler.solver.arrays import NOWHERE, tabulate
from descheduler.solver.checker.consolidation import check_consolidation
from descheduler.solver.consolidation.problem import Consolidation, ConsolidationProblem, Move, Obstacle, ObstacleKind
from descheduler.solver.constraints.all import build_trackers
from descheduler.solver.heuristic.state import WorkingPlan
from descheduler.solver.search import SolveClock
from descheduler.solver.solution import Options, Stop


def search(consolidation: ConsolidationProblem, options: Options, stop: Stop) -> Consolidation:
    """Return the best consolidation found."""
    problem, weights = consolidation.problem, consolidation.weights
    tables, clock = tabulate(problem), SolveClock(options, stop, pods=len(problem.items))
    plan = WorkingPlan(tables, build_trackers(problem, tables), problem.max_disruptions)
    pods = {node: [pod for pod, home in enumerate(tables.home) if home == node] for node in weights}
    tables.masks[:, list(consolidation.closed)] = False
    nodes: list[int] = []
    moves: list[Move] = []
    for node in sorted(weights, key=lambda node: (node not in consolidation.closed, len(pods[node]) / weights[node])):
        if clock.over():
            break
        mark, steps = plan.mark(), []
        for pod in sorted(pods[node], key=lambda pod: -plan.size[pod]):
            plan.move(pod, NOWHERE)
            if plan.settle(pod, but=node):
                steps.append(Move(pod, int(plan.where[pod]), node))
        if check_consolidation(consolidation, [*nodes, node], moves + steps):
            plan.undo(mark)
        else:
            nodes.append(node)
            moves += steps
            tables.masks[:, node] = False
    return Consolidation(
        nodes=tuple(nodes),
        moves=tuple(moves),
        weight=sum(weights[node] for node in nodes),
        cost=sum(problem.items[move.item].weight for move in moves),
        nodes_bound=len(weights),
        weight_bound=sum(weights.values()),
        obstacles={node: Obstacle(ObstacleKind.NO_ROOM) for node in weights if node not in nodes},
    )

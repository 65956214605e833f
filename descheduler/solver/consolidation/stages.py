"""Runs the stages of the search for a consolidation. See docs/design/plans.md.

Stages end by counted work, not by the clock, so a solve that finishes within its time limit is repeatable.

Spread and affinity prevent most proofs beyond the knapsack's, and can hide a plan that needs one particular order.
"""

import importlib.util
from typing import Final

from descheduler.solver.clock import SolveClock
from descheduler.solver.consolidation.cluster import Cluster
from descheduler.solver.consolidation.heuristic import HeuristicSearch
from descheduler.solver.consolidation.obstacles import find_obstacles
from descheduler.solver.consolidation.problem import Consolidation, ConsolidationProblem
from descheduler.solver.solution import Options, Stop

# Time kept for ordering and checking the plan, for each pod and each move, in multiples of the arrays' time per pod.
_PER_POD = 1.5
_PER_MOVE = 8.0
_MANY_PODS: Final = 1_000  # below this, the time for the arrays hardly depends on the pods


def search(consolidation: ConsolidationProblem, options: Options, stop: Stop) -> Consolidation:
    """Return the best consolidation found, unchecked. The search ends at a proof, or once it stops improving."""
    if not consolidation.weights:
        return Consolidation(proven=True)
    kind = _search_type()
    clock = SolveClock(options, stop, pods=len(consolidation.problem.items))
    solve = kind(Cluster(consolidation), clock, stop, seed=options.seed)
    incumbent = solve.incumbent
    timings = {"arrays": clock.wall()}
    if not clock.deterministic:
        clock.limit -= min(_PER_POD * clock.wall(), clock.limit / 3)
        solve.placer.seconds_per_move = _PER_MOVE * clock.wall() / max(_MANY_PODS, len(consolidation.problem.items))
    for name, stage in solve.stages().items():
        if incumbent.proven or clock.over() or solve.placer.is_over():
            break
        began = clock.wall()
        stage()
        timings[name] = clock.wall() - began
        if name == "totals":  # later stages gain little, so they leave enough for a machine that has become busier
            solve.placer.seconds_per_move *= 2
    best = incumbent.best
    return Consolidation(
        nodes=best.nodes,
        moves=best.moves,
        weight=best.score.weight,
        cost=-best.score.saving,
        nodes_bound=incumbent.most_nodes,
        weight_bound=incumbent.limit.weight,
        cost_bound=-incumbent.limit.saving,
        proven=incumbent.proven,
        obstacles={} if stop.is_set() else find_obstacles(solve.packing),
        timings=timings,
    )


def _search_type() -> type[HeuristicSearch]:
    """Return the whole search, or only its heuristic stages if OR-Tools is not installed."""
    if importlib.util.find_spec("ortools") is None:
        return HeuristicSearch
    from descheduler.solver.consolidation.optimising import OptimisingSearch  # noqa: PLC0415 - it imports OR-Tools

    return OptimisingSearch

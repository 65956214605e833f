"""The whole search: the heuristic stages, and those that need OR-Tools."""

from collections.abc import Callable
from typing import Final

from descheduler.solver.arrays import Bools
from descheduler.solver.clock import SolveClock
from descheduler.solver.consolidation.bounds import Choice
from descheduler.solver.consolidation.cluster import Cluster
from descheduler.solver.consolidation.exact import exact_models
from descheduler.solver.consolidation.heuristic import HeuristicSearch
from descheduler.solver.consolidation.pattern_program import PatternProgram, follow
from descheduler.solver.consolidation.patterns import Sizes
from descheduler.solver.consolidation.programs import SmallSolver, solve_linear
from descheduler.solver.solution import Stop

_CLOSE: Final = 0.99  # a plan so close to its bounds is left to local search


class OptimisingSearch(HeuristicSearch):
    """One solve with OR-Tools."""

    def __init__(self, cluster: Cluster, clock: SolveClock, stop: Stop, *, seed: int) -> None:
        super().__init__(cluster, clock, stop, seed=seed, solve=solve_linear)
        self._clock = clock
        self._solver = SmallSolver(clock, seed)
        self._settled = False  # whether the last exact model has no better plan

    def stages(self) -> dict[str, Callable[[], None]]:
        return {
            "closed": self.empty_closed,
            "totals": self.fill,
            "exact": self._solve_exactly,
            "patterns": self._follow_patterns,
            "local": self.improve,
        }

    def choose(self, allowed: Bools, required: Bools) -> Choice | None:
        """Return the best choice of whole nodes by the totals, or None if there are too many."""
        return self._solver.choose(self.knapsack, allowed, required)

    def _solve_exactly(self) -> None:
        incumbent = self.incumbent
        for model in exact_models(self.cluster, self.packing.ties.areas):
            found = model.improve(incumbent.best.score, incumbent.limit, self._solver)
            if found.nodes is not None:
                self.packing.adopt(found.nodes, dict(found.places))
                incumbent.keep_best()
            if model.relaxation:
                incumbent.tighten(found.bound, found.score)
            self._settled = incumbent.best.score >= found.bound
            if incumbent.proven or self._clock.over():
                return

    def _follow_patterns(self) -> None:
        score = self.incumbent.best.score
        limit = self.incumbent.limit
        close = score.weight >= _CLOSE * limit.weight and limit.saving <= _CLOSE**2 * score.saving
        if self._settled or close or (sizes := Sizes.of(self.cluster)) is None:
            return
        program = PatternProgram(sizes, self.knapsack, self.placer, limit.weight, self._clock)
        if patterns := program.solve():
            follow(patterns, sizes, self.placer, self.nodes.may_empty)
            self.incumbent.offer()
            self.finish()

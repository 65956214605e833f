"""The stages of the search for a consolidation. See docs/design/optimiser.md.

Stages end by counted work, not by the clock, so a solve that finishes within its time limit is repeatable.
"""

from collections.abc import Callable
from typing import Final

import numpy as np

from descheduler.solver.arrays import Bools
from descheduler.solver.clock import SolveClock
from descheduler.solver.consolidation.bounds import Knapsack
from descheduler.solver.consolidation.cluster import Cluster
from descheduler.solver.consolidation.exact import ExactModel
from descheduler.solver.consolidation.exchanges import NodeSearch
from descheduler.solver.consolidation.obstacles import find_obstacles
from descheduler.solver.consolidation.ordering import OrderedPlan, put_in_order
from descheduler.solver.consolidation.packing import Packing, Score
from descheduler.solver.consolidation.patterns import Sizes
from descheduler.solver.consolidation.placing import Placer
from descheduler.solver.consolidation.problem import Consolidation, ConsolidationProblem
from descheduler.solver.consolidation.program import PatternProgram, follow
from descheduler.solver.consolidation.small_models import SmallSolver
from descheduler.solver.solution import Options, Stop

_RESERVE: Final = 3.0  # time kept for ordering and checking the moves, as a multiple of the time for the arrays
_CHOICES: Final = 6  # of nodes by the totals
_CHOOSING: Final = 6_000  # work after which no further choice is tried
_PATIENCE: Final = 8  # work without a gain after which local search stops, for each pod
_LEAST_PATIENCE, _MOST_PATIENCE = 150, 12_000
_TRIES: Final = (0, 20, 200)  # displacements allowed in each attempt to empty a closed node


def search(consolidation: ConsolidationProblem, options: Options, stop: Stop) -> Consolidation:
    """Return the best consolidation found, unchecked. The search ends at a proof, or once it stops improving."""
    if not consolidation.weights:
        return Consolidation(proven=True)
    solve = _Solve(consolidation, options, stop)
    for name, stage in solve.stages():
        if solve.proven or solve.clock.over():
            break
        began = solve.clock.wall()
        stage()
        solve.timings[name] = solve.timings.get(name, 0.0) + solve.clock.wall() - began
    return solve.answer()


class _Solve:
    """One solve. `best` is the best valid plan so far; the plan under construction equals it between stages."""

    def __init__(self, consolidation: ConsolidationProblem, options: Options, stop: Stop) -> None:
        self._stop = stop
        self.clock = SolveClock(options, stop, pods=len(consolidation.problem.items))
        self._cluster = cluster = Cluster(consolidation)
        self._packing, self._knapsack = Packing(cluster), Knapsack(cluster)
        self._placer = Placer(self._packing, self.clock, np.random.default_rng(options.seed))
        self._nodes = NodeSearch(self._placer, self._knapsack)
        self._solve_small = SmallSolver(self.clock, options.seed)
        self.best = OrderedPlan()
        self._settled = False  # whether the exact model has no better plan
        self._least_costs: list[tuple[tuple[int, ...], int]] = []  # of plans that are at least so good in their nodes
        self._closed = cluster.closed[cluster.candidates] & self._knapsack.possible
        self._required = np.zeros_like(self._closed)
        self._weights = cluster.weight[cluster.candidates]
        self._most_nodes = self._knapsack.most(np.ones_like(self._weights), self._required)[0]
        weight = self._knapsack.most(self._weights, self._required)[0]
        # No plan beats this score in its first part that differs from the best plan's.
        self._limit = Score(min(int(self._closed.sum()), self._most_nodes), weight, 0)
        self.timings = {"arrays": self.clock.wall()}
        if not self.clock.deterministic:
            self.clock.limit -= min(_RESERVE * self.clock.wall(), self.clock.limit / 4)

    @property
    def proven(self) -> bool:
        """Whether no plan is better than the best one."""
        return self.best.score >= self._limit

    def stages(self) -> list[tuple[str, Callable[[], None]]]:
        """Return the stages in order."""
        return [
            ("closed", self._empty_closed),
            ("greedy", self._fill),
            ("exact", self._solve_exactly),
            ("patterns", self._follow_patterns),
            ("local", self._improve),
        ]

    def answer(self) -> Consolidation:
        """Return the best plan with its bounds."""
        best = self.best
        return Consolidation(
            nodes=best.nodes,
            moves=best.moves,
            weight=best.score.weight,
            cost=-best.score.saving,
            nodes_bound=min(self._most_nodes, self._limit.weight // int(self._weights.min(initial=2**62))),
            weight_bound=self._limit.weight,
            cost_bound=-self._limit.saving,
            proven=self.proven,
            obstacles={} if self._stop.is_set() else find_obstacles(self._packing),
            timings=self.timings,
        )

    def _offer(self) -> None:
        """Make the plan under construction valid, and the best one if it is better."""
        if not self._stop.is_set() and (plan := put_in_order(self._placer)).score > self.best.score:
            before, self.best = self.best, plan
            if plan.score[:2] != before.score[:2]:
                self._update_limit()

    def _keep_best(self) -> None:
        """Offer the plan under construction, and continue from the best one."""
        if self._packing.score > self.best.score:
            self._offer()
        if not self._stop.is_set():
            self._packing.adopt(self.best.nodes, {move.item: move.site for move in self.best.moves})

    def _update_limit(self) -> None:
        """Bound the plans that are as good in their nodes as the best one."""
        score, weight = self.best.score, self._limit.weight
        if score.closed == self._closed.sum() and (self._required != self._closed).any():
            self._required = self._closed
            weight = min(weight, self._knapsack.most(self._weights, self._required)[0])
        costs = [self._knapsack.cheapest(score.weight, self._required)[0]]
        costs += [cost for nodes, cost in self._least_costs if nodes <= score[:2]]
        self._limit = Score(self._limit.closed, weight, -max(costs))

    def _rank(self, weight: int, first: Bools) -> None:
        """Order the candidates: these `first`, and then by how much they help to empty this weight with few moves."""
        relaxed = self._knapsack.cheapest(weight, self._required)[1]
        cost = self._cluster.cost[self._cluster.candidates] / self._weights
        self._nodes.ranking = np.lexsort((cost, -relaxed.gain.round(6), -relaxed.taken.round(6), ~first, ~self._closed))

    def _empty_closed(self) -> None:
        for displacements in _TRIES:
            for at in np.flatnonzero(self._closed).tolist():
                if self._knapsack.fitting(self._nodes.chosen)[at]:
                    self._nodes.add(at, displacements)
        self._keep_best()

    def _fill(self) -> None:
        """Empty the nodes that are best by the totals. If some cannot be emptied, choose again without them."""
        allowed = self._knapsack.possible.copy()
        start = self.best
        for turn in range(_CHOICES):
            choice = self._knapsack.choose(allowed, self._nodes_required(), self._solve_small)
            if choice is not None and not turn and self.best.score.closed == self._required.sum() == self._limit.closed:
                self._limit = self._limit._replace(weight=min(self._limit.weight, choice.most))
                self._least_costs.append(((self._limit.closed, choice.weight), choice.least))
                self._update_limit()
            if self.proven or (
                turn and (choice is None or choice.weight < self.best.score.weight or self._placer.work > _CHOOSING)
            ):
                return
            self._packing.adopt(start.nodes, {move.item: move.site for move in start.moves})
            self._rank(self._limit.weight, self._closed if choice is None else choice.chosen)
            failed = self._nodes.fill()
            self._offer()
            failed &= ~self._nodes.chosen
            self._finish()
            if not failed.any() or self.clock.over():
                return
            allowed &= ~failed

    def _nodes_required(self) -> Bools:
        return self._closed & self._nodes.chosen

    def _finish(self) -> None:
        self._nodes.add_each()
        self._nodes.trim_all()
        self._keep_best()

    def _solve_exactly(self) -> None:
        if (model := ExactModel.of(self._cluster, self._packing.ties.areas)) is None:
            return
        found = model.improve(self.best.score, self._limit, self._solve_small)
        if found.nodes is not None:
            self._packing.adopt(found.nodes, dict(found.places))
            self._keep_best()
        self._settled = self.best.score >= found.bound
        if model.relaxation:
            weight = found.bound.weight if found.score.closed == self.best.score.closed else self._limit.weight
            self._limit = Score(found.bound.closed, weight, self._limit.saving)
            self._least_costs.append((found.score[:2], -found.bound.saving))
            self._update_limit()

    def _follow_patterns(self) -> None:
        if self._settled or (sizes := Sizes.of(self._cluster)) is None:
            return
        program = PatternProgram(sizes, self._knapsack, self._placer, self._limit.weight)
        if patterns := program.solve():
            follow(patterns, sizes, self._placer, self._nodes.may_empty)
            self._offer()
            self._finish()

    def _improve(self) -> None:
        nodes, packing, placer = self._nodes, self._packing, self._placer
        patience = min(_LEAST_PATIENCE + _PATIENCE * len(self._cluster.home) * (not self._settled), _MOST_PATIENCE)
        self._rank(min(self._limit.weight, packing.score.weight + int(self._weights.min())), self._closed)
        score, gained_at = packing.score, placer.work
        spent = dict.fromkeys((nodes.grow, nodes.exchange, nodes.trim), 0)
        while placer.work - gained_at < patience and not placer.is_over():
            step, before = min(spent, key=spent.__getitem__), placer.work
            step()
            packing.commit()
            placer.work += 1
            spent[step] += max(placer.work - before, 10)
            if packing.score > score:
                if score[:2] < self._limit[:2] <= packing.score[:2]:
                    self._offer()
                score, gained_at = packing.score, placer.work
                if score >= self._limit:
                    break
        self._keep_best()

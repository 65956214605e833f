"""The best valid plan of a solve, and what is known about how much better a plan could be."""

import numpy as np

from descheduler.solver.consolidation.bounds import Knapsack
from descheduler.solver.consolidation.ordering import OrderedPlan, put_in_order
from descheduler.solver.consolidation.packing import Score
from descheduler.solver.consolidation.placing import Placer
from descheduler.solver.solution import Stop


class Incumbent:
    """The `best` plan, and a `limit`: no plan is better than that in the first part of the score where they differ.

    `closed` marks the closed candidates that the totals allow to empty. Once the best plan empties them all, they are
    `required` of every better plan.
    """

    def __init__(self, placer: Placer, knapsack: Knapsack, stop: Stop) -> None:
        self._placer = placer
        self._packing = placer.packing
        self._knapsack = knapsack
        self._stop = stop
        self.best = OrderedPlan()
        self.closed = placer.cluster.closed[placer.cluster.candidates] & knapsack.possible
        self.required = np.zeros_like(self.closed)
        self._most_nodes = knapsack.most(np.ones_like(knapsack.weights), self.required)
        weight = knapsack.most(knapsack.weights, self.required)
        self.limit = Score(min(int(self.closed.sum()), self._most_nodes), weight, 0)
        self._least_costs: list[Score] = []  # each saving bounds the plans with at least its closed nodes and weight

    @property
    def proven(self) -> bool:
        """Whether no plan is better than the best one."""
        return self.best.score >= self.limit

    @property
    def most_nodes(self) -> int:
        """Return a bound on the number of emptied nodes."""
        lightest = np.sort(self._knapsack.weights).cumsum()
        return min(self._most_nodes, int(np.searchsorted(lightest, self.limit.weight, side="right")))

    def offer(self) -> None:
        """Make the plan under construction valid, and make it the best plan if it is better."""
        if not self._stop.is_set() and (plan := put_in_order(self._placer)).score > self.best.score:
            before = self.best
            self.best = plan
            if plan.score[:2] != before.score[:2]:
                self._update_limit()

    def keep_best(self) -> None:
        """Offer the plan under construction if it looks better, and continue from the best plan."""
        if self._packing.score > self.best.score:
            self.offer()
        self.resume(self.best)

    def resume(self, plan: OrderedPlan) -> None:
        """Make a valid plan the one under construction."""
        if not self._stop.is_set():
            self._packing.adopt(plan.nodes, {move.item: move.site for move in plan.moves})

    def tighten(self, bound: Score, given: Score) -> None:
        """Learn a bound. Each of its parts holds for the plans that are as good as `given` in the earlier parts."""
        weight = bound.weight if given.closed <= self.best.score.closed else self.limit.weight
        self.limit = Score(min(self.limit.closed, bound.closed), min(self.limit.weight, weight), self.limit.saving)
        self._least_costs.append(given._replace(saving=bound.saving))
        self._update_limit()

    def _update_limit(self) -> None:
        score = self.best.score
        weight = self.limit.weight
        knapsack = self._knapsack
        if score.closed == self.closed.sum() > self.required.sum():
            self.required = self.closed
            weight = min(weight, knapsack.most(knapsack.weights, self.required))
        costs = [
            -score_reached.saving
            for score_reached in self._least_costs
            if score_reached.closed <= score.closed and score_reached.weight <= score.weight
        ]
        self.limit = Score(self.limit.closed, weight, -max([knapsack.cheapest(score.weight, self.required)[0], *costs]))

"""The stages of the search that need no OR-Tools: closed nodes, a first plan by the totals, and local search."""

from collections.abc import Callable
from typing import Final

import numpy as np

from descheduler.solver.arrays import Bools
from descheduler.solver.clock import SolveClock
from descheduler.solver.consolidation.bounds import Choice, Knapsack, LinearSolver, solve_by_tightest_row
from descheduler.solver.consolidation.cluster import Cluster
from descheduler.solver.consolidation.exchanges import NodeSearch
from descheduler.solver.consolidation.incumbent import Incumbent
from descheduler.solver.consolidation.packing import Packing, Score
from descheduler.solver.consolidation.placing import Placer
from descheduler.solver.solution import Stop

_TRIES: Final = (0, 20, 200)  # displacements allowed in each attempt to empty a closed node
_CHOICES: Final = 4  # of nodes by the totals
_CHOOSING: Final = 3_000  # work after which no further choice is tried
# Local search stops after so much work without a gain: a base, an amount for each pod, and at most.
_PATIENCE = 150
_PATIENCE_PER_POD = 8
_MOST_PATIENCE = 12_000
_CELLS: Final = 10_000  # of the knapsack, which each step reads, for the work of one placement
_GAIN: Final = 200  # a gain in moves counts from one in so many
_LEAST_STEP: Final = 10  # work that a step of local search counts as when the kinds of step take turns


class HeuristicSearch:
    """One solve. Between stages, the plan under construction is the best one."""

    def __init__(
        self, cluster: Cluster, clock: SolveClock, stop: Stop, *, seed: int, solve: LinearSolver = solve_by_tightest_row
    ) -> None:
        self.cluster = cluster
        self.packing = Packing(cluster)
        self.knapsack = Knapsack(cluster, solve)
        self.placer = Placer(self.packing, clock, np.random.default_rng(seed))
        self.nodes = NodeSearch(self.placer, self.knapsack)
        self.incumbent = Incumbent(self.placer, self.knapsack, stop)

    def stages(self) -> dict[str, Callable[[], None]]:
        return {"closed": self.empty_closed, "totals": self.fill, "local": self.improve}

    def choose(self, allowed: Bools, required: Bools) -> Choice | None:  # noqa: ARG002 - for subclasses
        """Return the best choice of whole nodes by the totals, or None to go by the linear relaxation."""
        return None

    def empty_closed(self) -> None:
        """Empty the closed nodes, the cheapest first."""
        closed = np.flatnonzero(self.incumbent.closed)
        for displacements in _TRIES:
            for at in closed[np.argsort(self.knapsack.costs[closed], kind="stable")].tolist():
                if self.knapsack.fitting(self.nodes.chosen)[at]:
                    self.nodes.add(at, displacements)
        self.incumbent.keep_best()

    def fill(self) -> None:
        """Empty the nodes that are best by the totals. If some cannot be emptied, choose again without them."""
        incumbent = self.incumbent
        allowed = self.knapsack.possible.copy()
        start = incumbent.best
        required = self.nodes.chosen
        choice = self.choose(allowed, required)
        if choice is not None and (required == incumbent.closed).all():
            closed = start.score.closed
            incumbent.tighten(Score(closed, choice.most, -choice.least), Score(closed, choice.weight, 0))
        for _ in range(_CHOICES):
            self._rank(incumbent.limit.weight, required if choice is None else choice.chosen)
            tried = self.nodes.fill()
            incumbent.offer()
            failed = tried & ~self.nodes.chosen
            if self.packing.score.closed < start.score.closed:
                incumbent.resume(start)
            self.finish()
            if choice is None or not failed.any() or self.placer.work > _CHOOSING or self.placer.is_over():
                return
            allowed &= ~failed
            if (choice := self.choose(allowed, required)) is None or choice.weight < incumbent.best.score.weight:
                return
            incumbent.resume(start)
        incumbent.resume(incumbent.best)

    def finish(self) -> None:
        """Add the nodes that are easy to empty, undo needless moves, and keep the result if it is the best."""
        self.nodes.add_each()
        self.nodes.trim_all()
        self.incumbent.keep_best()

    def improve(self) -> None:
        """Search near the best plan until it has long stopped improving. The kinds of step get equal work."""
        nodes = self.nodes
        packing = self.packing
        placer = self.placer
        incumbent = self.incumbent
        patience = min(_PATIENCE + _PATIENCE_PER_POD * len(packing.where), _MOST_PATIENCE)
        self._rank(min(incumbent.limit.weight, packing.score.weight + 1), incumbent.closed)
        # The score and the work done at the last gain that counts.
        score = packing.score
        gained_at = placer.work
        spent = dict.fromkeys((nodes.grow, nodes.exchange, nodes.trim), 0)
        while packing.score < incumbent.limit and placer.work - gained_at < patience and not placer.is_over():
            step = min(spent, key=spent.__getitem__)
            before = placer.work
            step()
            packing.commit()
            placer.work += 1 + self.knapsack.uses.size // _CELLS
            spent[step] += max(placer.work - before, _LEAST_STEP)
            if packing.score > score._replace(saving=score.saving + -score.saving // _GAIN):
                if score[:2] < incumbent.limit[:2] <= packing.score[:2]:
                    incumbent.offer()  # for the bound on the moves
                score = packing.score
                gained_at = placer.work
        incumbent.keep_best()

    def _rank(self, weight: int, first: Bools) -> None:
        """Order the candidates: these `first`, and then by how much they help to empty this weight with few moves."""
        knapsack = self.knapsack
        closed = self.incumbent.closed
        _, taken, gain = knapsack.cheapest(weight, self.incumbent.required)[1]
        self.nodes.ranking = np.lexsort(
            (knapsack.costs / knapsack.weights, -gain.round(6), -taken.round(6), ~first, ~closed)
        )

"""Large neighbourhood search: the exact model on about a dozen nodes at a time, with the rest of the plan fixed.

A round of `grow` places one more pod without exceeding the allowed disruptions per pod. A round of `polish` keeps all
pods placed and reduces disruptions. A failed round proves nothing about the whole problem. Above 4,000 variables, this
makes faster progress than the full model.
"""

from typing import Final

import numpy as np

from descheduler.solver.arrays import Bools, Ints, Reals, free_room
from descheduler.solver.cpsat.model import Model
from descheduler.solver.cpsat.variables import subproblem_around, sum_of
from descheduler.solver.exact import Limit, frozen_tier_limits, placement_limits, price_limits
from descheduler.solver.search import IncumbentSearch, Status

_GROW: Final = 10  # initial nodes in a grow round
# range within which the node count adapts
_FEWEST = 6
_MOST = 24
_POLISH: Final = 10  # initial nodes in a polish round
_GROWING: Final = 0.25  # initial time limit of a grow round, in seconds
_LONGEST: Final = 0.8  # maximum to which timeouts raise that limit
_POLISHING: Final = 0.4  # time limit of a polish round, in seconds
_PATIENCE: Final = 6  # failures in a row before every third round polishes
_WAITING: Final = 60  # most unplaced pods included in a round


class NeighbourhoodSearch:
    """Repeatedly samples nodes, solves their subproblem and keeps improvements."""

    def __init__(self, search: IncumbentSearch, *, hopeless: Bools) -> None:
        self._search = search
        self._hopeless = hopeless
        self._random = np.random.default_rng(search.options.seed)
        self._failures = 0
        self._rounds = 0
        self._size = _GROW
        self._polished = _POLISH
        self._patience = _GROWING
        self._exhausted = False

    def grow(self, until: float, targets: list[int]) -> None:
        """Place more pods until the deadline or until every tier reaches its target."""
        search = self._search
        while search.clock.used() < until and search.clock.allows_model():
            short = [tier for tier, target in enumerate(targets) if search.score.unplaced[tier] > target]
            if not short or self._exhausted:
                return
            self._rounds += 1
            if self._failures >= _PATIENCE and self._rounds % 3 == 0:
                self._polish()
                continue
            better = self._grow(short[self._failures % len(short)])
            self._failures = 0 if better else self._failures + 1

    def polish(self, until: float, failures: int) -> None:
        """Reduce disruptions until they reach zero, the deadline passes or `failures` rounds in a row fail."""
        search = self._search
        failed = 0
        clock = search.clock
        while clock.used() < until and clock.allows_model() and search.score.weight and failed < failures:
            failed = 0 if self._polish() else failed + 1

    def _grow(self, tier: int) -> bool:
        search = self._search
        free = self._shares()
        roomiest = np.argsort(-free, kind="stable")[: self._size]
        sites = roomiest if not self._failures else self._draw(free + 1e-3, self._size)
        model = self._model(sites)
        # Under `frozen`, which pods may be disrupted depends on the tier that gains; otherwise any gain counts.
        frozen = search.options.order == "frozen"
        gained = model.unplaced[tier] if frozen else sum_of(model.unplaced)
        now = search.score.unplaced[tier] if frozen else sum(search.score.unplaced)
        limits: list[Limit] = [
            *placement_limits(model, search.score),
            (gained, now - 1),
            *frozen_tier_limits(search, model, tier),
            *price_limits(search, model, gained, now),
        ]
        outcome = search.attempt(model, limits, sum_of(model.weights), most=self._patience, alone=True, first=True)
        if outcome.status is Status.INFEASIBLE:
            self._exhausted = len(sites) == len(free) and len(np.flatnonzero(search.where < 0)) <= _WAITING
            self._size = min(self._size + 1, _MOST)
        elif outcome.status is Status.UNKNOWN:
            self._size = max(self._size - 1, _FEWEST)
            self._patience = min(self._patience * 1.3, _LONGEST)
        else:
            self._patience = max(self._patience / 1.3, _GROWING)
            return True
        return False

    def _polish(self) -> bool:
        search = self._search
        model = self._model(self._linked(self._polished))
        limits = [*placement_limits(model, search.score), *frozen_tier_limits(search, model, len(model.weights))]
        before = search.score
        outcome = search.attempt(model, limits, sum_of(model.weights), most=_POLISHING, alone=True)
        if search.score is before and outcome.status is Status.OPTIMAL:
            self._polished = min(self._polished + 1, _MOST)
        elif outcome.status is not Status.OPTIMAL:
            self._polished = max(self._polished - 1, _FEWEST)
        return search.score is not before

    def _linked(self, count: int) -> Ints:
        """Choose a random node that the plan changes, nodes connected to it by moves, and others with free room."""
        search = self._search
        tables = search.prepared.tables
        where = search.where
        moved = np.flatnonzero(tables.running & (where >= 0) & (where != tables.origin))
        touched = np.unique(np.concatenate([where[moved], tables.origin[moved]]))
        chosen = np.zeros(len(tables.room), dtype=np.bool_)
        if len(touched):
            chosen[self._random.choice(touched)] = True
        while True:
            links = chosen[where[moved]] | chosen[tables.origin[moved]]
            reached = np.unique(np.concatenate([where[moved[links]], tables.origin[moved[links]]]))
            new = reached[~chosen[reached]]
            room = (2 * count) // 3 - int(chosen.sum())
            if room <= 0 or not len(new):
                break
            chosen[self._random.permutation(new)[:room]] = True
        weights = np.where(chosen, 0.0, self._shares() + 1e-3)
        rest = min(count - int(chosen.sum()), int((weights > 0).sum()))
        if rest > 0:
            chosen[self._random.choice(len(weights), rest, replace=False, p=weights / weights.sum())] = True
        return np.flatnonzero(chosen)

    def _model(self, sites: Ints) -> Model:
        search = self._search
        waiting = np.flatnonzero((search.where < 0) & ~self._hopeless)
        if len(waiting) > _WAITING:
            running = search.prepared.tables.running[waiting]
            chosen = self._random.choice(waiting[~running], min(_WAITING, int((~running).sum())), replace=False)
            waiting = np.concatenate([waiting[running], chosen])
        frame = subproblem_around(search.prepared, search.where, sites, waiting)
        return Model(frame, evict_for_count=search.options.evict_for_count)

    def _draw(self, weights: Reals, count: int) -> Ints:
        some = min(count, len(weights))
        drawn: Ints = self._random.choice(len(weights), some, replace=False, p=weights / weights.sum())
        return drawn

    def _shares(self) -> Reals:
        """Return each node's free room, summed over resources as fractions of the largest node."""
        tables = self._search.prepared.tables
        free = free_room(tables, self._search.where)
        return np.asarray((free * tables.scale).sum(axis=1).clip(min=0.0))

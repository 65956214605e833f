"""The search on the size-based model: generate patterns, choose an integer mix of them, and turn it into a plan.

A `Pattern` says which pods leave a node and which pod sizes fit there afterwards. Only the last step considers
inter-pod constraints. It checks them for one pod at a time, so a pattern that breaks a constraint yields a plan with
fewer pods, never an invalid plan. No pod is evicted.
"""

import math
from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

import numpy as np

from descheduler.solver.arrays import NOWHERE, Ints, score
from descheduler.solver.heuristic.placing import HeuristicContext, fill, undo_unneeded_moves
from descheduler.solver.heuristic.state import WorkingPlan
from descheduler.solver.limits import DisruptionLimits
from descheduler.solver.search import IncumbentSearch
from descheduler.solver.sizes.patterns import Pattern, PatternPricer, SizedCluster
from descheduler.solver.sizes.program import MOVE_COST, PatternProgram

_GENERATING: Final = 0.5  # share of the remaining time that one run of pattern generation may take
_CHOOSING: Final = 0.4  # seconds for one integer choice
_FREE_GROUPS: Final = 12  # extra groups reconsidered in the first choice, and added after each failure
_PATIENCE: Final = 12  # consecutive choices without a gain before moving on to other stages
_HIGHER_TIER: Final = 16  # how many pods of the current tier one pod of a higher tier is worth
_MAX_WORTH: Final = 10**6  # keeps the LP well scaled under absurd weights
_TOLERANCE: Final = 1e-4


class SizeSearch:
    """Improves the best plan so far with the size-based model, one tier at a time.

    `state` is a working plan that the search may overwrite.
    """

    def __init__(
        self, search: IncumbentSearch, limits: DisruptionLimits, state: WorkingPlan, rules: HeuristicContext
    ) -> None:
        self._search = search
        self._limits = limits
        self._state = state
        self._rules = rules
        self._tables = search.prepared.tables
        self._clock = search.clock
        self._random = np.random.default_rng(search.options.seed)

    def improve(self, until: float) -> None:
        """Optimise each tier that has unplaced pods. The last tier is always optimised, to reduce moves."""
        tables = self._tables
        clock = self._clock
        pending = ~tables.running & ~self._rules.hopeless
        tiers = np.unique(tables.tier[pending]).tolist()
        for tier in tiers:
            if clock.used() >= until or clock.over():
                return
            last = tier == tiers[-1]
            if not last and (self._search.where[pending & (tables.tier == tier)] >= 0).all():
                continue
            movable = self._limits.movable
            if self._search.options.order == "frozen":
                movable = movable & ((tables.tier >= tier) | (self._search.where != tables.origin))
            cluster = SizedCluster(self._search, self._limits, pending=pending & (tables.tier <= tier), movable=movable)
            if not cluster.repetitive or not len(cluster.pending) or clock.over():
                return
            self._tier(cluster, tier, until if last else until - (until - clock.used()) / 3)

    def _tier(self, cluster: SizedCluster, tier: int, until: float) -> None:
        """Place more pods of a tier, or as many with fewer moves, without losing any of a more important tier."""
        search = self._search
        tables = self._tables
        placed = self._placed(cluster, tier)
        pod_worth = min(self._limits.total * int(tables.weight.max(initial=0)) + 1, _MAX_WORTH)
        price = pod_worth if search.options.price is None else min(pod_worth, search.options.price)
        worth = [*[MOVE_COST * pod_worth * _HIGHER_TIER] * tier, MOVE_COST * price + 1]
        program = PatternProgram(cluster, worth=worth, wanted=[*placed[:tier].tolist(), len(cluster.pending)])
        for pattern in cluster.patterns_of(search.where):
            program.add(pattern)
        pricer = PatternPricer(cluster, self._clock, self._random)
        if not self._generate(program, pricer, until):
            return
        # A fraction of a pod is worth many moves. Rounding it off brings the LP close to an integer solution.
        wanted = math.floor(program.placed + _TOLERANCE)
        program.want(wanted)
        failures = 0
        while failures < _PATIENCE and self._generate(program, pricer, until):
            placed[tier] = self._placed(cluster, tier)[tier]
            held = int(placed @ worth) - MOVE_COST * search.score.weight
            least = held + (1 if placed[tier] < wanted else MOVE_COST)
            if program.value + _TOLERANCE < least:
                return
            builder, columns = program.integer(self._random, free=_FREE_GROUPS * (failures + 1), least=least)
            values = search.solve_alone(builder, most=min(_CHOOSING, until - self._clock.used())).values
            applied = values is not None and apply_patterns(self._state, cluster, program.decode(columns, values))
            failures = 0 if applied and self._offer(tier) else failures + 1

    def _placed(self, cluster: SizedCluster, tier: int) -> Ints:
        """Return how many of the model's pending pods the incumbent places, by tier."""
        pods = cluster.pending[self._search.where[cluster.pending] >= 0]
        return np.bincount(self._tables.tier[pods], minlength=tier + 1)

    def _generate(self, program: PatternProgram, pricer: PatternPricer, until: float) -> bool:
        """Add patterns to the LP until no pattern improves it, and return whether the LP was solved.

        Some patterns that almost improve it are added at the end.
        """
        clock = self._clock
        enough = clock.used() + (until - clock.used()) * _GENERATING
        while (prices := program.relax(clock, until)) is not None:
            if clock.used() >= enough:
                return True
            if not sum(map(program.add, pricer.patterns(prices))):
                for pattern in pricer.patterns(prices, slack=MOVE_COST):
                    program.add(pattern)
                return program.relax(clock, until) is not None
        return False

    def _offer(self, tier: int) -> bool:
        """Offer the working plan as the new best plan, unless its extra disruptions exceed the price.

        Before the plan is offered, any pending pods that need at most one move are added to it.
        """
        search = self._search
        state = self._state
        rules = self._rules
        undo_unneeded_moves(state, over=self._clock.over)
        found = score(self._tables, state.where)
        held = search.score
        price = search.options.price
        gained = sum(held.unplaced[: tier + 1]) - sum(found.unplaced[: tier + 1])
        if price is not None and found.weight > held.weight + price * max(gained, 0):
            return False
        cheap = replace(rules.options, price=0 if price == 0 else 1)
        fill(state, replace(rules, options=cheap), after=lambda: not self._clock.over())
        return search.offer(state.where)


def apply_patterns(state: WorkingPlan, cluster: SizedCluster, patterns: Sequence[Pattern]) -> bool:
    """Make `state` a valid plan that follows the patterns as far as the constraints allow, or return False.

    Moved pods are placed before pending pods. If a moved pod fits nowhere, it stays on its node and the plan is
    rebuilt.
    """
    leaving, slots = _on_nodes(cluster, patterns)
    leaving.sort(key=lambda pod: -state.size[pod])
    while not state.over():
        state.adopt(state.tables.origin)
        unused = slots.copy()
        for pod in leaving:
            state.move(pod, NOWHERE)
        for pod in leaving:
            if not (_take_slot(state, pod, unused[cluster.size_of[pod]]) or state.send_home(pod) or state.settle(pod)):
                leaving.remove(pod)
                break
        else:
            for pod in cluster.pending[np.argsort(state.tables.tier[cluster.pending], kind="stable")].tolist():
                if state.over():
                    return False
                _take_slot(state, pod, unused[cluster.size_of[pod]])
            return state.holds(0)
    return False


def _on_nodes(cluster: SizedCluster, patterns: Sequence[Pattern]) -> tuple[list[int], Ints]:
    """Assign each pattern to a node of its group.

    Return the pods that leave their nodes, and how many pods of each size each node then has room for.
    """
    nodes = [iter(group) for group in cluster.groups]
    leaving: list[int] = []
    slots = np.zeros(cluster.eligible.shape, dtype=np.int64)
    for pattern in patterns:
        node = next(nodes[pattern.group])
        for which, count in Counter(pattern.leaving).items():
            leaving += [pod for pod in cluster.residents[node] if cluster.classes.of[pod] == which][:count]
        for size, count in pattern.slots:
            slots[size, node] = count
    return leaving, slots


def _take_slot(state: WorkingPlan, pod: int, slots: Ints) -> bool:
    """Place a pod on the allowed node where the patterns leave room for the most pods of its size.

    This keeps more nodes available for pods with anti-affinity.
    """
    usable = slots * state.open_to(pod)
    node = int(usable.argmax())
    mark = state.mark()
    if usable[node]:
        state.move(pod, node)
        if state.keep_if_valid(mark):
            slots[node] -= 1
            return True
    return False

"""Greedy placement: filling in pending pods tier by tier, preempting lower tiers, and undoing unneeded moves."""

import itertools
from collections.abc import Callable, Container, Iterator, Mapping
from dataclasses import dataclass
from typing import Final

import numpy as np

from descheduler.solver.arrays import NOWHERE, Bools, Ints, PodClasses
from descheduler.solver.heuristic.draining import drain
from descheduler.solver.heuristic.ejections import Movers, eject_chain, eject_one, eject_two, movers
from descheduler.solver.heuristic.state import WorkingPlan
from descheduler.solver.solution import Assignment, Options

_PREEMPTION_NODES: Final = 32  # nodes searched for victims, smallest shortfall first

_COST_ROUNDS: Final = (0, 1, 2, 3, 4, 6, 8, 12, 16)  # cost limit per pod in each round, up to the price

_COUNTED: Final = 8  # class size from which pods are placed in bulk instead of one by one

_NEWCOMERS = 12  # arrivals on a node tried for a swap, smallest first


def evict_few(state: WorkingPlan, pod: int, most: int) -> bool:
    """Place a pod by preempting at most `most` pods of lower tiers, preferring fewer victims.

    Victims are placed on other nodes if they fit.
    """
    choices = sorted(filter(None, (_victims(state, pod, int(node), most) for node in _nodes(state, pod))))
    return any(_take(state, pod, victims) for _, victims in choices)


def _nodes(state: WorkingPlan, pod: int) -> Ints:
    """Return the nodes where the pod would fit if all lower-tier pods were evicted, closest fit first."""
    tables = state.tables
    lower = np.flatnonzero((state.where >= 0) & (tables.tier > tables.tier[pod]))
    most = state.free.copy()
    np.add.at(most, state.where[lower], tables.requests[lower])
    possible = state.eligible(pod) & (most >= tables.requests[pod]).all(axis=1)
    return state.nearest(pod, possible)[:_PREEMPTION_NODES]


def _victims(state: WorkingPlan, pod: int, node: int, most: int) -> tuple[tuple[int, int], tuple[int, ...]] | None:
    """Return a sort key (count, priority) and the victims on a node, or None if more than `most` are needed."""
    tables = state.tables
    lower = np.flatnonzero((state.where == node) & (tables.tier > tables.tier[pod]))
    missing = np.maximum(tables.requests[pod] - state.free[node], 0)
    chosen: list[int] = []
    while missing.any():
        if len(chosen) == most or not len(lower):
            return None
        help_ = (np.minimum(tables.requests[lower], missing) * tables.scale).sum(axis=1)
        # Among equally helpful victims prefer the lower priority, then the smaller pod.
        best = int(np.lexsort((lower, state.size[lower], -tables.tier[lower], -np.round(help_, 6)))[0])
        chosen.append(int(lower[best]))
        missing = np.maximum(missing - tables.requests[lower[best]], 0)
        lower = np.delete(lower, best)
    return (len(chosen), -sum(int(tables.tier[victim]) for victim in chosen)), tuple(chosen)


def _take(state: WorkingPlan, pod: int, victims: tuple[int, ...]) -> bool:
    mark = state.mark()
    node = int(state.where[victims[0]]) if victims else NOWHERE
    for victim in victims:
        state.move(victim, NOWHERE)
    if victims and state.move_if_open(pod, node) and state.holds(mark):
        for victim in victims:
            state.settle(victim)
        return True
    state.undo(mark)
    return False


@dataclass(frozen=True, slots=True, kw_only=True)
class HeuristicContext:
    """What a local search needs besides the plan: classes, options, pods that fit nowhere and a random generator."""

    classes: PodClasses
    options: Options
    hopeless: Bools
    random: np.random.Generator

    @property
    def price(self) -> int:
        """The disruptions that one more placed pod may cost; the number of pods if no price is set."""
        return len(self.hopeless) if self.options.price is None else self.options.price

    def movers(self, state: WorkingPlan, pod: int, most: int) -> Movers:
        """Return the pods that may be moved to make room for `pod`, at a cost of at most `most` each."""
        found = movers(state, pod, frozen=self.options.order == "frozen")
        found.allowed[found.cost > most] = False
        return found

    def place(self, state: WorkingPlan, pod: int, most: int, among: Bools | None = None) -> bool:
        """Place a pod by the cheapest method that works, moving pods only off the nodes in `among`."""
        if state.settle(pod):
            return True
        candidates = self.movers(state, pod, most)
        if among is not None:
            candidates.allowed[:] &= among[state.where]
        return make_room(state, self.classes, pod, candidates, price=most)


def make_room(state: WorkingPlan, classes: PodClasses, pod: int, candidates: Movers, *, price: int) -> bool:
    """Make room for a pod by trying, in order: one move, a chain of moves, two moves, and draining a node."""
    if (state.tables.requests[pod] > np.maximum(state.free, 0).sum(axis=0)).any():
        return False  # moves only consolidate free room, and the whole cluster has too little
    if eject_one(state, classes, pod, candidates):
        return True
    return price > 1 and (
        eject_chain(state, classes, pod, candidates)
        or eject_two(state, classes, pod, candidates)
        or drain(state, pod, candidates, price=price)
    )


def disrupted_weight(state: WorkingPlan) -> int:
    """Return the total weight of the running pods that are moved or evicted."""
    tables = state.tables
    return int(tables.weight[tables.running & (state.where != tables.origin)].sum())


def fill(state: WorkingPlan, rules: HeuristicContext, *, after: Callable[[], bool]) -> None:
    """Place as many pods as possible without evictions, by best fit or else by `make_room`.

    If a price limits the disruptions per pod, each tier is placed in rounds that allow more and more disruptions. This
    keeps expensive placements from using up the room that cheap placements need. `after` is called before each search
    and returns whether to continue.
    """
    filler = _Filler(state, rules)
    for tier in range(state.tables.tiers):
        for budget in _budgets(rules.options.price, len(state.where)):
            filler.begin(budget)
            pods = waiting(state, rules.hopeless | (state.tables.tier != tier))
            for _, alike in itertools.groupby(pods, key=lambda pod: rules.classes.of[pod]):
                if not filler.place_alike(list(alike), after):
                    return
            if state.affordable(budget + 1) <= budget:
                break  # the disruption limit rules out more expensive rounds


def _budgets(price: int | None, pods: int) -> Iterator[int]:
    """Yield each round's cost limit per pod; without a price there is one round."""
    if price is None:
        yield pods
        return
    yield from (budget for budget in _COST_ROUNDS if budget < price)
    yield price


class _Filler:
    """Places pods one by one, skipping classes that have failed since the plan last changed."""

    def __init__(self, state: WorkingPlan, rules: HeuristicContext) -> None:
        self._state = state
        self._rules = rules
        self._price = 0
        self._failed: set[int] = set()

    def begin(self, budget: int) -> None:
        """Start a round in which each pod may cost up to `budget`."""
        self._price = budget
        self._failed.clear()

    def place_alike(self, pods: list[int], after: Callable[[], bool]) -> bool:
        """Place pods of one class until one fails; return False if `after` ended the search."""
        if len(pods) >= _COUNTED:
            if not after():
                return False
            pods = pods[self._state.settle_alike(pods) :]
        for pod in pods:
            if not after():
                return False
            self.place(pod)
            if self._state.where[pod] < 0:
                break
        return True

    def place(self, pod: int) -> None:
        """Place a pod by the cheapest method that works."""
        kind = int(self._rules.classes.of[pod])
        if kind in self._failed:
            return
        if self._state.settle(pod) or self._eject(pod):
            self._failed.clear()
        else:
            self._failed.add(kind)

    def _eject(self, pod: int) -> bool:
        # At a price of 0, only pods that are already disrupted may move.
        price = self._state.affordable(self._price)
        candidates = self._rules.movers(self._state, pod, price)
        return make_room(self._state, self._rules.classes, pod, candidates, price=price)


def resume(state: WorkingPlan, start: Assignment, rules: HeuristicContext) -> None:
    """Reuse the moves and placements of an earlier plan that still fit; `state` must be the empty plan.

    Moves and placements that share a node are kept or dropped together. Evictions are not reused, as they may no longer
    be needed.
    """
    tables = state.tables
    targets = {pod: node for pod, node in enumerate(start) if node is not None and node != tables.origin[pod]}
    for pods in _linked_steps(tables.origin, targets):
        if state.over():
            return
        mark = state.mark()
        weight = disrupted_weight(state)
        placed = (state.where >= 0).sum()
        for pod in pods:
            state.move(pod, NOWHERE)
        for pod in pods:
            state.move_if_open(pod, targets[pod])
        displaced = [pod for pod in pods if tables.running[pod] and state.where[pod] < 0]
        valid = all(_place(state, pod) for pod in displaced) and state.holds(mark)
        gained = int((state.where >= 0).sum() - placed)
        if valid and gained:
            undo_unneeded_moves(state, over=state.over, among=pods)
        if not valid or disrupted_weight(state) - weight > rules.price * gained:
            state.undo(mark)


def _linked_steps(origin: Ints, targets: Mapping[int, int]) -> list[list[int]]:
    """Group the pods whose moves are linked by a shared source or target node."""
    groups: list[tuple[set[int], list[int]]] = []
    for pod, target in targets.items():
        nodes = {int(origin[pod]), target} - {NOWHERE}
        pods = [pod]
        for group in [group for group in groups if group[0] & nodes]:
            groups.remove(group)
            nodes = nodes | group[0]
            pods = group[1] + pods
        groups.append((nodes, pods))
    return [pods for _, pods in groups]


def preempt(state: WorkingPlan, rules: HeuristicContext) -> None:
    """Place as many pods as possible by evicting lower-priority pods."""
    for pod in waiting(state, rules.hopeless):
        if state.over():
            return
        if state.tables.tier[pod] < state.tables.tiers - 1 and rules.price:
            evict_few(state, pod, rules.price)


def waiting(state: WorkingPlan, hopeless: Bools) -> list[int]:
    """Return the unplaced pods, highest tier first and largest first within a tier."""
    tables = state.tables
    index: Ints = np.flatnonzero((state.where < 0) & ~hopeless)
    share = (tables.requests[index] * tables.scale).max(axis=1, initial=0.0)
    return [int(pod) for pod in index[np.lexsort((index, -share, tables.tier[index]))]]


def undo_unneeded_moves(state: WorkingPlan, *, over: Callable[[], bool], among: Container[int] | None = None) -> None:
    """Return moved pods to their original nodes until no more can, keeping every placed pod placed.

    The searches that place more pods leave many unneeded moves behind. This function undoes most of those moves in
    milliseconds and leaves the rest to the CP-SAT model.
    """
    returned = True
    while returned:
        returned = False
        for pod in _moved_pods(state).tolist():
            if over():
                return
            if among is None or pod in among:
                returned = _return(state, pod) or returned


def _moved_pods(state: WorkingPlan) -> Ints:
    """Return the moved pods, highest weight first and then smallest first."""
    tables = state.tables
    index: Ints = np.flatnonzero(tables.running & (state.where >= 0) & (state.where != tables.origin))
    return index[np.lexsort((index, state.size[index], -tables.weight[index]))]


def _return(state: WorkingPlan, pod: int) -> bool:
    home = int(state.tables.origin[pod])
    return state.send_home(pod) or any(_swap(state, pod, other) for other in _in_the_way(state, pod, home))


def _in_the_way(state: WorkingPlan, pod: int, home: int) -> list[int]:
    """Return the pods newly placed on the original node of `pod` whose removal alone would let `pod` return."""
    tables = state.tables
    index = np.flatnonzero((state.where == home) & (tables.origin != home))
    enough = (state.free[home] + tables.requests[index] >= tables.requests[pod]).all(axis=1)
    index = index[enough]
    return [int(other) for other in index[np.lexsort((index, state.size[index]))][:_NEWCOMERS]]


def _swap(state: WorkingPlan, pod: int, other: int) -> bool:
    """Return `pod` to its original node by moving away `other`, a pod that the plan put there.

    This adds no disruption, because `other` was pending or has already been moved.
    """
    mark = state.mark()
    home = int(state.tables.origin[pod])
    state.move(pod, NOWHERE)
    state.move(other, NOWHERE)
    if state.move_if_open(pod, home) and _place(state, other):
        return state.keep_if_valid(mark)
    state.undo(mark)
    return False


def _place(state: WorkingPlan, pod: int) -> bool:
    home = int(state.tables.origin[pod])
    if home >= 0 and state.move_if_open(pod, home):
        return True
    return state.settle(pod)

"""Ruin and recreate: repeatedly undoes part of a plan, rebuilds it in random order and keeps it if it is no worse.

In the greedy plan, the pods placed first take room that later pods need more. A *trial* removes a few pods, undoes the
moves made for them and places the pods again as cheaply as possible. Every placed pod stays placed.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

import numpy as np

from descheduler.solver.arrays import NOWHERE, Bools, Ints, ordering, score
from descheduler.solver.heuristic.moves import (
    FittingNodes,
    InsertionQuery,
    Insertions,
    find_insertions,
    insertion_from_changes,
    merge_insertions,
)
from descheduler.solver.heuristic.placing import HeuristicContext, disrupted_weight, waiting
from descheduler.solver.heuristic.state import WorkingPlan

_SOME: Final = 5  # most pods removed in one trial of `PodTrials`
_MOVED: Final = 2  # most pods moved by an enumerated insertion
_NEAR: Final = 64  # nodes sampled for a search in a larger cluster
_INSERTION_TRIES: Final = 4  # insertions tried per pod, as constraints may forbid some

_FEW: Final = 4  # most pods whose components are undone in one trial
_LINKED: Final = 8  # most newly placed pods removed in one trial of `ComponentTrials`
_LONGEST: Final = 4  # most pods moved by a cached insertion
_AIMED: Final = 0.5  # probability that a trial targets a cheaper insertion that other pods block
_SEARCHED: Final = 0.1  # probability of a new search if no cached insertion applies

_LARGE: Final = 200  # nodes above which the moves for different pods are seldom connected
_PARTS: Final = 0.05  # share of `PodTrials` in a large cluster, for variety
_PAUSE: Final = 16  # trials before the first attempt to place another pod
_IDLE: Final = 3_000  # consecutive trials without a gain before stopping


class PodTrials:
    """Ruin-and-recreate trials for small clusters.

    A trial removes a few placed or moved pods, undoes the moves that are no longer needed, and places the pods again.

    Unlike `ComponentTrials`, it caches nothing: in a small cluster, finding the ways to place a pod takes under a
    millisecond, and the plan does not split into independent parts.
    """

    def __init__(self, state: WorkingPlan, rules: HeuristicContext) -> None:
        self._state = state
        self._rules = rules
        self._random = rules.random

    def attempt(self) -> bool:
        """Remove some pods and reinsert them at no greater cost. On failure the caller must roll back."""
        state = self._state
        guests = np.flatnonzero((state.where >= 0) & (state.where != state.tables.origin))
        if not len(guests):
            return False
        most = disrupted_weight(state)
        lifted = self._chosen(guests)
        for pod in lifted:
            state.move(pod, NOWHERE)
        self._go_home(guests[state.tables.running[guests]])
        return all(
            state.where[pod] >= 0 or self._place(pod, most - disrupted_weight(state))
            for pod in self._random.permutation(lifted).tolist()
        )

    def _chosen(self, guests: Ints) -> list[int]:
        """Choose a random pod and a few more, preferring pods that share its source or destination node."""
        where = self._state.where
        origin = self._state.tables.origin
        first = int(self._random.choice(guests))
        node = where[first] if origin[first] < 0 or self._random.random() < 0.5 else origin[first]  # noqa: PLR2004  # even odds
        here = (where[guests] == node) | (origin[guests] == node)
        drawn = self._random.permutation(len(guests))
        ranked = guests[drawn[np.argsort(~here[drawn], kind="stable")]]
        count = int(self._random.integers(1, _SOME + 1))
        return [first, *ranked[ranked != first][: count - 1].tolist()]

    def _go_home(self, pods: Ints) -> None:
        """Return moved pods to their original nodes in random order, until no more fit."""
        state = self._state
        tables = self._state.tables
        home = tables.origin[pods]
        returned = True
        while returned:
            fits = (state.free[home] >= tables.requests[pods]).all(axis=1) & (state.where[pods] != home)
            returned = any([state.send_home(pod) for pod in self._random.permutation(pods[fits]).tolist()])  # noqa: C419  # all of them

    def _place(self, pod: int, budget: int) -> bool:
        """Place a pod in one of the cheapest ways, chosen at random, at a cost of at most `budget`."""
        if budget < 0:
            return False
        state = self._state
        most = min(budget, _MOVED * int(state.tables.weight.max(initial=1)))
        candidates = self._rules.movers(state, pod, most)
        if len(state.free) > 2 * _NEAR:
            candidates.allowed[:] &= self._near(pod)[state.where]
        ends = FittingNodes(state, self._rules.classes, np.flatnonzero(candidates.allowed))
        ways = find_insertions(state, ends, InsertionQuery(pod, candidates, most), self._random)
        for _ in range(_INSERTION_TRIES):
            row = ways.draw(state, budget, self._random)
            if row is None:
                return False
            if ways.go(state, pod, row):
                return True
        return False

    def _near(self, pod: int) -> Bools:
        """Return a mask of randomly chosen nodes where the pod almost fits or that have much free room.

        The mask's last entry stands for `NOWHERE`.
        """
        free = self._state.free
        tables = self._state.tables
        near = np.zeros(len(free) + 1, dtype=np.bool_)
        missing = (np.maximum(tables.requests[pod] - free, 0) * tables.scale).sum(axis=1)
        least = np.argpartition(missing, 2 * _NEAR - 1)[: 2 * _NEAR]
        near[self._random.choice(least, _NEAR // 2, replace=False)] = True
        chance = (free * tables.scale).sum(axis=1).clip(min=0.0) + 1e-3
        near[self._random.choice(len(free), _NEAR // 2, replace=False, p=chance / chance.sum())] = True
        return near


@dataclass(frozen=True, slots=True)
class _Component:
    """Nodes connected by moves, the pending pods placed on them (`guests`) and the pods `moved` among them."""

    nodes: Bools
    guests: Ints
    moved: Ints


class ComponentTrials:
    """Ruin-and-recreate trials for large clusters.

    A trial undoes groups of connected moves and places their pods again, using the ways to place a pod (`Insertions`)
    that are cached for each pod class.

    A *component* is a group of nodes connected by moves, and a large plan has many small components. Undoing a
    component restores its nodes' original pods, so the cached ways apply again. Reusing them is hundreds of times
    faster than a new search.
    """

    def __init__(self, state: WorkingPlan, rules: HeuristicContext) -> None:
        self._state = state
        self._rules = rules
        self._random = rules.random
        self._known: dict[int, Insertions] = {}
        self._ends: FittingNodes | None = None

    def attempt(self) -> bool:
        """Remove some pods and reinsert them at no greater cost. On failure the caller must roll back."""
        plan = self._plan()
        if not len(plan.guests):
            return False
        most = disrupted_weight(self._state)
        where = self._state.where
        aim = self._aim(plan) if self._random.random() < _AIMED else None
        chosen = aim[2] if aim else where[self._random.choice(plan.guests, self._random.integers(1, _FEW + 1))]
        piece = self._piece(plan, chosen)
        if len(piece.guests) > _LINKED or not len(piece.moved):
            return False
        self._take_back(piece)
        left = self._random.permutation(piece.guests).tolist()
        if aim and self._go(aim[0], aim[1]):
            left.remove(aim[0])
        return self._again(left, piece, most)

    def _plan(self) -> _Component:
        """Return the whole plan as one component: all newly placed pods and all moved pods."""
        where = self._state.where
        tables = self._state.tables
        placed = where >= 0
        guests = np.flatnonzero(placed & ~tables.running)
        moved = np.flatnonzero(placed & tables.running & (where != tables.origin))
        return _Component(np.ones(len(self._state.free), dtype=np.bool_), guests, moved)

    def _aim(self, plan: _Component) -> tuple[int, int, Ints] | None:
        """Return a pod, a cheaper way to place it, and the nodes whose moves must be undone first."""
        state = self._state
        tables = self._state.tables
        pod = int(self._random.choice(plan.guests))
        own = self._piece(plan, state.where[[pod]])
        ways = self._ways(pod)
        cheaper = int(np.searchsorted(ways.cost, tables.weight[own.moved].sum()))
        if not cheaper:
            return None
        row = int(self._random.integers(cheaper))
        movers = ways.who[row][ways.who[row] >= 0]
        used = np.concatenate([state.where[[pod]], ways.touched[row], tables.origin[movers], state.where[movers]])
        return pod, row, used[used >= 0]

    def _piece(self, plan: _Component, nodes: Ints) -> _Component:
        """Return the part of the plan that is connected to these nodes by moves."""
        state = self._state
        moved = plan.moved
        guests = plan.guests
        here = state.where[moved]
        home = state.tables.origin[moved]
        reached = np.zeros(len(state.free), dtype=np.bool_)
        reached[nodes] = True
        links = reached[here] | reached[home]
        before = -1
        while (count := int(links.sum())) != before:
            reached[here[links]] = True
            reached[home[links]] = True
            links = reached[here] | reached[home]
            before = count
        return _Component(reached, guests[reached[state.where[guests]]], moved[links])

    def _take_back(self, piece: _Component) -> None:
        for pod in (*piece.guests.tolist(), *piece.moved.tolist()):
            self._state.move(pod, NOWHERE)
        for pod in piece.moved.tolist():
            self._state.move(pod, int(self._state.tables.origin[pod]))

    def _go(self, pod: int, row: int) -> bool:
        """Place a pod in the cached way numbered `row`, if that way still applies."""
        ways = self._ways(pod)
        return bool(len(ways.possible(self._state, np.array([row])))) and ways.go(self._state, pod, row)

    def _again(self, pods: list[int], piece: _Component, most: int) -> bool:
        """Place pods again using the cached `Insertions`. If some pods remain, occasionally search for new ways."""
        lacking = self._by_known_ways(pods, most - disrupted_weight(self._state))
        if not lacking:
            return True
        if self._random.random() >= _SEARCHED:
            return False
        among = self._near(piece)
        return all(self._search(pod, most - disrupted_weight(self._state), among) for pod in lacking)

    def _by_known_ways(self, pods: list[int], budget: int) -> list[int]:
        """Place pods using the cached `Insertions`, cheapest first; return the pods not placed within `budget`."""
        drawn = [(self._ways(pod).draw(self._state, budget, self._random), pod) for pod in pods]
        lacking = [pod for row, pod in drawn if row is None]
        known = [(int(self._ways(pod).cost[row]), row, pod) for row, pod in drawn if row is not None]
        for _, row, pod in sorted(known, key=lambda entry: entry[0]):
            cost = self._first(pod, row, budget)
            if cost is None:
                lacking.append(pod)
            else:
                budget -= cost
        return lacking

    def _first(self, pod: int, row: int, budget: int) -> int | None:
        """Place a pod in the cached way `row`, or else in another cached way; return the cost, or None on failure."""
        ways = self._ways(pod)
        if ways.cost[row] > budget or not len(ways.possible(self._state, np.array([row]))):
            again = ways.draw(self._state, budget, self._random)
            if again is None:
                return None
            row = again
        return int(ways.cost[row]) if ways.go(self._state, pod, row) else None

    def _search(self, pod: int, budget: int, among: Bools) -> bool:
        """Search the nodes in `among` for a way to place a pod, and cache the result."""
        state = self._state
        mark = self._state.mark()
        where = self._state.where.copy()
        if budget < 0 or not self._rules.place(state, pod, budget, among):
            return False
        way = insertion_from_changes(state.tables, where, pod, state.changed(mark))
        if way.who.shape[1] <= _LONGEST:
            kind = int(self._rules.classes.of[pod])
            self._known[kind] = merge_insertions(self._known[kind], way)
        return True

    def _near(self, piece: _Component) -> Bools:
        """Return a mask of a component's nodes and some random nodes, favouring nodes with free room.

        The mask's last entry stands for `NOWHERE`.
        """
        tables = self._state.tables
        chance = (self._state.free * tables.scale).sum(axis=1).clip(min=0.0) + 1e-3
        count = min(_NEAR, len(chance))
        near = np.append(piece.nodes, False)  # the extra entry is for `NOWHERE`
        near[self._random.choice(len(chance), count, replace=False, p=chance / chance.sum())] = True
        return near

    def _ways(self, pod: int) -> Insertions:
        """Return the cached ways to place a pod of this class, computing them from the original placement if needed."""
        kind = int(self._rules.classes.of[pod])
        if kind not in self._known:
            self._known[kind] = self._found(pod)
        return self._known[kind]

    def _found(self, pod: int) -> Insertions:
        state = self._state
        mark = self._state.mark()
        self._take_back(self._plan())
        if self._ends is None:
            self._ends = FittingNodes(state, self._rules.classes, np.flatnonzero(state.where >= 0))
        most = min(_MOVED * int(state.tables.weight.max(initial=1)), self._rules.price)
        search = InsertionQuery(pod, self._rules.movers(state, pod, most), most)
        ways = find_insertions(state, self._ends, search, self._random)
        state.undo(mark)
        return ways


def rework(
    state: WorkingPlan, rules: HeuristicContext, *, over: Callable[[], bool], better: Callable[[], object]
) -> None:
    """Improve a plan by ruin-and-recreate trials, calling `better` after each improvement.

    `over` is called before each trial and stops the search by returning True.
    """
    reworker = _Reworker(state, rules)
    idle = 0
    while idle < _IDLE and reworker.useful() and not over():
        idle += 1
        if reworker.attempt():
            idle = 0
            better()


class _Reworker:
    """Runs trials and undoes those that make the plan worse."""

    def __init__(self, state: WorkingPlan, rules: HeuristicContext) -> None:
        self._state = state
        self._rules = rules
        self._parts = PodTrials(state, rules)
        self._components = ComponentTrials(state, rules) if len(state.free) > _LARGE else None
        self._key = ordering(rules.options)
        self._held = self._key(score(state.tables, state.where))
        self._pause = self._until = _PAUSE

    def useful(self) -> bool:
        """Whether the plan could still improve."""
        return disrupted_weight(self._state) > 0 or bool(len(self._waiting()))

    def attempt(self) -> bool:
        """Run one trial, or try to place another pod; return whether the plan improved."""
        state = self._state
        mark = state.mark()
        done = self._one_more() if self._due() else self._again()
        if done and state.changed(mark) and state.holds(mark):
            found = self._key(score(state.tables, state.where))
            if found <= self._held:
                better = found < self._held
                self._held = found
                return better
        state.undo(mark)
        return False

    def _again(self) -> bool:
        """Run the kind of trial that suits the cluster's size."""
        if self._components is None or self._rules.random.random() < _PARTS:
            return self._parts.attempt()
        return self._components.attempt()

    def _due(self) -> bool:
        """Whether to try placing one more pod now. That is slow, so the interval doubles each time."""
        self._until -= 1
        if self._until > 0:
            return False
        self._pause = self._until = 2 * self._pause
        return True

    def _one_more(self) -> bool:
        """Try to place one more pod without exceeding the allowed disruptions per pod (the price)."""
        pods = self._waiting()
        if not len(pods):
            return False
        pod = int(self._rules.random.choice(pods))
        return self._rules.place(self._state, pod, self._state.affordable(self._rules.price))

    def _waiting(self) -> Ints:
        return np.array(waiting(self._state, self._rules.hopeless), dtype=np.int64)

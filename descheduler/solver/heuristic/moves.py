"""Finds ways to place a pod. Each way, called an *insertion*, is a node and the moves that make room there.

An insertion can be reused later, as long as the pods it moves are on the same nodes and the room is still free.
"""

import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

import numpy as np

from descheduler.solver.arrays import NOWHERE, Bools, Ints, PodClasses, ProblemArrays, fit_matrix
from descheduler.solver.heuristic.ejections import Movers
from descheduler.solver.heuristic.state import WorkingPlan

_ALL: Final = 2**60
_ENDS: Final = 512  # nodes with room, roomiest first

_DRAW_SAMPLE: Final = 160  # insertions examined per draw: half the cheapest, half random

_PODS: Final = 8_000  # most pods considered for a move
_LINKS: Final = 150  # most chain heads; half of them are the smallest
_MANY: Final = 300  # most insertions of each kind
_PLACES: Final = 6  # destinations tried when only one pod moves
_NEIGHBOURS: Final = 12  # pods per node considered for pairs, in random order


class FittingNodes:
    """The nodes on which each pod class currently fits, ignoring inter-pod constraints and budgets.

    An instance is out of date as soon as the plan changes.
    """

    def __init__(self, state: WorkingPlan, classes: PodClasses, pods: Ints) -> None:
        tables = state.tables
        kinds = np.unique(classes.of[pods])
        self._row = np.full(len(classes), NOWHERE)
        self._row[kinds] = np.arange(len(kinds))
        self._of = classes.of
        self._where = state.where
        asked = tables.requests[classes.sample[kinds]]
        nodes = np.flatnonzero((state.free >= asked.min(axis=0, initial=_ALL)).all(axis=1))
        room = (state.free[nodes] * tables.scale).sum(axis=1)
        self.nodes: Ints = nodes[np.argsort(-room, kind="stable")[:_ENDS]]
        self._fits = tables.masks[:, self.nodes][tables.mask_of[classes.sample[kinds]]]
        self._fits &= fit_matrix(asked, state.free[self.nodes])
        self._count = self._fits.sum(axis=1)
        self._at = np.full(len(state.free) + 1, NOWHERE)  # the last entry is for `NOWHERE`
        self._at[self.nodes] = np.arange(len(self.nodes))

    def elsewhere(self, pods: Ints) -> Bools:
        """Return which pods would fit on a node other than their own."""
        if not len(self.nodes):
            return np.zeros(len(pods), dtype=np.bool_)
        kinds = self._row[self._of[pods]]
        at = self._at[self._where[pods]]
        here = self._fits[kinds, at] & (at >= 0)
        found: Bools = self._count[kinds] > here
        return found

    def draw(self, pods: Ints, but: tuple[Ints, ...], random: np.random.Generator) -> Ints:
        """Return a random node that fits each pod, excluding the nodes in `but`; `NOWHERE` if there is none."""
        if not len(self.nodes) or not len(pods):
            return np.full(len(pods), NOWHERE)
        chance = random.random((len(pods), len(self.nodes))) * self._fits[self._row[self._of[pods]]]
        for banned in but:
            known = np.flatnonzero(self._at[banned] >= 0)
            chance[known, self._at[banned[known]]] = 0.0
        best = chance.argmax(axis=1)
        drawn: Ints = np.where(chance[np.arange(len(pods)), best] > 0, self.nodes[best], NOWHERE)
        return drawn


@dataclass(frozen=True, slots=True)
class Insertions:
    """Ways to place one pod, one per row, cheapest first.

    The pod goes to `node`, and the pods in `who` move from `before` to `after`. Rows are padded with `NOWHERE`. `asked`
    is the net room needed on each `touched` node, and `cost` is the disrupted weight.
    """

    who: Ints
    before: Ints
    after: Ints
    node: Ints
    cost: Ints
    touched: Ints
    asked: Ints

    def __len__(self) -> int:
        return len(self.node)

    def possible(self, state: WorkingPlan, rows: Ints) -> Ints:
        """Return the rows whose pods have not moved and whose room is still free. Constraints are not checked."""
        before = self.before[rows]
        rows = rows[((state.where[self.who[rows]] == before) | (before < 0)).all(axis=1)]
        enough = state.free[self.touched[rows]] >= self.asked[rows]
        return rows[enough.reshape(len(rows), math.prod(enough.shape[1:])).all(axis=1)]

    def draw(self, state: WorkingPlan, most: int, random: np.random.Generator) -> int | None:
        """Pick a way to place the pod that still applies and costs at most `most`, or return None.

        The result is a row number, chosen at random among the cheapest rows of a sample.
        """
        end = int(np.searchsorted(self.cost, most, side="right"))
        if not end:
            return None
        half = _DRAW_SAMPLE // 2
        some = np.arange(end) if end <= _DRAW_SAMPLE else np.append(np.arange(half), random.integers(half, end, half))
        rows = self.possible(state, some)
        if not len(rows):
            return None
        cost = self.cost[rows]
        return int(random.choice(rows[cost == cost.min()]))

    def go(self, state: WorkingPlan, pod: int, row: int) -> bool:
        """Place the pod and make the moves of this row; roll back and return False if that violates a constraint."""
        mark = state.mark()
        steps = [(int(mover), int(to)) for mover, to in zip(self.who[row], self.after[row], strict=True) if mover >= 0]
        for mover, _ in steps:
            state.move(mover, NOWHERE)
        state.move(pod, int(self.node[row]))
        for mover, to in steps:
            state.move(mover, to)
        return state.keep_if_valid(mark)


@dataclass(frozen=True, slots=True)
class InsertionMoves:
    """Ways to place a pod, without costs: its `node`, the pods to move (`who`) and their new nodes (`after`)."""

    node: Ints
    who: Ints
    after: Ints


def price_insertions(tables: ProblemArrays, where: Ints, pod: int, steps: InsertionMoves) -> Insertions:
    """Compute the cost and the needed room of each way to place a pod, starting from the plan `where`."""
    who = steps.who
    after = steps.after
    node = steps.node
    moves = who >= 0
    before = np.where(moves, where[who], NOWHERE)
    home = tables.origin[who]
    change = (after != home).astype(np.int64) - (before != home)
    cost = np.where(moves & (home >= 0), tables.weight[who] * change, 0).sum(axis=1)
    # A running pod taken off its node already counts as disrupted, so returning it is a refund.
    cost -= tables.weight[pod] * (node == tables.origin[pod])
    touched = np.column_stack([node, np.where(moves, after, node[:, None])])
    order = np.argsort(cost, kind="stable")
    asked = _asked(tables.requests[pod], tables.requests[who] * moves[:, :, None], before, touched)
    return Insertions(who[order], before[order], after[order], node[order], cost[order], touched[order], asked[order])


def _asked(own: Ints, requests: Ints, before: Ints, touched: Ints) -> Ints:
    """Return the net room needed on each touched node: the pod and other arrivals, minus departures."""
    asked = np.empty((*touched.shape, requests.shape[2]), dtype=np.int64)
    for column in range(touched.shape[1]):
        here = touched[:, column]
        asked[:, column] = own * (touched[:, 0] == here)[:, None]
        for mover in range(before.shape[1]):
            comes = (touched[:, mover + 1] == here).astype(np.int64) - (before[:, mover] == here)
            asked[:, column] += requests[:, mover] * comes[:, None]
    return asked


def merge_insertions(first: Insertions, second: Insertions) -> Insertions:
    """Merge two lists of ways to place a pod, cheapest first."""
    width = max(first.who.shape[1], second.who.shape[1])
    parts = [_widened(ways, width) for ways in (first, second)]
    cost = np.concatenate([ways.cost for ways in parts])
    order = np.argsort(cost, kind="stable")

    def both(columns: Sequence[Ints]) -> Ints:
        return np.concatenate(columns)[order]

    return Insertions(
        both([ways.who for ways in parts]),
        both([ways.before for ways in parts]),
        both([ways.after for ways in parts]),
        both([ways.node for ways in parts]),
        cost[order],
        both([ways.touched for ways in parts]),
        both([ways.asked for ways in parts]),
    )


def _widened(ways: Insertions, width: int) -> Insertions:
    more = width - ways.who.shape[1]
    if not more:
        return ways

    def wide(columns: Ints) -> Ints:
        return np.pad(columns, ((0, 0), (0, more)), constant_values=NOWHERE)

    touched = np.concatenate([ways.touched, np.repeat(ways.touched[:, :1], more, axis=1)], axis=1)
    asked = np.concatenate([ways.asked, np.repeat(ways.asked[:, :1], more, axis=1)], axis=1)
    return Insertions(wide(ways.who), wide(ways.before), wide(ways.after), ways.node, ways.cost, touched, asked)


def insertion_from_changes(
    tables: ProblemArrays, where: Ints, pod: int, changed: Sequence[tuple[int, int]]
) -> Insertions:
    """Record how a search placed `pod` as one `Insertions` row, given its (pod, node) changes to the plan `where`."""
    others = [(mover, to) for mover, to in changed if mover != pod and to != where[mover]]
    node = np.array([to for mover, to in changed if mover == pod], dtype=np.int64)
    who = np.array([[mover for mover, _ in others]], dtype=np.int64)
    after = np.array([[to for _, to in others]], dtype=np.int64)
    return price_insertions(tables, where, pod, InsertionMoves(node, who, after))


@dataclass(frozen=True, slots=True)
class InsertionQuery:
    """The pod to place, the pods that may move for it, and the maximum total cost."""

    pod: int
    candidates: Movers
    most: int


def find_insertions(
    state: WorkingPlan, ends: FittingNodes, search: InsertionQuery, random: np.random.Generator
) -> Insertions:
    """Return ways to place an unplaced pod by moving at most two other pods.

    Two moved pods either come from the same node or form a chain, in which one displaces the other.

    If there are many candidates, only a sample is examined. Inter-pod constraints and budgets are checked only for the
    pod itself; `Insertions.go` checks them for the moved pods.
    """
    finder = _Finder(state, ends, search, random)
    return price_insertions(state.tables, state.where, search.pod, finder.steps())


def _allowed(state: WorkingPlan, pod: int) -> Bools:
    tables = state.tables
    allowed = state.eligible(pod)
    if tables.origin[pod] >= 0:
        allowed[tables.origin[pod]] = True
    return allowed


class _Finder:
    """Finds the ways to place one pod in the current plan."""

    def __init__(
        self, state: WorkingPlan, ends: FittingNodes, search: InsertionQuery, random: np.random.Generator
    ) -> None:
        self._state = state
        self._tables = state.tables
        self._ends = ends
        self._random = random
        self._asked: Ints = self._tables.requests[search.pod]
        self._ours = _allowed(state, search.pod)
        self._cost = search.candidates.cost
        self._most = search.most
        pods = np.flatnonzero(search.candidates.allowed & (self._cost <= search.most))
        self._pods: Ints = pods if len(pods) <= _PODS else np.sort(random.choice(pods, _PODS, replace=False))
        self._room = state.free[state.where[self._pods]] + self._tables.requests[self._pods]
        self._movable = ends.elsewhere(self._pods)

    def steps(self) -> InsertionMoves:
        """Return all the ways found to place the pod, one per row."""
        free = np.flatnonzero(self._ours & (self._state.free >= self._asked).all(axis=1))
        found = [self._rows(self._sample(free))]
        alone = np.flatnonzero(self._ours[self._state.where[self._pods]] & (self._room >= self._asked).all(axis=1))
        found.append(self._one(self._pods[alone[self._movable[alone]]]))
        if len(free) < _PLACES:
            found += [*self._chains(alone), self._pairs()]
        rows = np.concatenate(found)
        rows = rows[((rows[:, 1::2] >= 0) == (rows[:, 2::2] >= 0)).all(axis=1)]
        return InsertionMoves(rows[:, 0], rows[:, 1::2], rows[:, 2::2])

    def _sample(self, index: Ints, most: int = _MANY) -> Ints:
        return index if len(index) <= most else self._random.choice(index, most, replace=False)

    @staticmethod
    def _rows(node: Ints, *moves: Ints) -> Ints:
        """Return rows of (node, pod, destination, pod, destination), padded with `NOWHERE`."""
        rows = np.full((len(node), 5), NOWHERE)
        rows[:, 0] = node
        for column, values in enumerate(moves):
            rows[:, column + 1] = values
        return rows

    def _one(self, pods: Ints) -> Ints:
        """Return the ways to make room by moving one pod to another node."""
        pods = self._sample(np.repeat(pods, min(_PLACES, len(self._ends.nodes))))
        nodes = self._state.where[pods]
        return self._rows(nodes, pods, self._ends.draw(pods, (nodes,), self._random))

    def _chains(self, alone: Ints) -> tuple[Ints, ...]:
        """Return two-move chains: one pod displaces another, which takes its place or moves to a third node."""
        alone = self._some(alone)
        head = self._pods[alone]
        spare = self._room[alone] - self._asked
        at = self._replaceable(head, spare)
        links = self._links(head, at)
        return (
            self._exchanges(head, self._pods[at], links & self._comes_in_stead(head, spare, self._pods[at])),
            self._shifts(head, self._pods[at], links & self._movable[at]),
        )

    def _some(self, alone: Ints) -> Ints:
        """Limit the pods that may start a chain of moves to the smallest pods and a random sample.

        The limit makes it affordable to examine every pair.
        """
        if len(alone) <= _LINKS:
            return alone
        half = _LINKS // 2
        alone = alone[np.argsort(self._state.size[self._pods[alone]], kind="stable")]
        return np.concatenate([alone[:half], self._random.choice(alone[half:], half, replace=False)])

    def _replaceable(self, head: Ints, spare: Ints) -> Ints:
        """Return the positions of the pods that could be displaced as the second move of a chain.

        Such a pod must fit on another node, or in the room left on the node of the chain's first pod.
        """
        requests = self._tables.requests
        goes = self._movable | (requests[self._pods] <= spare.max(axis=0, initial=0)).all(axis=1)
        return np.flatnonzero(goes & (self._room >= requests[head].min(axis=0, initial=_ALL)).all(axis=1))

    def _links(self, head: Ints, at: Ints) -> Bools:
        """Return a matrix of which pod in `head` (row) could displace which pod at the positions `at` (column)."""
        tables = self._tables
        where = self._state.where
        tail = self._pods[at]
        links = fit_matrix(tables.requests[head], self._room[at])
        links &= tables.masks[tables.mask_of[head]][:, where[tail]]
        links &= where[head][:, None] != where[tail][None, :]
        links &= self._cost[head][:, None] + self._cost[tail][None, :] <= self._most
        return links

    def _comes_in_stead(self, head: Ints, spare: Ints, tail: Ints) -> Bools:
        """Return a matrix of which `tail` pod (column) could take the place of which `head` pod (row).

        The `tail` pod must fit on that node together with the pod being placed.
        """
        tables = self._tables
        fits = fit_matrix(tables.requests[tail], spare)
        fits &= tables.masks[tables.mask_of[tail]][:, self._state.where[head]]
        return fits.T

    def _exchanges(self, head: Ints, tail: Ints, links: Bools) -> Ints:
        """Return the ways to make room by swapping a pod of `head` with a pod of `tail`."""
        head_at, tail_at = self._drawn(links)
        head = head[head_at]
        tail = tail[tail_at]
        where = self._state.where
        return self._rows(where[head], head, where[tail], tail, where[head])

    def _shifts(self, head: Ints, tail: Ints, links: Bools) -> Ints:
        """Return the ways to make room in which a pod of `head` displaces a pod of `tail` to a third node."""
        head_at, tail_at = self._drawn(links)
        head = head[head_at]
        tail = tail[tail_at]
        where = self._state.where
        ends = self._ends.draw(tail, (where[tail], where[head]), self._random)
        return self._rows(where[head], head, where[tail], tail, ends)

    def _drawn(self, links: Bools) -> tuple[Ints, Ints]:
        head_at, tail_at = np.nonzero(links)
        chosen = self._sample(np.arange(len(head_at)))
        return head_at[chosen], tail_at[chosen]

    def _pairs(self) -> Ints:
        """Return the ways to make room by moving two pods of one node to other nodes."""
        where = self._state.where
        requests = self._tables.requests
        pods = self._pods[self._movable & self._ours[where[self._pods]]]
        pods = pods[np.lexsort((self._random.random(len(pods)), where[pods]))]
        nodes = where[pods]
        missing = self._asked - self._state.free[nodes]
        firsts = [pods[:0]]
        seconds = [pods[:0]]
        for step in range(1, _NEIGHBOURS):
            pair_at = np.flatnonzero(nodes[:-step] == nodes[step:])
            if not len(pair_at):
                break
            enough = (requests[pods[pair_at]] + requests[pods[pair_at + step]] >= missing[pair_at]).all(axis=1)
            firsts.append(pods[pair_at[enough]])
            seconds.append(pods[pair_at[enough] + step])
        first = np.concatenate(firsts)
        second = np.concatenate(seconds)
        chosen = self._sample(np.flatnonzero(self._cost[first] + self._cost[second] <= self._most))
        return self._both(first[chosen], second[chosen])

    def _both(self, first: Ints, second: Ints) -> Ints:
        nodes = self._state.where[first]
        first_end = self._ends.draw(first, (nodes,), self._random)
        second_end = self._ends.draw(second, (nodes, first_end), self._random)
        same = self._ends.draw(second, (nodes,), self._random)
        return self._rows(nodes, first, first_end, second, np.where(second_end >= 0, second_end, same))

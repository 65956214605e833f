"""Makes room for a pod by moving one or two other pods to other nodes.

Candidates are computed for all nodes at once; only the most promising few are tried.
"""

from dataclasses import dataclass
from typing import Final

import numpy as np

from descheduler.solver.arrays import NOWHERE, Bools, Ints, PodClasses, covers, fit_matrix
from descheduler.solver.heuristic.state import WorkingPlan

_SINGLES: Final = 256  # single pods examined, cheapest first
_TRIES: Final = 24  # candidates actually tried
_NODES: Final = 64  # nodes searched for pairs, smallest shortfall first
_LINKS: Final = 128  # pods that might make room for the pod in a chain, smallest first
_ENDS: Final = 384  # pods that might end a chain, smallest first
_PLENTY: Final = 2**60
_PODS: Final = 24  # pods per node considered for pairs, smallest first


@dataclass(frozen=True, slots=True)
class Movers:
    """The pods `allowed` to move and the `cost` of moving each, which is 0 if it is already disrupted."""

    allowed: Bools
    cost: Ints


def movers(state: WorkingPlan, pod: int, *, frozen: bool) -> Movers:
    """Return the pods that may be moved to make room for `pod`.

    Any placed pod may be moved. With `frozen`, a pod of a higher tier may only be moved if it is already disrupted.
    """
    tables = state.tables
    cost = np.where(state.where == tables.origin, tables.weight, 0)
    allowed = state.where >= 0
    if frozen:
        allowed &= (tables.tier >= tables.tier[pod]) | (cost == 0)
    allowed[pod] = False
    return Movers(allowed, cost)


def eject_one(state: WorkingPlan, classes: PodClasses, pod: int, candidates: Movers) -> bool:
    """Place a pod by moving one other pod to another node; change nothing on failure."""
    index = _makes_room(state, pod, _cheapest(state, candidates))[:_SINGLES]
    index = index[_fits_elsewhere(state, classes, index)][:_TRIES]
    return any(_swap(state, pod, (int(other),)) for other in index)


def eject_two(state: WorkingPlan, classes: PodClasses, pod: int, candidates: Movers) -> bool:
    """Place a pod by moving two pods of one node to other nodes."""
    near = np.zeros(len(state.free) + 1, dtype=np.bool_)  # the last entry is for `NOWHERE`
    near[state.nearest(pod, state.eligible(pod))[:_NODES]] = True
    index = _cheapest(state, candidates)
    index = index[near[state.where[index]]]
    index = index[_fits_elsewhere(state, classes, index)]
    pairs = _pairs(state, pod, index[np.argsort(state.where[index], kind="stable")], candidates)
    return any(_swap(state, pod, pair) for pair in pairs[:_TRIES])


def eject_chain(state: WorkingPlan, classes: PodClasses, pod: int, candidates: Movers) -> bool:
    """Place a pod by a chain of two moves: it displaces one pod, which displaces another, which moves elsewhere."""
    tables = state.tables
    index = _cheapest(state, candidates)
    first = _makes_room(state, pod, index)[:_LINKS]
    last = index[:_ENDS]
    last = last[_fits_elsewhere(state, classes, last)]
    room = state.free[state.where[last]] + tables.requests[last]
    links = tables.masks[tables.mask_of[first]][:, state.where[last]]
    links &= fit_matrix(tables.requests[first], room)
    links &= state.where[first][:, None] != state.where[last][None, :]
    first_at, last_at = np.nonzero(links)
    cost = candidates.cost[first[first_at]] + candidates.cost[last[last_at]]
    order = np.lexsort((first_at + last_at, cost))[:_TRIES]
    return any(_link(state, pod, int(first[first_at[at]]), int(last[last_at[at]])) for at in order)


def _link(state: WorkingPlan, pod: int, first: int, last: int) -> bool:
    """Move `last` elsewhere, `first` to the node of `last`, and `pod` to the node of `first`."""
    mark = state.mark()
    node = int(state.where[first])
    next_node = int(state.where[last])
    state.move(first, NOWHERE)
    state.move(last, NOWHERE)
    if state.move_if_open(pod, node) and state.move_if_open(first, next_node) and state.settle(last, next_node):
        return state.keep_if_valid(mark)
    state.undo(mark)
    return False


def _cheapest(state: WorkingPlan, candidates: Movers) -> Ints:
    """Return the movable pods, ordered by cost and then size."""
    index = state.by_size[candidates.allowed[state.by_size]]
    return index[np.argsort(candidates.cost[index], kind="stable")]


def _makes_room(state: WorkingPlan, pod: int, index: Ints) -> Ints:
    """Return the pods of `index` whose removal alone lets `pod` fit on a node it may use."""
    tables = state.tables
    ours = state.eligible(pod)
    index = index[ours[state.where[index]]]
    enough: Ints = index[covers(state.free[state.where[index]] + tables.requests[index], tables.requests[pod])]
    return enough


def _fits_elsewhere(state: WorkingPlan, classes: PodClasses, index: Ints) -> Bools:
    """Return which pods fit on a node other than their own, ignoring inter-pod constraints and budgets."""
    tables = state.tables
    kinds, of = np.unique(classes.of[index], return_inverse=True)
    of = of.reshape(-1)
    samples = classes.sample[kinds]
    asked = tables.requests[samples]
    # In a full cluster, few nodes have room for even the smallest of these pods.
    nodes = np.flatnonzero(covers(state.free, asked.min(axis=0, initial=_PLENTY)))
    fits = tables.masks[tables.mask_of[samples]][:, nodes]
    fits &= fit_matrix(asked, state.free[nodes])
    at = np.minimum(np.searchsorted(nodes, state.where[index]), max(len(nodes) - 1, 0))
    here = fits[of, at] & (nodes[at] == state.where[index]) if len(nodes) else np.zeros(len(index), dtype=np.bool_)
    elsewhere: Bools = fits.sum(axis=1)[of] > here
    return elsewhere


def _swap(state: WorkingPlan, pod: int, others: tuple[int, ...]) -> bool:
    """Remove `others` from their node, place the pod there, and find another node for each of them."""
    mark = state.mark()
    node = int(state.where[others[0]])
    for other in others:
        state.move(other, NOWHERE)
    if state.move_if_open(pod, node) and all(state.settle(other, node) for other in reversed(others)):
        return state.keep_if_valid(mark)
    state.undo(mark)
    return False


def _pairs(state: WorkingPlan, pod: int, index: Ints, candidates: Movers) -> list[tuple[int, int]]:
    """Return the pairs of pods on one node whose removal makes room for `pod`, cheapest first.

    `index` lists the candidate pods and must be sorted by node.
    """
    tables = state.tables
    nodes = state.where[index]
    missing = tables.requests[pod] - state.free[nodes]
    rank = np.arange(len(index)) - np.searchsorted(nodes, nodes)
    firsts = []
    seconds = []
    for step in range(1, _PODS):
        first = np.flatnonzero(nodes[:-step] == nodes[step:])
        if not len(first):
            break
        both = tables.requests[index[first]] + tables.requests[index[first + step]]
        first = first[(rank[first] + step < _PODS) & (both >= missing[first]).all(axis=1)]
        firsts.append(first)
        seconds.append(first + step)
    if not firsts:
        return []
    first = np.concatenate(firsts)
    second = np.concatenate(seconds)
    spare = tables.requests[index[first]] + tables.requests[index[second]] - missing[first]
    cost = candidates.cost[index[first]] + candidates.cost[index[second]]
    order = np.lexsort((first, (spare * tables.scale).sum(axis=1), cost))[:_TRIES]
    return list(zip(index[first[order]].tolist(), index[second[order]].tolist(), strict=True))

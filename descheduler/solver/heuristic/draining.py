"""Makes room for a pod by draining a node step by step, moving its pods away or swapping them for smaller ones.

In a full cluster no pod fits elsewhere, but many nodes can absorb the difference between two pods. Each step frees the
most missing room per disruption. See docs/design/optimiser.md, section 5.
"""

from collections.abc import Callable
from dataclasses import dataclass

import numpy as np
import numpy.typing as npt

from descheduler.solver.arrays import NOWHERE, Bools, Ints
from descheduler.solver.heuristic.ejections import Movers
from descheduler.solver.heuristic.moves import fit_matrix
from descheduler.solver.heuristic.state import WorkingPlan

_NODES, _OF_MANY = 16, 8  # nodes tried, smallest shortfall first: in a small cluster, and in a large one
_MANY = 200
_CACHED_STEPS, _CACHED_PODS = 2048, 500  # at most 10 MB of keys
_CHEAP = 1  # a cost that cannot be beaten
_PARTNERS = 128  # nodes whose pods may change places, most free ones first
_STEPS = 8  # most steps per node
_FREE_STEP = 0.25  # nominal cost of a step that adds no disruption
_CLOSING = 10.0  # a step that makes enough room goes before any other
_TIDY = 1e-3  # tie-break in favour of the tightest fit on the other node

Floats = npt.NDArray[np.float64]


@dataclass(frozen=True, slots=True)
class _Steps:
    """Candidate steps: `leaver` moves to `node` and is replaced by `comer`, unless that is `NOWHERE`."""

    leaver: Ints
    comer: Ints
    node: Ints


def _never() -> bool:
    return False


def drain(state: WorkingPlan, pod: int, candidates: Movers, *, price: int, over: Callable[[], bool] = _never) -> bool:
    """Place a pod on the node that is cheapest to drain, adding at most `price` in weighted disruptions."""
    best: tuple[int, list[tuple[int, int]]] | None = None
    if len(state.drain_steps) > _CACHED_STEPS:
        state.drain_steps.clear()
    for node in _nearest(state, pod).tolist():
        if over():
            break
        mark = state.mark()
        cost = _empty(state, pod, node, candidates, most=price if best is None else best[0] - 1)
        if cost is not None:
            best = cost, state.changed(mark)
            state.undo(mark)
            if cost <= _CHEAP:
                break
    if best is None:
        return False
    for moved, _ in best[1]:
        state.move(moved, NOWHERE)
    for moved, place in best[1]:
        state.move(moved, place)
    return True


def _nearest(state: WorkingPlan, pod: int) -> Ints:
    """Return a pod's candidate nodes, smallest shortfall first."""
    tables = state.tables
    nodes: Ints = np.flatnonzero(tables.masks[tables.mask_of[pod]] & ~state.blocked(pod))
    count = _OF_MANY if len(state.free) > _MANY else _NODES
    return nodes[np.argsort(_missing(state, pod, state.free[nodes]), kind="stable")][:count]


def _missing(state: WorkingPlan, pod: int, free: Ints) -> Floats:
    """Return by how much each room is too small for a pod, as a share of the largest node."""
    lacking = np.maximum(state.tables.requests[pod] - free, 0) * state.tables.scale
    return np.asarray(lacking.sum(axis=-1))


def _empty(state: WorkingPlan, pod: int, node: int, candidates: Movers, *, most: int) -> int | None:
    """Make room on a node and place the pod there; return what that costs, None (and nothing changed) if it fails."""
    mark, spent = state.mark(), 0
    for _ in range(_STEPS):
        step = None if state.over() else _cached_best(state, pod, node, candidates, most=most - spent)
        if step is None:
            break
        leaver, comer, place, cost = step
        state.move(leaver, NOWHERE)
        if comer >= 0:
            state.move(comer, NOWHERE)
            state.move(comer, node)
        state.move(leaver, place)
        spent += cost
        if (state.tables.requests[pod] <= state.free[node]).all():
            state.move(pod, node)
            if state.holds(mark):
                return spent
            break
    state.undo(mark)
    return None


def _cached_best(
    state: WorkingPlan, pod: int, node: int, candidates: Movers, *, most: int
) -> tuple[int, int, int, int] | None:
    """Return `_best`, cached in small problems: each round of rising cost repeats the steps of the one before."""
    if len(state.where) > _CACHED_PODS:
        return _best(state, pod, node, candidates, most=most)
    most = min(most, 2 * int(state.tables.weight.max()))  # no step costs more
    key = pod, node, most, state.where.tobytes(), candidates.allowed.tobytes()
    if key not in state.drain_steps:
        state.drain_steps[key] = _best(state, pod, node, candidates, most=most)
    return state.drain_steps[key]


def _best(
    state: WorkingPlan, pod: int, node: int, candidates: Movers, *, most: int
) -> tuple[int, int, int, int] | None:
    """Return the step that makes most room for its cost: leaver, comer, where to, and the cost."""
    steps = _possible(state, node, candidates)
    if not len(steps.leaver):
        return None
    requests, scale = state.tables.requests, state.tables.scale
    given = np.where((steps.comer >= 0)[:, None], requests[steps.comer], 0)
    free = state.free[node] + requests[steps.leaver] - given
    missing = _missing(state, pod, free)
    gain = _missing(state, pod, state.free[node]) - missing
    cost = _cost(state, steps, node)
    useful = (free >= 0).all(axis=1) & (gain > 0) & (cost <= most)
    if not useful.any():
        return None
    unused = ((state.free[steps.node] + given - requests[steps.leaver]) * scale).sum(axis=1)
    value = gain / np.maximum(cost, _FREE_STEP) - _TIDY * unused
    value = np.where(missing <= 0, _CLOSING - cost + value / _CLOSING, value)
    at = int(np.where(useful, value, -np.inf).argmax())
    return int(steps.leaver[at]), int(steps.comer[at]), int(steps.node[at]), int(cost[at])


def _possible(state: WorkingPlan, node: int, candidates: Movers) -> _Steps:
    """Return every single move and every exchange with a pod of a node that has room for the difference."""
    tables, where = state.tables, state.where
    leavers = np.flatnonzero((where == node) & candidates.allowed)
    open_nodes = _partners(state, node)
    comers = np.flatnonzero(open_nodes[where] & (where >= 0) & candidates.allowed)
    empty = np.flatnonzero(open_nodes)
    places = np.concatenate([where[comers], empty])
    who = np.concatenate([comers, np.full(len(empty), NOWHERE)])
    given = np.where((who >= 0)[:, None], tables.requests[who], 0)
    fits = fit_matrix(tables.requests[leavers], state.free[places] + given)
    fits &= ~fit_matrix(tables.requests[leavers], given)  # an exchange for a pod at least as large frees nothing
    fits &= _may_go(state, leavers[:, None], places[None, :])
    fits &= (who < 0) | _may_go(state, who, np.full(len(who), node))
    one, other = np.nonzero(fits)
    return _Steps(leavers[one], who[other], places[other])


def _may_go(state: WorkingPlan, pods: Ints, nodes: Ints) -> Bools:
    tables = state.tables
    allowed: Bools = tables.masks[tables.mask_of[pods], nodes] | (tables.origin[pods] == nodes)
    return allowed


def _partners(state: WorkingPlan, node: int) -> Bools:
    """Return the nodes, without this one, that have most room left."""
    chosen = np.ones(len(state.free), dtype=np.bool_)
    if len(chosen) > _PARTNERS:
        free = (state.free * state.tables.scale).sum(axis=1)
        chosen[np.argsort(-free, kind="stable")[_PARTNERS:]] = False
    chosen[node] = False
    return chosen


def _cost(state: WorkingPlan, steps: _Steps, node: int) -> Ints:
    """Return each step's change in disrupted weight; a pod that returns to its original node is a refund."""
    tables = state.tables
    home, weight = tables.origin, tables.weight
    out = np.where(home[steps.leaver] == node, weight[steps.leaver], 0)
    back = np.where(home[steps.leaver] == steps.node, weight[steps.leaver], 0)
    comes = steps.comer >= 0
    left = np.where(comes & (home[steps.comer] == steps.node), weight[steps.comer], 0)
    came = np.where(comes & (home[steps.comer] == node), weight[steps.comer], 0)
    return np.asarray(out - back + left - came, dtype=np.int64)

"""Makes room for a pod by draining a node step by step, moving its pods away or swapping them for smaller pods.

In a full cluster no node has room for an extra pod, but many can exchange one of their pods for a slightly larger pod.
Each step is chosen to free as much of the needed room as possible per disruption.
"""

from dataclasses import dataclass

import numpy as np

from descheduler.solver.arrays import NOWHERE, Bools, Ints, Reals
from descheduler.solver.heuristic.ejections import Movers
from descheduler.solver.heuristic.state import DrainStep, WorkingPlan

_NODES = 16  # nodes tried in a small cluster, smallest shortfall first
_OF_MANY = 8  # nodes tried in a large cluster
_MANY = 200
# at most 10 MB of keys
_CACHED_STEPS = 2048
_CACHED_PODS = 500
_CHEAP = 1  # a cost that cannot be beaten
_PARTNERS = 128  # nodes considered for a swap, most free room first
_STEPS = 8  # most steps per node
_FREE_STEP = 0.25  # nominal cost of a step that adds no disruption
_CLOSING = 10.0  # bonus that ranks a step that frees enough room above all others
_TIDY = 1e-3  # tie-break in favour of the tightest fit on the other node


@dataclass(frozen=True, slots=True)
class _Steps:
    """Candidate steps for draining a node, as parallel arrays.

    In each step the pod `leaver` moves to `node`, and the pod `comer` takes its place unless it is `NOWHERE`. `freed`
    is the room that the drained node gains, with a row for each resource.
    """

    leaver: Ints
    comer: Ints
    node: Ints
    freed: Ints


def drain(state: WorkingPlan, pod: int, candidates: Movers, *, price: int) -> bool:
    """Place a pod on the node that is cheapest to drain, adding at most `price` in weighted disruptions."""
    best: tuple[int, list[tuple[int, int]]] | None = None
    if len(state.drain_steps) > _CACHED_STEPS:
        state.drain_steps.clear()
    count = _OF_MANY if len(state.free) > _MANY else _NODES
    for node in state.nearest(pod, state.eligible(pod))[:count].tolist():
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


def _share(state: WorkingPlan, amounts: Ints) -> Reals:
    """Return resource amounts as fractions of the largest node's capacity."""
    return np.asarray((amounts * state.tables.scale[:, None]).sum(axis=0))


def _empty(state: WorkingPlan, pod: int, node: int, candidates: Movers, *, most: int) -> int | None:
    """Make room on a node, place the pod there and return the cost. On failure, change nothing and return None."""
    mark = state.mark()
    spent = 0
    for _ in range(_STEPS):
        steps = () if state.over() else _cached_best(state, pod, node, candidates)
        step = next((step for step in steps if step.cost <= most - spent), None)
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


def _cached_best(state: WorkingPlan, pod: int, node: int, candidates: Movers) -> list[DrainStep]:
    """Return the best drain steps, using a cache if the problem is small.

    Caching pays off because each round with a higher cost limit repeats the steps of the previous round.
    """
    if len(state.where) > _CACHED_PODS:
        return _best(state, pod, node, candidates)
    key = state.tables.requests[pod].tobytes(), node, state.where.tobytes(), candidates.allowed.tobytes()
    if key not in state.drain_steps:
        state.drain_steps[key] = _best(state, pod, node, candidates)
    return state.drain_steps[key]


def _best(state: WorkingPlan, pod: int, node: int, candidates: Movers) -> list[DrainStep]:
    """Return the drain step that frees the most room for its cost, then progressively cheaper alternatives."""
    lacking = (state.tables.requests[pod] - state.free[node])[:, None]
    steps = _possible(state, node, candidates, lacking > 0)
    if steps is None:
        return []
    missing = _share(state, np.maximum(lacking - steps.freed, 0))
    gain = _share(state, np.maximum(lacking, 0)) - missing
    useful = (gain > 0) & _may_go(state, steps.leaver, steps.node)
    if not useful.any():
        return []
    useful &= (steps.comer < 0) | _may_go(state, steps.comer, node)
    cost = _cost(state, steps, node)
    unused = _share(state, state.free.T.take(steps.node, axis=1) - steps.freed)
    value = gain / np.maximum(cost, _FREE_STEP) - _TIDY * unused
    value = np.where(missing <= 0, _CLOSING - cost + value / _CLOSING, value)
    best = []
    while useful[at := np.where(useful, value, -np.inf).argmax()]:
        best.append(DrainStep(int(steps.leaver[at]), int(steps.comer[at]), int(steps.node[at]), int(cost[at])))
        useful &= cost < cost[at]
    return best


def _possible(state: WorkingPlan, node: int, candidates: Movers, scarce: Bools) -> _Steps | None:
    """Return the single moves and exchanges that fit on both nodes and free some of a `scarce` resource."""
    where = state.where
    open_nodes = _partners(state, node)
    (leavers,) = ((where == node) & candidates.allowed).nonzero()
    (comers,) = (open_nodes[where] & (where >= 0) & candidates.allowed).nonzero()
    (empty,) = open_nodes.nonzero()
    places = np.concatenate([where[comers], empty])
    who = np.concatenate([comers, np.full(len(empty), NOWHERE)])
    fits = np.ones((len(leavers), len(who)), dtype=np.bool_)
    helps = ~fits
    for asked, free, wanted in zip(state.by_resource, state.free.T, scarce.flat, strict=True):
        difference = asked[leavers][:, None] - asked[who]
        fits &= (difference <= free[places]) & (difference >= -free[node])
        if wanted:
            helps |= difference > 0
    leaver_at, comer_at = (fits & helps).nonzero()
    if not len(leaver_at):
        return None
    leaver = leavers[leaver_at]
    comer = who[comer_at]
    freed = state.by_resource.take(leaver, axis=1) - state.by_resource.take(comer, axis=1)
    return _Steps(leaver, comer, places[comer_at], freed)


def _may_go(state: WorkingPlan, pods: Ints, nodes: Ints | int) -> Bools:
    tables = state.tables
    allowed: Bools = tables.masks[tables.mask_of[pods], nodes] | (tables.origin[pods] == nodes)
    return allowed


def _partners(state: WorkingPlan, node: int) -> Bools:
    """Return a mask of the nodes with the most free room, excluding `node`."""
    chosen = np.ones(len(state.free), dtype=np.bool_)
    if len(chosen) > _PARTNERS:
        free = (state.free * state.tables.scale).sum(axis=1)
        chosen[np.argsort(-free, kind="stable")[_PARTNERS:]] = False
    chosen[node] = False
    return chosen


def _cost(state: WorkingPlan, steps: _Steps, node: int) -> Ints:
    """Return each step's change in disrupted weight. Returning a pod to its original node lowers the weight."""
    tables = state.tables

    def outward(pods: Ints) -> Ints:
        home = tables.origin[pods]
        weight = tables.weight[pods]
        return np.asarray(weight * np.subtract(home == node, home == steps.node, dtype=np.int64))

    return outward(steps.leaver) - outward(steps.comer) * (steps.comer >= 0)

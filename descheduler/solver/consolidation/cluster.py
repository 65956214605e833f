"""A consolidation problem as arrays, with the nodes that no plan can empty left out of the candidates."""

import itertools
from collections import Counter
from dataclasses import dataclass
from typing import Final

import numpy as np

from descheduler.solver.arrays import Bools, Ints, Reals, distinct_rows, tabulate
from descheduler.solver.consolidation.problem import ConsolidationProblem, Margin, Obstacle, ObstacleKind
from descheduler.solver.limits import rank_within

_SCARCITY: Final = 4  # a resource that is 84% as full as the fullest gets half its price
_SEVERAL: Final = -1  # in place of the only node that a pod fits on, if it fits on several
_NONE: Final = -2  # the same, if it fits on none
_WHOLE_PLAN: Final = "the plan"


@dataclass(frozen=True, slots=True, kw_only=True)
class MarginRoom:
    """A margin in whole units, which are those of its resource divided by the denominator of its share.

    `spare` is how much may be used up today. Each pod that enters the nodes `inside` uses its `request`, and each node
    that goes uses its `room`. `partial` says whether pods can also go to other nodes, and `outside` is their room.
    """

    name: str
    inside: Bools
    room: list[int]
    request: list[int]
    spare: int
    partial: bool
    outside: int


class Cluster:
    """The constant part of a search.

    `requests` and `room` have a row for each resource that can run out. Their floats are exact. `requests` has a
    last column of zeros, which `NOWHERE` selects. Pods with the same requests and eligible nodes have the same
    `size_of`. `price` weighs the resources by how scarce they are, so that `bulk` is 1 for an average pod.

    `candidates` are the nodes worth trying, and `obstacles` says why the other nodes with a weight are not.
    """

    def __init__(self, consolidation: ConsolidationProblem) -> None:
        self.consolidation = consolidation
        self.problem = consolidation.problem
        self.tables = tables = tabulate(self.problem)
        self.home = tables.home
        self.nodes = len(tables.room)
        used = _binding_resources(tables.room.T.astype(np.float64), tables.requests.T.astype(np.float64))
        self.requests: Reals = np.pad(tables.requests[:, used].T, ((0, 0), (0, 1))).astype(np.float64, order="C")
        self.room: Reals = tables.room[:, used].T.astype(np.float64, order="C")
        self.free: Reals = self.room - self.load(slice(None))
        self.closed: Bools = np.isin(np.arange(self.nodes), list(consolidation.closed))
        self.most_departures: Ints = np.fromiter(map(consolidation.most_departures, range(self.nodes)), np.int64)
        self.masks: Bools = tables.masks & ~self.closed
        self.receiving: Bools = np.logical_or.reduce(self.masks)
        self.weight: Ints = np.zeros(self.nodes, dtype=np.int64)
        self.weight[list(consolidation.weights)] = list(consolidation.weights.values())
        self.cost: Ints = np.bincount(tables.origin, tables.weight, self.nodes).astype(np.int64)
        self.residents: list[list[int]] = [[] for _ in range(self.nodes)]
        for pod, node in enumerate(self.home):
            self.residents[node].append(pod)
        self.size_of, self.samples = distinct_rows(np.column_stack([tables.requests, tables.mask_of]))
        self._set_prices()
        self._set_budgets()
        self._scaled: dict[tuple[int, int], list[int]] = {}
        self.margins = [self._margin(margin) for margin in consolidation.margins]
        self.movable: Bools = np.append(self._has_destination(), False)
        self.obstacles = {node: found for node in consolidation.weights if (found := self._obstacle(node))}
        self.candidates: Ints = np.array(sorted(consolidation.weights.keys() - self.obstacles.keys()), dtype=np.int64)
        for budget in np.flatnonzero(np.array(self.allowed) <= 0).tolist():
            self.movable[self.members[budget]] = False

    def load(self, pods: Bools | slice) -> Reals:
        """Return what these pods request on each node today."""
        origin = self.tables.origin[pods]
        return np.array([np.bincount(origin, row[:-1][pods], self.nodes) for row in self.requests], dtype=np.float64)

    def can_leave(self, nodes: Bools) -> Bools:
        """Return a mask of the pods that are eligible for a node other than these."""
        found: Bools = np.logical_or.reduce(self.masks[:, ~nodes], axis=1)[self.tables.mask_of]
        return found

    def _set_prices(self) -> None:
        total = np.maximum(self.requests.sum(axis=1), 1)
        full = total / np.maximum(self.room.sum(axis=1), 1)
        full += 1e-12
        scarce = (full / full.max()) ** _SCARCITY
        self.price: Reals = scarce / scarce.sum() * len(self.home) / total
        self.bulk: Reals = self.price @ self.requests
        self.mean_request: Reals = total / np.maximum((self.requests > 0).sum(axis=1), 1)

    def _set_budgets(self) -> None:
        """Keep the budgets that a plan could exceed: their `names`, `members`, what is `allowed`, and each pod's."""
        budgets = [(budget.name, sorted(set(budget.members)), budget.allowed) for budget in self.problem.budgets]
        if self.problem.max_disruptions is not None:
            budgets.append((_WHOLE_PLAN, list(range(len(self.home))), self.problem.max_disruptions))
        budgets = [budget for budget in budgets if budget[2] < len(budget[1])]
        self.names = [name for name, _, _ in budgets]
        self.members = [members for _, members, _ in budgets]
        self.allowed = [max(0, allowed) for _, _, allowed in budgets]
        self.budgets_of: dict[int, list[int]] = {}
        for budget, members in enumerate(self.members):
            for pod in members:
                self.budgets_of.setdefault(pod, []).append(budget)

    def _margin(self, margin: Margin) -> MarginRoom:
        problem = self.problem
        resource = margin.resource
        kept, whole = margin.share.as_integer_ratio()
        inside = np.isin(np.arange(self.nodes), margin.sites)
        counts = inside.tolist()
        room = [
            (whole * site.room[resource] - kept * site.allocatable[resource]) * counted
            for site, counted in zip(problem.sites, counts, strict=True)
        ]
        if (resource, whole) not in self._scaled:
            self._scaled[resource, whole] = [whole * item.requests[resource] for item in problem.items]
        request = self._scaled[resource, whole]
        spare = whole * margin.credit + sum(room)
        spare -= sum(itertools.compress(request, inside[self.tables.origin].tolist()))
        others = np.flatnonzero(self.receiving & ~inside).tolist()
        return MarginRoom(
            name=problem.resources[resource],
            inside=inside,
            room=room,
            request=request,
            spare=max(0, spare),
            partial=bool(others),
            outside=whole * sum(problem.sites[node].room[resource] for node in others),
        )

    def _has_destination(self) -> Bools:
        """Return a mask of the pods that would fit on another eligible node, once that has given up what it may."""
        origin = self.tables.origin
        most = self.most_departures[self.tables.origin]
        rooms = self.free.copy()
        for resource, requests in enumerate(self.requests[:, :-1]):
            largest = rank_within(origin, -requests.astype(np.int64)) < most
            rooms[resource] += np.bincount(origin[largest], requests[largest], self.nodes)
        only = np.full(len(self.samples), _SEVERAL)
        mask_of = self.tables.mask_of[self.samples]
        for mask in np.unique(mask_of).tolist():
            nodes = np.flatnonzero(self.masks[mask])
            sizes = np.flatnonzero(mask_of == mask)
            offered = rooms[:, nodes]
            if len(nodes) > 1:  # two roomy nodes settle most sizes at once
                roomy = np.argsort(-(offered / self.mean_request[:, None]).min(axis=0))[:2]
                sizes = sizes[
                    (self.requests[:, self.samples[sizes]] > offered[:, roomy].min(axis=1)[:, None]).any(axis=0)
                ]
            for size in sizes.tolist():
                if len(fitting := nodes[covers(offered, self.requests[:, self.samples[size]])]) <= 1:
                    only[size] = fitting[0] if len(fitting) else _NONE
        movable: Bools = (only[self.size_of] != _NONE) & (only[self.size_of] != origin)
        return movable

    def _obstacle(self, node: int) -> Obstacle | None:
        pods = self.residents[node]
        if not (movable := self.movable[pods]).all():
            pod = pods[int(movable.argmin())]
            large = self.masks[self.tables.mask_of[pod]] & covers(self.room, self.requests[:, pod])
            return Obstacle(ObstacleKind.NO_ROOM if large.sum() > large[node] else ObstacleKind.NO_DESTINATION, pod)
        return self.exceeded_budget(pods, self.allowed)

    def exceeded_budget(self, pods: list[int], left: list[int]) -> Obstacle | None:
        """Return a budget that moving these pods would exceed, if `left` is what remains of each."""
        if self.budgets_of:
            spent: Counter[int] = Counter()
            for pod in pods:
                for budget in self.budgets_of.get(pod, ()):
                    spent[budget] += 1
                    if spent[budget] > left[budget]:
                        return Obstacle(ObstacleKind.BUDGET, pod, self.names[budget])
        return None


def covers(room: Reals, request: Reals) -> Bools:
    """Return a mask of the columns of `room` that have enough of every resource for a request."""
    enough: Bools = np.logical_and.reduce(room >= request[:, None])
    return enough


def _implied(amounts: Reals, requests: Reals, by: int) -> Reals:
    """Return the most of each resource that any pods can request while they fit into `amounts` of the resource `by`."""
    asking = requests[by] > 0
    ratio = (requests[:, asking] / requests[by, asking]).max(axis=1, initial=0)
    most = np.floor(ratio[:, None] * amounts[by] * (1 + 1e-14))
    implied: Reals = np.where(requests[:, ~asking].any(axis=1, keepdims=True), np.inf, most)
    return implied


def usable_amounts(amounts: Reals, requests: Reals) -> Reals:
    """Return amounts of room without the part that no pods could use, because another resource runs out first."""
    usable: Reals = np.minimum.reduce([amounts, *(_implied(amounts, requests, by) for by in range(len(amounts)))])
    return usable


def _binding_resources(room: Reals, requests: Reals) -> Bools:
    """Return a mask of the resources that can run out on some node before another one does; there is at least one."""
    binding = np.ones(len(room), dtype=np.bool_)
    for by in range(len(room)):
        if binding[by]:
            binding &= (_implied(room, requests, by) > room).any(axis=1)
            binding[by] = True
    return binding

"""Chooses among equally cheap plans: by the pods' preferences and spread, and then by the headroom that is left.

The solver packs tightly, which is what frees the most nodes. Once their number is settled, that only costs headroom.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice
from typing import Final, NamedTuple

import numpy as np

from descheduler.consolidation.problem import PosedConsolidation
from descheduler.solver.arrays import NOWHERE, Bools, Reals
from descheduler.solver.checker.consolidation import check_consolidation
from descheduler.solver.consolidation.cluster import Cluster, covers
from descheduler.solver.consolidation.packing import Packing
from descheduler.solver.consolidation.problem import Consolidation, Move, Obstacle, ObstacleKind
from policies.feasibility.occupancy import Counts, Occupancy
from policies.feasibility.preferences import preference_costs
from policies.values.node_sizes import count_accelerators
from policies.values.resources import CPU, MEMORY

_MOST_MOVES: Final = 300  # the later moves of an answer are found anew before it is their turn
_MOST_TRIED: Final = 100  # moves of all the plans that empty another node instead
_NOTABLE: Final = 0.05  # of a node; for less, noise would change the answer from one search to the next


class _Rated(NamedTuple):
    """A plan, how much worse it meets each kind of preference, and the load of its fullest destination."""

    plan: Consolidation
    costs: tuple[int, ...]
    load: float


def break_ties(posed: PosedConsolidation, found: Consolidation) -> Consolidation:
    """Return a checked plan with the weight and cost of `found`, whose pods go to the nodes that suit them best."""
    if not found.moves:
        return found
    chooser = _DestinationChooser(posed)
    best = chooser.choose(found, same_domains=False) or chooser.choose(found, same_domains=True)
    if best is None:
        return found
    for other in islice(_with_another_node(best.plan, chooser.cluster), _MOST_TRIED // len(found.moves)):
        best = chooser.choose(other, same_domains=False, to_beat=best) or best
    return best.plan


def _with_another_node(plan: Consolidation, cluster: Cluster) -> Iterator[Consolidation]:
    """Yield the plans that empty one equally cheap node in place of another. Their moves have no destinations yet."""
    if any(cluster.home[move.item] != move.serves for move in plan.moves):
        return
    for old in (node for node in plan.nodes if not cluster.closed[node] and cluster.residents[node]):
        equal = (cluster.weight == cluster.weight[old]) & (cluster.cost == cluster.cost[old])
        for new in sorted({*cluster.candidates[equal[cluster.candidates]].tolist()} - {*plan.nodes}):
            nodes = tuple(new if node == old else node for node in plan.nodes)
            moves = tuple(Move(pod, NOWHERE, node) for node in nodes for pod in cluster.residents[node])
            obstacle = plan.obstacles.get(new)
            if obstacle is None or obstacle.kind not in {ObstacleKind.MARGIN, ObstacleKind.MAX_NODES}:
                obstacle = Obstacle(ObstacleKind.NO_ROOM)
            yield replace(plan, nodes=nodes, moves=moves, obstacles={**plan.obstacles, old: obstacle})


class _DestinationChooser:
    """Chooses the destinations of a plan's moves anew, largest pod first. Without measurements, load is requests."""

    def __init__(self, posed: PosedConsolidation) -> None:
        self._posed = posed
        self.cluster = Cluster(posed.problem)
        self._packing = Packing(self.cluster)
        problem = posed.problem.problem
        self._accelerated = posed.layout.rows.where(count_accelerators)
        loads = posed.peaks or [problem.resources.index(name) for name in (CPU, MEMORY)]
        self._use: Reals = np.array([item.requests for item in problem.items], np.float64)[:, loads]
        self._capacity: Reals = np.array([site.allocatable for site in problem.sites], np.float64)[:, loads].clip(1)
        self._used: Reals = self._capacity - np.array([site.room for site in problem.sites], np.float64)[:, loads]
        np.add.at(self._used, self.cluster.home, self._use)

    def choose(self, plan: Consolidation, *, same_domains: bool, to_beat: _Rated | None = None) -> _Rated | None:
        """Return the plan with the best destinations, or None if it is not valid or not better than `to_beat`.

        With `same_domains`, a constrained pod goes to the zone that it was meant for, so the order of moves holds.
        """
        packing = self._packing
        pods = self._posed.layout.pods
        packing.adopt(plan.nodes, {move.item: move.site for move in plan.moves})
        free = [
            move.item for move in plan.moves[:_MOST_MOVES] if move.site == NOWHERE or not packing.departures[move.site]
        ]
        occupancy, used = self._start(plan.moves, free)
        costs: Counts = np.zeros(1, np.int64)
        sites = []
        for item in sorted(free, key=lambda item: -(self._use[item] / self._capacity.mean(axis=0)).max()):
            wishes: Counts = np.array([*preference_costs(pods[item], occupancy)], np.int64)
            loads = ((used + self._use[item]) / self._capacity).max(axis=1)
            site = self._move(item, np.lexsort((loads, self._accelerated, *wishes[::-1])), same_domains=same_domains)
            if site == NOWHERE:
                return None
            occupancy.place(pods[item], occupancy.rows.nodes[site].name)
            used[site] += self._use[item]
            costs = costs + wishes[:, site] - wishes[:, self.cluster.home[item]]
            sites.append(site)
        moves = tuple(move._replace(site=packing.where[move.item]) for move in plan.moves)
        rated = _Rated(replace(plan, moves=moves), tuple(costs.tolist()), (used / self._capacity)[sites].max(initial=0))
        if to_beat is not None and (rated.costs, rated.load + _NOTABLE) >= (to_beat.costs, to_beat.load):
            return None
        return None if check_consolidation(self._posed.problem, plan.nodes, moves) else rated

    def _start(self, moves: Sequence[Move], free: Sequence[int]) -> tuple[Occupancy, Reals]:
        """Return the pods and the use of each node, with only those moves made that keep their destinations."""
        occupancy = self._posed.survey.context.new_occupancy()
        used = self._used.copy()
        pods = self._posed.layout.pods
        for at, (item, site, _) in enumerate(moves):
            if at < _MOST_MOVES:
                occupancy.leave(pods[item])
                if item in free:
                    continue
                occupancy.place(pods[item], occupancy.rows.nodes[site].name)
            used[site] += self._use[item]
        return occupancy, used

    def _move(self, item: int, ranked: Counts, *, same_domains: bool) -> int:
        """Move a pod to the first of these nodes that can take it, and return where it is then."""
        packing = self._packing
        mark = self._packing.mark()
        meant = self._packing.where[item]
        packing.move(item, NOWHERE)
        # Room that other pods make is there only after their moves.
        allowed: Bools = packing.destinations(item) & (packing.departures == 0)
        allowed &= covers(packing.free, self.cluster.requests[:, item])
        if same_domains:
            for tie in packing.ties.of.get(item, ()):
                if (beside := tie.beside(meant)) is not None:
                    allowed &= np.isin(np.arange(len(allowed)), np.arange(len(allowed))[beside])
        packing.move(item, int(ranked[allowed[ranked].argmax()]) if allowed.any() else meant)
        if meant != NOWHERE and not packing.holds(mark):
            packing.undo(mark)
        return packing.where[item]

"""Ranks nodes for a new pod by the overload that it is expected to add, over all additive resources.

Everything that does not depend on the pod is computed at each poll, and for one node when a pod comes or goes. A
request then costs one product of a matrix and a vector per resource.
"""

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import repeat
from typing import Final, TypedDict

import numpy as np
from numpy.typing import NDArray

from policies.model.buoyancy import Buoyancy
from policies.scope import workload_of
from policies.scoring.assumed_load import LoadEstimator, full_capacity, with_load
from policies.scoring.contention import headroom
from policies.scoring.expected_use import expected_use
from policies.scoring.node_scores import HIGHEST_SCORE, Standings, node_scores, score_buoyancy
from policies.scoring.overload import (
    NodeLoads,
    marginal_overload,
    placement_scores,
    present_load,
    risk_model,
    time_over_limit,
)
from policies.scoring.resource_scores import Anchors
from policies.values.pods import Pod
from policies.values.signals import Floats

UNRANKED: Final = -1
_LEAST_SHARE: Final = 0.001  # of a typical node; a pod that is expected to use nothing still prefers a safe node


class ExpectedLoad(TypedDict):
    """A node's expected load of one resource: its peak, and the share of time above `limit`. All are shares."""

    peak: float
    limit: float
    timeOverLimit: float


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class _Resource:
    """One ranked resource. The arrays have a row per node; `index` is the resource's place in `Standings`."""

    index: int
    capacity: Floats
    least_use: float
    load: Floats
    marginal: NDArray[np.float32]


class RiskRanking:
    """The scores that nodes get for a new pod. One thread may call `update` while others read.

    Contention that pods' use does not add up to, such as pressure or an SLO breach, caps a node's score at what it
    would be without ranking.
    """

    def __init__(
        self, standings: Standings, estimator: LoadEstimator, workloads: Sequence[Sequence[str]], buoyancy: Buoyancy
    ) -> None:
        """Rank the nodes of `standings`. `workloads` lists, for each of them, the workload of each of its pods."""
        self.row = standings.row
        self._standings, self._estimator, self._buoyancy = standings, estimator, buoyancy
        self._model = risk_model(buoyancy)
        self._resources = dict(self._ranked_resources())
        ranked = {one.index for one in self._resources.values()}
        self._others = [index for index in range(len(standings.resources)) if index not in ranked]
        # The extra last entry stands for all unknown nodes.
        self._ceilings = np.full(len(standings.nodes) + 1, UNRANKED, np.int8)
        self._fill(slice(len(standings.nodes)), standings.loads, workloads)

    @property
    def usable(self) -> bool:
        """Whether any resource can be ranked, which takes an additive resource with a capacity."""
        return bool(self._resources)

    def update(self, node: str, assumed: Sequence[float], workloads: Sequence[str]) -> None:
        """Recompute one node from its assumed load by resource and the workloads of its pods."""
        row = self.row[node]
        self._fill(slice(row, row + 1), np.array(assumed)[:, None], [workloads])

    def rows_of(self, nodes: Iterable[str]) -> NDArray[np.intp]:
        """Return the rows to pass to `scores` for some node names."""
        return np.fromiter(map(self.row.get, nodes, repeat(-1)), np.intp)

    def scores(self, pod: Pod, rows: NDArray[np.intp]) -> NDArray[np.int8]:
        """Return the pod's score on each of the nodes, or `UNRANKED` for a node that is not fully measured."""
        scores = self._ceilings.take(rows)
        ranked = scores != UNRANKED
        added = sum(one.marginal @ self._use(pod, name) for name, one in self._resources.items())
        scores[ranked] = np.minimum(scores[ranked], placement_scores(np.take(added, rows[ranked])))
        return scores

    def describe(self, node: str, pod: Pod | None = None) -> Mapping[str, ExpectedLoad]:
        """Return a node's expected load by resource, with a new pod on it if one is given."""
        row, found = self.row.get(node, -1), dict[str, ExpectedLoad]()
        for name, one in self._resources.items() if self._ceilings[row] != UNRANKED else ():
            load = one.load[row] + (0.0 if pod is None else self._use(pod, name) / one.capacity[row])
            over = float(time_over_limit(load, self._model))
            found[name] = ExpectedLoad(peak=float(load.max()), limit=self._model.limit, timeOverLimit=over)
        return found

    def _use(self, pod: Pod, resource: str) -> NDArray[np.float32]:
        estimator, workload = self._estimator, workload_of(pod)
        present = np.array(estimator.present(pod, workload, resource))
        use = expected_use(present, estimator.deviation(workload, resource))
        return np.maximum(use, self._resources[resource].least_use, dtype=np.float32)

    def _ranked_resources(self) -> Iterable[tuple[str, _Resource]]:
        estimator, nodes = self._estimator, self._standings.nodes
        for index, name in enumerate(self._standings.resources):
            signal = estimator.signals.resources[name]
            if not signal.additive:
                continue
            anchors = Anchors(signal.zero, signal.full)
            capacity = np.array([full_capacity(estimator.nodes.get(node), name, anchors) for node in nodes])
            if len(known := capacity[capacity > 0]):
                load = np.full((len(nodes), 1 + len(estimator.deviation("", name))), math.nan)
                least, marginal = _LEAST_SHARE * float(np.median(known)), np.zeros(load.shape, np.float32)
                yield name, _Resource(index=index, capacity=capacity, least_use=least, load=load, marginal=marginal)

    def _fill(self, rows: slice, assumed: Floats, workloads: Sequence[Sequence[str]]) -> None:
        standings, newest = self._standings, self._standings.newest
        scores, known = with_load(newest.scores[:, rows], assumed), standings.full[rows]
        for name, one in self._resources.items():
            capacity, pressure = one.capacity[rows], self._estimator.saturation.pressure[one.index, rows, -1]
            present = present_load(scores[one.index], pressure, self._buoyancy) * capacity
            use = expected_use(present, self._estimator.node_deviations(name, workloads))
            nodes = NodeLoads(use=use, capacity=capacity, model=self._model)
            one.load[rows], one.marginal[rows] = nodes.load, marginal_overload(nodes)
            known = known & (capacity > 0)
        rest = score_buoyancy(headroom(scores[self._others]), newest.slack[rows], newest.include)
        ceilings = np.where(np.isnan(rest), HIGHEST_SCORE, node_scores(rest)) * (headroom(scores) > 0)
        self._ceilings[rows] = np.where(known, ceilings, UNRANKED)

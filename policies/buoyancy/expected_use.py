"""Expected use: the present use of a pod or node, followed by what it would be at each moment of the recent past.

A row of expected use is a set of equally likely scenarios. A column means the same moment in every row, so the sum over
a node's pods is high where they peak together. Missing history never counts as zero use: it repeats the present.

This assumes that the next hours resemble the last day, and that replicas vary alike, so it foresees no weekly peak. A
node's history is that of its present pods. The history is kept per replica: for a day after a scale-up, it can expect
too much from replicas that now share the same traffic.
"""

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from itertools import chain, repeat
from typing import Final

import numpy as np

from policies.buoyancy.resource_mix import ResourceMix
from policies.buoyancy.saturation import amount
from policies.values.pods import Pod
from policies.values.signals import Floats

HISTORY_STEP: Final = 300.0  # every moment of the history is a multiple of this many seconds
_RECENT_POINTS: Final = 6
_DAY_STEP: Final = 7200.0
_DAY_POINTS: Final = 12
HISTORY_POINTS: Final = _DAY_POINTS + _RECENT_POINTS
HISTORY_SPAN: Final = _DAY_POINTS * _DAY_STEP + _RECENT_POINTS * HISTORY_STEP  # no moment is older
_NODES_AT_ONCE: Final = 128  # a larger step would keep the extender's requests waiting for the GIL


def history_times(now: float) -> Floats:
    """Return the moments that the history holds at `now`, in Unix seconds and oldest first.

    They sample the last day sparsely and the latest part of it densely. Both lie on one fixed grid, so a process that
    keeps what it has read needs only one new moment per `HISTORY_STEP`.
    """
    recent = (now // HISTORY_STEP - np.arange(_RECENT_POINTS - 1, -1, -1)) * HISTORY_STEP
    day = ((recent[0] - HISTORY_STEP) // _DAY_STEP - np.arange(_DAY_POINTS - 1, -1, -1)) * _DAY_STEP
    return np.concatenate([day, recent])


def deviations(present: Floats, history: Floats) -> Floats:
    """Return by how much each workload's use per replica differed from the present at each moment; 0 where unknown.

    `present` has one value per workload, and `history` one row per workload with a column for each of `history_times`.
    """
    difference = history - present[..., None]
    return np.where(np.isfinite(difference), difference, 0.0)


def expected_use(present: Floats, deviation: Floats) -> Floats:
    """Return the scenarios of each pod or node: its present use in column 0, then that use plus each deviation.

    A pod deviates like its workload, and a node by the sum over its pods. Starting from the measured present keeps
    what no workload explains, such as system daemons or one replica that is busier than the others.
    """
    now = present[..., None]
    return np.concatenate([now, np.maximum(now + deviation, 0.0)], axis=-1)


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class ReplicaUse:
    """The present use per replica of one resource, and its deviations, with a row for each workload in `row`.

    `present` is NaN for a workload without history. The extra last row stands for all unknown workloads.
    """

    row: Mapping[str, int]
    present: Floats
    deviations: Floats

    @staticmethod
    def of(row: Mapping[str, int], present: Floats, history: Floats) -> ReplicaUse:
        """Build the table from each workload's present and past use per replica."""
        deviation = np.zeros((len(row) + 1, HISTORY_POINTS))
        if history.size:
            deviation[:-1] = deviations(present, history)
        known = np.isfinite(history).any(axis=1) & (present >= 0)
        return ReplicaUse(row=row, present=np.append(np.where(known, present, np.nan), np.nan), deviations=deviation)


_NO_HISTORY: Final = ReplicaUse.of({}, np.empty(0), np.empty((0, 0)))


@dataclass(frozen=True, slots=True, kw_only=True)
class ExpectedUse:
    """What the pods of each workload (`namespace/name`) are expected to use, in cores or base units.

    `replicas` holds the workloads with a history, by resource. A pod of any other workload is expected to use its
    request times its entry in `ratios`, which is keyed by workload and resource, or else just its request.
    `residents` lists the workload of each pod by node, if there is a history and the pods were at hand.
    `mixes` tells heavy pods from light ones, by each resource that no pod can request.
    """

    ratios: Mapping[tuple[str, str], float] = field(default_factory=dict)
    replicas: Mapping[str, ReplicaUse] = field(default_factory=dict)
    residents: Mapping[str, Sequence[str]] = field(default_factory=dict)
    mixes: Mapping[str, ResourceMix] = field(default_factory=dict)
    _sums: dict[str, tuple[Sequence[str], Floats]] = field(default_factory=dict, init=False, repr=False, compare=False)

    def present(self, pod: Pod, workload: str, resource: str) -> float:
        """Return the use to assume for a pod that has no measurement of its own."""
        if (table := self.replicas.get(resource)) is not None:
            use = table.present.item(table.row.get(workload, -1))
            if not math.isnan(use):
                return use
        return amount(pod.requests, resource) * self.ratios.get((workload, resource), 1.0)

    def has_history(self, workload: str, resource: str) -> bool:
        table = self.replicas.get(resource, _NO_HISTORY)
        return not math.isnan(table.present.item(table.row.get(workload, -1)))

    def deviation(self, workload: str, resource: str) -> Floats:
        """Return the deviations of one replica of a workload."""
        table = self.replicas.get(resource, _NO_HISTORY)
        return np.asarray(table.deviations[table.row.get(workload, -1)])

    def resident_deviations(self, resource: str, nodes: Sequence[str]) -> Floats:
        """Return `node_deviations` of the named nodes' residents. The result is kept, and must not be changed."""
        known = self._sums.get(resource)
        if known is None or known[0] != nodes:
            sums = self.node_deviations(resource, [self.residents.get(node, ()) for node in nodes])
            known = self._sums[resource] = nodes, sums
        return known[1]

    def node_deviations(self, resource: str, nodes: Sequence[Sequence[str]]) -> Floats:
        """Return a row of deviations for each node, given as the workloads of its pods with one entry per pod."""
        sums = np.zeros((len(nodes), HISTORY_POINTS))
        table = self.replicas.get(resource, _NO_HISTORY)
        for first in range(0, len(nodes) if table.row else 0, _NODES_AT_ONCE):
            some = nodes[first : first + _NODES_AT_ONCE]
            counts = np.fromiter(map(len, some), np.intp, len(some))
            rows = np.fromiter(map(table.row.get, chain.from_iterable(some), repeat(-1)), np.intp)
            filled = np.flatnonzero(counts)
            if len(filled):
                sums[first + filled] = np.add.reduceat(table.deviations[rows], (counts.cumsum() - counts)[filled])
        return sums

"""What a new pod costs on each node in missed objectives, its own and the residents'.

A limit is a step, which a slope at the present load does not see. So each node has a table of its cost by CPU use.

A node is near a service's limit from 6% of the node below it, but never while it is at most 50% busy. These costs
become only scores, so no pod stays Pending for them.
"""

import math
from collections.abc import Sequence
from dataclasses import replace
from itertools import chain, repeat
from typing import Final

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.expected_overload import RiskModel, expected_misses, time_over_limit
from policies.buoyancy.latency_curve import observed_limit
from policies.buoyancy.risk_scores import UNSAFE_TIME, Danger, NodeRisks, time_above
from policies.buoyancy.saturation import Flags
from policies.model.policy import Policy
from policies.values.signals import Floats
from policies.values.tolerances import NO_TOLERANCES, SHARED_UP_TO, Tolerances

_VALID_FOR: Final = 3 * 3600.0  # seconds; outlasts two missed runs of an hourly CronJob
_SHORTLIST: Final = 128  # nodes; weighing every scenario of 5,000 would take 4 ms
_UNLISTED_COST: Final = 1.0  # pods on an overloaded node
_STEP: Final = 0.01
_USES: Final[Floats] = SHARED_UP_TO + _STEP * np.arange(81, dtype=np.float64)  # the columns of the tables


def placement_tolerances(known: Tolerances, policy: Policy, *, now: float) -> Tolerances:
    """Return the tolerances by which new pods are placed: none if the policy does not ask for it, or they are old."""
    if not policy.protects_services or abs(now - known.at) > _VALID_FOR:
        return NO_TOLERANCES
    suspects = {node: until for node, until in known.suspects.items() if until > now}
    if not suspects and all(service.tolerates is None for service in known.services.values()):
        return NO_TOLERANCES
    return replace(known, suspects=suspects)


class ServiceCosts:
    """The cost of each node by its CPU use, in pods on an overloaded node. One thread may `fill` while others read.

    Pods without an objective count too, above the common limit, or sparing one service could overload a whole node.
    The extra last row stands for all unknown nodes.
    """

    def __init__(self, known: Tolerances, nodes: Sequence[str], *, model: RiskModel, scenarios: int) -> None:
        self._known = known
        self._model = model
        limits = {
            name: known.node_limit([name]) for name, service in known.services.items() if service.tolerates is not None
        }
        # Workloads with the same limit are of one kind. Kind 0 has none.
        self._kind_limits = np.array([math.inf, *{round(limit, 2) for limit in limits.values()}])
        kind_of = {limit: kind for kind, limit in enumerate(self._kind_limits.tolist())}
        self._kinds = {name: kind_of[round(limit, 2)] for name, limit in limits.items()}
        uses = _USES[:, None]
        self._kind_costs = expected_misses(uses, self._kind_limits[:, None], model) + time_over_limit(uses, model)
        self._chances = model.weights(scenarios).astype(np.float32)
        count = len(nodes) + 1
        self._suspect: Flags = np.array([*map(known.suspects.__contains__, nodes), False])
        self._limits = np.full(count, math.inf)
        self._load = np.zeros((count, scenarios), np.float32)
        self._usual = np.zeros(count, np.float32)
        self._peak = np.zeros(count, np.float32)
        self._per_core = np.zeros(count, np.float32)
        self._tables = np.zeros((count, len(_USES)), np.float32)
        self._present = np.zeros(count, np.float32)

    def fill(self, rows: slice, workloads: Sequence[Sequence[str]], *, use: Floats, capacity: Floats) -> None:
        """Set some nodes from the workload of each of their pods, and their expected use and capacity in cores."""
        count = len(workloads)
        kinds = len(self._kind_limits)
        cells = np.repeat(kinds * np.arange(count), np.fromiter(map(len, workloads), np.intp, count))
        cells += np.fromiter(map(self._kinds.get, chain.from_iterable(workloads), repeat(0)), np.intp)
        pods = np.bincount(cells, minlength=count * kinds).reshape(count, kinds)
        self._limits[rows] = np.where(pods, self._kind_limits, math.inf).min(axis=1)
        self._tables[rows] = pods @ self._kind_costs
        # Unmeasured nodes are not ranked, but their rows must be valid places in the tables.
        self._load[rows] = np.fmax(use / capacity[:, None], 0.0)
        self._per_core[rows] = np.fmax(1 / capacity, 0.0)
        self._peak[rows] = self._load[rows].max(axis=1)
        self._usual[rows] = (self._load[rows] @ self._chances + self._peak[rows]) / 2
        self._present[rows] = self._cost(np.arange(*rows.indices(len(self._limits))), self._load[rows])

    def risks(self, workload: str, rows: NDArray[np.intp], use: NDArray[np.float32]) -> NodeRisks:
        """Return what a pod of a workload risks on each node, if it uses so many cores in each scenario.

        Only the pod's own objective makes a node unsafe. The objectives of the node's other pods add to its cost.
        """
        highest_load = self._peak.take(rows) + self._per_core.take(rows) * use.max()
        unsafe = self.shuns(workload, rows)
        own_limit = observed_limit(self._known.services.get(workload))
        doubtful = (highest_load > own_limit).nonzero()[0]
        if len(doubtful):
            unsafe[doubtful] |= time_above(self.load(rows[doubtful], use), own_limit, self._chances) >= UNSAFE_TIME

        risky_load = np.maximum(self.limits(workload, rows) - 2 * self._model.error, SHARED_UP_TO)
        near_limit = (unsafe | (highest_load > risky_load)).nonzero()[0]
        cost = np.zeros(len(rows))
        if len(near_limit):
            cost[near_limit] = self._shortlisted_costs(workload, rows[near_limit], use)
        return NodeRisks(cost=cost, danger=Danger.MISSED_OBJECTIVE.where(unsafe))

    def _shortlisted_costs(self, workload: str, rows: NDArray[np.intp], use: NDArray[np.float32]) -> Floats:
        """Return `added` for the most promising nodes. The others count as harmful, and no better than any of those."""
        if len(rows) <= _SHORTLIST:
            return self.added(workload, rows, use).astype(np.float64)
        shortlist = self.rough_excess(workload, rows, use).argpartition(_SHORTLIST)[:_SHORTLIST]
        listed_costs = self.added(workload, rows[shortlist], use)
        cost = np.full(len(rows), max(float(listed_costs.max()), _UNLISTED_COST))
        cost[shortlist] = listed_costs
        return cost

    def load(self, rows: NDArray[np.intp], use: NDArray[np.float32]) -> NDArray[np.float32]:
        """Return the nodes' expected CPU use, as shares, with so many more cores in each scenario."""
        load: NDArray[np.float32] = self._load.take(rows, axis=0)
        load += self._per_core.take(rows)[:, None] * use
        return load

    def added(self, workload: str, rows: NDArray[np.intp], use: NDArray[np.float32]) -> NDArray[np.float32]:
        """Return the cost that a pod of a workload adds to each node, if it uses so many cores in each scenario."""
        load = self.load(rows, use)
        added: NDArray[np.float32] = self._cost(rows, load) - self._present.take(rows)
        if math.isfinite(limit := self._known.own_limit(workload)):
            added += expected_misses(load.astype(np.float64), limit, self._model)
        if self._known.suspects:
            added[self.shuns(workload, rows)] += expected_misses(np.ones(1), 0.0, self._model)
        return added

    def rough_excess(self, workload: str, rows: NDArray[np.intp], use: NDArray[np.float32]) -> Floats:
        """Return how far a pod takes each node over its lowest limit, from a load between its mean and its peak."""
        load = self._usual.take(rows) + self._per_core.take(rows) * use.mean()
        return np.asarray(
            load - np.minimum(self.limits(workload, rows), self._model.limit) + self.shuns(workload, rows)
        )

    def limits(self, workload: str, rows: NDArray[np.intp]) -> Floats:
        """Return the CPU use that both a new pod of a workload and each node's residents tolerate."""
        return np.asarray(np.minimum(self._limits.take(rows), self._known.own_limit(workload)))

    def shuns(self, workload: str, rows: NDArray[np.intp]) -> Flags:
        """Return which of the nodes a workload avoids, because it has an objective and they are suspect."""
        return self._suspect.take(rows) if self._known.avoids_suspects(workload) else np.zeros(len(rows), np.bool_)

    def _cost(self, rows: NDArray[np.intp], load: NDArray[np.float32]) -> NDArray[np.float32]:
        at = ((load - SHARED_UP_TO) / _STEP).clip(0, len(_USES) - 2)
        whole = np.floor(at)
        cells = whole.astype(np.intp) + rows[:, None] * len(_USES)
        low = self._tables.take(cells)
        high = self._tables.take(cells + 1)
        return np.asarray((low + (at - whole) * (high - low)) @ self._chances, np.float32)

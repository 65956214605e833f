"""Finds the Deployments with skewed replicas, and the nodes that lack them.

A Deployment is piled up if it is concentrated on one node or in one zone, or if a returned node lacks its pods.
Kubernetes keeps no time for an uncordoning, so a returned node is known by how empty it is and how new its pods are.

An evening begins once two pods are beyond an even share, and a returned node has less than half of its share. A slight
imbalance therefore stays. It goes on until that node has its share, so that the next small imbalance does not start it
again.
"""

import math
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Final
from zlib import crc32

import numpy as np

from policies.eviction.context import EvictionContext
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Counts, Mask, Occupancy
from policies.feasibility.preferences import allowed_nodes, zone_numbers
from policies.rules.balance.concentration import concentrated_controllers, is_in_one_zone, is_on_one_node
from policies.rules.balance.replica_counts import HEAP, came_at, count_heaps
from policies.values.cluster import Workload
from policies.values.evictions import EvictionRecord
from policies.values.pods import Pod
from policies.values.records import may_count
from policies.values.resources import CPU, MEMORY, PODS
from policies.values.signals import Floats
from policies.values.workload_kinds import traits_of

# All arbitrary.
_GROSS_PILE: Final = 10  # pods more than on another node, which count even if that has many other pods
_LEAST_SURPLUS: Final = 2  # pods beyond an even share, over all nodes
_GOES_ON_FOR: Final = 1200.0  # seconds after the last move; twice the window of the limits
_TURN: Final = 600.0  # seconds


def recent_evenings(context: EvictionContext) -> list[EvictionRecord]:
    """Return the moves of the evenings that are still going on."""
    recent = context.view.records.after(context.now - _GOES_ON_FOR, among=may_count)
    return [record for record in recent if record.evens_out and context.counts(record)]


def maybe_piled(
    context: EvictionContext, occupancy: Occupancy, *, serves: Callable[[str], bool]
) -> Iterator[tuple[Workload, Pod]]:
    """Yield the workloads that deserve a closer look, with a pod from their largest heap.

    The order changes at each turn. Until then it holds whatever other heaps do, so that the first outlast their wait.
    """
    cluster = context.cluster
    counts = count_heaps(context.cluster)
    if not counts.heaps:
        return
    residents = _residents(context, occupancy)
    largest = dict[str, tuple[int, int, str]]()
    fewest = int(residents.min(initial=len(cluster.pods)))
    for (node, controller), count in counts.heaps.items():
        if 2 * fewest <= (neighbours := len(counts.arrivals[node])) or count >= _GROSS_PILE:
            heap = count, neighbours, node
            largest[controller] = max(heap, largest.get(controller, heap))
    pools: dict[int, tuple[int, int]] = {}
    fullest = {controller: node for controller, (_, _, node) in largest.items()}
    for controller, workload, pod in _by_turn(fullest, context, serves):
        count, neighbours, _ = largest[controller]
        allowed = allowed_nodes(pod, occupancy)  # the occupancy keeps it, so no other can get its id
        if id(allowed) not in pools:
            pools[id(allowed)] = int(allowed.sum()), int(residents[allowed].min(initial=len(cluster.pods)))
        nodes, fewest = pools[id(allowed)]
        if (count >= _GROSS_PILE or 2 * fewest <= neighbours) and (count - 1) * nodes >= (workload.wanted or math.inf):
            yield workload, pod


def maybe_concentrated(
    context: EvictionContext, occupancy: Occupancy, *, serves: Callable[[str], bool]
) -> Iterator[tuple[Workload, Pod]]:
    """Yield the workloads that are concentrated although they may use another node or zone, in the same order."""
    nodes_of = count_heaps(context.cluster).nodes_of
    pools: dict[int, tuple[int, int]] = {}
    for controller, workload, pod in _by_turn(concentrated_controllers(context.cluster), context, serves):
        allowed = allowed_nodes(pod, occupancy)  # the occupancy keeps it, so no other can get its id
        if id(allowed) not in pools:
            pools[id(allowed)] = int(allowed.sum()), _count_zones(allowed, occupancy)
        nodes, zones = pools[id(allowed)]
        if zones > 1 or (nodes > 1 and is_on_one_node(nodes_of[controller].values())):
            yield workload, pod


def _by_turn(
    nodes: Mapping[str, str], context: EvictionContext, serves: Callable[[str], bool]
) -> Iterator[tuple[str, Workload, Pod]]:
    """Given a node by controller's UID, yield each controller that can surge, with its workload and a pod there."""
    cluster = context.cluster
    turn = int(context.now // max(_TURN, 2 * context.policy.eviction.misplaced_wait))
    for controller in sorted(nodes, key=lambda uid: crc32(uid.encode(), turn)):
        pod = next(pod for pod in context.view.pods_on[nodes[controller]] if pod.owner and pod.owner.uid == controller)
        ref = cluster.workload_of.get(pod.uid) if serves(pod.namespace) else None
        if ref is not None and traits_of(ref).surges and ref in cluster.workloads:
            yield controller, cluster.workloads[ref], pod


def _count_zones(nodes: Mask, occupancy: Occupancy) -> int:
    zones = zone_numbers(occupancy)[nodes]
    return len(np.unique(zones[zones > 0]))


def _residents(context: EvictionContext, occupancy: Occupancy) -> Counts:
    """Count each node's pods besides its own. A node that is being filled is still empty to the next workload."""

    def count() -> Counts:
        arrivals = count_heaps(context.cluster).arrivals
        rows = occupancy.rows
        counts = np.array([len(arrivals.get(node, ())) for node in rows.row], np.int64)
        return np.where(rows.named(_targets(recent_evenings(context))), 0, counts)

    return context.view.memo((_residents, context.observing), count)


def _fullness(occupancy: Occupancy, *, adding: Pod | None = None) -> Floats:
    """Return each node's requested share of CPU, memory or places for pods, whichever is highest."""
    shares = []
    for name in (CPU, MEMORY, PODS):
        size = occupancy.allocatable(name)
        used = size - occupancy.free(name) + (adding.requests[name] if adding else 0)
        shares.append(np.where(size > 0, used / np.maximum(size, 1), 0.0))
    return np.asarray(np.max(shares, axis=0))


def _in_service_since(occupancy: Occupancy) -> Floats:
    """Return when each node got its oldest pod or became Ready, whichever is later; infinity for an empty one."""
    arrivals = count_heaps(occupancy.cluster).arrivals
    rows = occupancy.rows
    oldest = [arrivals[node][0] if node in arrivals else math.inf for node in rows.row]
    return np.asarray(np.maximum(oldest, [node.ready_since or 0.0 for node in rows.nodes]))


def _targets(records: Sequence[EvictionRecord]) -> set[str]:
    return {record.verification.node or record.destination or "" for record in records}


class ReplicaSkew:
    """How a workload's pods lie once the moves that are chosen, observed or in flight have ended.

    `pod` is any of them. `staying` are those that do not move, by node, and `counts` also has the replacements.
    """

    def __init__(self, workload: Workload, pod: Pod, *, context: EvictionContext, occupancy: Occupancy) -> None:
        self.workload = workload
        self.pod = pod
        self._context = context
        self._occupancy = occupancy
        rows = occupancy.rows.row
        leaving = self._leaving()
        self.staying: dict[str, list[Pod]] = {}
        self.counts = np.zeros(len(rows), np.int64)
        for sibling in context.view.pods_in(workload.ref):
            stays = not (sibling.terminating or sibling.detached or sibling.uid in leaving)
            if stays and sibling.node and sibling.node in rows:
                self.staying.setdefault(sibling.node, []).append(sibling)
        self.counts[[rows[node] for node in self.staying]] = [*map(len, self.staying.values())]
        # A replacement may be bound before its record says so, and must not count twice.
        missing = max(0, (workload.wanted or 0) - int(self.counts.sum()))
        for node in [*leaving.values()][::-1][:missing]:
            if node in rows:
                self.counts[rows[node]] += 1
        self.allowed = allowed_nodes(pod, occupancy) & (self._sizes >= 1)
        self.total = int(self.counts.sum())
        self.share = math.ceil(self.total / max(1, int(self.allowed.sum())))

    def _leaving(self) -> Mapping[str, str]:
        """Return the destination of each moving pod by its UID, with those that have surely arrived first."""
        context = self._context
        ref = self.workload.ref
        records = (record for record in context.view.workload_records(ref) if record.pod_uid in context.cluster.pods)
        counted = sorted(filter(context.counts, records), key=lambda record: record.verification.node is None)
        chosen = {victim.candidate.pod.uid: victim.destination or "" for victim in context.chosen.of_workload(ref)}
        return {record.pod_uid: record.destination or "" for record in counted} | chosen

    @cached_property
    def _sizes(self) -> Floats:
        """How many such pods each node would hold if it were empty. Without requests, its CPU stands for that."""
        requests = self.pod.requests.without(self._occupancy.ignored).amounts
        asked = {name: amount for name, amount in requests.items() if amount and name != PODS} or {CPU: 1}
        return np.asarray(np.min([self._occupancy.allocatable(name) / asked[name] for name in asked], axis=0))

    def count_on(self, node: str) -> int:
        return int(self.counts[self._occupancy.rows.row[node]])

    def count_in_zone(self, node: str) -> int:
        return int(self._in_zone[self._occupancy.rows.row[node]])

    def surplus_on(self, node: str) -> int:
        """Return how many of a node's pods should leave: those beyond an even share, or one of a crowded zone."""
        count = self.count_on(node)
        if count > self.share:
            return count - self.share
        return int(self.is_concentrated and self._evens_zones(self._occupancy.rows.row[node]).any())

    @cached_property
    def is_concentrated(self) -> bool:
        """Whether one node or zone has nearly all pods, or had them when the present evening began."""
        if self._lacks_nodes:
            return True
        by_zone = np.bincount(zone_numbers(self._occupancy), self.counts).astype(np.int64)
        return is_in_one_zone(by_zone.tolist()) and _count_zones(self.allowed, self._occupancy) > 1

    @cached_property
    def _lacks_nodes(self) -> bool:
        """Whether one node has nearly all pods, or an evening for redundancy has begun, which goes on until it is even.

        Being in one zone is not enough: its owner may want that, and its nodes may then differ as any others do.
        """
        context = self._context
        own = (record for record in recent_evenings(context) if record.workload == self.workload.ref)
        chosen = (victim.candidate for victim in context.chosen.of_workload(self.workload.ref))
        if any(record.adds_redundancy for record in own) or any(candidate.adds_redundancy for candidate in chosen):
            return True
        return is_on_one_node(self.counts[self.counts > 0].tolist())

    @cached_property
    def _in_zone(self) -> Counts:
        zones = zone_numbers(self._occupancy)
        return np.bincount(zones, self.counts).astype(np.int64)[zones]

    @cached_property
    def lacking(self) -> Mask:
        """The nodes that may be short of pods.

        For a concentrated workload that is any node. Otherwise a node must have less than half of its share, or an
        evening must have begun to fill it.
        """
        return self.allowed if self.is_concentrated else self._starved | self._begun

    @cached_property
    def _starved(self) -> Mask:
        if not self.allowed.any() or np.maximum(self.counts - self.share, 0).sum() < _LEAST_SURPLUS:
            return np.zeros_like(self.allowed)
        part = np.minimum(self._sizes / self._sizes[self.allowed].sum(), 1 / self.allowed.sum())
        return np.asarray(self.allowed & (2 * self.counts < part * self.total - 1e-9))

    @cached_property
    def _begun(self) -> Mask:
        own = [record for record in recent_evenings(self._context) if record.workload == self.workload.ref]
        return self.allowed & self._occupancy.rows.named(_targets(own).union(*(record.alternatives for record in own)))

    @cached_property
    def _shares(self) -> tuple[Floats, Floats]:
        return _fullness(self._occupancy), _fullness(self._occupancy, adding=self.pod)

    def away_while_piling(self, source: str) -> Mask:
        """Return the nodes that show no sign of service from before a node had more than its share.

        The others were there to be chosen, and the scheduler has decided against them.
        """
        times = sorted(map(came_at, self.staying.get(source, ())))
        since = self._occupancy.view.memo(_in_service_since, lambda: _in_service_since(self._occupancy))
        piled_at = max(times[: self.share + 1], default=0.0)
        # A burst is bound within one second.
        return np.where(self.counts > 0, since > piled_at, since >= piled_at)

    @cached_property
    def _passed_over(self) -> Mask:
        """The nodes that are far behind most others, as one is that was cordoned but not drained."""
        usual = np.median(self.counts[self.allowed]) if self.allowed.any() else 0
        return np.asarray((usual - self.counts >= _GROSS_PILE) & (4 * self.counts < usual))

    def no_evener(self, source: str) -> Iterator[RejectedNodes]:
        """Yield the nodes to which a move from `source` is not worth making.

        A move evens out the zones or the nodes, and makes neither less even, so none is ever reversed.
        """
        row = self._occupancy.rows.row[source]
        evens_nodes = (self.counts[row] - self.counts > 1) & self._large_enough(row)
        # Redundancy is worth a node that was there all along, and that is fuller than the source.
        for_redundancy = self.allowed & evens_nodes & self._lacks_nodes
        if self.is_concentrated:
            for_redundancy |= self._evens_zones(row)
        short = evens_nodes & self._short_beside(source)
        yield RejectedNodes("with enough of the workload's pods", ~(for_redundancy | short))
        fullness, with_pod = self._shares
        fuller = with_pod > fullness[row] + 1e-9
        yield RejectedNodes("that would be fuller than the pod's node", fuller & ~for_redundancy)
        zones = zone_numbers(self._occupancy)
        as_full = (zones != zones[row]) & (self._in_zone >= self._in_zone[row])
        yield RejectedNodes("in a zone with as many of its pods", as_full)

    def _short_beside(self, source: str) -> Mask:
        """Return the nodes that lack pods because they were away, and those that an evening has begun to fill."""
        context = self._context
        fewer = self.count_on(source) - self.counts
        empty = 2 * _residents(context, self._occupancy) <= len(count_heaps(context.cluster).arrivals.get(source, ()))
        returned = self.away_while_piling(source) & (fewer >= np.where(empty, HEAP, _GROSS_PILE))
        return np.asarray(self._begun | (self._starved & (returned | self._passed_over)))

    def _large_enough(self, source: int) -> Mask:
        """Return the nodes whose pods would be a smaller part of their size than those of the row `source` are now."""
        by_size = (self.counts + 0.5) * self._sizes[source] < (self.counts[source] - 0.5) * self._sizes
        # A first pod adds redundancy, however small its node is.
        return np.asarray(by_size | ((self.counts == 0) & self.is_concentrated))

    def zone_of(self, source: str) -> Mask:
        """Return the nodes of a node's zone."""
        zones = zone_numbers(self._occupancy)
        return np.asarray(zones == zones[self._occupancy.rows.row[source]])

    def in_emptier_zones(self, source: str) -> Mask:
        """Return the nodes to which a move from `source` evens out the zones."""
        return self._evens_zones(self._occupancy.rows.row[source])

    def _evens_zones(self, source: int) -> Mask:
        """Return the nodes to which a move from the row `source` evens out the zones without crowding a node."""
        has_zone = zone_numbers(self._occupancy) > 0
        emptier_zone = has_zone & has_zone[source] & (self._in_zone[source] - self._in_zone > 1)
        return np.asarray(
            self.allowed & emptier_zone & (self.counts < self.counts[source]) & self._large_enough(source)
        )

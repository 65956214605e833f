"""The items of a placement problem: what they request, and the capacity for them.

A pod that cannot leave its node is not an item. It is a constant that reduces the node's capacity, which saves the
solver a constraint.
"""

import itertools
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Final, NamedTuple

import numpy as np

from descheduler.plans.problem.partition import PodPartition
from descheduler.solver.problem import Domains, Gang
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import ClusterForecast, without_moves
from policies.feasibility.attachments import UNLIMITED, attachments, attachments_unused_by, node_attach_limits
from policies.feasibility.occupancy import Mask, NodeRows, Occupancy, PodIndex
from policies.plans.node_bound_pods import granted
from policies.plans.trimming import GangNeed, gang_needs
from policies.values.cluster import Cluster
from policies.values.evictions import Refusal
from policies.values.grouping import grouped
from policies.values.index import ClusterIndex
from policies.values.indexer import as_indexer, changed_keys
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY, Resources, total

GANG: Final = "gang"
"""Too few pods of the Pending pod's group can be placed, or the group's needs are unknown, as with a PodGroup that has
a topology.

What to do: Add nodes for the whole group.
"""

_ALWAYS: Final = (CPU, MEMORY)


@dataclass(frozen=True, kw_only=True)
class ProblemLayout:
    """The numbered pods (items) and nodes (sites) of a solver problem.

    `pods` lists movable pods, then relief victims, then pending pods. A running pod appears with the labels and
    constraints of its replacement, but with its current requests. `arriving` maps its UID to the replacement's
    requests, if the replacement is larger.
    """

    context: EvictionContext
    partition: PodPartition
    pods: tuple[Pod, ...]
    arriving: Mapping[str, Resources] = field(default_factory=dict)

    @staticmethod
    def of(context: EvictionContext, partition: PodPartition) -> ProblemLayout:
        """Return the layout of all pods that may be placed or moved."""
        replacements = context.replacements
        pods = []
        arriving = {}
        for pod in (*partition.movable, *partition.leaving, *partition.pending):
            coming = replacements.of(pod) if pod.uid in context.cluster.pods else pod  # else a placeholder
            held = granted(pod) if pod.node in partition.resizing else pod.requests
            if coming.requests is not held and coming.requests != held:
                arriving[pod.uid] = coming.requests
                coming = replace(coming, requests=held)
            pods.append(coming)
        return ProblemLayout(context=context, partition=partition, pods=tuple(pods), arriving=arriving)

    def requests_on_arrival(self, pod: Pod) -> Resources:
        """Return what an item will request on the node that it is moved to."""
        return self.arriving.get(pod.uid, pod.requests)

    def without(self, left_out: Iterable[str]) -> ProblemLayout:
        """Return the layout without the pending pods that have these UIDs."""
        gone = set(left_out)
        return replace(self, pods=tuple(pod for pod in self.pods if pod.uid not in gone))

    @property
    def cluster(self) -> Cluster:
        return self.context.cluster

    @cached_property
    def occupancy(self) -> Occupancy:
        """The nodes' current occupancy, including the pods that the plan may move."""
        return self.context.new_occupancy()

    @cached_property
    def forecast(self) -> ClusterForecast:
        """What the verdict knows of the nodes."""
        return without_moves(self.context, self.occupancy)

    @cached_property
    def ground(self) -> Occupancy:
        """The nodes' occupancy without the pods that the plan may move."""
        standing = {pod.uid: pod for pod in self.partition.standing}
        if self.partition.shortlist:  # few pods differ, so the snapshot's indexes are taken over
            pods = as_indexer(self.cluster.pods)
            changed = {uid: standing[uid] for uid in changed_keys(standing, pods)}
            standing = pods.updated({**dict.fromkeys(sorted(pods.keys() - standing.keys())), **changed})
        left = attachments_unused_by(self.cluster, self.pods)
        return Occupancy(ClusterIndex(replace(self.cluster, pods=standing, volume_attachments=left), ()))

    @property
    def rows(self) -> NodeRows:
        """The nodes in the order of the problem's sites."""
        return self.occupancy.rows

    @cached_property
    def must_leave(self) -> frozenset[str]:
        """The UIDs of the pods that must leave to relieve their nodes."""
        return frozenset(pod.uid for pod in self.partition.leaving)

    @cached_property
    def crowd(self) -> PodIndex:
        """An index of the items, for matching affinity terms."""
        growth = {uid for uid, pod in self.partition.tied.items() if pod.node}
        return PodIndex(self.cluster, tuple(pod for pod in self.pods if pod.uid not in growth) if growth else self.pods)

    @cached_property
    def number(self) -> Mapping[str, int]:
        """The number of each item, by UID."""
        return {pod.uid: at for at, pod in enumerate(self.pods)}

    def numbers(self, pods: Iterable[Pod]) -> tuple[int, ...]:
        return tuple(sorted(self.number[pod.uid] for pod in pods))

    def domains(self, key: str) -> Domains:
        """Return each site's domain under a topology key; all constraints on that key share the result."""
        if key not in self._domains:
            self._domains[key] = tuple(self.rows.codes(key).tolist())
        return self._domains[key]

    @cached_property
    def _domains(self) -> dict[str, Domains]:
        return {}

    def row_of(self, pod: Pod) -> int | None:
        """Return the site that an item runs on, or None if it is pending."""
        return None if pod.node is None else self.rows.row[pod.node]


def gangs(layout: ProblemLayout) -> tuple[Gang, ...]:
    """Return the gangs that need more than one pod placed. Other gangs do not constrain the problem."""
    return tuple(
        Gang(name=str(need.group), members=layout.numbers(need.waiting), least=need.least)
        for need in _needs(layout)
        if need.least is not None and need.least > 1
    )


def incomplete_gangs(layout: ProblemLayout) -> Mapping[str, Refusal]:
    """Return a refusal, by UID, for each pending pod whose gang cannot start.

    Leaving out a pod that is in two gangs may keep the second gang from starting too.
    """
    found: dict[str, Refusal] = {}
    while True:
        more = {
            pod.uid: Refusal(GANG, f"{pod}: {need.why_not}")
            for need in _needs(layout.without(found))
            if need.why_not is not None
            for pod in need.waiting
        }
        if not more:
            return found
        found |= more


def _needs(layout: ProblemLayout) -> tuple[GangNeed, ...]:
    return gang_needs((pod for pod in layout.pods if pod.node is None), layout.cluster)


class ResourceRow(NamedTuple):
    """One resource: each item's usage, and each site's capacity and free room, in Kubernetes' integer units."""

    resource: str
    uses: Sequence[int]
    capacity: Sequence[int]
    room: Sequence[int]


@dataclass(frozen=True, slots=True, kw_only=True)
class Amounts:
    """The requests of each pod and the capacity of each node, as integers in the order of `resources`.

    `room` is the capacity that remains after subtracting the pods that cannot move.
    """

    resources: tuple[str, ...]
    requests: tuple[tuple[int, ...], ...]
    allocatable: tuple[tuple[int, ...], ...]
    room: tuple[tuple[int, ...], ...]

    @staticmethod
    def of(rows: Sequence[ResourceRow], layout: ProblemLayout) -> Amounts:
        sites = range(len(layout.rows.nodes))
        return Amounts(
            resources=tuple(row.resource for row in rows),
            requests=tuple(tuple(row.uses[at] for row in rows) for at in range(len(layout.pods))),
            allocatable=tuple(tuple(row.capacity[site] for row in rows) for site in sites),
            room=tuple(tuple(row.room[site] for row in rows) for site in sites),
        )

    def plus(self, other: Amounts) -> Amounts:
        return Amounts(
            resources=self.resources + other.resources,
            requests=tuple(a + b for a, b in zip(self.requests, other.requests, strict=True)),
            allocatable=tuple(a + b for a, b in zip(self.allocatable, other.allocatable, strict=True)),
            room=tuple(a + b for a, b in zip(self.room, other.room, strict=True)),
        )


def requested(layout: ProblemLayout) -> Amounts:
    """Return the amounts of CPU, memory and every other resource that an item requests.

    This includes pod slots and extended resources, except those that kube-scheduler ignores.
    """
    names = {name for pod in layout.pods for name, amount in pod.requests.amounts.items() if amount > 0}
    resources = (*_ALWAYS, *sorted(names - set(_ALWAYS) - layout.occupancy.ignored))
    nodes = layout.rows.nodes
    taken = [total(pod.requests for pod in layout.ground.on(node.name)) for node in nodes]
    return Amounts(
        resources=resources,
        requests=tuple(tuple(pod.requests[name] for name in resources) for pod in layout.pods),
        allocatable=tuple(tuple(node.allocatable[name] for name in resources) for node in nodes),
        room=tuple(
            tuple(node.allocatable[name] - used[name] for name in resources)
            for node, used in zip(nodes, taken, strict=True)
        ),
    )


def grown_resources(layout: ProblemLayout) -> list[str]:
    """Return the resources of which some replacement requests more than its running pod."""
    larger = [pod for pod in layout.pods if pod.uid in layout.arriving]
    grown = {name for pod in larger for name in layout.arriving[pod.uid].lacking(pod.requests)}
    return sorted(grown - layout.occupancy.ignored)


def replacement_amounts(layout: ProblemLayout) -> Amounts:
    """Return extra solver resources that account for replacements being larger than their running pods.

    Each resource whose request grows gets one extra resource. In it, every pod counts at its replacement's size, and
    the pod's current node gets the difference as extra room. A pod therefore needs the larger size wherever it goes.
    The ordinary resources from `requested` ensure that it frees only what it holds now.
    """
    names = grown_resources(layout)
    residents = grouped((pod.node, at) for at, pod in enumerate(layout.pods))
    room = []
    for node in layout.rows.nodes:
        items = [layout.pods[at] for at in residents.get(node.name, ())]
        free = node.allocatable - total(pod.requests for pod in (*layout.ground.on(node.name), *items))
        present = total(map(layout.requests_on_arrival, items))
        room.append(tuple(max(0, free[name]) + present[name] for name in names))
    return Amounts(
        resources=tuple(f"{name} of replacements" for name in names),
        requests=tuple(tuple(layout.requests_on_arrival(pod)[name] for name in names) for pod in layout.pods),
        allocatable=tuple(tuple(node.allocatable[name] for name in names) for node in layout.rows.nodes),
        room=tuple(room),
    )


def attachment_amounts(layout: ProblemLayout) -> Amounts:
    """Return the attach slots of each CSI driver that has a limit on some node, as a resource.

    A volume shared by several items counts once for each, which can only overestimate. A node without a limit gets
    enough room for all items.
    """
    needs = [Counter(volume.driver for volume in attachments(pod, layout.cluster)) for pod in layout.pods]
    rows = []
    for driver in sorted({name for need in needs for name in need}):
        most = node_attach_limits(layout.rows.nodes, driver, layout.cluster)
        limited = most < UNLIMITED
        if not limited.any():
            continue
        uses = [need[driver] for need in needs]
        capacity = np.where(limited, most, sum(uses)).tolist()
        room = np.where(limited, layout.ground.attached.left(driver), sum(uses)).tolist()
        rows.append(ResourceRow(f"attachments of {driver}", uses, capacity, room))
    return Amounts.of(rows, layout)


@dataclass(frozen=True, slots=True, kw_only=True)
class ResourceDemand:
    """Resource amounts, adjusted for overcommitted nodes.

    kube-scheduler checks only the resources a pod requests, so a node that lost its devices still takes pods that need
    no device. `amounts` therefore gives such a node enough room for its current pods. `crowded` maps each resource's
    index to these nodes, which accept no further pod that requests it. CPU and memory are not adjusted: nearly all pods
    request them, and usage is computed from what is really left.
    """

    amounts: Amounts
    crowded: Mapping[int, Mask]

    @staticmethod
    def of(layout: ProblemLayout) -> ResourceDemand:
        amounts = requested(layout).plus(attachment_amounts(layout))
        others = [at for at, name in enumerate(amounts.resources) if name not in {CPU, MEMORY}]
        present = _present(amounts, layout)
        room = [list(site) for site in amounts.room]
        crowded: dict[int, list[int]] = {}
        for site, at in itertools.product(range(len(room)), others):
            if room[site][at] < present[site][at]:
                room[site][at] = present[site][at]
                crowded.setdefault(at, []).append(site)
        return ResourceDemand(
            amounts=replace(amounts, room=tuple(map(tuple, room))),
            crowded={at: np.isin(np.arange(len(room)), sites) for at, sites in crowded.items()},
        )

    def closed_to(self, item: int) -> Iterator[Mask]:
        """For each resource that the pod requests, yield a mask of the nodes where it is overcommitted."""
        return (sites for at, sites in self.crowded.items() if self.amounts.requests[item][at] > 0)


def _present(amounts: Amounts, layout: ProblemLayout) -> list[list[int]]:
    """Return the total requests of the items currently on each site."""
    present = [[0] * len(amounts.resources) for _ in layout.rows.nodes]
    for pod, requests in zip(layout.pods, amounts.requests, strict=True):
        if pod.node is not None:
            taken = present[layout.rows.row[pod.node]]
            for at, amount in enumerate(requests):
                taken[at] += amount
    return present

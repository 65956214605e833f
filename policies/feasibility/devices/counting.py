"""Adds DRA devices to the requests of pods and to the allocatable resources of nodes.

A pod that cannot be counted gets a `device_problem` instead, and the devices that it holds are taken off its node.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import lru_cache
from operator import is_
from typing import Final

from policies.feasibility.devices.demand import DeviceDemand, read_demand
from policies.feasibility.devices.selectors import UncountableError
from policies.feasibility.devices.supply import DeviceOffer, DeviceSupply
from policies.feasibility.node_filters import matches_node_affinity
from policies.values.cluster import Cluster, Node
from policies.values.devices import DeviceObjects, ResourceClaim, Selection
from policies.values.indexer import Indexer, changed_keys, derive, select
from policies.values.pods import Constraints, Pod
from policies.values.resources import Resources

_RELEASED_WITHIN: Final = 60.0  # seconds after a claim's deletion; arbitrary
type _Count = Resources | str  # devices, or why they cannot be counted


@dataclass(frozen=True)
class _Overlay[Value]:
    """Objects with their counts added. Each version takes over the copies and the indexes of the last."""

    plain: Mapping[str, Value] = field(default_factory=dict)
    counts: Mapping[str, _Count] = field(default_factory=dict)
    result: Indexer[Value] = field(default_factory=lambda: Indexer({}))

    def updated(
        self, plain: Mapping[str, Value], counts: Mapping[str, _Count], add: Callable[[Value, _Count], Value]
    ) -> _Overlay[Value]:
        recounted = (key for key in changed_keys(counts, self.counts) if counts[key] != self.counts.get(key))
        due = [*changed_keys(plain, self.plain), *recounted]
        due += sorted((self.plain.keys() - plain.keys()) | (self.counts.keys() - counts.keys()))
        changes = {key: add(plain[key], counts[key]) if key in counts else plain.get(key) for key in dict.fromkeys(due)}
        return _Overlay(plain, counts, self.result.updated(changes))


class DeviceCounter:
    """Counts the devices of one snapshot after another. Threads may share one: at worst some work is done twice."""

    def __init__(self) -> None:
        self._supply: tuple[object, DeviceSupply] | None = None
        self._counts: tuple[tuple[object, ...], Mapping[str, _Count], Mapping[str, _Count]] | None = None
        self._pods = _Overlay[Pod]()
        self._nodes = _Overlay[Node]()

    def add_to(self, cluster: Cluster, objects: DeviceObjects) -> Cluster:
        """Return the cluster with its devices counted, or as it is if no pod asks for any."""
        extended = _served_by_dra_alone(cluster, objects)
        asking = select(cluster.pods, _may_ask)
        pods = [pod for pod in asking if pod.devices or any(pod.requests[name] for name in extended)]
        if not pods:
            return cluster
        templates = [cluster.templates.get(pod.owner.uid) if pod.owner else None for pod in pods]
        inputs = (cluster.nodes, objects.classes, objects.slices, objects.taints, objects.claims, objects.templates)
        state = (*inputs, *pods, *templates, *_stuck_claims(objects, cluster.now))
        known = self._counts
        if known is None or len(known[0]) != len(state) or not all(map(is_, known[0], state, strict=False)):
            demands = {
                pod.uid: read_demand(pod, objects, template=template, extended=extended)
                for pod, template in zip(pods, templates, strict=True)
            }
            tally = _Tally(cluster, self._supply_for(objects, demands.values()), extended)
            of_pods = {uid: tally.count_pod(cluster.pods[uid], demand) for uid, demand in demands.items()}
            known = self._counts = state, of_pods, tally.count_nodes(objects, demands, of_pods)
        with_pods = self._pods = self._pods.updated(cluster.pods, known[1], _counted_pod)
        with_nodes = self._nodes = self._nodes.updated(cluster.nodes, known[2], _counted_node)
        return replace(cluster, pods=with_pods.result, nodes=with_nodes.result)

    def _supply_for(self, objects: DeviceObjects, demands: Iterable[DeviceDemand]) -> DeviceSupply:
        selections = {selection for demand in demands for selection, _ in demand.requests}
        state = (selections, objects.classes, objects.slices, objects.taints)
        known = self._supply
        if known is None or known[0] != state:
            known = self._supply = state, DeviceSupply(objects, selections)
        return known[1]


def _may_ask(pod: Pod) -> bool:
    return not pod.ended and (bool(pod.devices) or (not pod.node and "/" in "".join(pod.requests.amounts)))


def _is_deleted(claim: ResourceClaim) -> bool:
    return claim.deleted_at is not None


def _stuck_claims(objects: DeviceObjects, now: float) -> list[ResourceClaim]:
    deleted = select(objects.claims, _is_deleted)
    return [claim for claim in deleted if now - (claim.deleted_at or now) > _RELEASED_WITHIN]


def _served_by_dra_alone(cluster: Cluster, objects: DeviceObjects) -> dict[str, Selection]:
    served = [(resource, name) for name, device_class in objects.classes.items() for resource in device_class.resources]
    servers = Counter([*(resource for resource, _ in served), *derive(cluster.nodes, _advertised)])
    return {resource: Selection(name) for resource, name in served if servers[resource] == 1}


def _advertised(nodes: Mapping[str, Node]) -> set[str]:
    return {name for node in nodes.values() for name, amount in node.allocatable.amounts.items() if amount}


def _counted_pod(pod: Pod, count: _Count) -> Pod:
    if isinstance(count, str):
        return replace(pod, device_problem=count)
    return replace(pod, requests=_sum(pod.requests, count))


def _counted_node(node: Node, count: _Count) -> Node:
    return replace(node, allocatable=_sum(node.allocatable, count))


@lru_cache(maxsize=4096)
def _sum(first: Resources, second: Resources) -> Resources:
    return first + second  # equal pods keep sharing one object


class _Tally:
    """Counts the pods of one snapshot, and then its nodes."""

    def __init__(self, cluster: Cluster, supply: DeviceSupply, extended: Mapping[str, Selection]) -> None:
        self._cluster = cluster
        self._supply = supply
        self._extended = extended
        self._further: dict[str, Mapping[str, int]] = {}  # the resources that only say where a pod may go, by node
        self._requests: dict[object, Resources] = {}

    def count_pod(self, pod: Pod, demand: DeviceDemand) -> _Count:
        if demand.problem:
            return demand.problem
        takes_all = any(count is None for _, count in demand.requests)
        asked = demand.requests, pod.constraints if takes_all else None
        if (requests := self._requests.get(asked)) is None:
            try:
                requests = self._requests[asked] = self._convert(*asked)
            except UncountableError as error:
                return str(error)
        for name in self._extended.keys() & pod.requests.amounts.keys():
            self._further[name] = self._supply.offer(self._extended[name]).sizes
        return (pod.node and self._why_not_as_asked(pod.node, demand, requests)) or requests

    def _convert(self, asked: tuple[tuple[Selection, int | None], ...], constraints: Constraints | None) -> Resources:
        amounts = Counter[str]()
        for selection, count in asked:
            offer = self._supply.offer(selection)
            number = count or self._usual_size(offer, constraints or Constraints())
            amounts[offer.resource] += number
            if count is None or offer.narrow:
                name = offer.own_name if count else f"{offer.own_name}-all-{number}"
                alike = {node for node, size in offer.sizes.items() if size == number} - self._supply.unsettled
                self._further[name] = offer.sizes if count else dict.fromkeys(alike, number)
                amounts[name] += number
        return Resources(dict(amounts))

    def _usual_size(self, offer: DeviceOffer, constraints: Constraints) -> int:
        """A request is one number, so a pod that takes all devices of a node is planned for the commonest size."""
        nodes = self._cluster.nodes
        allowed = (name for name in offer.sizes if name in nodes and matches_node_affinity(constraints, nodes[name]))
        sizes = Counter(offer.sizes[name] for name in allowed) or Counter(offer.sizes.values())
        return max(sorted(sizes), key=sizes.__getitem__)

    def _why_not_as_asked(self, node: str, demand: DeviceDemand, requests: Resources) -> str | None:
        """Return why a running pod would not free exactly what its replacement takes."""
        supply = self._supply
        held = demand.held
        for device in held or ():
            if device in supply.unusable:
                return f"its device {device.name} has {supply.unusable[device]}"
        places = [*map(supply.places.get, held or ())]
        wanted = 0
        for name, amount in requests.amounts.items():
            if name not in self._further:
                wanted += amount
                if held is not None and places.count((node, name)) != amount:
                    break
            elif node not in self._further[name]:
                return f"on {node}, its selectors overlap in part with those of other claims, or a pool is incomplete"
        else:
            if held is None or len(held) == wanted:
                return None
        return "it holds other devices than its replacement would ask for"

    def count_nodes(
        self, objects: DeviceObjects, demands: Mapping[str, DeviceDemand], counts: Mapping[str, _Count]
    ) -> dict[str, Resources]:
        supply = self._supply
        pods = self._cluster.pods
        uncounted = {uid for uid, count in counts.items() if isinstance(count, str)}
        # Any other claim is in its pod's requests, or is about to follow a pod that has ended.
        staying = [claim for claim in objects.claims.values() if not claim.owner or claim.owner in uncounted]
        staying += (claim for claim in _stuck_claims(objects, self._cluster.now) if claim.owner not in counts)
        taken = Counter(map(supply.places.get, {device for claim in staying for device in claim.devices}))
        unknown = {pods[uid].node for uid in uncounted if demands[uid].held is None and not pods[uid].terminating}
        amounts: dict[str, dict[str, int]] = defaultdict(dict)
        for (node, resource), size in supply.capacity.items():
            amounts[node][resource] = 0 if node in unknown else size - taken[node, resource]
        for name, sizes in self._further.items():
            for node, size in sizes.items():
                amounts[node][name] = size
        return {node: Resources(by_resource) for node, by_resource in amounts.items() if node in self._cluster.nodes}

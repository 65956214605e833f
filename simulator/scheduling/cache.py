"""The scheduler's cache: decoded nodes and pods, including pods that it has just bound.

It applies API changes and yields the cluster events that may requeue unschedulable pods.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field, replace
from enum import StrEnum
from functools import cached_property
from typing import Any, Final

import numpy as np

from policies.feasibility.occupancy import Amounts, NodeRows, Occupancy, PodIndex, term_matches_pod
from policies.values.cluster import Cluster, Node, Taint
from policies.values.index import ClusterIndex
from policies.values.pods import Pod, PodTerm
from policies.values.resources import LabelSelector, Operator, Requirement
from simulator.controllers.standard import NODES
from simulator.kube.objects import Raw, kind_named
from simulator.kube.store import Key, StoreChange, key_of
from simulator.kube.writes import ENDED, NAMESPACES, PDBS
from simulator.scheduling.pods import PodInfo, PreemptionPdb, read_budget, read_pod
from sources.kube.decode.fields import label_selector, labels_of
from sources.kube.decode.objects import (
    decode_claim,
    decode_csi_driver,
    decode_csi_node,
    decode_node,
    decode_storage_class,
    decode_volume,
    decode_volume_attachment,
)

_HARD_AFFINITY_WEIGHT = 1  # InterPodAffinityArgs.hardPodAffinityWeight
_LARGE_WORKLOAD: Final = 16  # pods
_KEPT_WORKLOADS: Final = 8
SERVICES: Final = kind_named("services")
_OWNERS: Final = frozenset({"ReplicaSet", "StatefulSet"})
_NOT_READY: Final = Taint("node.kubernetes.io/not-ready", "", "NoSchedule")
_STORAGE: Final[dict[str, tuple[str, Callable[[Raw], Any]]]] = {
    "persistentvolumeclaims": ("claims", decode_claim),
    "persistentvolumes": ("volumes", decode_volume),
    "storageclasses": ("storage_classes", decode_storage_class),
    "csinodes": ("csi_nodes", decode_csi_node),
    "csidrivers": ("csi_drivers", decode_csi_driver),
    "volumeattachments": ("volume_attachments", decode_volume_attachment),
}


class ClusterEventKind(StrEnum):
    """Kinds of events (`fwk.ClusterEvent`)."""

    NODE_ADDED = "NodeAdd"
    NODE_CHANGED = "NodeUpdate"
    NODE_REMOVED = "NodeDelete"
    POD_BOUND = "AssignedPodAdd"
    POD_CHANGED = "AssignedPodUpdate"
    POD_GONE = "AssignedPodDelete"
    POD_TOUCHED = "any other update of an assigned pod"
    ITSELF = "TargetPodUpdate"
    STORAGE = "StorageChange"
    DEVICES = "a change to an object of DRA"


@dataclass(frozen=True, slots=True, kw_only=True)
class Event:
    """A cluster event with the old and new state of its object.

    The event requeues only pods whose priority is `most` or lower; None means no limit.
    """

    what: ClusterEventKind
    node: Node | None = None
    old_node: Node | None = None
    pod: Pod | None = None
    old_pod: Pod | None = None
    most: int | None = None


class SchedulerOccupancy(Occupancy):
    """A mutable `Occupancy` that tracks the nodes and their pods, including assumed pods.

    Unlike the base class it also frees the resources of removed pods. Per-node totals are computed once and then
    updated pod by pod, like kube-scheduler's NodeInfos.
    """

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(ClusterIndex(cluster, ()))
        self.leaving_count = False
        self._residents: dict[str, dict[str, PodInfo]] = {}
        self._room: dict[str, Amounts] = {}
        self._counted: dict[str, Amounts] = {}
        self._carried: dict[tuple[PodTerm, int], Amounts] | None = None
        self._matching: dict[PodTerm, Amounts] = {}

    # ------------------------------------------------------------------ pod changes

    def enter(self, info: PodInfo) -> None:
        self._residents.setdefault(info.pod.node or "", {})[info.uid] = info
        self._count(info, 1)

    def depart(self, info: PodInfo) -> None:
        del self._residents[info.pod.node or ""][info.uid]
        self._count(info, -1)

    def _count(self, info: PodInfo, sign: int) -> None:
        pod = info.pod
        row = self.rows.row.get(info.pod.node or "")
        if row is None:
            return
        for resource, left in self._free.items():
            left[row] -= sign * pod.requests[resource]
        for resource, used in self._counted.items():
            used[row] += sign * info.counted[resource]
        if "crowd" in self.__dict__:
            (self.crowd.add if sign > 0 else self.crowd.remove)(pod)
        if self._carried is not None:
            self._carry(info, row, sign)
        if not pod.terminating:
            for term, pods in self._matching.items():
                pods[row] += sign * term_matches_pod(term, pod, self.cluster, unknown=False)
        if pod.claims or pod.disks:
            self.forget_volumes()

    def forget_volumes(self) -> None:
        self.view = ClusterIndex(self.cluster, ())
        self.__dict__.pop("attached", None)

    # ------------------------------------------------------------------ node changes

    def renew(self) -> None:
        """Rebuild the node index and drop the cached per-node totals, after nodes have changed."""
        before = self.rows.row
        self.rows = NodeRows(self.cluster.nodes)
        self._masks.clear()
        for amounts in (self._free, self._room, self._counted):
            amounts.clear()
        self._carried = None
        self._matching.clear()
        self.forget_volumes()
        if "crowd" in self.__dict__ and before.keys() != self.rows.row.keys():
            del self.__dict__["crowd"]

    # ------------------------------------------------------------------ queries for filters

    def on(self, node: str) -> Iterator[Pod]:
        return (info.pod for info in self._residents.get(node, {}).values())

    @cached_property
    def crowd(self) -> PodIndex:
        return PodIndex(self.cluster, (pod for node in self.rows.row for pod in self.on(node)))

    def stays(self, pod: Pod) -> bool:
        """Return whether a pod is counted when other pods' constraints are evaluated."""
        return self.leaving_count or not pod.terminating

    def residents(self, node: str) -> list[PodInfo]:
        return [*self._residents.get(node, {}).values()]

    def free(self, resource: str) -> Amounts:
        """Return each node's allocatable amount of a resource minus its pods' requests."""
        if resource not in self._free:
            self._free[resource] = self.room(resource) - self._sum(lambda info: info.pod.requests[resource])
        return self._free[resource]

    def planned(self, resource: str) -> Amounts:  # noqa: ARG002  # the base class's signature
        """Return zero for every node, because kube-scheduler does not know about planned moves."""
        return np.zeros(len(self.rows.nodes), np.int64)

    # ------------------------------------------------------------------ queries for scores

    def room(self, resource: str) -> Amounts:
        if resource not in self._room:
            self._room[resource] = np.array([node.allocatable[resource] for node in self.rows.nodes], np.int64)
        return self._room[resource]

    def counted(self, resource: str) -> Amounts:
        """Return each node's total requests for scoring, with defaults for containers without requests."""
        if resource not in self._counted:
            self._counted[resource] = self._sum(lambda info: info.counted[resource])
        return self._counted[resource]

    def matching(self, term: PodTerm) -> Amounts:
        """Return how many pods on each node match a term without a namespace selector and are not terminating.

        The counts of the last few large workloads are kept up to date, so that each new replica need not count again.
        """
        if term in self._matching:
            return self._matching[term]
        rows = [self.row_of(pod) for pod in self.crowd.matching(term) if not pod.terminating]
        pods = np.bincount(np.array(rows, np.intp), minlength=len(self.rows.nodes))
        if len(rows) >= _LARGE_WORKLOAD:
            self._matching = dict([*self._matching.items(), (term, pods)][-_KEPT_WORKLOADS:])
        return pods

    def carried(self) -> Iterable[tuple[PodTerm, int, Amounts]]:
        """Yield each affinity term of the bound pods, its weight, and how many pods on each node have that term."""
        if self._carried is None:
            self._carried = {}
            for name, row in self.rows.row.items():
                for info in self._residents.get(name, {}).values():
                    self._carry(info, row, 1)
        return ((term, weight, pods) for (term, weight), pods in self._carried.items() if pods.any())

    def _carry(self, info: PodInfo, row: int, sign: int) -> None:
        terms = [(term, _HARD_AFFINITY_WEIGHT) for term in info.pod.constraints.affinity]
        for key in (*terms, *((term, weight) for weight, term in info.preferences.pods)):
            assert self._carried is not None  # noqa: S101  # checked by both callers
            if key not in self._carried:
                self._carried[key] = np.zeros(len(self.rows.nodes), np.int64)
            self._carried[key][row] += sign

    def _sum(self, amount: Callable[[PodInfo], int]) -> Amounts:
        pods = (self._residents.get(node.name, {}).values() for node in self.rows.nodes)
        return np.array([sum(map(amount, infos)) for infos in pods], np.int64)


def _namespace_labels(raw: Raw) -> dict[str, str]:
    return labels_of(raw["metadata"].get("labels"))


@dataclass(slots=True)
class Cache:
    """Nodes, pods and related objects. `raw_nodes` holds the full Node objects, which the autoscaler reads."""

    _standing: SchedulerOccupancy
    raw_nodes: dict[str, Raw] = field(default_factory=dict)
    bound: dict[str, PodInfo] = field(default_factory=dict)
    _nodes: dict[str, Node] = field(default_factory=dict)
    _pods: dict[str, Pod] = field(default_factory=dict)
    _others: dict[str, dict[str, Any]] = field(default_factory=dict)
    _services: dict[str, dict[str, dict[str, str]]] = field(default_factory=dict)
    _owners: dict[tuple[str, ...], tuple[Requirement, ...]] = field(default_factory=dict)
    _budgets: dict[Key, PreemptionPdb] = field(default_factory=dict)
    _renewed: bool = False  # nodes have changed; the index is rebuilt lazily, once for many changes

    @staticmethod
    def empty() -> Cache:
        nodes: dict[str, Node] = {}
        pods: dict[str, Pod] = {}
        others: dict[str, Any] = {name: {} for name in ("namespace_labels", *(store for store, _ in _STORAGE.values()))}
        cluster = Cluster(now=0.0, nodes=nodes, pods=pods, **others)
        return Cache(SchedulerOccupancy(cluster), _nodes=nodes, _pods=pods, _others=others)

    @property
    def standing(self) -> SchedulerOccupancy:
        if self._renewed:
            self._standing.renew()
            self._renewed = False
        return self._standing

    # ------------------------------------------------------------------ pods on nodes

    def bind(self, info: PodInfo) -> None:
        self.unbind(info.uid)
        self.bound[info.uid] = info
        self._pods[info.uid] = info.pod
        self._standing.enter(info)

    def unbind(self, uid: str) -> PodInfo | None:
        """Remove a bound pod and return it, or return None if it is unknown."""
        info = self.bound.pop(uid, None)
        if info is not None:
            del self._pods[uid]
            self._standing.depart(info)
        return info

    # ------------------------------------------------------------------ everything else

    def take(self, change: StoreChange) -> Iterator[Event]:
        """Apply a change to any object other than a pod, and yield the resulting cluster events."""
        kind = change.kind
        raw = change.now
        gone = change.type == "DELETED"
        if kind is NODES:
            yield from self._take_node(raw, gone=gone)
        elif kind is SERVICES:
            self._take_service(raw, gone=gone)
        elif kind.name in _OWNERS:
            self._take_owner(kind.name, raw, gone=gone)
        elif kind is PDBS:
            self._budgets.pop(key_of(raw), None)
            self._budgets |= {} if gone else {key_of(raw): read_budget(raw)}
        elif kind is NAMESPACES:
            self._take_other("namespace_labels", raw, _namespace_labels, gone=gone)
        elif kind.plural in _STORAGE:
            store, decode = _STORAGE[kind.plural]
            self._take_other(store, raw, decode, gone=gone)
            self._standing.forget_volumes()
            yield Event(what=ClusterEventKind.STORAGE)

    def _take_node(self, raw: Raw, *, gone: bool) -> Iterator[Event]:
        name = raw["metadata"]["name"]
        before = self._nodes.pop(name, None)
        self.raw_nodes.pop(name, None)
        node = None if gone else _read_node(raw)
        if node is not None:
            self._nodes[name] = node
            self.raw_nodes[name] = raw
        if node == before:
            return
        self._renewed = True
        if node is None:
            yield Event(what=ClusterEventKind.NODE_REMOVED, old_node=before)
        elif before is None:
            yield Event(what=ClusterEventKind.NODE_ADDED, node=node)
        else:
            yield Event(what=ClusterEventKind.NODE_CHANGED, node=node, old_node=before)

    def _take_service(self, raw: Raw, *, gone: bool) -> None:
        meta = raw["metadata"]
        services = self._services.setdefault(meta["namespace"], {})
        services.pop(meta["name"], None)
        if not gone:
            services[meta["name"]] = raw.get("spec", {}).get("selector") or {}

    def _take_owner(self, kind: str, raw: Raw, *, gone: bool) -> None:
        key = (kind, *key_of(raw))
        if gone:
            self._owners.pop(key, None)
        elif key not in self._owners:  # selectors are immutable, so the frequent status updates are skipped
            selector = label_selector(raw["spec"].get("selector"))
            self._owners[key] = () if selector is None else selector.requirements

    def _take_other(self, store: str, raw: Raw, decode: Callable[[Raw], Any], *, gone: bool) -> None:
        meta = raw["metadata"]
        key = f"{meta['namespace']}/{meta['name']}" if "namespace" in meta else meta["name"]
        if gone:
            self._others[store].pop(key, None)
        else:
            self._others[store][key] = decode(raw)

    def budgets(self) -> list[PreemptionPdb]:
        return [self._budgets[key] for key in sorted(self._budgets)]

    def siblings(self, info: PodInfo) -> LabelSelector | None:
        """Return the selector for default spreading, from the pod's Services and owner (`DefaultSelector`)."""
        pod = info.pod
        found: tuple[Requirement, ...] = ()
        for selector in self._services.get(pod.namespace, {}).values():
            if selector and selector.items() <= pod.labels.items():
                found += tuple(Requirement(key, Operator.IN, (value,)) for key, value in selector.items())
        if pod.owner is not None:
            found += self._owners.get((pod.owner.kind, pod.namespace, pod.owner.name), ())
        return LabelSelector(found) if found else None


def _read_node(raw: Raw) -> Node:
    """Decode a node, adding the node lifecycle controller's taint if it is not Ready.

    Annotations and addresses are dropped, as they do not affect scheduling.
    """
    node = decode_node(raw)
    taints = node.taints
    if not node.ready and _NOT_READY.key not in {taint.key for taint in taints}:
        taints += (_NOT_READY,)
    return replace(node, taints=taints, annotations={}, addresses=())


def read_bound(change: StoreChange, known: PodInfo | None) -> PodInfo | None:
    """Decode a bound pod, or return None if nothing relevant to scheduling changed."""
    now = change.now
    before = change.before
    if known is not None and known.raw is now:
        return None  # the scheduler's own binding
    if known is None or before is None or known.pod.node != now["spec"]["nodeName"]:
        return read_pod(now)
    if now["spec"] == before["spec"] and _counts(now) == _counts(before):
        known.raw = now
        return None
    return read_pod(now)


def _counts(raw: Raw) -> tuple[object, ...]:
    meta = raw["metadata"]
    status = raw.get("status") or {}
    granted = [container.get("allocatedResources") for container in status.get("containerStatuses") or ()]
    return meta.get("labels"), "deletionTimestamp" in meta, granted


def has_ended(raw: Raw) -> bool:
    """Return whether a pod has succeeded or failed, which the scheduler treats as deleted (`newPodInformer`)."""
    return (raw.get("status") or {}).get("phase") in ENDED

"""Lookups into one cluster snapshot and its ledger: pods by workload, node and PVC; PDBs; eviction records."""

from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from operator import attrgetter
from typing import Any, Final, TypeVar, cast

from policies.values.cluster import PLATFORM_LABELS, Cluster, Pdb, WorkloadRef, is_closed, why_unusable
from policies.values.evictions import EvictionRecord
from policies.values.indexer import index_by, select, summarise
from policies.values.pods import Pod, live_pods
from policies.values.resources import Label
from policies.values.volumes import Claim

Key = TypeVar("Key", bound=Hashable)
Item = TypeVar("Item")
_SCANS: Final = 12  # lookups that scan the ledger before it is indexed: enough to revalidate one victim


class ClusterIndex:
    """Indexes over one snapshot and its ledger, built lazily because a cycle has few candidates."""

    def __init__(
        self, cluster: Cluster, records: tuple[EvictionRecord, ...], *, left_out: Mapping[str, str] | None = None
    ) -> None:
        self.cluster = cluster
        self.left_out = left_out or {}
        self.records = records
        self._ready: dict[WorkloadRef | None, frozenset[str]] = {}
        self._lookups = 0
        self._memos: dict[Hashable, Any] = {}

    def memo(self, key: Hashable, compute: Callable[[], Item]) -> Item:
        """Compute a value once per snapshot and ledger; `key` must include everything else that it depends on."""
        if key not in self._memos:
            self._memos[key] = compute()
        return cast("Item", self._memos[key])

    def shows(self, cluster: Cluster, records: tuple[EvictionRecord, ...]) -> bool:
        """Return whether this index was built from the given cluster and records, and so can be reused."""
        return self.cluster is cluster and self.records is records

    @cached_property
    def pods_of(self) -> Mapping[WorkloadRef | None, tuple[Pod, ...]]:
        """The live pods of each workload. Pods without a controller are listed under None."""
        refs = self.cluster.workload_of
        groups: dict[WorkloadRef | None, list[Pod]] = {}
        by_identity: dict[int, list[Pod]] = {}  # siblings share their reference, whose hash is slow to compute
        for pod in self._live:
            ref = refs.get(pod.uid)
            group = by_identity.get(id(ref))
            if group is None:
                group = by_identity[id(ref)] = groups.setdefault(ref, [])
            group.append(pod)
        return {ref: tuple(pods) for ref, pods in groups.items()}

    @cached_property
    def _live(self) -> list[Pod]:
        return live_pods(self.cluster.pods.values())

    def ready_in(self, ref: WorkloadRef | None) -> frozenset[str]:
        """Return the UIDs of one workload's pods that are Ready and neither terminating nor detached."""
        if ref not in self._ready:
            staying = (pod for pod in self.pods_in(ref) if not pod.terminating and pod.detached is None)
            self._ready[ref] = frozenset(pod.uid for pod in staying if pod.ready)
        return self._ready[ref]

    def pods_in(self, ref: WorkloadRef | None) -> Sequence[Pod]:
        """Return one workload's live pods, without indexing those of other workloads."""
        if ref is None:
            return self.pods_of.get(None, ())
        pods = self.cluster.pods
        namesakes = self._refs_by_name.get(ref.name, {})
        return live_pods(pods[uid] for uid, one in namesakes.items() if one == ref and uid in pods)

    @cached_property
    def _refs_by_name(self) -> Mapping[str, Mapping[str, WorkloadRef]]:
        return index_by(self.cluster.workload_of, _name_of)

    @cached_property
    def ready_of(self) -> Mapping[WorkloadRef | None, frozenset[str]]:
        """The UIDs of each workload's pods that are Ready and not terminating."""
        return {ref: self.ready_in(ref) for ref in self.pods_of}

    @cached_property
    def unready_of(self) -> Mapping[WorkloadRef | None, tuple[Pod, ...]]:
        """The live pods of each workload that are neither Ready nor terminating."""
        return _grouped(select(self.cluster.pods, _is_unready), lambda pod: self.cluster.workload_of.get(pod.uid))

    @cached_property
    def pods_on(self) -> Mapping[str | None, tuple[Pod, ...]]:
        """The pods that occupy each node. Nominated pods are treated as if they were bound."""
        return _or_none(summarise(self.cluster.pods, occupied_node, _as_if_all_bound))

    @cached_property
    def requested_on(self) -> Mapping[str, Mapping[str, int]]:
        """The total requests of `pods_on` each node, by resource."""
        return summarise(self.cluster.pods, occupied_node, _total_requests)

    @cached_property
    def constrained_on(self) -> Mapping[str, tuple[Pod, ...]]:
        """Those of `pods_on` each node that have required affinity, anti-affinity or spread."""
        return summarise(self.cluster.pods, occupied_node, _constrained)

    @cached_property
    def users_of(self) -> Mapping[str, tuple[Pod, ...]]:
        """The live pods that use each PVC, by the PVC's `namespace/name`."""
        used = (
            (f"{pod.namespace}/{claim}", pod) for pod in select(self.cluster.pods, _has_claims) for claim in pod.claims
        )
        return {claim: tuple(pod for _, pod in uses) for claim, uses in _grouped(used, lambda use: use[0]).items()}

    @cached_property
    def claims_owned_by(self) -> Mapping[str, tuple[Claim, ...]]:
        """The PVCs that each pod owns, by pod UID. They are deleted along with the pod."""
        owned = ((owner, claim) for claim in self.cluster.claims.values() for owner in claim.owners)
        return {uid: tuple(claim for _, claim in pairs) for uid, pairs in _grouped(owned, lambda one: one[0]).items()}

    @cached_property
    def unusable(self) -> Mapping[str, str]:
        """The nodes that can be neither source nor destination of a move, each with the reason."""
        reasons = ((node.name, why_unusable(node)) for node in self.cluster.nodes.values())
        left_out = {name: f"left out ({why})" for name, why in self.left_out.items()}
        return {name: why for name, why in reasons if why is not None} | left_out

    @cached_property
    def closed(self) -> frozenset[str]:
        """The nodes that consolidation has closed."""
        return frozenset(node.name for node in self.cluster.nodes.values() if node.taints and is_closed(node))

    @cached_property
    def has_mixed_platforms(self) -> bool:
        """Whether the nodes differ in architecture or operating system."""
        nodes = self.cluster.nodes.values()
        return any(len({node.labels.get(key) for node in nodes} - {None}) > 1 for key in PLATFORM_LABELS)

    def pdbs_of(self, pod: Pod) -> list[Pdb]:
        """Return every PDB that selects a pod."""
        asked = (pdb for label in (None, *pod.labels.items()) for pdb in self._pdbs.get((pod.namespace, label), ()))
        return [pdb for pdb in asked if pdb.selector is not None and pdb.selector.matches(pod.labels)]

    @cached_property
    def _pdbs(self) -> Mapping[tuple[str, Label | None], tuple[Pdb, ...]]:
        """The PDBs by namespace and by a label that their selector requires, or None if it requires no label."""
        needed = (
            ((pdb.namespace, label), pdb)
            for pdb in self.cluster.pdbs
            if pdb.selector is not None
            for label in pdb.selector.needed() or (None,)
        )
        return {key: tuple(pdb for _, pdb in pairs) for key, pairs in _grouped(needed, lambda pair: pair[0]).items()}

    @cached_property
    def hypothetical_records(self) -> int:
        """The number of observed evictions of other schedulers' pods."""
        return sum(record.hypothetical for record in self.records)

    @cached_property
    def ledger(self) -> tuple[EvictionRecord, ...]:
        """All records, oldest first."""
        return _oldest_first(self.records)

    @cached_property
    def records_of(self) -> Mapping[WorkloadRef | None, tuple[EvictionRecord, ...]]:
        """The records of each workload, oldest first."""
        return _grouped(self.ledger, attrgetter("workload"))

    @cached_property
    def records_in(self) -> Mapping[str, tuple[EvictionRecord, ...]]:
        """The records of each namespace, oldest first."""
        return _grouped(self.ledger, attrgetter("namespace"))

    @cached_property
    def records_on(self) -> Mapping[str, tuple[EvictionRecord, ...]]:
        """The records of each source node, oldest first."""
        return _grouped(self.ledger, attrgetter("node"))

    @cached_property
    def records_by_rule(self) -> Mapping[str, tuple[EvictionRecord, ...]]:
        """The records of each rule, oldest first."""
        return _grouped(self.ledger, attrgetter("rule"))

    @cached_property
    def records_of_pod(self) -> Mapping[str, tuple[EvictionRecord, ...]]:
        """The records of each pod UID, oldest first."""
        return _grouped(self.ledger, attrgetter("pod_uid"))

    @cached_property
    def record_that_made(self) -> Mapping[str, EvictionRecord]:
        """The eviction record that led to each replacement pod, by the replacement's UID."""
        made = {record.verification.replacement_uid: record for record in self.ledger}
        return {uid: record for uid, record in made.items() if uid is not None}

    def pod_records(self, uid: str) -> tuple[EvictionRecord, ...]:
        """Return the records of one pod, oldest first."""
        if self._worth_indexing():
            return self.records_of_pod.get(uid, ())
        return _oldest_first(record for record in self.records if record.pod_uid == uid)

    def workload_records(self, ref: WorkloadRef | None) -> tuple[EvictionRecord, ...]:
        """Return the records of one workload, oldest first."""
        if ref is None or self._worth_indexing():
            return self.records_of.get(ref, ())
        namesakes = (record for record in self.records if record.workload and record.workload.name == ref.name)
        return _oldest_first(record for record in namesakes if record.workload == ref)

    def origin_of(self, uid: str) -> EvictionRecord | None:
        """Return the record of the eviction that a replacement pod resulted from, if any."""
        if self._worth_indexing():
            return self.record_that_made.get(uid)
        found = _oldest_first(record for record in self.records if record.verification.replacement_uid == uid)
        return found[-1] if found else None

    def _worth_indexing(self) -> bool:
        self._lookups += 1
        return self._lookups > _SCANS


def _oldest_first(records: Iterable[EvictionRecord]) -> tuple[EvictionRecord, ...]:
    return tuple(sorted(records, key=attrgetter("at", "name")))


def bound_node(pod: Pod) -> str | None:
    """Return the node of a live pod, or None if it has none or has ended."""
    return None if pod.ended else pod.node


def occupied_node(pod: Pod) -> str | None:
    """Return the node that a pod is bound or nominated to, "" if it waits without one, and None if it has ended."""
    return None if pod.ended else pod.node or pod.nominated_node or ""


def _name_of(ref: WorkloadRef) -> str:
    """Return a workload's name, which is faster to hash than its reference."""
    return ref.name


def _is_unready(pod: Pod) -> bool:
    return not (pod.ready or pod.terminating or pod.ended)


def _has_claims(pod: Pod) -> bool:
    return bool(pod.claims) and not pod.ended


def _or_none(by_node: Mapping[str, Item]) -> Mapping[str | None, Item]:
    return {node or None: item for node, item in by_node.items()}


def _total_requests(pods: Collection[Pod]) -> Mapping[str, int]:
    totals: dict[str, int] = {}
    for pod in pods:
        for resource, amount in pod.requests.amounts.items():
            totals[resource] = totals.get(resource, 0) + amount
    return totals


def _constrained(pods: Collection[Pod]) -> tuple[Pod, ...]:
    found = [pod for pod in pods if (own := pod.constraints).spread or own.anti_affinity or own.affinity]
    return _as_if_all_bound(found)


def _as_if_all_bound(pods: Collection[Pod]) -> tuple[Pod, ...]:
    return tuple([pod if pod.node else _as_if_bound(pod) for pod in pods])


def _as_if_bound(pod: Pod) -> Pod:
    """Return a nominated pod as if it were bound to its nominated node."""
    return pod if pod.node is not None or pod.nominated_node is None else replace(pod, node=pod.nominated_node)


def _grouped(items: Iterable[Item], key: Callable[[Item], Key]) -> dict[Key, tuple[Item, ...]]:
    groups: dict[Key, list[Item]] = defaultdict(list)
    for item in items:
        groups[key(item)].append(item)
    return {name: tuple(members) for name, members in groups.items()}

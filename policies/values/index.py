"""Lookups into one cluster snapshot and its eviction records: pods by workload, node and PVC; PDBs; records."""

from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any, Final, cast

from policies.values.cluster import PLATFORM_LABELS, Cluster, Node, Pdb, WorkloadRef, is_closed, why_unusable
from policies.values.evictions import EvictionRecord
from policies.values.grouping import group_by, grouped
from policies.values.indexer import Changes, Indexer, as_indexer, derive, index_by, select, summarise
from policies.values.pods import Pod, live_pods
from policies.values.records import as_records, evicted_uid, replacement_uid
from policies.values.resources import Label
from policies.values.volumes import Claim

WITH_AFFINITY: Final = "affinity"
_SPREADING: Final = "spread"


@dataclass(frozen=True, slots=True, eq=False)
class PodGroup:
    """Pods by UID, as if nominated ones were bound.

    Later versions of a group share its `epoch` and `notes` until one of its pods comes, goes or begins to leave.
    """

    pods: dict[str, Pod] = field(default_factory=dict)
    epoch: object = field(default_factory=object)
    notes: dict[Hashable, object] = field(default_factory=dict)

    @property
    def example(self) -> Pod:
        """Any of the pods."""
        return next(iter(self.pods.values()))


@dataclass(frozen=True, slots=True)
class _PodGroups:
    """The pods that occupy a node in groups, which are found by tags."""

    groups: Mapping[Hashable, PodGroup] = field(default_factory=dict)
    keys_by_tag: Mapping[Hashable, Mapping[Hashable, None]] = field(default_factory=dict)

    def tagged(self, tags: Iterable[Hashable]) -> list[PodGroup]:
        """Return the groups that have any of these tags."""
        return [*{self.groups[key]: None for tag in tags for key in self.keys_by_tag.get(tag, ())}]

    def after(
        self, changes: Changes[Pod], key_of: Callable[[Pod], Hashable], tags_of: Callable[[Pod], Iterable[Hashable]]
    ) -> _PodGroups:
        """Return the next version. Pods with equal keys have equal tags, and those with the key None are left out."""
        copies, moved = self._changed_groups(changes, key_of)
        if not copies:
            return self
        groups = dict(self.groups)
        tagged = dict[Hashable, dict[Hashable, None]]()
        for key, copy in copies.items():
            if key not in groups or not copy.pods:
                for tag in {*tags_of(groups.get(key, copy).example)}:
                    if tag not in tagged:
                        tagged[tag] = dict(self.keys_by_tag.get(tag, {}))
                    if copy.pods:
                        tagged[tag][key] = None
                    else:
                        del tagged[tag][key]
            if copy.pods:
                groups[key] = PodGroup(copy.pods) if copy in moved else copy
            else:
                del groups[key]
        if not tagged:
            return _PodGroups(groups, self.keys_by_tag)
        return _PodGroups(groups, {tag: keys for tag, keys in {**self.keys_by_tag, **tagged}.items() if keys})

    def _changed_groups(
        self, changes: Changes[Pod], key_of: Callable[[Pod], Hashable]
    ) -> tuple[dict[Hashable, PodGroup], set[PodGroup]]:
        """Return changed copies of groups, and those among them that begin a new epoch."""
        copies = dict[Hashable, PodGroup]()
        moved = set[PodGroup]()
        by_identity: dict[tuple[str, int, int], PodGroup | None] = {}  # siblings share parts that hash slowly

        def copy_for(pod: Pod) -> PodGroup | None:
            if not occupied_node(pod):
                return None
            identity = pod.namespace, id(pod.labels), id(pod.constraints)
            if identity not in by_identity:
                if (key := key_of(pod)) is not None and key not in copies:
                    known = self.groups.get(key) or PodGroup()
                    copies[key] = PodGroup(dict(known.pods), known.epoch, known.notes)
                by_identity[identity] = copies.get(key)
            return by_identity[identity]

        for old, new in changes:
            left = copy_for(old) if old else None
            joined = copy_for(new) if new else None
            if old and left and not (new and left is joined and _placement(old) == _placement(new)):
                moved.add(left)
                del left.pods[old.uid]
            if new and joined:
                if new.uid not in joined.pods:
                    moved.add(joined)
                joined.pods[new.uid] = new if new.node else _as_if_bound(new)
        return copies, moved


def _placement(pod: Pod) -> Hashable:
    return pod.node, pod.nominated_node, pod.terminating, pod.detached is None


def _by_labels(known: _PodGroups | None, changes: Changes[Pod]) -> _PodGroups:
    return (known or _PodGroups()).after(changes, labels_key, labels_key)


def labels_key(pod: Pod) -> tuple[str | Label, ...]:
    """Return a pod's namespace and labels. In another order they form a second group, which is still correct."""
    return (pod.namespace, *pod.labels.items())


def _by_constraints(known: _PodGroups | None, changes: Changes[Pod]) -> _PodGroups:
    return (known or _PodGroups()).after(changes, _constraints_key, _constraint_tags)


def _constraints_key(pod: Pod) -> Hashable:
    own = pod.constraints
    return (pod.namespace, own) if own.spread or own.anti_affinity or own.affinity else None


def _constraint_tags(pod: Pod) -> Iterator[Hashable]:
    own = pod.constraints
    if own.affinity:
        yield WITH_AFFINITY
    for term in own.anti_affinity:
        yield from (term.selector.needed() if term.selector else ()) or (None,)
    for constraint in own.spread:
        if constraint.counting is not None:
            yield from ((_SPREADING, pod.namespace, label) for label in constraint.counting.needed() or (None,))


class ClusterIndex:
    """Indexes over one snapshot and its eviction records, built lazily because a cycle has few candidates."""

    def __init__(
        self, cluster: Cluster, records: tuple[EvictionRecord, ...], *, left_out: Mapping[str, str] | None = None
    ) -> None:
        self.cluster = cluster
        self.left_out = left_out or {}
        self.records = as_records(records)
        self._given_records = records
        self._ready: dict[WorkloadRef | None, frozenset[str]] = {}
        self._memos: dict[Hashable, Any] = {}

    def memo[Item](self, key: Hashable, compute: Callable[[], Item]) -> Item:
        """Compute a value once for this index; `key` must include everything else that it depends on."""
        if key not in self._memos:
            self._memos[key] = compute()
        return cast("Item", self._memos[key])

    def derive[Item](self, compute: Callable[..., Item], *arguments: Hashable) -> Item:
        """Return `compute(pods, *arguments)`. Later snapshots reuse it until a pod changes."""
        return self._pods.derive(compute, *arguments)

    def shows(self, cluster: Cluster, records: tuple[EvictionRecord, ...]) -> bool:
        """Return whether this index was built from the given cluster and records, and so can be reused."""
        return self.cluster is cluster and self._given_records is records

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
        namesakes = self.refs_by_name.get(ref.name, {})
        return live_pods(pods[uid] for uid, workload in namesakes.items() if workload == ref and uid in pods)

    @cached_property
    def refs_by_name(self) -> Mapping[str, Mapping[str, WorkloadRef]]:
        """The workload of each pod, by the workload's bare name and the pod's UID."""
        return index_by(self.cluster.workload_of, _name_of)

    @cached_property
    def ready_of(self) -> Mapping[WorkloadRef | None, frozenset[str]]:
        """The UIDs of each workload's pods that are Ready and not terminating."""
        return {ref: self.ready_in(ref) for ref in self.pods_of}

    @cached_property
    def unready_of(self) -> Mapping[WorkloadRef | None, tuple[Pod, ...]]:
        """The live pods of each workload that are neither Ready nor terminating."""
        return group_by(select(self.cluster.pods, _is_unready), lambda pod: self.cluster.workload_of.get(pod.uid))

    @cached_property
    def pods_on(self) -> Mapping[str | None, tuple[Pod, ...]]:
        """The pods that occupy each node. Nominated pods are treated as if they were bound."""
        return _or_none(summarise(self.cluster.pods, occupied_node, _as_if_all_bound))

    @cached_property
    def requested_on(self) -> Mapping[str, Mapping[str, int]]:
        """The total requests of `pods_on` each node, by resource."""
        return summarise(self.cluster.pods, occupied_node, _total_requests)

    @cached_property
    def by_labels(self) -> _PodGroups:
        """The pods on nodes by namespace and labels, each of which is a tag."""
        return self._pods.follow(_by_labels)

    @cached_property
    def by_constraints(self) -> _PodGroups:
        """The pods on nodes that have required affinity, anti-affinity or spread, by namespace and constraints."""
        return self._pods.follow(_by_constraints)

    def may_oppose(self, label: Label | None) -> list[PodGroup]:
        """Return the pods with an anti-affinity term that needs this label or, for None, no label."""
        return self.by_constraints.tagged([label])

    def may_count(self, namespace: str, label: Label | None) -> list[PodGroup]:
        """Return a namespace's pods with a spread constraint that needs this label or, for None, no label."""
        return self.by_constraints.tagged([(_SPREADING, namespace, label)])

    @cached_property
    def _pods(self) -> Indexer[Pod]:
        return as_indexer(self.cluster.pods)

    @cached_property
    def users_of(self) -> Mapping[str, tuple[Pod, ...]]:
        """The live pods that use each PVC, by the PVC's `namespace/name`."""
        used = (
            (f"{pod.namespace}/{claim}", pod) for pod in select(self.cluster.pods, _has_claims) for claim in pod.claims
        )
        return grouped(used)

    @cached_property
    def claims_owned_by(self) -> Mapping[str, tuple[Claim, ...]]:
        """The PVCs that each pod owns, by pod UID. They are deleted along with the pod."""
        owned = ((owner, claim) for claim in self.cluster.claims.values() for owner in claim.owners)
        return grouped(owned)

    @cached_property
    def unusable(self) -> Mapping[str, str]:
        """The nodes that can be neither source nor destination of a move, each with the reason."""
        left_out = {name: f"left out ({why})" for name, why in self.left_out.items()}
        return derive(self.cluster.nodes, _unusable) | left_out

    @cached_property
    def closed(self) -> frozenset[str]:
        """The nodes that consolidation has closed."""
        return derive(self.cluster.nodes, _closed)

    @cached_property
    def has_mixed_platforms(self) -> bool:
        """Whether the nodes differ in architecture or operating system."""
        return derive(self.cluster.nodes, _has_mixed_platforms)

    def pdbs_of(self, pod: Pod) -> list[Pdb]:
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
        return grouped(needed)

    @property
    def hypothetical_records(self) -> int:
        """The number of observed evictions of other schedulers' pods."""
        return len(self.records.where(_is_hypothetical))

    @cached_property
    def records_of(self) -> Mapping[WorkloadRef | None, tuple[EvictionRecord, ...]]:
        """The records of each workload, oldest first."""
        return self.records.grouped(_workload)

    @cached_property
    def records_on(self) -> Mapping[str, tuple[EvictionRecord, ...]]:
        """The records of each source node, oldest first."""
        return self.records.grouped(_source_node)

    @cached_property
    def records_by_rule(self) -> Mapping[str, tuple[EvictionRecord, ...]]:
        """The records of each rule, oldest first."""
        return self.records.grouped(_rule)

    @cached_property
    def records_of_pod(self) -> Mapping[str, tuple[EvictionRecord, ...]]:
        """The records of each pod UID, oldest first."""
        return self.records.grouped(evicted_uid)

    def pod_records(self, uid: str) -> tuple[EvictionRecord, ...]:
        """Return the records of one pod, oldest first."""
        return self.records_of_pod.get(uid, ()) if self.records else ()

    def workload_records(self, ref: WorkloadRef | None) -> tuple[EvictionRecord, ...]:
        """Return the records of one workload, oldest first."""
        return self.records_of.get(ref, ()) if self.records else ()

    def origin_of(self, uid: str) -> EvictionRecord | None:
        """Return the record of the eviction that a replacement pod resulted from, if any."""
        records = self.records.grouped(replacement_uid).get(uid) if self.records else None
        return records[-1] if records else None


def _unusable(nodes: Mapping[str, Node]) -> dict[str, str]:
    return {node.name: why for node in nodes.values() if (why := why_unusable(node)) is not None}


def _closed(nodes: Mapping[str, Node]) -> frozenset[str]:
    return frozenset(node.name for node in nodes.values() if node.taints and is_closed(node))


def _has_mixed_platforms(nodes: Mapping[str, Node]) -> bool:
    return any(len({node.labels.get(key) for node in nodes.values()} - {None}) > 1 for key in PLATFORM_LABELS)


def _is_hypothetical(record: EvictionRecord) -> bool:
    return record.hypothetical


def _workload(record: EvictionRecord) -> WorkloadRef | None:
    return record.workload


def _source_node(record: EvictionRecord) -> str:
    return record.node


def _rule(record: EvictionRecord) -> str:
    return record.rule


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


def _or_none[Item](by_node: Mapping[str, Item]) -> Mapping[str | None, Item]:
    found = dict(cast("Mapping[str | None, Item]", by_node))
    if "" in found:
        found[None] = found.pop("")
    return found


def _total_requests(pods: Collection[Pod]) -> Mapping[str, int]:
    totals: dict[str, int] = {}
    for pod in pods:
        for resource, amount in pod.requests.amounts.items():
            totals[resource] = totals.get(resource, 0) + amount
    return totals


def _as_if_all_bound(pods: Collection[Pod]) -> tuple[Pod, ...]:
    return tuple([pod if pod.node else _as_if_bound(pod) for pod in pods])


def _as_if_bound(pod: Pod) -> Pod:
    """Return a nominated pod as if it were bound to its nominated node."""
    return pod if pod.node is not None or pod.nominated_node is None else replace(pod, node=pod.nominated_node)

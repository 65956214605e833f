"""The input of every rail: the indexed cluster and ledger, the policy, and the victims chosen so far."""

from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import filterfalse
from operator import attrgetter
from typing import Final, TypeVar

from policies.model.policy import Policy
from policies.values.cluster import Cluster, Pdb, Workload, WorkloadRef, why_unusable
from policies.values.evictions import Candidate, EvictionRecord, RecordState, Victim
from policies.values.pods import Pod, live_pods
from policies.values.resources import Label
from policies.values.volumes import Claim

Key = TypeVar("Key", bound=Hashable)
Item = TypeVar("Item")
_SCANS: Final = 12  # lookups that scan the ledger before it is indexed: enough to revalidate one victim


class ClusterIndex:
    """Indexes over one snapshot and its ledger, built lazily because a cycle has few candidates."""

    def __init__(self, cluster: Cluster, records: tuple[EvictionRecord, ...]) -> None:
        self.cluster = cluster
        self.records = records
        self._ready: dict[WorkloadRef | None, frozenset[str]] = {}
        self._lookups = self._pod_lookups = 0

    def shows(self, cluster: Cluster, records: tuple[EvictionRecord, ...]) -> bool:
        """Return whether this index was built from these same objects and can be reused."""
        return self.cluster is cluster and self.records is records

    @cached_property
    def pods_of(self) -> Mapping[WorkloadRef | None, tuple[Pod, ...]]:
        """The live pods of each workload; pods without a controller under None."""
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
        """Return the UIDs of one workload's pods that are Ready and not terminating."""
        if ref not in self._ready:
            self._ready[ref] = frozenset(pod.uid for pod in self.pods_in(ref) if pod.ready and not pod.terminating)
        return self._ready[ref]

    def pods_in(self, ref: WorkloadRef | None) -> Sequence[Pod]:
        """Return one entry of `pods_of`, without looking at the pods of other workloads."""
        if ref is None:
            return self.pods_of.get(None, ())
        pods, refs = self.cluster.pods, self.cluster.workload_of
        return live_pods(pods[uid] for uid in self._uids_named(ref.name) if refs[uid] == ref and uid in pods)

    def _uids_named(self, workload: str) -> Sequence[str]:
        """Scan for the first workload, as the check before an eviction asks for no other; index for the rest."""
        self._pod_lookups += 1
        if self._pod_lookups > 1:
            return self._uids_by_name.get(workload, ())
        return [uid for uid, ref in self.cluster.workload_of.items() if ref.name == workload]

    @cached_property
    def _uids_by_name(self) -> Mapping[str, list[str]]:
        """The UIDs of the pods by their workload's name, which unlike its reference is quick to hash."""
        found: dict[str, list[str]] = defaultdict(list)
        for uid, ref in self.cluster.workload_of.items():
            found[ref.name].append(uid)
        return found

    @cached_property
    def ready_of(self) -> Mapping[WorkloadRef | None, frozenset[str]]:
        """The UIDs of each workload's pods that are Ready and not terminating."""
        return {ref: self.ready_in(ref) for ref in self.pods_of}

    @cached_property
    def unready_of(self) -> Mapping[WorkloadRef | None, tuple[Pod, ...]]:
        """The live pods of each workload that are neither Ready nor terminating."""
        unready = (pod for pod in self._live if not pod.ready and not pod.terminating)
        return _grouped(unready, lambda pod: self.cluster.workload_of.get(pod.uid))

    @cached_property
    def pods_on(self) -> Mapping[str | None, tuple[Pod, ...]]:
        """The pods that take room on each node: the bound ones, and the nominated ones as if they were bound."""
        return _grouped([pod if pod.node else _as_if_bound(pod) for pod in self._live], attrgetter("node"))

    @cached_property
    def users_of(self) -> Mapping[str, tuple[Pod, ...]]:
        """The live pods that use each claim, by `namespace/name`."""
        used = ((f"{pod.namespace}/{claim}", pod) for pod in self._live for claim in pod.claims)
        return {claim: tuple(pod for _, pod in uses) for claim, uses in _grouped(used, lambda use: use[0]).items()}

    @cached_property
    def claims_owned_by(self) -> Mapping[str, tuple[Claim, ...]]:
        """The claims that each pod (by UID) owns, and that are deleted with it."""
        owned = ((owner, claim) for claim in self.cluster.claims.values() for owner in claim.owners)
        return {uid: tuple(claim for _, claim in pairs) for uid, pairs in _grouped(owned, lambda one: one[0]).items()}

    @cached_property
    def unusable(self) -> Mapping[str, str]:
        """The nodes that can be neither source nor destination of a move, each with the reason."""
        reasons = ((node.name, why_unusable(node)) for node in self.cluster.nodes.values())
        return {name: why for name, why in reasons if why is not None}

    def pdbs_of(self, pod: Pod) -> list[Pdb]:
        """Return every PDB that selects a pod."""
        asked = (pdb for label in (None, *pod.labels.items()) for pdb in self._pdbs.get((pod.namespace, label), ()))
        return [pdb for pdb in asked if pdb.selector is not None and pdb.selector.matches(pod.labels)]

    @cached_property
    def _pdbs(self) -> Mapping[tuple[str, Label | None], tuple[Pdb, ...]]:
        """The PDBs by namespace and by each label of `LabelSelector.needed`; under None if there is none."""
        needed = (
            ((pdb.namespace, label), pdb)
            for pdb in self.cluster.pdbs
            if pdb.selector is not None
            for label in pdb.selector.needed() or (None,)
        )
        return {key: tuple(pdb for _, pdb in pairs) for key, pairs in _grouped(needed, lambda pair: pair[0]).items()}

    @cached_property
    def hypothetical_records(self) -> int:
        """The number of observations about other schedulers' pods."""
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
    def records_of_pod(self) -> Mapping[str, tuple[EvictionRecord, ...]]:
        """The records of each pod UID, oldest first."""
        return _grouped(self.ledger, attrgetter("pod_uid"))

    @cached_property
    def record_that_made(self) -> Mapping[str, EvictionRecord]:
        """The record whose eviction led to this pod (by UID of the replacement)."""
        made = {record.verification.replacement_uid: record for record in self.ledger}
        return {uid: record for uid, record in made.items() if uid is not None}

    def pod_records(self, uid: str) -> tuple[EvictionRecord, ...]:
        """Return one entry of `records_of_pod`."""
        if self._worth_indexing():
            return self.records_of_pod.get(uid, ())
        return _oldest_first(record for record in self.records if record.pod_uid == uid)

    def workload_records(self, ref: WorkloadRef | None) -> tuple[EvictionRecord, ...]:
        """Return one entry of `records_of`."""
        if ref is None or self._worth_indexing():
            return self.records_of.get(ref, ())
        namesakes = (record for record in self.records if record.workload and record.workload.name == ref.name)
        return _oldest_first(record for record in namesakes if record.workload == ref)

    def origin_of(self, uid: str) -> EvictionRecord | None:
        """Return one entry of `record_that_made`."""
        if self._worth_indexing():
            return self.record_that_made.get(uid)
        found = _oldest_first(record for record in self.records if record.verification.replacement_uid == uid)
        return found[-1] if found else None

    def _worth_indexing(self) -> bool:
        self._lookups += 1
        return self._lookups > _SCANS


def _oldest_first(records: Iterable[EvictionRecord]) -> tuple[EvictionRecord, ...]:
    return tuple(sorted(records, key=attrgetter("at", "name")))


def _as_if_bound(pod: Pod) -> Pod:
    """Return a nominated pod as if it were bound to its nominated node."""
    return pod if pod.node is not None or pod.nominated_node is None else replace(pod, node=pod.nominated_node)


def _grouped(items: Iterable[Item], key: Callable[[Item], Key]) -> dict[Key, tuple[Item, ...]]:
    groups: dict[Key, list[Item]] = defaultdict(list)
    for item in items:
        groups[key(item)].append(item)
    return {name: tuple(members) for name, members in groups.items()}


_EMPTY_INDEX = ClusterIndex(Cluster(now=0.0), ())


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionContext:
    """The state against which a candidate is checked.

    `records` is the whole ledger, every state included. `victims` are those already chosen in this cycle; they count
    wherever a record of theirs would. `observing` runs count the records of observing runs as well.
    `proposed` holds the UIDs of all candidates of the cycle. `own_namespace` is where Bayplan itself runs. `section` is
    the part of the policy that refusals name: that of plans has values of its own. `per_workload` is how many pods of
    one workload may be in flight at once: only plans may allow more than one.
    `hypothetical` judges pods of other schedulers as if they were in scope; it has an effect only while `observing`.
    """

    cluster: Cluster
    policy: Policy
    observing: bool
    records: tuple[EvictionRecord, ...] = ()
    victims: tuple[Victim, ...] = ()
    proposed: frozenset[str] = frozenset()
    own_namespace: str = "bayplan-system"
    section: str = "eviction"
    per_workload: float = 1
    hypothetical: bool = False
    view: ClusterIndex = field(default=_EMPTY_INDEX, repr=False, compare=False)

    def __post_init__(self) -> None:
        """Rebuild the index unless cluster and records are those of the context that this one was copied from."""
        if not self.view.shows(self.cluster, self.records):
            object.__setattr__(self, "view", ClusterIndex(self.cluster, self.records))

    @property
    def now(self) -> float:
        """Unix seconds by the API server's clock; records carry times of the same clock."""
        return self.cluster.now

    def plus(self, victim: Victim) -> "EvictionContext":
        """Return the context with one more victim."""
        return replace(self, victims=(*self.victims, victim))

    def ref(self, candidate: Candidate) -> WorkloadRef | None:
        """Return the workload of a candidate, None where it is bare or not known."""
        return candidate.workload or self.cluster.workload_of.get(candidate.pod.uid)

    def workload(self, candidate: Candidate) -> Workload | None:
        """Return what is known of the candidate's workload."""
        ref = self.ref(candidate)
        return None if ref is None else self.cluster.workloads.get(ref)

    def siblings(self, candidate: Candidate) -> tuple[Pod, ...]:
        """Return the other live pods of the candidate's workload, victims excluded."""
        leaving = self._leaving(candidate)
        pods = self.view.pods_in(self.ref(candidate)) if self.ref(candidate) else ()
        return tuple(pod for pod in pods if pod.uid not in leaving)

    def ready_siblings(self, candidate: Candidate) -> int:
        """Count the siblings that are Ready and not terminating, at a cost that does not grow with the workload."""
        ready = self.view.ready_in(self.ref(candidate)) if self.ref(candidate) else frozenset()
        return len(ready) - sum(1 for uid in self._leaving(candidate) if uid in ready)

    def unready_siblings(self, candidate: Candidate) -> Iterator[Pod]:
        """Yield the siblings that are neither Ready nor terminating."""
        leaving = self._leaving(candidate)
        pods = self.view.unready_of.get(self.ref(candidate), ()) if self.ref(candidate) else ()
        return (pod for pod in pods if pod.uid not in leaving)

    def _leaving(self, candidate: Candidate) -> set[str]:
        return {victim.candidate.pod.uid for victim in self.victims} | {candidate.pod.uid}

    def counts(self, record: EvictionRecord) -> bool:
        """Tell whether a record uses up budgets here: real ones always, observed ones in observing runs only."""
        if record.hypothetical and not self.hypothetical:
            return False
        return record.counts or (self.observing and record.state is RecordState.OBSERVED)

    def unrecorded_victims(self) -> tuple[Victim, ...]:
        """Return this cycle's victims that have no record yet, so that none counts twice."""
        return tuple(filterfalse(self.is_recorded, self.victims))

    def is_recorded(self, victim: Victim) -> bool:
        """Tell whether a record that counts stands for a victim."""
        return any(map(self.counts, self.view.pod_records(victim.candidate.pod.uid)))

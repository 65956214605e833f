"""Cuts one workload out of a watched cluster, in a time that does not grow with the cluster."""

import math
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, Final

from policies.drains.new_nodes import may_grow
from policies.values.cluster import (
    CLAIMS,
    DEPLOYMENTS,
    NAMESPACES,
    NODES,
    PDBS,
    PODS,
    REPLICA_SETS,
    SERVICES,
    Cluster,
    Pdb,
)
from policies.values.drains import mark_of
from policies.values.pods import Pod
from policies.values.resources import Operator
from policies.values.services import Service, ServiceKey, key_of, keys_for
from policies.values.workload_kinds import HASH_LABELS, MARKS, REPLICA_SET, traits_of
from sources.kube import listing
from sources.kube.informers import ClusterWatch, ObjectChange
from sources.kube.workloads import assemble_cluster

INDEXED_KINDS: Final[tuple[listing.WatchedKind[Any], ...]] = (
    listing.NODES, listing.NAMESPACES, listing.DEPLOYMENTS, listing.REPLICA_SETS, listing.CLAIMS, listing.PDBS,
    listing.SERVICES, listing.PODS,
)  # fmt: skip
_NAMES: Final = frozenset(kind.name for kind in INDEXED_KINDS)
_CHANGED_BY_DETACHING: Final = frozenset({*HASH_LABELS, *MARKS})
_GROWTH_KEPT_FOR: Final = 2.0  # seconds
_Words = tuple[str, ...]


def workload_name(pod: Pod) -> str:
    """Return the name that a pod's ReplicaSet shares with its workload, or "" if no ReplicaSet owns it."""
    return pod.owner.name.rpartition("-")[0] if pod.owner and traits_of(pod.owner) is REPLICA_SET else ""


class WorkloadIndex:
    """Indexes the pods, PDBs and Services of a watch, whose changes must be passed to `heard`. Any thread may read."""

    def __init__(self, watch: ClusterWatch) -> None:
        self._watch = watch
        self._lock = threading.RLock()
        self._growing = -math.inf, True
        # No pod is kept here: the watch replaces equal pods unreported, so each would be in memory twice.
        self._named: dict[str, dict[str, str]] = {}  # UIDs, by namespace and name
        self._replicas: dict[tuple[str, str], dict[str, float]] = {}  # since when Ready, by workload and UID
        self._moves: dict[tuple[str, str], dict[str, str]] = {}  # the marks of detached pods, likewise
        self._pdbs: dict[str, dict[str, Pdb]] = {}
        self._pdbs_by_labels: dict[str, dict[_Words, dict[_Words, dict[str, Pdb]]]] = {}  # namespace, keys, values
        self._services: dict[ServiceKey, dict[str, Service]] = {}
        self._put_by_kind: Mapping[str, Callable[[Any, Any], None]] = {
            PODS: self._put_pod,
            PDBS: self._put_pdb,
            SERVICES: self._put_service,
        }

    def fill(self) -> None:
        """Add what the watch had seen before it was heard."""
        with self._lock:
            for kind in self._put_by_kind:
                for value in self._watch.values(kind).values():
                    self.heard(ObjectChange(kind, None, value))

    def heard(self, change: ObjectChange) -> None:
        """Take a change of the watch."""
        if (put := self._put_by_kind.get(change.kind)) is None:
            return
        with self._lock:
            if change.before is not None:
                put(change.before, None)
            if change.after is not None:
                put(change.after, change.after)

    def _put_service(self, service: Service, value: Service | None) -> None:
        if (key := key_of(service)) is not None:
            _put(self._services, key, str(service), value)

    def _put_pdb(self, pdb: Pdb, value: Pdb | None) -> None:
        _put(self._pdbs, pdb.namespace, pdb.name, value)
        required = _required_labels(pdb)
        keys = tuple(required)
        by_values = self._pdbs_by_labels.get(pdb.namespace, {}).get(keys, {})
        _put(by_values, tuple(required.values()), pdb.name, value)
        _put(self._pdbs_by_labels, pdb.namespace, keys, by_values or None)

    def _put_pod(self, pod: Pod, value: Pod | None) -> None:
        # After a new list, a pod may be reported before its predecessor of the same name is dropped.
        if value is not None or self._named.get(pod.namespace, {}).get(pod.name) == pod.uid:
            _put(self._named, pod.namespace, pod.name, None if value is None else pod.uid)
        if name := workload_name(pod):
            counts = pod.ready and not pod.terminating and pod.detached is None
            ready_since = (pod.ready_since or 0.0) if counts else math.inf
            _put(self._replicas, (pod.namespace, name), pod.uid, None if value is None else ready_since)
            if pod.detached is not None:
                _put(
                    self._moves,
                    (pod.namespace, name),
                    pod.uid,
                    None if value is None or pod.terminating else pod.detached.move,
                )

    def find_pod(self, namespace: str, name: str) -> Pod | None:
        with self._lock:
            pod: Pod | None = self._watch.get(PODS, self._named.get(namespace, {}).get(name, ""))
        return pod

    def siblings_of(self, pod: Pod) -> Iterator[Pod]:
        """Return the other pods whose workload has the same name."""
        with self._lock:
            uids = list(self._replicas.get((pod.namespace, workload_name(pod)), ()))
        return (sibling for uid in uids if uid != pod.uid and (sibling := self._watch.get(PODS, uid)) is not None)

    def find_drained_sibling(self, pod: Pod, own_namespace: str) -> str | None:
        """Return the UID of another pod of the workload that is detached for a drain, or None."""
        with self._lock:
            moves = self._moves.get((pod.namespace, workload_name(pod)), {}).items()
            return next(
                (uid for uid, move in moves if uid != pod.uid and move == mark_of(uid, namespace=own_namespace)), None
            )

    def is_growing(self) -> bool:
        """Return whether the cluster may get more nodes. That may take a look at all, so it is kept for a moment."""
        watch = self._watch
        now = self._watch.server_time.now()
        if abs(now - self._growing[0]) >= _GROWTH_KEPT_FOR:
            workloads = (deployment.workload for deployment in watch.values(DEPLOYMENTS).values())
            self._growing = now, may_grow(watch.values(NODES).values(), workloads, now=now)
        return self._growing[1]

    def count_ready(self, namespace: str, workload: str, *, before: float) -> int:
        """Count the attached pods of a workload that have been Ready since before a time."""
        with self._lock:
            return len([at for at in self._replicas.get((namespace, workload), {}).values() if at < before])

    def cut(self, namespace: str, workload: str, pod: Pod | None) -> Cluster:
        """Return a cluster with only one workload, its pods and their nodes, its namespace's PDBs, a pod's claims."""
        with self._lock:
            uids = list(self._replicas.get((namespace, workload), ()))
            pdbs = dict(self._pdbs.get(namespace, {}))
        return self._assemble(namespace, workload, pod, uids, pdbs)

    def cut_pod(self, pod: Pod, siblings: Iterable[str] | None) -> Cluster:
        """Like `cut`, with only the PDBs that may select a pod, and only the siblings of these UIDs (None: all)."""
        workload = workload_name(pod)
        pdbs: dict[str, Pdb] = {}
        with self._lock:
            uids = list(self._replicas.get((pod.namespace, workload), ()) if siblings is None else siblings)
            for keys, by_values in self._pdbs_by_labels.get(pod.namespace, {}).items():
                pdbs |= by_values.get(tuple(pod.labels.get(key, "") for key in keys), {})
        return self._assemble(pod.namespace, workload, pod, uids, pdbs)

    def _assemble(
        self, namespace: str, workload: str, pod: Pod | None, uids: Iterable[str], pdbs: Mapping[str, Pdb]
    ) -> Cluster:
        watch = self._watch
        pods = {uid: found for uid in uids if (found := watch.get(PODS, uid)) is not None}
        if pod is not None:
            pods.setdefault(pod.uid, pod)
        claims = pod.claims if pod else ()
        keys = {
            NAMESPACES: {namespace},
            DEPLOYMENTS: {f"{namespace}/{workload}"},
            REPLICA_SETS: {f"{namespace}/{member.owner.name}" for member in pods.values() if member.owner},
            NODES: {member.node for member in pods.values() if member.node},
            CLAIMS: {f"{namespace}/{name}" for name in claims},
        }
        stores = {
            kind: {key: watched for key in keys[kind] if (watched := watch.get(kind, key)) is not None} for kind in keys
        }
        return assemble_cluster(
            {**stores, PODS: pods, PDBS: pdbs, SERVICES: self._services_for(pods.values())},
            now=watch.server_time.now(),
            unreadable={kind: why for kind, why in watch.troubles().items() if kind in _NAMES},
            skipped={kind: objects for kind, objects in watch.skipped().items() if kind in _NAMES},
        )

    def _services_for(self, pods: Iterable[Pod]) -> dict[str, Service]:
        """Return the Services that may select one of these pods."""
        distinct = {id(pod.labels): pod for pod in pods}  # the pods of a template share their labels as one object
        services: dict[str, Service] = {}
        with self._lock:
            for key in {key for pod in distinct.values() for key in keys_for(pod)}:
                services |= self._services.get(key, {})
        return services


def _required_labels(pdb: Pdb) -> dict[str, str]:
    """Return labels without which a PDB selects no pod, attached or detached."""
    if not pdb.selector:
        return {}
    return {
        requirement.key: requirement.values[0]
        for requirement in pdb.selector.requirements
        if requirement.operator is Operator.IN
        and len(requirement.values) == 1
        and requirement.key not in _CHANGED_BY_DETACHING
    }


def _put(groups: dict[Any, dict[Any, Any]], group: object, key: object, value: object) -> None:
    """Store a value in a group, or remove it if it is None. No empty group is kept."""
    if value is not None:
        groups.setdefault(group, {})[key] = value
    elif group in groups:
        groups[group].pop(key, None)
        if not groups[group]:
            del groups[group]

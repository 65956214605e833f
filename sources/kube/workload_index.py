"""Cuts one workload out of a watched cluster, in a time that does not grow with the cluster."""

import threading
from typing import Any, Final

from policies.values.cluster import CLAIMS, DEPLOYMENTS, NAMESPACES, NODES, PDBS, PODS, REPLICA_SETS, Cluster, Pdb
from policies.values.pods import Pod
from policies.values.workload_kinds import REPLICA_SET, traits_of
from sources.kube import listing
from sources.kube.informers import ClusterWatch, ObjectChange
from sources.kube.workloads import assemble_cluster

INDEXED_KINDS: Final[tuple[listing.WatchedKind[Any], ...]] = (
    listing.NODES, listing.NAMESPACES, listing.DEPLOYMENTS, listing.REPLICA_SETS, listing.CLAIMS, listing.PDBS,
    listing.PODS,
)  # fmt: skip
_NAMES: Final = frozenset(kind.name for kind in INDEXED_KINDS)


def workload_name(pod: Pod) -> str:
    """Return the name that a pod's ReplicaSet shares with its workload, or "" if no ReplicaSet owns it."""
    return pod.owner.name.rpartition("-")[0] if pod.owner and traits_of(pod.owner) is REPLICA_SET else ""


class WorkloadIndex:
    """Indexes the pods and PDBs of a watch, whose changes must be passed to `heard`. Any thread may read."""

    def __init__(self, watch: ClusterWatch) -> None:
        self._watch = watch
        self._lock = threading.RLock()
        self._named: dict[str, dict[str, Pod]] = {}  # by namespace and name
        self._replicas: dict[tuple[str, str], dict[str, Pod]] = {}  # by workload and UID
        self._pdbs: dict[str, dict[str, Pdb]] = {}

    def fill(self) -> None:
        """Add what the watch had seen before it was heard."""
        with self._lock:
            for kind in (PODS, PDBS):
                for value in self._watch.values(kind).values():
                    self.heard(ObjectChange(kind, None, value))

    def heard(self, change: ObjectChange) -> None:
        """Take a change of the watch."""
        with self._lock:
            if change.kind == PDBS:
                pdb = change.after or change.before
                _put(self._pdbs, pdb.namespace, pdb.name, change.after)
            elif change.kind == PODS:
                for pod, value in ((change.before, None), (change.after, change.after)):
                    if pod is not None:
                        self._put_pod(pod, value)

    def _put_pod(self, pod: Pod, value: Pod | None) -> None:
        # After a new list, a pod may be reported before its predecessor of the same name is dropped.
        if value is not None or (self.find_pod(pod.namespace, pod.name) or pod).uid == pod.uid:
            _put(self._named, pod.namespace, pod.name, value)
        if name := workload_name(pod):
            _put(self._replicas, (pod.namespace, name), pod.uid, value)

    def find_pod(self, namespace: str, name: str) -> Pod | None:
        """Return the pod of a name, or None."""
        return self._named.get(namespace, {}).get(name)

    def cut(self, namespace: str, workload: str, pod: Pod | None, *, siblings: bool = True) -> Cluster:
        """Return a cluster that has only one workload with its pods and their nodes, and one pod's PDBs and claims."""
        with self._lock:
            pods = dict(self._replicas.get((namespace, workload), {})) if siblings else {}
            pdbs = dict(self._pdbs.get(namespace, {}))
        if pod is not None:
            pods.setdefault(pod.uid, pod)
        keys = {
            NAMESPACES: {namespace},
            DEPLOYMENTS: {f"{namespace}/{workload}"},
            REPLICA_SETS: {f"{namespace}/{one.owner.name}" for one in pods.values() if one.owner},
            NODES: {one.node for one in pods.values() if one.node},
            CLAIMS: {f"{namespace}/{name}" for name in (pod.claims if pod else ())},
        }
        watch = self._watch
        stores = {kind: {key: one for key in keys[kind] if (one := watch.get(kind, key)) is not None} for kind in keys}
        return assemble_cluster(
            {**stores, PODS: pods, PDBS: pdbs},
            now=watch.server_time.now(),
            unreadable={kind: why for kind, why in watch.troubles().items() if kind in _NAMES},
            skipped={kind: objects for kind, objects in watch.skipped().items() if kind in _NAMES},
        )


def _put(groups: dict[Any, dict[str, Any]], group: object, key: str, value: object) -> None:
    """Store a value in a group, or remove it if it is None. No empty group is kept."""
    if value is not None:
        groups.setdefault(group, {})[key] = value
    elif group in groups:
        groups[group].pop(key, None)
        if not groups[group]:
            del groups[group]

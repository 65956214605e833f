"""Cluster Autoscaler's predictions: where pods would fit, and which pods keep it from draining a node.

It runs kube-scheduler's filters, but no scores and no extenders, so the scheduler may well choose other nodes.
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from typing import Final

import numpy as np

from policies.values.pods import SAFE_TO_EVICT, SAFE_VOLUMES
from policies.values.resources import CPU, MEMORY
from simulator.controllers.daemons import DAEMON_SETS, daemon_pod
from simulator.controllers.standard import NODES
from simulator.kube.objects import Raw, timestamp
from simulator.kube.store import StoreChange, controller_of
from simulator.kube.writes import Writer, matching_pdbs
from simulator.scheduling.cache import Cache
from simulator.scheduling.filters import diagnose
from simulator.scheduling.pods import PodInfo, read_pod

_DRAINABLE_OWNERS: Final = frozenset({"ReplicaSet", "ReplicationController", "StatefulSet", "Job"})


class FitSimulation:
    """Tentative changes to a cache of the cluster. `revert` undoes them."""

    def __init__(self, cache: Cache, daemon_sets: Sequence[Raw]) -> None:
        self._cache = cache
        self._daemon_sets = daemon_sets
        self._undo: list[Callable[[], object]] = []
        self._last_row = -1

    def revert(self, keep: int = 0) -> None:
        """Undo all changes but the first `keep`."""
        while len(self._undo) > keep:
            self._undo.pop()()

    def add_node(self, node: Raw) -> None:
        """Add a node with its DaemonSet pods."""
        name = node["metadata"]["name"]
        added = StoreChange(version=0, kind=NODES, type="ADDED", now=_as_stored(node, uid=name))
        list(self._cache.take(added))
        self._undo.append(lambda: list(self._cache.take(replace(added, type="DELETED"))))
        for daemon_set in self._daemon_sets:
            meta = daemon_set["metadata"]
            identity = {"namespace": meta["namespace"], "name": f"{meta['name']}-{name}", "uid": meta["uid"] + name}
            self._enter(read_pod(_as_stored(daemon_pod(daemon_set, name), **identity)), name)

    def place(self, info: PodInfo, among: Iterable[str]) -> bool:
        """Put a pod on the next node that fits it, going round the nodes. Return whether there was one."""
        standing = self._cache.standing
        rows = np.flatnonzero(diagnose(info.pod, standing, among=standing.rows.named([*among])).open).tolist()
        if rows:
            self._last_row = next((row for row in rows if row > self._last_row), rows[0])
            self._enter(info, standing.rows.nodes[self._last_row].name)
        return bool(rows)

    def place_on_new_node(self, info: PodInfo, node: Raw) -> bool:
        """Add a node and put a pod on it. If the pod does not fit, change nothing and return False."""
        before = len(self._undo)
        self.add_node(node)
        if not (placed := self.place(info, [node["metadata"]["name"]])):
            self.revert(before)
        return placed

    def empty(self, node: str, among: Iterable[str]) -> bool:
        """Move a node's pods to other nodes. If one of them fits nowhere, change nothing and return False."""
        before = len(self._undo)
        pods = self.pods_to_move(node)
        others = [name for name in among if name != node]
        for info in pods:
            self._depart(info)
        if not (placed := all(self.place(info, others) for info in pods)):
            self.revert(before)
        return placed

    def pods_to_move(self, node: str) -> list[PodInfo]:
        """Return the pods that a drain of the node would evict."""
        residents = self._cache.standing.residents(node)
        return [info for info in residents if not info.pod.terminating and not is_daemon(info.raw)]

    def utilisation(self) -> dict[str, float]:
        """Return each node's requested share of CPU or memory, whichever is higher."""
        standing = self._cache.standing
        shares = [1 - standing.free(name) / np.maximum(standing.room(name), 1) for name in (CPU, MEMORY)]
        return dict(zip(standing.rows.row, np.maximum(*shares).round(9).tolist(), strict=True))

    def _enter(self, info: PodInfo, node: str) -> None:
        self._cache.bind(replace(info, pod=replace(info.pod, node=node)))
        self._undo.append(lambda: self._cache.unbind(info.uid))

    def _depart(self, info: PodInfo) -> None:
        self._cache.unbind(info.uid)
        self._undo.append(lambda: self._cache.bind(info))


def _as_stored(raw: Raw, **metadata: str) -> Raw:
    return raw | {"metadata": raw["metadata"] | metadata | {"creationTimestamp": timestamp(0)}}


def is_daemon(pod: Raw) -> bool:
    return (controller_of(pod) or {}).get("kind") == DAEMON_SETS.name


def blocks_drain(pod: Raw, writer: Writer) -> bool:
    """Return whether a pod keeps Cluster Autoscaler from draining its node."""
    budgets = matching_pdbs(writer, pod)
    annotations = pod["metadata"].get("annotations") or {}
    if any((budget.get("status") or {}).get("disruptionsAllowed", 0) < 1 for budget in budgets):
        return True
    if annotations.get(SAFE_TO_EVICT) in {"true", "false"}:
        return bool(annotations[SAFE_TO_EVICT] == "false")
    local = {volume["name"] for volume in pod["spec"].get("volumes") or () if _is_on_local_disk(volume)}
    return (
        (controller_of(pod) or {}).get("kind") not in _DRAINABLE_OWNERS
        or (pod["metadata"]["namespace"] == "kube-system" and not budgets)
        or not local <= set(annotations.get(SAFE_VOLUMES, "").split(","))
    )


def _is_on_local_disk(volume: Raw) -> bool:
    return "hostPath" in volume or ("emptyDir" in volume and volume["emptyDir"].get("medium") != "Memory")

"""Looks through a drained node's pods for stranded workloads, once for each round of requests."""

import threading
from collections.abc import Iterable, Iterator
from functools import partial
from typing import Final

from policies.drains import eligibility, stranded
from policies.drains.new_nodes import why_no_node_comes
from policies.values.cluster import PODS, Node, WorkloadRef
from policies.values.drains import Drainer
from policies.values.pods import Pod
from sources.kube.workload_index import workload_name
from webhook.drains.caches import Caches
from webhook.drains.room import RivalFinder

_KEPT_FOR: Final = 1.0  # seconds


class StrandedFinder:
    """Finds the workloads that a drain has stranded and, given its drainer, those that it will. Thread-safe."""

    def __init__(self, caches: Caches, room: RivalFinder) -> None:
        self._caches = caches
        self._room = room
        self._lock = threading.Lock()
        self._found: dict[tuple[str, Drainer | None], tuple[float, list[WorkloadRef]]] = {}

    def known(self, node: Node, drainer: Drainer | None, now: float) -> list[WorkloadRef] | None:
        """Return what `find` would, or None if that takes a search. It never waits."""
        if drainer is None and not self._caches.drains.pods_that_left(node.name):
            return []
        expires_at, found = self._found.get((node.name, drainer), (now, []))
        return found if now < expires_at else None

    def find(self, node: Node, drainer: Drainer | None, now: float) -> list[WorkloadRef]:
        """Return the workloads whose downtime a hold on the node would lengthen."""
        with self._lock:
            if (found := self.known(node, drainer, now)) is None:
                found = self._search(node, drainer, now)
                fresh = {key: finding for key, finding in self._found.items() if now < finding[0]}
                self._found = fresh | {(node.name, drainer): (now + _KEPT_FOR, found)}
            return found

    def _search(self, node: Node, drainer: Drainer | None, now: float) -> list[WorkloadRef]:
        caches = self._caches
        left = self._one_of_each(caches.drains.pods_that_left(node.name))
        may_return = partial(stranded.may_return, node=node)
        pods = [pod for pod in left if stranded.is_stranded(self._replicas_of(pod), now) and may_return(pod)]
        if drainer is not None and not pods:
            pods = [*filter(may_return, self._foresee(node.name, drainer, left, now))]
        if pods and any(map(self._blocks_drain, caches.pods_on(node.name))):
            return []
        return [*filter(None, map(caches.watch.workload_of, pods))]

    def _blocks_drain(self, pod: Pod) -> bool:
        return stranded.blocks_drain(pod, self._caches.context_with(pod, ()), self._replicas_of(pod))

    def _foresee(self, node: str, drainer: Drainer, left: Iterable[Pod], now: float) -> list[Pod]:
        """Return a pod of each workload that leaves unreplaced, and for which the other nodes have no room."""

        def is_only_here(pod: Pod) -> bool:
            return not any(
                replica.node != node and stranded.has_place(replica, now) for replica in self._replicas_of(pod)
            )

        lowest = self._caches.drains.lowest_priority()
        serving = (pod for pod in self._caches.pods_on(node) if pod.ready and not pod.terminating)
        pods = [pod for pod in self._one_of_each([*left, *serving]) if is_only_here(pod)]
        if not self._room.find_unplaced(pods, now):  # spares most drains a context for each pod
            return []
        unplaced = self._room.find_unplaced([pod for pod in pods if self._goes_down(pod, drainer)], now)
        # The room may have just gone to the pod's own replacement.
        return [pod for pod in unplaced if stranded.needs_free_room(pod, lowest_priority=lowest) and is_only_here(pod)]

    def _goes_down(self, pod: Pod, drainer: Drainer) -> bool:
        """Return whether neither a PDB nor a hold keeps a workload serving, if it fits nowhere else."""
        replicas = [*self._replicas_of(pod)]
        context = self._caches.context_with(pod, ())
        if not stranded.is_sure_to_be_replaced(pod, context):
            return False
        if not (serving := sum(replica.ready and not replica.terminating for replica in replicas)):
            return any(not replica.ended and replica.node in {None, pod.node} for replica in replicas)
        pod = context.cluster.pods[pod.uid]
        settings = context.policy.drains
        if any((pdb.disruptions_allowed or 0) < serving for pdb in context.view.pdbs_of(pod)):
            return False
        in_vain = why_no_node_comes(pod, drainer, settings, is_growing=self._caches.index.is_growing)
        return bool(in_vain or context.observing or eligibility.why_not_held(pod, context))

    def _one_of_each(self, pods: Iterable[Pod]) -> list[Pod]:
        """Return the last pod of each workload."""
        return [*{self._caches.watch.workload_of(pod): pod for pod in pods if stranded.is_replica(pod)}.values()]

    def _replicas_of(self, pod: Pod) -> Iterator[Pod]:
        """Yield the watched pods of a pod's workload. It may be gone itself."""
        caches = self._caches
        uids = [pod.uid] if workload_name(pod) else caches.drains.pods_of_owner(pod)
        yield from filter(None, (caches.watch.get(PODS, uid) for uid in uids))
        yield from caches.index.siblings_of(pod)

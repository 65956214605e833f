"""Distinguish a workload's replicas from pods that only name it as their controller.

Anyone who creates a pod can set its owner reference. A pod is a replica only if its controller would recreate it.
"""

from collections.abc import Callable
from typing import TYPE_CHECKING, Any, Final

from policies.values import cluster
from policies.values.cluster import WorkloadRef
from policies.values.pods import Owner, Pod

if TYPE_CHECKING:
    from sources.kube.workloads import PodController

_CREATE_NO_PODS: Final = frozenset({"Deployment", "CronJob"})


def replica_test(owner: Owner, ref: WorkloadRef, find: Callable[[str, str], Any]) -> Callable[[Pod], bool]:
    """Return a predicate that checks whether a pod owned by `owner` is a replica of the workload `ref`.

    `find` looks up a controller by kind and key.
    """
    if owner.kind in _CREATE_NO_PODS:
        return _never
    if owner.kind not in cluster.LISTS_OF:
        return _always
    controller: PodController | None = find(cluster.LISTS_OF[owner.kind], f"{ref.namespace}/{owner.name}")
    above: PodController | None = None
    if ref.kind == "Deployment":
        above = find(cluster.DEPLOYMENTS, f"{ref.namespace}/{ref.name}")
    if controller is None:
        # The watch may not show a new ReplicaSet yet; by the time its pods are Ready, it has been deleted instead.
        return _always if above is None else lambda pod: not pod.ready
    if not _is_live(controller, owner) or (above is not None and not _is_live(above, controller.owner)):
        return _never
    return _selected_by(controller)


def speaks_for_siblings(replica: Pod) -> bool:
    """Return whether it follows from one replica that all pods with the same owner and labels are replicas.

    It does not if the test could have depended on the pod's name, or on its not being Ready.
    """
    return replica.ready and replica.owner is not None and replica.owner.kind != "StatefulSet"


def _is_live(controller: "PodController", reference: Owner | None) -> bool:
    """Return whether a controller is the object that a reference points to, and still creates pods."""
    uids = {controller.workload.uid, reference.uid if reference else ""} - {""}
    return len(uids) <= 1 and not controller.terminating


def _selected_by(controller: "PodController") -> Callable[[Pod], bool]:
    selector, ref = controller.selector, controller.workload.ref
    numbered = ref.kind == "StatefulSet"
    matched: object = None  # pods of one template share their labels as one object

    def test(pod: Pod) -> bool:
        nonlocal matched
        if pod.labels is not matched:
            if selector is not None and not selector.matches(pod.labels):
                return False
            matched = pod.labels
        if not numbered:
            return True
        name, _, ordinal = pod.name.rpartition("-")
        return name == ref.name and ordinal.isdecimal()

    return test


def _always(_pod: Pod) -> bool:
    return True


def _never(_pod: Pod) -> bool:
    return False

"""Read the pods among which a ReplicaSet would choose its surplus, for undoing a surge."""

from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any

from policies.surge.undo import Replica, ReplicaSetState
from policies.values.pods import Owner, Pod
from policies.values.surges import DELETION_COST
from policies.values.workload_kinds import REPLICA_SET, kind_by_hash
from sources.kube import listing
from sources.kube.api import ApiError, Forbidden, KubeApi
from sources.kube.decode.fields import MalformedObject, decode_checked, unix_seconds_or_none
from sources.kube.decode.pods import controller_of, decode_pod
from sources.kube.refreshing import selector_query, sibling_selector
from sources.kube.related import named

_Raw = Mapping[str, Any]


def read_replica_set(api: KubeApi, detached: _Raw, *, now: float) -> ReplicaSetState:
    """Read a detached pod's ReplicaSet and its pods. The uninstall hook may only list pods, so that is enough.

    Raises:
        ApiError, MalformedObject: something could not be read.
    """
    old = decode_checked(_decode_replica, detached)
    pod = old.pod
    kind = listing.REPLICA_SETS
    name = _replica_set_name(pod, detached)
    if name is None:
        return ReplicaSetState(old=old, related=(), wanted=None, now=now)
    size, least = _read_size(api, pod, name)
    sets: Mapping[str, Any] = {}
    with suppress(Forbidden):
        query = named(kind, name, pod.namespace)
        sets = listing.list_kind(api, kind, path=query.path, select={"fieldSelector": query.fields}).values
    for replica_set in sets.values():  # it may have been made anew, and would adopt the pod all the same
        pod = replace(pod, owner=Owner(REPLICA_SET.name, name, replica_set.workload.uid))
    labels = selector_query(sibling_selector({kind.name: sets}, pod)) or kind_by_hash(pod.labels).hash_label
    page = listing.list_raw(api, f"/api/v1/namespaces/{pod.namespace}/pods", select={"labelSelector": labels})
    replicas = (decode_checked(_decode_replica, raw) for raw in page.items)
    others = [replica for replica in replicas if replica.pod.uid != pod.uid and _is_related(replica.pod, name)]
    return ReplicaSetState(
        old=replace(old, pod=pod),
        related=tuple(replica for replica in others if replica.pod.detached is None),
        wanted=next((replica_set.workload.wanted for replica_set in sets.values()), None),
        now=now,
        size=size,
        least=least,
        surging=tuple(
            replica.pod for replica in others if replica.pod.detached is not None and replica.pod.owner == pod.owner
        ),
    )


def _read_size(api: KubeApi, pod: Pod, replica_set: str) -> tuple[int | None, int]:
    """Return a workload's replicas, and how many of them a rollout keeps Ready."""
    path = kind_by_hash(pod.labels).path(pod.namespace)
    name = replica_set.rpartition("-")[0]
    with suppress(ApiError, MalformedObject):  # an undo must work while the workload cannot be read
        for raw in listing.list_raw(api, path, select={"fieldSelector": f"metadata.name={name}"}).items:
            return decode_checked(_decode_size, raw)
    return None, 0


def _decode_size(raw: _Raw) -> tuple[int, int]:
    size = int(raw["spec"].get("replicas", 1))
    strategy = raw["spec"].get("strategy") or {}
    if strategy.get("type") == "Recreate":
        return size, 0
    down = (strategy.get("rollingUpdate") or strategy.get("canary") or {}).get("maxUnavailable", "25%")
    return size, size - (int(down.removesuffix("%")) * size // 100 if isinstance(down, str) else int(down))


def _replica_set_name(pod: Pod, raw: _Raw) -> str | None:
    if pod.owner is not None:
        return pod.owner.name
    stand_in = controller_of(raw["metadata"])
    return None if stand_in is None or pod.detached is None else f"{stand_in.name}-{pod.detached.template_hash}"


def _is_related(pod: Pod, replica_set: str) -> bool:
    if pod.owner is None or pod.terminating or pod.ended:
        return False
    # The names of a workload's ReplicaSets differ only in the hash at their end.
    return pod.owner.name.rpartition("-")[0] == replica_set.rpartition("-")[0]


def _decode_replica(raw: _Raw) -> Replica:
    status = raw.get("status") or {}
    ready = (
        condition
        for condition in status.get("conditions") or ()
        if (condition["type"], condition["status"]) == ("Ready", "True")
    )
    sidecars = {
        container["name"]
        for container in raw["spec"].get("initContainers") or ()
        if container.get("restartPolicy") == "Always"
    }
    return Replica(
        pod=decode_pod(raw),
        cost=int((raw["metadata"].get("annotations") or {}).get(DELETION_COST) or 0),
        ready_at=next((unix_seconds_or_none(condition.get("lastTransitionTime")) for condition in ready), None),
        adopted=controller_of(raw["metadata"]) is not None,
        restarts=(
            _most_restarts(status.get("containerStatuses") or ()),
            _most_restarts(
                container_status
                for container_status in status.get("initContainerStatuses") or ()
                if container_status["name"] in sidecars
            ),
        ),
    )


def _most_restarts(containers: Iterable[_Raw]) -> int:
    return max((int(container.get("restartCount") or 0) for container in containers), default=0)

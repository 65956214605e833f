"""Read a detached pod's ReplicaSet and its pods, for a rollback."""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any

from policies.surge.undo import ReplicaSetState
from policies.values.pods import MOVE_FOR_LOAD, Owner, Pod
from policies.values.workload_kinds import REPLICA_SET, kind_by_hash
from sources.kube import listing
from sources.kube.api import ApiError, Forbidden, KubeApi
from sources.kube.decode.fields import MalformedObject, decode_checked
from sources.kube.decode.pods import controller_of, decode_pod
from sources.kube.listing import named
from sources.kube.refreshing import selector_query, sibling_selector

_Raw = Mapping[str, Any]


def read_replica_set(api: KubeApi, detached: _Raw, *, now: float) -> ReplicaSetState:
    """Read a detached pod's ReplicaSet and its pods. The uninstall hook may only list pods, so that is enough."""
    pod = decode_checked(decode_pod, detached)
    kind = listing.REPLICA_SETS
    name = _replica_set_name(pod, detached)
    if name is None:
        return ReplicaSetState(old=pod, now=now)
    size, least, opt_in = _read_workload(api, pod, name)
    sets: Mapping[str, Any] = {}
    with suppress(Forbidden):
        sets = named(kind, name, pod.namespace).read(api).values
    for replica_set in sets.values():  # it may have been made anew, and would adopt the pod all the same
        pod = replace(pod, owner=Owner(REPLICA_SET.name, name, replica_set.workload.uid))
    labels = selector_query(sibling_selector({kind.name: sets}, pod)) or kind_by_hash(pod.labels).hash_label
    page = listing.list_raw(api, f"/api/v1/namespaces/{pod.namespace}/pods", select={"labelSelector": labels})
    listed = (decode_checked(decode_pod, raw) for raw in page.items)
    others = [other for other in listed if other.uid != pod.uid and _is_related(other, name)]
    own = [other for other in others if other.owner == pod.owner]
    return ReplicaSetState(
        old=pod,
        now=now,
        members=tuple(other for other in own if other.detached is None),
        surging=tuple(other for other in own if other.detached is not None),
        wanted=next((replica_set.workload.wanted for replica_set in sets.values()), None),
        size=size,
        ready=sum(other.ready and other.detached is None for other in others),
        least=least,
        opt_in=opt_in,
    )


def _read_workload(api: KubeApi, pod: Pod, replica_set: str) -> tuple[int | None, int, str]:
    """Return a workload's replicas, how many of them a rollout keeps Ready, and its `move-for-load` annotation."""
    path = kind_by_hash(pod.labels).path(pod.namespace)
    name = replica_set.rpartition("-")[0]
    with suppress(ApiError, MalformedObject):  # an undo must work while the workload cannot be read
        for raw in listing.list_raw(api, path, select={"fieldSelector": f"metadata.name={name}"}).items:
            size, least = decode_checked(_decode_size, raw)
            return size, least, (raw["metadata"].get("annotations") or {}).get(MOVE_FOR_LOAD, "")
    return None, 0, ""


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

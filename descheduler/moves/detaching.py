"""Patches that detach a pod from its ReplicaSet and reattach it, for surges.

This module makes no decisions.

Each patch is conditional on the pod's UID and resourceVersion, so one that arrives late changes nothing.
"""

from collections.abc import Mapping
from typing import Any, Final

from descheduler.evictor import CALL_SECONDS, READ_SECONDS, pod_path
from policies.values.pods import Pod
from policies.values.surges import DETACHED, MOVE, MOVE_DEADLINE, TEMPLATE_HASH
from sources.kube import listing
from sources.kube.api import Conflict, KubeApi, NotFound
from sources.kube.decode_fields import rfc3339

RawPod = Mapping[str, Any]
ATTEMPTS: Final = 3  # after conflicts: a kubelet writes a pod's status now and then
_MERGE: Final = "application/merge-patch+json"


def read_pod(api: KubeApi, pod: Pod) -> RawPod | None:
    """Read a pod from the API. Return None if it is gone or another pod now has its name.

    Raises:
        ApiError: it could not be read.
    """
    try:
        raw = api.request("GET", pod_path(pod), timeout=READ_SECONDS).body
    except NotFound:
        return None
    return raw if raw.get("metadata", {}).get("uid") == pod.uid else None


def is_attached(raw: RawPod) -> bool:
    """Return whether a pod has the template hash and the controller reference that detaching removes."""
    labels, owners = raw["metadata"].get("labels") or {}, raw["metadata"].get("ownerReferences") or ()
    return TEMPLATE_HASH in labels and DETACHED not in labels and any(one.get("controller") for one in owners)


def list_detached(api: KubeApi) -> list[Pod]:
    """Return the cluster's detached pods.

    Raises:
        ApiError: they could not be listed.
    """
    pods = listing.list_kind(api, listing.PODS, select={"labelSelector": DETACHED}).values.values()
    return [pod for pod in pods if not pod.terminating]


def detach(api: KubeApi, raw: RawPod, *, move: str, deadline: float, dry_run: bool = False) -> None:
    """Detach a pod from its ReplicaSet, and mark it with the surge's name and deadline.

    The ReplicaSet remains the pod's owner but is no longer its controller.

    Raises:
        ApiError: the patch failed or got no response.
    """
    metadata = raw["metadata"]
    owners = [{**one, "controller": False} if one.get("controller") else one for one in metadata["ownerReferences"]]
    changes = {
        "labels": {TEMPLATE_HASH: None, DETACHED: metadata["labels"][TEMPLATE_HASH]},
        "annotations": {MOVE: move, MOVE_DEADLINE: rfc3339(deadline)},
        "ownerReferences": owners,
    }
    _patch(api, raw, changes, dry_run=dry_run)


def give_back(api: KubeApi, pod: Pod, *, move: str) -> bool:
    """Restore a detached pod's template hash label so that its ReplicaSet adopts it again.

    Return False if the pod is gone or was not detached by the surge that `move` names.

    Raises:
        ApiError: the pod may still be detached.
    """
    for _ in range(ATTEMPTS - 1):
        try:
            return _give_back(api, pod, move=move)
        except Conflict:
            continue
    return _give_back(api, pod, move=move)


def _give_back(api: KubeApi, pod: Pod, *, move: str) -> bool:
    raw = read_pod(api, pod)
    if raw is None or raw["metadata"].get("deletionTimestamp"):
        return False
    labels, annotations = (raw["metadata"].get(name) or {} for name in ("labels", "annotations"))
    if DETACHED not in labels or annotations.get(MOVE, "") not in {move, ""}:
        return False
    changes = {
        "labels": {TEMPLATE_HASH: labels[DETACHED], DETACHED: None},
        "annotations": {MOVE: None, MOVE_DEADLINE: None},
    }
    try:
        _patch(api, raw, changes)
    except NotFound:
        return False
    return True


def _patch(api: KubeApi, raw: RawPod, changes: Mapping[str, Any], *, dry_run: bool = False) -> None:
    metadata = raw["metadata"]
    # A dry run asks about rights and admission only, and must not fail because the pod's status has changed.
    conditions = {name: metadata[name] for name in (("uid",) if dry_run else ("uid", "resourceVersion"))}
    api.request(
        "PATCH",
        f"/api/v1/namespaces/{metadata['namespace']}/pods/{metadata['name']}",
        query={"dryRun": "All"} if dry_run else None,
        body={"metadata": {**conditions, **changes}},
        content_type=_MERGE,
        timeout=CALL_SECONDS,
    )

"""Patches that detach a pod from its ReplicaSet and reattach it, for surges.

This module makes no decisions.

Both are conditional on the pod's UID and resourceVersion, so one that arrives late changes nothing.
A request that fails raises `ApiError`. A patch that got no response may have been applied all the same.

Other controllers see a detached pod as follows. This is read from their source code, and has not been run.
`policies/values/gateways.py` has the gateways, which need care.

* Argo CD 3.5.1 leaves alone what has an owner reference and is not in Git. Flux (kustomize-controller 1.9.4,
  helm-controller 0131f22) touches only what it has applied.
* Cilium (`pkg/labelsfilter/filter.go` at 03cabc0a) leaves labels that begin with `pod-template-hash` out of a pod's
  identity, so the mark begins with that.
* The HPA (`replica_calculator.go`, 1.37.2) counts both pods.
* VPA (`pods_restriction_factory.go`, 1.8.1) sees detached pods as a group of their own. Once
  that group has `minReplicas` pods, only a PDB limits their eviction.
* Flagger (`deployment_ready.go` at 215c8596) makes an analysis wait, and a canary's progress deadline runs. OLM
  (`status_viewer.go` at 992bb097) reports `ComponentUnhealthy` without `Available`. Both do the same after an eviction.
* KubeElasti (`opsInformer.go` at 9bf20be) finds the Ready pod by the Deployment's selector. It proxies only while
  `status.replicas` is 0, before the replacement exists.
* Metrics may name the pod instead of its Deployment: Linkerd's do (`metadata_api.go` at b24cd405).
* KEDA (01305c86), its HTTP add-on (59b2f6a1) and the AWS Load Balancer Controller (225f4456) are not affected, because
  they read `spec.replicas` or endpoints.
"""

from collections.abc import Mapping
from typing import Any, Final

from descheduler.evictor import CALL_SECONDS, READ_SECONDS, pod_path
from policies.values.drains import DAEMON_POD, OWN_DURATION, UNCOUNTED
from policies.values.pods import DO_NOT_DISRUPT, Pod
from policies.values.surges import DELETION_COST, DETACHED, LOWEST_COST, MOVE, MOVE_DEADLINE
from policies.values.workload_kinds import MARKS, REPLICA_SET, find_mark, kind_by_hash
from sources.kube import listing
from sources.kube.api import MERGE_PATCH, KubeApi, NotFound
from sources.kube.decode.fields import rfc3339

RawPod = Mapping[str, Any]
Reference = Mapping[str, Any]
ATTEMPTS: Final = 3  # after conflicts: a kubelet writes a pod's status now and then


def read_pod(api: KubeApi, pod: Pod) -> RawPod | None:
    """Read a pod from the API. Return None if it is gone or another pod now has its name."""
    try:
        raw = api.request("GET", pod_path(pod), timeout=READ_SECONDS).body
    except NotFound:
        return None
    return raw if raw.get("metadata", {}).get("uid") == pod.uid else None


def is_attached(raw: RawPod) -> bool:
    """Return whether a pod has the template hash and the controller reference that detaching removes."""
    labels = raw["metadata"].get("labels") or {}
    owners = raw["metadata"].get("ownerReferences") or ()
    return (
        kind_by_hash(labels).surges and find_mark(labels) is None and any(owner.get("controller") for owner in owners)
    )


def list_detached(api: KubeApi) -> list[Pod]:
    """Return the cluster's detached pods."""
    lists = (listing.list_kind(api, listing.PODS, select={"labelSelector": label}) for label in MARKS)
    return [pod for listed in lists for pod in listed.values.values() if not pod.terminating]


def read_detached(api: KubeApi, pod: Pod, *, move: str) -> RawPod | None:
    """Read a pod, unless it is gone or was not detached by the surge that `move` names."""
    raw = read_pod(api, pod)
    if raw is None or raw["metadata"].get("deletionTimestamp"):
        return None
    labels, annotations = (raw["metadata"].get(name) or {} for name in ("labels", "annotations"))
    return raw if find_mark(labels) and annotations.get(MOVE, "") in {move, ""} else None


def read_stand_in(api: KubeApi, pod: Pod) -> Reference | None:
    """Return a reference to the workload, to control the pod while it is detached, or None if there is none."""
    if pod.owner is None:
        return None
    path = REPLICA_SET.path(pod.namespace)
    select = f"metadata.name={pod.owner.name}"
    sets = listing.list_raw(api, path, select={"fieldSelector": select}).items
    owners = (
        owner for raw in sets for owner in raw["metadata"].get("ownerReferences") or () if owner.get("controller")
    )
    # Without blockOwnerDeletion, for which OpenShift demands a right on the workload.
    return next(
        ({key: owner[key] for key in ("apiVersion", "kind", "name", "uid", "controller")} for owner in owners), None
    )


def detach(  # noqa: PLR0913  # the marks
    api: KubeApi,
    raw: RawPod,
    *,
    move: str,
    deadline: float,
    stand_in: Reference,
    dry_run: bool = False,
    uncounting: Mapping[str, str] | None = None,
) -> float | None:
    """Detach a pod from its ReplicaSet, and mark it with the surge's name and deadline.

    The ReplicaSet remains the pod's owner but is no longer its controller. `stand_in` becomes that.
    `uncounting` are annotations for an autoscaler. They are left out if the pod already has one of them.
    Return the server's time of the patch, in whole seconds, if it says that.
    """
    metadata = raw["metadata"]
    kind = kind_by_hash(metadata["labels"])
    owners = [
        {**owner, "controller": False} if owner.get("controller") else owner for owner in metadata["ownerReferences"]
    ]
    added = uncounting if uncounting and uncounting.keys().isdisjoint(metadata.get("annotations") or ()) else {}
    changes = {
        "labels": {kind.hash_label: None, kind.mark: metadata["labels"][kind.hash_label]},
        "annotations": {MOVE: move, MOVE_DEADLINE: rfc3339(deadline), **added},
        "ownerReferences": [*owners, stand_in],
    }
    return _patch(api, raw, changes, dry_run=dry_run)


def cheapen(api: KubeApi, pod: Pod) -> None:
    """Give a pod the lowest deletion cost."""
    body = {"metadata": {"uid": pod.uid, "annotations": {DELETION_COST: str(LOWEST_COST)}}}
    api.request("PATCH", pod_path(pod), body=body, content_type=MERGE_PATCH, timeout=CALL_SECONDS)


def attach(api: KubeApi, raw: RawPod, *, dry_run: bool = False) -> None:
    """Restore a detached pod's template hash. Its ReplicaSet then adopts it, and deletes a pod of its own choice."""
    labels = raw["metadata"]["labels"]
    owners = raw["metadata"].get("ownerReferences") or ()
    mark = find_mark(labels) or DETACHED
    changes: dict[str, Any] = {
        "labels": {MARKS[mark]: labels[mark], mark: None},
        "annotations": {MOVE: None, MOVE_DEADLINE: None},
    }
    annotations = raw["metadata"].get("annotations") or {}
    if UNCOUNTED in annotations:
        changes["annotations"] |= {DAEMON_POD: None, UNCOUNTED: None}
    if annotations.get(DO_NOT_DISRUPT, "").endswith(OWN_DURATION):
        changes["annotations"][DO_NOT_DISRUPT] = None
    if mark != DETACHED:  # an earlier release's mark comes without a stand-in, which would prevent the adoption
        changes["ownerReferences"] = [owner for owner in owners if not owner.get("controller")]
    _patch(api, raw, changes, dry_run=dry_run)


def _patch(api: KubeApi, raw: RawPod, changes: Mapping[str, Any], *, dry_run: bool = False) -> float | None:
    metadata = raw["metadata"]
    # A dry run asks about rights and admission only, and must not fail because the pod's status has changed.
    conditions = {name: metadata[name] for name in (("uid",) if dry_run else ("uid", "resourceVersion"))}
    return api.request(
        "PATCH",
        f"/api/v1/namespaces/{metadata['namespace']}/pods/{metadata['name']}",
        query={"dryRun": "All"} if dry_run else None,
        body={"metadata": {**conditions, **changes}},
        content_type=MERGE_PATCH,
        timeout=CALL_SECONDS,
    ).date

"""Rails about a pod's data and devices."""

from collections.abc import Iterator
from typing import Final

from policies.eviction.context import EvictionContext
from policies.values.evictions import Candidate, Refusal
from policies.values.pods import SAFE_TO_EVICT, SAFE_VOLUMES, Pod, volume_names
from policies.values.volumes import Volume

LOCAL_STORAGE: Final = "local-storage"


def check_local_storage(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Pods whose data would not follow them are not evicted: a replacement starts with empty volumes.

    What is in emptyDir and hostPath volumes stays on the node. Generic ephemeral volumes (`volumes[].ephemeral`) are
    deleted with their pod, wherever their disk is. So are a driver's inline volumes (`volumes[].csi`), which protect
    unless they say `readOnly: true`, as those with secrets and certificates do. The same holds for
    PersistentVolumeClaims that the pod owns by an owner reference, and for those that are being deleted: they last only
    as long as a pod uses them.

    A volume that holds nothing worth keeping can be released. A pod may go once all of its local volumes are:

    * `eviction.discardEmptyDirs` releases emptyDir volumes: `all`, those in `memory`, or those up to `maxSizeLimit`.
    * `cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: "tmp,cache"` on the pod releases the emptyDir and
      hostPath volumes of these names; `cluster-autoscaler.kubernetes.io/safe-to-evict: "true"` on the pod, all of them.

    Nothing releases the other kinds of volume.
    """
    pod = candidate.pod
    released = _released(pod, context) if pod.node_volumes else ()
    volumes = [name for name in pod.local_storage if name not in released]
    if volumes:
        return Refusal(LOCAL_STORAGE, f"local storage on {candidate.node}: {', '.join(volumes)}{_hint(pod, volumes)}")
    claims = sorted({*_claims_deleted_with_pod(candidate, context)})
    return Refusal(LOCAL_STORAGE, f"claims that would be deleted with the pod: {', '.join(claims)}") if claims else None


def _released(pod: Pod, context: EvictionContext) -> set[str]:
    """Return the names of the volumes whose content the pod's annotations or the policy give up."""
    safe = pod.annotations.get(SAFE_TO_EVICT) == "true"
    named = volume_names(pod.annotations.get(SAFE_VOLUMES, ""))
    discarded = context.policy.eviction.discard_empty_dirs
    return {one.name for one in pod.node_volumes if safe or one.name in named or discarded.cover(one)}


def _hint(pod: Pod, volumes: list[str]) -> str:
    """Name the setting, where it could release all of these volumes."""
    empty_dirs = {one.name for one in pod.node_volumes if not one.host_path}
    return " (emptyDir, not covered by eviction.discardEmptyDirs)" if empty_dirs.issuperset(volumes) else ""


def _claims_deleted_with_pod(candidate: Candidate, context: EvictionContext) -> Iterator[str]:
    pod = candidate.pod
    for name in pod.claims:
        claim = context.cluster.claims.get(f"{pod.namespace}/{name}")
        if claim is not None and claim.terminating:
            yield name
    yield from (claim.name for claim in context.view.claims_owned_by.get(pod.uid, ()))


CLAIMS: Final = "claims"


def check_claims(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """With `eviction.evictPodsWithClaims: false`, no pod that uses a PersistentVolumeClaim is evicted.

    Otherwise such a pod may move if every volume can be attached at the destination, given its zone or node affinity,
    its access mode and the attach limit in that node's CSINode.
    """
    claims = candidate.pod.claims
    if not claims or context.policy.eviction.evict_pods_with_claims:
        return None
    return Refusal(CLAIMS, f"eviction.evictPodsWithClaims is false and the pod claims {', '.join(claims)}")


NODE_BOUND_VOLUME: Final = "node-bound-volume"


def check_node_bound_volume(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Pods whose volume exists on one node only are never evicted; nor those whose claim is unbound or unknown.

    A volume is bound to a node if it is `local` or `hostPath`, if its node affinity names a single host, or if one node
    at most matches it (drivers of local disks label nodes by keys of their own). Zones and regions bind to no
    node.
    """
    for name in candidate.pod.claims:
        why = _why_node_bound(f"{candidate.pod.namespace}/{name}", context)
        if why is not None:
            return Refusal(NODE_BOUND_VOLUME, why)
    return None


def _why_node_bound(key: str, context: EvictionContext) -> str | None:
    claim = context.cluster.claims.get(key)
    if claim is None:
        return f"claim {key} is not known"
    if claim.volume is None:
        return f"claim {key} is unbound"
    volume = context.cluster.volumes.get(claim.volume)
    if volume is None:
        return f"volume {claim.volume} of claim {key} is not known"
    if volume.local or _reaches_one_node(volume, context):
        return f"volume {claim.volume} of claim {key} exists on one node only"
    return None


def _reaches_one_node(volume: Volume, context: EvictionContext) -> bool:
    terms = volume.node_terms
    if terms is None or any(_is_wide(one.key) for term in terms for one in term.expressions):
        return False
    nodes = context.cluster.nodes.values()
    return sum(any(term.matches(node.labels, node.name) for term in terms) for node in nodes) <= 1


def _is_wide(key: str) -> bool:
    return "zone" in key or "region" in key


DEVICE_CLAIMS: Final = "device-claims"


def check_device_claims(candidate: Candidate, _context: EvictionContext) -> Refusal | None:
    """Pods with devices from ResourceClaims are never evicted: Bayplan does not read which devices are free.

    The device of a claim may be on one node only, or all others may be taken: kube-scheduler would leave the
    replacement pending. Plans place no pending pod with such claims either. The same holds for a pod whose extended
    resource DRA serves; one that a device plugin advertises does not protect the pod.
    """
    devices = candidate.pod.devices
    return Refusal(DEVICE_CLAIMS, f"claims devices: {', '.join(devices)}") if devices else None

"""Checks about a pod's data and devices."""

from collections.abc import Iterator, Mapping
from typing import Final

from policies.eviction.checks.injected_volumes import injected_empty_dirs
from policies.eviction.checks.stateful import is_single, opts_in, written_volumes
from policies.eviction.checks.surge import require_opt_in
from policies.eviction.context import EvictionContext
from policies.model.policy import Policy
from policies.values.evictions import Action, Candidate, Refusal
from policies.values.messages import with_advice
from policies.values.plans import CONSOLIDATION, RELIEF, RULE
from policies.values.pods import (
    MOVE_FOR_LOAD,
    SAFE_TO_EVICT,
    SAFE_VOLUMES,
    NodeVolume,
    Pod,
    is_stateful,
    volume_names,
)
from policies.values.resources import has_devices
from policies.values.state_signs import RUNS_ONCE, UNSAVED, describe_sign
from policies.values.volumes import Volume

LOCAL_STORAGE: Final = "local-storage"


def check_local_storage(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod would lose data in a local volume.

    That is an emptyDir, a hostPath, an ephemeral or writable inline CSI volume, or a PVC that the pod owns or that is
    being deleted. Known scratch space, such as an emptyDir at `/tmp`, does not count.

    What to do: If the data may be lost,
    [release the volume](../setup/which-pods-move.md#emptydir-hostpath-and-local-storage).

    `safe-to-evict: "true"` allows all of a pod's emptyDirs and hostPaths to be lost. The other settings that do so are
    the rest of `eviction.discardEmptyDirs`, and `eviction.evictPodsWithHostPaths`.
    """
    pod = candidate.pod
    released = context.policy.eviction.descheduler_annotations.release(pod.annotations)
    # The kubelet has already given up the volumes of a pod that has ended.
    released = released or candidate.action is Action.CLEAN_UP
    if pod.local_storage and not released and (kept := kept_volumes(candidate, context)):
        why = f"local storage on {candidate.node}: {_described(kept, pod)}"
        advice = _override(kept, pod)
        return Refusal(LOCAL_STORAGE, with_advice(why, advice) if advice else why)
    claims = sorted({*_claims_deleted_with_pod(candidate, context)})
    return Refusal(LOCAL_STORAGE, f"these PVCs would be deleted with the pod: {', '.join(claims)}") if claims else None


def kept_volumes(candidate: Candidate, context: EvictionContext) -> dict[str, list[str]]:
    """Return the local volumes that neither the pod's annotations nor the policy mark as disposable.

    The result maps each volume's name to the mount paths that `eviction.discardEmptyDirs` does not match.
    """
    pod = candidate.pod
    ref = context.ref(candidate)
    discarded = context.policy.eviction.discard_empty_dirs
    kind = ref.kind if ref else ""
    unreleased = _unreleased_volumes(pod, kind, context)
    paths = {volume.name: [*filter(None, discarded.unmatched(volume, owner_kind=kind))] for volume in unreleased}
    released = {volume.name for volume in pod.node_volumes} - paths.keys()
    return {name: [] for name in pod.local_storage if name not in released} | paths


def _unreleased_volumes(pod: Pod, owner_kind: str, context: EvictionContext) -> Iterator[NodeVolume]:
    """Yield the emptyDirs and host paths that neither an annotation nor a setting marks as disposable."""
    if not pod.node_volumes or pod.annotations.get(SAFE_TO_EVICT) == "true":
        return
    eviction = context.policy.eviction
    named = volume_names(pod.annotations.get(SAFE_VOLUMES, ""))
    if eviction.discard_empty_dirs.injected:
        named += injected_empty_dirs(pod, context.cluster)
    for volume in pod.node_volumes:
        allowed = volume.name in named or (volume.host_path and eviction.evict_pods_with_host_paths)
        if not (allowed or eviction.discard_empty_dirs.cover(volume, owner_kind=owner_kind)):
            yield volume


def _override(kept: Mapping[str, list[str]], pod: Pod) -> str:
    """Name the annotation that releases these volumes, if there is one."""
    if kept.keys() - {volume.name for volume in pod.node_volumes}:
        return ""
    names = ",".join((*volume_names(pod.annotations.get(SAFE_VOLUMES, "")), *kept))
    return f'if the content may be lost, annotate its pods {SAFE_VOLUMES}: "{names}"'


def _described(kept: Mapping[str, list[str]], pod: Pod) -> str:
    """List volumes with their mount paths. If all are emptyDirs, also mention `eviction.discardEmptyDirs`."""
    text = ", ".join(f"{name} at {' and '.join(paths)}" if paths else name for name, paths in kept.items())
    empty_dirs = {volume.name for volume in pod.node_volumes if not volume.host_path}
    return f"{text} (emptyDir, not covered by eviction.discardEmptyDirs)" if empty_dirs.issuperset(kept) else text


def _claims_deleted_with_pod(candidate: Candidate, context: EvictionContext) -> Iterator[str]:
    pod = candidate.pod
    for name in pod.claims:
        claim = context.cluster.claims.get(f"{pod.namespace}/{name}")
        if claim is not None and claim.terminating:
            yield name
    yield from (claim.name for claim in context.view.claims_owned_by.get(pod.uid, ()))


CLAIMS: Final = "claims"


def check_claims(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod uses a PersistentVolumeClaim (PVC), and your policy protects such pods.

    What to do: Set `eviction.evictPodsWithClaims: true`, or remove the class from `eviction.protectedStorageClasses`.

    Otherwise the pod's volumes must be attachable at the destination, given zone, node affinity, access mode and
    CSINode attach limit.
    """
    pod = candidate.pod
    eviction = context.policy.eviction
    if not pod.claims or eviction.descheduler_annotations.release(pod.annotations):
        return None
    if not eviction.evict_pods_with_claims:
        return Refusal(CLAIMS, f"eviction.evictPodsWithClaims is false and the pod uses PVC {', '.join(pod.claims)}")
    if not eviction.protected_storage_classes:
        return None
    for name in pod.claims:
        claim = context.cluster.claims.get(f"{pod.namespace}/{name}")  # `node-bound-volume` refuses an unknown one
        if claim is not None and claim.storage_class in eviction.protected_storage_classes:
            return Refusal(CLAIMS, f"PVC {name} has the class {claim.storage_class} (eviction.protectedStorageClasses)")
    return None


STATEFUL_SET: Final = "stateful-set"


def check_stateful_set(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod belongs to a StatefulSet that has not opted in to moves for load, latency or consolidation.

    What to do: Annotate the StatefulSet with `bayplan.dev/move-for-load: "true"`.

    This takes `eviction.statefulSetsForLoad: opt-in`. An annotation on the pod takes precedence. In a fix, or in a plan
    for pending pods or for `plan.keepRoom`, only `evicts-first` demands the annotation.
    """
    pod = candidate.pod
    if context.policy.eviction.stateful_sets_for_load == "always" or not is_stateful(pod):
        return None
    applies = candidate.needs_extender if context.section == "eviction" else candidate.rule in {RELIEF, CONSOLIDATION}
    if not applies or opts_in(MOVE_FOR_LOAD, pod, context.workload(candidate)):
        return None
    message = f'eviction.statefulSetsForLoad is opt-in, and {pod} is not annotated {MOVE_FOR_LOAD}: "true"'
    return Refusal(STATEFUL_SET, message)


NODE_BOUND_VOLUME: Final = "node-bound-volume"


def check_node_bound_volume(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod has a volume that exists on only one node, or a PVC that is unbound or unknown.

    What to do: Use network storage if the pod should move.

    A volume is node-bound if it is `local` or `hostPath`, or its node affinity names one host or matches at most one
    node. Zones and regions do not count.
    """
    for name in candidate.pod.claims:
        why = why_node_bound(f"{candidate.pod.namespace}/{name}", context)
        if why is not None:
            return Refusal(NODE_BOUND_VOLUME, why)
    return None


def why_node_bound(key: str, context: EvictionContext) -> str | None:
    claim = context.cluster.claims.get(key)
    if claim is None:
        return f"PVC {key} not found"
    if claim.volume is None:
        return f"PVC {key} is unbound"
    volume = context.cluster.volumes.get(claim.volume)
    if volume is None:
        return f"volume {claim.volume} of PVC {key} not found"
    if volume.local or _reaches_one_node(volume, context):
        return f"volume {claim.volume} of PVC {key} exists on one node only"
    return None


def _reaches_one_node(volume: Volume, context: EvictionContext) -> bool:
    terms = volume.node_terms
    if terms is None or any(_is_wide(expression.key) for term in terms for expression in term.expressions):
        return False
    nodes = context.cluster.nodes.values()
    return sum(any(term.matches(node.labels, node.name) for term in terms) for node in nodes) <= 1


def _is_wide(key: str) -> bool:
    return "zone" in key or "region" in key


LOCAL_STATE: Final = "local-state"


def check_local_state(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod is a single replica with [a sign of state](#signs-of-workers-and-of-state), and no volume to keep it on.

    What to do: If the files in its containers may be lost, annotate it with `bayplan.dev/move-for-load: "true"`.
    """
    pod = candidate.pod
    sign = describe_sign(pod.state_sign) if pod.state_sign and pod.state_sign not in {UNSAVED, *RUNS_ONCE} else None
    if sign is None or (workload := context.workload(candidate)) is None or not is_single(workload):
        return None
    if pod.data_store or any(written_volumes(pod, context.cluster)):  # other checks demand an opt-in for these
        return None
    why = f"it is the only replica, and {sign}"
    return require_opt_in(LOCAL_STATE, why, "if its files may be lost,", candidate, context)


DEVICE_CLAIMS: Final = "device-claims"


def check_device_claims(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod has devices from Dynamic Resource Allocation (DRA).

    Bayplan moves such a pod only to make room for a Pending pod, and only if it can count the devices. GPUs from a
    device plugin are not affected.

    What to do: Check that `plan.trigger` is not `off`. `bayplan doctor` names what cannot be counted, such as a shared
    ResourceClaim, `firstAvailable`, or a device that several pods can share.

    This covers ResourceClaims and extended resources that DRA serves.
    """
    pod = candidate.pod
    policy = context.policy
    if not pod.devices:
        return None
    uses = f"uses DRA devices: {', '.join(pod.devices)}"
    if not policy.plan.makes_room:
        return Refusal(DEVICE_CLAIMS, uses)
    if why := why_devices_uncounted(pod, policy):
        return Refusal(DEVICE_CLAIMS, why)
    return None if context.purpose == RULE else Refusal(DEVICE_CLAIMS, f"{uses}; it moves only for a waiting pod")


def why_devices_uncounted(pod: Pod, policy: Policy) -> str | None:
    """Return why plans cannot tell where a pod's DRA devices are free, if it asks for any."""
    counted = has_devices(pod.requests)
    if not (pod.devices or pod.device_problem or counted):
        return None
    if not policy.plan.makes_room:
        names = ", ".join(pod.devices) or "extended resources"
        return f"has device claims, and device availability is not tracked: {names} (plan.trigger is off)"
    untried = pod.node is None and pod.unschedulable_since is None  # kube-scheduler waits for the claims
    if counted and untried and not all(device.claim for device in pod.device_claims):
        return "its ResourceClaim has not been created; a ResourceQuota may be used up"
    why = pod.device_problem or "no ResourceSlices and ResourceClaims were read"
    return None if counted else f"its DRA devices cannot be counted: {why}"

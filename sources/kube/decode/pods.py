"""Decode pods, including their health. `requests.py` works out their effective resource requests.

The descheduler decodes pods in full. The extender, which holds up to 150,000 pods, uses a lean form with fewer fields.

This code runs for every pod in the cluster, so it uses plain loops: calling `any` on a generator is three times slower.
"""

import posixpath
import re
from collections.abc import Mapping
from copy import copy
from dataclasses import fields, make_dataclass
from functools import cache
from sys import intern
from typing import Any, Final

from policies.values.cluster import LISTS_OF
from policies.values.data_stores import data_store_of
from policies.values.health import OOM_KILLED, ContainerHealth, PodCondition, PodHealth, Role
from policies.values.pods import GATED, NOT_IN_SAMPLE, DeviceClaim, NodeVolume, Owner, Phase, Pod
from policies.values.resources import CPU, MEMORY, NOTHING, Resources, total, whole
from policies.values.state_signs import CLIENT_SIDECARS, STORE_PORTS, sign_in_name, strongest_sign
from policies.values.stray_objectives import annotations_to_keep
from policies.values.surges import DELETION_COST, DETACHED, MOVE, MOVE_DEADLINE, Detachment
from policies.values.work_signs import COSTLY_TO_DELETE, Program, find_work_word
from policies.values.workload_kinds import MARKS, REPLICA_SET, find_mark, kind_by_hash
from sources.kube.decode.fields import (
    IN_TREE_SOURCES,
    DecodeCache,
    disk_of,
    has_soft_spread,
    intern_or_none,
    labels_of,
    pod_constraints,
    repelling_constraints,
    resources,
    running_containers,
    shared_seconds,
    unix_seconds,
    unix_seconds_or_none,
)
from sources.kube.decode.images import decode_version
from sources.kube.decode.objects import groups_of
from sources.kube.decode.probes import decode_start_allowance
from sources.kube.decode.requests import deferred_growth, handed_out, requests_and_parts
from sources.kube.preferred_terms import without_preference

_Raw = Mapping[str, Any]
_MIRROR: Final = "kubernetes.io/config.mirror"
_CONFIG_SOURCE: Final = "kubernetes.io/config.source"  # where a kubelet got a pod from: api, or file and http (static)
_LEFT_BEHIND: Final = frozenset({"emptyDir", "hostPath", "ephemeral"})
_SHARES: Final = frozenset({"nfs", "azureFile", "cephfs", "glusterfs", "rbd", "iscsi", "fc", "flexVolume"})
_DEFAULT_GRACE: Final = 30
_PAUSE_IMAGE: Final = re.compile(r"(^|/)pause(-amd64|-arm64)?([:@][^/]*)?$")
# The volume sources that decisions read; most volumes are none of these.
STORAGE_SOURCES: Final = _LEFT_BEHIND | _SHARES | {"csi", "persistentVolumeClaim", *IN_TREE_SOURCES}
_EMPTY: Final[_Raw] = {}

_phase: Final = cache(Phase)  # an Enum's own lookup takes ten times as long
# `Pod` with the same slots, but not frozen: a frozen class sets each of its fields through a call, which was a
# quarter of the time to decode a pod.
_PodDraft: Final = make_dataclass(
    "_PodDraft", [(field.name, field.type, copy(field)) for field in fields(Pod)], slots=True, eq=False, repr=False
)

STATUS_LISTS: Final[Mapping[Role, str]] = {
    "main": "containerStatuses",
    "init": "initContainerStatuses",
    "ephemeral": "ephemeralContainerStatuses",
}


def decode_pod(raw: _Raw) -> Pod:
    """Decode a pod with every field that a rule or safety check uses."""
    metadata = raw["metadata"]
    spec = raw["spec"]
    status = raw.get("status") or _EMPTY
    pod = _draft(metadata, spec, status)
    _read_protections(pod, metadata, spec)
    pod.gated = bool(spec.get("schedulingGates"))
    if "affinity" in spec:
        spec = without_preference(spec)
    pod.constraints = pod_constraints(spec, namespace=pod.namespace, labels=pod.labels)
    pod.soft_spread = has_soft_spread(spec)
    running = running_containers(spec)
    _read_signs(pod, metadata, running)
    pod.floating_tag, pod.version = decode_version(spec, status)
    pod.host_network = bool(spec.get("hostNetwork"))
    pod.limits = _limits(running, spec, status)
    if len(running) > 1:
        pod.container_cpu_limit = _lowest_cpu_limit(running)
    pod.start_allowance = shared_seconds(decode_start_allowance(spec))
    if pod.devices:
        pod.device_claims = decode_device_claims(spec, status)
    pod.as_created = metadata.get("generation") == 1  # pods have a generation since Kubernetes 1.33
    pod.health = decode_health(status, ready=pod.ready) if pod.node else None
    return _frozen(pod)


def _read_protections(pod: Any, metadata: _Raw, spec: _Raw) -> None:  # noqa: ANN401  # a `_PodDraft`
    """Add the fields by which safety checks keep a pod on its node: annotations, grace period, groups and volumes."""
    annotations = metadata.get("annotations") or _EMPTY
    pod.annotations = annotations_to_keep(annotations, labels=_EMPTY)  # a pod keeps all its labels anyway
    pod.static = _is_static(annotations, metadata)
    pod.grace_seconds = shared_seconds(_grace(metadata, spec))
    if pod.terminating:
        pod.grace_ends_at = unix_seconds(metadata["deletionTimestamp"])
    pod.groups = groups_of(spec, namespace=pod.namespace, labels=pod.labels, annotations=annotations, owner=pod.owner)
    if volumes := [volume for volume in spec.get("volumes") or () if not STORAGE_SOURCES.isdisjoint(volume)]:
        pod.local_storage = tuple(volume["name"] for volume in volumes if _is_left_behind(volume))
        pod.node_volumes = _node_volumes(volumes, spec)
        pod.claims = tuple(claim for volume in volumes if (claim := _claim(volume, pod.name)) is not None)
        pod.disks = tuple(disk for volume in volumes if (disk := disk_of(volume)) is not None)
        if len(volumes) > len(pod.local_storage):
            _read_write_access(pod, volumes, spec)


def _read_write_access(pod: Any, volumes: list[_Raw], spec: _Raw) -> None:  # noqa: ANN401  # a `_PodDraft`
    """Add which claims and shares the pod can write to. One without a mount counts, as it may be a block device."""
    only_read: dict[str, bool] = {}
    for container in (*spec["containers"], *(spec.get("initContainers") or ())):
        for mount in container.get("volumeMounts") or ():
            name = mount.get("name")
            only_read[name] = only_read.get(name, True) and mount.get("readOnly")
    written = []
    for volume in volumes:
        source = next(iter(STORAGE_SOURCES.intersection(volume)))
        if not (only_read.get(volume.get("name", "")) or (volume[source] or _EMPTY).get("readOnly")):
            written.append(_claim(volume, pod.name))
            if source in _SHARES:
                pod.writable_shares += (intern(volume["name"]),)
    if len(written) < len(volumes):
        pod.read_only_claims = tuple(claim for claim in pod.claims if claim not in written)


def _limits(running: list[_Raw], spec: _Raw, status: _Raw) -> Resources:
    given = [(container.get("resources") or _EMPTY).get("limits") for container in running]
    whole = (spec.get("resources") or _EMPTY).get("limits")
    return _LIMITS.of(given, whole, handed_out(status, "limits")) if whole or (given and all(given)) else NOTHING


def _lowest_cpu_limit(running: list[_Raw]) -> int:
    limits = (resources((container.get("resources") or _EMPTY).get("limits"))[CPU] for container in running)
    return min(filter(None, limits), default=0)


def _total_limits(containers: list[_Raw | None], whole: _Raw | None, extra: _Raw | None) -> Resources:
    per_container = [*map(resources, containers)]
    amounts = {}
    together = total(per_container) + resources(extra)
    for name in (CPU, MEMORY):
        if pod_level := resources(whole)[name]:
            amounts[name] = pod_level
        elif all(limits[name] for limits in per_container):
            amounts[name] = together[name]
    return Resources({name: amount for name, amount in amounts.items() if amount})


_LIMITS: Final = DecodeCache(_total_limits)


def _read_signs(pod: Any, metadata: _Raw, running: list[_Raw]) -> None:  # noqa: ANN401  # a `_PodDraft`
    """Add the signs of state and of work in progress. Only their words are kept, because commands may hold secrets.

    Other init containers than sidecars do not count: they only wait for a store, or prepare it.
    """
    containers = [
        (raw.get("name"), raw.get("image"), raw.get("command"), raw.get("args"), raw.get("ports")) for raw in running
    ]
    component = pod.labels.get("app.kubernetes.io/component") or pod.labels.get("component") or ""
    owner = pod.owner and (pod.owner.kind, pod.owner.name)
    pod.data_store, pod.state_sign, pod.work_sign = _SIGNS.of(containers, owner, component)

    cost = (metadata.get("annotations") or _EMPTY).get(DELETION_COST)
    if cost and cost.isdecimal() and cost.strip("0"):
        pod.work_sign = COSTLY_TO_DELETE


def _find_signs(containers: list[Any], owner: tuple[str, str] | None, component: str) -> tuple[str, str, str]:
    """Return the data store, the sign of state and the sign of work, which all pods of a template share."""
    programs = [
        Program(name or "", image or "", (*(command or ()), *(arguments or ())), bool(ports))
        for name, image, command, arguments, ports in containers
    ]
    data_store = next(filter(None, (data_store_of(program.image) for program in programs)), "")
    kind, owner_name = owner or ("", "")
    without_hash = owner_name.rpartition("-")[0]
    workload = without_hash if without_hash and kind == REPLICA_SET.name else owner_name
    work_sign = find_work_word(programs, workload=workload, component=component)
    return data_store, _state_sign(containers, without_hash), work_sign


def _state_sign(containers: list[Any], workload: str) -> str:
    """Find a sign of state in a container, a sidecar, or the name of the workload."""
    own_containers = [(name, *rest) for name, *rest in containers if name not in CLIENT_SIDECARS] or containers
    signs = []
    for name, image, _, _, ports in own_containers:
        signs += [sign_in_name(image or ""), sign_in_name(name or "")]
        signs += [str(port["containerPort"]) for port in ports or () if port.get("containerPort") in STORE_PORTS]
    return strongest_sign([*signs, sign_in_name(workload)])


_SIGNS: Final = DecodeCache(_find_signs)


def decode_lean_pod(raw: _Raw) -> Pod:
    """Decode only the fields that the extender needs: no annotations or volumes, and few constraints."""
    pod = _draft(raw["metadata"], raw["spec"], raw.get("status") or _EMPTY)
    if pod.priority < 0 and (pod.pauses or _grace(raw["metadata"], raw["spec"]) == 0):
        return decode_pod(raw)  # it may be a placeholder, which its annotations and volumes decide
    pod.constraints = repelling_constraints(raw["spec"], namespace=pod.namespace)
    return _frozen(pod)


def decode_lean_pod_with_constraints(raw: _Raw) -> Pod:
    """Decode what `decode_lean_pod` does, and all constraints, hard and soft."""
    pod = _draft(raw["metadata"], raw["spec"], raw.get("status") or _EMPTY)
    if pod.priority < 0:
        return decode_pod(raw)  # it may be a placeholder
    pod.constraints = pod_constraints(raw["spec"], namespace=pod.namespace, labels=pod.labels)
    return _frozen(pod)


def decode_lean_pod_with_protections(raw: _Raw) -> Pod:
    """Decode what `decode_lean_pod` does, and the fields that tell whether the pod can ever move."""
    metadata = raw["metadata"]
    spec = raw["spec"]
    status = raw.get("status") or _EMPTY
    pod = _draft(metadata, spec, status)
    if pod.priority < 0:
        return decode_pod(raw)  # it may be a placeholder
    _read_protections(pod, metadata, spec)
    pod.constraints = repelling_constraints(spec, namespace=pod.namespace)
    return _frozen(pod)


def _draft(metadata: _Raw, spec: _Raw, status: _Raw) -> Any:  # noqa: ANN401  # a `_PodDraft`
    """Return a mutable pod with the fields that `decode_pod` and `decode_lean_pod` both need."""
    conditions = {condition["type"]: condition for condition in status.get("conditions") or ()}
    scheduled = conditions.get("PodScheduled")
    ready = conditions.get("Ready")
    pod = _PodDraft(
        namespace=intern(metadata["namespace"]),
        name=metadata["name"],
        uid=metadata["uid"],
        labels=labels_of(metadata.get("labels")),
        annotations=_EMPTY,  # by default each pod would get an empty dictionary of its own
    )
    pod.owner = controller_of(metadata)
    if mark := find_mark(pod.labels):
        _read_marks(pod, metadata, mark)
    elif pod.owner is None:
        pod.owner = _adopter(pod.labels, metadata)
    pod.node = intern_or_none(spec.get("nodeName"))
    if nominated_node := status.get("nominatedNodeName"):
        pod.nominated_node = intern(nominated_node)
    pod.scheduler_name = intern(spec.get("schedulerName") or "default-scheduler")
    pod.phase = _phase(status.get("phase") or Phase.PENDING)
    pod.ready = ready is not None and ready.get("status") == "True"
    pod.created_at = unix_seconds(metadata["creationTimestamp"])
    pod.bound_at = _since(scheduled, "True") if pod.node else None
    # The kubelet's timestamps use the node's clock; a slow one must not make the pod look older than it can be.
    earliest = _not_before(pod.created_at, pod.bound_at) or pod.created_at
    pod.started_at = _not_before(earliest, unix_seconds_or_none(status.get("startTime")))
    pod.ready_since = _not_before(earliest, _since(ready, "True"))
    if scheduled is not None and scheduled.get("status") != "True":
        pod.unscheduled = f"{scheduled.get('reason') or ''}: {scheduled.get('message') or ''}"
        only_waits = scheduled.get("reason") == GATED or NOT_IN_SAMPLE in pod.unscheduled
        pod.unschedulable_since = None if only_waits else _since(scheduled, "False")
    pod.terminating = metadata.get("deletionTimestamp") is not None
    pod.priority = int(spec.get("priority") or 0)
    pod.priority_class = intern(spec.get("priorityClassName") or "")
    pod.preempts = spec.get("preemptionPolicy") != "Never"
    if pod.priority < 0:
        containers = (*spec["containers"], *(spec.get("initContainers") or ()))
        images = (container.get("image") or "" for container in containers)
        pod.pauses = bool(containers) and all(map(_PAUSE_IMAGE.search, images))
    pod.requests, pod.request_parts = requests_and_parts(spec, status)
    if "resourceClaims" in spec or "extendedResourceClaimStatus" in status:
        pod.devices = _devices(spec, status)
    resize = conditions.get("PodResizePending")
    if (resize.get("reason") if resize else status.get("resize")) == "Deferred" and pod.node:
        pod.deferred = deferred_growth(pod.requests, spec, status)
    return pod


def _adopter(labels: Mapping[str, str], metadata: _Raw) -> Owner | None:
    """Return the ReplicaSet that a pod was given back to, and that is about to adopt it."""
    for reference in metadata.get("ownerReferences") or ():
        if reference["kind"] == REPLICA_SET.name and kind_by_hash(labels).name_from(reference["name"], labels):
            return controller_of({"ownerReferences": [{**reference, "controller": True}]})
    return None


def _read_marks(pod: Any, metadata: _Raw, mark: str) -> None:  # noqa: ANN401  # a `_PodDraft`
    """Restore a detached pod's template hash and owner, so that it still counts as part of its workload."""
    labels = dict(pod.labels)
    annotations = metadata.get("annotations") or _EMPTY
    controlled = mark != DETACHED
    template_hash = labels.pop(mark)
    try:
        deadline = unix_seconds(annotations[MOVE_DEADLINE])
    except KeyError, ValueError:
        deadline = 0.0
    pod.detached = Detachment(
        template_hash=template_hash, move=annotations.get(MOVE) or "", deadline=deadline, controlled=controlled
    )
    pod.labels = labels_of({MARKS[mark]: template_hash, **labels})
    former = [
        {**reference, "controller": reference["kind"] == REPLICA_SET.name}
        for reference in metadata.get("ownerReferences") or ()
    ]
    if controlled or pod.owner is None:
        pod.owner = controller_of({"ownerReferences": former})


def _frozen(draft: Any) -> Pod:  # noqa: ANN401  # a `_PodDraft`
    draft.__class__ = Pod
    return draft  # type: ignore[no-any-return]  # it is one now


def controller_of(metadata: _Raw) -> Owner | None:
    """Return an object's controlling owner, or None. Objects with the same owner share the result."""
    for reference in metadata.get("ownerReferences") or ():
        if reference.get("controller"):
            return _OWNERS.of(
                reference["kind"], reference["name"], reference.get("uid") or "", reference.get("apiVersion")
            )
    return None


def _owner(kind: str, name: str, uid: str, api_version: str | None) -> Owner:
    """Build an `Owner`, appending the API group if a custom kind has the same name as a built-in one."""
    group = (api_version or "apps").partition("/")[0]
    foreign = kind in LISTS_OF and group not in {"apps", "extensions"}
    return Owner(f"{kind}.{group}" if foreign else kind, name, uid)


_OWNERS: Final = DecodeCache(_owner)


def _devices(spec: _Raw, status: _Raw) -> tuple[str, ...]:
    """List the pod's ResourceClaims, and the extended resources for which kube-scheduler created a claim."""
    mappings = (status.get("extendedResourceClaimStatus") or {}).get("requestMappings") or ()
    claims = spec.get("resourceClaims") or ()
    if not claims and not mappings:
        return ()
    return (*(claim["name"] for claim in claims), *sorted({mapping["resourceName"] for mapping in mappings}))


def decode_device_claims(spec: _Raw, status: _Raw) -> tuple[DeviceClaim, ...]:
    made = {
        claim_status["name"]: claim_status.get("resourceClaimName")
        for claim_status in status.get("resourceClaimStatuses") or ()
    }
    claims = tuple(
        DeviceClaim(
            intern(claim["name"]),
            intern(claim.get("resourceClaimTemplateName") or ""),
            intern(claim.get("resourceClaimName") or made.get(claim["name"]) or ""),
        )
        for claim in spec.get("resourceClaims") or ()
    )
    extended = (status.get("extendedResourceClaimStatus") or _EMPTY).get("resourceClaimName")
    return (*claims, DeviceClaim("", claim=intern(extended))) if extended else claims


def _since(condition: _Raw | None, status: str) -> float | None:
    if condition is None or condition.get("status") != status:
        return None
    return unix_seconds_or_none(condition.get("lastTransitionTime"))


def _not_before(earliest: float, at: float | None) -> float | None:
    return at if at is None or at > earliest else earliest


def _is_static(annotations: _Raw, metadata: _Raw) -> bool:
    if _MIRROR in annotations or annotations.get(_CONFIG_SOURCE, "api") != "api":
        return True
    for reference in metadata.get("ownerReferences") or ():  # noqa: SIM110
        if reference.get("kind") == "Node":
            return True
    return False


def _grace(metadata: _Raw, spec: _Raw) -> float:
    for seconds in (metadata.get("deletionGracePeriodSeconds"), spec.get("terminationGracePeriodSeconds")):
        if seconds is not None:
            return float(seconds)
    return _DEFAULT_GRACE


def _is_left_behind(volume: _Raw) -> bool:
    """Return whether a volume's data would be unavailable to the pod's replacement.

    Inline CSI volumes are deleted with the pod, but read-only ones (secrets, certificates) have no data to lose.
    """
    if "csi" in volume:
        return not volume["csi"].get("readOnly")
    return not _LEFT_BEHIND.isdisjoint(volume)


def _node_volumes(volumes: list[_Raw], spec: _Raw) -> tuple[NodeVolume, ...]:
    """Decode a pod's emptyDir and hostPath volumes. Pods from the same template share the result."""
    on_node = [volume for volume in volumes if "emptyDir" in volume or "hostPath" in volume]
    names = [volume["name"] for volume in on_node if "emptyDir" in volume]
    containers = (*spec["containers"], *(spec.get("initContainers") or ())) if names else ()
    mounts = [
        (mount["name"], mount["mountPath"])
        for container in containers
        for mount in container.get("volumeMounts") or ()
        if mount.get("name") in names
    ]
    return _NODE_VOLUMES.of(on_node, mounts) if on_node else ()


def _decode_node_volumes(volumes: list[_Raw], mounts: list[tuple[str, str]]) -> tuple[NodeVolume, ...]:
    return tuple(_node_volume(volume, [path for name, path in mounts if name == volume["name"]]) for volume in volumes)


_NODE_VOLUMES: Final = DecodeCache(_decode_node_volumes)


def _node_volume(volume: _Raw, paths: list[str]) -> NodeVolume:
    empty_dir = volume.get("emptyDir") or {}
    return NodeVolume(
        name=intern(volume["name"]),
        host_path="hostPath" in volume,
        memory=empty_dir.get("medium") == "Memory",
        size_limit=whole(empty_dir.get("sizeLimit") or 0) or None,  # the kubelet takes 0 as no limit
        mounts=tuple(sorted({posixpath.normpath("/" + path.lstrip("/")) for path in paths})),
    )


def _claim(volume: _Raw, pod: str) -> str | None:
    """Return the name of a volume's PersistentVolumeClaim, or None if it has none.

    Kubernetes names the claim of an ephemeral volume `<pod>-<volume>`.
    """
    if "persistentVolumeClaim" in volume:
        return str(volume["persistentVolumeClaim"]["claimName"])
    return f"{pod}-{volume['name']}" if "ephemeral" in volume else None


def decode_health(status: _Raw, *, ready: bool) -> PodHealth | None:
    """Return the details of a bound pod, or None if it is Ready and has never restarted."""
    ready = ready and status.get("phase") == "Running"  # the condition can outlive a pod that has failed
    if ready and not _has_restarted(status):
        return None
    containers = [
        state
        for role, key in STATUS_LISTS.items()
        for container_status in status.get(key) or ()
        if (state := _container_state(role, container_status)) is not None
    ]
    if ready:
        return _WHILE_READY.of(containers)
    working = {container.get("name") for container in status.get("containerStatuses") or () if container.get("ready")}
    return PodHealth(
        state=intern(status.get("reason") or ""),
        containers=_containers(containers),
        conditions=tuple(map(_condition, status.get("conditions") or ())),
        partly_ready=bool(working - CLIENT_SIDECARS),
    )


def _has_restarted(status: _Raw) -> bool:
    # Plain loops, because this runs for every pod.
    for container_status in status.get("containerStatuses") or ():
        if container_status.get("restartCount"):
            return True
    for container_status in status.get("initContainerStatuses") or ():  # noqa: SIM110
        if container_status.get("restartCount"):
            return True
    return False


def _container_state(role: Role, raw: _Raw) -> list[Any] | None:
    state = raw.get("state") or {}
    restarts = int(raw.get("restartCount") or 0)
    if (ended := state.get("terminated")) is not None:
        reason = ended.get("reason") or ""
        return [role, restarts, reason, int(ended.get("exitCode") or 0), reason == OOM_KILLED]
    killed = ((raw.get("lastState") or _EMPTY).get("terminated") or _EMPTY).get("reason") == OOM_KILLED
    waiting = (state.get("waiting") or {}).get("reason") or ""
    return [role, restarts, waiting, None, killed] if restarts or waiting else None


def _containers(states: list[list[Any]]) -> tuple[ContainerHealth, ...]:
    return tuple(
        ContainerHealth(role=role, restarts=restarts, state=intern(state), exit_code=exit_code, out_of_memory=killed)
        for role, restarts, state, exit_code, killed in states
    )


_WHILE_READY: Final = DecodeCache(lambda states: PodHealth(containers=_containers(states)))


def _condition(raw: _Raw) -> PodCondition:
    return PodCondition(
        type=intern(raw["type"]),
        status=intern(raw.get("status") or ""),
        cause=intern(raw.get("reason") or ""),
        since=unix_seconds_or_none(raw.get("lastTransitionTime")),
    )

"""Build a snapshot from whichever Kubernetes objects a user has saved, and say what is missing from it.

Missing nodes and controllers are inferred from the pods. That suffices to say which pods may move, but it is a guess,
so such a snapshot is never acted on.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, Final

from policies.values import cluster
from policies.values.tolerances import NO_TOLERANCES, Tolerances
from policies.values.workload_kinds import DEPLOYMENT, REPLICA_SET, traits_named
from sources.kube import listing
from sources.kube.decode.fields import MalformedObject, decode_checked, name_of
from sources.kube.report.objective_limits import TOLERANCES, decode_tolerances
from sources.kube.workloads import assemble_cluster
from sources.snapshots.coverage import why_partial
from sources.snapshots.kubectl import CONTROLLERS, ERRORS, ObjectsByKind, Raw, field_at, mappings_at, text_at
from sources.snapshots.scrubbed import REDACTED, drop_redacted_addresses, restore_times, restore_uids, seconds_of
from sources.snapshots.shapes import locate_fault, why_nameless
from sources.snapshots.snapshot import Snapshot

_KINDS: Final[Mapping[str, listing.WatchedKind[Any]]] = {
    "Node": listing.NODES,
    "Namespace": listing.NAMESPACES,
    "Pod": listing.PODS,
    **{qualified: listing.CONTROLLERS[kind] for kind, qualified in CONTROLLERS.items()},
    "PodDisruptionBudget.policy": listing.PDBS,
    "Service": listing.SERVICES,
    "PersistentVolumeClaim": listing.CLAIMS,
    "PersistentVolume": listing.VOLUMES,
    "StorageClass.storage.k8s.io": listing.STORAGE_CLASSES,
    "CSINode.storage.k8s.io": listing.CSI_NODES,
    "CSIDriver.storage.k8s.io": listing.CSI_DRIVERS,
    "VolumeAttachment.storage.k8s.io": listing.VOLUME_ATTACHMENTS,
    "DeviceClass.resource.k8s.io": listing.DEVICE_CLASSES,
    "ResourceSlice.resource.k8s.io": listing.RESOURCE_SLICES,
    "ResourceClaim.resource.k8s.io": listing.RESOURCE_CLAIMS,
    "ResourceClaimTemplate.resource.k8s.io": listing.CLAIM_TEMPLATES,
    "DeviceTaintRule.resource.k8s.io": listing.DEVICE_TAINTS,
    "PodGroup.scheduling.k8s.io": listing.POD_GROUPS,
    "PodGroup.scheduling.x-k8s.io": listing.COSCHEDULED,
    "EvictionRecord.bayplan.dev": listing.records_of(""),
}
_FOR_DEVICES: Final = (
    cluster.DEVICE_CLASSES,
    cluster.RESOURCE_SLICES,
    cluster.RESOURCE_CLAIMS,
    cluster.CLAIM_TEMPLATES,
)
_HEARTBEAT: Final = 300.0  # a kubelet writes its node's status at least this often
_LONG_AGO: Final = "2000-01-01T00:00:00Z"
_MOST_PROBLEMS: Final = 50
_ABSENT: Final = "not in the files"
_IN_PART: Final = "not all in the files"


class MalformedObjectsError(ValueError):
    """Some objects cannot be decoded. `problems` has a message for each of `objects`, and may count the rest."""

    def __init__(self, problems: list[str], objects: Sequence[Raw] = ()) -> None:
        super().__init__("; ".join(problems))
        self.problems = problems
        self.objects = objects


def snapshot_from_objects(objects: ObjectsByKind, *, saved_at: float) -> Snapshot:
    """Return the snapshot of some objects. `saved_at` is when their file was last written, in Unix seconds.

    In `objects`, what was scrubbed is restored, and an object that was saved twice is kept once.

    Raises:
        MalformedObjectsError: some objects are not as the API server returns them.
    """
    now = _taken_at(objects, saved_at)
    restore_uids(objects)
    drop_redacted_addresses(objects)
    ageless = restore_times(objects, now=now)
    stores = _decode(objects)
    _refuse_merged_nodes(objects.get("Node", []))
    # Decoded first, so that everything below starts from well-formed objects.
    for name in _KINDS.keys() & objects.keys():
        objects[name] = [*{_KINDS[name].key(raw): raw for raw in objects[name]}.values()]
    guessed = _guess(objects.get("Pod", []), objects)
    for kind, store in _decode(guessed).items():
        stores.setdefault(kind, {}).update(store)
    unreadable = dict(_missing_storage(stores))
    missing_nodes = _missing_nodes(stores)
    lacks = dict(_lacks(objects, guessed, missing_nodes)) | {
        kind: f"{why}, so pods with claims stay" for kind, why in unreadable.items()
    }
    absent = [kind for kind in _FOR_DEVICES if kind not in stores]
    if absent and any(claim.template for pod in stores.get(cluster.PODS, {}).values() for claim in pod.device_claims):
        lacks[",".join(absent)] = f"{_ABSENT}, so DRA devices are not counted"
    if ageless:
        lacks["timestamps"] = "stripped from nodes or pods, which are taken to be a day old"
    assembled = assemble_cluster(stores, now=now, unreadable=unreadable, skipped={})
    if cluster.SERVICES not in stores:
        assembled = replace(assembled, services=None)
    records = tuple(stores.get(cluster.RECORDS, {}).values())
    return Snapshot(
        cluster=assembled,
        records=records,
        lacks=lacks,
        partial=why_partial(objects, assembled),
        missing_nodes=missing_nodes,
        tolerances=_tolerances(objects),
    )


def _tolerances(objects: ObjectsByKind) -> Tolerances:
    reports = objects.get("DeschedulerReport.bayplan.dev", ())
    found = (decode_tolerances(raw) for raw in reports if text_at(raw, "metadata", "annotations", TOLERANCES))
    return max(found, key=lambda tolerances: tolerances.at, default=NO_TOLERANCES)


def _decode(objects: ObjectsByKind) -> dict[str, dict[str, Any]]:
    stores: dict[str, dict[str, Any]] = {}
    faults: list[tuple[str, Raw, BaseException | None]] = []
    for name, kind in _KINDS.items():
        for raw in objects.get(name, ()):
            if why_nameless(raw):
                faults.append((name, raw, None))
                continue
            try:
                stores.setdefault(kind.name, {})[decode_checked(kind.key, raw)] = decode_checked(kind.decode, raw)
            except MalformedObject as problem:
                faults.append((name, raw, problem.__cause__ or problem))
    if faults:
        raise _malformed(faults)
    return stores


def _refuse_merged_nodes(nodes: list[Raw]) -> None:
    """Refuse nodes that share a placeholder for their names, as happens where they are named by their addresses."""
    first: dict[str, Raw] = {}
    for raw in nodes:
        if REDACTED.search(name := raw["metadata"]["name"]) and first.setdefault(name, raw) != raw:
            raise MalformedObjectsError(
                [f"several nodes are named {name}; expected a name for each, to find its pods"], [raw]
            )


def _malformed(faults: list[tuple[str, Raw, BaseException | None]]) -> MalformedObjectsError:
    first = faults[:_MOST_PROBLEMS]
    rest = len(faults[_MOST_PROBLEMS:])
    problems = [
        f"{kind} {name_of(raw)}: {why_nameless(raw) if fault is None else locate_fault(raw, kind, fault)}"
        for kind, raw, fault in first
    ]
    if rest:
        problems.append(f"and {rest:,} more objects")
    return MalformedObjectsError(problems, [raw for _, raw, _ in first])


def _missing_storage(stores: Mapping[str, Mapping[str, Any]]) -> Iterator[tuple[str, str]]:
    """Yield the kinds of storage that pods need but the files lack. A Ready pod's claim exists, saved or not."""
    pods = [pod for pod in stores.get(cluster.PODS, {}).values() if pod.claims]
    yield from ((kind, _ABSENT) for kind in (cluster.CLAIMS, cluster.VOLUMES) if pods and kind not in stores)
    covered = {claim.namespace for claim in stores.get(cluster.CLAIMS, {}).values()}
    if covered and any(pod.ready and pod.namespace not in covered for pod in pods):
        yield cluster.CLAIMS, _IN_PART


def _lacks(objects: ObjectsByKind, guessed: ObjectsByKind, missing_nodes: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Yield each kind that is missing and matters, with what follows from that."""
    if "Node" in guessed:
        yield cluster.NODES, f"{_ABSENT}, so no pod has a known destination"
    elif missing_nodes:
        yield cluster.NODES, f"some pods run on nodes that are {_ABSENT}, such as {missing_nodes[0]}"
    if controllers := [_KINDS[kind].name for kind in CONTROLLERS.values() if kind in guessed]:
        absence = _IN_PART if any(objects.get(kind) for kind in CONTROLLERS.values() if kind in guessed) else _ABSENT
        yield (
            ", ".join(controllers),
            f"{absence}, so replicas are counted from the pods, and default strategies assumed",
        )
    if "PodDisruptionBudget.policy" not in objects:
        yield cluster.PDBS, "none in the files, so none is assumed"
    if not objects.get("Service"):
        yield cluster.SERVICES, f"{_ABSENT}, so each pod with a readiness probe is assumed to have one"
    if errors := objects.get(ERRORS):
        yield (
            "kubectl reported",
            errors[0]["message"] + (f" (and {len(errors) - 1:,} more errors)" if errors[1:] else ""),
        )


def _missing_nodes(stores: Mapping[str, Mapping[str, Any]]) -> tuple[str, ...]:
    """Name the absent nodes of Ready pods. Other pods may have been left behind by a node that was deleted."""
    used = {pod.node for pod in stores.get(cluster.PODS, {}).values() if pod.node and pod.ready}
    return tuple(sorted(used.difference(stores.get(cluster.NODES, ()))))


def _taken_at(objects: ObjectsByKind, saved_at: float) -> float:
    """Estimate when objects were listed. Copying a file changes its time, but the nodes' heartbeats stay."""
    conditions = [
        condition
        for kind in ("Node", "Pod")
        for raw in objects.get(kind, ())
        for condition in mappings_at(raw, "status", "conditions")
    ]
    heartbeats = (condition.get("lastHeartbeatTime") for condition in conditions)
    heartbeat = _newest(heartbeats) or _newest(_last_crashes(objects))
    created = _newest(field_at(raw, "metadata", "creationTimestamp") for raw in objects.get("Pod", ()))
    changed = max(created, _newest(condition.get("lastTransitionTime") for condition in conditions))
    return max(changed, heartbeat, min(saved_at, max(changed, heartbeat) + _HEARTBEAT) if heartbeat else saved_at)


def _last_crashes(objects: ObjectsByKind) -> Iterator[object]:
    """Yield when containers in a crash loop last ended. They do so every few minutes, so that serves as a heartbeat."""
    for raw in objects.get("Pod", ()):
        for container_status in mappings_at(raw, "status", "containerStatuses"):
            if text_at(container_status, "state", "waiting", "reason") == "CrashLoopBackOff":
                yield field_at(container_status, "lastState", "terminated", "finishedAt")


def _newest(times: Iterable[object]) -> float:
    return max([0.0, *map(seconds_of, {timestamp for timestamp in times if isinstance(timestamp, str)})])


def _guess(pods: list[Raw], objects: ObjectsByKind) -> ObjectsByKind:
    """Return the nodes, namespaces and controllers that the pods imply, as the API server would return them."""
    nodes: dict[str, set[str]] = {name: set() for pod in pods if (name := pod["spec"].get("nodeName"))}
    for pod in pods:  # by its address, a node is found in node_exporter's series
        if (
            (name := pod["spec"].get("nodeName"))
            and (host := text_at(pod, "status", "hostIP"))
            and not REDACTED.search(host)
        ):
            nodes[name].add(host)
    namespaces = {pod["metadata"]["namespace"] for pod in pods}
    made: ObjectsByKind = {
        "Node": [_node(name, nodes[name]) for name in sorted(nodes)],
        "Namespace": [
            {"metadata": {"labels": {"kubernetes.io/metadata.name": namespace}, "name": namespace}}
            for namespace in namespaces
        ],
    }
    for (kind, namespace, name, uid), owned in _by_controller(pods).items():
        made.setdefault(CONTROLLERS[kind], []).append(_controller(kind, namespace, name, uid, owned))
    replica_sets = CONTROLLERS[REPLICA_SET.name]
    sets = [*objects.get(replica_sets, ()), *_unlisted(replica_sets, made.get(replica_sets, []), objects)]
    for (kind, namespace, name, uid), owned in _by_controller(sets).items():
        if traits_named(kind).through is REPLICA_SET:
            sizes = [int((controller.get("status") or {}).get("replicas") or 0) for controller in owned]
            made.setdefault(CONTROLLERS[kind], []).append(_scaled(namespace, name, uid, sum(sizes), max(sizes)))
    return {kind: kept for kind, listed in made.items() if (kept := _unlisted(kind, listed, objects))}


def _unlisted(kind: str, guessed: list[Raw], objects: ObjectsByKind) -> list[Raw]:
    """Keep the guesses for namespaces of which no such object was saved. Elsewhere, an absent one has been deleted."""
    field = "name" if kind == "Namespace" else "namespace"
    covered = {text_at(raw, "metadata", field) for raw in objects.get(kind, ())}
    return [raw for raw in guessed if text_at(raw, "metadata", field) not in covered]


def _node(name: str, hosts: set[str]) -> Raw:
    metadata = {"name": name, "creationTimestamp": _LONG_AGO, "labels": {"kubernetes.io/hostname": name}}
    addresses = [{"type": "InternalIP", "address": host} for host in sorted(hosts)]
    return {
        "metadata": metadata,
        "status": {"addresses": addresses, "conditions": [{"type": "Ready", "status": "True"}]},
    }


def _by_controller(objects: Iterable[Raw]) -> dict[tuple[str, str, str, str], list[Raw]]:
    """Group objects by the kind, namespace, name and UID of their built-in controller."""
    found = defaultdict(list)
    for raw in objects:
        for owner in raw["metadata"].get("ownerReferences") or ():
            built_in = str(owner.get("apiVersion", "apps/")).startswith(("apps/", "batch/"))
            if owner.get("controller") and built_in and owner["kind"] in CONTROLLERS:
                found[owner["kind"], raw["metadata"]["namespace"], owner["name"], text_at(owner, "uid")].append(raw)
    return found


def _scaled(namespace: str, name: str, uid: str, replicas: int, updated: int) -> Raw:
    return {
        "metadata": {"namespace": namespace, "name": name, "uid": uid, "generation": 1},
        "spec": {"replicas": replicas},
        "status": {"observedGeneration": 1, "replicas": replicas, "updatedReplicas": updated},
    }


def _controller(kind: str, namespace: str, name: str, uid: str, pods: list[Raw]) -> Raw:
    ended = {"Succeeded", "Failed"}
    live = sum(
        not pod["metadata"].get("deletionTimestamp") and text_at(pod, "status", "phase") not in ended for pod in pods
    )
    made = _scaled(namespace, name, uid, live, live)
    if kind == REPLICA_SET.name:
        labels = dict(set.intersection(*(set((pod["metadata"].get("labels") or {}).items()) for pod in pods)))
        spec = {key: value for key, value in pods[0]["spec"].items() if key != "nodeName"}
        made["spec"] |= {
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": spec},
        }
        if above := DEPLOYMENT.name_from(name, labels):
            owner = {"apiVersion": DEPLOYMENT.api_version, "kind": DEPLOYMENT.name, "name": above, "uid": ""}
            made["metadata"]["ownerReferences"] = [{**owner, "controller": True}]
    return made

"""Build a snapshot from whichever Kubernetes objects a user has saved, and say what is missing from it.

Missing nodes and controllers are inferred from the pods. That suffices to say which pods may move, but it is a guess,
so such a snapshot is never acted on.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Any, Final

from policies.values import cluster
from policies.values.workload_kinds import DEPLOYMENT, REPLICA_SET, WATCHED, traits_named
from sources.kube import listing
from sources.kube.decode_fields import MalformedObject, decode_checked, unix_seconds
from sources.kube.workloads import assemble_cluster
from sources.snapshots.coverage import why_partial
from sources.snapshots.kubectl import ObjectsByKind, Raw
from sources.snapshots.snapshot import Snapshot

_CONTROLLERS: Final = {kind.name: f"{kind.name}.{kind.api_version.partition('/')[0]}" for kind in WATCHED}
_KINDS: Final[Mapping[str, listing.WatchedKind[Any]]] = {
    "Node": listing.NODES,
    "Namespace": listing.NAMESPACES,
    "Pod": listing.PODS,
    **{qualified: listing.CONTROLLERS[kind] for kind, qualified in _CONTROLLERS.items()},
    "PodDisruptionBudget.policy": listing.PDBS,
    "PersistentVolumeClaim": listing.CLAIMS,
    "PersistentVolume": listing.VOLUMES,
    "StorageClass.storage.k8s.io": listing.STORAGE_CLASSES,
    "CSINode.storage.k8s.io": listing.CSI_NODES,
    "CSIDriver.storage.k8s.io": listing.CSI_DRIVERS,
    "VolumeAttachment.storage.k8s.io": listing.VOLUME_ATTACHMENTS,
    "DeviceClass.resource.k8s.io": listing.DEVICE_CLASSES,
    "PodGroup.scheduling.k8s.io": listing.POD_GROUPS,
    "PodGroup.scheduling.x-k8s.io": listing.COSCHEDULED,
    "EvictionRecord.bayplan.dev": listing.records_of(""),
}
_HEARTBEAT: Final = 300.0  # a kubelet writes its node's status at least this often
_LONG_AGO: Final = "2000-01-01T00:00:00Z"
_MOST_PROBLEMS: Final = 50
_ABSENT: Final = "not in the files"


class MalformedObjectsError(ValueError):
    """Some objects cannot be decoded. `problems` has a message for each."""

    def __init__(self, problems: list[str]) -> None:
        super().__init__("; ".join(problems))
        self.problems = problems


def snapshot_from_objects(objects: ObjectsByKind, *, saved_at: float) -> Snapshot:
    """Return the snapshot of some objects. `saved_at` is when their file was last written, in Unix seconds.

    Raises:
        MalformedObjectsError: some objects are not as the API server returns them.
    """
    stores = _decode(objects)
    # Decoded first, so that the guesses below start from well-formed pods.
    pods = [*{listing.by_uid(raw): raw for raw in objects.get("Pod", ())}.values()]
    guessed = {kind: made for kind, made in _guess(pods, objects).items() if kind not in objects and made}
    stores |= _decode(guessed)
    has_claims = any(pod.claims for pod in stores.get(cluster.PODS, {}).values())
    unreadable = {kind: _ABSENT for kind in (cluster.CLAIMS, cluster.VOLUMES) if has_claims and kind not in stores}
    assembled = assemble_cluster(stores, now=_taken_at(objects, saved_at), unreadable=unreadable, skipped={})
    return Snapshot(
        cluster=assembled,
        partial=why_partial(objects, assembled),
        records=tuple(stores.get(cluster.RECORDS, {}).values()),
        lacks=dict(_lacks(objects, guessed)) | dict.fromkeys(unreadable, f"{_ABSENT}, so pods with claims stay"),
    )


def _decode(objects: ObjectsByKind) -> dict[str, dict[str, Any]]:
    stores: dict[str, dict[str, Any]] = {}
    problems = []
    for name, kind in _KINDS.items():
        for raw in objects.get(name, ()):
            try:
                stores.setdefault(kind.name, {})[decode_checked(kind.key, raw)] = decode_checked(kind.decode, raw)
            except MalformedObject as problem:
                problems.append(f"{name} {problem}; expected the object as the API server returns it")
    if len(problems) > _MOST_PROBLEMS:
        problems[_MOST_PROBLEMS:] = [f"and {len(problems) - _MOST_PROBLEMS:,} more objects"]
    if problems:
        raise MalformedObjectsError(problems)
    return stores


def _lacks(objects: ObjectsByKind, guessed: ObjectsByKind) -> Iterator[tuple[str, str]]:
    """Yield each kind that is missing and matters, with what follows from that."""
    if "Node" in guessed:
        yield cluster.NODES, f"{_ABSENT}, so no pod has a known destination"
    elif absent := {pod["spec"].get("nodeName") for pod in objects.get("Pod", ())} - _node_names(objects) - {None, ""}:
        yield cluster.NODES, f"some pods run on nodes that are {_ABSENT}, such as {min(absent)}"
    if controllers := [_KINDS[kind].name for kind in _CONTROLLERS.values() if kind in guessed]:
        yield (
            ", ".join(controllers),
            f"{_ABSENT}, so replicas are counted from the pods, and default strategies assumed",
        )
    if "PodDisruptionBudget.policy" not in objects:
        yield cluster.PDBS, "none in the files, so none is assumed"


def _node_names(objects: ObjectsByKind) -> set[str]:
    return {raw["metadata"]["name"] for raw in objects.get("Node", ())}


def _taken_at(objects: ObjectsByKind, saved_at: float) -> float:
    """Estimate when objects were listed. Copying a file changes its time, but the nodes' heartbeats stay."""
    conditions = [one for kind in ("Node", "Pod") for raw in objects.get(kind, ()) for one in _conditions(raw)]
    heartbeat = _newest(one.get("lastHeartbeatTime") for one in conditions)
    created = _newest(raw["metadata"].get("creationTimestamp") for raw in objects.get("Pod", ()))
    changed = max(created, _newest(one.get("lastTransitionTime") for one in conditions))
    return max(changed, heartbeat, min(saved_at, max(changed, heartbeat) + _HEARTBEAT) if heartbeat else saved_at)


def _conditions(raw: Raw) -> list[Raw]:
    return [one for one in (raw.get("status") or {}).get("conditions") or () if isinstance(one, dict)]


def _newest(times: Iterable[object]) -> float:
    with suppress(ValueError):  # no times, or an odd one
        return unix_seconds(max(one for one in times if isinstance(one, str)))
    return 0.0


def _guess(pods: list[Raw], objects: ObjectsByKind) -> ObjectsByKind:
    """Return the nodes, namespaces and controllers that the pods imply, as the API server would return them."""
    nodes: dict[str, set[str]] = {name: set() for pod in pods if (name := pod["spec"].get("nodeName"))}
    for pod in pods:  # by its address, a node is found in node_exporter's series
        if (name := pod["spec"].get("nodeName")) and isinstance(host := (pod.get("status") or {}).get("hostIP"), str):
            nodes[name].add(host)
    namespaces = {pod["metadata"]["namespace"] for pod in pods}
    made: ObjectsByKind = {
        "Node": [_node(name, nodes[name]) for name in sorted(nodes)],
        "Namespace": [
            {"metadata": {"labels": {"kubernetes.io/metadata.name": one}, "name": one}} for one in namespaces
        ],
    }
    for (kind, namespace, name, uid), owned in _by_controller(pods).items():
        made.setdefault(_CONTROLLERS[kind], []).append(_controller(kind, namespace, name, uid, owned))
    sets = objects.get(_CONTROLLERS[REPLICA_SET.name], made.get(_CONTROLLERS[REPLICA_SET.name], []))
    for (kind, namespace, name, uid), owned in _by_controller(sets).items():
        if traits_named(kind).through is REPLICA_SET:
            sizes = [int((one.get("status") or {}).get("replicas") or 0) for one in owned]
            made.setdefault(_CONTROLLERS[kind], []).append(_scaled(namespace, name, uid, sum(sizes), max(sizes)))
    return made


def _node(name: str, hosts: set[str]) -> Raw:
    metadata = {"name": name, "creationTimestamp": _LONG_AGO, "labels": {"kubernetes.io/hostname": name}}
    addresses = [{"type": "InternalIP", "address": one} for one in sorted(hosts)]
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
            if owner.get("controller") and built_in and owner["kind"] in _CONTROLLERS:
                found[owner["kind"], raw["metadata"]["namespace"], owner["name"], owner.get("uid", "")].append(raw)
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
        not pod["metadata"].get("deletionTimestamp") and (pod.get("status") or {}).get("phase") not in ended
        for pod in pods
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

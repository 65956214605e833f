"""Decoders for nodes, namespaces, Services, PodDisruptionBudgets, storage objects and pod groups."""

import re
from collections.abc import Iterator, Mapping
from sys import intern
from typing import Any, Final, NamedTuple

from policies.values.cluster import Namespace, Node, NodeCondition, Pdb, Taint
from policies.values.pods import (
    COSCHEDULED,
    JOB_SET,
    KOORDINATOR,
    KUEUE,
    LEADER_WORKER_SET,
    POD_GROUP,
    VOLCANO,
    Group,
    Owner,
    relevant_annotations,
)
from policies.values.resources import CPU, MEMORY, NOTHING, NodeSelectorTerm, Operator, Requirement, Resources
from policies.values.services import Service
from policies.values.volumes import Attachment, Claim, CsiDriver, CsiNode, StorageClass, Volume, VolumeAttachment
from sources.kube.decode.fields import (
    amount,
    disk_of,
    driver_of,
    intern_or_none,
    label_selector,
    labels_of,
    node_terms,
    resources,
    topology_terms,
    unix_seconds,
    unix_seconds_or_none,
)

_Raw = Mapping[str, Any]
_KUBELET_CONDITIONS: Final = frozenset({"MemoryPressure", "DiskPressure", "PIDPressure", "NetworkUnavailable"})
_MONITORING: Final = re.compile(r".*metrics?|prom(etheus)?|telemetry|monitor(ing)?|exporter|health(z|check)?|pprof")


def decode_node(raw: _Raw) -> Node:
    metadata = raw["metadata"]
    spec = raw.get("spec") or {}
    status = raw.get("status") or {}
    conditions = status.get("conditions") or ()
    ready_conditions = (
        condition for condition in conditions if condition.get("type") == "Ready" and condition.get("status") == "True"
    )
    ready = next(ready_conditions, None)
    allocatable = resources(status.get("allocatable"))
    return Node(
        name=intern(metadata["name"]),
        uid=metadata.get("uid") or "",
        labels=labels_of(metadata.get("labels")),
        annotations=relevant_annotations(metadata.get("annotations")),
        addresses=tuple(dict.fromkeys(address["address"] for address in status.get("addresses") or ())),
        taints=tuple(
            Taint(taint["key"], taint.get("value") or "", taint["effect"]) for taint in spec.get("taints") or ()
        ),
        allocatable=allocatable,
        reserved=_reserved(status.get("capacity") or {}, allocatable),
        cordoned=bool(spec.get("unschedulable")),
        ready=ready is not None,
        ready_since=None if ready is None else unix_seconds_or_none(ready.get("lastTransitionTime")),
        declared_features=tuple(map(intern, status.get("declaredFeatures") or ())),
        terminating=metadata.get("deletionTimestamp") is not None,
        created_at=unix_seconds(metadata["creationTimestamp"]),
        conditions=tuple(_node_condition(condition) for condition in conditions if _is_notable(condition)),
    )


def _reserved(capacity: _Raw, allocatable: Resources) -> Resources:
    more = {
        name: rest for name in (CPU, MEMORY) if (rest := amount(name, capacity.get(name, 0)) - allocatable[name]) > 0
    }
    return Resources(more) if more else NOTHING


def decode_cordoner(raw: _Raw) -> str:
    """Return the field manager of a node's `spec.unschedulable`, or ""."""
    entries = raw["metadata"].get("managedFields") or ()
    own = (entry for entry in entries if "f:unschedulable" in entry.get("fieldsV1", {}).get("f:spec", ()))
    return next((entry.get("manager", "") for entry in own), "")


def _is_notable(condition: _Raw) -> bool:
    kind = condition.get("type")
    status = condition.get("status")
    return bool(kind and status) and kind != "Ready" and not (status == "False" and kind in _KUBELET_CONDITIONS)


def _node_condition(raw: _Raw) -> NodeCondition:
    since = unix_seconds_or_none(raw.get("lastTransitionTime"))
    return NodeCondition(intern(raw["type"]), intern(raw["status"]), since)


def decode_namespace(raw: _Raw) -> Namespace:
    metadata = raw["metadata"]
    annotations = relevant_annotations(metadata.get("annotations"))
    terminating = bool(metadata.get("deletionTimestamp"))
    labels = labels_of(metadata.get("labels"))
    return Namespace(name=metadata["name"], labels=labels, annotations=annotations, terminating=terminating)


def decode_service(raw: _Raw) -> Service:
    """Read a Service. One of the type ExternalName selects no pod, whatever its selector says."""
    metadata = raw["metadata"]
    spec = raw.get("spec") or {}
    selector = None if spec.get("type") == "ExternalName" else spec.get("selector")
    is_internal = spec.get("type") in {None, "ClusterIP"}
    scraped = (metadata.get("annotations") or {}).get("prometheus.io/port") if is_internal else None
    return Service(
        namespace=intern(metadata["namespace"]),
        name=metadata["name"],
        selector=tuple(sorted(labels_of(selector).items())),
        local="Local" in {spec.get("externalTrafficPolicy"), spec.get("internalTrafficPolicy")},
        only_metrics={_is_for_monitoring(port, scraped) for port in spec.get("ports") or ()} == {True},
    )


def _is_for_monitoring(port: _Raw, scraped: str | None) -> bool:
    """A web server's one port may be scraped too, so that counts only if no name, protocol or number says more."""
    if words := {*re.findall("[a-z]+", port.get("name") or "")} - {"tcp"}:
        return any(map(_MONITORING.fullmatch, words))
    says_more = port.get("appProtocol") or port.get("port") in {80, 443}
    return not says_more and scraped in {str(port.get("port")), str(port.get("targetPort"))}


def decode_pdb(raw: Mapping[str, Any]) -> Pdb:
    """Read a PDB. The allowed disruptions are unknown if its status is for an older generation."""
    metadata = raw["metadata"]
    spec = raw.get("spec") or {}
    status = raw.get("status") or {}
    current = status.get("observedGeneration", -1) >= metadata.get("generation", 0)
    failure = _pdb_sync_failure(status)
    allowed = status.get("disruptionsAllowed") if current and not failure else None
    return Pdb(
        namespace=intern(metadata["namespace"]),
        name=metadata["name"],
        selector=label_selector(spec.get("selector")),
        disruptions_allowed=None if allowed is None else int(allowed),
        healthy=int(status.get("currentHealthy") or 0),
        desired_healthy=int(status.get("desiredHealthy") or 0),
        always_allows_unhealthy=spec.get("unhealthyPodEvictionPolicy") == "AlwaysAllow",
        failure=failure,
        never_allows=spec.get("maxUnavailable") in {0, "0%"} or spec.get("minAvailable") == "100%",
    )


def _pdb_sync_failure(status: Mapping[str, Any]) -> str:
    """Return the PDB controller's sync error, or "" if there is none.

    After such an error, the controller allows no disruptions and stops updating the other counts.
    """
    for condition in status.get("conditions") or ():
        if condition.get("type") == "DisruptionAllowed" and condition.get("reason") == "SyncFailed":
            return str(condition.get("message") or "SyncFailed")
    return ""


_HOST_NAME: Final = "kubernetes.io/hostname"
_SELECTED_NODE: Final = "volume.kubernetes.io/selected-node"
# Volume labels that kube-scheduler compares with the node's, mapped to their current names.
_ZONE_LABELS: Final[Mapping[str, str]] = {
    "topology.kubernetes.io/zone": "topology.kubernetes.io/zone",
    "topology.kubernetes.io/region": "topology.kubernetes.io/region",
    "failure-domain.beta.kubernetes.io/zone": "topology.kubernetes.io/zone",
    "failure-domain.beta.kubernetes.io/region": "topology.kubernetes.io/region",
}
_NO_ZONE_LABELS: Final = tuple(Requirement(label, Operator.DOES_NOT_EXIST, ()) for label in _ZONE_LABELS)
_ANYWHERE: Final = NodeSelectorTerm()
_BETWEEN_ZONES: Final = "__"
_NO_PROVISIONER: Final = "kubernetes.io/no-provisioner"


def decode_claim(raw: _Raw) -> Claim:
    metadata = raw["metadata"]
    spec = raw.get("spec") or {}
    return Claim(
        namespace=intern(metadata["namespace"]),
        name=metadata["name"],
        volume=spec.get("volumeName") or None,
        node=intern_or_none((metadata.get("annotations") or {}).get(_SELECTED_NODE)),
        storage_class=intern_or_none(spec.get("storageClassName")),
        access_modes=frozenset(map(intern, spec.get("accessModes") or ())),
        owners=frozenset(
            reference["uid"] for reference in metadata.get("ownerReferences") or () if reference["kind"] == "Pod"
        ),
        terminating=metadata.get("deletionTimestamp") is not None,
    )


def decode_volume(raw: _Raw) -> Volume:
    spec = raw["spec"]
    terms = node_terms((spec.get("nodeAffinity") or {}).get("required"))
    disk = _attached(spec)
    return Volume(
        name=raw["metadata"]["name"],
        node_terms=_with_zone_labels(terms, raw["metadata"].get("labels") or {}),
        driver=None if disk is None else intern_or_none(disk.driver),
        handle="" if disk is None else disk.volume,
        local="local" in spec or "hostPath" in spec or _names_one_node(terms),
        claimed=bool(spec.get("claimRef")),
    )


def _with_zone_labels(
    terms: tuple[NodeSelectorTerm, ...] | None, labels: Mapping[str, str]
) -> tuple[NodeSelectorTerm, ...] | None:
    """Add a volume's zone and region labels to its node affinity terms.

    A statically provisioned volume may have these labels and no node affinity.

    As in kube-scheduler's VolumeZone plugin, a node without such labels accepts every volume. A label may list several
    zones, and is ignored if one of them is empty.
    """
    places = tuple(
        Requirement(key, Operator.IN, parts)
        for label, key in _ZONE_LABELS.items()
        if all(parts := tuple(intern(labels.get(label, "")).split(_BETWEEN_ZONES)))
    )
    if not places:
        return terms
    # An empty term matches no node; adding requirements to it would make it match some.
    asking = (_ANYWHERE,) if terms is None else tuple(term for term in terms if term.expressions or term.fields)
    return tuple(
        NodeSelectorTerm(term.expressions + narrowed, term.fields)
        for term in asking
        for narrowed in (places, _NO_ZONE_LABELS)
    )


def _attached(spec: _Raw) -> Attachment | None:
    csi = spec.get("csi")
    return disk_of(spec) if csi is None else Attachment(csi["driver"], csi.get("volumeHandle") or "")


def _names_one_node(terms: tuple[NodeSelectorTerm, ...] | None) -> bool:
    return bool(terms) and all(_is_one_node(term) for term in terms or ())


def _is_one_node(term: NodeSelectorTerm) -> bool:
    named = [requirement for requirement in term.expressions if requirement.key == _HOST_NAME]
    named += [requirement for requirement in term.fields if requirement.key == "metadata.name"]
    return any(requirement.operator is Operator.IN and len(requirement.values) == 1 for requirement in named)


def decode_storage_class(raw: _Raw) -> StorageClass:
    return StorageClass(
        name=intern(raw["metadata"]["name"]),
        waits_for_first_consumer=raw.get("volumeBindingMode") == "WaitForFirstConsumer",
        allowed_topologies=topology_terms(raw.get("allowedTopologies")),
        driver=driver_of(raw.get("provisioner")),
        static=raw.get("provisioner") == _NO_PROVISIONER,
    )


def decode_csi_node(raw: _Raw) -> CsiNode:
    """Read a node's CSI drivers and the attach limits of those that report one."""
    drivers = (raw.get("spec") or {}).get("drivers") or ()
    counts = {intern(driver["name"]): (driver.get("allocatable") or {}).get("count") for driver in drivers}
    return CsiNode(
        name=intern(raw["metadata"]["name"]),
        attachable={driver: int(count) for driver, count in counts.items() if count is not None},
        drivers=frozenset(counts),
    )


def decode_csi_driver(raw: _Raw) -> CsiDriver:
    """Read whether scheduling requires a driver on the node, and whether the driver tracks storage capacity."""
    spec = raw.get("spec") or {}
    return CsiDriver(
        name=intern(raw["metadata"]["name"]),
        needed=bool(spec.get("preventPodSchedulingIfMissing")),
        finite=bool(spec.get("storageCapacity")),
    )


def decode_volume_attachment(raw: _Raw) -> VolumeAttachment:
    """Decode a VolumeAttachment.

    `volume` is empty for an inline volume, which is not counted.
    """
    spec = raw["spec"]
    return VolumeAttachment(
        name=raw["metadata"]["name"],
        node=intern(spec["nodeName"]),
        driver=intern(spec["attacher"]),
        volume=spec["source"].get("persistentVolumeName") or "",
    )


class _GroupLabel(NamedTuple):
    kind: str
    needs: str = ""  # the label or annotation that says how many members the group needs
    whole: bool = False


_LWS: Final = "leaderworkerset.sigs.k8s.io"
_KUEUE_DOMAIN: Final = "kueue.x-k8s.io"
_LEGACY_POD_GROUP: Final = (
    "pod-group.scheduling.sigs.k8s.io"  # scheduler-plugins before its PodGroup had a label of its own
)
_GANG: Final = "gang.scheduling.koordinator.sh"
# By the label or annotation that holds the group's name.
_GROUP_LABELS: Final[Mapping[str, _GroupLabel]] = {
    f"{_LWS}/name": _GroupLabel(LEADER_WORKER_SET, f"{_LWS}/size"),
    "jobset.sigs.k8s.io/jobset-name": _GroupLabel(JOB_SET, whole=True),
    f"{_KUEUE_DOMAIN}/pod-group-name": _GroupLabel(KUEUE, f"{_KUEUE_DOMAIN}/pod-group-total-count"),
    "scheduling.x-k8s.io/pod-group": _GroupLabel(COSCHEDULED),
    _LEGACY_POD_GROUP: _GroupLabel(COSCHEDULED),
    f"{_LEGACY_POD_GROUP}/name": _GroupLabel(COSCHEDULED, f"{_LEGACY_POD_GROUP}/min-available"),
    "scheduling.k8s.io/group-name": _GroupLabel(VOLCANO),
    "scheduling.volcano.sh/group-name": _GroupLabel(VOLCANO),
    f"{_GANG}/name": _GroupLabel(KOORDINATOR, f"{_GANG}/min-available"),
}
_SERVING: Final = f"{_KUEUE_DOMAIN}/pod-group-serving"
_NO_GROUPS: Final[tuple[Group, ...]] = ()


def groups_of(
    spec: _Raw, *, namespace: str, labels: Mapping[str, str], annotations: Mapping[str, str], owner: Owner | None
) -> tuple[Group, ...]:
    """Return the pod groups (gangs) that a pod belongs to, omitting groups labelled as needing only one member.

    This supports native groups (`spec.schedulingGroup` since 1.36, `spec.workloadRef` in 1.35), LeaderWorkerSet,
    JobSet, Kueue's groups of plain pods, scheduler-plugins, Volcano and Koordinator.
    """
    native = _native_group_name(spec)
    if native is None and _GROUP_LABELS.keys().isdisjoint(labels) and _GROUP_LABELS.keys().isdisjoint(annotations):
        return _NO_GROUPS
    found = [] if native is None else [Group(kind=POD_GROUP, namespace=namespace, name=native)]
    found += _labelled_groups({**annotations, **labels}, namespace, owner)
    return tuple(dict.fromkeys(found))


def _native_group_name(spec: _Raw) -> str | None:
    """Return the name of the pod's native Kubernetes group, which in 1.35 is part of a Workload."""
    group = spec.get("schedulingGroup")
    workload = spec.get("workloadRef")
    if group and group.get("podGroupName"):
        return str(group["podGroupName"])
    if workload:
        return "/".join(filter(None, (workload["name"], workload["podGroup"], workload.get("podGroupReplicaKey"))))
    return None


def _labelled_groups(texts: Mapping[str, str], namespace: str, owner: Owner | None) -> Iterator[Group]:
    """Yield the groups named by labels and annotations. Losing one member disrupts such a group as a whole."""
    for key in sorted(_GROUP_LABELS.keys() & texts.keys()):
        mark = _GROUP_LABELS[key]
        name = texts[key]
        count = texts.get(mark.needs, "")
        minimum = int(count) if count.isdecimal() else None
        if minimum == 1 or _replaces_singly(key, texts, owner):
            continue
        if key == f"{_LWS}/name":
            name = f"{name}-{texts.get(f'{_LWS}/group-index') or texts.get(f'{_LWS}/group-key', '')}"
        yield Group(kind=mark.kind, namespace=namespace, name=name, minimum=minimum, singly=False, whole=mark.whole)


def _replaces_singly(key: str, texts: Mapping[str, str], owner: Owner | None) -> bool:
    """Return whether a pod group exists only to queue the pods of an ordinary workload.

    Kueue creates such groups for StatefulSets. Volcano creates one for every workload that it schedules, named after
    the owner's UID.
    """
    if key == f"{_KUEUE_DOMAIN}/pod-group-name":
        return texts.get(_SERVING) == "true"
    made = f"podgroup-{owner.uid}" if owner is not None else ""
    return texts[key] == made and "scheduling.volcano.sh/group-min-member" not in texts


def decode_pod_group(raw: _Raw) -> Group:
    """Read a native Kubernetes PodGroup.

    `disruptionMode` is a string in 1.36 (`Pod`, `PodGroup`) and an object in later versions (`single`, `all`). If it is
    absent, members may be disrupted one at a time. Bayplan does not evaluate parent groups or topology constraints, so
    the minimum size of a group that has either is unknown.
    """
    spec = raw["spec"]
    mode = spec.get("disruptionMode")
    policy = spec["schedulingPolicy"]
    above = spec.get("parentCompositePodGroupName")
    bound = above or (spec.get("schedulingConstraints") or {}).get("topology")
    minimum = int(policy["gang"]["minCount"]) if policy.get("gang") is not None else 1
    return Group(
        kind=POD_GROUP,
        namespace=raw["metadata"]["namespace"],
        name=raw["metadata"]["name"],
        minimum=None if bound else minimum,
        singly=not above and (mode is None or mode == "Pod" or (isinstance(mode, Mapping) and "single" in mode)),
    )


def decode_coscheduled(raw: _Raw) -> Group:
    """Read a PodGroup of scheduler-plugins."""
    metadata = raw["metadata"]
    minimum = (raw.get("spec") or {}).get("minMember")
    return Group(
        kind=COSCHEDULED,
        namespace=metadata["namespace"],
        name=metadata["name"],
        minimum=None if minimum is None else int(minimum),
        singly=False,
    )

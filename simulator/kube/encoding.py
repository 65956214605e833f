"""Encodes Bayplan's value types as Kubernetes objects. This is the inverse of the decoders in `sources.kube`."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from policies.values import pods
from policies.values.cluster import Cluster, Node
from policies.values.health import OOM_KILLED, PodHealth
from policies.values.pods import (
    Constraints,
    Group,
    HostPort,
    Owner,
    Pod,
    PodTerm,
    Preferences,
    SpreadConstraint,
    Toleration,
)
from policies.values.resources import CPU, PODS, LabelSelector, NodeSelectorTerm, Operator, Requirement, Resources
from policies.values.services import Service
from policies.values.state_signs import SOME_STATE, UNSAVED
from policies.values.templates import PodTemplate
from policies.values.volumes import Claim, NodeStorage, StorageClass, Volume
from policies.values.work_signs import COSTLY_TO_DELETE, WEB_SERVER, WORK_WORDS
from policies.values.workload_kinds import traits_of
from simulator.kube.objects import Raw, kind_named, timestamp
from sources.kube.decode.fields import in_tree_source
from sources.kube.decode.pods import STATUS_LISTS

_LWS: Final = "leaderworkerset.sigs.k8s.io"
# The annotations for a group's name and size, by its kind.
_GROUP_KEYS: Final = {
    pods.LEADER_WORKER_SET: (f"{_LWS}/name", f"{_LWS}/size"),
    pods.JOB_SET: ("jobset.sigs.k8s.io/jobset-name", ""),
    pods.KUEUE: ("kueue.x-k8s.io/pod-group-name", "kueue.x-k8s.io/pod-group-total-count"),
    pods.COSCHEDULED: ("pod-group.scheduling.sigs.k8s.io/name", "pod-group.scheduling.sigs.k8s.io/min-available"),
    pods.VOLCANO: ("scheduling.k8s.io/group-name", ""),
    pods.KOORDINATOR: ("gang.scheduling.koordinator.sh/name", "gang.scheduling.koordinator.sh/min-available"),
}
_CONTAINER_FEATURES: Final[dict[str, Raw]] = {
    "RestartAllContainersOnContainerExits": {"restartPolicyRules": [{"action": "RestartAllContainers"}]},
    "VolumeBindMountOptions": {"volumeMounts": [{"bindMountOptions": ["noexec"]}]},
}


def manifest(plural: str, **metadata: object) -> Raw:
    kind = kind_named(plural)
    return {"apiVersion": kind.api_version, "kind": kind.name, "metadata": metadata}


def encode_node(node: Node, *, now: float) -> Raw:
    """Encode a node; a terminating node gets `now` as its deletion time."""
    meta: Raw = {"name": node.name, "uid": node.uid, "creationTimestamp": timestamp(node.created_at)}
    meta |= {"labels": dict(node.labels), "annotations": dict(node.annotations)}
    if node.terminating:
        meta["deletionTimestamp"] = timestamp(now)
    spec: Raw = {"taints": [{"key": taint.key, "value": taint.value, "effect": taint.effect} for taint in node.taints]}
    if node.cordoned:
        spec["unschedulable"] = True
    status: Raw = {
        "allocatable": _quantities(node.allocatable),
        "addresses": [{"type": "InternalIP", "address": address} for address in node.addresses],
        "conditions": [_condition("Ready", holds=node.ready, since=node.ready_since or node.created_at)],
    }
    for condition in node.conditions:
        since = {} if condition.since is None else {"lastTransitionTime": timestamp(condition.since)}
        status["conditions"].append({"type": condition.type, "status": condition.status, **since})
    if node.reserved.amounts:
        status["capacity"] = _quantities(node.allocatable + node.reserved)
    if node.declared_features:
        status["declaredFeatures"] = [*node.declared_features]
    return manifest("nodes", **meta) | {"spec": spec, "status": status}


def encode_pod(pod: Pod, *, now: float) -> Raw:
    """Encode a pod. A detached one is attached again, since a replay has no surge that would end it.

    A terminating pod's grace period starts at `now`.
    """
    meta: Raw = {"namespace": pod.namespace, "name": pod.name, "uid": pod.uid}
    meta |= {"creationTimestamp": timestamp(pod.created_at), "labels": dict(pod.labels)}
    meta["generation"] = 1 if pod.as_created else 2
    mirror = {"kubernetes.io/config.mirror": "mirror"} if pod.static else {}
    meta["annotations"] = dict(pod.annotations) | mirror | dict(_group_annotations(pod.groups))
    if pod.owner is not None:
        meta["ownerReferences"] = [encode_owner(pod.owner)]
    if pod.terminating:
        meta["deletionTimestamp"] = timestamp(pod.grace_ends_at or now + pod.grace_seconds)
        meta["deletionGracePeriodSeconds"] = int(pod.grace_seconds)
    return manifest("pods", **meta) | {"spec": _pod_spec(pod), "status": _pod_status(pod)}


def encode_service(service: Service) -> Raw:
    spec = {"selector": dict(service.selector), "internalTrafficPolicy": "Local" if service.local else "Cluster"}
    ports = [{"name": "metrics" if service.only_metrics else "http", "port": 8080}]
    return manifest("services", namespace=service.namespace, name=service.name) | {"spec": spec | {"ports": ports}}


def encode_template(template: PodTemplate) -> Raw:
    pod = Pod(
        namespace="",
        name="",
        uid="",
        node=template.node,
        scheduler_name=template.scheduler_name,
        requests=template.request_parts.total(),
        request_parts=template.request_parts,
        constraints=template.constraints,
        soft_spread=template.soft_spread,
        claims=template.claims,
        devices=tuple(claim.name for claim in template.device_claims),
        device_claims=template.device_claims,
    )
    spec = _pod_spec(pod)
    spec["volumes"] += ({"name": name, "emptyDir": {}} for name in template.empty_dirs or ())
    if template.probed:
        spec["containers"][-1 if template.may_serve_unprobed else 0]["readinessProbe"] = {"tcpSocket": {"port": 8080}}
    return {"metadata": {"labels": dict(template.labels)}, "spec": spec}


def encode_node_storage(entries: Sequence[NodeStorage]) -> Raw:
    """Return as much of a pod template as ties a workload's data to its nodes."""
    claims = (name for storage in entries for name in storage.claims)
    volumes: list[Raw] = [{"persistentVolumeClaim": {"claimName": name}} for name in claims]
    if any(storage.host_path for storage in entries):
        volumes.append({"hostPath": {"path": "/data"}})
    placement = _placement(Constraints(node_terms=tuple(term for storage in entries for term in storage.node_terms)))
    return {"spec": placement | {"volumes": [volume | {"name": f"data-{at}"} for at, volume in enumerate(volumes)]}}


def encode_owner(owner: Owner) -> Raw:
    version = traits_of(owner).api_version or "apps/v1"
    return {"apiVersion": version, "kind": owner.kind, "name": owner.name, "uid": owner.uid, "controller": True}


def _group_annotations(groups: Iterable[Group]) -> Iterator[tuple[str, str]]:
    for group in groups:
        if group.kind not in _GROUP_KEYS:
            continue
        name_key, size_key = _GROUP_KEYS[group.kind]
        name = group.name
        if group.kind == pods.LEADER_WORKER_SET:
            name, _, index = name.rpartition("-")
            yield f"{_LWS}/group-index", index
        yield name_key, name
        if size_key and group.minimum is not None:
            yield size_key, str(group.minimum)


def _image_name(pod: Pod) -> str:
    """Return a name from which the decoder reads what it read from the pod's own containers."""
    if pod.pauses or pod.data_store:
        return "pause" if pod.pauses else pod.data_store
    if pod.state_sign is None or pod.state_sign.isdigit():
        return SOME_STATE if pod.state_sign else UNSAVED
    return f"main-{pod.state_sign}" if pod.state_sign else "main"


def _command_name(pod: Pod) -> str:
    """Return a command from which the decoder reads the pod's sign of work in progress."""
    if pod.work_sign is None:  # in an older snapshot, only a word among the signs of state counts
        return pod.state_sign if pod.state_sign in WORK_WORDS else "nginx"
    return {COSTLY_TO_DELETE: "worker", WEB_SERVER: "nginx"}.get(pod.work_sign, pod.work_sign)


def _pod_spec(pod: Pod) -> Raw:
    container: Raw = {"name": "main", "image": f"example.invalid/{_image_name(pod)}:{pod.floating_tag or 1}"}
    # The decoder hashes it again, so only equal versions stay equal.
    if all(pod.version.split(",")) and not pod.floating_tag:
        container["image"] += f"@sha256:{pod.version}"
    container["ports"] = [_port(port) for port in pod.constraints.host_ports]
    if pod.start_allowance:
        attempts = {"periodSeconds": 1, "failureThreshold": int(pod.start_allowance)}
        container["startupProbe"] = {"tcpSocket": {"port": 8080}, **attempts}
    if pod.work_sign != "":
        container["command"] = [_command_name(pod)]
    for feature in pod.constraints.node_features:
        container |= _CONTAINER_FEATURES.get(feature, {})
    if mounts := [{"name": volume.name, "mountPath": path} for volume in pod.node_volumes for path in volume.mounts]:
        container["volumeMounts"] = [*container.get("volumeMounts", ()), *mounts]
    spec: Raw = {
        "schedulerName": pod.scheduler_name,
        "terminationGracePeriodSeconds": int(pod.grace_seconds),
        "priority": pod.priority,
        **_containers(pod, container),
        "volumes": [*_pod_volumes(pod)],
        **_placement(pod.constraints),
    }
    if pod.constraints.preferences is not None:
        _add_preferences(spec, pod.constraints.preferences)
    elif pod.soft_spread:  # an older snapshot lacks the terms, but any constraint disables the scheduler's defaults
        soft = {"topologyKey": "kubernetes.io/hostname", "maxSkew": 1, "whenUnsatisfiable": "ScheduleAnyway"}
        spec["topologySpreadConstraints"].append(soft)
    if "UserNamespacesHostNetworkSupport" in pod.constraints.node_features:
        spec |= {"hostNetwork": True, "hostUsers": False}
    optional = {
        "hostNetwork": pod.host_network,
        "nodeName": pod.node,
        "priorityClassName": pod.priority_class,
        "preemptionPolicy": None if pod.preempts else "Never",
        "resourceClaims": [*_resource_claims(pod)],
        "schedulingGates": [{"name": "example.invalid/gate"}] if pod.gated else None,
        "schedulingGroup": next(
            ({"podGroupName": group.name} for group in pod.groups if group.kind == pods.POD_GROUP), None
        ),
    }
    return spec | {name: value for name, value in optional.items() if value}


def _resource_claims(pod: Pod) -> Iterator[Raw]:
    """Counted devices stay among the requests, so a replay needs no other object of DRA."""
    sources = {
        claim.name: {"resourceClaimTemplateName": claim.template}
        if claim.template
        else {"resourceClaimName": claim.claim}
        for claim in pod.device_claims
    }
    return ({"name": name} | sources.get(name, {}) for name in pod.devices)


def _containers(pod: Pod, first: Raw) -> Raw:
    """Return a pod's containers and pod-level requests. `first` has the other fields of the first main container.

    If the parts do not add up to the pod's requests, as during a resize, one container requests everything.
    """
    parts = pod.request_parts
    limits = {"limits": _quantities(pod.limits)} if pod.limits.amounts else {}
    if not parts.containers or parts.total() != pod.requests or pod.deferred is not None:
        return {"containers": [first | {"resources": {"requests": _quantities(pod.requests.without({PODS}))} | limits}]}
    encoded = [
        {"name": container.name, "image": first["image"], "resources": {"requests": _quantities(container.requests)}}
        for container in parts.containers
    ]
    starting = max((at for at, container in enumerate(parts.containers[:-1], 1) if container.ends), default=0)
    if pod.container_cpu_limit:  # which container has it is not known
        encoded[-1]["resources"]["limits"] = {"cpu": f"{pod.container_cpu_limit}m"}
    init = zip(encoded[:starting], parts.containers, strict=False)
    spec = {
        "containers": [first | encoded[starting], *encoded[starting + 1 :]],
        "initContainers": [raw if container.ends else raw | {"restartPolicy": "Always"} for raw, container in init],
        "resources": ({"requests": _quantities(parts.pod_level)} if parts.pod_level.amounts else {}) | limits,
        "overhead": _quantities(parts.overhead),
    }
    return {name: value for name, value in spec.items() if value}


def _pod_volumes(pod: Pod) -> Iterator[Raw]:
    described = {volume.name: volume for volume in pod.node_volumes}
    for name in pod.local_storage:
        volume = described.get(name)
        if volume is None:
            yield {"name": name, "csi": {}}
        elif volume.host_path:
            yield {"name": name, "hostPath": {}}
        else:
            medium = "Memory" if volume.memory else ""
            yield {"name": name, "emptyDir": {"medium": medium, "sizeLimit": str(volume.size_limit or 0)}}
    for name in pod.claims:
        access = {"readOnly": True} if name in pod.read_only_claims else {}
        yield {"name": f"claim-{name}", "persistentVolumeClaim": {"claimName": name, **access}}
    yield from ({"name": name, "nfs": {"server": "nfs.invalid", "path": "/"}} for name in pod.writable_shares)
    yield from ({"name": f"disk-{index}", **in_tree_source(disk)} for index, disk in enumerate(pod.disks))


def _pod_status(pod: Pod) -> Raw:
    status: Raw = {"phase": pod.phase.value, "conditions": []}
    if pod.bound_at is not None or pod.unschedulable_since is not None:
        since = pod.bound_at if pod.bound_at is not None else pod.unschedulable_since
        scheduled = _condition("PodScheduled", holds=pod.bound_at is not None, since=since or 0.0)
        reason, _, message = (pod.unscheduled or "Unschedulable: ").partition(": ")
        words = {} if pod.bound_at is not None else {"reason": reason, "message": message}
        status["conditions"].append(scheduled | words)
    if pod.ready or pod.ready_since is not None:
        status["conditions"].append(_condition("Ready", holds=pod.ready, since=pod.ready_since or pod.created_at))
    if pod.started_at is not None:
        status["startTime"] = timestamp(pod.started_at)
    if pod.nominated_node:
        status["nominatedNodeName"] = pod.nominated_node
    if pod.health is not None:
        _add_health(status, pod.health)
    if pod.deferred is not None:
        held = _quantities((pod.requests - pod.deferred).without({PODS}))
        status.setdefault("containerStatuses", []).append({"name": "main", "allocatedResources": held})
        status["resize"] = "Deferred"
    return status


def _add_health(status: Raw, health: PodHealth) -> None:
    if health.state:
        status["reason"] = health.state
    for number, container in enumerate(health.containers):
        state: Raw = {"waiting": {"reason": container.state}} if container.state else {"running": {}}
        if container.exit_code is not None:
            state = {"terminated": {"reason": container.state, "exitCode": container.exit_code}}
        encoded = {"name": f"{container.role}-{number}", "restartCount": container.restarts, "state": state}
        if container.out_of_memory and container.exit_code is None:
            encoded["lastState"] = {"terminated": {"reason": OOM_KILLED}}
        status.setdefault(STATUS_LISTS[container.role], []).append(encoded)
    if health.partly_ready:
        status.setdefault("containerStatuses", []).append({"name": "ready", "ready": True})
    if health.conditions:
        status["conditions"] = [
            {"type": condition.type, "status": condition.status, "reason": condition.cause}
            | ({} if condition.since is None else {"lastTransitionTime": timestamp(condition.since)})
            for condition in health.conditions
            if condition.cause != "Infeasible"  # of a resize; the encoded spec already asks for what was granted
        ]


def _placement(limits: Constraints) -> Raw:
    spec: Raw = {"nodeSelector": dict(limits.node_selector), "affinity": {}}
    if limits.node_terms is not None:
        terms = [_node_term(term) for term in limits.node_terms]
        required = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}
        spec["affinity"]["nodeAffinity"] = required
    for name, pod_terms in (("podAffinity", limits.affinity), ("podAntiAffinity", limits.anti_affinity)):
        if pod_terms:
            terms = [_pod_term(term) for term in pod_terms]
            spec["affinity"][name] = {"requiredDuringSchedulingIgnoredDuringExecution": terms}
    spec["tolerations"] = [_toleration(toleration) for toleration in limits.tolerations]
    spec["topologySpreadConstraints"] = [_spread(constraint) for constraint in limits.spread]
    return spec


def _add_preferences(spec: Raw, preferences: Preferences) -> None:
    def prefer(kind: str, term: Raw) -> None:
        terms = spec["affinity"].setdefault(kind, {})
        terms.setdefault("preferredDuringSchedulingIgnoredDuringExecution", []).append(term)

    for weight, node_term in preferences.nodes:
        prefer("nodeAffinity", {"weight": weight, "preference": _node_term(node_term)})
    for weight, term in preferences.pods:
        kind = "podAffinity" if weight > 0 else "podAntiAffinity"
        prefer(kind, {"weight": abs(weight), "podAffinityTerm": _pod_term(term)})
    soft = (_spread(constraint) | {"whenUnsatisfiable": "ScheduleAnyway"} for constraint in preferences.spread)
    spec["topologySpreadConstraints"] += soft


def _node_term(term: NodeSelectorTerm) -> Raw:
    return {"matchExpressions": _requirements(term.expressions), "matchFields": _requirements(term.fields)}


def _pod_term(term: PodTerm) -> Raw:
    raw: Raw = {"topologyKey": term.topology_key, "namespaces": sorted(term.namespaces)}
    raw |= {} if term.selector is None else {"labelSelector": encode_selector(term.selector)}
    return raw | (
        {} if term.namespace_selector is None else {"namespaceSelector": encode_selector(term.namespace_selector)}
    )


def _toleration(toleration: Toleration) -> Raw:
    raw = {"key": toleration.key, "operator": toleration.operator, "value": toleration.value}
    return {name: value for name, value in (raw | {"effect": toleration.effect}).items() if value}


def _spread(constraint: SpreadConstraint) -> Raw:
    raw: Raw = {
        "topologyKey": constraint.topology_key,
        "maxSkew": constraint.max_skew,
        "whenUnsatisfiable": "DoNotSchedule",
        "minDomains": constraint.min_domains,
        "nodeAffinityPolicy": "Honor" if constraint.honour_affinity else "Ignore",
        "nodeTaintsPolicy": "Honor" if constraint.honour_taints else "Ignore",
    }
    return raw | ({} if constraint.selector is None else {"labelSelector": encode_selector(constraint.selector)})


def _port(port: HostPort) -> Raw:
    return {"containerPort": port.port, "hostPort": port.port, "protocol": port.protocol, "hostIP": port.address}


def encode_selector(selector: LabelSelector) -> Raw:
    return {"matchExpressions": _requirements(selector.requirements)}


def _requirements(requirements: Iterable[Requirement]) -> list[Raw]:
    valueless = {Operator.EXISTS, Operator.DOES_NOT_EXIST}
    return [
        {"key": entry.key, "operator": entry.operator.value}
        | ({} if entry.operator in valueless else {"values": list(entry.values)})
        for entry in requirements
    ]


def _quantities(amounts: Resources) -> dict[str, str]:
    return {name: f"{amount}m" if name == CPU else str(amount) for name, amount in amounts.amounts.items()}


def _condition(kind: str, *, holds: bool, since: float) -> Raw:
    return {"type": kind, "status": "True" if holds else "False", "lastTransitionTime": timestamp(since)}


def encode_pod_group(group: Group) -> Raw:
    """Encode a pod group as a PodGroup of either the Kubernetes or the scheduler-plugins API."""
    raw = manifest("podgroups", namespace=group.namespace, name=group.name)
    if group.kind == pods.COSCHEDULED:
        return raw | {"apiVersion": "scheduling.x-k8s.io/v1alpha1", "spec": {"minMember": group.minimum}}
    spec: Raw = {
        "schedulingPolicy": {"gang": {"minCount": group.minimum or 1}},
        "disruptionMode": {"single" if group.singly else "all": {}},
    }
    if group.minimum is None:
        spec["schedulingConstraints"] = {"topology": [{}]}
    return raw | {"spec": spec}


def encode_storage(cluster: Cluster) -> Iterator[Raw]:
    """Yield a cluster's claims, volumes, storage classes and CSI objects."""
    yield from map(_claim, cluster.claims.values())
    yield from map(_volume, cluster.volumes.values())
    yield from map(_storage_class, cluster.storage_classes.values())
    for node in cluster.csi_nodes.values():
        names = sorted({*node.drivers, *node.attachable})
        drivers = [{"name": name, "allocatable": {"count": node.attachable.get(name)}} for name in names]
        yield manifest("csinodes", name=node.name) | {"spec": {"drivers": drivers}}
    for driver in cluster.csi_drivers.values():
        spec: Raw = {"preventPodSchedulingIfMissing": driver.needed, "storageCapacity": driver.finite}
        yield manifest("csidrivers", name=driver.name) | {"spec": spec}
    for attachment in cluster.volume_attachments.values():
        source = {"persistentVolumeName": attachment.volume}
        spec = {"nodeName": attachment.node, "attacher": attachment.driver, "source": source}
        yield manifest("volumeattachments", name=attachment.name) | {"spec": spec}


def _claim(claim: Claim) -> Raw:
    meta: Raw = {"ownerReferences": [{"kind": "Pod", "uid": uid} for uid in sorted(claim.owners)]}
    if claim.node:
        meta["annotations"] = {"volume.kubernetes.io/selected-node": claim.node}
    if claim.terminating:
        meta["deletionTimestamp"] = timestamp(0)
    spec = {
        "volumeName": claim.volume,
        "storageClassName": claim.storage_class,
        "accessModes": sorted(claim.access_modes),
    }
    return manifest("persistentvolumeclaims", namespace=claim.namespace, name=claim.name, **meta) | {"spec": spec}


def _volume(volume: Volume) -> Raw:
    spec: Raw = {"local": {}} if volume.local else {}
    if volume.claimed:
        spec["claimRef"] = {"kind": "PersistentVolumeClaim"}
    if volume.driver is not None:
        spec["csi"] = {"driver": volume.driver, "volumeHandle": volume.handle}
    if volume.node_terms is not None:
        spec["nodeAffinity"] = {"required": {"nodeSelectorTerms": [*map(_node_term, volume.node_terms)]}}
    return manifest("persistentvolumes", name=volume.name) | {"spec": spec}


def _storage_class(storage: StorageClass) -> Raw:
    terms = storage.allowed_topologies or ()
    return manifest("storageclasses", name=storage.name) | {
        "provisioner": "kubernetes.io/no-provisioner" if storage.static else storage.driver,
        "volumeBindingMode": "WaitForFirstConsumer" if storage.waits_for_first_consumer else "Immediate",
        "allowedTopologies": [{"matchLabelExpressions": _requirements(term.expressions)} for term in terms],
    }

"""Decode controllers and their pod templates, which get the defaults that the API server gives to pods.

Rollouts are detected from the controller's status; a status for an older generation counts as a rollout.
"""

import math
from collections.abc import Mapping
from dataclasses import dataclass, replace
from sys import intern
from typing import Any, Final

from policies.values.cluster import Workload, WorkloadRef
from policies.values.gateways import GATEWAY_KEYS, gateway_of
from policies.values.pods import DEFAULT_SCHEDULER, Owner
from policies.values.resources import (
    ContainerRequests,
    LabelSelector,
    NodeSelectorTerm,
    Operator,
    RequestParts,
    Requirement,
)
from policies.values.stray_objectives import annotations_to_keep
from policies.values.surges import Strategy
from policies.values.templates import PodTemplate
from policies.values.volumes import NodeStorage
from policies.values.workload_kinds import (
    DAEMON_SET,
    DEPLOYMENT,
    JOB,
    REPLICA_SET,
    ROLLOUT,
    STATEFUL_SET,
    WorkloadKind,
    traits_of,
)
from sources.kube.decode.fields import (
    DecodeCache,
    has_soft_spread,
    intern_or_none,
    label_selector,
    labels_of,
    node_terms,
    pod_constraints,
    resources,
    unix_seconds,
    unix_seconds_or_none,
)
from sources.kube.decode.jobs import decode_job_state
from sources.kube.decode.pods import controller_of, decode_device_claims

REVISION_LABEL: Final = "controller-revision-hash"
_Raw = Mapping[str, Any]
_EMPTY: Final[_Raw] = {}
_REQUIRED: Final = "requiredDuringSchedulingIgnoredDuringExecution"
_PREFERRED: Final = "preferredDuringSchedulingIgnoredDuringExecution"
_LABEL_KEYS: Final = (("matchLabelKeys", "In"), ("mismatchLabelKeys", "NotIn"))

_DEFAULT_MAX_SURGE: Final = "25%"
_DEFAULT_MAX_UNAVAILABLE: Final = "25%"
# With any of these, Argo Rollouts writes the hash into a selector, which would lose a detached pod.
_BY_HASH: Final = ("stableService", "canaryService", "pingPong", "trafficRouting", "antiAffinity")


def decode_template(
    controller: _Raw, *, selector: LabelSelector | None, edited: bool = False, added_labels: Mapping[str, str] = _EMPTY
) -> PodTemplate | None:
    """Decode a controller's pod template, or return None if it has none.

    `added_labels` are merged into the template's labels.
    """
    metadata = controller["metadata"]
    template = (controller.get("spec") or _EMPTY).get("template") or _EMPTY
    spec = template.get("spec")
    if not spec or not spec.get("containers"):
        return None
    labels = labels_of({**((template.get("metadata") or _EMPTY).get("labels") or _EMPTY), **added_labels})
    claims = (volume.get("persistentVolumeClaim") for volume in spec.get("volumes") or ())
    return PodTemplate(
        controller_uid=metadata["uid"],
        selector=selector,
        edited=edited,
        labels=labels,
        node=intern_or_none(spec.get("nodeName")),
        scheduler_name=intern(spec.get("schedulerName") or DEFAULT_SCHEDULER),
        request_parts=_PARTS.of(
            [*map(_container, spec.get("initContainers") or ())],
            [*map(_container, spec["containers"])],
            [(spec.get("resources") or _EMPTY).get(name) for name in ("requests", "limits")],
            spec.get("overhead"),
        ),
        constraints=pod_constraints(_as_in_pod(spec, labels), namespace=metadata["namespace"], labels=labels),
        soft_spread=has_soft_spread(spec),
        claims=tuple(claim["claimName"] for claim in claims if claim),
        device_claims=decode_device_claims(spec, _EMPTY) if "resourceClaims" in spec else (),
        probed=bool(spec.get("readinessGates")) or any(map(_has_probe, spec["containers"])),
        may_serve_unprobed=not spec.get("readinessGates") and _is_partly_probed(spec["containers"]),
        empty_dirs=tuple(intern(volume["name"]) for volume in spec.get("volumes") or () if "emptyDir" in volume),
    )


def _is_partly_probed(containers: list[_Raw]) -> bool:
    serving = [*containers[:1], *(container for container in containers[1:] if container.get("ports"))]
    return any(map(_has_probe, containers)) and not all(map(_has_probe, serving))


def _has_probe(container: _Raw) -> bool:
    return container.get("readinessProbe") is not None


def _container(raw: _Raw) -> list[Any]:
    """Return name, requests and restart policy. A missing request defaults to the limit."""
    given = raw.get("resources") or _EMPTY
    requests = {**(given.get("limits") or _EMPTY), **(given.get("requests") or _EMPTY)}
    return [raw.get("name") or "", requests, raw.get("restartPolicy")]


def _request_parts(init: list[Any], containers: list[Any], whole: list[Any], overhead: _Raw | None) -> RequestParts:
    requests, limits = whole
    # A pod-level request defaults to the limit unless the containers request that resource (always for huge pages).
    named = {name for _, given, _ in (*init, *containers) for name in given if not name.startswith("hugepages-")}
    defaults = {name: amount for name, amount in (limits or _EMPTY).items() if name not in named}
    return RequestParts(
        containers=(
            *(ContainerRequests(name, resources(given), ends=restart != "Always") for name, given, restart in init),
            *(ContainerRequests(name, resources(given)) for name, given, _ in containers),
        ),
        pod_level=resources({**defaults, **(requests or _EMPTY)}),
        overhead=resources(overhead),
    )


_PARTS: Final = DecodeCache(_request_parts)


def _as_in_pod(spec: _Raw, labels: Mapping[str, str]) -> _Raw:
    """Return a spec with the host ports and affinity selectors that the API server fills in when it creates a pod."""
    if spec.get("hostNetwork"):
        lists = {name: [*map(_on_host_network, spec.get(name) or ())] for name in ("containers", "initContainers")}
        spec = {**spec, **lists}
    for name in ("podAffinity", "podAntiAffinity"):
        affinity = spec.get("affinity") or _EMPTY
        if terms := affinity.get(name):
            required = [_narrowed(term, labels) for term in terms.get(_REQUIRED) or ()]
            preferred = [
                {**term, "podAffinityTerm": _narrowed(term["podAffinityTerm"], labels)}
                for term in terms.get(_PREFERRED) or ()
            ]
            spec = {**spec, "affinity": {**affinity, name: {_REQUIRED: required, _PREFERRED: preferred}}}
    return spec


def _on_host_network(container: _Raw) -> _Raw:
    ports = container.get("ports") or ()
    on_host = [{**port, "hostPort": port.get("hostPort") or port["containerPort"]} for port in ports]
    return {**container, "ports": on_host}


def _narrowed(term: _Raw, labels: Mapping[str, str]) -> _Raw:
    selector = term.get("labelSelector")
    own = [
        {"key": key, "operator": operator, "values": [labels[key]]}
        for field, operator in _LABEL_KEYS
        for key in term.get(field) or ()
        if key in labels
    ]
    if selector is None or not own:
        return term
    return {
        **term,
        "labelSelector": {**selector, "matchExpressions": [*(selector.get("matchExpressions") or ()), *own]},
    }


@dataclass(frozen=True, slots=True, kw_only=True)
class PodController:
    """An object that creates pods, with its own controller if it has one (a ReplicaSet under a Deployment).

    `selector` matches its pods whatever labels they acquire later; it is None if it was not read. `template` is
    kept only for a controller that creates pods directly and is still active. `failure` is the error of a ReplicaSet
    that cannot create pods.
    """

    workload: Workload
    owner: Owner | None = None
    selector: LabelSelector | None = None
    template: PodTemplate | None = None
    terminating: bool = False
    failure: str | None = None


def decode_deployment(raw: _Raw) -> PodController:
    rollout = _stale(raw) or _replacing(raw) or _scaling(raw)
    return _controller(DEPLOYMENT, raw, wanted=_wanted(raw), rollout=rollout, strategy=_strategy(raw, "rollingUpdate"))


def decode_rollout(raw: _Raw) -> PodController:
    spec = raw["spec"]
    canary = (raw["spec"].get("strategy") or {}).get("canary")
    plain = (
        canary is not None and not spec.get("workloadRef") and all(canary.get(key) in (None, "") for key in _BY_HASH)
    )
    strategy = replace(_strategy(raw, "canary"), plain=plain)
    return _controller(ROLLOUT, raw, wanted=_wanted(raw), rollout=_progressing(raw), strategy=strategy)


def _progressing(raw: _Raw) -> str | None:
    """Describe what a Rollout is doing that its ReplicaSets may not show."""
    status = raw.get("status") or {}
    restart = raw["spec"].get("restartAt")
    if str(status.get("observedGeneration")) != str(raw["metadata"].get("generation")):
        return "its controller has not yet observed its last change"
    if status.get("currentPodHash") != status.get("stableRS"):
        return "its newest revision has not been promoted"
    if restart and int(unix_seconds(restart)) != unix_seconds_or_none(status.get("restartedAt")):
        return "it is to be restarted"
    return None


def _strategy(raw: _Raw, section: str) -> Strategy:
    spec = raw["spec"]
    strategy = spec.get("strategy") or {}
    recreate = strategy.get("type") == "Recreate"
    extra = (strategy.get(section) or {}).get("maxSurge", _DEFAULT_MAX_SURGE)
    if isinstance(extra, str):
        extra = math.ceil(int(extra.removesuffix("%")) * _wanted(raw) / 100)
    down = (strategy.get(section) or {}).get("maxUnavailable", _DEFAULT_MAX_UNAVAILABLE)
    if isinstance(down, str):
        down = int(down.removesuffix("%")) * _wanted(raw) // 100
    return Strategy(
        recreate=recreate,
        max_surge=0 if recreate else int(extra),
        max_unavailable=0 if recreate else int(down),
        paused=bool(spec.get("paused")),
        min_ready_seconds=float(spec.get("minReadySeconds") or 0),
        generation=int(raw["metadata"].get("generation") or 0),
    )


def decode_replica_set(raw: _Raw) -> PodController:
    """Decode a ReplicaSet. If only its metadata is given, only its owner is known."""
    if "spec" not in raw:
        return _controller(REPLICA_SET, raw)
    controller = _controller(REPLICA_SET, raw, wanted=_wanted(raw), rollout=_stale(raw) or _scaling(raw))
    for condition in (raw.get("status") or {}).get("conditions") or ():
        if condition.get("type") == "ReplicaFailure" and condition.get("status") == "True":
            return replace(controller, failure=condition.get("message") or "ReplicaFailure")
    return controller


def decode_stateful_set(raw: _Raw) -> PodController:
    rollout = _stale(raw) or _rolling_stateful_set(raw) or _scaling(raw)
    revision = (raw.get("status") or {}).get("updateRevision")
    return _controller(STATEFUL_SET, raw, wanted=_wanted(raw), rollout=rollout, update_revision=revision or None)


def decode_daemon_set(raw: _Raw) -> PodController:
    return _controller(DAEMON_SET, raw, rollout=_stale(raw))


def decode_job(raw: _Raw) -> PodController:
    return _controller(JOB, raw)


def _controller(kind: WorkloadKind, raw: _Raw, **known: Any) -> PodController:  # noqa: ANN401  # fields of Workload
    metadata = raw["metadata"]
    ref = WorkloadRef(kind.name, intern(metadata["namespace"]), metadata["name"])
    annotations = annotations_to_keep(metadata.get("annotations") or _EMPTY, labels=metadata.get("labels") or _EMPTY)
    if kind is DEPLOYMENT or kind is STATEFUL_SET:
        signs = metadata.get("labels") or _EMPTY, metadata.get("annotations") or _EMPTY
        known["gateway"] = "" if all(map(GATEWAY_KEYS.isdisjoint, signs)) else gateway_of(*signs)
    workload = Workload(
        ref=ref, uid=metadata["uid"], annotations=annotations, node_storage=_node_storage(kind, raw), **known
    )
    selector = label_selector((raw.get("spec") or {}).get("selector"))
    owner = controller_of(metadata)
    template = _template(raw, workload, selector, owner)
    terminating = metadata.get("deletionTimestamp") is not None
    return PodController(workload=workload, owner=owner, selector=selector, template=template, terminating=terminating)


def _node_storage(kind: WorkloadKind, raw: _Raw) -> tuple[NodeStorage, ...]:
    if kind.per_node or (kind.finishes and not raw["metadata"].get("ownerReferences")):  # no pod comes back for it
        return ()
    own = raw.get("spec") or _EMPTY
    spec = (own.get("template") or _EMPTY).get("spec") or _EMPTY
    volumes = spec.get("volumes") or ()
    series = (own.get("volumeClaimTemplates") or ()) if kind is STATEFUL_SET else ()
    host_path = any(volume.get("hostPath") for volume in volumes)
    claims = [claim["claimName"] for volume in volumes if (claim := volume.get("persistentVolumeClaim"))]
    claims += [f"{claim_template['metadata']['name']}-{raw['metadata']['name']}" for claim_template in series]
    terms = _selected_nodes(spec) if host_path or claims else ()
    return (NodeStorage(node_terms=terms, host_path=host_path, claims=tuple(claims)),) if terms else ()


def _selected_nodes(spec: _Raw) -> tuple[NodeSelectorTerm, ...]:
    """Return a pod spec's node name, or else its node selector and required affinity, as terms."""
    if name := spec.get("nodeName"):
        return (NodeSelectorTerm(fields=(Requirement("metadata.name", Operator.IN, (name,)),)),)
    selector = labels_of(spec.get("nodeSelector"))
    labels = tuple(Requirement(key, Operator.IN, (value,)) for key, value in selector.items())
    terms = node_terms(((spec.get("affinity") or _EMPTY).get("nodeAffinity") or _EMPTY).get(_REQUIRED))
    if terms is None:
        return (NodeSelectorTerm(labels),) if labels else ()
    return tuple(replace(term, expressions=(*labels, *term.expressions)) for term in terms)


def _template(raw: _Raw, workload: Workload, selector: LabelSelector | None, owner: Owner | None) -> PodTemplate | None:
    match workload.ref.kind:
        case REPLICA_SET.name if workload.wanted:  # most are old revisions without replicas
            # A Deployment makes a new ReplicaSet for each template.
            edited = raw["metadata"].get("generation") != 1 and traits_of(owner) is not DEPLOYMENT
            return decode_template(raw, selector=selector, edited=edited)
        case STATEFUL_SET.name if workload.wanted:
            revision = {REVISION_LABEL: workload.update_revision} if workload.update_revision else {}
            return decode_template(raw, selector=selector, added_labels=revision)
        case JOB.name if not (raw.get("status") or {}).get("completionTime"):
            template = decode_template(raw, selector=selector)
            return None if template is None else replace(template, job=decode_job_state(raw))
    return None


def _wanted(raw: _Raw) -> int:
    replicas = raw["spec"].get("replicas")
    return 1 if replicas is None else int(replicas)


def _stale(raw: _Raw) -> str | None:
    generation = raw["metadata"].get("generation", 0)
    seen = (raw.get("status") or {}).get("observedGeneration", 0)
    return (
        None if seen >= generation else f"its controller has not yet observed generation {generation} (it is at {seen})"
    )


def _replacing(raw: _Raw) -> str | None:
    status = raw.get("status") or {}
    updated = int(status.get("updatedReplicas") or 0)
    existing = int(status.get("replicas") or 0)
    if existing > updated:
        return f"{existing - updated} of {existing} pods use an older template"
    return None


def _scaling(raw: _Raw) -> str | None:
    wanted = _wanted(raw)
    existing = int((raw.get("status") or {}).get("replicas") or 0)
    return None if wanted == existing else f"being scaled: {existing} of {wanted} pods exist"


def _rolling_stateful_set(raw: _Raw) -> str | None:
    """Describe a StatefulSet's rolling update, or return None if there is none.

    Old pods below the partition or under the OnDelete strategy do not count: the controller will not replace them.
    """
    strategy = raw["spec"].get("updateStrategy") or {}
    status = raw.get("status") or {}
    if strategy.get("type") == "OnDelete" or status.get("currentRevision") == status.get("updateRevision"):
        return None
    partition = int((strategy.get("rollingUpdate") or {}).get("partition") or 0)
    due = max(0, _wanted(raw) - partition)
    updated = int(status.get("updatedReplicas") or 0)
    return None if updated >= due else f"{updated} of {due} pods are at the new revision"

"""Parse large lists (pods, nodes, controllers, eviction records), keeping only the fields that the decoders read.

Nine tenths of such a list are `managedFields`, environments, probes and images. msgspec skips them without making an
object. If a decoder starts to read another field, add that field here; `test_trimming.py` checks this.
"""

import re
from collections.abc import Mapping
from functools import cache
from typing import Any, Final, TypedDict

import msgspec
import orjson

from policies.values.workload_kinds import DAEMON_SET, DEPLOYMENT, JOB, REPLICA_SET, STATEFUL_SET
from sources.kube.decode.pods import STORAGE_SOURCES

# The fields to keep of an object, or of each object in an array. None keeps a value whole.
# `Raw` keeps it as JSON text, which the decoder reads with `parsed`.
type Fields = Mapping[str, Fields] | list[Fields] | type[msgspec.Raw] | None

_KIND: Final = re.compile(rb'\{"kind":"(\w+)List"')
# A list of custom resources has its keys in alphabetical order, so the first item is the first to name the kind.
# Only our own group matches, because other projects reuse names such as StatefulSet for kinds with other fields.
_CUSTOM_KIND: Final = re.compile(rb'\{"apiVersion":"bayplan\.dev/\w+","items":\[\{"apiVersion":"[^"]+","kind":"(\w+)"')


def _keep(whole: str, **parts: Fields) -> Fields:
    return {**dict.fromkeys(whole.split()), **parts}


_METADATA: Final = _keep(
    "name namespace uid resourceVersion generation creationTimestamp deletionTimestamp deletionGracePeriodSeconds "
    "labels annotations",
    ownerReferences=[_keep("apiVersion kind name uid controller")],
)
_REQUESTS: Final = _keep("requests")
_SIZE: Final = _keep("requests limits")
_CONTAINER: Final = _keep(
    "name image command args restartPolicy restartPolicyRules",
    resources=_SIZE,
    startupProbe=_keep("initialDelaySeconds periodSeconds timeoutSeconds failureThreshold"),
    readinessProbe=_keep("initialDelaySeconds"),
    livenessProbe=_keep("initialDelaySeconds"),
    ports=[_keep("containerPort hostPort hostIP protocol")],
    volumeMounts=[_keep("name mountPath readOnly bindMountOptions")],
)
_STATE: Final = _keep("", waiting=_keep("reason"), terminated=_keep("reason exitCode"))
_CONTAINER_STATUS: Final = _keep(
    "name imageID allocatedResources restartCount ready", resources=_REQUESTS, state=_STATE, lastState=_STATE
)
_VOLUME: Final = _keep("name", image=_keep("reference"), **dict.fromkeys(STORAGE_SOURCES))
_POD: Final = {
    "metadata": _METADATA,
    "spec": _keep(
        "nodeName schedulerName schedulingGates schedulingGroup workloadRef priority priorityClassName "
        "preemptionPolicy terminationGracePeriodSeconds overhead resourceClaims hostNetwork hostUsers "
        "nodeSelector affinity topologySpreadConstraints",
        containers=[_CONTAINER],
        initContainers=[_CONTAINER],
        resources=_SIZE,
        tolerations=[_keep("key operator value effect")],
        volumes=[_VOLUME],
    ),
    "status": _keep(
        "phase reason resize startTime nominatedNodeName allocatedResources extendedResourceClaimStatus "
        "resourceClaimStatuses",
        extraNodeAllocatableResources=[_keep("containerName requests limits")],
        conditions=[_keep("type status reason message lastTransitionTime")],
        containerStatuses=[_CONTAINER_STATUS],
        initContainerStatuses=[_CONTAINER_STATUS],
        ephemeralContainerStatuses=[_keep("restartCount", state=_STATE, lastState=_STATE)],
        resources=_REQUESTS,
    ),
}
_NODE: Final = {
    "metadata": _METADATA,
    "spec": _keep("taints unschedulable"),
    "status": _keep(
        "addresses allocatable capacity daemonEndpoints declaredFeatures",
        conditions=[_keep("type status lastTransitionTime")],
    ),
}
_NODE_STORAGE: Final = _keep(
    "nodeName nodeSelector", affinity=_keep("nodeAffinity"), volumes=[_keep("hostPath persistentVolumeClaim")]
)
_CONTROLLER: Final = {
    "metadata": _METADATA,
    "spec": _keep("replicas selector updateStrategy strategy paused minReadySeconds", template={"spec": _NODE_STORAGE}),
    "status": _keep(
        "observedGeneration replicas updatedReplicas currentRevision updateRevision completionTime",
        conditions=[_keep("type status message")],
    ),
}
_TEMPLATE_CONTAINER: Final = _keep(
    "name restartPolicy restartPolicyRules",
    resources=_SIZE,
    readinessProbe=_keep(""),
    ports=[_keep("containerPort hostPort hostIP protocol")],
    volumeMounts=[_keep("bindMountOptions")],
)
_TEMPLATE: Final = {
    "metadata": _keep("labels"),
    "spec": _keep(
        "nodeName schedulerName overhead hostNetwork hostUsers nodeSelector affinity topologySpreadConstraints "
        "readinessGates resourceClaims subdomain",
        containers=[_TEMPLATE_CONTAINER],
        initContainers=[_TEMPLATE_CONTAINER],
        resources=_SIZE,
        tolerations=[_keep("key operator value effect")],
        volumes=[_keep("name emptyDir hostPath persistentVolumeClaim")],
    ),
}
_POD_CONTROLLER: Final = {
    **_CONTROLLER,
    "spec": _keep(
        "replicas selector updateStrategy", template=_TEMPLATE, volumeClaimTemplates=[{"metadata": _keep("name")}]
    ),
}
_JOB: Final = {
    "metadata": _METADATA,
    "spec": _keep(
        "selector parallelism completions completionMode suspend managedBy backoffLimit backoffLimitPerIndex "
        "podFailurePolicy podReplacementPolicy activeDeadlineSeconds",
        template=_TEMPLATE,
    ),
    "status": _keep(
        "completionTime active succeeded failed terminating uncountedTerminatedPods", conditions=[_keep("type status")]
    ),
}
# All EvictionRecords are listed every minute, and only the few with a new resource version are decoded.
_RECORD: Final[Fields] = {"metadata": _METADATA, "spec": msgspec.Raw, "status": msgspec.Raw}
KEPT: Final[Mapping[str, Fields]] = {
    "Pod": _POD,
    "Node": _NODE,
    **dict.fromkeys((DEPLOYMENT.name, DAEMON_SET.name), _CONTROLLER),
    **dict.fromkeys((REPLICA_SET.name, STATEFUL_SET.name), _POD_CONTROLLER),
    JOB.name: _JOB,
    "EvictionRecord": _RECORD,
}


def trimmed_list(payload: bytes) -> dict[str, Any] | None:
    """Parse a page of a list, keeping only the fields that the decoders read.

    Returns None for an unsupported kind or an unexpected shape. The caller then parses the page in full.
    """
    head = _KIND.match(payload) or _CUSTOM_KIND.match(payload)
    kind = head[1].decode() if head else ""
    if kind not in KEPT or is_one_cordoned_node(payload):
        return None
    try:
        return _decoder(kind).decode(payload)
    except msgspec.DecodeError, UnicodeDecodeError, RecursionError:
        return None


def parsed(part: Any) -> Any:  # noqa: ANN401  # any JSON value
    """Return a part of an object, which a trimmed list may have left as JSON text."""
    return orjson.loads(bytes(part)) if isinstance(part, msgspec.Raw) else part


def is_one_cordoned_node(payload: bytes) -> bool:
    """Return whether a list must keep its `managedFields`: the webhook reads there who has cordoned a node."""
    of_nodes = payload.startswith(b'{"kind":"NodeList"')
    return of_nodes and b'"f:unschedulable"' in payload and payload.count(b'"managedFields":[') == 1


@cache
def _decoder(kind: str) -> msgspec.json.Decoder[dict[str, Any]]:
    return msgspec.json.Decoder(_type_of(_keep("kind apiVersion metadata", items=[KEPT[kind]])))


def _type_of(fields: Fields) -> Any:  # noqa: ANN401  # a type that is made at run time
    if fields is None:
        return Any
    if isinstance(fields, type):
        return fields
    if isinstance(fields, list):
        return list[_type_of(fields[0])] | None  # type: ignore[misc]
    members = {name: _type_of(part) for name, part in fields.items()}
    return TypedDict("Trimmed", members, total=False) | None  # type: ignore[operator]

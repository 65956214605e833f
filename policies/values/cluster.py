"""The cluster snapshot, with its nodes, workloads and PodDisruptionBudgets."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from itertools import takewhile
from typing import Final

from policies.values.indexer import derive, select
from policies.values.pods import LATENCY, Group, Pod
from policies.values.resources import NOTHING, LabelSelector, Resources
from policies.values.services import Service
from policies.values.stray_objectives import STRAY_OBJECTIVE, stray_objective_of
from policies.values.surges import Strategy
from policies.values.templates import PodTemplate
from policies.values.volumes import Claim, CsiDriver, CsiNode, NodeStorage, StorageClass, Volume, VolumeAttachment
from policies.values.workload_kinds import (
    DEPLOYMENT,
    JOB,
    KINDS,
    REPLICA_SET,
    STATEFUL_SET,
    WATCHED,
    Replicas,
)

# Kinds by their resource name in API paths; the keys of `Cluster.unreadable`.
NODES: Final = "nodes"
PODS: Final = "pods"
PDBS: Final = "poddisruptionbudgets"
SERVICES: Final = "services"
CLAIMS: Final = "persistentvolumeclaims"
VOLUMES: Final = "persistentvolumes"
STORAGE_CLASSES: Final = "storageclasses"
CSI_NODES: Final = "csinodes"
CSI_DRIVERS: Final = "csidrivers"
VOLUME_ATTACHMENTS: Final = "volumeattachments"
DEVICE_CLASSES: Final = "deviceclasses"
RESOURCE_SLICES: Final = "resourceslices"
RESOURCE_CLAIMS: Final = "resourceclaims"
CLAIM_TEMPLATES: Final = "resourceclaimtemplates"
DEVICE_TAINTS: Final = "devicetaintrules"
NAMESPACES: Final = "namespaces"
DEPLOYMENTS: Final = DEPLOYMENT.resource
REPLICA_SETS: Final = REPLICA_SET.resource
STATEFUL_SETS: Final = STATEFUL_SET.resource
JOBS: Final = JOB.resource
POD_GROUPS: Final = "podgroups"
COSCHEDULED: Final = "podgroups.scheduling.x-k8s.io"
RECORDS: Final = "evictionrecords"
PLANS: Final = "placementplans"
SLOTS: Final = "planslots"
LEASES: Final = "leases"
SCALE: Final = "/scale"  # suffix for an owner kind that is read through this subresource: `CloneSet/scale`

# Owners that the safety checks know by the name of their kind.
BUILT_IN: Final = frozenset(name for name, kind in KINDS.items() if kind.replicas is not Replicas.INDIRECT)

# Other kinds are not listed, so their absence from a snapshot does not mean that they were deleted.
LISTS_OF: Final[Mapping[str, str]] = {kind.name: kind.resource for kind in WATCHED if kind.replicas is Replicas.SPEC}

# Taints that say "this node is going away": Cluster Autoscaler's and Karpenter's (before and since its v1).
REMOVAL_TAINTS: Final = frozenset(
    {
        "ToBeDeletedByClusterAutoscaler",
        "karpenter.sh/disrupted",
        "karpenter.sh/disruption",
        "node.kubernetes.io/out-of-service",
    }
)
_NOT_READY: Final = frozenset({"node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"})
_CORDONED: Final = "node.kubernetes.io/unschedulable"
_MEASURED_AFTER: Final = 120.0  # seconds; by then its agents run, and a rate has some samples
_JOINS_WITHIN: Final = 600.0  # seconds from a node's creation until it is first Ready; arbitrary


@dataclass(frozen=True, slots=True)
class Taint:
    """A taint of a node; `effect` is NoSchedule, PreferNoSchedule or NoExecute."""

    key: str
    value: str
    effect: str


@dataclass(frozen=True, slots=True)
class NodeCondition:
    """A condition of a node. `since` is its last transition in Unix seconds, or None if it has no timestamp."""

    type: str
    status: str
    since: float | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Node:
    """A node's allocatable resources, labels, taints and readiness.

    `addresses` holds every address and host name, for matching metrics that are labelled by address. `cordoned` is
    `spec.unschedulable`, and `declared_features` is `status.declaredFeatures`. `ready` is True only if the Ready
    condition is True. `ready_since` is when the node last became Ready, or None if it is not Ready or the time is
    unknown. `created_at` is in Unix seconds by the API server's clock. `conditions` leaves out Ready, and the kubelet's
    other conditions while they are False. `reserved` is the CPU and memory that it has beyond `allocatable`.
    """

    name: str
    uid: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)
    annotations: Mapping[str, str] = field(default_factory=dict)
    addresses: tuple[str, ...] = ()
    taints: tuple[Taint, ...] = ()
    allocatable: Resources = NOTHING
    cordoned: bool = False
    ready: bool = True
    terminating: bool = False
    created_at: float = 0.0
    ready_since: float | None = None
    declared_features: tuple[str, ...] = ()
    conditions: tuple[NodeCondition, ...] = ()
    reserved: Resources = NOTHING


PLATFORM_LABELS: Final = ("kubernetes.io/arch", "kubernetes.io/os")

# Cluster Autoscaler leaves taints with this prefix out of its templates, so it still grows the node's group.
CLOSED_TAINT: Final = Taint("status-taint.cluster-autoscaler.kubernetes.io/bayplan", "", "NoSchedule")
"""The `NoSchedule` taint on a node that Bayplan empties for removal."""


def is_closed(node: Node) -> bool:
    return any(taint.key == CLOSED_TAINT.key for taint in node.taints)


def why_unusable(node: Node) -> str | None:
    """Return why a node can be neither source nor destination of a move, or None if it is usable."""
    # `is_draining` in drains/notices.py looks similar, but asks whether the node's pods are about to be evicted. It
    # therefore ignores readiness, and also counts the taints of a spot notice.
    keys = {taint.key for taint in node.taints}
    if node.terminating:
        return "terminating"
    if not node.ready or keys & _NOT_READY:
        return "not Ready"
    if node.cordoned or _CORDONED in keys:
        return "cordoned"
    return "about to be removed" if keys & REMOVAL_TAINTS else None


def ready_for(node: Node, now: float) -> float:
    """Return how many seconds a node has been Ready, or its age if the condition has no timestamp.

    The kubelet stamps the condition by its own clock, which may be wrong. The result is therefore kept between 0 and
    the node's age.
    """
    return max(0.0, now - max(node.created_at, node.ready_since or node.created_at))


@dataclass(frozen=True, slots=True, kw_only=True)
class Namespace:
    """A namespace's name, its labels, and those of its annotations that decisions read."""

    name: str
    labels: Mapping[str, str] = field(default_factory=dict)
    annotations: Mapping[str, str] = field(default_factory=dict)
    terminating: bool = False


@dataclass(frozen=True, slots=True, order=True)
class WorkloadRef:
    """A reference to a controller or workload that owns pods, such as `Deployment shop/web`."""

    kind: str
    namespace: str
    name: str

    def __str__(self) -> str:
        return f"{self.kind} {self.namespace}/{self.name}"


@dataclass(frozen=True, slots=True, kw_only=True)
class Workload:
    """A top-level owner of pods (Deployment, StatefulSet, Job …), or a controller without an owner.

    `wanted` is `spec.replicas` (None if the kind has none). `rollout` describes why the workload counts as being rolled
    out, and is None otherwise. `update_revision` is a StatefulSet's target revision, against which a pod's
    `controller-revision-hash` label is compared. Only a kind that surges has a `strategy`. `node_storage` has an
    entry for each of its templates that selects nodes, and has a hostPath or a claim. `gateway` names the well-known
    gateway that reads its count of ready replicas, if any.
    """

    ref: WorkloadRef
    uid: str = ""
    wanted: int | None = None
    rollout: str | None = None
    update_revision: str | None = None
    annotations: Mapping[str, str] = field(default_factory=dict)
    strategy: Strategy | None = field(default=None, compare=False)
    node_storage: tuple[NodeStorage, ...] = ()
    gateway: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Pdb:
    """A PodDisruptionBudget with its latest status.

    `disruptions_allowed` is None if the status is missing or out of date, or if the controller failed with the message
    in `failure`. No eviction is allowed then. A `selector` of None matches no pod.

    `always_allows_unhealthy` means `unhealthyPodEvictionPolicy: AlwaysAllow`. `healthy` and `desired_healthy` are
    needed for the other policy, IfHealthyBudget. `never_allows` means `maxUnavailable: 0` or `minAvailable: 100%`.
    """

    namespace: str
    name: str
    selector: LabelSelector | None
    disruptions_allowed: int | None
    healthy: int = 0
    desired_healthy: int = 0
    always_allows_unhealthy: bool = False
    failure: str = ""
    never_allows: bool = False

    def __str__(self) -> str:
        return f"{self.namespace}/{self.name}"


@dataclass(frozen=True, slots=True, kw_only=True)
class Cluster:
    """A snapshot of the cluster, taken at `now` (Unix seconds by the API server's clock).

    `pods` and `workload_of` are keyed by pod UID, and `claims` by `namespace/name`. Cluster-scoped objects and
    `namespace_labels` are keyed by name. `groups` holds the pod groups that have an API object, under keys such as
    `PodGroup ml/train`. `templates` holds the pod templates of the controllers that want pods, by controller UID.

    `services` are keyed by `namespace/name`. They are None only in a saved file that lacks them.
    `namespace_annotations` has an entry for each namespace with an annotation that decisions read.

    `dra_resources` are the extended resources that a DeviceClass serves. `enrolled` are the namespaces whose new pods
    are known to be assigned to the second scheduler at admission.

    `unreadable` maps each kind that could not be listed to the cause. The objects of that kind count as unknown rather
    than absent, so every check that needs them refuses the eviction.
    """

    now: float
    nodes: Mapping[str, Node] = field(default_factory=dict)
    pods: Mapping[str, Pod] = field(default_factory=dict)
    workloads: Mapping[WorkloadRef, Workload] = field(default_factory=dict)
    workload_of: Mapping[str, WorkloadRef] = field(default_factory=dict)
    pdbs: tuple[Pdb, ...] = ()
    claims: Mapping[str, Claim] = field(default_factory=dict)
    volumes: Mapping[str, Volume] = field(default_factory=dict)
    storage_classes: Mapping[str, StorageClass] = field(default_factory=dict)
    csi_nodes: Mapping[str, CsiNode] = field(default_factory=dict)
    csi_drivers: Mapping[str, CsiDriver] = field(default_factory=dict)
    volume_attachments: Mapping[str, VolumeAttachment] = field(default_factory=dict)
    namespace_labels: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    groups: Mapping[str, Group] = field(default_factory=dict)
    dra_resources: frozenset[str] = frozenset()
    unreadable: Mapping[str, str] = field(default_factory=dict)
    templates: Mapping[str, PodTemplate] = field(default_factory=dict)
    enrolled: frozenset[str] = frozenset()
    services: Mapping[str, Service] | None = field(default_factory=dict)
    namespace_annotations: Mapping[str, Mapping[str, str]] = field(default_factory=dict)

    def described(self, group: Group) -> Group:
        """Return a pod group as described by its API object, or unchanged if it has no such object."""
        return self.groups.get(str(group), group)


def has_latency_annotation(cluster: Cluster) -> bool:
    """Return whether any workload or pod asks for an objective, even if under a wrong key."""
    for workload in cluster.workloads.values():
        if LATENCY in workload.annotations or STRAY_OBJECTIVE in workload.annotations:
            return True
    return bool(select(cluster.pods, _asks))


def _asks(pod: Pod) -> bool:
    return LATENCY in pod.annotations or stray_objective_of(pod) is not None


def newly_ready(cluster: Cluster, min_age: float) -> frozenset[str]:
    """Return the nodes that have been Ready for less than `min_age` seconds."""
    young = takewhile(lambda node: ready_for(node, cluster.now) < min_age, derive(cluster.nodes, _last_ready_first))
    return frozenset(node.name for node in young)


def is_unsettled(node: Node, now: float) -> bool:
    """Return whether a newly Ready node may be flapping, or has joined too lately for its rates to say anything."""
    has_been_unready = node.ready_since is not None and node.ready_since - node.created_at > _JOINS_WITHIN
    return has_been_unready or ready_for(node, now) < _MEASURED_AFTER


def _last_ready_first(nodes: Mapping[str, Node]) -> list[Node]:
    ready = (node for node in nodes.values() if node.ready)
    return sorted(ready, key=lambda node: -max(node.created_at, node.ready_since or node.created_at))


def wanted_by_job(ref: WorkloadRef, cluster: Cluster) -> int:
    """Return how many pods a Job keeps running, which is 0 once it has completed or is gone."""
    jobs = (template.job for template in cluster.templates.values() if template.job is not None)
    return next((job.wanted for job in jobs if job.name == ref.name and job.namespace == ref.namespace), 0)


def list_of(workload: str, controller: str | None) -> str | None:
    """Return the API resource to list in order to find out whether a workload still exists, or None.

    A workload of a kind that Bayplan does not list, such as an Argo Rollout, is assumed to exist as long as one of its
    controllers does.
    """
    return LISTS_OF.get(workload) or LISTS_OF.get(controller or "")

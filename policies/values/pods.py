"""Pods, trimmed to the fields that decisions read, with their scheduling constraints, groups and annotations."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, fields
from enum import StrEnum
from typing import Any, Final

from policies.values.health import PodHealth
from policies.values.resources import CPU, NO_PARTS, NOTHING, LabelSelector, NodeSelectorTerm, RequestParts, Resources
from policies.values.steering import ROLLS_BACK, STEERED_TO
from policies.values.surges import SURGE, Detachment
from policies.values.volumes import Attachment
from policies.values.workload_kinds import namesake_of, traits_of

NO_EVICT: Final = "bayplan.dev/no-evict"
"""Set this annotation to `"true"` on a pod, workload or node to keep Bayplan from moving its pods."""
MOVE_FOR_LOAD: Final = "bayplan.dev/move-for-load"
"""Set this annotation to `"true"` on a workload or pod to let it move although it is busy, cannot surge, has a floating
tag, is reached through its node, is a data store or is behind a gateway. On a namespace, it only lets busy workers with
several replicas surge.
"""
CHECKPOINTS: Final = "bayplan.dev/checkpoints"
"""Set this annotation to `"true"` on a Job that can resume, so that it may move for a Pending pod."""
INDEX_FAILURES: Final = "batch.kubernetes.io/job-index-failure-count"
KEEPER_PREFIX: Final = "bayplan-keeper-"  # of the Jobs that hold a plan's room; their admission policy names it too
LATENCY: Final = "bayplan.dev/latency"
"""Set this annotation on a workload to give it a latency objective: `"p99 <= 250ms"` or `sensitive`. For a CronJob,
set it on `spec.jobTemplate` or the pod template."""
DO_NOT_DISRUPT: Final = "karpenter.sh/do-not-disrupt"
EVICT: Final = "descheduler.alpha.kubernetes.io/evict"
PREFER_NO_EVICTION: Final = "descheduler.alpha.kubernetes.io/prefer-no-eviction"
SAFE_TO_EVICT: Final = "cluster-autoscaler.kubernetes.io/safe-to-evict"
SAFE_VOLUMES: Final = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"
SCALE_DOWN_DISABLED: Final = "cluster-autoscaler.kubernetes.io/scale-down-disabled"  # on nodes
NODE_VETOES: Final = (
    NO_EVICT,
    DO_NOT_DISRUPT,
    "karpenter.sh/do-not-consolidate",
)
VETOES: Final = (
    *NODE_VETOES,
    "karpenter.sh/do-not-evict",
    EVICT,
    PREFER_NO_EVICTION,
    SAFE_TO_EVICT,
    SAFE_VOLUMES,
)
# Set by the Deployment controller with each new template; scaling leaves it alone.
REVISION: Final = "deployment.kubernetes.io/revision"
# On the nodes that consolidation has closed or opened again; see `handover.py`.
CLOSED_BY: Final = "bayplan.dev/closed-by"
"""On a node: the installation that has tainted it for removal."""
CLOSED_UNTIL: Final = "bayplan.dev/closed-until"
"""On a node: when Bayplan will remove its taint."""
OPENED_AT: Final = "bayplan.dev/opened-at"
"""On a node: when Bayplan removed its taint."""
OPENED_BECAUSE: Final = "bayplan.dev/opened-because"
"""On a node: why Bayplan removed its taint."""
HANDOVER_MARKS: Final = (CLOSED_BY, CLOSED_UNTIL, OPENED_AT, OPENED_BECAUSE)
OWNERS_ANNOTATIONS: Final = (*VETOES, SURGE, MOVE_FOR_LOAD, LATENCY, CHECKPOINTS)  # see docs/setup/application-teams.md
RELEVANT_ANNOTATIONS: Final = frozenset(
    {*OWNERS_ANNOTATIONS, *HANDOVER_MARKS, REVISION, SCALE_DOWN_DISABLED, STEERED_TO, ROLLS_BACK, INDEX_FAILURES}
)
_VOLUME_NAME: Final = re.compile(r"[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")
_UNITS: Final = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1.0, "m": 60.0, "h": 3600.0}
_DURATION_PART: Final = re.compile(rf"([0-9]{{1,19}}(?:\.[0-9]+)?)({'|'.join(_UNITS)})")
_DURATION: Final = re.compile(f"(?:{_DURATION_PART.pattern})+")
_NO_ANNOTATIONS: Final[Mapping[str, str]] = {}

FLOATING_TAGS: Final = frozenset({"latest", "stable", "main"})
DEFAULT_SCHEDULER: Final = "default-scheduler"
GATED: Final = "SchedulingGated"  # the reason that PodScheduled has while scheduling gates hold a pod
# In PodScheduled's message if the extender has skipped a sample of nodes. The pod fits, so it is not unschedulable.
NOT_IN_SAMPLE: Final = "node(s) were skipped by Bayplan to try a node outside this sample"
_SAME_MOMENT: Final = 1.0  # object and condition timestamps are truncated to whole seconds


def relevant_annotations(annotations: Mapping[str, str] | None) -> Mapping[str, str]:
    """Return the annotations of a pod, workload or node that decisions read; most objects have none.

    The others are dropped on decoding because they may hold secrets: kubectl stores the whole object in one,
    environment variables included.
    """
    if not annotations or RELEVANT_ANNOTATIONS.isdisjoint(annotations):
        return _NO_ANNOTATIONS
    return {key: value for key, value in annotations.items() if key in RELEVANT_ANNOTATIONS}


def volume_names(value: str) -> tuple[str, ...]:
    """Parse a comma-separated list of volume names. Return an empty tuple if the value is invalid."""
    names = tuple(name.strip() for name in value.split(","))
    return names if all(map(_VOLUME_NAME.fullmatch, names)) else ()


def duration(value: str) -> float | None:
    """Parse a positive Go duration such as `1h30m` into seconds. Return None if the value is invalid."""
    if not _DURATION.fullmatch(value):
        return None
    return sum(float(number) * _UNITS[unit] for number, unit in _DURATION_PART.findall(value)) or None


POD_GROUP: Final = "PodGroup"
"""A native Kubernetes PodGroup, fully described by its object."""
COSCHEDULED: Final = "PodGroup.scheduling.x-k8s.io"
"""A PodGroup of scheduler-plugins, whose object says how many members it needs."""
LEADER_WORKER_SET: Final = "LeaderWorkerSet"
JOB_SET: Final = "JobSet"
KUEUE: Final = "Kueue pod group"
VOLCANO: Final = "Volcano PodGroup"
KOORDINATOR: Final = "Koordinator gang"
POD_GROUP_KINDS: Final = frozenset({POD_GROUP, COSCHEDULED, LEADER_WORKER_SET, JOB_SET, KUEUE, VOLCANO, KOORDINATOR})


@dataclass(frozen=True, slots=True, kw_only=True)
class Group:
    """A gang or other group of pods that fail together.

    It is read from a pod's metadata or from the group's API object. `singly` is whether a member may be disrupted
    without the others. `minimum` is how many members must be placed before any is useful. Both are None if unknown.
    `whole` means that all existing members must be placed.
    """

    kind: str
    namespace: str
    name: str
    minimum: int | None = None
    singly: bool | None = None
    whole: bool = False

    def __str__(self) -> str:
        return f"{self.kind} {self.namespace}/{self.name}"


class Phase(StrEnum):
    """A pod's `status.phase`."""

    PENDING = "Pending"
    RUNNING = "Running"
    SUCCEEDED = "Succeeded"
    FAILED = "Failed"
    UNKNOWN = "Unknown"


_TERMINAL: Final = frozenset({Phase.SUCCEEDED, Phase.FAILED})


@dataclass(frozen=True, slots=True)
class Owner:
    """The controller reference of a pod (`ownerReferences` with `controller: true`)."""

    kind: str
    name: str
    uid: str = ""


@dataclass(frozen=True, slots=True)
class Toleration:
    """A pod's toleration of taints.

    An empty key with `Exists` matches every taint. An empty effect matches every effect.
    """

    key: str = ""
    operator: str = "Equal"
    value: str = ""
    effect: str = ""


@dataclass(frozen=True, slots=True)
class PodTerm:
    """A pod affinity or anti-affinity term.

    A `selector` of None matches no pod. If the term has neither namespaces nor a namespace selector, the decoder puts
    the pod's own namespace in `namespaces`. An empty `namespace_selector` matches all namespaces.
    """

    topology_key: str
    selector: LabelSelector | None
    namespaces: frozenset[str] = frozenset()
    namespace_selector: LabelSelector | None = None


@dataclass(frozen=True, slots=True)
class SpreadConstraint:
    """A `topologySpreadConstraints` entry. Hard ones are kept in `Constraints`, and soft ones in `Preferences`."""

    topology_key: str
    max_skew: int
    selector: LabelSelector | None
    min_domains: int = 1
    honour_affinity: bool = True
    honour_taints: bool = False

    @property
    def counting(self) -> LabelSelector | None:
        """The selector used to count pods. As in kube-scheduler, an empty selector counts no pods."""
        return self.selector if self.selector is not None and self.selector.requirements else None


@dataclass(frozen=True, slots=True)
class HostPort:
    """A port that a pod occupies on its node. An empty address means all addresses."""

    port: int
    protocol: str = "TCP"
    address: str = "0.0.0.0"  # noqa: S104  # the API's wildcard address; no socket is bound here


@dataclass(frozen=True, slots=True, kw_only=True)
class Preferences:
    """A pod's soft scheduling constraints, which change the scores of nodes but rule none out.

    `nodes` holds the preferred node affinity terms, and `pods` the preferred pod affinity and anti-affinity terms, each
    with its weight. Anti-affinity has negative weights. `spread` holds the `ScheduleAnyway` constraints.
    """

    nodes: tuple[tuple[int, NodeSelectorTerm], ...] = ()
    pods: tuple[tuple[int, PodTerm], ...] = ()
    spread: tuple[SpreadConstraint, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Constraints:
    """A pod's scheduling constraints. Pods from the same template share one instance.

    `node_terms` is None if there is no required node affinity, whereas an empty tuple matches no node. `node_features`
    are the features that a node must declare to run the pod. `added_node_terms` come from the scheduler's profile. They
    apply in addition to `node_terms`, but do not restrict the nodes that a spread constraint counts. All of these
    are hard constraints. The soft ones are in `preferences`, which is None if there are none.
    """

    node_selector: tuple[tuple[str, str], ...] = ()
    node_terms: tuple[NodeSelectorTerm, ...] | None = None
    tolerations: tuple[Toleration, ...] = ()
    affinity: tuple[PodTerm, ...] = ()
    anti_affinity: tuple[PodTerm, ...] = ()
    spread: tuple[SpreadConstraint, ...] = ()
    host_ports: tuple[HostPort, ...] = ()
    node_features: tuple[str, ...] = ()
    added_node_terms: tuple[NodeSelectorTerm, ...] | None = None
    preferences: Preferences | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class NodeVolume:
    """An emptyDir or hostPath volume. `size_limit` is in bytes, or None if there is no limit.

    `mounts` are the paths at which any container mounts an emptyDir or a `subPath` of it; older snapshots have none.
    """

    name: str
    host_path: bool = False
    memory: bool = False
    size_limit: int | None = None
    mounts: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class DeviceClaim:
    """An entry of `resourceClaims`, with the names of its template and its ResourceClaim, where it has them.

    The claim that kube-scheduler creates for extended resources has no `name`.
    """

    name: str
    template: str = ""
    claim: str = ""


UNCONSTRAINED = Constraints()


@dataclass(frozen=True, slots=True, kw_only=True)
class Pod:
    """A pod, trimmed to the fields that decisions need.

    Times are Unix seconds by the API server's clock, or None if the event has not happened. `unschedulable_since` is
    when PodScheduled last became False, and is set once kube-scheduler has rejected the pod. It may include time spent
    behind scheduling gates (see `refused_at`). `unscheduled` holds that condition's reason and message, so a change in
    it indicates a new scheduling attempt.

    `requests` is the total that kube-scheduler counts, including init containers, sidecars, overhead and one `pods`
    slot. During an in-place resize it is the larger of the desired and allocated amounts. `request_parts` breaks the
    total down, unless there is only one container. `as_created` means that the spec is known not to have changed since
    admission. `limits` bound the whole pod's CPU and memory; a container without one leaves the pod unbounded.
    `container_cpu_limit` is the lowest CPU limit among several containers, in millicores; older snapshots have 0.

    `local_storage` names the volumes whose data a replacement would not get (emptyDir, hostPath and ephemeral).
    `node_volumes` describes the emptyDir and hostPath volumes among them. `claims` names the PersistentVolumeClaims,
    including those of ephemeral volumes. `disks` are in-tree volumes without a claim that a CSI driver attaches.
    `read_only_claims` are the claims that no container can write to, and `writable_shares` the network volumes without
    a claim, such as `nfs`, that one can. `data_store` names the well-known store that the pod runs, if any.
    `state_sign` is a member of `state_signs.SIGNS`; it is empty if the pod has none, and None if that is not known.
    `work_sign` is the same for `work_signs.WORK_SIGNS`.
    `devices` names the pod's ResourceClaims and the extended resources that DRA serves. Once counted, the devices are
    among the `requests`. `device_problem` says why they could not be.

    `floating_tag` is the member of `FLOATING_TAGS` that one of its images without a digest has, if any. `version` has a
    hash of each container's digest, with commas between them. One that is not known yet is empty.

    `detached` is set while a surge has detached the pod. `owner` and `labels` then keep their earlier values. `static`
    covers static and mirror pods. `preempts` is False for `preemptionPolicy: Never`. `soft_spread` means that the pod
    has a `ScheduleAnyway` spread constraint. `pauses` means that it runs only the pause image, which is checked only
    for pods with negative priority. `health` is None for a pod that is unbound, or Ready and has never restarted.
    """

    namespace: str
    name: str
    uid: str
    labels: Mapping[str, str] = field(default_factory=dict)
    annotations: Mapping[str, str] = field(default_factory=dict)
    owner: Owner | None = None
    node: str | None = None
    nominated_node: str | None = None
    scheduler_name: str = DEFAULT_SCHEDULER
    phase: Phase = Phase.PENDING
    ready: bool = False
    created_at: float = 0.0
    bound_at: float | None = None
    started_at: float | None = None
    ready_since: float | None = None
    unschedulable_since: float | None = None
    unscheduled: str = ""
    terminating: bool = False
    grace_ends_at: float | None = field(default=None, compare=False)  # while it is terminating
    gated: bool = False
    static: bool = False
    grace_seconds: float = 30.0
    start_allowance: float = 0.0  # seconds for which its probes let it start; older snapshots have 0
    priority: int = 0
    priority_class: str = ""
    preempts: bool = True
    pauses: bool = False
    requests: Resources = NOTHING
    limits: Resources = NOTHING
    constraints: Constraints = UNCONSTRAINED
    local_storage: tuple[str, ...] = ()
    node_volumes: tuple[NodeVolume, ...] = ()
    claims: tuple[str, ...] = ()
    read_only_claims: tuple[str, ...] = ()
    writable_shares: tuple[str, ...] = ()
    data_store: str = ""
    state_sign: str | None = field(default=None, compare=False)
    disks: tuple[Attachment, ...] = ()
    devices: tuple[str, ...] = ()
    device_claims: tuple[DeviceClaim, ...] = ()
    device_problem: str = ""
    groups: tuple[Group, ...] = ()
    request_parts: RequestParts = field(default=NO_PARTS, compare=False)
    as_created: bool = field(default=False, compare=False)
    soft_spread: bool = False
    detached: Detachment | None = None
    health: PodHealth | None = None
    deferred: Resources | None = None  # the part of `requests` that a resize adds and the kubelet has no room for yet
    work_sign: str | None = field(default=None, compare=False)
    host_network: bool = False
    floating_tag: str = ""
    version: str = field(default="", compare=False)
    container_cpu_limit: int = field(default=0, compare=False)

    def __str__(self) -> str:
        return f"{self.namespace}/{self.name}"

    @property
    def refused_at(self) -> float | None:
        """When kube-scheduler first found no node for the pod; None if it has not, or if the time is ambiguous.

        PodScheduled keeps its transition time when only its reason changes. A transition time equal to the pod's
        creation time may therefore come from a scheduling gate or from an immediate refusal; only a watch can tell them
        apart.
        """
        since = self.unschedulable_since
        return None if since is None or since <= self.created_at + _SAME_MOMENT else since

    @property
    def ungated_untried(self) -> bool:
        """Whether the pod's scheduling gates have been removed but kube-scheduler has not tried to schedule it yet."""
        return not self.gated and self.unscheduled.startswith(GATED)

    @property
    def ended(self) -> bool:
        """Whether the pod is in a terminal phase and so holds no resources."""
        return self.phase in _TERMINAL


def live_pods(pods: Iterable[Pod]) -> list[Pod]:
    """Return the pods that have not ended. This is faster than checking `Pod.ended` on each pod."""
    return [pod for pod in pods if pod.phase not in _TERMINAL]


def lowest_cpu_limit(pod: Pod) -> int:
    """Return the lowest usage in millicores at which a part of the pod can be throttled, or 0 if none can."""
    return pod.container_cpu_limit or pod.limits[CPU]


def belongs_to_node(pod: Pod) -> bool:
    return pod.static or traits_of(pod.owner).per_node


def is_stateful(pod: Pod) -> bool:
    """Return whether the pod is controlled by a StatefulSet of any API group."""
    return pod.owner is not None and namesake_of(pod.owner).ordered


def has_lasting_volume(pod: Pod) -> bool:
    """Return whether the pod has a claim, a disk or a network volume."""
    return bool(pod.claims or pod.disks or pod.writable_shares)


def asks_to_go_last(pod: Pod) -> bool:
    """Return whether the pod has the annotation `prefer-no-eviction`."""
    return pod.annotations.get(PREFER_NO_EVICTION, "false") != "false"


@dataclass(frozen=True, slots=True, kw_only=True)
class ExpectedPod(Pod):
    """A pod that is not on its node yet, and is expected there instead of the pod whose UID is `replaces`."""

    replaces: str

    @staticmethod
    def like(pod: Pod, *, node: str, replaces: str) -> ExpectedPod:
        """Return a copy of a pod on a node, with a UID that no real pod has."""
        values: dict[str, Any] = {declared.name: getattr(pod, declared.name) for declared in fields(Pod)}
        values.update(uid=f"{replaces}+", node=node)
        return ExpectedPod(**values, replaces=replaces)

"""The table of workload kinds: who recreates their pods, how their replicas are counted, and how they surge.

Other modules ask for a trait, and do not compare a kind's name.
"""

from collections.abc import Container, Iterable, Mapping
from dataclasses import dataclass
from enum import Enum, auto
from typing import Final, Protocol

from policies.values.surges import DETACHED, TEMPLATE_HASH


class Replicas(Enum):
    """Where Bayplan learns how many pods a workload wants."""

    SPEC = auto()  # its `spec.replicas`
    INDIRECT = auto()  # the sum of its ReplicaSets, or its `scale` subresource if it controls pods itself
    UNCOUNTED = auto()


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class WorkloadKind:
    """What Bayplan knows about a kind that owns pods. The defaults describe a kind without a row."""

    name: str
    api_version: str = ""
    resource: str = ""
    watched: bool = False
    replicas: Replicas = Replicas.INDIRECT

    through: WorkloadKind | None = None
    """The kind of the controllers that create its pods, if it creates none itself."""
    delegate: bool = False
    """If it has an owner, that owner is its pods' workload."""
    replaces_at_once: bool = False
    """It is known to create an interchangeable pod as soon as the old one begins to terminate."""
    ordered: bool = False
    """Its pods are numbered and move one by one. A replacement reuses the name, so it waits for the old pod to go."""
    per_node: bool = False
    """It would recreate a pod on the same node."""
    finishes: bool = False
    """Its pods run to completion."""

    hash_label: str = ""
    """The label by which its ReplicaSets, named `<workload>-<hash>`, select their pods."""
    surges: bool = False
    """Whether a pod can be moved by taking `hash_label` off it."""
    native: bool = False
    """Cilium ignores its hash, and a PDB counts it and its ReplicaSets as one. It surges even without the
    admission policy for surges.
    """

    @property
    def mark(self) -> str:
        """The label that holds a detached pod's hash under our admission policy. Cilium treats it like the hash."""
        return f"{self.hash_label}.{DETACHED}"

    @property
    def owns_no_replicas(self) -> bool:
        """Whether a pod that names it as its controller is surely no replica. Custom kinds may share a name."""
        return self.through is not None and self.replicas is not Replicas.INDIRECT

    def path(self, namespace: str = "") -> str:
        root = "apis" if "/" in self.api_version else "api"
        within = f"/namespaces/{namespace}" if namespace else ""
        return f"/{root}/{self.api_version}{within}/{self.resource}"

    def name_from(self, controller: str, labels: Mapping[str, str]) -> str | None:
        """Return the workload of this kind that a pod's labels and its controller's name point to, or None."""
        digest = labels.get(self.hash_label)
        return controller[: -len(digest) - 1] if digest and controller.endswith(f"-{digest}") else None


REPLICA_SET: Final = WorkloadKind(
    name="ReplicaSet",
    api_version="apps/v1",
    resource="replicasets",
    watched=True,
    replicas=Replicas.SPEC,
    delegate=True,
    replaces_at_once=True,
)
DEPLOYMENT: Final = WorkloadKind(
    name="Deployment",
    api_version="apps/v1",
    resource="deployments",
    watched=True,
    replicas=Replicas.SPEC,
    through=REPLICA_SET,
    hash_label=TEMPLATE_HASH,
    surges=True,
    native=True,
)
ROLLOUT: Final = WorkloadKind(
    name="Rollout",
    api_version="argoproj.io/v1alpha1",
    resource="rollouts",
    through=REPLICA_SET,
    hash_label="rollouts-pod-template-hash",
    surges=True,
)
STATEFUL_SET: Final = WorkloadKind(
    name="StatefulSet",
    api_version="apps/v1",
    resource="statefulsets",
    watched=True,
    replicas=Replicas.SPEC,
    ordered=True,
)
DAEMON_SET: Final = WorkloadKind(
    name="DaemonSet",
    api_version="apps/v1",
    resource="daemonsets",
    watched=True,
    replicas=Replicas.UNCOUNTED,
    per_node=True,
)
JOB: Final = WorkloadKind(
    name="Job",
    api_version="batch/v1",
    resource="jobs",
    watched=True,
    replicas=Replicas.UNCOUNTED,
    delegate=True,
    finishes=True,
)
CRON_JOB: Final = WorkloadKind(
    name="CronJob", api_version="batch/v1", resource="cronjobs", replicas=Replicas.UNCOUNTED, through=JOB, finishes=True
)
_REPLICATION_CONTROLLER: Final = WorkloadKind(
    name="ReplicationController", api_version="v1", resource="replicationcontrollers"
)
# It owns the mirrors of static pods.
_NODE: Final = WorkloadKind(name="Node", api_version="v1", resource="nodes", replicas=Replicas.UNCOUNTED)
_OTHER: Final = WorkloadKind(name="")

KINDS: Final[Mapping[str, WorkloadKind]] = {
    kind.name: kind
    for kind in (
        DEPLOYMENT,
        REPLICA_SET,
        STATEFUL_SET,
        DAEMON_SET,
        JOB,
        CRON_JOB,
        ROLLOUT,
        _REPLICATION_CONTROLLER,
        _NODE,
    )
}
BARE_POD: Final = "Pod"  # stands for the kind of a pod without an owner
WATCHED: Final = tuple(kind for kind in KINDS.values() if kind.watched)
SURGING: Final = tuple(kind for kind in KINDS.values() if kind.surges)
HASH_LABELS: Final = frozenset(kind.hash_label for kind in SURGING)
# Each label that marks a detached pod, with the label whose value it holds.
MARKS: Final[Mapping[str, str]] = {DETACHED: TEMPLATE_HASH} | {kind.mark: kind.hash_label for kind in SURGING}


class Reference(Protocol):
    """A pod's owner, or a reference to a workload."""

    @property
    def kind(self) -> str:
        """The name of the kind."""


def traits_of(reference: Reference | None) -> WorkloadKind:
    """Return the row for an owner or a workload. An unknown kind, and no owner at all, have the default traits."""
    return _OTHER if reference is None else KINDS.get(reference.kind, _OTHER)


def traits_named(kind: str) -> WorkloadKind:
    return KINDS.get(kind, _OTHER)


def keeps_running(kind: str) -> bool:
    """Return whether a kind is one that services have, unlike a Job or a bare pod."""
    return kind != BARE_POD and not traits_named(kind).finishes


def first_in_line(kinds: Iterable[str]) -> str:
    """Return which of several workloads of one name is known by that name alone. A Deployment comes first."""
    return min(kinds, key=lambda kind: (kind != DEPLOYMENT.name, not keeps_running(kind), kind))


def kind_by_hash(labels: Container[str]) -> WorkloadKind:
    """Return the first kind whose hash is among a pod's labels, or the default traits."""
    for kind in SURGING:  # a generator would slow the extender's first list
        if kind.hash_label in labels:
            return kind
    return _OTHER


def find_mark(labels: Container[str]) -> str | None:
    """Return the label that marks a pod as detached, or None."""
    for mark in MARKS:  # a generator would slow the pod decoder
        if mark in labels:
            return mark
    return None


def namesake_of(reference: Reference) -> WorkloadKind:
    """Return a kind's row whatever its API group, so that OpenKruise's StatefulSet counts as a StatefulSet."""
    return traits_named(reference.kind.partition(".")[0])

"""Decides which pods are in Bayplan's scope, and which nodes an evicted pod's replacement must avoid."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Final

from policies.enrolment import next_scheduler, opts_out, was_enrolled
from policies.model.scope import Scope
from policies.values.cluster import Cluster, WorkloadRef
from policies.values.enrolment import ENROLL
from policies.values.evictions import Action, EvictionRecord, RecordState
from policies.values.pods import Owner, Pod
from policies.values.resources import LabelSelector

SYSTEM_CRITICAL: Final = frozenset({"system-cluster-critical", "system-node-critical"})
# Kubernetes' scheduling.SystemCriticalPriority; user-defined classes go up to one billion.
SYSTEM_PRIORITY: Final = 2_000_000_000

# Refused and observed records evicted nothing. An Unknown one may have: the call can still arrive.
STEERING_STATES: Final = frozenset({RecordState.INTENT, RecordState.ACCEPTED, RecordState.UNKNOWN, RecordState.DENIED})
_HASH_LABEL: Final = "pod-template-hash"


@dataclass(frozen=True, slots=True, kw_only=True)
class PodScope:
    """A policy's scope, compiled for matching pods.

    `own_namespace` is the namespace that Bayplan runs in. If `cluster` is given, a running pod is matched by the
    scheduler that enrolment would assign to its replacement.
    """

    scope: Scope
    selector: LabelSelector
    own_namespace: str
    cluster: Cluster | None = field(default=None, repr=False, compare=False)

    @staticmethod
    def of(scope: Scope, own_namespace: str, cluster: Cluster | None = None) -> "PodScope":
        """Compile the scope's selector."""
        return PodScope(
            scope=scope, selector=scope.pod_selector.compiled(), own_namespace=own_namespace, cluster=cluster
        )

    def exemption(self, pod: Pod, *, any_scheduler: bool = False) -> str | None:
        """Return why a pod is exempt from Bayplan's placement, or None.

        DaemonSet pods are tied to their node; system-critical pods and Bayplan's own must always be able to run.
        With `any_scheduler`, the pod's scheduler does not matter.
        """
        scheduler = self.scope.scheduler_names[0] if any_scheduler else self._scheduler(pod)
        return self._always_exempt(pod) or self._outside(pod, scheduler)

    def _scheduler(self, pod: Pod) -> str:
        return pod.scheduler_name if self.cluster is None else next_scheduler(pod, self.cluster)

    def _always_exempt(self, pod: Pod) -> str | None:
        if pod.owner is not None and pod.owner.kind == "DaemonSet":
            return "DaemonSet pod"
        if pod.priority_class in SYSTEM_CRITICAL or pod.priority >= SYSTEM_PRIORITY:
            return "system-critical pod"
        if pod.namespace == self.own_namespace:
            return "Bayplan's own namespace"
        return None

    def explained(self, pod: Pod, *, any_scheduler: bool = False) -> str | None:
        """Return why a pod is exempt and which setting, if any, causes that. Return None if it is in scope."""
        why = self.exemption(pod, any_scheduler=any_scheduler)
        if why is None or self._always_exempt(pod):
            return why
        if not self.scope.namespaces.cover(pod.namespace):
            return f"{why} (scope.namespaces)"
        if not any_scheduler and self._scheduler(pod) not in self.scope.scheduler_names:
            names = ", ".join(self.scope.scheduler_names)
            return f"{why} (scope.schedulerNames has {names}{self._why_not_enrolled(pod)})"
        return f"{why} (scope.podSelector)"

    def _why_not_enrolled(self, pod: Pod) -> str:
        cluster = self.cluster
        if cluster is None or pod.node is None or not (self.scope.enrolment or was_enrolled(pod)):
            return ""
        if opts_out(pod, cluster):
            return f"; its workload opts out with the label {ENROLL}=false"
        if pod.namespace in cluster.enrolled:
            return ""
        if cluster.namespace_labels.get(pod.namespace, {}).get(ENROLL) == "true":
            return f"; enrolment is not in force in {pod.namespace}"
        return f"; {pod.namespace} lacks the label {ENROLL}=true"

    def only_scheduler_differs(self, pod: Pod) -> bool:
        """Return whether nothing but its scheduler name keeps a pod out of scope."""
        names = self.scope.scheduler_names
        return self._scheduler(pod) not in names and not (self._always_exempt(pod) or self._outside(pod, names[0]))

    def _outside(self, pod: Pod, scheduler: str) -> str | None:
        namespaces = self.scope.namespaces
        if pod.namespace in namespaces.exclude or (namespaces.include and pod.namespace not in namespaces.include):
            return f"out of scope: namespace {pod.namespace}"
        if scheduler not in self.scope.scheduler_names:
            return f"out of scope: scheduler {scheduler}"
        if not self.selector.matches(pod.labels):
            return "out of scope: podSelector"
        return None


def owners(pod: Pod) -> tuple[WorkloadRef, ...]:
    """Return a pod's controller and, if that is a Deployment's ReplicaSet, the Deployment; empty for a bare pod."""
    if pod.owner is None or pod.owner.kind == "Deployment":  # a Deployment's replicas belong to its ReplicaSets
        return ()
    controller = WorkloadRef(pod.owner.kind, pod.namespace, pod.owner.name)
    deployment = _deployment(pod.owner, pod.labels.get(_HASH_LABEL))
    return (controller,) if deployment is None else (controller, WorkloadRef("Deployment", pod.namespace, deployment))


def workload_of(pod: Pod) -> str:
    """Return the `namespace/name` under which a pod's usage is measured.

    The name is that of the pod's topmost known owner. A bare pod uses its own name.
    """
    if pod.owner is None:
        return f"{pod.namespace}/{pod.name}"
    return f"{pod.namespace}/{_deployment(pod.owner, pod.labels.get(_HASH_LABEL)) or pod.owner.name}"


def _deployment(owner: Owner, template_hash: str | None) -> str | None:
    """Return the name of the Deployment that owns a pod's ReplicaSet, or None.

    A Deployment names its ReplicaSets `<name>-<pod-template-hash>`. Deriving the name from the pod's own label
    identifies a replacement before its ReplicaSet has been seen, and after a rollout has created a new one.
    """
    if owner.kind != "ReplicaSet" or not template_hash or not owner.name.endswith(f"-{template_hash}"):
        return None
    return owner.name[: -len(template_hash) - 1]


def steers(record: EvictionRecord, *, now: float, avoid_source: float) -> bool:
    """Return whether an eviction record still keeps the workload's pods away from the source node."""
    recent = record.state in STEERING_STATES and now < record.at + avoid_source
    return recent and record.action is not Action.CLEAN_UP


def steered_nodes(records: Iterable[EvictionRecord], *, now: float, avoid_source: float) -> Mapping[str, float]:
    """Return the nodes that a workload must avoid, each with the time of its latest eviction from that node."""
    nodes: dict[str, float] = {}
    for record in records:
        if steers(record, now=now, avoid_source=avoid_source):
            nodes[record.node] = max(record.at, nodes.get(record.node, record.at))
    return nodes


def confining_nodes(records: Iterable[EvictionRecord], *, now: float) -> frozenset[str]:
    """Return the nodes that a surge's unbound replacement must stay within to keep its topology spread, if any."""
    return frozenset(
        node
        for record in records
        if record.surge and record.surge.confined and now < record.surge.deadline
        if record.surging and record.verification.node is None
        for node in record.alternatives
    )

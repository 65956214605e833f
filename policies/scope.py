"""Decides which pods and nodes Bayplan acts on, and which nodes an evicted pod's replacement must avoid.

A pod is in scope by the policy, or because enrolment gives its replacement the second scheduler. Nodes that are left
out are not scored, are never the source or destination of a move, and do not count in percentages of nodes.
"""

from collections.abc import Container, Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Final

import numpy as np

from policies.model.fields import EVERYWHERE
from policies.model.policy import Policy
from policies.model.rules.violations import NodeConditionsRule
from policies.model.scope import Scope
from policies.values.cluster import Cluster, Node, WorkloadRef
from policies.values.enrolment import ENROLL, ENROLLED, ENROLLED_KINDS, SECOND_SCHEDULER, Enrolment
from policies.values.evictions import Action, EvictionRecord, RecordState
from policies.values.indexer import derive, select
from policies.values.pods import DEFAULT_SCHEDULER, Owner, Pod
from policies.values.resources import LabelSelector
from policies.values.signals import Freshness, SignalHistory
from policies.values.tolerances import Tolerances
from policies.values.workload_kinds import BARE_POD, DEPLOYMENT, REPLICA_SET, traits_of

SYSTEM_CRITICAL: Final = frozenset({"system-cluster-critical", "system-node-critical"})
# Kubernetes' scheduling.SystemCriticalPriority; user-defined classes go up to one billion.
SYSTEM_PRIORITY: Final = 2_000_000_000

# Refused and observed records evicted nothing. An Unknown one may have: the call can still arrive.
STEERING_STATES: Final = frozenset({RecordState.INTENT, RecordState.ACCEPTED, RecordState.UNKNOWN, RecordState.DENIED})

STOPPED: Final = "stopped by `bayplan enrolment stop`"
_OPTS_OUT: Final = f"its workload opts out with the label {ENROLL}=false"
EXCLUDED: Final = "matches scope.excludeNodes"
FARGATE: Final = "eks.amazonaws.com/compute-type", "fargate"
_VIRTUAL: Final = "type", "virtual-kubelet"
_WINDOWS: Final = "kubernetes.io/os", "windows"
_VIRTUAL_TAINT: Final = "virtual-kubelet.io/provider"
KIND_MARKS: Final = frozenset({*FARGATE, *_VIRTUAL, *_WINDOWS, _VIRTUAL_TAINT})


@dataclass(frozen=True, slots=True, kw_only=True)
class PodScope:
    """A policy's scope, compiled for matching pods.

    `own_namespace` is the namespace that Bayplan runs in. If `cluster` is given, a running pod is matched by the
    scheduler that enrolment would assign to its replacement. With `by_webhook`, a workload may then opt out.

    `listing` is the policy whose list `enforce` applies, if any does. Pods outside that list are out of scope, unless
    they are judged `as_if_listed`, as an observer does.
    """

    scope: Scope
    selector: LabelSelector
    own_namespace: str
    cluster: Cluster | None = field(default=None, repr=False, compare=False)
    by_webhook: bool = False
    listing: Policy | None = field(default=None, repr=False)
    as_if_listed: bool = False

    @staticmethod
    def of(scope: Scope, own_namespace: str, cluster: Cluster | None = None) -> PodScope:
        """Compile the scope's selector. The result knows nothing of `enforce`."""
        return PodScope(
            scope=scope, selector=scope.pod_selector.compiled(), own_namespace=own_namespace, cluster=cluster
        )

    @staticmethod
    def under(
        policy: Policy, own_namespace: str, cluster: Cluster | None = None, *, observing: bool = False
    ) -> PodScope:
        """Return the scope of a policy's moves, whichever way it steers them."""
        return PodScope(
            scope=policy.scope,
            selector=policy.scope.pod_selector.compiled(),
            own_namespace=own_namespace,
            cluster=cluster,
            by_webhook=policy.steers_by_webhook,
            listing=policy,
            as_if_listed=observing,
        )

    def exemption(self, pod: Pod, *, any_scheduler: bool = False) -> str | None:
        """Return why a pod is exempt from Bayplan's placement, or None.

        DaemonSet pods are tied to their node; system-critical pods and Bayplan's own must always be able to run.
        With `any_scheduler`, neither the pod's scheduler nor its opting out matters.
        """
        scheduler = self.scope.scheduler_names[0] if any_scheduler else self._scheduler(pod)
        why = self.always_exempt(pod) or self._outside(pod, scheduler)
        return why if why or any_scheduler else self._opted_out(pod)

    def steered_scheduler(self, pod: Pod) -> str | None:
        """Return the scheduler of a pod's replacement, or None if `enforce` or an opt-out rules out steering."""
        return None if self._unlisted(pod) or self._opted_out(pod) else self._scheduler(pod)

    def _opted_out(self, pod: Pod) -> str | None:
        if self.by_webhook and self.cluster is not None and opts_out(pod, self.cluster):
            return f"out of scope: {_OPTS_OUT}"
        return None

    def _unlisted(self, pod: Pod) -> bool:
        return self.listing is not None and not self.as_if_listed and not self.listing.acts_in(pod.namespace)

    def _scheduler(self, pod: Pod) -> str:
        policy = self.listing if self.as_if_listed else None
        if policy and self.cluster is not None and policy.enrols and not policy.acts_in(pod.namespace):
            return scheduler_by_enrolment(pod, self.cluster, assumed=True) or pod.scheduler_name
        return pod.scheduler_name if self.cluster is None else next_scheduler(pod, self.cluster)

    def always_exempt(self, pod: Pod) -> str | None:
        """Return why a pod is exempt whatever the policy says, or None."""
        if traits_of(pod.owner).per_node:
            return "DaemonSet pod"
        if pod.priority_class in SYSTEM_CRITICAL or pod.priority >= SYSTEM_PRIORITY:
            return "system-critical pod"
        if pod.namespace == self.own_namespace:
            return "Bayplan's own namespace"
        return None

    def explained(self, pod: Pod, *, any_scheduler: bool = False) -> str | None:
        """Return why a pod is exempt and which setting, if any, causes that. Return None if it is in scope."""
        why = self.exemption(pod, any_scheduler=any_scheduler)
        if why is None or self.always_exempt(pod) or why == self._opted_out(pod):
            return why
        if not self.scope.namespaces.cover(pod.namespace):
            return f"{why} (scope.namespaces)"
        if self._unlisted(pod):
            return why
        if not any_scheduler and self._scheduler(pod) not in self.scope.scheduler_names:
            names = ", ".join(self.scope.scheduler_names)
            return f"{why} (scope.schedulerNames has {names}{self._why_not_enrolled(pod)})"
        return f"{why} (scope.podSelector)"

    def _why_not_enrolled(self, pod: Pod) -> str:
        cluster = self.cluster
        if cluster is None or self.by_webhook or pod.node is None or not (self.scope.enrolment or was_enrolled(pod)):
            return ""
        if traits_of(pod.owner).finishes:
            return "; Jobs are not enrolled, so set schedulerName in the template"
        if opts_out(pod, cluster):
            return f"; {_OPTS_OUT}"
        return "" if pod.namespace in cluster.enrolled else f"; enrolment is not in force in {pod.namespace}"

    def only_scheduler_differs(self, pod: Pod) -> bool:
        """Return whether nothing but its scheduler name, or its opting out of the webhook, keeps a pod out."""
        unsteered = self._scheduler(pod) not in self.scope.scheduler_names or self._opted_out(pod) is not None
        return unsteered and self.exemption(pod, any_scheduler=True) is None

    def _outside(self, pod: Pod, scheduler: str) -> str | None:
        namespaces = self.scope.namespaces
        if pod.namespace in namespaces.exclude or (namespaces.include and pod.namespace not in namespaces.include):
            return f"out of scope: namespace {pod.namespace}"
        if self._unlisted(pod):
            return f"out of scope: {pod.namespace} is not in enforce"
        if scheduler not in self.scope.scheduler_names:
            return f"out of scope: scheduler {scheduler}"
        if not self.selector.matches(pod.labels):
            return "out of scope: podSelector"
        return None


def owners(pod: Pod) -> tuple[WorkloadRef, ...]:
    """Return a pod's controller and, if that is a Deployment's ReplicaSet, the Deployment; empty for a bare pod."""
    if pod.owner is None or traits_of(pod.owner) is DEPLOYMENT:  # its replicas belong to its ReplicaSets
        return ()
    controller = WorkloadRef(pod.owner.kind, pod.namespace, pod.owner.name)
    deployment = _deployment(pod.owner, pod.labels)
    return (
        (controller,) if deployment is None else (controller, WorkloadRef(DEPLOYMENT.name, pod.namespace, deployment))
    )


def workload_of(pod: Pod) -> str:
    """Return the `namespace/name` under which a pod's usage is measured.

    The name is that of the pod's topmost known owner. A bare pod uses its own name.
    """
    if pod.owner is None:
        return f"{pod.namespace}/{pod.name}"
    return f"{pod.namespace}/{_deployment(pod.owner, pod.labels) or pod.owner.name}"


def kind_of(pod: Pod) -> str:
    """Return the kind of the workload that `workload_of` names. Workloads of different kinds can share a name."""
    if pod.owner is None:
        return BARE_POD
    return DEPLOYMENT.name if _deployment(pod.owner, pod.labels) else pod.owner.kind


def service_of(pod: Pod, known: Tolerances) -> str:
    """Return the name under which to look up a pod's objective and the load that it tolerates.

    That is `workload_of`, unless the name belongs to another workload. Beside a Deployment `web` with an objective, the
    pods of a Job `web` are `shop/web/Job`.
    """
    workload = workload_of(pod)
    return known.name_of(workload, kind_of(pod)) if workload in known.kinds else workload


def _deployment(owner: Owner, labels: Mapping[str, str]) -> str | None:
    """Return the name of the Deployment that owns a pod's ReplicaSet, or None.

    A Deployment names its ReplicaSets `<name>-<pod-template-hash>`. Deriving the name from the pod's own label
    identifies a replacement before its ReplicaSet has been seen, and after a rollout has created a new one.
    """
    return DEPLOYMENT.name_from(owner.name, labels) if owner.kind == REPLICA_SET.name else None


def steers(record: EvictionRecord, *, now: float, avoid_source: float) -> bool:
    """Return whether an eviction record still keeps the workload's pods away from the source node."""
    if record.evens_out and record.verification.node is not None:
        return False  # or the next scale-up would pile up on the node that was filled
    recent = record.state in STEERING_STATES and now < record.at + avoid_source
    return recent and record.action is not Action.CLEAN_UP


def steered_nodes(records: Iterable[EvictionRecord], *, now: float, avoid_source: float) -> Mapping[str, float]:
    """Return the nodes that a workload must avoid, each with the time of its latest eviction from that node."""
    nodes: dict[str, float] = {}
    for record in records:
        if steers(record, now=now, avoid_source=avoid_source):
            nodes[record.node] = max(record.at, nodes.get(record.node, record.at))
    return nodes


def sick_nodes(nodes: Mapping[str, Node], policy: Policy) -> frozenset[str]:
    """Return the nodes with a condition for which a rule evicts. kube-scheduler does not avoid them."""
    sick = set[str]()
    for rule in policy.rules.values():
        if rule.enabled and isinstance(rule, NodeConditionsRule):
            named = {(condition.type, condition.status) for condition in rule.conditions}
            covered = rule.scope.node_selector.compiled()
            having = (
                node
                for node in nodes.values()
                for condition in node.conditions
                if (condition.type, condition.status) in named
            )
            sick.update(node.name for node in having if covered.matches(node.labels))
    return frozenset(sick)


def confining_nodes(records: Iterable[EvictionRecord], *, now: float) -> frozenset[str]:
    """Return the nodes that a surge's unbound replacement must stay within to keep its topology spread, if any."""
    return frozenset(
        node
        for record in records
        if record.surge and record.surge.confined and now < record.surge.deadline
        if record.surging and record.verification.node is None
        for node in record.alternatives
    )


def protected_namespaces(policy: Policy, own_namespace: str) -> set[str]:
    """Return the namespaces whose pods never move: Bayplan's, Prometheus' and those that the policy lists."""
    metrics = policy.signals.prometheus.namespace if policy.reads_prometheus else None
    return {own_namespace, *policy.eviction.protected_namespaces, *filter(None, [metrics])}


def excluded_namespaces(policy: Policy, own_namespace: str) -> tuple[str, ...]:
    """Return the namespaces that are never enrolled: protected namespaces and those outside the scope."""
    return tuple(
        sorted({"kube-system", *protected_namespaces(policy, own_namespace), *policy.scope.namespaces.exclude})
    )


def wanted_enrolment(current: Enrolment, policy: Policy | None, *, own_namespace: str, live: bool) -> Enrolment:
    """Return the desired Enrolment. `live` is whether the second scheduler is running.

    Without a valid policy the protected namespaces are unknown, so enrolment can only be switched off.
    """
    gone = "" if live else f"{SECOND_SCHEDULER} does not renew its Lease"
    if policy is None:
        return replace(current, enabled=False, working=False, message=gone) if gone else current
    if current.stopped:
        why = STOPPED
    elif policy.steers_by_webhook:
        why = "steering.by is webhook in the policy"
    elif not policy.scope.enrolment:
        why = "scope.enrolment is not set in the policy"
    elif not policy.enforce:
        why = policy.why_observing()
    elif SECOND_SCHEDULER not in policy.scope.scheduler_names:
        why = f"scope.schedulerNames lacks {SECOND_SCHEDULER}"
    else:
        why = gone
    named = () if EVERYWHERE in policy.enforce else policy.enforce
    return Enrolment(
        enabled=not why,
        stopped=current.stopped,
        include=named or policy.scope.namespaces.include,
        exclude=excluded_namespaces(policy, own_namespace),
        message=why,
    )


def opted_in_namespaces(cluster: Cluster, policy: Policy) -> list[str]:
    """Return the sorted names of the existing namespaces that are in `enforce`."""
    return sorted(filter(policy.acts_in, cluster.namespace_labels))


def uses_enrolment(cluster: Cluster, policy: Policy) -> bool:
    """Return whether the policy asks for enrolment, or a pod shows that it has been in use."""
    if policy.steers_by_webhook:
        return any(map(was_enrolled, cluster.pods.values()))
    return policy.scope.enrolment or any(map(is_stranded, select(cluster.pods, is_unbound)))


def is_unbound(pod: Pod) -> bool:
    return pod.node is None


def with_enrolment(cluster: Cluster, enrolment: Enrolment | None, policy: Policy) -> Cluster:
    """Return the cluster with its enrolled namespaces filled in.

    No namespace counts as enrolled unless the admission policy is known to work.
    """
    enrolled: frozenset[str] = frozenset()
    if enrolment is not None and enrolment.admits and enrolment.working:
        enrolled = frozenset(filter(enrolment.covers, opted_in_namespaces(cluster, policy)))
    return cluster if enrolled == cluster.enrolled else replace(cluster, enrolled=enrolled)


def was_enrolled(pod: Pod) -> bool:
    """Return whether a pod was assigned to the second scheduler at admission rather than by its template."""
    return ENROLLED in pod.labels and pod.scheduler_name == SECOND_SCHEDULER


def opts_out(pod: Pod, cluster: Cluster) -> bool:
    """Return whether a pod or its controller's template declines enrolment."""
    template = None if pod.owner is None else cluster.templates.get(pod.owner.uid)
    return "false" in (pod.labels.get(ENROLL), template and template.labels.get(ENROLL))


def scheduler_by_enrolment(pod: Pod, cluster: Cluster, *, assumed: bool = False) -> str | None:
    """Return the scheduler that a bound pod's replacement will get, or None if enrolment does not affect it.

    After enrolment has ended, the replacement of an enrolled pod gets the default scheduler. With `assumed`, its
    namespace is taken to be enrolled.
    """
    enrols = assumed or pod.namespace in cluster.enrolled
    if pod.node is None or not (was_enrolled(pod) or (enrols and pod.scheduler_name == DEFAULT_SCHEDULER)):
        return None
    if pod.owner is None or pod.owner.kind not in ENROLLED_KINDS:
        return None
    template = cluster.templates.get(pod.owner.uid)
    if template is not None and template.scheduler_name != DEFAULT_SCHEDULER:
        return None
    return SECOND_SCHEDULER if enrols and not opts_out(pod, cluster) else DEFAULT_SCHEDULER


def next_scheduler(pod: Pod, cluster: Cluster) -> str:
    """Return the scheduler name to check against the scope: the pod's, or its replacement's if enrolment changes it."""
    return scheduler_by_enrolment(pod, cluster) or pod.scheduler_name


def relies_on_enrolment(pod: Pod, policy: Policy) -> bool:
    """Return whether a running pod is in scope only if its replacement is enrolled at admission."""
    by_admission = pod.scheduler_name == DEFAULT_SCHEDULER or was_enrolled(pod)
    return by_admission and policy.enrols and DEFAULT_SCHEDULER not in policy.scope.scheduler_names


def is_stranded(pod: Pod) -> bool:
    """Return whether an unbound pod was enrolled at admission and would be recreated if it were deleted."""
    recreated = pod.owner is not None and pod.owner.kind in ENROLLED_KINDS
    return pod.node is None and was_enrolled(pod) and recreated and not pod.terminating


def is_fargate(node: Node) -> bool:
    return FARGATE in node.labels.items()


def unmeasurable_kind(node: Node) -> str | None:
    """Return "Fargate", "virtual-kubelet" or "Windows" for a node of that kind, otherwise None.

    The usual metrics exporters cannot run on these nodes.
    """
    labels = node.labels.items()
    if is_fargate(node):
        return "Fargate"
    if _VIRTUAL in labels or (node.taints and any(taint.key == _VIRTUAL_TAINT for taint in node.taints)):
        return "virtual-kubelet"
    return "Windows" if _WINDOWS in labels else None


def is_serverless(node: Node) -> bool:
    """Return whether a node only stands for a service that makes room for each pod."""
    return unmeasurable_kind(node) in {"Fargate", "virtual-kubelet"}


def excluded_nodes(nodes: Mapping[str, Node], policy: Policy) -> dict[str, str]:
    """Return the nodes that the policy leaves out by selector, each with the reason."""
    selectors = [selector.compiled() for selector in policy.scope.exclude_nodes]
    return {name: EXCLUDED for selector in selectors for name, node in nodes.items() if selector.matches(node.labels)}


def left_out_nodes(nodes: Mapping[str, Node], policy: Policy, *, measured: Container[str] = ()) -> dict[str, str]:
    """Return the nodes that Bayplan ignores, each with the reason.

    These are the nodes that the policy excludes, and Fargate, virtual-kubelet or Windows nodes that are not in
    `measured`. Nodes of those three kinds are not ignored if the policy defines no resource signals. Nor are they
    ignored if that would leave no Ready node, because this indicates a metrics outage, which must stay visible.
    """
    excluded = excluded_nodes(nodes, policy)
    if not policy.signals.resources:
        return excluded
    unmeasured = {
        name: f"{kind} node without series"
        for name, kind in derive(nodes, _unmeasurable).items()
        if name not in measured
    }
    left_out = unmeasured | excluded
    return left_out if any(node.ready and name not in left_out for name, node in nodes.items()) else excluded


def _unmeasurable(nodes: Mapping[str, Node]) -> dict[str, str]:
    return {name: kind for name, node in nodes.items() if (kind := unmeasurable_kind(node))}


def nodes_with_series(history: SignalHistory) -> frozenset[str]:
    """Return the nodes that have a value, even a stale one, for every resource in the latest evaluation.

    A resource with no value on any node is ignored: its query has failed, which says nothing about the nodes.
    """
    found = []
    for readings in history.resources.values():
        grid = readings.node
        present = np.flatnonzero((grid.states[:, -1:] != Freshness.MISSING).any(axis=1)).tolist()
        if present:
            found.append(frozenset(map(grid.objects.__getitem__, present)))
    return frozenset.intersection(*found) if found else frozenset()


def live_workload(pod: Pod) -> str | None:
    return None if pod.ended else workload_of(pod)

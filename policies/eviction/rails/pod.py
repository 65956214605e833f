"""Rails about a pod's kind, state and annotations."""

import math
from collections.abc import Mapping
from typing import Final

from policies.eviction.context import EvictionContext
from policies.scope import SYSTEM_CRITICAL, SYSTEM_PRIORITY, PodScope
from policies.values import pods
from policies.values.evictions import Candidate, Refusal, Scope
from policies.values.pods import (
    DO_NOT_DISRUPT,
    EVICT,
    NODE_VETOES,
    SAFE_TO_EVICT,
    SAFE_VOLUMES,
    Phase,
    duration,
    volume_names,
)

STATIC: Final = "static"


def check_static(candidate: Candidate, _context: EvictionContext) -> Refusal | None:
    """Static pods and their mirrors are never evicted: the kubelet runs them from a file, only there."""
    if not candidate.pod.static:
        return None
    return Refusal(STATIC, f"{candidate.pod} is run by the kubelet from a file of {candidate.node}")


DAEMON_SET: Final = "daemonset"


def check_daemon_set(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Pods of DaemonSets are never evicted: their controller would put them back on the very same node."""
    ref = context.ref(candidate)
    kinds = {candidate.pod.owner.kind if candidate.pod.owner else "", ref.kind if ref else ""}
    if "DaemonSet" not in kinds:
        return None
    return Refusal(DAEMON_SET, f"{candidate.pod} belongs to a DaemonSet and would come back to {candidate.node}")


CRITICAL: Final = "system-critical"


def check_critical(candidate: Candidate, _context: EvictionContext) -> Refusal | None:
    """System-critical pods are never evicted.

    They have the priority class system-cluster-critical or system-node-critical, or a priority of 2000000000 or more,
    which Kubernetes reserves for these classes.
    """
    pod = candidate.pod
    if pod.priority_class in SYSTEM_CRITICAL:
        return Refusal(CRITICAL, f"priority class {pod.priority_class}")
    if pod.priority >= SYSTEM_PRIORITY:
        return Refusal(CRITICAL, f"priority {pod.priority}, below {SYSTEM_PRIORITY} is allowed")
    return None


PROTECTED: Final = "protected-namespace"


def check_protected(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Pods of Bayplan's own namespace, the metrics source's and `eviction.protectedNamespaces` are never evicted.

    The next decision depends on these pods. The metrics source's namespace is read from `signals.prometheus.url` if
    that names a Service. The list defaults to kube-system and the usual namespaces of Bayplan and of monitoring.
    """
    namespace = candidate.pod.namespace
    if namespace == context.own_namespace:
        return Refusal(PROTECTED, f"{namespace} is Bayplan's own namespace", Scope.NAMESPACE)
    signals = context.policy.signals
    if signals.source == "prometheus" and namespace == signals.prometheus.namespace:
        return Refusal(PROTECTED, f"{namespace} is where signals.prometheus.url leads", Scope.NAMESPACE)
    if namespace in context.policy.eviction.protected_namespaces:
        return Refusal(PROTECTED, f"namespace {namespace} is in eviction.protectedNamespaces", Scope.NAMESPACE)
    return None


SCOPE: Final = "scope"


def check_scope(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Pods outside the policy's `scope` are left alone: by namespace, by label, by scheduler name.

    A pod that another scheduler places is out of scope because nothing would keep its replacement off the node it left.
    With `scope.enrolment` the scheduler of the replacement counts, as long as admission is known to work.

    With `eviction.mode: observe` such a pod is judged all the same, where no pod in scope would be evicted for the same
    trouble. Its reason then begins with "only if placed by" and the names in `scope.schedulerNames`. These observations
    use up no limit of pods in scope, steer nothing and ask for no plan. Under `enforce`, and in plans, this rail
    refuses them.
    """
    scope = PodScope.of(context.policy.scope, context.own_namespace, context.cluster)
    if context.observing and context.hypothetical and scope.only_scheduler_differs(candidate.pod):
        return None
    why = scope.explained(candidate.pod)
    return None if why is None else Refusal(SCOPE, f"{candidate.pod}: {why}")


BARE: Final = "bare"


def check_bare(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Pods that no known controller would recreate are never evicted, and do not count as replicas.

    Besides pods without a controller, these are pods that name a Deployment directly (Flink's TaskManagers), do not
    match their controller's selector, lack a StatefulSet's ordinal, or whose controller is deleted or being deleted.
    """
    pod = candidate.pod
    if pod.owner is None:
        return Refusal(BARE, f"{pod} has no controller, so nobody would create it again")
    # Not the candidate's workload: that is as old as the decision. A terminating pod has a rail of its own.
    if pod.uid not in context.cluster.workload_of and not pod.terminating:
        owner = f"{pod.owner.kind} {pod.namespace}/{pod.owner.name}"
        return Refusal(BARE, f"the workload behind {owner} is not known, or would not recreate {pod}")
    return None


POD_GROUP: Final = "pod-group"


def check_pod_group(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Members of a pod group that fails as a whole are never evicted.

    Groups of LeaderWorkerSet, JobSet and Kueue, and gangs of scheduler-plugins, Volcano and Koordinator, are recognised
    by labels and annotations. Pods of a native PodGroup (`spec.schedulingGroup`) may be evicted if its `disruptionMode`
    allows disrupting them singly; if it cannot be read, they are protected.

    A group of one pod is not protected, nor is a group that Kueue or Volcano created only to queue an ordinary
    workload. LeaderWorkerSet objects are not read, so one with `restartPolicy: None` is protected too.
    """
    for named in candidate.pod.groups:
        group = context.cluster.described(named)
        if group.singly is None:
            return Refusal(
                POD_GROUP, f"{candidate.pod} belongs to {group}, and what that loses with a pod is not known"
            )
        if not group.singly:
            return Refusal(POD_GROUP, f"{candidate.pod} belongs to {group}, whose pods live and die together")
    return None


JOB: Final = "job"
_JOB_KINDS: Final = frozenset({"Job", "CronJob"})


def check_job(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Pods of Jobs (and so of CronJobs) are never evicted: their work would be lost."""
    ref, owner = context.ref(candidate), candidate.pod.owner
    if not _JOB_KINDS & {ref.kind if ref else "", owner.kind if owner else ""}:
        return None
    return Refusal(JOB, f"{candidate.pod} runs a Job and would lose its work", Scope.WORKLOAD)


COMPLETED: Final = "completed"


def check_completed(candidate: Candidate, _context: EvictionContext) -> Refusal | None:
    """Succeeded and Failed pods are left alone: they hold no resources."""
    if not candidate.pod.ended:
        return None
    return Refusal(COMPLETED, f"{candidate.pod} has ended: phase {candidate.pod.phase}")


TERMINATING: Final = "terminating"


def check_terminating(candidate: Candidate, _context: EvictionContext) -> Refusal | None:
    """Terminating pods are left alone: they have already been evicted or deleted."""
    if not candidate.pod.terminating:
        return None
    return Refusal(TERMINATING, f"{candidate.pod} is terminating already")


PENDING: Final = "pending"


def check_pending(candidate: Candidate, _context: EvictionContext) -> Refusal | None:
    """Pods that are not Running are left alone, bound or not, even on a node that is not Ready.

    Only Running pods cause contention; this is not a clean-up for stuck pods.
    """
    if candidate.pod.node is None:
        return Refusal(PENDING, f"{candidate.pod} is not bound to a node")
    if candidate.pod.phase is not Phase.RUNNING:
        return Refusal(PENDING, f"phase {candidate.pod.phase}, only Running pods are moved")
    return None


VETOES: Final = "veto"
VETO_KEYS: Final = pods.VETOES


def check_vetoes(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Annotations against eviction are respected, Bayplan's own and those of other tools, by their values.

    They are read on the pod, on its workload and, where the table says so, on its node. One veto is enough.

    | annotation | protects | does not protect |
    |---|---|---|
    | `bayplan.dev/no-evict` (also on nodes) | `"true"` | `"false"` |
    | `karpenter.sh/do-not-disrupt` (also on nodes) | `"true"`; on a pod, a duration (`4h`) from its start | `"false"` |
    | `karpenter.sh/do-not-evict`, `…/do-not-consolidate` (the latter also on nodes) | `"true"` | `"false"` |
    | `descheduler.alpha.kubernetes.io/prefer-no-eviction` | `"true"` | `"false"` |
    | `descheduler.alpha.kubernetes.io/evict` | `"false"` | `"true"` |
    | `cluster-autoscaler.kubernetes.io/safe-to-evict` | `"false"` | `"true"` |
    | `cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes` | | volume names, separated by commas |

    Any other value protects, also an empty one or `"False"`. kubernetes-sigs/descheduler takes `evict` as a permission
    whatever its value; here `"false"` protects and `"true"` lifts no rail. The Cluster Autoscaler's two annotations can
    lift [`local-storage`](#local-storage), and nothing else.

    On the workload they are read from Deployments, StatefulSets and ReplicaSets; workloads of other kinds (an Argo
    Rollout) are not read, so there the annotation belongs in the pod template.
    """
    workload, node = context.workload(candidate), context.cluster.nodes.get(candidate.node)
    started = candidate.pod.started_at
    found = _first_veto(
        VETO_KEYS, candidate.pod.annotations, "the pod", age=0.0 if started is None else context.now - started
    )
    if found is not None:
        return Refusal(VETOES, found)
    found = None if workload is None else _first_veto(VETO_KEYS, workload.annotations, str(workload.ref))
    if found is not None:
        return Refusal(VETOES, found, Scope.WORKLOAD)
    found = None if node is None else _first_veto(NODE_VETOES, node.annotations, f"node {node.name}")
    if found is not None:
        return Refusal(VETOES, found, Scope.NODE)
    return None


def veto_since_decision(before: Mapping[str, str], now: Mapping[str, str]) -> str | None:
    """Say why a pod's current annotations void a decision made on earlier ones: a veto, or a changed permission."""
    for key in VETO_KEYS:
        same = before.get(key) == now.get(key)
        # A duration that the decision saw had passed by then; a new one is left to the next decision.
        if key in now and _veto(key, now[key], math.inf if same else 0.0) is not None:
            return f"carries {key}"
        if key in {SAFE_TO_EVICT, SAFE_VOLUMES} and key in before and not same:
            return f"no longer carries {key}={before[key]!r}"
    return None


def _first_veto(
    keys: tuple[str, ...], annotations: Mapping[str, str], where: str, *, age: float | None = None
) -> str | None:
    """Describe the first veto on an object. `age` is the seconds since a pod's start, None for other objects."""
    for key in keys:
        if key in annotations and (detail := _veto(key, annotations[key], age)) is not None:
            return f"annotation {key}={annotations[key]!r} on {where}{detail}"
    return None


def _veto(key: str, value: str, age: float | None) -> str | None:
    """Return None where a value does not protect, else what the message has to add, which may be nothing."""
    if key == SAFE_VOLUMES:
        return None if volume_names(value) else ": not a list of volume names, so it protects"
    if value in {"true", "false"}:
        permitting = "true" if key in {EVICT, SAFE_TO_EVICT} else "false"
        return None if value == permitting else ""
    if key != DO_NOT_DISRUPT or age is None:
        return ": neither 'true' nor 'false', so it protects"
    seconds = duration(value)
    if seconds is None:
        return ": neither 'true', 'false' nor a duration such as 4h, so it protects"
    return f", for another {seconds - age:.0f} s" if age < seconds else None

"""Checks about a pod's kind, state and annotations."""

import math
from collections.abc import Iterator, Mapping
from typing import Final

from policies.eviction.checks.checkpoints import keeps_checkpoints, moves_as_job, why_job_stays
from policies.eviction.context import EvictionContext
from policies.eviction.rule_scope import CompiledRuleScope
from policies.scope import SYSTEM_CRITICAL, SYSTEM_PRIORITY, opts_out
from policies.values import pods
from policies.values.drains import OWN_DURATION
from policies.values.evictions import Action, Candidate, Refusal, Scope
from policies.values.formatting import format_duration
from policies.values.pods import (
    DO_NOT_DISRUPT,
    EVICT,
    NODE_VETOES,
    PREFER_NO_EVICTION,
    SAFE_TO_EVICT,
    SAFE_VOLUMES,
    Phase,
    Pod,
    duration,
    volume_names,
)
from policies.values.workload_kinds import KINDS, traits_of

STATIC: Final = "static"


def check_static(candidate: Candidate, _context: EvictionContext) -> Refusal | None:
    """The pod is a static pod or its mirror, and can run only on its node.

    What to do: Nothing.
    """
    if not candidate.pod.static:
        return None
    return Refusal(STATIC, f"{candidate.pod} is a static pod on {candidate.node}")


DAEMON_SET: Final = "daemonset"


def check_daemon_set(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod belongs to a DaemonSet, and would return to the same node.

    What to do: Nothing.
    """
    if not (traits_of(candidate.pod.owner).per_node or traits_of(context.ref(candidate)).per_node):
        return None
    return Refusal(DAEMON_SET, f"{candidate.pod} belongs to a DaemonSet and would come back to {candidate.node}")


CRITICAL: Final = "system-critical"


def check_critical(candidate: Candidate, _context: EvictionContext) -> Refusal | None:
    """The pod has the priority of `system-cluster-critical` or `system-node-critical` (2000000000 or more).

    What to do: Nothing.
    """
    pod = candidate.pod
    if pod.priority_class in SYSTEM_CRITICAL:
        return Refusal(CRITICAL, f"priority class {pod.priority_class}")
    if pod.priority >= SYSTEM_PRIORITY:
        return Refusal(CRITICAL, f"priority {pod.priority} is system-critical ({SYSTEM_PRIORITY} or more)")
    return None


PROTECTED: Final = "protected-namespace"


def check_protected(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod runs in a protected namespace.

    These are Bayplan's own namespace, that of Prometheus, and those in `eviction.protectedNamespaces`.

    What to do: If its pods may move, remove the namespace from that list.

    Prometheus' namespace comes from `signals.prometheus.url`, if that names a Service.
    """
    namespace = candidate.pod.namespace
    if namespace == context.own_namespace:
        return Refusal(PROTECTED, f"{namespace} is Bayplan's own namespace", Scope.NAMESPACE)
    signals = context.policy.signals
    if context.policy.reads_prometheus and namespace == signals.prometheus.namespace:
        return Refusal(PROTECTED, f"{namespace} hosts the Service in signals.prometheus.url", Scope.NAMESPACE)
    if namespace in context.policy.eviction.protected_namespaces:
        return Refusal(PROTECTED, f"namespace {namespace} is in eviction.protectedNamespaces", Scope.NAMESPACE)
    return None


SCOPE: Final = "scope"


def check_scope(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod is outside the `scope` of the policy or of the rule.

    What to do: Widen the `scope` that the message names, and list the pod's namespace in `enforce`.

    The scheduler matters only for plans and rules that need the extender. With `scope.enrolment`, the replacement's
    scheduler counts, as long as admission is known to work. With `steering.by: webhook`, the label
    `bayplan.dev/enroll: "false"` on a pod template rules out such a move.

    A pod outside `enforce` never moves, and is observed as if it were listed.

    While Bayplan observes, another scheduler's pod is still evaluated if no pod in scope would be evicted for the same
    problem; its reason begins with "only if placed by". These observations do not count against the limits of pods in
    scope, steer nothing and trigger no plan.
    """
    rule = context.for_rule or candidate.rule
    settings = context.policy.rules.get(rule)
    if settings and (field := CompiledRuleScope.of(settings.scope, context.view).excluded_by(candidate.pod)):
        return Refusal(SCOPE, f"{candidate.pod}: out of scope (rules.{rule}.scope.{field})")
    scope = context.scope
    as_if_enrolled = context.observing and context.hypothetical and not opts_out(candidate.pod, context.cluster)
    if as_if_enrolled and scope.only_scheduler_differs(candidate.pod):
        return None
    why = scope.explained(candidate.pod, any_scheduler=context.policy.serves_every_scheduler(candidate.rule))
    return None if why is None else Refusal(SCOPE, f"{candidate.pod}: {why}")


BARE: Final = "bare"


def check_bare(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """No known controller would recreate the pod.

    What to do: Run the pod under a Deployment or StatefulSet.

    Such a pod does not count as a replica either.

    This includes pods that name a Deployment directly (Flink's TaskManagers), do not match their controller's selector,
    lack a StatefulSet ordinal, or whose controller is deleted or terminating.
    """
    pod = candidate.pod
    if pod.owner is None:
        return Refusal(BARE, f"{pod} has no controller, so it would not be recreated")
    # Look the workload up again: the candidate's dates from the decision. Terminating pods have their own check.
    if pod.uid not in context.cluster.workload_of and not pod.terminating:
        owner = f"{pod.owner.kind} {pod.namespace}/{pod.owner.name}"
        return Refusal(BARE, f"the workload behind {owner} is unknown or would not recreate {pod}")
    return None


POD_GROUP: Final = "pod-group"


def check_pod_group(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod belongs to a group (a gang) that would fail if it lost a member.

    Bayplan recognises native PodGroups, LeaderWorkerSet, JobSet, Kueue, scheduler-plugins, Volcano and Koordinator.

    What to do: If the message says that the group "may not survive", check that its PodGroup exists and that Bayplan
    may list it.

    LeaderWorkerSet (even with `restartPolicy: None`), JobSet, Kueue, scheduler-plugins, Volcano and Koordinator groups
    are recognised by labels and annotations. A native PodGroup (`spec.schedulingGroup`) protects unless it is readable
    and its `disruptionMode` allows single disruptions. Single-pod groups, and those that Kueue or Volcano create only
    for queueing, do not protect.
    """
    for named in candidate.pod.groups:
        group = context.cluster.described(named)
        if group.singly is None:
            return Refusal(POD_GROUP, f"{candidate.pod} belongs to {group}, which may not survive losing a pod")
        if not group.singly:
            return Refusal(POD_GROUP, f"{candidate.pod} belongs to {group}, which fails if it loses a pod")
    return None


JOB: Final = "job"
_JOB_KINDS: Final = frozenset(name for name, kind in KINDS.items() if kind.finishes)


def check_job(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod belongs to a running Job or CronJob, whose work would be lost.

    What to do: If it keeps checkpoints, annotate it with `bayplan.dev/checkpoints: "true"`, so that it may move for a
    Pending pod. It still stays if the eviction could fail it: through `backoffLimit`, a `FailJob` rule or
    `activeDeadlineSeconds`.

    That takes `plan.waitForJobs`; `checkpoints.py` has the conditions. A rule may remove the pods of a Job that has
    ended, if its `scope.ownerKinds.include` names their kind.
    """
    settings = context.policy.rules.get(candidate.rule)
    if candidate.action is Action.CLEAN_UP and settings and _JOB_KINDS & {*settings.scope.owner_kinds.include}:
        return None
    ref = context.ref(candidate)
    owner = candidate.pod.owner
    if not _JOB_KINDS & {ref.kind if ref else "", owner.kind if owner else ""}:
        return None
    pod = candidate.pod
    if pod.ended:
        return Refusal(JOB, f"{pod} has run a Job and would lose its logs", Scope.WORKLOAD)
    if not context.policy.plan.wait_for_jobs and not keeps_checkpoints(pod, context.cluster):
        return Refusal(JOB, f"{pod} runs a Job and would lose its work", Scope.WORKLOAD)
    why = why_job_stays(pod, context)
    if moves_as_job(pod, context):
        return None if why is None else Refusal(JOB, why, Scope.WORKLOAD)
    message = f"{pod} runs a Job, which moves only to make room for a waiting pod"
    return Refusal(JOB, message if why is None else f"{message}; {why}", Scope.WORKLOAD)


COMPLETED: Final = "completed"


def check_completed(candidate: Candidate, _context: EvictionContext) -> Refusal | None:
    """The pod has succeeded or failed, so it holds no resources.

    What to do: Nothing.
    """
    if not candidate.pod.ended:
        return None
    return Refusal(COMPLETED, f"{candidate.pod} has finished: phase {candidate.pod.phase}")


TERMINATING: Final = "terminating"


def check_terminating(candidate: Candidate, _context: EvictionContext) -> Refusal | None:
    """The pod has already been evicted or deleted.

    What to do: Nothing.
    """
    if not candidate.pod.terminating:
        return None
    return Refusal(TERMINATING, f"{candidate.pod} is already terminating")


PENDING: Final = "pending"


def check_pending(candidate: Candidate, _context: EvictionContext) -> Refusal | None:
    """The pod is not Running, so it causes no load.

    What to do: Nothing.
    """
    if candidate.pod.node is None:
        return Refusal(PENDING, f"{candidate.pod} is not bound to a node")
    if candidate.pod.phase is not Phase.RUNNING:
        return Refusal(PENDING, f"the pod is in phase {candidate.pod.phase}; only Running pods are moved")
    return None


VETOES: Final = "veto"
_WITHOUT_PREFERENCE: Final = tuple(key for key in pods.VETOES if key != PREFER_NO_EVICTION)


def check_vetoes(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """An opt-out annotation on the pod, its workload or its node forbids the eviction.

    That is `bayplan.dev/no-evict`, or [another tool's](../setup/application-teams.md#annotations-of-other-tools).
    Bayplan reads the annotations of Deployments, StatefulSets and ReplicaSets. For other workloads, annotate the pod
    template.

    What to do: Ask whoever set the annotation whether it can go.

    A `safe-to-evict-local-volumes` that is no list of volume names protects too. `eviction.deschedulerAnnotations` can
    weaken `prefer-no-eviction`, and let `evict` override `local-storage`, `claims` and `ready-floor`. Cluster
    Autoscaler's two annotations can override only `local-storage`.
    """
    return next(find_vetoes(candidate, context), None)


def find_vetoes(candidate: Candidate, context: EvictionContext, *, pod_as: str = "the pod") -> Iterator[Refusal]:
    """Yield a refusal for each annotation that vetoes an eviction: on the pod, then its workload, then its node."""
    workload = context.workload(candidate)
    node = context.cluster.nodes.get(candidate.node)
    pod = candidate.pod
    started = candidate.pod.started_at
    mandatory = context.policy.eviction.descheduler_annotations.no_eviction_policy == "Mandatory"
    keys = pods.VETOES if mandatory else _WITHOUT_PREFERENCE
    if pod.annotations:
        for found in _vetoes(keys, pod.annotations, pod_as, age=0.0 if started is None else context.now - started):
            yield Refusal(VETOES, found)
    if workload is not None and workload.annotations:
        for found in _vetoes(keys, workload.annotations, str(workload.ref)):
            yield Refusal(VETOES, found, Scope.WORKLOAD)
    if node is not None and node.annotations:
        for found in _vetoes(NODE_VETOES, node.annotations, f"node {node.name}"):
            yield Refusal(VETOES, found, Scope.NODE)


def veto_since_decision(before: Mapping[str, str], now: Mapping[str, str]) -> str | None:
    """Describe an annotation change that invalidates an eviction decision, or return None.

    Such a change either adds a veto or alters an annotation that permitted the eviction.
    """
    for key in pods.VETOES:
        same = before.get(key) == now.get(key)
        if same and key == PREFER_NO_EVICTION:
            continue  # the decision went by the policy, under which it may be no veto
        # A duration that was present at the decision had already expired. A new one is left to the next decision.
        if key in now and _veto(key, now[key], math.inf if same else 0.0) is not None:
            return f"carries {key}"
        if key in {EVICT, SAFE_TO_EVICT, SAFE_VOLUMES} and key in before and not same:
            return f"no longer carries {key}={before[key]!r}"
    return None


def _vetoes(
    keys: tuple[str, ...], annotations: Mapping[str, str], where: str, *, age: float | None = None
) -> Iterator[str]:
    """Describe each annotation on an object that vetoes an eviction.

    `age` is the number of seconds since the pod started. It is None for other kinds of object.
    """
    for key in keys:
        if key in annotations and (detail := _veto(key, annotations[key], age)) is not None:
            yield f"annotation {key}={annotations[key]!r} on {where}{detail}"


def _veto(key: str, value: str, age: float | None) -> str | None:
    """Return None if an annotation is no veto, otherwise the text to append to the refusal (possibly empty)."""
    if key == SAFE_VOLUMES:
        return None if volume_names(value) else ": not a list of volume names, so treated as an opt-out"
    if key == DO_NOT_DISRUPT and value.endswith(OWN_DURATION):
        return None
    if value in {"true", "false"}:
        permitting = "true" if key in {EVICT, SAFE_TO_EVICT} else "false"
        return None if value == permitting else ""
    if key != DO_NOT_DISRUPT or age is None:
        return ": neither 'true' nor 'false', so treated as an opt-out"
    seconds = duration(value)
    if seconds is None:
        return ": neither 'true', 'false' nor a duration such as 4h, so treated as an opt-out"
    return f", for another {format_duration(seconds - age)}" if age < seconds else None


DETACHED: Final = "detached"


def check_detached(candidate: Candidate, _context: EvictionContext) -> Refusal | None:
    """Bayplan is already moving the pod, and has detached it from its ReplicaSet.

    What to do: Wait.
    """
    if candidate.pod.detached is None:
        return None
    return Refusal(DETACHED, f"{candidate.pod} is detached while its replacement starts")


def is_evictable_kind(pod: Pod) -> bool:
    """Return whether a pod is of a kind that may be evicted and would be recreated on another node."""
    return (
        pod.owner is not None
        and not traits_of(pod.owner).per_node
        and not pod.static
        and pod.priority_class not in SYSTEM_CRITICAL
        and pod.priority < SYSTEM_PRIORITY
    )

"""Decides which pods the admission policy assigns to the second scheduler, and when enrolment must stop."""

from dataclasses import replace
from typing import Final

from policies.model.policy import Policy
from policies.values.cluster import Cluster
from policies.values.enrolment import ENROLL, ENROLLED, ENROLLED_KINDS, SECOND_SCHEDULER, Enrolment
from policies.values.pods import DEFAULT_SCHEDULER, Pod

STOPPED: Final = "stopped by `bayplan enrolment stop`"


def excluded_namespaces(policy: Policy, own_namespace: str) -> tuple[str, ...]:
    """Return the namespaces that are never enrolled: protected namespaces and those outside the scope."""
    signals = policy.signals
    metrics = signals.prometheus.namespace if signals.source == "prometheus" else None
    names = {own_namespace, "kube-system", *policy.eviction.protected_namespaces, *policy.scope.namespaces.exclude}
    return tuple(sorted(names | {metrics} if metrics else names))


def wanted_enrolment(current: Enrolment, policy: Policy | None, *, own_namespace: str, live: bool) -> Enrolment:
    """Return the desired Enrolment. `live` is whether the second scheduler is running.

    Without a valid policy the protected namespaces are unknown, so enrolment can only be switched off.
    """
    gone = "" if live else f"{SECOND_SCHEDULER} does not renew its Lease"
    if policy is None:
        return replace(current, enabled=False, working=False, message=gone) if gone else current
    if current.stopped:
        why = STOPPED
    elif not policy.scope.enrolment:
        why = "scope.enrolment is not set in the policy"
    elif SECOND_SCHEDULER not in policy.scope.scheduler_names:
        why = f"scope.schedulerNames lacks {SECOND_SCHEDULER}"
    else:
        why = gone
    return Enrolment(
        enabled=not why,
        stopped=current.stopped,
        include=policy.scope.namespaces.include,
        exclude=excluded_namespaces(policy, own_namespace),
        message=why,
    )


def labelled_namespaces(cluster: Cluster) -> list[str]:
    """Return the sorted names of the namespaces that are labelled for enrolment."""
    return sorted(name for name, labels in cluster.namespace_labels.items() if labels.get(ENROLL) == "true")


def with_enrolment(cluster: Cluster, enrolment: Enrolment | None) -> Cluster:
    """Return the cluster with its enrolled namespaces filled in.

    No namespace counts as enrolled unless the admission policy is known to work.
    """
    enrolled: frozenset[str] = frozenset()
    if enrolment is not None and enrolment.admits and enrolment.working:
        enrolled = frozenset(filter(enrolment.covers, labelled_namespaces(cluster)))
    return cluster if enrolled == cluster.enrolled else replace(cluster, enrolled=enrolled)


def was_enrolled(pod: Pod) -> bool:
    """Return whether a pod was assigned to the second scheduler at admission rather than by its template."""
    return ENROLLED in pod.labels and pod.scheduler_name == SECOND_SCHEDULER


def opts_out(pod: Pod, cluster: Cluster) -> bool:
    """Return whether a pod or its controller's template declines enrolment."""
    template = None if pod.owner is None else cluster.templates.get(pod.owner.uid)
    return "false" in (pod.labels.get(ENROLL), template and template.labels.get(ENROLL))


def scheduler_by_enrolment(pod: Pod, cluster: Cluster) -> str | None:
    """Return the scheduler that a bound pod's replacement will get, or None if enrolment does not affect it.

    After enrolment has ended, the replacement of an enrolled pod gets the default scheduler.
    """
    enrols = pod.namespace in cluster.enrolled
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
    return by_admission and policy.scope.enrolment and DEFAULT_SCHEDULER not in policy.scope.scheduler_names


def is_stranded(pod: Pod) -> bool:
    """Return whether an unbound pod was enrolled at admission and would be recreated if it were deleted."""
    recreated = pod.owner is not None and pod.owner.kind in ENROLLED_KINDS
    return pod.node is None and was_enrolled(pod) and recreated and not pod.terminating

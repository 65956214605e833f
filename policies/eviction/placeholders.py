"""Finds placeholders, which are negative-priority pods that only reserve spare capacity.

The capacity that they reserve counts as free.

A move into that capacity lets kube-scheduler preempt the placeholder, ignoring vetoes and, as a last resort, PDBs. Real
batch jobs can have negative priority too, so a placeholder must also be unprotected and have no work to lose.

A placeholder belongs to a ReplicaSet, and has no data volume and no group. It runs only the `pause` image, or it has a
grace period of 0 and its workload is measured as idle. A plan may move any other pod of negative priority as usual.
"""

from collections.abc import Callable, Container, Iterable
from typing import Final

from policies.buoyancy.saturation import fresh_values
from policies.eviction.checks.pod import check_protected, check_vetoes, veto_since_decision
from policies.eviction.context import EvictionContext
from policies.model.workload_names import measured_name
from policies.scope import PodScope, workload_of
from policies.values.cluster import PDBS
from policies.values.evictions import Candidate
from policies.values.indexer import select
from policies.values.pods import Pod
from policies.values.signals import Grid
from policies.values.workload_kinds import traits_of

PLACEHOLDER: Final = "placeholder"
"""The pod is an overprovisioning placeholder, or needs the capacity of one but may not preempt it.

What to do: In the second case, check the pod's priority and `preemptionPolicy`.
"""
IDLE_CORES: Final = 0.01  # arbitrary: more than `sleep` uses, less than a process that polls or serves


def looks_like_placeholder(pod: Pod) -> bool:
    """Return whether a pod's spec shows that it has no work or data to lose."""
    return (
        pod.priority < 0
        and (pod.pauses or pod.grace_seconds == 0)
        and traits_of(pod.owner).replaces_at_once
        and not (pod.local_storage or pod.claims or pod.disks or pod.groups or pod.data_store)
        and veto_since_decision({}, pod.annotations) is None
    )


def idle_workloads(cores: Grid | None) -> frozenset[str]:
    """Return the `namespace/name` of the workloads whose fresh CPU usage is almost zero."""
    if cores is None or not cores.objects:
        return frozenset()
    newest = zip(cores.objects, fresh_values(cores)[:, -1].tolist(), strict=True)
    return frozenset(name for name, use in newest if use <= IDLE_CORES)


def is_among(pod: Pod, idle: Container[str]) -> bool:
    """Return whether a pod's workload is one of `idle_workloads`. If several share a name there, all are idle."""
    workload = workload_of(pod)
    return workload in idle or measured_name(workload) in idle


def find_placeholders(context: EvictionContext, *, is_idle: Callable[[Pod], bool]) -> tuple[Pod, ...]:
    """Return the bound placeholder pods that kube-scheduler would preempt before any other pod.

    kube-scheduler preempts the lowest priority in the cluster first. A placeholder therefore counts only if its
    priority is below that of all other pods; otherwise one of those could be preempted instead.
    """
    if not context.policy.eviction.placeholder_room or PDBS in context.cluster.unreadable:
        return ()
    if context.policy.steers_by_webhook:  # only the extender can make a pod preempt while another node has room
        return ()
    negative = _on_nodes(select(context.cluster.pods, _has_negative_priority))
    scope = PodScope.under(context.policy, context.own_namespace, observing=context.observing)
    others = (
        pod
        for pod in negative
        if not (looks_like_placeholder(pod) and (pod.pauses or is_idle(pod)) and _is_unprotected(pod, context, scope))
    )
    floor = min((pod.priority for pod in others), default=0)
    return tuple(pod for pod in negative if pod.priority < floor)


def only_placeholders_up_to(priority: int, context: EvictionContext) -> bool:
    """Return whether all bound pods at or below a priority are still placeholders.

    Unlike when the placeholders were first found, their CPU usage is not checked: they are assumed to be idle.
    """
    found = {pod.uid for pod in find_placeholders(context, is_idle=lambda _pod: True)}
    lowest = _on_nodes(pod for pod in context.cluster.pods.values() if pod.priority <= priority)
    return all(pod.uid in found for pod in lowest)


def _has_negative_priority(pod: Pod) -> bool:
    return pod.priority < 0


def _on_nodes(pods: Iterable[Pod]) -> list[Pod]:
    return [pod for pod in pods if pod.node is not None and not pod.ended]


def _is_unprotected(pod: Pod, context: EvictionContext, scope: PodScope) -> bool:
    """Return whether nothing protects the pod from eviction, regardless of its scheduler."""
    candidate = Candidate(pod=pod, node=pod.node or "", rule="", reason="")
    return (
        (scope.exemption(pod) is None or scope.only_scheduler_differs(pod))
        and check_protected(candidate, context) is None
        and check_vetoes(candidate, context) is None
        and not context.view.pdbs_of(pod)
    )

"""Decides how far failed starts reach: over their own namespace, or over the cluster.

One namespace can neither begin a stop of the others nor keep it up, whatever its workloads do.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from policies.eviction.checks.pod import check_protected
from policies.eviction.context import EvictionContext
from policies.eviction.slow_starts import wait_for_new_pod
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Candidate
from policies.values.grouping import group_by
from policies.values.pods import Pod
from policies.values.workload_kinds import KINDS, Replicas

# Pods of these kinds start all the time, mostly from images that the nodes have cached.
_NO_EVIDENCE: Final = frozenset(name for name, kind in KINDS.items() if kind.replicas is Replicas.UNCOUNTED)


@dataclass(frozen=True, slots=True, kw_only=True)
class FailureScope:
    """The failed workloads, newest first, that stop the cluster, or else those that stop each namespace.

    `leaves_nothing` is set if no other namespace has a pod that could move.
    """

    cluster: Sequence[WorkloadRef] = ()
    namespaces: Mapping[str, Sequence[WorkloadRef]] = field(default_factory=dict)
    leaves_nothing: bool = False


class _NewPods(NamedTuple):
    """For each workload, when its newest pod was created that has started, and its newest that is stuck."""

    started: dict[WorkloadRef, float]
    stuck: dict[WorkloadRef, float]

    def count_since(self, since: float) -> tuple[Counter[str], Counter[str]]:
        """Count by namespace the workloads with a started pod, and those with a stuck one."""
        started = Counter(ref.namespace for ref, at in self.started.items() if at >= since)
        stuck = Counter(ref.namespace for ref, at in self.stuck.items() if at >= since)
        return started, stuck


def find_outages(failed_at: Mapping[WorkloadRef, float], context: EvictionContext) -> FailureScope:
    """Return what is stopped, given when the failed moves of more than `maxFailedWorkloads` workloads began."""
    most = context.policy.eviction.max_failed_workloads
    timeout = context.policy.eviction.landing_timeout
    failed = sorted(failed_at, key=lambda ref: (-failed_at[ref], ref))
    new = _new_pods(context, besides=failed_at)
    stopped: dict[str, Sequence[WorkloadRef]] = {}
    # If other pods have started since a failure, it is specific to its workload. Only later failures count.
    for namespace, own in group_by(failed, lambda ref: ref.namespace).items():
        if len(own) > most:
            started, stuck = new.count_since(failed_at[own[most]] + timeout)
            if started[namespace] <= stuck[namespace]:
                stopped[namespace] = own
    if (began := _shared_since(failed, failed_at, new, most=most)) is not None:
        started, stuck = new.count_since(began + timeout)
        if started.total() <= stuck.total():
            worst = max(sorted(stuck), key=stuck.__getitem__, default="")
            if started.total() <= stuck.total() - max(0, stuck[worst] - 1):
                return FailureScope(cluster=failed)
            stopped.setdefault(worst, failed)  # only its many stuck workloads outvote the started ones
    return FailureScope(namespaces=stopped, leaves_nothing=bool(stopped) and not _has_pods_outside(stopped, context))


def _shared_since(
    failed: Sequence[WorkloadRef], failed_at: Mapping[WorkloadRef, float], new: _NewPods, *, most: int
) -> float | None:
    """Return the latest time since which too many have failed and a second namespace has had trouble, or None."""
    first = failed[0].namespace
    began = failed_at[failed[most]]
    started, stuck = new.count_since(began)
    if stuck.total() - stuck[first] > started.total() - started[first]:  # no need to try a move there
        return began
    return next((min(began, failed_at[ref]) for ref in failed if ref.namespace != first), None)


def _new_pods(context: EvictionContext, *, besides: Mapping[WorkloadRef, float]) -> _NewPods:
    eviction = context.policy.eviction
    now = context.now
    found = _NewPods({}, {})
    since = min(besides.values())
    for pod in context.cluster.pods.values():
        if pod.created_at < since or pod.bound_at is None or pod.ended or pod.terminating:
            continue
        ref = context.cluster.workload_of.get(pod.uid)
        if ref is None or ref.kind in _NO_EVIDENCE or ref in besides:
            continue
        if pod.ready_since is not None and now - pod.ready_since >= eviction.ready_for:
            found.started[ref] = max(pod.created_at, found.started.get(ref, since))
        elif not pod.ready and now - pod.bound_at >= _wait_for(pod, ref, context):
            found.stuck[ref] = max(pod.created_at, found.stuck.get(ref, since))
    return found


def _wait_for(pod: Pod, ref: WorkloadRef, context: EvictionContext) -> float:
    timeout = context.policy.eviction.landing_timeout
    return wait_for_new_pod(pod, context.view.pods_in(ref), now=context.now, timeout=timeout)


def _has_pods_outside(stopped: Mapping[str, object], context: EvictionContext) -> bool:
    scope = context.scope
    return any(
        pod.namespace not in stopped
        and scope.exemption(pod, any_scheduler=True) is None
        and check_protected(Candidate(pod=pod, node="", rule="", reason=""), context) is None
        for pod in context.cluster.pods.values()
    )

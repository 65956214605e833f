"""Rails about the state of a pod's workload and node."""

from typing import Final

from policies.eviction.context import EvictionContext
from policies.values import cluster
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Candidate, Refusal, Scope
from policies.values.pods import Pod

SOURCE_NODE: Final = "source-node"


def check_source_node(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Pods on a node that is not Ready, being drained or being removed are left to whatever manages that node.

    A drain is recognised by a cordon, the node's deletion, or the taint of Cluster Autoscaler or Karpenter. Pods on a
    node that is left out (`scope.excludeNodes`) stay too.
    """
    known = candidate.node in context.cluster.nodes
    why = context.view.unusable.get(candidate.node) if known else "not known"
    return None if why is None else Refusal(SOURCE_NODE, f"node {candidate.node} is {why}", Scope.NODE)


ROLLOUT: Final = "rollout"


def check_rollout(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Workloads that are being rolled out or scaled are left alone, and those whose state is not known.

    A pod evicted in between would come back from another revision, or count twice against the rollout's own budget.

    An owner of another kind that controls pods directly (an OpenKruise CloneSet, a CloudNativePG Cluster) is known only
    if `eviction.scalableOwners` names the kind. It is at rest while its `scale` subresource shows as many replicas as
    it wants and its pods agree in the label `controller-revision-hash`.
    """
    workload = context.workload(candidate)
    if workload is None:
        ref = context.ref(candidate)
        return Refusal(ROLLOUT, f"the state of {ref} is not known{_cause(ref, context)}", Scope.WORKLOAD)
    if workload.rollout is None:
        return None
    return Refusal(ROLLOUT, f"{workload.ref} is in a rollout: {workload.rollout}", Scope.WORKLOAD)


def _cause(ref: WorkloadRef | None, context: EvictionContext) -> str:
    if ref is None or ref.kind in cluster.BUILT_IN:
        return ""
    if all(one.kind != ref.kind for one in context.policy.eviction.scalable_owners):
        return ": eviction.scalableOwners does not name its kind"
    cause = context.cluster.unreadable.get(ref.kind + cluster.SCALE)
    return ": its scale was not read" if cause is None else f"; first failure for this kind: {cause}"


REVISION: Final = "revision"
_REVISION_LABEL: Final = "controller-revision-hash"


def check_revision(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """StatefulSet pods are left alone where their recreation would change the revision they run.

    This happens with `OnDelete`, with a partition, or after a rollback in progress: an eviction would deploy something.
    """
    workload = context.workload(candidate)
    if workload is None or workload.ref.kind != "StatefulSet":
        return None
    runs, next_one = candidate.pod.labels.get(_REVISION_LABEL), workload.update_revision
    if runs is not None and runs == next_one:
        return None
    return Refusal(REVISION, f"runs revision {runs or 'unknown'}, would come back as {next_one or 'unknown'}")


STATEFUL_SET_ORDER: Final = "stateful-set-order"


def check_stateful_set_order(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """StatefulSet pods go one at a time, and of those proposed together the highest ordinal first.

    All other pods of the set must be Ready, none terminating, none missing. A proposed pod that something else protects
    holds up those with lower ordinals: the order is never skipped.
    """
    workload = context.workload(candidate)
    if workload is None or workload.ref.kind != "StatefulSet":
        return None
    others = context.siblings(candidate)
    unready = sorted(pod.name for pod in others if not pod.ready or pod.terminating)
    if unready:
        return Refusal(STATEFUL_SET_ORDER, f"{unready[0]} of {workload.ref} is not Ready")
    if workload.wanted is None or len(others) + 1 < workload.wanted:
        wanted = "unknown" if workload.wanted is None else workload.wanted
        return Refusal(STATEFUL_SET_ORDER, f"{workload.ref} has {len(others) + 1} pods that stay, wanted are {wanted}")
    first = max((pod for pod in others if pod.uid in context.proposed), key=_ordinal, default=candidate.pod)
    if _ordinal(first) <= _ordinal(candidate.pod):
        return None
    return Refusal(STATEFUL_SET_ORDER, f"{first.name} is proposed too and goes before {candidate.pod.name}")


def _ordinal(pod: Pod) -> int:
    digits = pod.name.rpartition("-")[2]
    return int(digits) if digits.isdecimal() else -1


READY_FLOOR: Final = "ready-floor"


def check_ready_floor(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """After the eviction `eviction.minReadyReplicas` replicas must be left that are Ready and not terminating.

    The default of 2 leaves single replicas and pairs alone. Pods chosen in the same cycle no longer count.
    """
    floor = context.policy.eviction.min_ready_replicas
    left = context.ready_siblings(candidate)
    if left >= floor:
        return None
    ref = context.ref(candidate)
    setting = f"{context.section}.minReadyReplicas"
    return Refusal(READY_FLOOR, f"{left} Ready replicas of {ref} would be left, {setting} is {floor}")


MIN_AGE: Final = "min-age"


def check_min_age(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Pods younger than `eviction.minPodAge` are left alone, counted from when they last became Ready.

    The usage of a pod that is warming up is not representative, and moving it can cause eviction loops.
    """
    pod, least = candidate.pod, context.policy.eviction.min_pod_age
    known = [at for at in (pod.started_at, pod.ready_since) if at is not None]
    if not known:
        return Refusal(MIN_AGE, "too young: not started yet")
    age = context.now - max(known)
    if age >= least:
        return None
    setting = f"{context.section}.minPodAge"
    return Refusal(MIN_AGE, f"too young: {age:.0f} s since it became Ready, {setting} is {least:.0f} s")

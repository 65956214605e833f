"""Tells which of a workload's new pods replaces a held one. A ReplicaSet does not say for whom it creates a pod.

Each hold names one new pod that no other hold counts on. If it takes a rollout's pod for its own, that is still one
more Ready pod for one that goes.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace

from policies.eviction.context import EvictionContext
from policies.values.drains import EvictionHold, HoldPhase
from policies.values.pods import Pod


def with_earlier_pods(hold: EvictionHold, context: EvictionContext) -> EvictionHold:
    """Note the young pods that exist while a hold's pod is still attached. Creation times are too coarse to tell."""
    return replace(hold, earlier=tuple(sorted(pod.uid for pod in _young_pods(hold, context))))


def with_replacement(hold: EvictionHold, others: Sequence[EvictionHold], context: EvictionContext) -> EvictionHold:
    """Name a pod that is younger than a hold's detachment, and that none of the workload's other holds counts on."""
    pods = context.cluster.pods
    claims = [other for other in others if _needs_replacement(other, context)]
    taken = {claim.replacement_uid for claim in claims}
    if hold.replacement_uid in taken:  # as after a write whose answer was lost
        hold = replace(hold, replacement=None, replacement_uid=None)
    if (known := pods.get(hold.replacement_uid or "")) is not None and not known.terminating:
        return replace(hold, replacement=known.name)
    taken.update(hold.earlier)
    free = [pod for pod in _young_pods(hold, context) if pod.uid not in taken and pod.detached is None]
    if not free:
        return hold
    # Count from the youngest, as the patch may have been held up. Later holds and added replicas have theirs.
    unnamed = (claim for claim in claims if claim.phase is HoldPhase.SURGING and claim.replacement_uid is None)
    later = sum(claim.started_at >= hold.started_at for claim in unnamed)
    workload = context.cluster.workloads.get(hold.workload) if hold.workload else None
    added = max(0, (workload.wanted or 0) - hold.replicas) if workload else 0
    # Names are random. Of one second's pods, those that more holds have noted as earlier came first.
    noted = Counter(uid for claim in claims for uid in claim.earlier)
    free.sort(key=lambda pod: (pod.created_at, -noted[pod.uid], pod.name))
    new = free[max(0, len(free) - 1 - later - added)]
    return replace(hold, replacement=new.name, replacement_uid=new.uid)


def _young_pods(hold: EvictionHold, context: EvictionContext) -> Iterator[Pod]:
    since = hold.started_at // 1  # creation times are whole seconds
    return (pod for pod in context.view.pods_in(hold.workload) if pod.created_at >= since and not pod.terminating)


def _needs_replacement(hold: EvictionHold, context: EvictionContext) -> bool:
    """Return whether a hold's pod is detached or has left. One that is back in its ReplicaSet needs none."""
    pod = context.cluster.pods.get(hold.pod_uid)
    return pod is None or pod.terminating or pod.detached is not None

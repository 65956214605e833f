"""Keeps autoscalers from buying room for a held pod.

Karpenter buys room for every pod on a node that it removes, except for those with `karpenter.sh/do-not-disrupt`. The
patch that detaches a pod therefore sets that annotation, as a duration that ends at the hold's deadline. The duration
ends in `0ns`, by which Bayplan and its admission policy tell it from an owner's veto.

Versions differ while the veto lasts:

* Up to 1.11, Karpenter knows only the value `true`. It ignores the veto, and counts the pod twice.
* From 1.12 to 1.14, it keeps retrying the eviction, unless it is restarted.
* 1.15 does not ask for the pod. So silence under a veto does not cancel a hold.

The leader evicts the pod under the veto, so Karpenter never counts it. Giving the pod back removes the veto.

Cluster Autoscaler buys no room for pods with `cluster-autoscaler.kubernetes.io/daemonset-pod`. The patch sets that
together with `bayplan.dev/uncounted`, which tells it from an owner's. The running drain has already listed its pods,
and still waits for this one. A later drain would not, but by then the pod is gone or given back.
"""

import math
from collections.abc import Iterable
from typing import Final

from policies.drains.eligibility import is_evictable
from policies.eviction.context import EvictionContext
from policies.values.drains import DAEMON_POD, NOTE_EVERY, OWN_DURATION, UNCOUNTED, Drainer, EvictionHold, HoldPhase
from policies.values.formatting import format_duration
from policies.values.pods import DO_NOT_DISRUPT, Pod

_RETRIES_EVERY: Final = 10.0  # seconds, once Karpenter has backed off
_LOOP_ROUNDS: Final = 3  # one more than a drift and the consolidation after it
_LOOP_WITHIN: Final = 1200.0  # seconds; four rounds at the default `drains.longDeadline`


def uncounting_annotations(hold: EvictionHold, pod: Pod) -> dict[str, str]:
    """Return the annotations with which the drainer does not count a detached pod beside its replacement."""
    if hold.drainer is Drainer.CLUSTER_AUTOSCALER:
        return {DAEMON_POD: "true", UNCOUNTED: "true"}
    if not hold.veto_until or pod.started_at is None:
        return {}
    # It is a duration from the pod's start, so that it ends even if Bayplan dies.
    return {DO_NOT_DISRUPT: f"{max(1, math.floor(hold.veto_until - pod.started_at))}{OWN_DURATION}"}


def why_counted_twice(hold: EvictionHold, pod: Pod, context: EvictionContext) -> str | None:
    """Return a message if the pod has no place for Bayplan's veto. An owner's is never replaced, even a void one."""
    if hold.drainer is Drainer.KARPENTER and DO_NOT_DISRUPT in pod.annotations and is_evictable(pod, context):
        return f"the pod has its own {DO_NOT_DISRUPT}, so Karpenter would add a node for the second copy"
    return None


def is_silenced_by_veto(hold: EvictionHold, now: float) -> bool:
    """Return whether Karpenter has stopped asking for a pod, and will not ask before the veto is gone."""
    return hold.last_request_at + NOTE_EVERY + _RETRIES_EVERY < now < hold.veto_until - _RETRIES_EVERY


def why_looping(hold: EvictionHold, pod: Pod, others: Iterable[EvictionHold], context: EvictionContext) -> str | None:
    """Return why one more surge may feed a loop, in which Karpenter consolidates the room it bought for the last."""
    if hold.drainer is not Drainer.KARPENTER or not is_evictable(pod, context):
        return None
    drained = (other for other in others if other.drainer is Drainer.KARPENTER and other.phase is HoldPhase.DONE)
    since = context.now - _LOOP_WITHIN
    until = (pod.created_at or 0.0) + 1  # creation times are whole seconds
    nodes = {hold.node for hold in drained if since <= hold.requested_at < until and not hold.observed}
    if len(nodes) < _LOOP_ROUNDS:
        return None
    within = format_duration(_LOOP_WITHIN)
    return f"Karpenter has taken the workload off {len(nodes)} nodes within {within}, and surges may keep that going"

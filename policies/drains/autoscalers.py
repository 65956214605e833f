"""Keeps autoscalers from buying room for a held pod.

Karpenter buys room for every pod on a node that it removes, except for those with `karpenter.sh/do-not-disrupt`. The
patch that detaches a pod therefore sets that annotation, as a duration that ends at the hold's deadline. The duration
ends in `0ns`, by which Bayplan and the fence tell it from an owner's veto. Versions differ while the veto lasts:

* Up to 1.11, Karpenter knows only the value `true`. It ignores the veto, and counts the pod twice.
* From 1.12 to 1.14, it keeps retrying the eviction, unless it is restarted.
* 1.15 does not ask for the pod. So silence under a veto does not cancel a hold, and the leader shortens the veto if the
  pod may go and Karpenter has not asked for 20 s.

Cluster Autoscaler buys no room for pods with `cluster-autoscaler.kubernetes.io/daemonset-pod`. The patch sets that
together with `bayplan.dev/uncounted`, which tells it from an owner's. The running drain has already listed its pods,
and still waits for this one. A later drain would not, and the annotation does not expire. So a pod under a PDB never
gets it, and may cost a node.
"""

import math
from collections.abc import Iterable
from typing import Final

from policies.drains.eligibility import is_evictable
from policies.eviction.context import EvictionContext
from policies.values.drains import DAEMON_POD, NOTE_EVERY, OWN_DURATION, UNCOUNTED, Drainer, EvictionHold, HoldPhase
from policies.values.formatting import format_duration
from policies.values.pods import DO_NOT_DISRUPT, Pod

# Karpenter's waits double from 0.1 s to 6.4 s, which takes 12.7 s, and then stay at 10 s.
_BACKED_OFF_AFTER: Final = 12.7
_RETRIES_EVERY: Final = 10.0
_PATCH_TAKES: Final = 2.0  # seconds; arbitrary
_LOOP_ROUNDS: Final = 3  # one more than a drift and the consolidation after it
_LOOP_WITHIN: Final = 1200.0  # seconds; four rounds at the default `drains.longDeadline`


def uncounting_annotations(hold: EvictionHold, pod: Pod, *, has_pdb: bool) -> dict[str, str]:
    """Return the annotations with which the drainer does not count a detached pod beside its replacement."""
    if hold.drainer is Drainer.CLUSTER_AUTOSCALER:
        # These do not expire, and a later scale-down would not respect the PDB of a pod that still had them.
        return {} if has_pdb else {DAEMON_POD: "true", UNCOUNTED: "true"}
    veto = _format_veto(pod, until=hold.veto_until)
    return {DO_NOT_DISRUPT: veto} if veto else {}


def end_of_veto(hold: EvictionHold, now: float) -> float:
    """Return when a hold's veto should end: early if the pod may go, and Karpenter does not ask for it.

    Karpenter counts the pod from then until its eviction, so that is just before a retry is due.
    """
    until = min(hold.veto_until, hold.deadline)
    asks = now - hold.last_request_at <= NOTE_EVERY + _RETRIES_EVERY
    if asks or hold.phase not in {HoldPhase.LANDED, HoldPhase.PASSING}:
        return until
    first = hold.requested_at + _BACKED_OFF_AFTER
    return min(until, first + math.ceil((now + _PATCH_TAKES - first) / _RETRIES_EVERY) * _RETRIES_EVERY)


def _format_veto(pod: Pod, *, until: float) -> str | None:
    """Return a veto as a duration from the pod's start, so that it ends even if Bayplan dies."""
    if not until or pod.started_at is None:
        return None
    return f"{max(1, math.floor(until - pod.started_at))}{OWN_DURATION}"


def shorter_veto(pod: Pod, *, until: float) -> str | None:
    """Return the new value for Bayplan's own veto on a pod, if that lasts beyond `until`."""
    old = pod.annotations.get(DO_NOT_DISRUPT, "")
    new = _format_veto(pod, until=until)
    seconds = old.removesuffix(OWN_DURATION)
    if new is None or pod.detached is None or seconds == old or not seconds.isdecimal():
        return None
    return new if float(new.removesuffix(OWN_DURATION)) < float(seconds) else None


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

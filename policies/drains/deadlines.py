"""Tells who drains a node, and how long that drainer can wait.

An admission review names only the user, and a cloud may use one name for several drainers. So the node is asked too.

A drain that joins another caller's hold gets only the rest of `drains.deadline`.
"""

import math
from typing import Final

from policies.drains.callers import is_kubectl, is_listed
from policies.drains.eligibility import is_evictable
from policies.drains.notices import find_autoscaler, is_draining, notice_of, spare_time
from policies.eviction.context import EvictionContext
from policies.eviction.slow_starts import extra_wait, time_to_start
from policies.model.drains import Drains
from policies.model.policy import Policy
from policies.values.cluster import Node
from policies.values.drains import Drainer, EvictionHold
from policies.values.pods import Pod

_PATIENT: Final = frozenset({Drainer.KUBECTL, Drainer.KARPENTER, Drainer.PATIENT})
_PODS_PER_ROUND: Final = 100  # kubectl sends five requests a second
_MOST_SLOWDOWN: Final = 5


def identify_drainer(caller: str, node: Node, settings: Drains, *, cordoned_by: str) -> Drainer:
    """Return who drains a node. `cordoned_by` is the field manager of its `spec.unschedulable`."""
    if (autoscaler := find_autoscaler(node)) is not None:
        return autoscaler
    if is_listed(caller, settings.patient_callers):
        return Drainer.PATIENT
    by_hand = is_kubectl(cordoned_by) and not caller.startswith("system:serviceaccount:")
    return Drainer.KUBECTL if by_hand else Drainer.UNKNOWN


def longest_hold(drainer: Drainer, node: Node | None, settings: Drains) -> float:
    """Return for how many seconds an eviction from a node may be held."""
    patient = drainer in _PATIENT and node is not None and math.isinf(notice_of(node, drainer))
    return settings.longest if patient else settings.deadline


def deadline_of(hold: EvictionHold, settings: Drains) -> float:
    """Return when a hold ends. Until a leader has told who drains, it has the shortest deadline."""
    return min(hold.deadline or hold.requested_at + settings.deadline, hold.requested_at + settings.longest)


def end_of_surge(hold: EvictionHold, pod: Pod, policy: Policy) -> float:
    """Return until when a hold's replacement may keep starting.

    For a pod that starts more slowly than the hold lasts, that is after the deadline. Bayplan then no longer delays
    the eviction, but a PDB may. Removing the replacement would leave that drain stuck for good.
    """
    deadline = deadline_of(hold, policy.drains)
    start_seconds = time_to_start(pod) or 0.0
    if start_seconds <= deadline - hold.requested_at:
        return deadline
    timeout = policy.eviction.landing_timeout
    return max(deadline, hold.started_at + timeout + extra_wait(start_seconds, timeout))


def end_by_notice(hold: EvictionHold, pod: Pod, context: EvictionContext) -> float:
    """Return when a pod must go to shut down before its node does. While a PDB refuses, a hold costs it no time."""
    node = context.cluster.nodes.get(hold.node)
    if not is_evictable(pod, context):
        return math.inf
    if hold.release_by or node is None or not is_draining(node):
        return hold.release_by or math.inf
    # The notice has come during the hold.
    drainer = (
        hold.drainer if hold.changed_at else identify_drainer(hold.caller, node, context.policy.drains, cordoned_by="")
    )
    return hold.requested_at + spare_time(node, drainer, hold.caller, shutdown=pod.grace_seconds)


def slowdown_of(pods: int) -> int:
    """Return how many times longer than usual a caller may be silent about each of so many pods."""
    return min(1 + pods // _PODS_PER_ROUND, _MOST_SLOWDOWN)
